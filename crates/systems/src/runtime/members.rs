//! The command `MEMBERS`: which servers of `--cluster` vote in Raft.

use super::clients::Session;
use super::commands::Replied;
use super::resp::Frame;
use crate::node::{ClientOperation, NodeId};
use causet_checkers::history::Value;
use std::collections::BTreeSet;

const UNFINISHED: &str = "UNKNOWN the change is not complete: the new servers and a majority of all members must run and \
                          catch up; repeat the command";

impl Session {
    /// Without names, returns the members as this server knows them. Otherwise it makes these servers the members.
    pub(super) async fn members(&mut self, names: &[&[u8]]) -> Replied {
        let (system, cluster) = (self.gateway.about.entry.id, self.gateway.layout.cluster());
        let present = self.gateway.standing().await.and_then(|standing| standing.members);
        let present = present
            .ok_or_else(|| format!("ERR the servers of {system} can't be changed; those of raft and cache can"))?;
        if names.is_empty() {
            return Ok(Frame::List(present.iter().map(|node| Frame::text(&format!("n{node}"))).collect()));
        }
        let find = |name: &&[u8]| {
            let found = cluster.servers().find(|node| format!("n{node}").as_bytes() == *name);
            found.ok_or_else(|| format!("ERR expected servers of --cluster, n1 to n{}", cluster.servers))
        };
        let wanted: BTreeSet<NodeId> = names.iter().map(find).collect::<Result<_, _>>()?;
        let input = Value::list(wanted.iter().map(|node| Value::Int(node.0.into())));
        // With `membership=single`, each request adds or removes one server. Once the change is complete, it does nothing.
        for _ in cluster.servers() {
            let changed = self.perform(ClientOperation::new("members", None, input.clone())).await;
            changed.map_err(|why| if why.starts_with("ERR") { why } else { UNFINISHED.to_owned() })?;
        }
        Ok(Frame::Status("OK"))
    }
}
