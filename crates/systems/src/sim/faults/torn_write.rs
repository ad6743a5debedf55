//! `torn-write`: a crash in the middle of a write leaves a part of it.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "torn-write",
        summary: "a crash in the middle of a write leaves a part of it",
        documentation: "When the window opens, mostly right after a write has begun, the server crashes, and the beginning of the first write that was not durable is on disk. The write was never reported as durable, so a protocol that verifies checksums loses nothing.",
        example: "causet simulate raft --faults torn-write=1",
    },
    knob: FaultKnob { meaning: "the longest time in seconds", default: 1.0, range: (0.001, 3600.0) },
    plan: |plan| plan.several(2..=5, |plan| plan.triggered(plan.seconds() / 100, plan.seconds() / 10)),
    hold: |id, window, conditions| conditions.nodes_mut(&window.nodes, |node| node.disk.tearing = Some(id)),
    begin: |window| window.nodes.iter().map(|node| Act::Restart(*node)).collect(),
    ..Fault::INERT
};
