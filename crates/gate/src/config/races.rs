//! `[races]`: the gate also searches its traces for races between requests.

use crate::units::Duration;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields, default, rename_all = "kebab-case")]
#[doc(hidden)]
pub struct RacesSection {
    pub predict: bool,
    /// Relative to the configuration.
    pub schema: Option<String>,
    pub clock_uncertainty: Option<Duration>,
}

impl RacesSection {
    /// The section as it is written in the file.
    #[doc(hidden)]
    pub fn to_toml(&self) -> String {
        format!("[races]\n{}", toml::to_string(self).expect("it has only plain values"))
    }
}
