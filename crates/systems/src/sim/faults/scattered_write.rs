//! `scattered-write`: after a crash, later writes are on disk although earlier ones are not.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "scattered-write",
        summary: "after a crash, later writes are on disk although earlier ones are not",
        documentation: "While the window is open, the disk keeps writes in its cache for longer; when it closes, the server crashes. The writes that were not durable survive in any order: writes to one log or blob are lost from some point on, but those to another may all be there. Disks and file systems write their cache back like this. Only systems with several logs or blobs can notice it.",
        example: "causet simulate cache --ops 300 --faults scattered-write=1",
    },
    knob: FaultKnob { meaning: "the longest time in seconds", default: 1.0, range: (0.001, 3600.0) },
    plan: |plan| plan.several(4..=8, |plan| plan.triggered(plan.seconds() / 100, plan.seconds() / 10)),
    hold: |id, window, conditions| conditions.nodes_mut(&window.nodes, |node| node.disk.scattering = Some(id)),
    end: |window| window.nodes.iter().map(|node| Act::Restart(*node)).collect(),
    ..Fault::INERT
};
