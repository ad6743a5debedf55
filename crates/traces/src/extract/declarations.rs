//! Reads `causet.op.level`, `causet.op.promise` and `causet.op.final`: the consistency that an operation asked for.

use super::{find, text};
use crate::store::{SpanStore, StoredSpan, Sym};
use causet_checkers::history::{Declaration, Value};
use causet_checkers::{PromiseError, Promised};

/// The instrumentation scope of the simulator's spans.
pub const SIMULATOR_SCOPE: &str = "causet-sim";

/// The keys of the attributes, if they are in the store.
pub(super) struct DeclarationKeys {
    level: Option<Sym>,
    promise: Option<Sym>,
    is_final: Option<Sym>,
}

impl DeclarationKeys {
    pub(super) fn new(store: &SpanStore) -> Self {
        Self {
            level: store.key("causet.op.level"),
            promise: store.key("causet.op.promise"),
            is_final: store.key("causet.op.final"),
        }
    }

    /// The declaration of a span as the fields of its operation; nil if it has none.
    pub(super) fn fields(&self, span: StoredSpan<'_>) -> Result<Value, PromiseError> {
        let attribute = |key| find(span, key).map(|any| text(span.store(), any));
        let level = attribute(self.level);
        let promise = attribute(self.promise);
        if let Some(promise) = &promise {
            Promised::parse(promise)?;
        }

        let is_final = attribute(self.is_final).is_some_and(|text| text == "true");
        Ok(Declaration { level: level.as_deref(), promise: promise.as_deref(), is_final }.to_fields())
    }
}

pub(super) fn is_simulated(span: StoredSpan<'_>) -> bool {
    span.store().text(span.scope().name) == SIMULATOR_SCOPE
}
