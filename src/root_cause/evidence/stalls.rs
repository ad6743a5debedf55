//! Services to which a few calls stall, whoever makes them: the sign of lost packets.
//!
//! Each caller alone sees too few stalls to rule out chance, so they are added up by callee.

use super::direct::Callees;
use super::timing::Place;
use crate::root_cause::samples::Samples;
use crate::root_cause::score::MANY;
use crate::root_cause::share;
use crate::root_cause::share::Share;
use crate::root_cause::shift::outlier_ms;
use crate::root_cause::traffic::Traffic;
use std::collections::{BTreeMap, BTreeSet};

/// The calls to a service, normally and now.
#[derive(Default)]
struct Pool<'a> {
    places: Vec<&'a Place<String>>,
    calls: [u64; 2],
    /// The traces with a stalled call: calls of one trace often stall for the same reason.
    stalled: [BTreeSet<u128>; 2],
}

/// The places of all calls to services that stall more often than before.
pub(crate) fn places<'a>(normal: &Traffic, now: &'a Traffic, callees: &Callees<'a>) -> BTreeSet<&'a Place<String>> {
    let mut pools: BTreeMap<&str, Pool<'_>> = BTreeMap::new();
    for (place, after) in &now.timings {
        let Some(before) = normal.timings.get(place).filter(|before| before.traces.number >= MANY) else { continue };
        for callee in callees.of(place) {
            let (pool, limit) = (pools.entry(callee).or_default(), outlier_ms(before));
            pool.places.push(place);
            for (side, calls) in [before, after].map(Samples::one_per_trace).into_iter().enumerate() {
                pool.calls[side] += calls.len() as u64;
                pool.stalled[side]
                    .extend(calls.iter().filter(|call| call.ns as f64 / 1e6 > limit).map(|call| call.trace));
            }
        }
    }
    let shares = pools.into_values().map(|Pool { places, calls, stalled }| {
        (places, [0, 1].map(|side| Share::of(stalled[side].len() as u64, calls[side])))
    });
    share::doubled(shares).into_iter().flatten().collect()
}
