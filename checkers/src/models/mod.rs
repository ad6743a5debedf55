//! Models: how an object behaves when one client uses it at a time.
//!
//! A [`Model`] is a sequential rule: in a given state, an operation with its recorded output is either possible (and
//! leads to one or more next states) or not. The checkers handle concurrency, crashes and partitions, so a model stays
//! short. A model also defines which of its operations are *pure* (never change the state); engines apply those as
//! early as possible.
//!
//! [`all`] is the registry. To add a model, add a file, a `mod` line and a line in the list.

mod append_log;
mod bank;
mod cas_register;
mod consensus;
mod counter;
mod echo;
mod entry;
mod erased;
pub(crate) mod etcd;
mod fenced_lock;
mod fifo_queue;
mod first_observations;
mod kafka;
mod key_range;
mod keyed;
mod kv;
mod lease;
mod list;
mod list_append;
mod map;
mod multi_register;
mod mutex;
pub(crate) mod prefixes;
mod priority_queue;
pub(crate) mod redis;
mod register;
mod results;
mod semaphore;
mod set;
mod several_keys;
mod stack;
mod start;
pub(crate) mod store;
mod unique_ids;
mod unknown;
mod unordered_queue;
mod values;
mod versioned;
mod word_count;

#[doc(hidden)]
pub use crate::specification::Finding;
pub use crate::specification::{Access, Call, Model, Transitions, Unsupported};
pub use append_log::AppendLog;
pub use bank::Bank;
pub(crate) use bank::{Op as BankOp, balances as account_balances};
pub use cas_register::CasRegister;
pub(crate) use cas_register::Op as RegisterOp;
pub use consensus::Consensus;
pub use counter::Counter;
pub(crate) use counter::{Op as CounterOp, returned_sum};
pub use entry::{BadOption, Example, FunctionDoc, ModelEntry, OptionDoc, Options};
pub use erased::AnyModel;
use erased::erase;
#[doc(hidden)]
pub use etcd::Etcd;
pub use fenced_lock::FencedLock;
pub use fifo_queue::FifoQueue;
pub(crate) use first_observations::{FirstObservations, Start};
pub(crate) use kafka::{Kafka, LogStep, log_key, log_steps};
pub(crate) use keyed::{KeyModels, WarmKv};
pub use kv::Kv;
pub(crate) use kv::Op as KvOp;
#[doc(hidden)]
pub use lease::Lease;
pub(crate) use list::{List, elements as list_elements};
pub use list_append::ListAppend;
#[doc(hidden)]
pub use map::ConcurrentMap;
pub(crate) use map::{flagged, truth, was_there};
pub use multi_register::MultiRegister;
pub use mutex::{Mutex, MutexKind};
pub use priority_queue::PriorityQueue;
pub use register::Register;
pub(crate) use results::{DELETES, REFUSED, RESULTS, is_stated, may_refuse, states_refusals};
pub use semaphore::Semaphore;
pub(crate) use set::Op as SetOp;
pub use set::Set;
pub use stack::Stack;
pub use start::Guess;
pub use unique_ids::UniqueIds;
#[doc(hidden)]
pub use unknown::inserts_element;
pub(crate) use unknown::{FromUnknown, OlderElements};
pub(crate) use unordered_queue::UnorderedQueue;
#[doc(hidden)]
pub use versioned::VersionedKv;
pub(crate) use versioned::{ChangedVersions, VersionSurvey, wrapped_value};
pub use word_count::WordCount;

/// The registry of all models.
pub fn all() -> &'static [&'static ModelEntry] {
    static ALL: &[&ModelEntry] = &[
        &register::ENTRY,
        &cas_register::ENTRY,
        &consensus::ENTRY,
        &multi_register::ENTRY,
        &list_append::ENTRY,
        &kv::ENTRY,
        &versioned::ENTRY,
        &map::ENTRY,
        &counter::ENTRY,
        &counter::PN_ENTRY,
        &set::ENTRY,
        &set::G_ENTRY,
        &set::BROADCAST_ENTRY,
        &fifo_queue::ENTRY,
        &unordered_queue::ENTRY,
        &stack::ENTRY,
        &priority_queue::ENTRY,
        &mutex::ENTRY,
        &mutex::OWNER_ENTRY,
        &mutex::REENTRANT_ENTRY,
        &fenced_lock::ENTRY,
        &semaphore::ENTRY,
        &lease::ENTRY,
        &unique_ids::ENTRY,
        &append_log::ENTRY,
        &list::ENTRY,
        &kafka::ENTRY,
        &etcd::ENTRY,
        &bank::ENTRY,
        &word_count::ENTRY,
        &echo::ENTRY,
    ];
    ALL
}

/// Jepsen's name for `total-queue`. Others take it for a FIFO queue, so a query does not accept it.
#[doc(hidden)]
pub const JEPSEN_QUEUE: &str = "queue";

/// The names that Elle, elle-cli, Knossos and Maelstrom have for models.
const SYNONYMS: [(&str, &str); 10] = [
    ("rw-register", "multi-register"),
    ("txn-rw-register", "multi-register"),
    ("long-fork", "multi-register"),
    ("txn-list-append", "list-append"),
    ("lin-kv", "cas-register"),
    ("g-counter", "counter"),
    ("set-full", "set"),
    (JEPSEN_QUEUE, "unordered-queue"),
    ("total-queue", "unordered-queue"),
    ("lock", "mutex"),
];

/// The model with this id, or with this name in another tool.
pub fn find(id: &str) -> Option<&'static ModelEntry> {
    let id = SYNONYMS.iter().find(|(synonym, _)| *synonym == id).map_or(id, |(_, id)| id);
    all().iter().copied().find(|entry| entry.id == id)
}
