//! What CI systems follow a result by from run to run. None of it may depend on when the traces were recorded.

use crate::cases::{Case, cases};
use causet_report::outcome::{Report, fingerprint};
use foldhash::HashMap;
use std::ops::Range;

/// How the files of a store begin, with a 0 for each digit.
const STORE_FILE: &[u8] = b"/traces-0000-00-00T00-00-00";

/// The first name of a store's file in a text, with the separator before it.
fn store_file(text: &str) -> Option<Range<usize>> {
    let fits = |(byte, expected): (&u8, &u8)| match expected {
        b'/' => matches!(byte, b'/' | b'\\'),
        b'0' => byte.is_ascii_digit(),
        _ => byte == expected,
    };
    let start = text.as_bytes().windows(STORE_FILE.len()).position(|part| part.iter().zip(STORE_FILE).all(fits))?;
    let end = text[start..].find([' ', ',']).map_or(text.len(), |length| start + length);
    Some(start..end)
}

/// Whether a gate will find another file in the place of this one next time: a store names its files by their time.
pub(super) fn is_transient(path: &str, report: &Report) -> bool {
    report.gate.is_some() && store_file(path).is_some()
}

/// The cases of a report. Those of a gate are named after stores instead of their files.
pub(super) fn lasting_cases(report: &Report) -> Vec<Case<'_>> {
    let mut all = cases(report);
    for case in all.iter_mut().filter(|_| report.gate.is_some()) {
        for name in std::iter::once(&mut case.name).chain(&mut case.part_of) {
            while let Some(file) = store_file(name) {
                name.replace_range(file, "");
            }
        }
    }
    all
}

/// Gives each alert its `primaryLocationLineHash`, the only fingerprint that GitHub reads. Without it, GitHub takes a hash of
/// the line, and merges the alerts of one rule there.
#[derive(Default)]
pub(super) struct AlertHashes {
    occurrences: HashMap<String, usize>,
}

impl AlertHashes {
    /// A hash, and the number of cases that have had it so far.
    pub(super) fn of(&mut self, case: &Case<'_>) -> String {
        let identity = if case.fingerprint.is_empty() { &case.name } else { &case.fingerprint };
        let hash = fingerprint(&[case.rule, &case.group, identity]);
        let occurrence = self.occurrences.entry(hash.clone()).or_default();
        *occurrence += 1;
        format!("{hash}:{occurrence}")
    }
}
