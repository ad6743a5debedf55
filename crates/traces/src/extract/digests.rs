//! Binary and long values of Redis. Causet's hooks record them as digests, but the hook of another client may record them as text.

use super::commands::{ClientCall, CommandEffect};
use super::redis::Effect;
use crate::statements::redis::digest;
use causet_checkers::history::Value;
use causet_checkers::history::commands::{DIGEST_PREFIX, MAX_RECORDED_BYTES};
use foldhash::HashSet;

const GARBLED: &str = "has binary data that was decoded as text, instead of being recorded in hex";

/// Doubts the commands whose keys or values a decoder has garbled. It puts U+FFFD for all invalid bytes, which makes different ones equal.
pub(super) fn doubt_garbled(steps: &mut [CommandEffect], others_use_digests: bool) {
    for step in steps {
        let has_garbled_key = step.effect.named_keys().any(is_garbled);
        let has_garbled_argument = match &step.effect {
            Effect::Put { value, .. } | Effect::Update { argument: Some(value), .. } => is_garbled(value),
            _ => false,
        };
        if !has_garbled_key && !has_garbled_argument && !step.response.as_ref().is_some_and(has_garbled_text) {
            continue;
        }

        step.effect = step.effect.clone().doubted(GARBLED);
        if let Effect::Opaque { reach, .. } = &mut step.effect {
            // Any digest may be the name of this key.
            reach.any_key |= has_garbled_key && others_use_digests;
        }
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

/// Replaces each long value by its digest, if another call has recorded that digest.
pub(super) fn unify_long_values(calls: &mut [ClientCall]) {
    let texts = || calls.iter().flat_map(|call| call.steps.iter()).flat_map(texts_of);
    if !texts().any(|text| text.len() > MAX_RECORDED_BYTES) {
        return;
    }
    let recorded: HashSet<String> = texts().filter(|text| text.starts_with(DIGEST_PREFIX)).map(str::to_owned).collect();

    for step in calls.iter_mut().flat_map(|call| call.steps.iter_mut()) {
        if let Effect::Put { value, .. } = &mut step.effect
            && let Some(digest) = recorded_digest(value, &recorded)
        {
            value.clone_from(digest);
        }
        if let Some(Value::Str(response)) = &mut step.response
            && let Some(digest) = recorded_digest(response, &recorded)
        {
            *response = digest.as_str().into();
        }
    }
}

/// The value that a command stores, and the one that it returns.
fn texts_of(step: &CommandEffect) -> impl Iterator<Item = &str> {
    let stored = if let Effect::Put { value, .. } = &step.effect { Some(value.as_str()) } else { None };
    stored.into_iter().chain(step.response.as_ref().and_then(Value::as_str))
}

fn recorded_digest<'r>(text: &str, recorded: &'r HashSet<String>) -> Option<&'r String> {
    if text.len() <= MAX_RECORDED_BYTES {
        return None;
    }
    recorded.get(&digest(text.as_bytes()))
}
