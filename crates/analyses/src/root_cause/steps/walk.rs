//! The pass over the spans, which notes the facts of each.
//!
//! Most of what is noted of a span is the same for all that have its class and call the same callee. That is worked out for the
//! first of them, and the others only add their times.

use super::{Actor, Note};
use crate::root_cause::calls::{Calls, Step};
use crate::root_cause::facts::FactTable;
use crate::root_cause::measures::error_origin::Failure;
use crate::root_cause::measures::reach::{self, Arrival};
use crate::root_cause::measures::runs::Succession;
use crate::root_cause::measures::timing::{self, Gauge, Place};
use causet_traces::calls::Because;
use causet_traces::store::{SpanKind, Sym};
use foldhash::HashMap;
use foldhash::fast::RandomState;
use indexmap::IndexSet;

/// The facts of some traces.
#[derive(Default)]
pub(super) struct Reduction {
    pub facts: FactTable,
    pub notes: IndexSet<Note, RandomState>,
}

/// All that the actor of a span and the place of its time depend on.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Situation {
    class: u32,
    /// The class of its callee, from 1.
    callee: u32,
    /// If it stands for its trace: what the request does, from 1.
    request: u32,
    flags: u32,
}

impl Situation {
    #[inline]
    fn of(calls: &Calls<'_>, step: &Step<'_>) -> Self {
        let span = step.span;
        let flags = [
            calls.is_origin(span),
            timing::is_typical(calls, span),
            span.is_timed(),
            calls.knows_own_time(step),
            timing::wraps_call(calls, step),
            is_entry(calls, step),
        ];
        Self {
            class: calls.classes.of(span) as u32,
            callee: step.callee.map_or(0, |callee| calls.classes.of(callee) as u32 + 1),
            request: request_name(calls, step).map_or(0, |name| name.index() as u32 + 1),
            flags: flags.iter().fold(0, |bits, flag| bits << 1 | u32::from(*flag)),
        }
    }
}

#[inline]
fn request_name(calls: &Calls<'_>, step: &Step<'_>) -> Option<Sym> {
    (calls.root(step.span).index() == step.span.index()).then(|| calls.request_name(step.span))
}

#[inline]
fn is_entry(calls: &Calls<'_>, step: &Step<'_>) -> bool {
    let span = step.span;
    matches!(step.kind, SpanKind::Server | SpanKind::Consumer)
        || match calls.family.parent(span.index()) {
            Some(parent) => calls.parties.are_apart(calls.store.span(parent), span),
            None => calls.root(span).index() == span.index(),
        }
}

/// What follows from a situation.
#[derive(Clone, Copy, PartialEq)]
struct Noted {
    actor: Actor,
    /// The number of its note.
    step: u32,
    /// Where its own time counts, if it does, and the number of that note.
    time: Option<(Place<Sym>, u32)>,
}

/// The state of the pass.
struct Walk<'c, 'a> {
    calls: &'c Calls<'a>,
    reduction: Reduction,
    situations: HashMap<Situation, Noted>,
    /// The numbers of notes. In a table of one type, they are found several times faster than among all.
    arrivals: HashMap<Arrival, u32>,
}

impl Reduction {
    pub(super) fn new(calls: &Calls<'_>, traces: &[usize]) -> Self {
        let mut walk =
            Walk { calls, reduction: Self::default(), situations: HashMap::default(), arrivals: HashMap::default() };
        for &trace in traces {
            calls.visit(trace, &mut |request, spans| {
                for span in spans.iter().map(|span| calls.store.span(*span as usize)) {
                    walk.add(&calls.step(request, span));
                    walk.reduction.facts.end_span(span);
                }
                walk.reduction.facts.end_request(request, trace, calls.store.traces()[trace], spans.len());
            });
        }
        walk.reduction
    }

    pub(super) fn followed_by(mut self, next: Self) -> Self {
        let numbers: Vec<u32> = next.notes.into_iter().map(|note| self.number(note)).collect();
        self.facts.append(next.facts, &numbers);
        self
    }

    fn number(&mut self, note: Note) -> u32 {
        self.notes.insert_full(note).0 as u32
    }

    fn note(&mut self, note: Note, value: u64) {
        let number = self.number(note);
        self.facts.push(number, value);
    }
}

impl<'a> Walk<'_, 'a> {
    fn add(&mut self, step: &Step<'a>) {
        let (calls, span) = (self.calls, step.span);
        let Noted { actor, step: number, time } = self.noted(step);
        self.reduction.facts.push(number, calls.account.busy(span));
        if actor.request.is_some() {
            self.reduction.note(Note::Arrived, span.start());
        }

        if let Some((place, number)) = time {
            self.reduction.facts.push(number, calls.own_time(span));
            calls.amounts.visit(span, |attribute, amount| {
                self.reduction.note(Note::Measured(Gauge::Amount { place, attribute }), amount);
            });
        }
        if let Some(wait) = timing::waited(calls, span).filter(|_| timing::is_typical(calls, span)) {
            self.reduction.note(Note::Measured(wait.gauge()), wait.ns);
        }

        self.add_calls(step, &actor);
        self.add_outcome(step, &actor);
    }

    #[inline]
    fn noted(&mut self, step: &Step<'a>) -> Noted {
        let situation = Situation::of(self.calls, step);
        if let Some(&known) = self.situations.get(&situation) {
            debug_assert!(known == self.work_out(step), "a note depends on more than the situation");
            return known;
        }

        let noted = self.work_out(step);
        self.situations.insert(situation, noted);
        noted
    }

    #[cold]
    fn work_out(&mut self, step: &Step<'a>) -> Noted {
        let (calls, span) = (self.calls, step.span);
        let actor = Actor {
            operation: step.operation,
            span_name: calls.names.span_name(span),
            request: request_name(calls, step),
            is_entry: is_entry(calls, step),
            party: calls.party(span),
            version: calls.parties.version(span),
            worker: calls.worker(step),
            waits_for_worker: step.kind != SpanKind::Producer,
            is_origin: calls.is_origin(span),
        };
        let number = self.reduction.number(Note::Step(actor));

        let measured = timing::measure(calls, step).filter(|_| timing::is_typical(calls, span));
        let time = measured.map(|time| (time.place, self.reduction.number(Note::Measured(time.gauge()))));
        Noted { actor, step: number, time }
    }

    /// Notes which calls a span made, and how they follow each other.
    fn add_calls(&mut self, step: &Step<'a>, actor: &Actor) {
        let Self { calls, reduction, arrivals, .. } = self;
        reach::arrivals(calls, step, |arrival, ns| {
            // Nearly all are known, and `get` is much faster than `entry`.
            let number = arrivals.get(&arrival).copied().unwrap_or_else(|| {
                let number = reduction.number(Note::Reached(arrival));
                arrivals.insert(arrival, number);
                number
            });
            reduction.facts.push(number, ns);
        });

        if let Some((succession, ns)) = Succession::of(step) {
            reduction.note(Note::Called(actor.operation, succession), ns);
        }
        for child in step.children.iter().filter(|child| calls.family.kind(**child) == SpanKind::Server) {
            if !actor.waits_for_worker || child.service() != actor.worker.service {
                reduction.note(Note::Awaited { caller: actor.operation.service, callee: child.service() }, 0);
            }
        }
        for job in calls.family.shared(step.span).filter(|job| job.service() != actor.operation.service) {
            reduction.note(Note::Awaited { caller: actor.operation.service, callee: job.service() }, 0);
        }
    }

    /// Notes the error that begins in a span or passes through it, and the parts of it that had none.
    fn add_outcome(&mut self, step: &Step<'a>, actor: &Actor) {
        let (calls, reduction, span) = (self.calls, &mut self.reduction, step.span);
        if calls.has_failing_leaves {
            for inner in calls.with_inner_spans(span).into_iter().skip(1).filter(|inner| !inner.has_failed()) {
                reduction.note(Note::Succeeded(calls.names.work(inner), actor.party), 0);
            }
        }

        if actor.is_origin {
            let delay_ns = calls.all_spans.retry_delay(span);
            let failure = Failure::of(calls, step, delay_ns);
            reduction.note(Note::Failed { of: actor.operation, worker: actor.worker, failure }, delay_ns);
        } else if calls.account.carries_error(span) && matches!(calls.account.because(span), Some(Because::Waited(_))) {
            reduction.note(Note::PassedDown(actor.operation), 0);
        }
    }
}
