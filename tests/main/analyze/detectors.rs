//! Each detector fires on its example, is quiet in normal traffic, and counts the same in parts.

use crate::analyze::recordings;
use crate::kit::{Draws, Random, decoded};
use causet_analyses::detect::{self, Settings, Tallies, View};
use causet_formats::Reading;
use causet_traces::causal::CausalGraph;
use causet_traces::store::SpanStore;
use std::fs;

/// The example of a detector that is `firing` or `silent`.
fn example(detector: &detect::Detector, kind: &str) -> Reading {
    let path = format!("crates/analyses/src/detect/examples/{}.{kind}.json", detector.entry.id);
    decoded("otlp-json", fs::read(&path).expect(&path))
}

#[test]
fn every_detector_fires_and_stays_silent() {
    for detector in detect::ALL {
        let id = detector.entry.id;
        for (kind, fires) in [("firing", true), ("silent", false)] {
            let reading = example(detector, kind);
            assert!(reading.skipped.is_empty() && !reading.spans.is_empty(), "{id}: the example is not clean");
            let store = reading.spans.finish();
            let graph = CausalGraph::new(&store);
            let findings = Tallies::new(
                &View::until(&store, &graph, &Settings::default(), &Default::default()).of_all_traces(true),
                &Settings::default(),
            )
            .judge(None, &Settings::default());
            assert_eq!(findings.iter().any(|finding| finding.rule == id), fires, "{id}");
        }
    }
}

#[test]
fn detectors_are_quiet_where_all_is_well() {
    for (system, store) in recordings::normal_traffic() {
        assert!(store.len() > 1000, "{system}: {} spans", store.len());
        let graph = CausalGraph::new(store);
        let view = View::until(store, &graph, &Settings::default(), &Default::default());
        let findings =
            Tallies::new(&view.clone().of_all_traces(true), &Settings::default()).judge(None, &Settings::default());
        assert_eq!(findings, [], "{system}");
        // Compared with itself, nothing has changed.
        let reference = Tallies::reference(store, graph.family(), |_| true);
        assert_eq!(
            Tallies::new(&view.clone().of_all_traces(true), &Settings::default())
                .judge(Some(&reference), &Settings::default()),
            [],
            "{system}"
        );
    }
}

/// Splits the traces of a store into groups.
fn groups(store: &SpanStore, groups: usize, group: impl Fn(usize) -> usize) -> Vec<SpanStore> {
    let part = |number| {
        let keep: Vec<bool> = store.iter().map(|span| group(span.trace()) == number).collect();
        store.clone().select(&keep)
    };
    (0..groups).map(part).collect()
}

#[test]
fn tallies_of_parts_merge_into_that_of_the_whole() {
    let mut stores = Vec::new();
    for detector in detect::ALL {
        stores.push((detector.entry.id.to_owned(), example(detector, "firing").spans.finish()));
    }
    stores.extend(recordings::normal_traffic().into_iter().map(|(system, store)| (system.to_owned(), store.clone())));

    // Low thresholds, so that recorded traffic has findings too.
    let mut settings = Settings::default();
    for text in [
        "high-latency.alone-factor=2",
        "high-latency.alone-excess=1",
        "n-plus-one.least-calls=2",
        "clock-skew.least-skew=0",
        "broken-propagation.least-whole=1",
        "broken-propagation.whole-share=0",
    ] {
        settings.set_text(text).unwrap();
    }
    let tallies = |store: &SpanStore| {
        Tallies::new(&View::until(store, &CausalGraph::new(store), &settings, &Default::default()), &settings)
    };

    for (name, store) in stores {
        let whole = tallies(&store);
        let findings = whole.judge(None, &settings);
        assert!(!findings.is_empty(), "{name}");

        let traces = store.traces().len();
        for seed in (0..3usize).step_by(crate::sized(2, 1)) {
            // Random groups; in the last round groups by time, like the windows of a live stream.
            let random = |trace: usize| Random::new((seed * traces + trace) as u64).index(10);
            let group = |trace: usize| if seed == 2 { trace * 10 / traces } else { random(trace) };

            let mut parts: Vec<Tallies> = groups(&store, 10, group).iter().map(tallies).collect();
            parts.rotate_left(seed * 3);
            let mut merged = Tallies::default();
            parts.into_iter().rev().for_each(|part| merged.merge(part));
            assert_eq!(merged.judge(None, &settings), findings, "{name}, round {seed}");
            assert!(merged == whole, "{name}, round {seed}: the tallies differ");
        }
    }
}
