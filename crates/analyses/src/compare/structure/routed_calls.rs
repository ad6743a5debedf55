//! Keeps the lines of a caller valid after the spans of its callee are renamed from paths to their route.

use super::aliases::FileNames;
use super::snapshot::{Fact, Presence, listed_calls};
use super::{Structure, StructureSnapshot};
use std::collections::BTreeSet;

impl StructureSnapshot {
    /// The names of its handlers and calls.
    pub(super) fn names(&self) -> FileNames {
        self.handlers.keys().cloned().chain(self.handlers.values().flat_map(listed_calls)).collect()
    }

    /// The same file, but with a route in the place of the called paths that a run only knows by that route.
    pub fn with_routed_calls(&self, run: &Structure) -> Self {
        let names = self.names();
        let mut routed = self.clone();
        for (name, facts) in &mut routed.handlers {
            let Some(handler) = run.handlers.get(name) else { continue };
            for (route, counts) in &handler.calls {
                // If the spans still have paths in their names, the caller asks for another path than before.
                let has_paths = run.handlers.get(route).is_some_and(|callee| !callee.paths.is_empty());
                if has_paths || counts.target.is_unanswered {
                    continue;
                }

                let mut paths = names.paths_of(route);
                paths.retain(|path| !handler.calls.contains_key(*path));
                if !paths.is_empty() {
                    *facts = joined(facts, &paths, route);
                }
            }
        }
        routed
    }
}

/// What some facts imply if the calls of these paths can't be told apart.
fn joined(facts: &BTreeSet<Fact>, paths: &[&str], route: &str) -> BTreeSet<Fact> {
    let is_path = |call: &String| paths.contains(&call.as_str());
    let renamed = |call: &String| if is_path(call) { route.to_owned() } else { call.clone() };

    let mut total: Option<Range> = None;
    let mut others = BTreeSet::new();
    for fact in facts {
        match fact {
            Fact::Calls { call, presence, min, max } if is_path(call) => {
                let range = Range { presence: *presence, min: *min, max: *max };
                total = Some(total.map_or(range, |total| total.plus(range)));
            }
            Fact::Order { first: one, second: other } | Fact::Parallel { one, other }
                if one != other && is_path(one) && is_path(other) => {}
            Fact::Order { first, second } => {
                others.insert(Fact::Order { first: renamed(first), second: renamed(second) });
            }
            Fact::Parallel { one, other } => {
                others.insert(Fact::Parallel { one: renamed(one), other: renamed(other) });
            }
            Fact::IgnoresErrors { call } => _ = others.insert(Fact::IgnoresErrors { call: renamed(call) }),
            Fact::Calls { .. } | Fact::MostlyFails => _ = others.insert(fact.clone()),
        }
    }

    // A call between two paths is neither before nor after their route.
    let is_between = |fact: &&Fact| match fact {
        Fact::Order { first, second } if first != second && (first == route || second == route) => {
            others.contains(&Fact::Order { first: second.clone(), second: first.clone() })
        }
        _ => false,
    };
    let calls = total.map(|Range { presence, min, max }| Fact::Calls { call: route.to_owned(), presence, min, max });
    others.iter().filter(|fact| !is_between(fact)).cloned().chain(calls).collect()
}

/// How often the visits that make a call make it.
#[derive(Clone, Copy)]
struct Range {
    presence: Presence,
    min: u64,
    max: u64,
}

impl Range {
    fn plus(self, other: Self) -> Self {
        let max = self.max.saturating_add(other.max);
        match (self.presence, other.presence) {
            (Presence::Always, Presence::Always) => Self { min: self.min.saturating_add(other.min), max, ..self },
            (Presence::Always, _) => Self { max, ..self },
            (_, Presence::Always) => Self { max, ..other },
            _ => Self { presence: Presence::Optional, min: self.min.min(other.min), max },
        }
    }
}
