//! The invariants of chain replication.

use super::super::common::{Applied, Command, ExactlyOnce};
use super::Server;
use super::configuration::Configuration;
use crate::node::{Broken, NodeId, Precedents, Watch, broken};
use std::collections::BTreeMap;

pub(super) static ALL: &[(&str, &str)] = &[
    ("agreement", "no two servers commit different updates under the same number"),
    ("committed-everywhere", "an update is committed only when all servers of the chain have it"),
    ("one-chain", "an epoch has one configuration"),
    ExactlyOnce::ENTRY,
];

/// Checks all servers.
#[derive(Default)]
pub struct Invariants {
    committed: BTreeMap<u64, Command>,
    /// By server: its last update.
    last: BTreeMap<NodeId, u64>,
    chains: BTreeMap<u64, Configuration>,
    once: ExactlyOnce,
    precedents: Precedents,
}

impl Watch<Server> for Invariants {
    fn after(&mut self, node: NodeId, server: &Server) -> Result<(), Broken> {
        // An acknowledgment may arrive after its sender has lost its disk.
        if server.rebuild.is_none() || server.complete.is_some() {
            self.last.insert(node, server.history.last());
        }
        let config = &server.config;
        let chain = self.chains.entry(config.epoch).or_insert_with(|| config.clone());
        self.precedents.first(("epoch", config.epoch), format_args!("adopted the chain of epoch {}", config.epoch));
        if chain != config {
            self.precedents.cite(("epoch", config.epoch));
            return broken("one-chain", format!("epoch {} has the chains {chain:?} and {config:?}", config.epoch));
        }
        for (epoch, (number, command, applied)) in &server.committed {
            // A server that restarts commits in the chain that it has stored, and may adopt the next one in the same step.
            let config = self.chains.get(epoch).unwrap_or(config);
            // A later chain may have a server that is still copying what was committed before.
            let lacks = |server: &NodeId| self.last.get(server).is_some_and(|last| last < number);
            let other = config.path().find(lacks).filter(|_| !self.committed.contains_key(number));
            let first = self.committed.entry(*number).or_insert_with(|| command.clone());
            self.precedents.first(("commit", number), format_args!("committed update {number}"));
            if first != command {
                let detail = format!("update {number} is {:?} and {:?}", first.change, command.change);
                self.precedents.cite(("commit", number));
                return broken("agreement", detail);
            }
            if let Some(other) = other {
                let detail = format!("server {node} committed update {number}, which server {other} does not have");
                return broken("committed-everywhere", detail);
            }
            if matches!(applied, Applied::Now(_)) {
                self.once.check(&[(*number, command.client, command.sequence)])?;
            }
        }
        Ok(())
    }

    fn precedents(&mut self, visit: &mut dyn FnMut(&mut Precedents)) {
        visit(&mut self.precedents);
        visit(&mut self.once.precedents);
    }

    fn unsettled(&self, live: &[(NodeId, &Server)]) -> Option<String> {
        let numbers = live.iter().map(|(_, server)| server.history.committed());
        let most = numbers.max().unwrap_or(0);
        live.iter().find_map(|(node, server)| {
            if !server.config.members.contains(node) {
                Some(format!("server {node} has not joined the chain again"))
            } else if server.history.committed() < most {
                Some(format!("server {node} has not committed update {most}"))
            } else {
                None
            }
        })
    }
}
