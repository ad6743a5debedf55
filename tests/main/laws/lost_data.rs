//! A known violation never becomes a pass, whatever is lost, damaged, copied, renamed, reordered, re-encoded or rotated.
//!
//! Not every loss can be noticed: a history without its stale read is correct. So there are two kinds of data. In `tight`
//! data one thing is wrong, and each change either loses nothing or leaves a trace: half a line, a span without its parent,
//! a gap in rotated files. In `redundant` data everything is wrong, and whole lines and files may vanish too.
//!
//! `CAUSET_LOSSES=100000 cargo test --test main -- losing` tests as many cases; `CAUSET_LOSS=N` repeats one.

use crate::kit::{Desk, Draws, Random, decoded, encoded};
use causet_pipeline::{self as pipeline, CheckOptions, Context, Inputs, Plan};
use causet_report::outcome::{Answer, Report};
use std::fmt::Write as _;
use std::fs;
use std::io::Write as _;
use std::path::Path;
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};

/// The files of a case, by name.
type Files = Vec<(String, Vec<u8>)>;

/// Histories of registers: in one key of one file, or in all keys of all files, the last read is stale.
fn histories(is_redundant: bool) -> Files {
    let file = |file: usize| {
        let mut text = String::new();
        for key in 0..5 {
            let mut line = |f: &str, field: &str, value: usize, call: usize| {
                let ret = call + 9;
                writeln!(
                    text,
                    r#"{{"process":"{f}{key}","f":"{f}","key":"{file}.{key}","{field}":{value},"call":{call},"return":{ret},"status":"ok"}}"#
                )
                .unwrap();
            };
            let is_stale = is_redundant || (file, key) == (0, 2);
            line("write", "input", 1, 0);
            line("write", "input", 2, 10);
            line("read", "output", if is_stale { 1 } else { 2 }, 20);
        }
        (format!("h{file}.jsonl"), text.into_bytes())
    };
    (0..3).map(file).collect()
}

/// Traces of orders. In one of them, or in all, the card is charged late, slowly and in vain, and nothing was reserved.
fn traces(is_redundant: bool) -> Files {
    let file = |file: usize| {
        let mut text = String::new();
        for trace in file * 10 + 1..=file * 10 + 10 {
            // One trace is good, so that every name is in the data.
            let is_bad = trace == 7 || (is_redundant && trace != 30);
            let mut span = |id: usize,
                            parent: usize,
                            service: &str,
                            name: &str,
                            (start, end): (usize, usize),
                            more: &str| {
                let parent = if parent == 0 { String::new() } else { format!("{:016x}", trace * 10 + parent) };
                writeln!(
                    text,
                    r#"{{"resourceSpans":[{{"resource":{{"attributes":[{{"key":"service.name","value":{{"stringValue":"{service}"}}}}]}},"scopeSpans":[{{"spans":[{{"traceId":"{trace:032x}","spanId":"{:016x}","parentSpanId":"{parent}","name":"{name}","kind":2{more},"startTimeUnixNano":"170000000{start}000000000","endTimeUnixNano":"170000000{end}000000000"}}]}}]}}]}}"#,
                    trace * 10 + id
                )
                .unwrap();
            };
            let end = if is_bad { 9 } else { 4 };
            span(1, 0, "shop", "order", (0, end), "");
            if !is_bad {
                span(2, 1, "stock", "reserve", (1, 2), "");
            }
            let failed = r#","status":{"code":2},"attributes":[{"key":"debug","value":{"boolValue":true}}]"#;
            span(3, 1, "bank", "charge", (2, end), if is_bad { failed } else { "" });
            span(4, 3, "bank", "book", (3, end), "");
        }
        (format!("t{file}.jsonl"), text.into_bytes())
    };
    (0..3).map(file).collect()
}

/// Expectations that the traces violate, and whether they do so in `tight` data too.
const EXPECTATIONS: [(&str, bool); 17] = [
    ("errors.rate(\"charge\") < 1%", true),
    ("errors.rate < 0.5%", true),
    ("errors.count == 0", true),
    ("latency.max < 5s", true),
    ("latency.p99(\"charge\") < 5s", true),
    ("latency.mean(\"charge\") <= 2s", true),
    ("spans.count(duration > 5s) == 0", true),
    ("none(service == \"bank\" and status == \"error\")", true),
    ("none(attribute(\"debug\"))", true),
    ("requires(\"charge\", \"reserve\") or errors.count == 0", true),
    ("requires(\"charge\", \"reserve\")", true),
    ("before(\"reserve\", \"charge\")", true),
    ("not (errors.count > 0)", true),
    ("not (latency.max(\"order\") >= 5s or errors.rate >= 1%)", true),
    ("unbroken(\"shop\", \"stock\")", true),
    ("findings(\"error-status\") == 0", true),
    ("latency.p50 < 5s", false),
];

/// A configuration that the data violate, in a folder that may have a baseline of other violations.
fn configuration(random: &mut Random, is_redundant: bool, folder: &Path) -> (String, Files) {
    const HISTORIES: &str = "[[check]]\ninputs = [\"data\"]\nmodel = \"register\"\n";
    match random.index(10) {
        0 => (HISTORIES.to_owned(), histories(is_redundant)),
        1 => (format!("{HISTORIES}[[expect]]\nthat = \"violations == 0\"\n"), histories(is_redundant)),
        // A suppression of one file and of something else.
        2 => {
            let suppress = "[[suppress]]\nrule = \"linearizable\"\ninput = \"**/h1.jsonl\"\nreason = \"known\"\n";
            let other = "[[suppress]]\nrule = \"error-status\"\nreason = \"known\"\n";
            (format!("{HISTORIES}{suppress}{other}"), histories(is_redundant))
        }
        // A baseline of what is wrong in one file.
        3 => {
            let known = histories(true)[1..2].to_vec();
            let (plan, report) = judge(folder, HISTORIES, &known);
            plan.update_baseline(&report, true).unwrap();
            (HISTORIES.to_owned(), histories(is_redundant))
        }
        4 => ("[traces]\ninputs = [\"data\"]\n[analyze]\nfail-on = \"low\"\n".to_owned(), traces(is_redundant)),
        _ => {
            let known: Vec<_> = EXPECTATIONS.iter().filter(|(_, tight)| *tight || is_redundant).collect();
            let that = known[random.index(known.len())].0;
            (format!("[traces]\ninputs = [\"data\"]\n[[expect]]\nthat = '{that}'\n"), traces(is_redundant))
        }
    }
}

/// The start of a random line that is not empty, and its end without the line feed.
fn line(random: &mut Random, text: &[u8]) -> (usize, usize) {
    let at = random.index(text.len());
    let start = text[..at].iter().rposition(|byte| *byte == b'\n').map_or(0, |feed| feed + 1);
    let end = text[start..].iter().position(|byte| *byte == b'\n').map_or(text.len(), |length| start + length);
    (start, end)
}

/// Changes the content of a file.
fn edit(random: &mut Random, text: &mut Vec<u8>, may_vanish: bool) -> &'static str {
    if text.is_empty() {
        return "empty";
    }
    let (start, end) = line(random, text);
    match random.index(if may_vanish { 7 } else { 5 }) {
        0 => {
            text.insert(start + random.index(end - start), b'"');
            "a quote too many"
        }
        1 => {
            text.truncate(start + 1 + random.index(end - start - 1));
            "cut in a line"
        }
        2 => {
            let repeated = text[start..end].to_vec();
            text.splice(start..start, [repeated, b"\n".to_vec()].concat());
            "a line twice"
        }
        3 => {
            let mut lines: Vec<&[u8]> = text.split_inclusive(|byte| *byte == b'\n').collect();
            random.shuffle(&mut lines);
            *text = lines.concat();
            "shuffled"
        }
        4 => {
            *text = text.split(|byte| *byte == b'\n').collect::<Vec<_>>().join(&b"\r\n"[..]);
            "other line ends"
        }
        5 => {
            text.drain(start..(end + 1).min(text.len()));
            "a line less"
        }
        _ => {
            text.truncate(start);
            "cut between lines"
        }
    }
}

/// Removes a span that has a child.
fn lose_parent(random: &mut Random, text: &mut Vec<u8>) {
    let lines: Vec<&[u8]> = text.split_inclusive(|byte| *byte == b'\n').collect();
    // Half a line must stay: it is the trace of what was cut off after it.
    let has = |line: &[u8], name: &str| {
        line.trim_ascii_end().ends_with(b"}]}]}]}")
            && String::from_utf8_lossy(line).contains(&format!("\"name\":\"{name}\""))
    };
    let name = ["charge", "order"][random.index(2)];
    let parents: Vec<usize> = (0..lines.len()).filter(|at| has(lines[*at], name)).collect();
    if parents.is_empty() {
        return;
    }
    let lost = random.choose(&parents);
    *text = lines.iter().enumerate().filter(|(at, _)| *at != lost).flat_map(|(_, line)| line.iter().copied()).collect();
}

/// Copies, renames, rotates or deletes a file.
fn arrange(random: &mut Random, files: &mut Files, may_vanish: bool) -> &'static str {
    let at = random.index(files.len());
    let (name, bytes) = files[at].clone();
    match random.index(if may_vanish { 7 } else { 6 }) {
        0 => {
            (0..3).for_each(|copy| files.push((format!("copy {copy} of {name}"), bytes.clone())));
            "copied"
        }
        1 => {
            files[at].0 = ["data", "a b.JSON", "x.txt", "ü.gz"][random.index(4)].to_owned();
            "renamed"
        }
        2 | 3 if bytes.len() > 9 => {
            let mut cuts = [1 + random.index(bytes.len() - 2), 1 + random.index(bytes.len() - 2)];
            cuts.sort_unstable();
            files[at].1 = bytes[cuts[1]..].to_vec();
            files.push((format!("{name}.2"), bytes[..cuts[0]].to_vec()));
            if random.one_in(3) && cuts[0] < cuts[1] {
                return "rotated, with a gap";
            }
            files.push((format!("{name}.1"), bytes[cuts[0]..cuts[1]].to_vec()));
            "rotated"
        }
        6 => {
            files.remove(at % 2);
            "deleted"
        }
        _ => "",
    }
}

/// Encodes a file in another way.
fn encode(random: &mut Random, bytes: &mut Vec<u8>, is_trace: bool) -> &'static str {
    match random.index(12) {
        0 => {
            let mut to = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
            to.write_all(bytes).unwrap();
            *bytes = to.finish().unwrap();
            "gzip"
        }
        1 => {
            *bytes = zstd::encode_all(&bytes[..], 1).unwrap();
            // The frame has no checksum, so that only a cut can be noticed.
            bytes.truncate(bytes.len() - random.index(2));
            "zstd"
        }
        2 => {
            let text = String::from_utf8_lossy(bytes).into_owned();
            *bytes = [0xfeff].into_iter().chain(text.encode_utf16()).flat_map(u16::to_be_bytes).collect();
            "UTF-16"
        }
        at @ 3..=5 if is_trace => {
            let reading = decoded("otlp-json", &bytes[..]);
            if !reading.skipped.is_empty() || reading.spans.is_empty() {
                return "";
            }
            let format = ["otlp-proto", "parquet", "otlp-json"][at - 3];
            *bytes = encoded(format, &reading.spans.finish());
            format
        }
        _ => "",
    }
}

/// What `causet gate` reports about the files.
fn judge(folder: &Path, configuration: &str, files: &Files) -> (Plan, Report) {
    let data = folder.join("data");
    let _ = fs::remove_dir_all(&data);
    fs::create_dir_all(&data).unwrap();
    files.iter().for_each(|(name, bytes)| fs::write(data.join(name), bytes).unwrap());
    let loaded = causet_gate::config::parse(&folder.join("causet.toml"), configuration.to_owned()).unwrap();
    let plan = Plan::new(loaded).unwrap_or_else(|errors| panic!("{configuration}: {errors:?}"));
    let report = pipeline::gate(&plan, &Inputs::default(), &Context::default());
    (plan, report)
}

fn passes(report: &Report) -> bool {
    report.ruling().answers().all(|answer| answer == Answer::Holds)
}

/// Tests a case; answers with what was done if it passes.
fn case(seed: usize) -> Option<String> {
    let folder = Desk::new();
    let mut random = Random::new(seed as u64);
    let is_redundant = random.one_in(2);
    let (configuration, mut files) = configuration(&mut random, is_redundant, &folder);
    let is_trace = files[0].0.starts_with('t');
    let mut done = vec![if is_redundant { "redundant" } else { "tight" }];
    // One file of three stays whole where lines may vanish.
    let edited = random.index(3);
    for (_, bytes) in files.iter_mut().take(edited) {
        done.push(edit(&mut random, bytes, is_redundant));
    }
    if is_trace && random.one_in(3) {
        let at = random.index(3);
        lose_parent(&mut random, &mut files[at].1);
        done.push("a parent less");
    }
    let is_whole = files.iter().all(|(_, bytes)| !bytes.is_empty());
    let arranged = if is_whole { arrange(&mut random, &mut files, is_redundant) } else { "" };
    done.push(arranged);
    if !arranged.starts_with("rotated") {
        files.iter_mut().for_each(|(_, bytes)| done.push(encode(&mut random, bytes, is_trace)));
    }
    let (_, report) = judge(&folder, &configuration, &files);
    passes(&report).then(|| format!("case {seed}: {}\n{configuration}in {}", done.join(", "), folder.keep().display()))
}

#[test]
fn the_data_violate_what_they_are_asked_for() {
    let folder = Desk::new();
    for (that, is_tight) in EXPECTATIONS {
        let configuration = format!("[traces]\ninputs = [\"data\"]\n[[expect]]\nthat = '{that}'\n");
        for is_redundant in [true, !is_tight] {
            let (_, report) = judge(&folder, &configuration, &traces(is_redundant));
            assert_eq!(report.answer(), Some(Answer::Violated), "{that}: {:?}", report.gate);
        }
    }
    for is_redundant in [true, false] {
        let check = CheckOptions { model: Some("register".to_owned()), ..CheckOptions::default() };
        judge(&folder, "[[check]]\ninputs = [\"data\"]\n", &histories(is_redundant));
        let inputs = Inputs::new([folder.join("data").to_str().unwrap()]);
        let report = pipeline::check_each(&inputs, &check, &Context::default(), |_| {});
        assert_eq!(report.answer(), Some(Answer::Violated));
    }
}

#[test]
fn losing_anything_never_makes_a_pass() {
    let number = |name: &str| std::env::var(name).ok().map(|text| text.parse::<usize>().expect("a number"));
    let cases = match number("CAUSET_LOSS") {
        Some(one) => one..one + 1,
        None => 0..number("CAUSET_LOSSES").unwrap_or(crate::sized(60, 300)),
    };
    let (next, passed) = (AtomicUsize::new(cases.start), Mutex::new(Vec::new()));
    let work = || {
        while let Some(seed) = Some(next.fetch_add(1, Ordering::Relaxed)).filter(|seed| *seed < cases.end) {
            let found = case(seed);
            passed.lock().unwrap().extend(found);
        }
    };
    // Threads of their own: a worker of the shared pool would begin another case while it waits for a part of one, and so
    // on until its stack is full.
    std::thread::scope(|scope| {
        for _ in 0..std::thread::available_parallelism().map_or(1, usize::from) {
            std::thread::Builder::new().stack_size(16 << 20).spawn_scoped(scope, work).unwrap();
        }
    });
    let passed: Vec<String> = passed.into_inner().unwrap();
    assert!(passed.is_empty(), "{} passed; the first: {}", passed.len(), passed[0]);
}
