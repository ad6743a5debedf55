//! Which servers may hold the same data, as far as a stream has shown: those that a chain of common keys connects.

use crate::order::NameGroups;
use std::collections::BTreeSet;

#[derive(Default)]
pub(super) struct Servers {
    /// The servers that acknowledged a write.
    writable: BTreeSet<String>,
    groups: NameGroups,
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
        if self.groups.of(one) != self.groups.of(other) {
            self.has_changed_roles |= self.are_independent(one, other);
            self.groups.join(one, other);
        }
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
        let (one, other) = (self.groups.of(one), self.groups.of(other));
        one != other && self.has_primary(one) && self.has_primary(other)
    }

    fn has_primary(&self, group: &str) -> bool {
        self.writable.iter().any(|server| self.groups.of(server) == group)
    }
}
