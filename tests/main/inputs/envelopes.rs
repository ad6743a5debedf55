//! In any envelope and layout of OTLP JSON, a bad span costs only itself.

use causet_formats::{Reading, Source, by_id};
use causet_systems::node::Random;
use serde_json::{Value, json};

/// Fields that make a span unreadable. The last four are not valid JSON.
const FLAWS: &[&str] = &[
    r#""name":404"#,
    r#""name":{"spans":["]}"]}"#,
    r#""status":{"message":true}"#,
    r#""events":[{"name":"first"},{"name":1.5}]"#,
    r#""kind":1e999"#,
    r#""parentSpanId":"5b8""#,
    r#""startTimeUnixNano":"\ud800""#,
    r#""attributes":[{"key":"ratio","value":{"doubleValue":NaN}}]"#,
    r#""name":"C:\users\"}""#,
    r#""name":"a" "kind":2"#,
    r#""links":[{},]"#,
];

type Envelope = fn(&[Value]) -> Vec<Value>;

/// Each turns resource groups into the top-level values of a file.
const ENVELOPES: &[Envelope] = &[
    |groups| vec![json!({"resourceSpans": groups})],
    |groups| groups.iter().map(|group| json!({"resourceSpans": [group]})).collect(),
    |groups| vec![groups.iter().map(|group| json!({"resourceSpans": [group]})).collect()],
    |groups| vec![json!({"resourceLogs": [], "data": {"a": 1}, "resource_spans": groups, "resourceMetrics": null})],
    |groups| vec![json!({"batches": groups})],
    |groups| vec![json!({"metrics": {}, "trace": {"resourceSpans": groups}, "status": "COMPLETE"})],
    |groups| groups.iter().map(|group| json!({"result": {"resourceSpans": [group]}})).collect(),
    <[Value]>::to_vec,
];

const LAYOUTS: &[fn(&Value) -> String] = &[
    |value| value.to_string(),
    |value| format!("{value}\n"),
    |value| format!("{value:#}\n"),
    |value| format!("{value:#}\n").replace('\n', "\r\n").replace("\": ", "\" : "),
];

fn read(text: &str) -> Reading {
    let mut reading = Reading::default();
    by_id("otlp-json").unwrap().read(&mut Source::memory(text), &mut reading).unwrap();
    reading
}

/// Each span with its service, scope and name.
fn listed(reading: Reading) -> Vec<String> {
    let store = reading.spans.finish();
    let spans = store.iter().map(|span| {
        format!("{} {} {} {}", span.id(), span.service_text(), store.text(span.scope().name), store.text(span.name()))
    });
    spans.collect()
}

fn span(id: u64, name: &str) -> Value {
    json!({"traceId": format!("{id:032x}"), "spanId": format!("{id:016x}"), "name": name})
}

fn group(service: &str, spans: &[Value], owners_first: bool) -> Value {
    let resource = json!({"attributes": [{"key": "service.name", "value": {"stringValue": service}}]});
    let scope = json!({"name": format!("lib-{service}")});
    if owners_first {
        json!({"resource": resource, "scopeSpans": [{"scope": scope, "spans": spans}]})
    } else {
        json!({"scopeSpans": [{"spans": spans, "scope": scope}], "resource": resource})
    }
}

#[test]
fn a_bad_span_costs_only_itself() {
    for (seed, flaw) in (0..66).zip(FLAWS.iter().cycle()) {
        let mut random = Random::new(seed);
        let mut groups = Vec::new();
        let mut expected = Vec::new();
        let mut bad = 0;
        for first in [10, 20, 30] {
            let service = ["cart", "stock"][random.below(2) as usize];
            let mut spans = Vec::new();
            for id in first..first + random.below(5) {
                let mut span = span(id, "GET");
                // An enum's name takes the general decoder, and an id that is a name needs the rules for files.
                span["kind"] = if random.below(3) == 0 { json!("SPAN_KIND_SERVER") } else { json!(2) };
                if random.below(4) == 0 {
                    span["traceId"] = json!("order-17");
                }
                if random.below(3) == 0 {
                    span["FLAW"] = json!(0);
                    bad += 1;
                } else {
                    expected.push(format!("{id} {service} lib-{service} GET"));
                }
                spans.push(span);
            }
            groups.push(group(service, &spans, random.below(2) == 0));
        }

        for envelope in ENVELOPES {
            for layout in LAYOUTS {
                let text: String = envelope(&groups).iter().map(layout).collect();
                let text = text.replace("\"FLAW\"", &format!("{flaw},\"flags\""));
                let reading = read(&text);
                let reasons = reading.skipped.first();
                assert!(reasons.iter().all(|skip| skip.reason.starts_with("span skipped")), "{reasons:?} in {text}");
                assert_eq!(reading.skipped.total(), bad, "{text}");
                assert_eq!(listed(reading), expected, "{text}");
            }
        }
    }
}

#[test]
fn a_truncated_document_is_reported_and_keeps_its_complete_spans() {
    let groups = [group("cart", &[span(1, "last"), span(2, "last")], true)];
    let all = ["1 cart lib-cart last", "2 cart lib-cart last"];
    for envelope in ENVELOPES {
        for layout in &LAYOUTS[1..3] {
            let text = layout(&envelope(&groups)[0]);
            for cut in 1..text.trim_end().len() {
                let text = &text[..cut];
                let complete = text.split("last").skip(1).filter(|rest| rest.contains('}')).count();
                let reading = read(text);
                assert_eq!(reading.skipped.total(), 1, "{text}");
                assert_eq!(listed(reading), all[..complete], "{text}");
            }
        }
    }
}

#[test]
fn parts_may_be_larger_than_the_window_of_a_stream() {
    let long = "x".repeat(1_200_000);
    let mut spans: Vec<Value> = (1..5000).map(|id| span(id, "GET")).collect();
    spans[10]["name"] = json!(long);
    spans[4000]["traceState"] = json!(long);
    spans[4000]["flags"] = json!("NaN");
    let document = json!({"later": [long], "resourceSpans": [group("cart", &spans, true)]});

    let [line, pretty] =
        [format!("{document}"), format!("{document:#}")].map(|text| read(&text.replace("\"NaN\"", "NaN")));
    assert_eq!((pretty.spans.len(), pretty.skipped.total()), (4998, 1));
    assert_eq!(pretty.skipped, line.skipped);
    assert!(listed(pretty) == listed(line));
}

#[test]
fn a_group_of_the_wrong_type_costs_only_itself() {
    let good = group("cart", &[span(1, "GET")], true);
    for bad in [json!(7), json!([]), json!({"scopeSpans": "none"}), json!({"scopeSpans": [{"spans": {}}]})] {
        let reading = read(&format!("{{\"resourceSpans\":[\n{good},\n{bad},\n{good}\n]}}"));
        assert_eq!((reading.spans.len(), reading.skipped.total()), (2, 1), "{bad}");
        assert!(reading.skipped.first()[0].position.starts_with("line 3, "), "{bad}");
    }
}
