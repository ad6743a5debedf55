//! Operations that became slower because they make more calls: a query in a loop, a new dependency, a cache that misses.
//!
//! No single call is slower than before, so that the times of `timing` show nothing.

use super::early_end::Point;
use super::repertoire::{Repertoire, Repertoires};
use crate::root_cause::score::{Clue, MANY, NOTABLE, Weighed};
use crate::root_cause::shift::Shift;
use crate::root_cause::traffic::Traffic;

/// Numbers of calls vary with the data, such as the items in a cart, but their mean rarely doubles.
const FACTOR: f64 = 2.0;

/// The operations whose additional calls explain at least half of their additional time.
pub(crate) fn clues<'a>(normal: &'a Traffic, now: &'a Traffic, repertoires: &Repertoires<'a>) -> Vec<Weighed<'a>> {
    let known = repertoires.values().filter(|of| of.runs.iter().all(|runs| runs.traces.number >= MANY));
    // The nodes of a cluster make other calls when their roles change.
    known.filter_map(|of| clue(normal, now, of)).filter(|(party, ..)| !now.nodes.contains_key(*party)).collect()
}

fn clue<'a>(normal: &'a Traffic, now: &'a Traffic, of: &Repertoire<'a>) -> Option<Weighed<'a>> {
    let more = of.calls.iter().map(|(point, calls)| (*point, of.per_run(*calls)));
    let costs = more.filter(|(_, [before, after])| *after >= FACTOR * before).filter_map(|(point, calls)| {
        // If the call also became slower, that is evidence against the callee.
        let usual = normal.points.get(point).or(now.points.get(point))?.durations.quantile(0.5);
        // A call that was renamed, or that got no response, only replaces another one.
        Some((point, calls, (calls[1] - calls[0] - of.loss) * usual as f64 / 1e6))
    });
    let (point, calls, added_ms) = costs.max_by(|a, b| a.2.total_cmp(&b.2))?;
    let start = Point { of: point.of.clone(), after: Default::default() };
    let shift = Shift::new(&normal.points.get(&start)?.durations, &now.points.get(&start)?.durations)?;
    let slower_ms = shift.means[1] - shift.means[0];
    let explains = shift.weight > NOTABLE && shift.is_slower() && 2.0 * added_ms > slower_ms.abs();
    explains.then_some((&point.of.service, shift.weight, Clue::MoreCalls(point, calls, shift)))
}
