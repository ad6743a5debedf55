//! `outage`: calls to a service were made, and for much longer than usual none succeeded.
//!
//! It needs only the spans of clients, which are all that most stores give their users. `calls` counts them by address, `service`
//! finds the periods in which no address of a service answered, and `culprit` the server that was at fault.

mod calls;
mod culprit;
mod service;

pub use calls::Availability;

use super::group::evidence;
use causet_report::outcome::{
    Analysis, Confidence, Finding, Footprint, HarmEffect, HarmUnit, Incident, IncidentHarm, OutagePeriod, RootCause,
    Severity, SpanRef, Symptoms, fingerprint,
};
use causet_report::registry::Entry;
use causet_report::units::{counted, show_duration};
use culprit::Culprit;
use service::{Downtime, Service, length};
use std::ops::Range;

/// The rule of these findings.
pub const OUTAGE: Entry = Entry::documented(Finding::OUTAGE, include_str!("../docs/outage.md"));

const MIN_OUTAGE_NS: u64 = 500_000_000;
/// A change that begins within so many nanoseconds of an outage may follow from it.
const NEAR_NS: u64 = 5_000_000_000;

/// The longest outage of a service.
pub struct Outage {
    pub finding: Finding,
    /// Those of all its outages.
    periods: Vec<Range<u64>>,
    /// One for each of these periods, without a cause.
    incidents: Vec<Incident>,
    label: String,
    /// The service, or the address of the server that was at fault.
    suspect: String,
    confidence: Confidence,
    /// The addresses of a service without spans, if the calls to several of them went wrong.
    replicas: Vec<String>,
}

impl Availability {
    /// One for each service that had any.
    pub fn outages(&self) -> Vec<Outage> {
        self.services().iter().filter_map(Outage::of).collect()
    }

    /// Those of the services that were out twice as long as in normal operation, where a test may inject faults too, and those
    /// that explain a cause.
    pub fn outages_since(&self, normal: &Self, causes: &[RootCause]) -> Vec<Outage> {
        let (mut outages, usual) = (self.outages(), normal.outages());
        outages.retain(|new| {
            let mut same = usual.iter().filter(|usual| usual.finding.fingerprint == new.finding.fingerprint);
            same.all(|usual| new.total_ns() / 2 >= usual.total_ns())
                || causes.iter().any(|cause| cause.confidence > Confidence::Low && new.explains(cause))
        });
        outages
    }
}

impl Outage {
    fn of(service: &Service<'_>) -> Option<Self> {
        let downtimes = service.downtimes();
        let longest = downtimes.iter().max_by_key(|downtime| length(&downtime.period))?;
        // If only one address was called meanwhile, the others may be unrelated databases of the same kind.
        let culprit = (service.endpoints.len() > 1).then(|| Culprit::of(service, longest));
        let culprit = culprit.filter(|of| longest.addresses.len() > 1 || matches!(of, Culprit::KeptFailing { .. }));

        let (suspect, confidence) = match culprit {
            Some(Culprit::KeptFailing { address, has_recovered: false, .. }) => (address, Confidence::High),
            Some(Culprit::KeptFailing { address, .. } | Culprit::Silent { address }) => (address, Confidence::Medium),
            // The clients may have been paused just as well.
            Some(Culprit::Unknown) if longest.failed == 0 => (service.label(), Confidence::Low),
            Some(Culprit::Unknown) | None => (service.label(), Confidence::Medium),
        };
        let addresses = service.endpoints.iter().map(|endpoint| endpoint.address.to_owned());
        let replicas = addresses.filter(|_| culprit.is_some() && service.is_opaque()).collect();

        let example = &longest.first.example;
        let finding = Finding {
            rule: OUTAGE.id.to_owned(),
            severity: if longest.failed > 0 { Severity::High } else { Severity::Medium },
            title: title(service, longest, downtimes.len() as u64 - 1, culprit.as_ref()),
            span: SpanRef { service: service.name.to_owned(), operation: String::new(), ..example.clone() },
            count: longest.failed + longest.waited,
            since_ns: Some(longest.period.start),
            exemplars: vec![example.clone()],
            evidence: vec![evidence(RootCause::LASTED, length(&longest.period) as f64 / 1e9, "s")],
            fingerprint: fingerprint(&[OUTAGE.id, service.name]),
            ..Finding::default()
        };
        let periods = downtimes.iter().map(|downtime| downtime.period.clone()).collect();
        let incidents = downtimes.iter().map(|downtime| incident(service, downtime)).collect();
        let label = service.label().to_owned();
        Some(Self { finding, periods, incidents, label, suspect: suspect.to_owned(), confidence, replicas })
    }

    /// Whether an analysis has its finding.
    pub fn is_reported_in(&self, analysis: &Analysis) -> bool {
        analysis.findings.iter().any(|finding| finding.fingerprint == self.finding.fingerprint)
    }

    /// Each time in which the service was out.
    pub fn periods(&self) -> impl Iterator<Item = OutagePeriod> {
        self.incidents.iter().map(|incident| {
            let symptoms = Symptoms { findings: vec![self.finding.fingerprint.clone()], ..Symptoms::default() };
            let names = [&self.finding.span.service, &self.label, &self.suspect].map(String::clone).to_vec();
            OutagePeriod { incident: Incident { symptoms, ..incident.clone() }, names }
        })
    }

    fn total_ns(&self) -> u64 {
        self.periods.iter().map(length).sum()
    }

    /// Whether a cause blames one of the servers, or the calls to it, for what happened to all of them.
    fn explains(&self, cause: &RootCause) -> bool {
        // Reports omit the port if the host says enough.
        let is_replica = |name: &str| {
            let mut ports = self.replicas.iter().filter_map(|address| address.strip_prefix(name));
            name == self.finding.span.service || ports.any(|port| port.is_empty() || port.starts_with(':'))
        };
        let is_near = |onset: u64| {
            self.periods
                .iter()
                .any(|of| of.start <= onset.saturating_add(NEAR_NS) && onset <= of.end.saturating_add(NEAR_NS))
        };
        !self.replicas.is_empty()
            && (is_replica(&cause.service) || cause.footprint.callee.as_deref().is_some_and(is_replica))
            && cause.onset_ns.is_none_or(is_near)
    }

    /// Puts the outage in place of the causes that it explains, in an analysis that has its finding.
    ///
    /// Comparing requests tells more about a service with spans or with one address, so there it only fills in for a missing cause.
    pub fn rank_in(&self, analysis: &mut Analysis) {
        if !self.is_reported_in(analysis) {
            return;
        }
        let is_own = |finding: &Finding| finding.fingerprint == self.finding.fingerprint;
        let top_score = analysis.root_causes.iter().map(|cause| cause.score).fold(1.0, f64::max);

        // A symptom that has failed a job still does, in the name of the outage.
        let mut severity = Severity::Low;
        let symptoms = Vec::from_iter(analysis.root_causes.extract_if(.., |cause| self.explains(cause)));
        for symptom in &symptoms {
            severity =
                analysis.finding_of(symptom).map_or(severity, |at| analysis.findings.remove(at).severity.max(severity));
        }
        if let Some(at) = analysis.findings.iter().position(is_own) {
            let mut finding = analysis.findings.remove(at);
            finding.severity = finding.severity.max(severity);
            super::insert_ranked(&mut analysis.findings, finding);
        }

        let has_cause = analysis.root_causes.iter().any(|cause| cause.confidence > Confidence::Low);
        let is_first = self.confidence > Confidence::Low && !(has_cause && self.replicas.is_empty());
        if is_first {
            analysis
                .root_causes
                .iter_mut()
                .for_each(|cause| cause.confidence = cause.confidence.min(Confidence::Medium));
            analysis.root_causes.insert(0, self.cause(2.0 * top_score));
        }
        if is_first || symptoms.iter().any(|symptom| symptom.rank == 1) {
            analysis.affected = None;
        }
        (1..).zip(&mut analysis.root_causes).for_each(|(rank, cause)| cause.rank = rank);
        analysis.steady = false;
    }

    fn cause(&self, score: f64) -> RootCause {
        let longest = self.incidents.iter().find(|incident| incident.start_ns == self.finding.since_ns);
        let end_ns = longest.and_then(|incident| incident.end_ns);
        RootCause {
            service: self.suspect.clone(),
            score,
            confidence: self.confidence,
            fault: Some("unavailable".to_owned()),
            reason: self.finding.title.clone(),
            onset_ns: self.finding.since_ns,
            exemplars: self.finding.exemplars.clone(),
            end_ns,
            footprint: Footprint { episodes: self.incidents.clone(), ..Footprint::default() },
            // Only a cause that is over says how long it lasted.
            evidence: end_ns.map_or_default(|_| self.finding.evidence.clone()),
            ..RootCause::default()
        }
    }
}

fn incident(service: &Service<'_>, downtime: &Downtime<'_>) -> Incident {
    let calls = downtime.failed + downtime.waited;
    let effect = match (downtime.failed, downtime.waited) {
        (0, _) => HarmEffect::Slow,
        (_, 0) => HarmEffect::Failed,
        _ => HarmEffect::SlowOrFailed,
    };
    let service = service.label().to_owned();

    Incident {
        start_ns: Some(downtime.period.start),
        end_ns: downtime.recovery.map(|_| downtime.period.end),
        harm: Some(IncidentHarm {
            service,
            operation: None,
            unit: HarmUnit::Call,
            effect,
            harmed: calls,
            of: Some(calls),
        }),
        ..Incident::default()
    }
}

/// The clauses are separated by semicolons, and the first can stand alone.
fn title(service: &Service<'_>, downtime: &Downtime<'_>, others: u64, culprit: Option<&Culprit<'_>>) -> String {
    let at_least = if downtime.recovery.is_some() { "" } else { "at least " };
    let lasted = show_duration(length(&downtime.period));
    let mut clauses = vec![format!("no call to {} succeeded for {at_least}{lasted}", service.label())];

    let calls = match (downtime.failed, downtime.waited) {
        (0, waited) => format!("{} waited", counted(waited, "call")),
        (failed, 0) => format!("{} failed", counted(failed, "call")),
        (failed, waited) => format!("{} failed and {waited} waited", counted(failed, "call")),
    };
    clauses.push(match downtime.addresses.first() {
        _ if service.endpoints.len() == 1 => calls,
        Some(only) if downtime.addresses.len() == 1 => format!("{calls}, all at {only}"),
        _ => format!("{calls}, at several addresses"),
    });

    clauses.extend(culprit.map(|culprit| match culprit {
        Culprit::KeptFailing { address, ns, .. } => {
            format!("{address} kept failing for {} after the others had recovered", show_duration(*ns))
        }
        Culprit::Silent { address } => {
            format!("{address} stayed silent afterwards and is a possible cause, but clients may just have moved away")
        }
        Culprit::Unknown => "the spans don't show which server failed".to_owned(),
    }));
    clauses.extend((others > 0).then(|| format!("the service had {} too", counted(others, "shorter outage"))));
    clauses.join("; ")
}
