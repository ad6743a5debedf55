//! Reads exact events from span events: attributes, lanes, program order. Malformed events are treated as missing.

use super::{ExactKind, Lane};
use crate::causal::diagnose::{Diagnoses, TraceProblem};
use crate::store::{Any, Resource, Rows, SpanStore, Sym};
use foldhash::{HashMap, HashMapExt};
use std::fmt;

/// The name of an event, unique in a run.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Id {
    /// An integer, also where it was recorded as text.
    Number(i64),
    /// Any other name.
    Text(Box<str>),
}

impl fmt::Display for Id {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(number) => write!(to, "{number}"),
            Self::Text(text) => to.write_str(text),
        }
    }
}

/// A reference from one event to another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Reference {
    /// The event's name; `None` if the reference is malformed.
    pub(super) to: Option<Id>,
    /// Whether the reference is `causet.recovered`, not `causet.peer`.
    pub(super) recovery: bool,
}

/// An exact event.
#[derive(Clone, Debug)]
pub(super) struct Event {
    pub(super) id: Id,
    pub(super) lane: u32,
    pub(super) seq: u64,
    pub(super) kind: ExactKind,
    pub(super) span: u32,
    pub(super) name: Sym,
    /// Its attributes, for the clocks recorded in them.
    pub(super) attributes: Rows,
}

/// The events that were read, by lane and seq, at most one per position.
pub(super) struct Events {
    pub(super) lanes: Vec<Lane>,
    pub(super) events: Vec<Event>,
    /// By event: its references in `causet.peer` (one, or a list) and `causet.recovered`.
    pub(super) references: Vec<Vec<Reference>>,
    pub(super) problems: Diagnoses,
}

/// The store's symbols of the attributes of exact events.
struct Names {
    id: Sym,
    seq: Option<Sym>,
    kind: Option<Sym>,
    peer: Option<Sym>,
    recovered: Option<Sym>,
    incarnation: Option<Sym>,
    instance: Option<Sym>,
    /// By symbol of `causet.event.kind`.
    kinds: Vec<(Sym, ExactKind)>,
}

impl Names {
    fn new(store: &SpanStore) -> Option<Self> {
        let strings = store.strings();
        let id = store.key("causet.event.id")?;
        let kinds = ExactKind::ALL.into_iter().filter_map(|kind| Some((strings.find(kind.id())?, kind)));
        Some(Self {
            id,
            seq: store.key("causet.seq"),
            kind: store.key("causet.event.kind"),
            peer: store.key("causet.peer"),
            recovered: store.key("causet.recovered"),
            incarnation: store.key("causet.incarnation"),
            instance: store.key("service.instance.id"),
            kinds: kinds.collect(),
        })
    }
}

/// All exact events; `None` when no span event carries an id.
pub(super) fn read(store: &SpanStore) -> Option<Events> {
    let names = Names::new(store)?;
    let mut problems = Diagnoses::default();
    let mut lanes: Vec<Lane> = Vec::new();
    let lane_of_resource = lanes_of(store, &names, &mut lanes);
    let mut found: Vec<(Event, Vec<Reference>)> = Vec::new();
    let mut any = false;
    for span in store.iter() {
        for recorded in span.events() {
            let rows = recorded.attributes;
            let Some(id) = store.attributes().find(rows, names.id) else { continue };
            any = true;
            let at = span.index();
            let find = |name: Option<Sym>| name.and_then(|name| store.attributes().find(rows, name));
            let seq = find(names.seq).and_then(|seq| store.integer(seq)).filter(|seq| *seq >= 1);
            let lane = lane_of_resource[span.resource_id().index()];
            let (Some(id), Some(seq), Some(lane)) = (id_of(store, id), seq, lane) else {
                problems.note(TraceProblem::MalformedEvent, at);
                continue;
            };
            let kind = match find(names.kind) {
                Some(Any::Str(sym)) => names.kinds.iter().find(|(name, _)| *name == sym).map(|(_, kind)| *kind),
                _ => None,
            };
            let mut references = Vec::new();
            for (name, recovery) in [(names.peer, false), (names.recovered, true)] {
                for value in each(store, find(name)) {
                    let to = id_of(store, value);
                    if to.is_none() {
                        problems.note(TraceProblem::MalformedEvent, at);
                    }
                    references.push(Reference { to, recovery });
                }
            }
            let kind = kind.unwrap_or(ExactKind::Other);
            found.push((
                Event { id, lane, seq: seq as u64, kind, span: at as u32, name: recorded.name, attributes: rows },
                references,
            ));
        }
    }
    any.then(|| place(&lanes, found, problems))
}

/// By resource: its lane, unless its incarnation is malformed.
fn lanes_of(store: &SpanStore, names: &Names, lanes: &mut Vec<Lane>) -> Vec<Option<u32>> {
    let mut numbers: HashMap<(&str, u64), u32> = HashMap::new();
    let mut lane_of = |resource: &Resource| {
        let find = |name: Option<Sym>| store.attributes().find(resource.attributes, name?);
        let incarnation = match find(names.incarnation) {
            None | Some(Any::Empty) => 0,
            Some(value) => u64::try_from(store.integer(value)?).ok()?,
        };
        // The format of exact events defines `causet.seq` by this key alone.
        let process = match find(names.instance) {
            Some(Any::Str(instance)) => store.text(instance),
            _ => store.text(resource.service),
        };
        Some(*numbers.entry((process, incarnation)).or_insert_with(|| {
            lanes.push(Lane { process: process.to_owned(), incarnation, name: format!("{process}.{incarnation}") });
            lanes.len() as u32 - 1
        }))
    };
    store.resources().iter().map(&mut lane_of).collect()
}

/// Events in program order. If several have the same position, the first in the input is kept.
fn place(lanes: &[Lane], mut found: Vec<(Event, Vec<Reference>)>, mut problems: Diagnoses) -> Events {
    // Only lanes with events, by name.
    let mut used = vec![false; lanes.len()];
    found.iter().for_each(|(event, _)| used[event.lane as usize] = true);
    let mut order: Vec<u32> = (0..lanes.len() as u32).filter(|&lane| used[lane as usize]).collect();
    let key = |lane: u32| (&lanes[lane as usize].process, lanes[lane as usize].incarnation);
    order.sort_by(|&a, &b| key(a).cmp(&key(b)));
    let mut number = vec![0; lanes.len()];
    order.iter().enumerate().for_each(|(at, &lane)| number[lane as usize] = at as u32);
    found.iter_mut().for_each(|(event, _)| event.lane = number[event.lane as usize]);

    found.sort_by_key(|(event, _)| (event.lane, event.seq));
    found.dedup_by(|(event, _), (kept, _)| {
        let same_place = (event.lane, event.seq) == (kept.lane, kept.seq);
        if same_place {
            // An identical event means that the span was exported twice; a different one is a contradiction.
            let problem = if event.id == kept.id { TraceProblem::DuplicateEvent } else { TraceProblem::DuplicateSeq };
            problems.note(problem, event.span as usize);
        }
        same_place
    });
    let lanes = order.iter().map(|&lane| lanes[lane as usize].clone()).collect();
    let (events, references) = found.into_iter().unzip();
    Events { lanes, events, references, problems }
}

/// A value, or the items of a list of them.
fn each(store: &SpanStore, value: Option<Any>) -> Vec<Any> {
    match value {
        None | Some(Any::Empty) => Vec::new(),
        Some(Any::List(rows)) => store.attributes().pairs(rows).map(|(_, item)| item).collect(),
        Some(value) => vec![value],
    }
}

fn id_of(store: &SpanStore, value: Any) -> Option<Id> {
    match value {
        Any::Int(number) => Some(Id::Number(number)),
        Any::Str(Sym::EMPTY) => None,
        Any::Str(sym) => {
            let text = store.text(sym);
            // Only the canonical form of an integer: "007" is a different id than 7.
            let number = text.parse::<i64>().ok().filter(|number| number.to_string() == text);
            Some(number.map_or_else(|| Id::Text(text.into()), Id::Number))
        }
        _ => None,
    }
}
