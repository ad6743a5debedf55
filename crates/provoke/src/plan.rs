//! Which pairs of requests are tried, and in which order.

use crate::candidates::Candidate;
use causet_checkers::order::Sort;
use std::collections::BTreeSet;

/// Two positions in the list of candidates; `first <= second`, and the first one has written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Pair {
    pub first: usize,
    pub second: usize,
}

/// The most promising pairs come first, for a search that a limit ends.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Priority {
    Itself,
    SharedTable,
    /// What a request reads is not seen, so it may still depend on the writes of the other.
    NoSharedTable,
    Repeat,
}

/// Each request that wrote with itself, and with its partners.
pub(crate) fn pairs(candidates: &[Candidate<'_>], nearby: usize) -> Vec<Pair> {
    let mut seen = BTreeSet::new();
    let mut pairs = Vec::new();

    for (first, one) in candidates.iter().enumerate().filter(|(_, candidate)| candidate.has_written()) {
        for second in std::iter::once(first).chain(partners(candidates, first, nearby)) {
            let other = &candidates[second];
            let actions = (&one.actor.action, &other.actor.action);
            let is_new = seen.insert((first == second, actions.0.min(actions.1), actions.0.max(actions.1)));

            let priority = match is_new {
                false => Priority::Repeat,
                true if first == second => Priority::Itself,
                true if one.shares_table_with(other) || actions.0.route == actions.1.route => Priority::SharedTable,
                true => Priority::NoSharedTable,
            };
            pairs.push((priority, Pair { first, second }));
        }
    }

    pairs.order_by_key(|(priority, _)| *priority);
    pairs.into_iter().map(|(_, pair)| pair).collect()
}

/// The next `nearby` candidates, as many of those that wrote, and as many of those that wrote one of the same tables. A request that
/// the test has repeated exactly is the pair of the first with itself.
fn partners(candidates: &[Candidate<'_>], first: usize, nearby: usize) -> BTreeSet<usize> {
    let one = &candidates[first];
    let later = (first + 1..candidates.len()).filter(|at| candidates[*at].recorded.request != one.recorded.request);

    let mut partners = BTreeSet::new();
    partners.extend(later.clone().take(nearby));
    partners.extend(later.clone().filter(|at| candidates[*at].has_written()).take(nearby));
    partners.extend(later.filter(|at| one.shares_table_with(&candidates[*at])).take(nearby));
    partners
}

/// The pairs that the user has named: each request of one route with itself, or with the next one of a second route. So that a fix
/// is tried like its race, each request also gets those partners of the route that a whole search would have given it.
pub(crate) fn named_pairs(
    candidates: &[Candidate<'_>],
    route: &str,
    other_route: Option<&str>,
    nearby: usize,
) -> Vec<Pair> {
    let mut pairs = Vec::new();
    for (first, one) in candidates.iter().enumerate().filter(|(_, candidate)| candidate.has_written()) {
        let wanted = other_route.filter(|_| one.recorded.route == route).unwrap_or(route);
        let is_wanted = |at: &usize| candidates[*at].recorded.route == wanted;

        let mut seconds = partners(candidates, first, nearby);
        seconds.extend(match other_route {
            None => Some(first),
            Some(_) => (first + 1..candidates.len()).find(is_wanted),
        });
        pairs.extend(seconds.into_iter().filter(is_wanted).map(|second| Pair { first, second }));
    }
    pairs
}
