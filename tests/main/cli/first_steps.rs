//! What a newcomer meets first: the help, the demo, `explain`, the names of flags, and the gate that `init` writes.

use crate::kit::{Desk, Launch, causet, export, run, span_of, subcommands};
use serde_json::{Value, json};
use std::fs;

fn printed(arguments: &str) -> String {
    run(arguments).exits(0).text
}

#[test]
fn the_help_has_each_verb_under_one_job() {
    let manual = printed("generate man");
    let verbs = manual.lines().filter_map(|line| line.strip_prefix("causet\\-")?.strip_suffix("(1)"));
    let mut verbs: Vec<&str> = verbs.filter(|verb| *verb != "help").collect();
    let help = printed("--help");
    let jobs = help.split_once("\nGet started:").unwrap().1.split_once("\nMore examples:").unwrap().0;
    let mut listed: Vec<&str> = jobs.lines().filter_map(|line| line.strip_prefix("  ")?.split(' ').next()).collect();
    verbs.sort_unstable();
    listed.sort_unstable();
    assert!(verbs.contains(&"check"), "{manual}");
    assert_eq!(listed, verbs, "`JOBS` in src/cli/help.rs must have each verb once");
}

fn one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn the_readme_the_manual_and_the_help_begin_with_the_same_sentence() {
    let sentence = one_line(printed("--help").split_once("\n\n").unwrap().0);
    assert!(sentence.starts_with("Causet ") && sentence.find('.') == Some(sentence.len() - 1), "{sentence}");
    for path in ["README.md", "docs/README.md"] {
        let page = fs::read_to_string(path).unwrap();
        let (_title, text) = page.split_once("\n\n").unwrap();
        assert!(one_line(text).starts_with(&sentence), "{path} does not begin with: {sentence}");
    }
}

#[test]
fn the_help_shows_the_jobs_of_the_readme_in_order() {
    let subcommand = |command: &str| command.split(' ').next().unwrap().to_owned();
    let help = printed("-h");
    let examples = help.split("\n\n").find(|paragraph| paragraph.starts_with("Examples:")).unwrap();
    let shown = Vec::from_iter(examples.split("\n  causet ").skip(1).map(subcommand));
    assert_eq!(shown, ["demo", "check", "analyze", "gate", "simulate"]);

    let readme = fs::read_to_string("README.md").unwrap();
    assert_eq!(Vec::from_iter(readme.split("\n$ causet ").skip(1).map(subcommand)), shown[1..4]);
}

#[test]
fn the_short_help_fits_on_a_screen_and_begins_with_examples_that_can_be_pasted() {
    let help = printed("-h");
    assert!(help.lines().count() <= 45 && help.contains("\n  gate ") && !help.contains("\n  mutants "), "{help}");

    for name in subcommands() {
        let help = printed(&format!("{name} -h"));
        assert!(help.lines().count() <= 40 && help.lines().all(|line| line.chars().count() <= 100), "{help}");

        let examples = help.split("\n\n").nth(1).unwrap().replace("\\\n", "");
        assert!(examples.starts_with("Examples:\n") && examples.contains(&format!("causet {name}")), "{help}");
        for line in examples.lines().skip(1) {
            assert!(line.starts_with("  causet ") || line.starts_with("  redis-cli "), "{name}: {line}");
        }
    }
}

#[test]
fn the_short_help_of_check_fits_on_a_screen_and_the_long_help_has_everything() {
    for verb in ["check", "why"] {
        let short = run(&format!("{verb} -h")).exits(0).says_all(&["--model <", "--property", "--timeout"]).text;
        assert!(short.lines().count() <= 30 && short.lines().all(|line| line.chars().count() <= 100), "{short}");
        run(&format!("{verb} --help")).exits(0).says_all(&["--witness", "--max-memory", "`initial()`"]);
    }
    run("analyze --help").exits(0).says("--max-memory");

    // A global option before the subcommand still reaches it.
    let history = "testdata/cli/input/register.jsonl";
    assert_eq!(run(&format!("-q check {history}")).exits(1).text, run(&format!("check {history} -q")).text);
}

#[test]
fn a_file_without_a_subcommand_gets_the_one_for_its_content() {
    let desk = Desk::new();
    // The names point the wrong way.
    desk.copy("testdata/cli/input/register.jsonl", "out/traces.jsonl");
    desk.copy("testdata/recordings/demo/deposits.otlp.zst", "out/history.edn");
    desk.copy("testdata/recordings/demo/deposits.otlp.zst", "store/a");

    for (input, verb, code) in [
        ("out/traces.jsonl", "check", 1),
        ("out/history.edn", "analyze", 0),
        ("store", "analyze", 0),
        ("out", "check", 1),
    ] {
        let hint = desk.run(input).exits(2).warns(&format!("tip: causet {verb} {input} ")).text;
        assert_eq!(hint.matches("tip:").count(), 1, "{hint}");
        desk.run(&format!("{verb} {input}")).exits(code);
    }

    desk.write("notes.txt", "of no known format");
    desk.run("notes.txt").exits(2).omits("it contains");
}

#[test]
fn common_guesses_get_a_hint() {
    run("version").exits(2).says("tip: causet --version").omits("causet demo");
    run("graph").exits(2).says_all(&["causet order", "--to dot="]).omits("causet demo");
    #[cfg(feature = "collect")]
    run("collect --port 4317").exits(2).says("use `--listen").omits("--report");
}

/// A step of the demo: its title, its commands without `causet`, and the report lines that it quotes.
struct DemoStep {
    title: String,
    commands: Vec<String>,
    quotes: Vec<String>,
}

fn demo_steps(text: &str) -> Vec<DemoStep> {
    let text = text.replace(" \\\n", " ");
    let step = |paragraph: &str| {
        let mut lines = paragraph.lines();
        let title = lines.next()?.to_owned();
        let commands = lines.next()?.strip_prefix("$ causet ")?.split(" && causet ").map(one_line).collect();
        // A wrapped line is compared in its pieces.
        let quotes = lines.map(one_line).collect();
        Some(DemoStep { title, commands, quotes })
    };
    text.split("\n\n").filter_map(step).collect()
}

#[test]
fn the_demo_tells_its_story_on_a_screen_and_a_half_and_leaves_no_files() {
    let desk = Desk::new();
    let text = causet("demo").current_dir(&desk).env("TMPDIR", &*desk).ran().exits(0).text;
    assert!(text.lines().count() <= 60 && text.lines().all(|line| line.chars().count() <= 100), "{text}");
    assert_eq!(desk.read_dir().unwrap().count(), 0);

    let text = one_line(&text);
    let mut rest = &text[..];
    for part in [
        "seeded bug",
        "spans in",
        "concurrent",
        "Vector clocks",
        "event A event B",
        "later in real time, but no message had told its server",
        "stale read",
        "get → null",
        "why: unconfirmed-read",
        "fault: partition of",
        "exit code 1",
        "✗ violated",
        "postgresql is the",
        "lost update on accounts.balance",
        "├ UPDATE ┤",
        "to prevent it",
        "your own data",
    ] {
        rest = rest.split_once(part).unwrap_or_else(|| panic!("no `{part}` in its place:\n{text}")).1;
    }
}

#[cfg(unix)]
#[test]
fn the_demo_reports_an_unusable_temporary_directory_as_an_input_error() {
    let desk = Desk::new();
    causet("demo").env("TMPDIR", desk.join("missing")).ran().exits(2).warns("TMPDIR").omits("bug");
}

#[test]
fn each_command_of_the_demo_prints_what_the_demo_quotes() {
    let demo = printed("demo");
    let steps = demo_steps(&demo);
    assert_eq!(steps.len(), 8, "{demo}");

    let desk = Desk::new();
    for sample in ["testdata/rides/locked-table.jsonl.zst", "testdata/recordings/demo/deposits.otlp.zst"] {
        desk.copy(sample, sample);
    }
    for (DemoStep { title, commands, quotes }, code) in steps.iter().zip([1, 0, 0, 1, 1, 1, 0, 1]) {
        let (last, preparations) = commands.split_last().unwrap();
        for command in preparations {
            desk.run(command).exits(0);
        }

        let report = one_line(&desk.run(last).exits(code).text);
        assert!(!quotes.is_empty(), "{title}");
        for quote in quotes {
            assert!(report.contains(quote), "{title}: `causet {last}` does not print `{quote}`:\n{report}");
        }
    }

    // The simulator recorded which server took the buggy branch for each operation.
    let truth: Value = serde_json::from_str(&desk.read("raft/truth.json")).unwrap();
    let report = desk.run("why raft/history.jsonl --json").json();
    let stale_read = &report["why"][0]["steps"].as_array().unwrap().last().unwrap()["span_id"];
    let bug_step = truth["bug_steps"].as_array().unwrap().iter().find(|step| step["operation"] == *stale_read);
    let faulty = bug_step.unwrap()["node"].as_str().unwrap();
    assert!(demo.contains(&format!("node: {faulty};")), "{faulty}: {demo}");
}

#[test]
fn each_rule_of_sarif_is_explained() {
    use causet_report::outcome::{PairOutcome, RaceKind};

    for rule in causet_render::OWN_RULES {
        run(&format!("explain {}", rule.id)).exits(0).says_all(&[rule.summary, rule.help]);
    }
    for id in RaceKind::ALL.map(RaceKind::id).into_iter().chain(PairOutcome::ALL.map(PairOutcome::id)) {
        run(&format!("explain {id}")).exits(0).says(id);
    }

    let desk = Desk::with(&[("empty.jsonl", String::new())]);
    let sarif: Value = serde_json::from_str(&desk.run("races empty.jsonl --report sarif").stdout).unwrap();
    let rule = sarif["runs"][0]["results"][0]["ruleId"].as_str().unwrap();
    run(&format!("explain {rule}")).exits(0).says("rule in reports for CI");
}

#[test]
fn an_id_of_several_entries_explains_one_and_leads_to_the_others() {
    let model = printed("explain kv");
    assert!(model.contains("## Operations") && model.lines().count() < 40, "{model}");
    assert!(model.starts_with(&printed("explain models/kv")) && model.contains("`causet explain systems/kv`"));
    let system = printed("explain systems/kv");
    assert!(system.contains("Dynamo") && !system.contains("## Also named"), "{system}");

    let list: Value = serde_json::from_str(&printed("list mutants --report json")).unwrap();
    let named_alike = list["entries"].as_array().unwrap().iter().filter(|entry| entry["id"] == "half-majority");
    let systems: Vec<&str> = named_alike.map(|entry| entry["system"].as_str().unwrap()).collect();
    let page = printed("explain half-majority");
    assert_eq!(page.lines().filter(|line| line.starts_with("# ")).count(), 1, "{page}");
    assert!(systems.len() > 1 && page.starts_with(&format!("# half-majority ({})", systems[0])));
    for system in &systems[1..] {
        assert!(page.contains(&format!("`causet explain {system}/half-majority`")), "{page}");
        assert!(
            printed(&format!("explain {system}/half-majority")).starts_with(&format!("# half-majority ({system})"))
        );
    }
}

/// The name of a concept, its earlier name in `collect`, and another verb that has it.
#[cfg(all(feature = "collect", feature = "serve"))]
const RENAMED: [(&str, &str, &str); 4] = [
    ("property", "check", "check"),
    ("cluster", "peers", "serve"),
    ("id", "own-address", "serve"),
    ("secret-file", "token-file", "serve"),
];

#[cfg(all(feature = "collect", feature = "serve"))]
#[test]
fn a_concept_has_one_flag() {
    let flags = |verb: &str| -> std::collections::BTreeSet<String> {
        let help = printed(&format!("{verb} --help"));
        let words = help.split(|letter: char| !letter.is_alphanumeric() && letter != '-');
        words.filter_map(|word| Some(word.strip_prefix("--")?.to_owned())).collect()
    };
    let collect = flags("collect");
    for (name, earlier, verb) in RENAMED {
        assert!(collect.contains(name) && flags(verb).contains(name) && !collect.contains(earlier), "{name}");
    }
}

#[cfg(feature = "collect")]
#[test]
fn settings_have_the_earlier_names_too_and_the_flag_replaces_either() {
    let folder = Desk::new();
    for key in ["check", "property"] {
        folder.write("causet.toml", format!("[collect]\n{key} = 'in-file'\n"));
        for (flags, used) in [("", "`in-file`"), (" --property=in-flag", "`in-flag`")] {
            let listen = "--listen grpc=127.0.0.1:0 --listen http=127.0.0.1:0 --listen page=127.0.0.1:0";
            folder.run(&format!("collect {listen} --timeout 5s{flags}")).exits(2).says(used);
        }
    }
}

/// The spans of a request to `gateway`, which calls four healthy services. `root` has further fields of its root span; without
/// it, the root is missing.
fn request(trace: u64, root: Option<&Value>) -> Vec<Value> {
    let span = |id: u64, service: &str, more: &Value| {
        let mut span = json!({
            "traceId": format!("{trace:032x}"), "spanId": format!("{id:016x}"), "name": "GET /", "kind": 2,
            "startTimeUnixNano": 1_700_000_000_000_000_000 + id, "endTimeUnixNano": 1_700_000_000_000_001_000 - id,
        });
        span.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        export(&[("service.name", json!(service))], &[span])
    };
    let calls = (2..6).map(|id| span(id, &format!("s{id}"), &json!({"parentSpanId": format!("{:016x}", 1)})));
    root.map(|root| span(1, "gateway", root)).into_iter().chain(calls).collect()
}

/// Writes 100 requests: one for each of these roots, and healthy ones. `change` gets the spans of the first.
fn write_requests(folder: &Desk, roots: &[Option<Value>], change: fn(&mut [Value])) {
    let healthy = Some(json!({}));
    let roots = roots.iter().chain(std::iter::repeat(&healthy));
    let mut spans: Vec<Value> = (1..=100).zip(roots).flat_map(|(trace, root)| request(trace, root.as_ref())).collect();
    change(&mut spans);
    folder.write("traces/t.jsonl", spans.iter().map(|span| format!("{span}\n")).collect::<String>());
}

fn failed() -> Option<Value> {
    Some(json!({"status": {"code": 2}}))
}

#[test]
fn the_gate_of_init_fails_if_two_percent_of_the_requests_fail() {
    let folder = Desk::new();
    fs::create_dir(folder.join("traces")).unwrap();
    folder.run("init --traces traces").exits(0);
    write_requests(&folder, &[], |_| ());
    folder.run("gate").exits(0);
    write_requests(&folder, &[failed(), failed()], |_| ());
    folder.run("gate").exits(1).says("requests.error_rate is 2 % over 100 requests");
}

#[test]
fn the_rate_of_failed_requests_is_unknown_only_where_missing_data_matters() {
    let folder = Desk::new();
    let check = |roots: &[Option<Value>], change: fn(&mut [Value]), incomplete: &str, cases: &[(&str, &str)]| {
        write_requests(&folder, roots, change);
        let expect = cases.iter().map(|(that, _)| format!("[[expect]]\nthat = 'requests.error_rate{that}'\n"));
        let config =
            format!("[traces]\ninputs = ['traces']\nincomplete = '{incomplete}'\n{}", expect.collect::<String>());
        folder.write("causet.toml", config);
        let text = folder.run("gate").text;
        for (that, verdict) in cases {
            assert!(text.contains(&format!(" {verdict:8} requests.error_rate{that}\n")), "{that}: {verdict}\n{text}");
        }
    };
    let (holds, violated, unknown) = ("holds", "violated", "unknown");
    let selected = [("(\"gateway\", \"GET /\") == 1%", holds), ("(\"s2\") < 1%", "empty"), (" < 1%", violated)];
    check(&[failed()], |_| (), "fail", &selected);
    // The request recovered from a failed call.
    check(&[], |spans| span_of(&mut spans[1], 0)["status"] = json!({"code": 2}), "fail", &[(" == 0", holds)]);
    // A longer span whose parent is missing neither hides a failed root nor casts doubt on it.
    let orphan = |spans: &mut [Value]| {
        span_of(&mut spans[1], 0)["parentSpanId"] = json!(format!("{:016x}", 9));
        span_of(&mut spans[1], 0)["endTimeUnixNano"] = json!(1_700_000_001_000_000_000_u64);
    };
    check(&[failed()], orphan, "fail", &[(" == 1%", holds)]);
    // A root is missing, or has not ended.
    let doubtful = [(" < 1%", unknown), (" < 2%", holds), (" == 0", unknown), ("(\"gateway\") < 1%", unknown)];
    check(&[None], |_| (), "fail", &doubtful);
    check(&[Some(json!({"endTimeUnixNano": 0}))], |_| (), "fail", &doubtful);
    let failed_part = |spans: &mut [Value]| span_of(&mut spans[2], 0)["status"] = json!({"code": 2});
    check(&[None], failed_part, "fail", &doubtful);
    check(&[None], failed_part, "warn", &[(" == 1%", holds)]);
    // The failure was kept with a probability of 1/4: it stands for 4 of 103 requests.
    let sampled = Some(json!({"status": {"code": 2}, "traceState": "ot=th:c"}));
    check(std::slice::from_ref(&sampled), |_| (), "fail", &[(" > 3.88%", holds), (" < 3.89%", holds)]);
    check(&[sampled, None], |_| (), "fail", &[(" < 6%", unknown), (" < 8%", holds)]);
}
