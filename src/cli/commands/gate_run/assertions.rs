//! The assertions of the Python and Go recorders in the tests of a command. The Rust recorder does not report to the gate.

use causet_checkers::key_verdicts::KeyVerdicts;
use causet_pipeline::AssertedHistories;
use causet_report::outcome::{Answer, CheckResult, Remark, fingerprint};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::path::Path;
use std::{fs, io};

/// Names the folder in which recorders leave an [`Assertion`] for each history that they have checked.
pub(super) const ASSERTIONS_VARIABLE: &str = "CAUSET_RECORDER_ASSERTIONS";

/// The name of the check in the results of assertions.
const ASSERTED: &str = "asserted";

/// A test, and parts of the JSON report of `causet check`, with the model and the properties that the test has chosen.
#[derive(Deserialize)]
struct Assertion {
    test: String,
    #[serde(default)]
    results: Vec<CheckResult>,
    /// Those of an assertion that failed. They have another name, since earlier gates take all `results` for passes.
    #[serde(default)]
    failed: Vec<CheckResult>,
    #[serde(default)]
    remarks: Vec<Remark>,
}

/// The assertions of a command.
pub(super) struct CommandAssertions {
    pub histories: AssertedHistories,
    /// The tests with an assertion that failed although the command succeeded. They may have expected that.
    pub tolerated: Vec<String>,
}

/// Reads the folder of assertions, in the order of their tests, and removes it.
pub(super) fn take(folder: &Path, has_command_failed: bool) -> io::Result<CommandAssertions> {
    let mut by_test: BTreeMap<String, Vec<Assertion>> = BTreeMap::new();
    for file in fs::read_dir(folder)? {
        // A test that was killed may have left half a file, which then does not count as a history.
        let Ok(assertion) = serde_json::from_slice::<Assertion>(&fs::read(file?.path())?) else { continue };
        by_test.entry(assertion.test.clone()).or_default().push(assertion);
    }
    fs::remove_dir_all(folder)?;

    let mut histories = AssertedHistories::default();
    let mut tolerated = Vec::new();
    for Assertion { test, results, failed, remarks } in by_test.into_values().flatten() {
        if !failed.is_empty() && !has_command_failed {
            tolerated.push(test);
            continue;
        }

        // The assertion has asked the baseline and the suppressions about a violation among these.
        let passed = results.into_iter().filter(|result| matches!(result.answer, Answer::Holds | Answer::Violated));
        let passed = passed.map(|result| CheckResult { counts: result.answer == Answer::Holds, ..result });
        histories.passed.extend(passed.map(|result| of_test(result, &test)));
        histories.failed.extend(failures(failed).map(|result| of_test(result, &test)));
        for mut remark in remarks {
            remark.input.clone_from(&test);
            if !histories.remarks.contains(&remark) {
                histories.remarks.push(remark);
            }
        }
    }

    tolerated.dedup();
    Ok(CommandAssertions { histories, tolerated })
}

/// The results of an assertion that failed. If all of them hold, it failed because the history tested nothing.
fn failures(mut results: Vec<CheckResult>) -> impl Iterator<Item = CheckResult> {
    if results.iter().all(|result| result.answer == Answer::Holds) {
        for result in &mut results {
            result.revise(KeyVerdicts::disregard_pass);
        }
    }

    // An error would replace the exit code of a failed command.
    results.into_iter().filter(|result| result.answer != Answer::Error)
}

/// Names a result after its test, since the file of its history is another one in each run.
fn of_test(mut result: CheckResult, test: &str) -> CheckResult {
    for example in &mut result.counterexamples {
        let key = example.partition.as_ref().map(ToString::to_string).unwrap_or_default();
        example.fingerprint = fingerprint(&[ASSERTED, test, &result.property, &result.model, &key]);
    }
    if !result.fingerprint.is_empty() {
        result.fingerprint = fingerprint(&[ASSERTED, test, &result.property, &result.model]);
    }
    CheckResult { check: ASSERTED.to_owned(), input: test.to_owned(), known_as: test.to_owned(), ..result }
}
