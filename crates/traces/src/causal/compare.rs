//! Compares spans by the causal order and builds the reports of the result.

use super::before::{ClockOrder, Finished, SpanMoments, SpanTimes, answered_client, is_presumed};
use super::exact::{ExactEdge, ExactEvent, ExactKind, ExactOrder};
use super::extent::{Extent, Standing, Truth, stand};
use super::graph::gaps::Gaps;
use super::graph::{CausalGraph, EdgeKind, EventId};
use super::recorded_order::{Clocked, RecordedOrder};
use super::relation::Relation;
use super::{Order, span_ref};
use crate::store::SpanStore;
use causet_checkers::order::Sort;
use causet_report::outcome::{ComparedSpan, Concurrent, EventClock, Evidenced, OrderClocks, Pair, SpanEvent, Step};
use std::cell::LazyCell;

/// The spans of one call: an operation, its attempt, and the span of the server.
const MAX_CHAIN: usize = 3;

/// Which part of a span is compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum At {
    /// All its events, or all exact events that it records.
    Whole,
    /// Its start, or its first exact event.
    Start,
    /// Its end, or its last exact event.
    End,
    /// The n-th event that was recorded in it, from 1.
    Recorded(usize),
}

/// A relation that the traces leave open, and that recorded vector clocks decide.
pub(super) struct RecordedAnswer {
    relation: Standing,
    facts: Vec<Evidenced>,
    pub clocks: OrderClocks,
}

/// Compares the spans of some traces by the causal order.
pub struct Comparer<'a> {
    pub(super) store: &'a SpanStore,
    pub(super) order: Order,
    /// Of exact orders: the first and the last event of each span that has any.
    recorded: Vec<Option<[u32; 2]>>,
}

impl<'a> Comparer<'a> {
    /// O(n log n).
    pub fn new(store: &'a SpanStore) -> Self {
        let mut recorded = Vec::new();
        let order = match ExactOrder::new(store) {
            Some(order) => {
                recorded.resize(store.len(), None);
                for event in order.events() {
                    let at = event.index() as u32;
                    recorded[order.span(event)].get_or_insert([at, at])[1] = at;
                }
                Order::Exact(Box::new(order))
            }
            None => Order::Rebuilt(Box::new(CausalGraph::new(store))),
        };
        Self { store, order, recorded }
    }

    /// How one span, or an event of it, is related to another; if that is unknown, also why. O(edges), and O(edges) for
    /// each missing span before the first one.
    ///
    /// # Errors
    /// A message if one of the two events does not exist.
    pub fn pair(&self, a: (usize, At), b: (usize, At)) -> Result<(Pair, Option<String>), String> {
        let [x, y] = [self.extent(a)?, self.extent(b)?];
        let around = self.around(x);
        let before = |from, to| self.before(&around, from, to);
        let by_events = stand(x, y, before);
        let relation = self.with_times(by_events, x, y, &around, self.times().as_ref());
        let exact = matches!(self.order, Order::Exact(_));

        if self.is_left_open(by_events)
            && self.is_left_open(relation)
            && let Some(RecordedAnswer { relation, facts, .. }) = self.by_recorded_clocks(x, y)
        {
            let is_known = relation != Standing::Unknown;
            let why = "the recorded vector clocks order some of their events, but others are missing";
            let (relation, certain) = (relation.id().to_owned(), is_known.then_some(false));
            let pair = Pair { from: self.named(a), to: self.named(b), relation, certain, exact, facts };
            return Ok((pair, (!is_known).then(|| why.to_owned())));
        }

        let facts = match relation {
            Standing::Before => self.precedence(x, y),
            Standing::After => self.precedence(y, x),
            Standing::Overlapping | Standing::Unknown => {
                let facts = known(x, y, |from, to| before(from, to) == Truth::Yes);
                let mut facts: Vec<_> = facts.into_iter().filter_map(|(from, to)| self.evidence(from, to)).collect();
                if facts.iter().all(|fact| !fact.certain) {
                    facts.extend(self.certain(x, y).or_else(|| self.certain(y, x)));
                }
                facts
            }
            Standing::Concurrent | Standing::Equal => Vec::new(),
        };
        let why = (relation == Standing::Unknown).then(|| match by_events {
            _ if self.depends_on_presumed_reply(x, y) || self.depends_on_presumed_reply(y, x) => {
                "a server span lies outside its call, and nothing shows whether the call timed out or the clocks differ"
                    .to_owned()
            }
            Standing::Unknown => self.why(x, y),
            _ => "their clock has whole milliseconds, and they are too close to tell".to_owned(),
        });
        let certain = match relation {
            Standing::Unknown => None,
            Standing::Before | Standing::After => facts.first().map(|fact| fact.certain),
            Standing::Overlapping => Some(facts.iter().any(|fact| fact.certain)),
            Standing::Concurrent | Standing::Equal => Some(true),
        };
        let pair =
            Pair { from: self.named(a), to: self.named(b), relation: relation.id().to_owned(), certain, exact, facts };
        Ok((pair, why))
    }

    /// Whether a message that is not in the traces could change a relation.
    fn is_left_open(&self, standing: Standing) -> bool {
        standing == Standing::Unknown || standing == Standing::Concurrent && matches!(self.order, Order::Rebuilt(_))
    }

    /// `None` if the recorded vector clocks add nothing to the traces.
    pub(super) fn by_recorded_clocks(&self, x: Extent, y: Extent) -> Option<RecordedAnswer> {
        let recorded = RecordedOrder::of(self.store, &self.order, x)?;
        let around = self.around(x);
        let by_traces = |from, to| self.before(&around, from, to);

        let relation = recorded.standing(y, by_traces);
        if relation == stand(x, y, by_traces) {
            return None;
        }
        let ordered = match relation {
            Standing::Before => vec![(x.last, y.first)],
            Standing::After => vec![(y.last, x.first)],
            _ => known(x, y, |from, to| recorded.before(from, to, by_traces) == Truth::Yes),
        };

        let (mut facts, mut clocks) = (Vec::new(), None);
        for (from, to) in ordered {
            if by_traces(from, to) == Truth::Yes {
                facts.extend(self.evidence(from, to));
            } else if let Some((fact, compared)) = self.recorded_evidence(&recorded, [x, y], from, to) {
                facts.push(fact);
                clocks.get_or_insert(compared);
            }
        }
        Some(RecordedAnswer { relation, facts, clocks: clocks? })
    }

    /// A path between events of `x` and `y` that has a step between two recorded clocks, and these clocks.
    fn recorded_evidence(
        &self,
        recorded: &RecordedOrder<'_>,
        [x, y]: [Extent; 2],
        from: u32,
        to: u32,
    ) -> Option<(Evidenced, OrderClocks)> {
        let is_forward = (x.first..=x.last).contains(&from);
        let [source, target] = recorded.step(if is_forward { [x, y] } else { [y, x] }, from, to)?;

        let traced = |from, to| self.evidence(from, to).map(|fact| fact.path).unwrap_or_default();
        let mut path = traced(from, source.until);
        path.push(Step { edge: Step::RECORDED_CLOCK.to_owned(), certain: false, place: self.place(target.event) });
        path.extend(traced(target.event, to));
        let fact = Evidenced { earlier: self.place(from), later: self.place(to), certain: false, path };

        // A clock need not be one of the compared span itself.
        let column = |of, compared: Extent, clocked: &Clocked| {
            let event = match clocked.span == compared.span {
                true => self.place(clocked.event).event,
                false if std::ptr::eq(clocked, source) => "successor".to_owned(),
                false => "predecessor".to_owned(),
            };
            EventClock { of, event, vector: recorded.entries(clocked) }
        };
        let [of_x, of_y] = if is_forward { [source, target] } else { [target, source] };
        let events = vec![column(ComparedSpan::From, x, of_x), column(ComparedSpan::To, y, of_y)];
        Some((fact, OrderClocks { events, comparisons: Vec::new() }))
    }

    fn times(&self) -> Option<SpanTimes<'_>> {
        let Order::Rebuilt(graph) = &self.order else { return None };
        Some(SpanTimes::new(self.store, graph.family()))
    }

    /// Of a whole server span: the event at which its client had the reply, or is presumed to have.
    fn reply(&self, x: Extent) -> Option<u32> {
        let Order::Rebuilt(graph) = &self.order else { return None };
        let client = answered_client(self.store.span(x.span), graph.family()).filter(|_| x.first != x.last)?;
        graph.end(client.index()).map(|end| end.0)
    }

    fn has_presumed_reply(&self, x: Extent) -> bool {
        matches!(&self.order, Order::Rebuilt(graph) if is_presumed(self.store.span(x.span), graph.family()))
    }

    /// Whether presumed replies would place more of `x` before `y`.
    fn depends_on_presumed_reply(&self, x: Extent, y: Extent) -> bool {
        let Order::Rebuilt(graph) = &self.order else { return false };
        let later = [y.first, y.last].map(EventId);
        let reply = self.reply(x).filter(|_| self.has_presumed_reply(x));
        [x.first, x.last].into_iter().any(|event| {
            let earlier = [event, reply.unwrap_or(event)].map(EventId);
            graph.may_follow_any(&earlier, &later) != graph.follow_any(&[EventId(event)], &later)
        })
    }

    fn is_ancestor(&self, ancestor: usize, span: usize) -> bool {
        let Order::Rebuilt(graph) = &self.order else { return false };
        std::iter::successors(Some(span), |span| graph.family().parent(*span)).any(|span| span == ancestor)
    }

    /// Corrects the relation of two whole spans for late ends and coarse clocks.
    fn with_times(
        &self,
        by_events: Standing,
        x: Extent,
        y: Extent,
        around: &[Around],
        times: Option<&SpanTimes<'_>>,
    ) -> Standing {
        let Some(times) = times.filter(|_| x.first != x.last && y.first != y.last) else { return by_events };

        let mut standing = by_events;
        for (first, second, ordered) in [(x, y, Standing::Before), (y, x, Standing::After)] {
            let has_replied =
                self.reply(first).is_some_and(|reply| self.before(around, reply, second.first) == Truth::Yes);
            let [earlier, later] = [first, second].map(|extent| times.of(self.store.span(extent.span)));

            // The causal order never compares the clocks of two processes.
            let mut ends = [Some(earlier.end), earlier.reply].into_iter().flatten();
            let coarse_end =
                ends.find(|end| end.clock == later.start.clock && end.is_recorded() && end.latest > end.earliest);
            let finished = match coarse_end {
                Some(end) => ClockOrder::default().finished(&SpanMoments { end, reply: None, ..earlier }, &later),
                None => Finished::No,
            };

            let corrected = match finished {
                Finished::Unknown => Standing::Unknown,
                Finished::WithinResolution => ordered,
                _ if has_replied && by_events != ordered && self.has_presumed_reply(first) => Standing::Unknown,
                _ if has_replied => ordered,
                _ => continue,
            };
            if corrected == by_events && corrected == ordered
                || self.is_ancestor(x.span, y.span)
                || self.is_ancestor(y.span, x.span)
            {
                return by_events;
            }
            standing = corrected;
            if corrected == ordered {
                break;
            }
        }
        standing
    }

    /// Evidence that `x` precedes `y` although no path leads from its end to the start of `y`.
    fn evidence_of_times(&self, x: Extent, y: Extent) -> Evidenced {
        let reply = self.reply(x).filter(|_| !self.has_presumed_reply(x));
        let end = reply.unwrap_or(x.last);
        let reply = reply.map(|reply| self.assumed_step(EdgeKind::ChildEnd, reply));
        let rest = self
            .evidence(end, y.first)
            .map_or_else(|| vec![self.assumed_step(EdgeKind::Local, y.first)], |rest| rest.path);
        let path = reply.into_iter().chain(rest).collect();
        Evidenced { earlier: self.place(x.last), later: self.place(y.first), certain: false, path }
    }

    fn assumed_step(&self, edge: EdgeKind, event: u32) -> Step {
        Step { edge: edge.id().to_owned(), certain: false, place: self.place(event) }
    }

    /// Evidence that all of `x` is before all of `y`. If that is only assumed, also what is certain.
    fn precedence(&self, x: Extent, y: Extent) -> Vec<Evidenced> {
        let mut facts = vec![self.evidence(x.last, y.first).unwrap_or_else(|| self.evidence_of_times(x, y))];
        if facts.iter().any(|fact| !fact.certain) {
            facts.extend(self.certain(x, y));
        }
        facts
    }

    /// That `x` starts before `y` starts, or at least before it ends, if one of the two is certain.
    fn certain(&self, x: Extent, y: Extent) -> Option<Evidenced> {
        [y.first, y.last].into_iter().find_map(|to| self.evidence(x.first, to).filter(|fact| fact.certain))
    }

    /// How all other spans are related to one, or to an event of it. O(n log n), and O(edges) for each missing span
    /// before it. Also returns the number of spans that only recorded vector clocks order.
    ///
    /// # Errors
    /// A message if the event does not exist.
    pub fn concurrent(&self, with: (usize, At)) -> Result<(Concurrent, u64), String> {
        let x = self.extent(with)?;
        let around = self.around(x);
        let exact = matches!(self.order, Order::Exact(_));
        let mut found = Concurrent { with: self.named(with), exact, ..Concurrent::default() };
        let times = self.times();
        let by_traces = |from, to| self.before(&around, from, to);
        let recorded = LazyCell::new(|| RecordedOrder::of(self.store, &self.order, x));
        let mut only_recorded = 0;
        for span in (0..self.store.len()).filter(|span| *span != with.0) {
            // Spans without an exact event are not ordered.
            let Ok(y) = self.extent((span, At::Whole)) else { continue };
            let by_events = stand(x, y, by_traces);
            let mut relation = self.with_times(by_events, x, y, &around, times.as_ref());
            if self.is_left_open(by_events)
                && self.is_left_open(relation)
                && let Some(recorded) = &*recorded
            {
                let by_clocks = recorded.standing(y, by_traces);
                if by_clocks != by_events {
                    relation = by_clocks;
                    only_recorded += u64::from(by_clocks != Standing::Unknown);
                }
            }

            match relation {
                Standing::Before => found.after += 1,
                Standing::After => found.before += 1,
                Standing::Overlapping => found.overlapping += 1,
                Standing::Concurrent => found.concurrent.push(self.named((span, At::Whole))),
                Standing::Unknown => found.unknown.push(self.named((span, At::Whole))),
                Standing::Equal => {}
            }
        }
        (found.all_concurrent, found.all_unknown) = (found.concurrent.len() as u64, found.unknown.len() as u64);
        let Concurrent { with, concurrent, unknown, .. } = &mut found;
        for list in [concurrent, unknown] {
            list.order_by_number(|place| {
                (place.span.trace_id != with.span.trace_id, place.time_ns.abs_diff(with.time_ns))
            });
        }
        Ok((found, only_recorded))
    }

    /// For a span without exact events, the span that has recorded them for its call: the first below it, or else the first
    /// above it, along a chain of only children. `causet run` records an operation in such a chain. O(spans).
    pub fn stand_in(&self, span: usize) -> Option<usize> {
        if self.recorded.get(span)?.is_some() {
            return None;
        }

        let span = self.store.span(span);
        let trace: Vec<_> = self.store.iter().filter(|other| other.trace() == span.trace()).collect();
        let only_child = |id| {
            let mut children = trace.iter().copied().filter(|child| child.parent() == id);
            children.next().filter(|_| children.next().is_none())
        };
        let below = std::iter::successors(Some(span), |parent| only_child(parent.id()));
        let above = std::iter::successors(Some(span), |child| {
            only_child(child.parent())?;
            trace.iter().copied().find(|parent| parent.id() == child.parent())
        });
        let chain = below.take(MAX_CHAIN).chain(above.take(MAX_CHAIN));
        chain.map(|other| other.index()).find(|other| self.recorded[*other].is_some())
    }

    /// The exact event with an id.
    pub fn event_named(&self, id: &str) -> Option<(usize, At)> {
        let Order::Exact(order) = &self.order else { return None };
        let event = order.events().find(|event| order.id(*event).to_string() == id)?;
        let span = order.span(event);
        let earlier = order.events().filter(|other| order.span(*other) == span).position(|other| other == event)?;
        Some((span, At::Recorded(earlier + 1)))
    }

    pub(super) fn extent(&self, (span, at): (usize, At)) -> Result<Extent, String> {
        let missing = |what: &str| Err(format!("span {:016x} {what}", self.store.span(span).id()));
        let one = |event: u32| Ok(Extent { span, first: event, last: event, open: false });
        match &self.order {
            Order::Exact(order) => {
                let Some([first, last]) = self.recorded[span] else {
                    return missing(
                        "records no exact event (causet.event.id), and only exact events are ordered in these traces",
                    );
                };
                match at {
                    At::Whole => Ok(Extent { span, first, last, open: false }),
                    At::Start => one(first),
                    At::End => one(last),
                    At::Recorded(nth) => {
                        let mut of_span = order.events().filter(|event| order.span(*event) == span);
                        match nth.checked_sub(1).and_then(|nth| of_span.nth(nth)) {
                            Some(event) => one(event.index() as u32),
                            None => missing(&format!("has no exact event number {nth}")),
                        }
                    }
                }
            }
            Order::Rebuilt(graph) => {
                let events = self.store.span(span).events().len();
                match (at, graph.end(span)) {
                    (At::Whole, end) => {
                        let first = graph.start(span).0;
                        let last = end.map_or(first + events as u32, |end| end.0);
                        Ok(Extent { span, first, last, open: end.is_none() })
                    }
                    (At::Start, _) => one(graph.start(span).0),
                    (At::End, Some(end)) => one(end.0),
                    (At::End, None) => missing("never ended"),
                    (At::Recorded(nth), _) if (1..=events).contains(&nth) => one(graph.start(span).0 + nth as u32),
                    (At::Recorded(nth), _) => missing(&format!("has no event number {nth}")),
                }
            }
        }
    }

    /// How the first and the last event of an extent are related to all other events.
    fn around(&self, x: Extent) -> Vec<Around> {
        match &self.order {
            Order::Exact(_) => Vec::new(),
            Order::Rebuilt(graph) => {
                let gaps = Gaps::new(graph);
                let around = |event: u32| {
                    let of = EventId(event);
                    let [past, future] = [graph.past(of), graph.future(of)];
                    let mut may_precede = gaps.may_precede(of);
                    let mut may_follow = gaps.may_follow(of);
                    graph.mark_presumed(of, &mut may_precede, &mut may_follow);
                    Around { event, past, future, may_precede, may_follow }
                };
                [Some(x.first), (x.first != x.last).then_some(x.last), self.reply(x)]
                    .into_iter()
                    .flatten()
                    .map(around)
                    .collect()
            }
        }
    }

    /// Whether one event is before another. One of them must have an entry in `around`.
    fn before(&self, around: &[Around], a: u32, b: u32) -> Truth {
        if a == b {
            return Truth::No;
        }
        let [yes, no, unknown] = match &self.order {
            Order::Exact(order) => {
                let known = order.precedes(ExactEvent::numbered(a), ExactEvent::numbered(b));
                [known == Some(true), known == Some(false), true]
            }
            Order::Rebuilt(_) => {
                let at = |event| around.iter().find(|around| around.event == event);
                let looks = at(a).map(|x| [x.future[b as usize], x.past[b as usize], x.may_follow[b as usize]]);
                let looked_at = || at(b).map(|x| [x.past[a as usize], x.future[a as usize], x.may_precede[a as usize]]);
                looks.or_else(looked_at).expect("one of them is an end")
            }
        };
        match (yes, no, unknown) {
            (true, ..) => Truth::Yes,
            (_, false, true) => Truth::Unknown,
            _ => Truth::No,
        }
    }

    /// Two ordered events, with a shortest path between them.
    fn evidence(&self, from: u32, to: u32) -> Option<Evidenced> {
        let step = |edge: &str, certain, event| Step { edge: edge.to_owned(), certain, place: self.place(event) };
        let path: Vec<Step> = match &self.order {
            Order::Exact(order) => {
                let path = order.steps(ExactEvent::numbered(from), ExactEvent::numbered(to))?;
                path.into_iter()
                    .map(|(event, edge): (_, ExactEdge)| step(edge.id(), true, event.index() as u32))
                    .collect()
            }
            Order::Rebuilt(graph) => {
                let path = graph.path(EventId(from), EventId(to))?;
                path.into_iter().map(|(event, edge)| step(edge.id(), edge.is_certain(), event.0)).collect()
            }
        };
        let certain = path.iter().all(|step| step.certain);
        Some(Evidenced { earlier: self.place(from), later: self.place(to), certain, path })
    }

    /// Why the order of two extents is unknown.
    fn why(&self, x: Extent, y: Extent) -> String {
        let Order::Rebuilt(graph) = &self.order else {
            return "exact events that could order the two are missing".to_owned();
        };
        let gaps = Gaps::new(graph);
        let pairs = [(x.last, y.first), (y.last, x.first), (x.first, y.last), (y.first, x.last)];
        let named = |span: usize| {
            let span = self.store.span(span);
            format!("span {:016x} ({} {})", span.id(), span.service_text(), span.name_text())
        };
        let ordered = |from, to| graph.relation(EventId(from), EventId(to)).relation != Relation::Concurrent;
        let open = [(x, y), (y, x)].into_iter().find(|(x, y)| x.open && ordered(x.last, y.first));
        if let Some((open, _)) = open {
            return format!("{} has no end in the data", named(open.span));
        }
        let gap = pairs.into_iter().filter(|&(from, to)| from != to && !ordered(from, to));
        let mut gap = gap.filter_map(|(from, to)| gaps.between(EventId(from), EventId(to)));
        gap.next().map_or_else(String::new, |span| {
            format!("the parent or a linked span of {} is not in the data", named(span))
        })
    }

    pub(super) fn place(&self, event: u32) -> SpanEvent {
        match &self.order {
            Order::Exact(order) => {
                let event = ExactEvent::numbered(event);
                let label = match order.text(self.store, event) {
                    text if text.is_empty() || order.kind(event) != ExactKind::Other => order.label(event),
                    text => format!("{} ({text})", order.label(event)),
                };
                self.placed(order.span(event), label, order.time(self.store, event))
            }
            Order::Rebuilt(graph) => {
                let event = EventId(event);
                self.placed(graph.span_of(event), graph.label(self.store, event), graph.time_of(self.store, event))
            }
        }
    }

    /// What a question is about.
    fn named(&self, (span, at): (usize, At)) -> SpanEvent {
        match (at, self.extent((span, at))) {
            (At::Whole, _) | (_, Err(_)) => self.placed(span, "span".to_owned(), self.store.span(span).start()),
            (_, Ok(extent)) => self.place(extent.first),
        }
    }

    fn placed(&self, span: usize, event: String, time_ns: u64) -> SpanEvent {
        SpanEvent { span: span_ref(self.store, span), event, time_ns }
    }
}

/// The known order between the starts and ends of two extents. The order of a start and an end is included only if it
/// does not follow from the others.
fn known(x: Extent, y: Extent, before: impl Fn(u32, u32) -> bool) -> Vec<(u32, u32)> {
    let ends = [(x.first, y.first), (y.first, x.first), (x.last, y.last), (y.last, x.last)];
    let mut facts: Vec<(u32, u32)> = Vec::new();
    for (from, to) in ends {
        if before(from, to) && !facts.contains(&(from, to)) {
            facts.push((from, to));
        }
    }
    for (from, to) in [(x.first, y.last), (y.first, x.last)] {
        let follows = facts.iter().any(|fact| fact.0 == from || fact.1 == to);
        if !follows && before(from, to) {
            facts.push((from, to));
        }
    }
    facts
}

/// An event, and its relation to others by event (or vertex).
struct Around {
    event: u32,
    past: Vec<bool>,
    future: Vec<bool>,
    /// Whether a path through missing events or presumed replies may lead from the other event to this one.
    may_precede: Vec<bool>,
    /// Whether such a path may lead from this event to the other one.
    may_follow: Vec<bool>,
}
