//! `power-failure`: all servers lose power at once.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "power-failure",
        summary: "all servers lose power at once",
        documentation: "All servers stop at once, each in the middle of what it does, and restart when the window closes. Only data that was durable on each server is certain to survive, so a protocol that counts on the memory of the other servers loses data.",
        example: "causet simulate raft --faults power-failure=1",
    },
    knob: FaultKnob { meaning: "the longest time down in seconds", default: 1.0, range: (0.001, 3600.0) },
    plan: |plan| {
        plan.several(1..=2, |plan| {
            plan.triggered(plan.seconds() / 50, plan.seconds());
            if let Some(window) = plan.windows.last_mut() {
                window.nodes = plan.cluster.servers().collect();
            }
        });
    },
    hold: |id, window, conditions| conditions.nodes_mut(&window.nodes, |node| node.down = Some(id)),
    ..Fault::INERT
};
