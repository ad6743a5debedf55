//! Changes that show at a callee, and may be the doing of either end of the call.

use super::*;

#[test]
fn invalid_requests_are_blamed_on_their_author_and_not_on_a_proxy() {
    for (key, invalid) in [("http.response.status_code", 400), ("rpc.grpc.status_code", 3)] {
        for way in [&["stock"][..], &["proxy", "stock"]] {
            let [normal, wrong] = [None, Some("")].map(|error| {
                record(40, |request| {
                    request.root(30).error = error;
                    for (hop, callee) in (0..).zip(way) {
                        let [client, server] = request.call(1 + 2 * hop, callee, [1 + 2 * hop, 29 - 2 * hop]);
                        if error.is_some() {
                            client.with(key, invalid).fails("");
                            server.with(key, invalid);
                        }
                    }
                })
            });
            assert_eq!(likely(&wrong, &normal), ["web"], "{key} {way:?}");
        }
    }
}

#[test]
fn a_server_may_end_its_span_when_the_caller_hangs_up() {
    let recorded = |timeout: u64, slow_ms: u64| {
        record(60, |request| {
            let work = request.noise(3) + if request.number.is_multiple_of(2) { slow_ms } else { 40 };
            let (end, error) = (work.min(timeout) + 2, (work > timeout).then_some("read timed out"));
            request.root(end + 1).error = error;
            request.call(1, "stock", [0, end])[0].error = error;
            request.span(3, "stock", "router", INTERNAL, [1, 1 + work]);
        })
    };
    let normal = recorded(1000, 40);
    assert_eq!(likely(&recorded(15, 40), &normal), ["web"]);

    let hanging = analyzed(&recorded(1000, 2500), Some(&normal)).analysis.root_causes;
    assert!(hanging[0].service == "stock" && !hanging[0].reason.contains("100 %"), "{hanging:?}");
}

#[test]
fn attempts_that_hang_again_and_again_are_no_impatience() {
    let [normal, hanging] = [0, 4].map(|timeouts| {
        record(60, |request| {
            let last = if request.number.is_multiple_of(6) { timeouts } else { 0 };
            request.root(1100 * last + 45);
            for attempt in 0..=last {
                let (start, hangs) = (1100 * attempt, attempt < last);
                let [client, server] = request.call(1, "stock", [start, start + if hangs { 1000 } else { 40 }]);
                client.error = hangs.then_some("read timed out");
                let visit = server.with("http.response.status_code", if hangs { 404 } else { 200 }).id;
                request.span(visit, "stock", "SELECT", CLIENT, [start + 2, start + 3]).with("db.system", "postgresql");
            }
        })
    });
    let first = &analyzed(&hanging, Some(&normal)).analysis.root_causes[0];
    assert!(first.service == "stock" && !first.reason.contains("HTTP 404"), "{first:?}");
}

#[test]
fn the_attributes_of_an_error_are_no_new_load() {
    let data = record(120, |request| {
        let error = (request.number >= 60 && !request.number.is_multiple_of(4)).then_some("read timed out");
        let end = if error.is_some() { 20 } else { 40 };
        let root = request.root(end + 1);
        if error.is_some() {
            root.fails("").with("lib.reason", "Expired");
        }
        request.call(1, "stock", [0, end])[0].error = error;
    });
    let first = &causes(&data)[0];
    assert!(first.service == "web" && !first.reason.contains("new load"), "{first:?}");
}

#[test]
fn a_callee_whose_own_spans_are_slower_is_not_excused_by_more_calls() {
    let [normal, now] = [(10, 40), (1, 200)].map(|(each, ms)| {
        record(100, |request| {
            let (calls, end) = (request.number.is_multiple_of(each), ms + request.noise(5));
            request.root(if calls { end + 3 } else { 3 });
            if calls {
                request.call(1, "stock", [1, end]);
            }
        })
    });
    assert_eq!(likely(&now, &normal)[0], "stock");
}

#[test]
fn of_more_calls_and_slower_ones_the_greater_change_comes_first() {
    let recorded = |each: u64, ms: u64| {
        record(100, |request| {
            let (misses, end) = (request.number.is_multiple_of(each), ms + request.noise(5));
            request.root(if misses { end + 3 } else { 3 });
            if misses {
                request.span(1, "web", "SELECT", CLIENT, [1, end]).with("db.system", "postgresql");
            }
        })
    };
    let normal = recorded(10, 40);
    assert_eq!(likely(&recorded(1, 120), &normal)[0], "web");
    assert_eq!(likely(&recorded(5, 400), &normal)[0], "postgresql");
}

#[test]
fn waits_for_a_pool_that_succeed_are_counted_too() {
    let data = record(60, |request| {
        let error = request.number.is_multiple_of(3).then_some("timeout exceeded");
        request.root(20).error = error;
        request.span(1, "web", "pg-pool.connect", CLIENT, [1, 2]).with("db.system", "postgresql").error = error;
        if error.is_none() {
            request
                .span(1, "web", "SELECT", CLIENT, [3, 9])
                .with("db.system", "postgresql")
                .with("db.statement", "SELECT 1");
        }
    });
    let reason = &causes(&data)[0].reason;
    assert!(reason.contains("20 of 60"), "{reason}");
}
