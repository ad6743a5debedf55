//! `blob-rot`: a bit of a stored file flips while the server runs.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "blob-rot",
        summary: "a bit of a stored file flips while the server runs",
        documentation: "A random bit of a blob (data that a server stores beside its log, such as the chunks of a file) flips, and the server goes on. Only a reader that verifies a checksum notices it.",
        example: "causet simulate cache --faults blob-rot=5",
    },
    knob: FaultKnob { meaning: "the highest number of flips", default: 5.0, range: (1.0, 1000.0) },
    plan: |plan| plan.several(plan.count(), |plan| plan.on_server(SECOND / 100, SECOND / 10)),
    begin: |window| window.nodes.iter().map(|node| Act::RotBlob(*node)).collect(),
    ..Fault::INERT
};
