//! Which causes of other comparisons an incident explains.
//!
//! `symptoms` relates the clues of one comparison. But the trouble of a service reaches its callers later, when their workers
//! or connections run out, and often only some of their instances. So that shows in another period, or among peers.

use super::cause::Cause;
use super::clue::Change;
use super::measures::timing::Place;
use super::segmentation::MIN_INCIDENT_NS;
use super::shift::Shift;
use crate::change::CRITICAL_SLOWDOWN;

impl Cause<'_> {
    /// Whether the change of a caller, direct or not, is a part of this incident.
    pub(super) fn holds_up(&self, caller: &Self) -> bool {
        let is_below = self.story.contrast.downstream(caller.story.clue.service).contains(&*self.service);
        if !self.is_likely() || self.service == caller.service || !is_below {
            return false;
        }

        match caller.change() {
            Change::Timing(place, shift) => self.includes(caller) && self.explains_wait(caller, place, shift),
            // Its workers all wait, so that calls to it time out.
            Change::Failures(of, _) => {
                let Some(calls) = caller.story.contrast.now.failures.get(*of) else { return false };
                // What its own comparison calls normal may be a part of this incident.
                self.includes(caller) && [caller, self].iter().any(|cause| cause.story.contrast.fails_late(of, calls))
            }
            // After a failed call, a request retries it, or omits the later ones. Beside such a period, the healthy time seems
            // to lack calls, or to have more.
            Change::EarlyEnd(..) | Change::MoreCalls(..) => {
                matches!(self.change(), Change::Failures(..)) && (self.includes(caller) || !caller.has_begun())
            }
            _ => false,
        }
    }

    /// Whether another change begins and ends within this one.
    fn includes(&self, other: &Self) -> bool {
        let Some((onset, later_onset)) = self.onset_ns.zip(other.onset_ns) else { return false };
        let ends_within = |end: u64| other.end_ns().is_some_and(|own| own <= end.saturating_add(MIN_INCIDENT_NS));
        onset <= later_onset.saturating_add(MIN_INCIDENT_NS) && self.end_ns().is_none_or(ends_within)
    }

    /// Whether it was absent at first, in the traces that it was compared in.
    fn has_begun(&self) -> bool {
        let contrast = self.story.contrast;
        let start_ns = contrast.now.traces.start_ns.min(contrast.normal.traces.start_ns);
        contrast.has_reference() || self.onset_ns.is_some_and(|onset| onset > start_ns.saturating_add(MIN_INCIDENT_NS))
    }

    /// Whether a slowdown during this incident looks like a wait for a worker or a connection.
    fn explains_wait(&self, caller: &Self, place: &Place<String>, shift: &Shift) -> bool {
        // Two faults hardly end together.
        if self.end_ns().is_some() {
            return true;
        }

        // A caller that stalls has a queue too, and is late to read its answers. So a queue needs more evidence.
        let is_symptom = caller.story.clue.symptom_of.is_some_and(|of| of.service == self.service);
        if matches!(place, Place::Gap { service, .. } if *service == caller.service) {
            return is_symptom;
        }

        // Calls that take so much longer need as many more connections at a time (Little's law).
        if let Change::Timing(own @ Place::Gap { caller: of, .. }, own_shift) = self.change()
            && *of == caller.service
            && (*own == place || own_shift.effect.reaches(CRITICAL_SLOWDOWN))
        {
            return true;
        }
        is_symptom && !shift.is_of_most_calls()
    }
}
