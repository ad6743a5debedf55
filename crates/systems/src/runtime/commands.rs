//! The commands of clients, as operations of the system.
//!
//! Keys and values are arbitrary bytes; spans and `CALL` represent them as ISO 8859-1. Where a system has
//! compare-and-set, the results of `DEL`, `APPEND` and `INCR` are exact. In `kv` and `filestore`, the count that `DEL`
//! returns comes from a preceding read.

use super::clients::Session;
use super::input::Caller;
use super::pipelined::{Get, LONGEST_KEY, MOST_KEYS};
use super::resp::Frame;
use crate::algorithms::ResolvingKv;
use crate::algorithms::cache::{interface::EVENTUAL, interface::GET_MANY, is_cache};
use crate::algorithms::common::joined::JOINED_WRITES;
use crate::algorithms::common::multi_key::{
    CAS_AND_PERSIST, MAX_READ_BYTES, MULTI_GET, MULTI_PUT, SMALL_MULTI_GET, TOO_LARGE,
};
use crate::algorithms::common::transaction::{StepError, parse_integer};
use crate::algorithms::common::{bytes_of, text_of};
use crate::algorithms::is_paxos_instance;
use crate::node::{ClientOperation, Response};
use causet_checkers::history::Value;
use causet_formats::{json_text, json_value};
use causet_traces::trace_context::TraceParent;

/// A reply, or the text of an error.
pub(super) type Replied = Result<Frame, String>;

pub(super) const OK: Frame = Frame::Status("OK");
const FAILED: &str = "FAILED the operation did not take effect";
const UNKNOWN: &str = "UNKNOWN the operation may or may not take effect";
/// How many bytes an `MGET` may collect key by key without waiting for its turn.
const FEW_BYTES: usize = 16 << 10;
/// How often a command that reads and then writes begins again because another was faster.
const MOST_CONFLICTS: usize = 1000;

/// How to use each command, for errors.
const USAGE: &[&str] = &[
    "PING [text]",
    "ECHO text",
    "AUTH [user] secret",
    "SELECT 0",
    "GET key",
    "MGET key…",
    "SET key value [NX | IFEQ old]",
    "MSET key value [key value]…",
    "SETNX key value",
    "DEL key…",
    "EXISTS key…",
    "STRLEN key",
    "APPEND key value",
    "INCR key",
    "DECR key",
    "INCRBY key amount",
    "DECRBY key amount",
    "CAS key old new",
    "LEVEL level",
    "CALL function [key [input]]",
    "TRACEPARENT header",
    "MAPREDUCE input output",
    "MULTI",
    "DISCARD",
];

/// The commands and options that only systems with transactions have.
const TRANSACTIONAL_USAGE: &[&str] = &[
    "SET key value [NX | XX | IFEQ old] [GET] [EX seconds | PX ms | EXAT time | PXAT time | KEEPTTL]",
    "SETEX key seconds value",
    "PSETEX key ms value",
    "EXPIRE key seconds [NX | XX | GT | LT]",
    "PEXPIRE key ms [NX | XX | GT | LT]",
    "TTL key",
    "PTTL key",
    "PERSIST key",
    "DBSIZE",
];

pub(super) fn value(bytes: &[u8]) -> Value {
    Value::str(&text_of(bytes))
}

/// What a value is for a client of Redis, which knows only strings.
pub(super) fn bytes(value: &Value) -> Option<Vec<u8>> {
    match value {
        Value::Nil => None,
        Value::Str(text) => Some(bytes_of(text).unwrap_or(text.as_bytes().into()).into_owned()),
        other => Some(json_text(other).into_bytes()),
    }
}

fn integer(word: &[u8]) -> Result<i64, String> {
    parse_integer(&text_of(word)).ok_or_else(|| StepError::NotAnInteger.to_string())
}

fn shown(word: &[u8]) -> String {
    String::from_utf8_lossy(&word[..word.len().min(64)]).into_owned()
}

fn too_large() -> String {
    format!("ERR the values have more than {MAX_READ_BYTES} bytes; ask for fewer keys")
}

fn output(response: Response) -> Result<Value, String> {
    match response {
        Response::Ok(output) => Ok(output),
        Response::Fail => Err(FAILED.to_owned()),
        Response::Unknown => Err(UNKNOWN.to_owned()),
    }
}

impl Session {
    pub(super) async fn command(&mut self, name: &[u8], arguments: &[Vec<u8>]) -> Replied {
        let name = shown(name).to_ascii_uppercase();
        let arguments: Vec<&[u8]> = arguments.iter().map(Vec::as_slice).collect();
        let replied = match (&*name, &arguments[..]) {
            ("QUIT", _) => {
                self.ends = true;
                Ok(OK)
            }
            // A web page can make a browser send a request to any port, and its body would be taken for commands.
            ("POST" | "HOST:", _) => {
                self.ends = true;
                Err("ERR this is not a web server".to_owned())
            }
            ("AUTH", [secret] | [_, secret]) => self.admit(secret).map(|()| OK),
            ("HELLO", arguments) => self.hello(arguments),
            _ if !self.is_admitted => Err("NOAUTH Authentication required.".to_owned()),
            _ if self.multi.is_some() => self.in_multi(&name, &arguments).await,
            ("MULTI", []) => self.begin(),
            ("EXEC" | "DISCARD", _) => Err(format!("ERR {name} without MULTI")),
            _ if self.is_transactional(&name, &arguments) => self.transact(&name, &arguments).await,
            ("TRACEPARENT", [header]) => {
                let span = TraceParent::parse(&shown(header)).ok();
                self.parent = span.map(|span| Caller { span, records_operation: true });
                return self.parent.map(|_| OK).ok_or_else(|| "ERR expected a W3C traceparent".to_owned());
            }
            ("CALL", [function, rest @ ..]) if rest.len() <= 2 => self.call(function, rest).await,
            ("MEMBERS", names) => self.members(names).await,
            ("STAT", name) if self.gateway.about.entry.id == "filestore" => self.stat(name).await,
            ("MAPREDUCE", [input, output]) => self.map_reduce(input, output).await,
            ("INFO", _) => Ok(self.info().await),
            (
                "GET" | "MGET" | "MSET" | "SET" | "SETNX" | "DEL" | "EXISTS" | "STRLEN" | "APPEND" | "CAS" | "INCR"
                | "DECR" | "INCRBY" | "DECRBY",
                _,
            ) => self.of_keys(&name, &arguments).await,
            _ => self.of_connection(&name, &arguments),
        };

        // A caller's span before MULTI is the parent of the transaction.
        if self.multi.is_none() {
            self.parent = None;
        }
        replied
    }

    /// Returns the output of an operation, or the text of an error.
    pub(super) async fn perform(&mut self, operation: ClientOperation) -> Result<Value, String> {
        let (system, function) = (self.gateway.about.entry.id, operation.function.clone());
        let invalid =
            || format!("ERR {system} takes no `{function}` with this key and input; see `causet explain {system}`");
        output(self.submit(operation).await.ok_or_else(invalid)?)
    }

    fn admit(&mut self, secret: &[u8]) -> Result<(), String> {
        let is_right = self.gateway.is_secret(secret).ok_or("ERR this server has no secret")?;
        self.is_admitted |= is_right;
        if is_right { Ok(()) } else { Err("WRONGPASS the secret is wrong".to_owned()) }
    }

    fn hello(&mut self, arguments: &[&[u8]]) -> Replied {
        let version = match arguments.first().copied() {
            None => self.version,
            Some([digit @ (b'2' | b'3')]) => digit - b'0',
            Some(_) => return Err("NOPROTO unsupported protocol version".to_owned()),
        };
        if let Some([_, _, secret]) = arguments.windows(3).find(|three| three[0].eq_ignore_ascii_case(b"AUTH")) {
            self.admit(secret)?;
        }
        if !self.is_admitted {
            return Err("NOAUTH Authentication required.".to_owned());
        }
        self.version = version;
        let pairs = [
            ("server", Frame::text("causet")),
            ("version", Frame::text(env!("CARGO_PKG_VERSION"))),
            ("proto", Frame::Int(version.into())),
            ("id", Frame::Int(self.slot.into())),
            ("mode", Frame::text("standalone")),
            ("role", Frame::text("master")),
            ("modules", Frame::List(Vec::new())),
        ];
        Ok(Frame::Map(pairs.map(|(name, value)| (Frame::text(name), value)).into()))
    }

    async fn info(&self) -> Frame {
        let (version, system, me) = (env!("CARGO_PKG_VERSION"), self.gateway.about.entry.id, self.gateway.layout.me);
        let mut text = format!("# Server\r\ncauset_version:{version}\r\nsystem:{system}\r\nid:n{me}\r\nloading:0\r\n");
        if let Some(standing) = self.gateway.standing().await {
            text += &format!("\r\n# Replication\r\nroles:{}\r\n", standing.roles.join(","));
            text.extend(standing.leader.map(|leader| format!("leader:n{leader}\r\n")));
            text.extend(standing.log.map(super::metrics::info_fields));
            text.extend(standing.hits.map(super::metrics::info_stats));
        }
        Frame::text(&text)
    }

    /// The commands without an operation.
    pub(super) fn of_connection(&mut self, name: &str, arguments: &[&[u8]]) -> Replied {
        let about = self.gateway.about;
        let is = |word: &[u8], known: &str| word.eq_ignore_ascii_case(known.as_bytes());
        Ok(match (name, arguments) {
            ("PING", []) => Frame::Status("PONG"),
            ("PING" | "ECHO", [text]) => Frame::Bytes(text.to_vec()),
            ("SELECT", [b"0"]) => OK,
            ("CLIENT", [what, ..]) if is(what, "SETINFO") || is(what, "SETNAME") => OK,
            ("CONFIG", [what, names @ ..]) if is(what, "GET") => {
                let known = [("save", ""), ("appendonly", "yes"), ("appendfsync", "always")].into_iter();
                let asked = known.filter(|(known, _)| names.iter().any(|name| is(name, known)));
                Frame::Map(asked.map(|(name, value)| (Frame::text(name), Frame::text(value))).collect())
            }
            ("LEVEL", [level]) => {
                let mut levels: Vec<&str> = about.promises.iter().filter_map(|promise| promise.level).collect();
                levels.dedup();
                if is_cache(about) {
                    levels = vec!["linearizable", EVENTUAL];
                }
                let known = if levels.is_empty() { "only one".to_owned() } else { levels.join(", ") };
                let found = levels.into_iter().find(|known| is(level, known));
                self.level = Some(
                    found.ok_or_else(|| format!("ERR no level '{}': {} has {known}", shown(level), about.entry.id))?,
                );
                OK
            }
            _ => return Err(self.misused(name)),
        })
    }

    /// Any operation of the system, with its key, input and output as in a history.
    async fn call(&mut self, function: &[u8], rest: &[&[u8]]) -> Replied {
        let json = |at: usize| {
            let Some(text) = rest.get(at) else { return Ok(Value::Nil) };
            std::str::from_utf8(text)
                .ok()
                .and_then(json_value)
                .ok_or_else(|| format!("ERR '{}' is not JSON", shown(text)))
        };
        let operation = ClientOperation::new(shown(function), Some(json(0)?).filter(|key| !key.is_nil()), json(1)?);
        if operation.function == "members" || operation.function == "transfer" && operation.input.as_int().is_some() {
            return Err("ERR CALL can't change the servers of a cluster; in raft and cache, MEMBERS can".to_owned());
        }
        // No model has this operation, so it must not get into a recorded history.
        if operation.function == GET_MANY && is_cache(self.gateway.about) {
            return Err("ERR CALL can't read several keys; MGET can".to_owned());
        }
        if operation.function == JOINED_WRITES && self.gateway.is_multi_key {
            return Err("ERR CALL can't join writes; a pipeline can".to_owned());
        }
        if self.gateway.is_multi_key
            && operation.key.is_none()
            && matches!(&*operation.function, MULTI_GET | SMALL_MULTI_GET)
        {
            return Ok(Frame::text(&json_text(&self.multi_get(operation.input).await?)));
        }
        if self.gateway.about.entry.id == "paxos"
            && matches!(&*operation.function, "propose" | "learn")
            && !operation.key.as_ref().is_some_and(is_paxos_instance)
        {
            return Err(r#"ERR the key must be an instance number, such as 7 or "k7""#.to_owned());
        }
        if operation.input.as_str().is_some_and(|text| text.starts_with('\0')) && operation.function == "count" {
            return Err("ERR the text begins with a zero byte".to_owned());
        }
        Ok(Frame::text(&json_text(&self.perform(operation).await?)))
    }

    async fn on(&mut self, function: &'static str, key: &[u8], input: Value) -> Result<Value, String> {
        // A client of `kv` remembers every key that it has seen, which linearizable operations do not need.
        let about = self.gateway.about;
        self.is_new |= self.level.is_none() && about.entry.id == "kv" && !ResolvingKv::is_described_by(about);
        self.perform(ClientOperation::new(function, value(key), input)).await
    }

    /// Whether the system can compare and set.
    fn has_cas(&self) -> bool {
        !["kv", "filestore"].contains(&self.gateway.about.entry.id)
    }

    async fn cas(&mut self, key: &[u8], old: Value, new: Value) -> Result<bool, String> {
        if !self.has_cas() {
            return Err(format!("ERR {} can't compare and set", self.gateway.about.entry.id));
        }
        Ok(self.on("cas", key, Value::list([old, new])).await? == Value::Bool(true))
    }

    /// The read on which a write depends. If it were stale, `DEL` could skip a key that exists.
    async fn get_for_update(&mut self, key: &[u8]) -> Result<Value, String> {
        let level = self.level;
        self.level = level.filter(|_| !is_cache(self.gateway.about));
        let found = self.on("get", key, Value::Nil).await;
        self.level = level;
        found
    }

    /// Like every `SET`, it removes the key's deadline.
    async fn set_if_equal(&mut self, key: &[u8], old: Value, new: Value) -> Result<bool, String> {
        if !self.gateway.is_multi_key {
            return self.cas(key, old, new).await;
        }
        Ok(self.on(CAS_AND_PERSIST, key, Value::list([old, new])).await? == Value::Bool(true))
    }

    /// Replaces a value by a function of it, atomically. Returns both.
    async fn update(
        &mut self,
        key: &[u8],
        change: impl Fn(&Value) -> Result<Value, String>,
    ) -> Result<(Value, Value), String> {
        let gateway = self.gateway.clone();
        let _turn = gateway.turns[crc32c::crc32c(key) as usize % gateway.turns.len()].lock().await;
        for _ in 0..MOST_CONFLICTS {
            let old = self.get_for_update(key).await?;
            let new = change(&old)?;
            if old == new || self.cas(key, old.clone(), new.clone()).await? {
                return Ok((old, new));
            }
        }
        Err(FAILED.to_owned())
    }

    /// Returns whether the key was there.
    async fn delete(&mut self, key: &[u8]) -> Result<bool, String> {
        if self.has_cas() {
            return Ok(!self.update(key, |_| Ok(Value::Nil)).await?.0.is_nil());
        }
        let old = self.on("get", key, Value::Nil).await?;
        self.on("delete", key, Value::Nil).await.map(|_| !old.is_nil())
    }

    /// Returns the new length.
    async fn append(&mut self, key: &[u8], more: &[u8]) -> Result<i64, String> {
        if self.gateway.about.entry.id == "filestore" {
            return Ok(self.on("append", key, value(more)).await?.as_int().unwrap_or(0));
        }
        let largest = self.gateway.largest;
        let longer = |old: &Value| match [&bytes(old).unwrap_or_default(), more].concat() {
            new if new.len() > largest => Err(format!("ERR a value has at most {largest} bytes")),
            new => Ok(value(&new)),
        };
        Ok(bytes(&self.update(key, longer).await?.1).map_or(0, |new| new.len() as i64))
    }

    /// Returns the new number.
    async fn increment(&mut self, key: &[u8], amount: i64) -> Replied {
        if !self.has_cas() {
            let system = self.gateway.about.entry.id;
            return Err(format!("ERR {system} can't compare and set, so it can't increment atomically"));
        }
        let number = |value: &Value| bytes(value).map_or(Ok(0), |digits| integer(&digits));
        let add = |old: &Value| match number(old)?.checked_add(amount) {
            Some(sum) => Ok(Value::str(&sum.to_string())),
            None => Err(StepError::Overflow.to_string()),
        };
        number(&self.update(key, add).await?.1).map(Frame::Int)
    }

    /// The values of the first keys, at least one: as many as one operation returns.
    async fn get_some(&mut self, keys: &[&[u8]]) -> Result<Vec<Option<Vec<u8>>>, String> {
        if !self.gateway.joins_reads {
            return Ok(vec![bytes(&self.on("get", keys[0], Value::Nil).await?)]);
        }

        let keys = Value::list(keys.iter().take(MOST_KEYS).map(|key| value(key)));
        let values = self.perform(ClientOperation::new(GET_MANY, None, keys)).await?;
        let values = values.as_list().filter(|values| !values.is_empty()).ok_or(FAILED)?;
        Ok(values.iter().map(bytes).collect())
    }

    /// The replies to the first commands of a run, at least one.
    pub(super) async fn get_together(&mut self, run: &[Get]) -> Vec<Frame> {
        let keys: Vec<&[u8]> = run.iter().map(|get| &*get.key).collect();
        match self.get_some(&keys).await {
            Ok(values) => values.into_iter().map(|found| found.map_or(Frame::Nil, Frame::Bytes)).collect(),
            Err(why) => run.iter().map(|_| Frame::Error(why.clone())).collect(),
        }
    }

    /// Reads a list of keys atomically. If their values turn out to be large, it waits for its turn and reads them again.
    async fn multi_get(&mut self, keys: Value) -> Result<Value, String> {
        let values = self.perform(ClientOperation::new(SMALL_MULTI_GET, None, keys.clone())).await?;
        if values != TOO_LARGE {
            return Ok(values);
        }

        let gateway = self.gateway.clone();
        let _turn = gateway.collecting.acquire().await;
        let values = self.perform(ClientOperation::new(MULTI_GET, None, keys)).await?;
        if values == TOO_LARGE { Err(too_large()) } else { Ok(values) }
    }

    /// Writes keys and values, which alternate, atomically.
    async fn multi_put(&mut self, words: &[&[u8]]) -> Replied {
        if !self.gateway.is_multi_key {
            return Err(format!("ERR {} can't write several keys atomically: use SET", self.gateway.about.entry.id));
        }
        let pairs = words.chunks(2).map(|pair| Value::list(pair.iter().map(|word| value(word))));
        self.perform(ClientOperation::new(MULTI_PUT, None, Value::list(pairs))).await.map(|_| OK)
    }

    /// Reads one key after the other.
    async fn get_all(&mut self, keys: &[&[u8]]) -> Replied {
        let gateway = self.gateway.clone();
        let (mut values, mut collected, mut turn) = (Vec::new(), 0, None);
        while values.len() < keys.len() {
            let found = self.get_some(&keys[values.len()..]).await?;
            let size: usize = found.iter().flatten().map(Vec::len).sum();
            if turn.is_none() && collected + size > FEW_BYTES {
                turn = gateway.collecting.try_acquire().ok();
                if turn.is_none() {
                    // Any number of connections may wait here, so they must not hold a large value.
                    drop(found);
                    turn = gateway.collecting.acquire().await.ok();
                    continue;
                }
            }

            collected += size;
            if collected > MAX_READ_BYTES {
                return Err(too_large());
            }
            values.extend(found.into_iter().map(|found| found.map_or(Frame::Nil, Frame::Bytes)));
        }
        Ok(Frame::List(values))
    }

    pub(super) fn misused(&self, name: &str) -> String {
        let transactional = if self.gateway.is_multi_key { TRANSACTIONAL_USAGE } else { &[] };
        match transactional.iter().chain(USAGE).find(|usage| usage.split(' ').next() == Some(name)) {
            Some(usage) => format!("ERR wrong arguments: expected {usage}"),
            None => format!("ERR unknown command '{name}'"),
        }
    }

    pub(super) fn check_sizes(&self, name: &str, arguments: &[&[u8]]) -> Result<(), String> {
        let largest = self.gateway.largest;
        let keys = if matches!(name, "MGET" | "MSET" | "DEL" | "EXISTS") { arguments.len() } else { 1 };
        let stride = if name == "MSET" { 2 } else { 1 };
        if arguments.iter().take(keys).step_by(stride).any(|key| key.len() > LONGEST_KEY)
            || arguments.iter().any(|word| word.len() > largest)
        {
            return Err(format!("ERR a key has at most {LONGEST_KEY} bytes, and a value {largest}"));
        }
        Ok(())
    }

    async fn of_keys(&mut self, name: &str, arguments: &[&[u8]]) -> Replied {
        let about = self.gateway.about;
        if about.promises.first().is_none_or(|promise| promise.model != "kv") {
            return Err(format!("ERR {} is no key-value store: use CALL", about.entry.id));
        }
        self.check_sizes(name, arguments)?;
        let done = |is_set: bool| if is_set { OK } else { Frame::Nil };
        Ok(match (name, arguments) {
            ("GET", [key]) => bytes(&self.on("get", key, Value::Nil).await?).map_or(Frame::Nil, Frame::Bytes),
            ("MSET", [_, ..]) if arguments.len().is_multiple_of(2) => self.multi_put(arguments).await?,
            ("MGET", [_, ..]) if self.gateway.is_multi_key => {
                let values = self.multi_get(Value::list(arguments.iter().map(|key| value(key)))).await?;
                let values = values.as_list().ok_or(FAILED)?;
                Frame::List(values.iter().map(|found| bytes(found).map_or(Frame::Nil, Frame::Bytes)).collect())
            }
            ("MGET", [_, ..]) => self.get_all(arguments).await?,
            ("INCR", [key]) => self.increment(key, 1).await?,
            ("DECR", [key]) => self.increment(key, -1).await?,
            ("INCRBY", [key, amount]) => self.increment(key, integer(amount)?).await?,
            ("DECRBY", [key, amount]) => {
                self.increment(key, integer(amount)?.checked_neg().ok_or("ERR decrement would overflow")?).await?
            }
            ("STRLEN", [key]) => {
                Frame::Int(bytes(&self.on("get", key, Value::Nil).await?).map_or(0, |of| of.len() as i64))
            }
            ("SET", [key, new]) => self.on("put", key, value(new)).await.map(|_| OK)?,
            ("SET", [key, new, how]) if how.eq_ignore_ascii_case(b"NX") => {
                done(self.cas(key, Value::Nil, value(new)).await?)
            }
            ("SET", [key, new, how, old]) if how.eq_ignore_ascii_case(b"IFEQ") => {
                done(self.set_if_equal(key, value(old), value(new)).await?)
            }
            ("SETNX", [key, new]) => Frame::Int(self.cas(key, Value::Nil, value(new)).await?.into()),
            ("CAS", [key, old, new]) => Frame::Int(self.cas(key, value(old), value(new)).await?.into()),
            ("APPEND", [key, more]) => Frame::Int(self.append(key, more).await?),
            ("DEL" | "EXISTS", [_, ..]) => {
                let mut found = 0;
                for (at, key) in arguments.iter().enumerate() {
                    let was_there = match name {
                        // Earlier keys are deleted already.
                        "DEL" => self.delete(key).await.map_err(|why| if at > 0 { UNKNOWN.to_owned() } else { why })?,
                        _ => !self.on("get", key, Value::Nil).await?.is_nil(),
                    };
                    found += i64::from(was_there);
                }
                Frame::Int(found)
            }
            _ => return Err(self.misused(name)),
        })
    }
}
