//! The anomalies in `anomalies.txt`: each violates the levels that forbid it by their definitions, and no others.

use super::axioms;
use super::generate::history;
use super::oracle::{End, Step, Txn};
use causet_checkers::isolation::{IsolationAnalysis, LEVELS, Level};
use causet_checkers::verdict::{Conclusion, Counterexample, Verdict};
use causet_checkers::{Query, prepare};

const KEYS: [&str; 4] = ["x", "y", "z", "t"];

fn step(text: &str) -> Step {
    let mut words = text.split_whitespace();
    let (name, key) = (words.next().unwrap(), words.next().unwrap());
    let key = KEYS.iter().position(|known| *known == key).unwrap();
    let values: Vec<i64> = words
        .map(|word| word.trim_matches(['[', ']']))
        .filter(|word| !matches!(*word, "nil" | ""))
        .map(|word| word.parse().unwrap())
        .collect();
    match name {
        "r" => Step::Read(key, values),
        "w" => Step::Write(key, values[0]),
        "append" => Step::Append(key, values[0]),
        other => panic!("no step is called {other}"),
    }
}

fn transaction(line: &str) -> Txn {
    let (head, steps) = line.split_once(": ").unwrap();
    let mut txn = Txn { session: 0, call: 0, ret: 9, end: End::Ok, steps: steps.split(", ").map(step).collect() };
    for word in head.split_whitespace() {
        match (word, word.strip_prefix('@').and_then(|times| times.split_once('-'))) {
            (_, Some((call, ret))) => (txn.call, txn.ret) = (call.parse().unwrap(), ret.parse().unwrap()),
            ("failed", _) => txn.end = End::Fail,
            ("unknown", _) => txn.end = End::Info,
            (session, _) => txn.session = usize::from(session.as_bytes()[0] - b'a'),
        }
    }
    txn
}

#[test]
fn anomalies_violate_the_levels_that_forbid_them() {
    let text = include_str!("anomalies.txt");
    let cases = text.split("\n\n").filter(|case| !case.starts_with('#'));
    for case in cases {
        let mut lines = case.lines();
        let (name, weakest) = (lines.next().unwrap(), lines.next().unwrap().strip_prefix("violates:").unwrap());
        let weakest: Vec<&Level> = weakest.split_whitespace().map(|id| Level::find(id).unwrap()).collect();
        let reported = weakest.first().map(|_| lines.next().unwrap().strip_prefix("reports: ").unwrap());
        let txns: Vec<Txn> = lines.map(transaction).collect();
        let lists = case.contains("append");
        let history = history(&txns, |_| lists);
        let analysis = IsolationAnalysis::new(&history, None).unwrap();
        if let Some(reported) = reported {
            let Verdict::Violated(found) = analysis.judge(weakest[0], &Default::default()) else { panic!("{name}") };
            let step = &found[0].because[0];
            assert!(step.text.starts_with(&format!("{reported}: ")), "{name}: {} instead of {reported}", step.text);
        }
        let axioms = axioms::holds(&txns, KEYS.len(), |_| vec![Vec::new()]);
        for (level, holds) in LEVELS.iter().zip(axioms) {
            let expected = if weakest.iter().any(|weak| level.implies(weak)) { "violated" } else { "holds" };
            let verdict = analysis.judge(level, &Default::default());
            assert_eq!(verdict.id(), expected, "{name}: {}", level.id);
            assert!(
                holds == (expected == "holds") || level.id == "read-uncommitted",
                "{name}: {} by the axioms",
                level.id
            );
        }
    }
}

const WRITE_SKEW: [&str; 2] = ["b @2-9: r y 20, w x 11", "c @2-9: r x 10, w y 21"];
const READ_SKEW: [&str; 2] = ["b @2-9: r x 10, r y 21", "c @2-9: w x 11, w y 21"];
const LONG_FORK: [&str; 4] = ["b @2-9: w x 11", "c @2-9: w y 21", "d @2-9: r x 11, r y 20", "e @2-9: r x 10, r y 21"];

fn counterexample(lines: &[&str], property: &str) -> Counterexample {
    let history = history(&Vec::from_iter(lines.iter().copied().map(transaction)), |_| false);
    let query = Query { property, ..Query::default() };
    match prepare(&history, &query).unwrap().check(property).unwrap().verdict {
        Verdict::Violated(mut examples) => examples.remove(0),
        verdict => panic!("{property}: {verdict:?}"),
    }
}

fn anomaly(example: &Counterexample) -> String {
    example.conclusion.clone().unwrap().anomaly
}

#[test]
fn a_seeding_transaction_is_context_and_changes_no_name() {
    for (lines, name) in [(&WRITE_SKEW[..], "write-skew"), (&READ_SKEW, "fractured-read"), (&LONG_FORK, "long-fork")] {
        let unseeded = Vec::from_iter(lines.iter().map(|line| line.replace(" 10", " nil").replace(" 20", " nil")));
        let unseeded = Vec::from_iter(unseeded.iter().map(String::as_str));
        let weaker = (name != "write-skew").then_some("snapshot-isolation");

        for property in ["serializable", "strict-serializable"].into_iter().chain(weaker) {
            assert_eq!(anomaly(&counterexample(&unseeded, property)), name, "{property}");

            let example = counterexample(&[&["a @0-1: w x 10, w y 20"], lines].concat(), property);
            let marked = |kind| Vec::from_iter(example.because.iter().filter(|it| it.kind == kind).map(|it| it.from));
            assert_eq!(anomaly(&example), name, "{property}: {example:#?}");
            assert_eq!((marked("context"), marked("excerpt")), (vec![0], vec![]), "{example:#?}");
            assert_eq!((example.operations.len(), marked(Conclusion::FORMERLY_UNNAMED).len()), (lines.len() + 1, 1));
        }
    }
}

#[test]
fn a_concurrent_writer_is_no_seed() {
    let example = counterexample(&[&["a @0-9: w x 10, w y 20"], &WRITE_SKEW[..]].concat(), "serializable");
    assert_eq!(anomaly(&example), "no-valid-order");
}

#[test]
fn a_stale_read_after_a_seeding_transaction_keeps_its_released_id() {
    let lines = ["a @0-1: w x 10, w y 20", "b @2-3: w x 11", "c @4-5: r x 10"];
    assert_eq!(anomaly(&counterexample(&lines, "strict-serializable")), "stale-read");
}
