//! The critical path, the overview and the causes agree on whose a wait is, also while no span runs.

use super::*;
use causet_report::outcome::Tables;

fn tables(data: &Data) -> Tables {
    analyzed(data, None).analysis.tables.unwrap()
}

fn longest_step(data: &Data) -> String {
    let Tables { critical_path, slowest, .. } = tables(data);
    let (all, one) = (&critical_path[0], &slowest[0].critical_path[0].span);
    assert!(all.service == one.service && all.operation.starts_with(&one.operation), "{all:?} {one:?}");

    let effect = all.twice_as_fast.as_ref().unwrap();
    assert!(effect.faster_p95_ns < effect.p95_ns / 4 * 3, "{all:?}");
    format!("{} {}", all.service, all.operation)
}

#[derive(Clone, Copy, Debug)]
enum Style {
    Child,
    InnerWaiter,
    Poll,
    SameId,
    /// With the kind of the span that starts it.
    Workflow(i32),
    /// With the kinds of its two ends.
    HandOff([i32; 2]),
}

const STYLES: [Style; 9] = [
    Style::Child,
    Style::InnerWaiter,
    Style::Poll,
    Style::SameId,
    Style::Workflow(CLIENT),
    Style::Workflow(INTERNAL),
    Style::HandOff([CLIENT, INTERNAL]),
    Style::HandOff([INTERNAL, SERVER]),
    Style::HandOff([INTERNAL; 2]),
];

/// Milliseconds.
#[derive(Clone, Copy)]
struct Times {
    own: u64,
    queue: u64,
    work: u64,
    timeout: u64,
}

const USUAL: Times = Times { own: 3, queue: 5, work: 30, timeout: u64::MAX };

/// `web` works, sends a job, and waits for its result. The first requests have the usual times.
fn awaiting(style: Style, times: Times) -> Data {
    record(60, |request| {
        let Times { own, queue, work, timeout } = if request.number < 10 { USUAL } else { times };
        let (id, sending, start) = (request.number, [own, own + 1], own + 1 + queue);
        let job = [start, start + work + request.noise(4)];
        let end = (job[1] + 2).min(timeout);
        let error = (end == timeout).then_some("timed out");
        request.root(end).error = error;

        let mut waiter = 1;
        match style {
            Style::InnerWaiter => {
                request.span(1, "web", "resolve", INTERNAL, [1, end]).error = error;
                waiter = 2;
            }
            Style::Poll => request.span(1, "web", "result", CLIENT, [own + 1, end - 1]).error = error,
            _ => {}
        }

        if let Style::Workflow(kind) = style {
            let call = request.span(waiter, "web", "start", kind, sending).id;
            request.span(call, "worker", "begin", SERVER, [own + 2; 2]);
            let step = request.span(call, "worker", "schedule", CLIENT, [own + 2; 2]).id;
            request.span(step, "worker", "run", SERVER, job);
            request.span(call, "worker", "complete", INTERNAL, [job[1] + 1; 2]);
        } else {
            let kinds = if let Style::HandOff(kinds) = style { kinds } else { [PRODUCER, CONSUMER] };
            let sender = request.span(waiter, "web", "send", kinds[0], sending).with("messaging.message.id", id).id;
            let job = request.span(sender, "worker", "run", kinds[1], job).with("messaging.message.id", id);
            if let Style::SameId = style {
                (job.parent, job.has_own_trace) = (0, true);
            }
        }
    })
}

#[test]
fn the_wait_in_a_queue_belongs_to_the_job() {
    for style in STYLES {
        let queued = awaiting(style, Times { queue: 400, ..USUAL });
        assert_eq!(longest_step(&queued), "worker [queue] run", "{style:?}");
        assert_eq!(tables(&queued).operations[0].service, "worker", "{style:?}");
        assert_eq!(likely(&queued, &awaiting(style, USUAL)), ["worker"], "{style:?}");
    }
}

#[test]
fn a_waiter_is_blamed_for_its_own_time_alone() {
    for style in STYLES {
        let normal = awaiting(style, USUAL);
        assert_eq!(likely(&awaiting(style, Times { work: 400, ..USUAL }), &normal), ["worker"], "{style:?}");
        assert_eq!(likely(&awaiting(style, Times { own: 400, ..USUAL }), &normal), ["web"], "{style:?}");
    }
}

#[test]
fn a_waiter_that_gives_up_is_not_the_first_suspect() {
    for style in STYLES {
        for times in [Times { work: 450, timeout: 300, ..USUAL }, Times { queue: 450, timeout: 300, ..USUAL }] {
            let suspects = likely(&awaiting(style, times), &awaiting(style, USUAL));
            assert_eq!(suspects[0], "worker", "{style:?}, queue {}: {suspects:?}", times.queue);
        }
    }
}

#[test]
fn a_call_that_times_out_elsewhere_does_not_wait_for_a_delayed_job() {
    let data = record(30, |request| {
        request.root(310).fails("timed out");
        request.span(1, "web", "send", PRODUCER, [1, 2]).with("server.address", "broker");
        request.span(2, "worker", "run", CONSUMER, [5000, 5010]);
        request.span(1, "web", "POST", CLIENT, [5, 305]).with("server.address", "bank").fails("timed out");
    });
    // The response waits for the call. Only the whole trace waits for the job.
    let Tables { critical_path, slowest, .. } = tables(&data);
    assert_eq!([&critical_path[0].service, &critical_path[0].operation], ["web", "POST → bank"]);
    assert!(critical_path[0].twice_as_fast.as_ref().is_some_and(|of| of.faster_p95_ns < of.p95_ns / 4 * 3));
    assert_eq!(slowest[0].critical_path[0].span.operation, "[queue] run");
}

#[test]
fn a_job_that_never_runs_is_the_fault_of_its_worker() {
    let [normal, stopped] = [60, 20].map(|handled| {
        record(60, |request| {
            let (is_handled, end) = (request.number < handled, 40 + request.noise(4));
            request.root(if is_handled { end } else { 300 }).error = (!is_handled).then_some("timed out");
            request.span(1, "web", "send", PRODUCER, [1, 2]);
            if is_handled {
                request.span(2, "worker", "run", CONSUMER, [4, end - 1]);
            }
        })
    });
    assert_eq!(longest_step(&stopped), "web [queue] send");
    assert_eq!(likely(&stopped, &normal)[0], "worker");
}

#[test]
fn a_forgotten_job_is_not_awaited_when_its_sender_is_slow_or_times_out() {
    for (ms, error, each) in [(400, None, 1), (240, None, 3), (200, Some("timed out"), 1), (200, Some("timed out"), 3)]
    {
        let data = record(30, |request| {
            let is_hit = request.number.is_multiple_of(each);
            request.root(if is_hit { ms } else { 15 }).error = error.filter(|_| is_hit);
            request.span(1, "web", "send", PRODUCER, [1, 2]);
            request.span(2, "audit", "log", CONSUMER, [4, 230]);
        });
        assert!(tables(&data).critical_path.iter().all(|row| row.service == "web"), "{ms} {error:?} {each}");
    }
}

#[test]
fn a_slow_query_beside_a_forgotten_job_is_no_poll() {
    let data = record(30, |request| {
        let end = if request.number.is_multiple_of(3) { 235 } else { 9 };
        request.root(end + 1);
        request.span(1, "web", "send", PRODUCER, [1, 2]);
        request.span(2, "audit", "log", CONSUMER, [4, 230]);
        request.span(1, "web", "SELECT", CLIENT, [3, end]);
    });
    assert_eq!(longest_step(&data), "web SELECT");
}

#[test]
fn of_parallel_jobs_the_last_has_the_time_and_any_has_the_error() {
    let [normal, failing] = [None, Some("no space")].map(|error| {
        record(30, |request| {
            request.root(400).error = error.map(|_| "a job failed");
            request.span(1, "web", "send", PRODUCER, [1, 2]);
            request.span(1, "web", "send", PRODUCER, [2, 3]);
            request.span(2, "worker", "run", CONSUMER, [380, 398]);
            request.span(3, "audit", "log", CONSUMER, [340, 350]).error = error;
        })
    });
    assert_eq!(longest_step(&normal), "worker [queue] run");
    assert_eq!(likely(&failing, &normal), ["audit"]);
}

#[test]
fn another_path_or_message_is_no_retry() {
    let calls = record(30, |request| {
        request.root(400);
        request.call(1, "stock", [1, 10])[0].with("url.full", "http://stock/banner").fails("busy");
        request.call(1, "stock", [390, 399])[0].with("url.full", "http://stock/price");
    });
    assert_eq!(longest_step(&calls), "web GET /");

    let messages = record(30, |request| {
        request.root(400);
        request.span(1, "web", "send", PRODUCER, [1, 2]);
        request.span(2, "worker", "run", CONSUMER, [4, 10]).with("messaging.message.id", "a");
        request.span(2, "worker", "run", CONSUMER, [390, 399]).with("messaging.message.id", "b");
    });
    assert_eq!(longest_step(&messages), "worker [queue] run");
}

#[test]
fn an_id_that_several_messages_have_joins_none() {
    let data = record(30, |request| {
        request.root(400);
        request.span(1, "web", "send", PRODUCER, [1, 2]).with("messaging.message.id", 7);
        request.span(0, "worker", "run", CONSUMER, [380, 398]).with("messaging.message.id", 7).has_own_trace = true;
    });
    assert!(tables(&data).critical_path.iter().all(|row| !row.operation.starts_with('[')));
}

#[test]
fn pauses_and_missing_hops_have_their_names() {
    let retried_call = record(30, |request| {
        request.root(400);
        request.call(1, "stock", [1, 10])[1].fails("busy");
        request.call(1, "stock", [390, 399]);
    });
    assert_eq!(longest_step(&retried_call), "web [retry pause] GET → stock");

    for error in [Some("busy"), None] {
        let retried_job = record(30, |request| {
            request.root(400);
            request.span(1, "web", "send", PRODUCER, [1, 2]);
            request.span(2, "worker", "run", CONSUMER, [4, 10]).error = error;
            request.span(2, "worker", "run", CONSUMER, [390, 399]);
        });
        assert_eq!(longest_step(&retried_job), "worker [retry pause] run");
    }

    let lost_hop = record(30, |request| {
        request.root(400);
        request.span(1, "web", "GET", CLIENT, [1, 399]);
        request.span(99, "stock", "handle", SERVER, [380, 398]);
    });
    assert_eq!(longest_step(&lost_hop), "web [missing hop] GET");
}

#[test]
fn a_background_stream_is_no_slow_request_but_a_test_that_times_out_is() {
    for (caller, slowest) in [("web", "GET /"), ("load-test", "Watch")] {
        let data = record(60, |request| {
            if request.number.is_multiple_of(10) {
                request.span(0, caller, "Watch", CLIENT, [0, 5000]).with("rpc.grpc.status_code", 4).fails("");
                request.span(1, "flags", "Watch", SERVER, [1, 5000]);
            } else {
                request.root(20);
                request.span(1, "web", "MGET", CLIENT, [1, 2]).error =
                    (request.number % 20 == 1).then_some("no memory");
            }
        });
        let all = tables(&data);
        let firsts = [&all.slowest[0].root.operation, &all.critical_path[0].operation, &all.operations[0].operation];
        assert_eq!(firsts, [slowest; 3]);

        let text = brief(&analyzed(&data, None));
        assert!(caller != "web" || text.contains("the worst error is in web `MGET`"), "{text}");
    }
}

#[test]
fn a_wrong_clock_does_not_move_time_to_the_caller() {
    for (has_client, ahead) in [false, true].into_iter().flat_map(|client| [0, 7, 150, 9000].map(|ms| (client, ms))) {
        let [normal, slow] = [20, 200].map(|ms| {
            record(40, |request| {
                let end = ms + request.noise(4);
                request.root(end + 3);
                let caller = if has_client { request.span(1, "web", "GET", CLIENT, [1, end]).id } else { 1 };
                request.span(caller, "stock", "handle", SERVER, [ahead + 1, ahead + end + 1]);
            })
        });
        let causes = analyzed(&slow, Some(&normal)).analysis.root_causes;
        assert_eq!(services(&causes), ["stock"], "{has_client} {ahead}");
        assert!(tables(&slow).operations[1].self_total_ns <= 40 * 4_000_000, "{has_client} {ahead}");
    }
}

#[test]
fn a_job_that_sends_itself_again_does_not_wait_in_a_queue() {
    let [normal, refused] = [0, 3].map(|refusals: u64| {
        record(40, |request| {
            let mut parent = request.root(5).id;
            for attempt in 0..=refusals {
                let (start, sender) = (4 + 400 * attempt, if attempt == 0 { "web" } else { "worker" });
                let sent = (start + 11).saturating_sub(400);
                let send = request.span(parent, sender, "send", PRODUCER, [sent, sent + 1]).id;
                parent = request.span(send, "worker", "run", CONSUMER, [start, start + 13]).id;
                request.call(parent, "mail", [start, start + 10])[1].error = (attempt < refusals).then_some("busy");
            }
        })
    });
    assert_eq!(likely(&refused, &normal), ["mail"]);
}

#[test]
fn a_wait_matters_by_the_time_of_its_job() {
    let [normal, later, late] = [6, 16, 600].map(|wait| {
        record(40, |request| {
            request.root(8);
            request.span(1, "web", "send", PRODUCER, [1, 2]);
            let start = 2 + if request.number == 0 { 0 } else { wait };
            request.span(2, "worker", "run", CONSUMER, [start, start + 300]);
        })
    });
    assert_eq!([likely(&later, &normal), likely(&late, &normal)], [vec![], vec!["worker"]]);
}

#[test]
fn a_job_without_a_status_has_the_error_that_its_waiter_repeats() {
    for (raised, culprit) in [("no paper", "worker"), ("Error: no paper", "worker"), ("no session", "web")] {
        let data = record(60, |request| {
            let fails = request.number.is_multiple_of(3);
            request.root(50).error = fails.then_some(raised);
            request.span(1, "web", "send", PRODUCER, [1, 2]);
            for &times in if fails { &[[4, 25], [27, 49]][..] } else { &[[4, 49]] } {
                let job = request.span(2, "worker", "run", CONSUMER, times);
                job.events.extend(fails.then(|| (times[1], "stopped because no paper".to_owned())));
            }
        });
        let found = causes(&data);
        assert!(services(&found) == [culprit] && found[0].reason.contains(raised), "{found:?}");
        assert!(culprit == "web" || found[0].reason.contains("40 of 80"), "{found:?}");
    }
}
