//! How often chance alone gets a cause, if samples are small and unequal, and the mix of routes differs between them.

use crate::kit::{Draws, MS, Random};
use crate::sized;
use causet_analyses::root_cause::{Traffic, compare, suspects};
use causet_report::outcome::{Analysis, Confidence, RootCause};
use causet_report::statistics::mixed;
use causet_traces::calls::Family;
use causet_traces::store::{NewSpan, SpanStore, StoreBuilder};

const ROUTES: [&str; 6] = ["/books", "/basket", "/search", "/account", "/orders", "/help"];

/// Log-normal durations with a second, slow mode.
#[derive(Clone, Copy)]
struct Route {
    requests: usize,
    median_ms: f64,
    sigma: f64,
    slow_share: f64,
    slow_factor: f64,
}

const STEADY: Route = Route { requests: 60, median_ms: 5.0, sigma: 0.1, slow_share: 0.0, slow_factor: 4.0 };

impl Route {
    fn random(random: &mut Random) -> Self {
        Self {
            median_ms: random.choose(&[2.0, 5.0, 40.0]),
            sigma: random.choose(&[0.1, 0.3, 0.9]),
            slow_share: random.choose(&[0.0, 0.1, 0.4]),
            slow_factor: random.choose(&[4.0, 20.0]),
            ..STEADY
        }
    }

    fn with_random_traffic(self, random: &mut Random) -> Self {
        Self { requests: random.choose(&[2, 3, 6, 12, 40, 100]), ..self }
    }
}

/// A minute of requests to one service.
fn record(routes: &[Route], random: &mut Random) -> SpanStore {
    let mut builder = StoreBuilder::new();
    let resource = builder.resource_of(&[("service.name", "shop")]);

    for (route, name) in routes.iter().zip(ROUTES) {
        let name = builder.string(name);
        for _ in 0..route.requests {
            let factor = if random.unit() < route.slow_share { route.slow_factor } else { 1.0 };
            let ms = factor * route.median_ms * random.log_normal(route.sigma);
            let start = 1_800_000_000_000 * MS + random.below(60_000 * MS);
            let end = start + (ms * MS as f64) as u64;

            let trace_id = mixed(start).into();
            builder.span(NewSpan { trace_id, id: 1, kind: 2, name, start, end, resource, ..NewSpan::default() });
        }
    }
    builder.finish()
}

fn traffic(routes: &[Route], random: &mut Random) -> Traffic {
    let store = record(routes, random);
    Traffic::new(&store, &Family::new(&store))
}

/// The causes of any confidence.
fn causes(before: &[Route], now: &[Route], random: &mut Random) -> Vec<RootCause> {
    let normal = traffic(before, random);
    let store = record(now, random);

    let mut analysis = Analysis::default();
    compare(&store, &Family::new(&store), Some(&normal), &mut analysis);
    analysis.root_causes
}

#[test]
fn at_most_2_percent_of_comparisons_without_a_change_get_a_cause() {
    let comparisons: u64 = sized(300, 3000);
    let mut alarms = Vec::new();

    for seed in 0..comparisons {
        let random = &mut Random::new(mixed(seed));
        let routes: Vec<Route> = (0..2 + seed % 3).map(|_| Route::random(random)).collect();
        let before: Vec<Route> = routes.iter().map(|route| route.with_random_traffic(random)).collect();
        let now: Vec<Route> = routes.iter().map(|route| route.with_random_traffic(random)).collect();

        alarms.extend(causes(&before, &now, random).first().map(|cause| format!("seed {seed}: {}", cause.reason)));
    }

    println!("{} of {comparisons} comparisons get a cause", alarms.len());
    assert!(50 * alarms.len() as u64 <= comparisons, "{alarms:#?}");
}

#[test]
fn a_slight_change_of_one_route_proves_nothing_about_another() {
    let two_modes = Route { slow_share: 0.3, ..STEADY };
    for seed in 0..20 {
        let before = [STEADY, Route { requests: 2 + seed as usize % 5, ..two_modes }];
        let now = [Route { median_ms: 5.8, ..STEADY }, two_modes];

        assert_eq!(causes(&before, &now, &mut Random::new(mixed(seed))), [], "seed {seed}");
    }
}

#[test]
fn stalls_that_are_too_rare_for_any_one_route_are_proven_together() {
    let stalling = Route { slow_share: 0.06, slow_factor: 40.0, ..STEADY };
    let mut found = 0;
    for seed in 0..20 {
        let random = &mut Random::new(mixed(seed));
        let causes = suspects(&traffic(&[STEADY; 6], random), &traffic(&[stalling; 6], random));
        found += usize::from(!causes.is_empty());
    }
    assert!(found >= 18, "{found} of 20");
}

#[test]
fn very_slow_calls_are_only_mentioned_if_the_reference_could_have_had_some() {
    let stalling = [Route { slow_share: 0.1, slow_factor: 40.0, ..STEADY }];
    let mut mentions = 0;
    for seed in 0..20 {
        let random = &mut Random::new(mixed(seed));
        assert_eq!(causes(&[Route { requests: 3, ..STEADY }], &stalling, random), [], "seed {seed}");

        let found = causes(&[STEADY], &stalling, random);
        let unproven = found.iter().filter(|cause| cause.confidence == Confidence::Low);
        mentions += unproven.filter(|cause| cause.reason.contains("may be chance")).count();
    }
    assert!(mentions > 0);
}

#[test]
fn a_lull_does_not_end_a_slowdown_that_has_only_weakened() {
    let normal = traffic(&[Route { requests: 200, slow_share: 0.2, ..STEADY }], &mut Random::new(1));
    for lull in [16, 20, 24, 28, 32] {
        let mut builder = StoreBuilder::new();
        let resource = builder.resource_of(&[("service.name", "shop")]);
        let name = builder.string(ROUTES[0]);

        // At first all requests are slow, then three in five, and in the lull one in four.
        for request in 0..500u64 + lull {
            let is_slow = match request {
                0..350 => true,
                350..500 => request % 5 >= 2,
                _ => request % 4 == 3,
            };
            let start = (1_800_000_000_000 + 200 * request) * MS;
            let end = start + if is_slow { 60 * MS } else { 5 * MS };

            let trace_id = mixed(start).into();
            builder.span(NewSpan { trace_id, id: 1, kind: 2, name, start, end, resource, ..NewSpan::default() });
        }

        let store = builder.finish();
        let mut analysis = Analysis::default();
        compare(&store, &Family::new(&store), Some(&normal), &mut analysis);
        let causes = analysis.root_causes;
        assert!(causes.first().is_some_and(|cause| !cause.reason.contains("is over")), "{lull}: {causes:?}");
    }
}
