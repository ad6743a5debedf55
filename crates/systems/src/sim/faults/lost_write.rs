//! `lost-write`: the disk reports data as durable that is only in its cache.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "lost-write",
        summary: "fsync reports success, but the data is lost when the power fails",
        documentation: "While the window is open, the disk reports writes as durable that are only in its cache. When the window closes, the server crashes and loses some of the last writes. Disks that ignore flushes and wrongly mounted file systems do this.",
        example: "causet simulate raft --beyond --faults lost-write=1",
    },
    knob: FaultKnob { meaning: "the longest time in seconds", default: 1.0, range: (0.001, 3600.0) },
    plan: |plan| plan.windows_on_servers(3, plan.seconds() / 20, plan.seconds()),
    hold: |id, window, conditions| conditions.nodes_mut(&window.nodes, |node| node.disk.lying = Some(id)),
    end: |window| window.nodes.iter().map(|node| Act::Restart(*node)).collect(),
    ..Fault::INERT
};
