//! Root causes: recorded incidents, normal traffic, and errors that callers propagate.

use crate::analyze::recordings::{incidents, normal_traffic, public_incidents};
use causet_analyses::root_cause::{Traffic, compare, scores, search, suspects};
use causet_pipeline::{self as pipeline, AnalyzeOptions, Context};
use causet_report::outcome::{Analysis, Confidence};
use causet_report::statistics::mixed;
use causet_traces::calls::Family;
use causet_traces::store::{Any, NewEvent, NewLink, NewSpan, SpanStore, StoreBuilder};

#[test]
#[ignore = "slow"]
fn the_faulty_service_of_recorded_incidents_comes_first() {
    for (incident, label, store) in incidents("rides").iter().chain(public_incidents()) {
        let placing = incident.judge(store, label);
        assert!(placing.place == 1.0 && placing.reported, "{}: {placing:?}", incident.file);
    }
}

#[test]
fn normal_traffic_has_no_suspects() {
    for (system, store) in normal_traffic() {
        for bit in 40..44 {
            let side = |trace: usize| store.traces()[trace] as usize >> bit & 1;
            let [one, other] = Traffic::split(store, &Family::new(store), |trace| Some(side(trace)));
            assert_eq!(suspects(&one, &other), [], "{system}, bit {bit}");
        }
    }
}

/// The best of many periods always differs from the rest, also in traffic in which nothing happened.
#[test]
fn searching_does_not_find_chance() {
    for (system, store) in normal_traffic().into_iter().take(2) {
        assert!(store.traces().len() >= 60, "enough to search in");
        for seed in 0..4 {
            let order = store.traces().iter().map(|trace| Some(mixed(*trace as u64 ^ seed))).collect::<Vec<_>>();
            assert_eq!(search(store, &Family::new(store), &order), [], "{system}, seed {seed}");
        }
    }
}

#[test]
fn tallies_of_parts_merge_to_that_of_the_whole() {
    for (_, _, store) in incidents("recordings/incidents").iter().chain(public_incidents()) {
        let family = Family::new(store);
        let [a, b, c] = Traffic::split(store, &family, |trace| Some(trace % 3));
        let (mut forwards, mut backwards) = (a.clone(), c.clone());
        [b.clone(), c].into_iter().for_each(|part| forwards.merge(part));
        [b, a].into_iter().for_each(|part| backwards.merge(part));
        let whole = Traffic::new(store, &family);
        assert!(forwards == whole && backwards == whole);
    }
}

/// Traces a second apart, in which a client calls `shop`, which calls `cart`, which has two pods and a database that
/// records no spans. `change` may change a span of a trace, or omit it by returning false.
fn shop(change: impl Fn(u128, &str, &mut NewSpan, &mut StoreBuilder) -> bool) -> SpanStore {
    let mut builder = StoreBuilder::new();
    let database = builder.string("db.system");
    let postgres = Any::Str(builder.string("postgresql"));
    let resource = |builder: &mut StoreBuilder, service: &str, pod: &str| {
        builder.resource_of(&[("service.name", service), ("service.instance.id", pod)])
    };
    let [client, shop] = ["client", "shop"].map(|service| resource(&mut builder, service, "only"));
    let carts = ["cart-a", "cart-b"].map(|pod| resource(&mut builder, "cart", pod));
    for trace_id in 1..=120 {
        let cart = carts[trace_id as usize % 2];
        let rows = [(client, "buy", 3), (shop, "buy", 2), (shop, "add", 3), (cart, "add", 2), (cart, "SELECT", 3)];
        for (at, (resource, operation, kind)) in rows.into_iter().enumerate() {
            let (id, parent, begin) = (at as u64 + 1, at as u64, trace_id as u64 * 1_000_000_000);
            let (start, end) = (begin + 1_000_000 * id, begin + 1_000_000 * (20 - id));
            let attributes = if operation == "SELECT" { vec![(database, postgres)] } else { Vec::new() };
            let (name, attributes) = (builder.string(operation), builder.rows(&attributes));
            let mut span =
                NewSpan { trace_id, id, parent, name, kind, start, end, resource, attributes, ..NewSpan::default() };
            let service = ["client", "shop", "shop", "cart", "cart"][at];
            if change(trace_id, &format!("{service} {operation}"), &mut span, &mut builder) {
                builder.span(span);
            }
        }
    }
    builder.finish()
}

fn normal_shop() -> Traffic {
    let store = shop(|_, _, _, _| true);
    Traffic::new(&store, &Family::new(&store))
}

/// The analysis of a store compared with normal operation.
fn compared(store: &SpanStore, normal: Option<&Traffic>) -> Analysis {
    let mut analysis = Analysis::default();
    compare(store, &Family::new(store), normal, &mut analysis);
    analysis
}

#[test]
fn an_unanswered_call_is_blamed_on_the_service_that_should_answer() {
    let down = shop(|_, span, row, _| {
        row.status_code = 2;
        !span.starts_with("cart")
    });
    let found = compared(&down, Some(&normal_shop())).root_causes;
    let first = &found[0];
    assert_eq!((&*first.service, first.confidence), ("cart", Confidence::High), "{found:?}");
    assert_eq!(first.fault.as_deref(), Some("error"), "{found:?}");
    assert_eq!(first.reason, "`add` of shop fails in 120 of 120 calls (100 %), normally 0 %");
    assert_eq!(scores(&normal_shop(), &normal_shop())[0].1, 0.0);
}

#[test]
fn an_error_is_known_by_status_exception_or_code() {
    let attribute = |row: &mut NewSpan, builder: &mut StoreBuilder, name: &str, value: Result<i64, &str>| {
        let value = value.map_or_else(|text| Any::Str(builder.string(text)), Any::Int);
        let name = builder.string(name);
        row.attributes = builder.rows(&[(name, value)]);
    };
    type Change<'a> = &'a dyn Fn(&mut NewSpan, &mut StoreBuilder);
    let kinds: [(&str, Change<'_>); 6] = [
        ("status", &|row, _| row.status_code = 2),
        ("exception", &|_, builder| {
            let (name, attributes) = (builder.string("exception"), builder.rows(&[]));
            builder.event(NewEvent { time: 1, name, attributes, dropped_attributes: 0 });
        }),
        ("http", &|row, builder| attribute(row, builder, "http.response.status_code", Ok(503))),
        ("http as text", &|row, builder| attribute(row, builder, "http.status_code", Err("500"))),
        ("grpc", &|row, builder| attribute(row, builder, "rpc.grpc.status_code", Ok(14))),
        ("grpc as text", &|row, builder| attribute(row, builder, "rpc.response.status_code", Err("UNAVAILABLE"))),
    ];
    for (kind, fail) in kinds {
        // All callers pass the error on.
        let failing = shop(|_, span, row, builder| {
            if span != "cart SELECT" {
                fail(row, builder);
            }
            true
        });
        let found = compared(&failing, Some(&normal_shop())).root_causes;
        let first = found.first().unwrap_or_else(|| panic!("{kind}: none"));
        assert_eq!((&*first.service, first.fault.as_deref()), ("cart", Some("error")), "{kind}: {found:?}");
        assert_eq!(first.waiting, ["client", "shop"], "{kind}");
        let impact = first.impact.as_ref().unwrap();
        assert_eq!(
            (&*impact.operation, impact.failed, impact.explained, impact.traces),
            ("buy", true, 120, 120),
            "{kind}"
        );
    }
}

/// Every `of`th request has another name, and fails in the cart if `fails`.
fn orders(of: u128, fails: bool) -> SpanStore {
    shop(|trace, span, row, builder| {
        if trace % of == 0 {
            row.name = builder.string("order");
            row.status_code = if fails && span != "cart SELECT" { 2 } else { 0 };
        }
        true
    })
}

#[test]
fn requests_that_always_fail_have_a_cause_without_normal_traffic() {
    for of in [1, 10] {
        let found = compared(&orders(of, true), None);
        let first = found.root_causes.first().unwrap_or_else(|| panic!("one of {of}: none"));
        assert_eq!(
            (&*first.service, first.confidence, first.onset_ns),
            ("cart", Confidence::Medium, None),
            "{found:?}"
        );
        let count = 120 / of;
        assert_eq!(first.reason, format!("`order` fails in {count} of {count} calls (100 %)"));
        assert!(first.evidence.iter().all(|evidence| evidence.baseline.is_none()), "{first:?}");
        assert_eq!(found.compared.unwrap().reference.traces, 120 - count as u64, "those that succeed");
        let healthy = compared(&orders(of, false), None);
        assert!(healthy.root_causes.is_empty() && healthy.compared.is_none(), "{healthy:?}");
    }
}

#[test]
fn the_cause_of_a_steady_share_of_failures_is_found() {
    let store = shop(|trace, span, row, _| {
        // The calling side sets no status.
        row.status_code = if trace % 3 == 0 && !["shop add", "cart SELECT"].contains(&span) { 2 } else { 0 };
        true
    });
    let found = compared(&store, None).root_causes;
    assert_eq!(found.len(), 1, "the others only pass the error on: {found:?}");
    assert_eq!((&*found[0].service, &*found[0].reason), ("cart", "`add` fails in 40 of 120 calls (33 %)"));
    assert_eq!(found[0].waiting, ["client", "shop"]);
}

#[test]
fn a_failure_that_requests_survive_comes_after_the_one_that_ends_them() {
    for after in [false, true] {
        let store = shop(|trace_id, span, row, builder| {
            row.status_code = if span == "cart SELECT" { 0 } else { 2 };
            if span == "shop buy" {
                // Another call fails too: before the one to the cart, or after it.
                let resource = builder.resource_of(&[("service.name", if after { "mail" } else { "ads" })]);
                let start = if after { row.end - 900_000 } else { row.start };
                let (id, parent, end) = (9, row.id, start + 500_000);
                builder.span(NewSpan { trace_id, id, parent, start, end, resource, ..*row });
            }
            true
        });
        let found = compared(&store, None).root_causes;
        let services: Vec<&str> = found.iter().map(|cause| &*cause.service).collect();
        assert_eq!(services, if after { ["mail", "cart"] } else { ["cart", "ads"] }, "{found:?}");
    }
}

#[test]
fn an_error_explains_why_its_callers_stop_early() {
    let orders = |fails: bool| {
        shop(move |trace_id, span, row, builder| {
            if span == "cart SELECT" && !fails {
                let (start, end) = (row.end, row.end + 500_000);
                let resource = builder.resource_of(&[("service.name", "mail")]);
                builder.span(NewSpan {
                    trace_id,
                    id: 9,
                    parent: row.parent,
                    start,
                    end,
                    resource,
                    ..NewSpan::default()
                });
            }
            row.status_code = if fails { 2 } else { 0 };
            true
        })
    };
    let (normal, now) = (orders(false), orders(true));
    let traffic = |store: &SpanStore| Traffic::new(store, &Family::new(store));
    let first = |found: Analysis| found.root_causes.first().map(|cause| cause.service.clone());
    assert_eq!(first(compared(&now, Some(&traffic(&normal)))).as_deref(), Some("postgresql"));
    assert_eq!(first(compared(&normal, Some(&traffic(&now)))), None, "it was mended");
}

#[test]
fn new_requests_that_fail_have_a_cause() {
    for of in [1, 10] {
        let found = compared(&orders(of, true), Some(&normal_shop()));
        assert_eq!(found.root_causes.first().map(|cause| &*cause.service), Some("cart"), "one of {of}: {found:?}");
    }
    // One in 24 may be missing from normal traffic by chance.
    let found = compared(&orders(24, true), Some(&normal_shop()));
    assert_eq!(found.root_causes, []);
    let healthy = compared(&orders(1, false), Some(&normal_shop()));
    assert_eq!((healthy.root_causes.len(), healthy.compared.unwrap().new), (0, 1.0));
}

#[test]
fn calls_with_a_new_name_may_fail_as_often_as_before() {
    let half = |name: &'static str| {
        shop(move |trace, span, row, builder| {
            row.name = builder.string(name);
            row.status_code = if trace % 2 == 0 && span != "cart SELECT" { 2 } else { 0 };
            true
        })
    };
    let before = half("buy");
    let found = compared(&half("POST /buy"), Some(&Traffic::new(&before, &Family::new(&before))));
    assert_eq!(found.root_causes, []);
}

/// Makes a span 200 ms longer, and all that wait for it.
fn slower(row: &mut NewSpan) {
    row.end += 200_000_000;
}

#[test]
fn a_slow_database_is_a_suspect_though_it_records_no_spans() {
    let slow = shop(|_, _, row, _| {
        slower(row);
        true
    });
    let found = compared(&slow, Some(&normal_shop())).root_causes;
    assert_eq!((&*found[0].service, found[0].fault.as_deref()), ("postgresql", Some("dependency")), "{found:?}");
    assert_eq!(found[0].waiting, ["client", "shop", "cart"]);
    let impact = found[0].impact.as_ref().unwrap();
    assert!((impact.explained, impact.traces) == (120, 120) && impact.share > 0.9, "{impact:?}");
}

#[test]
fn a_few_slow_or_failed_calls_have_a_cause() {
    // On both pods.
    let is_hit = |trace: u128| [3, 10].contains(&(trace % 12));
    let slow = shop(|trace, span, row, _| {
        if is_hit(trace) && span != "cart SELECT" {
            slower(row);
        }
        true
    });
    let found = compared(&slow, Some(&normal_shop())).root_causes;
    assert_eq!((found.len(), &*found[0].service), (1, "cart"), "{found:?}");
    assert!(found[0].reason.contains("99th percentile"), "{found:?}");
    assert_eq!(found[0].impact.as_ref().map(|impact| impact.explained), Some(20), "{found:?}");

    let failing = shop(|trace, span, row, _| {
        row.status_code = if is_hit(trace) && span != "cart SELECT" { 2 } else { 0 };
        true
    });
    let found = compared(&failing, Some(&normal_shop())).root_causes;
    assert_eq!((&*found[0].service, found[0].fault.as_deref()), ("cart", Some("error")), "{found:?}");
}

#[test]
fn a_slow_pod_is_told_from_its_service_and_the_onset_is_found() {
    // One pod is slow from the 61st trace on.
    let slow = |trace: u128| trace > 60 && trace % 2 == 1;
    let store = shop(|trace, span, row, _| {
        if slow(trace) && span != "cart SELECT" {
            slower(row);
        }
        true
    });
    let found = compared(&store, Some(&normal_shop())).root_causes;
    assert_eq!((&*found[0].service, found[0].instance.as_deref()), ("cart", Some("cart-b")), "{found:?}");
    assert_eq!(found[0].onset_ns.map(|onset| onset / 1_000_000_000), Some(61), "{found:?}");
}

#[test]
fn two_causes_at_once_are_both_possible() {
    // The shop's own work is slow in one half of the traces, and the database in the other.
    let store = shop(|trace, span, row, _| {
        if span != "shop add" && !span.starts_with("cart") || trace % 2 == 0 {
            slower(row);
        }
        true
    });
    let found = compared(&store, Some(&normal_shop())).root_causes;
    let mut first: Vec<&str> = found.iter().take(2).map(|cause| &*cause.service).collect();
    first.sort_unstable();
    assert_eq!(first, ["postgresql", "shop"], "{found:?}");
    assert!(found.iter().take(2).all(|cause| cause.confidence > Confidence::Low), "{found:?}");
}

/// Two services call two others; calls from `web` to `stock` take longer by a number of milliseconds.
fn pairs(more: u64) -> SpanStore {
    let mut builder = StoreBuilder::new();
    let [web, app, stock, price] =
        ["web", "app", "stock", "price"].map(|service| builder.resource_of(&[("service.name", service)]));
    let operation = builder.string("get");
    for trace_id in 1..=100 {
        let (mut id, begin) = (0, trace_id as u64 * 1_000_000_000);
        for (caller, callee) in [(web, stock), (web, price), (app, stock), (app, price)] {
            let start = begin + id * 10_000_000;
            let waits = if (caller, callee) == (web, stock) { more } else { 0 } + trace_id as u64 % 3;
            for (resource, kind, ms) in [(caller, 3, 5 + waits), (callee, 2, 3)] {
                let (parent, end) = (if kind == 3 { 0 } else { id }, start + ms * 1_000_000);
                id += 1;
                builder.span(NewSpan {
                    trace_id,
                    id,
                    parent,
                    name: operation,
                    kind,
                    start,
                    end,
                    resource,
                    ..NewSpan::default()
                });
            }
        }
    }
    builder.finish()
}

#[test]
fn a_slow_connection_is_told_from_the_services_at_its_ends() {
    let normal = pairs(0);
    let found = compared(&pairs(200), Some(&Traffic::new(&normal, &Family::new(&normal)))).root_causes;
    let mut ends = [Some(&*found[0].service), found[0].connection.as_deref()];
    ends.sort_unstable();
    assert_eq!(ends, [Some("stock"), Some("web")], "{found:?}");
    assert_eq!(found[0].fault.as_deref(), Some("network"));
}

#[test]
fn without_a_reference_the_change_is_found() {
    let slow = |from: u128, to: u128| {
        shop(move |trace, span, row, _| {
            if (from..to).contains(&trace) && span != "cart SELECT" {
                slower(row);
            }
            true
        })
    };
    // At the start, the only change is a speed-up.
    let analysis = compared(&slow(1, 46), None);
    assert_eq!((&analysis.root_causes[..], &*analysis.findings[0].span.service), (&[][..], "cart"));

    // At the end, and in the middle.
    for (from, to) in [(61, 121), (31, 91)] {
        let analysis = compared(&slow(from, to), None);
        assert_eq!(analysis.root_causes[0].service, "cart", "{from}..{to}: {analysis:?}");
        let compared = analysis.compared.unwrap();
        assert!(compared.searched);
        assert_eq!(compared.suspect.traces.abs_diff((to - from) as u64), 0, "{from}..{to}: {compared:?}");
    }
    assert_eq!(compared(&slow(0, 0), None), Analysis { steady: true, ..Analysis::default() });
}

/// A service sends messages to the nodes of a cluster, which respond: each sender, receiver, operation, and the wait in
/// milliseconds. `clock` is how many milliseconds the clocks of the nodes are ahead.
fn messages(clock: u64, sent: impl Fn(u64) -> Vec<(&'static str, &'static str, &'static str, u64)>) -> SpanStore {
    let mut builder = StoreBuilder::new();
    let (mut id, none) = (0, builder.string(""));
    for round in 1..=100 {
        let mut link = None;
        for (sender, receiver, operation, wait) in sent(round) {
            for (process, name, ms) in [(sender, "send", 0), (receiver, operation, wait + round % 3)] {
                let (service, ahead) = if process == "boss" { ("boss", 0) } else { ("worker", clock) };
                let resource = builder.resource_of(&[("service.name", service), ("service.instance.id", process)]);
                let (kind, name) = (if link.is_some() { 5 } else { 4 }, builder.string(name));
                if let Some(span_id) = link.take() {
                    let attributes = builder.rows(&[]);
                    builder.link(NewLink {
                        trace_id: u128::from(span_id),
                        span_id,
                        trace_state: none,
                        attributes,
                        dropped_attributes: 0,
                        flags: 0,
                    });
                } else {
                    link = Some(id + 1);
                }
                id += 1;
                let start = (round * 1000 + ahead + ms) * 1_000_000;
                let (trace_id, end) = (u128::from(id), start + 1_000_000);
                builder.span(NewSpan { trace_id, id, name, kind, start, end, resource, ..NewSpan::default() });
            }
        }
    }
    builder.finish()
}

/// The boss sends a task to each worker, which returns the result; one worker also asks another. The tasks of `a` wait for
/// some milliseconds.
fn tasks(wait: u64) -> Vec<(&'static str, &'static str, &'static str, u64)> {
    let result = |worker| (worker, "boss", "result", 1);
    let tasks = [("boss", "a", "task", wait), ("boss", "b", "task", 1), ("boss", "c", "task", 1)];
    let asked = [("b", "a", "ask", wait), ("a", "b", "ask", 1), ("b", "c", "ask", 1), ("c", "b", "ask", 1)];
    tasks.into_iter().chain(asked).chain(["a", "b", "c"].map(result)).collect()
}

#[test]
fn messages_that_wait_lead_to_the_receiver_whatever_the_clocks_say() {
    let normal = messages(0, |_| tasks(1));
    let normal = Traffic::new(&normal, &Family::new(&normal));
    let slow = messages(5000, |round| tasks(if round == 1 { 1 } else { 80 }));
    let found = compared(&slow, Some(&normal)).root_causes;
    assert_eq!((found[0].instance.as_deref(), found[0].fault.as_deref()), (Some("a"), Some("network")), "{found:?}");
    assert!(found[0].evidence[0].value < 100.0, "without the difference of the clocks: {found:?}");
    // Only the clocks changed.
    assert_eq!(compared(&messages(5000, |_| tasks(1)), Some(&normal)).root_causes, []);
}

#[test]
fn a_node_that_does_nothing_is_suspect_unless_it_has_another_role() {
    // The leader passes writes on to the followers, which acknowledge them.
    let writes = |leader: &'static str, followers: &'static [&'static str]| {
        messages(0, |_| {
            let appends = followers.iter().map(|follower| (leader, *follower, "append", 1));
            let acks = followers.iter().map(|follower| (*follower, leader, "ack", 1));
            [("boss", leader, "write", 1)].into_iter().chain(appends).chain(acks).collect()
        })
    };
    let normal = writes("a", &["b", "c"]);
    let normal = Traffic::new(&normal, &Family::new(&normal));
    let found = compared(&writes("a", &["b"]), Some(&normal)).root_causes;
    assert_eq!(
        (found[0].instance.as_deref(), found[0].fault.as_deref()),
        (Some("c"), Some("unavailable")),
        "{found:?}"
    );
    // Of these, 200 are sent by the servers, usually 25 % by `c`, and 100 received, usually 50 %.
    assert_eq!(found[0].reason, "it handles 0 of 300 calls (0 %), normally 33 %");
    assert_eq!(compared(&writes("b", &["a", "c"]), Some(&normal)).root_causes, []);
}

/// Each request stores a block on one of eight nodes. One node is down; only the error message has its address.
#[test]
fn a_dead_node_is_named_by_its_address_in_error_messages() {
    let mut builder = StoreBuilder::new();
    let (client, name) = (builder.resource_of(&[("service.name", "client")]), builder.string("store"));
    let status_message = builder.string("dial tcp 10.0.0.7:9000: connection refused");
    for trace in 1..=80 {
        let (node, start) = (mixed(trace) % 8, trace * 1_000_000_000);
        let span = NewSpan { trace_id: trace.into(), name, start, end: start + 1_000_000, ..NewSpan::default() };
        builder.span(NewSpan { id: 1, kind: 2, resource: client, ..span });
        let call = NewSpan { id: 2, parent: 1, kind: 3, resource: client, ..span };
        if node == 7 {
            builder.span(NewSpan { status_code: 2, status_message, ..call });
        } else {
            let resource = builder.resource_of(&[("service.name", "disk"), ("host.name", &format!("disk-{node}"))]);
            builder.span(call);
            builder.span(NewSpan { id: 3, parent: 2, kind: 2, resource, ..span });
        }
    }
    let found = compared(&builder.finish(), None).root_causes;
    assert_eq!((found.len(), &*found[0].service, found[0].instance.as_deref()), (1, "disk", Some("10.0.0.7")));
    assert!(found[0].reason.ends_with("with `dial tcp 10.0.0.7:9000: connection refused`"), "{found:?}");
}

/// A client sends each request to one of three nodes, which tells the next one. `serve` gives the milliseconds of the node's work
/// and what it sends, or no name if it fails; nothing if it does not respond.
fn cluster(serve: impl Fn(u64) -> Option<(u64, &'static str)>) -> SpanStore {
    let mut builder = StoreBuilder::new();
    let [address, name] = ["server.address", "write"].map(|text| builder.string(text));
    let client = builder.resource_of(&[("service.name", "client")]);
    let nodes = ["a", "b", "c"]
        .map(|node| (builder.resource_of(&[("service.name", "db"), ("host.name", node)]), builder.string(node)));
    for trace in 1..=150 {
        let (node, start) = (trace % 3, trace * 1_000_000_000);
        let (ms, sent) = serve(node).unzip();
        let span = NewSpan {
            trace_id: trace.into(),
            name,
            start,
            end: start + ms.unwrap_or(1) * 1_000_000,
            ..NewSpan::default()
        };
        let (resource, node_name) = nodes[node as usize];
        let attributes = builder.rows(&[(address, Any::Str(node_name))]);
        builder.span(NewSpan { id: 1, kind: 3, resource: client, attributes, ..span });
        if sent == Some("") {
            builder.span(NewSpan { id: 2, parent: 1, kind: 2, resource, status_code: 2, ..span });
        } else if let Some(sent) = sent.map(|sent| builder.string(sent)) {
            builder.span(NewSpan { id: 2, parent: 1, kind: 2, resource, ..span });
            builder.span(NewSpan { id: 3, parent: 2, kind: 4, name: sent, resource, end: start, ..span });
            let resource = nodes[(node as usize + 1) % 3].0;
            builder.span(NewSpan { id: 4, parent: 3, kind: 5, name: address, resource, end: start, ..span });
        }
    }
    builder.finish()
}

#[test]
fn a_leader_is_not_compared_with_its_followers() {
    let slow_node = |sent: &'static str| {
        let store = cluster(|node| Some(if node == 0 { (30, sent) } else { (2, "forward") }));
        compared(&store, None).root_causes.first().and_then(|cause| cause.instance.clone())
    };
    assert_eq!([slow_node("forward").as_deref(), slow_node("append").as_deref()], [Some("a"), None]);
}

#[test]
fn a_node_that_fails_before_it_forwards_is_no_leader() {
    let found = compared(&cluster(|node| Some((2, if node == 0 { "" } else { "forward" }))), None).root_causes;
    assert_eq!(found[0].instance.as_deref(), Some("a"), "{found:?}");
}

#[test]
fn calls_without_a_response_lead_to_the_node_that_they_name() {
    let normal = cluster(|_| Some((2, "forward")));
    let normal = Traffic::new(&normal, &Family::new(&normal));
    let found = compared(&cluster(|node| (node != 1).then_some((2, "forward"))), Some(&normal)).root_causes;
    assert_eq!(
        (found[0].instance.as_deref(), found[0].fault.as_deref()),
        (Some("b"), Some("early-return")),
        "{found:?}"
    );
}

#[test]
fn traces_get_the_names_of_their_reference() {
    let data = |first: u64, ms: u64, ids: u64, other_namespace: &str| {
        let span = |trace: u64| {
            let (start, namespace) =
                (1_700_000_000_000 + trace * 1000, if trace == first { other_namespace } else { "shop" });
            let resource = [("service.name", "api"), ("service.namespace", namespace)]
                .map(|(key, value)| serde_json::json!({"key": key, "value": {"stringValue": value}}));
            let span = serde_json::json!({
                "traceId": format!("{trace:032x}"), "spanId": "0000000000000001", "kind": 2, "name": format!("GET /u/{}", 100 + trace % ids),
                "startTimeUnixNano": start * 1_000_000, "endTimeUnixNano": (start + ms) * 1_000_000 + trace * 1000,
            });
            serde_json::json!({"resource": {"attributes": resource}, "scopeSpans": [{"spans": [span]}]})
        };
        let document = serde_json::json!({"resourceSpans": (first..first + 200).map(span).collect::<Vec<_>>()});
        pipeline::read_bytes("traces", document.to_string().as_bytes(), &Context::default())
    };
    // Only one side has enough ids for a template, or a second namespace.
    for [(before, old), (after, new)] in
        [[(5, "shop"), (10, "shop")], [(10, "shop"), (5, "shop")], [(1, "shop"), (1, "ops")], [(1, "ops"), (1, "shop")]]
    {
        let mut options = AnalyzeOptions::default();
        options.compare_with(&data(1, 10, before, old).spans, &[], |_| true);
        let report = pipeline::analyze(&data(1000, 200, after, new), &options, &Context::default()).unwrap();
        let cause = report.analysis.root_causes.first().map(|cause| &*cause.service);
        assert!(
            cause.is_some_and(|cause| cause.ends_with("api")),
            "{before} and {after} ids, {old} and {new}: {cause:?}"
        );
    }
}
