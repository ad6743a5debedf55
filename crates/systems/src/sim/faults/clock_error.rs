//! `clock-error`: a clock is wrong by more than the uncertainty that it states.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "clock-error",
        summary: "a clock is wrong by more than the uncertainty that it states",
        documentation: "The server's clock is ahead or behind by a random amount up to the given one, and does not know it: the interval that contains the true time, as in Spanner's TrueTime API, does not contain it any more. Systems that wait out the uncertainty of clocks rely on this interval; all others should not care.",
        example: "causet simulate raft --beyond --faults clock-error=200",
    },
    knob: FaultKnob { meaning: "milliseconds at most", default: 200.0, range: (0.0, 86400000.0) },
    plan: |plan| {
        plan.several(1..=3, |plan| {
            plan.on_server(SECOND / 2, 3 * SECOND);
            either_way(plan);
        });
    },
    hold: |id, window, conditions| {
        let error = (window.amount * MILLISECOND as f64) as i64;
        conditions.nodes_mut(&window.nodes, |node| node.clock_error = Some((id, error)));
    },
    ..Fault::INERT
};
