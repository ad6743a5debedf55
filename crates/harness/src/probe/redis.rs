//! Redis and Valkey: alone, as a cluster, or behind Sentinels. Sources: "Transactions", "Redis cluster specification",
//! "Sentinel client spec" and the error reference in the documentation of Redis.
//!
//! In a cluster, all keys share one slot: on the shard of `--read-from`, or else of the first URL. Clients follow
//! `MOVED` when they connect, and `ASK` immediately. They ask a Sentinel for the primary on each connection, so its
//! password must be the primary's, or none.

use super::address::DatabaseUrl;
use super::redis_link::{RedisLink, UNKNOWN_COMMAND, classify};
use super::session::{COUNTER_KEY, ListStep, Referral, Request, Session, SessionSettings, message, number};
use crate::runner::CallError;
use causet_checkers::history::Value;
use causet_platform::database::deadline::Deadline;
use redis::{Cmd, Value as Reply, cmd};
use std::collections::{BTreeMap, BTreeSet};

/// `SET` must stay the last call: the error of a later one could look like a rejection, although the write has happened.
const COMPARE_AND_SET: &str =
    "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('SET', KEYS[1], ARGV[2]) return 1 end return 0";
const KEYS_PER_DELETION: usize = 500;

pub(super) struct RedisSession {
    link: RedisLink,
    url: DatabaseUrl,
    namespace: String,
    /// While the slot migrates: the address that `ASK` has named, and the connection to it.
    importing: Option<(String, RedisLink)>,
}

pub(super) fn connect(
    url: &DatabaseUrl,
    settings: SessionSettings,
    deadline: Deadline,
) -> Result<RedisSession, String> {
    let mut link = RedisLink::open(url, deadline)?;
    if settings.is_replica {
        // A replica in a cluster redirects reads without this. Other servers refuse it, and don't need it.
        link.exchange(&cmd("READONLY"), deadline).map_err(|error| message(&error).to_owned())?;
    }
    Ok(RedisSession { link, url: url.clone(), namespace: settings.namespace, importing: None })
}

/// The server in an error `CODE SLOT HOST:PORT`.
fn redirection(error: &CallError, code: &str, from: &DatabaseUrl) -> Option<DatabaseUrl> {
    let [found, _, address] = message(error).split(' ').collect::<Vec<_>>()[..] else { return None };
    let (host, port) = address.rsplit_once(':').filter(|_| found == code)?;
    Some(from.at(host, port.parse().ok()?))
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

    /// Does something at this server, or at the one that `ASK` names. That error means that nothing was done.
    fn following_ask<T>(
        &mut self,
        deadline: Deadline,
        work: impl Fn(&mut RedisLink) -> Result<T, CallError>,
    ) -> Result<T, CallError> {
        let result = work(&mut self.link);
        let Some(target) = result.as_ref().err().and_then(|error| redirection(error, "ASK", &self.url)) else {
            return result;
        };
        let unsent = |error: CallError| CallError::Disconnected(message(&error).to_owned());
        // A transaction may be open. Otherwise this is refused, which does no harm.
        self.link.exchange(&cmd("DISCARD"), deadline).map_err(unsent)?;
        let link = match self.importing.take().filter(|(address, _)| *address == target.to_string()) {
            Some((_, link)) => link,
            None => RedisLink::open(&target, deadline).map_err(CallError::Disconnected)?,
        };
        let (_, link) = self.importing.insert((target.to_string(), link));
        link.ask(&cmd("ASKING"), deadline).map_err(unsent)?;
        work(link)
    }

    fn ask(&mut self, command: &Cmd, deadline: Deadline) -> Result<Reply, CallError> {
        self.following_ask(deadline, |link| link.ask(command, deadline))
    }

    /// The primary that this server watches, if it is a Sentinel.
    fn watched_primary(&mut self, deadline: Deadline) -> Result<DatabaseUrl, CallError> {
        let refuse = |problem: String| CallError::Disconnected(format!("this is a Sentinel, and {problem}"));
        let masters = self.link.ask(cmd("SENTINEL").arg("MASTERS"), deadline)?;
        let masters: Vec<BTreeMap<String, String>> = redis::from_redis_value(masters).unwrap_or_default();
        let names: Vec<&str> = masters.iter().filter_map(|master| Some(&**master.get("name")?)).collect();
        let name = match (self.url.master.as_deref(), &names[..]) {
            (Some(name), _) if names.contains(&name) => name,
            (None, [only]) => only,
            (_, []) => return Err(refuse("it watches no primary".to_owned())),
            _ => return Err(refuse(format!("it watches {}; choose one with `?master=NAME`", names.join(", ")))),
        };
        let address = self.link.ask(cmd("SENTINEL").arg("GET-MASTER-ADDR-BY-NAME").arg(name), deadline)?;
        let (host, port): (String, u16) =
            redis::from_redis_value(address).map_err(|_| refuse(format!("it has no address of {name}")))?;
        Ok(self.url.at(&host, port))
    }

    fn transaction(&mut self, steps: &[ListStep], deadline: Deadline) -> Result<Value, CallError> {
        let mut commands = vec![cmd("MULTI")];
        commands.extend(steps.iter().map(|step| match step.appended {
            Some(value) => cmd("RPUSH").arg(self.key(step.key)).arg(value).clone(),
            None => cmd("LRANGE").arg(self.key(step.key)).arg(0).arg(-1).clone(),
        }));
        commands.push(cmd("EXEC"));
        // Each command waits for its reply: if `MULTI` were rejected, those after it would run on their own.
        let send =
            |link: &mut RedisLink| commands.iter().try_fold(Reply::Nil, |_, command| link.ask(command, deadline));
        // Redis has no rollback: after an error inside EXEC, the other commands have run.
        let unexpected = |reply: &Reply| CallError::Unknown(format!("EXEC returned {reply:?}"));
        let replies = match self.following_ask(deadline, send) {
            Ok(Reply::Array(replies)) if replies.len() == steps.len() => replies,
            Ok(other) => return Err(unexpected(&other)),
            // Closing the connection discards what is queued.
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
    fn identity(&mut self, deadline: Deadline) -> Option<String> {
        let info: String = redis::from_redis_value(self.link.ask(cmd("INFO").arg("server"), deadline).ok()?).ok()?;
        info.lines().find_map(|line| line.strip_prefix("run_id:")).map(str::to_owned)
    }

    /// Reads a key that no workload uses. Other errors are left to the operations.
    fn referral(&mut self, deadline: Deadline) -> Result<Option<Referral>, CallError> {
        let read = cmd("GET").arg(self.key(-1)).clone();
        let Reply::ServerError(error) = self.link.exchange(&read, deadline)? else { return Ok(None) };
        match classify(&error.into()) {
            error if message(&error).starts_with(UNKNOWN_COMMAND) => {
                Ok(Some(Referral::Primary(self.watched_primary(deadline)?)))
            }
            error => Ok(redirection(&error, "MOVED", &self.url).map(Referral::Shard)),
        }
    }

    /// Deletes a key that no workload uses. `ROLE` would need more rights.
    fn require_writable(&mut self, deadline: Deadline) -> Result<(), CallError> {
        self.ask(cmd("DEL").arg(self.key(-1)), deadline).map(drop)
    }

    fn remove(&mut self, keys: &BTreeSet<i64>, deadline: Deadline) -> Result<(), CallError> {
        let keys: Vec<String> = keys.iter().map(|&key| self.key(key)).collect();
        let mut delete = |keys: &[String]| self.ask(cmd("DEL").arg(keys), deadline).map(drop);
        keys.chunks(KEYS_PER_DELETION).try_for_each(|keys| match delete(keys) {
            // While a slot migrates, a command with several keys needs them all on one server.
            Err(error) if message(&error).starts_with("TRYAGAIN") => keys.chunks(1).try_for_each(&mut delete),
            result => result,
        })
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
