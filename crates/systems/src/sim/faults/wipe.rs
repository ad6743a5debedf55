//! `wipe`: a server loses its disk.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "wipe",
        summary: "a server crashes and restarts with an empty disk",
        documentation: "The server stops, its disk is erased, and it restarts as if it had never run. No protocol tolerates this if it relies on what a server has acknowledged; the server has to be replaced by a change of the membership.",
        example: "causet simulate raft --beyond --faults wipe=1",
    },
    knob: FaultKnob { meaning: "the longest time down in seconds", default: 1.0, range: (0.001, 3600.0) },
    plan: |plan| plan.several(1..=2, |plan| plan.on_server(plan.seconds() / 50, plan.seconds())),
    hold: |id, window, conditions| conditions.nodes_mut(&window.nodes, |node| node.down = Some(id)),
    begin: |window| window.nodes.iter().map(|node| Act::Wipe(*node)).collect(),
    ..Fault::INERT
};
