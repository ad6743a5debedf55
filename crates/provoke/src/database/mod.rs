//! The scratch database: an undo log, and a gate that holds a request at one of its writes or commits.
//!
//! Triggers log each row that comes or goes. The log has two parts: the *kept* entries lead from the first state to the *base*, and
//! the *pending* ones from there to the present. So the log in the database always says how to get back, also after `kill -9`.
//!
//! Before and after each write, and on PostgreSQL before a commit, the gate draws a *tick* from a counter, and briefly takes the
//! lock that has this number. To hold the third step of a request, we take the lock of the third next tick. Our locks end with our
//! connection, so a run that is killed blocks nothing.

mod mysql;
mod postgres;
mod unlogged;

use unlogged::Digests;
pub(crate) use unlogged::Unlogged;

use crate::error::{ProvokeError, Result};
use crate::rows::{Catalog, Delta, Row, TableId};
use causet_platform::database::DatabaseUrl;
use causet_platform::database::connection::{SqlConnection, SqlFailure, SqlProduct, TextRow};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// For any statement. A restore of the whole log may take minutes.
const STATEMENT_TIMEOUT: Duration = Duration::from_secs(900);
/// How long a statement of ours is repeated while it conflicts with those of the application.
const CONFLICT_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a request may take to commit after its response.
const COMMIT_TIMEOUT: Duration = Duration::from_millis(500);

/// A point at which a request can be held.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Step {
    pub table: TableId,
    pub verb: Verb,
    pub timing: Timing,
}

impl Step {
    /// Takes the words of the log.
    fn parse(table: TableId, verb: &str, timing: &str) -> Result<Self> {
        let verb = Verb::ALL.into_iter().find(|known| known.id() == verb).ok_or_else(damaged_log)?;
        let timing = Timing::ALL.into_iter().find(|known| known.id() == timing).ok_or_else(damaged_log)?;
        Ok(Self { table, verb, timing })
    }

    /// The table in which the statement locks a row that exists, if this step comes before that write.
    pub(crate) fn locked_table(&self) -> Option<TableId> {
        (self.timing == Timing::Before && self.verb != Verb::Insert).then_some(self.table)
    }

    /// Each write has exactly one such step.
    pub(crate) fn completes_write(&self) -> bool {
        self.timing == Timing::After
    }
}

/// Where a step is, relative to its write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Timing {
    Before,
    After,
    /// Before the commit of the transaction whose last write it is, and so after the reads that follow the write.
    Commit,
}

words!(Timing: Before = "BEFORE", After = "AFTER", Commit = "COMMIT");

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Verb {
    Insert,
    Update,
    Delete,
}

words!(Verb: Insert = "INSERT", Update = "UPDATE", Delete = "DELETE");

/// By the key of a row: the positions of its columns that change while the application is idle.
pub(crate) type Heartbeats = BTreeMap<Row, BTreeSet<usize>>;

/// The committed part of the pending log.
#[derive(Default)]
pub(crate) struct Pending {
    pub delta: Delta,
    /// By tick. Those of a transaction that was rolled back are missing.
    pub steps: BTreeMap<i64, Step>,
}

impl Pending {
    pub(crate) fn count_writes(&self) -> usize {
        self.steps.values().filter(|step| step.completes_write()).count()
    }
}

/// What happens at the closed gate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum GateState {
    Empty,
    Holding,
    /// Another session waits for a lock of the one that is held.
    Blocking,
}

/// A database that this run alone may change and restore.
pub(crate) trait Scratch: Send {
    /// Whether the log of an earlier run is there.
    fn has_log(&mut self) -> Result<bool>;

    /// Whether the tables were created again since that log was started.
    fn is_log_foreign(&mut self) -> Result<bool>;

    /// The tables that were created again, and whose new rows the last restore would overwrite.
    fn reloaded_tables(&mut self) -> Result<Vec<String>>;

    /// Names each missing right, and whatever else would keep a restore from working. It changes nothing.
    fn obstacles(&mut self) -> Result<Vec<String>>;

    /// Names what a restore leaves as it is, and what [`Scratch::unlogged`] could not read either.
    fn omissions(&mut self) -> Result<Vec<String>>;

    /// The present state of what the log does not cover, as far as we can read it.
    fn unlogged(&mut self) -> Result<Digests>;

    /// Starts the log. The present state is the first one, and the base.
    fn install_log(&mut self) -> Result<Catalog>;

    /// The size of the pending log.
    fn pending_bytes(&mut self) -> Result<u64>;

    /// Makes the present state the base, and returns how it differs from the previous base.
    fn advance_base(&mut self) -> Result<Delta>;

    /// The tables whose changes the log no longer covers.
    fn changed_tables(&mut self) -> Result<Vec<String>>;

    /// Why a statement got an error from us, if one has: no restore could have undone it.
    fn rejected_change(&mut self) -> Result<Option<String>>;

    fn pending(&mut self) -> Result<Pending>;

    /// Moves the base by `shift`, and restores it.
    fn restore(&mut self, shift: &Delta) -> Result<()>;

    /// Whether a transaction that has begun within this time is still at work.
    fn has_open_transaction(&mut self, within: Duration) -> Result<bool>;

    /// The sessions of this database beside ours, as far as we may see them.
    fn other_sessions(&mut self) -> Result<i64>;

    /// Gives a table its steps, in place of earlier ones. A write of nothing but its heartbeats is no step.
    fn install_gate(&mut self, table: TableId, heartbeats: &Heartbeats) -> Result<()>;

    fn draw_tick(&mut self) -> Result<i64>;

    /// Holds the session that draws this tick; if possible, before its statement locks a row of `locked_table`.
    fn close_gate(&mut self, tick: i64, locked_table: Option<TableId>) -> Result<()>;

    fn gate_state(&mut self) -> Result<GateState>;

    /// Releases the session that is held, if there is one.
    fn open_gate(&mut self) -> Result<()>;

    /// Restores the first state of rows and schema, and names what still differs from it. If nothing does, it removes the log and the gate.
    fn restore_first_state(&mut self) -> Result<Vec<String>>;

    /// Removes the log and the gate, and changes no rows. Names the triggers of the application that could not be put back.
    fn discard_log(&mut self) -> Result<Vec<String>>;
}

impl dyn Scratch {
    /// After a rejected change, the application no longer does what it does without us.
    pub(crate) fn check_rejections(&mut self) -> Result<()> {
        self.rejected_change()?.map_or(Ok(()), |reason| Err(ProvokeError::Irreversible(reason)))
    }

    /// Some frameworks commit after they have responded, and that is still the work of the request.
    pub(crate) fn wait_for_commits(&mut self, request_began: Instant) -> Result<()> {
        let responded = Instant::now();
        while responded.elapsed() < COMMIT_TIMEOUT && self.has_open_transaction(request_began.elapsed())? {
            std::thread::sleep(crate::POLL_PERIOD);
        }
        Ok(())
    }
}

/// Connects, checks that the database has the name `scratch`, and keeps other runs out of it.
pub(crate) fn open(url: &DatabaseUrl, scratch: &str) -> Result<Box<dyn Scratch>> {
    let product = url.sql_product().ok_or(ProvokeError::UnsupportedDatabase)?;
    let mut session = Session(SqlConnection::open(url)?);

    let name = session.value(match product {
        SqlProduct::Postgres => "SELECT current_database()",
        SqlProduct::Mysql => "SELECT DATABASE()",
    })?;
    if name != scratch {
        return Err(ProvokeError::NotScratch(name));
    }

    Ok(match product {
        SqlProduct::Postgres => Box::new(postgres::Postgres::claim(session)?),
        SqlProduct::Mysql => Box::new(mysql::Mysql::claim(session, url, &name)?),
    })
}

/// A connection, with shorthands for the usual shapes of results.
struct Session(SqlConnection);

impl Session {
    fn rows(&mut self, sql: &str) -> Result<Vec<TextRow>> {
        Ok(self.0.rows(sql, STATEMENT_TIMEOUT)?)
    }

    fn execute(&mut self, sql: &str) -> Result<()> {
        self.rows(sql).map(drop)
    }

    fn execute_bytes(&mut self, sql: &[u8]) -> Result<()> {
        Ok(self.0.rows_of_bytes(sql, STATEMENT_TIMEOUT).map(drop)?)
    }

    /// Rows of `N` values, in which NULL is the empty text.
    fn records<const N: usize>(&mut self, sql: &str) -> Result<Vec<[String; N]>> {
        let record = |row: TextRow| {
            let mut values = row.into_iter();
            std::array::from_fn(|_| values.next().flatten().unwrap_or_default())
        };
        Ok(self.rows(sql)?.into_iter().map(record).collect())
    }

    /// The first value of each row.
    fn values(&mut self, sql: &str) -> Result<Vec<String>> {
        Ok(self.records(sql)?.into_iter().map(|[value]| value).collect())
    }

    /// The first value of the last row.
    fn value(&mut self, sql: &str) -> Result<String> {
        Ok(self.values(sql)?.pop().unwrap_or_default())
    }

    fn number(&mut self, sql: &str) -> Result<i64> {
        number(&self.value(sql)?)
    }
}

fn number(text: &str) -> Result<i64> {
    text.parse().map_err(|_| damaged_log())
}

fn damaged_log() -> ProvokeError {
    SqlFailure { code: None, message: "the undo log has an entry that does not fit its table".to_owned() }.into()
}

/// Whether an attempt has failed with one of these codes, and there is still time for another.
fn may_retry<T>(result: &Result<T>, conflicts: &[&str], began: Instant) -> bool {
    result.as_ref().is_err_and(|error| has_code(error, conflicts)) && began.elapsed() < CONFLICT_TIMEOUT
}

fn has_code(error: &ProvokeError, codes: &[&str]) -> bool {
    matches!(error, ProvokeError::Database(SqlFailure { code: Some(code), .. }) if codes.contains(&code.as_str()))
}

/// Adds the name of the object to an error of the database.
fn while_reading(name: &str, mut error: ProvokeError) -> ProvokeError {
    if let ProvokeError::Database(failure) = &mut error {
        failure.message = format!("can't read {name}: {}", failure.message);
    }
    error
}
