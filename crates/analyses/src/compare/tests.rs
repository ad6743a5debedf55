//! Made-up traffic with known differences, and without any.

use super::*;
use causet_report::outcome::{Aspect, ChangeKind, Severity, TraceGroup};
use causet_traces::calls::Family;
use causet_traces::store::{Any, NewSpan, SpanStore, StoreBuilder};

/// What can be different in some traces.
#[derive(Clone, Copy, Default)]
struct Made {
    /// Multiplies the time of `payment`.
    factor: u64,
    /// How many in a hundred calls of `payment` take 20 times as long.
    hanging: u64,
    /// How many in a hundred calls of `payment` fail.
    failing: u64,
    /// Whether `cart` is called.
    no_cart: bool,
    /// Whether traces of one region take three times as long.
    slow_region: bool,
    /// Whether calls to one version of `payment` take three times as long.
    slow_version: bool,
}

/// 300 traces: `shop` calls `payment` through a client span, and `cart`.
fn traffic(seed: u64, made: Made) -> SpanStore {
    let mut state = seed;
    let mut below = |bound: u64| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (state >> 33) % bound
    };
    let mut builder = StoreBuilder::new();
    let [region, id, release] = ["region", "request.id", "release"].map(|key| builder.string(key));
    let resources = ["shop", "payment", "cart"].map(|name| builder.resource_of(&[("service.name", name)]));
    let names = ["POST /order", "POST", "charge", "empty"].map(|name| builder.string(name));
    let regions = ["eu-west", "us-east", "us-west"].map(|name| builder.string(name));
    for trace in 1..=300u64 {
        let start = 1_700_000_000_000_000_000 + trace * 1_000_000_000;
        let place = below(3) as usize;
        let version = below(3) as i64;
        let slow = if made.slow_region && place == 0 || made.slow_version && version == 0 { 3 } else { 1 };
        let charge = (4_000_000 + below(8_000_000)) * made.factor.max(1) * slow;
        let of_payment = builder.rows(&[(release, Any::Int(version))]);
        let attributes = builder.rows(&[(region, Any::Str(regions[place])), (id, Any::Int(trace as i64))]);
        let status_code = if below(100) < made.failing { 2 } else { 0 };
        let charge = if below(100) < made.hanging { 20 * charge } else { charge };
        let total = charge + 3_000_000;
        let spans = [
            (1, 0, 0, names[0], 2, start, total),
            (2, 1, 0, names[1], 3, start + 1_000_000, charge + 1_000_000),
            (3, 2, 1, names[2], 2, start + 1_500_000, charge),
            (4, 1, 2, names[3], 2, start + 100_000, 500_000),
        ];
        for (id, parent, resource, name, kind, start, duration) in spans {
            if id == 4 && made.no_cart {
                continue;
            }
            builder.span(NewSpan {
                trace_id: u128::from(trace),
                id,
                parent,
                name,
                kind,
                start,
                end: start + duration,
                resource: resources[resource],
                attributes: match id {
                    1 => attributes,
                    3 => of_payment,
                    _ => Default::default(),
                },
                status_code: if id == 3 { status_code } else { 0 },
                ..NewSpan::default()
            });
        }
    }
    builder.finish()
}

fn calls(seed: u64, made: Made) -> Calls {
    let store = traffic(seed, made);
    Calls::new(&store, &Family::new(&store), |_| true)
}

#[test]
fn what_changed_most_comes_first() {
    let base = calls(1, Made::default());
    for (made, aspect, kind, severity, first) in [
        (Made { factor: 8, ..Made::default() }, Aspect::Latency, ChangeKind::Both, Severity::High, "charge"),
        (Made { hanging: 5, ..Made::default() }, Aspect::Latency, ChangeKind::Both, Severity::Medium, "charge"),
        (Made { failing: 60, ..Made::default() }, Aspect::Errors, ChangeKind::Both, Severity::High, "charge"),
        (Made { no_cart: true, ..Made::default() }, Aspect::Calls, ChangeKind::Vanished, Severity::High, "empty"),
    ] {
        let changes = covered_changes(&base, &calls(2, made), None, &|_| true).0;
        let call = &changes.calls[0];
        assert_eq!((&*call.operation, call.kind, call.severity), (first, kind, Some(severity)), "{call:?}");
        assert_eq!(call.changed, [aspect]);
        assert!(changes.significant >= 2, "the operation, and the call between services");
        let named = changes.calls.iter().all(|call| call.operation != "POST");
        assert!(named, "a client span counts as a call of what it calls");
    }
}

#[test]
fn traffic_that_does_not_differ_has_no_changes() {
    for seed in 0..50 {
        let changes =
            covered_changes(&calls(seed, Made::default()), &calls(seed + 1000, Made::default()), None, &|_| true).0;
        assert_eq!(changes.significant, 0, "seed {seed}: {:?}", changes.calls[0]);
    }
}

#[test]
fn attributes_of_slow_traces_are_named_if_they_separate_them() {
    let found = |made| {
        let store = traffic(3, made);
        distinctions(&store, &Family::new(&store))
    };
    let slow = found(Made { slow_region: true, ..Made::default() });
    let [region] = &slow[..] else { panic!("{slow:?}") };
    assert_eq!((region.group, &*region.attribute, &*region.value), (TraceGroup::Slow, "region", "eu-west"));
    assert!(region.with > 9 * region.of / 10 && region.others_with < region.others / 4, "{region:?}");
    let slow = found(Made { slow_version: true, ..Made::default() });
    let [release] = &slow[..] else { panic!("{slow:?}") };
    let named = (release.service.as_deref(), &*release.attribute, &*release.value);
    assert_eq!(named, (Some("payment"), "release", "0"));
    assert_eq!(found(Made::default()), []);
}
