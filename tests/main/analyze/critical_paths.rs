//! Critical paths of small traces: our own cases, and those that CRISP and Jaeger UI publish. Each file explains its format.

use crate::public_data;
use causet_traces::calls::Family;
use causet_traces::latency::critical_path;
use causet_traces::store::{NewSpan, StoreBuilder};
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

/// Added to all times, because a span that starts at 0 has no recorded start.
const EPOCH: u64 = 1000;
/// In the order of their numbers, from 1.
const KINDS: [&str; 5] = ["internal", "server", "client", "producer", "consumer"];

/// An interval of a critical path.
struct Section<'a> {
    span: &'a str,
    service: &'a str,
    from: u64,
    to: u64,
}

fn path_of(case: &str) -> Vec<Section<'_>> {
    let spans: Vec<Vec<&str>> =
        case.lines().filter_map(|line| line.strip_prefix("span ")).map(|line| line.split(' ').collect()).collect();
    let id_of = |name: &str| spans.iter().position(|words| words[0] == name).unwrap() as u64 + 1;
    let mut builder = StoreBuilder::new();
    for words in &spans {
        let [name, parent, service, start, end, ref kind @ ..] = words[..] else { panic!("{case}") };
        let [start, end] = [start, end].map(|time| time.parse::<u64>().unwrap() + EPOCH);
        let kind = KINDS.iter().position(|known| known == kind.first().unwrap_or(&KINDS[0])).unwrap() as i32 + 1;
        let parent = if parent == "-" { 0 } else { id_of(parent) };
        let resource = builder.resource_of(&[("service.name", service)]);
        builder.span(NewSpan {
            trace_id: 1,
            id: id_of(name),
            parent,
            kind,
            start,
            end,
            resource,
            ..NewSpan::default()
        });
    }
    let store = builder.finish();
    let root = store.iter().position(|span| span.parent() == 0).unwrap();
    let sections = critical_path(&store, &Family::new(&store), root).into_iter().map(|segment| {
        let words = &spans[segment.span];
        Section { span: words[0], service: words[2], from: segment.from - EPOCH, to: segment.to - EPOCH }
    });
    sections.collect()
}

/// Checks the cases of a file, and returns their number.
fn check_cases(file: &Path) -> usize {
    let text = fs::read_to_string(file).unwrap();
    let cases: Vec<&str> = text.split("\ncase ").skip(1).collect();
    for case in &cases {
        let line = |word: &str| {
            let rest = case.lines().find_map(|line| line.strip_prefix(word))?;
            Some(rest.split(" #").next().unwrap_or(rest).trim())
        };
        let path = path_of(case);
        if let Some(expected) = line("path ") {
            let found = path.iter().rev().map(|Section { span, from, to, .. }| format!("{span}:{from}-{to}"));
            assert_eq!(found.collect::<Vec<_>>().join(" "), expected, "{case}");
        } else {
            let mut times: BTreeMap<&str, u64> = BTreeMap::new();
            path.iter().for_each(|section| *times.entry(section.service).or_default() += section.to - section.from);
            let found: Vec<_> = times.iter().map(|(service, time)| format!("{service}={time}")).collect();
            assert_eq!(found.join(" "), line("ours ").or_else(|| line("time ")).expect("an expectation"), "{case}");
        }
    }
    cases.len()
}

#[test]
fn critical_paths_follow_their_definition() {
    assert!(check_cases(Path::new("testdata/traces/critical-path/cases.txt")) >= 15);
}

#[test]
fn published_critical_paths_are_found() {
    let Some(folder) = public_data::path("public/critical-path") else { return };
    assert_eq!(["crisp.txt", "jaeger-ui.txt"].map(|file| check_cases(&folder.join(file))), [25, 9]);
}

#[test]
fn a_poll_hides_no_work_whatever_kind_the_inner_spans_have() {
    use crate::kit::{CLIENT, CONSUMER, Desk, MS, SERVER, Sketch};
    const INTERNAL: u8 = 1;

    for [outer, starter, inner] in
        [[SERVER, INTERNAL, INTERNAL], [SERVER, SERVER, INTERNAL], [SERVER; 3], [CONSUMER, SERVER, SERVER]]
    {
        let request = Sketch::new(1, "talk", 0, 6004 * MS).of("app", outer);
        let begin = Sketch::new(2, "begin", MS / 2, MS).of("app", starter).below(&request);
        let task = Sketch::new(3, "task", MS, 6003 * MS).of("app", inner).below(&begin);
        let work = Sketch::new(4, "ask", 3 * MS, 5997 * MS).of("app", CLIENT).below(&task);
        let poll = |at: u64| Sketch::new(10 + at, "take", (2 + 500 * at) * MS, (501 + 500 * at) * MS);
        let mut spans: Vec<Sketch> = (0..12).map(|at| poll(at).of("app", inner).below(&request)).collect();
        spans.extend([request, begin, task, work]);

        let desk = Desk::new();
        desk.record(&spans);
        desk.run("analyze spans.jsonl -v").says("% app ask").omits("% app take");
    }
}
