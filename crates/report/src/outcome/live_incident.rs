//! Incidents as a collector follows them, from one analysis to the next.

use super::{IncidentHarm, Severity};
use serde::{Deserialize, Serialize};

/// An incident with an identity. Its texts have no private values.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct LiveIncident {
    /// The same for its whole life, also after a restart of the collector.
    pub id: String,
    pub status: IncidentStatus,
    /// In nanoseconds since the Unix epoch.
    pub start_ns: u64,
    /// If the traces show no beginning, `start_ns` is that of the first ones that showed the incident.
    pub is_start_known: bool,
    /// When it ended, or was accepted as lasting.
    pub end_ns: Option<u64>,
    /// The highest that it has had.
    pub severity: Severity,
    #[serde(flatten)]
    pub suspect: LiveSuspect,
    /// That of the analyzed window in which it did most harm.
    pub harm: Option<IncidentHarm>,
}

/// Whom a live incident blames, and for what.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct LiveSuspect {
    pub service: String,
    pub operation: Option<String>,
    pub instance: Option<String>,
    /// As in a root cause.
    pub fault: String,
    /// The sentence of the root cause; `None` if the service is out, and the spans don't show why.
    pub reason: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum IncidentStatus {
    Open,
    /// It was open when the collector stopped, and the traces since then are too few to tell.
    Interrupted,
    Resolved,
    /// Its level counts as normal now.
    Lasting,
}

/// Why a collector prints an incident.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum IncidentEvent {
    Opened,
    /// Its cause is another one.
    Changed,
    Resolved,
    Lasting,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct IncidentNews {
    pub event: IncidentEvent,
    #[serde(flatten)]
    pub incident: LiveIncident,
}
