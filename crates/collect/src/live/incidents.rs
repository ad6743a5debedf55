//! Follows incidents from one analysis to the next: which sighting is which incident, and what is news.

use super::incident::{Followed, Likeness, Tick};
use super::sighting::Sighting;
use causet_checkers::order::Sort;
use causet_report::outcome::{IncidentEvent, IncidentNews, LiveIncident, Report};
use std::cmp::Reverse;
use std::time::Duration;

/// The closed incidents that are remembered.
const MAX_EARLIER: usize = 100;
/// With so many, further suspicions wait. Only a storm of outages has that many names.
const MAX_FOLLOWED: usize = 200;

pub(super) struct Incidents {
    followed: Vec<Followed>,
    /// The latest first.
    earlier: Vec<LiveIncident>,
    lasting_after: Duration,
}

impl Incidents {
    pub(super) fn new(lasting_after: Duration) -> Self {
        Self { followed: Vec::new(), earlier: Vec::new(), lasting_after }
    }

    /// Continues those of an earlier run.
    pub(super) fn resume(&mut self, records: Vec<LiveIncident>, has_reference: bool) {
        for record in records {
            if record.end_ns.is_some() {
                self.earlier.push(record);
            } else {
                let has_reference = has_reference && record.is_start_known;
                self.followed.push(Followed::resume(record, has_reference));
            }
        }
    }

    /// All that were announced, the latest first.
    pub(super) fn records(&self) -> Vec<LiveIncident> {
        let mut records = Vec::from_iter(self.open().map(|open| &open.record).chain(&self.earlier).cloned());
        records.order_by_number(|record| Reverse(record.start_ns));
        records
    }

    pub(super) fn open(&self) -> impl Iterator<Item = &Followed> {
        self.followed.iter().filter(|incident| incident.is_announced() && !incident.is_closed())
    }

    /// Whether the window still has traces of an incident that the reference tells from normal ones.
    pub(super) fn need_reference(&self) -> bool {
        self.followed.iter().any(|incident| incident.has_reference)
    }

    /// The open incidents that are older than any reference, so that only a search of the window shows them.
    pub(super) fn chronic(&self) -> impl Iterator<Item = &Followed> {
        self.open().filter(|incident| !incident.has_reference)
    }

    /// Takes the sightings of an analysis, and adds what has happened to `news`. When an incident opens, `find_reference` gets
    /// its onset, and tells whether there are normal traces to compare it with.
    pub(super) fn update(
        &mut self,
        sightings: &[Sighting],
        tick: Tick,
        news: &mut Report,
        mut find_reference: impl FnMut(Option<u64>) -> bool,
    ) {
        let assigned = self.assign(sightings, tick);
        for (at, sighting) in assigned.into_iter().enumerate() {
            // Two sides of one incident may be suspected together. The first that is confirmed takes the other in.
            let was_announced = self.followed[at].is_announced();
            let sighting =
                sighting.filter(|sighting| was_announced || tick.is_end || !self.is_included(sighting, tick));

            let incident = &mut self.followed[at];
            let event = match sighting {
                Some(sighting) => incident.see(sighting, tick, self.lasting_after),
                None => incident.miss(tick),
            };
            let Some(event) = event else { continue };

            let record = incident.record.clone();
            if !was_announced {
                incident.has_reference = find_reference(record.is_start_known.then_some(record.start_ns));
            }
            match event {
                IncidentEvent::Opened | IncidentEvent::Changed => {
                    news.analysis.root_causes.extend(sighting.and_then(|sighting| sighting.cause.clone()));
                }
                IncidentEvent::Resolved | IncidentEvent::Lasting => self.earlier.insert(0, record.clone()),
            }
            news.incident_news.push(IncidentNews { event, incident: record });
        }

        self.followed.retain(|incident| !incident.is_done(tick));
        self.earlier.truncate(MAX_EARLIER);
    }

    fn is_included(&self, sighting: &Sighting, tick: Tick) -> bool {
        self.followed.iter().any(|known| known.includes(sighting, tick))
    }

    /// The sighting of each followed incident. One that fits none becomes a new suspicion.
    fn assign<'a>(&mut self, sightings: &'a [Sighting], tick: Tick) -> Vec<Option<&'a Sighting>> {
        let mut assigned = vec![None; self.followed.len()];
        let mut left: Vec<&Sighting> = sightings.iter().collect();

        for likeness in [Likeness::Change, Likeness::Service, Likeness::Time] {
            left.retain(|sighting| {
                let mut free = self.followed.iter().zip(&mut assigned).filter(|(_, taken)| taken.is_none());
                let Some((_, place)) = free.find(|(incident, _)| incident.resembles(sighting, likeness, tick)) else {
                    return true;
                };
                *place = Some(*sighting);
                false
            });
        }

        left.retain(|sighting| !self.is_included(sighting, tick));
        for sighting in left.into_iter().take(MAX_FOLLOWED.saturating_sub(self.followed.len())) {
            self.followed.push(Followed::suspect(sighting, tick));
            assigned.push(Some(sighting));
        }
        assigned
    }
}
