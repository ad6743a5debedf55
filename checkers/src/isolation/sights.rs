//! What a transaction saw of other transactions, and the order of writes that follows from it.
//!
//! Read atomic, causal and monotonic atomic view share one rule (R. Biswas and C. Enea 2019): if a transaction read a
//! key from t1, and had seen t2, which also wrote the key, then t2 wrote it before t1. The levels differ in the
//! definition of "seen". The history satisfies the level if these orders, the dependencies and (if the level includes
//! it) the session order have no cycle.
//!
//! For causal, each transaction keeps a clock: how far it has seen each client (after L. Møldrup and A. Pavlogiannis,
//! *AWDIT*, PLDI 2025). The clocks of many clients are computed in parts, so that memory stays bounded.

use super::clients::Clients;
use super::dependencies::SESSION;
use super::past::{Past, reads};
use super::transactions::{NONE, Read, Transactions};
use crate::budget::Meter;
use crate::intern::HASHER;
use crate::order::PackedLists;
use crate::verdict::CauseKind;
use foldhash::fast::FixedState;
use hashbrown::HashSet;

/// Which transactions a read has seen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Seen {
    /// Those that its transaction had read from earlier.
    Before,
    /// Those that its transaction reads from at any point.
    Anytime,
    /// Those with a path of reads and session order to its transaction.
    Causally,
}

/// `witness` saw `first`, which wrote the key of the version that it read, so this version is later.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sight {
    pub(super) witness: u32,
    pub(super) first: u32,
    /// The version of the key that the witness read, and its writer.
    pub(super) read: u32,
    pub(super) later: u32,
}

impl Sight {
    fn new(witness: u32, first: u32, read: &Read) -> Self {
        Self { witness, first, read: read.version, later: read.writer }
    }
}

/// The maximum number of clock entries in memory at once.
const CLOCKS: usize = 1 << 26;

impl Transactions<'_> {
    /// Finds the orders that follow from what transactions saw, beyond the dependencies. With `sessions`, a transaction
    /// has also seen the earlier transactions of its client.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(super) fn sights(
        &self,
        seen: Seen,
        sessions: bool,
        past: &Past,
        meter: &mut Meter<'_>,
        found: &mut dyn FnMut(Sight),
    ) -> Result<(), CauseKind> {
        if seen == Seen::Causally {
            return self.seen_causally(past, meter, found);
        }
        self.seen_directly(seen, meter, found)?;
        if sessions && seen == Seen::Anytime {
            self.own_sessions(&past.clients, found);
        }
        Ok(())
    }

    /// What a transaction saw of those that it read from.
    fn seen_directly(&self, seen: Seen, meter: &mut Meter<'_>, found: &mut dyn FnMut(Sight)) -> Result<(), CauseKind> {
        let wrote = Wrote::new(self);
        // By transaction: the last one that read from it.
        let mut readers = vec![NONE; self.len()];
        // By key: the transaction with many reads that read it last, and what it read.
        let mut by_key = Vec::new();
        for witness in 0..self.len() as u32 {
            let reads = self.reads.get(witness);
            // The bits of all keys that it read, and those that keys share.
            let (mut keys, mut shared) = (0, 0);
            for read in reads {
                let bit = Wrote::bit(read.key);
                (keys, shared) = (keys | bit, shared | keys & bit);
            }
            let is_long = seen == Seen::Anytime && reads.len() > MANY;
            if is_long {
                by_key.resize(self.keys.len(), (NONE, reads[0]));
                reads.iter().for_each(|read| by_key[read.key as usize] = (witness, *read));
            }
            for (place, &Read { writer: first, .. }) in (1..).zip(reads) {
                if first == NONE {
                    continue;
                }
                // With a single bit in common, it wrote no other key that was read.
                let both = wrote.some[first as usize] & keys;
                if shared == 0 && both & both.wrapping_sub(1) == 0
                    || std::mem::replace(&mut readers[first as usize], witness) == witness
                {
                    continue;
                }
                let later = if seen == Seen::Before { &reads[place..] } else { reads };
                meter.step(later.len() as u64)?;
                if is_long && self.writes(first).len() <= 4 * reads.len() {
                    let written = self.writes(first).map(|version| self.version(version));
                    let both = written.filter(|version| !version.intermediate).map(|own| by_key[own.key as usize]);
                    both.filter(|(reader, read)| *reader == witness && read.writer != first)
                        .for_each(|(_, read)| found(Sight::new(witness, first, &read)));
                } else {
                    later.iter().filter(|read| read.writer != first && wrote.has(read.key, first)).for_each(|read| {
                        found(Sight::new(witness, first, read));
                    });
                }
            }
        }
        Ok(())
    }

    /// Each client has seen its own earlier writes.
    fn own_sessions(&self, clients: &Clients, found: &mut dyn FnMut(Sight)) {
        // By key: the client that wrote it last, and the transaction.
        let mut last = vec![(NONE, NONE); self.keys.len()];
        for process in 0..clients.of_process.len() as u32 {
            let witnesses = clients.of(process, self);
            for &client in clients.of_process.get(process) {
                let mut returned = clients.members.get(client).iter().peekable();
                for &witness in &witnesses {
                    while let Some(&before) = returned.next_if(|&&before| self.is_before(before, witness)) {
                        for version in self.writes(before) {
                            last[self.version(version).key as usize] = (client, before);
                        }
                    }
                    for read in self.reads.get(witness) {
                        let (writes, first) = last[read.key as usize];
                        if writes == client && first != read.writer {
                            found(Sight::new(witness, first, read));
                        }
                    }
                }
            }
        }
    }

    fn seen_causally(&self, past: &Past, meter: &mut Meter<'_>, found: &mut dyn FnMut(Sight)) -> Result<(), CauseKind> {
        // A cycle of reads and sessions is an anomaly by itself.
        let Some(order) = past.in_order(self, SESSION, None) else { return Ok(()) };
        let clients = &past.clients;
        let writes = Writes::new(self, clients);
        let count = clients.members.len();
        let width = (CLOCKS / past.len().max(1)).clamp(1, count.max(1));
        for start in (0..count).step_by(width) {
            let width = width.min(count - start);
            // By node and client of this part: how many of the client's transactions precede it.
            let mut clocks = vec![0u32; past.len() * width];
            let mut seen = vec![0u32; width];
            for &node in &order {
                seen.fill(0);
                for before in past.before(self, node, SESSION) {
                    meter.step(1)?;
                    let known = &clocks[before as usize * width..][..width];
                    seen.iter_mut().zip(known).for_each(|(own, known)| *own = (*own).max(*known));
                    let Some(&(client, place)) = clients.place.get(before as usize) else { continue };
                    if let Some(clock) = (client as usize).checked_sub(start).and_then(|at| seen.get_mut(at)) {
                        *clock = (*clock).max(place + 1);
                    }
                }
                for read in reads(self, node) {
                    let known = (read.writer != NONE).then(|| &clocks[read.writer as usize * width..][..width]);
                    writes.each_last(read.key, start, &seen, known, |first| {
                        if first != read.writer {
                            found(Sight::new(node, first, read));
                        }
                    });
                }
                clocks[node as usize * width..][..width].copy_from_slice(&seen);
            }
        }
        Ok(())
    }
}

/// Which transactions wrote which keys.
struct Wrote<'t, 'h> {
    transactions: &'t Transactions<'h>,
    /// By transaction: a bit for each key that it wrote; some keys share a bit.
    some: Vec<u64>,
    /// The writes of transactions that have more than [`MANY`].
    many: HashSet<(u32, u32), FixedState>,
}

/// More writes than this are not searched one by one.
const MANY: usize = 16;

impl<'t, 'h> Wrote<'t, 'h> {
    fn new(transactions: &'t Transactions<'h>) -> Self {
        let mut made = Self { transactions, some: Vec::new(), many: HashSet::with_hasher(HASHER) };
        made.some.extend((0..transactions.len() as u32).map(|transaction| {
            let writes = transactions.writes(transaction);
            let keys = writes.clone().map(|version| transactions.version(version).key);
            if writes.len() > MANY {
                made.many.extend(keys.clone().map(|key| (key, transaction)));
            }
            keys.fold(0, |all, key| all | Self::bit(key))
        }));
        made
    }

    fn bit(key: u32) -> u64 {
        // The highest bits of a product depend on all bits of the key.
        1 << (key.wrapping_mul(0x9E37_79B9) >> 26)
    }

    /// Whether a transaction wrote a key.
    #[inline]
    fn has(&self, key: u32, transaction: u32) -> bool {
        if self.some[transaction as usize] & Self::bit(key) == 0 {
            return false;
        }
        match self.transactions.writes(transaction) {
            mut few if few.len() <= MANY => few.any(|version| self.transactions.version(version).key == key),
            _ => self.many.contains(&(key, transaction)),
        }
    }
}

/// A transaction that wrote a key.
#[derive(Clone, Copy, Debug)]
struct Write {
    client: u32,
    /// The transaction's place among its client's.
    place: u32,
    transaction: u32,
    /// The number of writes of this key from here to the client's last.
    left: u32,
}

/// By key: the committed transactions that wrote it, by client and in the client's order.
struct Writes(PackedLists<Write>);

impl Writes {
    fn new(made: &Transactions<'_>, clients: &Clients) -> Self {
        let mut writes = Vec::with_capacity(made.versions.len());
        for client in 0..clients.members.len() as u32 {
            for (&transaction, place) in clients.members.get(client).iter().zip(0..) {
                for version in made.writes(transaction) {
                    if !made.version(version).intermediate {
                        writes.push((made.version(version).key, Write { client, place, transaction, left: 1 }));
                    }
                }
            }
        }
        let mut by_key = PackedLists::of_pairs(made.keys.len(), &writes);
        by_key.each_mut(|writes| {
            for at in (1..writes.len()).rev() {
                if writes[at - 1].client == writes[at].client {
                    writes[at - 1].left += writes[at].left;
                }
            }
        });
        Self(by_key)
    }

    /// For each client from `start` on: the last write of a key that is in `seen` but not in `known`.
    fn each_last(&self, key: u32, start: usize, seen: &[u32], known: Option<&[u32]>, mut found: impl FnMut(u32)) {
        let mut rest = self.0.get(key);
        if start > 0 {
            rest = &rest[rest.partition_point(|write| (write.client as usize) < start)..];
        }
        while let Some(write) = rest.first() {
            let client = write.client as usize - start;
            let Some(&count) = seen.get(client) else { break };
            let (own, others) = rest.split_at(write.left as usize);
            rest = others;
            let first = known.map_or(0, |known| known[client]);
            if count <= first || count <= write.place {
                continue;
            }
            let last = own[own.partition_point(|write| write.place < count) - 1];
            if last.place >= first {
                found(last.transaction);
            }
        }
    }
}
