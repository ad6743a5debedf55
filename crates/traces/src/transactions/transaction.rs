//! Follows the transactions of one connection, to learn when each write became visible and whether it survived.

use super::{TableAccess, WriteFate};
use crate::statements::SqlIsolation;
use std::ops::Range;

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

/// Databases differ in when they take a snapshot, and in what an error aborts.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub enum DatabaseEngine {
    /// The snapshot is that of the start of the first statement, even if it then waits for a lock.
    Postgres,
    /// The snapshot is that of the first plain read, and the default level has one.
    InnoDb,
    /// There is one writer at a time.
    Sqlite,
    #[default]
    Other,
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
    pub engine: DatabaseEngine,
    /// `None` unless a span records it, or the user has stated it.
    pub isolation: Option<SqlIsolation>,
    /// The times between which the snapshot was taken, if the level has one.
    snapshot: Option<Range<u64>>,
    holds_row_lock: bool,
    pub holds_named_lock: bool,
    /// Whether a second `BEGIN` has shown that the request uses several connections, which spans don't tell apart.
    is_ambiguous: bool,
    accesses: Vec<usize>,
    savepoints: Vec<Savepoint>,
    /// After an error, PostgreSQL accepts only a rollback.
    is_aborted: bool,
}

impl Transaction {
    /// `start` is that of the statement.
    pub(super) fn add(&mut self, mut access: TableAccess, start: u64, all: &mut Vec<TableAccess>) {
        access.isolation = self.isolation.unwrap_or_default();
        access.is_in_transaction = self.mode == Mode::Open;
        access.states_isolation = self.isolation.is_some();
        access.has_named_lock |= self.holds_named_lock;
        access.is_locked = access.has_named_lock || self.holds_row_lock || access.used.locks;

        let first = self.accesses.first().copied().filter(|_| self.mode != Mode::Autocommit);
        access.transaction = first.unwrap_or(all.len()) as u32;
        self.set_horizons(&mut access, start);

        if self.mode == Mode::Autocommit && !self.is_ambiguous {
            access.fate = WriteFate::Committed;
        } else {
            // A locking read that finds no row locks nothing.
            self.holds_row_lock |= access.used.locks && access.has_rows != Some(false);
        }
        self.accesses.push(all.len());
        all.push(access);
    }

    /// Notes a statement that may have waited for a lock.
    pub(super) fn note_wait(&mut self, period: Range<u64>) {
        if self.engine == DatabaseEngine::Postgres {
            self.snapshot.get_or_insert(period);
        }
    }

    /// Sets what an access can have seen.
    fn set_horizons(&mut self, access: &mut TableAccess, start: u64) {
        let may_wait = access.used.locks_rows() || access.used.is_embedded();
        if may_wait {
            // A statement keeps its snapshot while it waits. InnoDB locks the gaps instead, except at READ COMMITTED.
            let keeps_snapshot = match self.engine {
                DatabaseEngine::Postgres => true,
                DatabaseEngine::InnoDb => !access.used.locks && access.isolation == SqlIsolation::ReadCommitted,
                DatabaseEngine::Sqlite | DatabaseEngine::Other => false,
            };
            access.earliest_horizon = if keeps_snapshot { start } else { access.end };
            if self.engine != DatabaseEngine::Postgres {
                return;
            }
        }

        let snapshot = self.snapshot.get_or_insert(access.earliest_horizon..access.end).clone();
        let has_snapshot = self.isolation.map(|level| match level {
            SqlIsolation::ReadCommitted => false,
            SqlIsolation::RepeatableRead => true,
            SqlIsolation::Serializable => self.engine != DatabaseEngine::InnoDb,
        });
        let is_open = self.mode == Mode::Open;
        if is_open && !self.is_ambiguous && has_snapshot == Some(true) && !access.used.locks_rows() {
            access.horizon = snapshot.end;
        }

        // Where a transaction has no spans, one may be open.
        if self.mode != Mode::Autocommit && has_snapshot.unwrap_or(self.engine == DatabaseEngine::InnoDb) {
            access.earliest_horizon = snapshot.start;
        }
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

    /// `period` is that of the `COMMIT`.
    pub(super) fn commit(&mut self, period: Range<u64>, all: &mut [TableAccess]) {
        if self.is_aborted {
            return self.roll_back(all);
        }

        if !self.is_ambiguous {
            if self.mode == Mode::Open {
                self.hide_until(0, period.start, all);
            }
            if self.mode != Mode::Autocommit {
                self.accesses.iter().for_each(|&at| all[at].visible_by = period.end);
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
