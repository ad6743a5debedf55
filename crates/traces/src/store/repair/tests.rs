//! Each repair, and what it must leave alone.

use super::*;
use crate::store::{Any, NewEvent, NewLink, NewSpan, StoreBuilder};
use std::collections::BTreeSet;

const NOW: u64 = 1_700_000_000_000_000_000;

fn span(trace_id: u128, id: u64, parent: u64) -> NewSpan {
    NewSpan { trace_id, id, parent, start: NOW + id, end: NOW + 100, ..NewSpan::default() }
}

fn store(spans: &[NewSpan]) -> SpanStore {
    let mut builder = StoreBuilder::new();
    spans.iter().for_each(|span| builder.span(*span));
    builder.finish()
}

fn named(names: impl Iterator<Item = String>) -> Vec<String> {
    let mut builder = StoreBuilder::new();
    for (name, id) in names.zip(1..) {
        let name = builder.string(&name);
        builder.span(NewSpan { name, ..span(1, id, 0) });
    }
    let store = builder.finish();
    let repaired = store.repaired().with_names(&Renaming::of(&[&store]));
    let names: BTreeSet<&str> = repaired.store.iter().map(|span| span.name_text()).collect();
    names.into_iter().map(str::to_owned).collect()
}

#[test]
fn sound_traces_are_not_copied() {
    let store = store(&[span(1, 1, 0), span(1, 2, 1), span(2, 1, 0)]);
    let repaired = store.repaired().with_names(&Renaming::of(&[&store]));
    assert!(matches!(repaired.store, Cow::Borrowed(_)) && repaired.defects.is_empty());
}

#[test]
fn a_cut_id_joins_its_trace_unless_it_fits_two() {
    let long = |high: u128, low: u128| high << 64 | low;
    let store =
        store(&[span(7, 2, 1), span(long(1, 7), 1, 0), span(8, 2, 1), span(long(1, 8), 1, 0), span(long(2, 8), 1, 0)]);
    let repaired = store.repaired();
    assert_eq!(repaired.defects, [(Defect::CutTraceId, 1)]);
    assert_eq!(repaired.store.traces(), [long(1, 7), 8, long(1, 8), long(2, 8)]);
}

#[test]
fn a_part_adds_its_attributes_events_and_error() {
    let mut builder = StoreBuilder::new();
    let [one, two, message] = ["one", "two", "sold out"].map(|text| builder.string(text));
    let [ours, theirs] =
        [&[(one, Any::Int(1))][..], &[(one, Any::Int(9)), (two, Any::Int(2))]].map(|pairs| builder.rows(pairs));
    builder.event(NewEvent { time: 5, ..NewEvent::default() });
    builder.span(NewSpan {
        start: 0,
        end: 0,
        attributes: theirs,
        status_code: 2,
        status_message: message,
        ..span(1, 2, 1)
    });
    builder.span(span(1, 1, 0));
    builder.span(NewSpan { attributes: ours, ..span(1, 2, 0) });
    let store = builder.finish();
    let repaired = store.repaired();
    assert_eq!((&*repaired.defects, repaired.store.len()), (&[(Defect::SpanInParts, 1)][..], 2));
    let whole = repaired.store.span(1);
    assert_eq!((whole.attribute(one), whole.attribute(two)), (Some(Any::Int(1)), Some(Any::Int(2))));
    assert_eq!((whole.parent(), whole.status_message(), whole.events().len(), whole.duration()), (1, message, 1, 98));
    assert_eq!(repaired.store.span(0).events().len(), 0);
}

#[test]
fn two_whole_spans_with_one_id_are_no_parts() {
    assert_eq!(store(&[span(1, 1, 0), NewSpan { end: NOW + 7, ..span(1, 1, 0) }]).repaired().defects, []);
}

#[test]
fn only_a_later_root_is_adopted_by_its_link() {
    let mut builder = StoreBuilder::new();
    for (id, parent, linked) in [(1, 0, 2), (2, 1, 0), (3, 0, 2)] {
        if linked != 0 {
            builder.link(NewLink { trace_id: 1, span_id: linked, ..NewLink::default() });
        }
        builder.span(span(1, id, parent));
    }
    let store = builder.finish();
    assert_eq!(store.repaired().store.iter().map(|span| span.parent()).collect::<Vec<_>>(), [0, 1, 2]);
}

#[test]
fn ids_in_names_are_told_from_versions_and_codes() {
    assert_eq!(named((120..130).map(|id| format!("GET /v1/u/{id}/cart"))), ["GET /v1/u/{id}/cart"]);
    assert_eq!(
        named(["GET /o/123e4567-e89b-12d3-a456-426614174000 send".to_owned()].into_iter()),
        ["GET /o/{id} send"]
    );
    assert_eq!(named([200, 404, 500].map(|code| format!("GET /status/{code}")).into_iter()).len(), 3);
    assert_eq!(named((0..16).map(|shard| format!("read /shard/{shard}"))).len(), 16);
}
