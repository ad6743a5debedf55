//! `causet explain` knows the ids that reports print.

use crate::kit::Desk;
use causet_checkers::isolation::Anomaly;
use causet_report::outcome::{Answer, Certainty, Mechanism, RaceKind};
use regex::Regex;
use std::collections::BTreeSet;
use std::path::Path;

/// Ids that are in no list: where they are written, and a pattern for them. The recorded sessions show what is really printed.
const WRITTEN: [(&str, &str); 17] = [
    ("crates/lab/src/judge.rs", r#"plain\("([a-z-]+)""#),
    ("crates/pipeline/src/check", r#"pub\(crate\) const \w+: &str = "([a-z-]+)";"#),
    ("crates", r#"Unknown::new\(\s*"([a-z-]+)""#),
    ("crates/harness/src/runner/disruption.rs", r#"Self::\w+ => "([a-z-]+)""#),
    ("checkers/src/verdict.rs", r#"Self::\w+ => "([a-z-]+)""#),
    ("checkers/src/isolation/table.rs", r#""(predicate-[a-z-]+)""#),
    ("checkers/src/properties/invariants/kafka.rs", r#""([a-z]+-[a-z]+)""#),
    ("crates/traces/src/causal/diagnose.rs", r#"\[\s*"([a-z-]+)",\s*""#),
    ("crates/pipeline/src/inputs/repair.rs", r#"\(\s*"([a-z-]+)",\s*""#),
    ("testdata/cli", r"(?m)(?:• |✗ |why: |^ +|(?:low|medium|high|critical) +)(G\d\w*|[A-Za-z]\w*(?:-[a-z]+)+): "),
    // The kinds of steps in `because`.
    ("checkers/src", r#"(?:Because \{\s*kind: |\b(?:blame|and|step|finding|presuppose)\(\s*)"([a-z-]+)""#),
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
#[ignore = "slow"]
fn every_id_is_explained() {
    let mut ids = Vec::new();
    ids.extend(Answer::ALL.map(|answer| answer.id().to_owned()));
    ids.extend(Certainty::ALL.map(|certainty| certainty.id().to_owned()));
    ids.extend(Mechanism::ALL.map(|mechanism| mechanism.id().to_owned()));
    ids.extend(RaceKind::ALL.map(|kind| kind.id().to_owned()));
    ids.extend(
        causet_systems::algorithms::ALL
            .iter()
            .flat_map(|system| system.about().invariants)
            .map(|(id, _)| (*id).to_owned()),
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
        desk.run(&format!("explain {}", anomaly.id())).exits(0).says(anomaly.summary());
    }

    desk.run("explain G-single-realtime").exits(0).says("read skew").says("needs real time");
    desk.run("explain lost-update").exits(0).says_all(&["explain report-ids", "explain races", "explain mechanisms"]);
    desk.run("explain timeout").exits(0).says("## Thresholds").says("the time limit was reached");
    desk.run("explain lock").exits(0).says("returns: `True`");
    desk.run("explain write-skev").exits(2).says("`write-skew`");
}

#[test]
fn an_id_is_explained_although_a_page_or_a_command_has_its_name() {
    let desk = Desk::new();
    desk.run("explain clocks").exits(0).says("how far the violation depends on the clocks");
    desk.run("explain order").exits(0).says("causet order --help").says("the order of two statements");
    desk.run("explain returned-befor").exits(2).says("`returned-before`");
    desk.run("explain warning-process").exits(2).says("no entry");
}
