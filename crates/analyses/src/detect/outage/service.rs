//! The endpoints of one service together, and the periods in which none of them answered.

use super::MIN_OUTAGE_NS;
use super::calls::{Availability, EndpointCalls, Trouble, Uptime};
use causet_checkers::order::Sort;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// Calls that succeed in the end must have waited this long, since a busy machine causes shorter stalls.
const MIN_STALL_NS: u64 = 1_000_000_000;
const MIN_CALLS: u64 = 3;
/// A period stands out if so many calls would usually succeed in it.
const MIN_MISSED_SUCCESSES: f64 = 10.0;
/// A pause counts for the usual rate up to this multiple of the median one. A longer one lies between two runs.
const MAX_USUAL_PAUSE: u64 = 10;
/// The greatest probability that as many calls in a row go wrong somewhere in the recording by chance.
const MAX_CHANCE: f64 = 0.01;

#[derive(Clone, Copy)]
pub(super) struct Endpoint<'a> {
    pub address: &'a str,
    pub calls: &'a EndpointCalls,
}

pub(super) struct Service<'a> {
    pub name: &'a str,
    pub endpoints: Vec<Endpoint<'a>>,
    /// Those of all endpoints together.
    pub uptimes: Vec<Uptime>,
}

/// A time in which calls were made, and none succeeded.
pub(super) struct Downtime<'a> {
    pub period: Range<u64>,
    /// The next success, if there is one.
    pub recovery: Option<u64>,
    pub failed: u64,
    /// The calls that succeeded after it.
    pub waited: u64,
    /// The addresses of all these calls.
    pub addresses: BTreeSet<&'a str>,
    pub first: &'a Trouble,
}

#[derive(Clone, Copy)]
struct Call<'a> {
    address: &'a str,
    trouble: &'a Trouble,
}

impl Availability {
    /// An address belongs to the one service that answers there, or else to the one that its clients name.
    pub(super) fn services(&self) -> Vec<Service<'_>> {
        let mut by_name: BTreeMap<&str, Vec<Endpoint<'_>>> = BTreeMap::new();
        for (address, calls) in &self.endpoints {
            let server = calls.servers.first().filter(|_| calls.servers.len() == 1);
            let name = server.or(calls.names.first()).unwrap_or(address);
            by_name.entry(name).or_default().push(Endpoint { address, calls });
        }

        let services = by_name.into_iter().map(|(name, endpoints)| {
            let uptimes = endpoints.iter().flat_map(|endpoint| &endpoint.calls.uptimes).copied().collect();
            Service { name, endpoints, uptimes: Uptime::union(uptimes) }
        });
        services.collect()
    }
}

/// How often calls usually succeed.
#[derive(Clone, Copy)]
pub(super) struct Rate {
    successes: u64,
    ns: u64,
}

impl Rate {
    pub(super) fn of(successes: u64, uptimes: &[Uptime]) -> Self {
        let pauses = uptimes.windows(2).map(|pair| pair[1].first - pair[0].last);
        let mut pauses: Vec<u64> = pauses.chain([MIN_OUTAGE_NS]).collect();
        pauses.order_by_number(|pause| *pause);
        let longest = pauses[(pauses.len() - 1) / 2].saturating_mul(MAX_USUAL_PAUSE);

        let times = pauses.iter().map(|pause| longest.min(*pause)).chain(uptimes.iter().map(|uptime| uptime.length()));
        Self { successes, ns: times.fold(0, u64::saturating_add) }
    }

    /// Whether a time without successes is much longer than usual.
    pub(super) fn misses(self, ns: u64) -> bool {
        ns >= MIN_OUTAGE_NS && ns as f64 * self.successes as f64 >= MIN_MISSED_SUCCESSES * self.ns as f64
    }
}

impl<'a> Service<'a> {
    /// Its name in sentences. At a single address without spans, it has the name that the rest of the report gives that peer.
    pub(super) fn label(&self) -> &'a str {
        match self.endpoints[..] {
            [only] if self.is_opaque() && only.calls.peers.len() == 1 => {
                only.calls.peers.first().map_or(self.name, String::as_str)
            }
            _ => self.name,
        }
    }

    /// Whether its servers record no spans.
    pub(super) fn is_opaque(&self) -> bool {
        self.endpoints.iter().all(|endpoint| endpoint.calls.servers.is_empty())
    }

    /// In order. Calls before the first success are omitted: the service may not have started yet.
    pub(super) fn downtimes(&self) -> Vec<Downtime<'a>> {
        let mut by_uptime: BTreeMap<usize, Vec<Call<'a>>> = BTreeMap::new();
        for &Endpoint { address, calls } in &self.endpoints {
            for trouble in calls.troubles() {
                // A call belongs to the last pause between two uptimes that began before its end.
                let ended = self.uptimes.partition_point(|uptime| uptime.last < trouble.end);
                if let Some(before) = ended.checked_sub(1) {
                    by_uptime.entry(before).or_default().push(Call { address, trouble });
                }
            }
        }
        let rate = Rate::of(self.sum(|calls| calls.successes), &self.uptimes);
        by_uptime.into_iter().filter_map(|(before, calls)| self.downtime_after(before, calls, rate)).collect()
    }

    fn downtime_after(&self, uptime: usize, mut calls: Vec<Call<'a>>, rate: Rate) -> Option<Downtime<'a>> {
        let (before, after) = (self.uptimes[uptime], self.uptimes.get(uptime + 1));
        let pause = before.last..after.map_or(u64::MAX, |after| after.first);
        let within = |trouble: &Trouble| trouble.start.max(pause.start)..trouble.end.min(pause.end);
        calls.retain(|Call { trouble, .. }| {
            trouble.start < pause.end && (trouble.has_failed || length(&within(trouble)) >= MIN_OUTAGE_NS)
        });
        calls.order_by_number(|call| call.trouble.start);

        let first = calls.first()?.trouble;
        let (mut period, mut longest_lull) = (within(first), 0);
        for pending in calls.iter().map(|call| within(call.trouble)) {
            longest_lull = pending.start.saturating_sub(period.end).max(longest_lull);
            period.end = period.end.max(pending.end);
        }

        let count = |has_failed: bool| {
            calls.iter().filter(|call| call.trouble.has_failed == has_failed).map(|call| call.trouble.calls).sum()
        };
        let downtime = Downtime {
            recovery: after.map(|after| after.first),
            failed: count(true),
            waited: count(false),
            addresses: calls.iter().map(|call| call.address).collect(),
            period,
            first,
        };

        // At one address, waiting calls may be slow queries. If they wait again and again, the service is just slow.
        let is_steady = |uptime: &Uptime| uptime.length() >= MIN_OUTAGE_NS;
        let is_stall = downtime.addresses.len() > 1
            && length(&downtime.period) >= MIN_STALL_NS
            && is_steady(&before)
            && after.is_some_and(is_steady);

        // The calls to a server that hangs go on failing after the traffic has ended.
        let new_failures = calls.iter().filter(|call| call.trouble.has_failed && call.trouble.start >= pause.start);
        let streak = match is_stall {
            true => downtime.failed + downtime.waited,
            false => new_failures.map(|call| call.trouble.calls).sum(),
        };

        // Two bursts of errors with a quiet time between them say nothing about that time.
        (rate.misses(length(&downtime.period) - longest_lull) && self.is_unlikely_streak(streak)).then_some(downtime)
    }

    fn sum(&self, count: fn(&EndpointCalls) -> u64) -> u64 {
        self.endpoints.iter().map(|endpoint| count(endpoint.calls)).sum()
    }

    /// Whether so many calls in a row would hardly go wrong at the rate of the other calls.
    fn is_unlikely_streak(&self, calls: u64) -> bool {
        let others = (self.sum(|calls| calls.troubled) - calls + 1) as f64;
        let all = self.sum(|calls| calls.successes) as f64 + others;
        calls >= MIN_CALLS && all * (others / all).powf(calls as f64) < MAX_CHANCE
    }
}

pub(super) fn length(period: &Range<u64>) -> u64 {
    period.end.saturating_sub(period.start)
}
