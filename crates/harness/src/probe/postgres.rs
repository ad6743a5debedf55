//! PostgreSQL. Errors: "Serialization Failure Handling" and "PostgreSQL Error Codes" in its manual.

use super::IsolationSetting;
use super::address::{DatabaseUrl, Fallback, SessionTarget};
use super::session::{Deadline, READ_ONLY, SessionSettings};
use super::sql::{SqlError, SqlLink, SqlReply, SqlSession};
use super::transport::{self, Driver};
use causet_systems::net::Duplex;
use std::error::Error as _;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio_postgres::config::SslMode;
use tokio_postgres::{Client, Config, NoTls, SimpleQueryMessage};

/// The protocol's SSLRequest: its length and its code.
const SSL_REQUEST: [u32; 2] = [8, 80_877_103];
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

/// Logs in with or without TLS. As in libpq, `prefer` and `allow` try the other way after any refusal by the server.
pub(super) async fn negotiate(url: &DatabaseUrl) -> Result<Client, String> {
    let fallback = if url.tls.is_some() { url.postgres.fallback } else { Fallback::Never };
    let mut has_tls = url.tls.is_some() && fallback != Fallback::ToTls;
    let mut stream = transport::connect(url).await?;
    if has_tls && !offers_tls(&mut stream).await? {
        return match fallback {
            Fallback::ToPlain => log_in(stream, url, false).await,
            _ => Err("the server has no TLS; `?sslmode=disable` connects without it".to_owned()),
        };
    }
    let first = match log_in(stream, url, has_tls).await {
        Err(error) if fallback != Fallback::Never => error,
        result => return result,
    };
    has_tls = !has_tls;
    let mut stream = transport::connect(url).await?;
    if has_tls && !offers_tls(&mut stream).await? {
        return Err(first);
    }
    let way = if has_tls { "with" } else { "without" };
    let both = |second: String| if second == first { second } else { format!("{first}; {way} TLS: {second}") };
    log_in(stream, url, has_tls).await.map_err(both)
}

async fn offers_tls(stream: &mut Box<dyn Duplex>) -> Result<bool, String> {
    stream.write_all(&SSL_REQUEST.map(u32::to_be_bytes).concat()).await.map_err(|error| error.to_string())?;
    match stream.read_u8().await.map_err(|error| error.to_string())? {
        b'S' => Ok(true),
        b'N' => Ok(false),
        _ => Err("the server did not answer the request for TLS as PostgreSQL does".to_owned()),
    }
}

async fn log_in(stream: Box<dyn Duplex>, url: &DatabaseUrl, has_tls: bool) -> Result<Client, String> {
    let mut config = Config::new();
    // The stream has TLS before the client gets it.
    config.ssl_mode(SslMode::Disable).application_name(url.postgres.application_name.as_deref().unwrap_or("causet"));
    if let Some(user) = &url.user {
        config.user(user);
    }
    if let Some(password) = &url.password {
        config.password(password);
    }
    if let Some(database) = &url.database {
        config.dbname(database);
    }
    if let Some(options) = &url.postgres.options {
        config.options(options);
    }
    let stream = if has_tls { transport::secure(stream, url).await? } else { stream };
    let (client, connection) = config.connect_raw(stream, NoTls).await.map_err(|error| describe(&error))?;
    tokio::spawn(connection);
    Ok(client)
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

pub(super) fn describe(error: &tokio_postgres::Error) -> String {
    match (error.as_db_error(), error.source()) {
        (Some(error), _) => format!("{} ({})", error.message(), error.code().code()),
        (None, Some(source)) => format!("{error}: {source}"),
        (None, None) => error.to_string(),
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
