//! `clog`: a link holds messages back, then delivers them all.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "clog",
        summary: "messages to and from a server are held back, then all delivered",
        documentation: "Messages to and from the named servers are held back until the window closes, and then delivered in order, as after a stalled connection (FoundationDB calls it swizzle-clogging). Old messages arrive in a new state of the cluster.",
        example: "causet simulate raft --faults clog=1",
    },
    knob: FaultKnob { meaning: "the longest time in seconds", default: 1.0, range: (0.01, 3600.0) },
    plan: |plan| plan.windows_on_servers(4, plan.seconds() / 10, plan.seconds()),
    hold: |id, window, conditions| conditions.links_of(&window.nodes, |link| link.clogged = Some(id)),
    ..Fault::INERT
};
