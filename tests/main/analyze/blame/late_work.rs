//! Work that outlasts its request, and spans that stop waiting for it.

use super::*;
use causet_report::outcome::PathStep;

fn path(data: &Data) -> Vec<PathStep> {
    analyzed(data, None).analysis.tables.unwrap().slowest.remove(0).critical_path
}

fn milliseconds(path: &[PathStep], operation: &str) -> u64 {
    path.iter().filter(|step| step.span.operation == operation).map(|step| step.self_ns / 1_000_000).sum()
}

#[test]
fn the_path_of_a_chain_of_messages_has_each_wait_and_fills_the_trace() {
    for seed in 0..40 {
        let waits = Vec::from_iter((0..=seed % 4).map(|hop| 50 + mixed(seed * 4 + hop) % 5000));
        let data = record(1, |request| {
            let (mut parent, mut now) = (request.root(30).id, 0);
            for (hop, wait) in waits.iter().enumerate() {
                let service = request.spans[parent as usize - 1].resource[0].1.clone();
                let sender = request.span(parent, &service, "send", PRODUCER, [now + 10, now + 15]).id;
                now += 15 + wait;
                request.span(sender, "audit", "log", CONSUMER, [now - 20, now - 10]);
                parent = request.span(sender, &format!("worker-{hop}"), "run", CONSUMER, [now, now + 40]).id;
            }
        });

        let (path, queued) = (path(&data), waits.iter().sum::<u64>());
        assert_eq!(milliseconds(&path, "[queue] run"), queued, "{path:?}");
        let whole_ms = queued + 15 * waits.len() as u64 + 40;
        assert_eq!(path.iter().map(|step| step.self_ns).sum::<u64>(), whole_ms * 1_000_000, "{path:?}");
    }
}

#[test]
fn the_pause_before_a_late_retry_is_no_queue() {
    let path = path(&record(1, |request| {
        request.root(30);
        request.span(1, "web", "send", PRODUCER, [10, 15]);
        request.span(2, "worker", "run", CONSUMER, [115, 125]).fails("busy");
        request.span(2, "worker", "run", CONSUMER, [2125, 2135]);
    }));
    assert_eq!(["[queue] run", "[retry pause] run", "run"].map(|name| milliseconds(&path, name)), [100, 2000, 20]);
}

#[test]
fn only_an_error_that_every_trace_has_opens_the_report() {
    for (last, is_common) in [(Some("refused"), true), (Some("disk full"), false), (None, false)] {
        let data = record(4, |request| {
            request.root(30);
            request.span(1, "web", "PUT", CLIENT, [1, 29]).error =
                if request.number == 3 { last } else { Some("refused") };
        });
        let text = super::openings::saved(&data).run("analyze spans.json -q").stdout;
        assert_eq!(text.starts_with("every trace has the same error in web `PUT`"), is_common, "{text}");
    }
}

#[test]
fn a_visit_that_fails_beside_a_running_call_has_waited_unless_another_call_failed() {
    for (has_failed_call, blamed) in [(false, "stock"), (true, "prices")] {
        let [normal, now] = [false, true].map(|is_faulty| {
            record(40, |request| {
                let end = request.noise(4) + if is_faulty { 430 } else { 20 };
                request.root(end + 3).error = is_faulty.then_some("oops");
                request.call(1, "stock", [1, if is_faulty { 900 } else { end }]);
                for span in request.call(1, "prices", [1, if has_failed_call { end } else { 10 }]) {
                    span.error = (is_faulty && has_failed_call).then_some("no price");
                }
            })
        });
        let found = likely(&now, &normal);
        assert!(found.iter().any(|service| service == blamed) && !found.contains(&"web".to_owned()), "{found:?}");
    }
}

#[test]
fn a_timeout_names_no_call_that_had_finished() {
    let [normal, now] = [false, true].map(|is_faulty| {
        record(40, |request| {
            let noise = request.noise(4);
            request.root(if is_faulty { 100 } else { 305 + noise }).error = is_faulty.then_some("oops");
            request.span(1, "prices", "quote", SERVER, [1, 5]);
            request.call(1, "stock", [2, 300 + noise]);
        })
    });
    let causes = analyzed(&now, Some(&normal)).analysis.root_causes;
    assert!(causes[0].service == "web" && !causes[0].reason.contains("quote"), "{causes:?}");
}

#[test]
fn the_opening_of_several_traces_names_a_queue_after_the_response() {
    for (wait, is_named) in [(3000, true), (5, false)] {
        let data = record(6, |request| {
            request.root(30);
            request.span(1, "web", "send", PRODUCER, [10, 15]);
            request.span(2, "worker", "run", CONSUMER, [15 + wait, 25 + wait]);
        });
        let text = super::openings::saved(&data).run("analyze spans.json").stdout;
        let mut sentences = text.lines().filter(|line| line.starts_with("in the slowest trace, "));
        assert_eq!(sentences.any(|line| line.contains("[queue] run (3.00 s)")), is_named, "{text}");
    }
}

#[test]
fn fragments_without_a_root_are_no_reference() {
    for has_roots in [true, false] {
        let data = record(120, |request| {
            let (is_late, noise) = (request.number >= 60, request.noise(4));
            let end = noise + if is_late { 300 } else { 20 };
            let parent = if is_late || has_roots { request.root(end + 2).id } else { 99 };
            request.span(parent, "stock", "handle", SERVER, [1, end]);
        });
        let analysis = analyzed(&data, None).analysis;
        assert_eq!(services(&analysis.root_causes).contains(&"stock"), has_roots, "{:?}", analysis.root_causes);
        assert!(!analysis.steady);
    }
}
