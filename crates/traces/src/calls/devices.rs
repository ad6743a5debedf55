//! Browsers and phones. All of them report one service name, but each has its own clock, and nobody can set it.
//!
//! So a device's clock is never compared with another. Devices are recognized by `browser.*`, `device.*` or
//! `session.id`, the SDK language `webjs`, or a mobile `os.name`. A service that nobody calls also counts if its calls
//! show many different clocks.

use super::{Call, Family};
use crate::store::{Any, ClockId, Resource, SpanKind, SpanStore, StoredSpan, Sym};
use causet_checkers::order::Sort;
use causet_report::statistics::{grouped, sorted};
use fixedbitset::FixedBitSet;
use foldhash::HashSet;

/// Attributes of a resource that only end-user devices have, by their beginning.
const KEYS: [&str; 7] = ["browser.", "device.", "android.", "ios.", "app.installation.", "session.id", "user_agent."];
/// Attributes with such a value.
const VALUES: [(&str, &[&str]); 3] = [
    ("telemetry.sdk.language", &["webjs"]),
    ("process.runtime.name", &["browser"]),
    ("os.name", &["android", "ios", "ipados", "watchos", "tvos"]),
];

/// Without such attributes, a service that nobody calls runs on devices if its calls to one process show this many clocks …
const MANY_CLOCKS: usize = 12;
/// … that are this far apart.
const APART_NS: i64 = 100_000_000;

/// The resources of a store that are such devices.
#[derive(Clone, Debug, Default)]
pub struct Devices(FixedBitSet);

impl Family {
    /// The devices of the store that this is about, computed once. O(n log n).
    pub fn devices(&self, store: &SpanStore) -> &Devices {
        self.devices.get_or_init(|| Devices::new(store, self))
    }

    /// The clock that timed a span. Devices without an instance all have one name, so only a trace is known to have one clock.
    #[inline]
    pub fn clock(&self, span: StoredSpan<'_>) -> ClockId {
        let clock = span.process_identity().clock;
        let is_anonymous_device = span.process().1 == Sym::EMPTY && self.devices(span.store()).has(span);
        if is_anonymous_device { ClockId::named((clock, span.trace_id())) } else { clock }
    }
}

impl Devices {
    fn new(store: &SpanStore, family: &Family) -> Self {
        let is_device = |resource: &Resource| {
            store.attributes().pairs(resource.attributes).any(|(key, value)| {
                let key = store.text(key);
                let value = if let Any::Str(value) = value { store.text(value) } else { "" };
                let is_among = |values: &[&str]| values.iter().any(|known| known.eq_ignore_ascii_case(value));
                KEYS.iter().any(|start| key.starts_with(start))
                    || VALUES.iter().any(|(name, values)| *name == key && is_among(values))
            })
        };
        let mut serves = FixedBitSet::with_capacity(store.resources().len());
        let handlers = family.requests(store).filter(|root| root.kind() == SpanKind::Server);
        serves.extend(handlers.map(|root| root.process_id().index()));
        let mut calls = Vec::new();
        for call in Call::all(store, family) {
            serves.insert(call.callee.process_id().index());
            if !serves.contains(call.caller.process_id().index()) && call.caller.kind() == SpanKind::Client {
                calls.extend(Sighting::new(call, family));
            }
        }
        calls.retain(|sighting| !serves.contains(sighting.call.caller.process_id().index()));
        let ends = |of: Sighting<'_>| ((of.call.caller.service(), of.call.callee.process_id().index()), of.clock);
        let groups = grouped(calls.into_iter().map(ends)).into_iter();
        let crowds: HashSet<_> =
            groups.filter_map(|((service, _), clocks)| is_crowd(clocks).then_some(service)).collect();
        let resources = store.resources().iter().enumerate();
        Self(resources.filter(|(_, of)| is_device(of) || crowds.contains(&of.service)).map(|(at, _)| at).collect())
    }

    #[inline]
    pub(crate) fn has(&self, span: StoredSpan<'_>) -> bool {
        self.0.contains(span.resource_id().index())
    }

    /// Whether the times of two spans say something about the system: they have one clock, or neither is a device's.
    #[inline]
    pub fn are_comparable(&self, one: StoredSpan<'_>, other: StoredSpan<'_>) -> bool {
        self.has(one) == self.has(other) && (!self.has(one) || one.process_id() == other.process_id())
    }
}

/// A call that shows the clock of its caller.
#[derive(Clone, Copy)]
struct Sighting<'a> {
    call: Call<'a>,
    /// When the callee began, and the least and most that its clock can be ahead.
    clock: (u64, [i64; 2]),
}

impl<'a> Sighting<'a> {
    fn new(call: Call<'a>, family: &Family) -> Option<Self> {
        let bounds = call.skew_bounds(family)?;
        Some(Self { call, clock: (call.callee.start(), [bounds.least?, bounds.most]) })
    }
}

/// Whether calls come from many clocks. One clock that drifts has many offsets too, but they do not go up and down.
fn is_crowd(mut clocks: Vec<(u64, [i64; 2])>) -> bool {
    let is_above = |[least, _]: [i64; 2], most: i64| least > most.saturating_add(APART_NS);
    let lowest = clocks.iter().map(|(_, [_, most])| *most).min().unwrap_or(0);
    if !clocks.iter().any(|(_, offset)| is_above(*offset, lowest)) {
        return false;
    }
    // The fewest offsets that agree with all calls.
    let (mut count, mut last) = (1, lowest);
    for [most, least] in sorted(clocks.iter().map(|(_, [least, most])| [*most, *least])) {
        if is_above([least, most], last) {
            (count, last) = (count + 1, most);
        }
    }
    clocks.order_by_number(|(start, _)| *start);
    let steps = |from: usize| clocks.windows(2).filter(|pair| is_above(pair[1 - from].1, pair[from].1[1])).count();
    count >= MANY_CLOCKS && 3 * steps(0).min(steps(1)) >= count
}
