//! What a client with a resolver of the user's remembers of each key.

use super::namespace::register_name;
use super::version::{Content, Vector, Version, Versions};
use crate::algorithms::common::Datum;
use std::collections::BTreeMap;
use std::sync::Arc;

pub(super) type Resolver = Arc<dyn Fn(&str, &[Datum]) -> Datum + Send + Sync>;

/// The versions that a client has read or written, which its next write of each key replaces.
pub(super) struct Contexts {
    resolver: Resolver,
    by_key: BTreeMap<String, Versions>,
}

impl Contexts {
    pub(super) fn new(resolver: Resolver) -> Self {
        Self { resolver, by_key: BTreeMap::new() }
    }

    pub(super) fn has(&self, key: &str) -> bool {
        self.by_key.contains_key(key)
    }

    fn learn(&mut self, key: &str, found: &Versions) -> &Versions {
        let context = self.by_key.entry(key.to_owned()).or_default();
        context.merge(found);
        context
    }

    /// The result of a read. It includes the client's own last write even if the replicas lack it, because a vector clock
    /// can't say that the next write leaves that one out.
    pub(super) fn resolve(&mut self, key: &str, found: &Versions) -> Datum {
        let values = self.learn(key, found).0.iter().filter_map(|version| match &version.content {
            Content::Register(value) => Some(value.clone()),
            Content::Cart(_) => None,
        });
        let mut siblings: Vec<Datum> = values.collect();
        if siblings.len() > 1 {
            (self.resolver)(register_name(key), &siblings)
        } else {
            siblings.pop().unwrap_or_default()
        }
    }

    /// Gives a new version the vector clock that replaces the context and the versions found.
    pub(super) fn supersede(&mut self, key: &str, found: &Versions, version: &mut Version) {
        let context = self.learn(key, found);
        let mut vector: Vector = context.seen().vector;
        // A version from before the resolver has only its stamp.
        for stamp in context.0.iter().map(|known| known.stamp).chain([version.stamp]) {
            let last = vector.entry(stamp.client).or_default();
            *last = stamp.request.max(*last);
        }

        version.vector = vector;
        version.after.clear();
        self.by_key.insert(key.to_owned(), Versions(vec![version.clone()]));
    }
}
