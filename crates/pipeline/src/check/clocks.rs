//! How a check finds out which operations came before others: by their times, whose clocks may differ, or causally.

use super::surroundings::{SpanSurroundings, spans_of};
use causet_checkers::history::{History, OPEN};
use causet_checkers::order::Sort;
use causet_checkers::{ClockBounds, Clocks, HappensBefore};
use causet_report::units::ClockDifference;
use causet_traces::calls::{Family, Reply};
use causet_traces::causal::{CausalGraph, ClockOffsets, EdgeKind, ExactOrder};
use causet_traces::store::{SpanKind, SpanStore, StoredSpan};
use std::collections::BTreeSet;
use std::time::Duration;

/// How to find out which operations came before others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OperationOrder {
    /// By their times.
    Times(Clocks),
    /// By their times; the calls between processes show how much their clocks may differ.
    MeasuredTimes,
    /// By the causal order of the traces, without clocks.
    Causal,
}

impl Default for OperationOrder {
    fn default() -> Self {
        Self::Times(Clocks::Exact)
    }
}

/// An [`OperationOrder`] for one history.
pub(crate) enum KnownOrder<'s> {
    Times(Clocks, Option<SpanSurroundings<'s>>),
    Causal(HappensBefore),
}

impl OperationOrder {
    /// Whether it takes the recorded times as they are.
    pub fn trusts_times(&self) -> bool {
        matches!(self, Self::Times(clocks) if clocks.are_exact())
    }

    /// The order of these operations, which come from spans or from a history.
    pub(crate) fn of<'s>(
        &self,
        history: &History,
        spans: Option<&SpanStore>,
        around: Option<SpanSurroundings<'s>>,
    ) -> Result<KnownOrder<'s>, String> {
        let traces = |option: &str| spans.ok_or(format!("{option} needs traces, but this is a history without them"));
        Ok(match self {
            Self::Times(clocks) => KnownOrder::Times(clocks.clone(), around),
            Self::MeasuredTimes => KnownOrder::Times(measured(history, traces("--clock-uncertainty traces")?)?, around),
            Self::Causal => KnownOrder::Causal(causal(history, traces("--order causal")?)?),
        })
    }
}

/// Clocks that differ by up to this much.
pub fn clocks_within(difference: &ClockDifference) -> Clocks {
    let nanos = |duration: &Duration| i64::try_from(duration.as_nanos()).unwrap_or(i64::MAX);
    let of = |(process, most): &(String, Duration)| (process.clone(), nanos(most));
    let processes = difference.processes.iter().map(of).collect();
    Clocks::Within(ClockBounds { difference: nanos(&difference.general), processes })
}

fn measured(history: &History, spans: &SpanStore) -> Result<Clocks, String> {
    let offsets = ClockOffsets::of_hosts(spans, &Family::new(spans));
    let mut of_process: Vec<Option<StoredSpan<'_>>> = vec![None; history.processes().len()];
    for (operation, span) in (0..).zip(spans_of(history)) {
        let (process, span) = (history.operation(operation).process as usize, spans.span(span));
        if offsets.clock(*of_process[process].get_or_insert(span)) != offsets.clock(span) {
            return Err(format!(
                "the operations of {} have times of several clocks",
                history.process(operation as usize)
            ));
        }
    }
    let all: Vec<StoredSpan<'_>> = of_process.into_iter().flatten().collect();
    let bounds = |span: &StoredSpan<'_>| {
        let most = offsets.from(*span, &all)?.into_iter().zip(history.processes().iter());
        let known =
            most.map(|(most, other)| most.ok_or(format!("no calls connect the clock of {other} with the others")));
        known.collect::<Result<Vec<i64>, String>>()
    };
    Ok(Clocks::Measured(all.iter().map(bounds).collect::<Result<_, String>>()?))
}

fn causal(history: &History, spans: &SpanStore) -> Result<HappensBefore, String> {
    let ends = |call: &dyn Fn(usize) -> Option<u32>, ret: &dyn Fn(usize) -> Option<u32>| {
        let of = |(operation, span): (u32, usize)| {
            let has_returned = history.operation(operation).ret != OPEN;
            let call =
                call(span).ok_or(format!("span {:016x} has no event in the causal order", spans.span(span).id()))?;
            Ok((call, ret(span).filter(|_| has_returned)))
        };
        (0..).zip(spans_of(history)).map(of).collect::<Result<Vec<_>, String>>()
    };
    let Some(exact) = ExactOrder::new(spans) else {
        let graph = CausalGraph::beyond_resolution(spans);
        let vertices = graph.linear_extension();
        // A violation must not rest on timestamps that merely nest, so only the end of a call follows that of its child.
        let is_awaited = |from, to| {
            let [child, parent] = [from, to].map(|event| spans.span(graph.span_of(event)));
            parent.kind() == SpanKind::Client
                && graph.family().reply(child).map_or(!parent.has_failed(), |reply| reply == Reply::Received)
        };
        let next = |&from: &_| {
            let known =
                graph.successors(from).filter(move |&(to, kind)| kind != EdgeKind::ChildEnd || is_awaited(from, to));
            known.map(move |(to, _)| (from.index() as u32, to.index() as u32))
        };
        let mut edges: Vec<(u32, u32)> = vertices.iter().flat_map(next).collect();
        let start = |span| Some(graph.start(span).index() as u32);
        let ends = ends(&start, &|span| graph.end(span).map(|end| end.index() as u32))?;
        let (own, unordered) = by_own_clock(history, spans, &ends);
        edges.extend(own);
        return Ok(HappensBefore::new(vertices.len(), edges, ends).with_unordered(unordered));
    };
    if !exact.is_complete() {
        return Err("events are missing in the traces, so the causal order is not known".to_owned());
    }
    let mut events: Vec<Option<(u32, u32)>> = vec![None; spans.len()];
    for event in exact.events() {
        let at = event.index() as u32;
        let known = events[exact.span(event)].get_or_insert((at, at));
        *known = (known.0.min(at), known.1.max(at));
    }
    let into = |to| ExactOrder::into(&exact, to).map(move |(from, _)| (from.index() as u32, to.index() as u32));
    let edges = exact.events().flat_map(into).collect();
    let ends = ends(&|span| events[span].map(|(first, _)| first), &|span| events[span].map(|(_, last)| last))?;
    if let Some(at) = ends.iter().position(|(call, ret)| *ret == Some(*call)) {
        return Err(format!("only one event of operation {at} was recorded, so it is not known when it returned"));
    }
    Ok(HappensBefore::new(exact.len(), edges, ends))
}

/// The order in which each process called its operations and got their responses, where a single clock tells it: from each
/// call to the next one, and from each return to the first call after it. Also a process with several clocks, if any.
fn by_own_clock(
    history: &History,
    spans: &SpanStore,
    ends: &[(u32, Option<u32>)],
) -> (Vec<(u32, u32)>, Option<String>) {
    let mut of_process: Vec<Vec<usize>> = vec![Vec::new(); history.processes().len()];
    let mut clocks = vec![BTreeSet::new(); of_process.len()];
    for (operation, span) in spans_of(history).enumerate() {
        let process = history.operation(operation as u32).process as usize;
        of_process[process].push(operation);
        clocks[process].insert(spans.span(span).process_identity().clock);
    }
    let unordered = clocks.iter().position(|clocks| clocks.len() > 1);
    let unordered = unordered.map(|process| history.processes().get(process as u32).to_owned());
    let mut edges = Vec::new();
    for (mut operations, _) in of_process.into_iter().zip(clocks).filter(|(_, clocks)| clocks.len() == 1) {
        let time = |operation: usize| history.operation(operation as u32);
        operations.order_by_number(|&operation| time(operation).call);
        let is_later = |pair: &&[usize]| time(pair[0]).call < time(pair[1]).call;
        edges.extend(operations.windows(2).filter(is_later).map(|pair| (ends[pair[0]].0, ends[pair[1]].0)));
        for &operation in &operations {
            let next = operations.partition_point(|&other| time(other).call < time(operation).ret);
            let next = operations[next..].iter().find(|&&other| other != operation);
            edges.extend(ends[operation].1.zip(next.map(|&next| ends[next].0)));
        }
    }
    (edges, unordered)
}
