//! Disjoint sets of names (union-find), for the few servers or hosts of a recording.

use std::collections::BTreeMap;

/// Each name is a group of its own until it is joined to another.
#[derive(Default)]
pub struct NameGroups {
    /// By name: another one of its group, or itself if it stands for the group.
    parents: BTreeMap<String, String>,
}

impl NameGroups {
    /// The name that stands for the group of a member.
    pub fn of<'a>(&'a self, mut member: &'a str) -> &'a str {
        while let Some(parent) = self.parents.get(member).filter(|parent| *parent != member) {
            member = parent;
        }
        member
    }

    /// Whether a name has been joined to any, or to itself.
    pub fn contains(&self, name: &str) -> bool {
        self.parents.contains_key(name)
    }

    /// Adds the group of `other` to that of `kept`, whose name stays.
    pub fn join(&mut self, kept: &str, other: &str) {
        let name = self.of(kept).to_owned();
        self.parents.insert(self.of(other).to_owned(), name.clone());
        self.parents.insert(name.clone(), name);
    }
}
