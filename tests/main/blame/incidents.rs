//! One incident is one finding, however much healthy traffic surrounds it.

use super::{CLIENT, INTERNAL, Request, SERVER, analyzed, brief, record, services};
use causet::outcome::{Finding, Report};
use causet::report::{Look, by_id};
use std::ops::Range;

const ROUTES: [&str; 12] = ["/a", "/b", "/c", "/d", "/e", "/f", "/g", "/h", "/i", "/j", "/k", "/l"];

/// During the incident, `stock` is twelve times slower, and fails in three of ten calls.
fn shop(requests: u64, incident: Range<u64>) -> Report {
    let write = |request: &mut Request| {
        let is_hit = incident.contains(&request.number);
        let (ms, fails) = ((20 + request.noise(7)) * if is_hit { 12 } else { 1 }, is_hit && request.noise(10) < 3);
        request.span(0, "web", ROUTES[request.noise(12) as usize], SERVER, [0, ms + 20]).error = fails.then_some("");
        request.call(1, "users", [1, 10]);
        for span in request.call(1, "stock", [11, ms + 13]) {
            span.error = fails.then_some("no connection to the warehouse");
        }
    };
    analyzed(&record(requests, write), None)
}

#[test]
fn a_short_incident_is_found_in_any_amount_of_traffic() {
    for requests in [200, 2_000, 8_000] {
        let report = shop(requests, requests / 2..requests / 2 + 60);
        assert_eq!(services(&report.analysis.root_causes).first(), Some(&"stock"), "{requests}");
    }
}

#[test]
fn findings_that_the_cause_explains_stand_below_it() {
    let report = shop(1200, 600..900);
    let (findings, text) = (&report.analysis.findings, brief(&report));
    assert!(findings.len() > ROUTES.len(), "{findings:?}");
    let mut rows = text.lines().filter(|line| line.contains(" F-"));
    assert!(rows.next().is_some_and(|row| row.contains(Finding::CAUSE)), "{text}");
    assert!(rows.all(|row| row.contains('↳')) && text.lines().count() <= 24, "{text}");
    let page = by_id("html").unwrap().render(&report, &Look::default());
    assert!(page.contains(">stock is the possible cause</h1>"));
}

#[test]
fn the_wait_for_a_pool_is_not_the_time_of_the_database() {
    let data = record(200, |request| {
        let wait = 2 + request.noise(2) + if request.number >= 100 { 300 } else { 0 };
        request.root(wait + 20);
        let inner = request.span(1, "web", "handler", INTERNAL, [1, wait + 19]).id;
        request.span(inner, "web", "pg-pool.connect", CLIENT, [1, wait]).with("db.system", "postgresql");
        let query = request.span(inner, "web", "SELECT", CLIENT, [wait + 1, wait + 15]);
        query.with("db.system", "postgresql").with("db.statement", "SELECT * FROM books");
    });
    assert_eq!(services(&analyzed(&data, None).analysis.root_causes), ["web"]);
}

#[test]
fn calls_queue_in_front_of_a_service_whose_cache_hangs() {
    let data = record(200, |request| {
        let (is_hit, noise) = (request.number >= 100, request.noise(3));
        let [queue, get] = if is_hit { [900 + noise, 250] } else { [2 + noise, 2] };
        request.root(queue + get + 12);
        let [_, server] = request.call(1, "stock", [1, queue + get + 11]);
        server.times[0] = queue;
        let parent = server.id;
        let call =
            request.span(parent, "stock", "get", CLIENT, [queue + 1, queue + 1 + get]).with("db.system", "memcached");
        call.error = is_hit.then_some("timed out");
    });
    assert_eq!(services(&analyzed(&data, None).analysis.root_causes).first(), Some(&"memcached"));
}

#[test]
fn a_database_on_another_port_than_in_the_reference_is_the_same_database() {
    let recorded = |port: u16, is_read_only: bool| {
        record(100, |request| {
            let fails = is_read_only && request.number >= 50;
            request.root(20).error = fails.then_some("");
            let insert = request.span(1, "web", "INSERT", CLIENT, [1, 10]).with("db.system", "postgresql");
            insert.with("db.statement", "INSERT INTO books").with("server.address", "db").with("server.port", port);
            insert.error = fails.then_some("read-only transaction");
        })
    };
    let first =
        |port| analyzed(&recorded(port, true), Some(&recorded(5432, false))).analysis.root_causes.remove(0).service;
    assert_eq!(first(6543), first(5432));
    assert_ne!(first(6543), "web");
}
