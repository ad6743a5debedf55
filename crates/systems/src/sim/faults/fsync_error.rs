//! `fsync-error`: the disk reports that a write failed.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "fsync-error",
        summary: "fsync fails, and what is on disk is unknown",
        documentation: "An fsync fails with the given probability. Its data may or may not be on disk after a restart. On most systems a second fsync reports success without writing anything (fsyncgate, 2018).",
        example: "causet simulate raft --faults fsync-error=0.3",
    },
    knob: FaultKnob { meaning: "the probability", default: 0.3, range: (0.0, 1.0) },
    plan: |plan| plan.windows_on_servers(3, SECOND / 10, SECOND),
    hold: |id, window, conditions| {
        conditions.nodes_mut(&window.nodes, |node| node.disk.failing = Some((id, window.amount)));
    },
    ..Fault::INERT
};
