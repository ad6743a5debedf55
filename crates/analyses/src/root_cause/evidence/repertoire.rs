//! Which calls each operation makes, and how many of them each time that it runs.

use crate::root_cause::measures::point::{Point, Role};
use crate::root_cause::share::Share;
use crate::root_cause::traffic::Traffic;
use causet_traces::calls::Operation;
use std::collections::BTreeMap;

/// The calls of one operation, normally and now.
#[derive(Default)]
pub(crate) struct Repertoire<'a> {
    /// The spans of the operation.
    pub runs: [Share; 2],
    /// By the point after a call: the number of such calls.
    pub calls: BTreeMap<&'a Point<String>, [u64; 2]>,
    /// Whether it serves a request, and is not itself a call.
    pub is_visit: bool,
    /// The sum of all drops in calls per run.
    pub loss: f64,
}

impl Repertoire<'_> {
    /// Numbers of calls, for each run of the operation.
    pub(crate) fn per_run(&self, calls: [u64; 2]) -> [f64; 2] {
        [0, 1].map(|side| calls[side] as f64 / self.runs[side].all as f64)
    }
}

/// By operation.
pub(crate) type Repertoires<'a> = BTreeMap<&'a Operation<String>, Repertoire<'a>>;

/// The calls of the operations that both groups of traces have.
pub(crate) fn repertoires<'a>(normal: &'a Traffic, now: &'a Traffic) -> Repertoires<'a> {
    let mut all = Repertoires::new();
    for (side, traffic) in [normal, now].into_iter().enumerate() {
        for (point, reached) in &traffic.points {
            let repertoire = all.entry(&point.of).or_default();
            if point.after.iter().all(String::is_empty) {
                repertoire.runs[side] = reached.stops;
                repertoire.is_visit = reached.role == Role::Visit;
            } else {
                repertoire.calls.entry(point).or_default()[side] = reached.calls;
            }
        }
    }
    all.retain(|_, repertoire| repertoire.runs.iter().all(|runs| runs.all > 0));
    for of in all.values_mut() {
        of.loss = of.calls.values().map(|calls| of.per_run(*calls)).map(|[before, now]| (before - now).max(0.0)).sum();
    }
    all
}
