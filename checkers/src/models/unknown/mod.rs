//! Models that start in an unknown state, as the objects of a running system do.
//!
//! | models | what the results reveal |
//! |---|---|
//! | registers and keys | [`key`]: the value, or what it is not |
//! | transactions, `list` | [`rows`]: the value of each row, and how each list ends |
//! | queues and stacks | [`older`]: whether older elements are left |
//! | keys with listings | [`store`]: each key, and what a range lacks |
//! | `set`, `versioned-kv`, `lease` | their own state has room for it: [`Model::unknown`](super::Model::unknown) |
//! | all others | nothing, until a result determines the state: [`Model::after`](super::Model::after) |

mod key;
mod older;
mod rows;
mod store;

pub(crate) use older::OlderElements;
pub use older::inserts_element;

use super::map::ConcurrentMap;
use super::results::with_results;
use super::semaphore::MOST_PERMITS;
use super::store::Store;
use super::{
    Access, AnyModel, BadOption, Call, FifoQueue, List, ListAppend, ModelEntry, MultiRegister, Options, PriorityQueue,
    Stack, Transitions, UnorderedQueue, Unsupported, erase,
};
use crate::budget::Stop;
use crate::history::{History, Value};
use crate::specification::{Refused, Replayed};
use key::UnknownKey;
use older::{Discipline, WithOlder};
use rows::UnknownRows;
use std::any::Any;
use store::UnknownStore;

/// A model whose initial state stands for all states. What it refuses is impossible from every start.
pub(crate) struct FromUnknown {
    /// Has the states.
    searched: Box<dyn AnyModel>,
    /// Answers all that does not depend on the start.
    plain: Box<dyn AnyModel>,
    /// Whether what it allows is also possible from some start.
    pub(crate) is_exact: bool,
}

impl FromUnknown {
    pub(crate) fn of(build: impl Fn() -> Box<dyn AnyModel>) -> Self {
        let searched = build();
        Self { is_exact: searched.has_unknown(), searched, plain: build() }
    }

    pub(crate) fn of_store(store: &Store) -> Self {
        Self { searched: erase(UnknownStore(store.clone())), plain: Box::new(store.clone()), is_exact: !store.is_vague }
    }

    /// The model with its usual start.
    pub(crate) fn plain(&self) -> &dyn Any {
        self.plain.as_any()
    }

    fn replay(&self, history: &History, order: &[u32], stop: &Stop) -> Result<Replayed, Refused> {
        let (classes, mut table) = self.prepare(history, order, stop)?;
        let mut states = vec![0];
        for (&index, class) in order.iter().zip(classes) {
            states = table.successors(&states, class);
            if states.is_empty() {
                return Ok(Replayed::Refused(index));
            }
        }
        Ok(Replayed::Allowed)
    }
}

impl ModelEntry {
    /// Whether it has [`Self::starting_unknown`]. The checks of `kafka` and `etcd` follow offsets and revisions instead of states.
    pub(crate) fn can_start_unknown(&self) -> bool {
        !matches!(self.id, "kafka" | "etcd")
    }

    /// The model of an object in an unknown state. If it is a queue, a stack or a list, it may hold the `older` elements.
    pub(crate) fn starting_unknown(
        &self,
        options: Options<'_>,
        older: OlderElements,
    ) -> Result<FromUnknown, BadOption> {
        let searched = match self.id {
            _ if self.holds_one_value() => {
                let map = if self.family == "map" { ConcurrentMap::new } else { ConcurrentMap::of_kv };
                let key = UnknownKey { map: map(&options)? };
                with_results(&options, key.clone(), key)?
            }
            "multi-register" => erase(UnknownRows::Registers(MultiRegister::default())),
            "list-append" => erase(UnknownRows::Lists(ListAppend)),
            "list" => erase(UnknownRows::List(List::default(), older.elements)),
            "fifo-queue" => erase(WithOlder { model: FifoQueue, discipline: Discipline::OldestFirst, older }),
            "stack" => erase(WithOlder { model: Stack, discipline: Discipline::NewestFirst, older }),
            "unordered-queue" => erase(WithOlder { model: UnorderedQueue, discipline: Discipline::Any, older }),
            "priority-queue" => erase(WithOlder { model: PriorityQueue, discipline: Discipline::Any, older }),
            _ => (self.build)(&options)?,
        };

        let is_exact = match self.id {
            // Each of their operations determines the state, so `after` forgets nothing.
            "mutex" | "owner-mutex" | "reentrant-mutex" | "fenced-lock" | "consensus" => true,
            "semaphore" => options.int("permits", 1)? <= MOST_PERMITS,
            // The priorities of older elements are not compared.
            "priority-queue" => false,
            _ => searched.has_unknown(),
        };
        Ok(FromUnknown { searched, plain: (self.build)(&options)?, is_exact })
    }
}

impl AnyModel for FromUnknown {
    fn prepare<'m>(
        &'m self,
        history: &History,
        indices: &[u32],
        stop: &Stop,
    ) -> Result<(Vec<u32>, Transitions<'m>), Refused> {
        self.searched.prepare_unknown(history, indices, stop)
    }

    fn execute(&self, history: &History, order: &[u32], _is_exhaustive: bool, stop: &Stop) -> Replayed {
        let replayed = self.replay(history, order, stop).unwrap_or_else(|(index, _)| Replayed::Refused(index));
        stop.raised().map_or(replayed, Replayed::Undecided)
    }

    fn footprint(&self, history: &History, index: u32) -> Result<Option<Vec<Access>>, Unsupported> {
        self.plain.footprint(history, index)
    }

    fn footprints(&self, history: &History, indices: &[u32]) -> Result<Vec<Option<Vec<Access>>>, Refused> {
        self.plain.footprints(history, indices)
    }

    fn only_reads(&self, history: &History, index: u32) -> Result<bool, Unsupported> {
        self.plain.only_reads(history, index)
    }

    fn moved(&self, history: &History, index: u32) -> Option<(Value, bool)> {
        self.plain.moved(history, index)
    }

    fn is_read(&self, call: &Call<'_>) -> Result<bool, Unsupported> {
        self.plain.is_read(call)
    }

    fn blank(&self) -> Value {
        self.plain.blank()
    }

    /// The fast methods need a concrete start, so they must not recognize the model.
    fn as_any(&self) -> &dyn Any {
        self
    }
}
