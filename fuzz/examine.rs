//! Checks that must hold for any bytes that a parser reads. Used by the fuzz target and by the test that reads the
//! corpus.

use causet_analyses::compare::structure::MergedFile;
use causet_checkers::history::History;
use causet_formats::export_request::{Signal, Wire, count_items, decode_traces_within};
use causet_formats::{Format, Reading, Source, Writes, by_id};
use causet_gate::{self as gate, config};
use causet_lab as lab;
use causet_pipeline::{Context, Plan, read_bytes};
use causet_systems::algorithms;
use causet_traces::private::Privacy;
use causet_traces::statements::{DatabaseSchema, Statements, summary};
use causet_traces::store::{Any, NewSpan, SpanStore, StoreBuilder};
use causet_traces::trace_context::{KeyRules, TraceParent, TraceState};
use std::path::Path;

/// Reads bytes with a parser: the id of a format, or a name below.
///
/// # Panics
/// If the parser panics, or if the data can't be written and read again.
pub fn examine(parser: &str, bytes: &[u8]) {
    let text = || String::from_utf8_lossy(bytes).into_owned();
    match parser {
        "trace-context" => trace_context(bytes),
        "config" => drop(config::parse(Path::new("no-such-folder/causet.toml"), text()).map(Plan::new)),
        "expression" => drop(gate::parse(&text())),
        "baseline" => {
            if let Ok(baseline) = gate::baseline::parse("baseline", &text()) {
                assert!(gate::baseline::parse("baseline", &baseline.text()).is_ok());
            }
        }
        "structure" => {
            if let Ok(written) = text().parse::<MergedFile>().map(|read| read.file.to_string()) {
                assert_eq!(written.parse::<MergedFile>().map(|read| read.file.to_string()), Ok(written));
            }
        }
        "statement" => statement(&text()),
        "schema" => drop(DatabaseSchema::default().apply(&text())),
        "script" => drop(lab::Script::read(&text(), algorithms::by_id)),
        "run-file" => drop(lab::files::read_run_file(&text(), algorithms::by_id)),
        "journal" => drop(causet_formats::journal::parse_while(bytes, &|| true)),
        "sidenotes" => {
            for is_edn in [true, false] {
                let notes = causet_formats::sidenotes::Sidenotes::read(
                    &mut Source::memory(bytes),
                    is_edn,
                    causet_formats::sidenotes::WantedNotes::All,
                );
                notes.expect("memory can be read").presume_servers(Vec::new());
            }
        }
        #[cfg(feature = "serve")]
        "resp" => causet_systems::runtime::fuzzing::requests(bytes),
        #[cfg(feature = "serve")]
        "server-frames" => _ = causet_systems::runtime::fuzzing::frames(bytes),
        #[cfg(feature = "serve")]
        "server-log" => causet_systems::runtime::fuzzing::log(bytes),
        #[cfg(not(feature = "serve"))]
        "resp" | "server-frames" | "server-log" => {}
        "request" => {
            for wire in [Wire::Json, Wire::Protobuf] {
                drop(count_items(bytes, wire, Signal::Logs));
                if let Ok(request) = decode_traces_within(bytes.to_vec(), wire, &mut |_| Ok(()), |reason| reason) {
                    assert_eq!(
                        read(by_id("otlp-proto").expect("it is there"), &request.message).spans.len(),
                        request.spans.len()
                    );
                }
            }
        }
        "any" => {
            let data = read_bytes("input", bytes, &Context::default());
            write_and_read(&data.spans, &History::default());
            data.histories.iter().for_each(|(_, history)| write_and_read(&SpanStore::default(), history));
        }
        id => {
            let Reading { spans, history, .. } = read(by_id(id).expect("a format is called so"), bytes);
            write_and_read(&spans.finish().distinct().0, &history.finish());
        }
    }
}

fn write_and_read(spans: &SpanStore, history: &History) {
    let mut written = Vec::new();
    if !spans.is_empty() {
        let json = by_id("otlp-json").expect("it is there");
        json.write_spans(spans, &mut written).expect("memory can be written");
        let again = read(json, &written);
        assert!(again.skipped.is_empty(), "{:?}", again.skipped.first());
        assert_eq!(again.spans.len(), spans.len());
    } else if !history.is_empty() {
        let jsonl = by_id("jsonl").expect("it is there");
        assert!(matches!(jsonl.writes, Writes::History(_)));
        jsonl.write_history(history, &mut written).expect("memory can be written");
        let again = read(jsonl, &written);
        assert!(again.skipped.is_empty(), "{:?}", again.skipped.first());
        assert!(again.history.len() >= history.len());
    }
}

fn read(format: &Format, bytes: &[u8]) -> Reading {
    let mut reading = Reading::default();
    format.read(&mut Source::memory(bytes), &mut reading).expect("memory can be read");
    reading
}

/// The first line has the parameters.
fn statement(input: &str) {
    let (parameters, text) = input.split_once('\n').unwrap_or(("", input));
    for system in ["postgresql", "mysql", "sqlite", "redis", "mongodb"] {
        let mut builder = StoreBuilder::new();
        let pairs = [("db.system", system), ("db.statement", text), ("db.statement.parameters", parameters)];
        let pairs = pairs.map(|(key, value)| (builder.string(key), Any::Str(builder.string(value))));
        let attributes = builder.rows(&pairs);
        builder.span(NewSpan { trace_id: 1, id: 1, attributes, ..NewSpan::default() });

        let store = builder.finish();
        drop(Statements::new(&store).column_value(store.span(0), "id"));
        drop(summary(text, system));
        drop(Privacy::default().statement(text, system));
    }
}

fn trace_context(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    if let Ok(parent) = TraceParent::parse(&text) {
        assert_eq!(TraceParent::parse(&parent.to_string()), Ok(parent));
    }
    for rules in [KeyRules::One, KeyRules::Two] {
        if let Ok(state) = TraceState::parse(text.split('\n'), rules) {
            assert_eq!(TraceState::parse([&*state.format(usize::MAX)], rules), Ok(state));
        }
    }
}
