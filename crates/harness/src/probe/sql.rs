//! The workloads in SQL. Each operation is an explicit transaction, so it can only take effect by its `COMMIT`.

use super::IsolationSetting;
use super::session::{COUNTER_KEY, Request, Session, SessionSettings, elements, number, timed_out};
use crate::runner::CallError;
use causet_checkers::history::Value;
use causet_platform::database::deadline::Deadline;
use std::collections::BTreeSet;

/// The result of a statement.
#[derive(Debug, Default)]
pub(super) struct SqlReply {
    /// The last column of the first row, unless it is null.
    pub value: Option<String>,
    /// The number of rows that an `UPDATE` has found.
    pub matched: u64,
}

#[derive(Debug)]
pub(super) enum SqlError {
    /// The server has rolled back the transaction because of a conflict.
    Conflict(String),
    /// Any other error of the server or the connection.
    Other(String),
    Timeout,
}

/// A connection, and the statements in which servers differ.
pub(super) trait SqlLink {
    /// Returns the default isolation level.
    const DEFAULT_LEVEL: &str;
    /// Returns `on` or `1` on a replica.
    const IS_READ_ONLY: &str;
    /// Returns a text that no other server returns.
    const IDENTITY: &str;
    /// Follows the columns in `CREATE TABLE`.
    const TABLE_OPTIONS: &str;
    /// Follows `INSERT`, and precedes the assignment for a row that exists.
    const ON_CONFLICT: &str;

    /// Begins a transaction.
    fn begin(&mut self, level: IsolationSetting, deadline: Deadline) -> Result<(), SqlError>;

    fn query(&mut self, sql: &str, deadline: Deadline) -> Result<SqlReply, SqlError>;
}

pub(super) struct SqlSession<L> {
    pub link: L,
    pub settings: SessionSettings,
}

/// The outcome of a transaction whose `COMMIT` was not sent.
fn uncommitted(error: SqlError) -> CallError {
    match error {
        SqlError::Conflict(text) => CallError::Failed(text),
        // The server may have become a replica, or be shutting down.
        SqlError::Other(text) => CallError::Disconnected(text),
        SqlError::Timeout => timed_out(),
    }
}

impl<L: SqlLink> SqlSession<L> {
    fn statement(&mut self, sql: &str, deadline: Deadline) -> Result<Option<String>, CallError> {
        Ok(self.link.query(sql, deadline).map_err(uncommitted)?.value)
    }

    fn statements(&mut self, request: &Request, deadline: Deadline) -> Result<Value, SqlError> {
        self.link.begin(self.settings.level, deadline)?;
        let table = &self.settings.namespace;
        let select = |column: &str, key: i64| format!("SELECT {column} FROM {table} WHERE id = {key}");
        let upsert = |key: i64, column: &str, first: &str, next: &str| {
            format!("INSERT INTO {table} (id, {column}) VALUES ({key}, {first}) {} {column} = {next}", L::ON_CONFLICT)
        };
        let mut query = |sql: String| self.link.query(&sql, deadline);
        Ok(match request {
            Request::Read { key } => query(select("num", *key))?.value.map_or(Value::Nil, |text| number(&text)),
            Request::ReadCounter => {
                query(select("num", COUNTER_KEY))?.value.map_or(Value::Int(0), |text| number(&text))
            }
            Request::Write { key, value } => {
                query(upsert(*key, "num", &value.to_string(), &value.to_string()))?;
                Value::Nil
            }
            Request::Add { amount } => {
                query(upsert(COUNTER_KEY, "num", &amount.to_string(), &format!("{table}.num + {amount}")))?;
                Value::Nil
            }
            Request::CompareAndSet { key, old, new } => Value::Bool(
                query(format!("UPDATE {table} SET num = {new} WHERE id = {key} AND num = {old}"))?.matched > 0,
            ),
            Request::Transaction(steps) => {
                let mut completed = Vec::new();
                for step in steps {
                    let reply = query(match step.appended {
                        None => select("items", step.key),
                        Some(value) => {
                            let appended = format!("CONCAT({table}.items, ' {value}')");
                            upsert(step.key, "items", &format!("' {value}'"), &appended)
                        }
                    })?;
                    completed.push(step.completed(elements(&reply.value.unwrap_or_default())));
                }
                Value::list(completed)
            }
        })
    }
}

impl<L: SqlLink> Session for SqlSession<L> {
    fn default_level(&mut self, deadline: Deadline) -> Result<IsolationSetting, CallError> {
        self.statement(L::DEFAULT_LEVEL, deadline)?.unwrap_or_default().parse().map_err(CallError::Fatal)
    }

    fn identity(&mut self, deadline: Deadline) -> Option<String> {
        self.statement(L::IDENTITY, deadline).ok()?
    }

    fn require_writable(&mut self, deadline: Deadline) -> Result<(), CallError> {
        match self.statement(L::IS_READ_ONLY, deadline)?.map(|answer| answer.to_lowercase()).as_deref() {
            Some("on" | "1") => Err(CallError::Disconnected(super::session::READ_ONLY.to_owned())),
            _ => Ok(()),
        }
    }

    fn create(&mut self, deadline: Deadline) -> Result<(), CallError> {
        let columns = "id BIGINT PRIMARY KEY, num BIGINT, items TEXT";
        let sql = format!("CREATE TABLE {} ({columns}){}", self.settings.namespace, L::TABLE_OPTIONS);
        self.statement(&sql, deadline).map(drop)
    }

    fn remove(&mut self, _keys: &BTreeSet<i64>, deadline: Deadline) -> Result<(), CallError> {
        self.statement(&format!("DROP TABLE IF EXISTS {}", self.settings.namespace), deadline).map(drop)
    }

    fn perform(&mut self, request: &Request, deadline: Deadline) -> Result<Value, CallError> {
        let output = match self.statements(request, deadline) {
            Ok(output) => output,
            Err(SqlError::Conflict(text)) => {
                let is_usable = self.link.query("ROLLBACK", deadline).is_ok();
                return Err(if is_usable { CallError::Failed(text) } else { CallError::Disconnected(text) });
            }
            Err(error) => return Err(uncommitted(error)),
        };
        match self.link.query("COMMIT", deadline) {
            Ok(_) => Ok(output),
            Err(SqlError::Conflict(text)) => Err(CallError::Failed(text)),
            // For example, a shutdown while the commit waits for a replica.
            Err(SqlError::Other(text)) => Err(CallError::Unknown(text)),
            Err(SqlError::Timeout) => Err(timed_out()),
        }
    }
}
