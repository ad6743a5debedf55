//! `etcd-report`: what the clients of etcd's robustness tests record, as operations of the model `etcd`.
//!
//! The records are Go structs as JSON (etcd's `tests/robustness/model`). Their fields have changed over the years, and newer
//! reports omit some that have their zero value. So a missing field is zero, and an unknown field matters unless it is zero.

use crate::syntax::records::{Notation, Records};
use crate::text::names::fields;
use crate::{Format, Reading, Source};
use causet_checkers::history::{Complete, Completion, Value};
use std::io;

pub(crate) const FORMAT: Format =
    Format::history("etcd-report", include_str!("../docs/etcd-report.md"), recognises, |source, into| {
        read("", source, into)
    });

/// From this length on, a report has the hash of a value instead of the value.
const HASHED_BYTES: usize = 20;

/// The fields of any response; the member that gave it does not matter.
const MEMBER: [&str; 2] = ["member-id", "MemberID"];

pub(crate) fn recognises(head: &[u8]) -> bool {
    // One record may be longer than the first bytes, so they are not parsed.
    let start = &head[..head.len().min(2048)];
    let has = |name: &str| memchr::memmem::find(start, format!("\"{name}\"").as_bytes()).is_some();
    let is_request = || has("LeaseGrant") || has("OperationsOnSuccess") || has("Range") && has("Start");
    let is_watch = || has("WithPrefix") || has("IsProgressNotify");
    start.trim_ascii_start().starts_with(b"{")
        && (has("Input") && has("Type") && is_request() || has("Request") && is_watch())
}

/// Reads the requests or the watches of a client. Each watch is a process, whose name begins with `prefix`.
pub(crate) fn read(prefix: &str, source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let (mut records, mut watches) = (Records::new(source, Notation::Json), 0);
    while let Some((at, record)) = records.next()? {
        into.history.set_position(at.position());
        let added = record.and_then(|record| {
            if fields(&record).all(|(name, _)| name != "Request") {
                return add_request(&record, into);
            }
            watches += 1;
            add_watch(&format!("{prefix}watch-{watches}"), &record, into)
        });
        if let Err(reason) = added {
            into.skipped.push(at, reason);
        }
    }
    Ok(())
}

type Parsed<T> = Result<T, String>;

/// A Go struct whose other fields than the known ones are zero.
#[derive(Clone, Copy)]
struct Struct<'v>(&'v Value);

fn is_zero(value: &Value) -> bool {
    match value {
        Value::Nil | Value::Bool(false) | Value::Int(0) => true,
        Value::Str(text) => text.is_empty(),
        Value::List(items) => items.is_empty(),
        Value::Map(pairs) => pairs.iter().all(|(_, value)| is_zero(value)),
        _ => false,
    }
}

impl<'v> Struct<'v> {
    fn of(value: &'v Value, known: &[&str]) -> Parsed<Self> {
        if !matches!(value, Value::Map(_) | Value::Nil) {
            return Err(format!("expected an object with fields such as `{}`", known.first().unwrap_or(&"Revision")));
        }
        match fields(value).find(|(name, value)| !known.contains(name) && !is_zero(value)) {
            Some((name, _)) => Err(format!("the field `{name}` is not understood here, and it may matter")),
            None => Ok(Self(value)),
        }
    }

    fn get(self, name: &str) -> &'v Value {
        fields(self.0).find(|(field, _)| *field == name).map_or(&Value::Nil, |(_, value)| value)
    }

    fn has(self, name: &str) -> bool {
        !self.get(name).is_nil()
    }

    fn read<T: Default>(self, name: &str, kind: &str, read: fn(&'v Value) -> Option<T>) -> Parsed<T> {
        if self.has(name) {
            read(self.get(name)).ok_or_else(|| format!("`{name}` must be {kind}"))
        } else {
            Ok(T::default())
        }
    }

    fn int(self, name: &str) -> Parsed<i64> {
        self.read(name, "an integer", Value::as_int)
    }

    fn flag(self, name: &str) -> Parsed<bool> {
        self.read(name, "true or false", Value::as_bool)
    }

    fn text(self, name: &str) -> Parsed<&'v str> {
        self.read(name, "text", Value::as_str)
    }

    fn list(self, name: &str) -> Parsed<&'v [Value]> {
        self.read(name, "a list", Value::as_list)
    }

    fn each(self, name: &str, read: impl Fn(&'v Value) -> Parsed<Value>) -> Parsed<Value> {
        Ok(Value::list(self.list(name)?.iter().map(read).collect::<Parsed<Vec<_>>>()?))
    }

    fn require(self, name: &str) -> Parsed<Self> {
        if self.has(name) { Ok(self) } else { Err(format!("`{name}` is missing")) }
    }

    fn inner(self, name: &str, known: &[&str]) -> Parsed<Self> {
        Self::of(self.require(name)?.get(name), known)
    }

    fn revision(self) -> Parsed<Value> {
        match self.int("Revision")? {
            revision @ 1.. => Ok(revision.into()),
            other => Err(format!("`Revision` is {other}, but revisions begin at 1")),
        }
    }

    /// The field `Value`. The puts of transactions record long values in full, so those are hashed here.
    fn value(self) -> Parsed<Value> {
        let value = Self::of(self.get("Value"), &["Value", "Hash"])?;
        // As long as the shortest value that is hashed, so it equals no value that is not.
        let hashed = |hash: i64| Value::str(&format!("FNV-1a hash {hash:08x}"));
        match (value.text("Value")?, value.int("Hash")?) {
            (short, 0) if short.len() < HASHED_BYTES => Ok(short.into()),
            (long, 0) => Ok(hashed(fnv_1a(long).into())),
            ("", hash) => Ok(hashed(hash)),
            _ => Err("a value has both `Value` and `Hash`".to_owned()),
        }
    }
}

fn fnv_1a(text: &str) -> u32 {
    text.bytes().fold(0x811c_9dc5, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193))
}

/// A map without the fields that are null.
fn map<const N: usize>(pairs: [(&str, Value); N]) -> Value {
    Value::map(pairs.into_iter().filter(|(_, value)| !value.is_nil()).map(|(name, value)| (name.into(), value)))
}

fn unless_zero(value: impl Into<Value>) -> Value {
    Some(value.into()).filter(|value| !is_zero(value)).unwrap_or_default()
}

fn add_request(record: &Value, into: &mut Reading) -> Parsed<()> {
    // `Metadata` repeats the output for etcd's page.
    let record = Struct::of(record, &["ClientId", "ClientID", "Input", "Call", "Output", "Return", "Metadata"])?;
    let (function, kind, input) = request(record.require("Input")?.get("Input"))?;
    let output = Struct(record.require("Output")?.get("Output"));
    let (call, ret) = (record.require("Call")?.int("Call")?, record.int("Return")?);
    let (ret, completion) = if output.text("Error")?.is_empty() {
        (Some(ret), Completion::Ok(response(kind, Struct(record.get("Input")), output.0)?))
    } else {
        Struct::of(output.0, &["Error", MEMBER[0], MEMBER[1]])?;
        // The recorded return of a failed write is no bound: it may take effect later.
        if kind == "Range" { (Some(ret.max(call)), Completion::Fail) } else { (None, Completion::Info) }
    };
    let process = &record.int(if record.has("ClientID") { "ClientID" } else { "ClientId" })?.to_string();
    let complete = Complete { process, function, key: Value::Nil, input, call, ret, completion };
    into.history.operation(complete).map_err(|malformed| malformed.to_string())
}

/// The function, the name of the field that has the request and the response, and the input.
fn request(input: &Value) -> Parsed<(&'static str, &'static str, Value)> {
    let (function, kind) = match Struct(input).text("Type")? {
        "range" => ("etcd-range", "Range"),
        "txn" => ("etcd-txn", "Txn"),
        "leaseGrant" => ("etcd-grant", "LeaseGrant"),
        "leaseRevoke" => ("etcd-revoke", "LeaseRevoke"),
        "compact" => ("etcd-compact", "Compact"),
        "defragment" => ("etcd-defragment", "Defragment"),
        other => return Err(format!("a request of the type {other:?} is not understood")),
    };
    let inner = |known| Struct::of(input, &["Type", kind])?.inner(kind, known);
    let input = match kind {
        "Range" => range(inner(&["Start", "End", "Limit", "KeysOnly", "Revision"])?)?,
        "Txn" => {
            let txn = inner(&["Conditions", "OperationsOnSuccess", "OperationsOnFailure"])?;
            map([
                ("if", unless_zero(txn.each("Conditions", condition)?)),
                ("then", txn.each("OperationsOnSuccess", step)?),
                ("else", unless_zero(txn.each("OperationsOnFailure", step)?)),
            ])
        }
        "Compact" => map([("revision", inner(&["Revision"])?.int("Revision")?.into())]),
        "Defragment" => inner(&[]).map(|_| map([]))?,
        _ => map([("lease", inner(&["LeaseID"])?.int("LeaseID")?.into())]),
    };
    Ok((function, kind, input))
}

fn range(range: Struct<'_>) -> Parsed<Value> {
    Ok(map([
        ("key", range.text("Start")?.into()),
        ("end", unless_zero(range.text("End")?)),
        ("limit", unless_zero(range.int("Limit")?)),
        ("keys-only", unless_zero(range.flag("KeysOnly")?)),
        ("revision", unless_zero(range.int("Revision")?)),
    ]))
}

fn condition(condition: &Value) -> Parsed<Value> {
    let is_version = Struct(condition).int("ExpectedVersion")? > 0;
    let (field, name) = if is_version { ("ExpectedVersion", "version") } else { ("ExpectedRevision", "modified") };
    let condition = Struct::of(condition, &["Key", field])?;
    Ok(map([("key", condition.text("Key")?.into()), (name, condition.int(field)?.into())]))
}

fn step(step: &Value) -> Parsed<Value> {
    let inner = |name, known| Struct::of(step, &["Type", name])?.inner(name, known);
    match Struct(step).text("Type")? {
        "range-operation" => Ok(map([("get", range(inner("Range", &["Start", "End", "Limit", "KeysOnly"])?)?)])),
        "put-operation" => {
            let put = inner("Put", &["Key", "Value", "LeaseID"])?;
            Ok(map([
                ("put", put.text("Key")?.into()),
                ("value", put.value()?),
                ("lease", unless_zero(put.int("LeaseID")?)),
            ]))
        }
        "delete-operation" => Ok(map([("delete", inner("Delete", &["Key"])?.text("Key")?.into())])),
        other => Err(format!("a step of the type {other:?} is not understood")),
    }
}

fn response(kind: &str, request: Struct<'_>, output: &Value) -> Parsed<Value> {
    let output = Struct::of(output, &[kind, "Revision", "ClientError", MEMBER[0], MEMBER[1]])?;
    let error = match (output.text("ClientError")?, kind) {
        ("", _) => None,
        (text, "Range" | "Compact") if text.ends_with("required revision has been compacted") => Some("compacted"),
        (text, "Range" | "Compact") if text.ends_with("required revision is a future revision") => Some("future"),
        (text, _) => return Err(format!("the error {text:?} is not understood for this request")),
    };
    Ok(match (error, kind) {
        (Some(error), _) => map([("error", error.into())]),
        (_, "Range") => {
            let range = output.inner(kind, &["KVs", "Count"])?;
            map([
                ("revision", output.revision()?),
                ("count", range.int("Count")?.into()),
                ("found", range.each("KVs", pair)?),
            ])
        }
        (_, "Txn") => {
            let txn = output.inner(kind, &["Failure", "Results"])?;
            let succeeded = !txn.flag("Failure")?;
            let steps = Struct(request.get(kind)).list(if succeeded {
                "OperationsOnSuccess"
            } else {
                "OperationsOnFailure"
            })?;
            let types = steps.iter().map(|step| Struct(step).get("Type").as_str()).chain(std::iter::repeat(None));
            let results = txn.list("Results")?.iter().zip(types).map(|(one, step)| result(one, step));
            let results = Value::list(results.collect::<Parsed<Vec<_>>>()?);
            map([("revision", output.revision()?), ("succeeded", succeeded.into()), ("results", results)])
        }
        // A member answers these by itself, so their revision says nothing.
        (_, "Compact" | "Defragment") => output.inner(kind, &[]).map(|_| map([]))?,
        _ => {
            output.inner(kind, &["LeaseID"])?;
            map([("revision", output.revision()?)])
        }
    })
}

/// The result of a step of this type. Fields of other types are kept unless they are zero, so the model rejects them.
fn result(result: &Value, step: Option<&str>) -> Parsed<Value> {
    let result = Struct::of(result, &["KVs", "Count", "Deleted"])?;
    let of = |own: &str, value: Value| if step == Some(own) { value } else { unless_zero(value) };
    Ok(map([
        ("count", of("range-operation", result.int("Count")?.into())),
        ("found", of("range-operation", result.each("KVs", pair)?)),
        ("deleted", of("delete-operation", result.int("Deleted")?.into())),
    ]))
}

fn pair(pair: &Value) -> Parsed<Value> {
    let pair = Struct::of(pair, &["Key", "Value", "ModRevision", "Version"])?;
    stored(pair.text("Key")?.into(), pair)
}

fn stored(key: Value, stored: Struct<'_>) -> Parsed<Value> {
    let (modified, version) = (stored.int("ModRevision")?.into(), unless_zero(stored.int("Version")?));
    Ok(map([("key", key), ("value", stored.value()?), ("modified", modified), ("version", version)]))
}

/// Adds an operation for each response that has events or reports progress.
fn add_watch(process: &str, record: &Value, into: &mut Reading) -> Parsed<()> {
    let record = Struct::of(record, &["Request", "Responses"])?;
    let request = record.inner("Request", &["Key", "Revision", "WithPrefix", "WithProgressNotify", "WithPrevKV"])?;
    let (key, prefix, from) = (request.text("Key")?, request.flag("WithPrefix")?, request.int("Revision")?);
    let mut after = 0;
    for (number, response) in (1..).zip(record.list("Responses")?) {
        let mut add = || -> Parsed<()> {
            let response = Struct::of(response, &["Events", "IsProgressNotify", "Revision", "Time", "Error"])?;
            // The oldest reports do not say whether a put created its key, and the newest omit whatever is false.
            let omits_false = request.has("WithPrevKV") && !response.has("IsProgressNotify");
            let (output, end) = match (response.list("Events")?.last(), response.flag("IsProgressNotify")?) {
                (None, false) => return Ok(()),
                (None, true) => (map([("progress", response.revision()?)]), response),
                (Some(last), false) => {
                    (map([("events", response.each("Events", |one| event(one, omits_false))?)]), Struct(last))
                }
                (Some(_), true) => return Err("a progress notification has events".to_owned()),
            };
            let input = map([
                ("key", key.into()),
                ("prefix", unless_zero(prefix)),
                ("from", unless_zero(from)),
                ("after", unless_zero(after)),
            ]);
            after = end.int("Revision")?;
            // What a watch has delivered stays true, so its response can take effect at the moment of its arrival.
            let call = response.int("Time")?;
            let (ret, completion) = ((call != 0).then_some(call), Completion::Ok(output));
            let complete = Complete { process, function: "etcd-watch", key: Value::Nil, input, call, ret, completion };
            into.history.operation(complete).map_err(|malformed| malformed.to_string())
        };
        add().map_err(|reason| format!("response {number}: {reason}"))?;
    }
    Ok(())
}

fn event(event: &Value, omits_false: bool) -> Parsed<Value> {
    let known = ["Value", "Type", "Key", "Revision", "IsCreate", "PrevValue"];
    let (name, event) = match Struct(event).text("Type")? {
        "put-operation" => ("put", Struct::of(event, &known)?),
        "delete-operation" => ("delete", Struct::of(event, &known[1..])?),
        other => return Err(format!("an event of the type {other:?} is not understood")),
    };
    let created = (omits_false || event.has("IsCreate")).then_some(Value::Bool(event.flag("IsCreate")?));
    let previous = || stored(Value::Nil, event.inner("PrevValue", &["Value", "ModRevision", "Version"])?);
    Ok(map([
        (name, event.text("Key")?.into()),
        ("value", if name == "put" { event.value()? } else { Value::Nil }),
        ("revision", event.revision()?),
        ("created", created.unwrap_or_default()),
        ("previous", if event.has("PrevValue") { previous()? } else { Value::Nil }),
    ]))
}
