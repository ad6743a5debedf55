//! What an order of the transactions has to satisfy beyond their known dependencies. Only *contested* keys add anything:
//! those whose writes have no known order, or whose reads have several possible writers.

use super::points::Rule;
use super::solver::Before;
use super::transactions::{NONE, Transactions};

/// A transaction's last write of a contested key. Of a list, only the appends count that no read shows.
#[derive(Clone, Copy)]
pub(super) struct Write {
    pub(super) key: u32,
    pub(super) writer: u32,
    pub(super) version: u32,
}

/// What a read returned.
#[derive(Clone, Copy)]
pub(super) enum Source {
    /// The state before all [`Write`]s of the key.
    Initial,
    Write(u32),
    /// Any of the [`Transactions::twins`] of this version.
    Twins(u32),
}

pub(super) enum Constraint {
    /// The last write of the key before the reader's start is its source.
    Read { reader: u32, key: u32, source: Source },
    /// No other write of the key is committed while the transaction of this write runs.
    Exclusive(u32),
    /// One of these holds, which follows from what is known about some points.
    Clause(Vec<Before>, Vec<u32>),
}

pub(super) struct Constraints {
    /// In the order of their writers.
    pub(super) writes: Vec<Write>,
    /// By version: its place in `writes`, or [`NONE`].
    pub(super) write_of: Vec<u32>,
    pub(super) is_contested: Vec<bool>,
    pub(super) all: Vec<Constraint>,
}

impl Constraints {
    pub(super) fn new(transactions: &Transactions<'_>, rule: Rule) -> Self {
        let order = transactions.order();
        let mut is_contested: Vec<bool> = order.chains.lists().map(|chains| chains.len() > 1).collect();
        for &version in transactions.twins.keys() {
            is_contested[transactions.version(version).key as usize] = true;
        }
        let mut is_unread = vec![false; transactions.versions.len()];
        order.chains.items().iter().for_each(|&version| is_unread[version as usize] = true);
        let (mut writes, mut write_of) = (Vec::new(), vec![NONE; transactions.versions.len()]);
        let committed = || (0..transactions.len() as u32).filter(|&one| transactions.is_committed(one));
        for writer in committed() {
            for version in transactions.writes(writer) {
                let found = transactions.version(version);
                let counts = is_unread[version as usize] || !transactions.keys[found.key as usize].list;
                if counts && is_contested[found.key as usize] && !found.intermediate {
                    write_of[version as usize] = writes.len() as u32;
                    writes.push(Write { key: found.key, writer, version });
                }
            }
        }
        let mut made = Self { writes, write_of, is_contested, all: Vec::new() };
        for reader in committed() {
            if rule < Rule::Snapshot {
                transactions.updates.get(reader).iter().for_each(|&version| made.read(transactions, reader, version));
                continue;
            }
            // Here the reads of initial states, and so all reads of lists, are known anti-dependencies.
            for read in transactions.reads.get(reader) {
                if read.writer != NONE && !transactions.keys[read.key as usize].list {
                    made.read(transactions, reader, read.version);
                }
            }
        }
        for (reader, version) in transactions.reads_of_twins() {
            let key = transactions.version(version).key;
            made.all.push(Constraint::Read { reader, key, source: Source::Twins(version) });
        }
        if rule == Rule::Snapshot {
            made.all.extend((0..made.writes.len() as u32).map(Constraint::Exclusive));
        }
        made
    }

    /// None unless the version after this one depends on the order.
    pub(super) fn source(&self, transactions: &Transactions<'_>, version: u32) -> Option<Source> {
        let key = transactions.version(version).key as usize;
        match self.write_of[version as usize] {
            NONE => (self.is_contested[key] && transactions.order().trunk[key] == version).then_some(Source::Initial),
            write => Some(Source::Write(write)),
        }
    }

    fn read(&mut self, transactions: &Transactions<'_>, reader: u32, version: u32) {
        if let Some(source) = self.source(transactions, version) {
            self.all.push(Constraint::Read { reader, key: transactions.version(version).key, source });
        }
    }
}
