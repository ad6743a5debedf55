//! The servers that are addressed but have no spans. One that replies merely exports nothing; one that never does is down.

use crate::execution::{Act, EventId, Execution, Party};
use crate::fault::{Ailment, InferredFault};
use crate::messages::{MIN_MESSAGES, MOMENT};
use std::collections::{BTreeMap, BTreeSet};

/// What the other nodes recorded about a server without spans.
#[derive(Default)]
pub struct Contact {
    /// The number of messages that came from it.
    replies: usize,
    /// The messages that were sent to it after the last of those.
    unanswered: Vec<EventId>,
    /// Whether it ever left messages unanswered for more than a moment.
    pub has_fallen_silent: bool,
}

impl Contact {
    fn is_silent(&self, execution: &Execution<'_>) -> bool {
        let count = self.unanswered.len();
        count >= MIN_MESSAGES
            && execution.time(self.unanswered[count - 1]) - execution.time(self.unanswered[0]) > MOMENT
    }
}

/// By server without spans.
pub fn contacts(execution: &Execution<'_>) -> BTreeMap<Party, Contact> {
    let mut contacts: BTreeMap<Party, Contact> = BTreeMap::new();
    for (id, event) in execution.events.iter().enumerate() {
        let other = execution.sender(id).or(event.to).filter(|other| execution.nodes[*other].is_opaque);
        let Some(contact) = other.map(|server| contacts.entry(server).or_default()) else { continue };
        if event.act == Act::Send {
            contact.unanswered.push(id);
            contact.has_fallen_silent |= contact.is_silent(execution);
        } else {
            contact.replies += 1;
            contact.unanswered.clear();
        }
    }
    contacts
}

/// The servers that never replied.
pub(crate) fn downtimes(execution: &Execution<'_>) -> Vec<InferredFault> {
    let mut contacts = contacts(execution);
    contacts.retain(|_, contact| contact.replies == 0 && contact.is_silent(execution));

    // A message needs no reply if a recorded node receives its like and never sends anything.
    let sinks = execution.lanes.iter().filter(|lane| lane.iter().all(|id| execution.events[*id].act != Act::Send));
    let one_way: BTreeSet<&str> = sinks.flatten().map(|id| execution.events[*id].label).collect();
    contacts.retain(|_, contact| contact.unanswered.iter().any(|id| !one_way.contains(execution.events[*id].label)));

    let downtime = |(server, Contact { unanswered, .. })| {
        let fault = InferredFault::new(Ailment::Down, server, unanswered[0], execution.time(unanswered[0]), None);
        InferredFault { affected: unanswered, ..fault }
    };
    contacts.into_iter().map(downtime).collect()
}
