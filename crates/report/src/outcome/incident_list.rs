//! Makes one list of the results of three methods: the comparison of requests, the search for outages, and that for faulty servers.
//! What is going on comes before what is over.

use super::symptom::Suspicion;
use super::{Analysis, Confidence, Culprit, Footprint, Incident, OutagePeriod, RootCause, Symptoms};
use causet_checkers::order::Sort;
use std::mem::take;

/// Two periods that are at most this far apart may be one: a timeout takes about as long to show.
const NEAR_NS: u64 = 5_000_000_000;

impl Incident {
    fn is_near(&self, other: &Self) -> bool {
        let begins_in_time = |one: &Self, other: &Self| {
            one.start_ns.zip(other.end_ns).is_none_or(|(start, end)| start <= end.saturating_add(NEAR_NS))
        };
        begins_in_time(self, other) && begins_in_time(other, self)
    }
}

impl Culprit {
    fn of(cause: &RootCause) -> Self {
        let RootCause { rank, service, operation, instance, .. } = cause;
        Self { rank: *rank, service: service.clone(), operation: operation.clone(), instance: instance.clone() }
    }
}

impl Analysis {
    /// The entry of `root_causes` that explains an incident.
    pub fn cause_of(&self, incident: &Incident) -> Option<&RootCause> {
        let rank = incident.cause.as_ref()?.rank;
        self.root_causes.iter().find(|cause| cause.rank == rank)
    }

    /// The incidents that a cause explains, the current one first.
    pub fn incidents_of(&self, cause: &RootCause) -> impl Iterator<Item = &Incident> {
        let rank = cause.rank;
        self.incidents.iter().filter(move |incident| incident.cause.as_ref().is_some_and(|own| own.rank == rank))
    }

    /// Moves a cause that is going on above those that were over when it began. Each method ranks only its own causes.
    pub fn put_current_cause_first(&mut self) {
        let causes = &mut self.root_causes;
        let Some(at) = causes.iter().position(|cause| cause.end_ns.is_none() && cause.confidence > Confidence::Low)
        else {
            return;
        };
        let onset_ns = causes[at].onset_ns;
        let has_ended =
            |cause: &RootCause| cause.end_ns.is_some_and(|end| Some(end.saturating_add(NEAR_NS)) < onset_ns);
        if at == 0 || !causes[..at].iter().all(has_ended) {
            return;
        }

        // Scores descend with the ranks.
        causes[at].score = 2.0 * causes[0].score;
        causes[..=at].rotate_right(1);
        (1..).zip(causes).for_each(|(rank, cause)| cause.rank = rank);
        self.affected = None;

        let fault = self.fault_of(&self.root_causes[0]).cloned();
        if let Some(servers) = &mut self.servers {
            servers.faults.order_by_key(|other| Some(other) != fault.as_ref());
        }
    }

    /// Lists the incidents, once the causes and the findings are final.
    pub fn list_incidents(&mut self, outages: Vec<OutagePeriod>) {
        let footprints: Vec<Footprint> = self.root_causes.iter_mut().map(|cause| take(&mut cause.footprint)).collect();
        let likely = self.root_causes.iter().zip(&footprints).filter(|(cause, _)| cause.confidence > Confidence::Low);
        let suspicions: Vec<Suspicion<'_>> =
            likely.map(|(cause, footprint)| Suspicion::new(self, cause, footprint)).collect();

        let mut incidents = Vec::new();
        for (suspicion, findings) in suspicions.iter().zip(self.symptoms_of(&suspicions)) {
            let cause = suspicion.cause;
            let whole = Incident { start_ns: cause.onset_ns, end_ns: cause.end_ns, ..Incident::default() };
            let episodes = &suspicion.footprint.episodes;
            let symptoms = Symptoms { services: cause.waiting.clone(), findings };

            for episode in episodes.iter().rev().chain(episodes.is_empty().then_some(&whole)) {
                incidents.push(Incident {
                    cause: Some(Culprit::of(cause)),
                    symptoms: symptoms.clone(),
                    ..episode.clone()
                });
            }
        }

        for OutagePeriod { incident: outage, names } in outages {
            let is_same = |known: &&mut Incident| {
                let is_about_it = |cause: &RootCause| {
                    names.contains(&cause.service) || cause.waiting.iter().any(|service| names.contains(service))
                };
                known.is_near(&outage) && self.cause_of(known).is_some_and(is_about_it)
            };
            match incidents.iter_mut().find(is_same) {
                Some(known) if known.symptoms.findings.ends_with(&outage.symptoms.findings) => {}
                Some(known) => known.symptoms.findings.extend(outage.symptoms.findings),
                None => incidents.push(outage),
            }
        }

        incidents.order_by_key(Incident::is_over);
        self.incidents = incidents;
    }

    /// After the causes of several parts were ranked together.
    pub(super) fn follow_ranks(&mut self) {
        for culprit in self.incidents.iter_mut().filter_map(|incident| incident.cause.as_mut()) {
            let mut all = self.root_causes.iter().map(Culprit::of);
            if let Some(same) = all.find(|other| Culprit { rank: culprit.rank, ..other.clone() } == *culprit) {
                *culprit = same;
            }
        }
        self.incidents.order_by_key(|incident| {
            (incident.is_over(), incident.cause.as_ref().map_or(u64::MAX, |cause| cause.rank))
        });
    }
}
