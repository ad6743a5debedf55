//! Where time is spent: within an operation, or between a caller and its callee.
//!
//! The *gap* of a call is the duration of the client span minus the time in which its children ran. It contains the
//! network and queues in front of the callee. Only durations are used, so the clocks may differ. If the callee records no
//! spans, as many databases do, the gap is the whole call. Nobody waits for the handling of a message: its gap is the
//! time until then.

use crate::root_cause::calls::{Calls, Step};
use crate::root_cause::samples::Samples;
use crate::root_cause::score::MANY;
use crate::root_cause::traffic::Traffic;
use crate::statistics::covered;
use crate::store::{SpanKind, StoredSpan, Sym};
use foldhash::HashMap;
use std::collections::{BTreeMap, BTreeSet};

/// Where time was spent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) enum Place<T> {
    /// Within an operation. `direct` is service and operation of its first call without a client span, if any: a proxy has
    /// one name for all routes.
    Own { service: T, operation: T, direct: Option<[T; 2]> },
    /// Between a caller and the operation that it called, or that handled its message.
    Gap { caller: T, service: T, operation: T, is_message: bool },
}

/// Durations by place.
pub(crate) type Timings<T> = BTreeMap<Place<T>, Samples>;

impl<T> Place<T> {
    pub(crate) fn map<U>(self, of: impl Fn(T) -> U) -> Place<U> {
        match self {
            Self::Own { service, operation, direct } => {
                Place::Own { service: of(service), operation: of(operation), direct: direct.map(|call| call.map(of)) }
            }
            Self::Gap { caller, service, operation, is_message } => {
                Place::Gap { caller: of(caller), service: of(service), operation: of(operation), is_message }
            }
        }
    }
}

/// The normal durations that places are compared with.
pub(crate) struct Baselines<'a> {
    normal: &'a Timings<String>,
    /// By caller and operation: the slowest peer without spans that is no longer called. Such peers are often known only by an
    /// address, which changes with a restart.
    former: BTreeMap<[&'a str; 2], &'a Samples>,
}

impl<'a> Baselines<'a> {
    pub(crate) fn new(normal: &'a Traffic, now: &Traffic) -> Self {
        let recorded: BTreeSet<&String> = normal.failures.keys().map(|operation| &operation.service).collect();
        let mut gone: Vec<_> = normal.timings.iter().filter(|(place, _)| !now.timings.contains_key(place)).collect();
        gone.sort_by_cached_key(|(_, samples)| samples.quantile(0.5));
        let former = gone.into_iter().filter_map(|(place, samples)| match place {
            Place::Gap { caller, service, operation, .. } if !recorded.contains(service) && samples.count >= MANY => {
                Some(([&**caller, &**operation], samples))
            }
            _ => None,
        });
        Self { normal: &normal.timings, former: former.collect() }
    }

    pub(crate) fn of(&self, place: &'a Place<String>) -> Option<&'a Samples> {
        self.normal.get(place).or_else(|| match place {
            Place::Gap { caller, operation, .. } => self.former.get(&[&**caller, &**operation]).copied(),
            Place::Own { .. } => None,
        })
    }
}

/// Where a span spent the time that no other span accounts for, and how long; nothing if it did not end.
pub(crate) fn measure(calls: &Calls<'_>, step: &Step<'_>) -> Option<(Place<Sym>, u64)> {
    let span = step.span;
    if span.end() == 0 {
        return None;
    }
    let caller = calls.party(span);
    let is_message = |child: &StoredSpan<'_>| child.kind() == SpanKind::Consumer;
    let peer = Some(step.operation.peer).filter(|peer| *peer != Sym::EMPTY);
    Some(match step.callee.filter(|callee| !is_message(callee)) {
        Some(callee) if step.calls_directly() => {
            let direct = Some([calls.party(callee), callee.name()]);
            (
                Place::Own { service: caller, operation: span.name(), direct },
                span.duration().saturating_sub(running(step)),
            )
        }
        Some(callee) => {
            let place =
                Place::Gap { caller, service: calls.party(callee), operation: callee.name(), is_message: false };
            (place, span.duration().saturating_sub(running(step)))
        }
        None => match peer.filter(|_| step.children.iter().all(is_message)) {
            Some(service) => {
                (Place::Gap { caller, service, operation: span.name(), is_message: false }, span.duration())
            }
            None => (Place::Own { service: caller, operation: span.name(), direct: None }, calls.own_time(step)),
        },
    })
}

/// The wait of the message that a span handles.
fn waited(calls: &Calls<'_>, span: StoredSpan<'_>) -> Option<(Place<Sym>, u64)> {
    let message = calls.messages.handled_by(span)?;
    let place =
        Place::Gap { caller: message.sender, service: calls.party(span), operation: span.name(), is_message: true };
    Some((place, message.wait))
}

/// All times that a span shows.
pub(crate) fn all(calls: &Calls<'_>, step: &Step<'_>) -> impl Iterator<Item = (Place<Sym>, u64)> {
    measure(calls, step).into_iter().chain(waited(calls, step.span))
}

/// A call that fails says nothing about how long it usually takes.
pub(crate) fn add(timings: &mut HashMap<Place<Sym>, Samples>, calls: &Calls<'_>, step: &Step<'_>) {
    if step.span.has_failed() {
        return;
    }
    for (place, ns) in all(calls, step) {
        let worker = if matches!(place, Place::Gap { is_message: false, .. }) { step.callee } else { Some(step.span) };
        let instance = worker.map(|worker| calls.instance(worker)).unwrap_or_default();
        timings.entry(place).or_default().add_on(instance, step.span, ns);
    }
}

/// The time in which at least one child ran, by the clock of the children.
fn running(step: &Step<'_>) -> u64 {
    let interval = |child: &StoredSpan<'_>| (child.start(), child.start() + child.duration());
    covered(&mut step.children.iter().map(interval).collect::<Vec<_>>())
}
