//! Shortcuts change no result: classes of spans, threads, tallies without rare operations, and remembered encodings.

use crate::kit::{Desk, Draws, Launch, Random, causet};
use causet_analyses::detect::{Settings, Tallies, View};
use causet_traces::calls::{Failures, Family, Peers};
use causet_traces::causal::CausalOutline;
use causet_traces::store::{Any, NewEvent, NewSpan, SpanStore, StoreBuilder};
use serde_json::{Value, json};

const ATTRIBUTES: &[(&str, &[&str])] = &[
    ("http.response.status_code", &["200", "404", "503"]),
    ("rpc.grpc.status_code", &["0", "5", "14"]),
    ("rpc.jsonrpc.error_code", &["-32000", "0"]),
    ("db.response.status_code", &["201", "23505"]),
    ("db.system", &["redis", "couchdb"]),
    ("error", &["true", "false"]),
    ("error.type", &["404", "timeout"]),
    ("asgi.event.type", &["http.request"]),
    ("server.address", &["localhost", "cart"]),
    ("url.full", &["http://a/1", "http://a/2", "http://b/1"]),
    ("rpc.system", &["jsonrpc", "other"]),
    ("causet.outcome.undecided", &["no status"]),
    ("peer.service", &["stock"]),
    ("server.port", &["80", "81"]),
    ("user.id", &["1", "2", "3"]),
];

/// Traces of `size` spans, which last from a millisecond to a minute. Some names are frequent, and many are rare.
fn random_store(seed: u64, spans: usize, size: usize, names: usize) -> SpanStore {
    let mut random = Random::new(seed);
    let mut builder = StoreBuilder::new();
    for at in 0..spans {
        let mut pairs = Vec::new();
        for _ in 0..random.index(3) {
            let (key, values) = random.choose(ATTRIBUTES);
            let text = values[random.index(values.len())];
            pairs.push((builder.string(key), text.parse().map_or_else(|_| Any::Str(builder.string(text)), Any::Int)));
        }
        if random.one_in(8) {
            let escaped = [(builder.string("exception.escaped"), Any::Bool(random.one_in(2)))];
            let attributes = builder.rows(&escaped[..random.index(2)]);
            let name = builder.string(["exception", "retry"][random.index(2)]);
            builder.event(NewEvent { name, attributes, ..NewEvent::default() });
        }

        let start = 1_700_000_000_000_000_000 + at as u64 * 1_000_000;
        let span = NewSpan {
            trace_id: 1 + (at / size) as u128,
            id: 1 + (at % size) as u64,
            parent: random.index(1 + at % size) as u64,
            name: builder.string(&format!("step {}", names / (1 + random.index(names)))),
            kind: 1 + random.index(5) as i32,
            status_code: [0, 0, 0, 1, 2][random.index(5)],
            start,
            end: start + (1_000_000 << random.index(17)),
            attributes: builder.rows(&pairs),
            resource: builder.resource_of(&[("service.name", ["web", "cart"][random.index(2)])]),
            ..NewSpan::default()
        };
        builder.span(span);
    }
    builder.finish()
}

#[test]
fn each_span_has_the_outcome_and_the_peer_of_its_class_on_any_number_of_threads() {
    let numbers = [1, 3].map(|threads| {
        let store = random_store(1, 34_000, 2, 1);
        let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
        let family = pool.install(|| Family::new(&store));
        let table = pool.install(|| family.table(&store));
        assert!(store.classes().count() < store.len() / 2, "{} classes", store.classes().count());

        let (failures, peers) = (Failures::new(&store), Peers::new(&store));
        let identities = table.classes().decide(&store, |span| family.identity(span));
        for span in store.iter() {
            assert_eq!(span.has_failed(), failures.has_failed(&store, span), "span {}", span.index());
            assert_eq!(identities[span], family.identity(span));
            let peer = table.operations()[table.operation(span) as usize].peer;
            assert_eq!(peer, peers.called(&store, &family, span).unwrap_or_default());
        }
        Vec::from_iter(
            store.iter().map(|span| (family.parent(span.index()), table.classes().of(span), table.own_ns(span))),
        )
    });
    assert!(numbers[0] == numbers[1]);
}

#[test]
fn tallies_without_rare_operations_give_the_same_findings() {
    let lenient = ["high-latency.absolute=400", "queueing.least-calls=2", "broken-propagation.whole-share=0.1"];
    let mut rules = std::collections::BTreeSet::new();
    for seed in 0..12 {
        let mut settings = Settings::default();
        lenient.iter().filter(|_| seed % 2 == 0).for_each(|text| settings.set_text(text).unwrap());
        let normal = random_store(seed + 100, 400, 8, 100);
        let reference = (seed % 3 == 0).then(|| Tallies::reference(&normal, &Family::new(&normal), |_| true));

        let store = random_store(seed, 400, 8, 100);
        let outline = CausalOutline::new(&store);
        let view = View::until(&store, &outline, &settings, &Default::default());
        let findings = Tallies::new(&view.clone().of_all_traces(true), &settings).judge(reference.as_ref(), &settings);
        assert_eq!(findings, Tallies::new(&view, &settings).judge(reference.as_ref(), &settings), "seed {seed}");
        rules.extend(findings.into_iter().map(|finding| finding.rule));
    }
    for rule in ["high-latency", "queueing", "broken-propagation", "error-status"] {
        assert!(rules.contains(rule), "{rule} is not among {rules:?}");
    }
}

/// Each span with its resource and scope, by id.
fn flattened(lines: &str) -> Vec<Value> {
    let mut rows = Vec::new();
    for message in lines.lines().map(|line| serde_json::from_str::<Value>(line).unwrap()) {
        for resource in message["resourceSpans"].as_array().unwrap() {
            for scope in resource["scopeSpans"].as_array().unwrap() {
                let owners = [&resource["resource"], &resource["schemaUrl"], &scope["scope"], &scope["schemaUrl"]];
                let spans = scope["spans"].as_array().unwrap().iter();
                rows.extend(spans.map(|span| json!([span["spanId"], span["attributes"], owners])));
            }
        }
    }
    rows.sort_by_key(|row| row[0].to_string());
    rows
}

#[test]
fn messages_that_nearly_repeat_each_other_survive_every_lossless_format() {
    let values = [
        json!({"intValue": "1"}),
        json!({"intValue": "10"}),
        json!({"intValue": "-9223372036854775808"}),
        json!({"doubleValue": 1.0}),
        json!({"doubleValue": 1e300}),
        json!({"stringValue": "1"}),
        json!({"stringValue": "},\"spans\":"}),
        json!({"boolValue": true}),
        json!({"arrayValue": {"values": [{"intValue": "1"}, {"stringValue": "]"}]}}),
    ];
    let mut random = Random::new(0);
    let mut lines = String::new();
    for id in 1..=400 {
        let [of_span, of_resource] = [&["a", "b", "c"][..=random.index(3)], &["a"]].map(|keys| {
            Vec::from_iter(keys.iter().map(|key| json!({"key": key, "value": values[random.index(values.len())]})))
        });
        let [outer, inner] = [(); 2].map(|()| ["v1", "v2", "v\n", "v\\n"][random.index(4)]);
        let span =
            json!({"traceId": "1".repeat(32), "spanId": format!("{id:016x}"), "name": "get", "attributes": of_span});
        let scope = json!({"scope": {"name": "app"}, "spans": [span], "schemaUrl": inner});
        let resource = json!({"resource": {"attributes": of_resource}, "scopeSpans": [scope], "schemaUrl": outer});
        lines += &format!("{}\n", json!({"resourceSpans": [resource]}));
    }

    let folder = Desk::with(&[("input", &lines)]);
    for format in ["otlp-json", "otlp-proto", "parquet"] {
        folder.run(&format!("convert input --to {format}={format}")).exits(0);
        folder.run(&format!("convert {format} --to otlp-json={format}.jsonl")).exits(0);
        assert_eq!(flattened(&folder.read(format!("{format}.jsonl"))), flattened(&lines), "{format}");
    }
}

/// Without JSON beside it, tables that a report does not show are not computed.
#[test]
#[ignore = "slow"]
fn a_report_is_the_same_alone_and_beside_json() {
    let folder = Desk::new();
    let config = folder.write("beside.toml", "[analyze]\nfail-on = \"medium\"\n");
    let json = format!("--report=json={}", folder.path("beside.json"));
    for verb in [&["analyze"][..], &["analyze", "-q"], &["gate", "--config", &config]] {
        for report in
            ["text", "markdown", "junit", "sarif", "github"].iter().filter(|id| verb.len() != 2 || **id == "text")
        {
            let [alone, beside] = [None, Some(&json)].map(|json| {
                causet(verb)
                    .args(["testdata/recordings/bookshop/pricing-down.otlp.zst", "--report", report])
                    .args(json)
                    .ran()
                    .stdout
            });
            assert!(!alone.is_empty(), "{verb:?} {report}");
            assert_eq!(alone, beside, "{verb:?} {report}");
        }
    }
}

#[test]
fn lists_of_numbers_are_skipped_without_changing_the_shape() {
    for list in
        ["(1, 22,333)", "(1) OR b IN (2, 3)", "(1, x)", "(1.5, 2)", "()", "(1, 2", "(SELECT 1)", "(' IN (1, 2)')"]
    {
        let statement = format!("SELECT a FROM t WHERE a IN {list}");
        let mut builder = StoreBuilder::new();
        // With a tab before it, a list goes through the tokenizer.
        for (id, text) in [(1, statement.replace(" IN", "\tIN")), (2, statement)] {
            let pair = (builder.string("db.query.text"), Any::Str(builder.string(&text)));
            let attributes = builder.rows(&[pair]);
            builder.span(NewSpan { trace_id: 1, id, attributes, ..NewSpan::default() });
        }

        let store = builder.finish();
        let family = Family::new(&store);
        let works = family.works(&store);
        assert_eq!(works.label(store.span(0)), works.label(store.span(1)));
    }
}
