//! Names an anomaly behind the transactions that seed the rows.
//!
//! A blind write may take effect before the seed's or after it, so no cycle follows from the reads alone, although each order
//! has one. The recording shows that the seed ran first, and the cycle of that order is the anomaly that the user knows.

use super::analysis::IsolationAnalysis;
use super::findings::Cycle;
use super::levels::{Level, LevelScope};
use super::transactions::{NONE, Transactions};
use super::words::SHOWS_ORDER;
use crate::budget::Meter;
use crate::explain::AnomalyName;
use crate::order::Sort;
use crate::verdict::{Because, Counterexample};

impl IsolationAnalysis<'_> {
    /// The cycle that follows if the seeds wrote first, with these as context. Every order of the writes must violate the level.
    pub(super) fn tell_after_seeding(&self, level: &Level, meter: &mut Meter<'_>) -> Option<Counterexample> {
        let made = &self.transactions;
        if !made.twins.is_empty() {
            return None;
        }

        let mut by_call = Vec::from_iter(0..made.len() as u32);
        by_call.order_by_number(|&one| (made.span(one).call, one));
        let blind = by_call.iter().take_while(|&&one| made.reads.get(one).iter().all(|read| read.writer == NONE));

        for count in 1..=blind.count() {
            let (seeds, others) = by_call.split_at(count);
            let start = made.span(*others.first()?).call;
            meter.step(made.versions.len() as u64).ok()?;
            if seeds.iter().map(|&seed| made.span(seed)).any(|seed| seed.ret > start || seed.call == start) {
                continue;
            }

            let seeded = IsolationAnalysis::of(made.seeded_by(seeds));
            // A cycle through real time or a session is a stale read, which has a definition of its own.
            let cycle = seeded.known_cycle(level, meter).ok()?.filter(|cycle| cycle.scope == LevelScope::Plain);
            if let Some(cycle) = cycle.filter(|cycle| cycle.links.iter().all(|link| !seeds.contains(&link.from))) {
                return seeded.transactions.tell_seeded(&cycle, seeds, others);
            }
        }
        None
    }
}

impl Transactions<'_> {
    /// The same transactions if the writes of the seeds precede all others.
    fn seeded_by(&self, seeds: &[u32]) -> Self {
        let mut seeded = self.clone();
        for key in 0..self.keys.len() as u32 {
            for earlier in self.chains(key).filter(|chain| seeds.contains(&chain.first)) {
                // A transaction that replaced the initial version wrote before any seed.
                let later = self.chains(key).filter(|chain| !seeds.contains(&chain.first) && !chain.leads);
                seeded.assumed.extend(later.map(|later| (earlier, later)));
            }
        }
        seeded
    }

    fn tell_seeded(&self, cycle: &Cycle, seeds: &[u32], others: &[u32]) -> Option<Counterexample> {
        let mut example = self.tell_cycle(cycle);
        let mut beside = others.to_vec();
        beside.retain(|&other| cycle.links.iter().all(|link| link.from != other));
        self.add_evidence(&mut example, &beside, SHOWS_ORDER);
        self.add_evidence(&mut example, seeds, "an earlier transaction seeded the rows");

        let mut marks = Vec::from_iter(example.conclusion.as_ref()?.formerly(AnomalyName::NoValidOrder));
        marks.extend(seeds.iter().map(|&seed| Because {
            kind: "context",
            from: self.span(seed).operation,
            to: None,
            text: "if the seeding transaction wrote later, there is a cycle too".to_owned(),
        }));
        let position = example.because.iter().rposition(|step| step.kind == "evidence")? + 1;
        example.because.splice(position..position, marks);
        Some(example)
    }
}
