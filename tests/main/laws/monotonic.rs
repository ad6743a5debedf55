//! Worse input never gets a better verdict, and no input is worse than itself.

use crate::kit::{Desk, Draws, Random};
use crate::released::verdicts::Judgment;
use causet_report::outcome::Severity;
use causet_report::statistics::mixed;
use causet_traces::store::{NewSpan, SpanStore, StoreBuilder};
use std::collections::BTreeMap;
use std::ops::Range;

const REQUESTS: u64 = 480;
/// Each service has two routes, and three replicas.
const ROUTES: u64 = 4;
const SERVICES: [&str; 2] = ["cart", "stock"];

#[derive(Clone, Copy, Debug)]
enum Harm {
    /// The requests take this percentage of their usual time.
    Slow(u64),
    /// This percentage of them fails.
    Failing(u64),
    FailingReplica,
}

const HARMS: [Harm; 7] = [
    Harm::Slow(130),
    Harm::Slow(220),
    Harm::Slow(500),
    Harm::Slow(1600),
    Harm::Failing(35),
    Harm::Failing(100),
    Harm::FailingReplica,
];

#[derive(Clone, Debug)]
struct Fault {
    route: u64,
    harm: Harm,
    requests: Range<u64>,
}

/// A recording of a shop. A request has the same random numbers, whatever the faults are.
fn record(seed: u64, faults: &[Fault], is_kept: impl Fn(u64) -> bool) -> SpanStore {
    let mut builder = StoreBuilder::new();
    for request in (0..REQUESTS).filter(|request| is_kept(*request)) {
        let noise = mixed(seed << 32 | (request + 1));
        let (route, replica) = (request % ROUTES, request % 3);

        let mut work_us = 18_000 + noise % 4000;
        let mut fails = false;
        for fault in faults.iter().filter(|fault| fault.route == route && fault.requests.contains(&request)) {
            match fault.harm {
                Harm::Slow(percent) => work_us = work_us * percent / 100,
                Harm::Failing(percent) => fails |= (noise >> 32) % 100 < percent,
                Harm::FailingReplica => fails |= replica == 0,
            }
        }

        let service = SERVICES[route as usize / 2];
        let instance = format!("{service}-{replica}");
        let web = builder.resource_of(&[("service.name", "web")]);
        let worker = builder.resource_of(&[("service.name", service), ("service.instance.id", &instance)]);
        let name = builder.string(["GET /items", "GET /total", "GET /shelf", "GET /orders"][route as usize]);
        let begin = 1_700_000_000_000_000_000 + request * 500_000_000;
        for (id, resource, kind) in [(1, web, 2), (2, web, 3), (3, worker, 2)] {
            builder.span(NewSpan {
                trace_id: noise.into(),
                id,
                parent: id - 1,
                name,
                resource,
                kind,
                start: begin + id * 100_000,
                end: begin + (work_us + 600 - id * 100) * 1000,
                status_code: if fails { 2 } else { 0 },
                ..NewSpan::default()
            });
        }
    }
    builder.finish()
}

fn project() -> Desk {
    Desk::with(&[("causet.toml", "[analyze]")])
}

/// The highest severity that the collector announces.
#[cfg(feature = "collect")]
#[expect(clippy::disallowed_methods, reason = "simulated time needs an instant to start from")]
fn announced(spans: &SpanStore) -> Option<Severity> {
    let options = causet_collect::CollectOptions::default();
    let start = std::time::Instant::now();
    let mut live = causet_collect::LiveTraces::new(&options, start);
    live.add(spans, start + options.delay);

    let (snapshot, news) = live.judge(start + options.delay * 3, true).unwrap();
    let news = news?.analysis;
    let causes = news
        .root_causes
        .iter()
        .filter_map(|cause| causet_analyses::root_cause::finding_of(&snapshot.report.analysis, cause));
    causes.chain(&news.findings).map(|finding| finding.severity).max()
}

/// By verb: the highest value of `--fail-on` that fails.
fn verdicts(folder: &Desk, spans: &SpanStore) -> BTreeMap<&'static str, Option<Severity>> {
    folder.save("head", "otlp-proto", spans);
    let mut verdicts = BTreeMap::new();
    for command in ["diff base head", "analyze head", "analyze head --reference base", "gate head"] {
        let judgment = Judgment::of(folder, command);
        assert_eq!(judgment.exit_code == 1, judgment.severity() >= Some(Severity::Medium), "{command}");
        verdicts.insert(command, judgment.severity());
    }
    #[cfg(feature = "collect")]
    verdicts.insert("collect", announced(spans));
    verdicts
}

/// Faults of different routes. The first seeds are the cases that chance seldom finds.
fn faults(seed: u64) -> Vec<Fault> {
    let mut random = Random::new(seed);
    let onsets = match seed {
        // An outage too short for the table of calls, and a slight change that is in it.
        0 => vec![(Harm::Failing(100), 440), (Harm::Slow(130), 0)],
        // Errors that outrank a more severe slowdown of the same service.
        1 => vec![(Harm::Slow(1600), 280), (Harm::Failing(70), 280)],
        _ => (0..3).map(|_| (HARMS[random.index(7)], [0, 280, 400][random.index(3)])).collect(),
    };
    (0..).zip(onsets).map(|(route, (harm, onset))| Fault { route, harm, requests: onset..REQUESTS }).collect()
}

#[test]
fn a_further_fault_never_lowers_a_verdict() {
    let folder = project();
    folder.save("base", "otlp-proto", &record(1000, &[], |_| true));
    let mut breaches = Vec::new();
    let mut worst = BTreeMap::new();

    for seed in 0..crate::sized(1, 20) {
        let all = faults(seed);
        let mut before = BTreeMap::new();
        for count in 1..=all.len() {
            let faults = &all[..count];
            let after = verdicts(&folder, &record(seed, faults, |_| true));
            for (verb, was) in before {
                if after[verb] < was {
                    breaches.push(format!("seed {seed}, {verb}: {was:?} became {:?} with {faults:?}", after[verb]));
                }
                let known = worst.entry(verb).or_insert(was);
                *known = was.max(*known);
            }
            before = after;
        }
    }

    assert!(breaches.is_empty(), "{}", breaches.join("\n"));
    assert!(worst.values().all(|severity| *severity >= Some(Severity::Medium)), "each verb must fail: {worst:?}");
}

#[test]
fn a_second_fault_of_one_route_never_lowers_a_verdict() {
    let folder = project();
    folder.save("base", "otlp-proto", &record(1000, &[], |_| true));
    let mut breaches = Vec::new();

    for (seed, first) in (0..).zip(HARMS).step_by(crate::stride()) {
        let faults = |second| [first, second].map(|harm| Fault { route: 0, harm, requests: 280..REQUESTS });
        let before = verdicts(&folder, &record(seed, &faults(first)[..1], |_| true));
        for second in HARMS.into_iter().cycle().skip(seed as usize + 3).take(HARMS.len() / crate::stride()) {
            let after = verdicts(&folder, &record(seed, &faults(second), |_| true));
            for (verb, was) in before.iter().filter(|(verb, was)| after[*verb] < **was) {
                breaches.push(format!("{verb}: {was:?} for {first:?} became {:?} with {second:?}", after[verb]));
            }
        }
    }
    assert!(breaches.is_empty(), "{}", breaches.join("\n"));
}

#[test]
fn a_dead_replica_stays_critical_while_its_peers_fail_too() {
    let folder = project();
    folder.save("base", "otlp-proto", &record(1000, &[], |_| true));

    for percent in [15, 35, 60] {
        let faults = [Harm::FailingReplica, Harm::Failing(percent)].map(|harm| Fault {
            route: 0,
            harm,
            requests: 160..REQUESTS,
        });
        folder.save("head", "otlp-proto", &record(percent, &faults, |_| true));
        for command in ["diff base head", "analyze head"] {
            assert_eq!(Judgment::of(&folder, command).severity(), Some(Severity::Critical), "{command}, {percent} %");
        }
    }
}

#[test]
fn an_incident_is_no_regression_from_itself_or_from_its_other_half() {
    let folder = project();
    let seeds: u64 = crate::sized(2, 35);
    let mut differing_halves = Vec::new();

    for seed in 0..seeds {
        let start = 150 + mixed(seed) % 200;
        let faults = [Fault { route: seed % ROUTES, harm: HARMS[seed as usize % 7], requests: start..start + 130 }];
        folder.save("all", "otlp-proto", &record(seed, &faults, |_| true));
        assert_eq!(Judgment::of(&folder, "diff all all").severity(), None, "seed {seed}: {faults:?}");

        for (name, side) in [("one", 0), ("other", 1)] {
            folder.save(name, "otlp-proto", &record(seed, &faults, |request| mixed(request << 16 | seed) % 2 == side));
        }
        differing_halves.extend(Judgment::of(&folder, "diff one other").severity().map(|_| seed));
    }

    // The calls, the causes and the incidents are each tested at a level of 1 %.
    assert!(differing_halves.len() as u64 <= (3 * seeds).div_ceil(100), "seeds {differing_halves:?}");
}

#[test]
fn a_milder_incident_in_the_base_excuses_nothing() {
    let folder = project();
    for (name, percent) in [("base", 200), ("head", 3000)] {
        let fault = Fault { route: 0, harm: Harm::Slow(percent), requests: 400..REQUESTS };
        folder.save(name, "otlp-proto", &record(percent, &[fault], |_| true));
    }
    let judgment = Judgment::of(&folder, "diff base head");
    assert_eq!((judgment.exit_code, &*judgment.report.analysis.root_causes[0].service), (1, "cart"));
}
