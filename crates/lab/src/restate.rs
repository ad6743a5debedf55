//! Restates the `exec` operations of `raft` and `cache`, which are lists of Redis commands, as operations of a model.
//!
//! Transactions of `APPEND` and `GET` become those of `list-append`, with the words of a value as its list.
//!
//! A deadline becomes a `cas` of `kv` with an unknown outcome. It can remove its own value once, and nothing else:
//!
//! ```text
//! SET k 7 PX 100           put 7, and a pending cas [7, null]
//! GET k → 7, PEXPIRE k 100 get → 7, and a pending cas [7, null]
//! GET k → 7, PERSIST k     get → 7; the earlier cas [7, null] are dropped
//! ```
//!
//! So a key must not come back, and must not vanish without a deadline. When it expires is not judged, since faults may set the
//! clocks of the servers to any time.

use causet_checkers::history::digests::is_digest;
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, OPEN, Status, Value};
use causet_systems::node::{ClientOperation, NodeId, Performed, Promise, Response};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

const EXEC: &str = "exec";
const OF_KEYS: &[Promise] = &[Promise::new("kv", "linearizable")];
const OF_TRANSACTIONS: &[Promise] = &[Promise::new("list-append", "strict-serializable")];

/// Operations for the checker, and what is promised of them.
pub(crate) struct Restated<'a> {
    pub promises: &'static [Promise],
    /// The operations of the clients keep their positions. Expiries follow them.
    pub performed: Cow<'a, [Performed]>,
}

/// Leaves all other histories as they are. The checker does not pass one that still has an `exec`.
pub(crate) fn restate<'a>(promises: &'static [Promise], performed: &'a [Performed]) -> Restated<'a> {
    let applies = promises == OF_KEYS && performed.iter().any(|of| of.operation.function == EXEC);
    if applies && let Some(transactions) = performed.iter().map(as_transaction).collect::<Option<Vec<_>>>() {
        Restated { promises: OF_TRANSACTIONS, performed: transactions.into() }
    } else if applies && let Some(operations) = with_expiries(performed) {
        Restated { promises, performed: operations.into() }
    } else {
        Restated { promises, performed: performed.into() }
    }
}

/// The same for a stored history, with what it promises; `None` unless it has `exec` operations that can be restated.
pub fn restate_history(history: &History) -> Option<(History, &'static Promise)> {
    history.functions().find(EXEC)?;
    let indices: Vec<usize> = history.by_call().collect();
    let recorded: Vec<Performed> = indices.iter().map(|&index| performed_at(history, index)).collect::<Option<_>>()?;
    let Restated { promises, performed: Cow::Owned(restated) } = restate(OF_KEYS, &recorded) else { return None };

    let mut builder = HistoryBuilder::new();
    for (at, Performed { process, operation, call_ns, return_ns, outcome, span_id, .. }) in (0..).zip(restated) {
        // An expiry has no record of its own.
        let index = indices.get(at);
        builder.set_position(if index.is_some() { span_id } else { u64::MAX });
        builder.set_fields(index.map_or(Value::Nil, |&index| history.fields(index).clone()));

        let complete = Complete {
            process: &process,
            function: &operation.function,
            key: operation.key.unwrap_or_default(),
            input: operation.input,
            call: call_ns.cast_signed(),
            ret: return_ns.map(u64::cast_signed),
            completion: match outcome {
                Response::Ok(output) => Completion::Ok(output),
                Response::Fail => Completion::Fail,
                Response::Unknown => Completion::Info,
            },
        };
        builder.operation(complete).ok()?;
    }
    Some((builder.finish(), promises.first()?))
}

/// An operation of a history, with its position in the place of a span.
fn performed_at(history: &History, index: usize) -> Option<Performed> {
    let operation = history.operation(index as u32);
    let function = ["get", "put", EXEC].into_iter().find(|name| *name == history.function(index))?;
    let key = Some(operation.key.clone()).filter(|key| !key.is_nil());
    Some(Performed {
        client: NodeId(0),
        process: history.process(index).to_owned(),
        operation: ClientOperation::new(function, key, operation.input.clone()),
        call_ns: operation.call.try_into().ok()?,
        return_ns: (operation.ret != OPEN).then_some(operation.ret.cast_unsigned()),
        outcome: match operation.status {
            Status::Ok => Response::Ok(operation.output.clone()),
            Status::Fail => Response::Fail,
            Status::Info => Response::Unknown,
        },
        attempts: Vec::new(),
        span_id: history.position(index).unwrap_or(0),
    })
}

/// A command on one key.
struct Command<'a> {
    name: &'a str,
    key: &'a Value,
    arguments: &'a [Value],
    /// Nil unless the operation has succeeded.
    reply: Value,
}

fn commands(of: &Performed) -> Option<Vec<Command<'_>>> {
    let ClientOperation { function, key, input, .. } = &of.operation;
    let output = if let Response::Ok(output) = &of.outcome { Some(output) } else { None };
    if function != EXEC {
        let (name, arguments) = match &**function {
            "get" => ("GET", &[][..]),
            "put" => ("SET", std::slice::from_ref(input)),
            _ => return None,
        };
        return Some(vec![Command { name, key: key.as_ref()?, arguments, reply: output.cloned().unwrap_or_default() }]);
    }

    let mut commands = Vec::new();
    for (at, words) in input.as_list()?.iter().enumerate() {
        let [name, key, arguments @ ..] = words.as_list()? else { return None };
        let reply = match output {
            // A map is an error, for which the models have no rule.
            Some(replies) => replies.as_list()?.get(at).filter(|reply| !matches!(reply, Value::Map(_)))?.clone(),
            None => Value::Nil,
        };
        commands.push(Command { name: name.as_str()?, key, arguments, reply });
    }
    Some(commands)
}

/// Another operation with the same client, times and status.
fn replaced(of: &Performed, operation: ClientOperation, output: Value) -> Performed {
    let outcome = if matches!(of.outcome, Response::Ok(_)) { Response::Ok(output) } else { of.outcome.clone() };
    Performed { operation, outcome, ..of.clone() }
}

fn as_transaction(of: &Performed) -> Option<Performed> {
    let mut input = Vec::new();
    let mut output = Vec::new();
    for Command { name, key, arguments, reply } in commands(of)? {
        match (name, arguments) {
            ("APPEND", [text]) => {
                let word = text.as_str()?.strip_suffix(' ').filter(|word| !word.contains(' '))?;
                let step = Value::list(["append".into(), key.clone(), Value::str(word)]);
                input.push(step.clone());
                output.push(step);
            }
            ("GET", []) => {
                let text = if reply.is_nil() { "" } else { reply.as_str()? };
                if is_digest(text) {
                    return None;
                }
                let words = Value::list(text.split_terminator(' ').map(Value::str));
                input.push(Value::list(["r".into(), key.clone(), Value::Nil]));
                output.push(Value::list(["r".into(), key.clone(), words]));
            }
            _ => return None,
        }
    }
    Some(replaced(of, ClientOperation::new("txn", None, Value::list(input)), Value::list(output)))
}

/// A deadline that an operation may have set.
struct Deadline<'a> {
    source: &'a Performed,
    key: &'a Value,
    /// The value that got it; `None` if that is unknown.
    value: Option<Value>,
    /// A `PERSIST` that is called after this time and finds the value certainly ends the deadline.
    set_by_ns: u64,
}

impl Deadline<'_> {
    fn expiry(&self, number: usize) -> Performed {
        let operation = match &self.value {
            Some(value) => ClientOperation::new("cas", self.key.clone(), Value::list([value.clone(), Value::Nil])),
            None => ClientOperation::new("delete", self.key.clone(), Value::Nil),
        };
        Performed {
            client: self.source.client,
            process: format!("expiry {number}"),
            operation,
            call_ns: self.source.call_ns,
            return_ns: None,
            outcome: Response::Unknown,
            attempts: Vec::new(),
            span_id: 0,
        }
    }
}

fn with_expiries(performed: &[Performed]) -> Option<Vec<Performed>> {
    let mut operations = Vec::new();
    let mut deadlines = Vec::new();
    let mut written = BTreeSet::new();
    let mut last_persist_ns = BTreeMap::new();

    for source in performed {
        let commands = commands(source)?;
        let (Command { name, key, arguments, reply }, further) = commands.split_first()?;
        if further.iter().any(|command| command.key != *key) {
            return None;
        }

        match (*name, *arguments, further) {
            ("GET", [], []) | ("SET", [_], []) => {}
            ("SET", [value, unit, _], []) if unit.as_str() == Some("PX") => {
                deadlines.push(Deadline { source, key, value: Some(value.clone()), set_by_ns: 0 });
            }
            ("GET", [], [Command { name: "PEXPIRE", arguments: [_], .. }]) => {
                let value = matches!(source.outcome, Response::Ok(_)).then(|| reply.clone());
                deadlines.push(Deadline { source, key, value, set_by_ns: source.return_ns.unwrap_or(u64::MAX) });
            }
            ("GET", [], [Command { name: "PERSIST", arguments: [], .. }]) => {
                last_persist_ns.insert(reply.clone(), source.call_ns);
            }
            _ => return None,
        }

        let key = Value::clone(key);
        operations.push(match arguments.first() {
            None => replaced(source, ClientOperation::new("get", key, Value::Nil), reply.clone()),
            // A value must identify its write.
            Some(value) if !written.insert(value.as_str()?) => return None,
            Some(value) => replaced(source, ClientOperation::new("put", key, value.clone()), Value::Nil),
        });
    }

    deadlines.retain(|Deadline { source, value, set_by_ns, .. }| {
        let persist_ns = value.as_ref().and_then(|value| last_persist_ns.get(value));
        source.outcome != Response::Fail
            && *value != Some(Value::Nil)
            && persist_ns.is_none_or(|call| call <= set_by_ns)
    });
    operations.extend(deadlines.iter().zip(1..).map(|(deadline, number)| deadline.expiry(number)));
    Some(operations)
}
