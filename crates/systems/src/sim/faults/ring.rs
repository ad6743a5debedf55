//! `ring`: each server reaches only two others.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "ring",
        summary: "the servers form a ring, and each reaches only its two neighbors",
        documentation: "The servers form a ring, and each reaches only its two neighbors: with five servers, each one sees a majority, and no two see the same one. Clients reach all. With fewer than four servers nothing changes.",
        example: "causet simulate raft --faults ring=2",
    },
    knob: FaultKnob { meaning: "the longest time in seconds", default: 2.0, range: (0.01, 3600.0) },
    plan: |plan| plan.several(1..=3, |plan| plan.window(Vec::new(), plan.seconds() / 10, plan.seconds())),
    hold: |id, _, conditions| {
        let cluster = conditions.cluster();
        let count = usize::from(cluster.servers);
        for from in cluster.servers() {
            for to in cluster.servers() {
                let distance = from.index().abs_diff(to.index());
                if distance > 1 && distance < count - 1 {
                    conditions.link_mut(from, to).cut = Some(id);
                }
            }
        }
    },
    ..Fault::INERT
};
