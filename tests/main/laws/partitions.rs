//! Work in partitions on one machine, against the same in memory.

use crate::kit::{Desk, Draws, Random, encoded, export};
use causet_formats::{UnknownFields, by_id};
use causet_pipeline::{
    self as pipeline, AnalyzeOptions, Context, DiffOptions, Division, Filter, Inputs, Moment, Plan, Scale,
    analyze_in_partitions,
};
use causet_report::outcome::{Answer, CallChange, CallStats, Severity};
use serde_json::{Value, json};

/// Nothing fits, but the sample is everything.
pub(crate) const TINY: Scale = Scale {
    small_spans: 0,
    piece_spans: 100,
    fitting_spans: 0,
    exact_durations: usize::MAX,
    partition_spans: 400,
    sample_spans: u32::MAX as u64,
    answer_bytes: u64::MAX,
};

/// The ids of a recording's traces fit, but not their spans.
const SMALL: Scale = Scale { fitting_spans: 1000, partition_spans: 1500, ..TINY };

fn filters() -> [Filter; 4] {
    let ago = |seconds: u64| Moment::Before(seconds * 1_000_000_000);
    let orders = Filter { services: vec!["orders".to_owned()], ..Filter::default() };
    let window = Some((ago(1000), ago(15)));
    [
        Filter { since: Some(ago(20)), until: Some(ago(2)), ..Filter::default() },
        orders.clone(),
        Filter { reference: window, since: Some(ago(10)), ..Filter::default() },
        Filter { reference: window, ..orders },
    ]
}

/// The paths at which two reports differ. Percentiles in tables come from histograms, and may be 1 % apart.
fn differences(found: &Value, expected: &Value, path: &str, all: &mut Vec<String>) {
    let is_percentile = ["p50_ns", "p90_ns", "p99_ns"].iter().any(|name| path.ends_with(name));
    match (found, expected) {
        // Traces that a filter can't select are not read.
        (Value::Number(found), Value::Number(all))
            if path.starts_with(".filtered.read") && found.as_u64() <= all.as_u64() => {}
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
    let (folder, context) = (Desk::new(), Context::default());
    let [good, bad] = ["reference", "bad-sql"].map(|name| format!("testdata/recordings/bookshop/{name}.otlp.zst"));
    let rides = "testdata/normal/rides.jsonl.zst".to_owned();
    let whole = [(vec![rides], vec![]), (vec![bad.clone(), good.clone()], vec![]), (vec![bad.clone()], vec![good])];
    let copies = Desk::new();
    let indexed = copies.save("spans", "parquet", &pipeline::read(&Inputs::new([&bad]), &context).spans);
    let stored = (vec![indexed], vec![]);
    let filtered =
        [(vec![bad], vec![]), stored].into_iter().flat_map(|paths| filters().map(|filter| (paths.clone(), filter)));
    for ((paths, reference), filter) in whole
        .into_iter()
        .map(|paths| (paths, Filter::default()))
        .chain(filtered)
        .skip(crate::sized(2, 0))
        .step_by(crate::sized(3, 1))
    {
        let (inputs, mut options) =
            (Inputs::new(&paths), AnalyzeOptions { filter, search: true, ..AnalyzeOptions::default() });
        let found =
            analyze_in_partitions(&options, (&inputs, &reference), (SMALL, &folder), &context).unwrap().unwrap();
        if !reference.is_empty() {
            options.compare_with(&pipeline::read(&Inputs::new(&reference), &context).spans, &[], |_| true);
        }
        let expected = pipeline::analyze(&pipeline::read(&inputs, &context), &options, &context).unwrap();
        assert!(expected.analysis.summary.unwrap().traces > 1);
        let mut all = Vec::new();
        // Rows with the same number of calls are in the order of their names, or of their first spans.
        let [found, expected] = [found, expected].map(|mut report| {
            let rows = &mut report.analysis.tables.as_mut().unwrap().dependencies;
            rows.chunk_by_mut(|a, b| a.calls == b.calls)
                .for_each(|equal| equal.sort_by_key(|row| (row.caller.clone(), row.callee.clone())));
            json!(report)
        });
        differences(&found, &expected, "", &mut all);
        assert!(all.is_empty(), "{paths:?}, {:?}: {all:#?}", options.filter);
        assert_eq!(std::fs::read_dir(&folder).unwrap().count(), 0);
    }
}

#[test]
fn only_what_does_not_fit_needs_a_folder() {
    let (missing, context) = (Desk::vacant("partitions-missing"), Context::default());
    let (inputs, options) = (Inputs::new(["testdata/gate/bad.jsonl"]), AnalyzeOptions::default());
    let spans = pipeline::read(&inputs, &context).spans.len() as u64;
    let with = |fitting_spans: u64| {
        analyze_in_partitions(&options, (&inputs, &[]), (Scale { fitting_spans, ..TINY }, &missing), &context)
    };
    assert!(with(spans + 1).is_none());
    let message = with(spans / 2).unwrap().err().unwrap();
    assert!(message.contains("partitions-missing") && message.contains("set TMPDIR"), "{message}");
}

#[test]
fn an_unread_column_is_denied_in_partitions_too() {
    let folder = Desk::new();
    let rows = (1..=9).map(|at| format!("b{at},a{at},GET,179000000000{at},5,ok,eu\n")).collect::<String>();
    let file = folder.join("table.csv");
    std::fs::write(&file, format!("trace_id,span_id,name,start,duration_ms,status,region\n{rows}")).unwrap();
    let options = AnalyzeOptions { fail_on: Some(Severity::High), ..AnalyzeOptions::default() };
    for (ignored, answer) in [(vec![], Answer::Unknown), (vec!["region".to_owned()], Answer::Holds)] {
        let context = Context::default().with_reading(|reading| {
            (reading.unknown_fields, reading.ignored_fields) = (UnknownFields::Deny, ignored);
        });
        let inputs = Inputs::new([file.to_str().unwrap()]);
        let found = analyze_in_partitions(&options, (&inputs, &[]), (TINY, &folder), &context).unwrap().unwrap();
        assert_eq!(found.answer(), Some(answer), "{:?}", found.cause);
    }
}

/// Traces of a front end and a database, of which some fail, lack a span, are open, undecided, sampled, linked or repeated.
fn damaged_traces(seed: u64) -> String {
    let (mut random, mut lines) = (Random::new(seed), Vec::new());
    let [fails, lacks, is_open, is_disputed] = [(); 4].map(|()| [0, 1, 10][random.index(3)]);
    for trace in 1..=120_u64 {
        let (is_sampled, is_job) = (seed.is_multiple_of(4) && random.below(2) == 0, random.below(10) == 0);
        for id in 1..=3_u64 {
            let start = 1_790_000_000_000_000_000 + trace * 1_000_000_000 + id * 10_000_000;
            let end = start + if id == 1 { 100_000_000 } else { 0 } + 1000 * random.below(20_000);
            let mut span = json!({"traceId": format!("{trace:032x}"), "spanId": format!("{:016x}", 10 * trace + id),
                "parentSpanId": if id == 1 { String::new() } else { format!("{:016x}", 10 * trace + 1) },
                "name": (["GET", "auth", "query"][id as usize - 1]), "kind": if id > 1 { 3 } else if is_job { 1 } else { 2 },
                "startTimeUnixNano": start, "endTimeUnixNano": if random.below(100) < is_open { 0 } else { end },
                "traceState": if is_sampled { "ot=th:c" } else { "" }, "status": {"code": 2 * u64::from(random.below(100) < fails)},
                "droppedAttributesCount": u64::from(random.below(100) < is_open)});
            if random.below(100) < is_disputed {
                span["status"]["code"] = json!(1);
                span["attributes"] = json!([{"key": "http.status_code", "value": {"intValue": 500}}]);
            } else if random.below(40) == 0 {
                span["attributes"] = json!([{"key": "rows", "value": {"intValue": random.below(50)}}]);
            } else if trace > 1 && random.below(40) == 0 {
                span["links"] =
                    json!([{"traceId": format!("{:032x}", trace - 1), "spanId": format!("{:016x}", 10 * trace - 9)}]);
            }
            let service = json!(if id == 3 { "db" } else { "web" });
            let line = export(&[("service.name", service)], &[span]).to_string();
            lines
                .extend(vec![line; if random.below(100) < lacks { 0 } else { 1 + usize::from(random.below(50) == 0) }]);
        }
    }
    lines.join("\n")
}

const EXPECTATIONS: [&str; 24] = [
    "requests.error_rate < 5%",
    "requests.error_rate(kind == \"server\") < 12%",
    "errors.rate < 8%",
    "errors.rate(\"db\") < 3%",
    "errors.count < 5",
    "calls.count(\"query\") >= 119",
    "spans.count(failed) == 0",
    "traces.count == 120",
    "orphans.rate < 1%",
    "latency.p90 < 118ms",
    "latency.mean(\"auth\") < 10ms",
    "latency.min(\"db\") > 100us",
    "not latency.max > 1s",
    "attribute.sum(\"rows\") < 200",
    "attribute.p50(\"rows\", \"web\") > 20 or attribute.min(\"rows\") > 3",
    "findings(\"error-status\") == 0",
    "unbroken(\"db\")",
    "service(\"db\") and not operation(\"drop\")",
    "before(\"auth\", \"query\")",
    "requires(\"query\", \"auth\")",
    "requires(failed, kind == \"server\")",
    "none(attribute(\"rows\") > 48)",
    "none(\"query\" and not parent(\"GET\"))",
    "none(\"auth\" and parent(failed))",
];

#[test]
fn a_gate_has_the_answers_from_memory() {
    let (folder, context) = (Desk::new(), Context::default());
    let expectations: String = EXPECTATIONS.iter().map(|that| format!("[[expect]]\nthat = '{that}'\n")).collect();
    let mut answers = std::collections::BTreeSet::new();
    for seed in 0..crate::sized(6, 24) {
        folder.write("data", damaged_traces(seed));
        let incomplete = ["fail", "warn"][seed as usize % 3 / 2];
        let text = format!(
            "[traces]\ninputs = 'data'\nincomplete = '{incomplete}'\n[analyze]\nfail-on = 'high'\n{expectations}"
        );
        let plan = Plan::new(causet_gate::config::parse(&folder.join("causet.toml"), text).unwrap()).unwrap();
        let divided = plan.run_at(&Inputs::default(), (Scale { partition_spans: 40, ..TINY }, &folder), &context);
        let [found, expected] = [divided, causet_pipeline::gate(&plan, &Inputs::default(), &context)].map(|report| {
            let gate = report.gate.as_ref().unwrap();
            assert_eq!((gate.expectations.len(), &report.errors[..]), (EXPECTATIONS.len(), &[][..]), "seed {seed}");
            answers.extend(gate.expectations.iter().map(|each| format!("{:?}", each.answer)));
            // Which trace is the first one depends on the order in which they are seen.
            let general = |text: &str| text.split("first").next().unwrap().to_owned();
            let expectations = gate.expectations.iter().map(|each| json!([each.answer, general(&each.detail), each.exemplars.len()]));
            let gaps: Vec<String> = gate.gaps.iter().map(|gap| general(&gap.message)).collect();
            json!({"answer": report.answer(), "expectations": Vec::from_iter(expectations), "gaps": gaps, "inputs": report.inputs,
                "findings": report.analysis.findings, "spans": report.analysis.spans(), "repairs": report.repairs})
        });
        let mut all = Vec::new();
        differences(&found, &expected, "", &mut all);
        assert!(all.is_empty(), "seed {seed}: {all:#?}");
    }
    assert!(answers.len() >= 3, "{answers:?}");
    let plan = format!("[traces]\ninputs = 'data'\n{expectations}");
    let plan = Plan::new(causet_gate::config::parse(&folder.join("causet.toml"), plan).unwrap()).unwrap();
    let without_space = plan.run_at(&Inputs::default(), (TINY, &folder.join("missing")), &context);
    assert!(without_space.errors[0].message.contains("set TMPDIR"));
    assert_ne!(without_space.answer(), Some(Answer::Holds));
    // The traces are only searched for operations that no check covers.
    folder.copy("testdata/histories/generated/cas-register/holds.log", "history");
    let plan = "[traces]\ninputs = 'data'\n[[check]]\ninputs = 'history'\nmodel = 'cas-register'".to_owned();
    let plan = Plan::new(causet_gate::config::parse(&folder.join("causet.toml"), plan).unwrap()).unwrap();
    for (spill, errors) in [(folder.to_path_buf(), 0), (folder.join("missing"), 1)] {
        assert_eq!(plan.run_at(&Inputs::default(), (TINY, &spill), &context).errors.len(), errors);
    }
}

#[test]
fn a_diff_has_the_changes_from_memory_however_small_its_sample() {
    let (folder, context) = (Desk::new(), Context::default());
    let base = ["testdata/recordings/bookshop/reference.otlp.zst".to_owned()];
    let head = Inputs::new(["testdata/recordings/bookshop/bad-sql.otlp.zst"]);
    let [old, new] = [&Inputs::new(&base), &head].map(|inputs| pipeline::read(inputs, &context));
    let expected = pipeline::diff(&old, &new, Some(Severity::Medium), &context);
    let with = |sample_spans| {
        let spill = (Scale { sample_spans, partition_spans: 2000, ..TINY }, &*folder);
        let options = DiffOptions { fail_on: Some(Severity::Medium), ..DiffOptions::default() };
        pipeline::diff_in_partitions((&head, &base), &options, spill, &context).unwrap().unwrap()
    };
    let mut all = Vec::new();
    differences(&json!(with(TINY.sample_spans)), &json!(expected), "", &mut all);
    assert!(all.is_empty(), "{all:#?}");
    let [found, expected] = [with(50), expected].map(|report| {
        assert_eq!(report.answer(), Some(Answer::Violated));
        let counts = |stats: Option<CallStats>| stats.map(|stats| (stats.calls, stats.traces, stats.errors));
        let row = |call: CallChange| {
            (call.caller, call.service, call.operation, counts(call.base), counts(call.head), call.severity)
        };
        let mut rows: Vec<_> = report.diff.unwrap().calls.into_iter().map(row).collect();
        rows.sort();
        rows
    });
    assert_eq!(found, expected);
}

#[test]
fn pieces_are_converted_to_the_same_spans() {
    let (folder, context) = (Desk::new(), Context::default());
    let inputs = Inputs::new(["testdata/recordings/bookshop/reference.otlp.zst", "testdata/traces/otlp/sample.jsonl"]);
    let whole = pipeline::read(&inputs, &context);
    let targets =
        ["otlp-json", "otlp-proto", "parquet", "zipkin-json"].map(|id| (by_id(id).unwrap(), Some(folder.join(id))));
    let convert = |targets| {
        pipeline::convert_in_pieces((&inputs, &Filter::default()), targets, &mut Vec::new(), (TINY, &folder), &context)
    };
    convert(&targets).unwrap().unwrap();
    for (format, path) in &targets {
        let (id, path) = (format.entry.id, path.as_ref().unwrap());
        let found = pipeline::read(&Inputs::new([path.to_str().unwrap()]), &context);
        let expected = pipeline::read_bytes(id, &encoded(id, &whole.spans), &context);
        assert!(encoded("otlp-proto", &found.spans) == encoded("otlp-proto", &expected.spans), "{id}");
        assert_eq!(found.inputs.len() > 1, !id.starts_with("otlp"), "{id}");
    }
    let message = convert(&targets[2..3]).unwrap().err().unwrap();
    assert!(message.contains("give a new path") && folder.join("parquet/part-00000.parquet").exists(), "{message}");
}

#[test]
fn a_diff_within_one_input_is_that_from_memory() {
    let (folder, context) = (Desk::new(), Context::default());
    let inputs = Inputs::new(["testdata/recordings/bookshop/bad-sql.otlp.zst"]);
    let data = pipeline::read(&inputs, &context);
    let by = Division { key: "exact:http.request.method".to_owned(), values: Some(["GET", "POST"].map(str::to_owned)) };
    let [period, _, window, of_service] = filters();
    let nothing = Filter { since: Some(Moment::At(u64::MAX)), ..window.clone() };
    let unread = Filter { reference: None, ..nothing.clone() };
    let divided = [period, nothing.clone(), unread].map(|filter| (filter, Some(by.clone())));
    for (filter, division) in
        [(window, None), (of_service, None), (nothing, None)].into_iter().chain(divided).step_by(crate::sized(3, 1))
    {
        let options = DiffOptions { filter, division, fail_on: Some(Severity::Medium) };
        let found = pipeline::diff_in_partitions((&inputs, &[]), &options, (SMALL, &folder), &context).unwrap();
        let (expected, mut all) = (pipeline::diff_selected(&[&data], &options, &context), Vec::new());
        differences(&json!(found.unwrap()), &json!(expected.unwrap()), "", &mut all);
        assert!(all.is_empty(), "{options:?}: {all:#?}");
    }
}

#[test]
fn a_selection_that_does_not_fit_is_converted_in_partitions() {
    let (folder, context) = (Desk::new(), Context::default());
    let (inputs, [_, filter, ..]) = (Inputs::new(["testdata/recordings/bookshop/bad-sql.otlp.zst"]), filters());
    let read =
        |fitting_spans| pipeline::read_if_fitting(&inputs, &filter, false, Scale { fitting_spans, ..TINY }, &context);
    let expected = pipeline::read_selected(&inputs, &filter, false, TINY, &context).spans;
    assert!(read(expected.len() as u64 - 1).is_none());
    let (targets, mut bytes) = ([(by_id("otlp-proto").unwrap(), None)], Vec::new());
    pipeline::convert_in_pieces((&inputs, &filter), &targets, &mut bytes, (SMALL, &folder), &context).unwrap().unwrap();
    let [found, expected] = [pipeline::read_bytes("out", &bytes, &context).spans, expected];
    assert_eq!(found.len(), expected.len());
    // Each span is a duplicate of its original, in all fields.
    let mut both = causet_traces::store::StoreBuilder::new();
    [&found, &expected].into_iter().for_each(|store| both.append_store(store));
    assert_eq!(both.finish().distinct().0.len(), expected.len());
}

#[test]
fn logs_are_joined_in_partitions() {
    let (folder, context) = (Desk::new(), Context::default());
    let ids = r#""traceId":"00000000000000000000000000000001","spanId":"0000000000000001""#;
    let span =
        format!(r#"{{{ids},"name":"GET","kind":2,"startTimeUnixNano":5,"endTimeUnixNano":9,"status":{{"code":2}}}}"#);
    let log = format!(r#"{{{ids},"severityNumber":17,"body":{{"stringValue":"disk is full"}}}}"#);
    folder.write("a", format!(r#"{{"resourceSpans":[{{"scopeSpans":[{{"spans":[{span},{span}]}}]}}]}}"#));
    folder.write("b", format!(r#"{{"resourceLogs":[{{"scopeLogs":[{{"logRecords":[{log}]}}]}}]}}"#));
    let (inputs, options) = (Inputs::new([folder.to_str().unwrap()]), AnalyzeOptions::default());
    let found = analyze_in_partitions(&options, (&inputs, &[]), (TINY, &folder), &context).unwrap().unwrap();
    let expected = pipeline::analyze(&pipeline::read(&inputs, &context), &options, &context).unwrap();
    assert_eq!((&found.inputs, &found.analysis.findings), (&expected.inputs, &expected.analysis.findings));
    assert_eq!((found.inputs[0].ignored.duplicates, found.inputs[1].ignored.logs), (1, 0));
}

#[test]
fn causes_come_from_all_selected_traces_and_survive_smaller_samples() {
    let (folder, context) = (Desk::new(), Context::default());
    let inputs = Inputs::new(["testdata/rides/locked-table.jsonl.zst"]);
    for filter in [Filter::default(), filters()[2].clone()].into_iter().skip(crate::sized(1, 0)) {
        let options = AnalyzeOptions { filter, search: true, ..AnalyzeOptions::default() };
        let expected = pipeline::analyze(&pipeline::read(&inputs, &context), &options, &context).unwrap().analysis;
        for answer_bytes in [u64::MAX, 0] {
            let spill = (Scale { sample_spans: 2000, answer_bytes, ..SMALL }, &*folder);
            let found = analyze_in_partitions(&options, (&inputs, &[]), spill, &context).unwrap().unwrap();
            let [cause, right] = [&found.analysis, &expected].map(|analysis| &analysis.root_causes[0]);
            assert_eq!((&cause.service, &found.analysis.compared), (&right.service, &expected.compared));
            assert_eq!(found.remarks.iter().any(|remark| remark.text.contains("smaller samples")), answer_bytes == 0);
            assert!(answer_bytes == 0 || cause.score == right.score);
        }
    }
}
