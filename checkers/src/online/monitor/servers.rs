//! Which servers may hold the same data, as far as a stream has shown: those that a chain of common keys connects.

use std::collections::{BTreeMap, BTreeSet};

#[derive(Default)]
pub(super) struct Servers {
    /// The servers that acknowledged a write.
    writable: BTreeSet<String>,
    /// Another server of the same group, with a smaller name.
    joined: BTreeMap<String, String>,
    has_changed_roles: bool,
}

impl Servers {
    pub(super) fn add_writable(&mut self, server: &str) {
        if !server.is_empty() && !self.is_writable(server) {
            self.has_changed_roles |= self.writable.len() == 1;
            self.writable.insert(server.to_owned());
        }
    }

    /// Notes that two servers have a key in common.
    pub(super) fn join(&mut self, one: &str, other: &str) {
        let (one, other) = (self.group(one), self.group(other));
        if one == other {
            return;
        }

        let joins_primaries = self.has_primary(one) && self.has_primary(other);
        self.joined.insert(one.max(other).to_owned(), one.min(other).to_owned());
        self.has_changed_roles |= joins_primaries;
    }

    /// Whether, since the last call, the only primary has turned out to be one of several, or independent servers to be related.
    pub(super) fn take_changed_roles(&mut self) -> bool {
        std::mem::take(&mut self.has_changed_roles)
    }

    pub(super) fn is_writable(&self, server: &str) -> bool {
        self.writable.contains(server)
    }

    pub(super) fn has_several_primaries(&self) -> bool {
        self.writable.len() > 1
    }

    /// Whether two servers belong to different primaries.
    pub(super) fn are_independent(&self, one: &str, other: &str) -> bool {
        let (one, other) = (self.group(one), self.group(other));
        one != other && self.has_primary(one) && self.has_primary(other)
    }

    fn has_primary(&self, group: &str) -> bool {
        self.writable.iter().any(|server| self.group(server) == group)
    }

    fn group<'a>(&'a self, mut server: &'a str) -> &'a str {
        while let Some(other) = self.joined.get(server) {
            server = other;
        }
        server
    }
}
