//! Compared with what? Two groups of requests, and what follows from how they were chosen.

use super::measures::error_origin::Failing;
use super::rules::Rule;
use super::samples::Samples;
use super::shift::Shift;
use super::traffic::Traffic;
use crate::change::{
    CRITICAL_SLOWDOWN, HIGH_SLOWDOWN, LOW_SLOWDOWN, MEDIUM_SLOWDOWN, MIN_RISE, NOTICEABLE_SLOWDOWN, Slowdown,
};
use causet_traces::calls::Operation;
use std::collections::BTreeSet;

/// What is taken for normal, from the most reliable to the least.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Baseline {
    /// Traces that the user calls normal.
    Reference,
    /// The same, for a period of the traces that differs from their rest.
    Incident,
    /// Another period of the same traces.
    Period,
    /// The other instances of each service. There is no normal traffic.
    Peers,
    /// The requests that succeed, for those that fail.
    Successes,
    /// The usual requests of each kind, for those that take far longer.
    FastRequests,
}

/// Which traces are compared with normal ones. A selection may differ from them only because of how it was chosen, as the slowest
/// traces of a steady system do. So nothing is said to have changed in it, or to have begun.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Explained {
    #[default]
    Input,
    /// Some traces of the input, against a reference.
    Selection,
    /// Some traces of the input, against the other ones.
    SelectionAmongOthers,
}

/// Normal traffic, and the traffic to explain.
#[derive(Clone, Copy)]
pub(super) struct Contrast<'a> {
    pub normal: &'a Traffic,
    pub now: &'a Traffic,
    pub baseline: Baseline,
}

/// Whether the worst period of any recording could look like this: it is only a few times slower, and many calls of the other
/// periods are as slow; or a few calls stall, and requests hardly notice.
pub(super) fn is_fluctuation(shift: &Shift) -> bool {
    !Slowdown::of_ms(shift.calls.telling.1).reaches(CRITICAL_SLOWDOWN / 2.0) && shift.calls.usual > 0.2
        || !shift.is_of_most_calls() && !shift.harm().reaches(NOTICEABLE_SLOWDOWN)
}

impl<'a> Contrast<'a> {
    /// Whether the two groups are from different times, so that what they do can be compared too.
    pub(super) fn is_over_time(&self) -> bool {
        self.has_reference() || self.baseline == Baseline::Period
    }

    pub(super) fn has_reference(&self) -> bool {
        matches!(self.baseline, Baseline::Reference | Baseline::Incident)
    }

    /// Whether a service calls another one and waits for it.
    pub(super) fn calls(&self, caller: &str, callee: &str) -> bool {
        [self.normal, self.now].iter().any(|traffic| traffic.callees(caller).any(|of| of == callee))
    }

    /// The services that one waits for, directly or through others, and itself.
    pub(super) fn downstream(&self, service: &'a str) -> BTreeSet<&'a str> {
        let (mut found, mut next) = (BTreeSet::new(), vec![service]);
        while let Some(caller) = next.pop() {
            if found.insert(caller) {
                next.extend([self.normal, self.now].into_iter().flat_map(|traffic| traffic.callees(caller)));
            }
        }
        found
    }

    /// An operation in normal traffic. Addresses change with each restart, so it may have had another one that is no longer called: of
    /// the same service, or its only one on that host.
    pub(super) fn counterpart(&self, of: &Operation<String>) -> Option<(&'a Operation<String>, &'a Failing<String>)> {
        let Self { normal, now, .. } = *self;
        if let Some(same) = normal.failures.get_key_value(of) {
            return Some(same);
        }

        let mut gone = normal.namesakes(of).filter(|(former, _)| !now.failures.contains_key(former));
        let callee = now.failures.get(of).and_then(|calls| calls.worker(None));
        match callee.filter(|callee| now.records(callee) && self.is_over_time() && !self.is_cluster(callee)) {
            Some(callee) => gone.find(|(_, calls)| calls.worker(None) == Some(callee)),
            None => {
                let (host, _) = of.peer.rsplit_once(':')?;
                let is_there = |(former, _): &(&Operation<String>, _)| {
                    former.peer.rsplit_once(':').is_some_and(|(old_host, _)| old_host == host)
                };
                gone.find(is_there).filter(|_| normal.namesakes(of).filter(is_there).count() == 1)
            }
        }
    }

    pub(super) fn usual_durations(&self, of: &Operation<String>) -> Option<&'a Samples> {
        Some(&self.normal.runs.get(self.counterpart(of)?.0)?.durations)
    }

    /// Whether a duration is clearly above the normal median of an operation, or nothing is known of that.
    pub(super) fn is_longer_than_usual(&self, operation: &Operation<String>, ns: u64) -> bool {
        let usual = self.usual_durations(operation).map_or(0, |runs| runs.quantile(0.5));
        Slowdown::of_ns([usual, ns]).reaches(MEDIUM_SLOWDOWN)
    }

    /// Whether callers time out on an operation that is as fast as ever. Only its slowest calls time out, so these are compared
    /// with the same share of the normal ones.
    pub(super) fn is_impatience(&self, operation: &Operation<String>, failing: &Failing<String>) -> bool {
        let Some(mean_ns) = failing.overlong_ns() else { return false };
        let q = 1.0 - failing.share.value() / 2.0;
        let sides = [self.usual_durations(operation), self.now.runs.get(operation).map(|runs| &runs.durations)];
        let tails = sides.map(|durations| Some(durations?.quantile(q)));
        // Each request counts once, so the quantile may miss the attempts of a few that hang again and again.
        let is_tail_usual = matches!(tails, [Some(usual), Some(now)]
            if !Slowdown::of_ns([usual, now]).reaches(MEDIUM_SLOWDOWN) && !Slowdown::of_ns([now, mean_ns]).reaches(HIGH_SLOWDOWN));
        (self.is_over_time() && is_tail_usual || !self.is_longer_than_usual(operation, mean_ns))
            && Rule::Impatience.applies_to(&operation.service)
    }

    /// Whether the calls of an operation fail only after a long time, so that they waited for something.
    pub(super) fn fails_late(&self, operation: &Operation<String>, failing: &Failing<String>) -> bool {
        failing.times_out() || self.is_longer_than_usual(operation, failing.mean_failure_ns())
    }

    /// Whether a slowdown is worth a report if only durations show it.
    pub(super) fn matters(&self, shift: &Shift) -> bool {
        self.is_large(shift)
            && !(self.baseline == Baseline::Period && is_fluctuation(shift) && Rule::Fluctuation.applies_to("a period"))
    }

    /// The least factors by which calls and their requests must be slower. The less reliable the baseline is, the larger they are:
    /// traffic changes in the course of a day, hardware differs, and slow requests are slower by definition.
    pub(super) fn least_factors(&self) -> Option<(f64, f64)> {
        match self.baseline {
            Baseline::Reference | Baseline::Incident => Some((NOTICEABLE_SLOWDOWN, LOW_SLOWDOWN)),
            Baseline::Period => Some((MEDIUM_SLOWDOWN, LOW_SLOWDOWN)),
            Baseline::Peers => Some((2.0, LOW_SLOWDOWN)),
            Baseline::Successes => None,
            Baseline::FastRequests => Some((CRITICAL_SLOWDOWN, CRITICAL_SLOWDOWN / 2.0)),
        }
    }

    /// Whether a slowdown is large enough for a report.
    pub(super) fn is_large(&self, shift: &Shift) -> bool {
        let Some((factor, request_factor)) = self.least_factors() else { return false };
        // A place that became e times slower has a fault, even if it adds only a hundredth to requests so far.
        let is_drastic = self.is_over_time() && shift.effect.ln() >= 1.0 && shift.harm().ln() >= MIN_RISE;
        is_drastic || shift.effect.reaches(factor) && shift.harm().reaches(request_factor)
    }

    /// Service and name of the instances that can't be judged: they have no past, and their peers have another role.
    pub(super) fn peerless(&self) -> BTreeSet<[&'a str; 2]> {
        if self.baseline == Baseline::Peers { self.now.special_nodes() } else { BTreeSet::new() }
    }

    /// Whether the instances of a service send each other messages.
    pub(super) fn is_cluster(&self, service: &str) -> bool {
        self.now.clusters.contains(service) || self.normal.clusters.contains(service)
    }
}
