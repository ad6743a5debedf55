//! Which responses show whether a key exists. Unlike a value, that also depends on collections, and does not tell servers apart.

use super::commands::ClientCall;
use super::redis::Effect;
use std::collections::BTreeSet;
use std::sync::Arc;

#[derive(Default)]
pub(super) struct Presence {
    has_unnamed_collections: bool,
    /// The servers on which values are read or written. Nothing suggests that another one shares their data.
    servers: BTreeSet<Arc<str>>,
}

impl Presence {
    /// Removes the responses that show nothing.
    pub(super) fn review(&mut self, calls: &mut [ClientCall]) {
        for call in &*calls {
            for step in &*call.steps {
                self.has_unnamed_collections |= step.effect == Effect::UnnamedCollection;
                if matches!(step.effect, Effect::Get { .. }) || step.effect.written_key().is_some() {
                    self.servers.insert(Arc::clone(&call.server));
                }
            }
        }

        for call in calls {
            for step in &mut *call.steps {
                match step.effect {
                    Effect::Exists { .. } if self.has_unnamed_collections || !self.servers.contains(&call.server) => {
                        step.effect = Effect::Ignored;
                    }
                    Effect::Delete { .. } | Effect::Expire { .. } if self.has_unnamed_collections => {
                        step.response = None;
                    }
                    _ => {}
                }
            }
        }
    }
}
