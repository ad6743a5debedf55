//! An operation: the spans that do the same thing, and can be compared with each other.

use crate::store::{SpanStore, StoredSpan, Sym};
use serde::{Deserialize, Serialize};

/// An operation of a service, as symbols of a store or as text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Operation<T = Sym> {
    pub service: T,
    pub name: T,
    /// Whom it calls: client spans often have the name of the protocol, whatever they call. Empty for other spans, and
    /// where all peers are counted together.
    pub peer: T,
}

impl<T> Operation<T> {
    /// The same operation, with each name converted.
    pub fn map<U>(self, of: impl Fn(T) -> U) -> Operation<U> {
        Operation { service: of(self.service), name: of(self.name), peer: of(self.peer) }
    }
}

impl Operation {
    /// The operation of a span, with all peers together.
    #[inline]
    pub fn of(span: StoredSpan<'_>) -> Self {
        Self { service: span.service(), name: span.name(), peer: Sym::EMPTY }
    }

    /// The same as text, which can be compared with the operations of other stores.
    pub fn text(self, store: &SpanStore) -> Operation<String> {
        self.map(|symbol| store.text(symbol).to_owned())
    }

    /// Name and peer: `GET → cart`.
    pub(crate) fn label(self, store: &SpanStore) -> String {
        let arrow = if self.peer == Sym::EMPTY { "" } else { " → " };
        [store.text(self.name), arrow, store.text(self.peer)].concat()
    }
}
