//! Tells from the writes around a value whether one server orders them, and whether another one took over.
//!
//! The server that orders a write is the first to store it. If those of successive writes are n1, n1, n1, n3, n3, then n1 was the
//! leader and n3 took over. If they are n1, n3, n2, n1, n3, there is no leader.

use crate::clues::Clues;
use crate::route::Route;
use crate::trail::Trail;
use crate::values::Writers;
use causet_checkers::history::Status;
use causet_checkers::order::Sort;
use causet_execution::execution::OperationId;
use causet_execution::execution::{EventId, Party};

/// The maximum number of writes that are followed, the nearest to the wrong result.
const MAX_WRITES: usize = 24;

pub(super) struct Succession {
    /// Whether successive writes are mostly ordered by the same server.
    pub has_leader: bool,
    /// The other server that ordered a write after the value: before the wrong result, or as the server that gave it.
    pub successor: Option<Party>,
}

impl Succession {
    pub(super) fn of(clues: &Clues<'_>, trail: &Trail) -> Self {
        let node = |event: EventId| clues.execution.events[event].node;
        let copies = first_copies(clues);

        // Among two or more equal servers, at least every second write would go to another one.
        let changes = copies.windows(2).filter(|pair| node(pair[0]) != node(pair[1])).count();
        let has_leader = 3 * changes <= copies.len();

        let successor = first_copy(trail).filter(|_| has_leader).and_then(|own| {
            let mut later = copies.iter().copied().filter(|copy| *copy > own && node(*copy) != node(own));
            later.find(|copy| *copy <= clues.wrong.decision() || Some(node(*copy)) == clues.wrong.server)
        });
        Self { has_leader, successor: successor.map(node) }
    }
}

/// The first copy of each write near the wrong result, in order.
fn first_copies(clues: &Clues<'_>) -> Vec<EventId> {
    let history = clues.history;
    let called = history.operation(clues.wrong.operation as u32).call;
    let mut writes: Vec<OperationId> = (0..history.len()).collect();
    writes.retain(|id| {
        let operation = history.operation(*id as u32);
        operation.status == Status::Ok && !operation.input.is_nil()
    });
    writes.order_by_number(|id| history.operation(*id as u32).call.abs_diff(called));

    let writers = Writers::new(history, std::iter::empty(), &[]);
    let copies = writes.into_iter().take(MAX_WRITES).filter_map(|id| {
        let value = writers.made_by(id).into_iter().next()?;
        let route = Route::of(history, clues.execution, id, false)?;
        first_copy(&clues.tracker.as_ref()?.follow(&value, &route, route.decision())?)
    });
    let mut copies: Vec<EventId> = copies.collect();
    copies.sort_unstable();
    copies
}

fn first_copy(trail: &Trail) -> Option<EventId> {
    trail.holdings.iter().filter_map(|holding| holding.persist).min()
}
