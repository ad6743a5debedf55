//! `where` of a `[[check]]`: the spans whose operations it checks.

use causet_gate::config::Loaded;
use causet_report::outcome::InputError;
use causet_traces::conditions::{predicate, syntax};
use causet_traces::store::SpanStore;

/// What is wrong with `where` of the check with this index, as far as that shows without data.
pub(super) fn error(loaded: &Loaded, check: usize) -> Option<InputError> {
    let text = loaded.config.checks[check].selection.as_ref()?;
    if !loaded.config.checks[check].inputs.is_empty() {
        return Some(loaded.error(&text.span(), "`where` selects among the spans of [traces]; remove it or `inputs`"));
    }
    let (at, message) = syntax::parse(text.as_ref()).err()?;
    Some(loaded.error_within(text, at, &message))
}

/// By span: whether the check selects it; `None` if the check has no `where`. A span that lacks the data is not selected.
pub(super) fn selected(loaded: &Loaded, check: usize, store: &SpanStore) -> Result<Option<Vec<bool>>, InputError> {
    let text = loaded.config.checks[check].selection.as_ref();
    let Some(text) = text.filter(|_| !store.is_empty()) else { return Ok(None) };

    let answer = syntax::parse(text.as_ref()).and_then(|node| predicate(&node, store, loaded.config.spans.routes()));
    let answer = answer.map_err(|(at, message)| loaded.error_within(text, at, &message))?;
    Ok(Some(store.iter().map(|span| answer(span) == Some(true)).collect()))
}

/// By span: whether any check of the traces selects it; `None` if one of them takes all spans, or has an error of its own.
pub(super) fn selected_by_any(loaded: &Loaded, store: &SpanStore) -> Option<Vec<bool>> {
    let mut by_any = vec![false; store.len()];
    for (at, _) in loaded.config.checks.iter().enumerate().filter(|(_, check)| check.inputs.is_empty()) {
        for (by_any, by_this) in by_any.iter_mut().zip(selected(loaded, at, store).ok()??) {
            *by_any |= by_this;
        }
    }
    Some(by_any)
}
