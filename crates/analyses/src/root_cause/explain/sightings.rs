//! The spans that a clue is about, and which of them show its change.

use crate::root_cause::calls::Calls;
use crate::root_cause::calls::parties::{Column, Party};
use crate::root_cause::calls::request::Request;
use crate::root_cause::clue::{Change, Clue};
use crate::root_cause::measures::point::Point;
use crate::root_cause::measures::reach;
use crate::root_cause::measures::timing::{self, Place};
use crate::root_cause::scope::{self, Case, Separator};
use crate::root_cause::shift::Shift;
use causet_checkers::order::Sort;
use causet_traces::calls::Operation;
use causet_traces::semconv;
use causet_traces::store::{Any, StoredSpan, Sym};
use foldhash::HashSet;

/// Maximum number of spans whose texts are read.
const MAX_DESCRIBED: usize = 1000;
/// Maximum number of spans among which a scope is searched.
const MAX_CASES: usize = 4000;

/// The attributes of a root span that say who sent the request.
const CLIENTS: [(Column, &[&str]); 2] =
    [(Column::UserAgent, semconv::USER_AGENT), (Column::ClientAddress, semconv::CLIENT_ADDRESS)];

/// A span that a clue is about.
pub(crate) struct Sighting<'a> {
    pub span: StoredSpan<'a>,
    pub request: Request,
    /// The instance of the suspect that took part in it.
    pub party: Option<Party<Sym>>,
    /// Whether the span shows the change.
    pub shows: bool,
    /// For a change of durations: the time that was compared.
    pub ms: Option<f64>,
    /// False for the same operation on other instances or addresses than those of the clue.
    is_in_scope: bool,
}

pub(crate) struct Sightings<'a> {
    /// In order of time.
    pub seen: Vec<Sighting<'a>>,
    pub elsewhere: Vec<Sighting<'a>>,
    /// Some that show the change in the traces to explain, and some that do not show it.
    pub bad: Vec<StoredSpan<'a>>,
    pub good: Vec<StoredSpan<'a>>,
}

pub(super) fn evenly_spaced<T>(all: impl Iterator<Item = T> + Clone, most: usize) -> impl Iterator<Item = T> {
    all.clone().step_by(all.count().div_ceil(most).max(1))
}

impl<'a> Sightings<'a> {
    /// `is_now` selects the traces to explain.
    pub(crate) fn new(calls: &Calls<'a>, clue: &Clue<'_>, is_now: &dyn Fn(usize) -> bool) -> Self {
        let work = match clue.change {
            Change::Timing(Place::Own { operation: name, .. } | Place::Gap { operation: name, .. }, _)
            | Change::Load([_, name], _) => calls.names.find(name),
            Change::EarlyEnd(Point { of, .. }, _)
            | Change::Unanswered(Point { of, .. }, ..)
            | Change::MoreCalls(Point { of, .. }, ..)
            | Change::Sequential(of, ..)
            | Change::Failures(of, _) => calls.names.find(&of.name),
            Change::Idle(..) | Change::Vanished(..) => None,
        };

        // A place has the name of a span or of its callee, and a point may have that of an inner span.
        let is_of_callee = matches!(clue.change, Change::Timing(Place::Gap { .. }, _));
        let mut candidates = Vec::new();
        for span in calls.classes.select(calls.store, |span| {
            Some(calls.names.work(span)) == work
                && (clue.touches(span.service_text()) || matches!(clue.change, Change::Load(..)))
        }) {
            let root = matches!(clue.change, Change::Load(..)).then(|| calls.root(span));
            let has_its_name =
                |above: &StoredSpan<'_>| calls.family.is_inner(span) || calls.callee(*above).is_some() && is_of_callee;
            let above = calls.family.upwards(span).nth(1).filter(has_its_name);
            candidates.extend([Some(span), above, root].into_iter().flatten().map(|span| (span.trace(), span.index())));
        }
        candidates.sort_unstable();

        let mut all = Vec::new();
        for of_trace in candidates.chunk_by(|a, b| a.0 == b.0) {
            let (trace, _) = of_trace[0];
            calls.visit(trace, &mut |request, spans| {
                let wanted = spans.iter().filter(|span| of_trace.binary_search(&(trace, **span as usize)).is_ok());
                all.extend(wanted.filter_map(|span| sighting(calls, clue, request, calls.store.span(*span as usize))));
            });
        }

        all.order_by_number(|sighting| sighting.span.start());
        let (seen, elsewhere): (Vec<_>, Vec<_>) = all.into_iter().partition(|of| of.is_in_scope);
        let bad = seen.iter().filter(|of| of.shows && is_now(of.span.trace())).map(|of| of.span);
        let good = seen.iter().filter(|of| !of.shows).map(|of| of.span);
        let (bad, good) = (evenly_spaced(bad, MAX_DESCRIBED).collect(), evenly_spaced(good, MAX_DESCRIBED).collect());
        Self { seen, elsewhere, bad, good }
    }

    /// What separates the spans that show the change from the others, from some time on.
    pub(crate) fn separators<'b>(&self, calls: &'b Calls<'a>, since_ns: u64) -> Vec<Separator<'b>> {
        let since = self.seen.iter().chain(&self.elsewhere).filter(|of| of.span.start() >= since_ns);
        // The calls of one request to one instance share their fate.
        let mut counted = HashSet::default();
        let independent =
            evenly_spaced(since, MAX_CASES).filter(|of| counted.insert((of.request.key, of.party, of.shows)));
        scope::search(&independent.map(|of| Case { values: of.values(calls), is_bad: of.shows }).collect::<Vec<_>>())
    }
}

impl<'a> Sighting<'a> {
    /// Its value in each column that has one.
    pub(super) fn values<'b>(&self, calls: &'b Calls<'a>) -> Vec<(Column, &'b str)> {
        let mut values = vec![(Column::Address, calls.names.peer(self.span).address)];
        if let Some(party) = self.party {
            let own =
                [Some(self.span), calls.callee(self.span)].into_iter().flatten().find(|end| calls.party(*end) == party);
            values.extend(own.and_then(|span| calls.parties.version(span)).map(|version| (Column::Version, version)));
            values.push((Column::Instance, party.instance));
            let locations = calls.parties.locations.range((party, Column::Host)..=(party, Column::Zone));
            values.extend(locations.map(|((_, column), name)| (*column, *name)));
        }
        for (column, keys) in CLIENTS {
            if let Some(Any::Str(client)) =
                keys.iter().find_map(|key| calls.root(self.span).attribute(calls.store.key(key)?))
            {
                values.push((column, client));
            }
        }
        values
            .into_iter()
            .filter(|(_, value)| *value != Sym::EMPTY)
            .map(|(column, value)| (column, calls.names.text(value)))
            .collect()
    }
}

/// Nothing if the clue is about other spans.
fn sighting<'a>(calls: &Calls<'a>, clue: &Clue<'_>, request: Request, span: StoredSpan<'a>) -> Option<Sighting<'a>> {
    let (step, names) = (calls.step(request, span), &calls.names);
    let (worker, instance) = (calls.worker(&step), clue.scope.instance());
    let mut is_in_scope = true;
    let mut ms = None;
    let mut is_slow = |shift: &Shift, ns: u64| shift.calls.is_slow(*ms.insert(ns as f64 / 1e6));

    let shows = match &clue.change {
        Change::Timing(place, shift) => {
            let time = timing::all(calls, &step).find(|time| place.is(time.place, calls))?;
            is_in_scope =
                instance.is_none_or(|name| [time.worker, time.caller].map(|end| names.text(end)).contains(&name));
            is_slow(shift, time.ns)
        }
        Change::EarlyEnd(point, _) | Change::Unanswered(point, ..) => {
            let mut is_last = None;
            reach::reached(calls, &step, |reach| {
                is_last =
                    is_last.or((reach.point.map(|sym| names.text(sym)) == point.as_ref()).then_some(reach.is_last));
            });
            is_last?
        }
        Change::Failures(of, _) => {
            let is_namesake = names.text(step.operation.name) == of.name && span.service_text() == of.service;
            let has_peer = names.text(step.operation.peer) == of.peer;
            if !is_namesake || !has_peer && names.text(worker.service) != clue.service {
                return None;
            }
            is_in_scope = has_peer
                && instance.is_none_or(|name| {
                    [worker, calls.party(span)].map(|end| names.text(end.instance)).contains(&name)
                        || worker.instance == Sym::EMPTY && calls.failures.reason(span).contains(name)
                });
            calls.is_origin(span)
        }
        Change::MoreCalls(Point { of, .. }, ..) | &Change::Sequential(of, ..) => {
            let shift = clue.change.shift()?;
            is_operation(calls, span, of).then(|| is_slow(shift, calls.account.busy(span)))?
        }
        Change::Load([service, name], shift) => {
            let is_request = span.service_text() == service && names.text(calls.request_name(span)) == name;
            is_request.then(|| is_slow(shift, span.duration()))?
        }
        Change::Idle(..) | Change::Vanished(..) => return None,
    };

    let ends = [Some(calls.party(span)), step.callee.map(|callee| calls.party(callee)), Some(worker)];
    let party = ends.into_iter().flatten().find(|party| names.text(party.service) == clue.service);
    Some(Sighting { span, request, party, shows, ms, is_in_scope })
}

/// Whether a span belongs to an operation.
pub(super) fn is_operation(calls: &Calls<'_>, span: StoredSpan<'_>, of: &Operation<String>) -> bool {
    calls.operation(span).map(|sym| calls.names.text(sym))
        == Operation { service: &*of.service, name: &of.name, peer: &of.peer }
}
