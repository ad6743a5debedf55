//! Checks an object before and after a gap that has explained one of its violations. After each gap, it starts in an unknown state.
//!
//! The next violation is usually near, so it is sought in ever longer windows. Otherwise, each gap would cost a check of all that
//! follows it.

use super::{Explanation, Gap, Gaps, KeptExample};
use crate::history::{OPEN, Period, Status, Value};
use crate::order::Sort;
use crate::properties::linearizability;
use crate::query::excerpt::Periods;
use crate::verdict::{Counterexample, Verdict};

/// Each gap that explains a violation costs another check of the key. After so many in one direction, the key stays unknown.
const MAX_RESUMPTIONS: usize = 64;

/// A search that reaches its limit costs far more than one that explains.
const MAX_UNDECIDED: usize = 4;

/// The operations in the first window after a gap, and the factor by which it grows.
const FIRST_WINDOW: usize = 256;
const WINDOW_GROWTH: usize = 4;

/// A violation of a key that no gap explains, or else why the key is unknown.
pub(super) fn unexplained(gaps: &Gaps<'_, '_>, key: &Value, first: Explanation) -> Result<Counterexample, Explanation> {
    let Gaps { check, property, .. } = *gaps;
    let object = check.objects.binary_search_by(|(own, _)| own.cmp(key)).ok().map(|at| &check.objects[at]);
    let Some(object) = object.filter(|_| check.can_resume() && property.id == linearizability::ENTRY.id) else {
        return Err(first);
    };

    let gap = first.gap;
    let mut rest = Rest::new(gaps, Periods { check, object, property });
    if let Some(example) = rest.before(None, gap.from).or_else(|| rest.after(gap.until)) {
        return Ok(example);
    }

    // A gap elsewhere on the key must not hide a counterexample that stays in the report.
    let mut explanation = first;
    let is_beside_other = rest.has_dropped || explanation.kept.is_none();
    explanation.kept = explanation.kept.or(rest.kept).map(|kept| Box::new(KeptExample { is_beside_other, ..*kept }));
    if rest.is_cut_short && !explanation.is_undecided() {
        explanation.cause.detail += "; the search for other violations of the key reached its limit";
    }
    Err(explanation)
}

/// When an operation ran, as it was recorded.
struct Interval {
    call: i64,
    ret: i64,
    is_completed_change: bool,
}

struct Rest<'r, 'h> {
    gaps: &'r Gaps<'r, 'h>,
    periods: Periods<'r, 'h>,
    /// In the order of their calls.
    intervals: Vec<Interval>,
    steps_back: usize,
    undecided: usize,
    is_cut_short: bool,
    /// The first counterexample that a gap keeps.
    kept: Option<Box<KeptExample>>,
    /// Whether a gap has dropped another one.
    has_dropped: bool,
}

impl<'r, 'h> Rest<'r, 'h> {
    fn new(gaps: &'r Gaps<'r, 'h>, periods: Periods<'r, 'h>) -> Self {
        let (history, model) = (gaps.check.history, &gaps.check.model);
        let interval = |&index: &u32| {
            let (call, ret) = history.time_ns(index as usize)?;
            let is_completed_change =
                history.operation(index).status == Status::Ok && model.only_reads(history, index) == Ok(false);
            Some(Interval { call, ret, is_completed_change })
        };
        let mut intervals = Vec::from_iter(periods.object.1.iter().filter_map(interval));
        intervals.order_by_number(|interval| interval.call);

        let (steps_back, undecided, is_cut_short, kept, has_dropped) = Default::default();
        Self { gaps, periods, intervals, steps_back, undecided, is_cut_short, kept, has_dropped }
    }

    /// A violation that was complete before a time. A counterexample need not be the one that ends first.
    fn before(&mut self, since: Option<i64>, mut until: i64) -> Option<Counterexample> {
        let returns = self.intervals.iter().map(|interval| interval.ret);
        let first_return = returns.filter(|ret| since.is_none_or(|since| *ret >= since)).min()?;

        while until > first_return {
            if self.steps_back == MAX_RESUMPTIONS {
                self.is_cut_short = true;
                break;
            }
            match self.violation_in(Period { since, until: Some(until) })? {
                Ok(example) => return Some(example),
                Err(earlier) if earlier.from < until => until = earlier.from,
                Err(_) => break,
            }
            self.steps_back += 1;
        }
        None
    }

    /// A violation that begins after a time.
    fn after(&mut self, time: i64) -> Option<Counterexample> {
        let mut since = time.checked_add(1)?;
        for _ in 0..MAX_RESUMPTIONS {
            // One step passes all gaps before the key's next operation.
            since = self.intervals.iter().find(|interval| (since..OPEN).contains(&interval.ret))?.call.max(since);

            // A write across the start counts as pending, so it explains its value long after it has returned.
            let pause = Some(self.next_pause_in_writes(since)).filter(|pause| *pause > since);

            let gap = match self.first_violation_since(since) {
                Some(Ok(example)) => return Some(example),
                Some(Err(gap)) => gap,
                None => {
                    since = pause?;
                    continue;
                }
            };
            if let Some(between) = self.before(Some(since), gap.from) {
                return Some(between);
            }
            since = pause.filter(|pause| *pause < gap.from).or(gap.until.max(since).checked_add(1))?;
        }
        self.is_cut_short = true;
        None
    }

    /// Like [`Self::violation_in`] for all that follows a time.
    fn first_violation_since(&mut self, since: i64) -> Option<Result<Counterexample, Gap>> {
        let first = self.intervals.partition_point(|interval| interval.call < since);
        let mut window = FIRST_WINDOW;
        loop {
            let until = self.intervals.get(first + window).map(|interval| interval.call);
            let found = self.violation_in(Period { since: Some(since), until });
            if found.is_some() || until.is_none() {
                return found;
            }
            window *= WINDOW_GROWTH;
        }
    }

    /// A violation among the results within a period, or the gap that explains it; `None` if they show no violation.
    fn violation_in(&mut self, period: Period) -> Option<Result<Counterexample, Gap>> {
        if self.undecided == MAX_UNDECIDED {
            return None;
        }

        let Verdict::Violated(mut found) = self.periods.within(period)? else { return None };

        // The gaps see the whole history, in which an operation across an end of the period has its own end.
        Some(self.gaps.ask_all(found.swap_remove(0), period).map_err(|explanation| self.note(explanation)))
    }

    fn note(&mut self, explanation: Explanation) -> Gap {
        self.has_dropped |= explanation.kept.is_none();
        if explanation.is_undecided() {
            self.undecided += 1;
            self.is_cut_short = true;
        }
        if self.kept.is_none() {
            self.kept = explanation.kept;
        }
        explanation.gap
    }

    /// The first time from `since` on at which no completed change is running, whatever the clocks are.
    fn next_pause_in_writes(&self, since: i64) -> i64 {
        let skew = self.gaps.check.history.skew();
        let mut pause = since;
        for change in self.intervals.iter().filter(|interval| interval.is_completed_change) {
            if change.call >= pause {
                break;
            }
            pause = pause.max(change.ret.saturating_add(skew).saturating_add(1));
        }
        pause
    }
}
