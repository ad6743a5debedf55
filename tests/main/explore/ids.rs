//! `causet explain` knows the ids that reports print.

use super::expect;
use crate::kit::Desk;
use causet::outcome::{Answer, Certainty, Mechanism, RaceKind};
use causet_checkers::isolation::Anomaly;
use regex::Regex;
use std::collections::BTreeSet;
use std::path::Path;

/// Ids that are in no list: where they are written, and a pattern for them. The recorded sessions show what is really printed.
const WRITTEN: [(&str, &str); 18] = [
    ("crates/lab/src/judge.rs", r#"plain\("([a-z-]+)""#),
    ("crates/pipeline/src/check", r#"pub\(crate\) const \w+: &str = "([a-z-]+)";"#),
    ("src", r#"Unknown::new\(\s*"([a-z-]+)""#),
    ("crates", r#"Unknown::new\(\s*"([a-z-]+)""#),
    ("crates/harness/src/runner/disruption.rs", r#"Self::\w+ => "([a-z-]+)""#),
    ("checkers/src/verdict.rs", r#"Self::\w+ => "([a-z-]+)""#),
    ("checkers/src/isolation/table.rs", r#""(predicate-[a-z-]+)""#),
    ("checkers/src/properties/invariants/kafka.rs", r#""([a-z]+-[a-z]+)""#),
    ("crates/traces/src/causal/diagnose.rs", r#"\[\s*"([a-z-]+)",\s*""#),
    ("crates/pipeline/src/inputs/repair.rs", r#"\(\s*"([a-z-]+)",\s*""#),
    ("testdata/cli", r"(?m)(?:• |✗ |why: |^ +|(?:low|medium|high|critical) +)(G\d\w*|[A-Za-z]\w*(?:-[a-z]+)+): "),
    // The kinds of steps in `because`.
    ("checkers/src", r#"(?:Because \{\s*kind: |\b(?:blame|and|step|finding|premised)\(\s*)"([a-z-]+)""#),
    ("checkers/src/properties", r#"(?m)(?:=> |^ +)\("([a-z-]+)", (?:\w+, )?(?:Some\(|None, |format!)"#),
    ("checkers/src/properties/linearizability/etcd/diagnosis.rs", r#""([a-z]+(?:-[a-z]+)+)""#),
    ("crates/races/src/example.rs", r#"Relation::\w+ => \("([a-z-]+)""#),
    ("crates/pipeline/src", r#"Reason \{\s*kind: "([a-z-]+)""#),
    // The names in `evidence`.
    ("crates/analyses/src", r#"\b(?:evidence|counts|timing)\(\s*"([a-z0-9-]+)""#),
    ("crates/analyses/src", r#"const \w+: &str = "([a-z]+(?:-[a-z]+)+)";"#),
];

fn collect(path: &Path, pattern: &Regex, ids: &mut Vec<String>) {
    if path.is_dir() {
        path.read_dir().unwrap().for_each(|entry| collect(&entry.unwrap().path(), pattern, ids));
    } else if path.extension().is_some_and(|extension| extension == "rs" || extension == "trycmd") {
        let text = std::fs::read_to_string(path).unwrap();
        ids.extend(pattern.captures_iter(&text).map(|found| found[1].to_owned()));
    }
}

#[test]
fn every_id_is_explained() {
    let mut ids = Vec::new();
    ids.extend(Answer::ALL.map(|answer| answer.id().to_owned()));
    ids.extend(Certainty::ALL.map(|certainty| certainty.id().to_owned()));
    ids.extend(Mechanism::ALL.map(|mechanism| mechanism.id().to_owned()));
    ids.extend(RaceKind::ALL.map(|kind| kind.id().to_owned()));
    ids.extend(
        causet::algorithms::ALL.iter().flat_map(|system| system.about().invariants).map(|(id, _)| (*id).to_owned()),
    );
    for (path, pattern) in WRITTEN {
        let before = ids.len();
        collect(Path::new(path), &Regex::new(pattern).unwrap(), &mut ids);
        assert!(ids.len() > before, "the pattern for {path} is outdated");
    }

    let desk = Desk::new();
    let mut unexplained = BTreeSet::from_iter(ids);
    unexplained.retain(|id| desk.run(&format!("explain {id}")).code != 0);
    assert_eq!(unexplained, BTreeSet::new(), "add a row to docs/reference/report-ids.md or json-ids.md");
}

#[test]
fn an_anomaly_is_explained_in_the_words_of_its_report() {
    let desk = Desk::new();
    for anomaly in Anomaly::ALL {
        expect(&desk, &format!("explain {}", anomaly.id()), 0, &[anomaly.summary()]);
    }

    expect(&desk, "explain G-single-realtime", 0, &["read skew", "needs real time"]);
    expect(&desk, "explain lost-update", 0, &["explain report-ids", "explain races", "explain mechanisms"]);
    expect(&desk, "explain timeout", 0, &["## Thresholds", "the time limit was reached"]);
    expect(&desk, "explain lock", 0, &["returns: `True`"]);
    expect(&desk, "explain write-skev", 2, &["`write-skew`"]);
}

#[test]
fn an_id_is_explained_although_a_page_or_a_command_has_its_name() {
    let desk = Desk::new();
    expect(&desk, "explain clocks", 0, &["how far the violation depends on the clocks"]);
    expect(&desk, "explain order", 0, &["causet order --help", "the order of two statements"]);
    expect(&desk, "explain returned-befor", 2, &["`returned-before`"]);
    expect(&desk, "explain warning-process", 2, &["no entry"]);
}
