//! What one analysis shows of an incident.

use causet_analyses::root_cause;
use causet_pipeline::Data;
use causet_report::outcome::{
    Analysis, Evidence, Finding, HarmEffect, Incident, IncidentHarm, LiveSuspect, Report, RootCause, Severity,
};
use causet_traces::private::Privacy;

#[derive(Clone, Debug)]
pub(super) struct Sighting {
    /// `None` if it began before the window.
    pub start_ns: Option<u64>,
    /// `None` if it is going on.
    pub end_ns: Option<u64>,
    pub severity: Severity,
    /// This and the harm are without private values, because they outlive the spans that tell which those are.
    pub suspect: LiveSuspect,
    pub harm: Option<IncidentHarm>,
    /// Whether it is the fault of a server in a cluster. Unlike other instances, that keeps its name.
    pub is_server: bool,
    /// The services that suffer from it.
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
        let sighting = match analysis.cause_of(incident).zip(concealed.cause_of(shown)) {
            Some((cause, shown_cause)) => Some(of_cause(analysis, cause, shown_cause, shown)),
            None => of_outage(analysis, incident, shown),
        };
        let Some(sighting) = sighting else { continue };

        // A search that is repeated every second finds each hiccup of a machine, so a slowdown must also matter to requests.
        let is_minor = sighting.severity == Severity::Low && !is_failure(&sighting.suspect) && !sighting.is_server;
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

fn of_cause(analysis: &Analysis, cause: &RootCause, shown_cause: &RootCause, shown: &Incident) -> Sighting {
    let suspect = LiveSuspect {
        service: shown_cause.service.clone(),
        operation: shown_cause.operation.clone(),
        instance: shown_cause.instance.clone(),
        fault: shown_cause.fault.clone().unwrap_or_default(),
        reason: Some(shown_cause.reason.clone()),
    };
    let severity = root_cause::finding_of(analysis, cause).map_or(Severity::Medium, |finding| finding.severity);

    // A count of spans follows the traffic.
    let level = cause.evidence.first().filter(|number| number.unit != "spans").cloned();
    Sighting {
        is_server: analysis.fault_of(cause).is_some(),
        level,
        cause: Some(cause.clone()),
        ..Sighting::new(shown, suspect, severity)
    }
}

fn of_outage(analysis: &Analysis, incident: &Incident, shown: &Incident) -> Option<Sighting> {
    let is_its_own = |finding: &&Finding| incident.symptoms.findings.contains(&finding.fingerprint);
    let severity = analysis.outages().find(is_its_own)?.severity;

    let service = shown.harm.as_ref()?.service.clone();
    let suspect =
        LiveSuspect { service, operation: None, instance: None, fault: "unavailable".to_owned(), reason: None };
    Some(Sighting::new(shown, suspect, severity))
}

impl Sighting {
    fn new(incident: &Incident, suspect: LiveSuspect, severity: Severity) -> Self {
        Self {
            start_ns: incident.start_ns,
            end_ns: incident.end_ns,
            severity,
            suspect,
            harm: incident.harm.clone(),
            is_server: false,
            waiting: incident.symptoms.services.clone(),
            level: None,
            cause: None,
        }
    }

    pub(super) fn is_over(&self) -> bool {
        self.end_ns.is_some()
    }
}
