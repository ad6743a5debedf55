//! The fate of each message between two nodes.
//!
//! A message is lost only if the records of its receiver are complete, so sampling and a lost export lose none. It is late
//! compared with the fastest message of its link and with the jitter of the run, so neither distance nor a busy machine delays one.

use crate::execution::{Act, Event, EventId, Execution, MILLISECOND, Party};
use crate::fault::{Ailment, InferredFault};
use crate::percentile;
use causet_report::outcome::WhyBasis;
use std::collections::BTreeMap;

/// The time within which things count as simultaneous: a few heartbeats, a reconnection, or the work on a backlog.
pub(crate) const MOMENT: i64 = 500 * MILLISECOND;
/// Fewer messages are mishaps, which any network has.
pub(crate) const MIN_MESSAGES: usize = 5;
/// The odds from which the rarer of two fates is negligible.
pub(crate) const NEGLIGIBLE: usize = 8;
/// A late message exceeds this multiple of the jitter.
const JITTER_FACTOR: i64 = 4;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fate {
    Timely,
    Late,
    Lost,
    /// The records do not tell, or a fault already explains it.
    Unknown,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Link {
    pub from: Party,
    pub to: Party,
}

impl Link {
    /// The same for both directions.
    pub(crate) fn undirected(self) -> Self {
        Self { from: self.from.min(self.to), to: self.from.max(self.to) }
    }

    /// The other end, if the node is at one.
    pub(crate) fn peer_of(self, node: Party) -> Option<Party> {
        (self.from == node).then_some(self.to).or((self.to == node).then_some(self.from))
    }
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Message {
    pub link: Link,
    pub send: EventId,
    pub sent: i64,
    /// When it arrived, if the times of both ends are recorded.
    pub arrived: Option<i64>,
    pub fate: Fate,
    /// Whether a known fault would explain its trouble, so that it must not count towards a rate.
    pub is_excused: bool,
}

impl Message {
    pub(crate) fn transit(&self) -> Option<i64> {
        Some(self.arrived? - self.sent)
    }
}

pub(crate) struct Messages {
    /// In the order in which they were sent.
    all: Vec<Message>,
    /// The median time that a timely message takes.
    pub usual_time: i64,
    /// A message is late if it takes this much longer than the fastest one of its link.
    pub patience: i64,
}

impl Messages {
    pub(crate) fn of(execution: &Execution<'_>) -> Self {
        let holes = Holes::of(execution);
        let mut all: Vec<Message> =
            (0..execution.events.len()).filter_map(|id| message(execution, &holes, id)).collect();

        doubt_weak_habits(execution, &mut all);

        let mut fastest: BTreeMap<Link, i64> = BTreeMap::new();
        for (link, transit) in all.iter().filter_map(|message| Some((message.link, message.transit()?))) {
            fastest.entry(link).and_modify(|least| *least = transit.min(*least)).or_insert(transit);
        }
        let excess = |message: &Message| Some(message.transit()? - fastest[&message.link]);

        // Faults may fill most of a run, so its calmer moments say what is normal.
        let moments = all.chunk_by(|one, next| one.sent / (MOMENT / 2) == next.sent / (MOMENT / 2));
        let jitter = percentile(moments.filter_map(|moment| percentile(moment.iter().filter_map(excess), 90)), 25);
        let patience = jitter.unwrap_or(0).saturating_mul(JITTER_FACTOR).clamp(3 * MILLISECOND, i64::MAX / 16);

        let usual_least =
            percentile(all.iter().filter_map(|message| fastest.get(&message.link).copied()), 50).unwrap_or(0);
        for message in &mut all {
            match excess(message) {
                Some(excess) if excess > patience => message.fate = Fate::Late,
                // It is too close to the limit to clear its link.
                Some(excess) if excess + postponement(execution, message) > patience / 2 => {
                    message.fate = Fate::Unknown;
                }
                // The link is a long one, or it was used only while it was slow.
                Some(_) if fastest[&message.link] - usual_least > patience => message.fate = Fate::Unknown,
                _ => {}
            }
        }

        let timely = all.iter().filter(|message| message.fate == Fate::Timely);
        Self { usual_time: percentile(timely.filter_map(Message::transit), 50).unwrap_or(0), all, patience }
    }

    /// Those that were sent in a closed interval.
    pub(crate) fn during(&self, from: i64, until: i64) -> &[Message] {
        let later = &self.all[self.all.partition_point(|message| message.sent < from)..];
        &later[..later.partition_point(|message| message.sent <= until)]
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &Message> {
        self.all.iter()
    }

    /// Forgets the trouble that some faults explain, with that of the recovery from them.
    pub(crate) fn set_aside(&mut self, faults: &[InferredFault]) {
        // Random loss delays no message.
        for fault in faults.iter().filter(|fault| !(fault.is_ambiguous() && fault.ailment == Ailment::LossyLink)) {
            let first = self.all.partition_point(|message| message.sent < fault.start - MOMENT / 2);
            let until = fault.end.map_or(i64::MAX, |end| end + MOMENT);
            for message in self.all[first..].iter_mut().take_while(|message| message.sent <= until) {
                message.is_excused |= message.link.peer_of(fault.server).is_some();
                if message.fate != Fate::Timely && message.is_excused {
                    message.fate = Fate::Unknown;
                }
            }
        }
    }
}

/// How much earlier a message may have been sent. A span does not record when it sent one, so the latest time is assumed.
fn postponement(execution: &Execution<'_>, message: &Message) -> i64 {
    let send = &execution.events[message.send];
    if execution.basis != WhyBasis::Spans || send.is_reply() {
        return 0;
    }
    execution.within(send.activity).next().map_or(0, |start| message.sent - execution.time(start))
}

/// The message that an event sends to another node. It counts as timely if it arrived.
fn message(execution: &Execution<'_>, holes: &Holes, send: EventId) -> Option<Message> {
    let Event { act: Act::Send, node: from, to: Some(to), time: sent, is_presumed, .. } = execution.events[send] else {
        return None;
    };
    if from == to || execution.nodes[from].is_opaque || execution.nodes[to].is_opaque {
        return None;
    }

    // The span of a client goes on after the reply, if it pauses or waits for another one.
    let is_timed = !is_presumed && (execution.basis != WhyBasis::Spans || execution.is_server(to));
    let receipt = execution.receipts(send).next();
    let fate = match receipt {
        Some(_) if is_timed => Fate::Timely,
        None if is_timed || execution.is_server(to) => holes.fate_of_unreceived(execution, to, sent),
        _ => Fate::Unknown,
    };
    let arrived = receipt.filter(|_| is_timed).map(|receive| execution.time(receive));
    Some(Message { link: Link { from, to }, send, sent, arrived, fate, is_excused: false })
}

/// A loss that is presumed from a habit means nothing if the habit has exceptions nearly all the time, as with servers that choose
/// some of their peers for each message.
fn doubt_weak_habits(execution: &Execution<'_>, messages: &mut [Message]) {
    let is_guess = |message: &Message| execution.events[message.send].is_presumed;
    let name = |message: &Message| execution.events[message.send].label;

    // By name and moment: whether such a message is presumed lost.
    let mut habits: BTreeMap<&str, BTreeMap<i64, bool>> = BTreeMap::new();
    for message in messages.iter() {
        *habits.entry(name(message)).or_default().entry(message.sent / (MOMENT / 2)).or_default() |= is_guess(message);
    }
    habits
        .retain(|_, moments| 4 * moments.values().filter(|has_exception| **has_exception).count() > 3 * moments.len());

    for message in messages.iter_mut().filter(|message| is_guess(message) && habits.contains_key(name(message))) {
        message.fate = Fate::Unknown;
    }
}

/// Where records are missing.
struct Holes {
    /// By node: its events that follow missing ones.
    after_gaps: Vec<Vec<EventId>>,
    /// Without exact events: those of spans whose partner is missing. It may have been of any node.
    loose_ends: Vec<EventId>,
}

impl Holes {
    fn of(execution: &Execution<'_>) -> Self {
        let after_gaps =
            |lane: &Vec<EventId>| lane.iter().copied().filter(|id| execution.events[*id].follows_gap).collect();
        Self {
            after_gaps: execution.lanes.iter().map(after_gaps).collect(),
            loose_ends: (0..execution.events.len()).filter(|id| execution.lacks_partner(*id)).collect(),
        }
    }

    /// A message is lost if the records of its receiver go on without a hole until it should long have arrived.
    fn fate_of_unreceived(&self, execution: &Execution<'_>, receiver: Party, sent: i64) -> Fate {
        let (Some(_), Some(later)) =
            (execution.around(receiver, sent).0, execution.around(receiver, sent + MOMENT / 2).1)
        else {
            return Fate::Unknown;
        };
        let has_any = |events: &[EventId], from: i64, until: i64| {
            let first = events.get(events.partition_point(|id| execution.time(*id) < from));
            first.is_some_and(|id| execution.time(*id) <= until)
        };

        let is_unclear = has_any(&self.after_gaps[receiver], sent, execution.time(later))
            || has_any(&self.loose_ends, sent - MOMENT / 2, sent + MOMENT / 2);
        if is_unclear { Fate::Unknown } else { Fate::Lost }
    }
}
