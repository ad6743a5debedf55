//! The run as far as a history alone shows it: calls and returns, and the nodes that the clients talked to.

use causet_checkers::history::{History, OPEN};
use causet_execution::draft::Draft;
use causet_execution::execution::{Act, Activity, Event, Execution};
use causet_formats::sidenotes::Sidenotes;
use causet_report::outcome::WhyBasis;
use std::collections::BTreeSet;

/// The call and the return of an operation: times if the history has them, else positions.
pub(super) fn interval(history: &History, id: usize) -> (i64, Option<i64>) {
    let operation = history.operation(id as u32);
    let (call, ret) = history.time_ns(id).unwrap_or((operation.call, operation.ret));
    let bounded = |time: i64| time.clamp(i64::MIN / 4, i64::MAX / 4);
    (bounded(call), (ret != OPEN).then(|| bounded(ret.max(call))))
}

/// The run of some operations.
pub(super) fn execution<'a>(
    history: &'a History,
    notes: &Sidenotes,
    operations: &BTreeSet<usize>,
) -> Option<Execution<'a>> {
    let mut draft = Draft::default();
    for &id in operations {
        let (process, (call, ret)) = (history.process(id), interval(history, id));
        let node = draft.node(process);
        draft.nodes[node].is_client = true;
        let activity = draft.activity(Activity::default());
        draft.operations.insert(id, activity);
        let event = Event { node, activity, time: call, label: history.function(id), ..Event::default() };
        draft.push(Event { act: Act::Call, ..event.clone() });
        if let Some(server) = notes.server(process, history.time_ns(id).map(|(call, _)| call)) {
            draft.opaque_exchange(&event, server, ret);
        }
        if let Some(time) = ret {
            draft.push(Event { act: Act::Return, time, ..event });
        }
    }
    draft.finish(WhyBasis::History, 0)
}
