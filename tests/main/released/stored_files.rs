//! What a release promises: the files that it stored still open, and the programs that follow its manual still work.
//!
//! The data in `testdata/released` comes from the released binary and manual, and never changes. See `docs/reference/compatibility.md`.

use crate::kit::released::{
    LATER_RELEASE, RELEASE, RELEASE_0_1_1, RELEASE_0_1_2, RELEASE_0_1_3, RELEASE_0_1_4, RELEASE_0_1_5, RELEASE_0_1_6,
    RELEASE_0_1_7, RELEASE_0_1_8, RELEASE_0_1_9, assert_none_lost, assert_report_is_kept, elements, fields, parse,
    stored_by,
};
use crate::kit::{Desk, run, run_in};
#[cfg(all(unix, feature = "collect"))]
use crate::kit::{Launch, causet};
use causet::outcome::Report;
use rayon::prelude::*;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

/// The Rust programs that the manual of the last release shows.
#[cfg(feature = "serve")]
#[path = "../../../testdata/released/promised/documented.rs"]
#[allow(dead_code, clippy::all, clippy::allow_attributes_without_reason, reason = "copied from the manual")]
#[rustfmt::skip]
mod documented;

/// A file with the union of what all releases promise.
fn promised(name: &str) -> String {
    fs::read_to_string(Path::new("testdata/released/promised").join(name)).unwrap()
}

/// The distinct lines of such a file, sorted.
fn promised_lines(name: &str) -> Vec<String> {
    promised(name).lines().map(String::from).collect::<BTreeSet<_>>().into_iter().collect()
}

/// Servers and Spark's workers recognize another release by its version.
#[test]
fn the_version_is_that_of_no_earlier_release() {
    let released = promised("version.txt");
    let numbers = |version: &str| version.trim().split('.').map(|part| part.parse().unwrap()).collect::<Vec<u32>>();
    assert!(numbers(env!("CARGO_PKG_VERSION")) > numbers(&released));
    let head = Command::new("git").args(["rev-parse", "HEAD"]).output().ok().filter(|_| Path::new(".git").exists());
    let commit = head.map_or("unknown commit".into(), |head| String::from_utf8_lossy(&head.stdout[..10]).into_owned());
    let commit = option_env!("CAUSET_COMMIT").unwrap_or(if cfg!(debug_assertions) { "debug build" } else { &commit });
    assert_eq!(run("--version").exits(0).stdout, format!("causet {} ({commit})\n", env!("CARGO_PKG_VERSION")));
}

/// A copy of the stored files, since a collector and a simulation write beside them.
fn stored_files() -> Desk {
    stored_by(&[RELEASE])
}

/// The spans of an input with all their fields and their resource, as sorted OTLP/JSON.
fn spans(folder: &Path, input: &str) -> Vec<String> {
    let mut spans = Vec::new();
    for line in run_in(folder, &format!("convert {input} --to otlp-json --strict")).exits(0).stdout.lines() {
        for group in elements(&parse(line)["resourceSpans"]) {
            let of_resource = elements(&group["scopeSpans"]).flat_map(|scope| elements(&scope["spans"]));
            spans.extend(of_resource.map(|span| json!([group["resource"], span]).to_string()));
        }
    }
    spans.sort();
    spans
}

/// The collector received `traces.jsonl` twice, with trace ids that begin with these digits.
fn assert_store_is_whole(folder: &Path, [first, second]: [char; 2]) {
    let original = spans(folder, "traces.jsonl");
    let sent =
        |digit| original.iter().map(move |span| span.replace("\"traceId\":\"0", &format!("\"traceId\":\"{digit}")));
    let mut expected: Vec<String> = sent(first).chain(sent(second)).collect();
    expected.sort();
    assert_eq!(expected.len(), 16);
    assert_eq!(spans(folder, "store"), expected);
}

#[test]
fn the_store_has_all_its_spans() {
    assert_store_is_whole(&stored_files(), ['1', '2']);
}

#[cfg(all(unix, feature = "collect"))]
#[test]
fn a_collector_that_starts_on_the_store_keeps_all_its_spans() {
    assert_store_is_whole(collect_on(&stored_files()), ['1', '2']);
    assert_store_is_whole(collect_on(&stored_by(&[RELEASE, LATER_RELEASE])), ['0', 'f']);
    assert_spans_and_logs_are_whole(collect_on(&stored_by(&[RELEASE_0_1_1])), "store");
    assert_indexed_store_is_whole(collect_on(&stored_by(&[RELEASE_0_1_2])));
    assert_indexed_store_is_whole(collect_on(&stored_by(&[RELEASE_0_1_3])));

    let folder = stored_by(&[RELEASE_0_1_4]);
    assert_exceptions_are_whole(collect_on(&folder), "store");
    assert_eq!(spans(collect_on(&stored_by(&[RELEASE_0_1_5])), "store").len(), 43);
    assert_commands_give_what_they_gave(collect_on(&stored_by(&[RELEASE_0_1_6])), 11);

    let folder = stored_by(&[RELEASE_0_1_7]);
    collect_on(&folder.join("redis"));
    folder.run("check redis/store --config redis/causet.toml").exits(0).says("12 operations");
}

/// Starts a collector on the store in a folder, and stops it.
#[cfg(all(unix, feature = "collect"))]
fn collect_on(folder: &Path) -> &Path {
    use std::io::{BufRead, BufReader};

    let ports = "--listen grpc=127.0.0.1:0 --listen http=127.0.0.1:0 --listen page=127.0.0.1:0";
    let mut collector = causet(&format!("collect --no-config --store store {ports}")).current_dir(folder).piped();
    let mut notes = BufReader::new(collector.stderr.take().unwrap()).lines().map(Result::unwrap);
    let has_started = notes.any(|line| line.contains("storing traces"));
    crate::signal("TERM", collector.id());
    let notes: Vec<String> = notes.collect();
    assert_eq!((collector.wait().unwrap().code(), has_started), (Some(0), true), "{notes:?}");
    folder
}

fn assert_spans_and_logs_are_whole(folder: &Path, input: &str) {
    let summary = &run_in(folder, &format!("analyze {input} --no-config --report json")).exits(0).json()["summary"];
    assert_eq!([&summary["spans"], &summary["errors"]], [16, 4]);
    let converted = run_in(folder, &format!("convert {input} --to otlp-json --strict")).exits(0).stdout;
    for log in ["shelf is empty 1", "shelf is empty 2", "item reserved 1", "item reserved 2"] {
        assert_eq!(converted.matches(log).count(), 1, "{input}: {log}");
    }
}

fn assert_indexed_store_is_whole(folder: &Path) {
    assert_eq!(spans(folder, "store").len(), 30);
    let sums = run_in(folder, "query store --sum batch --report csv").exits(0).stdout;
    assert!(sums.trim_end().ends_with(",135"), "{sums}");

    let one = run_in(folder, "analyze store --trace-id 00000000000000000000000000abc004 --report json").exits(0).stdout;
    assert_eq!(parse(&one)["summary"]["spans"], 1);
}

#[test]
fn the_files_of_0_1_3_give_what_they_gave() {
    assert_commands_give_what_they_gave(&stored_by(&[RELEASE_0_1_3]), 27);
}

#[test]
fn the_files_of_0_1_4_give_what_they_gave() {
    let folder = stored_by(&[RELEASE_0_1_4]);
    assert_commands_give_what_they_gave(&folder, 49);
    for input in ["store", "traces.parquet", "traces.jsonl.gz", "traces.jsonl.zst"] {
        assert_exceptions_are_whole(&folder, input);
    }

    unpack(&folder, "lossy.tar.gz");
    folder.run("gate --config lossy/causet.toml").exits(3).prints("1 export request");
}

#[test]
fn the_files_of_0_1_5_give_what_they_gave() {
    assert_commands_give_what_they_gave(&stored_by(&[RELEASE_0_1_5]), 26);
}

#[test]
fn the_reports_of_0_1_5_deserialize_and_their_fields_are_written() {
    let folder = stored_by(&[RELEASE_0_1_5]);
    for (report, command, code) in [
        ("gate", "gate --config tests/causet.toml tests/replaced.jsonl.zst", 3),
        ("servers", "analyze run.tar.xz --limit 3 --no-config", 0),
        ("simulate", "simulate --replay simulated/stale-read.toml --out sim", 1),
    ] {
        let written = folder.run(&format!("{command} --json")).exits(code).stdout;
        assert_report_is_kept(&folder.join(format!("reports/{report}.json")), &written);
    }

    for report in ["provoke-app", "provoke-tests"] {
        let text = folder.read(format!("reports/{report}.json"));
        serde_json::from_str::<causet::outcome::Report>(&text).unwrap();
    }
}

#[test]
fn the_files_of_0_1_6_give_what_they_gave() {
    let folder = stored_by(&[RELEASE_0_1_6]);
    assert_commands_give_what_they_gave(&folder, 11);

    let written = folder.run("check gate/history.jsonl --no-config --json").exits(1).stdout;
    assert_report_is_kept(&folder.join("reports/check.json"), &written);

    let witness = |name| fields(&parse(folder.read(name).lines().next().unwrap()), "");
    assert_none_lost(witness("witness.jsonl").difference(&witness("new-witness.jsonl")));
}

#[test]
fn the_files_of_0_1_7_give_what_they_gave() {
    let folder = stored_by(&[RELEASE_0_1_7]);
    assert_commands_give_what_they_gave(&folder, 6);

    let written = folder.run("check gate/history.jsonl --no-config --json").exits(1).stdout;
    assert_report_is_kept(&folder.join("reports/check.json"), &written);

    if can_simulate_python() {
        assert_eq!(folder.read("seed-1/history.jsonl"), folder.read("lockstep/seed-1.jsonl"));
    }
}

/// The upgrade step for a baseline up to 0.1.8, whose expectations have no values.
fn fill_in_baseline(folder: &Desk) {
    folder.run("gate").exits(3).says("unmeasured-entry");
    folder.run("baseline update").exits(0);
}

#[test]
fn the_files_of_0_1_8_give_what_they_gave() {
    let folder = stored_by(&[RELEASE_0_1_8]);
    assert_commands_give_what_they_gave(&folder, 6);
    assert_eq!(folder.read("l/history.jsonl"), folder.read("levels/history.jsonl"));

    let written = folder.run("gate --config gate/causet.toml --json").exits(0).stdout;
    assert_report_is_kept(&folder.join("reports/gate.json"), &written);
}

#[test]
fn the_files_of_0_1_9_give_what_they_gave() {
    assert_commands_give_what_they_gave(&stored_by(&[RELEASE_0_1_9]), 6);
}

#[test]
fn the_reports_of_0_1_9_keep_their_causes_periods_and_verdicts() {
    let folder = stored_by(&[RELEASE_0_1_9]);
    for name in ["incidents", "outage", "spans"] {
        let text = folder.read(format!("reports/{name}.json"));
        let report: Report = serde_json::from_str(&text).unwrap();
        let rewritten = causet::report::by_id("json").unwrap().render(&report, &causet::report::Look::default());

        let (stored, rewritten) = (parse(&text), parse(&rewritten));
        assert_none_lost(fields(&stored, "").difference(&fields(&rewritten, "")));
        assert_eq!(stored["verdict"], rewritten["verdict"], "{name}");
        for list in ["root_causes", "findings", "results"] {
            assert_eq!(elements(&stored[list]).count(), elements(&rewritten[list]).count(), "{name}: {list}");
            for (before, after) in elements(&stored[list]).zip(elements(&rewritten[list])) {
                for field in ["service", "fault", "onset_ns", "since_ns", "severity", "verdict", "fingerprint"] {
                    assert_eq!(before[field], after[field], "{name}: {field} of {list}");
                }
            }
        }
    }
}

fn can_simulate_python() -> bool {
    cfg!(unix) && !crate::lacks(&["python3"])
}

fn assert_exceptions_are_whole(folder: &Path, input: &str) {
    let query = format!("query {input} --no-config --report csv");
    assert!(run_in(folder, &query).exits(0).stdout.contains("\n360,45,"), "{input}");
    assert!(run_in(folder, &format!("{query} --where recipes.py:52")).exits(0).stdout.contains("\n15,15,"), "{input}");
}

fn unpack(folder: &Path, archive: &str) {
    let archive = fs::File::open(folder.join(archive)).unwrap();
    tar::Archive::new(flate2::read::GzDecoder::new(archive)).unpack(folder).unwrap();
}

#[test]
fn the_reports_of_0_1_4_deserialize_and_their_fields_are_written() {
    let folder = stored_by(&[RELEASE_0_1_4]);
    for (report, command, code) in [
        ("races", "races races/unique.jsonl --no-config", 1),
        ("selection", "analyze slow.jsonl.zst --where >300ms --no-config", 0),
        ("tests", "gate --config tests/causet.toml tests/lost-condition.jsonl.zst", 1),
    ] {
        let written = folder.run(&format!("{command} --json")).exits(code).stdout;
        assert_report_is_kept(&folder.join(format!("reports/{report}.json")), &written);
    }
}

fn assert_commands_give_what_they_gave(folder: &Path, count: usize) {
    let commands = parse(&fs::read_to_string(folder.join("commands.json")).unwrap());
    assert_eq!(elements(&commands).count(), count);

    for command in elements(&commands) {
        let arguments: Vec<&str> = elements(&command["args"]).filter_map(Value::as_str).collect();
        // Only Linux runs a cluster file.
        let is_available = match arguments[0] {
            "run" => cfg!(target_os = "linux"),
            "provoke" => cfg!(all(unix, feature = "provoke")),
            "view" => cfg!(feature = "collect"),
            "simulate" if arguments.contains(&"python3") => can_simulate_python(),
            _ => true,
        };
        if !is_available {
            continue;
        }

        // The cache no longer writes all its rows at a restart, so the same faults come at other steps.
        if arguments.contains(&"simulated/torn-multi-get.toml") {
            run_in(folder, &arguments).exits(0).says("another version of Causet recorded it");
            continue;
        }

        let texts: Vec<&str> = elements(&command["contains"]).filter_map(Value::as_str).collect();
        run_in(folder, &arguments).exits(command["exit"].as_i64().unwrap() as i32).says_all(&texts);
    }
}

#[test]
fn the_report_of_races_deserializes_and_its_fields_are_written() {
    let folder = stored_by(&[RELEASE_0_1_3]);
    let written = folder.run("races races/causet-gate/traces --no-config --json").exits(1).stdout;
    assert_report_is_kept(&folder.join("races/report.json"), &written);
}

#[test]
fn the_files_of_0_1_2_open_whole() {
    let folder = stored_by(&[RELEASE_0_1_2]);
    assert_indexed_store_is_whole(&folder);

    fill_in_baseline(&folder);
    let report = folder.run("gate --report json").exits(0).json();
    assert_eq!(report["summary"]["spans"], 10_040);
    assert_eq!(elements(&report["gate"]["excuses"]).count(), 14);

    unpack(&folder, "run.tar.gz");
    folder.run("check run --no-config").exits(1);
}

#[test]
fn the_files_of_0_1_1_open_whole() {
    let folder = stored_by(&[RELEASE_0_1_1]);
    ["store", "traces.parquet"].into_iter().for_each(|input| assert_spans_and_logs_are_whole(&folder, input));
    folder.run("gate").exits(1).prints("requests.error_rate is 25 % over 8 requests");
    unpack(&folder, "run.tar.gz");
    assert_eq!(elements(&folder.run("check run --no-config --report json").exits(0).json()["results"]).count(), 5);
}

#[test]
fn the_files_of_the_later_release_open_whole() {
    let folder = stored_by(&[RELEASE, LATER_RELEASE]);
    assert_store_is_whole(&folder, ['0', 'f']);
    assert_eq!(spans(&folder, "traces.parquet"), spans(&folder, "traces.jsonl"));
    folder.run("check run").exits(0);
    let text = folder.read("report.json");
    serde_json::from_str::<causet::outcome::Report>(&text).unwrap();
    let written = folder.run("check history.jsonl --report json").exits(1).json();
    assert_none_lost(fields(&parse(&text), "").difference(&fields(&written, "")));
}

#[test]
fn the_parquet_file_has_the_spans_that_it_was_made_of() {
    let folder = stored_files();
    let original = spans(&folder, "traces.jsonl");
    assert_eq!(original.len(), 8);
    assert_eq!(spans(&folder, "traces.parquet"), original);
}

#[test]
fn every_fingerprint_of_the_baseline_matches() {
    let folder = stored_files();
    let values =
        |list: &Value, field: &str| elements(list).map(|item| item[field].to_string()).collect::<BTreeSet<_>>();
    let baseline = folder.join("causet-baseline.json");
    let fingerprints = values(&parse(&fs::read_to_string(&baseline).unwrap())["entries"], "fingerprint");
    assert_eq!(fingerprints.len(), 6);
    fill_in_baseline(&folder);
    let report = folder.run("gate --report json").exits(0).json();
    assert_eq!(values(&report["gate"]["excuses"], "key"), fingerprints);
    // It is the baseline that lets the gate pass.
    fs::remove_file(baseline).unwrap();
    folder.run("gate").exits(1);
}

#[test]
fn the_report_deserializes_and_its_fields_are_written() {
    let folder = stored_files();
    let text = folder.read("report.json");
    let released = fields(&parse(&text), "");
    assert!(released.contains(".results[].counterexamples[].operations[].process"));
    let report: Report = serde_json::from_str(&text).unwrap();
    let rewritten = causet::report::by_id("json").unwrap().render(&report, &causet::report::Look::default());
    assert_none_lost(released.difference(&fields(&parse(&rewritten), "")));
    fill_in_baseline(&folder);
    assert_none_lost(released.difference(&fields(&folder.run("gate --report json").exits(0).json(), "")));
}

#[test]
fn the_run_shows_the_same_stale_read() {
    let report = run_in(stored_files(), "simulate --replay run.toml --report json").exits(1).json();
    let result = elements(&report["results"]).find(|result| result["property"] == "linearizable").unwrap();
    assert_eq!(result["verdict"], "violated");
    let operations = elements(&result["counterexamples"][0]["operations"]);
    let operations: Vec<Value> =
        operations.map(|op| json!([op["process"], op["f"], op["input"], op["output"], op["call_ns"]])).collect();
    for expected in [json!(["c1", "put", 4, null, 603_011_642]), json!(["c2", "get", null, null, 1_020_491_039])] {
        assert!(operations.contains(&expected), "{expected} is not in {operations:?}");
    }
}

/// Asks the parser and not the help, so that a hidden alias counts. The parser rejects an argument before it gets to
/// `--help`.
#[test]
fn verbs_flags_and_their_values_are_accepted() {
    let is_accepted = |arguments: &str| {
        let ran = run(&format!("{arguments} --help"));
        // `?` is for flags without a list of values: it is enough that the flag takes one.
        ran.code == 0 || arguments.ends_with("=?") && ran.stderr.starts_with("error: invalid value '?'")
    };
    for wrong in ["chekc", "check --modle=?", "check --lenient=?", "check --model", "check --shrink=no", "list no"] {
        assert!(!is_accepted(wrong), "{wrong}");
    }
    let lines = promised_lines("command-line.txt");
    let verbs = [("collect", cfg!(feature = "collect")), ("serve", cfg!(feature = "serve"))];
    let built =
        lines.par_iter().filter(|line| verbs.iter().all(|(verb, is_built)| *is_built || !line.starts_with(verb)));

    // The help comes from the parser, so a flag that it lists needs no process of its own.
    let with_help: BTreeSet<&str> = lines.iter().filter_map(|line| line.strip_suffix("--help")).collect();
    let listed: BTreeSet<String> = with_help.into_par_iter().flat_map(flags_in_help).collect();
    assert!(listed.contains("check --model=?") && listed.contains("check -q") && !listed.contains("check --model"));
    let tried = built.filter(|line| crate::sized(!listed.contains(*line), true));
    assert_none_lost(tried.filter(|line| !is_accepted(line)).collect::<Vec<_>>());
}

/// The flags that the help lists, as lines of `command-line.txt`. `verb` is empty or ends with a space.
fn flags_in_help(verb: &str) -> Vec<String> {
    let help = run(&format!("{verb}--help")).stdout;
    let entry = regex::Regex::new(r"(?m)^  (?:(-[a-zA-Z]), |    )(--[a-z0-9-]+)( <|\.\.\.|  |$)").unwrap();

    let mut flags = Vec::new();
    for found in entry.captures_iter(&help) {
        let value = if &found[3] == " <" { "=?" } else { "" };
        flags.extend([1, 2].into_iter().filter_map(|at| Some(format!("{verb}{}{value}", found.get(at)?.as_str()))));
    }
    flags
}

#[test]
fn registries_list_their_entries() {
    let lines = promised_lines("registries.txt");
    let lines: Vec<Vec<&str>> = lines.iter().map(|line| line.split(' ').collect()).collect();
    let mut lost = Vec::new();
    for lines in lines.chunk_by(|a, b| a[0] == b[0]) {
        let list = run(&format!("list {} --report json", lines[0][0])).exits(0).json();
        for line in lines {
            let (system, id) = line[1].split_once('/').map_or((None, line[1]), |(system, id)| (Some(system), id));
            let is_it = |entry: &&Value| entry["id"] == id && system.is_none_or(|system| entry["system"] == system);
            let entry = elements(&list["entries"]).find(is_it);
            if !entry.is_some_and(|entry| line[2..].iter().all(|field| entry.get(field).is_some())) {
                lost.push(line.join(" "));
            }
        }
    }
    assert_none_lost(lost);
}

/// The page of an entry is generated from the lists that its options are looked up in.
#[test]
fn entries_keep_their_operations_options_thresholds_and_workloads() {
    let mut lost = Vec::new();
    for line in promised_lines("options.txt") {
        let (id, names) = line.split_once(' ').unwrap();
        let mut page = run(&format!("explain {id}")).exits(0).stdout;
        // The list has one line for all entries with an id, such as the model and the system `kv`.
        let others = page.split_once("## Also named").map_or("", |(_, others)| others).to_owned();
        for command in others.lines().filter_map(|line| line.strip_prefix("- `causet ")?.split('`').next()) {
            page += &run(command).exits(0).stdout;
        }
        let missing = names.split(' ').filter(|name| !page.contains(&format!("\n- `{name}`")));
        lost.extend(missing.map(|name| format!("{id}: {name}")));
    }
    assert_none_lost(lost);
}

#[test]
fn formats_are_still_read_and_written() {
    for line in promised_lines("formats.txt") {
        let (direction, ids) = line.split_once(' ').unwrap();
        let able =
            causet_formats::ALL.iter().filter(|of| if direction == "read" { of.is_read() } else { of.is_written() });
        let able: Vec<&str> = able.map(|format| format.entry.id).collect();
        assert_none_lost(ids.split(' ').filter(|id| !able.contains(id)).map(|id| format!("{id} is {direction}")));
    }
}

/// What a JSON Schema says about documents, whatever its definitions are called: the paths of the fields, their types
/// and their listed values.
struct SchemaFacts<'a> {
    root: &'a Value,
    /// For output, a field that was always written must stay so. For input, it may become optional.
    is_output: bool,
    /// The definitions that are being expanded; a recursive one is expanded once.
    references: Vec<&'a str>,
    facts: BTreeSet<String>,
}

impl<'a> SchemaFacts<'a> {
    fn of(root: &'a Value, is_output: bool) -> BTreeSet<String> {
        let mut walk = Self { root, is_output, references: Vec::new(), facts: BTreeSet::new() };
        walk.visit(root, "");
        walk.facts
    }

    fn visit(&mut self, schema: &'a Value, path: &str) {
        if let Some(reference) = schema["$ref"].as_str().filter(|reference| !self.references.contains(reference)) {
            self.references.push(reference);
            self.visit(self.root.pointer(reference.trim_start_matches('#')).unwrap(), path);
            self.references.pop();
        }
        for part in ["anyOf", "oneOf", "allOf"].into_iter().flat_map(|keyword| elements(&schema[keyword])) {
            self.visit(part, path);
        }
        for (name, field) in schema["properties"].as_object().into_iter().flatten() {
            self.facts.insert(format!("{path}.{name}"));
            self.visit(field, &format!("{path}.{name}"));
        }
        for item in elements(&schema["prefixItems"]).chain(schema.get("items")) {
            self.visit(item, &format!("{path}[]"));
        }
        if let Some(member) = schema.get("additionalProperties") {
            self.visit(member, &format!("{path}.*"));
        }
        let values = elements(&schema["enum"]).chain(schema.get("const"));
        self.facts.extend(values.map(|value| format!("{path} = {value}")));
        let types = elements(&schema["type"]).chain(schema.get("type")).filter_map(Value::as_str);
        self.facts.extend(types.filter(|name| *name != "null").map(|name| format!("{path}: {name}")));
        let required = elements(&schema["required"]).filter_map(Value::as_str).filter(|_| self.is_output);
        self.facts.extend(required.map(|name| format!("{path}.{name} is always written")));
    }
}

fn assert_schema_is_kept(file: &str, verb: &str, is_output: bool, samples: &[&str]) {
    let released = SchemaFacts::of(&parse(&promised(file)), is_output);
    assert!(samples.iter().all(|sample| released.contains(*sample)), "{released:#?}");
    assert_none_lost(released.difference(&SchemaFacts::of(&run(verb).exits(0).json(), is_output)));
}

#[test]
fn the_json_report_keeps_its_fields() {
    let samples = [".results[].counterexamples[].because[].text: string", ".findings[].severity = \"low\""];
    assert_schema_is_kept("report.schema.json", "generate schema", true, &samples);
}

/// `gate/configuration.rs` checks that the schema and the parser know the same keys.
#[test]
fn causet_toml_keeps_its_keys() {
    let samples = [".analyze.detectors.*.enabled", ".check[].shrink = \"full\"", ".collect.store"];
    assert_schema_is_kept("config.schema.json", "generate config-schema", false, &samples);
}
