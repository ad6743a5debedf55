//! What the undo log does not cover is watched instead: if it changes, no replay begins where the recording did.

use super::Scratch;
use crate::error::{ProvokeError, Result};
use std::collections::{BTreeMap, BTreeSet};

/// Digests, by the names that a report gives their objects.
pub(crate) type Digests = BTreeMap<String, String>;

/// The first state of all that the log does not cover.
pub(crate) struct Unlogged(Digests);

impl Unlogged {
    pub(crate) fn read(database: &mut dyn Scratch) -> Result<Self> {
        database.unlogged().map(Self)
    }

    /// Fails if something has changed. Objects may come and go until the last restore, which puts the schema back.
    pub(crate) fn check(&self, database: &mut dyn Scratch) -> Result<()> {
        let present = database.unlogged()?;
        let has_changed = |name: &&String| present.get(*name).is_some_and(|digest| *digest != self.0[*name]);
        let changed: Vec<String> = self.0.keys().filter(has_changed).cloned().collect();
        if changed.is_empty() { Ok(()) } else { Err(ProvokeError::UnloggedChange(changed)) }
    }

    /// Fails if anything differs after the last restore.
    pub(crate) fn verify(&self, database: &mut dyn Scratch) -> Result<()> {
        let present = database.unlogged()?;
        let names: BTreeSet<&String> = self.0.keys().chain(present.keys()).collect();
        let changed: Vec<String> =
            names.into_iter().filter(|name| self.0.get(*name) != present.get(*name)).cloned().collect();
        if changed.is_empty() { Ok(()) } else { Err(ProvokeError::LastingChange(changed)) }
    }
}
