//! Conflicts that the application resolves: Dynamo's semantic reconciliation (DeCandia et al. 2007, §4.4).
//!
//! Two clients read `a`, and write `ab` and `ac`. Each version has a vector clock that includes `a` but not the other version,
//! so replicas keep both. The next reader passes both to the resolver, and its next write replaces both. Servers never call the
//! resolver, so they converge whatever it returns.

use super::contexts::{Contexts, Resolver};
use super::{Client, SYSTEM, about::RESOLVING_ABOUT};
use crate::algorithms::common::Datum;
use crate::node::{AnyNode, AnyWatch, Setup, System, SystemInfo};
use std::sync::Arc;

/// The system `kv` with a resolver of your own in place of "the last write wins".
///
/// It applies to all registers except `cp…`. They have the levels `session`, which is the default, and `eventual`; an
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
        Box::new(Client::resolving(setup, Contexts::new(self.0.clone())))
    }

    fn watch(&self, setup: &Setup) -> Box<dyn AnyWatch> {
        SYSTEM.watch(setup)
    }

    fn acknowledgments(&self) -> &'static [&'static str] {
        SYSTEM.acknowledgments()
    }
}
