//! What one analysis shows of an incident.

use causet_analyses::root_cause;
use causet_pipeline::Data;
use causet_report::outcome::{
    Analysis, Evidence, HarmEffect, Incident, IncidentHarm, LiveSuspect, Report, RootCause, Severity,
};
use causet_traces::private::Privacy;

#[derive(Clone, Debug)]
pub(super) struct Sighting {
    /// `None` if it began before the window.
    pub start_ns: Option<u64>,
    /// `None` if it is going on.
    pub end_ns: Option<u64>,
    pub severity: Severity,
    /// As recorded. Stand-ins are numbered anew in each analysis, so only this can be compared.
    pub suspect: LiveSuspect,
    /// This and the harm are without private values, because they outlive the spans that tell which those are.
    pub shown: LiveSuspect,
    pub harm: Option<IncidentHarm>,
    /// Whether it is the fault of a server in a cluster. Unlike other instances, that keeps its name.
    pub is_server: bool,
    /// Whether only the reference shows it. That is small and may be old, which is enough to follow an incident, but not to open one.
    pub needs_reference: bool,
    /// The services that suffer from it, or in whose spans it shows.
    pub waiting: Vec<String>,
    /// The number that has changed.
    pub level: Option<Evidence>,
    /// As the analysis has it.
    pub cause: Option<RootCause>,
}

pub(super) fn is_failure(suspect: &LiveSuspect) -> bool {
    matches!(&*suspect.fault, "error" | "unavailable")
}

/// Nobody intends that, however long it lasts.
pub(super) fn fails_requests(suspect: &LiveSuspect, harm: Option<&IncidentHarm>) -> bool {
    suspect.fault == "error"
        || harm.is_some_and(|harm| matches!(harm.effect, HarmEffect::Failed | HarmEffect::SlowOrFailed))
}

/// The latest period of each cause and each outage that is worth an alarm, in the order of the analysis.
pub(super) fn sightings(analysis: &Analysis, data: &Data, privacy: &Privacy) -> Vec<Sighting> {
    if analysis.incidents.is_empty() {
        return Vec::new();
    }
    let concealed = concealed(analysis, data, privacy);

    let mut found: Vec<Sighting> = Vec::new();
    for (incident, shown) in analysis.incidents.iter().zip(&concealed.incidents) {
        let Some(sighting) = Sighting::of((analysis, incident), (&concealed, shown)) else { continue };

        // A search that is repeated every second finds each hiccup of a machine and each stray error, so it must also matter to requests.
        let is_minor = sighting.severity == Severity::Low && !sighting.is_server;
        let is_earlier_period = found.iter().any(|known| known.suspect == sighting.suspect);
        if !is_minor && !is_earlier_period {
            found.push(sighting);
        }
    }
    found
}

/// The causes and the incidents of an analysis, without private values.
fn concealed(analysis: &Analysis, data: &Data, privacy: &Privacy) -> Analysis {
    let mut report = Report::new("collect");
    report.analysis.root_causes.clone_from(&analysis.root_causes);
    report.analysis.incidents.clone_from(&analysis.incidents);

    let privacy = privacy.for_another_report();
    privacy.learn(&data.spans);
    privacy.conceal(&mut report);
    report.analysis
}

/// The cause of an incident, or else the service that is out.
fn suspect(analysis: &Analysis, incident: &Incident) -> Option<LiveSuspect> {
    let Some(cause) = analysis.cause_of(incident) else {
        let (service, fault) = (incident.harm.as_ref()?.service.clone(), "unavailable".to_owned());
        return Some(LiveSuspect { service, operation: None, instance: None, fault, reason: None });
    };
    Some(LiveSuspect {
        service: cause.service.clone(),
        operation: cause.operation.clone(),
        instance: cause.instance.clone(),
        fault: cause.fault.clone().unwrap_or_default(),
        reason: Some(cause.reason.clone()),
    })
}

impl Sighting {
    /// Takes an incident of an analysis, and the same without private values.
    fn of((analysis, incident): (&Analysis, &Incident), (concealed, shown): (&Analysis, &Incident)) -> Option<Self> {
        let cause = analysis.cause_of(incident);
        let finding = match cause {
            Some(cause) => root_cause::finding_of(analysis, cause),
            None => analysis.outages().find(|outage| incident.symptoms.findings.contains(&outage.fingerprint)),
        };

        let witness = cause.and_then(|cause| cause.exemplars.first()).map(|span| &span.service);

        // A count of spans follows the traffic.
        let level = cause.and_then(|cause| cause.evidence.first()).filter(|number| number.unit != "spans");
        Some(Self {
            start_ns: incident.start_ns,
            end_ns: incident.end_ns,
            severity: finding.map_or(Severity::Medium, |finding| finding.severity),
            suspect: suspect(analysis, incident)?,
            shown: suspect(concealed, shown)?,
            harm: shown.harm.clone(),
            is_server: cause.is_some_and(|cause| analysis.fault_of(cause).is_some()),
            needs_reference: false,
            waiting: incident.symptoms.services.iter().chain(witness).cloned().collect(),
            level: level.cloned(),
            cause: cause.cloned(),
        })
    }

    pub(super) fn is_over(&self) -> bool {
        self.end_ns.is_some()
    }
}
