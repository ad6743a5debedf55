//! The life of one incident: suspected, open, and then resolved or lasting.
//!
//! One analysis may err, and the window is analyzed every second. So each step needs evidence that holds for a while. Those
//! times are measured by the arrival of spans, which no clock of a service can disturb.

use super::sighting::{Sighting, fails_requests, is_failure};
use crate::hashes::{mix, text_hash};
use causet_report::outcome::{Evidence, IncidentEvent, IncidentStatus, LiveIncident, LiveSuspect, Severity};
use std::time::{Duration, Instant};

/// A suspicion must outlast the next batch of every exporter.
const CONFIRMATION: Duration = Duration::from_secs(5);
/// Another cause must be preferred for this long. Near a tie, the first one changes with each batch.
const RECONSIDERATION: Duration = Duration::from_secs(10);
/// An incident is resolved when it has not shown for this time and this number of traces. Silence is no recovery.
const RECOVERY: Duration = Duration::from_secs(20);
const RECOVERY_TRACES: u64 = 30;
/// The estimates of one onset differ by up to so many nanoseconds.
const NEAR_NS: u64 = 10_000_000_000;
/// A level is steady unless it changes by this factor, which would make an incident of its own.
const STEADY_FACTOR: f64 = 1.5;

/// The state of the window at one analysis.
#[derive(Clone, Copy, Debug)]
pub(super) struct Tick {
    pub now: Instant,
    /// When its oldest trace was completed.
    pub oldest: Instant,
    /// The number of traces that were ever completed.
    pub traces: u64,
    /// The times of its first and its last span.
    pub first_ns: u64,
    pub last_ns: u64,
    /// Whether no more spans will come.
    pub is_end: bool,
}

impl Tick {
    /// A change that seems to begin before this time may only begin with the window. A true onset is seen much sooner.
    fn edge_ns(self) -> u64 {
        self.first_ns + self.last_ns.saturating_sub(self.first_ns) / 4
    }
}

/// What a sighting has in common with a known incident; the best match comes first.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Likeness {
    Change,
    Service,
    /// Another service, which may explain the same harm.
    Time,
}

pub(super) struct Followed {
    pub record: LiveIncident,
    /// That of the record, with its private values.
    suspect: LiveSuspect,
    /// Since when, until it is confirmed. Nobody is told about it meanwhile.
    suspected_since: Option<Instant>,
    /// The last analysis in which it was going on. A resumed incident begins with the first one.
    last_seen: Option<Tick>,
    closed_at: Option<Instant>,
    /// When it ended, if the latest analysis that shows it says so.
    ended_ns: Option<u64>,
    /// Whether the normal traces from before it are at hand.
    pub has_reference: bool,
    waiting: Vec<String>,
    /// The level that it has had since some time.
    steady: Option<Steady>,
    /// Another cause, and since when the analysis prefers it.
    rival: Option<Rival>,
}

struct Steady {
    level: Option<Evidence>,
    since: Instant,
}

struct Rival {
    suspect: LiveSuspect,
    since: Instant,
}

/// The operation changes often if all of a service is affected, and the instance with each restart.
fn is_same_cause(one: &LiveSuspect, other: &LiveSuspect) -> bool {
    one.service == other.service && one.fault == other.fault
}

impl Followed {
    pub(super) fn suspect(sighting: &Sighting, tick: Tick) -> Self {
        let record = LiveIncident {
            id: String::new(),
            status: IncidentStatus::Open,
            start_ns: tick.first_ns,
            is_start_known: false,
            end_ns: None,
            severity: sighting.severity,
            suspect: sighting.shown.clone(),
            harm: None,
        };
        Self { suspect: sighting.suspect.clone(), suspected_since: Some(tick.now), ..Self::of(record) }
    }

    /// One that an earlier run of the collector has not closed.
    pub(super) fn resume(record: LiveIncident, has_reference: bool) -> Self {
        Self { has_reference, ..Self::of(LiveIncident { status: IncidentStatus::Interrupted, ..record }) }
    }

    fn of(record: LiveIncident) -> Self {
        Self {
            suspect: record.suspect.clone(),
            record,
            suspected_since: None,
            last_seen: None,
            closed_at: None,
            ended_ns: None,
            has_reference: false,
            waiting: Vec::new(),
            steady: None,
            rival: None,
        }
    }

    pub(super) fn is_announced(&self) -> bool {
        self.suspected_since.is_none()
    }

    pub(super) fn is_closed(&self) -> bool {
        self.record.end_ns.is_some()
    }

    /// Whether a sighting is only another side of this announced incident, such as a further operation, or a caller that waits.
    pub(super) fn includes(&self, sighting: &Sighting, tick: Tick) -> bool {
        let is_of_service = self.resembles(sighting, Likeness::Service, tick);
        if self.is_closed() {
            return is_of_service;
        }

        let is_of_caller = self.suspect.service != sighting.suspect.service
            && self.waiting.contains(&sighting.suspect.service)
            && !self.precedes(sighting, tick);
        self.is_announced()
            && is_failure(&self.suspect) == is_failure(&sighting.suspect)
            && (is_of_service || is_of_caller)
    }

    /// Whether a sighting has an onset of its own, after that of this incident.
    fn precedes(&self, sighting: &Sighting, tick: Tick) -> bool {
        let own_onset = self.record.start_ns.saturating_add(NEAR_NS);
        sighting.start_ns.is_some_and(|start_ns| start_ns > own_onset.max(tick.edge_ns()))
    }

    pub(super) fn resembles(&self, sighting: &Sighting, likeness: Likeness, tick: Tick) -> bool {
        let (ours, theirs) = (&self.suspect, &sighting.suspect);
        let is_same_service =
            ours.service == theirs.service && (!sighting.is_server || ours.instance == theirs.instance);
        let is_same_change = is_failure(ours) == is_failure(theirs) && ours.operation == theirs.operation;

        if let Some(end_ns) = self.record.end_ns {
            // Its traces are still in the window, or its new level goes on.
            let is_past = match sighting.start_ns {
                Some(start_ns) => start_ns < end_ns,
                None if sighting.is_over() => true,
                None => self.record.status == IncidentStatus::Lasting && is_failure(ours) == is_failure(theirs),
            };
            return likeness == Likeness::Service && is_same_service && is_past;
        }

        let begins_later = self.precedes(sighting, tick);
        match likeness {
            Likeness::Change => is_same_service && is_same_change,
            Likeness::Service => {
                let is_whole_service = ours.operation.is_none() || theirs.operation.is_none();
                is_same_service && (!begins_later || is_whole_service && is_failure(ours) == is_failure(theirs))
            }
            Likeness::Time => {
                let is_related = self.waiting.contains(&theirs.service) || sighting.waiting.contains(&ours.service);
                let is_other_server = sighting.is_server && ours.service == theirs.service;
                let may_have_ended = self.ended_ns.is_some() || self.record.status == IncidentStatus::Interrupted;
                (!begins_later || is_related) && !is_other_server && !may_have_ended && !sighting.is_over()
            }
        }
    }

    /// Takes what an analysis shows of it. Returns what is to be announced.
    pub(super) fn see(&mut self, sighting: &Sighting, tick: Tick, lasting_after: Duration) -> Option<IncidentEvent> {
        if let Some(since) = self.suspected_since {
            return self.confirm(sighting, tick, since);
        }

        // If its end keeps moving, the traces that it harms only arrive later than the others.
        let has_gone_on = sighting.end_ns.zip(self.ended_ns).is_some_and(|(new, old)| new > old);
        if sighting.is_over() && !has_gone_on {
            self.ended_ns = self.ended_ns.max(sighting.end_ns);
            return self.miss(tick);
        }

        self.last_seen = Some(tick);
        if self.is_closed() {
            return None;
        }

        let is_resumed = self.record.status == IncidentStatus::Interrupted;
        let is_changed = self.yields_to(&sighting.suspect, tick.now);
        let has_moved =
            is_same_cause(&self.suspect, &sighting.suspect) && self.suspect.instance != sighting.suspect.instance;
        if is_resumed || is_changed || has_moved {
            self.blame(sighting);
        }
        self.note(sighting);

        if is_resumed {
            self.record.status = IncidentStatus::Open;
            return Some(IncidentEvent::Opened);
        }
        if is_changed {
            return Some(IncidentEvent::Changed);
        }
        if self.steady_for(sighting, tick.now) >= lasting_after
            && !fails_requests(&sighting.suspect, sighting.harm.as_ref())
        {
            return Some(self.close(IncidentEvent::Lasting, tick.last_ns, tick.now));
        }
        None
    }

    fn confirm(&mut self, sighting: &Sighting, tick: Tick, since: Instant) -> Option<IncidentEvent> {
        // What is over stays in the window, so that it proves nothing to see it again.
        let is_past = sighting.is_over() && sighting.severity < Severity::High && !tick.is_end;
        if is_past || sighting.needs_reference {
            return None;
        }

        self.last_seen = Some(tick);
        self.blame(sighting);
        if let Some(start_ns) = sighting.start_ns {
            self.record.start_ns = start_ns;
            self.record.is_start_known = true;
        }
        if tick.now < since + CONFIRMATION && !tick.is_end {
            return None;
        }

        self.record.severity = sighting.severity;
        self.note(sighting);
        self.suspected_since = None;
        let identity = text_hash(&format!("{:?} {}", self.record.suspect, self.record.start_ns));
        self.record.id = format!("{:08x}", mix(identity ^ tick.last_ns) as u32);
        Some(IncidentEvent::Opened)
    }

    fn blame(&mut self, sighting: &Sighting) {
        self.suspect = sighting.suspect.clone();
        self.record.suspect = sighting.shown.clone();
    }

    /// Updates what is not announced.
    fn note(&mut self, sighting: &Sighting) {
        self.ended_ns = sighting.end_ns;
        if sighting.suspect.service != self.suspect.service {
            return;
        }

        self.waiting.clone_from(&sighting.waiting);
        self.record.severity = self.record.severity.max(sighting.severity);

        let harmed = [&self.record.harm, &sighting.harm].map(|harm| harm.as_ref().map(|harm| harm.harmed));
        if harmed[1] > harmed[0] {
            self.record.harm.clone_from(&sighting.harm);
        }
    }

    fn yields_to(&mut self, suspect: &LiveSuspect, now: Instant) -> bool {
        // An outage is still one if its cause no longer shows.
        if is_same_cause(&self.suspect, suspect) || suspect.reason.is_none() {
            self.rival = None;
            return false;
        }

        self.rival.take_if(|rival| !is_same_cause(&rival.suspect, suspect));
        let rival = self.rival.get_or_insert_with(|| Rival { suspect: suspect.clone(), since: now });
        now >= rival.since + RECONSIDERATION
    }

    fn steady_for(&mut self, sighting: &Sighting, now: Instant) -> Duration {
        let has_moved = |steady: &mut Steady| match (&steady.level, &sighting.level) {
            (Some(old), Some(new)) if old.name == new.name => {
                old.value.max(new.value) > STEADY_FACTOR * old.value.min(new.value)
            }
            (old, new) => old.as_ref().map(|old| &old.name) != new.as_ref().map(|new| &new.name),
        };
        self.steady.take_if(has_moved);
        now - self.steady.get_or_insert_with(|| Steady { level: sighting.level.clone(), since: now }).since
    }

    /// Notes an analysis in which it is not going on.
    pub(super) fn miss(&mut self, tick: Tick) -> Option<IncidentEvent> {
        self.rival = None;

        // If it ended while the collector was down, that was before the first new trace.
        let last_seen = *self.last_seen.get_or_insert(Tick { last_ns: tick.first_ns, ..tick });
        if !self.is_announced() || self.is_closed() || !self.has_recovered(tick) {
            return None;
        }

        // Without normal traces, a slowdown can't be seen once its onset has left the window.
        let is_out_of_sight = !self.has_reference && self.record.is_start_known && self.ended_ns.is_none();
        if is_out_of_sight && !fails_requests(&self.suspect, self.record.harm.as_ref()) {
            return Some(self.close(IncidentEvent::Lasting, tick.last_ns, tick.now));
        }
        Some(self.close(IncidentEvent::Resolved, self.ended_ns.unwrap_or(last_seen.last_ns), tick.now))
    }

    fn has_recovered(&self, tick: Tick) -> bool {
        self.last_seen
            .is_some_and(|seen| tick.now >= seen.now + RECOVERY && tick.traces >= seen.traces + RECOVERY_TRACES)
    }

    fn close(&mut self, event: IncidentEvent, end_ns: u64, now: Instant) -> IncidentEvent {
        self.closed_at = Some(now);
        let is_lasting = event == IncidentEvent::Lasting;
        self.record.status = if is_lasting { IncidentStatus::Lasting } else { IncidentStatus::Resolved };
        self.record.end_ns = Some(end_ns.max(self.record.start_ns));
        self.has_reference &= !is_lasting;
        event
    }

    /// Whether no further sighting can be one of it.
    pub(super) fn is_done(&self, tick: Tick) -> bool {
        let Some(last_seen) = self.last_seen else { return true };
        match self.suspected_since {
            Some(_) => tick.now >= last_seen.now + CONFIRMATION / 2,
            None => self.closed_at.is_some_and(|closed_at| tick.oldest > closed_at.max(last_seen.now)),
        }
    }
}
