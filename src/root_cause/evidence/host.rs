//! A host on which several services became slower or fail, while the other hosts are as usual.
//!
//! Each of these services has only a part of the evidence, and often only on one of its instances, so that none stands out.
//! Therefore spans are counted by host. Each is compared with the normal spans of its kind, wherever those ran.

use super::error_origin;
use super::timing::{self, Place};
use crate::calls::Operation;
use crate::root_cause::calls::Calls;
use crate::root_cause::samples::{Samples, Traces};
use crate::root_cause::share::Share;
use crate::root_cause::traffic::Traffic;
use crate::root_cause::{score, shift};
use crate::statistics::mixed;
use crate::store::{Any, Resource, SpanKind, SpanStore, StoredSpan, Sym};
use foldhash::HashMap;
use std::collections::{BTreeMap, BTreeSet};

/// The host must explain this share of all additional bad spans, and each service less.
const MOST: f64 = 0.8;
/// Of more spans, only some traces are counted. This leaves 200 spans for each of 1,000 hosts.
const ENOUGH: u64 = 200_000;

/// What can be wrong with a span.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) enum Symptom {
    SelfTime,
    Network,
    Errors,
}

/// A suspected host.
pub(crate) struct BadHost {
    pub name: Sym,
    pub symptom: Symptom,
    /// The affected services, the one with the most bad spans first.
    pub services: Vec<Sym>,
    /// The bad spans on the other hosts, and on this one.
    pub shares: [Share; 2],
    pub score: f64,
}

/// How many spans are bad, and how many would be in normal operation.
#[derive(Clone, Copy, Default)]
struct Excess {
    bad: Share,
    /// The traces with a bad span.
    traces: Traces,
    expected: f64,
}

impl Excess {
    fn spans(self) -> f64 {
        self.bad.some as f64 - self.expected
    }

    fn rise(self) -> f64 {
        self.bad.rise(Share { some: self.expected.round() as u64, ..self.bad })
    }
}

/// By symptom, host and service; `None` means all hosts or services.
type Excesses = BTreeMap<(Symptom, Option<Sym>, Option<Sym>), Excess>;

/// The host that explains the selected traces, if one does. O(spans).
pub(crate) fn find(calls: &Calls<'_>, normal: &Traffic, is_now: impl Fn(usize) -> bool) -> Option<BadHost> {
    let hosts = hosts(calls.store);
    let placed = hosts.iter().zip(calls.store.resources()).map(|(host, resource)| (*host, resource.service));
    let placed: BTreeSet<(Sym, Sym)> = placed.filter(|(host, _)| *host != Sym::EMPTY).collect();
    let names: BTreeSet<Sym> = placed.iter().map(|(host, _)| *host).collect();
    if names.len() < 2 || names.len() == placed.len() {
        return None;
    }
    let excesses = count(calls, normal, &hosts, is_now);
    let candidates = excesses.keys().filter(|(.., service)| service.is_none());
    let judged = candidates.filter_map(|&(symptom, host, _)| judge(&excesses, symptom, host?));
    judged.max_by(|a, b| a.score.total_cmp(&b.score))
}

/// By resource: its host. In Kubernetes, `host.name` is usually the pod.
fn hosts(store: &SpanStore) -> Vec<Sym> {
    let node = store.key("k8s.node.name");
    let host = |of: &Resource| match node.and_then(|node| store.attributes().find(of.attributes, node)) {
        Some(Any::Str(node)) => node,
        _ => of.host,
    };
    store.resources().iter().map(host).collect()
}

fn count(calls: &Calls<'_>, normal: &Traffic, hosts: &[Sym], is_now: impl Fn(usize) -> bool) -> Excesses {
    let text = |sym: Sym| calls.store.text(sym).to_owned();
    let host = |span: StoredSpan<'_>| hosts[span.resource_id().index()];
    let mut limits: HashMap<Place<Sym>, Option<(u64, f64)>> = HashMap::default();
    let mut failures: HashMap<Operation<Sym>, Option<f64>> = HashMap::default();
    let mut excesses: HashMap<_, Excess> = HashMap::default();
    let mut add = |symptom: Symptom, ends: &[StoredSpan<'_>], is_bad: bool, usual: f64| {
        let places = ends.iter().map(|end| (Some(host(*end)), Some(end.service())));
        let sums = places.flat_map(|(host, service)| [(host, service), (host, None), (None, service)]);
        for (host, service) in sums.chain([(None, None)]) {
            let excess = excesses.entry((symptom, host, service)).or_default();
            excess.bad.add(ends[0], is_bad);
            if is_bad {
                excess.traces.add(ends[0]);
            }
            excess.expected += usual;
        }
    };
    let traces = || calls.family.by_trace().iter().zip(0..).filter(|(_, trace)| is_now(*trace as usize));
    let one_of = traces().map(|(spans, _)| spans.len() as u64).sum::<u64>().div_ceil(ENOUGH);
    let spans = traces().filter(|(_, trace)| mixed(*trace).is_multiple_of(one_of)).flat_map(|(spans, _)| spans);
    for span in spans.map(|&span| calls.store.span(span as usize)).filter(|span| host(*span) != Sym::EMPTY) {
        let step = calls.step(span);
        let usual = || normal.failures.get(&step.operation.map(text)).map(|failing| failing.share.value());
        if span.kind() != SpanKind::Client
            && let Some(usual) = *failures.entry(step.operation).or_insert_with(usual)
        {
            add(Symptom::Errors, &[span], error_origin::begins(calls, &step), usual);
        }
        let Some((place, ns)) = timing::measure(calls, &step).filter(|_| !span.has_failed()) else { continue };
        let known = limits.entry(place).or_insert_with(|| normal.timings.get(&place.map(text)).map(limit));
        match (*known, place, step.callee) {
            (Some((limit, usual)), Place::Own { .. }, _) => add(Symptom::SelfTime, &[span], ns > limit, usual),
            (Some((limit, usual)), _, Some(callee)) if ![Sym::EMPTY, host(span)].contains(&host(callee)) => {
                add(Symptom::Network, &[span, callee], ns > limit, usual);
            }
            _ => {}
        }
    }
    excesses.into_iter().collect()
}

/// The duration above which a span is slow (twice the median), and the share of normal spans that are.
fn limit(normal: &Samples) -> (u64, f64) {
    let limit = (2.0 * normal.quantile(0.5) as f64 + shift::UNIT * 1e6) as u64;
    let slow = normal.kept().iter().filter(|sample| sample.ns > limit).count();
    (limit, slow as f64 / normal.kept().len() as f64)
}

fn judge(excesses: &Excesses, symptom: Symptom, name: Sym) -> Option<BadHost> {
    let by_service = |host: Option<Sym>| {
        let all = excesses.range((symptom, host, None)..).take_while(move |(key, _)| (key.0, key.1) == (symptom, host));
        all.filter_map(|(key, excess)| Some((key.2?, *excess)))
    };
    let (all, there) = (excesses[&(symptom, None, None)], excesses[&(symptom, Some(name), None)]);
    let others = Share { traces: all.bad.traces, ..all.bad.minus(there.bad) };
    let mut affected: Vec<_> = by_service(Some(name))
        .filter(|(_, excess)| excess.rise() > 0.0 && excess.traces.number >= score::WITNESSES)
        .collect();
    let judged = by_service(Some(name)).filter(|(_, excess)| excess.bad.traces.number >= score::MANY).count();
    // A host that was always slower than the others has an excess too, but the system as a whole has none.
    let is_new = all.rise() > 0.0;
    let is_host = affected.len() >= 2
        && 2 * affected.len() > judged
        && there.spans() >= MOST * all.spans()
        && by_service(None).all(|(_, excess)| excess.spans() < MOST * all.spans());
    affected.sort_by_key(|(_, excess)| std::cmp::Reverse(excess.bad.some));
    let services = affected.into_iter().map(|(service, _)| service).collect();
    let score = score::broken(there.rise().min(there.bad.rise(others)));
    (is_new && is_host && score >= crate::root_cause::LEAST).then_some(BadHost {
        name,
        symptom,
        services,
        shares: [others, there.bad],
        score,
    })
}
