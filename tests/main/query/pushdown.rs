//! Filters that are pushed down to the files, and queries that aggregate in batches, against the same on all spans in memory.

use crate::kit::{Desk, Draws, Random, encoded};
use causet_formats::traces::parquet::encode_in_groups;
use causet_pipeline::{self as pipeline, AnalyzeOptions, Context, Filter, Inputs, Moment, QueryOptions, Scale};
use causet_report::statistics::mixed;
use causet_traces::store::{Any, NewLink, NewSpan, SpanStore, StoreBuilder};
use serde_json::{Value, json};

const START_NS: u64 = 1_700_000_000_000_000_000;
const SECOND: u64 = 1_000_000_000;
const TRACES: u64 = 60;
/// Nothing is small, and nothing fits.
const TINY: Scale = Scale {
    small_spans: 0,
    piece_spans: 10,
    fitting_spans: 0,
    exact_durations: usize::MAX,
    partition_spans: 50,
    sample_spans: 1,
    answer_bytes: u64::MAX,
};

fn trace_id(trace: u64) -> u128 {
    u128::from(mixed(trace + 1)) << 64 | u128::from(mixed(!trace))
}

/// A trace for each second. Some have late or early spans and links; if `is_faulty`, also all that is repaired.
fn traces(random: &mut Random, is_faulty: bool) -> SpanStore {
    let mut to = StoreBuilder::new();
    for (trace, id) in (0..TRACES).flat_map(|trace| (1..=1 + mixed(trace) % 5).map(move |id| (trace, id))) {
        let service = random.choose(&["web", "web", "cart", "cart", "cart", "db", "db", "mail"]);
        let namespace = if service == "cart" && trace == 7 { "other" } else { "shop" };
        let resource = to.resource_of(&[("service.name", service), ("service.namespace", namespace), ("zone", "a")]);
        let name =
            if random.below(3) == 0 { format!("GET /users/{}", 100 + random.below(30)) } else { "get".to_owned() };
        let route = Any::Str(to.string(random.choose(&["/a", "/b", "200", "say \"route\":", "a,\"size\":1"])));
        let pairs = [
            ("a\"route", Any::Int(1)),
            ("route", random.choose(&[route, route, route, Any::Int(200), Any::Double(0.5), Any::Empty])),
            ("size", Any::Int(random.below(50) as i64)),
            ("http.response.status_code", Any::Int(random.choose(&[200, 200, 200, 503]))),
        ];
        let pairs: Vec<_> =
            pairs.into_iter().filter(|_| random.below(5) > 0).map(|(key, it)| (to.string(key), it)).collect();
        let second = if random.below(12) == 0 { random.below(TRACES) } else { trace };
        let start = START_NS + second * SECOND + id * 1000;
        let mut span = NewSpan { trace_id: trace_id(trace), id, parent: id / 2, start, resource, ..NewSpan::default() };
        (span.name, span.attributes, span.kind) = (to.string(&name), to.rows(&pairs), 2);
        span.trace_state = to.string(if random.below(20) == 0 { "ot=th:c" } else { "" });
        span.end = start + 1000 * random.below(900);
        match random.below(if is_faulty { 40 } else { 8 }) {
            0 => {
                let (trace_id, attributes) = (trace_id(random.below(TRACES + 3)), Default::default());
                to.link(NewLink {
                    trace_id,
                    span_id: 1,
                    trace_state: span.trace_state,
                    attributes,
                    flags: 0,
                    dropped_attributes: 0,
                });
            }
            1 => span.dropped[0] = 1,
            10 => span.trace_id = u128::from(span.trace_id as u64),
            11 => (span.start, span.end) = (0, 5000),
            12 => span.end = 0,
            13 => to.span(NewSpan { kind: 3, ..span }),
            _ => {}
        }
        to.span(span);
    }
    to.finish()
}

/// Some files, most of them with an index. They follow each other in time, but some spans are elsewhere, or in two.
fn write_files(folder: &Desk, random: &mut Random, is_faulty: bool) -> Inputs {
    let (all, files) = (traces(random, is_faulty), 1 + random.below(4));
    let has_no_index = random.below(4) == 0;
    let places = |at: usize| {
        let own = if random.below(10) == 0 { random.below(files) } else { at as u64 * files / all.len() as u64 };
        [own, if is_faulty && random.below(30) == 0 { random.below(files) } else { own }]
    };
    let places: Vec<[u64; 2]> = (0..all.len()).map(places).collect();
    for file in 0..files {
        let spans = all.compact(&places.iter().map(|places| places.contains(&file)).collect::<Vec<_>>());
        let bytes = match has_no_index || file == 2 && random.below(2) == 0 {
            true => encoded("otlp-proto", &spans),
            false => encode_in_groups(&spans, 0, if files == 1 { 5 } else { 20 }).unwrap(),
        };
        folder.write(format!("file{}", char::from(b'a' + file as u8)), bytes);
    }
    Inputs::new([folder.display().to_string()])
}

fn filter(random: &mut Random) -> Filter {
    let (second, id) = (random.below(TRACES), format!("{:032x}", trace_id(random.below(TRACES + 1))));
    let at = |second: u64| Moment::At(START_NS + second * SECOND + 1000);
    let mut filter = Filter::default();
    match random.below(8) {
        0 | 1 => filter.trace = id.parse().ok(),
        2 => filter.trace = random.choose(&[&id[..1], &id[..3], &id[16..]]).parse().ok(),
        3 => filter.since = Some(Moment::Before(random.below(20) * SECOND)),
        4 => filter.until = Some(at(second / 3)),
        5 => filter.services.push(random.choose(&["mail", "other/cart", "cart", "nobody"]).to_owned()),
        _ => (filter.since, filter.until) = (Some(at(second)), Some(at(second + 1 + random.below(6)))),
    }
    match random.below(8) {
        0 => filter.services.push("mail".to_owned()),
        1 => filter.operations.push("get".to_owned()),
        _ => {}
    }
    filter
}

fn seeds() -> std::ops::Range<u64> {
    0..std::env::var("CAUSET_SEEDS").map_or(crate::sized(2, 10), |seeds| seeds.parse().unwrap())
}

/// A report without what it says about the spans that were loaded.
fn of_selection(mut report: Value) -> Value {
    let fields = report.as_object_mut().unwrap();
    fields.remove("repairs");
    fields.remove("headline");
    fields.get_mut("filtered").and_then(Value::as_object_mut).map(|filtered| filtered.remove("read"));
    let inputs = fields["inputs"].as_array_mut().unwrap();
    inputs.iter_mut().for_each(|input| _ = input.as_object_mut().unwrap().remove("ignored"));
    report
}

#[track_caller]
fn assert_same(found: &Value, expected: &Value, case: &str) {
    match (found, expected) {
        (Value::Object(found), Value::Object(expected)) if found.len() == expected.len() => {
            expected.iter().for_each(|(key, value)| assert_same(&found[key], value, &format!("{case}.{key}")));
        }
        (Value::Array(found), Value::Array(expected)) if found.len() == expected.len() => {
            found.iter().zip(expected).for_each(|(found, expected)| assert_same(found, expected, case));
        }
        _ => assert!(found == expected, "{case}:\n{found}\n{expected}"),
    }
}

#[test]
fn an_analysis_of_what_a_filter_reads_is_that_of_everything() {
    let (context, mut loaded, mut selected) = (Context::default(), Vec::new(), 0);
    for seed in seeds() {
        let random = &mut Random::new(seed);
        let folder = Desk::new();
        let inputs = write_files(&folder, random, seed % 3 > 0);
        let all = pipeline::read(&inputs, &context);
        for _ in 0..12 {
            let mut options = AnalyzeOptions { filter: filter(random), ..AnalyzeOptions::default() };
            let window = (Moment::At(START_NS + 5 * SECOND), Moment::Before(45 * SECOND));
            options.filter.reference = (random.below(6) == 0).then_some(window);
            let some = pipeline::read_selected(&inputs, &options.filter, true, TINY, &context);
            loaded.push(some.spans.len() as f64 / all.spans.len() as f64);
            let [found, expected] = [&some, &all].map(|data| pipeline::analyze(data, &options, &context).ok());
            selected += usize::from(expected.as_ref().is_some_and(|it| it.analysis.summary.unwrap().spans > 0));
            let [found, expected] = [found, expected].map(|report| json!(report.map(|it| of_selection(json!(it)))));
            assert_same(&found, &expected, &format!("seed {seed}, {:?}", options.filter));
        }
    }
    assert!(
        loaded.iter().sum::<f64>() < 0.5 * loaded.len() as f64 && 2 * selected > loaded.len(),
        "{selected} {loaded:?}"
    );
}

#[test]
fn a_query_in_batches_is_that_of_everything() {
    let context = Context::default();
    let conditions =
        ["failed", "'mail'", "attribute('size') > 20", "attribute('route') != '/a'", "parent('web')", "'no'"];
    for seed in seeds() {
        let random = &mut Random::new(seed);
        let folder = Desk::new();
        let inputs = write_files(&folder, random, seed % 2 > 0);
        let all = pipeline::read(&inputs, &context);
        for round in 0..12 {
            let by = random.choose(&[&["operation"][..], &["route"], &["zone", "service", "rout"]]);
            let mut options =
                QueryOptions { by: by.iter().map(|it| it.to_string()).collect(), ..QueryOptions::default() };
            let condition = (random.below(2) == 0).then(|| random.choose(&conditions).to_owned());
            options.sums.extend((random.below(3) == 0).then(|| random.choose(&["size", "route"]).to_owned()));
            options.percentiles.extend((random.below(3) == 0).then(|| "size".to_owned()));
            options.filter = if round % 2 == 0 { filter(random) } else { Filter::default() };
            options.filter.conditions.extend(condition);
            // With a period, the first finds the traces, and the second aggregates in batches.
            let scale = Scale { small_spans: random.choose(&[100, 0]), ..TINY };
            let found = pipeline::query_inputs(&inputs, &options, scale, &|_| {}, &context);
            let [found, expected] =
                [found, pipeline::query(&all, &options, &context).map_err(String::from)].map(|report| {
                    let Ok(mut report) = report else { return Value::Null };
                    report.repairs.sort_by(|a, b| a.id.cmp(&b.id));
                    // Which span is the first depends on the order of the batches.
                    let texts = report.remarks.iter_mut().map(|remark| &mut remark.text);
                    texts
                        .chain(report.cause.iter_mut().map(|cause| &mut cause.detail))
                        .for_each(|text| text.truncate(text.find("(first").unwrap_or(text.len())));
                    if options.filter.has_only_conditions() { json!(report) } else { of_selection(json!(report)) }
                });
            assert_same(&found, &expected, &format!("seed {seed}, {options:?}"));
        }
    }
}

/// Wherever a byte is wrong, it is restored and reported, or it is not needed.
#[test]
fn damage_to_the_index_loses_nothing() {
    let (folder, context) = (Desk::new(), Context::default());
    let whole = encode_in_groups(&traces(&mut Random::new(1), false), 0, 50).unwrap();
    let (path, inputs) = (folder.join("file"), Inputs::new([folder.display().to_string()]));
    let mut options = QueryOptions::default();
    options.by.push("route".to_owned());
    let one = Filter { trace: format!("{:032x}", trace_id(9)).parse().ok(), ..Filter::default() };
    let answers = |bytes: &[u8]| {
        std::fs::write(&path, bytes).unwrap();
        let spans = pipeline::read_selected(&inputs, &one, true, TINY, &context).spans;
        let rows = pipeline::query_inputs(&inputs, &options, TINY, &|_| {}, &context).unwrap().rows;
        (spans.iter().filter(|span| span.trace_id() == trace_id(9)).count() as u64, json!(rows))
    };
    let expected = answers(&whole);
    assert_eq!(expected.0, 1 + mixed(9) % 5);
    for at in (0..whole.len()).step_by(whole.len() / crate::sized(10, 40)) {
        let mut bytes = whole.clone();
        bytes[at] ^= 0xff;
        assert_eq!(answers(&bytes), expected, "byte {at}");
    }
}

#[test]
fn too_many_durations_are_rounded_and_the_report_says_so() {
    let (folder, context, mut to) = (Desk::new(), Context::default(), StoreBuilder::new());
    for id in 1..=5000 {
        let (start, end) = (START_NS, START_NS + mixed(id) % SECOND);
        to.span(NewSpan { trace_id: trace_id(id), id, start, end, ..NewSpan::default() });
    }
    folder.write("file", encode_in_groups(&to.finish(), 0, 5000).unwrap());
    let inputs = Inputs::new([folder.display().to_string()]);
    let [exact, rounded] = [5000, 4999].map(|exact_durations| {
        let scale = Scale { exact_durations, ..TINY };
        pipeline::query_inputs(&inputs, &QueryOptions::default(), scale, &|_| {}, &context).unwrap()
    });
    assert!(exact.remarks.is_empty() && rounded.remarks[0].text.contains("rounded"));
    let [exact, rounded] = [exact, rounded].map(|report| report.rows.unwrap()[0].p90_ns.unwrap());
    assert!(exact != rounded && exact.abs_diff(rounded) < exact / 100, "{exact} {rounded}");
}

#[test]
fn the_marks_of_the_redis_hooks_count_in_no_input() {
    let (folder, context) = (Desk::new(), Context::default());
    for (file, spans) in [("both", 30), ("only-marks", 0)] {
        let mut to = StoreBuilder::new();
        for id in 1..=spans + 10 {
            let mark = (to.string("causet.redis.mark"), Any::Str(to.string("alive")));
            let attributes = if id > spans { to.rows(&[mark]) } else { Default::default() };
            let (trace_id, start) = (trace_id(100 * spans + id), START_NS + id * SECOND);
            to.span(NewSpan { trace_id, id, start, end: start + 1000, attributes, ..NewSpan::default() });
        }
        folder.write(file, encode_in_groups(&to.finish(), 0, 5).unwrap());
    }

    let inputs = Inputs::new([folder.display().to_string()]);
    let early = Filter { until: Some(Moment::At(START_NS + 3 * SECOND)), ..Filter::default() };
    for filter in [Filter::default(), early] {
        let report = causet_pipeline::read_selected(&inputs, &filter, false, TINY, &context).report("analyze");
        assert_eq!(Vec::from_iter(report.inputs.iter().map(|input| input.spans)), [30, 0], "{filter:?}");
    }
}
