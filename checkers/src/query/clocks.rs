//! Checks histories whose processes had different clocks.
//!
//! Each clock is wrong by a constant. An operation certainly came before one of another process if it did so for all
//! clocks within the bounds; a violation that is left with only these orders is real for all of them. The property holds
//! if there are clocks within the bounds for which it holds, which [`Search`] looks for. Otherwise the verdict is
//! unknown: the orders that are left may need a clock that is fast at one operation and slow at another.

use super::allowed::Allowed;
use super::{Prepared, Query, QueryError, Surroundings};
use crate::history::{History, OPEN};
use crate::key_verdicts::{Keys, Withheld};
use crate::order::Sort;
use crate::properties::{self, PropertyEntry, TimeUse, implies};
use crate::verdict::{Because, Counterexample, Outcome, Verdict};

/// How much the clocks of the processes in a history may differ.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Clocks {
    /// Not at all.
    #[default]
    Exact,
    /// By up to these bounds.
    Within(ClockBounds),
    /// By these bounds for each pair of processes, by their indices in the history: how much more the times of the first
    /// one need to be corrected than those of the second one, at most.
    Measured(Vec<Vec<i64>>),
    /// Unknown: find out up to which difference a violation stands.
    Auto,
}

/// Bounds for the differences of clocks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClockBounds {
    /// By how many nanoseconds the clocks of any two processes may differ.
    pub difference: i64,
    /// Processes whose clocks may differ more than that from those of the others, and by how many nanoseconds.
    pub processes: Vec<(String, i64)>,
}

impl Clocks {
    /// Whether they are exact by default, or because the user has stated a bound of zero.
    #[doc(hidden)]
    pub fn are_exact(&self) -> bool {
        *self == Self::Exact || *self == Self::Within(ClockBounds::default())
    }

    /// Fails if a history has no process that a bound is for.
    ///
    /// # Errors
    /// [`QueryError::UnknownProcess`].
    pub fn fit(&self, history: &History) -> Result<(), QueryError> {
        match self {
            Self::Within(bounds) => bounds.ranges(history).map(drop),
            _ => Ok(()),
        }
    }
}

/// How often to look for another counterexample that stands for a larger difference.
const ROUNDS: usize = 8;

/// The maximum number of clock settings to try; fewer in long histories, whose checks take longer.
const SETTINGS: usize = 128;

/// The maximum number of operations to check in all of these settings together, except for the first few.
const WORK: usize = 1 << 22;

/// The reason that ends an explanation which needs no clocks.
const ALWAYS: &str = "violated for any difference of the clocks";

impl Prepared<'_> {
    /// Checks the history against a property if clocks may differ.
    ///
    /// # Errors
    /// [`QueryError::UnknownProperty`] and [`QueryError::UnknownProcess`].
    pub fn check_with_clocks(&self, property: &str, clocks: &Clocks) -> Result<Outcome, QueryError> {
        self.check_among(property, clocks, None)
    }

    /// The same with what the spans around the operations show.
    #[doc(hidden)]
    pub fn check_among(
        &self,
        property: &str,
        clocks: &Clocks,
        spans: Option<&dyn Surroundings>,
    ) -> Result<Outcome, QueryError> {
        if *clocks == Clocks::Exact {
            return self.check_allowing(property, Allowed::All(spans));
        }

        let exact = self.check_allowing(property, Allowed::AllButSkew(spans))?;
        let (ranges, known) = match clocks {
            Clocks::Within(bounds) => (bounds.ranges(self.history)?, Vec::new()),
            Clocks::Measured(most) => measured(most),
            _ => Default::default(),
        };
        // Uncertain clocks only remove violations; measured ones may be known to be wrong.
        let may_be_right = !matches!(clocks, Clocks::Measured(_));
        if clocks.are_exact()
            || properties::find(property).is_none_or(|entry| entry.time == TimeUse::None)
            || may_be_right && !exact.is_violated()
        {
            return Ok(exact);
        }
        if let Some(timeless) = timeless(self, property)? {
            return Ok(explained(timeless, ALWAYS));
        }
        let again = |history: &History| {
            let query = Query { model: Some(self.model()), ..self.query.clone() };
            self.again(history, &query).and_then(|it| it.check_allowing(property, Allowed::AllButSkew(spans)))
        };
        if *clocks == Clocks::Auto {
            let violated = |nanos| again(&self.history.with_uncertain_clocks(nanos)).ok().filter(Outcome::is_violated);
            return Ok(farthest(self.history, exact, violated));
        }
        let outcome = again(&self.history.with_clocks(&ranges))?;
        let unknown = |outcome: Outcome, detail: &str| Ok(outcome.withholding(Keys::All, Withheld::Passes, detail));
        match outcome.verdict {
            Verdict::Holds(_) if self.history.time_ns(0).is_none() => unknown(
                outcome,
                "it is violated if the clocks agree, but the history has no times to compare with the difference",
            ),
            Verdict::Holds(_) => {
                let settings = (WORK / self.history.len().max(1)).clamp(8, SETTINGS);
                let (history, tried) = (self.history, Vec::new());
                let mut search = Search { history, ranges: &ranges, known: &known, settings, tried };
                match search.find(&mut |history| again(history).ok()) {
                    Some(found) => Ok(found),
                    None => unknown(
                        outcome,
                        "it is violated for all clocks that were tried, but perhaps not for all within the bounds",
                    ),
                }
            }
            Verdict::Violated(_) if matches!(clocks, Clocks::Measured(_)) => Ok(explained(
                outcome,
                "violated whatever the clocks were, as far as the calls between processes bound them",
            )),
            _ => Ok(outcome),
        }
    }
}

/// The bounds of each process's correction if the first process needs none, and the differences between any two.
fn measured(most: &[Vec<i64>]) -> (Vec<(i64, i64)>, Vec<Lead>) {
    let ranges = (0..most.len()).map(|process| (-most[0][process], most[process][0])).collect();
    let pairs = (0..most.len()).flat_map(|a| (0..most.len()).map(move |b| (a, b))).filter(|(a, b)| a != b);
    let known = pairs.map(|(a, b)| Lead { ahead: b as u32, behind: a as u32, least: -most[a][b] });
    (ranges, known.collect())
}

impl ClockBounds {
    /// By process: the least and the largest correction of its clock. Only differences between processes matter, so the
    /// corrections of two ordinary clocks are between 0 and the general bound.
    fn ranges(&self, history: &History) -> Result<Vec<(i64, i64)>, QueryError> {
        let mut ranges = vec![(0, self.difference); history.processes().len()];
        for (name, most) in &self.processes {
            let process = history.processes().find(name).ok_or_else(|| QueryError::UnknownProcess {
                name: name.clone(),
                known: history.processes().iter().map(String::from).collect(),
            })?;
            let most = (*most).max(self.difference);
            ranges[process as usize] = (self.difference - most, most);
        }
        Ok(ranges)
    }
}

/// The correction of one clock exceeds that of another one by at least this much, so that an operation of the first
/// process did not return before one of the second process was called.
#[derive(Clone, Copy, Debug)]
struct Lead {
    ahead: u32,
    behind: u32,
    least: i64,
}

/// Looks for corrections of the clocks for which a property holds. Each counterexample needs the order of its operations,
/// so one of these orders must be wrong.
struct Search<'a> {
    history: &'a History,
    ranges: &'a [(i64, i64)],
    /// Differences that are certain.
    known: &'a [Lead],
    /// The number of settings that may still be tried.
    settings: usize,
    /// Earlier results; none if they are unknown.
    tried: Vec<(Vec<i64>, Option<Outcome>)>,
}

impl Search<'_> {
    /// Follows the counterexamples first, and then tries what is most likely: a single clock is wrong.
    fn find(&mut self, check: &mut dyn FnMut(&History) -> Option<Outcome>) -> Option<Outcome> {
        let rest = self.settings / 2;
        self.settings -= rest;
        if let Some(found) = self.follow(&mut self.known.to_vec(), check) {
            return Some(found);
        }
        self.settings += rest;
        let general = self.ranges.iter().map(|range| range.1).min()?;
        let single = (0..self.ranges.len()).flat_map(|process| {
            // It is slow or fast.
            [(self.ranges[process].1, 0), (self.ranges[process].0, general)].map(|(own, others)| {
                let mut corrections = vec![others; self.ranges.len()];
                corrections[process] = own;
                corrections
            })
        });
        let single: Vec<Vec<i64>> = single.filter(|corrections| self.fits(corrections)).take(self.settings).collect();
        single.iter().find_map(|corrections| self.check(corrections, check).filter(|outcome| !outcome.is_violated()))
    }

    /// Whether corrections are within the bounds.
    fn fits(&self, corrections: &[i64]) -> bool {
        let is_within = |(own, range): (&i64, &(i64, i64))| (range.0..=range.1).contains(own);
        let leads = |lead: &Lead| corrections[lead.ahead as usize] - corrections[lead.behind as usize] >= lead.least;
        corrections.iter().zip(self.ranges).all(is_within) && self.known.iter().all(leads)
    }

    /// Checks the history with these corrections. Returns a violation or an outcome that holds.
    fn check(&mut self, corrections: &[i64], check: &mut dyn FnMut(&History) -> Option<Outcome>) -> Option<Outcome> {
        self.settings = self.settings.checked_sub(1)?;
        if let Some((_, known)) = self.tried.iter().find(|(tried, _)| tried == corrections) {
            return known.clone();
        }
        let clocks: Vec<(i64, i64)> = corrections.iter().map(|&own| (own, own)).collect();
        let is_decided = |outcome: &Outcome| !matches!(outcome.verdict, Verdict::Unknown(_));
        let outcome = check(&self.history.with_clocks(&clocks)).filter(is_decided);
        self.tried.push((corrections.to_vec(), outcome.clone()));
        outcome
    }

    fn follow(&mut self, leads: &mut Vec<Lead>, check: &mut dyn FnMut(&History) -> Option<Outcome>) -> Option<Outcome> {
        let corrections = self.solve(leads)?;
        let outcome = self.check(&corrections, check)?;
        let Verdict::Violated(examples) = &outcome.verdict else { return Some(outcome) };
        // By counterexample: its orders that may be wrong. Usually one clock explains all counterexamples.
        let choices: Vec<Vec<Lead>> = examples.iter().map(|example| self.choices(example, &corrections)).collect();
        let nearest: Vec<Lead> = choices.iter().map(|leads| leads.first().copied()).collect::<Option<_>>()?;
        let each = choices[0].iter().map(std::slice::from_ref);
        for more in std::iter::once(&nearest[..]).chain(each) {
            let known = leads.len();
            leads.extend_from_slice(more);
            let found = self.follow(leads, check);
            leads.truncate(known);
            if found.is_some() {
                return found;
            }
        }
        None
    }

    /// The smallest corrections that have these differences, if they are within the bounds.
    fn solve(&self, leads: &[Lead]) -> Option<Vec<i64>> {
        let from = |start: Vec<i64>| {
            let mut corrections = start;
            // A longer chain of differences is a cycle (R. Bellman 1958).
            for _ in 0..=leads.len() {
                let mut is_solved = true;
                for lead in leads {
                    let least = corrections[lead.behind as usize].saturating_add(lead.least);
                    let own = &mut corrections[lead.ahead as usize];
                    if *own < least {
                        (*own, is_solved) = (least, false);
                    }
                }
                if is_solved {
                    return self.fits(&corrections).then_some(corrections);
                }
            }
            None
        };
        // Clocks that need no correction keep their time, if possible.
        from(self.ranges.iter().map(|range| 0.clamp(range.0, range.1)).collect())
            .or_else(|| from(self.ranges.iter().map(|range| range.0).collect()))
    }

    /// The orders in a counterexample that other clocks would not show, the least certain first.
    fn choices(&self, example: &Counterexample, corrections: &[i64]) -> Vec<Lead> {
        let ops: Vec<(u32, (i64, i64))> = (example.operations.iter().take(MOST))
            .filter_map(|&index| Some((self.history.operation(index).process, self.history.time_ns(index as usize)?)))
            .collect();
        let mut found = Vec::new();
        for &(ahead, (_, ret)) in ops.iter().filter(|(_, (_, ret))| *ret != OPEN) {
            for &(behind, (call, _)) in ops.iter().filter(|(other, _)| *other != ahead) {
                let least = call.saturating_sub(ret);
                let gap = least + corrections[behind as usize] - corrections[ahead as usize];
                if gap > 0 {
                    found.push((gap, Lead { ahead, behind, least }));
                }
            }
        }
        found.order_by_number(|&(gap, _)| gap);
        found.into_iter().map(|(_, lead)| lead).collect()
    }
}

/// More operations of a counterexample than this have too many pairs.
const MOST: usize = 64;

/// The violation of an isolation level that does not depend on time and follows from this one, if there is one.
fn timeless(prepared: &Prepared<'_>, property: &str) -> Result<Option<Outcome>, QueryError> {
    let follows = |other: &&&PropertyEntry| other.time == TimeUse::None && implies(property, other.id);
    let weaker = properties::all().iter().find(follows).filter(|_| property != "linearizable");
    Ok(weaker.map(|weaker| prepared.check(weaker.id)).transpose()?.filter(Outcome::is_violated))
}

/// The same with one more reason in each explanation.
pub(crate) fn explained(mut outcome: Outcome, text: &str) -> Outcome {
    if let Verdict::Violated(examples) = &mut outcome.verdict {
        for example in examples {
            let from = example.failed_at.or(example.operations.first().copied()).unwrap_or(0);
            example.because.push(Because { kind: "clocks", from, to: None, text: text.to_owned() });
        }
    }
    outcome
}

/// The violation that stands for the largest difference of clocks, and this difference in words. `violated` checks the
/// history for a difference.
fn farthest(history: &History, mut outcome: Outcome, violated: impl Fn(i64) -> Option<Outcome>) -> Outcome {
    if let Some(timeless) = violated(i64::MAX) {
        return explained(timeless, ALWAYS);
    }
    if history.time_ns(0).is_none() {
        return explained(outcome, "the history has no times, so it is unknown how much clocks may differ");
    }
    let mut most = 0;
    for _ in 0..ROUNDS {
        // The orders within the counterexample disappear one by one as the difference grows.
        let gaps = gaps(history, &outcome);
        let (mut from, mut to) = (gaps.partition_point(|&gap| gap <= most), gaps.len());
        while from < to {
            let middle = from.midpoint(to);
            match violated(gaps[middle] - 1) {
                Some(better) => (outcome, most, from) = (better, gaps[middle] - 1, middle + 1),
                None => to = middle,
            }
        }
        // Other operations may violate the property even then.
        let Some(better) = violated(most + 1) else { break };
        (outcome, most) = (better, most + 1);
    }
    let most = if history.unstated().time_unit { format!("{most} ticks") } else { duration(most) };
    explained(outcome, &format!("violated unless clocks differ by more than {most}"))
}

/// The times between operations of a counterexample that came one after the other, in order.
fn gaps(history: &History, outcome: &Outcome) -> Vec<i64> {
    let Verdict::Violated(examples) = &outcome.verdict else { return Vec::new() };
    let mut gaps = Vec::new();
    for example in examples {
        let ops = example.operations.iter().take(MOST);
        let times: Vec<(i64, i64)> = ops.filter_map(|&index| history.time_ns(index as usize)).collect();
        let after = |ret: i64| times.iter().map(move |(call, _)| call.saturating_sub(ret));
        gaps.extend(times.iter().flat_map(|&(_, ret)| after(ret)).filter(|&gap| gap > 0));
    }
    gaps.sort_unstable();
    gaps.dedup();
    gaps
}

/// Three significant digits and a unit.
pub(super) fn duration(nanos: i64) -> String {
    let units = [(1e9, "s"), (1e6, "ms"), (1e3, "µs")];
    let value = nanos as f64;
    let Some((size, unit)) = units.into_iter().find(|(size, _)| value >= *size) else { return format!("{nanos} ns") };
    let value = value / size;
    let decimals = if value < 10.0 { 2 } else { usize::from(value < 100.0) };
    format!("{value:.decimals$} {unit}")
}
