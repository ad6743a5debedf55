//! The transactions of a history in compact form: which transaction wrote and read each version of each key.
//!
//! A *version* is the state of a key after one write. In a `list-append` history (`append` and reads of whole lists) a
//! version is identified by its last element, in an `rw-register` history (`w` and reads of single values) by its
//! value. Each value should therefore be written only once per key. Reads of a value that was written twice are ignored,
//! so the verdict may then be "violated", but not "holds" ([`Transactions::unsure`]). For registers, a [`Guess`] of the
//! right write can still prove that a level holds.
//!
//! - A **failed** transaction did not happen; a transaction that read from it read aborted data.
//! - An **indeterminate** transaction happened if a committed transaction read from it. Otherwise it is ignored:
//!   without readers, it cannot cause an anomaly. Its own reads are unknown.
//! - The **initial version** precedes all writes. For a list it is empty, or has the elements that no transaction
//!   appended. For a register it is the value given by the history or the caller, or else the first value that was read
//!   but never written. Such an assumption can lead to a violation, but never to "holds".
//! - A read after the transaction's own writes of a key must return them, and says nothing about other transactions.

use super::chains::Chain;
use super::findings::{Finding, Oddity};
use super::version_ids::VersionIds;
use super::versions::{self, Order};
use crate::history::{Action, History, LIST, NIL, OPEN, Operation, Status, Step, Steps, Value};
use crate::intern::HASHER;
use crate::models::Unsupported;
use crate::order::Rows;
use foldhash::fast::FixedState;
use hashbrown::HashMap;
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
    fn of(key: u32, writer: u32, value: u32) -> Self {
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

/// The transactions of a history or of a part of it.
#[derive(Clone, Debug)]
pub(super) struct Transactions<'h> {
    pub(super) history: &'h History,
    /// The initial value of registers if the history does not show it.
    start: &'h Value,
    /// By transaction.
    pub(super) spans: Vec<Span>,
    pub(super) fates: Vec<Fate>,
    /// By transaction: the versions of other transactions that it read, in program order. A version may be repeated if
    /// other versions were read in between.
    pub(super) reads: Rows<Read>,
    /// By transaction: see [`Transactions::writes`].
    pub(super) written: Vec<(u32, u32)>,
    /// By transaction: the versions that it read and then replaced.
    pub(super) updates: Rows<u32>,
    /// Versions of registers that their own writer found replaced, each with the version that it read instead.
    pub(super) overwritten: Vec<(u32, u32)>,
    pub(super) versions: Vec<Version>,
    pub(super) keys: Vec<Key<'h>>,
    /// By key: the versions in the order that reads of the list show, and the transaction that read the longest list.
    pub(super) trunks: Rows<u32>,
    pub(super) shown: Vec<u32>,
    /// See [`Transactions::order`].
    order: OnceLock<Order>,
    /// Assumed orders of two chains, to find out what follows from them.
    pub(super) assumed: Vec<(Chain, Chain)>,
    /// Anomalies that do not depend on the order of transactions.
    pub(super) findings: Vec<Finding>,
    /// Why no level can be proven to hold, even if no anomaly was found.
    pub(super) unsure: Option<String>,
    /// Whether a register's value was read that several transactions wrote.
    pub(super) is_ambiguous: bool,
}

/// Why reads of a value do not show whose write they returned.
fn ambiguity(key: &Value, value: &Value) -> String {
    format!("{value} was written to {key} more than once, which makes its reads ambiguous")
}

impl<'h> Transactions<'h> {
    /// Reads the transactions of a history; `initial` is the initial value of registers, if known. Without a `guess`, reads
    /// of values that were written more than once are ignored.
    ///
    /// # Errors
    /// [`Unsupported`], for an operation that is not a transaction of reads, writes and appends.
    pub(super) fn new(
        history: &'h History,
        initial: Option<&'h Value>,
        guess: Option<Guess>,
    ) -> Result<Self, Unsupported> {
        let mut reading = Reading::new(history, initial.or(history.initial()), guess)?;
        for transaction in 0..reading.made.len() as u32 {
            reading.writes_of(transaction);
        }
        let reads = reading.steps.len() + reading.made.keys.len() - reading.made.versions.len();
        reading.made.reads = Rows::with_capacity(reading.made.len(), reads);
        for transaction in 0..reading.made.len() as u32 {
            if reading.made.is_committed(transaction) && reading.made.span(transaction).is_sure {
                reading.reads_of(transaction)?;
            }
            reading.made.reads.close();
            reading.made.updates.close();
        }
        versions::read_lists(&mut reading);
        Ok(reading.made)
    }

    /// None.
    pub(super) fn empty(history: &'h History) -> Self {
        Self {
            history,
            start: &Value::Nil,
            spans: Vec::new(),
            fates: Vec::new(),
            reads: Rows::default(),
            written: Vec::new(),
            updates: Rows::default(),
            overwritten: Vec::new(),
            versions: Vec::new(),
            keys: Vec::new(),
            trunks: Rows::default(),
            shown: Vec::new(),
            order: OnceLock::new(),
            assumed: Vec::new(),
            findings: Vec::new(),
            unsure: None,
            is_ambiguous: false,
        }
    }

    /// What is known of the order of the versions of each key. Weak levels need it only for lists.
    pub(super) fn order(&self) -> &Order {
        self.order.get_or_init(|| versions::order(self))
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

/// A read of a list, without the elements that the reader itself had appended.
#[derive(Clone, Copy, Debug)]
pub(super) struct ListRead<'h> {
    pub(super) reader: u32,
    pub(super) key: u32,
    /// The numbers of its elements.
    pub(super) items: &'h [u32],
}

/// The transactions that last wrote and read a key in the order of reading, and the versions.
#[derive(Clone, Copy, Debug)]
struct Last {
    writer: u32,
    written: u32,
    reader: u32,
    read: u32,
}

/// Builds [`Transactions`]: first all writes, then all reads, then the order of versions.
pub(super) struct Reading<'h> {
    pub(super) made: Transactions<'h>,
    steps: &'h Steps,
    /// The number of the initial value of registers.
    start: u32,
    ids: VersionIds,
    pub(super) lists: Vec<ListRead<'h>>,
    /// By version of a list: what its writer appended just before it. Those at the end may be missing.
    before: Vec<u32>,
    /// By key.
    last: Vec<Last>,
    guess: Option<Guess>,
    /// By the first version with a value: the others, if there is a guess.
    twins: HashMap<u32, Vec<u32>, FixedState>,
}

impl<'h> Reading<'h> {
    fn new(history: &'h History, initial: Option<&'h Value>, guess: Option<Guess>) -> Result<Self, Unsupported> {
        let steps = history.steps();
        super::well_formed::check(history, steps)?;
        let mut made = Transactions::empty(history);
        made.start = initial.unwrap_or(&Value::Nil);
        // The next number after all others if no step has this value.
        let start =
            if made.start.is_nil() { Some(0) } else { steps.values.iter().position(|value| value == made.start) };
        let start = start.unwrap_or(steps.values.len()) as u32;
        // Memory that is not used costs nothing, but moving versions does.
        made.versions.reserve(steps.keys.len() + steps.len());
        for (id, key) in (0..).zip(&steps.keys) {
            let list = key.has(Action::Append);
            made.versions.push(Version::of(id, NONE, if list { NIL } else { start }));
            let is_written = list || key.has(Action::Write);
            made.keys.push(Key { name: &key.name, list, is_written, initial: id, is_known: initial.is_some() });
        }
        let count = history.len() + history.failed();
        (made.spans, made.fates) = (Vec::with_capacity(count), Vec::with_capacity(count));
        for (index, operation) in (0..).zip(history.operations().iter().chain(history.failures())) {
            let &Operation { call, ret, process, status, .. } = operation;
            let is_sure = status != Status::Info;
            made.spans.push(Span { call, ret, session: process, operation: index, is_sure });
            made.fates.push(match status {
                Status::Ok => Fate::Committed,
                Status::Info => Fate::Unknown,
                Status::Fail => Fate::Aborted,
            });
        }
        made.written.reserve(count);
        let nobody = Last { writer: NONE, written: NONE, reader: NONE, read: NONE };
        Ok(Self {
            last: vec![nobody; steps.keys.len()],
            made,
            steps,
            start,
            ids: VersionIds::new(steps.values.len() + 1),
            lists: Vec::new(),
            before: Vec::new(),
            guess,
            twins: HashMap::with_hasher(HASHER),
        })
    }

    fn steps_of(&self, transaction: u32) -> &'h [Step] {
        self.steps.of(transaction as usize).unwrap_or_default()
    }

    /// Numbers the versions that a transaction wrote.
    fn writes_of(&mut self, transaction: u32) {
        let start = self.made.versions.len() as u32;
        for step in self.steps_of(transaction).iter().filter(|step| step.action != Action::Read) {
            let version = self.made.versions.len() as u32;
            self.write(transaction, step, version);
            let last = &mut self.last[step.key as usize];
            if last.writer == transaction {
                self.made.versions[last.written as usize].intermediate = true;
                if step.action == Action::Append {
                    self.before.resize(version as usize, NONE);
                    self.before.push(last.written);
                }
            }
            (last.writer, last.written) = (transaction, version);
        }
        self.made.written.push((start, self.made.versions.len() as u32));
    }

    /// Adds a version, and finds others with the same value.
    fn write(&mut self, transaction: u32, step: &Step, fresh: u32) {
        let (made, Step { key, value, action }) = (&mut self.made, *step);
        let list = action == Action::Append;
        let mut version = Version::of(key, transaction, value);
        // A write of the initial value makes reads of it ambiguous.
        let mut initial = made.keys[key as usize].initial;
        let is_initial = value == self.start && !list;
        let known = if is_initial { &mut initial } else { self.ids.of(&made.versions, key, value, fresh) };
        if *known != fresh {
            let first = &mut made.versions[*known as usize];
            // A read of an aborted version is wrong anyway, so the value stands for the other one.
            let is_aborted = |writer: u32| writer != NONE && made.fates[writer as usize] == Fate::Aborted;
            if is_aborted(first.writer) || first.writer == transaction && !list {
                *known = fresh;
            } else if !is_aborted(transaction) && self.guess.is_some() && !list {
                self.twins.entry(*known).or_default().push(fresh);
            } else if !is_aborted(transaction) {
                (first.ambiguous, version.ambiguous) = (true, true);
                if list {
                    made.unsure
                        .get_or_insert_with(|| ambiguity(made.keys[key as usize].name, &self.steps.value(value)));
                }
            }
        }
        made.versions.push(version);
    }

    /// What the writer of a version appended to the same list just before it, or [`NONE`].
    pub(super) fn appended_before(&self, version: u32) -> u32 {
        self.before.get(version as usize).copied().unwrap_or(NONE)
    }

    /// Finds what a committed transaction read, and checks it against its own writes.
    fn reads_of(&mut self, transaction: u32) -> Result<(), Unsupported> {
        // The numbers of transactions and their complements never overlap.
        let writer = !transaction;
        let mut writes = self.made.writes(transaction);
        for step in self.steps_of(transaction) {
            let last = &mut self.last[step.key as usize];
            if step.action != Action::Read {
                if last.writer != writer && last.reader == transaction {
                    self.made.updates.push(last.read);
                }
                (last.writer, last.written) = (writer, writes.next().unwrap_or(NONE));
                continue;
            }
            let own = if last.writer == writer { last.written } else { NONE };
            let version = match self.made.keys[step.key as usize].list {
                true => self.list(transaction, step, own)?,
                false => self.register(transaction, step, own),
            };
            if let Some(version) = version {
                self.read(transaction, step.key, version);
            }
        }
        Ok(())
    }

    /// The version with this value, if it was written.
    #[inline]
    fn find(&mut self, key: u32, value: u32) -> Option<u32> {
        let Key { list, initial, .. } = self.made.keys[key as usize];
        let version = match value == self.start && !list {
            true => initial,
            false => self.ids.find(&self.made.versions, key, value)?,
        };
        if self.made.version(version).ambiguous {
            self.doubt(key, value);
        }
        Some(version)
    }

    /// Records that a value was read that has several writes.
    #[cold]
    fn doubt(&mut self, key: u32, value: u32) {
        let key = &self.made.keys[key as usize];
        self.made.is_ambiguous |= !key.list;
        self.made.unsure.get_or_insert_with(|| ambiguity(key.name, &self.steps.value(value)));
    }

    /// The version that has this value as its last element, although no transaction appended it.
    pub(super) fn element(&mut self, key: u32, value: u32) -> u32 {
        self.find(key, value).unwrap_or_else(|| {
            self.assume_initial(key, value);
            let fresh = self.made.versions.len() as u32;
            self.ids.of(&self.made.versions, key, value, fresh);
            self.made.versions.push(Version::of(key, NONE, value));
            fresh
        })
    }

    /// The version that a read of a register returned, unless it was the reader's own.
    fn register(&mut self, reader: u32, step: &Step, own: u32) -> Option<u32> {
        let Step { key, value, .. } = *step;
        if own != NONE {
            if self.made.version(own).value != value {
                self.note(Oddity::Internal { key, value, own }, reader);
                let read = self.ids.find(&self.made.versions, key, value);
                let read = read.filter(|&read| !self.made.version(read).ambiguous && !self.twins.contains_key(&read));
                self.made.overwritten.extend(read.map(|read| (own, read)));
            }
            return None;
        }
        let Key { initial, is_known, is_written, .. } = self.made.keys[key as usize];
        let version = self.find(key, value).map(|version| self.guessed(reader, version));
        if let Some(version) = version.filter(|&version| version != initial) {
            return Some(version);
        }
        if !is_written && self.steps.values[value as usize].as_list().is_some_and(<[Value]>::is_empty) {
            return None; // a list that nobody appended to
        }
        if is_known && self.made.version(initial).value != value {
            self.note(Oddity::Unwritten { key, value }, reader);
            return None;
        }
        if !is_known && value != NIL {
            self.assume_initial(key, value);
        }
        self.made.versions[initial as usize].value = value;
        self.made.keys[key as usize].is_known = true;
        Some(initial)
    }

    /// The version that a transaction probably read, among all with the same value.
    fn guessed(&self, reader: u32, version: u32) -> u32 {
        let Some(twins) = self.twins.get(&version) else { return version };
        let span = self.made.span(reader);
        let call = |&&version: &&u32| match self.made.version(version).writer {
            NONE => Some(i64::MIN),
            writer if writer == reader => None,
            writer => {
                let other = self.made.span(writer);
                let is_likely = match self.guess {
                    Some(Guess::Settled) => other.ret < span.call,
                    _ => other.call <= span.ret,
                };
                is_likely.then_some(other.call)
            }
        };
        let all = || std::iter::once(&version).chain(twins);
        let likely = all().filter(|version| call(version).is_some()).max_by_key(call);
        // Whichever comes first in the file must not matter: it was not the reader's own.
        let other = || all().find(|&&version| self.made.version(version).writer != reader);
        likely.or_else(other).copied().unwrap_or(version)
    }

    /// A value that no transaction wrote may be the initial one or corrupt: without a violation, the verdict is unknown.
    fn assume_initial(&mut self, key: u32, value: u32) {
        let why = || {
            let (name, value) = (self.made.keys[key as usize].name, self.steps.value(value));
            format!(
                "{value} was read from {name}, but no transaction wrote it, and the history states no initial value"
            )
        };
        self.made.unsure.get_or_insert_with(why);
    }

    /// The version before the reader's own appends.
    fn list(&mut self, reader: u32, step: &Step, mut own: u32) -> Result<Option<u32>, Unsupported> {
        let Step { key, value, .. } = *step;
        let mut items = match value {
            NIL => &[],
            list if list & LIST != 0 => self.steps.lists.get(list & !LIST),
            value => {
                let (name, value) = (self.made.keys[key as usize].name, self.steps.value(value));
                return Err(Unsupported(format!("expected a list as the value of {name}, found {value}")));
            }
        };
        while own != NONE {
            match items.split_last() {
                Some((&last, rest)) if last == self.made.version(own).value => items = rest,
                _ => {
                    self.note(Oddity::Internal { key, value, own }, reader);
                    return Ok(None);
                }
            }
            own = self.appended_before(own);
        }
        self.lists.push(ListRead { reader, key, items });
        Ok(Some(match items.last() {
            Some(&last) => self.element(key, last),
            None => self.made.keys[key as usize].initial,
        }))
    }

    /// Records that a transaction read a version of another one.
    fn read(&mut self, reader: u32, key: u32, version: u32) {
        let Version { writer, intermediate, ambiguous, .. } = *self.made.version(version);
        let last = &mut self.last[key as usize];
        if ambiguous {
            // A write that follows replaces this version, not one that was read before.
            last.reader = NONE;
            return;
        }
        if writer == reader {
            return self.note(Oddity::Future { version }, reader);
        }
        let before = std::mem::replace(&mut last.read, version);
        let is_again = std::mem::replace(&mut last.reader, reader) == reader;
        if is_again && self.made.reads.open().last().is_some_and(|last| last.version == version) {
            return;
        }
        if is_again && before != version {
            self.note(Oddity::Unrepeatable { first: before, second: version }, reader);
        }
        if writer != NONE {
            match &mut self.made.fates[writer as usize] {
                Fate::Aborted => return self.note(Oddity::Aborted { version }, reader),
                fate => *fate = Fate::Committed,
            }
            if intermediate {
                self.note(Oddity::Intermediate { version }, reader);
            }
        }
        self.made.reads.push(Read { version, key, writer });
    }

    pub(super) fn note(&mut self, oddity: Oddity, transaction: u32) {
        self.made.findings.push(Finding { transaction, oddity });
    }
}
