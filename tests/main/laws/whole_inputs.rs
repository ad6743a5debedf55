//! A part is not the whole: no verb takes some files of a store, or of an unfinished output, for all of them.

use crate::kit::{Desk, Random};
use causet_formats::by_id;
use causet_formats::traces::otlp::segment::{FileKind, StoreName};
use causet_formats::traces::parquet;
use causet_pipeline::{
    self as pipeline, AnalyzeOptions, Context, Done, Filter, Inputs, Plan, Progress, QueryOptions, Scale,
};
use causet_report::outcome::Answer;
use causet_traces::store::{NewSpan, SpanStore, StoreBuilder};
use std::fs;
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

const SPANS_PER_FILE: u64 = 10;

/// Acts whenever a verb reports progress, as another process might at that moment.
struct Meanwhile<F>(F);

impl<F: Fn(&str) + Send + Sync> Progress for Meanwhile<F> {
    fn at(&self, stage: &str, _: Done) {
        self.0(stage);
    }
}

fn meanwhile(act: impl Fn(&str) + Send + Sync + 'static) -> Context {
    Context::default().with_progress(Arc::new(Meanwhile(act)))
}

fn nothing_fits() -> Scale {
    Scale { small_spans: 0, fitting_spans: 0, piece_spans: 10, partition_spans: 40, ..Scale::of(&Context::default()) }
}

fn spans_of(files: Range<u64>) -> SpanStore {
    let mut spans = StoreBuilder::new();
    for id in files.start * SPANS_PER_FILE + 1..=files.end * SPANS_PER_FILE {
        spans.span(NewSpan { trace_id: id.into(), id, start: id * 1000, end: id * 1000 + 500, ..NewSpan::default() });
    }
    spans.finish()
}

fn name(file: u64) -> StoreName {
    StoreName { time: 1_790_000_000_000 + file as i64, kind: FileKind::Parquet }
}

/// Does what the collector does: the last file gets the spans of all, and the others are deleted.
fn merge(store: &Path, files: Range<u64>) {
    let last = name(files.end - 1);
    fs::write(store.join(".new"), parquet::encode(&spans_of(files.clone()), last.time).unwrap()).unwrap();
    fs::rename(store.join(".new"), store.join(last.file_name())).unwrap();
    for file in files.start..files.end - 1 {
        let _ = fs::remove_file(store.join(name(file).file_name()));
    }
}

fn store(files: u64) -> Desk {
    let store = Desk::vacant("store");
    fs::create_dir_all(&store).unwrap();
    (0..files).for_each(|file| merge(&store, file..file + 1));
    store
}

/// The number of distinct spans that a verb sees.
fn seen_by(verb: &str, store: &Path, context: &Context) -> u64 {
    let inputs = &Inputs { strict: true, ..Inputs::new([store.display().to_string()]) };
    let spill = (nothing_fits(), store.parent().unwrap());
    let options = &AnalyzeOptions::default();

    match verb {
        "read" => pipeline::read(inputs, context).spans.len() as u64,
        "analyze" => pipeline::analyze_paths(inputs, &[], options, &|_| {}, context).unwrap().analysis.spans(),
        "analyze in partitions" => {
            pipeline::analyze_in_partitions(options, (inputs, &[]), spill, context).unwrap().unwrap().analysis.spans()
        }
        "query" => {
            let report = pipeline::query_inputs(inputs, &QueryOptions::default(), spill.0, &|_| {}, context).unwrap();
            report.rows.iter().flatten().map(|row| row.count).sum()
        }
        "convert" => {
            let mut bytes = Vec::new();
            let targets = [(by_id("otlp-proto").unwrap(), None)];
            pipeline::convert_in_pieces((inputs, &Filter::default()), &targets, &mut bytes, spill, context)
                .unwrap()
                .unwrap();
            pipeline::read_bytes("output", &bytes, &Context::default()).spans.len() as u64
        }
        _ => {
            let config =
                causet_gate::config::parse(Path::new("causet.toml"), "[[expect]]\nthat = 'none(failed)'".into());
            let plan = Plan::new(config.unwrap()).unwrap();
            let report = if verb == "gate" {
                causet_pipeline::gate(&plan, inputs, context)
            } else {
                plan.run_at(inputs, spill, context)
            };
            assert_eq!(report.answer(), Some(Answer::Holds));
            report.analysis.spans()
        }
    }
}

#[test]
fn a_reader_finds_the_spans_that_a_merge_moves_to_a_newer_file() {
    let mut random = Random::new(1);
    for verb in ["read", "analyze", "analyze in partitions", "query", "convert", "gate", "gate in partitions"] {
        for _ in 0..3 {
            let listed = 4 + random.below(4);
            let first_merged = random.below(2);
            let merged = first_merged..first_merged + 8;
            let expected = merged.end * SPANS_PER_FILE;

            let store = store(listed);
            let folder = store.to_path_buf();
            let is_merged = AtomicBool::new(false);
            let context = meanwhile(move |_| {
                if !is_merged.swap(true, Ordering::Relaxed) {
                    merge(&folder, merged.clone());
                }
            });
            assert_eq!(seen_by(verb, &store, &context), expected, "{verb}: {listed} files, from {first_merged}");
        }
    }
}

#[test]
fn an_output_is_never_seen_unfinished() {
    for format in ["parquet", "jaeger-json", "zipkin-json", "otlp-json"] {
        let store = store(12);
        let outputs = store.with_file_name("outputs");
        fs::create_dir(&outputs).unwrap();
        let written = Inputs::new([outputs.display().to_string()]);

        // What a reader finds at any moment is also what a killed process would leave.
        let looks = Arc::new(AtomicU64::new(0));
        let (counted, unfinished) = (Arc::clone(&looks), written.clone());
        let context = meanwhile(move |_| {
            assert_eq!(pipeline::read(&unfinished, &Context::default()).spans.len(), 0, "{format}");
            counted.fetch_add(1, Ordering::Relaxed);
        });

        let inputs = (&Inputs::new([store.display().to_string()]), &Filter::default());
        let targets = [(by_id(format).unwrap(), Some(outputs.join("spans")))];
        pipeline::convert_in_pieces(inputs, &targets, &mut Vec::new(), (nothing_fits(), &store), &context)
            .unwrap()
            .unwrap();

        assert!(looks.load(Ordering::Relaxed) >= 12);
        assert_eq!(pipeline::read(&written, &Context::default()).spans.len() as u64, 12 * SPANS_PER_FILE);
        assert_eq!(fs::read_dir(&outputs).unwrap().count(), 1);
    }
}
