//! Redis and Valkey. Errors: "Transactions" and the error reference in the documentation of Redis.

use super::address::DatabaseUrl;
use super::session::{COUNTER_KEY, Deadline, ListStep, Request, Session, SessionSettings, message, number, timed_out};
use crate::harness::CallError;
use causet_checkers::history::Value;
use redis::{
    Client, ClientTlsConfig, Cmd, Connection, ConnectionAddr, IntoConnectionInfo, RedisConnectionInfo, RedisError,
    TlsCertificates, Value as Reply, cmd,
};
use std::collections::BTreeSet;

/// Errors with which the server rejects a command before it runs it.
const REJECTIONS: [&str; 8] = ["BUSY", "EXECABORT", "LOADING", "MISCONF", "NOPERM", "NOREPLICAS", "OOM", "TRYAGAIN"];
/// The same, but another server may accept it.
const WRONG_SERVER: [&str; 6] = ["ASK", "CLUSTERDOWN", "MASTERDOWN", "MOVED", "NOAUTH", "READONLY"];
/// `SET` must stay the last call: the error of a later one could look like a rejection, although the write has happened.
const COMPARE_AND_SET: &str =
    "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('SET', KEYS[1], ARGV[2]) return 1 end return 0";
const KEYS_PER_DELETION: usize = 500;

pub(super) struct RedisSession {
    connection: Connection,
    namespace: String,
}

pub(super) fn connect(
    url: &DatabaseUrl,
    settings: SessionSettings,
    deadline: Deadline,
) -> Result<RedisSession, String> {
    let database = url.database.as_ref().and_then(|number| number.parse().ok()).unwrap_or(0);
    let mut login = RedisConnectionInfo::default().set_db(database).set_skip_set_lib_name();
    if let Some(user) = &url.user {
        login = login.set_username(user);
    }
    if let Some(password) = &url.password {
        login = login.set_password(password);
    }
    let (host, port) = (url.host.clone(), url.port);
    let address = match url.tls {
        Some(_) => ConnectionAddr::TcpTls { host, port, insecure: false, tls_params: None },
        None => ConnectionAddr::Tcp(host, port),
    };
    let connect = || {
        let info = address.into_connection_info()?.set_redis_settings(login);
        let client = match url.tls.clone() {
            None => Client::open(info)?,
            Some(tls) => {
                let client_tls =
                    tls.identity.map(|(client_cert, client_key)| ClientTlsConfig { client_cert, client_key });
                Client::build_with_tls(info, TlsCertificates { client_tls, root_cert: tls.roots })?
            }
        };
        client.get_connection_with_timeout(deadline.left())
    };
    Ok(RedisSession {
        connection: connect().map_err(|error| message(&classify(&error)).to_owned())?,
        namespace: settings.namespace,
    })
}

fn classify(error: &RedisError) -> CallError {
    let text = match error.code() {
        Some(code) => format!("{code} {}", error.detail().unwrap_or_default()),
        None => error.to_string(),
    };
    match error.code() {
        Some(code) if REJECTIONS.contains(&code) => CallError::Failed(text),
        Some(code) if WRONG_SERVER.contains(&code) => CallError::Disconnected(text),
        _ if error.is_timeout() => timed_out(),
        _ => CallError::Unknown(text),
    }
}

fn value(reply: &Reply) -> Value {
    match reply {
        Reply::Nil => Value::Nil,
        Reply::BulkString(bytes) => number(&String::from_utf8_lossy(bytes)),
        other => Value::str(&format!("{other:?}")),
    }
}

impl RedisSession {
    /// The braces keep all keys in one slot of a cluster.
    fn key(&self, key: i64) -> String {
        format!("{{{}}}:{key}", self.namespace)
    }

    fn ask(&mut self, command: &Cmd, deadline: Deadline) -> Result<Reply, CallError> {
        let mut ask = || {
            self.connection.set_write_timeout(Some(deadline.left()))?;
            self.connection.set_read_timeout(Some(deadline.left()))?;
            self.connection.send_packed_command(&command.get_packed_command())?;
            self.connection.recv_response()
        };
        match ask().map_err(|error| classify(&error))? {
            Reply::ServerError(error) => Err(classify(&error.into())),
            reply => Ok(reply),
        }
    }

    /// Each command waits for its reply: if `MULTI` were rejected, those after it would run on their own.
    fn transaction(&mut self, steps: &[ListStep], deadline: Deadline) -> Result<Value, CallError> {
        let mut commands = vec![cmd("MULTI")];
        commands.extend(steps.iter().map(|step| match step.appended {
            Some(value) => cmd("RPUSH").arg(self.key(step.key)).arg(value).clone(),
            None => cmd("LRANGE").arg(self.key(step.key)).arg(0).arg(-1).clone(),
        }));
        for command in &commands {
            // Closing the connection discards what is queued.
            self.ask(command, deadline).map_err(|error| match error {
                CallError::Failed(text) => CallError::Disconnected(text),
                error => error,
            })?;
        }
        // Redis has no rollback: after an error inside EXEC, the other commands have run.
        let unexpected = |reply: &Reply| CallError::Unknown(format!("EXEC returned {reply:?}"));
        let replies = match self.ask(&cmd("EXEC"), deadline) {
            Ok(Reply::Array(replies)) if replies.len() == steps.len() => replies,
            Ok(other) => return Err(unexpected(&other)),
            Err(CallError::Failed(text)) => return Err(CallError::Disconnected(text)),
            Err(error) => return Err(error),
        };
        let completed = steps.iter().zip(&replies).map(|(step, reply)| match (step.appended, reply) {
            (Some(_), Reply::Int(_)) => Ok(step.completed([])),
            (None, Reply::Array(list)) => Ok(step.completed(list.iter().map(value))),
            _ => Err(unexpected(reply)),
        });
        completed.collect::<Result<Vec<_>, _>>().map(Value::list)
    }
}

impl Session for RedisSession {
    /// Deletes a key that no workload uses. `ROLE` would need more rights.
    fn require_writable(&mut self, deadline: Deadline) -> Result<(), CallError> {
        self.ask(cmd("DEL").arg(self.key(-1)), deadline).map(drop)
    }

    fn remove(&mut self, keys: &BTreeSet<i64>, deadline: Deadline) -> Result<(), CallError> {
        let keys: Vec<String> = keys.iter().map(|&key| self.key(key)).collect();
        keys.chunks(KEYS_PER_DELETION).try_for_each(|keys| self.ask(cmd("DEL").arg(keys), deadline).map(drop))
    }

    fn perform(&mut self, request: &Request, deadline: Deadline) -> Result<Value, CallError> {
        let command = match request {
            Request::Transaction(steps) => return self.transaction(steps, deadline),
            Request::Read { key } => cmd("GET").arg(self.key(*key)).clone(),
            Request::ReadCounter => cmd("GET").arg(self.key(COUNTER_KEY)).clone(),
            Request::Write { key, value } => cmd("SET").arg(self.key(*key)).arg(value).clone(),
            Request::Add { amount } => cmd("INCRBY").arg(self.key(COUNTER_KEY)).arg(amount).clone(),
            Request::CompareAndSet { key, old, new } => {
                cmd("EVAL").arg(COMPARE_AND_SET).arg(1).arg(self.key(*key)).arg(old).arg(new).clone()
            }
        };
        Ok(match (request, self.ask(&command, deadline)?) {
            (Request::ReadCounter, Reply::Nil) => Value::Int(0),
            (Request::Read { .. } | Request::ReadCounter, reply) => value(&reply),
            (Request::CompareAndSet { .. }, Reply::Int(changed)) => Value::Bool(changed == 1),
            (Request::Write { .. }, Reply::Okay) | (Request::Add { .. }, Reply::Int(_)) => Value::Nil,
            (_, reply) => return Err(CallError::Fatal(format!("unexpected reply: {reply:?}"))),
        })
    }
}
