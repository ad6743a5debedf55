//! Root causes: finds the service that slowed down others or made them fail.
//!
//! The method compares two groups of requests, so it needs no knowledge about the system. As an example, `web` calls `cart`,
//! which queries a database without spans. From 14:00 on, one query takes 300 ms instead of 5, and requests queue in `cart`.
//!
//! 1. **Who waits for whom** (`calls`, `steps`). One parallel pass reduces each trace to its visits and calls, and gives each
//!    stretch of time and each error to one *place*. The 300 ms belong to the call from `cart` to the database. `web` only waits,
//!    so its own time does not change.
//! 2. **Compared with what** (`contrast`). That is the user's reference, or else a baseline that `unaided` finds in the input.
//!    `change_point` sums each place by block of time, and sees the query change its level at 14:00. Each period adds the sums
//!    of its blocks to a [`Traffic`].
//! 3. **Clues** (`evidence`, with a file for each of the [`RANKERS`]). A change is *proven* if it is real and matters. Here two
//!    are: the time of the query, and the gap between `web` and `cart`, which has the queue.
//! 4. **Suspects** (`symptoms`, `score`). A slow call counts against both of its ends, so all three services are suspects. The
//!    rule `slow-callee` makes the queue a symptom of the query, and passes its weight on to the database.
//! 5. **Causes** (`causes`, `confidence`, `explain`). The best clue of each suspect becomes a `Cause`, which is data. The spans
//!    add its onset, its error and the services that wait for it, and may pass the blame on. A wait in a queue
//!    gets the numbers of its `backlog`. `conclusion` omits warm-ups, and merges the causes of all comparisons, with what is going
//!    on before what is over.
//! 6. **The edge.** `sentence` makes the words, "`SELECT …` calls from cart rose from 5 ms to 300 ms", and `finding` fills the
//!    report's types.
//!
//! Whatever makes a suspect rise or fall beyond its numbers is one of the `rules`, and writes a line to the debug log.
//!
//! # Is it real?
//!
//! Each request is one observation, however many calls it makes. `significance` has exact permutation tests of requests, and
//! controls the false discovery rate within each kind of evidence: 2 % for places, and 0.5 % for instances, errors and missing calls.
//!
//! # Does it matter?
//!
//! `shift` and `share` measure the time and the failures that a change adds to requests, and causes are ranked mostly by these.
//! Of several incidents, each is weighed by its number of traces relative to the longest.
//!
//! A slowdown must add 10 % to the requests that pass it, or 1 % if the place became 2.7 times slower over time. Below 25 %, the
//! confidence is low. A service ranks high if it has a part in most of the added time, and if most of its operations or calls
//! changed. An incident that triples the time of requests ranks above earlier errors.
//!
//! # What is one place?
//!
//! Calls are compared at the finest rung of a `ladder`: the statement or route, the statement's verb and table, the span's name, and
//! last all other calls to one peer. A name with fewer than 5 calls moves up if its rung has 100 such names, or 10 that occur once
//! and make up a quarter of its calls. An input uses the rungs of its reference.

mod backlog;
mod calls;
mod cause;
mod causes;
mod census;
mod change_point;
mod clue;
mod conclusion;
mod confidence;
mod contrast;
mod counts;
mod draw;
mod evidence;
mod explain;
mod facts;
mod finding;
mod held_up;
mod measures;
mod monotonic;
mod odds;
mod rules;
mod samples;
mod scope;
mod score;
mod segmentation;
mod sentence;
mod share;
mod shift;
mod significance;
mod slowness;
mod steps;
mod stratified;
mod suspect;
mod symptoms;
mod traffic;
mod unaided;

pub use calls::setting::Setting;
pub use census::Answer;
pub use contrast::Explained;
pub use counts::{Counts, Question};
pub use finding::{FINDING, PASSING, finding_of, take_findings};
pub use steps::Steps;
pub use traffic::Traffic;

use calls::Calls;
use causet_report::outcome::{Analysis, RootCause, SpanRef};
use causet_report::registry::Entry;
use causet_traces::calls::Family;
use causet_traces::causal::span_ref;
use causet_traces::store::SpanStore;
use census::{Census, Compared};
use conclusion::Conclusion;
use contrast::{Baseline, Contrast};
use std::collections::{BTreeMap, BTreeSet};
use suspect::Reach;

/// The kinds of evidence, for `causet list` and `causet explain`.
pub static RANKERS: &[Entry] = &[
    Entry::documented("timing", include_str!("docs/timing.md")),
    Entry::documented("error-origin", include_str!("docs/error-origin.md")),
    Entry::documented("early-end", include_str!("docs/early-end.md")),
    Entry::documented("vanished", include_str!("docs/vanished.md")),
    Entry::documented("idle", include_str!("docs/idle.md")),
    Entry::documented("more-calls", include_str!("docs/more-calls.md")),
    Entry::documented("more-work", include_str!("docs/more-work.md")),
    Entry::documented("serialized", include_str!("docs/serialized.md")),
    Entry::documented("load", include_str!("docs/load.md")),
    Entry::documented("host", include_str!("docs/host.md")),
];

/// Maximum number of reported causes.
const MAX_CAUSES: usize = 5;

/// The services that best explain what changed compared to normal operation, the most likely first; empty if nothing
/// changed significantly.
pub fn suspects(normal: &Traffic, now: &Traffic) -> Vec<RootCause> {
    reported(Contrast { normal, now, baseline: Baseline::Reference })
}

fn reported(contrast: Contrast<'_>) -> Vec<RootCause> {
    finding::reported(&causes::find(contrast))
}

/// Adds the suspected root causes to the analysis of a store. Without normal traffic, it compares the traces with each other:
/// periods, instances, and bad requests with good ones. It adds nothing if none of these differ. A warm-up is no cause, but a
/// finding.
pub fn compare(store: &SpanStore, family: &Family, normal: Option<&Traffic>, analysis: &mut Analysis) {
    compare_with_findings(store, family, normal, Explained::Input, analysis);
    take_findings(analysis);
}

/// [`compare`], which also adds the finding of each likely cause. Only that has its severity.
pub fn compare_with_findings(
    store: &SpanStore,
    family: &Family,
    normal: Option<&Traffic>,
    explained: Explained,
    analysis: &mut Analysis,
) {
    let calls = Calls::within(store, family, None, &normal.into_iter().flat_map(Traffic::footings).collect());
    let steps = Steps::new(&calls, |_| true);
    let census = Census::of(&steps);
    if let Some(normal) = normal {
        let [now] = Traffic::of_steps(&steps, |_| Some(0));
        let incidents = match explained {
            Explained::SelectionAmongOthers => Vec::new(),
            _ => census.polled(|poll| change_point::find(&poll.survey(None, false)?, poll)),
        };
        add_differences(&calls, &census, [normal, &now], &incidents, explained, analysis);
    } else {
        unaided::add_causes(&census.polled(unaided::search), &calls, &census, analysis);
    }
    name_examples(store, analysis);
}

/// An incident is compared with the reference before the whole input is, since the traces around it would dilute it.
fn add_differences(
    calls: &Calls<'_>,
    census: &Census<'_>,
    [normal, whole]: [&Traffic; 2],
    incidents: &[Compared],
    explained: Explained,
    analysis: &mut Analysis,
) {
    let mut conclusion = Conclusion::new(explained);
    for Compared { sides, counted } in incidents {
        let ([rest, now], is_now) = (&counted.traffic, sides.of_traces(census));
        let changed = causes::find(Contrast { normal: rest, now, baseline: Baseline::Period });
        let has_changed = |clue: &clue::Clue<'_>| changed.iter().any(|cause| cause.story.clue.service == clue.service);
        let surroundings = monotonic::Surroundings { reference: normal, whole, rest };
        let contrast = Contrast { normal, now, baseline: Baseline::Incident };
        conclusion.add(
            calls,
            (contrast, change_point::reach(now, incidents)),
            evidence::release::find(rest, now),
            |trace| is_now[trace] == Some(true),
            |clue| {
                has_changed(clue)
                    && !(monotonic::has_precedent(clue, surroundings)
                        && rules::Rule::Precedent.applies_to(clue.service))
            },
        );
    }
    let contrast = Contrast { normal, now: whole, baseline: Baseline::Reference };
    // Both sides share their time, so the one with more traces would seem to have more load.
    let is_wanted = |clue: &clue::Clue<'_>| {
        explained != Explained::SelectionAmongOthers || !matches!(clue.change, clue::Change::Load(..))
    };
    conclusion.add(calls, (contrast, Reach::All), None, |_| true, is_wanted);
    conclusion.write(analysis);
    analysis.compared = Some(conclusion::comparison(contrast));
}

/// The suspects of an incident that is searched for in the traces of a store; empty if nothing happened. `starts` has the
/// time of each trace, so that the search can be tried on traces in another order.
pub fn search(store: &SpanStore, family: &Family, starts: &[Option<u64>]) -> Vec<RootCause> {
    let steps = Steps::new(&Calls::new(store, family), |_| true);
    let census = Census { starts: starts.to_vec(), ..Census::of(&steps) };
    let incidents = census.polled(|poll| change_point::find(&poll.survey(None, false)?, poll));
    incidents.first().map_or_else(Vec::new, |incident| {
        let [normal, now] = &incident.counted.traffic;
        reported(Contrast { normal, now, baseline: Baseline::Period })
    })
}

/// Completes the examples. The counts only have span ids.
fn name_examples(store: &SpanStore, analysis: &mut Analysis) {
    let mut examples: BTreeMap<[String; 2], Vec<&mut SpanRef>> = BTreeMap::new();
    let causes = analysis.root_causes.iter_mut().flat_map(|cause| &mut cause.exemplars);
    for span in causes.chain(analysis.findings.iter_mut().flat_map(|finding| &mut finding.exemplars)) {
        examples.entry([span.trace_id.clone(), span.span_id.clone()]).or_default().push(span);
    }
    let wanted: BTreeSet<u128> =
        examples.keys().filter_map(|[trace, _]| u128::from_str_radix(trace, 16).ok()).collect();
    let traces: Vec<bool> = store.traces().iter().map(|trace| wanted.contains(trace)).collect();
    for span in store.iter().filter(|span| traces[span.trace()]) {
        let found = span_ref(store, span.index());
        for example in examples.remove(&[found.trace_id.clone(), found.span_id.clone()]).unwrap_or_default() {
            *example = found.clone();
        }
    }
    for finding in analysis.findings.iter_mut().filter(|finding| finding.rule == FINDING.id) {
        finding.span.place = finding.exemplars.first().and_then(|first| first.place.clone());
    }
}

/// All services in the order of their ranks, with a number that has the same order: from 1 on if a change is proven, and 0 without
/// any evidence. It is used to measure the accuracy of the ranking.
pub fn scores(normal: &Traffic, now: &Traffic) -> Vec<(String, f64)> {
    let suspects = score::weigh(Contrast { normal, now, baseline: Baseline::Reference });
    let number = |score: f64, is_proven: bool| if is_proven { 1.0 + score } else { score / (1.0 + score) };
    suspects.iter().map(|of| (of.service.to_owned(), number(of.facts.score(), of.is_proven()))).collect()
}

/// Adds the entries of one map to those of another.
fn add_all<K: Ord, V: Default, OtherKey, OtherValue>(
    ours: &mut BTreeMap<K, V>,
    theirs: BTreeMap<OtherKey, OtherValue>,
    key: impl Fn(OtherKey) -> K,
    add: impl Fn(&mut V, OtherValue),
) {
    theirs.into_iter().for_each(|(their_key, value)| add(ours.entry(key(their_key)).or_default(), value));
}
