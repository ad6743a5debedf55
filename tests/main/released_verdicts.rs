//! The exit codes, severities and fingerprints that a release gave the recordings in `testdata`. Jobs and baselines rest on them,
//! so each difference needs its reason in `testdata/released/corrections.toml`.
//!
//! To pin a release, change `PINNED`, and run this test with `CAUSET_UNDER_TEST` naming the release's binary. It writes the file.
//! The corrections up to that release are then part of it; the changelog keeps their reasons.

use causet::outcome::{Report, Severity};
use rayon::prelude::*;
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::process::Command;

const PINNED: &str = "testdata/released/a02a9a4/verdicts.txt";
/// Each folder of recordings, with one of normal operation.
const FOLDERS: [(&str, &str); 4] = [
    ("bookshop", "bookshop/reference.otlp.zst"),
    ("incidents", "normal/rides.jsonl.zst"),
    ("normal", "normal/rides.jsonl.zst"),
    ("rides", "normal/rides.jsonl.zst"),
];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Correction {
    reason: String,
    /// By command: the facts that are gone (`-`) and new (`+`).
    changes: BTreeMap<String, String>,
}

/// The result of a command with `--fail-on medium`.
pub(crate) struct Judgment {
    pub exit_code: i32,
    pub report: Report,
}

impl Judgment {
    pub(crate) fn of(folder: &Path, command: &str) -> Self {
        let binary = std::env::var_os("CAUSET_UNDER_TEST").unwrap_or_else(|| env!("CARGO_BIN_EXE_causet").into());
        let options = ["--fail-on", "medium", "--report", "json", "--limit", "0"];
        let output = Command::new(binary).current_dir(folder).args(command.split(' ')).args(options).output().unwrap();
        let report = serde_json::from_slice(&output.stdout)
            .unwrap_or_else(|error| panic!("{command}: {error}\n{}", String::from_utf8_lossy(&output.stderr)));
        Self { exit_code: output.status.code().unwrap(), report }
    }

    /// The highest value of `--fail-on` with which the command fails.
    pub(crate) fn severity(&self) -> Option<Severity> {
        let changes = self.report.diff.iter().flat_map(|diff| &diff.calls).filter_map(|call| call.severity);
        self.report.analysis.findings.iter().map(|finding| finding.severity).chain(changes).max()
    }
}

fn facts(command: &str) -> BTreeSet<String> {
    let config = if command.starts_with("gate") { "--config released/verdicts.toml" } else { "--no-config" };
    let judgment = Judgment::of(Path::new("testdata"), &format!("{command} {config}"));

    let mut facts = BTreeSet::from([format!("exit={}", judgment.exit_code)]);
    facts.extend(judgment.severity().map(|severity| format!("worst={severity}")));
    for finding in &judgment.report.analysis.findings {
        facts.insert(format!("{}/{}={}", finding.rule, finding.fingerprint, finding.severity));
    }
    facts
}

fn record() -> String {
    let mut commands = BTreeSet::new();
    for (folder, normal) in FOLDERS {
        for entry in fs::read_dir(Path::new("testdata").join(folder)).unwrap().map(Result::unwrap) {
            if entry.path().extension().is_some_and(|extension| extension == "zst") {
                let file = format!("{folder}/{}", entry.file_name().display());
                commands.extend(["analyze", "gate"].map(|verb| format!("{verb} {file}")));
                commands.extend([normal, &file].map(|base| format!("diff {base} {file}")));
            }
        }
    }
    commands.par_iter().map(|command| format!("{command}: {}\n", Vec::from_iter(facts(command)).join(" "))).collect()
}

/// How the facts of a command differ from the expected ones, as a line for `corrections.toml`.
fn difference(command: &str, expected: &BTreeSet<String>) -> Option<String> {
    let found = facts(command);
    let gone = expected.difference(&found).map(|fact| format!("-{fact}"));
    let changes: Vec<String> = gone.chain(found.difference(expected).map(|fact| format!("+{fact}"))).collect();
    (!changes.is_empty()).then(|| format!("{command:?} = {:?}\n", changes.join(" ")))
}

#[test]
fn recordings_keep_their_verdicts_unless_a_correction_says_why() {
    if std::env::var_os("CAUSET_UNDER_TEST").is_some() && !Path::new(PINNED).exists() {
        fs::write(PINNED, record()).unwrap();
        return;
    }

    let pinned = fs::read_to_string(PINNED).unwrap();
    let lines = pinned.lines().map(|line| line.split_once(": ").unwrap());
    let mut expected: BTreeMap<&str, BTreeSet<String>> =
        lines.map(|(command, facts)| (command, facts.split(' ').map(String::from).collect())).collect();

    let corrections: BTreeMap<String, Vec<Correction>> =
        toml::from_str(&fs::read_to_string("testdata/released/corrections.toml").unwrap()).unwrap();
    for Correction { reason, changes } in corrections.values().flatten() {
        assert!(!reason.is_empty());
        for (command, changes) in changes {
            let facts = expected.get_mut(&**command).expect(command);
            for change in changes.split(' ') {
                let applies = match change.split_at(1) {
                    ("+", fact) => facts.insert(fact.to_owned()),
                    (_, fact) => facts.remove(fact),
                };
                assert!(applies, "{command}: {change} changes nothing");
            }
        }
    }

    let sample: Vec<_> = expected.iter().step_by(crate::sized(23, 1)).collect();
    let differences: String = sample.par_iter().filter_map(|(command, facts)| difference(command, facts)).collect();
    assert!(differences.is_empty(), "fix the code, or give the reason in corrections.toml:\n{differences}");
}
