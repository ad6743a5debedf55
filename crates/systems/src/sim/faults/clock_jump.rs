//! `clock-jump`: a clock is set to another time.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "clock-jump",
        summary: "a server's clock is set forwards or backwards, permanently",
        documentation: "The server's clock is set forwards or backwards at one instant, by a random amount up to the given one, as a time daemon or an operator does. Running timers are not affected.",
        example: "causet simulate raft --faults clock-jump=2000",
    },
    knob: FaultKnob { meaning: "milliseconds at most", default: 2000.0, range: (0.0, 86400000.0) },
    plan: |plan| {
        plan.several(1..=4, |plan| {
            plan.on_server(0, 0);
            either_way(plan);
        });
    },
    begin: |window| {
        let by = (window.amount * MILLISECOND as f64) as i64;
        window.nodes.iter().map(|node| Act::Jump(*node, by)).collect()
    },
    ..Fault::INERT
};
