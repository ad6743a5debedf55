//! Follows the transactions of one connection, to learn when each write became visible and whether it survived.

use super::{TableAccess, WriteFate};
use crate::statements::SqlIsolation;

/// How much the spans show of the current transaction.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Mode {
    /// The driver may have begun one without a span.
    #[default]
    Unknown,
    /// Each statement commits by itself.
    Autocommit,
    /// One is open.
    Open,
}

struct Savepoint {
    name: String,
    /// How many accesses of the transaction came before it.
    position: usize,
}

/// The current transaction of a connection. It refers to the accesses of its request by position.
#[derive(Default)]
pub(super) struct Transaction {
    pub mode: Mode,
    pub isolation: SqlIsolation,
    pub holds_lock: bool,
    /// Whether a second `BEGIN` has shown that the request uses several connections, which spans don't tell apart.
    is_ambiguous: bool,
    accesses: Vec<usize>,
    savepoints: Vec<Savepoint>,
    /// After an error, PostgreSQL accepts only a rollback.
    is_aborted: bool,
}

impl Transaction {
    pub(super) fn add(&mut self, mut access: TableAccess, all: &mut Vec<TableAccess>) {
        access.isolation = self.isolation;
        access.is_in_transaction = self.mode == Mode::Open;
        access.is_locked |= self.holds_lock || access.used.locks;

        let first = self.accesses.first().copied().filter(|_| self.mode != Mode::Autocommit);
        access.transaction = first.unwrap_or(all.len()) as u32;
        let has_snapshot =
            self.mode == Mode::Open && self.isolation >= SqlIsolation::RepeatableRead && !self.is_ambiguous;
        // MySQL takes the snapshot at the first plain read, and PostgreSQL no later.
        let is_plain_read = |access: &TableAccess| !access.is_write() && !access.used.locks;
        if has_snapshot
            && is_plain_read(&access)
            && let Some(&read) = self.accesses.iter().find(|&&at| is_plain_read(&all[at]))
        {
            access.horizon = all[read].end;
        }

        if self.mode == Mode::Autocommit && !self.is_ambiguous {
            access.fate = WriteFate::Committed;
        } else {
            // A locking read that finds no row locks nothing.
            self.holds_lock |= access.used.locks && access.has_rows != Some(false);
        }
        self.accesses.push(all.len());
        all.push(access);
    }

    pub(super) fn begin(&mut self) {
        match self.mode {
            Mode::Open => self.is_ambiguous = true,
            _ => {
                *self = Self {
                    mode: Mode::Open,
                    isolation: self.isolation,
                    is_ambiguous: self.is_ambiguous,
                    ..Self::default()
                }
            }
        }
    }

    /// `start` is that of the `COMMIT`.
    pub(super) fn commit(&mut self, start: u64, all: &mut [TableAccess]) {
        if self.is_aborted {
            return self.roll_back(all);
        }

        if !self.is_ambiguous {
            if self.mode == Mode::Open {
                self.hide_until(0, start, all);
            }
            self.set_fate(0, WriteFate::Committed, all);
        }
        self.end();
    }

    pub(super) fn roll_back(&mut self, all: &mut [TableAccess]) {
        // Without a `BEGIN`, either that span is lost or a pool has reset an idle connection.
        let is_certain = self.mode != Mode::Autocommit && !self.is_ambiguous;
        self.set_fate(0, if is_certain { WriteFate::RolledBack } else { WriteFate::NotRecorded }, all);
        self.end();
    }

    /// A statement failed. Where transactions have no spans, the application is taken to roll back, as frameworks do.
    pub(super) fn fail(&mut self, aborts: bool, all: &mut [TableAccess]) {
        match self.mode {
            Mode::Unknown if self.savepoints.is_empty() => self.abandon(true, all),
            Mode::Autocommit => {}
            _ => self.is_aborted |= aborts,
        }
    }

    /// The request has ended. If it failed, its framework is taken to have rolled back what has no recorded commit.
    pub(super) fn abandon(&mut self, has_failed: bool, all: &mut [TableAccess]) {
        if self.mode != Mode::Autocommit && (has_failed || self.is_aborted) {
            self.set_fate(0, WriteFate::PresumedRolledBack, all);
            self.end();
        }
    }

    pub(super) fn set_savepoint(&mut self, name: &str) {
        self.savepoints.push(Savepoint { name: name.to_owned(), position: self.accesses.len() });
    }

    /// A transaction was open from the savepoint until its release, even if it has no spans of its own.
    pub(super) fn release(&mut self, name: &str, start: u64, all: &mut [TableAccess]) {
        if let Some(at) = self.savepoints.iter().rposition(|savepoint| savepoint.name == name) {
            if !self.is_ambiguous {
                self.hide_until(self.savepoints[at].position, start, all);
            }
            self.savepoints.truncate(at);
        }
    }

    pub(super) fn roll_back_to(&mut self, name: &str, all: &mut [TableAccess]) {
        let savepoint = self.savepoints.iter().rfind(|savepoint| savepoint.name == name);
        self.set_fate(savepoint.map_or(0, |savepoint| savepoint.position), WriteFate::RolledBack, all);
        self.is_aborted = false;
    }

    fn end(&mut self) {
        *self = Self { is_ambiguous: self.is_ambiguous, ..Self::default() };
    }

    fn hide_until(&self, position: usize, time: u64, all: &mut [TableAccess]) {
        for &at in &self.accesses[position..] {
            if all[at].is_write() {
                all[at].horizon = time;
            }
        }
    }

    fn set_fate(&self, position: usize, fate: WriteFate, all: &mut [TableAccess]) {
        for &at in &self.accesses[position..] {
            if all[at].fate.may_survive() {
                all[at].fate = fate;
            }
        }
    }
}
