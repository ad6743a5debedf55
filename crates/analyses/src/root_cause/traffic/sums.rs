//! The sums of a group of requests, which can be added to those of other groups.
//!
//! They know notes and sets of facts only by their numbers.

use crate::root_cause::facts::Fact;
use crate::root_cause::steps::{Note, Slots, Steps};

/// The facts of so many requests fit into the nearest cache.
const PRELOADED_REQUESTS: usize = 32;

/// The facts with one note.
#[derive(Clone, Copy)]
pub(super) struct NoteTotal {
    pub count: u64,
    pub sum: u64,
    /// The smallest trace id and span id.
    pub example: (u128, u64),
    is_error: bool,
}

/// The requests with facts of one set.
#[derive(Clone, Copy)]
pub(super) struct SetTotal {
    pub requests: u32,
    last: u32,
    /// The facts of so many requests are its sample.
    sampled: u32,
}

pub(super) struct Sums {
    pub notes: Vec<NoteTotal>,
    pub sets: Vec<SetTotal>,
    /// By set, in the order of the requests.
    pub samples: Vec<Vec<Fact>>,
    /// Errors are few, and are looked at one by one. Each has the number of its note.
    pub errors: Vec<(usize, Fact)>,
}

impl Sums {
    /// `sample_sizes` are by set.
    pub(super) fn empty(steps: &Steps, sample_sizes: &[u32]) -> Self {
        let notes = steps.notes.iter().map(|note| NoteTotal {
            count: 0,
            sum: 0,
            example: (u128::MAX, u64::MAX),
            is_error: matches!(note, Note::Failed { .. } | Note::PassedDown(_)),
        });
        Self {
            notes: notes.collect(),
            sets: sample_sizes.iter().map(|&sampled| SetTotal { requests: 0, last: u32::MAX, sampled }).collect(),
            samples: vec![Vec::new(); sample_sizes.len()],
            errors: Vec::new(),
        }
    }

    /// The positions of the requests ascend.
    pub(super) fn with_requests<K>(mut self, steps: &Steps, slots: &Slots<K>, requests: &[usize]) -> Self {
        for batch in requests.chunks(PRELOADED_REQUESTS) {
            steps.facts.preload(batch);
            batch.iter().for_each(|request| self.add(steps, slots, *request));
        }
        self
    }

    fn add<K>(&mut self, steps: &Steps, slots: &Slots<K>, request: usize) {
        let trace_id = steps.facts.requests[request].trace_id;
        for (note, fact) in steps.facts.of(request) {
            let total = &mut self.notes[note];
            total.count += 1;
            total.sum = total.sum.saturating_add(fact.value);
            if trace_id <= total.example.0 {
                total.example = total.example.min((trace_id, steps.facts.span(fact).span));
            }

            for set in slots.of(note) {
                let counted = &mut self.sets[set];
                counted.requests += u32::from(counted.last != fact.request);
                counted.last = fact.request;
                if counted.requests <= counted.sampled {
                    self.samples[set].push(fact);
                }
            }
            if total.is_error {
                self.errors.push((note, fact));
            }
        }
    }

    /// The sums of some unions of groups, each of which lists the positions of its groups. The groups give up their samples one
    /// by one, so that these are never all in memory twice.
    pub(super) fn of_unions(mut groups: Vec<Self>, unions: &[Vec<usize>], empty: impl Fn() -> Self) -> Vec<Self> {
        let mut all: Vec<Self> = unions.iter().map(|_| empty()).collect();
        for (sums, members) in all.iter_mut().zip(unions) {
            members.iter().for_each(|group| sums.add_totals(&groups[*group]));
        }

        let mut facts: Vec<Fact> = Vec::new();
        for set in 0..groups.first().map_or(0, |group| group.sets.len()) {
            for (sums, members) in all.iter_mut().zip(unions) {
                facts.clear();
                members.iter().for_each(|group| facts.extend(&groups[*group].samples[set]));
                // A stable sort merges the runs of the groups in linear time.
                facts.sort_by_key(|fact| fact.request);

                let requests = facts.chunk_by(|a, b| a.request == b.request).take(sums.sets[set].sampled as usize);
                sums.samples[set] = facts[..requests.map(<[Fact]>::len).sum()].to_vec();
            }
            groups.iter_mut().for_each(|group| group.samples[set] = Vec::new());
        }
        all
    }

    fn add_totals(&mut self, other: &Self) {
        for (ours, theirs) in self.notes.iter_mut().zip(&other.notes) {
            ours.count += theirs.count;
            ours.sum = ours.sum.saturating_add(theirs.sum);
            ours.example = ours.example.min(theirs.example);
        }
        self.sets.iter_mut().zip(&other.sets).for_each(|(ours, theirs)| ours.requests += theirs.requests);
        self.errors.extend(&other.errors);
    }
}
