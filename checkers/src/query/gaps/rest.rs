//! Checks an object before and after a gap that has explained one of its violations. After each gap, it starts in an unknown state.
//!
//! It is checked in windows, since each gap would otherwise cost a check of all that follows it. A key or register forgets all at
//! its next write, so its windows are short and overlap. Other objects remember their changes. Their windows grow up to the next
//! known loss, which explains every later violation.

use super::{Explanation, Gap, Gaps, KeptExample, is_memoryless};
use crate::budget::Shrink;
use crate::history::{Loss, OPEN, Period, Status, Value};
use crate::order::Sort;
use crate::properties::linearizability;
use crate::query::Query;
use crate::query::excerpt::Periods;
use crate::query::rounds::easy_steps;
use crate::verdict::{Counterexample, Verdict};

/// Each gap that explains a violation costs another check of the key. After so many in one direction, the key stays unknown.
const MAX_RESUMPTIONS: usize = 64;

/// A search that reaches its limit costs far more than one that explains.
const MAX_UNDECIDED: usize = 4;

/// The operations in the first window after a gap, and the factor by which it grows.
const FIRST_WINDOW: usize = 256;
const WINDOW_GROWTH: usize = 4;

/// The operations that a window of a key or register shares with the next one.
const OVERLAP: usize = 32;

/// A violation of a key that no gap explains, or else why the key is unknown.
pub(super) fn unexplained(gaps: &Gaps<'_, '_>, key: &Value, first: Explanation) -> Result<Counterexample, Explanation> {
    let Gaps { check, property, .. } = *gaps;
    let object = check.objects.binary_search_by(|(own, _)| own.cmp(key)).ok().map(|at| &check.objects[at]);
    let Some(object) = object.filter(|_| check.can_resume() && property.id == linearizability::ENTRY.id) else {
        return Err(first);
    };

    let gap = first.gap;
    let mut rest = Rest::new(gaps, Periods { check, object, property, needs_pass: false });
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
    index: u32,
    call: i64,
    ret: i64,
    /// The latest return of all intervals up to this one.
    latest_return: i64,
    is_completed_change: bool,
}

/// Where a window ends, and where the search goes on if it has no violation.
#[derive(Clone, Copy)]
struct Window {
    until: i64,
    next_since: i64,
}

struct Rest<'r, 'h> {
    gaps: &'r Gaps<'r, 'h>,
    periods: Periods<'r, 'h>,
    /// In the order of their calls.
    intervals: Vec<Interval>,
    /// The known ones, in the order in which they begin.
    losses: Vec<&'r Loss>,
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
            Some(Interval { index, call, ret, latest_return: ret, is_completed_change })
        };
        let mut intervals = Vec::from_iter(periods.object.1.iter().filter_map(interval));
        intervals.order_by_number(|interval| interval.call);
        for at in 1..intervals.len() {
            intervals[at].latest_return = intervals[at].ret.max(intervals[at - 1].latest_return);
        }

        let mut losses = Vec::from_iter(history.recording().losses_of([&periods.object.0]));
        losses.retain(|loss| !loss.is_silence);
        losses.order_by_number(|loss| loss.from);

        let (steps_back, undecided, is_cut_short, kept, has_dropped) = Default::default();
        Self { gaps, periods, intervals, losses, steps_back, undecided, is_cut_short, kept, has_dropped }
    }

    /// A violation that was complete before a time. A counterexample need not be the one that ends first.
    fn before(&mut self, since: Option<i64>, mut until: i64) -> Option<Counterexample> {
        let returns = self.reaching(Period { since, until: Some(until) }).iter().map(|interval| interval.ret);
        let first_return = returns.filter(|ret| since.is_none_or(|since| *ret >= since)).min()?;

        while until > first_return {
            if self.steps_back == MAX_RESUMPTIONS {
                self.is_cut_short = true;
                break;
            }
            // A rough counterexample may reach back to an earlier gap, and the next step would pass over it.
            let found = self.ask(Period { since, until: Some(until) }, self.gaps.check.query.shrink)?;
            match found.map_err(|explanation| self.note(explanation)) {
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
        let mut resumptions = 0;
        while resumptions < MAX_RESUMPTIONS {
            // One step passes all gaps before the key's next operation.
            let mut later = self.reaching(Period { since: Some(since), until: None }).iter();
            since = later.find(|interval| (since..OPEN).contains(&interval.ret))?.call.max(since);

            // A write across the start counts as pending, so it explains its value long after it has returned.
            let pause = Some(self.next_pause_in_writes(since)).filter(|pause| *pause > since);
            let window = self.window_from(since);

            let gap = match (self.first_violation_in(since, window.map(|window| window.until)), window) {
                (Some(Ok(example)), _) => return Some(example),
                (Some(Err(gap)), _) => gap,
                (None, Some(window)) => {
                    since = pause.filter(|pause| *pause < window.until).unwrap_or(window.next_since);
                    continue;
                }
                (None, None) => {
                    (since, resumptions) = (pause?, resumptions + 1);
                    continue;
                }
            };
            if let Some(between) = self.before(Some(since), gap.from) {
                return Some(between);
            }
            since = pause.filter(|pause| *pause < gap.from).or(gap.until.max(since).checked_add(1))?;
            resumptions += 1;
        }
        self.is_cut_short = true;
        None
    }

    /// `None` if the window that begins at a time is the last one.
    fn window_from(&self, since: i64) -> Option<Window> {
        if !is_memoryless(self.gaps.check, self.gaps.property) {
            let loss = self.losses.get(self.losses.partition_point(|loss| loss.from < since))?;
            return Some(Window { until: loss.from, next_since: loss.until.max(since).checked_add(1)? });
        }

        let later = &self.intervals[self.intervals.partition_point(|interval| interval.call <= since)..];
        let until = later.get(FIRST_WINDOW - 1)?.call;
        let overlap = later[FIRST_WINDOW - OVERLAP].call;
        Some(Window {
            until,
            next_since: Some(self.next_pause_in_writes(overlap)).filter(|it| *it < until).unwrap_or(overlap),
        })
    }

    /// Like [`Self::violation_in`], in ever longer windows from `since` up to `end`.
    fn first_violation_in(&mut self, since: i64, end: Option<i64>) -> Option<Result<Counterexample, Gap>> {
        let first = self.intervals.partition_point(|interval| interval.call < since);
        let mut window = FIRST_WINDOW;
        loop {
            let until = self.intervals.get(first + window).map(|interval| interval.call);
            let until = until.filter(|until| end.is_none_or(|end| *until < end));

            let found = self.violation_in(Period { since: Some(since), until: until.or(end) });
            if found.is_some() || until.is_none() {
                return found;
            }
            window *= WINDOW_GROWTH;
        }
    }

    /// A violation among the results within a period, or the gap that explains it; `None` if they show no violation.
    fn violation_in(&mut self, period: Period) -> Option<Result<Counterexample, Gap>> {
        // Most counterexamples are explained again, so only one that stands is worth minimizing.
        let shrink = self.gaps.check.query.shrink;
        let mut found = self.ask(period, Shrink::Off)?;
        let is_dropped =
            found.as_ref().is_err_and(|explanation| explanation.kept.is_none() && !explanation.is_undecided());
        if !is_dropped && shrink != Shrink::Off {
            found = self.ask(period, shrink).unwrap_or(found);
        }
        Some(found.map_err(|explanation| self.note(explanation)))
    }

    /// Checks a period, and asks the gaps about its counterexample.
    fn ask(&mut self, period: Period, shrink: Shrink) -> Option<Result<Counterexample, Explanation>> {
        if self.undecided >= MAX_UNDECIDED {
            return None;
        }

        let mut indices = Vec::from_iter(self.reaching(period).iter().map(|interval| interval.index));
        indices.sort_unstable();
        let given = self.gaps.check.query;
        let query = Query { shrink, budget: given.budget.at_most(easy_steps(indices.len())), ..given.clone() };

        match self.periods.among(&indices, period, &query)? {
            // The gaps see the whole history, in which an operation across an end of the period has its own end.
            Verdict::Violated(mut found) => Some(self.gaps.ask_all(found.swap_remove(0), period)),
            verdict => {
                self.undecided += usize::from(verdict.limit().is_some());
                self.is_cut_short |= verdict.limit().is_some();
                None
            }
        }
    }

    /// All operations that may reach into a period, whatever the clocks are, and some that do not.
    fn reaching(&self, period: Period) -> &[Interval] {
        let skew = self.gaps.check.history.skew();
        let since = period.since.map_or(i64::MIN, |since| since.saturating_sub(skew));
        let until = period.until.map_or(OPEN, |until| until.saturating_add(skew));

        let later = &self.intervals[self.intervals.partition_point(|interval| interval.latest_return < since)..];
        &later[..later.partition_point(|interval| interval.call <= until)]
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
        let later = self.reaching(Period { since: Some(since), until: None });
        for change in later.iter().filter(|interval| interval.is_completed_change) {
            if change.call >= pause {
                break;
            }
            pause = pause.max(change.ret.saturating_add(skew).saturating_add(1));
        }
        pause
    }
}
