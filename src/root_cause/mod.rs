//! Root causes: finds the service that slowed down others or made them fail.
//!
//! Traces are counted as [`Traffic`]. Each kind of evidence in [`RANKERS`] has its own file, and `weigh` combines them.
//!
//! [`suspects`] compares the counts with those of normal traffic. Since it only looks for changes, it needs no
//! knowledge about the system. Without a reference, `onset` finds the period that differs from the rest, and `failing`
//! the requests that fail in all periods.

mod calls;
mod change_point;
mod evidence;
mod explain;
mod failing;
mod messages;
mod parties;
mod samples;
mod score;
mod share;
mod shift;
mod traffic;

pub use traffic::Traffic;

use crate::calls::Family;
use crate::causal::span_ref;
use crate::outcome::{Analysis, Comparison, Confidence, RootCause, SpanRef};
use crate::registry::Entry;
use crate::store::{SpanStore, Sym};
use calls::Calls;
use change_point::Incident;
use failing::FailedRequests;
use score::Clue;
use std::borrow::Cow;
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

/// The kinds of evidence, for `causet list` and `causet explain`.
pub static RANKERS: &[Entry] = &[
    Entry::documented("timing", include_str!("docs/timing.md")),
    Entry::documented("error-origin", include_str!("docs/error-origin.md")),
    Entry::documented("early-end", include_str!("docs/early-end.md")),
    Entry::documented("vanished", include_str!("docs/vanished.md")),
    Entry::documented("idle", include_str!("docs/idle.md")),
    Entry::documented("more-calls", include_str!("docs/more-calls.md")),
    Entry::documented("load", include_str!("docs/load.md")),
    Entry::documented("host", include_str!("docs/host.md")),
];

/// Minimum score of a reported suspect. `causet eval rca` measures how often random halves of normal traffic reach it.
const LEAST: f64 = 0.3;
/// Maximum number of suspects.
const MOST: usize = 5;
/// If fewer requests fail, it is nothing unusual.
const NOTABLE: f64 = 0.02;

/// The services that best explain what changed compared to normal operation, the most likely first; empty if nothing
/// changed significantly.
pub fn suspects(normal: &Traffic, now: &Traffic) -> Vec<RootCause> {
    found(normal, now).into_iter().map(|(cause, ..)| cause).collect()
}

/// The same, each with the party and the clue that explains it.
fn found<'a>(normal: &'a Traffic, now: &'a Traffic) -> Vec<(RootCause, &'a str, Option<Clue<'a>>)> {
    let all = score::weigh(normal, now);
    let weighed: Vec<_> = all.iter().filter(|(_, suspect)| suspect.is_worse()).cloned().collect();
    let significant = (weighed.iter().take(MOST).enumerate()).filter(|(at, (_, suspect))| {
        suspect.score >= LEAST && suspect.is_certain() || suspect.is_obvious(&weighed[..*at])
    });
    let cause = |(at, (party, suspect)): (usize, &(&'a str, score::Suspect<'a>))| {
        let mut cause = explain::root_cause(at, &weighed);
        cause.connection = score::connection(party, &all).map(str::to_owned);
        // A node that is down only has normal traces.
        if let Some(service) = now.nodes.get(*party).or_else(|| normal.nodes.get(*party)) {
            cause.instance = Some(std::mem::replace(&mut cause.service, service.clone()));
        }
        (cause, *party, suspect.telling().cloned())
    };
    significant.map(cause).collect()
}

/// Two groups of traces of a store that are compared.
struct Groups<'a> {
    normal: Cow<'a, Traffic>,
    now: Traffic,
    /// By trace: whether it is in the second group; all are if a reference was given.
    is_now: Option<Vec<bool>>,
    /// Whether both are from the same time.
    is_steady: bool,
}

impl Groups<'_> {
    fn suspects(&self, calls: &Calls<'_>) -> Vec<RootCause> {
        let is_now = |trace: usize| self.is_now.as_ref().is_none_or(|is_now| is_now[trace]);
        let bad = LazyCell::new(|| explain::details::bad_traces(calls, &self.normal, is_now));
        let complete = |(mut cause, party, clue): (RootCause, &str, Option<Clue<'_>>)| {
            clue.iter().for_each(|clue| explain::details::complete(&mut cause, (party, clue), calls, &bad));
            if self.is_steady {
                cause.onset_ns = None;
                clue.iter().for_each(|clue| explain::tell_all(&mut cause, party, clue));
            } else if matches!(clue, Some(Clue::Timing(..) | Clue::Load(..)))
                && let Some(rates) = evidence::load::surge(party, &self.normal, &self.now)
            {
                explain::add_load(&mut cause, rates);
            }
            cause
        };
        // Every error is more frequent in failed requests, even if it explains only a handful of them.
        let is_rare = |clue: &Option<Clue<'_>>| {
            let Some(Clue::Failures(_, [_, now]) | Clue::EarlyEnd(_, [_, now])) = clue else { return false };
            self.is_steady && (now.some as f64) < NOTABLE * calls.store.traces().len() as f64
        };
        let mut causes: Vec<RootCause> =
            found(&self.normal, &self.now).into_iter().filter(|(.., clue)| !is_rare(clue)).map(complete).collect();
        if let Some(host) = evidence::host::find(calls, &self.normal, is_now) {
            // The host takes the place of its services, unless they have another kind of problem.
            let is_there = |cause: &mut RootCause| {
                let is_slow = matches!(cause.fault.as_deref(), Some("cpu" | "network" | "load"));
                is_slow != (host.symptom == evidence::host::Symptom::Errors)
                    && host.services.iter().any(|of| calls.store.text(*of) == cause.service)
            };
            let replaced: Vec<RootCause> = causes.extract_if(.., is_there).collect();
            let cause = explain::of_host(&host, calls.store);
            let score = replaced.iter().map(|of| of.score).fold(cause.score, f64::max);
            causes
                .insert(0, RootCause { score, onset_ns: replaced.iter().filter_map(|of| of.onset_ns).min(), ..cause });
        }
        rank(&mut causes);
        // Without a reference, which period is normal is an assumption, and the kinds of requests may have changed too.
        for cause in causes.iter_mut().filter(|cause| cause.rank > 1 || self.is_now.is_some()) {
            cause.confidence = cause.confidence.min(Confidence::Medium);
        }
        causes
    }

    fn comparison(&self) -> Comparison {
        Comparison {
            reference: self.normal.traces,
            suspect: self.now.traces,
            searched: self.is_now.is_some(),
            new: self.now.new_calls(&self.normal),
        }
    }
}

/// Adds the suspected root causes to the analysis of a store. Without normal traffic, it searches for an incident in the
/// store, and for requests that always fail; it adds nothing if there is neither.
pub fn compare(store: &SpanStore, family: &Family, normal: Option<&Traffic>, analysis: &mut Analysis) {
    let mut calls = Calls::new(store, family);
    if let Some(normal) = normal {
        let known = normal.knows_nodes(calls.nodes(), store);
        let normal = if known { Cow::Borrowed(normal) } else { Cow::Owned(normal.without_nodes()) };
        calls = if known { calls } else { Calls::of_services(store, family) };
        let [now] = Traffic::<Sym>::count(&calls, |_| Some(0), None);
        let groups = Groups { normal, now: now.named(store), is_now: None, is_steady: false };
        (analysis.root_causes, analysis.compared) = (groups.suspects(&calls), Some(groups.comparison()));
    } else {
        let mut starts = store.trace_starts();
        let mut incident = change_point::find(&calls, &starts);
        let is_usual = |trace: usize| incident.as_ref().is_none_or(|incident| !incident.is_now[trace]);
        let mut failing = failing::find(&calls, is_usual);
        if failing.share > 0.5 {
            // What seemed normal is not. Perhaps something else happened to the other requests.
            failing = failing::find(&calls, |_| true);
            let others = starts.iter_mut().zip(&failing.fails).filter(|(_, fails)| **fails == Some(true));
            others.for_each(|(start, _)| *start = None);
            incident = change_point::find(&calls, &starts);
        }
        if let Some(Incident { normal, now, is_now }) = incident {
            let groups = Groups { normal: Cow::Owned(normal), now, is_now: Some(is_now), is_steady: false };
            analysis.root_causes = groups.suspects(&calls);
            analysis.compared = Some(groups.comparison());
        }
        add_failing(&calls, failing, analysis);
        analysis.steady = analysis.compared.is_none() && change_point::is_enough(starts.iter().flatten().count());
    }
    name_examples(store, &mut analysis.root_causes);
}

/// Adds the suspects for requests that fail all the time.
fn add_failing(calls: &Calls<'_>, FailedRequests { fails, share }: FailedRequests, analysis: &mut Analysis) {
    if share < NOTABLE {
        return;
    }
    // If half of all requests fail, that is as important as an incident.
    let weight = (2.0 * share).min(1.0);
    let [normal, now] = Traffic::<Sym>::count(calls, |trace| fails[trace].map(usize::from), None);
    let [normal, now] = [normal, now].map(|traffic| traffic.named(calls.store));
    let is_now: Vec<bool> = fails.iter().map(|fails| *fails == Some(true)).collect();
    // Perhaps those that succeed are too few, or have nothing in common with the others.
    for normal in [normal, Traffic::default()] {
        let is_now = Some(is_now.clone());
        let groups = Groups { normal: Cow::Owned(normal), now: now.clone(), is_now, is_steady: true };
        let weighted = |cause: RootCause| RootCause { score: explain::rounded(cause.score * weight), ..cause };
        let mut new: Vec<RootCause> = groups.suspects(calls).into_iter().map(weighted).collect();
        new.retain(|cause| cause.score >= LEAST);
        if new.is_empty() {
            continue;
        }
        analysis.compared.get_or_insert_with(|| groups.comparison());
        new.retain(|cause| {
            !analysis.root_causes.iter().any(|known| (&known.service, &known.host) == (&cause.service, &cause.host))
        });
        analysis.root_causes.extend(new);
        break;
    }
    rank(&mut analysis.root_causes);
}

/// Keeps the suspects with the highest scores, and numbers them.
fn rank(causes: &mut Vec<RootCause>) {
    causes.sort_by(|a, b| b.score.total_cmp(&a.score));
    causes.truncate(MOST);
    (1..).zip(causes).for_each(|(rank, cause)| cause.rank = rank);
}

/// The suspects of an incident that is searched for in the traces of a store; empty if nothing happened. `starts` has the
/// time of each trace, so that the search can be tried on traces in another order.
pub fn search(store: &SpanStore, family: &Family, starts: &[Option<u64>]) -> Vec<RootCause> {
    let incident = change_point::find(&Calls::new(store, family), starts);
    incident.map_or_else(Vec::new, |Incident { normal, now, .. }| suspects(&normal, &now))
}

/// Completes the examples. The counts only have span ids.
fn name_examples(store: &SpanStore, causes: &mut [RootCause]) {
    let mut examples: BTreeMap<[String; 2], Vec<&mut SpanRef>> = BTreeMap::new();
    for span in causes.iter_mut().flat_map(|cause| &mut cause.exemplars) {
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
}

/// All services with their scores, the highest first; used to measure the accuracy of the ranking.
pub fn scores(normal: &Traffic, now: &Traffic) -> Vec<(String, f64)> {
    let weighed = score::weigh(normal, now);
    let mut known = BTreeSet::new();
    let service = |party: &str| now.nodes.get(party).map_or(party, |service| service).to_owned();
    let scores = weighed.into_iter().map(|(party, suspect)| (service(party), suspect.score));
    scores.filter(|(service, _)| known.insert(service.clone())).collect()
}
