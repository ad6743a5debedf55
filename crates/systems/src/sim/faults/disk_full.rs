//! `disk-full`: writes fail for lack of space.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "disk-full",
        summary: "writes fail because the disk is full",
        documentation: "Each write fails while the window is open, and leaves nothing on disk. Existing data can still be read, so that the server can restart.",
        example: "causet simulate raft --faults disk-full=1",
    },
    knob: FaultKnob { meaning: "the longest time in seconds", default: 1.0, range: (0.001, 3600.0) },
    plan: |plan| plan.windows_on_servers(2, plan.seconds() / 10, plan.seconds()),
    hold: |id, window, conditions| conditions.nodes_mut(&window.nodes, |node| node.disk.full = Some(id)),
    ..Fault::INERT
};
