//! Groups cycles by kind and object, and keeps the best example of each.
//!
//! Reports show a Redis key as its prefix and the parts that the route has too, such as `lock:report:*`. Keys without
//! either are one object, `*`.

use crate::cycle::{Cycle, Doubts, Event};
use crate::example::{example, span_of};
use crate::remedy::remedy;
use crate::request::{Handler, Request, SpanKey, Step};
use crate::snapshots::depends_on_isolation;
use causet_checkers::order::Sort;
use causet_report::outcome::{Certainty, Race, RaceKind, fingerprint};
use causet_traces::transactions::digest;
use foldhash::HashSet;
use std::cmp::Reverse;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

/// The occurrences of one race that have its best certainty.
struct Group<'a> {
    best: Cycle<'a>,
    /// Hashes of the sets of requests.
    occurrences: HashSet<u64>,
    /// A request of each handler.
    handlers: BTreeMap<&'a Handler, &'a Request>,
    /// Whether all of them assume a level that nothing states.
    depends_on_isolation: bool,
}

#[derive(Default)]
pub(crate) struct Findings<'a> {
    groups: BTreeMap<(RaceKind, String), Group<'a>>,
    /// By request: the tables on which it is part of a race.
    racing: foldhash::HashMap<SpanKey, HashSet<u64>>,
}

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
        for event in cycle.events() {
            let tables = self.racing.entry(event.request().key).or_default();
            if let Event::Access(step) = event {
                tables.insert(step.site.table);
            }
        }

        let assumes_level = certainty(&cycle) == Certainty::Possible && depends_on_isolation(&cycle);
        let group = match self.groups.entry((cycle.kind, cycle.object.clone())) {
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

        group.depends_on_isolation &= assumes_level;
        group.occurrences.insert(requests.iter().fold(0, |hash, request| digest((hash, request.key))));
        group.handlers.extend(requests.into_iter().map(|request| (&*request.handler, request)));
    }

    pub(crate) fn has_request(&self, request: &Request) -> bool {
        self.racing.contains_key(&request.key)
    }

    /// A race on another table is no substitute, since the user may accept that one as harmless.
    pub(crate) fn has_table_of(&self, step: Step<'_>) -> bool {
        self.racing.get(&step.request.key).is_some_and(|tables| tables.contains(&step.site.table))
    }

    /// The best evidence first. A write of few columns is deliberate, so it ranks above one that saves a whole row.
    pub(crate) fn ranked(self) -> Vec<Race> {
        let mut groups: Vec<Group<'a>> = self.groups.into_values().collect();
        groups.order_by_key(|group| {
            (group.best.weakness(), group.best.columns.len().max(1), Reverse(group.occurrences.len()))
        });
        groups.iter().map(Group::race).collect()
    }
}

impl<'a> Group<'a> {
    fn of(best: Cycle<'a>) -> Self {
        Self { best, occurrences: HashSet::default(), handlers: BTreeMap::new(), depends_on_isolation: true }
    }

    fn race(&self) -> Race {
        let best = &self.best;
        let routes: BTreeSet<String> = self.handlers.keys().map(|handler| handler.route.clone()).collect();
        let shown = best.requests();
        let others =
            self.handlers.values().filter(|other| shown.iter().all(|request| request.handler != other.handler));

        Race {
            kind: best.kind,
            object: best.object.clone(),
            columns: best.columns.iter().map(ToString::to_string).collect(),
            certainty: certainty(best),
            count: self.occurrences.len() as u64,
            routes: routes.into_iter().collect(),
            wrote_same_values: best.wrote_same,
            missing: best.doubts.facts().collect(),
            depends_on_isolation: self.depends_on_isolation,
            remedy: remedy(best).to_owned(),
            fingerprint: fingerprint(&["race", best.kind.id(), &best.object]),
            example: example(best),
            other_requests: others.map(|request| span_of(request)).collect(),
        }
    }
}
