//! A store with three servers, of which only the spans of clients are known. Each outage has a twin that is none.

use super::{CLIENT, Request, analyzed, brief, record};
use causet_analyses::detect::Availability;
use causet_pipeline::Data;
use causet_report::outcome::{Confidence, Report};
use causet_traces::calls::Family;
use causet_traces::store::{Any, NewSpan, StoreBuilder};
use std::ops::Range;

const SERVERS: [&str; 3] = ["kv-1", "kv-2", "kv-3"];
/// In milliseconds since the start of the recording, which lasts 30 s.
const ELECTION: Range<u64> = 10_000..12_000;

#[derive(Clone, Copy)]
enum Fate {
    Succeeds,
    Fails,
    IsRejected,
    Conflicts,
    TimesOut,
    SucceedsAt(u64),
    IsNotMade,
}

/// Each server gets a call every 50 ms, whose fate depends on the server and the time.
fn store(fate: impl Fn(&str, u64) -> Fate) -> Data {
    record(60, |request: &mut Request| {
        let begin = request.number * 500;
        request.root(3000);
        for (start, server) in (0..30).map(|call| (call * 50 / 3, SERVERS[call as usize % 3])) {
            let (end, fate) = (start + 5, fate(server, begin + start));
            let end = match fate {
                Fate::IsNotMade => continue,
                Fate::SucceedsAt(time) => end.max(time - begin),
                Fate::TimesOut => start + 2500,
                _ => end,
            };

            let call = request.span(1, "web", "get", CLIENT, [start, end]);
            call.with("db.system.name", "kv").with("server.address", server);
            match fate {
                Fate::Fails | Fate::TimesOut => _ = call.fails("no leader"),
                Fate::Conflicts => _ = call.fails("duplicate").with("db.response.status_code", 23505),
                Fate::IsRejected => _ = call.fails("key not found"),
                _ => {}
            }
        }
    })
}

/// All calls meet one fate during the election, and those to `kv-2` another one afterwards.
fn failover(during: Fate, leader: Fate) -> Data {
    store(|server, time| match time {
        _ if ELECTION.contains(&time) => during,
        _ if time >= ELECTION.end && server == "kv-2" => leader,
        _ => Fate::Succeeds,
    })
}

fn outages(report: &Report) -> Vec<&str> {
    report.analysis.outages().map(|outage| &*outage.title).collect()
}

#[test]
fn what_happens_after_the_recovery_names_the_server() {
    for (leader, suspect, confidence, words) in [
        (Fate::Fails, "kv-2", Confidence::High, "kv-2 kept failing for 1"),
        (Fate::IsNotMade, "kv-2", Confidence::Medium, "kv-2 stayed silent afterwards and is a possible cause"),
        (Fate::Succeeds, "kv", Confidence::Medium, "the spans don't show which server failed"),
    ] {
        let report = analyzed(&failover(Fate::Fails, leader), None);
        let text = brief(&report);
        assert!(text.lines().next().unwrap().contains("no call to kv succeeded for 1.99 s"), "{text}");
        assert!(text.contains(", from 22:13:30: 120 calls failed"), "{text}");
        assert!(outages(&report)[0].contains(words), "{text}");

        let likely = report.analysis.root_causes.iter().filter(|cause| cause.confidence > Confidence::Low);
        assert_eq!(Vec::from_iter(likely.map(|cause| (&*cause.service, cause.confidence))), [(suspect, confidence)]);
    }
}

#[test]
fn a_stray_error_or_a_long_quiet_time_does_not_change_the_suspect() {
    let mut spans = StoreBuilder::new();
    let stray = store(|server, time| match (server, time) {
        _ if ELECTION.contains(&time) => Fate::Fails,
        ("kv-2", 12_000..) | ("kv-3", 12_000..12_700) => Fate::IsNotMade,
        ("kv-3", 12_700..12_750) => Fate::Fails,
        _ => Fate::Succeeds,
    });
    spans.append_store(&stray.spans);

    let [system, kv] = ["db.system.name", "kv"].map(|text| spans.string(text));
    let (attributes, start) = (spans.rows(&[(system, Any::Str(kv))]), 1_700_086_400_000_000_000);
    spans.span(NewSpan { trace_id: 1, id: 1, kind: CLIENT, start, end: start + 1, attributes, ..NewSpan::default() });

    let report = analyzed(&Data::from(spans.finish()), None);
    assert!(!outages(&report)[0].contains("kv-3"), "{}", brief(&report));
}

#[test]
fn calls_that_wait_at_all_servers_are_an_outage() {
    let report = analyzed(&failover(Fate::SucceedsAt(ELECTION.end), Fate::Fails), None);
    assert!(
        outages(&report)[0].contains("calls waited, at several addresses; kv-2 kept failing"),
        "{}",
        brief(&report)
    );
}

#[test]
fn an_outage_may_last_to_the_end_but_needs_a_success_before() {
    let lasting = analyzed(&store(|_, time| if time < 20_000 { Fate::Succeeds } else { Fate::Fails }), None);
    assert!(outages(&lasting)[0].starts_with("no call to kv succeeded for at least 9.99 s"), "{}", brief(&lasting));

    let starting = analyzed(&store(|_, time| if time < 3_000 { Fate::Fails } else { Fate::Succeeds }), None);
    assert!(outages(&starting).is_empty());
}

#[test]
fn these_are_no_outages() {
    let quiet_between_errors = store(|_, time| match time {
        10_000..10_100 | 14_000..14_100 => Fate::Fails,
        10_100..14_000 => Fate::IsNotMade,
        _ => Fate::Succeeds,
    });
    let slow_queries = store(|server, time| match server {
        _ if !ELECTION.contains(&time) => Fate::Succeeds,
        "kv-1" => Fate::SucceedsAt(ELECTION.end),
        _ => Fate::IsNotMade,
    });
    let twins = [
        failover(Fate::IsNotMade, Fate::Succeeds),
        failover(Fate::IsRejected, Fate::Succeeds),
        failover(Fate::Succeeds, Fate::Fails),
        failover(Fate::Conflicts, Fate::Succeeds),
        store(|server, time| if server == "kv-2" && time > 29_000 { Fate::TimesOut } else { Fate::Succeeds }),
        quiet_between_errors,
        slow_queries,
    ];
    for (number, twin) in twins.iter().enumerate() {
        assert_eq!(outages(&analyzed(twin, None)), [""; 0], "{number}");
    }
}

#[test]
fn parts_of_the_traces_add_up_to_the_whole() {
    let spans = failover(Fate::Fails, Fate::Fails).spans;
    let mut merged = Availability::default();
    for part in 0..7 {
        let part = spans.select(&Vec::from_iter(spans.iter().map(|span| span.trace() % 7 == part)));
        merged.merge(Availability::of(&part, &Family::new(&part), false));
    }

    let whole = Availability::of(&spans, &Family::new(&spans), true);
    assert_eq!(merged, whole);
    assert_eq!((whole.outages().len(), merged.outages_since(&whole, &[]).len()), (1, 0));
}
