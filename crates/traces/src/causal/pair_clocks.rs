//! The vector clocks behind the relation of two spans, and the entries that decide it.

use super::Order;
use super::clocks::lanes::ProcessLanes;
use super::clocks::vectors::Vectors;
use super::compare::{At, Comparer};
use super::extent::Standing;
use causet_report::outcome::{ClockComparison, ClockEntry, ComparedSpan, EventClock, OrderClocks, Pair};
use std::collections::BTreeSet;

/// The first or the last event of one of the two spans.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct SpanBound {
    of: ComparedSpan,
    event: u32,
}

impl Comparer<'_> {
    /// The clocks for the answer that [`Self::pair`] gave about the same spans. O(edges).
    pub fn clocks(&self, from: (usize, At), to: (usize, At), pair: &Pair) -> Result<OrderClocks, String> {
        let (from, to) = (self.extent(from)?, self.extent(to)?);
        if pair.needs_recorded_clocks()
            && let Some(recorded) = self.by_recorded_clocks(from, to)
        {
            return Ok(recorded.clocks);
        }

        let [from_first, from_last] = [from.first, from.last].map(|event| SpanBound { of: ComparedSpan::From, event });
        let [to_first, to_last] = [to.first, to.last].map(|event| SpanBound { of: ComparedSpan::To, event });

        // Unless one span precedes the other, the question is whether either can affect the other.
        let mut questions = match pair.relation.as_str() {
            relation if relation == Standing::Before.id() => vec![[from_last, to_first]],
            relation if relation == Standing::After.id() => vec![[to_last, from_first]],
            _ => vec![[from_first, to_last], [to_first, from_last]],
        };
        let bounds = Vec::from_iter(BTreeSet::from_iter(questions.concat()));
        questions.retain(|[first, second]| from != to && first.event != second.event);

        let vectors = match &self.order {
            Order::Exact(order) => Vectors::Exact(order),
            Order::Rebuilt(graph) => Vectors::Rebuilt(ProcessLanes::new(graph, self.store)),
        };
        let mut clocks = OrderClocks::default();
        for &SpanBound { of, event } in &bounds {
            let vector = vectors.of(event).into_iter().map(|(lane, seq)| ClockEntry { lane: vectors.name(lane), seq });
            clocks.events.push(EventClock { of, event: self.place(event).event, vector: vector.collect() });
        }

        for question in questions {
            let lane = vectors.name(vectors.lane(question[0].event));
            let [first, second] = question.map(|bound| bounds.partition_point(|other| *other < bound));
            let before = clocks.events[first].entry(&lane) <= clocks.events[second].entry(&lane);
            clocks.comparisons.push(ClockComparison { first, second, lane, before });
        }
        Ok(clocks)
    }
}
