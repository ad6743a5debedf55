//! `cyclic-calls`: operations that call themselves through other services.

use crate::detect::prelude::*;
use causet_traces::calls::{Call, Operation, ServiceGraph};
use causet_traces::store::Sym;
use foldhash::HashMap;

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("cyclic-calls", include_str!("../docs/cyclic-calls.md")),
    thresholds: &[
        threshold("least-calls", 1.0, "calls", "Minimum number of calls that return to their operation"),
        threshold("medium-rounds", 3.0, "rounds", "Minimum number of rounds in one trace for severity medium"),
        threshold("high-rounds", 10.0, "rounds", "Minimum number of rounds in one trace for severity high"),
    ],
    tally,
    reference: None,
    judge,
};

fn tally(view: &View<'_>, _: &Thresholds) -> Tally {
    let store = view.store;
    // Only a call within a cycle of services can return to its operation.
    let services =
        ServiceGraph::of(store, view.table.classes().firsts(store).filter_map(|span| Call::to(span, view.reduced)));
    let groups = services.cycles().into_iter().zip(0..);
    let group: HashMap<&str, u32> = groups.flat_map(|(all, at)| all.into_iter().map(move |one| (one, at))).collect();
    let group: Vec<_> = store.resources().iter().map(|resource| group.get(store.text(resource.service))).collect();
    let callees = view.table.classes().select(store, |span| {
        Call::to(span, view.reduced).is_some_and(|call| {
            let [from, to] = [call.caller, call.callee].map(|span| group[span.resource_id().index()]);
            from.is_some() && from == to && call.is_between_services()
        })
    });
    let cycles = callees.filter_map(|callee| {
        let cycle = cycle(view, view.reduced.parent(callee.index())?, Operation::of(callee))?;
        Some((callee.index() as u32, cycle))
    });
    Tally::by_operation(view, cycles, |cycles| {
        let found = || cycles.iter().map(|(span, cycle)| (-cycle.rounds, *span));
        let most = found().map(|(rounds, _)| -rounds).max();
        let noted = |span| Note { text: way(store, &known(cycles, span).services), cause: None };
        let found = Examples::noted(store, found(), noted);
        Counts { found, peaks: [most, None, None, None], ..Counts::default() }
    })
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    of_operations(&DETECTOR, tally, |_, counts| {
        let Counts { calls, found, peaks, .. } = counts;
        let (way, rounds) = (&found.spans.first()?.note.text, peaks[0]? as f64);
        let steps = [("high-rounds", Severity::High), ("medium-rounds", Severity::Medium)];
        let title = format!("{} came from the operation itself: {way}", some_of(found.count, *calls, "call"));
        let evidence = vec![
            evidence("returning-calls", found.count as f64, "spans"),
            evidence("calls", *calls as f64, "spans"),
            evidence("most-rounds", rounds, "rounds"),
        ];
        let severity = graded(rounds, thresholds, &steps);
        (found.count as f64 >= thresholds.get("least-calls")).then_some((severity, title, evidence))
    })
}

/// The way from an operation back to itself.
struct Cycle {
    /// How often the operation is among the callers.
    rounds: i64,
    /// From the last time on.
    services: Vec<Sym>,
}

fn cycle(view: &View<'_>, caller: usize, operation: Operation) -> Option<Cycle> {
    let (store, family) = (view.store, view.reduced);
    let callers = || std::iter::successors(Some(caller), |&at| family.parent(at)).take(HIGHEST);
    // Spans within the service that have the same name are not calls of it.
    let returns = |at: &usize| Operation::of(store.span(*at)) == operation && family.is_entry(store.span(*at));
    let last = callers().position(|at| returns(&at))?;
    let mut services = vec![operation.service];
    services.extend(callers().take(last + 1).map(|at| store.span(at).service()));
    services.dedup();
    services.reverse();
    Some(Cycle { rounds: callers().filter(returns).count() as i64, services })
}
