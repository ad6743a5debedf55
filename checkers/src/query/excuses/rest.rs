//! Checks an object before and after a gap that has explained one of its violations. After each gap, it starts in an unknown state.

use super::{Acquittal, Gap, Hearing, Suspicion};
use crate::history::{OPEN, Period, Status, Value};
use crate::properties::{Object, linearizability};
use crate::verdict::{Counterexample, Verdict};
use std::collections::BTreeSet;

/// Each gap that explains a violation costs another check of the key. After so many in one direction, the key stays unknown.
const MAX_RESUMPTIONS: usize = 64;

/// A search that reaches its limit costs far more than one that explains.
const MAX_UNDECIDED: usize = 4;

/// A violation of a key that no excuse explains, or else why the key is unknown.
pub(super) fn unexplained(
    hearing: &Hearing<'_, '_>,
    key: &Value,
    first: Acquittal,
) -> Result<Counterexample, Acquittal> {
    let check = hearing.check;
    let object = check.objects.binary_search_by(|(own, _)| own.cmp(key)).ok().map(|at| &check.objects[at]);
    let Some(object) = object.filter(|_| check.can_resume() && hearing.property.id == linearizability::ENTRY.id) else {
        return Err(first);
    };

    let gap = first.gap;
    let mut rest =
        Rest { hearing, object, steps_back: 0, undecided: 0, is_cut_short: false, kept: None, has_dropped: false };
    if let Some(example) = rest.before(None, gap.from).or_else(|| rest.after(gap.until)) {
        return Ok(example);
    }

    // A gap elsewhere on the key must not hide a counterexample that stays in the report.
    let mut acquittal = first;
    let is_beside_other = rest.has_dropped || acquittal.kept.is_none();
    acquittal.kept = acquittal.kept.or(rest.kept).map(|kept| Box::new(Suspicion { is_beside_other, ..*kept }));
    if rest.is_cut_short && !acquittal.is_undecided() {
        acquittal.cause.detail += "; the search for other violations of the key reached its limit";
    }
    Err(acquittal)
}

struct Rest<'r, 'h> {
    hearing: &'r Hearing<'r, 'h>,
    object: &'r Object,
    steps_back: usize,
    undecided: usize,
    is_cut_short: bool,
    /// The first counterexample that an excuse keeps.
    kept: Option<Box<Suspicion>>,
    /// Whether an excuse has dropped another one.
    has_dropped: bool,
}

impl Rest<'_, '_> {
    /// A violation that was complete before a time. A counterexample need not be the one that ends first.
    fn before(&mut self, since: Option<i64>, mut until: i64) -> Option<Counterexample> {
        let returns = self.times().map(|(_, ret)| ret);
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
            let later = self.times().filter(|(_, ret)| (since..OPEN).contains(ret));
            since = later.map(|(call, _)| call).min()?.max(since);

            // A write across the start counts as pending, so it explains its value long after it has returned.
            let pause = Some(self.next_pause_in_writes(since)).filter(|pause| *pause > since);

            let gap = match self.violation_in(Period { since: Some(since), until: None }) {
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

    /// A violation among the results within a period, or the gap that explains it; `None` if they show no violation.
    fn violation_in(&mut self, period: Period) -> Option<Result<Counterexample, Gap>> {
        if self.undecided == MAX_UNDECIDED {
            return None;
        }

        let verdict = self.hearing.check.within(self.object, period, self.hearing.property)?;
        let Verdict::Violated(mut found) = verdict else { return None };

        // The excuses see the whole history, in which an operation across an end of the period has its own end.
        Some(self.hearing.ask_all(found.swap_remove(0), period).map_err(|acquittal| self.note(acquittal)))
    }

    fn note(&mut self, acquittal: Acquittal) -> Gap {
        let gap = acquittal.gap;
        self.has_dropped |= acquittal.kept.is_none();
        if acquittal.is_undecided() {
            self.undecided += 1;
            self.is_cut_short = true;
        } else if self.kept.is_none() {
            self.kept = acquittal.kept;
        }
        gap
    }

    fn times(&self) -> impl Iterator<Item = (i64, i64)> {
        self.object.1.iter().filter_map(|&index| self.hearing.check.history.time_ns(index as usize))
    }

    /// The first time from `since` on at which no completed change is running, whatever the clocks are.
    fn next_pause_in_writes(&self, since: i64) -> i64 {
        let check = self.hearing.check;
        let is_write = |&&index: &&u32| {
            check.history.operation(index).status == Status::Ok
                && check.model.only_reads(check.history, index) == Ok(false)
        };
        let writes = self.object.1.iter().filter(is_write);
        let times: BTreeSet<(i64, i64)> = writes.filter_map(|&index| check.history.time_ns(index as usize)).collect();
        let after = |ret: i64| ret.saturating_add(check.history.skew()).saturating_add(1);
        times.into_iter().fold(since, |pause, (call, ret)| if call < pause { pause.max(after(ret)) } else { pause })
    }
}
