//! A single line of `jsonl` with causet's own names, independent of other lines. Any other line goes to the
//! [mapper](super::mapper), which also says what is wrong with it.

use super::cells::brief;
use super::events::{same_transaction, split_tuple};
use super::kind::Kind;
use super::recorded_unit::UNIT_FIELD;
use crate::omitted_result::is_zero;
use crate::syntax::json_tokens::Tokens;
use crate::syntax::strings::Strings;
use crate::syntax::values::is_rounded;
use causet_checkers::history::{Complete, Completion, OPEN, Value};
use causet_checkers::vocabulary::operations::null_is_answer;
use std::borrow::Cow;

/// Further fields that are so common that they do not send their line to the mapper. They are unread all the same.
const PASSED_OVER: [&str; 9] =
    ["span_id", "attempts", "index", "node", "host", "server", "thread", "trace_id", UNIT_FIELD];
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
#[inline(always)]
pub(super) fn parse_line<'a>(mut tokens: Tokens<'a>, strings: &mut Strings, passed_over: &mut u16) -> Option<Says<'a>> {
    let mut fields = Fields::default();
    let mut has_more = tokens.take(b"{");
    while has_more {
        fields.read(&mut tokens, strings)?;
        has_more = tokens.take(b",");
    }
    if !tokens.take(b"}") || !tokens.rest().is_empty() {
        return None;
    }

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
    let Ok(says) = fields.says() else { return None };
    *passed_over |= bits;
    Some(says)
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

    /// Reads a field with its name; `None` if it is unknown, repeated or malformed.
    #[inline(always)]
    fn read(&mut self, tokens: &mut Tokens<'a>, strings: &mut Strings) -> Option<()> {
        // Comparing a name with those of its first letter is cheaper than searching for its end.
        match tokens.rest().get(1)? {
            b'p' if tokens.take_name(br#""process""#)? => set_once(&mut self.process, tokens.word()?),
            b'f' if tokens.take_name(br#""f""#)? => set_once(&mut self.function, tokens.word()?),
            b't' if tokens.take_name(br#""type""#)? => set_once(&mut self.kind, kind(tokens)?),
            b's' if tokens.take_name(br#""status""#)? => set_once(&mut self.status, kind(tokens)?),
            b'k' if tokens.take_name(br#""key""#)? => match tokens.plain_text() {
                Some(text) => set_once(&mut self.key, Value::Str(strings.get(text))),
                None => set_once(&mut self.key, shared(tokens.value()?, strings)),
            },
            b'v' if tokens.take_name(br#""value""#)? => set_once(&mut self.value, tokens.value()?),
            b'i' if tokens.take_name(br#""input""#)? => set_once(&mut self.input, tokens.value()?),
            b'o' if tokens.take_name(br#""output""#)? => set_once(&mut self.output, tokens.value()?),
            b't' if tokens.take_name(br#""time""#)? => set_once(&mut self.time, tokens.integer()?),
            b'c' if tokens.take_name(br#""call""#)? => set_once(&mut self.call, tokens.integer()?),
            b'r' if tokens.take_name(br#""return""#)? => {
                let time = tokens.integer()?;
                set_once(&mut self.ret, if time == MAX_SAFE_INTEGER { OPEN } else { time })
            }
            _ => {
                let name = tokens.plain_text()?;
                self.passed_over |= 1 << PASSED_OVER.iter().position(|known| *known == name)?;
                if tokens.take(b":") { tokens.value().map(drop) } else { None }
            }
        }
    }

    #[inline(always)]
    pub(super) fn says(self) -> Result<Says<'a>, String> {
        // Our recorder for Go writes all other fields, and omits only an output that is null. A zero as the input of
        // a read is the unused field of a struct.
        let has_input = self.input.as_ref().is_some_and(|input| !is_zero(input));
        let has_all_others = self.key.is_some() && has_input && self.status.is_some();
        let has_result = has_all_others || self.result().is_some();
        let (Some(process), Some(function)) = (self.process, self.function) else {
            return Err("expected `process` and `f`".into());
        };
        let values = [&self.key, &self.value, &self.input, &self.output];
        let may_have_float =
            |value: &&Option<Value>| matches!(value, Some(Value::Float(_) | Value::List(_) | Value::Map(_)));
        if values.iter().any(may_have_float)
            && let Some(number) = values.into_iter().flatten().find_map(rounded)
        {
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
                    (Kind::Invoke | Kind::Fail, value, input, _) => value.or(input),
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
                if let (Completion::Ok(output), Some(input @ Value::List(_))) = (&completion, &self.input) {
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

/// `None` if the field is repeated.
#[inline(always)]
fn set_once<T>(field: &mut Option<T>, value: T) -> Option<()> {
    if field.is_some() {
        return None;
    }
    *field = Some(value);
    Some(())
}

#[inline(always)]
fn kind(tokens: &mut Tokens<'_>) -> Option<Kind> {
    if tokens.take(br#""ok""#) { Some(Kind::Ok) } else { Kind::of(&tokens.word()?) }
}

/// A key whose text, if it has one, is stored once.
#[inline]
fn shared(key: Value, strings: &mut Strings) -> Value {
    match key {
        Value::Str(text) => Value::Str(strings.get(&text)),
        other => other,
    }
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
