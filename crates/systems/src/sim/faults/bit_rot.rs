//! `bit-rot`: a bit on disk flips.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "bit-rot",
        summary: "a bit on disk flips, and the server restarts",
        documentation: "A random bit of the durable data flips; then the server restarts and reads it. Only a checksum that is verified at each read detects this. The lost data has to come from another server.",
        example: "causet simulate raft --beyond --faults bit-rot=2",
    },
    knob: FaultKnob { meaning: "the highest number of flips", default: 2.0, range: (1.0, 1000.0) },
    plan: |plan| plan.several(plan.count(), |plan| plan.on_server(SECOND / 100, SECOND / 10)),
    begin: |window| window.nodes.iter().flat_map(|node| [Act::Rot(*node), Act::Restart(*node)]).collect(),
    ..Fault::INERT
};
