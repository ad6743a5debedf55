//! Bounds the values in spans that go to a receiver of OTLP: a long one becomes its digest.
//!
//! Cutting a value off would make different ones equal. A digest depends on the value alone, so every server records the same
//! one in every operation.

use crate::algorithms::common::multi_key::{EXEC, MULTI_GET, MULTI_PUT};
use causet_checkers::history::Value;
use causet_checkers::history::digests::{MAX_TEXT_BYTES, digest, is_digest};
use ring::digest::SHA256;

/// Whether digests keep an operation checkable. The model `kv` knows their limits, and files grow by appends, which need the bytes.
pub(super) fn takes_digests(system: &str, function: &str) -> bool {
    system != "filestore" && matches!(function, "get" | "put" | "cas" | "append" | MULTI_GET | MULTI_PUT | EXEC)
}

/// A text that looks like a digest is replaced too, so that it can't pass for the long one.
pub(super) fn with_digests(value: &Value) -> Value {
    match value {
        Value::Str(text) if text.len() > MAX_TEXT_BYTES || is_digest(text) => {
            Value::str(&digest(ring::digest::digest(&SHA256, text.as_bytes()).as_ref()))
        }
        Value::List(items) => Value::list(items.iter().map(with_digests)),
        other => other.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn values_stay_equal_or_different() {
        let longest = "a".repeat(MAX_TEXT_BYTES);
        let long = |text: &str| Value::str(&format!("{longest}{text}{longest}"));
        let values = [Value::str(&longest), long("x"), long("y"), with_digests(&long("x"))];

        let recorded: BTreeSet<Value> = values.iter().map(with_digests).collect();
        assert_eq!(recorded.len(), values.len());
        assert_eq!(with_digests(&values[0]), values[0]);
        assert!(values[3].as_str().is_some_and(is_digest));
        assert_eq!(with_digests(&Value::list([Value::Nil, long("x")])), Value::list([Value::Nil, values[3].clone()]));
    }
}
