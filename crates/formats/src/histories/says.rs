//! What a record of a history says, once its fields have their roles.

use super::cells::brief;
use super::events::{same_transaction, split_tuple};
use super::kind::Kind;
use crate::omitted_result::is_zero;
use crate::syntax::values::is_rounded;
use causet_checkers::history::{Complete, Completion, OPEN, Value};
use std::borrow::Cow;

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
}

impl<'a> Fields<'a> {
    /// The result in a return or a complete operation.
    #[inline]
    pub(super) fn result(&self) -> Option<&Value> {
        self.value.as_ref().or(self.output.as_ref())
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
