//! An analysis in partitions on one machine, against the same in memory.

use causet::pipeline::{self, AnalyzeOptions, Context, Inputs, Scale, analyze_in_partitions};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// Nothing fits, but the sample is everything.
const TINY: Scale = Scale {
    small_spans: 0,
    piece_spans: 100,
    fitting_spans: 0,
    exact_durations: usize::MAX,
    partition_spans: 400,
    sample_spans: u32::MAX as u64,
};

fn folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("partitions-{name}"));
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).unwrap();
    folder
}

/// The paths at which two reports differ. Percentiles in tables come from histograms, and may be 1 % apart.
fn differences(found: &Value, expected: &Value, path: &str, all: &mut Vec<String>) {
    let is_percentile = ["p50_ns", "p90_ns", "p99_ns"].iter().any(|name| path.ends_with(name));
    match (found, expected) {
        (Value::Object(found), Value::Object(expected)) if found.keys().eq(expected.keys()) => {
            expected.iter().for_each(|(key, value)| differences(&found[key], value, &format!("{path}.{key}"), all));
        }
        (Value::Array(found), Value::Array(expected)) if found.len() == expected.len() => {
            found.iter().zip(expected).for_each(|(found, expected)| differences(found, expected, path, all));
        }
        (Value::Number(found), Value::Number(expected)) if is_percentile => {
            let [found, expected] = [found, expected].map(|ns| ns.as_u64().unwrap());
            all.extend((found.abs_diff(expected) > expected / 100).then(|| format!("{path}: {found} {expected}")));
        }
        // No partition knows how many digits tell a trace from all others.
        (Value::String(found), Value::String(expected)) if path.ends_with(".prefix") && found.starts_with(expected) => {
        }
        _ => all.extend(
            (found != expected).then(|| format!("{path}: {:.300} {:.300}", found.to_string(), expected.to_string())),
        ),
    }
}

#[test]
fn the_report_is_that_from_memory_and_no_file_stays() {
    let (folder, context) = (folder("same"), Context::default());
    let [good, bad] = ["reference", "bad-sql"].map(|name| format!("testdata/bookshop/{name}.otlp.zst"));
    let rides = "testdata/normal/rides.jsonl.zst".to_owned();
    for (paths, reference) in
        [(vec![rides], vec![]), (vec![bad.clone(), good.clone()], vec![]), (vec![bad], vec![good])]
    {
        let (inputs, mut options) = (Inputs::new(&paths), AnalyzeOptions { search: true, ..AnalyzeOptions::default() });
        let found = analyze_in_partitions(&options, (&inputs, &reference), (TINY, &folder), &context).unwrap().unwrap();
        if !reference.is_empty() {
            options.compare_with(&pipeline::read(&Inputs::new(&reference), &context).spans, |_| true);
        }
        let expected = pipeline::analyze(&pipeline::read(&inputs, &context), &options, &context).unwrap();
        assert!(expected.analysis.summary.unwrap().traces > 1);
        let mut all = Vec::new();
        // Rows with the same number of calls are in the order of their names, or of their first spans.
        let [found, expected] = [found.report, expected].map(|mut report| {
            let rows = &mut report.analysis.tables.as_mut().unwrap().dependencies;
            rows.chunk_by_mut(|a, b| a.calls == b.calls)
                .for_each(|equal| equal.sort_by_key(|row| (row.caller.clone(), row.callee.clone())));
            json!(report)
        });
        differences(&found, &expected, "", &mut all);
        assert!(all.is_empty(), "{paths:?}: {all:#?}");
        assert_eq!(std::fs::read_dir(&folder).unwrap().count(), 0);
    }
}

#[test]
fn only_what_does_not_fit_needs_a_folder() {
    let (missing, context) = (folder("missing").join("below"), Context::default());
    let (inputs, options) = (Inputs::new(["testdata/gate/bad.jsonl"]), AnalyzeOptions::default());
    let spans = pipeline::read(&inputs, &context).spans.len() as u64;
    let with = |fitting_spans: u64| {
        analyze_in_partitions(&options, (&inputs, &[]), (Scale { fitting_spans, ..TINY }, &missing), &context)
    };
    assert!(with(spans + 1).is_none());
    let message = with(spans / 2).unwrap().err().unwrap();
    assert!(message.contains("partitions-missing") && message.contains("set TMPDIR"), "{message}");
}
