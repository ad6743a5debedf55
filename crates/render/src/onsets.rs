//! One summary for the violations of many keys that begin together: `19 keys lost writes at 14:28:05 UTC`.
//!
//! A key shows a fault only when it is next used, so the times of the wrong results are scattered. But each counterexample brackets
//! its cause: that came after the last operation which the wrong result contradicts, and before that result. Violations begin
//! together if one moment lies in all their periods. The summary gives the latest such moment, which is the first wrong result.
//!
//! ```text
//! a   put ├──────────┤ get
//! b      put ├───────┼──────────┤ get
//! c  put ├───────────┼───┤ get
//!                 14:28:05
//! ```

use crate::numbers::clock;
use causet_checkers::explain::AnomalyName;
use causet_checkers::order::Sort;
use causet_report::outcome::{Answer, CheckResult, RemarkKind, Report, Source, ViolatingOperation, Violation};
use causet_report::units::{counted, show_duration as duration};
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// The input of the collector's summaries, which are about several keys.
const LIVE_INPUT: &str = "live";
/// Fewer violations are as easy to read as their summary.
const MIN_KEYS: usize = 3;
/// The most summaries of one report.
const MAX_SUMMARIES: usize = 3;
/// The resolution of the times in a summary. Groups that follow each other within it are one.
const SECOND_NANOS: u64 = 1_000_000_000;
/// Earlier times, before 2001, count from the start of their run and not from 1970.
const FIRST_DATE_NANOS: u64 = 1_000_000_000 * SECOND_NANOS;

/// The period in which the violation of one key began.
#[derive(Clone, Debug)]
pub struct Onset {
    input: String,
    key: String,
    anomaly: String,
    from_ns: u64,
    until_ns: u64,
}

impl Onset {
    /// `None` for a violation without a key, or without recorded times.
    pub fn of(result: &CheckResult, violation: &Violation) -> Option<Self> {
        let needed = violation.operations.iter().filter(|operation| !operation.is_context);
        let is_wrong = |operation: &&ViolatingOperation| Some(operation.index) == violation.failed_at;
        let wrong = needed.clone().find(is_wrong).or_else(|| needed.clone().max_by_key(|operation| operation.call))?;

        let call = wrong.call_ns?;
        let earlier_calls = needed.filter_map(|operation| operation.call_ns).filter(|other| *other < call);
        Some(Self {
            input: result.input.clone(),
            key: violation.partition.as_ref()?.to_string(),
            anomaly: violation.headline().anomaly,
            from_ns: u64::try_from(earlier_calls.max().unwrap_or(call)).ok()?,
            until_ns: u64::try_from(wrong.return_ns.unwrap_or(call)).ok()?,
        })
    }

    /// Whether the two may have begun at the same moment.
    pub fn overlaps(&self, other: &Self) -> bool {
        self.from_ns <= other.until_ns && other.from_ns <= self.until_ns
    }

    /// The input whose own clock gives the times; `None` for the wall clock, which all inputs share.
    fn clock(&self) -> Option<&str> {
        (self.until_ns < FIRST_DATE_NANOS).then_some(&self.input)
    }
}

/// The violations of many keys that began together.
#[derive(Clone, Debug)]
pub struct CommonOnset {
    /// See [`Onset::clock`].
    clock: Option<String>,
    /// The first and the last of the moments that its violations share.
    first_ns: u64,
    last_ns: u64,
    keys: usize,
    anomalies: BTreeSet<String>,
}

impl CommonOnset {
    /// The groups among some violations, in order of time.
    pub fn among(onsets: &[Onset]) -> Vec<Self> {
        let mut onsets = Vec::from_iter(onsets);
        onsets.order_by_key(|onset| (onset.clock(), onset.until_ns));

        // Greedy interval stabbing: each period that misses the current moment ends at the next one.
        let mut groups: Vec<(Self, BTreeSet<(&str, &str)>)> = Vec::new();
        let mut first_of_clock = 0;
        for onset in onsets {
            if groups.last().is_some_and(|(group, _)| group.clock.as_deref() != onset.clock()) {
                first_of_clock = groups.len();
            }

            let missed = groups[first_of_clock..].partition_point(|(group, _)| group.last_ns < onset.from_ns);
            let mut position = first_of_clock + missed;
            if position == groups.len() {
                match groups[first_of_clock..].last_mut() {
                    Some((group, _)) if onset.until_ns - group.last_ns <= SECOND_NANOS => {
                        group.last_ns = onset.until_ns;
                        position -= 1;
                    }
                    _ => groups.push((Self::at(onset), BTreeSet::new())),
                }
            }

            let (group, keys) = &mut groups[position];
            keys.insert((&onset.input, &onset.key));
            group.keys = keys.len();
            group.anomalies.insert(onset.anomaly.clone());
        }
        groups.into_iter().map(|(group, _)| group).filter(|group| group.keys >= MIN_KEYS).collect()
    }

    fn at(onset: &Onset) -> Self {
        Self {
            clock: onset.clock().map(str::to_owned),
            first_ns: onset.until_ns,
            last_ns: onset.until_ns,
            keys: 0,
            anomalies: BTreeSet::new(),
        }
    }

    /// Whether another violation may have begun with these.
    pub fn includes(&self, onset: &Onset) -> bool {
        self.clock.as_deref() == onset.clock() && onset.from_ns <= self.last_ns && self.first_ns <= onset.until_ns
    }

    /// Adds the summary to the news of the collector.
    pub fn announce(&self, news: &mut Report) {
        news.remark(LIVE_INPUT, RemarkKind::Note, [self.sentence()]);
    }

    fn sentence(&self) -> String {
        let (first, last, scale) = match self.clock {
            None => (clock(self.first_ns), clock(self.last_ns), "UTC"),
            Some(_) => (duration(self.first_ns), duration(self.last_ns), "into the run"),
        };
        let when = if first == last { format!("at {first}") } else { format!("from {first} to {last}") };

        let has = |name: AnomalyName<'_>| self.anomalies.contains(name.id());
        let is_mixed = self.anomalies.len() > 1;
        let (what, examples) = match (has(AnomalyName::LostWrite), has(AnomalyName::StaleRead)) {
            (true, true) => ("had violations", ", including lost writes and stale reads"),
            (true, false) if is_mixed => ("had violations", ", including lost writes"),
            (false, true) if is_mixed => ("had violations", ", including stale reads"),
            (true, false) => ("lost writes", ""),
            (false, true) => ("had stale reads", ""),
            (false, false) => ("had violations", ""),
        };
        format!("{} {what} {when} {scale}{examples}", counted(self.keys as u64, "key"))
    }
}

/// The summaries in the news of the collector.
pub fn announced_summaries(news: &Report) -> impl Iterator<Item = &str> {
    let remarks = if news.results.is_empty() { &news.remarks[..] } else { &[] };
    remarks.iter().filter(|remark| remark.input == LIVE_INPUT).map(|remark| &*remark.text)
}

/// The summaries of the violations that fail a run, the largest first.
pub(crate) fn summaries(report: &Report) -> Vec<String> {
    let violations = report.problems().filter(|problem| problem.effect() == Answer::Violated);
    let onsets: Vec<Onset> = violations
        .filter_map(|problem| match problem.source {
            Source::Violation(result, violation) => Onset::of(result, violation),
            _ => None,
        })
        .collect();

    let mut groups = CommonOnset::among(&onsets);
    groups.order_by_key(|group| Reverse(group.keys));

    let has_several_inputs = report.results.windows(2).any(|pair| pair[0].input != pair[1].input);
    let sentence = |group: &CommonOnset| match &group.clock {
        Some(input) if has_several_inputs => format!("in {input}, {}", group.sentence()),
        _ => group.sentence(),
    };
    groups.iter().take(MAX_SUMMARIES).map(sentence).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 2027-01-04 14:28:00 UTC.
    const MINUTE_NANOS: u64 = 1_799_072_880 * SECOND_NANOS;

    fn lost(key: &str, from_ms: u64, until_ms: u64) -> Onset {
        Onset {
            input: "store".to_owned(),
            key: key.to_owned(),
            anomaly: "lost-write".to_owned(),
            from_ns: MINUTE_NANOS + from_ms * 1_000_000,
            until_ns: MINUTE_NANOS + until_ms * 1_000_000,
        }
    }

    fn sentences(onsets: &[Onset]) -> Vec<String> {
        CommonOnset::among(onsets).iter().map(CommonOnset::sentence).collect()
    }

    #[test]
    fn a_key_that_is_read_late_belongs_to_its_own_failover() {
        let first = [lost("a", 3000, 5100), lost("b", 4000, 9000), lost("idle", 2000, 59_000)];
        let second = [lost("a", 38_000, 40_000), lost("c", 39_000, 44_000), lost("d", 37_000, 41_000)];
        assert_eq!(
            sentences(&[second, first].concat()),
            ["3 keys lost writes at 14:28:05 UTC", "3 keys lost writes at 14:28:40 UTC"]
        );
    }

    #[test]
    fn scattered_violations_and_repeated_keys_have_no_summary() {
        assert!(sentences(&[lost("a", 0, 1000), lost("b", 3000, 4000), lost("c", 6000, 7000)]).is_empty());
        assert!(sentences(&[lost("a", 0, 1000), lost("a", 0, 1100), lost("b", 0, 1200)]).is_empty());
    }

    #[test]
    fn a_fault_that_lasts_has_one_summary() {
        let stale = |step: u64| Onset {
            anomaly: "stale-read".to_owned(),
            ..lost(&step.to_string(), 700 * step, 700 * step + 10)
        };
        let onsets: Vec<Onset> = (0..10).map(stale).collect();
        assert_eq!(sentences(&onsets), ["10 keys had stale reads from 14:28:00 to 14:28:06 UTC"]);
    }

    #[test]
    fn an_anomaly_is_claimed_for_all_keys_only_if_all_have_it() {
        let unnamed = Onset { anomaly: "no-valid-order".to_owned(), ..lost("c", 0, 5000) };
        assert_eq!(
            sentences(&[lost("a", 0, 5000), lost("b", 0, 5000), unnamed]),
            ["3 keys had violations at 14:28:05 UTC, including lost writes"]
        );
    }

    #[test]
    fn runs_with_their_own_clocks_are_not_compared() {
        let in_run =
            |input: &str, key| Onset { input: input.to_owned(), from_ns: 0, until_ns: 5_000_000, ..lost(key, 0, 0) };
        assert!(sentences(&[in_run("x", "a"), in_run("x", "b"), in_run("y", "c")]).is_empty());
        assert_eq!(
            sentences(&[in_run("x", "a"), in_run("x", "b"), in_run("x", "c")]),
            [format!("3 keys lost writes at {} into the run", duration(5_000_000))]
        );
    }
}
