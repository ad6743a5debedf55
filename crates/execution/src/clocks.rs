//! Aligns the clocks of the servers with those of the clients.
//!
//! A message can't arrive before it is sent. So each one that a node receives gives a lower bound of the correction of its
//! clock, and each one that it sends an upper bound. Where the bounds contradict each other, the clock has changed.

use super::execution::{Act, ClockChange, Event, EventId, MILLISECOND, Participant, Party};
use super::go_on;
use causet_checkers::budget::Stop;

/// Smaller changes of a correction are errors of the estimate.
const NOTICEABLE: i64 = 10 * MILLISECOND;

/// A bound of a correction, at a position in a lane.
#[derive(Clone, Copy)]
struct Bound {
    at: usize,
    is_lower: bool,
    value: i64,
}

struct Alignment<'e, 'a> {
    events: &'e mut [Event<'a>],
    /// By event: its time as recorded.
    local: Vec<i64>,
    /// By send: its first receive.
    receipt: Vec<Option<EventId>>,
    is_aligned: Vec<bool>,
}

/// Corrects the times of the events. `lanes` has the events of each node in its own order.
pub(super) fn align(
    events: &mut [Event<'_>],
    lanes: &[Vec<EventId>],
    nodes: &[Participant],
    stop: &Stop,
) -> Option<Vec<ClockChange>> {
    let mut receipt = vec![None; events.len()];
    for id in lanes.iter().flatten().rev() {
        if let Event { act: Act::Receive, peer: Some(send), .. } = events[*id] {
            receipt[send] = Some(*id);
        }
    }
    let local = events.iter().map(|event| event.time).collect();
    let is_aligned = nodes.iter().map(|node| node.is_client || node.is_opaque).collect();
    let mut alignment = Alignment { events, local, receipt, is_aligned };
    // By node: its messages to and from the nodes that are aligned. The best connected one is next.
    let mut contacts = vec![0_usize; nodes.len()];
    // Without a message, nothing is known about a clock.
    let has_messages = |node: &Party| lanes[*node].iter().any(|id| alignment.partner(*id).is_some());
    let unaligned = (0..nodes.len()).filter(|node| !alignment.is_aligned[*node]);
    let (mut servers, silent): (Vec<Party>, Vec<Party>) = unaligned.partition(has_messages);
    (0..nodes.len())
        .filter(|node| alignment.is_aligned[*node])
        .for_each(|node| alignment.count(&lanes[node], &mut contacts));
    for done in 0..servers.len() {
        go_on(stop)?;
        let best = (done..servers.len()).max_by_key(|at| contacts[servers[*at]]).unwrap_or(done);
        servers.swap(done, best);
        alignment.correct(&lanes[servers[done]]);
        alignment.is_aligned[servers[done]] = true;
        alignment.count(&lanes[servers[done]], &mut contacts);
    }
    servers.extend(silent);
    // The first ones knew only the clients.
    let going = || servers.iter().take_while(|_| go_on(stop).is_some());
    let changes = going().flat_map(|node| alignment.correct(&lanes[*node])).collect();
    going().for_each(|node| alignment.limit(&lanes[*node]));
    for (event, local) in alignment.events.iter_mut().zip(&alignment.local) {
        event.correction = event.time - local;
    }
    go_on(stop).map(|()| changes)
}

impl Alignment<'_, '_> {
    /// The other end of the message of an event.
    fn partner(&self, id: EventId) -> Option<EventId> {
        let event = &self.events[id];
        let partner = if event.act == Act::Receive { event.peer } else { self.receipt[id] }?;
        // The time of an event that nobody recorded says nothing about a clock.
        let other = &self.events[partner];
        (other.node != event.node && !other.is_presumed && !event.is_presumed).then_some(partner)
    }

    fn count(&self, lane: &[EventId], contacts: &mut [usize]) {
        lane.iter().filter_map(|id| self.partner(*id)).for_each(|partner| contacts[self.events[partner].node] += 1);
    }

    /// Corrects the times of a lane by its messages to and from aligned nodes.
    fn correct(&mut self, lane: &[EventId]) -> Vec<ClockChange> {
        let bound = |(at, id): (usize, &EventId)| {
            let partner = &self.events[self.partner(*id)?];
            let (is_lower, value) = (self.events[*id].act == Act::Receive, partner.time - self.local[*id]);
            self.is_aligned[partner.node].then_some(Bound { at, is_lower, value })
        };
        let bounds: Vec<Bound> = lane.iter().enumerate().filter_map(bound).collect();
        let (mut rest, mut start) = (&bounds[..], 0);
        let (mut correction, mut level, mut changes) = (0, None, Vec::new());
        while start < lane.len() {
            let end = self.steady_until(lane, rest);
            let own;
            (own, rest) = rest.split_at(rest.partition_point(|bound| bound.at < end));
            correction = estimate(own, correction);
            for id in &lane[start..end] {
                self.events[*id].time = self.local[*id].saturating_add(correction).clamp(i64::MIN / 4, i64::MAX / 4);
            }
            let by = *level.get_or_insert(correction) - correction;
            if by.abs() > NOTICEABLE {
                changes.push(ClockChange { event: lane[start], by });
                level = Some(correction);
            }
            start = end;
        }
        changes
    }

    /// While a node is cut off, a change of its clock goes unnoticed. Still, no event is later than the arrival of a message
    /// that follows it.
    fn limit(&mut self, lane: &[EventId]) {
        let mut latest = i64::MAX;
        for id in lane.iter().rev() {
            let receipt = self.partner(*id).filter(|_| self.events[*id].act == Act::Send);
            latest = receipt.map_or(latest, |receipt| latest.min(self.events[receipt].time));
            self.events[*id].time = latest.min(self.events[*id].time);
        }
    }

    /// The position in the lane up to which one correction fits all bounds.
    fn steady_until(&self, lane: &[EventId], bounds: &[Bound]) -> usize {
        let (mut low, mut high) = (i64::MIN, i64::MAX);
        for (number, bound) in bounds.iter().enumerate() {
            (low, high) = if bound.is_lower { (low.max(bound.value), high) } else { (low, high.min(bound.value)) };
            if low > high {
                // The change came after the last bound that contradicts this one; most likely where the time leaps.
                let contradicts = |other: &&Bound| match bound.is_lower {
                    true => !other.is_lower && other.value < bound.value,
                    false => other.is_lower && other.value > bound.value,
                };
                let after = bounds[..number].iter().rfind(contradicts).map_or(bound.at, |other| other.at + 1);
                let leap = |at: &usize| {
                    let step = self.local[lane[*at]] - self.local[lane[*at - 1]];
                    if bound.is_lower { -step } else { step }
                };
                return (after..=bound.at).max_by_key(leap).unwrap_or(bound.at);
            }
        }
        lane.len()
    }
}

/// A correction within the bounds: none if that fits, else the middle of close bounds, else the nearest to the last one.
fn estimate(bounds: &[Bound], last: i64) -> i64 {
    let values =
        |is_lower: bool| bounds.iter().filter(move |bound| bound.is_lower == is_lower).map(|bound| bound.value);
    let (low, high) = (values(true).max().unwrap_or(i64::MIN), values(false).min().unwrap_or(i64::MAX));
    if last == 0 && (low..=high).contains(&0) {
        0
    } else if high.saturating_sub(low) < NOTICEABLE {
        low.midpoint(high)
    } else {
        last.clamp(low, high)
    }
}
