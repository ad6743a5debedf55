//! `clock-rate`: a clock runs too fast or too slow.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "clock-rate",
        summary: "a server's clock runs too fast or too slow",
        documentation: "The server's clock and its timers run faster or slower by a random factor up to the given one. A lease is safe only while the clocks of all servers run at about the same rate.",
        example: "causet simulate raft --faults clock-rate=1.5",
    },
    knob: FaultKnob { meaning: "the highest factor", default: 1.5, range: (1.0, 1000.0) },
    plan: |plan| {
        plan.several(1..=3, |plan| {
            plan.on_server(SECOND / 2, 4 * SECOND);
            let (fast, share) = (plan.random.chance(0.5), plan.random.unit());
            if let Some(window) = plan.windows.last_mut() {
                let rate = 1.0 + (window.amount - 1.0) * (0.5 + share / 2.0);
                window.amount = if fast { rate } else { 1.0 / rate };
            }
        });
    },
    hold: |id, window, conditions| {
        conditions.nodes_mut(&window.nodes, |node| node.clock_rate = Some((id, window.amount)));
    },
    ..Fault::INERT
};
