//! How much work a span did: tokens, rows, bytes. More work is not slower work.

use super::Family;
use crate::store::{Any, Projection, SpanKind, SpanStore, StoredSpan, Sym};

/// An attribute with one of these words in its name measures work …
const AMOUNTS: [&str; 11] =
    ["tokens", "rows", "bytes", "size", "length", "count", "items", "records", "documents", "results", "pages"];
/// … unless it is a limit, or counts what went wrong or what others do.
const OTHERS: [&str; 16] = [
    "max",
    "limit",
    "retry",
    "retries",
    "resend",
    "attempt",
    "delivery",
    "error",
    "dropped",
    "queue",
    "backlog",
    "pool",
    "thread",
    "connection",
    "waiting",
    "gc",
];

/// The attributes that measure work, if a store has any.
#[doc(hidden)]
pub struct Amounts<'a>(Option<Projection<'a>>);

impl<'a> Amounts<'a> {
    /// Finds the attributes in a store.
    pub fn new(store: &'a SpanStore) -> Self {
        let is_amount = |key: &Sym| {
            let name = store.text(*key).to_ascii_lowercase();
            let words = || name.split(|letter: char| !letter.is_ascii_alphabetic());
            words().any(|word| AMOUNTS.iter().any(|amount| word.ends_with(amount)) && !word.ends_with("account"))
                && !words().any(|word| OTHERS.iter().any(|other| word.starts_with(other)))
        };
        let keys: Vec<Sym> = store.attributes().keys().filter(is_amount).collect();
        Self((!keys.is_empty()).then(|| store.attributes().projection(&keys)))
    }

    /// Visits the amounts of a span. Either end of a call may have recorded them, or the span that made the call. What
    /// a call returns is also the work of the span that made it.
    #[inline]
    pub fn visit(&self, family: &Family, span: StoredSpan<'_>, mut visit: impl FnMut(Sym, u64)) {
        let Some(amounts) = &self.0 else { return };
        let parent = family.parent(span.index()).map(|parent| span.store().span(parent));
        let mut calls = family.children_of(span);
        let holders = match span.kind() {
            SpanKind::Client => [Some(span), calls.next(), parent],
            _ => [
                Some(span),
                parent.filter(|caller| caller.kind() == SpanKind::Client),
                calls.find(|call| call.kind() == SpanKind::Client && amounts.has_any(call.attributes())),
            ],
        };

        let holders = holders.map(|holder| holder.map(StoredSpan::attributes).unwrap_or_default());
        for (rank, holder) in holders.iter().enumerate() {
            for (key, value) in amounts.pairs(*holder) {
                let is_known =
                    holders[..rank].iter().any(|nearer| amounts.pairs(*nearer).any(|(known, _)| known == key));
                let amount =
                    if let Any::Double(amount) = value { Some(amount as i64) } else { span.store().integer(value) };
                if let Some(amount @ 0..) = amount
                    && !is_known
                {
                    visit(key, amount as u64);
                }
            }
        }
    }
}
