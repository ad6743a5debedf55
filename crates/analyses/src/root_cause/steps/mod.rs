//! Traces reduced to what is measured of their visits and calls.
//!
//! One pass over the spans makes this table. Every count for root causes is taken from it, and it needs no store, so a partition
//! is reduced once however many questions follow.

mod reduce;
mod slots;
mod walk;

pub(super) use slots::Slots;

use super::calls::parties::{Locations, Party};
use super::facts::FactTable;
use super::measures::error_origin::Failure;
use super::measures::reach::Arrival;
use super::measures::runs::Succession;
use super::measures::timing::Gauge;
use causet_traces::calls::Operation;
use causet_traces::store::Sym;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::sync::Arc;

#[derive(Default, Serialize, Deserialize)]
pub struct Steps {
    /// In the order of the store.
    pub(super) traces: Vec<Trace>,
    #[serde(serialize_with = "FactTable::serialize", deserialize_with = "shared")]
    pub(super) facts: Arc<FactTable>,
    /// What the numbers in the facts stand for.
    pub(super) notes: Vec<Note>,
    /// In the order of the symbols.
    texts: Vec<(Sym, String)>,
    pub(super) clusters: BTreeSet<Sym>,
    pub(super) locations: Locations<Sym>,
    /// Whether any service has several instances.
    pub(super) has_peers: bool,
    /// Whether a sampler has left out requests, and stated their chances.
    pub(super) has_weights: bool,
}

#[derive(Serialize, Deserialize)]
pub(super) struct Trace {
    pub id: u128,
    pub start: Option<u64>,
    pub root: Option<Root>,
}

/// The span that stands for a trace.
#[derive(Serialize, Deserialize)]
pub(super) struct Root {
    pub service: Sym,
    pub name: Sym,
    pub kind: u32,
    /// The kind by its own name and route, which is all that a sampler knows.
    pub sampled_as: u32,
    pub busy_ns: u64,
    /// The number of requests that it stands for.
    pub weight: f64,
    pub has_failed: bool,
    /// Whether its parent is missing, so that the duration and the outcome of the request are not known.
    pub is_fragment: bool,
    /// Whether an error begins in the trace that is no proper response, as "not found" is.
    pub has_error: bool,
}

fn shared<'de, D: serde::Deserializer<'de>>(from: D) -> Result<Arc<FactTable>, D::Error> {
    FactTable::deserialize(from).map(Arc::new)
}

/// Who does what in a visit or call.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Actor {
    pub operation: Operation,
    pub span_name: Sym,
    /// If it stands for its trace: what the request does.
    pub request: Option<Sym>,
    /// Whether it is a call that its party gets.
    pub is_entry: bool,
    pub party: Party<Sym>,
    pub version: Option<Sym>,
    /// Who does the work, or fails to.
    pub worker: Party<Sym>,
    pub waits_for_worker: bool,
    /// Whether an error begins in it.
    pub is_origin: bool,
}

/// What the value of a fact is.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum Note {
    /// The time in which a visit or call was busy.
    Step(Actor),
    /// The start of a trace.
    Arrived,
    Measured(Gauge),
    /// The duration of the call after which a point was reached.
    Reached(Arrival),
    /// The time that the other calls of a span add to its longest.
    Called(Operation, Succession),
    /// The delay until the next attempt.
    Failed {
        of: Operation,
        worker: Party<Sym>,
        failure: Failure,
    },
    /// Without a value: a span timed out because of one below.
    PassedDown(Operation),
    /// Without a value: a span waited for a service beside its worker.
    Awaited {
        caller: Sym,
        callee: Sym,
    },
    /// Without a value: an inner span that would count as a call if it failed.
    Succeeded(Sym, Party<Sym>),
}

impl Steps {
    pub(super) fn text(&self, sym: Sym) -> &str {
        &self.texts[self.texts.binary_search_by_key(&sym, |(known, _)| *known).expect("all symbols have a text")].1
    }

    /// Position, id and root of the traces.
    pub(super) fn roots(&self) -> impl Iterator<Item = (usize, u128, &Root)> {
        self.traces.iter().enumerate().filter_map(|(at, trace)| Some((at, trace.id, trace.root.as_ref()?)))
    }
}
