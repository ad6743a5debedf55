//! Groups cycles by kind and object, and keeps the best example of each.

use crate::cycle::{Cycle, Doubts};
use crate::example::example;
use crate::value::digest;
use causet_checkers::order::Sort;
use causet_report::outcome::{Certainty, Race, RaceKind, fingerprint};
use foldhash::HashSet;
use std::cmp::Reverse;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

/// The occurrences of one race that have its best certainty.
struct Group<'a> {
    best: Cycle<'a>,
    /// Hashes of the sets of requests.
    occurrences: HashSet<u64>,
    routes: BTreeSet<&'a str>,
}

#[derive(Default)]
pub(crate) struct Findings<'a>(BTreeMap<(RaceKind, String), Group<'a>>);

fn certainty(cycle: &Cycle<'_>) -> Certainty {
    match cycle.doubts {
        _ if cycle.is_predicted => Certainty::Predicted,
        Doubts::NONE => Certainty::Observed,
        _ => Certainty::Possible,
    }
}

impl<'a> Findings<'a> {
    pub(crate) fn add(&mut self, cycle: Option<Cycle<'a>>) {
        let Some(cycle) = cycle else { return };
        let requests = cycle.requests();

        let group = match self.0.entry((cycle.kind, cycle.object.clone())) {
            Entry::Vacant(entry) => entry.insert(Group::of(cycle)),
            Entry::Occupied(entry) if certainty(&cycle) > certainty(&entry.get().best) => return,
            Entry::Occupied(entry) => {
                let group = entry.into_mut();
                if certainty(&cycle) < certainty(&group.best) {
                    *group = Group::of(cycle);
                } else if cycle.weakness() < group.best.weakness() {
                    group.best = cycle;
                }
                group
            }
        };

        group.occurrences.insert(requests.iter().fold(0, |hash, request| digest((hash, request.key))));
        group.routes.extend(requests.iter().map(|request| &*request.handler.route));
    }

    /// The best evidence first. A write of few columns is deliberate, so it ranks above one that saves a whole row.
    pub(crate) fn ranked(self) -> Vec<Race> {
        let mut groups: Vec<Group<'a>> = self.0.into_values().collect();
        groups.order_by_key(|group| {
            (group.best.weakness(), group.best.columns.len().max(1), Reverse(group.occurrences.len()))
        });
        groups.iter().map(Group::race).collect()
    }
}

impl<'a> Group<'a> {
    fn of(best: Cycle<'a>) -> Self {
        Self { best, occurrences: HashSet::default(), routes: BTreeSet::new() }
    }

    fn race(&self) -> Race {
        let best = &self.best;
        filled!(Race {
            kind: best.kind,
            object: best.object.clone(),
            columns: best.columns.iter().map(ToString::to_string).collect(),
            certainty: certainty(best),
            count: self.occurrences.len() as u64,
            routes: self.routes.iter().map(ToString::to_string).collect(),
            wrote_same_values: best.wrote_same,
            missing: best.doubts.facts().collect(),
            remedy: best.kind.remedy(best.events().all(|event| event.is_command())).to_owned(),
            fingerprint: fingerprint(&["race", best.kind.id(), &best.object]),
            example: example(best),
        })
    }
}
