//! The exit codes, severities and fingerprints that a release gave the recordings in `testdata`. Jobs and baselines rest on them,
//! so each difference needs its reason in `testdata/released/corrections.toml`.
//!
//! To pin a release, change `PINNED` in the kit, and run the tests with `released` and `verdicts` in their names, in both targets, with
//! `CAUSET_UNDER_TEST` naming the release's binary.
//! They write the missing files, also those of `collect/timed.rs` and `provoke/released.rs`, which needs PostgreSQL.
//! The corrections up to that release are then part of them; the changelog lists the main ones.

use crate::kit::verdicts::{Facts, assert_kept, listed_facts};
use crate::kit::{files_of_type, run_in};
use causet_report::outcome::{Report, Severity};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// Each folder of recordings, with one of normal operation.
const FOLDERS: [(&str, &str); 4] = [
    ("bookshop", "bookshop/reference.otlp.zst"),
    ("incidents", "normal/rides.jsonl.zst"),
    ("normal", "normal/rides.jsonl.zst"),
    ("rides", "normal/rides.jsonl.zst"),
];

/// The release had these folders at the top of `testdata`, and its verdicts name them so.
const IN_RECORDINGS: [&str; 3] = ["bookshop", "incidents", "races"];

/// A command or a path of the release, with the paths of this checkout.
fn located(command: &str) -> String {
    let locate = |word: &str| {
        let is_moved = word.split_once('/').is_some_and(|(folder, _)| IN_RECORDINGS.contains(&folder));
        if is_moved { format!("recordings/{word}") } else { word.to_owned() }
    };
    Vec::from_iter(command.split(' ').map(locate)).join(" ")
}

/// The result of a command with `--fail-on medium`.
pub(crate) struct Judgment {
    pub exit_code: i32,
    pub report: Report,
}

impl Judgment {
    pub(crate) fn of(folder: &Path, command: &str) -> Self {
        let ran = run_in(folder, &format!("{command} --fail-on medium --report json --limit 0"));
        Self { exit_code: ran.code, report: ran.parse() }
    }

    /// The highest value of `--fail-on` with which the command fails.
    pub(crate) fn severity(&self) -> Option<Severity> {
        let changes = self.report.diff.iter().flat_map(|diff| &diff.calls).filter_map(|call| call.severity);
        self.report.analysis.findings.iter().map(|finding| finding.severity).chain(changes).max()
    }
}

fn facts(command: &str) -> Facts {
    let config = if command.starts_with("gate") { "--config released/verdicts.toml" } else { "--no-config" };
    let judgment = Judgment::of(Path::new("testdata"), &format!("{} {config}", located(command)));

    let mut facts = BTreeSet::from([format!("exit={}", judgment.exit_code)]);
    facts.extend(judgment.severity().map(|severity| format!("worst={severity}")));
    for finding in &judgment.report.analysis.findings {
        facts.insert(format!("{}/{}={}", finding.rule, finding.fingerprint, finding.severity));
    }
    facts
}

/// The recordings in a folder and below it, as the release names them.
fn recordings(folder: &str) -> Vec<String> {
    let root = Path::new("testdata").join(located(&format!("{folder}/")));
    let named = |file: &PathBuf| format!("{folder}/{}", file.strip_prefix(&root).unwrap().display()).replace('\\', "/");
    files_of_type(&root, "zst").iter().map(named).collect()
}

#[test]
fn recordings_keep_their_verdicts_unless_a_correction_says_why() {
    let mut commands = Vec::new();
    for (folder, normal) in FOLDERS {
        for file in recordings(folder) {
            commands.extend(["analyze", "gate"].map(|verb| format!("{verb} {file}")));
            commands.extend([normal, &file].map(|base| format!("diff {base} {file}")));
        }
    }
    assert_kept("traces.txt", commands, 23, facts);
}

#[test]
fn races_keep_their_fingerprints_and_certainties() {
    let files = recordings("races").into_iter().chain(["released/c46daca/stored/races/mysql.jsonl".to_owned()]);
    assert_kept("races.txt", files.map(|file| format!("races {file}")), 23, |command| {
        let ran = run_in("testdata", &format!("{} --no-config --json --limit 0", located(command)));
        listed_facts(Some(ran.code), ran.json()["races"].as_array().expect(command), "certainty")
    });
}
