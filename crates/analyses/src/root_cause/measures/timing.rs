//! Where time is spent: within an operation, or between a caller and its callee.
//!
//! The *gap* of a call is the duration of the client span minus the time in which its children ran. It contains the
//! network and queues in front of the callee. Only durations are used, so the clocks may differ. If the callee records no
//! spans, as many databases do, the gap is the whole call. Nobody waits for the handling of a message: its gap is the
//! time until then.

use crate::root_cause::add_all;
use crate::root_cause::calls::{Calls, Step};
use crate::root_cause::samples::Samples;
use causet_traces::store::{SpanKind, StoredSpan, Sym};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Maximum number of instances that are kept apart at one place.
const MAX_SITES: usize = 2000;

/// Where time was spent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Place<T> {
    /// Within an operation. `direct` is service and operation of its first call without a client span, if any: a proxy has
    /// one name for all routes.
    Own { service: T, operation: T, direct: Option<[T; 2]> },
    /// Between a caller and the operation that it called, or that handled its message.
    Gap { caller: T, service: T, operation: T, is_message: bool },
}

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

    /// The service at one end.
    pub(crate) fn service(&self, end: End) -> &T {
        match (self, end) {
            (Self::Gap { caller, .. }, End::Caller) => caller,
            (Self::Own { service, .. } | Self::Gap { service, .. }, _) => service,
        }
    }
}

impl Place<String> {
    /// Whether a place of a store is this one.
    pub(crate) fn is(&self, place: Place<Sym>, calls: &Calls<'_>) -> bool {
        place.map(|sym| calls.names.text(sym))
            == match self {
                Self::Own { service, operation, direct } => Place::Own {
                    service: &**service,
                    operation,
                    direct: direct.as_ref().map(|call| call.each_ref().map(String::as_str)),
                },
                Self::Gap { caller, service, operation, is_message } => {
                    Place::Gap { caller: &**caller, service, operation, is_message: *is_message }
                }
            }
    }
}

/// The ends of a place. Only a gap has a caller.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum End {
    Worker,
    Caller,
}

/// The parts of a service that can be slow: its own work, the calls to it, and the calls from it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Side {
    Own,
    Incoming,
    Outgoing,
}

/// The durations at a place.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Times<T: Ord> {
    pub all: Samples,
    /// By end and instance, for services with several instances.
    pub sites: BTreeMap<(End, T), Samples>,
    /// By attribute: the amounts of work, in the place of durations.
    #[serde(default = "BTreeMap::new")]
    pub amounts: BTreeMap<T, Samples>,
}

impl Times<String> {
    pub(crate) fn add<T: Ord>(&mut self, other: Times<T>, name: impl Fn(T) -> String) {
        self.all.merge(other.all);
        add_all(&mut self.sites, other.sites, |(end, instance)| (end, name(instance)), Samples::merge);
        add_all(&mut self.amounts, other.amounts, name, Samples::merge);
    }

    pub(crate) fn trim(&mut self) {
        while self.sites.len() > MAX_SITES {
            self.sites.pop_last();
        }
    }

    pub(crate) fn samples(&mut self) -> impl Iterator<Item = &mut Samples> {
        let parts = self.sites.values_mut().chain(self.amounts.values_mut());
        parts.chain([&mut self.all])
    }

    /// The instances at one end.
    pub(crate) fn at(&self, end: End) -> impl Iterator<Item = (&str, &Samples)> + Clone {
        self.sites.iter().filter(move |((of, _), _)| *of == end).map(|((_, instance), samples)| (&**instance, samples))
    }
}

/// A time that a span shows.
#[derive(Clone, Copy)]
pub(crate) struct Measurement {
    pub place: Place<Sym>,
    pub ns: u64,
    /// The instances at the ends, if their services have several.
    pub worker: Sym,
    pub caller: Sym,
}

impl Measurement {
    pub(crate) fn gauge(self) -> Gauge {
        Gauge::Time { place: self.place, worker: self.worker, caller: self.caller }
    }
}

/// Where a span spent the time that no other span accounts for, and how long; nothing if it did not end, or if the time is
/// not its own.
pub(crate) fn measure(calls: &Calls<'_>, step: &Step<'_>) -> Option<Measurement> {
    let span = step.span;
    let is_poll = step.kind == SpanKind::Client && calls.family.shared(span).len() > 0;
    if !span.is_timed() || calls.account.is_idle(span) || is_poll || !calls.knows_own_time(step) {
        return None;
    }
    let party = calls.party(span);
    let own = |direct, ns| {
        let place = Place::Own { service: party.service, operation: step.operation.name, direct };
        Measurement { place, ns, worker: party.instance, caller: Sym::EMPTY }
    };
    let gap = |service, operation, worker, ns| {
        let place = Place::Gap { caller: party.service, service, operation, is_message: false };
        Measurement { place, ns, worker, caller: party.instance }
    };
    let (ns, peer) = (calls.own_time(span), calls.names.peer(span));
    // Some tracers give the client span of a database the name of the database as its service.
    let has_peer = ![Sym::EMPTY, party.service].contains(&peer.name);
    Some(match step.callee.filter(|callee| !is_message(calls, *callee)) {
        Some(callee) if step.calls_directly() => own(Some([callee.service(), calls.names.work(callee)]), ns),
        Some(callee) => gap(callee.service(), calls.names.work(callee), calls.party(callee).instance, ns),
        None if !has_peer || wraps_call(calls, step) => own(None, ns),
        // The callee's span is missing, so nothing says where the time went.
        None if calls.targets.is_traced(peer.address) => return None,
        None => gap(peer.name, step.operation.name, Sym::EMPTY, ns),
    })
}

#[inline]
fn is_message(calls: &Calls<'_>, child: StoredSpan<'_>) -> bool {
    calls.family.kind(child) == SpanKind::Consumer
}

/// Whether a span names a peer, but leaves the call that goes over the network to a child, as some libraries do.
#[inline]
pub(crate) fn wraps_call(calls: &Calls<'_>, step: &Step<'_>) -> bool {
    let names_peer = |span: StoredSpan<'_>| calls.names.peer(span).name != Sym::EMPTY;
    let is_call =
        |child: StoredSpan<'_>| !is_message(calls, child) && (names_peer(child) || calls.callee(child).is_some());
    step.callee.is_none_or(|callee| is_message(calls, callee))
        && names_peer(step.span)
        && step.children.iter().copied().any(is_call)
}

/// The wait of the message that a span handles.
#[inline]
pub(crate) fn waited(calls: &Calls<'_>, span: StoredSpan<'_>) -> Option<Measurement> {
    let message = calls.message(span)?;
    let place = Place::Gap {
        caller: message.sender.service,
        service: span.service(),
        operation: calls.names.work(span),
        is_message: true,
    };
    Some(Measurement { place, ns: message.wait, worker: calls.party(span).instance, caller: message.sender.instance })
}

/// All times that a span shows.
pub(crate) fn all(calls: &Calls<'_>, step: &Step<'_>) -> impl Iterator<Item = Measurement> {
    measure(calls, step).into_iter().chain(waited(calls, step.span))
}

/// What a value is of.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) enum Gauge {
    Time { place: Place<Sym>, worker: Sym, caller: Sym },
    Amount { place: Place<Sym>, attribute: Sym },
}

/// One of the samples of [`Times`].
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Part {
    All,
    Site(End),
    Amount,
}

impl Gauge {
    /// The samples that get its values, each with its instance or attribute.
    pub(crate) fn parts(self) -> [Option<(Place<Sym>, Part, Sym)>; 3] {
        match self {
            Self::Time { place, worker, caller } => {
                let site = |end, instance| (instance != Sym::EMPTY).then_some((place, Part::Site(end), instance));
                [Some((place, Part::All, Sym::EMPTY)), site(End::Worker, worker), site(End::Caller, caller)]
            }
            Self::Amount { place, attribute } => [Some((place, Part::Amount, attribute)), None, None],
        }
    }
}

/// Whether the times of a span count. One that failed or was cancelled says nothing about how long it usually takes.
#[inline]
pub(crate) fn is_typical(calls: &Calls<'_>, span: StoredSpan<'_>) -> bool {
    !calls.account.carries_error(span) && !calls.account.is_interrupted(span)
}
