//! The fields of one trace event.

use crate::syntax::strings::Strings;
use crate::syntax::values::{Bad, Json};
use crate::text::names::{field, fields};
use causet_checkers::history::Value;
use smallvec::SmallVec;
use std::borrow::Cow;

const USUAL_FIELDS: usize = 16;

/// An object that is left to the reader of records, which says what is wrong with it.
struct Unusual;

impl From<Bad> for Unusual {
    fn from(_: Bad) -> Self {
        Self
    }
}

/// An event as it was recorded. A field that it lacks is null.
#[derive(Default)]
pub(super) struct TraceEvent {
    pub(super) phase: Value,
    pub(super) name: Value,
    pub(super) category: Value,
    pub(super) process: Value,
    pub(super) thread: Value,
    pub(super) time: Value,
    /// A slice without one has not ended, whereas null is an error.
    pub(super) duration: Option<Value>,
    pub(super) arguments: Value,
    /// Whether a flow ends in the slice around it (`e`), or in the next one.
    pub(super) binding_point: Value,
    scope: Value,
    id: Value,
    /// An id that is `local` to its process, or `global`.
    scoped_id: Value,
    /// Tracers end a list with an empty object.
    pub(super) has_fields: bool,
}

impl TraceEvent {
    pub(super) fn of(record: &Value) -> Self {
        let mut event = Self::default();
        for (name, value) in fields(record) {
            if let Some(slot) = event.slot(name) {
                *slot = value.clone();
            }
        }
        event
    }

    /// `None` if the object is cut off or malformed, repeats a field, or has very many. The reader of records then takes it.
    pub(super) fn parse(json: &mut Json<'_>, strings: &mut Strings) -> Option<Self> {
        let (mut event, mut names) = (Self::default(), SmallVec::<Cow<'_, str>, USUAL_FIELDS>::new());
        let parsed = json.object(|name, json| {
            if names.len() == USUAL_FIELDS || names.contains(&name) {
                return Err(Unusual);
            }
            let is_text = json.peek() == Some(b'"');
            let value = if is_text { Value::Str(strings.get(&json.string()?)) } else { json.value()? };
            if let Some(slot) = event.slot(&name) {
                *slot = value;
            }
            names.push(name);
            Ok(())
        });
        parsed.ok().map(|()| event)
    }

    fn slot(&mut self, name: &str) -> Option<&mut Value> {
        self.has_fields = true;
        Some(match name {
            "ph" => &mut self.phase,
            "name" => &mut self.name,
            "cat" => &mut self.category,
            "pid" => &mut self.process,
            "tid" => &mut self.thread,
            "ts" => &mut self.time,
            "dur" => self.duration.insert(Value::Nil),
            "args" => &mut self.arguments,
            "bp" => &mut self.binding_point,
            "scope" => &mut self.scope,
            "id" => &mut self.id,
            "id2" => &mut self.scoped_id,
            _ if name.bytes().any(|letter| letter.is_ascii_uppercase()) => {
                return self.slot(&name.to_ascii_lowercase());
            }
            _ => return None,
        })
    }

    /// What the events of an asynchronous slice or a flow have in common, besides their category.
    pub(super) fn identity(&self) -> String {
        let scoped = |name: &str| field(&self.scoped_id, name).map(text).unwrap_or_default();
        [text(&self.scope), text(&self.id), scoped("local"), scoped("global")].join(" ")
    }
}

/// Tracers write names and ids as text or as numbers.
pub(super) fn text(value: &Value) -> Cow<'_, str> {
    match value {
        Value::Nil => "".into(),
        Value::Str(text) => Cow::Borrowed(text),
        other => other.to_string().into(),
    }
}
