//! The verdicts on the live page: one for each property and key, whether the live check or that of the store has found it.

use crate::live::key_path;
use causet_checkers::history::Value;
use causet_checkers::order::Sort;
use causet_report::outcome::{Answer, CheckResult, Report, fingerprint};
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

/// The verdicts that are shown.
const MAX_SHOWN: usize = 20;

/// A violation or an unknown verdict.
#[derive(Clone, PartialEq)]
pub(super) struct Verdict {
    /// When it happened, in nanoseconds since 1970.
    pub time_ns: u64,
    /// Its fingerprint depends only on the property and the key, so that its link outlasts a restart.
    pub result: CheckResult,
}

/// The verdicts of one kind of check.
#[derive(Default)]
struct Found {
    /// The newest first.
    latest: Vec<Verdict>,
    /// The fingerprints of all violations, also of those that are too old to be shown.
    violated: BTreeSet<String>,
}

#[derive(Default)]
pub(crate) struct Verdicts {
    live: Found,
    /// Those of the last check of the store.
    stored: Found,
    /// When the live check has cast doubts that a check of the store can settle: the first and the last time.
    doubts: Option<RangeInclusive<u64>>,
    /// Whether the live check has said that it skips something, or can't decide it.
    has_gaps: bool,
    /// The latest summary of violations that began together.
    summary: Option<String>,
}

/// What the page shows of them.
#[derive(Clone, Default, PartialEq)]
pub(super) struct ShownVerdicts {
    pub latest: Vec<Verdict>,
    pub violations: u64,
    pub has_gaps: bool,
    pub summary: Option<String>,
}

/// Whether a check has a verdict on all operations that it has found.
pub(super) fn is_decided(report: &Report) -> bool {
    let is_open = |result: &CheckResult| match result.answer {
        Answer::Holds | Answer::Violated => false,
        Answer::Empty => result.operations > 0,
        _ => true,
    };
    report.errors.is_empty() && report.cause.is_none() && !report.results.iter().any(is_open)
}

/// A result for each key of one, with the fingerprint that the page knows it by.
pub(super) fn by_key(result: &CheckResult) -> Vec<CheckResult> {
    let rest = CheckResult { counterexamples: Vec::new(), ..result.clone() };
    if result.counterexamples.is_empty() {
        return vec![CheckResult { fingerprint: fingerprint(&[&result.property, &result.input]), ..rest }];
    }

    let mut results = Vec::new();
    for mut example in result.counterexamples.iter().cloned() {
        let key = key_path(example.partition.as_deref().unwrap_or(&Value::Nil));
        example.fingerprint = fingerprint(&[&result.property, &key]);
        let fingerprint = example.fingerprint.clone();
        results.push(CheckResult { fingerprint, counterexamples: vec![example], ..rest.clone() });
    }
    results
}

impl Found {
    /// Replaces the verdict on the same key.
    fn keep(&mut self, verdict: Verdict) {
        let CheckResult { fingerprint, answer, .. } = &verdict.result;
        self.latest.retain(|known| known.result.fingerprint != *fingerprint);
        if *answer == Answer::Violated {
            self.violated.insert(fingerprint.clone());
        } else {
            self.violated.remove(fingerprint);
        }

        if matches!(answer, Answer::Violated | Answer::Unknown) {
            self.latest.insert(0, verdict);
            self.latest.truncate(MAX_SHOWN);
        }
    }

    fn drop_unknown(&mut self, is_settled: impl Fn(&Verdict) -> bool) {
        self.latest.retain(|verdict| verdict.result.answer != Answer::Unknown || !is_settled(verdict));
    }
}

impl Verdicts {
    /// Keeps the violations and corrections of the live check.
    pub(crate) fn keep_live(&mut self, report: &Report, now_ns: u64) {
        if let Some(latest) = causet_render::announced_summaries(report).last() {
            self.summary = Some(latest.to_owned());
        }
        self.has_gaps |= !report.errors.is_empty();

        for result in report.results.iter().flat_map(by_key) {
            let corrects_store = result.answer == Answer::Holds && self.stored.violated.contains(&result.fingerprint);
            if result.answer == Answer::Unknown || corrects_store {
                self.doubts = Some(self.doubted_since_ns().unwrap_or(now_ns)..=now_ns);
            }
            self.stored.drop_unknown(|verdict| verdict.result.fingerprint == result.fingerprint);
            self.live.keep(Verdict { time_ns: now_ns, result });
        }
    }

    /// Keeps the results, by key, of a check of the store up to a time. It settles all that was unknown until then.
    pub(super) fn keep_stored(&mut self, report: Report, until_ns: u64) {
        self.live.drop_unknown(|verdict| verdict.time_ns <= until_ns);
        let later = self.doubts.take().filter(|doubts| *doubts.end() > until_ns);
        self.doubts = later.map(|doubts| until_ns.max(*doubts.start())..=*doubts.end());

        // A check without a verdict withdraws no violation.
        if is_decided(&report) {
            self.stored = Found::default();
        }
        self.stored.drop_unknown(|_| true);
        for result in report.results {
            if result.answer != Answer::Violated && self.stored.violated.contains(&result.fingerprint) {
                continue;
            }
            let operations = result.counterexamples.iter().flat_map(|example| &example.operations);
            let returns = operations.filter_map(|operation| u64::try_from(operation.return_ns?).ok());
            self.stored.keep(Verdict { time_ns: returns.max().unwrap_or(until_ns), result });
        }
    }

    pub(super) fn doubted_since_ns(&self) -> Option<u64> {
        self.doubts.as_ref().map(|doubts| *doubts.start())
    }

    pub(super) fn shown(&self) -> ShownVerdicts {
        let mut latest = Vec::from_iter(self.live.latest.iter().chain(&self.stored.latest).cloned());
        latest.order_by_key(|verdict| (verdict.result.answer != Answer::Violated, Reverse(verdict.time_ns)));

        let mut seen = BTreeSet::new();
        latest.retain(|verdict| seen.insert(verdict.result.fingerprint.clone()));
        latest.truncate(MAX_SHOWN);

        let only_stored = self.stored.violated.iter().filter(|known| !self.live.violated.contains(*known));
        let violations = (self.live.violated.len() + only_stored.count()) as u64;
        ShownVerdicts { latest, violations, has_gaps: self.has_gaps, summary: self.summary.clone() }
    }
}
