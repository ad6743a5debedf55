//! Reads the [`Transactions`] of a history, and notes the anomalies that single reads show.

mod starts;

use super::findings::{Finding, Oddity};
use super::transactions::{Fate, Guess, Key, NONE, Read, Span, Transactions, Version};
use super::version_ids::VersionIds;
use crate::history::{Action, History, LIST, NIL, Operation, Status, Step, Steps, Value};
use crate::intern::HASHER;
use crate::models::Unsupported;
use crate::order::PackedLists;
use foldhash::fast::FixedState;
use hashbrown::HashMap;
use std::cmp::Ordering;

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
        if history.begins_late() {
            reading.find_starts();
        }

        for transaction in 0..reading.made.len() as u32 {
            reading.writes_of(transaction);
        }
        let reads = reading.steps.len() + reading.made.keys.len() - reading.made.versions.len();
        reading.made.reads = PackedLists::with_capacity(reading.made.len(), reads);
        for transaction in 0..reading.made.len() as u32 {
            if reading.made.is_committed(transaction) && reading.made.span(transaction).is_sure {
                reading.reads_of(transaction)?;
            }
            reading.made.reads.close();
            reading.made.updates.close();
        }
        // These come last, so that the other reads decide what the initial value is.
        for (reader, step) in std::mem::take(&mut reading.internal) {
            reading.register(reader, &step);
        }
        read_lists(&mut reading);
        Ok(reading.made)
    }
}

/// Why reads of a value do not show whose write they returned.
pub(super) fn ambiguity(key: &Value, value: &Value) -> String {
    format!("{value} was written to {key} more than once, which makes its reads ambiguous")
}

/// Why a read of a value is neither right nor wrong.
pub(super) fn unwritten(key: &Value, value: &Value) -> String {
    format!("{value} was read from {key}, but no transaction wrote it, and the history states no initial value")
}

/// A read of a list, without the elements that the reader itself had appended.
#[derive(Clone, Copy, Debug)]
struct ListRead<'h> {
    reader: u32,
    key: u32,
    /// The numbers of its elements.
    items: &'h [u32],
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
struct Reading<'h> {
    made: Transactions<'h>,
    steps: &'h Steps,
    /// By key: the number of the value that stands for the initial version of a register.
    starts: Vec<u32>,
    /// By key: whether a later write repeats its start, so that only the times say that it is one.
    repeats_start: Vec<bool>,
    ids: VersionIds,
    lists: Vec<ListRead<'h>>,
    /// Reads of registers that did not return the reader's own write, with their readers.
    internal: Vec<(u32, Step)>,
    /// By version of a list: what its writer appended just before it. Those at the end may be missing.
    before: Vec<u32>,
    /// By key.
    last: Vec<Last>,
    guess: Option<Guess>,
    /// By the first version with a value: the others, if there is a guess.
    twins: HashMap<u32, Vec<u32>, FixedState>,
    /// By key and value: the aborted appends of an element that another transaction appended too.
    aborted_twins: HashMap<(u32, u32), Vec<u32>, FixedState>,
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
            made.versions.push(Version::of(id, NONE, if list { NIL } else { key.initial.unwrap_or(start) }));
            let is_written = list || key.has(Action::Write);
            made.keys.push(Key {
                name: &key.name,
                list,
                is_written,
                initial: id,
                is_known: initial.is_some() || key.initial.is_some(),
            });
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
            starts: steps.keys.iter().map(|key| key.initial.unwrap_or(start)).collect(),
            repeats_start: vec![false; steps.keys.len()],
            ids: VersionIds::new(steps.values.len() + 1),
            lists: Vec::new(),
            internal: Vec::new(),
            before: Vec::new(),
            guess,
            twins: HashMap::with_hasher(HASHER),
            aborted_twins: HashMap::with_hasher(HASHER),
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
        let is_initial = value == self.starts[key as usize] && !list;
        let known = if is_initial { &mut initial } else { self.ids.of(&made.versions, key, value, fresh) };
        if *known != fresh {
            let first = &mut made.versions[*known as usize];
            // A read of an aborted version is wrong anyway, so the value stands for the other one.
            let is_aborted = |writer: u32| writer != NONE && made.fates[writer as usize] == Fate::Aborted;
            let aborted =
                [(*known, first.writer), (fresh, transaction)].into_iter().find(|(_, by)| list && is_aborted(*by));
            if let Some((version, _)) = aborted {
                self.aborted_twins.entry((key, value)).or_default().push(version);
            }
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

    fn is_empty_list(&self, value: u32) -> bool {
        self.steps.values[value as usize].as_list().is_some_and(<[Value]>::is_empty)
    }

    /// What the writer of a version appended to the same list just before it, or [`NONE`].
    fn appended_before(&self, version: u32) -> u32 {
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
                false if own == NONE => self.register(transaction, step),
                false => {
                    if self.made.version(own).value != step.value {
                        self.note(Oddity::Internal { key: step.key, value: step.value, own }, transaction);
                        self.internal.push((transaction, *step));
                    }
                    None
                }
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
        let version = match value == self.starts[key as usize] && !list {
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
    fn element(&mut self, key: u32, value: u32) -> u32 {
        self.find(key, value).unwrap_or_else(|| {
            // In a running system, a list begins with old elements. `read_lists` doubts a read that lacks some.
            if !self.made.history.begins_late() {
                self.assume_initial(key, value);
            }
            let fresh = self.made.versions.len() as u32;
            self.ids.of(&self.made.versions, key, value, fresh);
            self.made.versions.push(Version::of(key, NONE, value));
            fresh
        })
    }

    /// The version that a read of a register returned.
    fn register(&mut self, reader: u32, step: &Step) -> Option<u32> {
        let Step { key, value, .. } = *step;
        let Key { initial, is_known, is_written, .. } = self.made.keys[key as usize];
        let version = self.find(key, value).map(|version| self.guessed(reader, version));
        if let Some(version) = version.filter(|&version| version != initial) {
            return Some(version);
        }
        if !is_written && self.is_empty_list(value) {
            return None; // a list that nobody appended to
        }
        if is_known && self.made.version(initial).value != value {
            // At a level without real time, this value may be the start instead.
            if self.repeats_start[key as usize] {
                self.assume_initial(key, value);
            } else {
                self.note(Oddity::Unwritten { key, value }, reader);
            }
            return None;
        }
        // In a running system, each row has a start of its own.
        if !is_known && value != NIL && !self.made.history.begins_late() {
            self.assume_initial(key, value);
        }
        self.made.versions[initial as usize].value = value;
        self.made.keys[key as usize].is_known = true;
        Some(initial)
    }

    /// The version that a transaction probably read, among all with the same value.
    fn guessed(&self, reader: u32, version: u32) -> u32 {
        let (Some(guess), Some(twins)) = (self.guess, self.twins.get(&version)) else { return version };
        self.made.guessed(guess, reader, std::iter::once(version).chain(twins.iter().copied())).unwrap_or(version)
    }

    /// A value that no transaction wrote may be the initial one or corrupt: without a violation, the verdict is unknown.
    fn assume_initial(&mut self, key: u32, value: u32) {
        let name = self.made.keys[key as usize].name;
        self.made.assumed_initial.get_or_insert((key, value));
        self.made.unsure.get_or_insert_with(|| unwritten(name, &self.steps.value(value)));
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
            if !self.made.keys[key as usize].list {
                self.made.ambiguous_reads.push((reader, version));
            }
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

    fn note(&mut self, oddity: Oddity, transaction: u32) {
        self.made.findings.push(Finding { transaction, oddity });
    }
}

/// Takes the order of elements from the longest read of each list, and compares the others with it.
fn read_lists(reading: &mut Reading<'_>) {
    let lists = std::mem::take(&mut reading.lists);
    let mut longest: Vec<Option<ListRead<'_>>> = vec![None; reading.made.keys.len()];
    let made = &reading.made;
    // If the longest ones contradict each other, their order in the file must not matter.
    let is_first = |read: &ListRead<'_>, known: &ListRead<'_>| {
        let [span, other] = [read, known].map(|read| made.span(read.reader));
        let process = |span: &Span| made.history.process(span.operation as usize);
        (span.call, process(span)) < (other.call, process(other)) && read.items != known.items
    };
    for read in &lists {
        let known = &mut longest[read.key as usize];
        let is_better = |known: &ListRead<'_>| match read.items.len().cmp(&known.items.len()) {
            Ordering::Equal => is_first(read, known),
            other => other == Ordering::Greater,
        };
        if known.as_ref().is_none_or(is_better) {
            *known = Some(*read);
        }
    }
    let mut is_placed = Vec::new();
    for read in &longest {
        if let Some(read) = read {
            read_trunk(reading, read, &mut is_placed);
        }
        reading.made.trunks.close();
    }
    let last_old = Vec::from_iter((0..longest.len() as u32).map(|key| {
        let is_old = |version: &u32| reading.made.version(*version).writer == NONE;
        let trunk = reading.made.trunks.get(key);
        trunk
            .iter()
            .rposition(is_old)
            .map(|at| (at, trunk[..at].iter().all(is_old), reading.made.version(trunk[at]).value))
    }));

    // No dependency says whether a reader may lag behind the start, or an append may precede it.
    for read in &lists {
        if let Some((at, is_prefix, value)) = last_old[read.key as usize]
            && (read.items.len() <= at || !is_prefix)
        {
            reading.assume_initial(read.key, value);
        }
    }

    reading.made.shown = longest.iter().map(|read| read.map_or(NONE, |read| read.reader)).collect();
    let made = &reading.made;
    let aborted: Vec<usize> = (0..longest.len() as u32).map(|key| first_aborted(made, made.trunks.get(key))).collect();
    for read in &lists {
        let key = read.key as usize;
        let Some(other) = longest[key] else { continue };
        if *read.items != other.items[..read.items.len()] {
            reading.note(Oddity::Incompatible { key: read.key, other: other.reader }, read.reader);
        } else if aborted[key] + 1 < read.items.len() {
            // The last element was checked together with the read.
            let version = reading.made.trunks.get(read.key)[aborted[key]];
            reading.note(Oddity::Aborted { version }, read.reader);
        }
    }
}

/// Records the versions of the elements of a list; their writers committed.
fn read_trunk(reading: &mut Reading<'_>, read: &ListRead<'_>, is_placed: &mut Vec<bool>) {
    let (mut written, mut aborted) = (false, None);
    for &value in read.items {
        let version = reading.element(read.key, value);
        if reading.made.version(version).ambiguous {
            continue;
        }
        is_placed.resize(is_placed.len().max(version as usize + 1), false);
        if std::mem::replace(&mut is_placed[version as usize], true) {
            let aborted = reading.aborted_twins.get_mut(&(read.key, value)).and_then(Vec::pop);
            let oddity =
                aborted.map_or(Oddity::Duplicate { key: read.key, value }, |version| Oddity::Aborted { version });
            reading.note(oddity, read.reader);
            continue;
        }
        let missing = reading.appended_before(version);
        let is_shown = |version: u32| is_placed.get(version as usize) == Some(&true);
        if missing != NONE && !is_shown(missing) && !reading.made.version(missing).ambiguous {
            reading.note(Oddity::Torn { version, missing }, read.reader);
        }
        reading.made.trunks.push(version);
        let writer = reading.made.version(version).writer;
        if writer == NONE {
            if written || reading.made.keys[read.key as usize].is_known {
                reading.note(Oddity::Unwritten { key: read.key, value }, read.reader);
            }
            continue;
        }
        // An append that was running when the excerpt began may have come before older ones.
        written |= !reading.made.history.began_before_excerpt(reading.made.span(writer).operation);
        match &mut reading.made.fates[writer as usize] {
            Fate::Aborted => aborted = aborted.or(Some(version)),
            fate => {
                *fate = Fate::Committed;
                if let Some(first) = aborted {
                    reading.note(Oddity::DirtyUpdate { aborted: first, version }, writer);
                }
            }
        }
    }
}

/// The index of the first version that an aborted transaction wrote; the maximum if there is none.
fn first_aborted(made: &Transactions<'_>, trunk: &[u32]) -> usize {
    let is_aborted = |&version: &u32| {
        let writer = made.version(version).writer;
        writer != NONE && made.fates[writer as usize] == Fate::Aborted
    };
    trunk.iter().position(is_aborted).unwrap_or(usize::MAX - 1)
}
