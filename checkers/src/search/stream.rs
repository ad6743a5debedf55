//! Checks the linearizability of a history while it is being recorded.
//!
//! Calls and returns are added in the order in which they happen. A return is *settled* once every operation that was
//! called before it has ended: then all relevant outputs are known, the configurations (see [`super::window`]) advance
//! past it, and everything before it is dropped. Memory use therefore depends on the concurrency and on the crashed
//! operations (which may take effect at any later time, and are kept as counts by class), not on the length of the
//! history.
//!
//! This is the algorithm of the frontier engine, but on the model's own states instead of interned ones, so that past
//! states and operations can be freed.
//!
//! A stream can also begin in the middle of a history, or lose a part of it ([`AnyStream::forget`]). The state is then
//! [`Model::unknown`]. If the model has none, every result is possible until one determines it ([`Model::after`]). Operations that were
//! running may have taken effect before, so they may or may not take effect later.

use crate::history::Value;
use crate::intern::HASHER;
use crate::specification::{Call, Model, Unsupported, weight};
use foldhash::fast::FixedState;
use hashbrown::HashMap;
use std::collections::{BTreeMap, VecDeque};

/// Identifies an operation in a [`Stream`]: the number of operations called before it.
pub type Ticket = u64;

/// The result of a [`Stream`] so far.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Settled {
    /// A valid order exists for this many settled returns.
    Holds(u64),
    /// No order could pass the return of this operation; the states just before it, as text.
    Violated(Ticket, Vec<String>),
}

/// Checks the linearizability of one object's history while it is being recorded.
///
/// ```
/// use causet_checkers::history::Value;
/// use causet_checkers::models::Register;
/// use causet_checkers::online::{AnyStream, Settled, Stream};
///
/// let mut stream = Stream::new(Register::default());
/// let write = stream.call(0, "write", Value::Int(1));
/// let read = stream.call(1, "read", Value::Nil);
/// stream.ok(read, &Value::Int(2))?;
/// assert_eq!(stream.settled(), Settled::Holds(0)); // the write could still matter
/// stream.ok(write, &Value::Nil)?;
/// assert!(matches!(stream.settled(), Settled::Violated(ticket, _) if ticket == read));
/// # Ok::<(), causet_checkers::models::Unsupported>(())
/// ```
pub struct Stream<M: Model> {
    model: M,
    tickets: Ticket,
    /// Counts calls and returns.
    rank: u64,
    /// Operations that have not ended, by ticket.
    running: BTreeMap<Ticket, Running>,
    /// Operations that have ended but are not yet pending in the configurations, by rank of the call.
    ended: BTreeMap<u64, Open<M::Op>>,
    /// Returns to settle: rank and ticket.
    returns: VecDeque<(u64, Ticket)>,
    open: Vec<Open<M::Op>>,
    crashed: Vec<(M::Op, u32)>,
    configurations: Vec<Configuration<M::State>>,
    settled: u64,
    skipped: u64,
    violated: Option<(Ticket, Vec<String>)>,
    /// With more configurations than this, the state is forgotten instead.
    limit: usize,
}

struct Running {
    call: u64,
    process: u32,
    function: String,
    input: Value,
    /// Whether it may have taken effect before the state was forgotten.
    is_optional: bool,
}

#[derive(Clone)]
struct Open<O> {
    ticket: Ticket,
    op: O,
    /// `None`: crashed.
    ret: Option<u64>,
    is_optional: bool,
}

/// A configuration: the result of a possible order.
#[derive(Clone)]
struct Configuration<S> {
    /// Pending operations that took effect, in order of ticket.
    taken: Vec<Ticket>,
    /// The number of crashed operations used of each class; missing entries are 0.
    used: Vec<u32>,
    /// `None`: unknown.
    state: Option<S>,
}

impl<S> Configuration<S> {
    fn new(state: Option<S>) -> Self {
        Self { taken: Vec::new(), used: Vec::new(), state }
    }
}

/// A [`Stream`] of any model.
pub trait AnyStream: Send {
    /// Records a call.
    fn call(&mut self, process: u32, function: &str, input: Value) -> Ticket;

    /// Records a return with its output. A ticket that is not pending is ignored.
    ///
    /// # Errors
    /// The model does not support the operation; it is then treated as if it had never been called.
    fn ok(&mut self, ticket: Ticket, output: &Value) -> Result<(), Unsupported>;

    /// Records that the outcome of an operation will never be known.
    ///
    /// # Errors
    /// As [`AnyStream::ok`].
    fn crash(&mut self, ticket: Ticket) -> Result<(), Unsupported>;

    /// Records that an operation certainly did not happen.
    fn fail(&mut self, ticket: Ticket);

    /// Records that operations may be missing. What was not settled yet is skipped.
    fn forget(&mut self);

    /// The result so far.
    fn settled(&self) -> Settled;

    /// The word for the state in explanations.
    fn noun(&self) -> &'static str;

    /// The number of returns that could not be checked.
    fn skipped(&self) -> u64;

    /// The approximate memory use in bytes.
    fn size(&self) -> usize;
}

impl<M: Model> Stream<M> {
    /// Creates a stream without operations.
    pub fn new(model: M) -> Self {
        let start = Configuration::new(Some(model.initial()));
        Self {
            model,
            tickets: 0,
            rank: 0,
            running: BTreeMap::new(),
            ended: BTreeMap::new(),
            returns: VecDeque::new(),
            open: Vec::new(),
            crashed: Vec::new(),
            configurations: vec![start],
            settled: 0,
            skipped: 0,
            violated: None,
            limit: usize::MAX,
        }
    }

    /// Creates a stream that begins in the middle of a history. With more than `limit` configurations, it begins again.
    pub fn from_unknown(model: M, limit: usize) -> Self {
        Self { configurations: vec![Configuration::new(model.unknown())], limit, ..Self::new(model) }
    }

    /// The number of configurations in memory, which determines the memory use.
    pub fn width(&self) -> usize {
        self.configurations.len()
    }

    /// Ends the stream; operations that are still pending may have happened or not.
    ///
    /// # Errors
    /// As [`AnyStream::ok`].
    pub fn finish(mut self) -> Result<Settled, Unsupported> {
        let running: Vec<Ticket> = self.running.keys().copied().collect();
        for ticket in running {
            self.crash(ticket)?;
        }
        Ok(self.settled())
    }

    fn end(&mut self, ticket: Ticket, output: Option<&Value>) -> Result<(), Unsupported> {
        let Some(running) = self.running.remove(&ticket) else { return Ok(()) };
        let call = Call { function: &running.function, input: &running.input, output, process: running.process };
        let parsed = self.model.parse(&call);
        if let Ok(op) = &parsed {
            self.rank += 1;
            let ret = output.map(|_| self.rank);
            let is_optional = running.is_optional;
            self.ended.insert(running.call, Open { ticket, op: op.clone(), ret, is_optional });
            self.returns.extend(ret.map(|ret| (ret, ticket)));
        }
        self.settle();
        parsed.map(|_| ())
    }

    /// Pushes the states after an operation; `None` is the unknown state.
    fn step(&self, state: Option<&M::State>, op: &M::Op, next: &mut Vec<Option<M::State>>) {
        let mut states = Vec::new();
        match state {
            Some(state) => self.model.step(state, op, &mut states),
            None => match self.model.after(op) {
                Some(after) => states = after,
                None => next.push(None),
            },
        }
        next.extend(states.into_iter().map(Some));
    }

    fn settle(&mut self) {
        let wait = self.running.values().next().map_or(u64::MAX, |running| running.call);
        while self.violated.is_none()
            && let Some(&(rank, ticket)) = self.returns.front()
            && rank < wait
        {
            self.returns.pop_front();
            self.open_until(rank);
            match self.pass(ticket) {
                true => self.settled += 1,
                false => {
                    self.skipped += 1;
                    self.forget();
                }
            }
        }
    }

    /// Adds the operations that were called before `rank` to the pending ones.
    fn open_until(&mut self, rank: u64) {
        let later = self.ended.split_off(&rank);
        for (_, open) in std::mem::replace(&mut self.ended, later) {
            if open.ret.is_some() {
                self.open.push(open);
            } else if !self.model.is_pure(&open.op) {
                match self.crashed.iter_mut().find(|(op, _)| *op == open.op) {
                    Some((_, count)) => *count += 1,
                    None => self.crashed.push((open.op, 1)),
                }
            }
        }
        // Of one class, the operation that returns first goes first.
        self.open.sort_unstable_by_key(|open| open.ret);
    }

    /// Advances every configuration past a return. Returns false if there are too many.
    fn pass(&mut self, ticket: Ticket) -> bool {
        let mut here = Met::new();
        let mut there = Met::new();
        let (mut states, mut visited) = (Vec::new(), 0);
        let mut todo = std::mem::take(&mut self.configurations);
        let mut past = Vec::new();
        if self.open.iter().any(|open| open.ticket == ticket && open.is_optional) {
            past.extend(todo.iter().filter(|at| !at.taken.contains(&ticket) && there.insert(at)).cloned());
        }
        // Those that used the fewest crashed operations come first.
        todo.sort_by_key(|at| std::cmp::Reverse(at.used.iter().sum::<u32>()));
        while let Some(mut at) = todo.pop() {
            self.take_pure(&mut at);
            if let Ok(place) = at.taken.binary_search(&ticket) {
                at.taken.remove(place);
                if there.insert(&at) {
                    past.push(at);
                }
            } else if here.insert(&at) {
                visited += 1;
                if visited > self.limit {
                    return false;
                }
                if states.len() < 8 && !states.contains(&at.state) {
                    states.push(at.state.clone());
                }
                self.steps(&at, &mut todo);
            }
        }
        self.open.retain(|open| open.ticket != ticket);
        if past.is_empty() {
            let states = states.iter().flatten().map(|state| self.model.describe(state)).collect();
            self.violated = Some((ticket, states));
        }
        self.configurations = past;
        true
    }

    /// Operations that do not change the state take effect as early as possible. In a state that is not completely known,
    /// a read can add to what is known.
    fn take_pure(&self, at: &mut Configuration<M::State>) {
        let mut next = Vec::new();
        for open in self.open.iter().filter(|open| self.model.is_pure(&open.op)) {
            if let Err(place) = at.taken.binary_search(&open.ticket) {
                next.clear();
                self.step(at.state.as_ref(), &open.op, &mut next);
                if next.first() == Some(&at.state) {
                    at.taken.insert(place, open.ticket);
                }
            }
        }
    }

    fn steps(&self, at: &Configuration<M::State>, todo: &mut Vec<Configuration<M::State>>) {
        let mut tried: Vec<(&M::Op, bool)> = Vec::new();
        let mut next = Vec::new();
        for open in &self.open {
            let Err(place) = at.taken.binary_search(&open.ticket) else { continue };
            // An optional operation can't stand for one that must take effect.
            let class = (&open.op, open.is_optional);
            if tried.contains(&class) {
                continue;
            }
            tried.push(class);
            self.step(at.state.as_ref(), &open.op, &mut next);
            for state in next.drain(..) {
                let mut taken = at.taken.clone();
                taken.insert(place, open.ticket);
                todo.push(Configuration { taken, used: at.used.clone(), state });
            }
        }
        let crashed = self.crashed.iter().enumerate();
        for (class, (op, count)) in crashed.filter(|(_, (op, _))| tried.iter().all(|(other, _)| *other != op)) {
            if at.used.get(class).is_some_and(|used| used == count) {
                continue;
            }
            self.step(at.state.as_ref(), op, &mut next);
            for state in next.drain(..) {
                let mut used = at.used.clone();
                used.resize(used.len().max(class + 1), 0);
                used[class] += 1;
                // It used more crashed operations than all others, so it goes last.
                todo.insert(0, Configuration { taken: at.taken.clone(), used, state });
            }
        }
    }
}

impl<M: Model> AnyStream for Stream<M> {
    fn call(&mut self, process: u32, function: &str, input: Value) -> Ticket {
        let ticket = self.tickets;
        self.tickets += 1;
        self.rank += 1;
        let running = Running { call: self.rank, process, function: function.into(), input, is_optional: false };
        self.running.insert(ticket, running);
        ticket
    }

    fn ok(&mut self, ticket: Ticket, output: &Value) -> Result<(), Unsupported> {
        self.end(ticket, Some(output))
    }

    fn crash(&mut self, ticket: Ticket) -> Result<(), Unsupported> {
        self.end(ticket, None)
    }

    fn fail(&mut self, ticket: Ticket) {
        self.running.remove(&ticket);
        self.settle();
    }

    fn forget(&mut self) {
        self.skipped += self.returns.len() as u64 + u64::from(self.violated.is_some());
        self.returns.clear();
        // What returned took effect before. What crashed may still do so.
        self.open_until(u64::MAX);
        self.open.clear();
        self.running.values_mut().for_each(|running| running.is_optional = true);
        self.configurations = vec![Configuration::new(self.model.unknown())];
        self.violated = None;
    }

    fn settled(&self) -> Settled {
        match &self.violated {
            None => Settled::Holds(self.settled),
            Some((ticket, states)) => Settled::Violated(*ticket, states.clone()),
        }
    }

    fn noun(&self) -> &'static str {
        self.model.noun()
    }

    fn skipped(&self) -> u64 {
        self.skipped
    }

    fn size(&self) -> usize {
        let configuration = |at: &Configuration<M::State>| {
            size_of::<Configuration<M::State>>()
                + 8 * at.taken.len()
                + 4 * at.used.len()
                + at.state.as_ref().map_or(0, weight)
        };
        let operations = self.running.len() + self.ended.len() + self.open.len() + self.crashed.len();
        operations * size_of::<Open<M::Op>>() + self.configurations.iter().map(configuration).sum::<usize>()
    }
}

/// The taken operations and the state of a configuration.
type Place<S> = (Vec<Ticket>, Option<S>);

/// The smallest sets of used crashed operations that were visited, by place.
struct Met<S>(HashMap<Place<S>, Vec<Vec<u32>>, FixedState>);

impl<S: Clone + Eq + std::hash::Hash> Met<S> {
    fn new() -> Self {
        Self(HashMap::with_hasher(HASHER))
    }

    /// Whether no configuration that can do at least as much was visited before.
    fn insert(&mut self, at: &Configuration<S>) -> bool {
        let uses = self.0.entry((at.taken.clone(), at.state.clone())).or_default();
        let part = |small: &[u32], large: &[u32]| {
            small.iter().enumerate().all(|(class, count)| *count <= large.get(class).copied().unwrap_or(0))
        };
        if uses.iter().any(|other| part(other, &at.used)) {
            return false;
        }
        uses.retain(|other| !part(&at.used, other));
        uses.push(at.used.clone());
        true
    }
}
