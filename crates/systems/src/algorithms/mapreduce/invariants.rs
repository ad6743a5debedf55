//! The invariants of MapReduce.

use super::{ABOUT, Event, Server, Task, Words, partition, words_of};
use crate::node::{Broken, NodeId, Setup, Watch, broken};

/// Checks the coordinator.
pub struct Invariants {
    partitions: u64,
}

impl Invariants {
    pub(super) fn new(setup: &Setup) -> Self {
        Self { partitions: setup.number(&ABOUT, "reduces") }
    }
}

impl Watch<Server> for Invariants {
    fn after(&mut self, _: NodeId, server: &Server) -> Result<(), Broken> {
        for event in server.coordinator.iter().flat_map(|of| &of.step) {
            match event {
                Event::Reduces { job, sources, maps } => {
                    let right = (0..*maps).map(|at| (*job, Task::Map(at)));
                    if !sources.iter().map(|of| (of.job, of.task)).eq(right) {
                        let detail =
                            format!("a reduce task of job {job} reads other output than that of its {maps} maps");
                        return broken("every-map-once", detail);
                    }
                }
                Event::Committed { job, partition: of, words, text } => {
                    let mut expected = Words::new();
                    for word in words_of(text).filter(|word| partition(word, self.partitions) == *of) {
                        *expected.entry(word).or_default() += 1;
                    }
                    let wrong = |word: &&String| words.get(*word) != expected.get(*word);
                    if let Some(word) = expected.keys().chain(words.keys()).find(wrong) {
                        let count = |words: &Words| words.get(word).copied().unwrap_or(0);
                        let (found, right) = (count(words), count(&expected));
                        let detail = format!("job {job} counted `{word}` {found} times, not {right}");
                        return broken("exact-output", detail);
                    }
                }
            }
        }
        Ok(())
    }
}
