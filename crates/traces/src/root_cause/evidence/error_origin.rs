//! The origin of errors: the deepest failed span. Its callers only propagate the error.
//!
//! If a call fails without a response, such as a refused connection, the error belongs to the called service. That
//! service is known from the attributes of the client span, or from other calls of the same operation.

use crate::root_cause::calls::{Calls, Step};
use crate::root_cause::parties::Party;
use crate::root_cause::share::Share;
use crate::root_cause::targets::remote_address;
use crate::root_cause::traffic::add_all;
use crate::store::{SpanKind, StatusCode, StoredSpan, Sym};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::net::Ipv4Addr;

/// How often an operation fails on its own.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Failing<T: Ord> {
    pub share: Share,
    /// How many of the failures the request survived; see [`is_survived`].
    survived: u64,
    /// How many of the failures are timeouts: the callee worked longer than the caller waited.
    timeouts: u64,
    /// By who did the work: the operation's own service, or the one that it called; empty if unknown.
    pub workers: BTreeMap<Party<T>, Share>,
    /// By the instance that made the call, if another one was to do the work.
    pub callers: BTreeMap<T, Share>,
    /// The failures whose instance is only known from the error message, by service and address.
    pub addresses: BTreeMap<(T, Ipv4Addr), Share>,
}

/// Maximum number of callers of a failed span, and of calls of each, that are followed. Real traces rarely have more; the limit
/// avoids quadratic time on artificial ones.
const FAR: usize = 32;

impl Failing<Sym> {
    pub(crate) fn add_span<'a>(&mut self, calls: &Calls<'a>, step: &Step<'a>, worker: Party<Sym>, began_here: bool) {
        let (request, span, own) = (step.request, step.span, calls.party(step.span));
        self.share.add(request, span, began_here);
        self.workers.entry(worker).or_default().add(request, span, began_here);
        if own.instance != Sym::EMPTY && own != worker {
            self.callers.entry(own.instance).or_default().add(request, span, began_here);
        }
        if !began_here {
            return;
        }
        self.survived += u64::from(is_survived(calls, span));
        self.timeouts += u64::from(step.callee.is_some_and(|callee| callee.duration() > span.duration()));
        if worker.instance == Sym::EMPTY
            && let Some(address) = remote_address(&calls.failures.reason(span))
        {
            self.addresses.entry((worker.service, address)).or_default().add(request, span, true);
        }
    }
}

impl Failing<String> {
    pub(crate) fn add<T: Ord>(&mut self, other: Failing<T>, name: impl Fn(T) -> String + Copy) {
        self.share.merge(other.share);
        self.survived += other.survived;
        self.timeouts += other.timeouts;
        add_all(&mut self.workers, other.workers, |worker| worker.map(name), Share::merge);
        add_all(&mut self.callers, other.callers, name, Share::merge);
        add_all(&mut self.addresses, other.addresses, |(service, address)| (name(service), address), Share::merge);
    }

    /// Whether the callee is usually just too slow.
    pub(crate) fn times_out(&self) -> bool {
        self.timeouts * 2 > self.share.some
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

/// Whether an error begins in a span: it failed, and no child explains it.
pub(crate) fn begins(calls: &Calls<'_>, step: &Step<'_>) -> bool {
    step.span.has_failed() && !step.children.iter().any(|child| passes_on(calls, *child))
}

/// Whether an error comes from a span, or through it: some libraries set no status on the caller's side.
pub(crate) fn passes_on(calls: &Calls<'_>, span: StoredSpan<'_>) -> bool {
    let is_silent = span.kind() == SpanKind::Client && span.status() == StatusCode::Unset;
    span.has_failed() || is_silent && calls.children(span).take(FAR).any(|child| child.has_failed())
}

/// Whether the request went on after the error: a caller did not fail, or failed later because of another call.
fn is_survived<'a>(calls: &Calls<'a>, mut span: StoredSpan<'a>) -> bool {
    let end = |span: StoredSpan<'_>| span.start() + span.duration();
    for _ in 0..FAR {
        let Some(caller) = calls.family.parent(span.index()).map(|caller| calls.store.span(caller)) else { break };
        let is_next = |other: &StoredSpan<'_>| other.start() >= end(span) && other.name() != span.name();
        if !passes_on(calls, caller)
            || calls.children(caller).take(FAR).any(|other| is_next(&other) && passes_on(calls, other))
        {
            return true;
        }
        span = caller;
    }
    false
}
