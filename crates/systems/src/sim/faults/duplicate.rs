//! `duplicate`: messages arrive twice.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "duplicate",
        summary: "each message arrives twice with some probability",
        documentation: "A message arrives a second time, up to 50 ms after the first, as if the sender had repeated it after a lost acknowledgment.",
        example: "causet simulate raft --faults duplicate=0.1",
    },
    knob: FaultKnob { meaning: "the probability", default: 0.1, range: (0.0, 1.0) },
    plan: |plan| plan.several(1..=3, |plan| plan.window(Vec::new(), SECOND / 2, 4 * SECOND)),
    hold: |id, window, conditions| {
        conditions.links_of(&window.nodes, |link| link.duplicate = Some((id, window.amount)));
    },
    ..Fault::INERT
};
