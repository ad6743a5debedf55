//! Writes exact events, clocks and operations as attributes of spans: for the simulator, real servers and the harness alike.

use super::{EventDetail, RecordedKind};
use crate::node::{ClientOperation, Cluster, Declared, Field, Part, Response, Stamp};
use causet_checkers::history::Value;
use causet_traces::carried;
use causet_traces::store::{Any, Attribute, NewEvent, NewResource, ResourceId, StoreBuilder};
use std::fmt::{Display, Write};

/// The place of an event in the exact order.
#[derive(Clone, Copy)]
pub struct ExactPlace {
    pub id: u64,
    pub seq: u64,
    /// The event that it follows from; 0 for none.
    pub peer: u64,
}

impl ExactPlace {
    /// Its attributes, with values that the two functions make.
    pub fn attributes<T>(
        self,
        kind: &str,
        text: impl FnOnce(&str) -> T,
        number: impl Fn(u64) -> T,
    ) -> Vec<(&'static str, T)> {
        let mut all = vec![
            ("causet.event.id", number(self.id)),
            ("causet.seq", number(self.seq)),
            ("causet.event.kind", text(kind)),
        ];
        let peer = if kind == RecordedKind::Start.id() { "causet.recovered" } else { "causet.peer" };
        all.extend((self.peer > 0).then(|| (peer, number(self.peer))));
        all
    }

    pub(crate) fn pairs(self, kind: RecordedKind, store: &mut StoreBuilder) -> Vec<Attribute> {
        let all = self.attributes(kind.id(), |text| Any::Str(store.string(text)), |number| Any::Int(number as i64));
        all.into_iter().map(|(name, value)| (store.string(name), value)).collect()
    }
}

/// The resource of an incarnation of a process.
pub fn resource(service: &str, instance: &str, incarnation: u64, store: &mut StoreBuilder) -> ResourceId {
    resource_with(service, instance, incarnation, &[], store)
}

/// A process with further attributes. They can't replace its identity, by which its events are ordered.
pub(crate) fn resource_with(
    service: &str,
    instance: &str,
    incarnation: u64,
    further: &[(String, String)],
    store: &mut StoreBuilder,
) -> ResourceId {
    let identity @ [service_key, instance_key, incarnation_key] =
        ["service.name", "service.instance.id", "causet.incarnation"];
    let mut pairs = vec![
        text_pair(store, service_key, service),
        text_pair(store, instance_key, instance),
        int_pair(store, incarnation_key, incarnation),
    ];
    for (key, value) in further.iter().filter(|(key, _)| !identity.contains(&key.as_str())) {
        pairs.push(text_pair(store, key, value));
    }

    let attributes = store.rows(&pairs);
    store.resource(NewResource { attributes, ..NewResource::default() })
}

/// A node's own clocks; the vector is JSON, such as `{"n1.0": 4}`. `lane` gives the node and the incarnation of an entry.
pub(crate) fn clock_pairs<N: Display>(
    stamp: &Stamp,
    lane: impl Fn(u32) -> (N, u32),
    store: &mut StoreBuilder,
) -> [Attribute; 2] {
    let mut vector = String::from("{");
    for (at, (number, count)) in stamp.vector.iter().enumerate() {
        let (node, incarnation) = lane(*number);
        let _ = write!(vector, "{}\"{node}.{incarnation}\":{count}", if at > 0 { "," } else { "" });
    }
    vector.push('}');
    [text_pair(store, "causet.clock.vector", &vector), int_pair(store, "causet.clock.lamport", stamp.lamport)]
}

/// Adds an event with these attributes, the values that it carries, and its description.
pub(crate) fn add_event(
    (kind, about, values): (RecordedKind, &EventDetail, Option<&str>),
    time: u64,
    cluster: Cluster,
    mut pairs: Vec<Attribute>,
    store: &mut StoreBuilder,
) {
    pairs.extend(values.map(|values| text_pair(store, carried::ATTRIBUTE, values)));
    let name = event_pairs(kind, about, cluster, &mut pairs, store);
    let (name, attributes) = (store.string(name), store.rows(&pairs));
    store.event(NewEvent { time, name, attributes, dropped_attributes: 0 });
}

/// Adds the attributes that describe an event; returns the event's name.
fn event_pairs(
    kind: RecordedKind,
    about: &EventDetail,
    cluster: Cluster,
    pairs: &mut Vec<Attribute>,
    store: &mut StoreBuilder,
) -> &'static str {
    match about {
        EventDetail::Nothing => return kind.id(),
        EventDetail::Message(name, node) => {
            let direction = if kind == RecordedKind::Send { "to" } else { "from" };
            pairs.push(text_pair(store, "message", name));
            pairs.push(text_pair(store, direction, &cluster.name(*node).to_string()));
        }
        EventDetail::Timer(name) => pairs.push(text_pair(store, "timer", name)),
        EventDetail::Note(note) => {
            for (name, field) in &note.fields {
                pairs.push(match field {
                    Field::Int(number) => int_pair(store, name, *number),
                    Field::Node(node) => text_pair(store, name, &cluster.name(*node).to_string()),
                    Field::Word(word) => text_pair(store, name, word),
                });
            }
            if note.part != Part::OWN {
                pairs.push(text_pair(store, "part", &note.part.to_string()));
            }
            return note.name;
        }
    }
    kind.id()
}

pub(crate) fn text_pair(store: &mut StoreBuilder, name: &str, value: &str) -> Attribute {
    (store.string(name), Any::Str(store.string(value)))
}

fn int_pair(store: &mut StoreBuilder, name: &str, value: u64) -> Attribute {
    (store.string(name), Any::Int(value as i64))
}

/// The attributes that mark a span as an operation. `text` writes a value as JSON.
pub fn of_operation(
    (operation, process, outcome): (&ClientOperation, &str, &Response),
    text: &dyn Fn(&Value) -> String,
) -> impl Iterator<Item = (&'static str, String)> + use<> {
    let (output, status) = match outcome {
        Response::Ok(output) => (Some(text(output)), "ok"),
        Response::Fail => (None, "fail"),
        Response::Unknown => (None, "info"),
    };
    let all = [
        ("causet.op.f", Some(operation.function.to_string())),
        ("causet.op.key", operation.key.as_ref().map(text)),
        ("causet.op.input", Some(text(&operation.input))),
        ("causet.op.output", output),
        ("causet.op.status", Some(status.to_owned())),
        ("causet.op.process", Some(process.to_owned())),
    ];
    all.into_iter().filter_map(|(name, text)| Some((name, text?)))
}

/// Adds these and what is declared about the operation, and returns the span's status.
pub(crate) fn operation_pairs(
    (operation, process, outcome): &(ClientOperation, String, Response),
    declared: &Declared,
    text: &impl Fn(&Value) -> String,
    pairs: &mut Vec<Attribute>,
    store: &mut StoreBuilder,
) -> i32 {
    let attributes = of_operation((operation, process, outcome), text).chain(declared.attributes());
    pairs.extend(attributes.map(|(name, text)| text_pair(store, name, &text)));
    if matches!(outcome, Response::Ok(_)) { 1 } else { 2 }
}
