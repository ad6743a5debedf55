//! Files in the formats of other tracers and tools, with their expected content: our own, and those that they publish.

use crate::kit::{attribute, decoded, encoded};
use crate::public_data;
use causet_formats::{self as formats, Reading, Source, by_id};
use causet_traces::causal::{CausalGraph, ExactOrder, Relation, disagreements};
use causet_traces::store::{Any, SpanStore};
use serde_json::Value;
use std::fs;
use std::path::Path;

/// A file that is recognized and read completely.
fn whole(path: impl AsRef<Path>, format: &str) -> SpanStore {
    let (file, bytes) = (path.as_ref().display(), fs::read(&path).unwrap());
    assert_eq!(formats::recognise(&bytes).map(|format| format.entry.id), Some(format), "{file}");
    let reading = decoded(format, bytes);
    assert!(reading.skipped.is_empty(), "{file}: {:?}", reading.skipped);
    reading.spans.finish()
}

fn count_spans_and_events(store: &SpanStore) -> (usize, usize) {
    (store.len(), store.iter().map(|span| span.events().len()).sum())
}

fn problems(store: &SpanStore) -> Vec<(&'static str, u64)> {
    CausalGraph::new(store).problems(store).iter().map(|problem| (problem.problem.id(), problem.count)).collect()
}

fn as_otlp(store: &SpanStore) -> Value {
    let written = encoded("otlp-json", store);
    serde_json::from_slice(&written).unwrap()
}

#[test]
fn the_first_child_of_reference_is_the_parent_and_the_others_are_links() {
    let store = whole("testdata/traces/jaeger/two-parents.json", "jaeger-json");
    let merge = store.span(4);
    assert_eq!((merge.name_text(), merge.parent()), ("merge counts", 0xb2));
    let links = merge.links().map(|link| {
        let Some((key, Any::Str(kind))) = store.attributes().pairs(link.attributes).next() else { panic!("no type") };
        assert_eq!(store.text(key), "opentracing.ref_type");
        (link.span_id, store.text(kind))
    });
    assert_eq!(links.collect::<Vec<_>>(), [(0xb3, "follows_from"), (0xb1, "child_of")]);
    let graph = CausalGraph::new(&store);
    for count in 1..=3 {
        assert_eq!(graph.relation(graph.start(count), graph.start(4)).relation, Relation::Before);
    }
    assert_eq!(problems(&store), []);
}

#[test]
fn broken_references_of_jaeger_are_read_and_reported() {
    for (file, parents, expected) in [
        ("missing-link", &[0, 0xa1, 0][..], &[("several-roots", 1), ("missing-link", 1)][..]),
        ("cycle", &[0xc1, 0xa1, 0xb1], &[("cycle", 3), ("no-root", 1)]),
        ("missing-parents", &[0, 0xa2, 0xb1, 0xb1, 0xa3], &[("missing-parent", 2)]),
    ] {
        let store = whole(format!("testdata/traces/jaeger/{file}.json"), "jaeger-json");
        assert_eq!(store.iter().map(|span| span.parent()).collect::<Vec<_>>(), parents, "{file}");
        assert_eq!(problems(&store), expected, "{file}");
    }
}

#[test]
fn tags_logs_and_processes_of_jaeger_become_fields_of_otlp() {
    let expected = serde_json::json!({"resourceSpans": [{
        "resource": {"attributes": [attribute("service.name", "loans"), attribute("host.name", "shelf-2")]},
        "scopeSpans": [{"scope": {"name": "library.sql", "version": "2.1"}, "spans": [{
            "traceId": "6c1b0a7e52d94f3388a1c07d2be4f519", "spanId": "71f3c2a9d05e8b46",
            "parentSpanId": "2d8e64b1f7a09c35", "name": "SELECT loans", "kind": 3,
            "startTimeUnixNano": "1767225600000250000", "endTimeUnixNano": "1767225600002125000",
            "attributes": [
                {"key": "db.response.returned_rows", "value": {"intValue": "0"}},
                {"key": "db.cached", "value": {"boolValue": false}},
            ],
            "events": [{"timeUnixNano": "1767225600000900000", "name": "waiting", "attributes": [attribute("lock", "loans_pkey")]}],
            "status": {"message": "lock timeout", "code": 2},
        }]}],
    }]});
    assert_eq!(as_otlp(&whole("testdata/traces/jaeger/query-api.json", "jaeger-json")), expected);
}

#[test]
fn endpoints_annotations_and_short_ids_of_zipkin_become_fields_of_otlp() {
    let expected = serde_json::json!([{
        "traceId": "0000000000000000b65d02f8c41e97a3", "spanId": "93c7e05b1fa8d264",
        "parentSpanId": "004e1a7c90d2b35f", "name": "receive", "kind": 5,
        "startTimeUnixNano": "1767225600000125000", "endTimeUnixNano": "1767225600004855000",
        "attributes": [attribute("queue", "overdue"), attribute("peer.service", "rabbitmq")],
        "events": [{"timeUnixNano": "1767225600004000000", "name": "acknowledged"}],
        "status": {},
    }]);
    let found = &as_otlp(&whole("testdata/traces/zipkin/consumer.json", "zipkin-json"))["resourceSpans"][0];
    assert_eq!(found["resource"]["attributes"][0], attribute("service.name", "mail"));
    assert_eq!(found["scopeSpans"][0]["spans"], expected);
}

/// The client and the server of a call report the same span id, and the server's clock is ahead.
#[test]
fn a_shared_span_of_zipkin_becomes_a_client_and_a_server() {
    let store = whole("testdata/traces/zipkin/both-sides.json", "zipkin-json");
    let find = |service: &str, name: &str| {
        store.iter().find(|span| (span.service_text(), span.name_text()) == (service, name)).unwrap()
    };
    let (client, server) = (find("portal", "post /loans"), find("loans", "post /loans"));
    assert_eq!((store.len(), client.id(), server.parent()), (5, 0xa2, 0xa2));
    assert_eq!(find("loans", "insert loans").parent(), server.id());
    assert_ne!(server.id(), client.id());
    assert_eq!(server.start() - client.start(), 41_000_000);
}

#[test]
fn the_clocks_of_a_log_give_its_order_in_every_layout() {
    use Relation::{After, Before, Concurrent};
    let text_first = [
        ("leader:1", "audit:2", Before),
        ("west:1", "east:3", Before),
        ("east:2", "leader:2", Concurrent),
        ("west:4", "audit:2", Concurrent),
        ("leader:4", "east:2", After),
    ];
    let with_regex = [("keeper:1", "worker:3", Before), ("keeper:2", "worker:2", Concurrent)];
    let executions = [
        ("delivered/sender:1", "delivered/receiver:1", Before),
        ("lost/sender:1", "lost/receiver:1", Concurrent),
        ("delivered/sender:1", "sent again/sender:2", Concurrent),
    ];
    for (file, traces, counts, relations) in [
        ("text-first", 1, (4, 13), &text_first[..]),
        ("with-regex", 1, (2, 6), &with_regex),
        ("executions", 3, (6, 9), &executions),
    ] {
        let store = whole(format!("testdata/traces/shiviz/{file}.log"), "shiviz");
        assert_eq!((store.traces().len(), count_spans_and_events(&store)), (traces, counts), "{file}");
        let order = ExactOrder::new(&store).unwrap();
        assert_eq!(disagreements(&order, &store), [], "{file}");
        assert!(order.is_complete() && order.len() == counts.1, "{file}");
        for (a, b, expected) in relations {
            assert_eq!(relation(&order, a, b), *expected, "{file}: {a} {b}");
        }
    }
}

#[test]
fn recorded_files_of_other_tracers_are_read() {
    let Some(public) = public_data::path("public") else { return };
    for (file, format, spans, events) in [
        ("jaeger/orphans.json", "jaeger-json", 4, 0),
        ("zipkin/shared.json", "zipkin-json", 4, 0),
        ("shiviz/facebook.log", "shiviz", 4, 47),
        ("shiviz/rpc-client-server.log", "shiviz", 2, 10),
    ] {
        assert_eq!(count_spans_and_events(&whole(public.join(file), format)), (spans, events), "{file}");
    }
}

#[test]
fn references_of_jaeger_are_parents_links_and_circles() {
    let Some(public) = public_data::path("public") else { return };
    let store = whole(public.join("jaeger/multi-reference.json"), "jaeger-json");
    let linked = store.span(3);
    assert_eq!((linked.name_text(), linked.parent()), ("linked", 0x21));
    let links: Vec<_> = linked.links().collect();
    assert_eq!((links.len(), links[0].span_id), (1, 0x22));
    let kind = store.attributes().pairs(links[0].attributes).next().map(|(key, value)| (store.text(key), value));
    assert!(matches!(kind, Some(("opentracing.ref_type", Any::Str(kind))) if store.text(kind) == "child_of"));
    let graph = CausalGraph::new(&store);
    assert_eq!(graph.relation(graph.start(2), graph.start(3)).relation, Relation::Before);

    let store = whole(public.join("jaeger/follows-from-orphan.json"), "jaeger-json");
    assert_eq!(store.iter().map(|span| span.parent()).collect::<Vec<_>>(), [0, 0]);
    assert_eq!(problems(&store), [("several-roots", 1), ("missing-link", 1)]);

    let store = whole(public.join("jaeger/parent-cycle.json"), "jaeger-json");
    assert_eq!(problems(&store), [("cycle", 2), ("no-root", 1)]);
}

/// The relation of two events of a log, by their names.
fn relation(order: &ExactOrder, a: &str, b: &str) -> Relation {
    let event = |id: &str| order.events().find(|event| order.id(*event).to_string() == id).unwrap();
    order.relation(event(a), event(b))
}

#[test]
fn logs_of_shiviz_have_the_order_that_their_clocks_say() {
    let Some(public) = public_data::path("public") else { return };
    let store = whole(public.join("shiviz/facebook.log"), "shiviz");
    let order = ExactOrder::new(&store).unwrap();
    assert_eq!(disagreements(&order, &store), []);
    for (a, b, expected) in [
        ("alice:1", "loadBalancer:1", Relation::Before),
        ("eastDC:6", "alice:2", Relation::Before),
        ("eastDC:1", "alice:1", Relation::Concurrent),
        ("loadBalancer:3", "alice:2", Relation::After),
    ] {
        assert_eq!(relation(&order, a, b), expected, "{a} {b}");
    }
    // The edges alone reproduce the recorded clocks.
    let said: usize = store.iter().flat_map(|span| span.events()).count();
    assert!(order.is_complete() && order.len() == said);

    let store = whole(public.join("shiviz/rpc-client-server.log"), "shiviz");
    let order = ExactOrder::new(&store).unwrap();
    assert_eq!(relation(&order, "server:3", "client:3"), Relation::Before);
    assert_eq!(relation(&order, "server:1", "client:1"), Relation::Concurrent);

    // Five executions with the same hosts are independent of each other.
    let store = whole(public.join("shiviz/multiple-comparison.log"), "shiviz");
    assert_eq!(store.traces().len(), 5);
    let order = ExactOrder::new(&store).unwrap();
    assert_eq!(disagreements(&order, &store), []);
    let base = "Base execution/mountainView:1";
    assert_eq!(relation(&order, base, "Base execution/mountainView:2"), Relation::Before);
    assert_eq!(relation(&order, base, "Same as base/mountainView:2"), Relation::Concurrent);
}

#[test]
fn a_log_of_another_layout_needs_its_regex() {
    let read_with = |path: &Path, regex: &str| {
        let bytes = fs::read(path).unwrap();
        assert!(formats::recognise(&bytes).is_none());
        let mut reading = Reading { log_regex: Some(formats::log_regex(regex).unwrap()), ..Reading::default() };
        by_id("shiviz").unwrap().read(&mut Source::memory(bytes), &mut reading).unwrap();
        assert!(reading.skipped.is_empty());
        count_spans_and_events(&reading.spans.finish())
    };
    let regex = r"^DEBUG \[ring/(?<host>\w+)\] (?<clock>\{.*?\}) (?<event>.*)$";
    assert_eq!(read_with(Path::new("testdata/traces/shiviz/token-ring.log"), regex), (3, 10));
    let Some(path) = public_data::path("public/shiviz/reliable-broadcast.log") else { return };
    assert_eq!(read_with(&path, r"^\[INFO\] .*/user/(?<host>\w+)\] (?<clock>\{.*?\}) (?<event>.*)$"), (3, 21));
}

#[test]
fn logs_with_vector_clocks_have_the_order_of_their_clocks() {
    let log = [
        ("a", r#"{"a":1}"#),
        ("a", r#"{"a":2}"#),
        ("b", r#"{"b":1}"#),
        ("b", r#"{"b":2, "a":1}"#),
        ("c", r#"{"c":1, "b":2, "a":1}"#),
    ];
    let text: String = log.iter().map(|(host, clock)| format!("{host} {clock}\nsomething\n")).collect();
    let reading = decoded("shiviz", text);
    assert!(reading.skipped.is_empty(), "{:?}", reading.skipped);
    let store = reading.spans.finish();
    let order = ExactOrder::new(&store).unwrap();
    let event = |id: &str| order.events().find(|event| order.id(*event).to_string() == id).unwrap();
    for (a, b, relation) in [
        ("a:1", "c:1", Relation::Before),
        ("a:2", "c:1", Relation::Concurrent),
        ("b:1", "a:2", Relation::Concurrent),
        ("b:2", "a:1", Relation::After),
    ] {
        assert_eq!(order.relation(event(a), event(b)), relation, "{a} {b}");
    }
    assert_eq!(disagreements(&order, &store), []);
    // After writing and reading again, the clocks are the same.
    let mut written = Vec::new();
    let formats::Writes::Order(write) = by_id("shiviz").unwrap().writes else { panic!("it has an order") };
    write(&mut order.rows(&store), &mut written).unwrap();
    let back = decoded("shiviz", written).spans.finish();
    let again = ExactOrder::new(&back).unwrap();
    let clocks = |order: &ExactOrder| order.events().map(|event| order.vector(event)).collect::<Vec<_>>();
    assert_eq!(clocks(&again), clocks(&order));
    assert!(again.rows(&back).all(|event| event.text == "something"));
}

/// Two lanes stay different hosts, whatever their names are, and events keep their names.
#[test]
fn a_log_for_shiviz_has_a_host_for_each_lane_and_the_names_of_its_events() {
    let span = |service: &str, id: u8, name: &str| {
        serde_json::json!({"resourceSpans": [{
            "resource": {"attributes": [{"key": "service.name", "value": {"stringValue": service}}]},
            "scopeSpans": [{"spans": [{
                "traceId": "00000000000000000000000000000001", "spanId": format!("{id:016x}"), "name": name,
                "startTimeUnixNano": "10", "endTimeUnixNano": "20",
                "events": [{"timeUnixNano": "15", "name": "a\nb"}],
            }]}],
        }]})
    };
    let lanes =
        [("a b", "s"), ("a_b", "=== s ==="), ("a\u{a0}b", ""), ("a.1", "s"), ("a", "s"), ("a", "s"), ("a_b~2", "s")];
    let lines = lanes.iter().zip(1..).map(|((service, name), id)| format!("{}\n", span(service, id, name)));
    let store = decoded("otlp-json", lines.collect::<String>()).spans.finish();
    let graph = CausalGraph::new(&store);
    let mut written = Vec::new();
    let order = causet_traces::causal::SpanOrder::new(&graph, &store);
    let formats::Writes::Order(write) = by_id("shiviz").unwrap().writes else { panic!("it has an order") };
    write(&mut order.rows(), &mut written).unwrap();
    let reading = decoded("shiviz", written);
    assert!(reading.skipped.is_empty(), "{:?}", reading.skipped);
    let back = reading.spans.finish();
    let mut hosts: Vec<_> = back.iter().map(|span| span.service_text()).collect();
    hosts.sort_unstable();
    assert_eq!(hosts, ["a", "a.1", "a.1~2", "a_b", "a_b~2", "a_b~2~2", "a_b~3"]);
    assert!(back.iter().all(|span| span.events().len() == 3));
    let names = |host: &str| {
        let span = back.iter().find(|span| span.service_text() == host).unwrap();
        span.events().map(|event| back.text(event.name).to_owned()).collect::<Vec<_>>()
    };
    assert_eq!(names("a_b"), ["s start", "s event 1 a b", "s end"]);
    assert_eq!(names("a_b~2"), ["=== s === start", "=== s === event 1 a b", "=== s === end"]);
}

#[test]
fn exports_of_jaeger_say_what_otlp_said() {
    let Some(path) = public_data::path("public/jaeger/exported.json") else { return };
    // The original data, except for the schema URL.
    let expected = serde_json::json!({"resourceSpans": [{
        "resource": {"attributes": [attribute("service.name", "telemetrygen")]},
        "scopeSpans": [{"scope": {"name": "telemetrygen"}, "spans": [{
            "traceId": "83a9efd15c1c98a977e0711cc93ee28b", "spanId": "e127af99e3b3e074",
            "parentSpanId": "909541b92cf05311", "name": "okey-dokey-0", "kind": 2,
            "startTimeUnixNano": "1706678909209712000", "endTimeUnixNano": "1706678909209835000",
            "attributes": [attribute("net.peer.ip", "1.2.3.4"), attribute("peer.service", "telemetrygen-client")],
            "status": {},
        }]}],
    }]});
    assert_eq!(as_otlp(&whole(path, "jaeger-json")), expected);
}

#[test]
fn spans_for_zipkin_say_what_they_say() {
    let Some(path) = public_data::path("public/zipkin/producer.json") else { return };
    let store = whole(path, "zipkin-json");
    let span = store.span(0);
    assert_eq!(
        (span.trace_id(), span.id(), span.parent()),
        (0x091f_0037_0361_e578, 0x188b_b842_8fc7_e477, 0x0c26_5510_47c7_2d19)
    );
    assert_eq!((span.service_text(), span.name_text(), span.kind_number()), ("schemas-service", "send", 4));
    assert_eq!((span.start(), span.duration()), (1_597_704_629_675_602_000, 9_550_570_000));
    let attributes = store.attributes().pairs(span.attributes());
    let keys: Vec<_> = attributes.map(|(key, _)| store.text(key)).collect();
    assert_eq!(keys, ["kafka.topic", "peer.service"]);
}
