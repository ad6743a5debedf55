//! The spans in which errors begin, as the account of `calls` says.
//!
//! If a call fails without a response, such as a refused connection, the error belongs to the called service. That
//! service is known from the attributes of the client span, or from other calls of the same operation.

use crate::root_cause::add_all;
use crate::root_cause::calls::parties::Party;
use crate::root_cause::calls::request::Seen;
use crate::root_cause::calls::{Calls, Step};
use crate::root_cause::share::Share;
use crate::root_cause::significance::MIN_REQUESTS;
use causet_traces::calls::{Departure, remote_address};
use causet_traces::store::Sym;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::net::Ipv4Addr;

/// What the errors of circuit breakers say, in lower case.
const OPEN_CIRCUIT: [&str; 3] = ["circuit", "breaker", "callnotpermitted"];

/// How often an operation fails on its own.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Failing<T: Ord> {
    pub share: Share,
    /// How many of the failures the request survived without much delay.
    survived: u64,
    /// How many of the failures are timeouts: the work took longer than a caller waited.
    timeouts: u64,
    /// The spans that did not fail themselves, but made a caller time out: their number and total duration.
    overlong: [u64; 2],
    /// How many of these callers show that they ended at a deadline.
    #[serde(default)]
    deadlines: u64,
    /// The attempts that were repeated: their number, and the total time until the next.
    retried: [u64; 2],
    /// The failures without a span below them, and the calls that timed out because of a span below: number and total duration.
    unanswered: [u64; 2],
    passed_down: [u64; 2],
    /// How many of the failures are the reason why their request failed.
    pub decisive: u64,
    /// The total duration of the failed spans.
    failed_ns: u64,
    /// How many of the failures are those of a statement, or of the wait for a connection to a database.
    of_request: u64,
    /// By service: how often it timed out because of this operation.
    waiters: BTreeMap<T, u64>,
    /// How many of the failures say that a circuit breaker is open.
    broken_circuits: u64,
    /// How many of the failures are each kind of [`Departure`].
    #[serde(default)]
    pub cancelled: u64,
    #[serde(default)]
    pub expired: u64,
    /// By who did the work: the operation's own service, or the one that it called; empty if unknown.
    pub workers: BTreeMap<Party<T>, Share>,
    /// By the instance that made the call, if another one was to do the work.
    pub callers: BTreeMap<T, Share>,
    /// The failures whose instance is only known from the error message, by service and address.
    pub addresses: BTreeMap<(T, Ipv4Addr), Share>,
}

/// An error that begins in a span, in the terms of [`Failing`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct Failure {
    pub waiter: Option<Sym>,
    address: Option<Ipv4Addr>,
    is_survived: bool,
    is_overlong: bool,
    #[serde(default)]
    has_deadline: bool,
    is_unanswered: bool,
    is_decisive: bool,
    is_of_request: bool,
    is_broken_circuit: bool,
    is_cancelled: bool,
    is_expired: bool,
}

impl Failure {
    pub(crate) fn of<'a>(calls: &Calls<'a>, step: &Step<'a>, delay_ns: u64) -> Self {
        let (account, span) = (calls.account, step.span);
        let waiter = account.timed_out(span);
        let waits_for_pool = calls.databases.gets_connection(span) && calls.failures.has_timed_out(span);
        let root = calls.family.roots()[span.trace()].map(|root| calls.store.span(root as usize));
        let reason = calls.failures.reason(account.inner_error(span).unwrap_or(span));
        let lower = reason.to_ascii_lowercase();
        let departure = calls.failures.departure(calls.family, waiter.unwrap_or(span));
        Self {
            is_cancelled: departure == Some(Departure::Cancelled),
            is_expired: departure == Some(Departure::Expired),
            waiter: waiter.map(|waiter| waiter.service()),
            address: remote_address(&reason),
            is_survived: delay_ns <= step.request.duration_ns / 10 && account.is_survived(calls.family, span),
            is_overlong: waiter.is_some() && !span.has_failed(),
            has_deadline: waiter.is_some_and(|waiter| account.shows_deadline(calls.family, &calls.failures, waiter)),
            is_unanswered: step.children.is_empty(),
            is_decisive: root.is_some_and(|root| account.origin(calls.all_spans.outcome(root)).index() == span.index()),
            is_of_request: calls.databases.runs_statement(span) || waits_for_pool,
            is_broken_circuit: OPEN_CIRCUIT.iter().any(|word| lower.contains(word)),
        }
    }
}

impl Failing<Sym> {
    pub(crate) fn add_passed_down(&mut self, seen: &Seen) {
        add(&mut self.passed_down, [1, seen.duration_ns]);
    }

    pub(crate) fn add_failure(&mut self, seen: &Seen, worker: Party<Sym>, failure: &Failure, delay_ns: u64) {
        let once = |is_so: bool| if is_so { [1, seen.duration_ns] } else { [0; 2] };
        add(&mut self.unanswered, once(failure.is_unanswered));
        add(&mut self.overlong, once(failure.is_overlong));
        add(&mut self.retried, [u64::from(delay_ns > 0), delay_ns]);
        self.failed_ns = self.failed_ns.saturating_add(seen.duration_ns);
        self.deadlines += u64::from(failure.is_overlong && failure.has_deadline);
        self.survived += u64::from(failure.is_survived);
        self.of_request += u64::from(failure.is_of_request);
        self.decisive += u64::from(failure.is_decisive);
        self.broken_circuits += u64::from(failure.is_broken_circuit);
        self.cancelled += u64::from(failure.is_cancelled);
        self.expired += u64::from(failure.is_expired);
        if let Some(waiter) = failure.waiter {
            self.timeouts += 1;
            *self.waiters.entry(waiter).or_default() += 1;
        }
        if let Some(address) = failure.address.filter(|_| worker.instance == Sym::EMPTY) {
            self.addresses.entry((worker.service, address)).or_default().add(seen, true);
        }
    }
}

impl Failing<String> {
    pub(crate) fn add<T: Ord>(&mut self, other: Failing<T>, name: impl Fn(T) -> String + Copy) {
        self.share.merge(other.share);
        self.survived += other.survived;
        self.timeouts += other.timeouts;
        self.deadlines += other.deadlines;
        self.cancelled += other.cancelled;
        self.expired += other.expired;
        self.decisive += other.decisive;
        self.failed_ns = self.failed_ns.saturating_add(other.failed_ns);
        self.of_request += other.of_request;
        add_all(&mut self.waiters, other.waiters, name, |ours, theirs| *ours += theirs);
        self.broken_circuits += other.broken_circuits;
        add(&mut self.overlong, other.overlong);
        add(&mut self.retried, other.retried);
        add(&mut self.unanswered, other.unanswered);
        add(&mut self.passed_down, other.passed_down);
        add_all(&mut self.workers, other.workers, |worker| worker.map(name), Share::merge);
        add_all(&mut self.callers, other.callers, name, Share::merge);
        add_all(&mut self.addresses, other.addresses, |(service, address)| (name(service), address), Share::merge);
    }

    /// Whether the callee is usually just too slow.
    pub(crate) fn times_out(&self) -> bool {
        self.timeouts * 2 > self.share.some
    }

    /// Whether most failures look like the timeouts of this call that a span further down explains. The spans of work that is
    /// stuck are often missing, because they have not ended.
    pub(crate) fn lacks_spans(&self) -> bool {
        let [lost, known] = [self.unanswered, self.passed_down].map(|[count, ns]| ns / count.max(1));
        self.unanswered[0] * 2 > self.share.some
            && self.passed_down[0] >= MIN_REQUESTS as u64
            && lost.abs_diff(known) <= known / 10
    }

    /// The mean duration of the spans, if most of them did not fail, but took too long for a caller.
    pub(crate) fn overlong_ns(&self) -> Option<u64> {
        (self.overlong[0] * 2 > self.share.some).then(|| self.overlong[1] / self.overlong[0])
    }

    /// Whether most callers that the spans outlasted show a deadline, so that their failures may be called timeouts.
    pub(crate) fn has_deadline(&self) -> bool {
        self.deadlines * 2 > self.overlong[0]
    }

    /// The mean time from a failed attempt to the next, if most of them are repeated.
    pub(crate) fn retry_ns(&self) -> Option<u64> {
        (self.retried[0] * 2 > self.share.some).then(|| self.retried[1] / self.retried[0])
    }

    pub(crate) fn mean_failure_ns(&self) -> u64 {
        self.failed_ns / self.share.some.max(1)
    }

    /// Whether most failures may be due to what the caller asks for: a statement, or a connection of its pool.
    pub(crate) fn is_of_request(&self) -> bool {
        self.of_request * 2 > self.share.some
    }

    /// The service that most often timed out because of this operation.
    pub(crate) fn waiter(&self) -> Option<&str> {
        self.waiters.iter().max_by_key(|(_, timeouts)| **timeouts).map(|(service, _)| &**service)
    }

    /// Whether most failures are the reason why their request failed.
    pub(crate) fn ends_requests(&self) -> bool {
        self.decisive * 2 > self.share.affected_requests
    }

    /// Whether most failures say that a circuit breaker is open.
    pub(crate) fn is_broken_circuit(&self) -> bool {
        self.broken_circuits * 2 > self.share.some
    }

    /// Whether requests usually go on after the failure.
    pub(crate) fn is_tolerated(&self) -> bool {
        self.survived * 2 > self.share.some
    }

    /// The instance of a service that does all its work in this operation, if it is only one.
    pub(crate) fn instance(&self, service: &str) -> Option<&str> {
        let mut instances =
            self.workers.keys().filter(|worker| worker.service == service && !worker.instance.is_empty());
        instances.next().filter(|_| instances.next().is_none()).map(|worker| &*worker.instance)
    }

    /// The service that does the work, or fails to, if it is known.
    pub(crate) fn worker<'a>(&'a self, normal: Option<&'a Self>) -> Option<&'a str> {
        let most = |failing: &'a Self, count: fn(&Share) -> u64| {
            let mut services: BTreeMap<&str, u64> = BTreeMap::new();
            for (worker, share) in failing.workers.iter().filter(|(worker, _)| !worker.service.is_empty()) {
                *services.entry(&worker.service).or_default() += count(share);
            }
            services.into_iter().filter(|(_, n)| *n > 0).max_by_key(|(_, n)| *n).map(|(service, _)| service)
        };
        let mut usual = normal.into_iter().flat_map(|normal| normal.workers.keys()).map(|worker| &*worker.service);
        match usual.next() {
            // A failed call may only have an address; normal traffic has the name of the service.
            Some(only) if !only.is_empty() && usual.all(|other| other == only) => Some(only),
            _ => (most(self, |share| share.some))
                .or_else(|| most(self, |share| share.all))
                .or_else(|| most(normal?, |share| share.all)),
        }
    }
}

fn add(sums: &mut [u64; 2], more: [u64; 2]) {
    *sums = [0, 1].map(|at| sums[at].saturating_add(more[at]));
}
