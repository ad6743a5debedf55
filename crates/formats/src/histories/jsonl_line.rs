//! A single line of `jsonl` with causet's own names, independent of other lines. Any other line goes to the
//! [mapper](super::mapper), which also says what is wrong with it.

use super::events::{brief, same_transaction, split_tuple};
use super::kind::Kind;
use crate::syntax::strings::Strings;
use crate::syntax::values::{Bad, Json, is_rounded};
use causet_checkers::history::{Complete, Completion, OPEN, Value};
use causet_checkers::vocabulary::operations::null_is_answer;
use std::borrow::Cow;

/// Further fields that are so common that they do not send their line to the mapper. They are unread all the same.
const PASSED_OVER: [&str; 8] = ["span_id", "attempts", "index", "node", "host", "server", "thread", "trace_id"];
/// The bit for a field that the kind of its record has no use for, such as the `time` of a complete operation.
const SURPLUS: u16 = 1 << PASSED_OVER.len();

/// What a record says.
pub(super) enum Says<'a> {
    Event {
        process: Cow<'a, str>,
        function: Cow<'a, str>,
        kind: Kind,
        key: Option<Value>,
        value: Value,
        time: Option<i64>,
        /// Whether the record has a field for its result, even one that is null.
        has_result: bool,
    },
    Operation {
        process: Cow<'a, str>,
        function: Cow<'a, str>,
        complete: Complete<'static>,
        has_result: bool,
    },
    Nemesis,
}

/// Parses a line; `None` if anything in it is unusual. `passed_over` gets a bit for each field that it does not read.
#[inline]
pub(super) fn parse_line<'a>(mut json: Json<'a>, strings: &mut Strings, passed_over: &mut u16) -> Option<Says<'a>> {
    let mut fields = Fields::default();
    json.object(|name, json| fields.read(&name, json, strings)).ok()?;
    json.end().ok()?;
    let is_mixed = fields.kind.is_some() && fields.status.is_some() || fields.call.is_some() && fields.value.is_some();
    if is_mixed || fields.process.as_deref().is_some_and(|process| process.ends_with("nemesis")) {
        return None;
    }
    // The mapper tells a result that is null from one that is missing.
    let is_blank = fields.kind != Some(Kind::Invoke) && fields.result().is_none_or(Value::is_nil);
    if is_blank && fields.function.as_deref().is_some_and(null_is_answer) {
        return None;
    }
    let has_surplus = fields.call.is_some() && fields.time.is_some();
    let bits = fields.passed_over | if has_surplus { SURPLUS } else { 0 };
    fields.says().ok().inspect(|_| *passed_over |= bits)
}

impl Says<'_> {
    /// Takes a value for `[key value]` if the record has no key.
    pub(super) fn with_tuples(mut self) -> Result<Self, String> {
        let split = |function: &str, value: &Value| {
            split_tuple(function, value)
                .ok_or_else(|| format!("expected a value `[key value]`, found {}", brief(value)))
        };
        match &mut self {
            Self::Event { kind: Kind::Invoke | Kind::Ok, key: key @ None, function, value, .. } => {
                let (found, rest) = split(function, value)?;
                (*key, *value) = (Some(found), rest);
            }
            Self::Operation { complete, function, .. } if complete.key.is_nil() => {
                (complete.key, complete.input) = split(function, &complete.input)?;
                if let Completion::Ok(output) = &mut complete.completion
                    && let Some((_, rest)) = output.as_pair().filter(|(key, _)| **key == complete.key)
                {
                    *output = rest.clone();
                }
            }
            _ => {}
        }
        Ok(self)
    }
}

/// The line is left to the mapper.
struct Unusual;

impl From<Bad> for Unusual {
    fn from(_: Bad) -> Self {
        Self
    }
}

#[derive(Default)]
pub(super) struct Fields<'a> {
    pub(super) process: Option<Cow<'a, str>>,
    pub(super) function: Option<Cow<'a, str>>,
    pub(super) kind: Option<Kind>,
    pub(super) status: Option<Kind>,
    pub(super) key: Option<Value>,
    pub(super) value: Option<Value>,
    pub(super) input: Option<Value>,
    pub(super) output: Option<Value>,
    pub(super) time: Option<i64>,
    pub(super) call: Option<i64>,
    pub(super) ret: Option<i64>,
    /// A bit for each of [`PASSED_OVER`].
    pub(super) passed_over: u16,
}

impl<'a> Fields<'a> {
    /// The result in a return or a complete operation.
    #[inline]
    pub(super) fn result(&self) -> Option<&Value> {
        self.value.as_ref().or(self.output.as_ref())
    }

    #[inline(always)]
    fn read(&mut self, name: &str, json: &mut Json<'a>, strings: &mut Strings) -> Result<(), Unusual> {
        let is_repeated = match name {
            "process" => self.process.replace(text(json)?).is_some(),
            "f" => self.function.replace(text(json)?).is_some(),
            "type" => self.kind.replace(Kind::of(&text(json)?).ok_or(Unusual)?).is_some(),
            "status" => self.status.replace(Kind::of(&text(json)?).ok_or(Unusual)?).is_some(),
            "key" if json.peek() == Some(b'"') => self.key.replace(Value::Str(strings.get(&json.string()?))).is_some(),
            "key" => self.key.replace(json.value()?).is_some(),
            "value" => self.value.replace(json.value()?).is_some(),
            "input" => self.input.replace(json.value()?).is_some(),
            "output" => self.output.replace(json.value()?).is_some(),
            "time" => self.time.replace(integer(json)?).is_some(),
            "call" => self.call.replace(integer(json)?).is_some(),
            "return" => self
                .ret
                .replace(integer(json).map(|time| if time == MAX_SAFE_INTEGER { OPEN } else { time })?)
                .is_some(),
            _ => {
                self.passed_over |= 1 << PASSED_OVER.iter().position(|known| *known == name).ok_or(Unusual)?;
                return Ok(json.value().map(drop)?);
            }
        };
        if is_repeated { Err(Unusual) } else { Ok(()) }
    }

    #[inline(always)]
    pub(super) fn says(self) -> Result<Says<'a>, String> {
        // Our recorder for Go writes all other fields, and omits only an output that is null.
        let has_all_others = self.key.is_some() && self.input.is_some() && self.status.is_some();
        let has_result = has_all_others || self.result().is_some();
        let (Some(process), Some(function)) = (self.process, self.function) else {
            return Err("expected `process` and `f`".into());
        };
        let values = [&self.key, &self.value, &self.input, &self.output];
        if let Some(number) = values.into_iter().flatten().find_map(rounded) {
            return Err(format!(
                "{number:e} has lost the last digits of an integer, as with pandas in a column with empty cells; \
                 use the original file, or write such values as text"
            ));
        }
        match (self.kind, self.call) {
            (Some(kind), None) => {
                let value = match (kind, self.value, self.input, self.output) {
                    (Kind::Invoke, Some(_), Some(_), _) | (Kind::Ok, Some(_), _, Some(_)) => {
                        return Err("an event with two values: expected `value` alone".into());
                    }
                    (Kind::Invoke, value, input, _) => value.or(input),
                    (Kind::Ok, value, _, output) => value.or(output),
                    _ => None,
                };
                Ok(Says::Event {
                    process,
                    function,
                    kind,
                    key: self.key,
                    value: value.unwrap_or_default(),
                    time: self.time,
                    has_result,
                })
            }
            (None, Some(call)) => {
                let ret = self.ret;
                let completion = match (self.status, self.output) {
                    (Some(Kind::Ok), output) => Completion::Ok(output.unwrap_or_default()),
                    (Some(Kind::Fail), _) => Completion::Fail,
                    (Some(Kind::Info), _) => Completion::Info,
                    (Some(Kind::Invoke), _) => return Err("expected ok, fail or info as `status`".into()),
                    (None, None | Some(Value::Nil)) if ret == Some(OPEN) => Completion::Info,
                    (None, Some(output)) => Completion::Ok(output),
                    (None, None) if ret.is_some() => Completion::Ok(Value::Nil),
                    (None, None) => Completion::Info,
                };
                if let (Completion::Ok(output), Some(input)) = (&completion, &self.input) {
                    same_transaction(&function, input, output)?;
                }
                // As a pending operation, it would be concurrent with everything after it, and would justify any read
                // of its value.
                if ret.is_none() && matches!(completion, Completion::Ok(_)) {
                    return Err(
                        "expected `return`, the time at which the operation ended, since its outcome is known".into()
                    );
                }
                let (key, input) = (self.key.unwrap_or_default(), self.input.unwrap_or_default());
                let complete = Complete { process: "", function: "", key, input, call, ret, completion };
                Ok(Says::Operation { process, function, complete, has_result })
            }
            _ => Err("expected the `type` of an event, or the time of a `call`".into()),
        }
    }
}

/// A number in a value that several integers may have become. As equal values, they would hide a stale read.
#[inline]
fn rounded(value: &Value) -> Option<f64> {
    match value {
        Value::Float(number) => Some(number.get()).filter(|number| is_rounded(*number)),
        Value::List(items) => items.iter().find_map(rounded),
        Value::Map(pairs) => pairs.iter().find_map(|(_, value)| rounded(value)),
        _ => None,
    }
}

/// Text, or a number converted to text.
#[inline(always)]
fn text<'a>(json: &mut Json<'a>) -> Result<Cow<'a, str>, Unusual> {
    if json.peek() == Some(b'"') { Ok(json.string()?) } else { Ok(integer(json)?.to_string().into()) }
}

#[inline(always)]
fn integer(json: &mut Json<'_>) -> Result<i64, Unusual> {
    json.small_integer().map_or_else(|| json.value()?.as_int().ok_or(Unusual), Ok)
}

const MAX_SAFE_INTEGER: i64 = (1 << 53) - 1;

/// Users of Porcupine record a timeout as a return at the largest integer of their language.
pub(super) fn is_endless(time: &Value) -> bool {
    match time {
        Value::Int(MAX_SAFE_INTEGER | OPEN) => true,
        Value::BigInt(digits) => digits.parse::<u64>().is_ok(),
        Value::Float(time) => (OPEN as f64..=u64::MAX as f64).contains(&time.get()) || time.get() == f64::INFINITY,
        _ => false,
    }
}
