//! Which server was at fault in an outage.
//!
//! While a cluster has no leader, the calls to all its servers fail, and most of all those to the healthy ones, to which clients
//! turn. So only what happened after the recovery tells them apart.

use super::MIN_OUTAGE_NS;
use super::service::{Downtime, Endpoint, Rate, Service};

pub(super) enum Culprit<'a> {
    /// Calls to it failed for at least `ns` after the others had recovered.
    KeptFailing { address: &'a str, ns: u64, has_recovered: bool },
    /// It was in use until the outage, and then not for a long time.
    Silent { address: &'a str },
    /// Calls to several addresses failed, and none of these stands out.
    Unknown,
}

/// What became of an endpoint after an outage.
struct Aftermath<'a> {
    address: &'a str,
    rate: Rate,
    /// Its next success.
    recovery: Option<u64>,
    /// The start of the last call that failed before that, unless it is a single stray error.
    last_failure: Option<u64>,
}

impl<'a> Aftermath<'a> {
    /// `None` for an endpoint that was not in use when the outage began. The service recovered at `end`.
    fn of(endpoint: Endpoint<'a>, start: u64, end: u64) -> Option<Self> {
        let uptimes = &endpoint.calls.uptimes;
        let (before, after) = uptimes.split_at(uptimes.partition_point(|uptime| uptime.first < end));
        let rate = Rate::of(endpoint.calls.successes, uptimes);
        if rate.misses(start.saturating_sub(before.last()?.last)) {
            return None;
        }

        // A call that moves to another server while it waits succeeds under its first address.
        let has_moved = after.first().is_some_and(|next| next.last - end < MIN_OUTAGE_NS);
        let recovery = after.get(usize::from(has_moved)).map(|uptime| uptime.first);

        let until_recovery = end..recovery.unwrap_or(u64::MAX);
        let failures = || endpoint.calls.troubles().filter(|of| of.has_failed && until_recovery.contains(&of.start));
        let is_failing = failures().map(|trouble| trouble.calls).sum::<u64>() > 1;
        let last_failure = failures().map(|trouble| trouble.start).max().filter(|_| is_failing);
        Some(Self { address: endpoint.address, rate, recovery, last_failure })
    }
}

impl<'a> Culprit<'a> {
    pub(super) fn of(service: &Service<'a>, downtime: &Downtime<'a>) -> Self {
        let Some(end) = downtime.recovery else { return Self::Unknown };
        let all = service.endpoints.iter().filter_map(|endpoint| Aftermath::of(*endpoint, downtime.period.start, end));
        let all: Vec<Aftermath<'a>> = all.collect();

        // Servers rejoin one after the other, so a short lag means nothing.
        if let Some(last) = all.iter().max_by_key(|of| of.last_failure)
            && let Some(last_failure) = last.last_failure
        {
            let others = all.iter().filter(|other| other.address != last.address);
            let ns = last_failure - others.filter_map(|other| other.last_failure).max().unwrap_or(end);
            if ns >= MIN_OUTAGE_NS {
                return Self::KeptFailing { address: last.address, ns, has_recovered: last.recovery.is_some() };
            }
            if last_failure - end >= MIN_OUTAGE_NS {
                return Self::Unknown;
            }
        }

        let last_success = service.uptimes.last().map_or(end, |uptime| uptime.last);
        let mut silent = all.iter().filter(|of| of.rate.misses(of.recovery.unwrap_or(last_success) - end));
        match (silent.next(), silent.next()) {
            (Some(only), None) => Self::Silent { address: only.address },
            _ => Self::Unknown,
        }
    }
}
