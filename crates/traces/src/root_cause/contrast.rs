//! Compared with what? Two groups of requests, and what follows from how they were chosen.

use super::shift::Shift;
use super::traffic::Traffic;
use std::collections::BTreeSet;

/// What is taken for normal, from the most reliable to the least.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Baseline {
    /// Traces that the user calls normal.
    Reference,
    /// Another period of the same traces.
    Period,
    /// The other instances of each service. There is no normal traffic.
    Peers,
    /// The requests that succeed, for those that fail.
    Successes,
    /// The usual requests of each kind, for those that take far longer.
    FastRequests,
}

/// Normal traffic, and the traffic to explain.
#[derive(Clone, Copy)]
pub(super) struct Contrast<'a> {
    pub normal: &'a Traffic,
    pub now: &'a Traffic,
    pub baseline: Baseline,
}

/// Requests are slow if they take this many times the median of their kind.
pub(super) const SLOW_REQUEST_FACTOR: f64 = 10.0;

/// Whether the worst period of any recording could look like this: it is only a few times slower, and many calls of the other
/// periods are as slow; or a few calls stall, and requests hardly notice.
pub(super) fn is_fluctuation(shift: &Shift) -> bool {
    let (statistic, [before, now]) = shift.calls.telling;
    now < 5.0 * before && shift.calls.usual > 0.2 || statistic != "median" && shift.harm() < f64::ln(1.25)
}

impl<'a> Contrast<'a> {
    /// Whether the two groups are from different times, so that what they do can be compared too.
    pub(super) fn is_over_time(&self) -> bool {
        matches!(self.baseline, Baseline::Reference | Baseline::Period)
    }

    /// Whether a slowdown is worth a report. The less reliable the baseline is, the larger it must be: traffic changes in the
    /// course of a day, hardware differs, and slow requests are slower by definition.
    pub(super) fn matters(&self, shift: &Shift) -> bool {
        let (factor, request_factor) = match self.baseline {
            Baseline::Reference => (1.25, 1.1),
            Baseline::Period => (1.6, 1.1),
            Baseline::Peers => (2.0, 1.1),
            Baseline::Successes => return false,
            Baseline::FastRequests => (SLOW_REQUEST_FACTOR, SLOW_REQUEST_FACTOR / 2.0),
        };
        // A place that became e times slower has a fault, even if it adds only a hundredth to requests so far.
        let is_drastic = self.is_over_time() && shift.effect >= 1.0 && shift.harm() >= 0.01;
        let is_large = is_drastic || shift.effect >= f64::ln(factor) && shift.harm() >= f64::ln(request_factor);
        is_large && (self.baseline != Baseline::Period || !is_fluctuation(shift))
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
