//! Incidents: what was wrong, when, for whom, and why.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A period in which requests or jobs were harmed.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Incident {
    /// When it began, in nanoseconds since the Unix epoch; null if the traces show no beginning.
    pub start_ns: Option<u64>,
    /// When it ended; null if it is still going on.
    pub end_ns: Option<u64>,
    /// What suffered most; null if that was not counted.
    pub harm: Option<IncidentHarm>,
    /// Null if the spans don't show it.
    pub cause: Option<Culprit>,
    /// What follows from the cause.
    pub symptoms: Symptoms,
}

/// The operation that an incident harmed most often.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct IncidentHarm {
    /// The service that got the requests or calls, or ran the jobs.
    pub service: String,
    /// Their operation; null for all of the service.
    pub operation: Option<String>,
    /// What was counted.
    pub unit: HarmUnit,
    /// What happened to them.
    pub effect: HarmEffect,
    /// How many were harmed.
    pub harmed: u64,
    /// How many began during the incident; null if that is not known.
    pub of: Option<u64>,
}

/// What a harm counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum HarmUnit {
    /// The root spans of traces.
    Request,
    /// The spans that handle messages.
    Job,
    /// The calls of clients.
    Call,
}

words!(HarmUnit: Request = "request", Job = "job", Call = "call");

/// What an incident did to requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum HarmEffect {
    /// They took longer.
    Slow,
    /// They failed.
    Failed,
    /// They succeeded, but a part of their work failed or is missing.
    Degraded,
    /// Some took longer, and others failed.
    SlowOrFailed,
}

/// The cause of an incident.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Culprit {
    /// The rank of its entry in `root_causes`, which has the evidence.
    pub rank: u64,
    /// The suspected service.
    pub service: String,
    /// The operation that changed most, if one stands out.
    pub operation: Option<String>,
    /// The affected instances, if the others are not affected.
    pub instance: Option<String>,
}

/// What follows from the cause of an incident.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Symptoms {
    /// The services that are slow, or fail, because they call it; the outermost first.
    pub services: Vec<String>,
    /// The fingerprints of the findings that it explains.
    pub findings: Vec<String>,
}

/// What the search knows of a cause beyond its sentence. The list of incidents consumes it, so no printed report has it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Footprint {
    /// Its periods with their harm, in order.
    pub episodes: Vec<Incident>,
    /// The service that it calls, if the change is in these calls.
    pub callee: Option<String>,
    /// The lower halves of the ids of traces that ran outside of its periods.
    pub spared_traces: Vec<u64>,
}

impl Footprint {
    pub(super) fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

impl Incident {
    /// Whether it has ended.
    pub fn is_over(&self) -> bool {
        self.end_ns.is_some()
    }
}

/// A time in which no call to a service succeeded.
pub struct OutagePeriod {
    /// Without a cause. Its only symptom is the finding of the outage.
    pub incident: Incident,
    /// The names under which a cause may blame that service.
    pub names: Vec<String>,
}
