//! What a live check has found, and what it has not looked at: silence about those operations is no pass.

use super::final_check::Undecided;
use crate::counters::is_violation;
use causet_checkers::online::MonitorCounts;
use causet_pipeline::plan::Plan;
use causet_report::outcome::{Coverage, Judge, OmissionEffect, Report};
use causet_report::units::counted;
use std::collections::BTreeMap;

#[derive(Default)]
pub struct CheckSummary {
    /// The violations that no late span has explained, and that the gate does not accept.
    pub violations: u64,
    /// The number of those that it accepts, by the name of their object.
    pub(super) accepted: BTreeMap<String, u64>,
    /// Whether the final check has found all anomalies, so that none hides behind an accepted one.
    pub(super) has_all_anomalies: bool,
    pub(super) counts: MonitorCounts,
    /// The operations on keys and registers that had not settled at the end.
    pub(super) unsettled: u64,
    /// The same for other objects, which the final check may still decide.
    pub(super) waiting: u64,
    /// The time up to which keys and registers were judged, if that is not all of them.
    pub(crate) settled_until: Option<i64>,
    /// The spans whose operation could not be read.
    pub(super) malformed: u64,
    /// Whether such a span withholds the pass.
    pub(super) has_unusable_spans: bool,
    /// Whether a parent that may have been an operation did not arrive with its child. The live check does not follow that up.
    pub(super) may_lack_parents: bool,
    pub(super) is_sampled: bool,
    /// The numbered commands that never arrived, the clients without an end mark, and the calls outside a selection of keys.
    pub(super) missing: u64,
    pub(super) unfinished: u64,
    pub(super) unselected: u64,
    /// The operations at levels that the live check can't decide; the reads among them, which the monitor does not get; and
    /// those that the final check can't judge either.
    pub(super) weak: u64,
    pub(super) omitted_reads: u64,
    pub(super) never_checked: u64,
    /// Whether there were commands on several keys, which the live check judges one by one.
    pub(super) has_batches: bool,
    /// Whether a property relates several keys, which the live check judges one by one.
    pub(super) is_per_key: bool,
    /// Why the final check has not decided those either.
    pub(super) undecided: Option<Undecided>,
    /// Whether the final check has reported a violation in a run that may be cut off.
    pub(super) assumes_all_spans: bool,
}

impl CheckSummary {
    /// Counts a violation or a correction.
    pub(super) fn add(&mut self, report: &Report, gate: Option<&Plan>) {
        let Some(object) = report.results.first().map(|result| &result.input) else { return };
        if is_violation(report) == Some(false) {
            match self.accepted.get_mut(object).filter(|count| **count > 0) {
                Some(count) => *count -= 1,
                None => self.violations = self.violations.saturating_sub(1),
            }
        } else if gate.is_some_and(|gate| gate.accepts(report)) {
            *self.accepted.entry(object.clone()).or_default() += 1;
        } else {
            self.violations += 1;
        }
    }

    pub(super) fn has_accepted(&self) -> bool {
        self.accepted.values().any(|&count| count > 0)
    }

    /// Notes that the final check has decided the operations that were left.
    pub(super) fn settle(&mut self) {
        let MonitorCounts { early, unchecked, .. } = &mut self.counts;
        let left: u64 =
            [early, unchecked, &mut self.waiting, &mut self.unsettled].into_iter().map(std::mem::take).sum();
        self.counts.checked += left;
        self.counts.tested += left;
        self.settled_until = None;
        self.counts.undecided = 0;
        self.counts.suspicion = None;
        self.counts.forgotten = 0;
    }

    /// Notes that the final check has decided all spans together, with none from an earlier run left out.
    pub(super) fn settle_whole_run(&mut self) {
        self.settle();
        // The final check has not said which reads it has judged, so all that it may have omitted stay unchecked.
        let checked_reads = self.omitted_reads.saturating_sub(self.never_checked);
        self.omitted_reads -= checked_reads;
        self.counts.received += checked_reads;
        self.counts.checked += checked_reads;
        self.counts.tested += checked_reads;
        self.weak = self.never_checked;

        self.counts.forced_cuts = 0;
        self.has_unusable_spans = false;
        self.may_lack_parents = false;
        self.is_per_key = false;
        self.has_batches = false;
    }

    /// Whether `causet check` may refuse the pass although each key is valid.
    pub(super) fn needs_whole_run(&self) -> bool {
        self.is_per_key || self.may_lack_parents
    }

    /// Whether there were operations, but none of them was checked.
    pub(super) fn has_no_verdict(&self) -> bool {
        self.counts.checked == 0 && self.left() + self.unsettled + self.missing + self.weak > 0
    }

    /// Whether there was a violation that only clock skew or the long silence of a client may explain.
    pub fn has_suspicion(&self) -> bool {
        self.counts.suspicion.is_some() || matches!(&self.undecided, Some(Undecided::Suspected(_)))
    }

    pub fn has_operations(&self) -> bool {
        self.operations() + self.malformed + self.missing + self.unselected > 0
    }

    /// The number of operations that are left to the final check.
    pub(super) fn left(&self) -> u64 {
        self.counts.early + self.waiting + self.counts.unchecked
    }

    /// An export that is sent again has no new operations.
    fn operations(&self) -> u64 {
        self.counts.received.saturating_sub(self.counts.repeated) + self.omitted_reads
    }

    /// A run in which no result could be checked is unknown.
    pub fn coverage(&self) -> Coverage {
        let counts = &self.counts;
        let mut coverage = Coverage::given(Judge::Live, self.operations()).decided(counts.checked);
        coverage.omit(counts.early, "too close to the start", OmissionEffect::Named);
        coverage.omit(self.waiting + self.unsettled, "too close to the end", OmissionEffect::Named);
        coverage.omit(counts.unanswered, "without a response", OmissionEffect::Named);
        coverage.omit(counts.unchecked, "not decided by the live check", OmissionEffect::Named);
        coverage.omit(self.omitted_reads, "at a weak level not checked", OmissionEffect::Named);

        coverage.name(self.weak.saturating_sub(self.omitted_reads), "write", "at a weak level not checked");
        coverage.name(counts.overflows, "key", "forgotten in whole or in part after an overflow");
        coverage.name(counts.first_reads, "read", "only resolved an unknown start");
        coverage.name(self.malformed, "span", "that could not be checked");
        coverage.stress(|coverage| {
            coverage.name(self.accepted.values().sum(), "violation", "known or suppressed");
            coverage.name(self.missing, "command", "missing");
            coverage.name(self.unfinished, "client", "recorded no end");
        });
        coverage.name(self.unselected, "call", "on keys that are not selected");
        if let Some(suspicion) = counts.suspicion {
            coverage.note(suspicion, OmissionEffect::Unknown);
        }
        if self.has_accepted() && !self.has_all_anomalies && self.violations == 0 {
            coverage.note("other anomalies may hide behind the accepted ones", OmissionEffect::Unknown);
        }
        if counts.checked > 0 && counts.tested == 0 {
            coverage.note("no result could have been wrong", OmissionEffect::Unknown);
        }
        if counts.checked == 0 && self.missing > 0 {
            coverage.note("no command was checked", OmissionEffect::Unknown);
        }
        if counts.undecided > 0 {
            coverage.note("some keys have no verdict", OmissionEffect::Unknown);
        }
        if counts.forgotten > 0 {
            coverage.note("some results depend on keys that were forgotten", OmissionEffect::Unknown);
        }
        if self.has_unusable_spans {
            coverage.note("some spans are not understood", OmissionEffect::Unknown);
        }
        if self.may_lack_parents {
            coverage.note("not checked for missing parents", OmissionEffect::Named);
        }
        if counts.forced_cuts > 0 {
            coverage.note("keys that are never idle were checked in segments", OmissionEffect::Named);
        }
        if self.is_per_key || self.has_batches {
            coverage.note("each key was checked alone", OmissionEffect::Named);
        }
        if self.is_sampled {
            coverage.stress(|coverage| coverage.note("the traces are sampled", OmissionEffect::Named));
        }
        if let Some(reason) = &self.undecided {
            // Any watch has a start and an end, but other operations must be decided.
            let lacks_only_ends = matches!(reason, Undecided::TooManySpans | Undecided::SeveralInstances)
                && counts.unchecked == 0
                && self.weak <= self.never_checked;
            let effect = if lacks_only_ends { OmissionEffect::Named } else { OmissionEffect::Unknown };
            coverage.stress(|coverage| coverage.note(reason.to_string(), effect));
        }
        coverage
    }

    pub(super) fn warning(&self) -> Option<String> {
        if self.assumes_all_spans {
            return Some("the violation assumes that all spans have arrived; let the collector start before the system and end after it".to_owned());
        }

        let (early, waiting) = (self.counts.early, self.waiting);
        let reason = self.undecided.as_ref().map(|reason| format!(" ({reason})")).unwrap_or_default();
        if early + waiting > 0 {
            return Some(format!(
                "not checked live: the first {early} and the last {waiting} of {}{reason}; `causet check` checks all in a --store",
                counted(self.operations(), "operation")
            ));
        }

        let settled = self.settled_until?;
        let until = jiff::Timestamp::from_nanosecond(i128::from(settled) + 1).ok().filter(|_| settled > 0);
        let advice =
            until.map(|until| format!("; `causet check --until {until}` covers the others")).unwrap_or_default();
        Some(format!("no verdict on {} that had not settled{advice}", counted(self.unsettled, "operation")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_report::outcome::{Answer, Ruling};

    #[test]
    fn missing_commands_alone_fail_a_test_run_and_unusable_spans_do_not() {
        let missing = CheckSummary { missing: 2, ..CheckSummary::default() };
        assert!(missing.has_operations() && missing.has_no_verdict());
        assert_eq!(Ruling::new([], vec![missing.coverage()]).answer(), Some(Answer::Unknown));

        let unusable = CheckSummary { malformed: 2, ..CheckSummary::default() };
        assert!(unusable.has_operations() && !unusable.has_no_verdict());
    }
}
