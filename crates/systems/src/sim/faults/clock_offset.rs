//! `clock-offset`: a clock is wrong for a while.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "clock-offset",
        summary: "a server's clock is ahead or behind for a while",
        documentation: "The server's clock is ahead or behind by a random amount up to the given one, and correct again when the window closes. Running timers are not affected. Protocols that compare the clocks of several servers break.",
        example: "causet simulate raft --faults clock-offset=500",
    },
    knob: FaultKnob { meaning: "milliseconds at most", default: 500.0, range: (0.0, 86400000.0) },
    plan: |plan| {
        plan.several(1..=3, |plan| {
            plan.on_server(SECOND / 2, 3 * SECOND);
            either_way(plan);
        });
    },
    hold: |id, window, conditions| {
        let offset = (window.amount * MILLISECOND as f64) as i64;
        conditions.nodes_mut(&window.nodes, |node| node.clock_offset = Some((id, offset)));
    },
    ..Fault::INERT
};
