//! The exception of a span as fields, for conditions and groups. SDKs record it as an event, and some formats as attributes.

use crate::calls::raised_at;
use crate::store::{Any, Rows, StoredSpan, Sym};
use std::borrow::Cow;

/// A part of the exception of a span.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub enum ExceptionField {
    Type,
    Message,
    Stack,
    /// The line that raised it.
    Place,
}

impl ExceptionField {
    #[doc(hidden)]
    pub fn named(name: &str) -> Option<Self> {
        [Self::Type, Self::Message, Self::Stack, Self::Place].into_iter().find(|field| field.name() == name)
    }

    #[doc(hidden)]
    pub fn name(self) -> &'static str {
        if self == Self::Place { "exception.place" } else { self.key() }
    }

    /// The attribute that it is read from.
    #[doc(hidden)]
    pub fn key(self) -> &'static str {
        match self {
            Self::Type => "exception.type",
            Self::Message => "exception.message",
            Self::Stack | Self::Place => "exception.stacktrace",
        }
    }

    /// Its value, given the symbol of its key. Of several exceptions the last counts, since earlier ones were handled.
    #[doc(hidden)]
    pub fn of(self, span: StoredSpan<'_>, key: Sym) -> Option<Cow<'_, str>> {
        let store = span.store();
        let is_exception = |rows: &Rows| {
            let mut keys =
                [Self::Type, Self::Message, Self::Stack].into_iter().filter_map(|part| store.key(part.key()));
            keys.any(|key| store.attributes().find(*rows, key).is_some())
        };
        let of_events =
            || store.attributes().find(span.events().map(|event| event.attributes).filter(is_exception).last()?, key);
        let Any::Str(text) = span.attribute(key).or_else(of_events)? else { return None };

        let text = store.text(text);
        if self == Self::Place { raised_at(text).map(Cow::Owned) } else { Some(Cow::Borrowed(text)) }
    }
}
