//! A small site with faults that are more than one slow or failing service, and changes that are no faults.

use causet_pipeline::{AnalyzeOptions, Context, Data, analyze, diff};
use causet_report::outcome::{Report, RootCause};
use causet_report::statistics::mixed;
use causet_traces::store::{Any, NewSpan, StoreBuilder};
use std::ops::Range;

/// The services with their calls. `db` records no spans.
const SITE: [(&str, &[&str]); 6] = [
    ("web", &["search", "order"]),
    ("search", &["user", "db"]),
    ("order", &["user", "pay"]),
    ("user", &[]),
    ("pay", &["db"]),
    ("db", &[]),
];
const MS: u64 = 1_000_000;

/// One call, before it is made; a fault changes it. Times are in milliseconds.
struct Planned {
    trace: u64,
    service: &'static str,
    operation: u64,
    host: u64,
    work: u64,
    calls: Vec<&'static str>,
    fails: bool,
    timeout: u64,
    clock: u64,
    network: u64,
    has_client_spans: bool,
    is_asgi: bool,
}

type Change = fn(&mut Planned);

/// Records a call of a service, and returns when the caller gets the response.
fn serve(to: &mut StoreBuilder, service: &'static str, caller: NewSpan, change: Change) -> (u64, bool) {
    let (trace, id) = (caller.trace_id as u64, mixed(caller.id ^ caller.start));
    let calls = SITE.iter().find(|(name, _)| *name == service).unwrap().1.to_vec();
    let (host, work) = (id % 4, 4 + id % 3);
    let mut plan = Planned {
        trace,
        service,
        operation: 0,
        host,
        work,
        calls,
        fails: false,
        timeout: 60_000,
        clock: 0,
        network: 1,
        has_client_spans: true,
        is_asgi: false,
    };
    change(&mut plan);
    let resource = to.resource_of(&[("service.name", service), ("host.name", &format!("node-{}", plan.host))]);
    let span = NewSpan { trace_id: caller.trace_id, resource, ..NewSpan::default() };
    let shown =
        |span: NewSpan| NewSpan { start: span.start + plan.clock * MS, end: span.end + plan.clock * MS, ..span };
    let mut now = caller.start + plan.work * MS;
    for &callee in &plan.calls {
        let url = [(to.string("url.full"), Any::Str(to.string(&format!("http://{callee}/{trace}"))))];
        let (name, attributes) = (to.string("GET"), to.rows(&url));
        let call = NewSpan { id: mixed(id ^ now), parent: id, kind: 3, name, attributes, start: now, ..span };
        let (end, failed) =
            serve(to, callee, if plan.has_client_spans { call } else { NewSpan { id, ..call } }, change);
        if plan.has_client_spans {
            to.span(shown(NewSpan { end, status_code: 2 * i32::from(failed), ..call }));
        }
        (now, plan.fails) = (end, plan.fails || failed);
    }
    if service != "db" {
        let (name, status_code) = (to.string(&format!("/{}", plan.operation)), 2 * i32::from(plan.fails));
        if plan.is_asgi {
            let event = [(to.string("asgi.event.type"), Any::Str(to.string("http.response.start")))];
            let sent = NewSpan { name: to.string("http send"), attributes: to.rows(&event), status_code, ..span };
            to.span(NewSpan { id: mixed(id), parent: id, kind: 1, start: now, end: now, ..sent });
        }
        to.span(shown(NewSpan {
            id,
            parent: caller.id,
            kind: 2,
            name,
            status_code,
            start: caller.start,
            end: now,
            ..span
        }));
    }
    let deadline = caller.start + plan.timeout * MS;
    ((now + plan.network * MS).min(deadline), plan.fails || now > deadline)
}

/// Periods of requests, each with the milliseconds between them.
fn site(periods: &[(Range<u64>, u64, Change)]) -> Data {
    let (mut builder, mut start, mut data) = (StoreBuilder::new(), 1_700_000_000_000 * MS, Data::default());
    for (traces, pause, change) in periods {
        for trace in traces.clone() {
            start += pause * MS + trace;
            serve(&mut builder, "web", NewSpan { trace_id: trace.into(), start, ..NewSpan::default() }, *change);
        }
    }
    data.spans = builder.finish();
    data
}

fn analyzed(data: &Data, normal: Option<&Data>) -> Report {
    let mut options = AnalyzeOptions { search: true, ..AnalyzeOptions::default() };
    normal.iter().for_each(|normal| options.compare_with(&normal.spans, &[], |_| true));
    analyze(data, &options, &Context::default()).unwrap()
}

fn compared(normal: Change, pause: u64, now: Change) -> Report {
    analyzed(&site(&[(1001..1501, pause, now)]), Some(&site(&[(1..501, 1000, normal)])))
}

/// `pay: cpu`, or nothing.
fn cause(report: &Report) -> String {
    let named = |of: &RootCause| format!("{}: {}", of.host.as_ref().unwrap_or(&of.service), of.fault.as_ref().unwrap());
    report.analysis.root_causes.first().map(named).unwrap_or_default()
}

const HEALTHY: Change = |_| {};

fn slow_if(is_slow: bool, call: &mut Planned) {
    call.work *= if is_slow { 8 } else { 1 };
}

#[test]
#[ignore = "slow"]
fn causes_are_found_with_and_without_a_reference() {
    let timeout: Change = |call| match call.service {
        "pay" => call.work = 900,
        "order" => call.timeout = 200,
        _ => {}
    };
    let incidents: [(&str, u64, Change); 10] = [
        ("node-2: cpu", 1000, |call| slow_if(call.host == 2 && call.service != "db", call)),
        ("node-2: error", 1000, |call| call.fails = call.host == 2 && call.service != "db" && call.trace % 2 == 0),
        ("pay: cpu", 1000, |call| slow_if(call.host == 2 && call.service == "pay", call)),
        ("pay: load", 200, |call| slow_if(call.service == "pay", call)),
        ("web: load", 200, |call| call.work *= 2),
        ("", 200, HEALTHY),
        ("pay: more-calls", 1000, |call| call.calls = call.calls.repeat(if call.service == "pay" { 12 } else { 1 })),
        ("user: unavailable", 1000, |call| call.calls.retain(|callee| *callee != "user")),
        ("pay: cpu", 1000, timeout),
        ("", 1000, |call| call.calls.reverse()),
    ];
    for (at, (expected, pause, change)) in incidents.into_iter().enumerate() {
        assert_eq!(cause(&compared(HEALTHY, pause, change)), expected, "{at}");
        let both = site(&[(1..301, 1000, HEALTHY), (1001..1201, pause, change)]);
        assert_eq!(cause(&analyzed(&both, None)), expected, "{at}, without a reference");
    }
}

#[test]
fn a_host_that_was_always_slow_is_no_news() {
    let old: Change = |call| slow_if(call.host == 2, call);
    assert_eq!(cause(&compared(old, 1000, old)), "");
}

/// `pay` runs on 12 hosts from `first` on. The third is slower by a factor.
fn pods(call: &mut Planned, first: u64, factor: u64) {
    if call.service == "pay" {
        call.host = first + call.trace % 12;
        call.work *= if call.host == first + 2 { factor } else { 1 };
    }
}

#[test]
fn one_slow_instance_among_many_is_named() {
    let [normal, slow]: [Change; 2] = [|call| pods(call, 10, 1), |call| pods(call, 10, 3)];
    let both = site(&[(1..501, 1000, normal), (1001..1501, 1000, slow)]);
    for report in [compared(normal, 1000, slow), analyzed(&both, None)] {
        assert_eq!(cause(&report), "pay: cpu");
        assert_eq!(report.analysis.root_causes[0].instance.as_deref(), Some("node-12"));
    }
    assert_eq!(cause(&compared(normal, 1000, |call| pods(call, 30, 3))), "pay: cpu", "all were replaced");
    assert_eq!(cause(&compared(slow, 1000, slow)), "", "it was always slow");
    assert_eq!(cause(&compared(slow, 1000, |call| pods(call, 30, 3))), "", "it was slow under another name");
}

#[test]
fn a_caller_without_client_spans_is_told_from_its_callee() {
    let found = |now: Change| cause(&compared(|call| call.has_client_spans = false, 1000, now));
    let slow_caller = found(|call| {
        call.has_client_spans = false;
        slow_if(call.service == "order", call);
    });
    let slow_network = found(|call| {
        call.has_client_spans = false;
        call.network = if call.service == "user" { 50 } else { 1 };
    });
    assert_eq!([slow_caller, slow_network], ["order: cpu", "user: network"]);
}

#[test]
fn a_span_for_sending_the_response_is_no_call() {
    let normal: Change = |call| call.is_asgi = true;
    let failing = compared(normal, 1000, |call| (call.is_asgi, call.fails) = (true, call.service == "pay"));
    assert_eq!((&*cause(&failing), failing.analysis.root_causes.len()), ("pay: error", 1));
    let returning = compared(normal, 1000, |call| {
        call.is_asgi = true;
        call.calls.retain(|_| call.service != "order" || call.trace % 2 == 0);
    });
    assert_eq!(cause(&returning), "order: early-return");
}

#[test]
fn one_slow_operation_among_many_is_enough() {
    let one: Change = |call| {
        call.operation = call.trace % 20;
        slow_if(call.service == "pay" && call.operation == 7, call);
    };
    assert_eq!(cause(&compared(|call| call.operation = call.trace % 20, 1000, one)), "pay: cpu");
}

#[test]
fn ten_failures_in_500_are_a_cause_but_five_are_not() {
    let ten = compared(HEALTHY, 1000, |call| call.fails = call.service == "pay" && call.trace % 50 == 0);
    let five = compared(HEALTHY, 1000, |call| call.fails = call.service == "pay" && call.trace % 100 == 0);
    assert_eq!([cause(&ten), cause(&five)], ["pay: error", ""]);
}

#[test]
fn a_slow_host_does_not_hide_a_service_that_fails_everywhere() {
    let report = compared(HEALTHY, 1000, |call| {
        slow_if(call.host == 2 && call.service != "db", call);
        call.fails = call.service == "pay" && call.trace % 3 == 0;
    });
    let causes = report.analysis.root_causes.iter().map(|of| of.host.as_ref().unwrap_or(&of.service));
    assert_eq!(causes.take(2).collect::<Vec<_>>(), ["node-2", "pay"]);
}

#[test]
fn failures_that_are_spread_over_many_operations_add_up() {
    let spread: Change = |call| {
        call.operation = call.trace % 20;
        call.fails = call.service == "pay" && call.trace % 21 == 0;
    };
    assert_eq!(cause(&compared(|call| call.operation = call.trace % 20, 1000, spread)), "pay: error");
}

#[test]
fn a_callee_is_known_by_its_url() {
    let report = compared(HEALTHY, 1000, |call| call.work *= if call.service == "db" { 100 } else { 1 });
    assert_eq!(cause(&report), "db: dependency");
    assert!(report.analysis.findings.iter().any(|finding| finding.title.contains("calls to db are slow")));
}

#[test]
fn calls_with_one_name_to_different_services_are_no_loop() {
    let has_loop = |change: Change| {
        let findings = analyzed(&site(&[(1..2, 1000, change)]), None).analysis.findings;
        findings.iter().any(|finding| finding.rule == "n-plus-one")
    };
    assert!(!has_loop(|call| call.calls = call.calls.repeat(6)));
    assert!(has_loop(|call| call.calls = call.calls.repeat(10)));
}

#[test]
fn a_wrong_clock_makes_no_trace_longer() {
    let report = analyzed(&site(&[(1..11, 1000, |call| call.clock = 700 * call.host)]), None);
    let slowest = &report.analysis.tables.unwrap().slowest[0];
    assert_eq!(slowest.duration_ns, slowest.root_ns);
}

#[test]
fn diff_says_what_slow_traces_have_in_common() {
    let head =
        site(&[(1..201, 1000, |call| call.work *= if (call.service, call.host) == ("pay", 1) { 99 } else { 1 })]);
    let changes = diff(&site(&[(1..201, 1000, HEALTHY)]), &head, None, &Context::default()).diff.unwrap();
    assert_eq!((&*changes.distinctions[0].value, changes.timeline.is_some()), ("node-1", true));
}

#[test]
fn without_a_reference_an_instance_is_compared_with_its_peers() {
    let named = |change: Change| {
        let report = analyzed(&site(&[(1..301, 1000, change)]), None);
        (cause(&report), report.analysis.root_causes.first().and_then(|cause| cause.instance.clone()))
    };
    assert_eq!(named(|call| pods(call, 10, 4)), ("pay: cpu".to_owned(), Some("node-12".to_owned())));
    assert_eq!(named(|call| slow_if(call.host == 2 && call.service != "db", call)).0, "node-2: cpu");
    assert_eq!(named(|call| pods(call, 10, 1)), (String::new(), None));
}

#[test]
fn a_few_faulty_traces_in_the_reference_do_not_hide_the_incident() {
    let few: Change = |call| slow_if(call.service == "pay" && call.trace % 10 == 0, call);
    assert_eq!(cause(&compared(few, 1000, |call| slow_if(call.service == "pay", call))), "pay: cpu");
}

/// In each of a few requests, `pay` makes many queries, which are all slow or all fast.
#[test]
fn many_calls_of_one_request_are_one_observation() {
    let change: Change = |call| {
        call.calls = call.calls.repeat(if call.service == "pay" { 60 } else { 1 });
        slow_if(call.service == "db" && mixed(call.trace).is_multiple_of(3), call);
    };
    let groups: Vec<Data> = (0..6).map(|group| site(&[(10 * group + 1..10 * group + 11, 1000, change)])).collect();
    for pair in groups.windows(2) {
        assert_eq!(cause(&analyzed(&pair[0], Some(&pair[1]))), "");
    }
}
