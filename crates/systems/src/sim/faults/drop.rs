//! `drop`: messages are lost.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "drop",
        summary: "each message is lost with some probability",
        documentation: "Each message on any link is lost with the given probability, independently of the others. Protocols have to send again, and must expect that the first message did arrive.",
        example: "causet simulate raft --faults drop=0.1",
    },
    knob: FaultKnob { meaning: "the probability", default: 0.1, range: (0.0, 1.0) },
    plan: |plan| plan.several(1..=3, |plan| plan.window(Vec::new(), SECOND / 2, 4 * SECOND)),
    hold: |id, window, conditions| conditions.links_of(&window.nodes, |link| link.drop = Some((id, window.amount))),
    ..Fault::INERT
};
