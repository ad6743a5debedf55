//! Exports a run without what only a simulator could have put into traces.
//!
//! Left out are: the seed in `tracestate`; the global order in the ids of events; logical clocks; what a restart
//! recovered; the notes of nodes; the end of an incarnation; and all spans that a crash cut off or that ended with it.

use causet_systems::node::Random;
use causet_traces::store::{Any, NewEvent, NewLink, NewResource, NewSpan, Rows, SpanStore, StoreBuilder, StoredSpan};
use std::collections::BTreeMap;

/// The attributes of events that are kept, beside their ids.
const KEPT: [&str; 6] = ["causet.seq", "causet.event.kind", "causet.values", "message", "to", "from"];

/// The traces of a simulated run without leaks; with its exact events, or as spans and links alone.
pub fn sealed_traces(spans: &SpanStore, with_events: bool) -> SpanStore {
    let is_root = |span: StoredSpan<'_>| span.name_text() == "incarnation" && !span.service_text().ends_with("-client");
    // The root span of an incarnation ends with its crash, or with the run.
    let roots = spans.iter().filter(|span| is_root(*span));
    let ends: BTreeMap<usize, u64> = roots.map(|span| (span.resource_id().index(), span.end())).collect();
    let mut sealed = StoreBuilder::new();
    let scope = sealed.scope(Default::default());
    for span in spans.iter() {
        if !is_root(span) && ends.get(&span.resource_id().index()) == Some(&span.end()) {
            continue;
        }
        let end = if is_root(span) { span.start() } else { span.end() };
        for event in span.events().filter(|event| with_events && (!is_root(span) || event.time == end)) {
            let mut pairs = copied(spans, event.attributes, &|name| KEPT.contains(&name), &mut sealed);
            let is_note =
                pairs.iter().any(|(_, value)| matches!(value, Any::Str(text) if sealed.store().text(*text) == "local"));
            pairs.truncate(if is_note { 2 } else { pairs.len() });
            for name in ["causet.event.id", "causet.peer"] {
                let scrambled =
                    number(spans, event.attributes, name).map(|id| (Random::new(id as u64).next() >> 1) as i64);
                pairs.extend(scrambled.map(|id| (sealed.string(name), Any::Int(id))));
            }
            let (name, attributes) = (sealed.string("event"), sealed.rows(&pairs));
            sealed.event(NewEvent { time: event.time, name, attributes, dropped_attributes: 0 });
        }
        for link in span.links() {
            sealed.link(NewLink { trace_id: link.trace_id, span_id: link.span_id, ..NewLink::default() });
        }
        let [of_resource, attributes] = [span.resource().attributes, span.attributes()].map(|rows| {
            let pairs = copied(spans, rows, &|_| true, &mut sealed);
            sealed.rows(&pairs)
        });
        let new = NewSpan {
            trace_id: span.trace_id(),
            id: span.id(),
            parent: span.parent(),
            name: sealed.string(if is_root(span) { "start" } else { span.name_text() }),
            kind: span.kind_number(),
            start: span.start(),
            end,
            attributes,
            status_code: span.status_number(),
            resource: sealed.resource(NewResource { attributes: of_resource, ..NewResource::default() }),
            scope,
            ..NewSpan::default()
        };
        sealed.span(new);
    }
    sealed.finish()
}

fn number(spans: &SpanStore, rows: Rows, name: &str) -> Option<i64> {
    spans.integer(spans.attributes().find(rows, spans.key(name)?)?)
}

/// Copies attributes into another store. The simulator writes only strings and integers.
fn copied(
    spans: &SpanStore,
    rows: Rows,
    is_kept: &dyn Fn(&str) -> bool,
    into: &mut StoreBuilder,
) -> Vec<causet_traces::store::Attribute> {
    let kept = spans.attributes().pairs(rows).filter(|(name, _)| is_kept(spans.text(*name)));
    let copy = |(name, value)| match value {
        Any::Str(text) => (into.string(spans.text(name)), Any::Str(into.string(spans.text(text)))),
        value => (into.string(spans.text(name)), value),
    };
    kept.map(copy).collect()
}
