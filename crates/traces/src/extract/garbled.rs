//! Binary keys and values of Redis that a hook has decoded as text. It puts U+FFFD for all invalid bytes, which makes different ones equal.

use super::redis::Effect;
use causet_checkers::history::Value;

const GARBLED: &str = "has binary data that was decoded as text, instead of being recorded in hex";

/// Doubts the effect of a command if its key, its argument or its response is garbled.
pub(super) fn doubt_garbled(effect: &mut Effect, response: Option<&Value>, others_use_digests: bool) {
    let has_garbled_key = effect.named_keys().any(is_garbled);
    let has_garbled_argument = match effect {
        Effect::Put { value, .. } | Effect::Update { argument: Some(value), .. } => is_garbled(value),
        _ => false,
    };
    if !has_garbled_key && !has_garbled_argument && !response.is_some_and(has_garbled_text) {
        return;
    }

    *effect = effect.clone().doubted(GARBLED);
    if let Effect::Opaque { reach, .. } = effect {
        // Any digest may be the name of this key.
        reach.any_key |= has_garbled_key && others_use_digests;
    }
}

fn is_garbled(text: &str) -> bool {
    text.contains(char::REPLACEMENT_CHARACTER)
}

/// A response may have been parsed as JSON.
fn has_garbled_text(value: &Value) -> bool {
    match value {
        Value::Str(text) => is_garbled(text),
        Value::List(items) => items.iter().any(has_garbled_text),
        Value::Map(pairs) => pairs.iter().any(|(name, value)| has_garbled_text(name) || has_garbled_text(value)),
        _ => false,
    }
}
