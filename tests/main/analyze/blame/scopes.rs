//! At which rung calls are compared, where a cause is, and which errors are none. Each rule is tried beside a twin that it must not fit.

use super::{CLIENT, SERVER, analyzed, causes, record, services};
use causet_report::statistics::mixed;

/// Letters only, so that nothing takes it for a value.
fn word(number: u64) -> String {
    mixed(number).to_string().bytes().map(|digit| char::from(digit - b'0' + b'g')).collect()
}

#[test]
fn statements_are_compared_at_the_finest_rung_that_repeats() {
    let texts = [
        ("SELECT a FROM items", "`SELECT a FROM items`"),
        ("SELECT # FROM items", "`SELECT items …`"),
        ("SELECT a FROM #", "`query …`"),
    ];
    for (text, name) in texts {
        // Eight texts are too few to be pooled for their own sake.
        let [normal, slow, few] = [(60, 5), (60, 200), (8, 200)].map(|(requests, ms)| {
            record(requests, |request| {
                let (end, text) = (ms + request.noise(3), text.replace('#', &word(request.number + 1000 * ms)));
                request.root(end + 2);
                request
                    .span(1, "web", "query", CLIENT, [1, end])
                    .with("db.system", "mysql")
                    .with("db.query.text", text);
            })
        });
        for data in [slow, few] {
            let first = analyzed(&data, Some(&normal)).analysis.root_causes.remove(0);
            assert!(first.service == "mysql" && first.reason.starts_with(name), "{first:?}");
        }
    }
}

#[test]
fn the_column_that_separates_the_slow_pods_is_named() {
    for (column, named) in
        [("service.version", "version v1"), ("k8s.node.name", "host v1"), ("cloud.availability_zone", "zone v1")]
    {
        let data = record(400, |request| {
            let pod = request.noise(12);
            let values = [
                ("service.instance.id", pod + 10),
                ("service.version", pod % 4),
                ("k8s.node.name", pod / 2),
                ("cloud.availability_zone", pod / 4),
            ];
            let end =
                20 + request.noise(5) + if request.number >= 200 && values.contains(&(column, 1)) { 300 } else { 0 };
            request.root(end + 2);
            request.call(1, "cart", [1, end])[1].resource.extend(values.map(|(key, value)| (key, format!("v{value}"))));
        });
        let first = causes(&data).remove(0);
        assert!(first.service == "cart" && first.reason.contains(named), "{first:?}");
    }
}

#[test]
fn a_unique_violation_is_a_cause_only_if_it_is_not_caught() {
    let duplicate = "duplicate key value violates unique constraint";
    for (message, is_caught, is_cause) in
        [(duplicate, true, false), (duplicate, false, true), ("disk full", true, true)]
    {
        let data = record(120, |request| {
            let error = (request.number >= 60 && request.noise(4) > 0).then_some(message);
            request.root(20).error = error.filter(|_| !is_caught);
            let insert = request.span(1, "web", "INSERT", CLIENT, [1, 9]).with("db.system", "postgresql");
            insert.with("db.query.text", "INSERT INTO likes VALUES ($1)").error = error;
        });
        assert_eq!(!causes(&data).is_empty(), is_cause, "{message}, caught: {is_caught}");
    }
}

#[test]
fn rejections_are_a_cause_if_their_client_was_served_before() {
    for (first_request, expected) in [(0, &["cart"][..]), (100, &[])] {
        let data = record(200, |request| {
            let is_app = request.number >= first_request && request.noise(2) == 0;
            let code = if is_app && request.number >= 100 { 400 } else { 200 };
            request
                .root(20)
                .with("http.response.status_code", code)
                .with("user_agent.original", if is_app { "app" } else { "browser" });
            let [client, server] = request.call(1, "cart", [1, 19]);
            server.with("http.response.status_code", code);
            client.with("http.response.status_code", code).error = (code == 400).then_some("");
        });
        let found = causes(&data);
        assert_eq!(services(&found), expected);
        assert!(found.iter().all(|cause| cause.reason.contains("one user agent")), "{found:?}");
    }
}

#[test]
fn errors_in_front_of_a_healthy_server_belong_to_the_host_that_was_called() {
    for (served, expected) in [(200, "mesh.internal"), (500, "cart")] {
        let data = record(120, |request| {
            let error = (request.number >= 60).then_some("");
            request.root(20).error = error;
            let client = request.span(1, "web", "GET", CLIENT, [1, 19]).with("server.address", "mesh.internal");
            client.with("http.response.status_code", error.map_or(200, |_| 500)).error = error;
            request
                .span(2, "cart", "list", SERVER, [2, 18])
                .with("http.response.status_code", error.map_or(200, |_| served));
        });
        assert_eq!(causes(&data)[0].service, expected);
    }
}

#[test]
fn time_in_front_of_a_healthy_server_belongs_to_the_host_that_was_called() {
    for (address, work_ms, expected) in
        [("mesh.internal", 0, "mesh.internal"), ("mesh.internal", 40, "cart"), ("Cart.prod", 0, "cart")]
    {
        let data = record(120, |request| {
            let (wait, work) = if request.number >= 60 { (300, work_ms) } else { (0, 0) };
            let end = 18 + wait + work + request.noise(3);
            request.root(end + 2);
            request.span(1, "web", "GET", CLIENT, [1, end + 1]).with("server.address", address);
            request.span(2, "cart", "list", SERVER, [2 + wait, end]);
        });
        assert_eq!(causes(&data)[0].service, expected, "{address}, {work_ms} ms");
    }
}

#[test]
fn a_call_without_its_statement_is_no_wait_for_a_pool() {
    for (name, expected) in [
        ("pg-pool.connect", "web"),
        ("load_connections", "postgresql"),
        ("get connection", "web"),
        ("SELECT checkout", "postgresql"),
    ] {
        let data = record(120, |request| {
            let end = 5 + request.noise(3) + if request.number >= 60 { 300 } else { 0 };
            request.root(end + 10);
            request.span(1, "web", name, CLIENT, [1, end]).with("db.system", "postgresql");
            request
                .span(1, "web", "SELECT", CLIENT, [end + 1, end + 8])
                .with("db.system", "postgresql")
                .with("db.query.text", "SELECT * FROM carts");
        });
        assert_eq!(causes(&data)[0].service, expected, "{name}");
    }
}

#[test]
fn new_rejections_beside_a_reference_are_a_cause() {
    for agent in ["app", "browser"] {
        let [normal, now] = [200, 400].map(|code| {
            record(100, |request| {
                let (agent, code) = if request.noise(5) < 2 { (agent, code) } else { ("browser", 200) };
                request.root(20).with("http.response.status_code", code).with("user_agent.original", agent);
                let [client, _] = request.call(1, "cart", [1, 19]);
                client.with("http.response.status_code", code).error = (code == 400).then_some("");
            })
        });
        assert_eq!(services(&analyzed(&now, Some(&normal)).analysis.root_causes), ["cart"], "{agent}");
    }
}

#[test]
fn the_warm_up_of_a_new_instance_hides_no_errors() {
    let [normal, warming, failing] = [(0, 0), (900, 0), (900, 15)].map(|(cold_ms, percent)| {
        record(240, |request| {
            let end = 20 + request.noise(3) + if (100..135).contains(&request.number) { cold_ms } else { 0 };
            let instance = if request.number < 100 { "old" } else { "new" };
            let error = (request.noise(100) < percent).then_some("broken");
            request.root(end + 2).error = error;
            let [_, server] = request.call(1, "cart", [1, end]);
            server.error = error;
            server.resource.push(("service.instance.id", instance.to_owned()));
        })
    });
    assert_eq!(analyzed(&warming, Some(&normal)).analysis.root_causes, []);
    let found = analyzed(&failing, Some(&normal)).analysis.root_causes;
    assert!(found.first().is_some_and(|cause| cause.reason.contains("`broken`")), "{found:?}");
}

#[test]
fn a_headline_has_no_word_of_a_command_that_may_be_a_value() {
    let data = record(120, |request| {
        let end = request.noise(3) + if request.number >= 60 { 200 } else { 5 };
        request.root(end + 2);
        request
            .span(1, "web", "put", CLIENT, [1, end])
            .with("db.system", "etcd")
            .with("db.statement", "PUT session alice");
    });
    assert!(causes(&data)[0].reason.starts_with("`PUT ? ?` calls"));
}

#[test]
fn a_peer_without_spans_is_compared_with_the_address_that_it_has_replaced() {
    let recording = |address: &'static str, ms: u64| {
        record(80, |request| {
            let end = ms + request.noise(5);
            request.root(end + 1);
            request.span(1, "web", "GET", CLIENT, [1, end]).with("server.address", address);
        })
    };
    for (ms, suspects) in [(10, &[][..]), (200, &["10.0.0.2"])] {
        let report = analyzed(&recording("10.0.0.2", ms), Some(&recording("10.0.0.1", 10)));
        assert_eq!(services(&report.analysis.root_causes).first(), suspects.first());
    }
}
