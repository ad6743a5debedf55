//! `high-latency`: operations that take much longer than normal.

use crate::change::{HIGH_SLOWDOWN, MEDIUM_SLOWDOWN, Margin, Slowdown};
use crate::detect::prelude::*;
use causet_report::outcome::fingerprint;
use causet_report::statistics::Histogram;
use causet_traces::calls::{Family, Identity};
use causet_traces::store::{SpanStore, StoredSpan};

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("high-latency", include_str!("../docs/high-latency.md")),
    thresholds: &[
        threshold("factor", 3.0, "times", "With a reference: calls are slow above this multiple of its median"),
        threshold("excess", 30.0, "ms", "With a reference: minimum excess of slow calls over its median"),
        threshold("share", 0.5, "ratio", "With a reference: minimum share of slow calls to report"),
        threshold("alone-factor", 100.0, "times", "Without one: calls are slow above this multiple of their median"),
        threshold("alone-excess", 10_000.0, "ms", "Without one: minimum excess of slow calls over their median"),
        threshold("alone-share", 0.05, "ratio", "Without one: minimum share of slow calls to report"),
        threshold("absolute", 0.0, "ms", "A call that takes at least this long is always slow and reported (0: off)"),
        threshold("least-calls", 20.0, "calls", "Minimum number of calls to derive a median from"),
        threshold("few-calls", 5.0, "calls", "With fewer reference calls than `least-calls`: minimum number of them"),
        threshold(
            "few-factor",
            10.0,
            "times",
            "With so few: calls are slow above this multiple of the slowest of them",
        ),
        threshold("least-slow", 3.0, "calls", "Minimum number of slow calls to report"),
        threshold(
            "medium-factor",
            MEDIUM_SLOWDOWN,
            "times",
            "Minimum multiple of the normal median for severity medium",
        ),
        threshold("high-factor", HIGH_SLOWDOWN, "times", "Minimum multiple of the normal median for severity high"),
    ],
    tally,
    reference: Some(reference),
    judge,
};

/// Counts are kept by service, operation, callee, and statement or route with the address.
fn tally(view: &View<'_>, thresholds: &Thresholds) -> Tally {
    let least = if thresholds.get("absolute") > 0.0 { 1.0 } else { thresholds.get("least-slow") };
    by_callee(view.store, view.graph.family(), &|span| view.may_have(span, least), view.store.iter())
}

fn reference(store: &SpanStore, family: &Family, counts: &dyn Fn(usize) -> bool) -> Tally {
    by_callee(store, family, &|_| true, store.iter().filter(|span| counts(span.index())))
}

fn judge(tally: &Tally, reference: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    let judged = |(key, counts): (&[String; 4], &Counts)| {
        // A rewritten statement, or a peer on a new port, is compared with the slowest one that is gone.
        let namesakes = reference.0.range([&key[0], &key[1], &key[2], ""].map(str::to_owned)..);
        let gone = namesakes.take_while(|(of, _)| of[..3] == key[..3]).filter(|(of, _)| !tally.0.contains_key(*of));
        let replaced = || gone.map(|(_, known)| known).max_by_key(|known| known.durations.quantile(0.5));
        let known = reference.0.get(key).or_else(replaced).map(|known| &known.durations);
        let expected = Expected::new(&counts.durations, known, thresholds);
        let slow = counts.durations.at_least(expected.limit);
        let least = expected.least.max(expected.share * counts.calls as f64).max(1.0);
        (slow.count() as f64 >= least).then(|| slow_calls(key, counts, &slow, &expected, thresholds))
    };
    // A finding is known by the name of the spans, so the worst of their statements or routes stands for all.
    let mut findings: Vec<Finding> = tally.0.iter().filter_map(judged).collect();
    findings.dedup_by(|next, kept| {
        let is_same = next.fingerprint == kept.fingerprint;
        if is_same && (next.severity, next.count) > (kept.severity, kept.count) {
            std::mem::swap(next, kept);
        }
        is_same
    });
    findings
}

/// The calls of an operation to one callee.
#[derive(Default)]
struct Calls {
    period: Period,
    /// Durations of the spans that ended, each with its self time.
    times: Vec<(u64, u64)>,
    longest: Candidates,
}

/// Counts the visits and calls, and the inner spans that call nobody. The longest ones are the examples.
fn by_callee<'a>(
    store: &SpanStore,
    family: &Family,
    is_tested: &dyn Fn(StoredSpan<'_>) -> bool,
    spans: impl Iterator<Item = StoredSpan<'a>>,
) -> Tally {
    let table = family.table(store);
    let account = family.account(store);
    let (addresses, works) = (family.addresses(store), family.works(store));
    let calls = table.classes().collect_among(
        spans,
        |span| (is_tested(span) && !account.is_idle(span) && !account.is_wrapper(span)).then(|| family.identity(span)),
        |calls: &mut Calls, span| {
            calls.period.add(span);
            if span.end() > 0 {
                let duration = account.busy(span);
                calls.times.push((duration, table.own_ns(span).min(duration)));
                calls.longest.add(descending(duration), span);
            }
        },
    );
    let counts = calls.into_iter().map(|(Identity { service, name, work, peer }, Calls { period, times, longest })| {
        let found = longest.examples(store, |_| Note::default());
        let durations = Histogram::of(times.into_iter());
        let (callee, address) = addresses.describe(peer);
        let mut key = named(store, &[service, name, callee]);
        key[3] = format!("{}\n{address}", works.labels()[work]);
        (key, Counts { calls: found.count, period, found, durations, ..Counts::default() })
    });
    // Different attributes may name the same address.
    let mut tally = Tally::default();
    counts.for_each(|(key, counts)| tally.add(key, counts));
    tally
}

/// The normal latency of an operation, in nanoseconds.
struct Expected {
    /// The median, if there are enough calls.
    typical: Option<u64>,
    /// Calls that take at least this long are slow.
    limit: u64,
    /// Minimum number and share of slow calls to report.
    least: f64,
    share: f64,
}

impl Expected {
    /// Derives the normal latency from the reference if it has the operation, and otherwise from the operation's own
    /// calls.
    fn new(durations: &Histogram, known: Option<&Histogram>, thresholds: &Thresholds) -> Self {
        let at_least = |known: &Histogram, least: &str| known.count() as f64 >= thresholds.get(least);
        let with_reference = ["factor", "excess", "share"];
        let (normal, tail, [factor, excess, share]) = match known {
            Some(known) if at_least(known, "least-calls") => (Some(known), known.quantile(0.99), with_reference),
            Some(known) if at_least(known, "few-calls") => {
                let slowest = known.quantile(1.0).map(|slowest| slowest as f64 * thresholds.get("few-factor"));
                (Some(known), slowest.map(|slowest| slowest as u64), with_reference)
            }
            _ => {
                let own = Some(durations).filter(|own| at_least(own, "least-calls"));
                (own, None, ["alone-factor", "alone-excess", "alone-share"])
            }
        };
        let typical = normal.and_then(|normal| normal.quantile(0.5));
        let limit = typical.map_or(u64::MAX, |typical| {
            let margin = Margin { factor: thresholds.get(factor), excess_ms: thresholds.get(excess) };
            margin.slow_from_ns(typical).max(tail.map_or(0, |tail| tail.saturating_add(1)))
        });
        let absolute = (thresholds.get("absolute") * 1e6) as u64;
        if absolute > 0 && absolute <= limit {
            return Self { typical, limit: absolute, least: 1.0, share: 0.0 };
        }
        Self { typical, limit, least: thresholds.get("least-slow"), share: thresholds.get(share) }
    }
}

fn slow_calls(
    [service, operation, callee, _]: &[String; 4],
    counts: &Counts,
    slow: &Histogram,
    expected: &Expected,
    thresholds: &Thresholds,
) -> Finding {
    let (calls, median) = (counts.calls, slow.quantile(0.5).unwrap_or(0));
    let factor = expected.typical.map(|typical| median as f64 / typical.max(1) as f64);
    let whole = match expected.typical.map(|typical| Slowdown::of_ns([typical, median])) {
        Some(by) if by.reaches(thresholds.get("high-factor")) && slow.count() * 2 >= calls => Severity::High,
        Some(by) if !by.reaches(thresholds.get("medium-factor")) => Severity::Low,
        _ => Severity::Medium,
    };
    let are = if slow.count() == 1 { "is" } else { "are" };
    let to = if callee.is_empty() { String::new() } else { format!(" to {callee}") };
    let mut title = format!("{}{to} {are} slow: median {}", some_of(slow.count(), calls, "call"), duration(median));
    if let (Some(typical), Some(factor)) = (expected.typical, factor) {
        let digits = usize::from(factor < 10.0);
        title += &format!(", normally {} (×{factor:.digits$})", duration(typical));
    }
    let own_share = slow.part_share();
    let downstream = own_share < 0.5;
    if downstream {
        title += "; most of it is spent in downstream calls";
    }
    let mut found = Examples { count: slow.count(), ..counts.found.clone() };
    found.spans.truncate(usize::try_from(slow.count()).unwrap_or(usize::MAX));
    let counts = Counts { found, ..Counts::default() };
    let baseline = expected.typical.map(|typical| typical as f64 / 1e6);
    let evidence = vec![
        Evidence { baseline, ..evidence("slow-median", median as f64 / 1e6, "ms") },
        evidence("slow-calls", slow.count() as f64, "spans"),
        evidence("calls", calls as f64, "spans"),
        evidence("own-share", own_share, "ratio"),
    ];
    let severity = if downstream { lower(whole) } else { whole };
    let known_as = [DETECTOR.entry.id, service, operation, callee];
    let fingerprint = fingerprint(if callee.is_empty() { &known_as[..3] } else { &known_as });
    Finding { fingerprint, ..finding(&DETECTOR, [service, operation], &counts, (severity, title, evidence)) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::detect::{Settings, Tallies};
    use causet_traces::causal::CausalGraph;
    use causet_traces::store::{NewSpan, StoreBuilder};

    fn store(durations: &[u64]) -> SpanStore {
        let mut builder = StoreBuilder::new();
        for (at, ms) in durations.iter().enumerate() {
            let id = at as u64 + 1;
            builder.span(NewSpan { trace_id: 1, id, start: 1, end: 1 + ms * 1_000_000, ..NewSpan::default() });
        }
        builder.finish()
    }

    fn found(durations: &[u64], reference: Option<&[u64]>, thresholds: &[&str]) -> u64 {
        let store = store(durations);
        let graph = CausalGraph::new(&store);
        let reference = reference.map(|durations| {
            let normal = self::store(durations);
            Tallies::reference(&normal, &Family::new(&normal), |_| true)
        });
        let mut settings = Settings::default();
        thresholds.iter().for_each(|text| settings.set_text(text).unwrap());
        Tallies::new(&View::until(&store, &graph, &settings, &Default::default()).of_all_traces(true), &settings)
            .judge(reference.as_ref(), &settings)
            .iter()
            .map(|finding| finding.count)
            .sum()
    }

    #[test]
    fn calls_alone_are_slow_only_far_out() {
        let with = |slow: &[u64]| [&[10; 40][..], slow].concat();
        assert_eq!(found(&with(&[15_000, 16_000, 17_000]), None, &[]), 3);
        assert_eq!(found(&with(&[15_000, 16_000]), None, &[]), 0, "too few");
        assert_eq!(found(&with(&[1000, 1000, 1000]), None, &[]), 0, "not longer by 10 s");
        assert_eq!(found(&[10, 10, 10, 15_000, 15_000, 15_000], None, &[]), 0, "too few calls to know what is normal");
        let wide: Vec<u64> = (1..100).map(|n| n * 500).collect();
        assert_eq!(found(&wide, None, &[]), 0, "not longer by a factor");
        assert_eq!(found(&with(&[1100; 3]), None, &["high-latency.alone-excess=500"]), 3);
    }

    #[test]
    fn a_reference_shows_what_became_slow_as_a_whole() {
        assert_eq!(found(&[500; 40], Some(&[10; 40]), &[]), 40);
        assert_eq!(found(&[500; 5], Some(&[10; 40]), &[]), 5);
        assert_eq!(found(&[500; 40], Some(&[500; 40]), &[]), 0);
        let tail: Vec<u64> = [&[10; 38][..], &[600; 2]].concat();
        assert_eq!(found(&[500; 40], Some(&tail), &[]), 0, "within what was normal now and then");
        assert_eq!(found(&[560; 5], Some(&[8; 6]), &[]), 5, "few calls, but a clear change");
        assert_eq!(found(&[70; 5], Some(&[8; 6]), &[]), 0, "few calls, and a small change");
        assert_eq!(found(&[560; 5], Some(&[8; 4]), &[]), 0, "too few calls");
    }

    #[test]
    fn the_absolute_limit_needs_nothing_to_compare_with() {
        assert_eq!(found(&[500; 3], None, &["high-latency.absolute=400"]), 3);
        assert_eq!(found(&[10, 10, 500], None, &["high-latency.absolute=400"]), 1);
        assert_eq!(found(&[500; 3], None, &["high-latency.absolute=501"]), 0);
    }
}
