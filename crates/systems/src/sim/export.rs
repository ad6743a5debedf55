//! Exports a recording as spans, as an OpenTelemetry SDK in each node would.

use crate::node::record::attributes::{ExactPlace, add_event, clock_pairs, operation_pairs, resource, text_pair};
use crate::node::record::{Recorder, SpanRow};
use crate::node::{Declared, NodeId, Role};
use causet_checkers::history::Value;
use causet_checkers::order::Sort;
use causet_traces::store::{NewLink, NewScope, NewSpan, ResourceId, ScopeId, StoreBuilder};
use std::collections::BTreeMap;

/// The start of simulated time in exported traces: 1 January 2026, 00:00 UTC.
const EPOCH_NS: i64 = 1_767_225_600 * 1_000_000_000;

impl Recorder {
    /// Adds all spans to a store. `text` writes a value as JSON.
    pub fn export(&self, system: &str, text: impl Fn(&Value) -> String, store: &mut StoreBuilder) {
        self.export_declared(system, &BTreeMap::new(), text, store);
    }

    /// The same with what is declared about the operations, by the ids of their spans.
    pub fn export_declared(
        &self,
        system: &str,
        declared: &BTreeMap<u64, Declared>,
        text: impl Fn(&Value) -> String,
        store: &mut StoreBuilder,
    ) {
        let undeclared = Declared::default();
        let resources: Vec<ResourceId> =
            (0..self.lanes().len()).map(|lane| self.resource(lane, system, store)).collect();
        let name = store.string(causet_traces::extract::SIMULATOR_SCOPE);
        let scope = store.scope(NewScope { name, ..NewScope::default() });
        // Group the events by span, each group in the order of the run.
        let mut by_span: Vec<u32> = (0..self.events().len() as u32).collect();
        by_span.order_by_number(|event| self.events()[*event as usize].span);
        let mut rest = &by_span[..];
        for (at, span) in self.spans().iter().enumerate() {
            let of_span = rest.iter().take_while(|event| self.events()[**event as usize].span as usize == at).count();
            for &event in &rest[..of_span] {
                self.export_event(event, store);
            }
            rest = &rest[of_span..];
            self.export_span(
                span,
                declared.get(&span.id).unwrap_or(&undeclared),
                resources[span.lane as usize],
                scope,
                &text,
                store,
            );
        }
    }

    fn resource(&self, lane: usize, system: &str, store: &mut StoreBuilder) -> ResourceId {
        let lane = self.lanes()[lane];
        let service = match self.cluster().role(lane.node) {
            Role::Server => system.to_owned(),
            Role::Client | Role::Admin => format!("{system}-client"),
        };
        resource(&service, &self.name(lane.node), lane.incarnation.into(), store)
    }

    fn export_event(&self, at: u32, store: &mut StoreBuilder) {
        let event = &self.events()[at as usize];
        let place = ExactPlace { id: u64::from(at) + 1, seq: event.seq.into(), peer: event.peer.into() };
        let mut pairs = place.pairs(event.kind, store);
        let lane = |number: u32| {
            let lane = self.lanes()[number as usize];
            (self.cluster().name(lane.node), lane.incarnation)
        };
        pairs.extend(clock_pairs(&event.own, lane, store));
        add_event(
            (event.kind, &event.about, self.values(at + 1)),
            instant(event.local_ns),
            self.cluster(),
            pairs,
            store,
        );
    }

    fn export_span(
        &self,
        span: &SpanRow,
        declared: &Declared,
        resource: ResourceId,
        scope: ScopeId,
        text: &impl Fn(&Value) -> String,
        store: &mut StoreBuilder,
    ) {
        let trace_state = store.string(&span.state);
        if let Some(sender) = span.link {
            store.link(NewLink {
                trace_id: sender.trace_id,
                span_id: sender.parent_id,
                trace_state,
                ..NewLink::default()
            });
        }
        let mut pairs = Vec::new();
        if let Some(server) = span.server {
            pairs.push(text_pair(store, "server.address", &self.name(server)));
        }
        let mut status_code = 0;
        if let Some(about) = &span.operation {
            status_code = operation_pairs(about, declared, text, &mut pairs, store);
        }
        let (name, attributes) = (store.string(&span.name), store.rows(&pairs));
        store.span(NewSpan {
            trace_id: span.trace,
            id: span.id,
            parent: span.parent,
            trace_state,
            name,
            kind: span.kind as i32,
            start: instant(span.start),
            end: instant(span.end),
            attributes,
            status_code,
            resource,
            scope,
            ..NewSpan::default()
        });
    }

    fn name(&self, node: NodeId) -> String {
        self.cluster().name(node).to_string()
    }
}

fn instant(local: i64) -> u64 {
    (EPOCH_NS + local).max(1) as u64
}
