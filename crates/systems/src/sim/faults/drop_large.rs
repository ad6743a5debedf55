//! `drop-large`: large messages are lost, small ones arrive.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "drop-large",
        summary: "large messages are lost, small ones arrive",
        documentation: "Messages to and from a server with more than the given number of bytes are lost, as on a path with a wrong MTU. Heartbeats still arrive, so nobody notices that the server gets no data.",
        example: "causet simulate raft --faults drop-large=14",
    },
    knob: FaultKnob {
        meaning: "the size of the largest message that arrives, in bytes",
        default: 14.0,
        range: (0.0, 1e9),
    },
    plan: |plan| plan.windows_on_servers(3, SECOND / 4, 2 * SECOND),
    hold: |id, window, conditions| {
        conditions.links_of(&window.nodes, |link| link.largest = Some((id, window.amount as usize)));
    },
    ..Fault::INERT
};
