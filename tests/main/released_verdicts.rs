//! The exit codes, severities and fingerprints that a release gave the recordings in `testdata`. Jobs and baselines rest on them,
//! so each difference needs its reason in `testdata/released/corrections.toml`.
//!
//! To pin a release, change `PINNED`, and run the tests `released_verdicts` with `CAUSET_UNDER_TEST` naming the release's binary.
//! They write the missing files, also those of `collect/timed.rs` and `provoke/released.rs`, which needs PostgreSQL.
//! The corrections up to that release are then part of them; the changelog keeps their reasons.

use crate::kit::{files_of_type, run_in};
use causet::outcome::{Report, Severity};
use rayon::prelude::*;
use serde::Deserialize;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

const PINNED: &str = "testdata/released/7dbe6df/verdicts";
/// Each folder of recordings, with one of normal operation.
const FOLDERS: [(&str, &str); 4] = [
    ("bookshop", "bookshop/reference.otlp.zst"),
    ("incidents", "normal/rides.jsonl.zst"),
    ("normal", "normal/rides.jsonl.zst"),
    ("rides", "normal/rides.jsonl.zst"),
];

/// What a command gave, as words such as `exit=1`.
pub(crate) type Facts = BTreeSet<String>;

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
    let judgment = Judgment::of(Path::new("testdata"), &format!("{command} {config}"));

    let mut facts = BTreeSet::from([format!("exit={}", judgment.exit_code)]);
    facts.extend(judgment.severity().map(|severity| format!("worst={severity}")));
    for finding in &judgment.report.analysis.findings {
        facts.insert(format!("{}/{}={}", finding.rule, finding.fingerprint, finding.severity));
    }
    facts
}

/// The exit code, and the fingerprint of each element of a list in a JSON report, with one more of its fields.
pub(crate) fn listed_facts(exit_code: Option<i32>, list: &[Value], field: &str) -> Facts {
    let elements =
        list.iter().map(|each| format!("{}={}", each["fingerprint"].as_str().unwrap(), each[field].as_str().unwrap()));
    elements.chain([format!("exit={}", exit_code.unwrap())]).collect()
}

/// The recordings in a folder and below it. All paths are relative to `testdata`.
fn recordings(folder: &str) -> Vec<String> {
    let files = files_of_type(Path::new("testdata").join(folder), "zst");
    files.iter().map(|file| file.strip_prefix("testdata").unwrap().to_str().unwrap().replace('\\', "/")).collect()
}

fn pinned(file: &Path) -> BTreeMap<String, Facts> {
    let text = fs::read_to_string(file).unwrap();
    let lines = text.lines().map(|line| line.split_once(": ").unwrap());
    lines.map(|(command, facts)| (command.to_owned(), facts.split(' ').map(String::from).collect())).collect()
}

/// The facts of all pinned commands, after the corrections.
fn corrected() -> BTreeMap<String, Facts> {
    let mut expected: BTreeMap<String, Facts> =
        fs::read_dir(PINNED).unwrap().flat_map(|entry| pinned(&entry.unwrap().path())).collect();

    let corrections: BTreeMap<String, Vec<Correction>> =
        toml::from_str(&fs::read_to_string("testdata/released/corrections.toml").unwrap()).unwrap();
    for Correction { reason, changes } in corrections.values().flatten() {
        assert!(!reason.is_empty());
        for (command, changes) in changes {
            let facts = expected.get_mut(command).expect(command);
            for change in changes.split(' ') {
                let applies = match change.split_at(1) {
                    ("+", fact) => facts.insert(fact.to_owned()),
                    (_, fact) => facts.remove(fact),
                };
                assert!(applies, "{command}: {change} changes nothing");
            }
        }
    }

    expected
}

/// How the facts of a command differ from the expected ones, as a line for `corrections.toml`.
fn difference(command: &str, expected: &Facts, found: &Facts) -> Option<String> {
    let gone = expected.difference(found).map(|fact| format!("-{fact}"));
    let changes: Vec<String> = gone.chain(found.difference(expected).map(|fact| format!("+{fact}"))).collect();
    (!changes.is_empty()).then(|| format!("{command:?} = {:?}\n", changes.join(" ")))
}

/// Runs a sample of the commands in a pinned file. `to_record` are the commands for that of a new release.
pub(crate) fn assert_kept(
    file: &str,
    to_record: impl IntoIterator<Item = String>,
    one_in: usize,
    run: impl Fn(&str) -> Facts + Sync,
) {
    let file = Path::new(PINNED).join(file);
    if std::env::var_os("CAUSET_UNDER_TEST").is_some() && !file.exists() {
        let commands = BTreeSet::from_iter(to_record);
        let lines =
            commands.par_iter().map(|command| format!("{command}: {}\n", Vec::from_iter(run(command)).join(" ")));
        fs::create_dir_all(PINNED).unwrap();
        return fs::write(file, lines.collect::<String>()).unwrap();
    }

    let expected = corrected();
    let commands = crate::sample::one_in(one_in, pinned(&file).into_keys());
    let differences = commands.par_iter().filter_map(|command| difference(command, &expected[command], &run(command)));
    // In the shared pool, commands that wait for a timeout or a database would hold up other tests.
    let differences: String = rayon::ThreadPoolBuilder::new().build().unwrap().install(|| differences.collect());
    assert!(differences.is_empty(), "fix the code, or give the reason in corrections.toml:\n{differences}");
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
        let ran = run_in("testdata", &format!("{command} --no-config --json --limit 0"));
        listed_facts(Some(ran.code), ran.json()["races"].as_array().expect(command), "certainty")
    });
}
