//! Operations that became slower because of how they make their calls: there are more of them (a query in a loop, a new
//! dependency, a cache that misses), or fewer of them run at the same time.
//!
//! No single call is slower than before, so that the times of `timing` show nothing.

use super::repertoire::{Repertoire, Repertoires};
use crate::root_cause::clue::{Change, Clue};
use crate::root_cause::contrast::Contrast;
use crate::root_cause::measures::point::Point;
use crate::root_cause::measures::runs::{Overlap, Runs};
use crate::root_cause::shift::Shift;
use crate::root_cause::significance::{MIN_REQUESTS, discoveries};
use crate::root_cause::traffic::Traffic;
use causet_traces::calls::Operation;
use std::collections::BTreeSet;

/// Numbers of calls vary with the data, such as the items in a cart, but their mean rarely doubles.
const FACTOR: f64 = 2.0;
/// Minimum rise of the share of runs whose calls are sequential.
const MIN_SEQUENTIAL_RISE: f64 = 0.25;

impl Overlap {
    fn new(runs: [&Runs; 2]) -> Self {
        let at_once = |runs: &Runs| (runs.at_once as f64 / runs.sequential.all.max(1) as f64).round() as u64;
        Self { sequential: runs.map(|runs| runs.sequential), at_once: runs.map(at_once) }
    }

    /// Whether the spans that became sequential, with one call at a time, account for all of the change.
    pub(crate) fn is_one_by_one(&self) -> bool {
        let ([before, now], share) = (self.at_once.map(|calls| calls as f64), self.sequential[1].value());
        now <= 1.0 || now <= (share + (1.0 - share) * before).round() && before <= 2.0 * now
    }

    fn is_less(&self) -> bool {
        let [before, now] = self.at_once;
        // Calls that follow each other may seem to overlap a little, if the clocks differ.
        let is_pooled = now > 0 && 2 * now <= before && self.sequential[0].value() < 0.5;
        is_pooled || self.sequential[1].rise(self.sequential[0]) >= MIN_SEQUENTIAL_RISE
    }
}

/// The operations that are really slower, and whose additional or sequential calls explain at least half of that.
pub(crate) fn clues<'a>(contrast: Contrast<'a>, repertoires: &Repertoires<'a>) -> Vec<Clue<'a>> {
    // The nodes of a cluster make other calls when their roles change.
    let known = repertoires
        .iter()
        .filter(|(operation, of)| of.is_visit && !of.calls.is_empty() && !contrast.is_cluster(&operation.service));
    let compare = |(&operation, repertoire)| {
        let runs = [contrast.normal.runs.get(operation)?, contrast.now.runs.get(operation)?];
        let shift = Box::new(Shift::between(&runs[0].durations, &runs[1].durations));
        Some(Compared { operation, repertoire, runs, shift })
    };
    let compared: Vec<Compared<'a, '_>> = known.filter_map(compare).collect();
    let are_real = discoveries(compared.iter().map(|of| of.shift.test));
    let slower = compared.into_iter().zip(are_real).filter(|(of, is_real)| *is_real && contrast.is_large(&of.shift));
    slower.filter_map(|(of, _)| clue(contrast, of)).collect()
}

/// An operation, normally and now.
struct Compared<'a, 'b> {
    operation: &'a Operation<String>,
    repertoire: &'b Repertoire<'a>,
    runs: [&'a Runs; 2],
    shift: Box<Shift>,
}

fn clue<'a>(
    contrast: Contrast<'a>,
    Compared { operation, repertoire, runs, shift }: Compared<'a, '_>,
) -> Option<Clue<'a>> {
    let (weight, [before_ms, now_ms]) = (shift.weight(), shift.calls.means);
    let explains = |added_ms: f64| now_ms > before_ms && 2.0 * added_ms > now_ms - before_ms;
    let [usual_ms, present_ms] = runs.map(|runs| runs.sequential_ns as f64 / 1e6 / runs.durations.spans as f64);
    let overlap = Overlap::new(runs);
    let change = match most_added(contrast, repertoire).filter(|added| explains(added.ms)) {
        // How many calls there are varies with the data, but not whether they run at the same time.
        Some(_) if !contrast.matters(&shift) => return None,
        Some(Added { point, calls, .. }) => Change::MoreCalls(point, calls, shift),
        None if overlap.is_less() && explains(present_ms - usual_ms) => Change::Sequential(operation, overlap, shift),
        None => return None,
    };
    Some(Clue::proven(&operation.service, weight, change))
}

/// Calls of one kind that an operation makes.
struct Added<'a> {
    point: &'a Point<String>,
    /// For each run, normally and now.
    calls: [f64; 2],
    /// The time that they add to each run.
    ms: f64,
}

/// Of the calls that an operation makes much more often, the one that adds most, with the time that all changes of its
/// calls add together: a call may only replace another one.
fn most_added<'a>(contrast: Contrast<'a>, of: &Repertoire<'a>) -> Option<Added<'a>> {
    // A call that usually has a callee, but now has none, got no response; that is not the caller's doing.
    let remote = of.calls.iter().filter(|(point, [before, _])| *before > 0 && point.after[0] != point.of.service);
    let remote: BTreeSet<&String> = remote.map(|(point, _)| &point.after[1]).collect();
    let is_unanswered = |point: &Point<String>| point.after[0] == point.of.service && remote.contains(&point.after[1]);
    let more =
        of.calls.iter().filter(|(point, _)| !is_unanswered(point)).map(|(point, calls)| (*point, of.per_run(*calls)));
    let added = more.filter_map(|(point, calls)| {
        let mean_ms =
            |traffic: &Traffic| traffic.points.get(point).map(|of| of.calls_ns as f64 / of.calls as f64 / 1e6);
        // If the call also became slower, that is evidence against the callee. But a peer without spans is taken to be
        // overloaded if its calls rose by a greater factor than their time.
        let is_untraced = point.after[0] == point.of.service;
        let each_ms = match [contrast.normal, contrast.now].map(mean_ms) {
            [Some(usual), Some(now)] if is_untraced && now > usual && calls[1] * usual > calls[0] * now => now,
            [usual, now] => usual.or(now)?,
        };
        Some(Added { point, calls, ms: (calls[1] - calls[0]) * each_ms })
    });
    let saved_ms: f64 = added.clone().map(|added| added.ms.min(0.0)).sum();
    let much_more = added.filter(|added| added.calls[1] >= FACTOR * added.calls[0]);
    let ms = saved_ms + much_more.clone().map(|added| added.ms).sum::<f64>();
    // A call that hardly ever happens can't stand for the change.
    much_more
        .filter(|added| of.calls[added.point][1] >= MIN_REQUESTS as u64)
        .max_by(|a, b| a.ms.total_cmp(&b.ms))
        .map(|most| Added { ms, ..most })
}
