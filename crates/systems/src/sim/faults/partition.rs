//! `partition`: some servers can't communicate with the others.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "partition",
        summary: "the servers are split into two groups that can't communicate",
        documentation: "Messages between the named servers and all others are lost, in both directions. Clients that are named reach only the named servers; the other clients reach all. Half of the windows are triggered by an event (a vote, a commit, …), and isolate the server where it occurred.",
        example: "causet simulate raft --faults partition=2",
    },
    knob: FaultKnob { meaning: "the longest time in seconds", default: 2.0, range: (0.01, 3600.0) },
    plan: |plan| {
        plan.several(1..=4, |plan| match plan.random.chance(0.5) {
            true => plan.triggered(plan.seconds() / 10, plan.seconds()),
            false => plan.on_side(plan.seconds() / 10, plan.seconds()),
        });
    },
    hold: |id, window, conditions| separate(id, &window.nodes, conditions, true),
    ..Fault::INERT
};
