//! PostgreSQL. Errors: "Serialization Failure Handling" and "PostgreSQL Error Codes" in its manual.

use super::IsolationSetting;
use super::address::{DatabaseUrl, SessionTarget};
use super::session::{READ_ONLY, SessionSettings};
use super::sql::{SqlError, SqlLink, SqlReply, SqlSession};
use super::transport::Driver;
use causet_platform::database::deadline::Deadline;
use causet_platform::database::postgres::{describe, negotiate};
use tokio_postgres::{Client, SimpleQueryMessage};

/// serialization_failure, deadlock_detected and lock_not_available. Not all of class 40: 40003 is
/// statement_completion_unknown.
const CONFLICTS: [&str; 3] = ["40001", "40P01", "55P03"];
/// The share of an operation's time that it may wait for one lock.
const LOCK_WAIT_DIVISOR: u128 = 20;

pub(super) struct PostgresLink {
    client: Client,
    is_replica: bool,
    driver: Driver,
}

pub(super) fn connect(
    url: &DatabaseUrl,
    settings: SessionSettings,
    deadline: Deadline,
) -> Result<SqlSession<PostgresLink>, String> {
    let driver = Driver::new()?;
    let client = driver.run(deadline, negotiate(url)).ok_or("timeout")??;
    let mut link = PostgresLink { client, is_replica: settings.is_replica, driver };
    link.require(url.postgres.target, deadline)?;
    Ok(SqlSession { link, settings })
}

impl PostgresLink {
    /// Fails unless the session is what `target_session_attrs` asks for.
    fn require(&mut self, target: SessionTarget, deadline: Deadline) -> Result<(), String> {
        let question = match target {
            SessionTarget::Any => return Ok(()),
            SessionTarget::ReadWrite | SessionTarget::ReadOnly => Self::IS_READ_ONLY,
            SessionTarget::Primary | SessionTarget::Standby => "SELECT pg_is_in_recovery()",
        };
        let reply = self.query(question, deadline).map_err(|error| match error {
            SqlError::Conflict(text) | SqlError::Other(text) => text,
            SqlError::Timeout => "timeout".to_owned(),
        })?;
        let wants_standby = matches!(target, SessionTarget::ReadOnly | SessionTarget::Standby);
        match (matches!(reply.value.as_deref(), Some("on" | "t")), wants_standby) {
            (true, false) => Err(READ_ONLY.to_owned()),
            (false, true) => Err("target_session_attrs asks for a server that only reads".to_owned()),
            _ => Ok(()),
        }
    }
}

impl SqlLink for PostgresLink {
    const DEFAULT_LEVEL: &str = "SHOW default_transaction_isolation";
    const IS_READ_ONLY: &str = "SHOW transaction_read_only";
    const IDENTITY: &str = "SELECT extract(epoch FROM pg_postmaster_start_time()) || ' ' || current_setting('port')";
    const TABLE_OPTIONS: &str = "";
    const ON_CONFLICT: &str = "ON CONFLICT (id) DO UPDATE SET";

    fn begin(&mut self, level: IsolationSetting, deadline: Deadline) -> Result<(), SqlError> {
        // A standby refuses serializable transactions.
        let level = if self.is_replica { level.min(IsolationSetting::RepeatableRead) } else { level };
        // The server looks for deadlocks only after a second, and only a superuser may change that. The setting is local,
        // because a pooler may give the connection to others.
        let wait_ms = (deadline.left().as_millis() / LOCK_WAIT_DIVISOR).max(1);
        self.query(&format!("BEGIN ISOLATION LEVEL {}; SET LOCAL lock_timeout = {wait_ms}", level.sql()), deadline)
            .map(drop)
    }

    fn query(&mut self, sql: &str, deadline: Deadline) -> Result<SqlReply, SqlError> {
        let messages = self.driver.run(deadline, self.client.simple_query(sql)).ok_or(SqlError::Timeout)?;
        let messages = messages.map_err(|error| match error.code() {
            Some(state) if CONFLICTS.contains(&state.code()) => SqlError::Conflict(describe(&error)),
            _ => SqlError::Other(describe(&error)),
        })?;
        let mut reply = SqlReply::default();
        for message in messages.iter().rev() {
            match message {
                SimpleQueryMessage::Row(row) => {
                    reply.value = row.try_get(row.len().saturating_sub(1)).ok().flatten().map(str::to_owned);
                }
                SimpleQueryMessage::CommandComplete(rows) => reply.matched = *rows,
                _ => {}
            }
        }
        Ok(reply)
    }
}
