//! `stall`: messages from other servers to a server are held back, then all delivered.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "stall",
        summary: "messages from other servers to a server are held back, then all delivered",
        documentation: "Messages from other servers to the named ones are held back until the window closes, and then delivered in order. Messages from clients arrive, and the server can send. So it works with old messages while the rest of the cluster is in another phase of the protocol. The windows are short and triggered by events.",
        example: "causet simulate paxos --faults stall=20",
    },
    knob: FaultKnob { meaning: "the longest time in milliseconds", default: 30.0, range: (1.0, 3600000.0) },
    plan: |plan| {
        let longest = (plan.amount * MILLISECOND as f64) as u64;
        plan.several(5..=20, |plan| plan.triggered(longest / 10, longest));
    },
    hold: |id, window, conditions| {
        let cluster = conditions.cluster();
        for to in &window.nodes {
            for from in cluster.servers().filter(|from| from != to) {
                conditions.link_mut(from, *to).clogged = Some(id);
            }
        }
    },
    ..Fault::INERT
};
