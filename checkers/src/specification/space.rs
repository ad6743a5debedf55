//! Interned states and operations of a model.
//!
//! A model's states and parsed operations are interned, so that engines compare, hash and store four bytes for any
//! model, and each transition is computed only once. The engines are therefore compiled once instead of once per model;
//! each *new* transition costs one virtual call to the model. State 0 is the initial state; classes are numbered in
//! order of first appearance.

use super::weight::weight;
use super::{Call, Finding, Model, Unsupported};
use crate::budget::Stop;
use crate::history::{History, Status, Value};
use crate::intern::{HASHER, Ids, intern};
use foldhash::fast::FixedState;
use hashbrown::HashMap;
use std::ops::Deref;

/// An unsupported operation: its index in the history, and the reason.
pub(crate) type Refused = (u32, Unsupported);

/// Parses some operations of a history: the class of each, and the transitions between states.
pub(crate) fn prepare<'m, M: Model>(
    model: impl Deref<Target = M> + Send + 'm,
    history: &History,
    indices: &[u32],
    stop: &Stop,
) -> Result<(Vec<u32>, Transitions<'m>), Refused> {
    let mut interned = Interned::new(model, indices.len().min(64));
    let classes = interned.parse(history, indices, stop)?;
    // The model has searched with the recorded times, and with each operation on its own.
    let is_same_problem = !history.has_slack() && interned.ops.len() == indices.len();
    let findings = if is_same_problem { interned.findings() } else { Vec::new() };
    Ok((classes, Transitions { findings, ..Transitions::new(Box::new(interned)) }))
}

/// An operation of a history as models see it.
pub(crate) fn call(history: &History, index: u32) -> Call<'_> {
    let op = history.operation(index);
    Call {
        function: history.functions().get(op.function),
        input: &op.input,
        output: (op.status == Status::Ok).then_some(&op.output),
        process: op.process,
    }
}

/// The methods of a model that [`Transitions`] needs.
pub(super) trait Space: Send {
    fn classes(&self) -> usize;
    fn is_pure(&self, class: u32) -> bool;
    fn step(&mut self, state: u32, class: u32, next: &mut Vec<u32>);
    fn any_state(&mut self) -> Option<u32>;
    fn noun(&self) -> &'static str;
    fn describe(&self, state: u32) -> String;
    fn obstacles(&self, state: u32, class: u32) -> Vec<(Value, String)>;
    fn states(&self) -> usize;
    fn state_bytes(&self) -> u64;
}

pub(super) struct Interned<M: Model, R> {
    pub(super) model: R,
    ops: Vec<M::Op>,
    op_ids: Ids,
    states: Vec<M::State>,
    state_ids: Ids,
    next: Vec<M::State>,
    /// An estimate of the memory that the states use.
    state_bytes: u64,
}

/// Every n-th state is sampled to estimate the memory that states use.
const SAMPLE: usize = 32;

/// What else a state takes: its entry in the table of ids.
const ENTRY: usize = 16;

impl<M: Model, R: Deref<Target = M>> Interned<M, R> {
    /// Creates tables for about this many operations, and about as many states.
    pub(super) fn new(model: R, room: usize) -> Self {
        let (mut states, mut state_ids) = (Vec::with_capacity(room / 4), Ids::with_capacity(room / 4));
        intern(&mut states, &mut state_ids, model.initial());
        let (ops, op_ids) = (Vec::with_capacity(room), Ids::with_capacity(room));
        Self { model, ops, op_ids, states, state_ids, next: Vec::new(), state_bytes: 0 }
    }

    /// The class of each operation.
    pub(super) fn parse(&mut self, history: &History, indices: &[u32], stop: &Stop) -> Result<Vec<u32>, Refused> {
        let mut classes = Vec::with_capacity(indices.len());
        for &index in indices {
            if let Some(kind) = stop.raised() {
                return Err((index, Unsupported(kind.id().into())));
            }
            let parsed = self.model.parse_recorded(history, index).map_err(|refusal| (index, refusal))?;
            classes.push(intern(&mut self.ops, &mut self.op_ids, parsed));
        }
        Ok(classes)
    }

    pub(super) fn op(&self, class: u32) -> &M::Op {
        &self.ops[class as usize]
    }

    pub(super) fn number(&mut self, state: M::State) -> u32 {
        intern(&mut self.states, &mut self.state_ids, state)
    }

    fn findings(&mut self) -> Vec<Finding<u32>> {
        let given = self.ops.iter().map_while(|op| self.model.finding(op));
        let numbered = given.map(|Finding { position, stuck, is_core, is_minimal }| {
            let number = |state| intern(&mut self.states, &mut self.state_ids, state);
            let stuck = stuck.map(|states| states.into_iter().map(number).collect());
            Finding { position, stuck, is_core, is_minimal }
        });
        numbered.collect()
    }
}

impl<M: Model, R: Deref<Target = M> + Send> Space for Interned<M, R> {
    fn classes(&self) -> usize {
        self.ops.len()
    }

    fn is_pure(&self, class: u32) -> bool {
        self.model.is_pure(&self.ops[class as usize])
    }

    fn step(&mut self, state: u32, class: u32, next: &mut Vec<u32>) {
        self.next.clear();
        self.model.step(&self.states[state as usize], &self.ops[class as usize], &mut self.next);
        for state in self.next.drain(..) {
            let before = self.states.len();
            next.push(intern(&mut self.states, &mut self.state_ids, state));
            if before < self.states.len() && before.is_multiple_of(SAMPLE) {
                self.state_bytes += (SAMPLE * (ENTRY + weight(&self.states[before]))) as u64;
            }
        }
    }

    fn any_state(&mut self) -> Option<u32> {
        self.model.any_state().map(|state| self.number(state))
    }

    fn noun(&self) -> &'static str {
        self.model.noun()
    }

    fn describe(&self, state: u32) -> String {
        self.model.describe(&self.states[state as usize])
    }

    fn obstacles(&self, state: u32, class: u32) -> Vec<(Value, String)> {
        self.model.obstacles(&self.states[state as usize], &self.ops[class as usize])
    }

    fn states(&self) -> usize {
        self.states.len()
    }

    fn state_bytes(&self) -> u64 {
        self.state_bytes
    }
}

/// Several objects as one. A state lists the state of each.
struct Product<'m> {
    objects: Vec<Transitions<'m>>,
    /// By class: the object, and its own class.
    classes: Vec<(usize, u32)>,
    states: Vec<Box<[u32]>>,
    state_ids: Ids,
    /// By how much the tables of the objects have grown.
    object_bytes: u64,
}

impl Space for Product<'_> {
    fn classes(&self) -> usize {
        self.classes.len()
    }

    fn is_pure(&self, class: u32) -> bool {
        let (object, class) = self.classes[class as usize];
        self.objects[object].is_pure(class)
    }

    fn step(&mut self, state: u32, class: u32, next: &mut Vec<u32>) {
        let (object, class) = self.classes[class as usize];
        let table = &mut self.objects[object];
        let held = table.bytes();
        let successors = table.next(self.states[state as usize][object], class);
        self.object_bytes += table.bytes() - held;

        for own in (0..).map_while(|n| table.nth(successors, n)) {
            let mut all = self.states[state as usize].clone();
            all[object] = own;
            next.push(intern(&mut self.states, &mut self.state_ids, all));
        }
    }

    fn any_state(&mut self) -> Option<u32> {
        let all = self.objects.iter_mut().map(Transitions::any_state).collect::<Option<_>>()?;
        Some(intern(&mut self.states, &mut self.state_ids, all))
    }

    fn noun(&self) -> &'static str {
        "state"
    }

    fn describe(&self, state: u32) -> String {
        let each = self.objects.iter().zip(&self.states[state as usize]).map(|(table, own)| table.describe(*own));
        each.collect::<Vec<_>>().join(", ")
    }

    fn obstacles(&self, state: u32, class: u32) -> Vec<(Value, String)> {
        let (object, class) = self.classes[class as usize];
        self.objects[object].obstacles(self.states[state as usize][object], class)
    }

    fn states(&self) -> usize {
        self.states.len()
    }

    fn state_bytes(&self) -> u64 {
        self.object_bytes + (self.states.len() * (ENTRY + size_of::<Box<[u32]>>() + 4 * self.objects.len())) as u64
    }
}

/// The states that follow a step: none, one, or a list in [`Transitions`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Next(u32);

impl Next {
    const UNKNOWN: Self = Self(u32::MAX);
    const NONE: Self = Self(u32::MAX - 1);
    const MANY: u32 = 1 << 31;

    /// Whether the operation is impossible.
    pub(crate) fn is_none(self) -> bool {
        self == Self::NONE
    }
}

/// Dense rows are used up to this many cells (16 MiB); beyond, a hash map.
const DENSE_CELLS: usize = 1 << 22;

/// Transitions over interned states and classes, each computed once.
pub struct Transitions<'m> {
    space: Box<dyn Space + 'm>,
    classes: usize,
    pure: Vec<bool>,
    /// Row `state`, column `class`.
    dense: Vec<Next>,
    dense_cells: usize,
    sparse: HashMap<u64, Next, FixedState>,
    many: Vec<Box<[u32]>>,
    scratch: Vec<u32>,
    findings: Vec<Finding<u32>>,
}

impl<'m> Transitions<'m> {
    pub(super) fn new(space: Box<dyn Space + 'm>) -> Self {
        let classes = space.classes();
        let pure = (0..classes as u32).map(|class| space.is_pure(class)).collect();
        let sparse = HashMap::with_hasher(HASHER);
        let (dense, many, scratch, findings) = Default::default();
        Self { space, classes, pure, dense, dense_cells: DENSE_CELLS, sparse, many, scratch, findings }
    }

    /// The transitions of several objects together. The classes of each object follow those of the one before it.
    pub(crate) fn product(objects: Vec<Self>) -> Self {
        let numbered = objects.iter().enumerate();
        let classes = numbered.flat_map(|(at, table)| (0..table.classes()).map(move |class| (at, class))).collect();
        let (mut states, mut state_ids) = (Vec::new(), Ids::new());
        intern(&mut states, &mut state_ids, vec![0; objects.len()].into_boxed_slice());
        Self::new(Box::new(Product { objects, classes, states, state_ids, object_bytes: 0 }))
    }

    /// The number of classes.
    pub(crate) fn classes(&self) -> u32 {
        self.classes as u32
    }

    /// By class, what the model's own search has found; empty if it has made none.
    pub(crate) fn findings(&self) -> &[Finding<u32>] {
        &self.findings
    }

    /// Whether operations of this class never change a state.
    #[inline]
    pub(crate) fn is_pure(&self, class: u32) -> bool {
        self.pure[class as usize]
    }

    /// The states that an operation of `class` can lead to from `state`.
    #[inline]
    pub(crate) fn next(&mut self, state: u32, class: u32) -> Next {
        let cell = state as usize * self.classes + class as usize;
        match self.dense.get(cell) {
            Some(&next) if next != Next::UNKNOWN => next,
            _ => self.next_slow(state, class, cell),
        }
    }

    #[cold]
    fn next_slow(&mut self, state: u32, class: u32, cell: usize) -> Next {
        let key = u64::from(state) << 32 | u64::from(class);
        if cell >= self.dense_cells
            && let Some(&next) = self.sparse.get(&key)
        {
            return next;
        }
        self.scratch.clear();
        self.space.step(state, class, &mut self.scratch);
        debug_assert!(
            !self.pure[class as usize] || self.scratch.iter().all(|&next| next == state),
            "a pure operation leaves the state as it is: `Model::is_pure` claims too much"
        );
        let next = match self.scratch[..] {
            [] => Next::NONE,
            [only] => Next(only),
            _ => {
                self.scratch.sort_unstable();
                self.scratch.dedup();
                self.many.push(self.scratch.as_slice().into());
                Next(Next::MANY | (self.many.len() - 1) as u32)
            }
        };
        if cell < self.dense_cells {
            if cell >= self.dense.len() {
                let rows = self.space.states().max(state as usize + 1) * self.classes;
                self.dense.resize(rows.min(self.dense_cells).max(cell + 1), Next::UNKNOWN);
            }
            self.dense[cell] = next;
        } else {
            self.sparse.insert(key, next);
        }
        next
    }

    /// The `n`-th of the states that follow.
    #[inline]
    pub(crate) fn nth(&self, next: Next, n: usize) -> Option<u32> {
        if next.0 & Next::MANY == 0 {
            return (n == 0).then_some(next.0);
        }
        if next == Next::NONE { None } else { self.many[(next.0 & !Next::MANY) as usize].get(n).copied() }
    }

    /// All states that an operation of `class` can lead to from any of some states, in ascending order.
    pub(crate) fn successors(&mut self, states: &[u32], class: u32) -> Vec<u32> {
        let mut all = Vec::new();
        for &state in states {
            let next = self.next(state, class);
            all.extend((0..).map_while(|n| self.nth(next, n)));
        }
        all.sort_unstable();
        all.dedup();
        all
    }

    /// Remembers steps in the hash map only. One order takes too few of them to pay for a dense table.
    pub(crate) fn sparse(self) -> Self {
        Self { dense_cells: 0, ..self }
    }

    /// A state that stands for all of them, if the model has one.
    pub(crate) fn any_state(&mut self) -> Option<u32> {
        self.space.any_state()
    }

    /// The word for the state in explanations.
    pub(crate) fn noun(&self) -> &'static str {
        self.space.noun()
    }

    /// A state in words.
    pub(crate) fn describe(&self, state: u32) -> String {
        self.space.describe(state)
    }

    /// What in a state prevents an operation.
    pub(crate) fn obstacles(&self, state: u32, class: u32) -> Vec<(Value, String)> {
        self.space.obstacles(state, class)
    }

    /// The approximate memory use in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        (self.dense.capacity() * 4 + self.sparse.capacity() * 20) as u64 + self.space.state_bytes()
    }

    /// Whether memory use has grown so much since `mark` that the limits should be checked.
    #[inline]
    pub(crate) fn has_grown(&self, mark: u64) -> bool {
        self.space.state_bytes() > mark + (64 << 20)
    }
}
