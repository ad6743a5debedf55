//! The errors of inner spans. One either repeats the error of a call below it, or says what went wrong in its visit.

use super::Family;
use crate::store::{SpanStore, StoredSpan};
use fixedbitset::FixedBitSet;
use foldhash::HashMap;

/// The failed inner spans of a store, by position.
#[derive(Clone, Debug, Default)]
pub(super) struct InnerErrors {
    /// By inner span: the span below it whose error it passes on.
    pub(super) passed_on: HashMap<usize, usize>,
    /// By visit or call: its first inner span that failed by itself.
    own: HashMap<usize, usize>,
}

impl InnerErrors {
    /// `calls` is the reduced family, and `erring` are its spans that carry an error. O(inner spans above errors).
    pub(super) fn new(store: &SpanStore, [family, calls]: [&Family; 2], erring: &FixedBitSet) -> Self {
        let mut errors = Self::default();
        let failed = || store.failed_spans().ones().map(|span| store.span(span)).filter(|span| calls.is_inner(*span));
        for below in erring.ones().map(|span| store.span(span)).chain(failed()) {
            for above in family.upwards(below).skip(1).take_while(|span| calls.is_inner(*span)) {
                if errors.passed_on.contains_key(&above.index()) {
                    break;
                }
                errors.passed_on.insert(above.index(), below.index());
            }
        }
        for span in failed().filter(|span| !errors.passed_on.contains_key(&span.index())) {
            let Some(owner) = calls.parent(span.index()) else { continue };
            let first = errors.own.entry(owner).or_insert(span.index());
            if (span.end(), span.id()) < (store.span(*first).end(), store.span(*first).id()) {
                *first = span.index();
            }
        }
        errors
    }

    /// The inner span in which the error of a visit or call began.
    pub(super) fn of<'a>(&self, owner: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
        self.own.get(&owner.index()).map(|inner| owner.store().span(*inner))
    }
}
