//! What spans are grouped by, and the values that it has in them.

use crate::traces::otlp::json_write::Plain;
use causet_traces::conditions::syntax::{self, Node, NodeKind};
use causet_traces::conditions::{Attribute, AttributeValue, ExceptionField};
use causet_traces::store::{Any, SpanStore, StoredSpan, Sym};
use foldhash::{HashMap, HashMapExt};
use serde_json::Value;
use std::borrow::Cow;
use std::cmp::Ordering;

/// A field of a span, named as in the gate's conditions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SpanField {
    Service,
    Operation,
    Kind,
    Status,
    /// An attribute of the span, or else of its resource, under any of its names.
    Attribute(String),
    Exception(ExceptionField),
    /// The start of the span, rounded down to a multiple of `seconds`. It is named as it was written, such as `time(5m)`.
    Time {
        name: String,
        seconds: u64,
    },
}

/// The columns of a query's rows that are not fields.
const MEASURES: [&str; 5] = ["count", "errors", "p50_ns", "p90_ns", "p99_ns"];

impl SpanField {
    pub const BUILT_IN: [(&str, Self); 4] =
        [("service", Self::Service), ("operation", Self::Operation), ("kind", Self::Kind), ("status", Self::Status)];

    /// Parses a built-in field, the key of an attribute, or `attribute("key")`, which can name any key.
    pub fn parse(text: &str) -> Result<Self, String> {
        let text = text.trim();
        if let Some((_, field)) = Self::BUILT_IN.into_iter().find(|(name, _)| *name == text) {
            return Ok(field);
        }
        if let Some(part) = ExceptionField::named(text) {
            return Ok(Self::Exception(part));
        }
        if let Some(step) = text.strip_prefix("time(").and_then(|rest| rest.strip_suffix(')')) {
            let step =
                causet_report::units::duration(step).ok().filter(|step| !step.is_zero() && step.subsec_nanos() == 0);
            let step =
                step.ok_or_else(|| format!("expected whole seconds, as in time(10s) or time(1h), found `{text}`"))?;
            return Ok(Self::Time { name: text.to_owned(), seconds: step.as_secs() });
        }
        if text.is_empty() {
            return Err("expected service, operation, kind, status or the key of an attribute, found nothing".into());
        }
        if !text.starts_with("attribute(") {
            return Ok(Self::Attribute(text.to_owned()));
        }
        if let Ok(Node { kind: NodeKind::Call(_, arguments), .. }) = syntax::parse(text)
            && let [Node { kind: NodeKind::Text(key), .. }] = &arguments[..]
        {
            return Ok(Self::Attribute(key.clone()));
        }
        Err(format!("expected a key in quotes, as in attribute(\"http.route\"), found `{text}`"))
    }

    /// The name of its column. An attribute whose key is `taken` or a built-in field is named `attribute("key")`.
    pub(super) fn column(&self, taken: &[&str]) -> String {
        let mut built_in = Self::BUILT_IN.iter();
        match self {
            Self::Attribute(key) => {
                let is_taken = taken.contains(&&**key) || built_in.any(|(name, _)| name == key);
                if is_taken || key.starts_with("attribute(") { format!("attribute({key:?})") } else { key.clone() }
            }
            Self::Exception(part) => part.name().to_owned(),
            Self::Time { name, .. } => name.clone(),
            _ => built_in.find(|(_, field)| field == self).map_or("", |(name, _)| name).to_owned(),
        }
    }

    /// Its name in the rows of a query.
    pub fn name(&self) -> String {
        self.column(&MEASURES)
    }

    /// Its distinct values in these spans as text, as a condition compares them, and the position of each span's among them.
    pub fn texts(&self, store: &SpanStore, spans: &[u32]) -> (Vec<Option<String>>, Vec<u32>) {
        let FieldValues { codes, distinct } = self.values(store, spans);
        (distinct.into_iter().map(text_of).collect(), codes)
    }

    /// Its values in these spans.
    pub(super) fn values(&self, store: &SpanStore, spans: &[u32]) -> FieldValues {
        let key = if let Self::Exception(part) = self { store.key(part.key()) } else { None };
        let attribute = match self {
            Self::Attribute(key) => Attribute::new(store, key),
            Self::Exception(part) => Attribute::new(store, part.key()),
            _ => None,
        };
        let mut known: HashMap<Option<Cow<'_, str>>, u32> = HashMap::new();
        let (mut codes, mut distinct) = (Vec::with_capacity(spans.len()), Vec::new());
        // A built-in field has a small number for each value, which saves hashing its text. 0: not seen, else the code plus 1.
        let mut by_number = vec![0_u32; store.strings().len().max(8)];
        for span in spans.iter().map(|span| store.span(*span as usize)) {
            let seen = self.number(span).map(|number| &mut by_number[number]);
            if let Some(code) = seen.as_deref().and_then(|seen| seen.checked_sub(1)) {
                codes.push(code);
                continue;
            }
            let (text, typed) = self.value(store, span, key, attribute.as_ref()).unzip();
            let typed = typed.flatten();
            let code = *known.entry(text).or_insert_with_key(|text| {
                distinct.push(text.as_deref().map_or(Value::Null, Value::from));
                distinct.len() as u32 - 1
            });
            if let Some(seen) = seen {
                *seen = code + 1;
            }
            // Of 200, 200.0 and "200", the integer stands for all, whichever came first.
            let value = &mut distinct[code as usize];
            if let Some(typed) = typed.filter(|typed| value.is_string() || matches!(typed, Any::Int(_))) {
                *value = plain_json(store, typed);
            }
            codes.push(code);
        }
        FieldValues { codes, distinct }
    }

    #[inline]
    fn number(&self, span: StoredSpan<'_>) -> Option<usize> {
        match self {
            Self::Service => Some(span.service().index()),
            Self::Operation => Some(span.name().index()),
            Self::Kind => Some(span.kind() as usize),
            Self::Status => Some(span.status() as usize),
            Self::Attribute(_) | Self::Exception(_) | Self::Time { .. } => None,
        }
    }

    /// The text that a condition compares, and the value if it is not a string. SDKs record the same attribute with different
    /// types, so values with the same text are the same value.
    fn value<'a>(
        &self,
        store: &'a SpanStore,
        span: StoredSpan<'a>,
        key: Option<Sym>,
        attribute: Option<&Attribute>,
    ) -> Option<(Cow<'a, str>, Option<Any>)> {
        let text = |text: &'a str| Some((Cow::Borrowed(text), None));
        let value = match self {
            Self::Service => return text(span.service_text()),
            Self::Operation => return text(span.name_text()),
            Self::Kind => return text(span.kind().id()),
            Self::Status => return text(span.status().id()),
            Self::Exception(part) if let Some(text) = part.of(span, key?) => return Some((text, None)),
            Self::Exception(ExceptionField::Place) => return None,
            Self::Time { seconds, .. } => return Some((interval(span.start(), *seconds)?.into(), None)),
            Self::Attribute(_) | Self::Exception(_) => match attribute?.value(span)? {
                AttributeValue::Recorded(value) => value,
                converted => return Some((converted.text(store)?, None)),
            },
        };
        let shown = match value {
            Any::Empty => return None,
            Any::Str(sym) => return text(store.text(sym)),
            // JSON has no such number.
            Any::Double(number) if !number.is_finite() => return Some((number.to_string().into(), None)),
            Any::Double(number) => number.to_string(),
            Any::Int(number) => number.to_string(),
            Any::Bool(_) | Any::Bytes(_) | Any::List(_) | Any::Map(_) => plain_json(store, value).to_string(),
        };
        Some((shown.into(), Some(value)))
    }
}

/// The beginning of the interval that a time is in, in UTC.
fn interval(nanos: u64, seconds: u64) -> Option<String> {
    let start = jiff::Timestamp::from_second(i64::try_from(nanos / 1_000_000_000 / seconds * seconds).ok()?).ok()?;
    (nanos > 0).then(|| start.strftime("%Y-%m-%d %H:%M:%S").to_string())
}

/// The text that a condition compares.
pub fn text_of(value: Value) -> Option<String> {
    match value {
        Value::Null => None,
        Value::String(text) => Some(text),
        Value::Number(number) if number.is_f64() => number.as_f64().map(|number| number.to_string()),
        other => Some(other.to_string()),
    }
}

fn plain_json(store: &SpanStore, value: Any) -> Value {
    serde_json::to_value(Plain(store, value)).expect("the keys of attributes are text")
}

/// Splits a list of fields at its commas, except those in the quotes of `attribute("…")`.
pub fn split_fields(list: &str) -> Vec<String> {
    let (mut fields, mut quote) = (Vec::new(), None);
    let mut field = String::new();
    for c in list.chars() {
        match (c, quote) {
            (',', None) => {
                fields.push(std::mem::take(&mut field));
                continue;
            }
            ('"' | '\'', None) if field.trim() == "attribute(" => quote = Some(c),
            _ if quote == Some(c) => quote = None,
            _ => {}
        }
        field.push(c);
    }
    fields.push(field);
    fields
}

/// The values of a field in some spans, dictionary-encoded.
pub(super) struct FieldValues {
    /// For each span, the index of its value.
    pub codes: Vec<u32>,
    /// Each value once; null for spans without one.
    pub distinct: Vec<Value>,
}

/// A total order of values: booleans, numbers, strings, lists and maps, and null last.
pub(super) fn compare(left: &Value, right: &Value) -> Ordering {
    let rank = |value: &Value| match value {
        Value::Bool(_) => 0,
        Value::Number(_) => 1,
        Value::String(_) => 2,
        Value::Array(_) | Value::Object(_) => 3,
        Value::Null => 4,
    };
    match (left, right) {
        (Value::Number(left), Value::Number(right)) => {
            let [x, y] = [left, right].map(|number| number.as_f64().unwrap_or_default());
            // Large integers can be the same float.
            x.total_cmp(&y).then(left.as_i64().cmp(&right.as_i64()))
        }
        (Value::String(left), Value::String(right)) => left.cmp(right),
        _ => rank(left).cmp(&rank(right)).then_with(|| left.to_string().cmp(&right.to_string())),
    }
}
