//! When the calls to each address succeeded, and which ones failed or waited meanwhile.
//!
//! The counts of several groups of traces can be merged in any order. They grow with the length of the recording, and not with its
//! traffic.

use super::MIN_OUTAGE_NS;
use causet_checkers::order::Sort;
use causet_report::outcome::SpanRef;
use causet_traces::calls::{Databases, Failures, Family, Peers};
use causet_traces::causal::span_ref;
use causet_traces::store::{SpanKind, SpanStore, StoredSpan};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Calls are counted together if they begin in one slot of this length, and end in one.
const SLOT_NS: u64 = 10_000_000;

/// A period in which each success followed the one before too soon for an outage.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Uptime {
    pub first: u64,
    pub last: u64,
}

impl Uptime {
    pub(super) fn length(self) -> u64 {
        self.last - self.first
    }

    /// Extends the last period of a list with another one if they are close, or else appends it.
    fn join(all: &mut Vec<Self>, next: Self) {
        let is_close = |known: &&mut Self| {
            next.first.saturating_sub(known.last).max(known.first.saturating_sub(next.last)) < MIN_OUTAGE_NS
        };
        match all.last_mut().filter(is_close) {
            Some(known) => *known = Self { first: known.first.min(next.first), last: known.last.max(next.last) },
            None => all.push(next),
        }
    }

    /// The union of some periods, in order.
    pub(super) fn union(mut periods: Vec<Self>) -> Vec<Self> {
        periods.order_by_number(|period| period.first);
        let mut union = Vec::new();
        periods.into_iter().for_each(|period| Self::join(&mut union, period));
        union
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Slots {
    start: u64,
    end: u64,
    has_failed: bool,
}

/// Simultaneous calls that failed, or that waited as long as an outage lasts.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Trouble {
    pub start: u64,
    pub end: u64,
    pub has_failed: bool,
    pub calls: u64,
    pub example: SpanRef,
}

impl Trouble {
    fn merge(&mut self, other: Self) {
        self.start = self.start.min(other.start);
        self.end = self.end.max(other.end);
        self.calls += other.calls;
        if other.example < self.example {
            self.example = other.example;
        }
    }
}

/// The calls to one address.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct EndpointCalls {
    /// The services whose spans answered there.
    pub servers: BTreeSet<String>,
    /// What clients call the service.
    pub names: BTreeSet<String>,
    /// What tables and root causes call it.
    pub peers: BTreeSet<String>,
    /// To refuse a wrong or conflicting request is a success of the server.
    pub successes: u64,
    pub uptimes: Vec<Uptime>,
    /// All calls that failed or waited.
    pub troubled: u64,
    /// Those among them that do not lie within an uptime.
    #[serde(with = "crate::detect::pairs")]
    troubles: BTreeMap<Slots, Trouble>,
}

impl EndpointCalls {
    /// In the order of their starts.
    pub(super) fn troubles(&self) -> impl Iterator<Item = &Trouble> {
        self.troubles.values()
    }

    fn add_trouble(&mut self, slots: Slots, trouble: Trouble) {
        match self.troubles.get_mut(&slots) {
            Some(known) => known.merge(trouble),
            None => _ = self.troubles.insert(slots, trouble),
        }
    }

    fn add_troubled_call(&mut self, call: StoredSpan<'_>, has_failed: bool) {
        let (start, end) = (call.start(), call.start().saturating_add(call.duration()));
        let slots = Slots { start: start / SLOT_NS, end: end / SLOT_NS, has_failed };

        self.troubled += 1;
        if !slots.lie_within(&self.uptimes) {
            let example = span_ref(call.store(), call.index());
            self.add_trouble(slots, Trouble { start, end, has_failed, calls: 1, example });
        }
    }

    fn merge(&mut self, mut other: Self) {
        self.servers.append(&mut other.servers);
        self.names.append(&mut other.names);
        self.peers.append(&mut other.peers);
        self.successes += other.successes;
        self.troubled += other.troubled;
        other.uptimes.append(&mut self.uptimes);
        self.uptimes = Uptime::union(other.uptimes);

        other.troubles.into_iter().for_each(|(slots, trouble)| self.add_trouble(slots, trouble));
        self.troubles.retain(|slots, _| !slots.lie_within(&self.uptimes));
    }
}

impl Slots {
    fn lie_within(self, uptimes: &[Uptime]) -> bool {
        let begun = uptimes.partition_point(|uptime| uptime.first / SLOT_NS < self.start);
        uptimes[..begun].last().is_some_and(|uptime| self.end < uptime.last / SLOT_NS)
    }
}

/// The calls of some traces, by the address that they name.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Availability {
    pub(super) endpoints: BTreeMap<String, EndpointCalls>,
}

struct TroubledCall<'a> {
    endpoint: usize,
    span: StoredSpan<'a>,
    has_failed: bool,
}

impl Availability {
    /// With `is_final`, the store has all traces. O(spans).
    pub fn of(store: &SpanStore, family: &Family, is_final: bool) -> Self {
        let (table, calls, failures) = (family.table(store), family.reduced(store), Failures::new(store));
        let peers = Peers::new(store);
        let mut numbers: BTreeMap<String, usize> = BTreeMap::new();
        let mut endpoints: Vec<EndpointCalls> = Vec::new();
        let endpoint_of = table.classes().decide(store, |span| {
            let endpoint = family.endpoint(span)?;
            let number = *numbers.entry(endpoint.address).or_insert_with(|| {
                endpoints.push(EndpointCalls::default());
                endpoints.len() - 1
            });

            let callees = calls.children_of(span).filter(|_| span.kind() == SpanKind::Client);
            let server = callees.map(StoredSpan::service).find(|service| *service != span.service());
            endpoints[number].servers.extend(server.map(|name| store.text(name).to_owned()));
            endpoints[number].names.extend(endpoint.service.map(|name| store.text(name).to_owned()));
            endpoints[number].peers.extend(peers.named(store, span).map(|name| store.text(name).to_owned()));
            Some(number)
        });

        let databases = Databases::new(store);
        let is_refused = |call: StoredSpan<'_>| {
            let message = failures.reason(call);
            failures.is_refusal(call)
                || databases.is_unique_violation(call, &message)
                || databases.is_serialization_failure(call, &message)
        };

        let mut troubled = Vec::new();
        for span in store.iter() {
            let Some(endpoint) = endpoint_of[span].filter(|_| span.is_timed()) else { continue };
            let has_failed = calls.has_failed(span) && !is_refused(span);
            if !has_failed {
                endpoints[endpoint].successes += 1;
                Uptime::join(&mut endpoints[endpoint].uptimes, Uptime { first: span.end(), last: span.end() });
            }

            // The spans of a server tell more about a call that reached it, and other analyses read them.
            if (has_failed || span.duration() >= MIN_OUTAGE_NS)
                && family.children(span.index()).is_empty()
                && !family.account(store).is_idle(span)
                && !family.is_stream(span)
            {
                troubled.push(TroubledCall { endpoint, span, has_failed });
            }
        }
        if is_final && troubled.is_empty() {
            return Self::default();
        }

        for endpoint in &mut endpoints {
            endpoint.uptimes = Uptime::union(std::mem::take(&mut endpoint.uptimes));
        }
        for call in troubled {
            endpoints[call.endpoint].add_troubled_call(call.span, call.has_failed);
        }
        let by_address = numbers.into_iter().map(|(address, at)| (address, std::mem::take(&mut endpoints[at])));
        Self { endpoints: by_address.collect() }
    }

    /// Adds the calls of other traces.
    pub fn merge(&mut self, other: Self) {
        for (address, calls) in other.endpoints {
            self.endpoints.entry(address).or_default().merge(calls);
        }
    }
}
