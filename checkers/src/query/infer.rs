//! Infers the model of a history from the names and values of its operations.

use super::{QueryError, build};
use crate::budget::Stop;
use crate::history::History;
use crate::history::commands::is_command;
use crate::models::{self, ConcurrentMap, Kafka, Lease, List, ModelEntry, Options, VersionSurvey};
use rayon::prelude::*;
use std::ops::Range;

/// The only model that supports all functions and values of the history. If several models of one family do (they agree
/// on these functions), the first of them.
pub(super) fn model(history: &History, options: Options<'_>, stop: &Stop) -> Result<&'static ModelEntry, QueryError> {
    let knows = |entry: &ModelEntry| {
        history.functions().iter().all(|name| entry.function(name).is_some() || entry.id == "kv" && history.has_commands() && is_command(name))
            // Queues have a `send` and a `poll` too, and databases a `txn`.
            && (entry.id != "kafka" || Kafka::recognizes(history))
    };
    let mut candidates: Vec<&'static ModelEntry> = models::all().iter().copied().filter(|entry| knows(entry)).collect();
    with_own_shapes(&mut candidates, history);
    // Failed operations show the model as well: the only appends of a history may have been aborted.
    let happened = history.len() as u32;
    for indices in [0..happened, happened..happened + history.failed() as u32] {
        narrow(&mut candidates, history, indices, options, stop);
    }
    let finds_nothing =
        history.functions().iter().eq(["read"]) && history.operations().iter().all(|op| op.output.is_nil());
    if finds_nothing || stop.raised().is_some() {
        // Any model will do.
        candidates.truncate(1);
    }
    match candidates[..] {
        [first, ref rest @ ..] if rest.iter().all(|entry| entry.family == first.family) => Ok(first),
        _ => Err(QueryError::AmbiguousModel {
            functions: history.functions().iter().map(String::from).collect(),
            candidates: candidates.iter().map(|entry| entry.id).collect(),
        }),
    }
}

/// Some models have the functions of simpler ones. Each is the only candidate if the values show it, and otherwise none.
fn with_own_shapes(candidates: &mut Vec<&'static ModelEntry>, history: &History) {
    let is_shown = |entry: &ModelEntry| match entry.id {
        "versioned-kv" => Some(VersionSurvey::recognizes(history)),
        "map" => Some(ConcurrentMap::recognizes(history)),
        "list" => Some(List::recognizes(history)),
        // Tokens alone may be those of a lock.
        "lease" => Lease::recognizes(history).map_or(Some(false), |is_certain| is_certain.then_some(true)),
        _ => None,
    };
    let shown: Vec<Option<bool>> = candidates.iter().map(|entry| is_shown(entry)).collect();
    let wanted = shown.contains(&Some(true)).then_some(true);
    let mut shown = shown.into_iter();
    candidates.retain(|_| shown.next() == Some(wanted));
    candidates.truncate(if wanted.is_some() { 1 } else { usize::MAX });
}

/// Keeps the candidates that support the values of these operations, unless none does.
fn narrow(
    candidates: &mut Vec<&'static ModelEntry>,
    history: &History,
    indices: Range<u32>,
    options: Options<'_>,
    stop: &Stop,
) {
    if candidates.len() < 2 {
        return;
    }
    // `only_reads` parses an operation without preparing a search.
    let parses = |entry: &&'static ModelEntry| {
        let Ok(model) = build(entry, options, history) else { return false };
        indices.clone().into_par_iter().all(|index| stop.raised().is_none() && model.only_reads(history, index).is_ok())
    };
    let fitting: Vec<_> = candidates.iter().copied().filter(parses).collect();
    if !fitting.is_empty() {
        *candidates = fitting;
    }
}
