//! `one-way`: messages from some servers are lost, messages to them arrive.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "one-way",
        summary: "messages from some servers are lost, messages to them arrive",
        documentation: "Messages from the named servers to all others are lost; the other direction works. A full send queue or a one-sided firewall rule has this effect, and failure detectors based on heartbeats often handle it wrongly.",
        example: "causet simulate raft --faults one-way=2",
    },
    knob: FaultKnob { meaning: "the longest time in seconds", default: 2.0, range: (0.01, 3600.0) },
    plan: |plan| plan.several(1..=4, |plan| plan.on_side(plan.seconds() / 10, plan.seconds())),
    hold: |id, window, conditions| separate(id, &window.nodes, conditions, false),
    ..Fault::INERT
};
