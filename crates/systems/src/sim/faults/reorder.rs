//! `reorder`: messages overtake each other.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "reorder",
        summary: "each message is overtaken by later ones with some probability",
        documentation: "Without this fault, links keep the order of messages, as TCP does. With it, a message is late by up to 20 ms, one in ten by up to half a second, and later messages overtake it, as with several connections or UDP.",
        example: "causet simulate raft --faults reorder=0.2",
    },
    knob: FaultKnob { meaning: "the probability", default: 0.2, range: (0.0, 1.0) },
    plan: |plan| plan.several(1..=3, |plan| plan.window(Vec::new(), SECOND / 2, 4 * SECOND)),
    hold: |id, window, conditions| conditions.links_of(&window.nodes, |link| link.reorder = Some((id, window.amount))),
    ..Fault::INERT
};
