//! `slow-disk`: writes take longer.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "slow-disk",
        summary: "writes take many times as long as usual",
        documentation: "Each write takes the given factor longer than usual (0.5 to 2 ms). Servers that wait for the disk before they respond are late; a server that does not wait has a bug.",
        example: "causet simulate raft --faults slow-disk=30",
    },
    knob: FaultKnob { meaning: "the factor", default: 30.0, range: (1.0, 100000.0) },
    plan: |plan| plan.windows_on_servers(3, SECOND / 2, 3 * SECOND),
    hold: |id, window, conditions| {
        conditions.nodes_mut(&window.nodes, |node| node.disk.slow = Some((id, window.amount)));
    },
    ..Fault::INERT
};
