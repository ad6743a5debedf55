//! The invariants of causal broadcast.

use super::{Server, Vector};
use crate::node::{Broken, NodeId, Watch, broken};
use std::collections::BTreeMap;

pub(super) static ALL: &[(&str, &str)] = &[
    ("causal-delivery", "a message is delivered after all messages that its sender had delivered before it"),
    ("fifo", "the messages of a server are delivered in the order in which it sent them, each once"),
    ("clocks", "the Lamport and vector clocks of all nodes agree with the order of events"),
];

/// Checks all servers. The simulator compares the logical clocks, because nodes keep them outside the protocol.
#[derive(Default)]
pub struct Invariants {
    delivered: BTreeMap<NodeId, Vector>,
}

impl Watch<Server> for Invariants {
    fn after(&mut self, node: NodeId, server: &Server) -> Result<(), Broken> {
        let delivered = self.delivered.entry(node).or_default();
        if server.step.started {
            // A delivery that was not durable is repeated after a restart. No message depended on it.
            delivered.clone_from(&server.delivered);
        }
        for (from, number, after) in &server.step.delivered {
            let count = |of: &NodeId| delivered.get(of);
            if count(from) + 1 != *number {
                let detail = format!("server {node} delivers message {number} after {}", count(from));
                return broken("fifo", detail);
            }
            if let Some((lacking, _)) = after.iter().find(|(of, least)| count(of) < *least) {
                let detail = format!(
                    "server {node} delivers message {number} of server {from} before one of server {lacking} that comes before it"
                );
                return broken("causal-delivery", detail);
            }
            delivered.tick(*from);
        }
        Ok(())
    }

    fn unsettled(&self, live: &[(NodeId, &Server)]) -> Option<String> {
        for (sender, of) in live {
            let sent = of.sent.len() as u64;
            if let Some((node, _)) = live.iter().find(|(_, server)| server.count(*sender) < sent) {
                return Some(format!("server {node} lacks messages of server {sender}"));
            }
        }
        None
    }
}
