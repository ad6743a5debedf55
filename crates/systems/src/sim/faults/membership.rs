//! `membership`: servers join and leave.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "membership",
        summary: "servers are added and removed while the cluster works",
        documentation: "The administrator asks for changes of the membership that the system supports: servers join, leave, or are replaced, or another one becomes leader. There are two spare servers.",
        example: "causet simulate raft --faults membership=4",
    },
    knob: FaultKnob { meaning: "the highest number of changes", default: 4.0, range: (1.0, 1000.0) },
    plan: |plan| {
        plan.several(plan.count(), |plan| match plan.random.chance(0.5) {
            true => plan.triggered(0, 0),
            false => plan.window(Vec::new(), 0, 0),
        });
    },
    begin: |_| vec![Act::Reconfigure],
    ..Fault::INERT
};
