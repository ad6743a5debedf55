//! A fault that the records of a run show.

use crate::execution::{EventId, Party};

/// What was wrong with a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Ailment {
    /// Its process did not exist.
    Down,
    /// It took no step, and its messages waited for it.
    Paused,
    /// It kept running, and its messages were lost.
    CutOff,
    /// Some of its messages were lost.
    LossyLink,
    /// Its inputs queued up, while what it sent was on time.
    Slow,
    /// Its messages were late, although it was ready for them.
    SlowLink,
    /// It took long to handle calls.
    SlowHandler,
    /// Its writes took long to become durable.
    SlowDisk,
}

/// Which messages of a server were affected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Flow {
    Both,
    Incoming,
    Outgoing,
}

/// What a fault is attributed to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Extent {
    Server,
    /// The smaller side of a partition: the server, and these others. Each of them has the fault.
    Side(Vec<Party>),
    /// These links, since no server stands out.
    Links(Vec<[Party; 2]>),
    Network,
}

/// One ailment of one server in one interval.
#[derive(Clone, Debug)]
pub struct InferredFault {
    pub ailment: Ailment,
    pub server: Party,
    pub extent: Extent,
    /// The nodes at the other ends of the affected messages.
    pub peers: Vec<Party>,
    pub flow: Flow,
    pub start: i64,
    /// `None` if it lasts until the records end.
    pub end: Option<i64>,
    /// The event that shows it best; of a restart, the first one after it.
    pub event: EventId,
    /// The affected sends or writes, in order.
    pub affected: Vec<EventId>,
    /// The number of those that fared well meanwhile.
    pub spared: usize,
    /// The median time that the affected ones took, and the usual time.
    pub time: i64,
    pub usual_time: i64,
}

impl InferredFault {
    /// A fault without numbers.
    pub(crate) fn new(ailment: Ailment, server: Party, event: EventId, start: i64, end: Option<i64>) -> Self {
        Self {
            ailment,
            server,
            extent: Extent::Server,
            peers: Vec::new(),
            flow: Flow::Both,
            start,
            end,
            event,
            affected: Vec::new(),
            spared: 0,
            time: 0,
            usual_time: 0,
        }
    }

    /// Whether nobody is accused, so that the `server` is just one of the affected ones.
    pub fn is_ambiguous(&self) -> bool {
        matches!(self.extent, Extent::Links(_) | Extent::Network)
    }

    /// Whether it was active at any time of a closed interval.
    pub fn overlaps(&self, from: i64, until: i64) -> bool {
        self.start <= until && self.end.is_none_or(|end| end >= from)
    }
}
