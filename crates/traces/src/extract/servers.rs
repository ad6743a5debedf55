//! Which servers of a key-value store hold the same data. Spans name a server, but not its role.
//!
//! A server that acknowledged a write has its own data, unless it returned a value that was only written on another
//! server, as after a failover or with two names for one server. A server that acknowledged none is a replica.

use super::Reader;
use super::commands::ClientCall;
use super::redis::Effect;
use causet_checkers::history::{Status, Value};
use std::collections::{BTreeMap, BTreeSet};

/// The groups of servers with the same data. Each group has the name of its first server.
#[derive(Default)]
pub(super) struct Servers<'a> {
    /// Another server of the same group, with a smaller name.
    joined: BTreeMap<&'a str, &'a str>,
    /// The servers that acknowledged a write.
    writable: BTreeSet<&'a str>,
    /// The groups of these servers.
    primaries: BTreeSet<&'a str>,
    /// By key: the groups that acknowledged a write of it.
    writers: BTreeMap<&'a str, BTreeSet<&'a str>>,
}

/// Whether a call shows that its server accepts writes.
pub(super) fn is_acknowledged_write(call: &ClientCall) -> bool {
    let writes = |effect: &Effect| matches!(effect, Effect::Flush { .. } | Effect::Opaque { .. });
    call.status == Status::Ok
        && call.steps.iter().any(|step| step.effect.written_key().is_some() || writes(&step.effect))
}

impl<'a> Servers<'a> {
    pub(super) fn new(reader: &Reader<'_>, calls: &'a [ClientCall]) -> Self {
        let writes = || calls.iter().filter(|call| !call.server.is_empty() && is_acknowledged_write(call));
        let mut servers = Self { writable: writes().map(|call| &*call.server).collect(), ..Self::default() };
        if servers.writable.len() > 1 {
            servers.join_replicas(reader, calls);
        }
        servers.primaries = servers.writable.iter().map(|server| servers.group(server)).collect();
        for call in writes().filter(|_| servers.primaries.len() > 1) {
            let group = servers.group(&call.server);
            for key in call.steps.iter().filter_map(|step| step.effect.written_key()) {
                servers.writers.entry(key).or_default().insert(group);
            }
        }
        servers
    }

    fn join_replicas(&mut self, reader: &Reader<'_>, calls: &'a [ClientCall]) {
        let calls = || calls.iter().filter(|call| !call.server.is_empty() && call.status != Status::Fail);
        let steps = || calls().flat_map(|call| call.steps.iter().map(move |step| (call, step)));
        // By key and value: the servers that were asked to write it, and when first.
        let mut written: BTreeMap<(&str, Value), BTreeMap<&str, u64>> = BTreeMap::new();
        for (call, step) in steps() {
            if let Effect::Put { key, value } = &step.effect {
                let start = reader.store.span(call.span).start();
                let servers = written.entry((key, reader.stored_value(Value::str(value)))).or_default();
                let first = servers.entry(&call.server).or_insert(start);
                *first = start.min(*first);
            }
        }
        for (call, step) in steps().filter(|(call, _)| call.status == Status::Ok) {
            let (Effect::Get { key, .. }, Some(value)) = (&step.effect, &step.response) else { continue };
            let Some(servers) = written.get(&(&**key, reader.stored_value(value.clone()))) else { continue };
            let only = servers.first_key_value().filter(|_| servers.len() == 1 && !value.is_nil());
            if let Some((writer, _)) = only.filter(|(_, start)| **start <= reader.store.span(call.span).end()) {
                let (one, other) = (self.group(writer), self.group(&call.server));
                if one != other {
                    self.joined.insert(one.max(other), one.min(other));
                }
            }
        }
    }

    fn group(&self, mut server: &'a str) -> &'a str {
        while let Some(other) = self.joined.get(server) {
            server = other;
        }
        server
    }

    /// The group that holds a key for a server; `None` if several may. With only one group, its name is empty.
    pub(super) fn home(&self, server: &'a str, key: &str) -> Option<&'a str> {
        let group = self.group(server);
        match self.writers.get(key) {
            _ if self.primaries.len() < 2 => Some(""),
            _ if self.primaries.contains(group) => Some(group),
            Some(writers) if writers.len() > 1 => None,
            Some(writers) => writers.first().copied(),
            None => Some(group),
        }
    }

    /// Whether a server is taken for a replica only because it acknowledged no write.
    pub(super) fn is_assumed_replica(&self, server: &str) -> bool {
        !server.is_empty() && !self.writable.is_empty() && !self.writable.contains(server)
    }
}
