//! The transactions of a history in compact form: which transaction wrote and read each version of each key.
//!
//! A *version* is the state of a key after one write. In a `list-append` history (`append` and reads of whole lists) a
//! version is identified by its last element, in an `rw-register` history (`w` and reads of single values) by its
//! value. Each value should therefore be written only once per key. Reads of a value that was written twice are ignored,
//! so the verdict may then be "violated", but not "holds" ([`Transactions::unsure`]). For registers, [`super::twins`] lets the
//! search choose the writes, a [`Guess`] can prove a weaker level, and [`super::repeated`] decides small histories.
//!
//! - A **failed** transaction did not happen; a transaction that read from it read aborted data.
//! - An **indeterminate** transaction happened if a committed transaction read from it. Otherwise it is ignored:
//!   without readers, it cannot cause an anomaly. Its own reads are unknown.
//! - The **initial version** precedes all writes. For a list it is empty, or has the elements that no transaction
//!   appended. For a register it is the value given by the history or the caller, or else the first value that was read
//!   but never written. Such an assumption can lead to a violation, but never to "holds".
//! - A read after the transaction's own writes of a key must return them. Only read uncommitted allows other results,
//!   and so has rules of its own: [`super::dirty_writes`].

use super::findings::Finding;
use crate::history::{History, OPEN, Value};
use crate::order::PackedLists;
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::OnceLock;

/// Marks the absence of a transaction or version.
pub(super) const NONE: u32 = u32::MAX;

/// Whether a transaction happened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fate {
    Committed,
    /// Unknown, and no transaction read from it: treated as if it did not happen.
    Unknown,
    Aborted,
}

/// Which write a read saw if several transactions wrote the same value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Guess {
    /// The last one that was called before the reader returned.
    Latest,
    /// The last one that had returned when the reader was called.
    Settled,
}

impl Guess {
    pub(super) const ALL: [Self; 2] = [Self::Latest, Self::Settled];
}

/// The state of a key after one write.
#[derive(Clone, Copy, Debug)]
pub(super) struct Version {
    pub(super) key: u32,
    /// The transaction that wrote it, or [`NONE`] for the initial version and for values that were never written.
    pub(super) writer: u32,
    /// Whether the writer wrote the key again later.
    pub(super) intermediate: bool,
    /// Whether two transactions that may have committed wrote this value.
    pub(super) ambiguous: bool,
    /// The number of what was written or appended.
    pub(super) value: u32,
}

impl Version {
    pub(super) fn of(key: u32, writer: u32, value: u32) -> Self {
        Self { key, writer, intermediate: false, ambiguous: false, value }
    }
}

/// A read of a version of another transaction. It repeats what the version says, because versions are scattered in memory.
#[derive(Clone, Copy, Debug)]
pub(super) struct Read {
    pub(super) version: u32,
    pub(super) key: u32,
    /// It committed; [`NONE`] for the initial version.
    pub(super) writer: u32,
}

/// An object that transactions read and write.
#[derive(Clone, Copy, Debug)]
pub(super) struct Key<'h> {
    pub(super) name: &'h Value,
    /// Whether it is a list that transactions append to. Otherwise it is a register, or it is never written.
    pub(super) list: bool,
    pub(super) is_written: bool,
    /// The version before all writes.
    pub(super) initial: u32,
    /// Whether the initial version is known, from a read or from the caller.
    pub(super) is_known: bool,
}

/// When a transaction ran, and in which session.
#[derive(Clone, Copy, Debug)]
pub(super) struct Span {
    pub(super) call: i64,
    /// [`OPEN`](crate::history::OPEN) if it never returned.
    pub(super) ret: i64,
    pub(super) session: u32,
    /// The index of its operation.
    pub(super) operation: u32,
    /// Whether its outcome is known.
    pub(super) is_sure: bool,
}

/// Consecutive writes of a key, with no other write between them.
#[derive(Clone, Copy, Debug)]
pub(super) struct Chain {
    pub(super) key: u32,
    /// The writers of the first and the last version.
    pub(super) first: u32,
    pub(super) last: u32,
    /// The first version, and the last one.
    pub(super) start: u32,
    pub(super) version: u32,
    /// Whether the first writer replaced the last version of the trunk, so that no other chain comes before.
    pub(super) leads: bool,
}

/// What is known about the order of versions.
#[derive(Clone, Debug, Default)]
pub(super) struct Order {
    /// By version: the next one, or [`NONE`] if it is unknown or the chain ends.
    pub(super) next: Vec<u32>,
    /// By key: the last version of the trunk.
    pub(super) trunk: Vec<u32>,
    /// By key: the first version of each chain.
    pub(super) chains: PackedLists<u32>,
    /// Transactions that replaced a version after another one had done so.
    pub(super) lost: Vec<Finding>,
}

/// The transactions of a history or of a part of it.
#[derive(Clone, Debug)]
pub(super) struct Transactions<'h> {
    pub(super) history: &'h History,
    /// The initial value of registers if the history does not show it.
    pub(super) start: &'h Value,
    /// By transaction.
    pub(super) spans: Vec<Span>,
    pub(super) fates: Vec<Fate>,
    /// By transaction: the versions of other transactions that it read, in program order. A version may be repeated if
    /// other versions were read in between.
    pub(super) reads: PackedLists<Read>,
    /// By transaction: see [`Transactions::writes`].
    pub(super) written: Vec<(u32, u32)>,
    /// By transaction: the versions that it read and then replaced.
    pub(super) updates: PackedLists<u32>,
    pub(super) versions: Vec<Version>,
    pub(super) keys: Vec<Key<'h>>,
    /// By key: the versions in the order that reads of the list show, and the transaction that read the longest list.
    pub(super) trunks: PackedLists<u32>,
    pub(super) shown: Vec<u32>,
    /// See [`Transactions::order`].
    pub(super) order: OnceLock<Order>,
    /// Assumed orders of two chains, to find out what follows from them.
    pub(super) assumed: Vec<(Chain, Chain)>,
    /// See [`Transactions::commit_order`].
    pub(super) commit_order: OnceLock<Vec<(Chain, Chain)>>,
    /// Anomalies that do not depend on the order of transactions.
    pub(super) findings: Vec<Finding>,
    /// Why no level can be proven to hold, even if no anomaly was found.
    pub(super) unsure: Option<String>,
    /// The key and value of a read that only an unstated initial value explains.
    pub(super) assumed_initial: Option<(u32, u32)>,
    /// Whether a register's value was read that several transactions wrote.
    pub(super) is_ambiguous: bool,
    /// The readers and versions of such reads, which are missing from `reads`.
    pub(super) ambiguous_reads: Vec<(u32, u32)>,
    /// By such a version: all that have its value. Empty except in [`Transactions::with_twins`].
    pub(super) twins: BTreeMap<u32, Vec<u32>>,
    /// Whether transactions and reads of the history were left out.
    pub(super) is_part: bool,
}

impl<'h> Transactions<'h> {
    /// None.
    pub(super) fn empty(history: &'h History) -> Self {
        Self {
            history,
            start: &Value::Nil,
            spans: Vec::new(),
            fates: Vec::new(),
            reads: PackedLists::default(),
            written: Vec::new(),
            updates: PackedLists::default(),
            versions: Vec::new(),
            keys: Vec::new(),
            trunks: PackedLists::default(),
            shown: Vec::new(),
            order: OnceLock::new(),
            assumed: Vec::new(),
            commit_order: OnceLock::new(),
            findings: Vec::new(),
            unsure: None,
            assumed_initial: None,
            is_ambiguous: false,
            ambiguous_reads: Vec::new(),
            twins: BTreeMap::new(),
            is_part: false,
        }
    }

    /// Whether a transaction committed.
    pub(super) fn is_committed(&self, transaction: u32) -> bool {
        self.fates[transaction as usize] == Fate::Committed
    }

    pub(super) fn span(&self, transaction: u32) -> &Span {
        &self.spans[transaction as usize]
    }

    /// Whether a transaction returned before another one was called. Within one session, equal times count too.
    pub(super) fn is_before(&self, first: u32, second: u32) -> bool {
        let (a, b) = (self.span(first), self.span(second));
        if a.session != b.session {
            return a.ret < b.call;
        }
        a.ret != OPEN && a.ret - self.history.slack(a.session) <= b.call && (a.call, first) < (b.call, second)
    }

    /// The version that a transaction probably read, among some with the same value; never its own.
    pub(super) fn guessed(
        &self,
        guess: Guess,
        reader: u32,
        versions: impl Iterator<Item = u32> + Clone,
    ) -> Option<u32> {
        let span = self.span(reader);
        let call = |&version: &u32| match self.version(version).writer {
            NONE => Some(i64::MIN),
            writer => {
                let other = self.span(writer);
                let is_likely = match guess {
                    Guess::Settled => other.ret < span.call,
                    Guess::Latest => other.call <= span.ret,
                };
                is_likely.then_some(other.call)
            }
        };
        let mut others = versions.filter(|&version| self.version(version).writer != reader);
        others.clone().filter(|version| call(version).is_some()).max_by_key(call).or_else(|| others.next())
    }

    /// The versions that a transaction wrote, in program order.
    #[inline]
    pub(super) fn writes(&self, transaction: u32) -> Range<u32> {
        let (start, end) = self.written[transaction as usize];
        start..end
    }

    #[inline]
    pub(super) fn version(&self, version: u32) -> &Version {
        &self.versions[version as usize]
    }

    /// The value with a number.
    pub(super) fn value(&self, value: u32) -> Value {
        if value as usize == self.history.steps().values.len() {
            return self.start.clone();
        }
        self.history.steps().value(value)
    }

    /// The transaction that wrote a version, if it committed.
    pub(super) fn writer(&self, version: u32) -> Option<u32> {
        let writer = self.version(version).writer;
        (writer != NONE && self.is_committed(writer)).then_some(writer)
    }

    /// How many transactions there are.
    pub(super) fn len(&self) -> usize {
        self.fates.len()
    }
}
