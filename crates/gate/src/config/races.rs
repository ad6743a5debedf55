//! `[races]`: the gate also searches its traces for races between requests.

use causet_report::units::Duration;
use causet_traces::statements::SqlIsolation;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields, default, rename_all = "kebab-case")]
pub struct RacesSection {
    pub predict: bool,
    /// Relative to the configuration.
    pub schema: Option<String>,
    pub clock_uncertainty: Option<Duration>,
    isolation: Option<DefaultIsolation>,
}

/// `SERIALIZABLE` would excuse races, so only a span can state it.
#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
enum DefaultIsolation {
    ReadCommitted,
    RepeatableRead,
}

impl RacesSection {
    /// The level of the transactions that record none.
    pub fn isolation(&self) -> Option<SqlIsolation> {
        self.isolation.map(|level| match level {
            DefaultIsolation::ReadCommitted => SqlIsolation::ReadCommitted,
            DefaultIsolation::RepeatableRead => SqlIsolation::RepeatableRead,
        })
    }
}
