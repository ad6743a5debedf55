//! How much work a span did: tokens, rows, bytes. More work is not slower work.

use super::Family;
use crate::store::{Any, Projection, Rows, SpanKind, SpanStore, StoredSpan, Sym};
use fixedbitset::FixedBitSet;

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

/// The attributes that measure work.
pub struct Amounts<'a> {
    attributes: Projection<'a>,
    family: &'a Family,
    /// The spans that have one of them, with their parents and children. No other span has an amount.
    near: FixedBitSet,
}

impl<'a> Amounts<'a> {
    /// Finds the attributes in a store. O(spans).
    pub fn new(store: &'a SpanStore, family: &'a Family) -> Self {
        let is_amount = |key: &Sym| {
            let name = store.text(*key).to_ascii_lowercase();
            let words = || name.split(|letter: char| !letter.is_ascii_alphabetic());
            words().any(|word| AMOUNTS.iter().any(|amount| word.ends_with(amount)) && !word.ends_with("account"))
                && !words().any(|word| OTHERS.iter().any(|other| word.starts_with(other)))
        };
        let keys: Vec<Sym> = store.attributes().keys().filter(is_amount).collect();
        let attributes = store.attributes().projection(&keys);

        let mut near = FixedBitSet::with_capacity(store.len());
        for holder in store.iter().filter(|span| attributes.has_any(span.attributes())).map(StoredSpan::index) {
            near.insert(holder);
            family.parent(holder).into_iter().for_each(|parent| near.insert(parent));
            family.children(holder).iter().for_each(|child| near.insert(*child as usize));
        }
        Self { attributes, family, near }
    }

    /// Visits the amounts of a span. Either end of a call may have recorded them, or the span that made the call. What
    /// a call returns is also the work of the span that made it.
    #[inline]
    pub fn visit(&self, span: StoredSpan<'_>, mut visit: impl FnMut(Sym, u64)) {
        if !self.near.contains(span.index()) {
            return;
        }

        let holders = self.holders(span);
        for (rank, holder) in holders.iter().enumerate() {
            for (key, value) in self.attributes.pairs(*holder) {
                let is_known =
                    holders[..rank].iter().any(|nearer| self.attributes.pairs(*nearer).any(|(known, _)| known == key));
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

    /// The attributes that may have the amounts of a span, the nearest first.
    fn holders(&self, span: StoredSpan<'_>) -> [Rows; 3] {
        let parent = self.family.parent(span.index()).map(|parent| span.store().span(parent));
        let mut calls = self.family.children_of(span);
        let others = match span.kind() {
            SpanKind::Client => [calls.next(), parent],
            _ => [
                parent.filter(|caller| caller.kind() == SpanKind::Client),
                calls.find(|call| call.kind() == SpanKind::Client && self.attributes.has_any(call.attributes())),
            ],
        };
        let rows = |other: Option<StoredSpan<'_>>| other.map(StoredSpan::attributes).unwrap_or_default();
        [span.attributes(), rows(others[0]), rows(others[1])]
    }
}
