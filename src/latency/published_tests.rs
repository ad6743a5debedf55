//! The critical paths that CRISP and Jaeger UI publish as test cases. The files in `testdata/critical-path` explain their
//! format, their origin, and where the expectation differs on purpose.

use super::critical_path;
use crate::calls::Family;
use crate::causal::tests::store;
use std::collections::BTreeMap;

/// Added to all times, because a span that starts at 0 has no recorded start.
const EPOCH: u64 = 1000;

/// Spans by name, with two times each.
type Intervals = Vec<(String, u64, u64)>;

/// The critical path of a case, and the services of its spans.
fn run(case: &str) -> (Intervals, BTreeMap<String, String>) {
    let (mut names, mut services, mut spans) = (Vec::new(), BTreeMap::new(), String::new());
    // Parents may follow their children.
    let id = |name: &str| name.bytes().fold(0, |id, byte| id * 256 + u64::from(byte)) * u64::from(name != "-");
    for words in case.lines().map(|line| line.split(' ').collect::<Vec<_>>()).filter(|words| words[0] == "span") {
        let [_, name, parent, service, start, end, ref kind @ ..] = words[..] else { panic!("{case}") };
        names.push(name);
        services.insert(name.to_owned(), service.to_owned());
        let [start, end] = [start, end].map(|time| time.parse::<u64>().unwrap() + EPOCH);
        let kind = kind.first().unwrap_or(&"internal");
        spans += &format!("1 {:x} {:x} {kind}:{service} {start} {end}\n", id(name), id(parent));
    }
    let store = store(&spans);
    let root = store.iter().position(|span| span.parent() == 0).unwrap();
    let path = critical_path(&store, &Family::new(&store), root).into_iter();
    let path = path.map(|step| (names[step.span].to_owned(), step.from - EPOCH, step.to - EPOCH));
    (path.collect(), services)
}

#[test]
fn published_critical_paths_are_found() {
    let files = [
        include_str!("../../testdata/critical-path/crisp.txt"),
        include_str!("../../testdata/critical-path/jaeger-ui.txt"),
    ];
    let mut cases = 0;
    for case in files.iter().flat_map(|file| file.split("\ncase ").skip(1)) {
        let line = |word: &str| {
            let mut lines = case.lines().filter_map(|line| line.strip_prefix(word));
            lines.next().map(|line| line.split(" #").next().unwrap_or(line).trim().to_owned())
        };
        let (path, services) = run(case);
        let (expected, found) = match line("path ") {
            Some(sections) => {
                let found: Vec<_> = path.iter().rev().map(|(name, from, to)| format!("{name}:{from}-{to}")).collect();
                (sections, found.join(" "))
            }
            None => {
                let mut times: BTreeMap<&str, u64> = BTreeMap::new();
                path.iter().for_each(|(name, from, to)| *times.entry(&services[name]).or_default() += to - from);
                let found: Vec<_> = times.iter().map(|(service, time)| format!("{service}={time}")).collect();
                (line("ours ").or_else(|| line("time ")).expect("an expectation"), found.join(" "))
            }
        };
        assert_eq!(found, expected, "{case}");
        cases += 1;
    }
    assert_eq!(cases, 25 + 9);
}
