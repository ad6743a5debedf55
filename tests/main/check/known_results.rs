//! Data with known results: recorded histories, OTLP quirks, registry examples.

use crate::analyze::recordings;
use crate::kit::{Desk, Draws, Launch, Random, causet, decoded, encoded, files_of_type};
use crate::public_data;
use causet_analyses::detect::{self, Settings, Tallies, View};
use causet_checkers::{Query, check};
use causet_formats::{self as formats, Reading, by_id};
use causet_render as report;
use causet_traces::causal::{CausalGraph, ExactOrder};
use causet_traces::store::SpanStore;
use serde_json::Value;
use std::fs;
use std::path::Path;

/// Whether a history is linearizable; it must be recognized and read completely.
fn verdict(path: &Path, model: &str) -> &'static str {
    let bytes = fs::read(path).unwrap();
    let reading = decoded(formats::recognise(&bytes).unwrap().entry.id, bytes);
    assert!(reading.skipped.is_empty(), "{}: {:?}", path.display(), reading.skipped.first());
    let query = Query { model: Some(model), ..Query::default() };
    check(&reading.history.finish(), &query).unwrap().verdict.id()
}

#[test]
fn histories_get_the_verdicts_that_they_are_named_after() {
    for (model, extension) in [("cas-register", "log"), ("kv", "txt")] {
        for expected in ["holds", "violated"] {
            let path = format!("testdata/histories/generated/{model}/{expected}.{extension}");
            assert_eq!(verdict(Path::new(&path), model), expected, "{path}");
        }
    }
}

#[test]
fn recorded_histories_get_their_recorded_verdicts() {
    let Some(folder) = public_data::path("histories") else { return };
    let verdicts: Value = serde_json::from_slice(&fs::read(folder.join("verdicts.json")).unwrap()).unwrap();
    let mut wrong = Vec::new();
    for (name, expected) in verdicts.as_object().unwrap() {
        let verdict = verdict(&folder.join(name), if name.starts_with("kv/") { "kv" } else { "cas-register" });
        if verdict != expected["verdict"] {
            wrong.push((name, verdict));
        }
    }
    assert_eq!(verdicts.as_object().unwrap().len(), 56);
    assert_eq!(wrong, []);
}

/// Checks one expectation of a quirk.
fn judge_quirk(quirk: &Value) -> Result<(), String> {
    let reading = decoded("otlp-json", quirk["input"].as_str().unwrap());
    let (spans, skipped) = (reading.spans.len(), reading.skipped.total());
    let fine = match quirk["expect"].as_str().unwrap() {
        "span" => spans >= 1 && skipped == 0,
        "skip" => spans == 0 && skipped == 1,
        "span-or-skip" => spans as u64 + skipped > 0,
        "none" => spans == 0 && skipped == 0,
        other => return Err(format!("unknown expectation {other}")),
    };
    if !fine {
        return Err(format!("{spans} spans, {:?}", reading.skipped));
    }
    if let Some(count) = quirk["spans"].as_u64()
        && spans as u64 + skipped != count
    {
        return Err(format!("{spans} spans and {skipped} skipped, expected {count}"));
    }
    let written = encoded("otlp-json", &reading.spans.finish());
    let written: Value = serde_json::from_slice(&written).unwrap_or_default();
    let span = &written["resourceSpans"][0]["scopeSpans"][0]["spans"][0];
    for (field, want) in quirk["want"].as_object().into_iter().flatten() {
        if span[field] != *want {
            return Err(format!("{field} is {}, expected {want}", span[field]));
        }
    }
    if !quirk["want_attr"].is_null() && span["attributes"][0]["value"] != quirk["want_attr"] {
        return Err(format!("the attribute is {}", span["attributes"][0]["value"]));
    }
    Ok(())
}

#[test]
fn every_quirk_becomes_what_it_should() {
    let quirks = fs::read_to_string("crates/formats/testdata/otlp-quirks.jsonl").unwrap();
    let wrong: Vec<String> = quirks
        .lines()
        .map(|line| serde_json::from_str::<Value>(line).unwrap())
        .filter_map(|quirk| judge_quirk(&quirk).err().map(|reason| format!("{}: {reason}", quirk["name"])))
        .collect();
    assert_eq!(quirks.lines().count(), 57);
    assert_eq!(wrong, Vec::<String>::new());
}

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

#[test]
fn every_model_decides_its_example() {
    for model in causet_checkers::models::all() {
        let reading = decoded("jsonl", model.example.history);
        assert!(reading.skipped.is_empty(), "{}: {:?}", model.id, reading.skipped);
        let query = Query { model: Some(model.id), ..Query::default() };
        let verdict = check(&reading.history.finish(), &query).unwrap().verdict;
        assert_eq!(verdict.id(), model.example.verdict, "{}", model.id);
    }
}

#[test]
fn every_format_that_writes_reads_back_what_it_wrote() {
    let sample = fs::read("testdata/traces/otlp/sample.jsonl").unwrap();
    let spans = decoded("otlp-json", sample).spans.finish();
    let json = |reading: Reading| {
        let bytes = encoded("otlp-json", &reading.spans.finish());
        String::from_utf8(bytes).unwrap()
    };
    let expected = json(decoded("otlp-json", fs::read("testdata/traces/otlp/sample.jsonl").unwrap()));
    let writers = formats::ALL.iter().filter(|format| matches!(format.writes, formats::Writes::Spans(_)));
    for format in writers.filter(|format| format.loses.is_empty()) {
        let bytes = encoded(format.entry.id, &spans);
        let id = format.entry.id;
        assert_eq!(formats::recognise(&bytes).map(|format| format.entry.id), Some(id));
        let back = decoded(id, bytes);
        assert!(back.skipped.is_empty(), "{id}: {:?}", back.skipped);
        assert_eq!(back.spans.len(), spans.len(), "{id}");
        assert!(json(back) == expected || !format.loses.is_empty(), "{id}");
    }
}

/// Each format keeps the data that it can represent: writing and reading again yields the same bytes, and spans keep
/// their ids, parents, times and status.
#[test]
fn formats_that_lose_something_lose_nothing_that_they_can_hold() {
    let sources = [
        ("otlp-json", fs::read("testdata/traces/otlp/sample.jsonl").unwrap()),
        ("otlp-json", zstd::decode_all(fs::File::open("testdata/normal/rides.jsonl.zst").unwrap()).unwrap()),
    ];
    for format in formats::ALL
        .iter()
        .filter(|format| matches!(format.writes, formats::Writes::Spans(_)) && !format.loses.is_empty())
    {
        let id = format.entry.id;
        let write = |store: &SpanStore| encoded(id, store);
        for (source, bytes) in &sources {
            let store = decoded(source, bytes.clone()).spans.finish();
            let written = write(&store);
            assert_eq!(formats::recognise(&written).map(|format| format.entry.id), Some(id));
            let back = decoded(id, written.clone());
            assert!(back.skipped.is_empty(), "{id}: {:?}", back.skipped);
            let back = back.spans.finish();
            assert_eq!(String::from_utf8(write(&back)).unwrap(), String::from_utf8(written).unwrap(), "{id}");
            let held = |store: &causet_traces::store::SpanStore| {
                let span = |span: causet_traces::store::StoredSpan<'_>| {
                    let (name, service) = (span.name_text().to_owned(), span.service_text().to_owned());
                    let events = span.events().map(|event| event.time / 1000).collect::<Vec<_>>();
                    let error = span.status() == causet_traces::store::StatusCode::Error;
                    (span.trace_id(), span.id(), span.parent(), name, service, span.start() / 1000, error, events)
                };
                let mut spans: Vec<_> = store.iter().map(span).collect();
                spans.sort();
                spans
            };
            assert_eq!(held(&back), held(&store), "{id}");
        }
    }
}

#[test]
fn examples_of_formats_are_recognised_and_read() {
    for format in formats::ALL {
        let entry = format.entry;
        if entry.example.starts_with("causet ") {
            continue; // The example of a binary format is a command.
        }
        let recognised = formats::recognise(entry.example.as_bytes()).map(|format| format.entry.id);
        assert_eq!(recognised, Some(entry.id));
        let reading = decoded(entry.id, entry.example);
        assert!(reading.skipped.is_empty(), "{}: {:?}", entry.id, reading.skipped);
        assert!(reading.spans.len() + reading.history.len() > 0, "{}", entry.id);
    }
}

/// Compares each trace in `testdata/traces/exact-events` with its expected order; `UPDATE=1 cargo test exact` writes the orders.
#[test]
fn exact_events_give_the_order_that_they_state() {
    let traces = files_of_type("testdata/traces/exact-events", "jsonl");
    assert!(!traces.is_empty());
    let origin = regex::Regex::new(r#"(?m),"trace_id":.*\}$"#).unwrap();
    for path in traces {
        let spans = decoded("otlp-json", fs::read(&path).unwrap()).spans.finish();
        let order = ExactOrder::new(&spans).unwrap();
        let mut written = Vec::new();
        let formats::Writes::Order(write) = by_id("causal-jsonl").unwrap().writes else { panic!("it has an order") };
        write(&mut order.rows(&spans), &mut written).unwrap();
        // The files have only the clocks.
        let written = origin.replace_all(str::from_utf8(&written).unwrap(), "}").into_owned();

        let expected = path.with_extension("order");
        if std::env::var_os("UPDATE").is_some() {
            fs::write(expected, written).unwrap();
            continue;
        }
        let expected = fs::read_to_string(expected).unwrap();
        assert_eq!(written, expected, "{}", path.display());
    }
}

#[test]
fn reports_follow_their_schema_and_can_be_read_again() {
    let folder = Desk::vacant("out");
    let folder = folder.to_str().unwrap();
    let schema: Value = serde_json::from_str(&report::schema()).unwrap();
    let schema = jsonschema::validator_for(&schema).unwrap();
    for arguments in [
        &["check", "testdata/histories/generated"][..],
        &["check", "testdata/cli/input/broken.jsonl"],
        &["analyze", "testdata/normal/rides.jsonl.zst"],
        &["analyze", "testdata/traces/otlp", "testdata/cli/input/errors.json", "--fail-on", "low"],
        &["analyze", "testdata/traces/exact-events"],
        &["analyze", "testdata/traces/otlp", "testdata/cli/input/orphan.json", "--trace-id", "1"],
        &["order", "testdata/normal/rides.jsonl.zst", "--from", "a287519f", "--to", "a287519f"],
        &["order", "testdata/cli/input/steps.json", "--from", "b", "--to", "c"],
        &["order", "testdata/traces/exact-events/restart.jsonl", "--concurrent-with", "0000000000000004"],
        &["analyze", "testdata/traces/otlp", "--trace-id", "5b8efff798038103d269b633813fc60c", "--service", "checkout"],
        &["analyze", "testdata/cli/input/nothing.json", "no-such-file"],
        &["gate", "--config", "testdata/gate/violated.toml"],
        &["gate", "--config", "testdata/gate/unknown.toml"],
        &["gate", "--config", "testdata/gate/empty.toml"],
        &["gate", "--config", "no-such-file"],
        &["simulate", "raft", "--mutant", "local-read", "--ops", "100", "--out", folder],
        &["simulate", "raft", "--mutant", "half-majority", "--ops", "100", "--seeds", "1..9", "--out", folder],
        &["mutants", "raft", "--mutant", "local-read", "--seeds", "5"],
    ] {
        let ran = causet(arguments).args(["--report", "json"]).ran();
        let report = ran.json();
        let errors: Vec<String> = schema.iter_errors(&report).map(|error| error.to_string()).collect();
        assert_eq!(errors, Vec::<String>::new(), "{arguments:?}");
        let again: causet_report::outcome::Report = ran.parse();
        let again = report::by_id("json").unwrap().render(&again, &report::Look::default());
        assert_eq!(serde_json::from_str::<Value>(&again).unwrap(), report, "{arguments:?}");
    }
}
