//! Bounds for the differences between the clocks of processes, from the calls between them (as D. Mills, *NTP*, and
//! R. Cristian, 1989).
//!
//! The times of each call bound how much two clocks differ, and chains of such bounds connect processes that never call
//! each other. Clocks are assumed to be wrong by a constant.

use crate::calls::{Call, Family};
use crate::causal::before::SpanTimes;
use crate::store::{ClockId, SpanStore, StoredSpan, Sym};
use causet_checkers::order::component_roots;
use std::collections::BTreeMap;

/// How much more may have to be added to one process's times than to another's, at most, in nanoseconds.
#[derive(Clone, Debug, Default)]
pub struct ClockOffsets {
    /// The number of each process, by its clock.
    processes: BTreeMap<ClockId, usize>,
    /// By machine: the clock that stands for all of its processes. Empty if each process has its own.
    hosts: BTreeMap<Sym, ClockId>,
    /// The smallest bound for each pair of processes with calls between them: the first one minus the second one.
    bounds: BTreeMap<(usize, usize), i64>,
}

impl ClockOffsets {
    /// From all requests, and from the replies that reached their clients. O(spans · log processes).
    pub fn new(store: &SpanStore, family: &Family) -> Self {
        Self::default().with_calls(store, family)
    }

    /// The same if the processes of a machine share its clock.
    pub fn of_hosts(store: &SpanStore, family: &Family) -> Self {
        let named = store.process_identities().iter().filter(|process| process.machine != Sym::EMPTY);
        let hosts = named.map(|process| (process.machine, process.clock)).collect();
        Self { hosts, ..Self::default() }.with_calls(store, family)
    }

    /// The clock that a span's times come from.
    pub fn clock(&self, span: StoredSpan<'_>) -> ClockId {
        let process = span.process_identity();
        self.hosts.get(&process.machine).copied().unwrap_or(process.clock)
    }

    fn with_calls(self, store: &SpanStore, family: &Family) -> Self {
        let mut made = self;
        let times = SpanTimes::new(store, family);
        let devices = family.devices(store);
        let is_bound = |call: &Call<'_>| call.is_synchronous() && devices.are_comparable(call.caller, call.callee);
        for call in Call::all(store, family).filter(is_bound) {
            let (from, to) = (made.number(call.caller), made.number(call.callee));
            let Some(bounds) = times.offset(call).filter(|_| from != to) else { continue };
            made.bound(from, to, bounds.most);
            if let Some(least) = bounds.least.filter(|_| !bounds.is_presumed) {
                made.bound(to, from, -least);
            }
        }
        made
    }

    fn number(&mut self, span: StoredSpan<'_>) -> usize {
        let next = self.processes.len();
        *self.processes.entry(self.clock(span)).or_insert(next)
    }

    fn bound(&mut self, from: usize, to: usize, most: i128) {
        let most = most.clamp((-i64::MAX).into(), i64::MAX.into()) as i64;
        let known = self.bounds.entry((from, to)).or_insert(most);
        *known = most.min(*known);
    }

    /// The bounds for the process of a span, each minus that of another span's process, in the order of `others`; none
    /// where no calls connect them.
    ///
    /// # Errors
    /// If no constant differences fit all calls: a clock was changed while the traces were recorded.
    pub fn from(&self, span: StoredSpan<'_>, others: &[StoredSpan<'_>]) -> Result<Vec<Option<i64>>, String> {
        self.along(&self.bounds.iter().map(|(&(from, to), &bound)| (from, to, bound)), span, others)
    }

    /// Like [`Self::from`] in the other direction: the bound for each of the `others`, minus that of the span.
    ///
    /// # Errors
    /// As for [`Self::from`].
    pub fn to(&self, span: StoredSpan<'_>, others: &[StoredSpan<'_>]) -> Result<Vec<Option<i64>>, String> {
        self.along(&self.bounds.iter().map(|(&(from, to), &bound)| (to, from, bound)), span, others)
    }

    /// For each span, a number that it shares with all whose clocks the calls bound against its own, in both directions. `None` if
    /// there are no such calls, or if they contradict each other.
    pub fn groups(&self, spans: &[StoredSpan<'_>]) -> Vec<Option<u32>> {
        let edges = self.bounds.keys().map(|&(from, to)| (from as u32, to as u32));
        let roots = component_roots(self.processes.len(), edges);

        let mut is_consistent = BTreeMap::new();
        let group = |span: &StoredSpan<'_>| {
            let root = roots[*self.processes.get(&self.clock(*span))?];
            is_consistent.entry(root).or_insert_with(|| self.from(*span, &[]).is_ok()).then_some(root)
        };
        spans.iter().map(group).collect()
    }

    /// The shortest paths from the clock of a span (R. Bellman 1958).
    fn along(
        &self,
        edges: &(impl Iterator<Item = (usize, usize, i64)> + Clone),
        span: StoredSpan<'_>,
        others: &[StoredSpan<'_>],
    ) -> Result<Vec<Option<i64>>, String> {
        let same = |other: &StoredSpan<'_>| (self.clock(*other) == self.clock(span)).then_some(0);
        let Some(&start) = self.processes.get(&self.clock(span)) else {
            return Ok(others.iter().map(same).collect());
        };
        let mut most = vec![None; self.processes.len()];
        most[start] = Some(0i64);
        // More rounds mean a cycle that makes its own bound smaller.
        for _ in 0..=self.processes.len() {
            let mut is_done = true;
            for (from, to, bound) in edges.clone() {
                let Some(through) = most[from].map(|known| known.saturating_add(bound)) else { continue };
                if most[to].is_none_or(|known| through < known) {
                    (most[to], is_done) = (Some(through), false);
                }
            }
            if is_done {
                let of = |other: &StoredSpan<'_>| match self.processes.get(&self.clock(*other)) {
                    Some(&at) => most[at],
                    None => same(other),
                };
                return Ok(others.iter().map(of).collect());
            }
        }
        Err("no constant difference between the clocks fits all calls: a clock was changed meanwhile".to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::{NewSpan, StoreBuilder};

    /// Calls between processes: client, server, and the four times.
    fn store(calls: &[(&str, &str, [u64; 4])]) -> SpanStore {
        let mut builder = StoreBuilder::new();
        for (id, (client, server, [sent, received, answered, ended])) in (1..).step_by(2).zip(calls) {
            for (id, parent, kind, process, start, end) in
                [(id, 0, 3, client, sent, ended), (id + 1, id, 2, server, received, answered)]
            {
                let resource = builder.resource_of(&[("service.name", process)]);
                let (start, end) = (*start, *end);
                builder.span(NewSpan { trace_id: 1, id, parent, kind, resource, start, end, ..NewSpan::default() });
            }
        }
        builder.finish()
    }

    fn bounds(store: &SpanStore) -> Result<Vec<Option<i64>>, String> {
        let all: Vec<StoredSpan<'_>> = store.iter().collect();
        ClockOffsets::new(store, &Family::new(store)).from(all[0], &all)
    }

    #[test]
    fn calls_bound_the_differences_of_clocks() {
        // The clock of b is 1,000 fast. A call takes 10 each way, but a server may have replied as soon as it started.
        let calls =
            [("a", "b", [100, 1_110, 1_120, 130]), ("c", "b", [100, 1_105, 1_120, 140]), ("d", "e", [1, 2, 3, 4])];
        assert_eq!(bounds(&store(&calls)), Ok(vec![Some(0), Some(1_010), Some(45), Some(1_010), None, None]));
        // It was 5,000 fast later.
        let changed = [calls[0], ("a", "b", [200, 5_210, 5_220, 230])];
        assert!(bounds(&store(&changed)).is_err());
    }
}
