//! The live search for causes, in simulated time: services export their spans in batches, as SDKs do.

#![expect(clippy::disallowed_methods, reason = "simulated time needs an instant to start from")]

use causet_collect::{CollectOptions, LiveTraces, Snapshot};
use causet_report::outcome::{IncidentEvent, IncidentNews, Report, RootCause};
use causet_report::statistics::mixed;
use causet_traces::store::{NewSpan, SpanLog, StoreBuilder};
use std::time::{Duration, Instant};

/// Times are milliseconds since the start.
const SECOND: u64 = 1000;
/// The default of SDKs.
const BATCH: u64 = 5 * SECOND;
const START_NS: u64 = 1_700_000_000_000_000_000;

/// `web` calls `stock`, which queries a database that records nothing.
#[derive(Clone, Copy)]
struct Shop {
    requests_per_second: u64,
    /// By the start of a request: how many times slower `stock` is; 0 if it fails.
    factor: fn(u64) -> u64,
    /// When `web` and `stock` export, within a period.
    phases: [u64; 2],
    /// `stock` exports nothing in this time.
    stall: (u64, u64),
    /// `stock` has another instance id from then on.
    restart: u64,
    /// Nothing is exported from then on.
    end: u64,
    seed: u64,
}

const SHOP: Shop = Shop {
    requests_per_second: 10,
    factor: |_| 1,
    phases: [0, 2000],
    stall: (0, 0),
    restart: u64::MAX,
    end: u64::MAX,
    seed: 0,
};

impl Shop {
    /// The spans of a service that ended in a period, and the errors that it logged.
    fn batch(&self, service: usize, ended: std::ops::Range<u64>, live: &mut LiveTraces, now: Instant) {
        let (mut builder, step) = (StoreBuilder::new(), SECOND / self.requests_per_second);
        for request in ended.start.saturating_sub(SECOND) / step..=ended.end / step {
            let (start, factor) = (request * step, (self.factor)(request * step));
            let random = mixed(self.seed << 32 | request);
            let trace_id = u128::from(random) << 64 | u128::from(random | 1);
            // In microseconds.
            let [query, work] = [2000 + random % 1500, (8000 + (random >> 20) % 6000) * factor.max(1)];
            let whole = query + work + 2000;
            let instance = if start < self.restart { "old" } else { "new" };
            let spans = match service {
                0 => [(1, "GET /", 2, 0, whole), (2, "GET", 3, 300, whole - 300)],
                _ => [(3, "GET /stock", 2, 600, whole - 600), (4, "SELECT", 3, 700, 700 + query)],
            };
            let names =
                [("service.name", ["web", "stock"][service]), ("service.instance.id", ["one", instance][service])];
            for (id, name, kind, from, to) in spans.into_iter().filter(|span| ended.contains(&(start + span.4 / 1000)))
            {
                let [start, end] = [from, to].map(|micros| START_NS + start * 1_000_000 + micros * 1000);
                let status_code = if factor == 0 && id < 4 { 2 } else { 0 };
                let (name, resource) = (builder.string(name), builder.resource_of(&names));
                let span = NewSpan { trace_id, id, parent: id - 1, name, kind, start, end, ..NewSpan::default() };
                builder.span(NewSpan { status_code, resource, ..span });
                if factor == 0 && id == 3 {
                    live.add_logs(vec![SpanLog::new((trace_id, id), end, (17, ""), "out of connections", None)]);
                }
            }
        }
        live.add(&builder.finish(), now);
    }

    /// The causes that are announced, with their times, and the last analysis. It is judged every `period`.
    fn run(&self, length: u64, period: u64) -> (Vec<(u64, RootCause)>, Snapshot) {
        let (news, last) = self.follow(&CollectOptions::default(), length, period);
        let causes =
            |(time, news): (u64, Report)| news.analysis.root_causes.into_iter().map(move |cause| (time, cause));
        (news.into_iter().flat_map(causes).collect(), last)
    }

    /// What happens to incidents, if a level counts as normal after two minutes.
    fn incidents(&self, length: u64) -> Vec<IncidentNews> {
        let options = CollectOptions { lasting_after: Duration::from_secs(120), ..CollectOptions::default() };
        self.follow(&options, length, BATCH).0.into_iter().flat_map(|(_, news)| news.incident_news).collect()
    }

    fn follow(&self, options: &CollectOptions, length: u64, period: u64) -> (Vec<(u64, Report)>, Snapshot) {
        let begin = Instant::now();
        let mut live = LiveTraces::new(options, begin);
        let (mut exported, mut all_news, mut last) = ([0; 2], Vec::new(), Snapshot::default());
        for time in (500..=length).step_by(500) {
            let now = begin + Duration::from_millis(time);
            for service in [0, 1] {
                let is_stalled = service == 1 && (self.stall.0..self.stall.1).contains(&time);
                if time % BATCH == self.phases[service] && !is_stalled && time < self.end {
                    self.batch(service, std::mem::replace(&mut exported[service], time)..time, &mut live, now);
                }
            }
            if let Some((snapshot, news)) = (time % period == 0).then(|| live.judge(now, false)).flatten() {
                all_news.extend(news.map(|news| (time, news)));
                last = snapshot;
            }
        }
        (all_news, last)
    }
}

fn events(incidents: &[IncidentNews]) -> Vec<IncidentEvent> {
    incidents.iter().map(|news| news.event).collect()
}

/// The whole seconds since the start.
fn second(ns: u64) -> u64 {
    (ns - START_NS) / 1_000_000_000
}

fn services(causes: &[(u64, RootCause)]) -> Vec<&str> {
    causes.iter().map(|(_, cause)| &*cause.service).collect()
}

#[test]
fn a_tenfold_slowdown_after_10_s_is_named_within_15_s() {
    let is_exhaustive = std::env::var_os("CAUSET_EXHAUSTIVE").is_some();
    let all = (0..100).map(|at| [at / 10 * 500, at % 10 * 500]);
    for (seed, phases) in (0..).zip(all).step_by(if is_exhaustive { 1 } else { 37 }) {
        let shop = Shop { factor: |start| if start < 10 * SECOND { 1 } else { 10 }, phases, seed, ..SHOP };
        let (causes, _) = shop.run(25 * SECOND, SECOND);
        assert_eq!(services(&causes), ["stock"], "{phases:?}");
        assert!(causes[0].0 > 10 * SECOND, "{phases:?}");
    }
}

#[test]
fn normal_traffic_has_no_cause_although_an_exporter_stalls() {
    let seeds = if std::env::var_os("CAUSET_EXHAUSTIVE").is_some() { 50 } else { 1 };
    for seed in 0..seeds {
        let (causes, last) = Shop { stall: (21 * SECOND, 24 * SECOND), seed, ..SHOP }.run(40 * SECOND, SECOND);
        assert_eq!(causes, [], "seed {seed}");
        assert_eq!(last.report.analysis.findings, [], "seed {seed}");
        // The first traces are not lost, although a call to the database has no child.
        assert_eq!(last.report.analysis.summary.unwrap().traces, 35 * SHOP.requests_per_second);
    }
}

#[test]
fn an_incident_is_announced_once_and_shown_for_as_long_as_it_lasts() {
    let lasting = Shop { requests_per_second: 4, restart: 50 * SECOND, ..SHOP };
    let lasting = Shop { factor: |start| if start < 20 * SECOND { 1 } else { 10 }, ..lasting };
    let (causes, last) = lasting.run(120 * SECOND, 10 * SECOND);
    assert_eq!(services(&causes), ["stock"]);
    assert!(last.report.analysis.summary.unwrap().start_ns > START_NS + 20_000_000_000, "no normal trace is left");
    assert_eq!(last.report.analysis.root_causes[0].service, "stock");

    let over = Shop { factor: |start| if (20 * SECOND..40 * SECOND).contains(&start) { 10 } else { 1 }, ..lasting };
    let (causes, last) = over.run(140 * SECOND, 10 * SECOND);
    assert_eq!((services(&causes), &last.report.analysis.root_causes[..]), (vec!["stock"], &[][..]));
}

#[test]
fn two_incidents_of_one_service_are_opened_and_resolved_each() {
    let factor = |start| if matches!(start / SECOND, 30..45 | 100..190) { 10 } else { 1 };
    let incidents = Shop { requests_per_second: 4, factor, ..SHOP }.incidents(250 * SECOND);
    assert_eq!(events(&incidents), [IncidentEvent::Opened, IncidentEvent::Resolved].repeat(2));

    let ids = Vec::from_iter(incidents.iter().map(|news| &news.incident.id));
    assert!(ids[0] == ids[1] && ids[1] != ids[2] && ids[2] == ids[3], "{ids:?}");
    let periods =
        [1, 3].map(|at| [incidents[at].incident.start_ns, incidents[at].incident.end_ns.unwrap()].map(second));
    assert_eq!(periods, [[30, 44], [100, 189]]);
}

#[test]
fn a_steady_level_becomes_the_normal_one_unless_requests_fail() {
    let slower = Shop { requests_per_second: 4, factor: |start| if start < 30 * SECOND { 1 } else { 10 }, ..SHOP };
    assert_eq!(events(&slower.incidents(260 * SECOND)), [IncidentEvent::Opened, IncidentEvent::Lasting]);

    let failing = Shop { factor: |start| u64::from(start < 30 * SECOND), ..slower };
    assert_eq!(events(&failing.incidents(260 * SECOND)), [IncidentEvent::Opened]);

    let rising = Shop { factor: |start| 1 << ((start + 10 * SECOND) / (40 * SECOND)), ..slower };
    assert_eq!(events(&rising.incidents(220 * SECOND)), [IncidentEvent::Opened]);
}

#[test]
fn silence_resolves_no_incident() {
    let factor = |start| u64::from(start < 30 * SECOND);
    let shop = Shop { requests_per_second: 4, factor, end: 70 * SECOND, ..SHOP };
    assert_eq!(events(&shop.incidents(800 * SECOND)), [IncidentEvent::Opened]);
}

#[test]
fn a_speed_up_is_not_announced() {
    let shop = Shop { requests_per_second: 4, factor: |start| if start < 40 * SECOND { 10 } else { 1 }, ..SHOP };
    assert_eq!(shop.run(80 * SECOND, 10 * SECOND).0, []);
}

#[test]
fn traces_that_are_cut_by_the_end_are_not_analyzed() {
    let mut live = LiveTraces::new(&CollectOptions::default(), Instant::now());
    let now = Instant::now() + CollectOptions::default().delay;
    SHOP.batch(0, 0..2 * SECOND, &mut live, now);
    SHOP.batch(1, 0..SECOND, &mut live, now);
    assert!(live.judge(now, false).is_none());
    assert_eq!(live.judge(now, true).unwrap().0.data.spans.len(), 10 * 4);
}

#[test]
fn a_live_cause_quotes_the_log_that_came_before_its_span() {
    let (causes, _) = Shop { factor: |start| u64::from(start < 10 * SECOND), ..SHOP }.run(24 * SECOND, 2 * SECOND);
    assert_eq!(services(&causes), ["stock"]);
    assert!(causes[0].1.reason.contains("out of connections"), "{}", causes[0].1.reason);
}
