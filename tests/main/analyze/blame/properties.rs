//! The recordings of a real application: their first suspect is right, and stays the same however they are rewritten.

use super::calls::differences;
use super::rewrites::{Rewrite, renamed};
use causet_analyses::root_cause::{Traffic, compare};
use causet_pipeline::{Context, Inputs, read};
use causet_report::outcome::{Analysis, Confidence, RootCause};
use causet_report::statistics::mixed;
use causet_traces::calls::Family;
use causet_traces::store::SpanStore;
use serde::Deserialize;
use std::sync::OnceLock;

/// Nothing in its spans says whether the calls wait in the caller's pool or in front of the callee.
const AMBIGUOUS: &str = "client-pool.otlp.zst";

#[derive(Deserialize)]
struct Truth {
    file: String,
    services: Vec<String>,
}

/// The reference comes first.
fn recordings() -> &'static [(Truth, SpanStore)] {
    static ALL: OnceLock<Vec<(Truth, SpanStore)>> = OnceLock::new();
    ALL.get_or_init(|| {
        let truths: Vec<Truth> =
            serde_json::from_slice(&std::fs::read("testdata/recordings/bookshop/truth.json").unwrap()).unwrap();
        let spans = |truth: &Truth| {
            read(&Inputs::new([format!("testdata/recordings/bookshop/{}", truth.file)]), &Context::default()).spans
        };
        truths.into_iter().map(|truth| (spans(&truth), truth)).map(|(spans, truth)| (truth, spans)).collect()
    })
}

fn first_suspect(store: &SpanStore, reference: Option<&SpanStore>) -> Option<RootCause> {
    let (normal, mut analysis) = (reference.map(|store| Traffic::new(store, &Family::new(store))), Analysis::default());
    compare(store, &Family::new(store), normal.as_ref(), &mut analysis);
    analysis.root_causes.into_iter().find(|cause| cause.confidence > Confidence::Low)
}

#[test]
fn the_first_suspect_is_right_and_healthy_traffic_has_none() {
    let [(_, reference), others @ ..] = recordings() else { panic!("no recordings") };
    for (truth, store) in others {
        for found in [None, Some(reference)].map(|reference| first_suspect(store, reference)) {
            let is_right = match &found {
                Some(cause) if truth.file == AMBIGUOUS => {
                    cause.confidence < Confidence::High && ["gateway", "orders"].contains(&&*cause.service)
                }
                Some(cause) => truth.services.contains(&cause.service),
                None => truth.services.is_empty(),
            };
            assert!(is_right, "{}: {found:?}", truth.file);
        }
    }
}

/// One in so many recordings, chosen by a hash of the rewrite, each with a seed; all of them if `CAUSET_EXHAUSTIVE` is set.
fn chosen(rewrite: Rewrite, one_in: u64) -> Vec<(&'static (Truth, SpanStore), u64)> {
    let one_in = crate::sized(one_in, 1);
    let first = format!("{rewrite:?}").bytes().fold(0, |hash, byte| mixed(hash ^ u64::from(byte))) % one_in;
    let chosen: Vec<_> = recordings()[1..].iter().zip(0..).filter(|(_, at)| at % one_in == first).collect();
    assert!(!chosen.is_empty());
    chosen
}

fn assert_keeps_the_suspect(rewrite: Rewrite, one_in: u64) {
    assert_keeps_the_suspect_of(rewrite, chosen(rewrite, one_in));
}

fn assert_keeps_the_suspect_of(rewrite: Rewrite, chosen: Vec<(&(Truth, SpanStore), u64)>) {
    let reference = &recordings()[0].1;
    for ((truth, store), seed) in chosen {
        let [rewritten, normal] = rewrite.apply([store, reference], seed);
        for has_reference in [false, true] {
            let name =
                |service: &String| if rewrite == Rewrite::Rename { renamed(service, seed) } else { service.clone() };
            let before = first_suspect(store, has_reference.then_some(reference)).map(|cause| cause.service);
            let after = first_suspect(&rewritten, has_reference.then_some(&normal));
            let is_same = match (&before, &after) {
                // A peer without spans keeps its name, and of two faults at once either may lead.
                (Some(before), Some(after)) => {
                    let mut same =
                        truth.services.iter().filter(|_| truth.file == "two-faults.otlp.zst").chain([before]);
                    same.any(|service| [service.clone(), name(service)].contains(&after.service))
                }
                // It slows requests just enough to be noticed, and docs/reference/limits.md says that it may get lost.
                (Some(_), None) => {
                    truth.file == AMBIGUOUS && matches!(rewrite, Rewrite::Denser(_) | Rewrite::Surround(_))
                }
                (before, after) => before.is_none() && after.is_none(),
            };
            assert!(is_same, "{}, {rewrite:?}, reference {has_reference}: {before:?} became {after:?}", truth.file);
        }
    }
}

#[test]
fn spans_inside_a_process_do_not_matter() {
    assert_keeps_the_suspect(Rewrite::InsertInnerSpans, 14);
    assert_keeps_the_suspect(Rewrite::RemoveInnerSpans, 14);
}

#[test]
fn names_do_not_matter() {
    assert_keeps_the_suspect(Rewrite::Rename, 14);
}

#[test]
fn the_end_of_a_call_that_has_the_status_does_not_matter() {
    assert_keeps_the_suspect(Rewrite::StatusAtClient, 14);
    assert_keeps_the_suspect(Rewrite::StatusAtServer, 14);
}

#[test]
fn the_clock_of_a_host_does_not_matter() {
    assert_keeps_the_suspect(Rewrite::ShiftClock, 14);
}

#[test]
#[ignore = "slow"]
fn ten_times_the_traffic_has_the_same_cause() {
    [Rewrite::Denser(10), Rewrite::Repeat(10), Rewrite::Surround(10)]
        .into_iter()
        .for_each(|rewrite| assert_keeps_the_suspect(rewrite, 28));
}

/// Copies of a cache miss come together, and a mild change of an operation with many such misses looks like one more of them.
#[test]
fn more_traffic_neither_makes_cache_misses_a_cause_nor_hides_a_mild_one() {
    for (rewrite, name) in [
        (Rewrite::Denser(10), "healthy-steady"),
        (Rewrite::Denser(10), "sequential"),
        (Rewrite::Surround(10), "sequential"),
        (Rewrite::Surround(100), "sequential"),
        (Rewrite::Surround(10), "redis-stalls"),
        (Rewrite::Repeat(100), "redis-stalls"),
    ]
    .into_iter()
    .step_by(crate::sized(4, 1))
    {
        let named: Vec<_> =
            recordings()[1..].iter().zip(0..).filter(|((truth, _), _)| truth.file.starts_with(name)).collect();
        assert_eq!(named.len(), 1);
        assert_keeps_the_suspect_of(rewrite, named);
    }
}

#[test]
fn diff_and_the_detectors_say_the_same_about_calls() {
    let pairs = [
        [Rewrite::Nothing, Rewrite::InsertInnerSpans],
        [Rewrite::Nothing, Rewrite::RemoveInnerSpans],
        [Rewrite::OutcomeAtClient, Rewrite::OutcomeAtServer],
    ];
    for rewrites in pairs {
        for ((truth, store), seed) in chosen(rewrites[1], 14) {
            let found = differences(rewrites, [store, &recordings()[0].1], seed);
            assert!(found.iter().all(Vec::is_empty), "{}, {rewrites:?}: {found:#?}", truth.file);
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_hundred_times_the_traffic_has_the_same_cause() {
    assert_keeps_the_suspect(Rewrite::Denser(100), 24);
    assert_keeps_the_suspect(Rewrite::Repeat(100), 24);
}

#[test]
#[ignore = "slow"]
fn a_hundred_times_as_much_healthy_traffic_hides_no_cause() {
    assert_keeps_the_suspect(Rewrite::Surround(100), 24);
}
