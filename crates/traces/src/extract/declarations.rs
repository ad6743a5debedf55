//! What spans declare about their operations: the consistency that each asked for, and whether the recording has the start.

use super::{Draft, find, text};
use crate::store::{Any, SpanStore, StoredSpan, Sym};
use causet_checkers::history::{Declaration, Value};
use causet_checkers::{PromiseError, Promised};
use std::collections::BTreeSet;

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

/// Whether all operations are from the simulator, and the recording has the first event of each of their clients.
pub(super) fn have_simulated_start(store: &SpanStore, drafts: &[Draft]) -> bool {
    let mut clients = BTreeSet::new();
    for span in drafts.iter().map(|draft| store.span(draft.span)) {
        if store.text(span.scope().name) != SIMULATOR_SCOPE {
            return false;
        }
        clients.insert(span.resource_id().index());
    }
    let Some(sequence) = store.key("causet.seq").filter(|_| !clients.is_empty()) else { return false };

    for span in store.iter() {
        if span.events().any(|event| matches!(store.attributes().find(event.attributes, sequence), Some(Any::Int(1)))) {
            clients.remove(&span.resource_id().index());
        }
    }
    clients.is_empty()
}
