//! The invariants of the key-value store.

use super::version::{Content, Seen, Stamp, Versions};
use super::{Event, Server};
use crate::node::{Broken, NodeId, Precedents, Watch, broken};
use std::collections::BTreeMap;

pub(super) static ALL: &[(&str, &str)] = &[
    ("one-value-per-stamp", "no two versions of a key with different values share a stamp"),
    ("no-going-back", "a replica never replaces a version by an older one, and never forgets one that is on disk"),
    (
        "enough-copies",
        "when a write or a strict read returns, W disks have the version or a newer one; hints don't count for strict levels",
    ),
    ("fresh-reads", "a read from a strict quorum returns nothing older than what was complete when it began"),
    ("session-token", "a read returns everything that its client has seen"),
];

/// Checks all servers.
#[derive(Default)]
pub struct Invariants {
    values: BTreeMap<(String, Stamp), Content>,
    /// What each replica has of a key.
    held: BTreeMap<(NodeId, String), Seen>,
    /// What each disk has had of a key, as a replica's data and as a hint.
    disks: BTreeMap<(String, NodeId, bool), Seen>,
    /// By key: what strict writes and reads have returned.
    complete: BTreeMap<String, Seen>,
    /// By job: what was complete when it began.
    begun: BTreeMap<(NodeId, u64), Seen>,
    precedents: Precedents,
}

impl Invariants {
    fn started(&mut self, node: NodeId, server: &Server) -> Result<(), Broken> {
        self.begun.retain(|(of, _), _| *of != node);
        self.held.retain(|(of, _), _| *of != node);
        for ((_, key), versions) in &server.replica.hints {
            self.disks.entry((key.clone(), node, true)).or_default().join(&versions.seen());
        }
        for (key, versions) in &server.replica.data {
            self.disks.entry((key.clone(), node, false)).or_default().join(&versions.seen());
            self.held.insert((node, key.clone()), versions.seen());
        }
        Ok(())
    }

    fn changed(&mut self, node: NodeId, key: &str, hint: bool, now: &Versions) -> Result<(), Broken> {
        for version in &now.0 {
            let known = self.values.entry((key.to_owned(), version.stamp)).or_insert_with(|| version.content.clone());
            self.precedents
                .first(("stamp", key, version.stamp), format_args!("stored another value of {key} with that stamp"));
            if *known != version.content {
                self.precedents.cite(("stamp", key, version.stamp));
                return broken("one-value-per-stamp", format!("{key} has two values with the same stamp"));
            }
        }
        if !hint {
            let seen = now.seen();
            let held = self.held.entry((node, key.to_owned())).or_default();
            if !seen.covers(held) {
                self.precedents.cite(("held", node, key));
                return broken("no-going-back", format!("server {node} replaced {key} by an older version"));
            }
            *held = seen;
            self.precedents.latest(("held", node, key), format_args!("stored a newer version of {key}"));
        }
        Ok(())
    }

    fn answered(&mut self, node: NodeId, event: &Event) -> Result<(), Broken> {
        let Event::Answered { job, key, found, asked, strict, copies } = event else { return Ok(()) };
        let floor = self.begun.remove(&(node, *job)).unwrap_or_default();
        if let Some(asked) = asked {
            if !found.covers(asked) {
                return broken("session-token", format!("a read of {key} lacks what its client has seen"));
            }
            if *strict && !found.covers(&floor) {
                self.precedents.cite(("complete", key));
                return broken("fresh-reads", format!("a read of {key} returned an older version than was complete"));
            }
        }
        let of_key = (key.clone(), NodeId(0), false)..=(key.clone(), NodeId(u16::MAX), true);
        let counts = |(_, _, hint): &(String, NodeId, bool)| !(*strict && *hint);
        let on_disk = self.disks.range(of_key).filter(|(place, seen)| counts(place) && seen.covers(found)).count();
        if *found != Seen::default() && on_disk < *copies {
            let detail = format!("a version of {key} was on {on_disk} disks instead of {copies} when a client got it");
            return broken("enough-copies", detail);
        }
        if *strict && *copies > 0 {
            let complete = self.complete.entry(key.clone()).or_default();
            if !complete.covers(found) {
                self.precedents
                    .latest(("complete", key), format_args!("completed an operation with a newer version of {key}"));
            }
            complete.join(found);
        }
        Ok(())
    }
}

impl Watch<Server> for Invariants {
    fn after(&mut self, node: NodeId, server: &Server) -> Result<(), Broken> {
        for event in &server.step {
            match event {
                Event::Started => self.started(node, server)?,
                Event::Changed { key, hint, now } => self.changed(node, key, *hint, now)?,
                Event::Left { key } => {
                    self.held.remove(&(node, key.clone()));
                }
                Event::Durable { key, hint, seen } => {
                    self.disks.entry((key.clone(), node, *hint)).or_default().join(seen);
                }
                Event::Began { job, key } => {
                    let floor = self.complete.get(key).cloned().unwrap_or_default();
                    self.begun.insert((node, *job), floor);
                }
                Event::Answered { .. } => self.answered(node, event)?,
            }
        }
        Ok(())
    }

    fn precedents(&mut self, visit: &mut dyn FnMut(&mut Precedents)) {
        visit(&mut self.precedents);
    }

    /// All replicas of a key have the same versions, and no hint is left.
    fn unsettled(&self, live: &[(NodeId, &Server)]) -> Option<String> {
        for (node, server) in live {
            if !server.members.is_ready() || server.members.number != live[0].1.members.number {
                return Some(format!("server {node} has not completed ring {}", server.members.number));
            }
            if let Some((home, key)) = server.replica.hints.keys().next() {
                return Some(format!("server {node} still has a hint of {key} for server {home}"));
            }
            for (key, versions) in &server.replica.data {
                let homes = server.members.homes(key);
                let differs = |(other, of): &&(NodeId, &Server)| {
                    homes.contains(other) && of.replica.data.get(key).is_none_or(|known| known != versions)
                };
                if let Some((other, _)) = live.iter().find(differs).filter(|_| homes.contains(node)) {
                    return Some(format!("servers {node} and {other} differ in {key}"));
                }
            }
        }
        None
    }
}
