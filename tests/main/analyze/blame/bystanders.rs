//! Services that only look guilty beside normal traffic, and sentences that the spans would contradict.

use super::*;

/// The report on requests that are hit from the middle on, beside a reference in which none is.
fn compared(write: impl Fn(&mut Request, bool)) -> Report {
    let normal = record(60, |request| write(request, false));
    analyzed(&record(120, |request| write(request, request.number >= 60)), Some(&normal))
}

fn query<'r>(request: &'r mut Request, parent: u64, text: &str, times: [u64; 2]) -> &'r mut Draft {
    let caller = request.spans[parent as usize - 1].resource[0].1.clone();
    request.span(parent, &caller, "SELECT", CLIENT, times).with("db.system.name", "mysql").with("db.query.text", text)
}

#[test]
fn a_pause_inside_an_attempt_belongs_to_the_callee_too() {
    for (has_token, has_sleep) in [(false, false), (true, false), (false, true)] {
        let report = compared(|request, is_hit| {
            let last = if is_hit { 700 + request.noise(200) } else { 2 };
            request.root(last + 25);
            for [at, end] in [[2, last]].into_iter().filter(|_| is_hit).chain([[last, last + 20]]) {
                let attempt = request.span(1, "web", "attempt", INTERNAL, [at, end]).id;
                if has_token {
                    request.call(attempt, "tokens", [at, at + 3]);
                }
                request.call(attempt, "tax", [at + 4, at + 20])[1].error = (at < last).then_some("unavailable");
                if has_sleep && at < last {
                    request.span(attempt, "web", "sleep", INTERNAL, [at + 20, end]);
                }
            }
        });
        assert_eq!(services(&report.analysis.root_causes), ["tax"], "{has_token}, {has_sleep}");
    }
}

#[test]
fn a_wait_that_times_out_passes_the_blame_to_the_call_beside_it() {
    let report = compared(|request, is_hit| {
        let answered = if is_hit { 5000 } else { 30 } + request.noise(9);
        let (waited, error) = (answered.min(1003), is_hit.then_some("TimeoutError"));
        request.root(waited + 1).error = error;
        request.call(1, "stock", [1, answered]);
        request.span(1, "web", "future.get", INTERNAL, [3, waited]).error = error;
    });
    assert_eq!(services(&report.analysis.root_causes)[0], "stock");
}

#[test]
fn an_open_circuit_breaker_ranks_below_the_service_that_fails() {
    let report = compared(|request, is_hit| {
        let is_open = is_hit && !request.number.is_multiple_of(4);
        request.root(if is_open { 2 } else { 25 }).error =
            is_hit.then_some(if is_open { "circuit is open" } else { "" });
        if !is_open {
            request.call(1, "tax", [2, 22]).into_iter().for_each(|span| span.error = is_hit.then_some("no disk"));
        }
    });
    assert_eq!(services(&report.analysis.root_causes), ["tax", "web"]);
}

#[test]
fn an_error_of_its_own_stays_with_the_caller() {
    let before_the_call = compared(|request, is_hit| {
        let is_early = is_hit && !request.number.is_multiple_of(4);
        request.root(if is_early { 2 } else { 25 }).error = is_early.then_some("no such key");
        if !is_early {
            request.call(1, "tax", [2, 22]).into_iter().for_each(|span| span.error = is_hit.then_some("no disk"));
        }
    });
    let beside_a_call = compared(|request, is_hit| {
        let (waited, error) = (if is_hit { 1003 } else { 5 }, is_hit.then_some("TimeoutError"));
        request.root(waited + 1).error = error;
        request.call(1, "audit", [1, 1500]);
        request.span(1, "web", "acquire lock", INTERNAL, [3, waited]).error = error;
    });
    let after_a_call = compared(|request, is_hit| {
        let ms = if is_hit { 200 } else { 10 } + request.noise(3);
        request.root(4 * (ms + 10));
        for (item, at) in (0..4).map(|item| (item, item * (ms + 10))) {
            let wrapper = request.span(1, "web", "item", INTERNAL, [at, at + ms + 10]).id;
            request.call(wrapper, "ads", [at, at + 9])[1].fails("unavailable");
            request.span(wrapper, "web", "render", INTERNAL, [at + 10, at + if item < 3 { ms + 10 } else { 20 }]);
        }
    });
    for report in [before_the_call, beside_a_call, after_a_call] {
        assert_eq!(services(&report.analysis.root_causes).first(), Some(&"web"), "{}", brief(&report));
    }
}

#[test]
fn the_heavy_statement_of_a_new_route_is_no_slowdown() {
    for (route, expected) in [("GET /export", None), ("GET /", Some("web"))] {
        let report = compared(|request, is_hit| {
            let is_new = is_hit && request.number.is_multiple_of(3);
            let ms = if is_new { 900 } else { 8 } + request.noise(4);
            request.root(ms + 2).name = if is_new { route } else { "GET /" };
            query(request, 1, if is_new { "SELECT * FROM sales" } else { "SELECT name FROM users" }, [1, ms]);
        });
        assert_eq!(services(&report.analysis.root_causes).first().copied(), expected);
    }
}

#[test]
fn beside_a_reference_a_slow_start_ranks_below_a_slowdown_that_lasts() {
    let (normal, now) = (shop(|_| [20, 20], |_| false), shop(|at| [if at < 40 { 1500 } else { 20 }, 80], |_| false));
    let found = analyzed(&now, Some(&normal)).analysis.root_causes;
    assert_eq!(services(&found), ["stock", "price"]);
    assert!(found[1].reason.ends_with("like a warm-up, and is over"), "{found:?}");
    // Every request is slow and passes through both.
    let impact = |cause: &RootCause| cause.impact.as_ref().map(|impact| (impact.explained, impact.traces));
    assert_eq!([impact(&found[0]), impact(&found[1])], [Some((200, 240)), Some((40, 240))]);
}

#[test]
fn a_service_whose_queries_are_still_fast_does_not_wait() {
    let report = compared(|request, is_hit| {
        let ms = if is_hit { 400 } else { 5 } + request.noise(3);
        request.root(ms + 20);
        for (service, [start, end]) in [("accounts", [1, 9]), ("orders", [10, ms + 16])] {
            let server = request.call(1, service, [start, end])[1].id;
            query(request, server, "SELECT name FROM users", [start + 2, end - 2]);
        }
    });
    assert_eq!(report.analysis.root_causes[0].waiting, ["web", "orders"]);
}

#[test]
fn the_rows_of_a_query_explain_the_time_of_its_caller() {
    let report = compared(|request, is_hit| {
        let rows = (100 + request.noise(80)) * if is_hit { 20 } else { 1 };
        request.root(6 + rows / 10);
        query(request, 1, "SELECT * FROM sales", [1, 5]).with("db.response.returned_rows", rows);
    });
    assert!(brief(&report).contains("has more work"), "{}", brief(&report));
}

#[test]
fn a_service_that_is_slow_and_fails_is_told_as_both() {
    let now = shop(|_| [20, 400], |at| at.is_multiple_of(4));
    let found = analyzed(&now, Some(&shop(|_| [20, 20], |_| false))).analysis.root_causes;
    assert!(["its own time", "fails in 60 of 240"].iter().all(|part| found[0].reason.contains(part)), "{found:?}");
}

#[test]
fn of_a_canary_the_version_is_told_and_not_the_name() {
    let report = compared(|request, is_hit| {
        let is_canary = is_hit && request.number.is_multiple_of(4);
        let error = is_canary.then_some("no currency");
        request.root(25).error = error;
        let [client, server] = request.call(1, "orders", [2, 22]);
        (client.error, server.error) = (error, error);
        let own = if is_canary { ["canary", "2.0"] } else { ["stable", "1.9"] };
        server.resource.extend(["service.instance.id", "service.version"].into_iter().zip(own.map(str::to_owned)));
    });
    assert!(brief(&report).contains("service.version=2.0"), "{}", brief(&report));
}
