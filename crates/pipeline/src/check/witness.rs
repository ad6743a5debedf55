//! `check --witness`: the linearization of one history as a file, which others can verify.

use crate::OutputFile;
use causet_checkers::Prepared;
use causet_checkers::budget::Budget;
use causet_checkers::history::History;
use causet_checkers::key_verdicts::{Keys, Withheld};
use causet_checkers::verdict::Verdict;
use causet_report::outcome::{Answer, InputError, Report, Unknown, ViolatingOperation};
use std::path::PathBuf;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The file is written when the whole report is known, because later steps may take back a verdict.
#[derive(Debug)]
pub struct WitnessFile {
    path: PathBuf,
    lines: Mutex<Result<Vec<u8>, Unknown>>,
}

impl WitnessFile {
    pub fn new(path: PathBuf) -> Self {
        Self {
            path,
            lines: Mutex::new(Err(Unknown::new("unsupported", "this check gives no linearization".to_owned()))),
        }
    }

    fn lines(&self) -> MutexGuard<'_, Result<Vec<u8>, Unknown>> {
        self.lines.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Finds the linearization of a history that holds, unless there is one already, and returns it.
    pub(super) fn find(
        &self,
        history: &History,
        prepared: &Prepared<'_>,
        locate: &dyn Fn(&mut ViolatingOperation),
        budget: &Budget,
    ) -> Option<Vec<u32>> {
        if self.lines().is_ok() {
            return None;
        }
        let order = match prepared.linearization(budget) {
            Ok(order) => order,
            Err(Verdict::Unknown(cause)) => {
                *self.lines() = Err(Unknown::new(cause.kind.id(), cause.detail));
                return None;
            }
            Err(_) => return None,
        };

        let mut lines = Vec::new();
        for &index in &order {
            let mut operation = ViolatingOperation::of(history, index as usize);
            locate(&mut operation);
            serde_json::to_writer(&mut lines, &operation).expect("reports have such operations too");
            lines.push(b'\n');
        }
        *self.lines() = Ok(lines);
        Some(order)
    }

    /// Gives up, because the history has values that reports redact.
    pub(super) fn withhold(&self) {
        let detail = "it would contain the application's keys and values; --show-values allows that";
        *self.lines() = Err(Unknown::new("unsupported", detail.to_owned()));
    }

    /// Writes the file if the report's one history holds. Without a linearization, its verdict becomes unknown.
    pub fn finish(&self, report: &mut Report) {
        let lines = self.lines();
        if let ([result], Ok(lines)) = (&report.results[..], &*lines)
            && result.answer == Answer::Holds
        {
            if let Err(error) = OutputFile::write_unredacted(&self.path, lines, report) {
                self.fail(format!("the witness can't be written: {error}"), report);
            }
            return;
        }

        match (&mut report.results[..], &*lines) {
            (several @ [_, _, ..], _) => {
                let count = several.len();
                self.fail(format!("--witness takes one history, not {count}; --merge checks several as one"), report);
            }
            ([result], Err(cause)) if result.answer == Answer::Holds => {
                let scope = if result.is_per_key() { "each key" } else { "the history" };
                let detail = format!("{scope} is linearizable, but there is no witness: {}", cause.detail);
                result.withhold(Keys::All, Withheld::Passes, Unknown { detail, ..cause.clone() });
            }
            _ => {}
        }
    }

    fn fail(&self, message: String, report: &mut Report) {
        report.errors.push(InputError { path: self.path.display().to_string(), position: None, message });
    }
}
