//! The intervals in which a server took no step, because it was down or paused.
//!
//! Silence alone proves neither: the server may be idle, or its records may be missing. It must have started again, or
//! have left messages waiting.

use crate::execution::{Act, Event, EventId, Execution, Party};
use crate::fault::{Ailment, InferredFault};
use crate::messages::{MOMENT, Message, Messages};
use crate::percentile;
use causet_report::outcome::WhyBasis;

/// The name of the last span of a server that was asked to stop.
const SHUTDOWN: &str = "shutdown";
/// The scheduler of a busy machine causes shorter pauses.
pub(crate) const MIN_PAUSE: i64 = MOMENT / 2;

fn servers<'e>(execution: &'e Execution<'_>) -> impl Iterator<Item = Party> + 'e {
    (0..execution.nodes.len()).filter(|node| execution.is_server(*node) && !execution.nodes[*node].is_opaque)
}

/// The times between two incarnations, and after the last one.
pub(crate) fn downtimes(execution: &Execution<'_>, pauses: &[InferredFault]) -> Vec<InferredFault> {
    let mut found = Vec::new();
    for server in servers(execution) {
        for pair in execution.lanes[server].windows(2) {
            let (last, first) = (&execution.events[pair[0]], &execution.events[pair[1]]);
            if last.incarnation != first.incarnation {
                found.push(downtime(execution, server, pair[1], last.time, Some(first.time)));
            }
        }
        found.extend(final_downtime(execution, server, pauses));
    }
    found
}

/// A process loses its last records when it dies. It lived for as long as others received its messages or replies.
fn downtime(execution: &Execution<'_>, server: Party, event: EventId, last: i64, end: Option<i64>) -> InferredFault {
    let until = end.unwrap_or(i64::MAX);
    let is_with_server =
        |id: EventId, act: Act| execution.events[id].act == act && execution.events[id].to == Some(server);

    let sign_of_life = execution.during(last, until).rfind(|id| {
        let is_answered =
            is_with_server(*id, Act::Send) && execution.lacks_partner(*id) && !execution.events[*id].is_presumed;
        is_answered || is_with_server(*id, Act::Receive) && execution.events[*id].peer.is_none()
    });
    let start = sign_of_life.map_or(last, |id| execution.time(id));

    let sends = execution.during(start, until).filter(|id| is_with_server(*id, Act::Send));
    let affected =
        sends.filter(|send| Some(*send) != sign_of_life && execution.receipts(*send).next().is_none()).collect();
    InferredFault { affected, ..InferredFault::new(Ailment::Down, server, event, start, end) }
}

/// A server whose records end while the others keep sending to it, and clients keep calling or waiting.
fn final_downtime(execution: &Execution<'_>, server: Party, pauses: &[InferredFault]) -> Option<InferredFault> {
    // In a journal of messages, a server that is cut off is as silent.
    let last = *execution.lanes[server].last().filter(|_| execution.basis != WhyBasis::Messages)?;
    let fault = downtime(execution, server, last, execution.time(last), None);

    // A server that never answers gives no sign of life when only its records are missing.
    let answers = execution.lanes[server].iter().any(|id| execution.receipts(*id).next().is_some());
    let later = execution.during(execution.time(*fault.affected.first()?) + MOMENT, i64::MAX);
    let is_in_use = later
        .clone()
        .any(|id| execution.operations.is_empty() || matches!(execution.events[id].act, Act::Call | Act::Return));
    // A server that was paused handles the last messages of the dead one late, and the spans that sent them died with it.
    let is_backlog = |id: EventId| {
        let Event { node, time, .. } = execution.events[id];
        let mut own = pauses.iter().filter(|pause| pause.server == node && pause.start <= fault.start + MOMENT);
        own.any(|pause| pause.overlaps(time - MOMENT, time))
    };
    let is_complete = !later.into_iter().any(|id| execution.lacks_partner(id) && !is_backlog(id));
    (fault.affected.len() > 1 && answers && is_in_use && is_complete).then_some(fault)
}

/// Whether a server was down because it had been asked to stop.
pub(crate) fn is_orderly(execution: &Execution<'_>, fault: &InferredFault) -> bool {
    let last = execution.around(fault.server, fault.start).0;
    fault.ailment == Ailment::Down && last.is_some_and(|last| execution.events[last].label == SHUTDOWN)
}

/// The pauses that lasted at least so long, and longer than jitter explains.
pub(crate) fn pauses(execution: &Execution<'_>, messages: &Messages, least: i64) -> Vec<InferredFault> {
    let least = least.max(2 * messages.patience);
    let steps = servers(execution).flat_map(|server| execution.lanes[server].windows(2));
    steps.filter_map(|pair| pause(execution, messages, execution.time(pair[0]), pair[1], least)).collect()
}

/// The silence before an event is a pause if messages piled up in it, and were handled as soon as it ended.
fn pause(
    execution: &Execution<'_>,
    messages: &Messages,
    last_step: i64,
    waking: EventId,
    least: i64,
) -> Option<InferredFault> {
    let Event { node: server, time: end, follows_gap, .. } = execution.events[waking];
    if follows_gap || end - last_step < least {
        return None;
    }

    let inbox = |from: i64, until: i64| {
        messages
            .during(from, until)
            .iter()
            .filter(move |message| message.link.to == server && message.arrived >= Some(end))
    };
    let waiting: Vec<&Message> = inbox(last_step, end).collect();
    let longest_wait = end - waiting.first()?.sent;
    if waiting.len() < 2 || longest_wait < least {
        return None;
    }

    let has_caught_up = percentile(waiting.iter().filter_map(|message| message.arrived), 80)? - end <= longest_wait / 2;
    // If the server took steps while a message was overdue, the network held that back.
    let was_held_back = inbox(last_step - 4 * MOMENT, last_step - least / 2).next().is_some();
    // If no node took a step, the whole machine stood still.
    let others_ran = !execution.during(end - longest_wait / 4 * 3, end - longest_wait / 4).is_empty();

    // A server that is rarely needed may have been idle at first.
    let start = if end - last_step > 2 * longest_wait { end - longest_wait } else { last_step };
    // The trace of the message that waited longest shows the pause.
    let example = execution.receipts(waiting[0].send).next()?;
    (has_caught_up && !was_held_back && others_ran).then(|| InferredFault {
        affected: waiting.iter().map(|message| message.send).collect(),
        time: percentile(waiting.iter().filter_map(|message| message.transit()), 50).unwrap_or(0),
        usual_time: messages.usual_time,
        ..InferredFault::new(Ailment::Paused, server, example, start, Some(end))
    })
}
