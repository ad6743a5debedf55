//! `pause`: a server stops for a while and does not notice.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "pause",
        summary: "a server stops for a while, then continues without noticing",
        documentation: "The server processes nothing while the window is open; messages and timers wait, and are processed in order afterwards. Its clock continues. Examples are a long garbage collection, a suspended virtual machine and SIGSTOP.",
        example: "causet simulate raft --faults pause=1",
    },
    knob: FaultKnob { meaning: "the longest time in seconds", default: 1.0, range: (0.001, 3600.0) },
    plan: |plan| plan.windows_on_servers(4, plan.seconds() / 20, plan.seconds()),
    hold: |id, window, conditions| conditions.nodes_mut(&window.nodes, |node| node.paused = Some(id)),
    ..Fault::INERT
};
