//! Which servers of a key-value store hold the same data. Spans name a server, but not its role.
//!
//! A server that acknowledged a write has its own data, unless it returned a value that was only written on another
//! server, as after a failover or with two names for one server. A server that acknowledged none is a replica.

use super::Reader;
use super::commands::{ClientCall, Names};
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
    /// By key: the group that acknowledged a write of it; `None` if several did.
    writers: BTreeMap<Box<str>, Option<&'a str>>,
}

/// Whether a call shows that its server accepts writes.
pub(super) fn is_acknowledged_write(call: &ClientCall) -> bool {
    let writes = |effect: &Effect| matches!(effect, Effect::Flush { .. } | Effect::Opaque { .. });
    call.status == Status::Ok
        && call.steps.iter().any(|step| step.effect.written_key().is_some() || writes(&step.effect))
}

impl<'a> Servers<'a> {
    pub(super) fn new(reader: &Reader<'_>, calls: &[ClientCall], names: &'a Names) -> Self {
        let writes = || calls.iter().filter(|call| !call.server.is_empty() && is_acknowledged_write(call));
        let mut servers = Self { writable: writes().map(|call| names.server(call)).collect(), ..Self::default() };
        if servers.writable.len() > 1 {
            servers.join_replicas(reader, calls, names);
        }
        servers.primaries = servers.writable.iter().map(|server| servers.group(server)).collect();
        for call in writes().filter(|_| servers.primaries.len() > 1) {
            let group = servers.group(names.server(call));
            for key in call.steps.iter().filter_map(|step| step.effect.written_key()) {
                servers.writers.entry(key.into()).or_insert(Some(group)).take_if(|earlier| *earlier != group);
            }
        }
        servers
    }

    fn join_replicas(&mut self, reader: &Reader<'_>, calls: &[ClientCall], names: &'a Names) {
        let calls = || calls.iter().filter(|call| !call.server.is_empty() && call.status != Status::Fail);
        let steps = || calls().flat_map(|call| call.steps.iter().map(move |step| (call, step)));
        // By key and value: the server that was asked to write it, and when first; `None` if several were.
        let mut written: BTreeMap<(&str, Value), Option<(&str, u64)>> = BTreeMap::new();
        for (call, step) in steps() {
            if let Effect::Put { key, value, .. } = &step.effect {
                let start = reader.store.span(call.span).start();
                let server = names.server(call);
                let only = written.entry((key, reader.loosely(&Value::str(value)))).or_insert(Some((server, start)));
                *only = only.filter(|(earlier, _)| *earlier == server).map(|(_, first)| (server, first.min(start)));
            }
        }
        for (call, step) in steps().filter(|(call, _)| call.status == Status::Ok) {
            let (Effect::Get { key, .. }, Some(value)) = (&step.effect, &step.response) else { continue };
            let Some(only) = written.get(&(&**key, reader.loosely(value))) else { continue };
            let only = only.filter(|_| !value.is_nil());
            if let Some((writer, _)) = only.filter(|(_, start)| *start <= reader.store.span(call.span).end()) {
                let (one, other) = (self.group(writer), self.group(names.server(call)));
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
            Some(writer) => *writer,
            None => Some(group),
        }
    }

    /// Whether a server is taken for a replica only because it acknowledged no write.
    pub(super) fn is_assumed_replica(&self, server: &str) -> bool {
        !server.is_empty() && !self.writable.is_empty() && !self.writable.contains(server)
    }
}
