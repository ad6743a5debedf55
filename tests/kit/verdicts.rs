//! Compares what commands give with what the last release gave. `tests/main/released/verdicts.rs` says how to pin a release.

use rayon::prelude::*;
use serde::Deserialize;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

const PINNED: &str = "testdata/released/5a4b482/verdicts";

/// What a command gave, as words such as `exit=1`.
pub type Facts = BTreeSet<String>;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Correction {
    reason: String,
    /// By command: the facts that are gone (`-`) and new (`+`).
    changes: BTreeMap<String, String>,
}

/// The exit code, and the fingerprint of each element of a list in a JSON report, with one more of its fields.
pub fn listed_facts(exit_code: Option<i32>, list: &[Value], field: &str) -> Facts {
    let elements =
        list.iter().map(|each| format!("{}={}", each["fingerprint"].as_str().unwrap(), each[field].as_str().unwrap()));
    elements.chain([format!("exit={}", exit_code.unwrap())]).collect()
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
pub fn assert_kept(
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
