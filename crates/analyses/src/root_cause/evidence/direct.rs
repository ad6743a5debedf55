//! Direct calls: the caller records no client span, so that the callee's span is a child of its server span.
//!
//! The network then counts as self time of the caller, and a refused connection as its own failure. Only the other callers
//! of the same service can tell whose fault it is.

use crate::root_cause::measures::timing::Place;
use crate::root_cause::traffic::Traffic;
use causet_traces::calls::Operation;
use std::collections::{BTreeMap, BTreeSet};

/// The calling operation and the callee.
pub(crate) fn calls(traffic: &Traffic) -> impl Iterator<Item = (&Operation<String>, &str)> {
    let direct = traffic.points.iter().filter(|(_, reached)| reached.direct > 0);
    direct.map(|(point, _)| (&point.of, &*point.after[0]))
}

/// By service and operation: the services that it calls directly, but never first.
pub(crate) struct Callees<'a>(BTreeMap<[&'a str; 2], BTreeSet<&'a str>>);

impl<'a> Callees<'a> {
    pub(crate) fn new(traffic: &'a Traffic) -> Self {
        let mut all = Self(BTreeMap::new());
        for (caller, callee) in calls(traffic) {
            all.0.entry([&caller.service, &caller.name]).or_default().insert(callee);
        }
        for place in traffic.timings.keys() {
            if let Place::Own { service, operation, direct: Some([first, _]) } = place {
                all.0.entry([service, operation]).or_default().remove(&**first);
            }
        }
        all
    }

    /// The services whose network is a part of the time at a place.
    pub(crate) fn of(&self, place: &'a Place<String>) -> impl Iterator<Item = &'a str> {
        let (called, direct) = match place {
            Place::Own { direct: None, .. } => (None, None),
            Place::Own { service, operation, direct: Some([first, _]) } => {
                (Some(&**first), self.0.get(&[&**service, operation]))
            }
            Place::Gap { service, .. } => (Some(&**service), None),
        };
        direct.into_iter().flatten().copied().chain(called)
    }
}
