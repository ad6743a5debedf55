//! Some events of a run as a space-time diagram.

use super::execution::{Act, EventId, Execution, Party};
use causet_checkers::order::Sort;
use causet_report::outcome::{ExcerptEvent, ExcerptMessage, ExcerptNode, RunExcerpt, WhyBasis};
use std::collections::{BTreeMap, BTreeSet};

/// As many of the events as fit into an excerpt, each with the other end of its message, and their indices in the excerpt.
pub fn with_partners(execution: &Execution<'_>, events: impl IntoIterator<Item = EventId>) -> BTreeMap<EventId, u32> {
    let mut chosen = BTreeSet::new();
    for event in events {
        let send =
            execution.events[event].peer.filter(|_| execution.events[event].act == Act::Receive).unwrap_or(event);
        let whole: Vec<EventId> = [event, send].into_iter().chain(execution.receipts(send).take(2)).collect();
        if chosen.len() + whole.len() <= RunExcerpt::MAX_EVENTS {
            chosen.extend(whole);
        }
    }
    chosen.into_iter().zip(0..).collect()
}

/// The excerpt of these events, without faults. `labels` replace the recorded names, which otherwise pass through `shown`.
pub fn draw(
    execution: &Execution<'_>,
    places: &BTreeMap<EventId, u32>,
    labels: &[(EventId, String)],
    shown: impl Fn(&str) -> String,
) -> RunExcerpt {
    let events = || places.keys().map(|id| (*id, &execution.events[*id]));
    let nodes =
        events().flat_map(|(_, event)| [Some(event.node), event.to.filter(|_| event.act == Act::Send)]).flatten();
    let mut nodes: Vec<Party> = nodes.collect::<BTreeSet<_>>().into_iter().collect();
    nodes.order_by_key(|node| (execution.nodes[*node].is_client, execution.name(*node).len(), execution.name(*node)));
    let lane = |node: Party| nodes.iter().position(|known| *known == node).unwrap_or(0) as u32;

    let mut excerpt = RunExcerpt::default();
    for (id, event) in events() {
        let label = shown(event.label);
        let given = labels.iter().find(|(known, _)| *known == id);
        let text = given.map_or_else(|| label_of(execution, id, &label), |(_, text)| text.clone());
        let (trace_id, span_id) = execution.span(id).unzip();
        let text = if event.is_presumed { format!("{text} (presumed)") } else { text };
        excerpt.events.push(ExcerptEvent {
            node: lane(event.node),
            time_ns: event.time,
            label: text,
            span_id,
            trace_id,
            seq: (execution.basis == WhyBasis::ExactEvents).then_some(event.seq),
        });

        let Some(to) = event.to.filter(|_| event.act == Act::Send) else { continue };
        let message =
            |receive| ExcerptMessage { from: places[&id], to: receive, to_node: lane(to), label: label.clone() };
        excerpt
            .messages
            .extend(execution.receipts(id).filter_map(|receive| places.get(&receive)).map(|at| message(Some(*at))));
        // Nobody knows whether a server that records nothing got the message.
        let is_lost = execution.receipts(id).next().is_none() && !execution.nodes[to].is_opaque;
        excerpt.messages.extend(is_lost.then(|| message(None)));
    }

    let node = |node: &Party| ExcerptNode {
        name: execution.name(*node).to_owned(),
        is_client: execution.nodes[*node].is_client,
    };
    excerpt.nodes = nodes.iter().map(node).collect();
    if let Some((first, last)) = places.keys().next().zip(places.keys().next_back()) {
        excerpt.omitted_events = (last + 1 - first - places.len()) as u64;
    }
    excerpt
}

/// What an event is, in a few words. `name` is that of its message or step.
fn label_of(execution: &Execution<'_>, id: EventId, name: &str) -> String {
    let event = &execution.events[id];
    let lane = &execution.lanes[event.node];
    let is_restart = lane
        .binary_search(&id)
        .is_ok_and(|at| at > 0 && execution.events[lane[at - 1]].incarnation != event.incarnation);

    match event.act {
        _ if is_restart => "restart".to_owned(),
        Act::Send => format!("send {name}").trim_end().to_owned(),
        Act::Receive => format!("receive {name}").trim_end().to_owned(),
        Act::Persist => "write to disk".to_owned(),
        Act::Durable => "on disk".to_owned(),
        _ => name.to_owned(),
    }
}
