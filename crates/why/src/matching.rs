//! Finds the span of each operation of a history.
//!
//! It tries the operation's `span_id`, then `causet.op.*` attributes or `[extract]` rules, and then the only root span
//! that starts and ends within 1 ms of the operation.

use super::from_history::interval;
use causet_checkers::budget::Stop;
use causet_checkers::history::{History, Value};
use causet_execution::execution::MILLISECOND;
use causet_execution::execution::OperationId;
use causet_execution::go_on;
use causet_formats::sidenotes::Sidenotes;
use causet_traces::store::SpanStore;
use std::collections::BTreeMap;

/// By operation: the index of its span.
pub(super) type SpansOfOperations = BTreeMap<OperationId, usize>;

/// The spans of the operations, and what must be added to the times of their spans to get those of the history. The
/// history may name them; else they carry the same operations; else they are root spans at the same times.
pub(super) fn spans_of(
    history: &History,
    notes: &Sidenotes,
    spans: &SpanStore,
    carried: &History,
    stop: &Stop,
) -> Option<(SpansOfOperations, i64)> {
    go_on(stop)?;
    let mut found = by_id(history, notes, spans);
    if found.is_empty() {
        found = by_content(history, carried, stop)?;
    }
    if found.is_empty() {
        go_on(stop)?;
        found = by_time(history, spans);
    }
    let difference =
        |(id, span): (&OperationId, &usize)| Some(history.time_ns(*id)?.0.saturating_sub(start_of(spans, *span)));
    let shift = median(found.iter().filter_map(difference).collect()).unwrap_or(0);
    (!found.is_empty()).then_some((found, shift))
}

fn start_of(spans: &SpanStore, span: usize) -> i64 {
    i64::try_from(spans.span(span).start()).unwrap_or(i64::MAX)
}

fn median(mut values: Vec<i64>) -> Option<i64> {
    values.sort_unstable();
    values.get(values.len() / 2).copied()
}

fn all(history: &History) -> std::ops::Range<OperationId> {
    0..history.len() + history.failed()
}

fn by_id(history: &History, notes: &Sidenotes, spans: &SpanStore) -> SpansOfOperations {
    let named = |id: OperationId| Some((notes.span(history.process(id), history.time_ns(id)?.0)?, id));
    let named: BTreeMap<u64, OperationId> = all(history).filter_map(named).collect();
    spans.iter().filter_map(|span| Some((*named.get(&span.id())?, span.index()))).collect()
}

fn by_content(history: &History, carried: &History, stop: &Stop) -> Option<SpansOfOperations> {
    let span = |id: OperationId| carried.position(id).map(|span| span as usize);
    if std::ptr::eq(history, carried) {
        return Some(all(history).filter_map(|id| Some((id, span(id)?))).collect());
    }
    let (own, theirs) = (alike(history, stop)?, alike(carried, stop)?);
    let pairs = || own.iter().filter_map(|(content, own)| Some((own, theirs.get(content)?)));
    // Where both have equally many of a kind, they are the same ones in the same order.
    let certain =
        pairs().filter(|(own, theirs)| own.len() == theirs.len()).flat_map(|(own, theirs)| own.iter().zip(theirs));
    let shift = median(certain.map(|(own, theirs)| own.0 - theirs.0).collect());
    let mut found = BTreeMap::new();
    for (own, theirs) in pairs() {
        for (at, (call, id)) in own.iter().enumerate() {
            go_on(stop)?;
            let nearest = shift.filter(|_| history.time_ns(*id).is_some()).and_then(|shift| {
                let expected = call.saturating_sub(shift);
                let after = theirs.partition_point(|(time, _)| *time < expected);
                let around = theirs[after.saturating_sub(1)..].iter().take(2);
                around
                    .min_by_key(|(time, _)| time.abs_diff(expected))
                    .filter(|(time, _)| time.abs_diff(expected) < 5_000_000)
            });
            let same = theirs.get(at).filter(|_| own.len() == theirs.len()).or(nearest);
            found.extend(same.and_then(|(_, other)| Some((*id, span(*other)?))));
        }
    }
    // The traces of another run of the same workload have some equal operations too.
    let is_answered = |id: &OperationId| history.operation(*id as u32).status == causet_checkers::history::Status::Ok;
    let outputs: BTreeMap<usize, &Value> =
        all(carried).filter_map(|id| Some((span(id)?, &carried.operation(id as u32).output))).collect();
    let differs = |(id, span): &(&OperationId, &usize)| outputs[*span] != &history.operation(**id as u32).output;
    if found.iter().filter(|(id, _)| is_answered(id)).filter(differs).count() * 10 > found.len() {
        found.clear();
    }
    Some(found)
}

/// The function, key and input of an operation.
type Signature<'h> = (&'h str, &'h Value, &'h Value);

/// The calls and indexes of the operations, by function, key and input.
fn alike<'h>(history: &'h History, stop: &Stop) -> Option<BTreeMap<Signature<'h>, Vec<(i64, OperationId)>>> {
    let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for id in all(history) {
        go_on(stop)?;
        let operation = history.operation(id as u32);
        groups
            .entry((history.function(id), &operation.key, &operation.input))
            .or_default()
            .push((interval(history, id).0, id));
    }
    groups.values_mut().for_each(|group| group.sort_unstable());
    Some(groups)
}

/// The only root span that begins and ends within a millisecond of the operation.
fn by_time(history: &History, spans: &SpanStore) -> SpansOfOperations {
    let roots = spans.iter().filter(|span| span.parent() == 0);
    let mut roots: Vec<(i64, usize)> = roots.map(|span| (start_of(spans, span.index()), span.index())).collect();
    roots.sort_unstable();
    let only = |id: OperationId| {
        history.time_ns(id)?;
        let (call, Some(ret)) = interval(history, id) else { return None };
        let near = roots[roots.partition_point(|(start, _)| *start < call - MILLISECOND)..].iter();
        let ends_with_it =
            |(_, span): &&(i64, usize)| spans.span(*span).end().abs_diff(ret as u64) <= MILLISECOND as u64;
        let mut near = near.take_while(|(start, _)| *start <= call + MILLISECOND).filter(ends_with_it);
        near.next().filter(|_| near.next().is_none()).map(|(_, span)| (id, *span))
    };
    all(history).filter_map(only).collect()
}
