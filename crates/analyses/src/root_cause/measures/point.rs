//! The points that a visit can reach: its calls, and their roles.

use causet_traces::calls::Operation;
use causet_traces::store::SpanKind;
use serde::{Deserialize, Serialize};

/// A point in an operation: after a certain call, or before the first one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Point<T> {
    pub of: Operation<T>,
    /// Service and operation of the last call; empty before the first call.
    pub after: [T; 2],
}

impl<T> Point<T> {
    pub(crate) fn map<U>(self, of: impl Fn(T) -> U) -> Point<U> {
        Point { of: self.of.map(&of), after: self.after.map(of) }
    }
}

impl Point<String> {
    pub(crate) fn as_ref(&self) -> Point<&str> {
        let Operation { service, name, peer } = &self.of;
        Point { of: Operation { service, name, peer }, after: self.after.each_ref().map(String::as_str) }
    }
}

/// What the spans of an operation are.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Role {
    #[default]
    Visit,
    Call,
    Message,
    /// A visit that calls nobody and states no outcome, or one of its inner spans. Only these can show that it stopped early.
    Inner,
}

impl Role {
    pub(super) fn of(kind: SpanKind) -> Self {
        match kind {
            SpanKind::Client => Self::Call,
            SpanKind::Producer => Self::Message,
            _ => Self::Visit,
        }
    }
}
