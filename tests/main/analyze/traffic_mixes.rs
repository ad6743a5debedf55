//! Changes in what is asked for, where it is sent and what is recorded of it are no faults, and hide none.

use causet_pipeline::{AnalyzeOptions, Context, Data, analyze, diff};
use causet_report::outcome::{Report, Severity};
use causet_report::statistics::mixed;
use causet_traces::store::{Any, NewSpan, StoreBuilder};

/// Shares are in per cent, times in milliseconds.
#[derive(Clone, Copy)]
struct Shop {
    reports: u64,
    misses: u64,
    failures: u64,
    sales: (&'static str, u64),
    /// Whether one replica serves all reports, and nothing else.
    is_routed: bool,
    /// Whether the sampler keeps all failures, and a quarter of the rest.
    keeps_failures: bool,
    /// Of connections for twelve lookups; 0 if there are no lookups.
    pool: u64,
}

const SALES: &str = "SELECT sum(x) FROM sales";
const USUAL: Shop =
    Shop { reports: 20, misses: 10, failures: 0, sales: (SALES, 60), is_routed: false, keeps_failures: false, pool: 0 };

fn record(shop: Shop, seed: u64) -> Data {
    let (mut to, mut data) = (StoreBuilder::new(), Data::default());
    for trace in 1..=400 {
        let draw = |what: u64, bound: u64| mixed(mixed(seed << 32 | trace) ^ what) % bound;
        let (is_report, fails) = (draw(1, 100) < shop.reports, draw(2, 100) < shop.failures);
        if shop.keeps_failures && !fails && draw(3, 4) > 0 {
            continue;
        }
        let replica = if shop.is_routed && is_report { 3 } else { draw(4, if shop.is_routed { 3 } else { 4 }) };
        let resource = to.resource_of(&[("service.name", "catalog"), ("service.instance.id", &format!("c{replica}"))]);
        let start = 1_700_000_000_000_000_000 + (seed * 1000 + trace) * 1_000_000_000;
        let trace_state = to.string(if shop.keeps_failures && !fails { "ot=th:c" } else { "" });
        let span = NewSpan { trace_id: mixed(start).into(), resource, start, trace_state, ..NewSpan::default() };
        let mut id = 2;
        let mut query = |name: &str, text: &str, start: u64, ms: u64| {
            id += 1;
            let rows = [("db.system", "postgresql"), ("db.statement", text)];
            let rows = rows.map(|(key, value)| (to.string(key), Any::Str(to.string(value))));
            let (name, attributes, end) = (to.string(name), to.rows(&rows), start + ms * (800 + draw(id, 400)) * 1000);
            to.span(NewSpan { id, parent: 2, kind: 3, name, attributes, start, end, ..span });
            end
        };
        let mut end = query("SELECT", &format!("SELECT * FROM tags WHERE id = {trace}"), start, 2);
        if draw(0, 100) < shop.misses {
            end = query("SELECT", "SELECT * FROM items", end, 80);
        }
        if is_report {
            end = query("SELECT", shop.sales.0, end, shop.sales.1);
        }
        let mut free = vec![end; shop.pool as usize];
        for _ in 0..12 * shop.pool.min(1) {
            free.sort_unstable();
            free[0] = query("lookup", "CALL stock()", free[0], 40);
            end = end.max(free[0]);
        }
        let (name, status_code, end) = (to.string("GET /items"), 2 * i32::from(fails), end + 3_000_000);
        to.span(NewSpan { id: 2, parent: 1, kind: 2, name, status_code, end, ..span });
        let name = to.string(if is_report { "GET /report" } else { "GET /item" });
        let resource = to.resource_of(&[("service.name", "gateway")]);
        to.span(NewSpan { id: 1, kind: 2, name, status_code, end, resource, ..span });
    }
    data.spans = to.finish();
    data
}

fn analyzed(normal: Option<Shop>, now: Shop) -> Report {
    let mut options = AnalyzeOptions { search: true, ..AnalyzeOptions::default() };
    normal.into_iter().for_each(|normal| options.compare_with(&record(normal, 1).spans, &[], |_| true));
    analyze(&record(now, 2), &options, &Context::default()).unwrap()
}

fn cause(normal: Option<Shop>, now: Shop) -> String {
    let causes = analyzed(normal, now).analysis.root_causes;
    causes.first().map(|cause| format!("{}: {}", cause.service, cause.reason)).unwrap_or_default()
}

fn worse_calls(base: Shop, head: Shop) -> usize {
    let report = diff(&record(base, 1), &record(head, 2), None, &Context::default());
    report.diff.unwrap().calls.iter().filter(|call| call.severity.is_some()).count()
}

#[test]
fn tail_sampling_neither_invents_an_incident_nor_hides_one() {
    let failing = |failures, keeps_failures| Shop { failures, keeps_failures, ..USUAL };
    assert_eq!(cause(Some(failing(15, false)), failing(15, true)), "");
    assert_eq!(worse_calls(failing(15, false), failing(15, true)), 0);
    // In both, 41 % of the recorded requests fail.
    assert!(cause(Some(failing(15, true)), failing(41, false)).starts_with("catalog: `GET /items` fails"));
    assert!(worse_calls(failing(15, true), failing(41, false)) > 0);
}

#[test]
fn another_mix_of_routes_is_no_change() {
    let reports = Shop { reports: 80, ..USUAL };
    assert_eq!((cause(Some(USUAL), reports), worse_calls(USUAL, reports)), (String::new(), 0));
    assert!(worse_calls(USUAL, Shop { sales: (SALES, 200), ..reports }) > 0);
    let fewer_but_slower = diff(
        &record(reports, 1),
        &record(Shop { sales: (SALES, 120), reports: 30, ..USUAL }, 2),
        None,
        &Context::default(),
    );
    assert!(
        fewer_but_slower
            .diff
            .unwrap()
            .calls
            .iter()
            .any(|call| call.example.operation == format!("SELECT [{SALES}]") && call.severity.is_some())
    );
}

#[test]
fn a_replica_with_heavier_requests_is_not_slow() {
    assert_eq!(cause(None, Shop { is_routed: true, misses: 0, ..USUAL }), "");
}

#[test]
fn cache_misses_are_not_the_fault_of_the_database() {
    let found = cause(Some(USUAL), Shop { misses: 95, ..USUAL });
    assert!(found.starts_with("catalog: `GET /items` calls `SELECT * FROM items` "), "{found}");
}

#[test]
fn a_slow_statement_has_its_own_numbers_also_under_a_new_text() {
    let report = analyzed(Some(USUAL), Shop { sales: (SALES, 400), ..USUAL });
    let (found, finding) = (&report.analysis.root_causes[0], &report.analysis.findings[0]);
    assert!(found.service == "postgresql" && found.reason.starts_with(&format!("`{SALES}` calls")), "{found:?}");
    let median = &found.evidence[0];
    assert!((50.0..70.0).contains(&median.baseline.unwrap()) && (350.0..450.0).contains(&median.value), "{median:?}");
    assert_eq!((&*finding.rule, finding.severity), ("root-cause", Severity::High));
    let rewritten = |ms| cause(Some(USUAL), Shop { sales: ("SELECT x FROM sales", ms), ..USUAL });
    assert!(rewritten(400).starts_with("catalog: `GET /items` calls `SELECT x FROM sales`"), "{}", rewritten(400));
    assert_eq!(rewritten(60), "");
    assert_eq!(worse_calls(USUAL, Shop { sales: ("SELECT x FROM sales", 60), ..USUAL }), 0);
    let findings = analyzed(Some(USUAL), Shop { sales: ("SELECT x FROM sales", 400), ..USUAL }).analysis.findings;
    assert!(findings.iter().any(|of| of.rule == "high-latency" && of.span.operation == "SELECT"), "{findings:?}");
}

#[test]
fn a_change_has_the_name_of_its_spans_and_an_example_that_names_the_statement() {
    let slower = record(Shop { sales: (SALES, 400), ..USUAL }, 2);
    let calls = diff(&record(USUAL, 1), &slower, None, &Context::default()).diff.unwrap().calls;
    let change = calls.iter().find(|call| call.operation == "SELECT").unwrap();
    assert!(change.severity.is_some());
    assert_eq!(change.example.operation, format!("SELECT [{SALES}]"));
}

#[test]
fn a_smaller_pool_is_named_with_its_size() {
    let report = analyzed(Some(Shop { pool: 12, ..USUAL }), Shop { pool: 2, ..USUAL });
    let reason = &report.analysis.root_causes[0].reason;
    assert!(reason.contains("runs at most 2 calls at a time, as through a pool, and normally 12"), "{reason}");
    assert!(report.analysis.findings.iter().any(|finding| finding.rule == "concurrency-limit"));
}

#[test]
fn a_cause_fails_a_diff_whose_base_is_too_small_to_show_it_in_any_call() {
    let context = Context::default();
    let read = |path: &str| causet_pipeline::read(&causet_pipeline::Inputs::new([path]), &context);
    let (base, head) = (read("testdata/normal/rides.jsonl.zst"), read("testdata/rides/locked-table.jsonl.zst"));
    assert_eq!(
        diff(&base, &head, Some(Severity::Medium), &context).answer().map(|answer| answer.id()),
        Some("violated")
    );
}
