//! `[private]`: what reports hide besides the values that are private by default.

use super::lists;
use globset::{Glob, GlobSet};
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize};

#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields, default)]
pub struct PrivateSection {
    pub attributes: AttributeGlobs,
}

/// Globs for the names of attributes.
#[derive(Clone, Debug, Default, Serialize)]
#[serde(transparent)]
pub struct AttributeGlobs {
    texts: Vec<String>,
    #[serde(skip)]
    pub set: GlobSet,
}

impl<'de> Deserialize<'de> for AttributeGlobs {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let texts: Vec<String> = lists::list(from)?;
        let mut set = GlobSet::builder();
        for text in &texts {
            set.add(Glob::new(text).map_err(D::Error::custom)?);
        }
        Ok(Self { texts, set: set.build().map_err(D::Error::custom)? })
    }
}

impl PrivateSection {
    pub(super) fn is_empty(&self) -> bool {
        self.attributes.texts.is_empty()
    }
}
