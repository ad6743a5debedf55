//! The pass over the spans.

use super::{Actor, Note, Root, Steps, Trace};
use crate::calls::{Because, in_chunks};
use crate::root_cause::calls::request::Seen;
use crate::root_cause::calls::{Calls, Step};
use crate::root_cause::facts::FactTable;
use crate::root_cause::measures::error_origin::Failure;
use crate::root_cause::measures::reach::{self, Arrival};
use crate::root_cause::measures::runs::Succession;
use crate::root_cause::measures::timing::{self, Gauge};
use crate::statistics::sorted;
use crate::store::{SpanKind, StoredSpan, Sym};
use foldhash::HashMap;
use foldhash::fast::RandomState;
use indexmap::IndexSet;
use std::cell::RefCell;
use std::hash::Hash;
use std::sync::Arc;

/// Errors are followed through so many callers. The limit avoids quadratic time on artificial traces.
const MAX_DEPTH: usize = 32;

/// The facts of some traces.
#[derive(Default)]
struct Reduction {
    facts: FactTable,
    notes: IndexSet<Note, RandomState>,
}

/// The numbers of the notes that every span has. In a table of one type, they are found several times faster than among all.
#[derive(Default)]
struct Frequent {
    actors: HashMap<Actor, u32>,
    gauges: HashMap<Gauge, u32>,
    arrivals: HashMap<Arrival, u32>,
}

impl Steps {
    /// Of the traces that are not wanted, it has only the roots. O(spans).
    pub(in crate::root_cause) fn new(calls: &Calls<'_>, is_wanted: impl Fn(usize) -> bool) -> Self {
        let traces = traces(calls);
        let wanted: Vec<usize> = (0..traces.len()).filter(|trace| is_wanted(*trace)).collect();
        let chunks = in_chunks(wanted.len(), |chunk| Reduction::new(calls, &wanted[chunk]));
        let Reduction { mut facts, notes } =
            chunks.into_iter().reduce(Reduction::followed_by).expect("there is a chunk");
        facts.finish();

        let mut steps = Self {
            traces,
            facts: Arc::new(facts),
            notes: notes.into_iter().collect(),
            texts: Vec::new(),
            clusters: calls.parties.clusters.clone(),
            locations: calls.parties.locations.clone(),
            has_peers: calls.parties.has_peers(),
            has_weights: calls.has_weights(),
        };
        steps.texts = steps.symbols().into_iter().map(|sym| (sym, calls.names.text(sym).to_owned())).collect();
        steps
    }

    /// All that occur, ascending.
    fn symbols(&self) -> Vec<Sym> {
        let all = RefCell::new(self.clusters.iter().copied().chain([Sym::EMPTY]).collect::<IndexSet<_, RandomState>>());
        let add = |sym: Sym| _ = all.borrow_mut().insert(sym);
        self.roots().flat_map(|(_, _, root)| [root.service, root.name]).for_each(add);
        self.locations.iter().flat_map(|((party, _), name)| [party.service, party.instance, *name]).for_each(add);
        for note in &self.notes {
            match *note {
                Note::Step(Actor { operation, span_name, party, version, worker, .. }) => {
                    operation.map(add);
                    [span_name, party.instance, worker.service, worker.instance]
                        .into_iter()
                        .chain(version)
                        .for_each(add);
                }
                Note::Measured(gauge) => gauge.parts().into_iter().flatten().for_each(|(place, _, name)| {
                    place.map(add);
                    add(name);
                }),
                Note::Reached(arrival) => _ = arrival.point.map(add),
                Note::Failed { failure, .. } => failure.waiter.into_iter().for_each(add),
                Note::Awaited { callee: name, .. } | Note::Succeeded(name, _) => add(name),
                Note::Arrived | Note::Called(..) | Note::PassedDown(_) => {}
            }
        }
        sorted(all.into_inner().into_iter())
    }
}

fn traces(calls: &Calls<'_>) -> Vec<Trace> {
    let root = |root: StoredSpan<'_>| Root {
        service: root.service(),
        name: calls.request_name(root),
        kind: calls.request(root).kind,
        sampled_as: calls.requests.kinds.of(root),
        busy_ns: calls.account.busy(root),
        weight: calls.sampling.weight(root),
        has_failed: root.has_failed(),
        has_error: false,
    };
    let roots = calls.family.roots().iter().map(|at| at.map(|at| root(calls.store.span(at as usize))));
    let traces = calls.store.traces().iter().zip(calls.starts()).zip(roots);
    let mut traces: Vec<Trace> = traces.map(|((&id, start), root)| Trace { id, start, root }).collect();
    let resolvers = calls.store.key("graphql.field.name");
    for origin in calls.account.origins().map(|span| calls.store.span(span)) {
        if let Some(root) = traces[origin.trace()].root.as_mut().filter(|root| !(root.has_error && root.has_failed))
            && !calls.is_handled(origin)
            && !calls.failures.is_rejection(calls.account.first_error(origin))
        {
            root.has_error = true;
            // GraphQL answers 200, and lists the errors of its resolvers in the response.
            let mut above = calls.all_spans.upwards(origin).take(MAX_DEPTH);
            root.has_failed |=
                resolvers.is_some_and(|key| above.any(|span| span.has_failed() && span.attribute(key).is_some()));
        }
    }
    traces
}

impl Reduction {
    fn new(calls: &Calls<'_>, traces: &[usize]) -> Self {
        let (mut all, mut frequent) = (Self::default(), Frequent::default());
        for &trace in traces {
            calls.visit(trace, |request, span| {
                all.add(calls, &calls.step(request, span), &mut frequent);
                all.facts.end_span(trace, Seen::of(request, span));
            });
        }
        all
    }

    fn followed_by(mut self, next: Self) -> Self {
        let numbers: Vec<u32> = next.notes.into_iter().map(|note| self.notes.insert_full(note).0 as u32).collect();
        self.facts.append(next.facts, &numbers);
        self
    }

    fn note(&mut self, note: Note, value: u64) {
        self.facts.push(self.notes.insert_full(note).0 as u32, value);
    }

    #[inline(always)]
    fn note_frequent<K: Copy + Eq + Hash>(
        &mut self,
        known: &mut HashMap<K, u32>,
        key: K,
        note: fn(K) -> Note,
        value: u64,
    ) {
        let number = *known.entry(key).or_insert_with(|| self.notes.insert_full(note(key)).0 as u32);
        self.facts.push(number, value);
    }

    fn add<'a>(&mut self, calls: &Calls<'a>, step: &Step<'a>, Frequent { actors, gauges, arrivals }: &mut Frequent) {
        let (span, operation, worker) = (step.span, step.operation, calls.worker(step));
        let actor = Actor {
            operation,
            span_name: calls.names.span_name(span),
            request: (calls.root(span).index() == span.index()).then(|| calls.request_name(span)),
            party: calls.party(span),
            version: calls.parties.version(span),
            worker,
            waits_for_worker: span.kind() != SpanKind::Producer,
            is_origin: calls.is_origin(span),
        };
        self.note_frequent(actors, actor, Note::Step, calls.account.busy(span));
        if actor.request.is_some() {
            self.note(Note::Arrived, span.start());
        }

        timing::gauge(calls, step, |gauge, value| self.note_frequent(gauges, gauge, Note::Measured, value));
        reach::arrivals(calls, step, |arrival, ns| self.note_frequent(arrivals, arrival, Note::Reached, ns));
        if let Some((succession, ns)) = Succession::of(step) {
            self.note(Note::Called(operation, succession), ns);
        }
        let direct = step.children.iter().filter(|child| child.kind() == SpanKind::Server).map(|child| child.service());
        for callee in direct.filter(|service| !actor.waits_for_worker || *service != worker.service) {
            self.note(Note::Awaited { caller: operation.service, callee }, 0);
        }

        if calls.has_failing_leaves {
            for inner in calls.with_inner_spans(span).into_iter().skip(1).filter(|inner| !inner.has_failed()) {
                self.note(Note::Succeeded(calls.names.work(inner), actor.party), 0);
            }
        }
        if actor.is_origin {
            let delay_ns = calls.account.delay(calls.family, span);
            self.note(Note::Failed { of: operation, worker, failure: Failure::of(calls, step, delay_ns) }, delay_ns);
        } else if calls.account.carries_error(span) && matches!(calls.account.because(span), Some(Because::Waited(_))) {
            self.note(Note::PassedDown(operation), 0);
        }
    }
}
