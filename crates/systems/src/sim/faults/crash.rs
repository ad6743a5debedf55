//! `crash`: a server crashes and restarts with the data on its disk.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "crash",
        summary: "a server crashes and restarts with the data on its disk",
        documentation: "The server stops at once. Of the writes that were not durable, a random prefix survives. The server restarts when the window closes. Half of the windows are triggered by an event of the server, and open right after it.",
        example: "causet simulate raft --faults crash=1",
    },
    knob: FaultKnob { meaning: "the longest time down in seconds", default: 1.0, range: (0.001, 3600.0) },
    plan: |plan| plan.windows_on_servers(4, plan.seconds() / 50, plan.seconds()),
    hold: |id, window, conditions| conditions.nodes_mut(&window.nodes, |node| node.down = Some(id)),
    ..Fault::INERT
};
