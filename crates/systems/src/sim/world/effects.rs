//! Notes what each fault does to messages, writes and nodes, if the run is recorded.

use super::*;
use crate::node::record::{FaultEffect, RecordedId, RecordedKind, Recorder};
use crate::sim::LinkState;

/// The effects so far. The event of a lost write is still the number of its persist.
pub(super) struct Effects(Option<Vec<FaultEffect>>);

impl Effects {
    pub(super) fn new(recording: Recording) -> Self {
        Self((recording == Recording::Full).then(Vec::new))
    }

    pub(super) fn of_message(&mut self, harm: Harm, window: Option<WindowId>, parcel: &Parcel) {
        if let Some(effects) = &mut self.0 {
            let nodes = [parcel.from, parcel.to];
            effects.push(FaultEffect { harm, window, time_ns: parcel.sent_ns, nodes, event: parcel.sent });
        }
    }

    /// A window acted on a message when it was sent.
    pub(super) fn of_link(&mut self, link: &LinkState, window: WindowId, parcel: &Parcel) {
        let losing = [link.cut, link.drop.map(|(window, _)| window), link.largest.map(|(window, _)| window)];
        let harm = match link.duplicate {
            _ if losing.contains(&Some(window)) => Harm::Lost,
            Some((duplicating, _)) if duplicating == window => Harm::Duplicated,
            _ => Harm::Delayed,
        };
        self.of_message(harm, Some(window), parcel);
    }

    /// A node crashed, and its disk lost what it says.
    pub(super) fn of_crash(&mut self, node: NodeId, window: Option<WindowId>, time_ns: u64, disk: &Disk) {
        let Some(effects) = &mut self.0 else { return };
        let crash = FaultEffect { harm: Harm::Crash, window, time_ns, nodes: [node; 2], event: 0 };
        effects.push(crash);
        for &(event, lying) in &disk.lost {
            effects.push(FaultEffect { harm: Harm::LostWrite, window: lying.or(window), event, ..crash });
        }
    }

    pub(super) fn add_to(self, record: &mut Recorder) {
        let events = (1..).zip(record.events());
        let persists: Vec<RecordedId> =
            events.filter(|(_, event)| event.kind == RecordedKind::Persist).map(|(id, _)| id).collect();
        let mut effects = self.0.unwrap_or_default();
        for effect in effects.iter_mut().filter(|effect| effect.harm == Harm::LostWrite) {
            effect.event = persists[effect.event as usize - 1];
        }
        record.causes_mut().effects = effects;
    }
}
