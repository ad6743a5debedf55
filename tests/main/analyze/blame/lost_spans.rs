//! A span that never ends is never exported. The error of a call below it still explains that of its visit.

use super::{CLIENT, INTERNAL, Request, SERVER, causes, record, services};
use causet_report::statistics::mixed;
use causet_traces::calls::Family;

/// `web` publishes a task through a span of its library, and fails if `broker` refuses it.
fn publish(request: &mut Request, fails: bool) {
    let (error, end) = (fails.then_some("out of memory"), 30 + request.noise(9));
    request.root(end + 5).error = error;
    request.call(1, "stock", [1, 10]);
    request.span(1, "web", "publish", INTERNAL, [12, end + 1]).error = error;
    request.span(4, "web", "LPUSH", CLIENT, [14, end]).with("server.address", "broker").error = error;
}

#[test]
fn the_cause_is_the_same_without_the_span_above_the_failed_call() {
    for (seed, lost_percent) in [0, 30, 70, 100].repeat(3).into_iter().enumerate() {
        let data = record(200, |request| {
            let noise = mixed(request.number ^ (seed as u64 + 1) << 20);
            let fails = request.number >= 100 && noise % 100 < 80;
            publish(request, fails);
            if fails && noise / 100 % 100 < lost_percent {
                request.spans.remove(3);
            }
        });
        let causes = causes(&data);
        assert_eq!(services(&causes), ["broker"], "{lost_percent} %: {causes:?}");
        let impact = causes[0].impact.as_ref().unwrap();
        assert_eq!(impact.explained, impact.traces, "{lost_percent} %");
    }
}

#[test]
fn a_lost_call_explains_only_the_one_failed_visit_around_it() {
    type Change = fn(&mut Request);
    let changes: [(&str, Change); 5] = [
        ("none", |_| {}),
        ("a later call succeeds", |request| _ = request.span(1, "web", "GET", CLIENT, [41, 42])),
        ("it is in another process", |request| {
            for (at, span) in request.spans.iter_mut().enumerate() {
                span.resource.push(("host.name", if at == 4 { "other" } else { "one" }.to_owned()));
            }
        }),
        ("it outlasts the visit", |request| request.spans[4].times[1] += 60),
        ("two failed visits are around it", |request| {
            request.span(2, "web", "again", SERVER, [2, 50]).error = Some("");
        }),
    ];
    for (name, change) in changes {
        let data = record(1, |request| {
            publish(request, true);
            request.spans[0].times[1] = 60;
            change(request);
            request.spans.remove(3);
        });

        let (store, family) = (&data.spans, Family::new(&data.spans));
        let origins = store.iter().filter(|span| span.kind_number() == SERVER && span.has_failed());
        let blamed = origins.filter(|visit| family.account(store).origin(*visit).name_text() == "LPUSH").count();
        assert_eq!(blamed, usize::from(name == "none"), "{name}");
    }
}

#[test]
fn calls_below_a_lost_span_are_not_missing() {
    for (lost, suspects) in [(1..2, &[][..]), (1..4, &[]), (1..5, &["web"])] {
        let write = |request: &mut Request, is_hit: bool| {
            request.root(40 + request.noise(9));
            request.span(1, "web", "query", INTERNAL, [1, 39]);
            request.call(2, "stock", [5, 9]);
            request.span(2, "web", "parse", INTERNAL, [2, 3]);
            if is_hit {
                request.spans.drain(lost.clone());
            }
        };
        let data = record(200, |request| write(request, request.number % 3 == 0));
        let report = super::analyzed(&data, Some(&record(200, |request| write(request, false))));
        assert_eq!(services(&report.analysis.root_causes), suspects, "{lost:?}");
    }
}
