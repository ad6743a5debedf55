//! Nodes of a cluster that do much less of its work than usual: they are down, or the others avoid them.
//!
//! The usual share of a node in each operation, and how often the cluster runs the operation now, give the expected work of
//! the node. Operations that only one node runs say nothing. A node that runs more of any operation than usual is not idle:
//! it has another role now, as after the election of a leader.

use crate::root_cause::share::Share;
use crate::root_cause::shift::shrunk;
use crate::root_cause::traffic::Traffic;
use std::collections::BTreeMap;

/// A node is idle if it does less than this share of the expected work: load is seldom balanced evenly.
const IDLE: f64 = 0.5;

/// By service and operation: the number of traces in which each node ran it.
type Work<'a> = BTreeMap<[&'a str; 2], BTreeMap<&'a str, u64>>;

fn work(traffic: &Traffic) -> Work<'_> {
    let mut work = Work::new();
    for (operation, failing) in &traffic.failures {
        if let Some((node, service)) = traffic.nodes.get_key_value(&operation.service) {
            let nodes = work.entry([&**service, &*operation.name]).or_default();
            *nodes.entry(node).or_default() += failing.share.traces.number;
        }
    }
    work
}

/// The idle nodes, each with the weight of this evidence, and its expected and actual share of the work.
pub(crate) fn idle<'a>(normal: &'a Traffic, now: &'a Traffic) -> Vec<(&'a str, f64, [Share; 2])> {
    let (before, after) = (work(normal), work(now));
    normal.nodes.keys().filter_map(|node| idleness(node, &before, &after)).collect()
}

fn idleness<'a>(node: &'a str, before: &Work<'_>, after: &Work<'_>) -> Option<(&'a str, f64, [Share; 2])> {
    let (mut known, mut all, mut expected, mut actual) = (0, 0, 0.0, 0);
    for (operation, now) in after {
        let share =
            |nodes: &BTreeMap<&str, u64>| Share::of(nodes.get(node).copied().unwrap_or(0), nodes.values().sum());
        let usual = before.get(operation).map(share).unwrap_or_default();
        let now = share(now);
        if now.rise(usual) > 0.0 {
            return None;
        }
        if (1..usual.all).contains(&usual.some) {
            (known, all, actual) = (known + usual.some, all + now.all, actual + now.some);
            expected += usual.value() * now.all as f64;
        }
    }
    let error = 1.0 / (known as f64 + 1.0) + 1.0 / (actual as f64 + 1.0);
    let weight = shrunk(((expected + 1.0) / (actual as f64 + 1.0)).ln(), error);
    let shares = [Share::of(expected.round() as u64, all), Share::of(actual, all)];
    ((actual as f64) < IDLE * expected && weight > 0.0).then_some((node, weight, shares))
}
