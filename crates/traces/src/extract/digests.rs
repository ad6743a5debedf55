//! Long values of Redis. Causet's hooks record them as digests, but the hook of another client may record them in full.

use super::commands::{ClientCall, CommandEffect};
use super::redis::Effect;
use crate::statements::redis::digest;
use causet_checkers::history::Value;
use causet_checkers::history::commands::{DIGEST_PREFIX, MAX_RECORDED_BYTES};
use foldhash::HashSet;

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
