//! What an excerpt knows about the input that it is a part of.

use super::Sym;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A service, its namespace, the name of one of its spans, and the server in its URL, if any, or the route that it declares.
pub type Name = [String; 4];

/// What an analysis of some traces needs to know about all.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Synopsis {
    /// The start of the latest span.
    pub latest: u64,
    pub names: BTreeSet<Name>,
    /// Of the attributes of spans and resources.
    pub keys: BTreeSet<String>,
}

/// The synopsis of an excerpt, with its names as symbols of the store.
#[derive(Clone, Debug)]
pub(crate) struct Whole {
    pub synopsis: Arc<Synopsis>,
    pub services: Vec<Sym>,
    pub operations: Vec<Sym>,
    pub keys: Vec<Sym>,
}

impl Synopsis {
    pub fn merge(&mut self, other: Self) {
        self.latest = self.latest.max(other.latest);
        self.names.extend(other.names);
        self.keys.extend(other.keys);
    }
}
