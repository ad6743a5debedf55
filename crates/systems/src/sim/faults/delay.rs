//! `delay`: messages take longer.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "delay",
        summary: "messages to and from a server take longer",
        documentation: "Each message to and from the named servers takes longer by the given time, and by up to a quarter more at random.",
        example: "causet simulate raft --faults delay=50",
    },
    knob: FaultKnob { meaning: "milliseconds", default: 50.0, range: (0.0, 3600000.0) },
    plan: |plan| plan.several(1..=3, |plan| plan.on_side(SECOND / 2, 4 * SECOND)),
    hold: |id, window, conditions| {
        let more = (window.amount * MILLISECOND as f64) as u64;
        conditions.links_of(&window.nodes, |link| link.delay = Some((id, more)));
    },
    ..Fault::INERT
};
