//! One check of one history with a model in another process: its operations, and the cache of its steps.
//!
//! A round trip costs far more than a step. So with each step that the search needs, the model is also asked for those that
//! the search will probably need next: the concurrent operations in the same state. A model that allows it is also asked
//! for whole layers of later steps ([`super::lookahead`]).

use super::ModelProgram;
use super::connection::{Connection, Failure, Supervision};
use super::lookahead::{Lookahead, Step};
use super::protocol::{self, Needs, Reply, SeenOperation, VERSION};
use causet_checkers::CustomModel;
use causet_checkers::budget::Stop;
use causet_checkers::history::{History, OPEN, Status, Value};
use causet_checkers::models::{Call, Finding, Model, Unsupported};
use causet_checkers::order::Sort;
use causet_checkers::verdict::CauseKind;
use causet_formats::json_value;
use foldhash::HashMap;
use std::collections::BTreeMap;
use std::collections::hash_map::Entry;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

const OPERATIONS_PER_REQUEST: usize = 1000;
/// The most steps that are asked for beside the one that is needed.
const MAX_GUESSES: usize = 6;
/// To find a model whose answers vary, so many steps are asked again at least, and one in `REPEATED_SHARE` if that is more.
const MIN_REPEATED: usize = 1024;
const REPEATED_SHARE: usize = 32;
const MAX_REPEATS_OF_A_STEP: usize = 16;

/// The running process of a model.
pub struct ModelProcess(Arc<Mutex<Exchange>>);

struct Exchange {
    connection: Connection,
    /// The first failure. No request follows it.
    failure: Option<Failure>,
    stop: Stop,
    /// By step: its next states in `next_states`.
    cache: HashMap<Step, Range<u32>>,
    next_states: Vec<u32>,
    /// In the order in which they were asked.
    steps: Vec<Step>,
    lookahead: Lookahead,
}

/// A model that knows the operations of one history.
#[derive(Clone)]
pub struct ModelSession {
    exchange: Arc<Mutex<Exchange>>,
    operations: Arc<Operations>,
    initial: u32,
    unknown: Option<u32>,
    /// What the model was given of each operation.
    pub needs: Needs,
}

#[derive(Default)]
struct Operations {
    /// By index in the history. Operations that look the same to the model have one id.
    ids: Vec<u32>,
    /// By id.
    read_only: Vec<bool>,
    /// By id; `None` if the history is split by key.
    partitions: Option<Vec<Value>>,
    /// By id; `None` unless the model has searched itself.
    findings: Option<Vec<Finding<u32>>>,
    /// By id: the ids of some operations that are concurrent with its first one.
    concurrent: Vec<Vec<u32>>,
}

fn lock(exchange: &Mutex<Exchange>) -> MutexGuard<'_, Exchange> {
    exchange.lock().unwrap_or_else(PoisonError::into_inner)
}

fn expected(what: &str, request: &str) -> Failure {
    Failure::error(format!("broke the protocol: expected {what} in the reply to `{request}`"))
}

impl ModelProcess {
    pub fn start(program: &ModelProgram, supervision: Supervision) -> Result<Self, Failure> {
        let connection = Connection::open(program, supervision)?;
        let (failure, stop, cache, next_states, steps, lookahead) = Default::default();
        Ok(Self(Arc::new(Mutex::new(Exchange { connection, failure, stop, cache, next_states, steps, lookahead }))))
    }

    /// Tells the model the operations of a history; it forgets all earlier ones. It gets what it asks for, and `needs`.
    /// `ids` receives the id of each operation, to which failures refer.
    pub fn session(
        &self,
        history: &History,
        (options, needs): (&[(String, Value)], Needs),
        ids: &mut Vec<u32>,
    ) -> Result<ModelSession, Failure> {
        let mut exchange = lock(&self.0);
        exchange.restart();
        let started = exchange.connection.ask(protocol::start(options))?;
        match started.version {
            Some(VERSION) => {}
            Some(other) => {
                return Err(Failure::error(format!("speaks version {other} of the protocol, not {VERSION}")));
            }
            None => return Err(expected("`version`", "start")),
        }
        let initial = started.initial.ok_or_else(|| expected("`initial`", "start"))?;
        let needs = needs.and(started.needs.unwrap_or_default());
        let (mut distinct, mut known) = (Vec::new(), HashMap::default());
        ids.clear();
        for seen in (0..history.len()).map(|index| SeenOperation::of(history, index, needs)) {
            ids.push(*known.entry(seen).or_insert_with(|| {
                distinct.push(seen);
                distinct.len() as u32 - 1
            }));
        }
        let (partitions, findings) = (started.partitions.then(Vec::new), started.searched.then(Vec::new));
        let mut operations = Operations { ids: ids.clone(), partitions, findings, ..Operations::default() };
        for some in distinct.chunks(OPERATIONS_PER_REQUEST) {
            if exchange.stop.raised().is_some() {
                return Err(Failure::Stopped);
            }
            let reply = exchange.connection.ask(protocol::operations(operations.read_only.len(), some))?;
            operations.add(reply, some.len())?;
        }
        operations.find_concurrent(history);
        if started.lookahead {
            exchange.lookahead = Lookahead::new(history, ids, operations.partitions.as_deref());
        }
        Ok(ModelSession {
            exchange: Arc::clone(&self.0),
            operations: Arc::new(operations),
            initial,
            unknown: started.unknown,
            needs,
        })
    }
}

impl Operations {
    fn add(&mut self, reply: Reply, count: usize) -> Result<(), Failure> {
        let traits = reply.operations.filter(|traits| traits.len() == count);
        for traits in traits.ok_or_else(|| expected("one object for each operation in `operations`", "operations"))? {
            self.read_only.push(traits.read_only);
            if let Some(findings) = &mut self.findings {
                let (position, stuck) = (traits.position, traits.stuck);
                findings.push(Finding { position, stuck, is_core: traits.core, is_minimal: traits.minimal });
            }
            if let Some(partitions) = &mut self.partitions {
                let partition = json_value(&traits.partition.to_string());
                partitions.push(partition.ok_or_else(|| expected("a plain value as `partition`", "operations"))?);
            }
        }
        Ok(())
    }

    fn find_concurrent(&mut self, history: &History) {
        self.concurrent = vec![Vec::new(); self.read_only.len()];
        if self.findings.is_some() {
            return;
        }
        // By partition: the latest operations that have not returned, each with its return.
        let mut pending: BTreeMap<&Value, Vec<(u32, i64)>> = BTreeMap::new();
        let mut by_call: Vec<_> = history.operations().iter().zip(&self.ids).collect();
        by_call.order_by_number(|(operation, _)| operation.call);
        for (operation, &id) in by_call {
            let partition = self.partitions.as_ref().map_or(&operation.key, |partitions| &partitions[id as usize]);
            let pending = pending.entry(partition).or_default();
            pending.retain(|&(_, ret)| ret >= operation.call);
            for (one, other) in pending.iter().flat_map(|&(other, _)| [(id, other), (other, id)]) {
                let known = &mut self.concurrent[one as usize];
                if one != other && known.len() < MAX_GUESSES && !known.contains(&other) {
                    known.push(other);
                }
            }
            // The search tries operations that never returned last, and seldom.
            pending.extend((operation.ret != OPEN).then_some((id, operation.ret)));
            pending.drain(..pending.len().saturating_sub(MAX_GUESSES));
        }
    }
}

impl Exchange {
    fn restart(&mut self) {
        self.failure = None;
        self.stop = self.connection.new_stop();
        self.connection.read_fields.clear();
        self.cache.clear();
        self.next_states.clear();
        self.steps.clear();
        self.lookahead = Lookahead::default();
    }

    /// Does something with the model unless it has failed. A failure stops the search, whose result is then void.
    fn attempt<T>(&mut self, work: impl FnOnce(&mut Self) -> Result<T, Failure>) -> Option<T> {
        if self.failure.is_some() {
            return None;
        }
        let result = work(self).map_err(|failure| self.failure = Some(failure)).ok();
        if result.is_none() {
            self.stop.raise(CauseKind::Cancelled);
        }
        result
    }

    /// The next states of the first steps, at least of one.
    fn ask_steps(&mut self, steps: &[Step]) -> Result<Vec<Vec<u32>>, Failure> {
        let reply = self.connection.ask(protocol::steps(steps)).and_then(|reply| {
            let states = reply.states.filter(|states| (1..=steps.len()).contains(&states.len()));
            states.ok_or_else(|| expected("a list for each step in `states`", "steps"))
        });
        match reply {
            Ok(states) => Ok(states.into_iter().map(Option::unwrap_or_default).collect()),
            Err(Failure::Error { message, operations }) if operations.is_empty() => {
                Err(Failure::Error { message, operations: steps.iter().map(|&(_, id)| id).collect() })
            }
            Err(failure) => Err(failure),
        }
    }

    fn cached(&self, step: Step) -> Option<&[u32]> {
        self.cache.get(&step).map(|range| &self.next_states[range.start as usize..range.end as usize])
    }

    /// Asks for a step and for the guesses that go with it, and caches the answers.
    fn learn(&mut self, (state, id): Step, operations: &Operations) -> Result<(), Failure> {
        let guesses = operations.concurrent[id as usize].iter().map(|&other| (state, other));
        let Some(places) = self.lookahead.miss(id) else {
            return self.learn_all([(state, id)].into_iter().chain(guesses).collect(), operations);
        };
        let ahead = self.lookahead.ids(places.clone()).filter(|&other| !operations.read_only[other as usize]);
        let first_layer = [(state, id)].into_iter().chain(guesses).chain(ahead.map(|other| (state, other))).collect();
        self.learn_all(first_layer, operations)?;
        let result = |id| self.cached((state, id))?.iter().copied().find(|&next| next != state);
        let second_layer = self.lookahead.second_layer(places, result);
        // An error in the first step of a request is fatal, so that is the one which the search needs.
        self.learn_all([(state, id)].into_iter().chain(second_layer).collect(), operations)
    }

    /// Asks for the first step, and for those of the others that are not cached.
    fn learn_all(&mut self, mut steps: Vec<Step>, operations: &Operations) -> Result<(), Failure> {
        let mut is_first = true;
        steps.retain(|step| std::mem::take(&mut is_first) || !self.cache.contains_key(step));
        for (&step, states) in steps.iter().zip(self.ask_steps(&steps)?) {
            if operations.read_only[step.1 as usize] && states.iter().any(|&next| next != step.0) {
                let (before, after) = (self.describe_all(&[step.0])?, self.describe_all(&states)?);
                let message = format!("says that the operation only reads, but it leads from {before} to {after}");
                return Err(Failure::Error { message, operations: vec![step.1] });
            }
            let start = self.next_states.len() as u32;
            if let Entry::Vacant(free) = self.cache.entry(step) {
                self.next_states.extend(states);
                free.insert(start..self.next_states.len() as u32);
                self.steps.push(step);
            }
        }
        Ok(())
    }

    /// Asks a sample of the steps again, the latest first: a model that keeps something between steps then has the most
    /// reason to answer differently.
    fn repeat_steps(&mut self) -> Result<(), Failure> {
        let count = self.steps.len();
        let repeats = MIN_REPEATED.min(count * MAX_REPEATS_OF_A_STEP).max(count / REPEATED_SHARE);
        let sample = self.steps.iter().rev().step_by((count / repeats.max(1)).max(1));
        let sample: Vec<Step> = sample.cycle().take(repeats).copied().collect();
        let as_set = |states: &[u32]| states.iter().copied().collect::<std::collections::BTreeSet<u32>>();
        let mut rest = &sample[..];
        while !rest.is_empty() && self.stop.raised().is_none() {
            let answers = self.ask_steps(&rest[..rest.len().min(8 * MAX_GUESSES)])?;
            for (&step, second) in rest.iter().zip(&answers) {
                let first = self.cached(step).unwrap_or_default().to_vec();
                if as_set(&first) != as_set(second) {
                    let state = self.describe_all(&[step.0])?;
                    let (first, second) = (self.describe_all(&first)?, self.describe_all(second)?);
                    let message = format!(
                        "answered one step in two ways: from {state}, first {first} and then {second}; \
                         a step may depend only on its state and its operation"
                    );
                    return Err(Failure::Error { message, operations: vec![step.1] });
                }
            }
            rest = &rest[answers.len()..];
        }
        Ok(())
    }

    fn describe(&mut self, state: u32) -> Result<String, Failure> {
        self.connection.ask(protocol::describe(state))?.text.ok_or_else(|| expected("`text`", "describe"))
    }

    fn describe_all(&mut self, states: &[u32]) -> Result<String, Failure> {
        let texts = states.iter().take(5).map(|&state| self.describe(state)).collect::<Result<Vec<_>, _>>()?;
        Ok(if texts.is_empty() { "no state".to_owned() } else { texts.join(" or ") })
    }
}

impl ModelSession {
    /// The model for the checkers.
    pub fn model(&self) -> CustomModel {
        let (model, Operations { ids, partitions, .. }) = (CustomModel::new(self.clone()), &*self.operations);
        match partitions {
            Some(partitions) => model.with_partitions(ids.iter().map(|&id| partitions[id as usize].clone())),
            None => model,
        }
    }

    /// Whether the model splits histories in its own way, and not by key.
    pub fn has_partitions(&self) -> bool {
        self.operations.partitions.is_some()
    }

    /// An operation with an unknown outcome, if the model was asked about some and allowed none of them.
    pub fn refused_unknown(&self, history: &History) -> Option<u32> {
        let unknown = (0..).zip(history.operations()).filter(|(_, operation)| operation.status == Status::Info);
        let unknown: HashMap<u32, u32> =
            unknown.map(|(index, _)| (self.operations.ids[index as usize], index)).collect();
        let exchange = lock(&self.exchange);
        let asked = || exchange.steps.iter().filter(|(_, id)| unknown.contains_key(id));
        let is_refused = asked().all(|&step| exchange.cached(step).is_some_and(<[u32]>::is_empty));
        asked().map(|(_, id)| unknown[id]).min().filter(|_| is_refused)
    }

    /// Whether the model has said that it read a field of the records, a part of it, or a map that has it.
    pub fn has_read(&self, path: &str) -> bool {
        let leads_to = |outer: &str, inner: &str| {
            outer.is_empty() || inner.strip_prefix(outer).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        };
        let exchange = lock(&self.exchange);
        let mut read = exchange.connection.read_fields.iter().map(|read| read.strip_prefix("return.").unwrap_or(read));
        read.any(|read| leads_to(read, path) || !path.is_empty() && leads_to(path, read))
    }

    /// The flag for searches with this model: a limit raises it, and so does a failure.
    pub fn stop(&self) -> Stop {
        lock(&self.exchange).stop.clone()
    }

    /// Whether the model has not failed, and gives the same answers when it is asked again.
    pub fn confirm(&self) -> bool {
        lock(&self.exchange).attempt(Exchange::repeat_steps).is_some()
    }

    /// Why the results of all searches with this model are void, if they are.
    pub fn failure(&self) -> Option<Failure> {
        lock(&self.exchange).failure.clone()
    }
}

impl Model for ModelSession {
    type State = u32;
    type Op = u32;

    fn parse(&self, _: &Call<'_>) -> Result<u32, Unsupported> {
        Err(Unsupported("the model knows only the operations of its history".to_owned()))
    }

    fn parse_recorded(&self, _: &History, index: u32) -> Result<u32, Unsupported> {
        let id = self.operations.ids.get(index as usize);
        id.copied().ok_or_else(|| Unsupported("the model does not get operations that failed".to_owned()))
    }

    fn initial(&self) -> u32 {
        self.initial
    }

    fn unknown(&self) -> Option<u32> {
        self.unknown
    }

    fn step(&self, &state: &u32, &id: &u32, next: &mut Vec<u32>) {
        let mut exchange = lock(&self.exchange);
        if exchange.cached((state, id)).is_none() {
            exchange.attempt(|exchange| exchange.learn((state, id), &self.operations));
        }
        next.extend(exchange.cached((state, id)).unwrap_or_default());
    }

    fn is_pure(&self, &id: &u32) -> bool {
        self.operations.read_only[id as usize]
    }

    fn finding(&self, &id: &u32) -> Option<Finding<u32>> {
        self.operations.findings.as_ref().map(|findings| findings[id as usize].clone())
    }

    fn describe(&self, &state: &u32) -> String {
        lock(&self.exchange).attempt(|exchange| exchange.describe(state)).unwrap_or_default()
    }
}
