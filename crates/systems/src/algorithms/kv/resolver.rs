//! Conflicts that the application resolves: Dynamo's semantic reconciliation (DeCandia et al. 2007, §4.4).
//!
//! Two clients read `a`, and write `ab` and `ac`. Each version has a vector clock that includes `a` but not the other version,
//! so replicas keep both. The next reader passes both to the resolver, and its next write replaces both. Servers never call the
//! resolver, so they converge whatever it returns.

use super::version::{Content, Vector, Version, Versions};
use super::{Client, SYSTEM, about::RESOLVING_ABOUT};
use crate::algorithms::common::Datum;
use crate::node::{AnyNode, AnyWatch, Setup, System, SystemInfo};
use std::collections::BTreeMap;
use std::sync::Arc;

type Resolver = Arc<dyn Fn(&str, &[Datum]) -> Datum + Send + Sync>;

/// The system `kv` with a resolver of your own in place of "the last write wins".
///
/// It applies to all keys except `cp…` and `cart…`. They have the levels `session`, which is the default, and `eventual`; an
/// operation with a stronger level fails. A write replaces what its client has read or written of the key. If that is nothing
/// yet, the client reads the key first.
pub struct ResolvingKv(Resolver);

impl ResolvingKv {
    /// `resolve` gets a key and two or more concurrent values, and returns what a read returns. The values are ordered by
    /// their timestamps, and a deletion is [`Datum::Nil`]. The result must depend on nothing else.
    pub fn new(resolve: impl Fn(&str, &[Datum]) -> Datum + Send + Sync + 'static) -> Self {
        Self(Arc::new(resolve))
    }

    #[cfg(feature = "serve")]
    pub(crate) fn is_described_by(about: &SystemInfo) -> bool {
        std::ptr::eq(about, &RESOLVING_ABOUT)
    }
}

impl System for ResolvingKv {
    fn about(&self) -> &'static SystemInfo {
        &RESOLVING_ABOUT
    }

    fn server(&self, setup: &Setup) -> Box<dyn AnyNode> {
        SYSTEM.server(setup)
    }

    fn client(&self, setup: &Setup) -> Box<dyn AnyNode> {
        Box::new(Client::resolving(setup, Contexts { resolver: self.0.clone(), by_key: BTreeMap::new() }))
    }

    fn watch(&self, setup: &Setup) -> Box<dyn AnyWatch> {
        SYSTEM.watch(setup)
    }

    fn acknowledgments(&self) -> &'static [&'static str] {
        SYSTEM.acknowledgments()
    }
}

/// The versions that a client has read or written, which its next write of each key replaces.
pub(super) struct Contexts {
    resolver: Resolver,
    by_key: BTreeMap<String, Versions>,
}

impl Contexts {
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
        if siblings.len() > 1 { (self.resolver)(key, &siblings) } else { siblings.pop().unwrap_or_default() }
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
