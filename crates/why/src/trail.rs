//! Follows the value of a write through a run: which servers had it, since when, and whether on disk.
//!
//! A message carries the value if its content has it. Where that can be a coincidence, as with a number in JSON or a value
//! that other operations name too, its sender must also have had the value.

use super::accesses::only_names;
use super::content::{self, Atom, has_word, is_json};
use super::from_history::interval;
use super::route::Route;
use super::values::{Written, named_by};
use causet_checkers::history::{History, Value};
use causet_execution::execution::{Act, Event, EventId, Execution, MILLISECOND, Party};
use causet_formats::json_value;
use causet_traces::carried::ANY;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

/// How many messages of a name show whether one of its fields has the values of clients.
const MAX_SAMPLE: usize = 100;
/// How far the time of a message may be before that of the call which caused it.
const CLOCK_ERROR: i64 = 20 * MILLISECOND;

/// One life of a server that had the value.
#[derive(Clone, Copy, Debug)]
pub(super) struct Holding {
    pub node: Party,
    pub incarnation: u64,
    /// The first event that shows it: mostly a receive.
    pub got: EventId,
    /// When it began to write the value to its disk, and when that had finished.
    pub persist: Option<EventId>,
    pub durable: Option<EventId>,
}

pub(super) struct Trail {
    pub written: Written,
    /// In the order in which they got the value.
    pub holdings: Vec<Holding>,
    /// The sends that carried it to a server that did not have it, and were not received.
    pub lost: Vec<EventId>,
    /// The receives of unreadable content from a server that had it.
    pub unclear: Vec<EventId>,
    /// The first server that passed it on to another one.
    pub source: Option<Party>,
    needs_key: bool,
}

impl Trail {
    /// The first time that a server had the value, if that was not after an event.
    pub(super) fn at(&self, node: Party, until: EventId) -> Option<&Holding> {
        self.holdings.iter().find(|holding| holding.node == node && holding.got <= until)
    }

    /// Whether the records show writes of the value to disks.
    pub(super) fn has_disks(&self) -> bool {
        self.holdings.iter().any(|holding| holding.persist.is_some())
    }

    /// The servers that accepted the value up to an event. Where servers store it, receiving it is not enough.
    pub(super) fn keepers(&self, until: EventId) -> BTreeSet<Party> {
        let has_disks = self.has_disks();
        let kept = |holding: &&Holding| {
            if has_disks { holding.persist } else { Some(holding.got) }.is_some_and(|at| at <= until)
        };
        self.holdings.iter().filter(kept).map(|holding| holding.node).collect()
    }
}

/// Finds values in the messages of one run.
pub(super) struct Tracker<'t> {
    execution: &'t Execution<'t>,
    /// By word in an input: how many operations name it, and when the first one was called, if that is known.
    named: BTreeMap<String, (usize, Option<i64>)>,
    /// By the name of a message and a field: whether that has the values of clients.
    fields: RefCell<BTreeMap<(String, String), bool>>,
}

impl<'t> Tracker<'t> {
    /// `None` if no message says what it carries.
    pub(super) fn new(history: &History, execution: &'t Execution<'t>) -> Option<Self> {
        execution.events.iter().find(|event| !event.values.is_empty())?;
        let mut named: BTreeMap<String, (usize, Option<i64>)> = BTreeMap::new();
        for id in 0..history.len() + history.failed() {
            let call = history.time_ns(id).map(|_| interval(history, id).0);
            for value in named_by(history.operation(id as u32)) {
                let (count, first) = named.entry(content::word(&value)).or_insert((0, call));
                (*count, *first) = (*count + 1, call.min(*first));
            }
        }
        Some(Self { execution, named, fields: RefCell::default() })
    }

    /// Follows a value from the call of its write to an event. `None` if it was not found in any message or write.
    pub(super) fn follow(&self, written: &Written, author: &Route, until: EventId) -> Option<Trail> {
        let is_alone = self.named.get(&content::word(&written.value)).is_some_and(|(count, _)| *count == 1);
        let scan = |needs_key: bool| {
            let (holdings, lost, unclear, written) = (Vec::new(), Vec::new(), Vec::new(), written.clone());
            let trail = Trail { written, holdings, lost, unclear, source: None, needs_key };
            let mut scan = Scan { tracker: self, trail, author, is_alone, reached: BTreeSet::new(), is_found: false };
            (author.begin..=until).for_each(|id| scan.event(id));
            scan.is_found.then_some(scan.trail)
        };
        // A message need not name the key of a value that no other key has.
        let with_key = scan(true);
        let has_left = with_key.as_ref().is_some_and(|trail| trail.source.is_some());
        if has_left || !is_alone || written.object.is_nil() { with_key } else { scan(false) }
    }

    /// Whether the message or the write of an event has the value of a trail.
    pub(super) fn carries(&self, trail: &Trail, id: EventId) -> bool {
        let (text, Written { object, value, is_amount, .. }) = (self.execution.content(id), &trail.written);
        let word = content::word(value);
        if !is_json(text) {
            return has_word(text, &word) || *is_amount && has_word(text, &format!("-{word}"));
        }
        let Some(json) = (text.contains(&word) || text.contains("..")).then(|| json_value(text)).flatten() else {
            return false;
        };
        let mut fields = BTreeSet::new();
        content::atoms(&json, object, &mut |Atom { value, field, is_of_key }| {
            let text = content::word(value);
            if (is_of_key || !trail.needs_key) && (has_word(&text, &word) || has_word(&text.replace(',', " "), &word)) {
                fields.insert(field.to_owned());
            }
        });
        fields.into_iter().any(|field| self.has_values(self.execution.events[id].label, field))
    }

    /// A field that has numbers before any client named them is one of the protocol. One exception may be a default.
    fn has_values(&self, label: &str, field: String) -> bool {
        let decide = |(_, wanted): &(String, String)| {
            let is_alike = |event: &&Event<'_>| event.label == label && is_json(&event.values);
            let alike: Vec<&Event<'_>> = self.execution.events.iter().filter(is_alike).collect();
            let (mut all, mut early) = (BTreeSet::new(), BTreeSet::new());
            for event in alike.iter().step_by(1 + alike.len() / MAX_SAMPLE) {
                let json = json_value(&event.values).unwrap_or_default();
                content::atoms(&json, &Value::Nil, &mut |Atom { value, field, .. }| {
                    let Some(number) = value.as_int().filter(|_| field == wanted) else { return };
                    let first = self.named.get(&number.to_string());
                    all.insert(number);
                    if first.is_none_or(|(_, call)| *call > Some(event.time + CLOCK_ERROR)) {
                        early.insert(number);
                    }
                });
            }
            early.len() <= 1 + all.len() / 10
        };
        *self.fields.borrow_mut().entry((label.to_owned(), field)).or_insert_with_key(decide)
    }
}

struct Scan<'s, 't> {
    tracker: &'s Tracker<'t>,
    trail: Trail,
    author: &'s Route,
    /// Whether no other operation names the value.
    is_alone: bool,
    /// The nodes that can have the value.
    reached: BTreeSet<Party>,
    is_found: bool,
}

impl Scan<'_, '_> {
    fn carries(&mut self, id: EventId, from: Option<Party>) -> bool {
        let is_plain = self.is_alone && !is_json(self.tracker.execution.content(id));
        let carries = (is_plain || from.is_some_and(|from| self.reached.contains(&from)))
            && self.tracker.carries(&self.trail, id);
        self.is_found |= carries;
        carries
    }

    /// The index of what the node of an event holds in its present life.
    fn holding(&self, event: &Event<'_>) -> Option<usize> {
        self.trail.holdings.iter().position(|of| (of.node, of.incarnation) == (event.node, event.incarnation))
    }

    fn hold(&mut self, got: EventId) -> usize {
        let event = &self.tracker.execution.events[got];
        self.reached.insert(event.node);
        self.holding(event).unwrap_or_else(|| {
            let Event { node, incarnation, .. } = *event;
            self.trail.holdings.push(Holding { node, incarnation, got, persist: None, durable: None });
            self.trail.holdings.len() - 1
        })
    }

    fn event(&mut self, id: EventId) {
        let execution = self.tracker.execution;
        let event = &execution.events[id];
        let (node, held) = (event.node, self.holding(event));
        match event.act {
            _ if !execution.is_server(node) => {
                self.is_found |= self.author.requests.contains(&id) && self.tracker.carries(&self.trail, id);
            }
            Act::Receive | Act::Call if held.is_none() => self.receive(id),
            Act::Send => self.send(id, held.is_some()),
            Act::Step if held.is_none() && self.carries(id, Some(node)) => drop(self.hold(id)),
            Act::Persist
                if held.is_none_or(|at| self.trail.holdings[at].persist.is_none()) && self.carries(id, Some(node)) =>
            {
                let at = self.hold(id);
                self.trail.holdings[at].persist = Some(id);
            }
            // A write is durable with all before it.
            Act::Durable => {
                let holding = held.map(|at| &mut self.trail.holdings[at]);
                if let Some(holding) = holding.filter(|of| of.persist.is_some() && of.persist <= event.peer) {
                    holding.durable.get_or_insert(id);
                }
            }
            _ => {}
        }
    }

    fn receive(&mut self, id: EventId) {
        let execution = self.tracker.execution;
        let (node, from) = (execution.events[id].node, execution.sender(id));
        let is_request = self.author.deliveries.contains(&id);
        if is_request {
            self.reached.insert(node);
        }
        // A server that only turns a request away has not taken its value.
        let is_taken = match is_request {
            true => {
                let is_carried = self.tracker.carries(&self.trail, id);
                self.is_found |= is_carried;
                (is_carried || execution.content(id).is_empty())
                    && (Some(node) == self.author.server || execution.work_after(id).is_some())
            }
            false => self.carries(id, from) && !only_names(execution, id, &self.trail.written.value),
        };
        if is_taken {
            self.hold(id);
            self.trail.source = self.trail.source.or(from.filter(|from| execution.is_server(*from)));
        } else if from.is_some_and(|from| self.reached.contains(&from)) && has_word(execution.content(id), ANY) {
            self.reached.insert(node);
            self.trail.unclear.push(id);
        }
    }

    fn send(&mut self, id: EventId, is_held: bool) {
        let execution = self.tracker.execution;
        let Event { node, to, .. } = execution.events[id];
        let is_lost = execution.is_between_servers(id)
            && execution.receipts(id).next().is_none()
            && to.is_some_and(|to| !execution.nodes[to].is_opaque && self.trail.at(to, id).is_none());
        if (is_lost || !is_held) && self.carries(id, Some(node)) {
            self.hold(id);
            self.trail.lost.extend(is_lost.then_some(id));
            self.trail.source = self.trail.source.or(is_lost.then_some(node));
        }
    }
}
