//! The logical clocks that a node keeps for itself: Lamport's (1978) and the vector clock (Fidge 1988,
//! Mattern 1989).
//!
//! The simulator and the causal graph compute their own clocks independently. Comparing them with these reveals nodes
//! that maintain their clocks incorrectly.

use serde::{Deserialize, Serialize};

/// The rules for updating the clocks. Each rule that is false is a known bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClockRules {
    /// The receiver merges the vector clock of a message into its own.
    pub merge_vector: bool,
    /// A receive sets the Lamport clock to max(own, sender's) + 1, not to own + 1.
    pub lamport_max: bool,
    /// A restarted node continues from the clock that was saved with its data.
    pub persist: bool,
}

impl Default for ClockRules {
    fn default() -> Self {
        Self { merge_vector: true, lamport_max: true, persist: true }
    }
}

/// The clocks at an event.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stamp {
    /// The Lamport clock.
    pub lamport: u64,
    /// The number of known events of each lane (a node's incarnation), ordered by lane. Lanes without any are omitted.
    pub vector: Vec<(u32, u64)>,
}

/// The clocks of one incarnation of a node. Each incarnation has a unique lane number.
#[derive(Clone, Debug)]
pub struct NodeClocks {
    rules: ClockRules,
    lane: u32,
    now: Stamp,
}

impl NodeClocks {
    /// The clocks of an incarnation that starts without data, or from data that was saved with a stamp.
    pub fn new(rules: ClockRules, lane: u32, saved: Option<&Stamp>) -> Self {
        let mut clocks = Self { rules, lane, now: Stamp::default() };
        if let Some(saved) = saved.filter(|_| rules.persist) {
            clocks.now = saved.clone();
        }
        clocks
    }

    /// The clocks now.
    pub fn stamp(&self) -> &Stamp {
        &self.now
    }

    /// Counts a local event.
    pub fn tick(&mut self) -> &Stamp {
        self.now.lamport += 1;
        *entry(&mut self.now.vector, self.lane) += 1;
        &self.now
    }

    /// Takes over the stamp of a message, before the receipt is counted as a local event. O(lanes).
    pub fn learn(&mut self, sent: &Stamp) {
        if self.rules.lamport_max {
            self.now.lamport = self.now.lamport.max(sent.lamport);
        }
        if self.rules.merge_vector {
            merge(&mut self.now.vector, &sent.vector);
        }
    }
}

fn entry(vector: &mut Vec<(u32, u64)>, lane: u32) -> &mut u64 {
    let at = match vector.binary_search_by_key(&lane, |(lane, _)| *lane) {
        Ok(at) => at,
        Err(at) => {
            vector.insert(at, (lane, 0));
            at
        }
    };
    &mut vector[at].1
}

/// Merges the second vector into the first: the maximum of each component.
pub fn merge(into: &mut Vec<(u32, u64)>, from: &[(u32, u64)]) {
    let mut at = 0;
    for &(lane, count) in from {
        while into.get(at).is_some_and(|(known, _)| *known < lane) {
            at += 1;
        }
        match into.get_mut(at) {
            Some((known, mine)) if *known == lane => *mine = (*mine).max(count),
            _ => into.insert(at, (lane, count)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_receive_knows_what_its_send_knew() {
        let mut a = NodeClocks::new(ClockRules::default(), 0, None);
        let mut b = NodeClocks::new(ClockRules::default(), 5, None);
        a.tick();
        let sent = a.tick().clone();
        b.tick();
        b.learn(&sent);
        assert_eq!(*b.tick(), Stamp { lamport: 3, vector: vec![(0, 2), (5, 2)] });
    }

    #[test]
    fn each_broken_rule_shows() {
        let sent = Stamp { lamport: 9, vector: vec![(0, 4)] };
        let with = |rules| {
            let mut clocks = NodeClocks::new(rules, 1, None);
            clocks.learn(&sent);
            clocks.tick().clone()
        };
        let right = ClockRules::default();
        assert_eq!(with(right), Stamp { lamport: 10, vector: vec![(0, 4), (1, 1)] });
        assert_eq!(with(ClockRules { merge_vector: false, ..right }).vector, [(1, 1)]);
        assert_eq!(with(ClockRules { lamport_max: false, ..right }).lamport, 1);
        let forgetful = ClockRules { persist: false, ..right };
        assert_eq!(NodeClocks::new(forgetful, 1, Some(&sent)).tick().lamport, 1);
        assert_eq!(NodeClocks::new(right, 1, Some(&sent)).tick().lamport, 10);
    }
}
