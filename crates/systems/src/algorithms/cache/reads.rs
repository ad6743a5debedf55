//! Reads: each waits for the read index, and then takes its values from memory or from disk.
//!
//! The keys of a read share one read index and one reply. They are looked up in their order, and each value is the one that
//! the server has applied at that moment. So a later key never shows an older state than an earlier one, even if writes
//! are applied while a row is loaded between them.
//!
//! An atomic read can't wait for a row, since writes would be applied meanwhile. It takes all its values in one step, and
//! those that are not cached from the state machine.
//!
//! A stale read skips the read index, so a server can answer it without a majority. It too takes its values in one step. No
//! entry deletes an expired key in a minority, so such a read goes by the server's own clock.

use super::hits::Source;
use super::interface::Keys;
use super::{LOG, Out, Server, mutants, row};
use crate::algorithms::common::{Datum, Index, Result, Waiting, answer, redirect};
use crate::node::{MILLISECOND, NodeId, codec};

/// A reply with this many bytes takes no further value, so that many keys need little more memory than one.
const FULL_REPLY: usize = 64 << 10;
/// A read of this age is answered with the values that it has instead of loading another row. On a slow disk, its client
/// would otherwise give up before the last key.
const LONGEST_LOADING: u64 = 20 * MILLISECOND;

/// A read in progress.
#[derive(Debug)]
pub(super) struct Read {
    waiting: Waiting,
    arrived: u64,
    keys: Keys,
    /// The values of the first keys.
    values: Vec<Datum>,
    bytes: usize,
}

impl Read {
    fn new(client: NodeId, sequence: u64, keys: Keys, out: &mut Out<'_>) -> Self {
        let values = Vec::with_capacity(keys.as_slice().len());
        Self { waiting: Waiting::new(client, sequence, out), arrived: out.elapsed(), keys, values, bytes: 0 }
    }

    /// `None` if the reply is complete.
    fn next_key(&self) -> Option<&String> {
        self.keys.as_slice().get(self.values.len()).filter(|_| self.bytes < FULL_REPLY || self.is_atomic())
    }

    fn is_atomic(&self) -> bool {
        matches!(self.keys, Keys::Atomic(_))
    }

    fn push(&mut self, value: Datum) {
        self.bytes += value.size();
        self.values.push(value);
    }
}

/// A row that is being read from disk.
#[derive(Debug, Default)]
pub(super) struct Load {
    readers: Vec<Read>,
    /// A write was applied to the row since.
    pub(super) replaced: bool,
}

impl Server {
    /// A client's read: it waits for the read index, at any server.
    pub(super) fn read(&mut self, client: NodeId, sequence: u64, keys: Keys, out: &mut Out<'_>) {
        self.step.asked = Some((client.0, sequence));
        if self.raft.leader().is_none() {
            return redirect(client, sequence, None, out);
        }

        let mut read = Read::new(client, sequence, keys, out);
        if !read.is_atomic() && self.setup.has(&mutants::NO_READ_INDEX) {
            self.take_hits(&mut read);
            if !read.values.is_empty() {
                return self.answer_read(read, out);
            }
        }

        // A client has one operation at a time, so it does not wait for an earlier read any more.
        self.reads.retain(|_, earlier| earlier.waiting.client != client);
        self.last_read += 1;
        let id = self.last_read;
        self.reads.insert(id, read);
        out.nested(LOG, |out| self.raft.await_read(id, out));
    }

    /// A client's read of whatever this server has applied.
    pub(super) fn read_stale(&mut self, client: NodeId, sequence: u64, keys: Keys, out: &mut Out<'_>) {
        // A server that gets no entries would never converge, and one that has restarted may lack what it served before.
        let is_member = self.raft.members().contains(&self.setup.me);
        if self.raft.is_rebuilding() || !is_member || !self.raft.has_recovered_state() {
            return redirect(client, sequence, None, out);
        }

        let now_ms = out.now() / MILLISECOND;
        let mut read = Read::new(client, sequence, keys, out);
        if let Keys::Atomic(keys) = &read.keys {
            let values = keys.answer(|key| self.unexpired_value(key, now_ms));
            return answer(read.waiting, Result::Done(values), out);
        }

        while let Some(value) = read.next_key().map(|key| self.unexpired_value(key, now_ms)) {
            read.push(value);
        }
        self.answer_read(read, out);
    }

    fn unexpired_value(&mut self, key: &str, now_ms: u64) -> Datum {
        if self.raft.state().is_overdue(key, now_ms) {
            self.hits.count(&Datum::Nil, Source::Table);
            return Datum::Nil;
        }
        self.value_now(key)
    }

    /// The server has applied everything that a read must see.
    pub(super) fn readable(&mut self, id: u64, out: &mut Out<'_>) {
        let Some(read) = self.reads.remove(&id) else { return };
        match &read.keys {
            Keys::Atomic(keys) if !self.setup.has(&mutants::TORN_MULTI_GET) => {
                let values = keys.answer(|key| self.value_now(key));
                self.step.answered.push((read.waiting.client.0, read.waiting.sequence));
                answer(read.waiting, Result::Done(values), out);
            }
            _ => self.continue_read(read, out),
        }
    }

    /// The value of a key, without waiting for a blob.
    fn value_now(&mut self, key: &str) -> Datum {
        let (value, source) = match self.hot.get(key) {
            Some(value) => (value, Source::HotKeys),
            None => (self.raft.state().get(key), Source::Table),
        };
        if self.raft.is_on_disk() && matches!(source, Source::Table) {
            self.hot.offer(key, value.clone());
        }
        self.hits.count(&value, source);
        value
    }

    /// Adds values from memory, up to the first key that is not there.
    fn take_hits(&mut self, read: &mut Read) {
        while let Some(value) = read.next_key().and_then(|key| self.hot.get(key)) {
            self.hits.count(&value, Source::HotKeys);
            read.push(value);
        }
    }

    /// Answers a read, or lets it wait for the next row that it needs.
    fn continue_read(&mut self, mut read: Read, out: &mut Out<'_>) {
        if self.raft.is_on_disk() {
            while let Some(value) = read.next_key().map(|key| self.value_now(key)) {
                read.push(value);
            }
            return self.answer_read(read, out);
        }

        self.take_hits(&mut read);
        while self.has_lazy_rows
            && let Some(key) = read.next_key().filter(|key| !self.has_current_row(key)).cloned()
        {
            // There is nothing to load.
            self.write_row(&key, out);
            let value = self.raft.state().get(&key);
            self.fill(&key, value.clone(), out);
            self.hits.count(&value, Source::Table);
            read.push(value);
            self.take_hits(&mut read);
        }

        let may_load = read.values.is_empty() || read.is_atomic() || out.elapsed() < read.arrived + LONGEST_LOADING;
        let Some(key) = read.next_key().filter(|_| may_load).cloned() else { return self.answer_read(read, out) };

        out.resume(read.waiting.span);
        out.note("miss", [("client", read.waiting.client.into())]);
        read.waiting.span = out.keep();

        let load = self.loads.entry(key.clone()).or_default();
        load.readers.push(read);
        if load.readers.len() == 1 {
            out.load_blob(row(&key));
        }
    }

    /// A row was read from disk.
    pub(super) fn loaded(&mut self, key: &str, bytes: Option<&[u8]>, out: &mut Out<'_>) {
        let Some(load) = self.loads.remove(key) else { return };
        if load.replaced && !self.setup.has(&mutants::STALE_FILL) {
            // Some of the readers may have to see the new value.
            self.loads.insert(key.to_owned(), Load { replaced: false, ..load });
            return out.load_blob(row(key));
        }

        // A row that is damaged, or not the one that was written last (since the disk is full, say), is replaced.
        let expected = if self.has_current_row(key) { self.rows.get(key).copied() } else { None };
        let any = self.setup.has(&mutants::STALE_FILL) && expected.is_some();
        let value = match bytes.map(codec::decode::<(Index, Datum)>) {
            None if any => Datum::Nil,
            Some(Ok(((index, value), _))) if any || expected == Some(index) => value,
            _ => {
                if expected.is_some() {
                    out.note("repair", []);
                }
                self.write_row(key, out);
                self.raft.state().get(key)
            }
        };

        self.fill(key, value.clone(), out);
        for mut read in load.readers {
            self.hits.count(&value, Source::Table);
            read.push(value.clone());
            self.continue_read(read, out);
        }
    }

    fn fill(&mut self, key: &str, value: Datum, out: &mut Out<'_>) {
        let evicted = self.hot.offer(key, value);
        out.note("fill", [("evicts", u64::from(evicted.is_some()).into())]);
    }

    fn answer_read(&mut self, Read { waiting, keys, values, .. }: Read, out: &mut Out<'_>) {
        self.step.answered.push((waiting.client.0, waiting.sequence));
        answer(waiting, Result::Done(keys.answer(values)), out);
    }
}
