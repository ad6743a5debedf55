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
