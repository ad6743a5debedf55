//! `misdirect`: a write goes to the wrong place.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "misdirect",
        summary: "a write overwrites other data, and is missing where it belongs",
        documentation: "With the given probability, a write goes to the wrong place on disk: it overwrites another record, with a valid checksum, and is missing where it belongs. When the window closes, the server restarts and reads its disk.",
        example: "causet simulate raft --beyond --faults misdirect=0.2",
    },
    knob: FaultKnob { meaning: "the probability", default: 0.2, range: (0.0, 1.0) },
    plan: |plan| plan.windows_on_servers(2, SECOND / 10, SECOND),
    hold: |id, window, conditions| {
        conditions.nodes_mut(&window.nodes, |node| node.disk.misdirecting = Some((id, window.amount)));
    },
    end: |window| window.nodes.iter().map(|node| Act::Restart(*node)).collect(),
    ..Fault::INERT
};
