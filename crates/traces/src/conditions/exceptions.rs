//! The exception of a span as fields, for conditions and groups. SDKs record it as an event or as a log record, which
//! becomes an event. Some formats have it as attributes.

use crate::store::{Any, LogKeys, Rows, SpanStore, StoredSpan, Sym, before_cut};
use causet_report::stacks::raised_at;
use std::borrow::Cow;

/// A part of the exception of a span.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExceptionField {
    Type,
    Message,
    Stack,
    /// The line that raised it.
    Place,
}

impl ExceptionField {
    pub fn named(name: &str) -> Option<Self> {
        [Self::Type, Self::Message, Self::Stack, Self::Place].into_iter().find(|field| field.name() == name)
    }

    pub fn name(self) -> &'static str {
        if self == Self::Place { "exception.place" } else { self.key() }
    }

    /// The attribute that it is read from.
    pub fn key(self) -> &'static str {
        match self {
            Self::Type => "exception.type",
            Self::Message => "exception.message",
            Self::Stack | Self::Place => "exception.stacktrace",
        }
    }

    /// Its value, given the symbol of its key. Of several exceptions the last counts, since earlier ones were handled.
    pub fn of(self, span: StoredSpan<'_>, key: Sym) -> Option<Cow<'_, str>> {
        let store = span.store();
        let exceptions = span.events().map(|event| event.attributes).filter(|rows| has_parts(store, *rows));
        let of_events = || store.attributes().find(exceptions.last()?, key);
        let Any::Str(text) = span.attribute(key).or_else(of_events)? else { return None };

        let text = store.text(text);
        match (self, before_cut(text)) {
            // The place may be in the lost part of a stack, so it is a cut value of which only the mark is left.
            (Self::Place, Some(known)) => Some(Cow::Borrowed(&text[known.len()..])),
            (Self::Place, None) => raised_at(text).map(Cow::Owned),
            _ => Some(Cow::Borrowed(text)),
        }
    }
}

/// Whether the attributes of an event describe an exception.
fn has_parts(store: &SpanStore, rows: Rows) -> bool {
    let parts = [ExceptionField::Type, ExceptionField::Message, ExceptionField::Stack];
    parts.into_iter().filter_map(|part| store.key(part.key())).any(|key| store.attributes().find(rows, key).is_some())
}

/// Whether a span has logged an exception of which only a line of text is left, as in files that 0.1.8 has converted.
pub(super) fn has_exception_without_parts(span: StoredSpan<'_>) -> bool {
    let store = span.store();
    span.events().any(|event| LogKeys::new(store).has_exception(store, event) && !has_parts(store, event.attributes))
}
