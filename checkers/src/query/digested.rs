//! A [digest](crate::history::digests) can only be compared with another one, so a key that also needs the text is unknown.
//!
//! After `put "a…"` and `append "b"`, the digest that a read returns says nothing without the bytes. Nor does it beside a long
//! text that was recorded whole, as by a server of an earlier release. The model would find such values different, which
//! makes a correct read wrong and a wrongly refused `cas` right.

use super::Prepared;
use crate::history::digests::{MAX_TEXT_BYTES, is_digest};
use crate::history::{History, Operation, Value};
use crate::key_verdicts::{Keys, Withheld};
use crate::verdict::Outcome;
use std::collections::BTreeSet;

const INCOMPARABLE: &str = "long values are recorded as digests, which can't be compared with appended or whole texts; \
                            `causet serve --traces` records all values whole";

/// The outcome if digests meet texts.
pub(super) fn unless_incomparable(check: &Prepared<'_>, outcome: Outcome) -> Outcome {
    if check.entry.family != "kv" {
        return outcome;
    }
    let keys = incomparable_keys(check.history);
    if keys.is_empty() {
        return outcome;
    }

    // An operation on several keys may carry the doubt to any other.
    let outcome = outcome.withholding(Keys::Only(&keys), Withheld::Both, INCOMPARABLE);
    let joins_keys = check.history.operations().iter().any(|operation| operation.key.is_nil());
    if joins_keys { outcome.withholding(Keys::All, Withheld::Both, INCOMPARABLE) } else { outcome }
}

/// The keys with both digests and texts, in ascending order. Operations without a key count for all keys.
fn incomparable_keys(history: &History) -> Vec<Value> {
    let keys_of = |test: &dyn Fn(&Operation) -> bool| -> BTreeSet<&Value> {
        history.operations().iter().filter(|operation| test(operation)).map(|operation| &operation.key).collect()
    };
    let with_digests = keys_of(&|operation| mentions(operation, is_digest));
    if with_digests.is_empty() {
        return Vec::new();
    }

    let append = history.functions().find("append");
    let with_texts = keys_of(&|operation| {
        Some(operation.function) == append || mentions(operation, |text| text.len() > MAX_TEXT_BYTES)
    });
    let covers = |keys: &BTreeSet<&Value>, key: &Value| keys.contains(key) || keys.contains(&Value::Nil);
    let both = with_digests.union(&with_texts).filter(|key| covers(&with_digests, key) && covers(&with_texts, key));
    both.map(|&key| key.clone()).collect()
}

fn mentions(operation: &Operation, test: fn(&str) -> bool) -> bool {
    has_text(&operation.input, test) || has_text(&operation.output, test)
}

fn has_text(value: &Value, test: fn(&str) -> bool) -> bool {
    match value {
        Value::Str(text) => test(text),
        Value::List(items) => items.iter().any(|item| has_text(item, test)),
        _ => false,
    }
}
