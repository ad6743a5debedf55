//! The commands in the span of a Redis, Valkey or Memcached client: one, or those of a pipeline or transaction.

use super::Reader;
use super::garbled::doubt_garbled;
use super::redis::Effect;
use crate::semconv;
use crate::statements::redis::{CommandLine, SpanCommands, text_or_digest};
use crate::store::{Any, StatusCode, StoredSpan};
use causet_checkers::history::commands::parsed;
use causet_checkers::history::{Status, Value};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Deref, DerefMut};
use std::sync::Arc;

/// The names of servers, databases and commands. Millions of calls share a few.
#[derive(Default)]
pub(super) struct Names(BTreeSet<Arc<str>>);

impl Names {
    pub(super) fn intern(&mut self, name: &str) -> Arc<str> {
        self.0.get(name).cloned().unwrap_or_else(|| {
            let name = Arc::from(name);
            self.0.insert(Arc::clone(&name));
            name
        })
    }

    /// The server of a call, as a name that outlives the call.
    pub(super) fn server(&self, call: &ClientCall) -> &str {
        self.0.get(&call.server).expect("the names of a call are interned")
    }

    /// The database of a call, which is 0 unless it is recorded.
    pub(super) fn database(&self, call: &ClientCall) -> &str {
        call.database.as_ref().map_or("0", |name| self.0.get(name).expect("the names of a call are interned"))
    }
}

/// A call of a client.
pub(super) struct ClientCall {
    pub span: usize,
    /// Empty if it is not recorded.
    pub server: Arc<str>,
    /// The index of the database, if it is recorded.
    pub database: Option<Arc<str>>,
    pub status: Status,
    /// Whether the span has the status error although it records a response.
    pub is_disputed: bool,
    pub steps: Steps,
    /// Whether it may take effect only at a later `EXEC`.
    pub may_be_queued: bool,
    /// The name of its transaction, if it is known to be in one.
    pub transaction: Option<Value>,
    /// Whether the span is for a whole pipeline or transaction.
    is_batch: bool,
    /// Whether the span says that it belongs to a transaction.
    is_in_transaction: bool,
}

/// Most calls have one effect. A block of its own for each would leave the heap fragmented.
pub(super) enum Steps {
    One([CommandEffect; 1]),
    Many(Vec<CommandEffect>),
}

impl Deref for Steps {
    type Target = [CommandEffect];

    fn deref(&self) -> &[CommandEffect] {
        match self {
            Self::One(step) => step,
            Self::Many(steps) => steps,
        }
    }
}

impl DerefMut for Steps {
    fn deref_mut(&mut self) -> &mut [CommandEffect] {
        match self {
            Self::One(step) => step,
            Self::Many(steps) => steps,
        }
    }
}

/// An effect of a command, and the response to the command.
#[derive(Clone)]
pub(super) struct CommandEffect {
    pub command: Arc<str>,
    /// The place of the command in its call.
    pub line: usize,
    pub effect: Effect,
    pub response: Option<Value>,
}

/// Errors by which clients in Go report that a key does not exist.
const MISSES: [&str; 5] =
    ["redis: nil", "redis nil message", "valkey nil message", "redigo: nil returned", "memcache: cache miss"];

impl Reader<'_> {
    /// The call that a span records.
    pub(super) fn client_call(&self, span: StoredSpan<'_>, names: &mut Names) -> Result<ClientCall, String> {
        let framing = self.framings.of(span);
        let size = framing.batch_size;
        let SpanCommands { mut lines, is_ambiguous } = match self.attribute_text(span, semconv::DB_STATEMENT) {
            Some(text) if !text.trim().is_empty() => framing.split(&text),
            _ if size == Some(0) => SpanCommands::default(),
            _ => {
                let operation = self.attribute_text(span, semconv::DB_OPERATION).unwrap_or_default();
                let lines = unrecorded(span, &operation, framing.is_grouped).into_iter().collect();
                SpanCommands { lines, is_ambiguous: false }
            }
        };
        // Causet's hooks record the bytes of an argument, and not its JSON.
        if super::find(span, self.private).is_none() {
            lines.iter_mut().flat_map(|line| &mut line.arguments).flatten().for_each(|text| self.decode_argument(text));
        }
        let doubt = is_ambiguous.then_some("has arguments with white space that are not quoted");

        let is_batch = size.is_some() || lines.len() > 1;
        let is_miss = !is_batch && lines.iter().all(|line| line.name.starts_with("GET")) && self.is_miss(span);
        let output =
            if is_miss { Some(Value::Nil) } else { super::find(span, self.output).map(|any| self.response(any)) };
        let stated = super::find(span, self.status);
        let status = match super::status(self.store, span, stated)? {
            _ if stated.is_none() && is_miss && span.end() != 0 => Status::Ok,
            Status::Info if !is_batch && self.was_refused(span) => Status::Fail,
            Status::Ok if stated.is_none() && self.attribute_text(span, &["error.type"]).is_some() => Status::Info,
            status => status,
        };
        let is_disputed = status == Status::Info && stated.is_none() && output.is_some() && span.end() != 0;
        let system = self.attribute_text(span, semconv::DB_SYSTEM).unwrap_or_default();
        let mut steps = steps(&lines, output, is_batch, system == "memcached", names);
        // Causet's hooks record binary data as digests, so a replacement character of theirs is the application's own.
        if super::find(span, self.private).is_none() {
            for step in &mut steps {
                doubt_garbled(&mut step.effect, step.response.as_ref(), self.private.is_some());
            }
        }
        let is_wrapped = matches!(&lines[..], [first, inner @ .., last]
            if first.name == "MULTI" && last.name == "EXEC" && inner.iter().all(|line| line.name != "EXEC"));
        let transaction = match super::find(span, self.transaction) {
            Some(name) => Some(self.value(name)),
            None => (is_batch && (is_wrapped || framing.is_in_transaction)).then(|| span_name(span)),
        };
        if steps.len() > 1 && status == Status::Ok && (transaction.is_none() || !self.has_model) {
            self.doubt_order(&mut steps);
        }
        let doubt = doubt.or_else(|| lines.iter().any(|line| line.name == "DISCARD").then_some("may be discarded"));
        if let Some(why) = doubt {
            doubt_steps(&mut steps, |_| true, why);
        }
        if size.is_some_and(|size| size > lines.len()) {
            let effect = Effect::anything("has commands that are not recorded");
            steps.push(CommandEffect { command: names.intern("PIPELINE"), line: lines.len(), effect, response: None });
        }
        Ok(ClientCall {
            span: span.index(),
            server: names.intern(&self.server(span, &system)),
            database: self.attribute_text(span, semconv::DB_NAMESPACE).map(|name| names.intern(&name)),
            status,
            is_disputed,
            steps: steps.try_into().map_or_else(Steps::Many, Steps::One),
            transaction,
            is_batch,
            may_be_queued: false,
            is_in_transaction: framing.is_in_transaction,
        })
    }

    /// All operations of a span get its interval, which does not show their order. That loses nothing for a read that returns
    /// what the same call wrote before it, since it fits directly after that write.
    fn doubt_order(&self, steps: &mut [CommandEffect]) {
        let mut writes: BTreeMap<String, Vec<usize>> = BTreeMap::new();
        for (at, key) in steps.iter().enumerate().filter_map(|(at, step)| Some((at, step.effect.written_key()?))) {
            writes.entry(key.to_owned()).or_default().push(at);
        }
        let flushes = steps.iter().any(|step| matches!(step.effect, Effect::Flush { .. }));

        for at in 0..steps.len() {
            let is_ambiguous = match &steps[at].effect {
                Effect::Get { key, .. } => {
                    flushes
                        || writes
                            .get(&**key)
                            .is_some_and(|writes| writes[0] > at || !self.reads_from(&steps[at], &steps[writes[0]]))
                }
                effect => effect.written_key().is_some_and(|key| flushes || writes[key].len() > 1),
            };
            if is_ambiguous {
                steps[at].effect = steps[at].effect.clone().doubted("uses a key that the same call writes");
            }
        }
    }

    fn reads_from(&self, read: &CommandEffect, write: &CommandEffect) -> bool {
        let written = match &write.effect {
            Effect::Put { value, options, .. } if options.is_plain() => self.loosely(&Value::str(value)),
            Effect::Delete { .. } => Value::Nil,
            _ => return false,
        };
        read.response.as_ref().is_some_and(|response| self.loosely(response) == written)
    }

    fn is_miss(&self, span: StoredSpan<'_>) -> bool {
        let store = self.store;
        let says_so = |any| matches!(any, Any::Str(text) if MISSES.contains(&store.text(text)));
        let mut events = span.events().flat_map(|event| store.attributes().pairs(event.attributes));
        span.status() == StatusCode::Error
            && (says_so(Any::Str(span.status_message())) || events.any(|(_, any)| says_so(any)))
    }

    fn server(&self, span: StoredSpan<'_>, system: &str) -> String {
        let Some(address) = self.attribute_text(span, semconv::REMOTE_ADDRESS) else { return String::new() };
        let port = self.attribute_text(span, semconv::REMOTE_PORT);
        server_name(&address, port.as_deref().unwrap_or(if system == "memcached" { "11211" } else { "6379" }))
    }

    fn response(&self, any: Any) -> Value {
        match any {
            Any::Bytes(id) => Value::str(&text_or_digest(self.store.attributes().bytes(id).to_vec())),
            // The rules of Redis decide which spellings of a stored value are equal.
            any => decode_buffers(self.value_by(any, &|text| (self.parse)(text).unwrap_or_else(|| Value::str(text)))),
        }
    }

    /// A hook that writes arguments with `JSON.stringify` has Node's buffers in the same form as in responses.
    fn decode_argument(&self, argument: &mut String) {
        if argument.starts_with('{')
            && argument.contains("\"Buffer\"")
            && let Some(Value::Str(text)) = (self.parse)(argument).map(decode_buffers)
        {
            *argument = text.to_string();
        }
    }

    /// A value in a form that is the same whether or not a hook has parsed it.
    pub(super) fn loosely(&self, value: &Value) -> Value {
        parsed(value, self.parse)
    }

    /// Whether the server has run nothing, because it lacks the script or the slot. Clients then try again in another span.
    fn was_refused(&self, span: StoredSpan<'_>) -> bool {
        let message = self.store.text(span.status_message());
        ["NOSCRIPT ", "NoScriptError: ", "MOVED ", "ASK "].iter().any(|error| message.starts_with(error))
    }

    /// Removes the commands that a pipeline has sent again in a child span, after a redirection. The pipeline records their effect.
    pub(super) fn remove_resent(&self, calls: &mut Vec<ClientCall>) {
        let pipelines = calls.iter().filter(|call| call.is_batch).map(|call| self.store.span(call.span));
        let pipelines: BTreeMap<_, _> = pipelines.map(|span| ((span.trace(), span.id()), span)).collect();

        calls.retain(|call| {
            let span = self.store.span(call.span);
            let Some(&pipeline) = pipelines.get(&(span.trace(), span.parent())) else { return true };
            let statements = [pipeline, span].map(|span| self.attribute_text(span, semconv::DB_STATEMENT));
            let [Some(all), Some(own)] = statements else { return true };
            call.is_batch || span.start() > pipeline.end() || all.lines().all(|line| line != own)
        });
    }
}

/// `host:port`, spelled in one way.
pub(super) fn server_name(host: &str, port: &str) -> String {
    let host = if ["127.0.0.1", "::1"].contains(&host) { "localhost" } else { host };
    format!("{}:{port}", host.to_lowercase())
}

/// A name for the commands of a span.
pub(super) fn span_name(span: StoredSpan<'_>) -> Value {
    Value::list([span.id(), span.start()].map(|number| Value::Int(number.cast_signed())))
}

/// Replaces the JSON of Node's buffers by their text: the hook of ioredis gets responses before they are decoded.
fn decode_buffers(value: Value) -> Value {
    match &value {
        Value::List(items) => Value::list(items.iter().cloned().map(decode_buffers)),
        Value::Map(pairs) => match &pairs[..] {
            [(_, Value::List(data)), (_, kind)] if kind.as_str() == Some("Buffer") => {
                let bytes: Option<Vec<u8>> = data.iter().map(|byte| u8::try_from(byte.as_int()?).ok()).collect();
                bytes.map_or(value.clone(), |bytes| Value::str(&text_or_digest(bytes)))
            }
            _ => value.clone(),
        },
        _ => value,
    }
}

/// The command of a span without a statement; `None` for other work of the client, such as connecting.
fn unrecorded(span: StoredSpan<'_>, operation: &str, is_grouped: bool) -> Option<CommandLine> {
    let name = span.name_text().split(' ').next().unwrap_or_default();
    let is_command = !name.is_empty() && name != "redis" && name.chars().all(|c| c.is_ascii_alphabetic() || c == '_');
    match operation {
        _ if is_grouped => Some(CommandLine::without_arguments("PIPELINE")),
        "" if is_command || span.dropped()[0] > 0 => Some(CommandLine::without_arguments(name)),
        "" => None,
        operation => Some(CommandLine::without_arguments(operation)),
    }
}

/// The effects of some commands. The output of a batch is the list of its responses.
fn steps(
    lines: &[CommandLine],
    output: Option<Value>,
    is_batch: bool,
    is_memcached: bool,
    names: &mut Names,
) -> Vec<CommandEffect> {
    let is_wrapper = |line: &&CommandLine| is_batch && ["MULTI", "EXEC"].contains(&&*line.name);
    let lines: Vec<&CommandLine> = lines.iter().filter(|line| !is_wrapper(line)).collect();
    let responses = match output {
        Some(list) if is_batch => {
            list.as_list().filter(|items| items.len() == lines.len()).unwrap_or_default().to_vec()
        }
        output => output.into_iter().collect(),
    };
    let mut steps = Vec::with_capacity(lines.len());
    for (at, line) in lines.iter().enumerate() {
        let step = |effect: Effect| {
            let response = match (&effect, responses.get(at)) {
                (Effect::Get { item: Some((item, count)), .. }, Some(list)) if !is_queued(list) => {
                    list.as_list().filter(|items| items.len() == *count).map(|items| items[*item].clone())
                }
                (_, response) => response.cloned(),
            };
            CommandEffect { command: names.intern(&line.name), line: at, effect, response }
        };
        steps.extend(line.effects(is_memcached).into_iter().map(step));
    }
    steps
}

fn doubt_steps(steps: &mut [CommandEffect], is_doubted: impl Fn(&CommandEffect) -> bool, why: &'static str) {
    for step in steps.iter_mut().filter(|step| is_doubted(step)) {
        step.effect = step.effect.clone().doubted(why);
    }
}

fn is_queued(response: &Value) -> bool {
    response.as_str() == Some("QUEUED")
}

/// The commands by which processes changed the state of their connections. Spans do not name their connection, so each
/// of these commands may affect all calls of its process.
#[derive(Default)]
pub(super) struct Connections(BTreeMap<String, ConnectionState>);

#[derive(Default)]
struct ConnectionState {
    selected: BTreeSet<String>,
    /// The databases that its spans record.
    recorded: BTreeSet<Arc<str>>,
    watches: bool,
    /// The starts of `MULTI`.
    begins: BTreeSet<u64>,
    /// The starts of `EXEC` and `DISCARD`.
    ends: BTreeSet<u64>,
}

impl Connections {
    /// Notes what a call does to its connection. If more spans will come, transactions are taken to be open forever.
    pub(super) fn observe(&mut self, process: &str, span: StoredSpan<'_>, call: &ClientCall, is_complete: bool) {
        let changes = |step: &CommandEffect| matches!(step.effect, Effect::Select(_) | Effect::Watch | Effect::Multi);
        if !self.0.contains_key(process) && (is_complete || call.steps.iter().any(changes)) {
            self.0.insert(process.to_owned(), ConnectionState::default());
        }
        let Some(state) = self.0.get_mut(process) else { return };
        state.recorded.extend(call.database.clone());
        for step in &*call.steps {
            match &step.effect {
                Effect::Select(database) => drop(state.selected.insert(database.clone())),
                Effect::Watch => state.watches = true,
                Effect::Multi => drop(state.begins.insert(if is_complete { span.start() } else { 0 })),
                Effect::EndOfTransaction if is_complete => drop(state.ends.insert(span.start())),
                _ => {}
            }
        }
    }

    /// Doubts the commands of a call that may have been queued, aborted, or run in another database.
    pub(super) fn review(&self, process: &str, span: StoredSpan<'_>, call: &mut ClientCall) {
        let unchanged = ConnectionState::default();
        let state = self.0.get(process).unwrap_or(&unchanged);
        let begin = state.begins.range(..=span.start()).next_back();
        let is_open = begin.is_some_and(|&begin| state.ends.range(begin..span.start()).all(|&end| end == begin));
        // Python's instrumentation does not mark a transaction that `WATCH` aborted as an error.
        let needs_response = if call.is_batch { state.watches } else { call.is_in_transaction || is_open };
        // A pending operation may take effect later, or never, just like a queued one.
        let needs_response = needs_response && call.status == Status::Ok;
        let may_queue = !call.is_batch && call.transaction.is_none() && (call.is_in_transaction || is_open);
        let is_unconfirmed = |step: &CommandEffect| {
            // Outside of a transaction, `QUEUED` is a value like any other.
            let returns_value = match &step.effect {
                Effect::Put { options, .. } => options.returns_old,
                effect => matches!(effect, Effect::Get { .. } | Effect::Update { argument: None, .. }),
            };
            step.response
                .as_ref()
                .map_or(needs_response, |response| is_queued(response) && (may_queue || !returns_value))
        };
        call.may_be_queued = !call.is_batch && call.steps.iter().any(is_unconfirmed);
        doubt_steps(&mut call.steps, is_unconfirmed, "is in a transaction whose outcome is not recorded");
        let is_tracked = |selected: &String| match &call.database {
            Some(_) => state.recorded.contains(&**selected),
            None => selected == "0",
        };
        if !state.selected.iter().all(is_tracked) {
            doubt_steps(&mut call.steps, |_| true, "follows a `SELECT` that `db.namespace` does not reflect");
            for step in &mut *call.steps {
                if let Effect::Opaque { reach, .. } = &mut step.effect {
                    reach.any_database = true;
                }
            }
        }
    }
}
