//! The definitions on small traces.

use super::*;
use crate::store::{Any, NewEvent, NewSpan, SpanStore, StoreBuilder};

/// One trace, with a line for each span: `ID PARENT SERVICE KIND START END`, then `status=N`, `KEY=TEXT`, and
/// `exception` or `exception=ESCAPED`.
fn trace(lines: &str) -> SpanStore {
    let mut builder = StoreBuilder::new();
    for line in lines.lines() {
        let words: Vec<&str> = line.split_whitespace().collect();
        let [id, parent, start, end] = [0, 1, 4, 5].map(|at| words[at].parse().unwrap());
        let kinds = ["", "internal", "server", "client", "producer", "consumer"];
        let kind = kinds.iter().position(|kind| *kind == words[3]).unwrap() as i32;
        let (resource, name) = (builder.resource_of(&[("service.name", words[2])]), builder.string("work"));
        let mut span = NewSpan { trace_id: 1, id, parent, kind, start, end, resource, name, ..NewSpan::default() };
        let mut pairs = Vec::new();
        for (key, value) in words[6..].iter().map(|word| word.split_once('=').unwrap_or((word, ""))) {
            let text = Any::Str(builder.string(value));
            match key {
                "status" => span.status_code = value.parse().unwrap(),
                "exception" => {
                    let [name, escaped] = ["exception", "exception.escaped"].map(|text| builder.string(text));
                    let attributes = builder.rows((!value.is_empty()).then_some((escaped, text)).as_slice());
                    builder.event(NewEvent { time: end, name, attributes, dropped_attributes: 0 });
                }
                _ => pairs.push((builder.string(key), text)),
            }
        }
        span.attributes = builder.rows(&pairs);
        builder.span(span);
    }
    builder.finish()
}

#[test]
fn a_span_fails_by_status_code_flag_or_an_exception_that_was_not_handled() {
    for (said, has_failed) in [
        ("", false),
        ("status=2", true),
        ("status=1 http.status_code=503 exception", false),
        ("http.status_code=503", true),
        ("http.response.status_code=429", true),
        ("http.response.status_code=404", false),
        ("http.status_code=200 rpc.grpc.status_code=14", true),
        ("rpc.response.status_code=NOT_FOUND", false),
        ("error=true", true),
        ("error=false", false),
        ("exception", true),
        ("exception=False", false),
        ("exception http.status_code=200", false),
        ("exception=true http.status_code=200", true),
        ("status=2 asgi.event.type=http.response.start", false),
    ] {
        assert_eq!(trace(&format!("1 0 shop internal 1 2 {said}")).span(0).has_failed(), has_failed, "{said}");
    }
}

#[test]
fn the_conventions_of_each_protocol_decide_or_the_span_is_undecided() {
    for (said, has_failed) in [
        ("server 1 2 rpc.system.name=jsonrpc rpc.response.status_code=7", Some(true)),
        ("server 1 2 rpc.jsonrpc.error_code=100", Some(true)),
        ("server 1 2 rpc.status_code=-32603", Some(true)),
        ("server 1 2 rpc.system=connect_rpc rpc.connect_rpc.error_code=unavailable", Some(true)),
        ("server 1 2 rpc.system.name=dubbo rpc.status_code=SERVER_TIMEOUT", Some(true)),
        ("server 1 2 rpc.system.name=dubbo rpc.status_code=BAD_REQUEST", Some(false)),
        ("server 1 2 rpc.grpc.status_code=5", Some(false)),
        ("client 1 2 rpc.grpc.status_code=5", None),
        ("client 1 2 rpc.grpc.status_code=5 status=1", Some(false)),
        ("server 1 2 rpc.system.name=own rpc.status_code=5", None),
        ("client 1 2 http.status_code=404", Some(false)),
        ("client 1 2 http.status_code=0", None),
        ("client 1 2 db.response.status_code=00000", Some(false)),
        ("client 1 2 db.response.status_code=40001", None),
        ("server 1 2 status=1 http.status_code=500", None),
        ("server 1 2 status=1 exception=true", None),
        ("server 1 2 status=1 exception", Some(false)),
    ] {
        let store = trace(&format!("1 0 shop {said}"));
        let span = store.span(0);
        assert_eq!(
            (span.has_failed(), span.is_undecided()),
            (has_failed == Some(true), has_failed.is_none()),
            "{said}"
        );
    }
}

#[test]
fn a_call_takes_as_long_as_its_caller_saw_it_and_fails_at_either_end() {
    for (caller, callee, latency, has_failed) in [
        ("client 100 200", "server 130 150", Some(100), false),
        ("client 100 200 status=2", "server 130 900", Some(100), true),
        ("client 100 200", "server 130 150 status=2", Some(100), true),
        ("client 100 0", "server 130 150", None, false),
        ("server 100 200 status=2", "server 130 150", Some(20), false),
        ("producer 100 110", "consumer 500 520", Some(420), false),
    ] {
        let store = trace(&format!("1 0 shop {caller}\n2 1 cart {callee}"));
        let calls: Vec<_> = Call::all(&store, &Family::new(&store)).map(|of| (of.latency(), of.has_failed())).collect();
        assert_eq!(calls, [(latency, has_failed)], "{caller}, {callee}");
    }
}

#[test]
fn operations_differ_by_their_peers_unless_they_are_collected_by_name() {
    let store = trace(
        "1 0 shop client 1 9
         2 1 cart server 2 8
         3 0 shop client 1 9 db.system=redis
         4 0 shop client 1 9 db.system=redis",
    );
    let family = Family::new(&store);
    let table = family.table(&store);
    let add = |count: &mut u32, _| *count += 1;
    let row = |(operation, count): (Operation, u32)| format!("{count} {}", operation.label(&store));
    let by_peer = table.classes().collect(&store, |span| Some(table.operations()[table.operation(span) as usize]), add);
    let by_peer: Vec<_> = by_peer.into_iter().map(row).collect();
    assert_eq!(by_peer, ["1 work → cart", "1 work", "2 work → redis"]);
    let by_name = store.classes().collect(&store, |span| Some(Operation::of(span)), add);
    assert_eq!(by_name.into_iter().map(row).collect::<Vec<_>>(), ["3 work", "1 work"]);
}

#[test]
fn the_graph_has_cycles_reachability_and_the_ways_of_errors() {
    let store = trace(
        "1 0 web server 1 9
         2 1 shop server 1 9 status=2
         3 2 cart server 1 9 status=2
         4 3 stock server 1 9 status=2
         5 4 cart server 1 9
         6 0 cron internal 1 9",
    );
    let services = ServiceGraph::new(&store, &Family::new(&store));
    assert_eq!((services.graph().node_count(), services.graph().edge_count()), (4, 4));
    assert_eq!(services.cycles(), [["cart", "stock"]]);
    assert_eq!(services.downstream("shop").collect::<Vec<_>>(), ["cart", "stock"]);
    assert_eq!(services.affected_by("stock").collect::<Vec<_>>(), ["cart", "shop"]);
    assert_eq!(services.downstream("cron").chain(services.affected_by("nobody")).count(), 0);
}
