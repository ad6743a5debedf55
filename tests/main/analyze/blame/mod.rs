//! Who is blamed on everyday patterns of failure, and what the headline says. Each pattern comes in several shapes.

mod bystanders;
mod callers;
mod calls;
mod gaps;
mod headlines;
mod incidents;
mod late_work;
mod lost_spans;
mod openings;
mod outages;
mod properties;
pub mod rewrites;
mod scopes;
mod shapes;

use causet_pipeline::{AnalyzeOptions, Context, Data, analyze};
use causet_render::{Look, by_id};
use causet_report::outcome::{Confidence, Report, RootCause, Severity};
use causet_report::statistics::mixed;
use causet_traces::store::{Any, NewEvent, NewSpan, StoreBuilder};

const INTERNAL: i32 = 1;
const SERVER: i32 = 2;
const CLIENT: i32 = 3;
const PRODUCER: i32 = 4;
const CONSUMER: i32 = 5;

/// A span, with times in milliseconds from the start of its trace.
#[derive(Default)]
struct Draft {
    id: u64,
    parent: u64,
    has_own_trace: bool,
    resource: Vec<(&'static str, String)>,
    name: &'static str,
    kind: i32,
    times: [u64; 2],
    error: Option<&'static str>,
    attributes: Vec<(&'static str, String)>,
    events: Vec<(u64, String)>,
}

impl Draft {
    fn fails(&mut self, message: &'static str) -> &mut Self {
        self.error = Some(message);
        self
    }

    fn with(&mut self, key: &'static str, value: impl std::fmt::Display) -> &mut Self {
        self.attributes.push((key, value.to_string()));
        self
    }
}

/// The spans of one request. The first has the id 1.
struct Request {
    number: u64,
    spans: Vec<Draft>,
}

impl Request {
    fn span(&mut self, parent: u64, service: &str, name: &'static str, kind: i32, times: [u64; 2]) -> &mut Draft {
        let (id, resource) = (self.spans.len() as u64 + 1, vec![("service.name", service.to_owned())]);
        self.spans.push(Draft { id, parent, resource, name, kind, times, ..Draft::default() });
        self.spans.last_mut().unwrap()
    }

    fn root(&mut self, ms: u64) -> &mut Draft {
        self.span(0, "web", "GET /", SERVER, [0, ms])
    }

    /// A client span below `parent`, and the server span of the callee.
    fn call(&mut self, parent: u64, callee: &'static str, [start, end]: [u64; 2]) -> [&mut Draft; 2] {
        let caller = self.spans[parent as usize - 1].resource[0].1.clone();
        let client = self.span(parent, &caller, "GET", CLIENT, [start, end]).with("server.address", callee).id;
        self.span(client, callee, "handle", SERVER, [start + 1, end - 1]);
        let [.., client, server] = &mut self.spans[..] else { unreachable!() };
        [client, server]
    }

    /// A number below `limit` that looks random.
    fn noise(&self, limit: u64) -> u64 {
        mixed(self.number) % limit
    }
}

/// Requests that begin half a second apart.
fn record(count: u64, write: impl Fn(&mut Request)) -> Data {
    let (mut to, mut data) = (StoreBuilder::new(), Data::default());
    for number in 0..count {
        let mut request = Request { number, spans: Vec::new() };
        write(&mut request);
        let time = |ms: u64| (1_700_000_000_000 + number * 500 + ms) * 1_000_000;
        for Draft { id, parent, has_own_trace, resource, name, kind, times, error, attributes, events } in request.spans
        {
            let resource = to.resource_of(&resource.iter().map(|(key, value)| (*key, &**value)).collect::<Vec<_>>());
            for (ms, name) in events {
                let (name, reason) =
                    name.split_once(" because ").map_or((&*name, None), |(name, why)| (name, Some(why)));
                let reason = reason.map(|reason| (to.string("reason"), Any::Str(to.string(reason))));
                let (name, attributes) = (to.string(name), to.rows(reason.as_slice()));
                to.event(NewEvent { time: time(ms), name, attributes, dropped_attributes: 0 });
            }
            let pairs: Vec<_> = attributes.iter().map(|(key, of)| (to.string(key), Any::Str(to.string(of)))).collect();
            let (attributes, name, [start, end]) = (to.rows(&pairs), to.string(name), times.map(time));
            let (status_code, status_message) = (2 * i32::from(error.is_some()), to.string(error.unwrap_or("")));
            let span = NewSpan { id, parent, name, kind, start, end, resource, attributes, ..NewSpan::default() };
            let trace_id = u128::from(mixed(number + 1)) + u128::from(has_own_trace);
            to.span(NewSpan { trace_id, status_code, status_message, ..span });
        }
    }
    data.spans = to.finish();
    data
}

fn analyzed(data: &Data, normal: Option<&Data>) -> Report {
    let mut options = AnalyzeOptions { search: true, ..AnalyzeOptions::default() };
    normal.into_iter().for_each(|normal| options.compare_with(&normal.spans, &[], |_| true));
    analyze(data, &options, &Context::default()).unwrap()
}

fn causes(data: &Data) -> Vec<RootCause> {
    analyzed(data, None).analysis.root_causes
}

fn likely(now: &Data, normal: &Data) -> Vec<String> {
    let causes = analyzed(now, Some(normal)).analysis.root_causes.into_iter();
    causes.filter(|cause| cause.confidence != Confidence::Low).map(|cause| cause.service).collect()
}

fn services(causes: &[RootCause]) -> Vec<&str> {
    causes.iter().map(|cause| &*cause.service).collect()
}

/// The text of `analyze -q`.
fn brief(report: &Report) -> String {
    by_id("text").unwrap().render(report, &Look { verbosity: -1, ..Look::default() })
}

#[test]
fn cancelled_calls_are_fallout_whatever_their_names() {
    let shapes = [("context canceled", 1), ("CancelledError", 400), ("", 1), ("The operation was aborted", 0)];
    for ((message, later), culprit) in shapes.into_iter().zip(["zoo", "mid", "zoo", "ads"]) {
        let data = record(60, |request| {
            let (is_hit, at) = (request.number.is_multiple_of(3), 20 + request.noise(9));
            request.root(if is_hit { at + later + 3 } else { 920 }).error = is_hit.then_some("");
            for callee in ["ads", "mid", "zoo"] {
                let end = if callee == culprit {
                    at
                } else if is_hit {
                    at + later
                } else {
                    910
                };
                let [client, server] = request.call(1, callee, [1, end]);
                if is_hit && callee == culprit {
                    (client.error, server.error) = (Some(""), Some("nil pointer"));
                } else if is_hit {
                    client.fails(message);
                    server.times[1] += 5;
                    let (id, end) = (server.id, server.times[1]);
                    request.span(id, callee, "SELECT", CLIENT, [3, end]).with("db.system", "mysql").fails("bad conn");
                }
            }
        });
        assert_eq!(services(&causes(&data)), [culprit], "{message}");
    }
}

#[test]
fn a_failure_to_cancel_an_order_is_no_cancellation() {
    let data = record(40, |request| {
        request.root(83).fails("");
        for (callee, end, message) in [("ads", 30, "unavailable"), ("orders", 82, "cannot cancel order")] {
            request.call(1, callee, [1, end]).into_iter().for_each(|span| span.error = Some(message));
        }
    });
    let findings = analyzed(&data, None).analysis.findings;
    let is_own = |title: &str| title.contains("cannot cancel order") && !title.contains("caused by");
    assert!(findings.iter().any(|finding| is_own(&finding.title)), "{findings:?}");
}

#[test]
fn of_two_services_that_always_fail_the_earlier_one_comes_first() {
    for order in [["ads", "zoo"], ["zoo", "ads"]] {
        let data = record(30, |request| {
            request.root(90).fails("");
            for (callee, end) in order.into_iter().zip([20, 80]) {
                request.call(1, callee, [1, end]).into_iter().for_each(|span| span.error = Some("broken"));
            }
        });
        assert_eq!(services(&causes(&data)), order);
    }
}

#[test]
fn the_pause_after_a_refused_attempt_belongs_to_the_callee() {
    // From the middle on, or now and then; with or without a span for the pause.
    for (is_periodic, has_span) in [(false, false), (false, true), (true, false)] {
        let data = record(80, |request| {
            let is_hit = if is_periodic { request.number.is_multiple_of(5) } else { request.number >= 40 };
            let start = if is_hit { 700 + request.noise(200) } else { 2 };
            request.root(start + 25);
            for attempt in [2, 230].into_iter().filter(|_| is_hit) {
                for span in request.call(1, "tax", [attempt, attempt + 5]) {
                    span.with("http.response.status_code", 429);
                }
                if has_span {
                    request.span(1, "web", "sleep", INTERNAL, [attempt + 5, if attempt == 2 { 230 } else { start }]);
                }
            }
            request.call(1, "tax", [start, start + 20]);
        });
        let found = causes(&data);
        assert_eq!(services(&found), ["tax"], "{is_periodic}, {has_span}");
        assert!(found[0].reason.contains("each retry delays the caller by"), "{found:?}");
    }
}

#[test]
fn attempts_may_be_wrapped_and_refused_by_a_grpc_code() {
    let data = record(80, |request| {
        let start = if request.number >= 40 { 700 + request.noise(200) } else { 2 };
        request.root(start + 25);
        for at in [2, 230].into_iter().filter(|_| start > 2).chain([start]) {
            let attempt = request.span(1, "web", "attempt", INTERNAL, [at, at + 10]).id;
            request.call(attempt, "tax", [at, at + 10])[1].with("rpc.grpc.status_code", if at < start { 8 } else { 0 });
        }
    });
    assert_eq!(services(&causes(&data)), ["tax"]);
}

#[test]
fn work_after_a_cache_miss_is_no_pause() {
    let data = record(80, |request| {
        let work = if request.number >= 40 { 300 } else { 10 } + request.noise(3);
        request.root(work + 12);
        request.call(1, "cache", [1, 5])[0].with("http.response.status_code", 404).fails("");
        request.call(1, "cache", [work + 5, work + 10]);
    });
    assert_eq!(services(&causes(&data)), ["web"]);
}

#[test]
fn a_timeout_belongs_to_whoever_used_the_time() {
    for (message, slow) in [("read timed out", "c"), ("", "b"), ("ETIMEDOUT", "db"), ("AbortError", "a")] {
        let data = record(30, |request| {
            request.root(1503).fails("");
            let (mut parent, mut times) = (1, [1, 6000 + request.noise(900)]);
            for callee in ["a", "b", "c"] {
                let [client, server] = request.call(parent, callee, times);
                if parent == 1 {
                    client.fails(message).times[1] = 1501;
                }
                parent = server.id;
                times = [times[0] + 2, if callee == slow { times[0] + 30 } else { times[1] - 2 }];
            }
            request.span(parent, "c", "SELECT", CLIENT, times).with("db.system", "db");
        });
        let found = causes(&data);
        assert_eq!(services(&found), [slow], "{message}");
        assert!(found[0].reason.contains("so that callers time out"), "{found:?}");
    }
}

#[test]
fn timeouts_without_the_spans_below_are_explained_by_those_that_have_them() {
    // The other calls end after the same time, or are refused at once.
    for (others_ms, culprit) in [(2001, "deep"), (3, "middle")] {
        let data = record(60, |request| {
            if request.number % 4 > 0 {
                request.root(others_ms + 2).fails("");
                request.span(1, "web", "GET", CLIENT, [1, others_ms]).with("server.address", "middle").fails("");
                return;
            }
            request.root(2003).fails("");
            let [client, server] = request.call(1, "middle", [1, 9000]);
            client.fails("").times[1] = 2001;
            let parent = server.id;
            request.call(parent, "deep", [3, 8990]);
        });
        assert_eq!(services(&causes(&data))[0], culprit);
    }
}

#[test]
fn a_call_that_gets_only_the_rest_of_a_deadline_is_fallout() {
    // `late` is either cut off by the deadline of the request, or has a timeout of its own.
    for (is_shared, culprit) in [(true, "early"), (false, "late")] {
        let data = record(30, |request| {
            let middle = 2810 + request.noise(80);
            let end = if is_shared { 3000 } else { middle + 500 };
            request.root(end + 1).fails("");
            request.call(1, "early", [1, middle]);
            let [client, server] = request.call(1, "late", [middle, end]);
            client.fails("context deadline exceeded");
            server.times[1] = end + 40;
        });
        assert_eq!(services(&causes(&data)), [culprit]);
    }
}

#[test]
fn a_blocking_receive_is_idle_unless_a_request_waits_for_it() {
    let receives = [
        ("blpop", CLIENT, "db.system", "redis"),
        ("redis", CLIENT, "db.statement", "XREADGROUP GROUP g c BLOCK 0"),
        ("jobs", CONSUMER, "messaging.operation.type", "receive"),
        ("SQS", CLIENT, "rpc.method", "ReceiveMessage"),
    ];
    for (name, kind, key, value) in receives {
        for around in [INTERNAL, SERVER] {
            let [busy, quiet] = [50, 9000].map(|ms| {
                record(25, |request| {
                    let wait = ms + request.noise(ms);
                    let has_job = ms == 50 || request.number.is_multiple_of(2);
                    request.span(0, "worker", "next", around, [0, wait + if has_job { 9 } else { 1 }]);
                    request.span(1, "worker", name, kind, [1, wait]).with(key, value);
                    if has_job {
                        request.span(1, "worker", "job", INTERNAL, [wait, wait + 8]);
                    }
                })
            });
            let found = analyzed(&quiet, Some(&busy)).analysis;
            let is_silent = found.root_causes.is_empty() && found.findings.is_empty();
            assert_eq!(is_silent, around == INTERNAL, "{name}: {:?} {:?}", found.root_causes, found.findings);
        }
    }
}

#[test]
fn the_job_after_a_receive_is_not_idle() {
    // The job is a child of the receive, or both are children of a consumer.
    for is_child in [true, false] {
        let worker = |wait: u64, job: u64| {
            record(25, |request| {
                let [wait, job] = [wait, job].map(|ms| ms + request.noise(ms / 2));
                if !is_child {
                    request.span(0, "worker", "loop", CONSUMER, [0, wait + job]);
                }
                request.span(u64::from(!is_child), "worker", "jobs receive", CONSUMER, [0, wait]);
                request.span(1, "worker", "job", INTERNAL, [wait, wait + job]);
            })
        };
        let found = |data: Data| analyzed(&data, Some(&worker(50, 20))).analysis.root_causes;
        assert_eq!(found(worker(9000, 20)), []);
        assert_eq!(found(worker(50, 400))[0].operation.as_deref(), Some("job"));
    }
}

#[test]
fn more_work_is_told_from_slower_work() {
    let queries = |key: &'static str, amount: u64, ms_each: u64| {
        record(40, |request| {
            let amount = amount + request.noise(amount);
            request.root(amount * ms_each + 12);
            request.span(1, "web", "query", CLIENT, [1, amount * ms_each + 10]).with("db.system", "mysql");
            request.spans[usize::from(!key.starts_with("app."))].with(key, amount);
        })
    };
    for key in ["db.response.returned_rows", "http.response.body.size", "llm.token_count.completion", "app.items"] {
        let first = |amount, ms_each| {
            analyzed(&queries(key, amount, ms_each), Some(&queries(key, 50, 1))).analysis.root_causes.remove(0)
        };
        let more = first(400, 1);
        assert_eq!((&*more.service, more.fault.as_deref()), ("web", Some("more-work")), "{more:?}");
        assert!(more.reason.contains(key), "{more:?}");
        for slower in [first(50, 8), first(100, 8)] {
            assert_eq!((&*slower.service, slower.fault.as_deref()), ("mysql", Some("dependency")), "{slower:?}");
        }
    }
}

#[test]
fn the_clocks_of_devices_say_nothing_about_servers() {
    let resources =
        [("telemetry.sdk.language", "webjs"), ("os.name", "Android"), ("device.id", "7"), ("os.name", "Linux")];
    for (key, value) in resources {
        let data = record(20, |request| {
            let ahead = request.noise(3) * 9000;
            let client = request.span(0, "app", "GET", CLIENT, [ahead, ahead + 50]);
            client.resource.push((key, value.to_owned()));
            request.span(1, "api", "handle", SERVER, [10_000, 10_040]);
        });
        let found = analyzed(&data, None).analysis.findings;
        assert_eq!(found.iter().any(|finding| finding.rule == "clock-skew"), value == "Linux", "{value}: {found:?}");
    }
}

#[test]
fn many_clocks_are_devices_but_one_that_drifts_is_not() {
    for drifts in [false, true] {
        let data = record(40, |request| {
            let ahead = if drifts { request.number * 400 } else { request.noise(20_000) };
            request.span(0, "app", "GET", CLIENT, [ahead, ahead + 50]);
            request.span(1, "api", "handle", SERVER, [10_000, 10_040]);
        });
        let found = analyzed(&data, None).analysis.findings;
        assert_eq!(found.iter().any(|finding| finding.rule == "clock-skew"), drifts, "{found:?}");
    }
}

#[test]
fn a_span_with_only_an_error_type_has_failed() {
    for (name, culprits) in [("java.io.IOException", &["stock"][..]), ("404", &[][..])] {
        let data = record(30, |request| {
            request.root(30);
            request.call(1, "stock", [1, 20])[1].with("error.type", name);
        });
        let found = causes(&data);
        assert_eq!(services(&found), culprits);
        assert!(found.iter().all(|cause| cause.reason.contains(name)), "{found:?}");
    }
}

/// `web` calls `price` and `stock`, which take so long in each request. `stock` may fail, and then `web` does.
fn shop(times: impl Fn(u64) -> [u64; 2], fails: impl Fn(u64) -> bool) -> Data {
    record(240, |request| {
        let [price, stock] = times(request.number).map(|ms| ms + request.noise(4));
        let error = fails(request.number).then_some("disk full");
        request.root(price + stock + 4).error = error;
        request.call(1, "price", [1, price + 1]);
        request.call(1, "stock", [price + 2, price + stock + 2]).into_iter().for_each(|span| span.error = error);
    })
}

#[test]
fn a_warm_up_is_no_incident_and_hides_none() {
    let warm_ups: [fn(u64) -> u64; 3] = [
        |at| 20 + 600 * 90u64.saturating_sub(at) / 90,
        |at| if at < 40 { 900 } else { 20 },
        |at| if at < 7 { 900 } else { 20 },
    ];
    for price in warm_ups {
        let report = analyzed(&shop(|at| [price(at), 20], |_| false), None);
        assert_eq!(report.analysis.root_causes, []);
        let text = brief(&report);
        assert!(text.contains("in price, a warm-up, over after") && text.contains("fell from"), "{text}");
        let later = causes(&shop(|at| [price(at), if at >= 180 { 90 } else { 20 }], |_| false));
        assert_eq!(services(&later), ["stock"]);
    }
}

#[test]
fn what_is_over_is_told_as_over_and_ranks_below_errors_that_last() {
    let price = |at: u64| [if (60..140).contains(&at) { 2000 } else { 20 }, 20];
    let failures: [fn(u64) -> bool; 2] = [|at| at.is_multiple_of(12), |at| at >= 165 && at.is_multiple_of(3)];
    for fails in failures {
        let found = causes(&shop(price, fails));
        assert_eq!(services(&found), ["stock", "price"]);
        assert!(!found[0].reason.contains("is over") && found[1].reason.ends_with("and is over"), "{found:?}");
    }
    let text = brief(&analyzed(&shop(price, |_| false), None));
    assert!(text.contains("and is over (22:13:50 to 22:14:31)") && !text.contains(", since"), "{text}");
}

#[test]
fn a_speed_up_is_no_cause_and_hides_none() {
    let report =
        analyzed(&shop(|at| [if at < 90 { 900 } else { 20 }, if at >= 180 { 90 } else { 20 }], |_| false), None);
    assert_eq!(services(&report.analysis.root_causes), ["stock"]);
    let passing = report.analysis.findings.iter().find(|finding| finding.rule == "passing-slowdown").unwrap();
    assert!(passing.span.service == "price" && passing.title.starts_with("a speed-up"), "{passing:?}");
}

#[test]
fn an_incident_that_is_over_does_not_hide_a_later_one() {
    let times = |at: u64| [if (60..120).contains(&at) { 900 } else { 20 }, if at >= 180 { 90 } else { 20 }];
    assert_eq!(services(&causes(&shop(times, |_| false))), ["stock", "price"]);
}

#[test]
fn a_mild_burst_is_no_incident_even_if_a_shorter_one_follows() {
    let is_slow = |at: u64| (60..90).contains(&at) || (215..223).contains(&at);
    let burst = |ms: u64| analyzed(&shop(|at| [if is_slow(at) { ms } else { 20 }, 200], |_| false), None);
    assert_eq!(services(&burst(200).analysis.root_causes), ["price"]);
    let report = burst(100);
    assert_eq!(report.analysis.root_causes, []);
    assert!(brief(&report).contains("in price, a brief slowdown"), "{}", brief(&report));
}

#[test]
fn the_time_between_two_services_is_not_blamed_with_high_confidence() {
    let calls = |network: u64, work: u64| {
        record(40, |request| {
            let end = network + work + request.noise(4);
            request.root(end + 2);
            request.call(1, "stock", [1, end])[1].times[0] += network;
        })
    };
    for (data, confidence) in [(calls(300, 20), Confidence::Medium), (calls(0, 300), Confidence::High)] {
        let first = analyzed(&data, Some(&calls(0, 20))).analysis.root_causes.remove(0);
        assert_eq!((&*first.service, first.confidence), ("stock", confidence));
    }
}

#[test]
fn a_steady_growth_has_no_onset() {
    let found = causes(&shop(|at| [10 + at, 20], |_| false));
    assert!(found[0].reason.contains("grows steadily") && found[0].onset_ns.is_none(), "{found:?}");
}

#[test]
fn a_restart_with_a_new_instance_is_one_cause() {
    let data = record(120, |request| {
        let (ms, instance) = if request.number >= 60 { (300, "new") } else { (20, "old") };
        let end = ms + request.noise(4);
        request.root(end + 2);
        request.call(1, "cart", [1, end])[1].resource.push(("service.instance.id", instance.to_owned()));
    });
    let found = causes(&data);
    assert_eq!((services(&found), found[0].instance.as_deref()), (vec!["cart"], Some("new")), "{found:?}");
}

#[test]
fn the_headline_quotes_the_event_and_the_attribute_of_slow_requests() {
    let data = record(100, |request| {
        let is_hit = request.number.is_multiple_of(5);
        let (wait, waiting) = (if is_hit { 900 } else { 0 }, 2 + request.noise(5));
        request.root(wait + 24).with("tenant", if is_hit { "acme" } else { "other" });
        let [_, server] = request.call(1, "store", [1, wait + 22]);
        server.events.extend(is_hit.then(|| (3, format!("queued behind {waiting} writers"))));
    });
    let text = brief(&analyzed(&data, None));
    assert!(text.contains("and its spans say `queued behind") && text.contains("in common: tenant=acme"), "{text}");
}

#[test]
fn without_a_cause_the_report_says_what_was_compared() {
    let text = |count| brief(&analyzed(&record(count, |request| request.root(10).kind = SERVER), None));
    assert!(text(12).contains("too few traces to search for a cause") && text(12).contains("12 of at least 20"));
    assert!(text(30).contains("requests in 30 traces; so few show only large changes"), "{}", text(30));
    assert!(text(70).contains("requests in 70 traces") && !text(70).contains("so few"), "{}", text(70));
}

#[test]
fn an_agent_that_repeats_a_tool_call_is_a_finding() {
    let severities = |arguments: fn(u64) -> String, runs: u64| {
        let data = record(2, |request| {
            request.root(900);
            for _ in 0..runs {
                request.span(1, "web", "agent", INTERNAL, [0, 900]).with("gen_ai.operation.name", "invoke_agent");
            }
            for at in 0..24 {
                let tool = request.span(2 + at % runs, "web", "tool", INTERNAL, [at * 30, at * 30 + 5]);
                tool.with("gen_ai.tool.name", ["read", "list"][at as usize % 2]);
                tool.with("gen_ai.tool.call.arguments", arguments(at));
            }
        });
        let found = analyzed(&data, None).analysis.findings.into_iter();
        found.filter(|finding| finding.rule == "repeated-tool-call").map(|finding| finding.severity).collect::<Vec<_>>()
    };
    let reordered = |at: u64| if at.is_multiple_of(3) { r#"{"a":1,"b":2}"# } else { r#"{"b": 2, "a": 1}"# }.to_owned();
    assert_eq!(severities(reordered, 1), [Severity::Medium]);
    assert_eq!(severities(reordered, 8), [], "three calls in each run");
    assert_eq!(severities(|at| format!(r#"{{"page":{at}}}"#), 1), []);
}
