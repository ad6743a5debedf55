//! `slow`: a server processes its inputs slowly.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "slow",
        summary: "each step of a server takes time",
        documentation: "Each step of the server takes the given time, and its inputs queue up, as on an overloaded or swapping machine. The server stays in the cluster and slows it down.",
        example: "causet simulate raft --faults slow=3",
    },
    knob: FaultKnob { meaning: "milliseconds per step", default: 3.0, range: (0.0, 60000.0) },
    plan: |plan| plan.windows_on_servers(3, SECOND / 4, 2 * SECOND),
    hold: |id, window, conditions| {
        let each = (window.amount * MILLISECOND as f64) as u64;
        conditions.nodes_mut(&window.nodes, |node| node.slow = Some((id, each)));
    },
    ..Fault::INERT
};
