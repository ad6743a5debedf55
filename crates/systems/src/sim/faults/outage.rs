//! `outage`: a minority of the servers crashes and never restarts.

use super::prelude::*;
use crate::node::NodeId;
use crate::sim::{FaultPlan, When};

pub(super) static FAULT: Fault = Fault {
    entry: Entry {
        id: "outage",
        summary: "a minority of the servers crashes and never restarts",
        documentation: "Up to (n−1)/2 of n servers crash, and stay down when the other faults heal, so the rest must pass the liveness check alone. It needs three servers, and is in neither `default` nor `all`.",
        example: "causet simulate raft --beyond --faults default,outage",
    },
    knob: FaultKnob { meaning: "the highest number of servers", default: 31.0, range: (1.0, 31.0) },
    plan,
    hold: |id, window, conditions| conditions.outages.extend(window.nodes.iter().map(|node| (id, *node))),
    ..Fault::INERT
};

fn plan(plan: &mut FaultPlan<'_>) {
    let most = (super::minority(plan.cluster) as u64).min(plan.amount as u64);
    if most == 0 {
        return;
    }

    let mut servers: Vec<NodeId> = (0..plan.cluster.members).map(NodeId).collect();
    plan.random.shuffle(&mut servers);
    servers.truncate(plan.random.between(1, most) as usize);
    servers.sort();

    plan.window(servers, 0, 0);
    if let Some(window) = plan.windows.last_mut()
        && let When::At(start) = window.when
    {
        window.duration_ns = plan.until_ns.saturating_sub(start);
    }
}
