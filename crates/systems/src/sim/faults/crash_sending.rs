//! `crash-sending`: a server crashes, and some of the messages that it has just sent are lost.

use super::prelude::*;

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "crash-sending",
        summary: "a server crashes, and some of the messages that it has just sent are lost",
        documentation: "The server stops, and each message of it that has not arrived is lost with a probability of one half: a broadcast reaches some of the receivers only. It restarts with the data on its disk when the window closes. Most windows are triggered by an event of the server.",
        example: "causet simulate raft --faults crash-sending=1",
    },
    knob: FaultKnob { meaning: "the longest time down in seconds", default: 1.0, range: (0.001, 3600.0) },
    plan: |plan| plan.several(2..=5, |plan| plan.triggered(plan.seconds() / 50, plan.seconds())),
    hold: |id, window, conditions| conditions.nodes_mut(&window.nodes, |node| node.down = Some(id)),
    begin: |window| window.nodes.iter().map(|node| Act::LoseSent(*node)).collect(),
    ..Fault::INERT
};
