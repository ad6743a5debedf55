//! The ids that only a comparison reveals: constants recur from run to run, and generated ids do not.
//!
//! ```text
//! base               head
//! /orders/17         /orders/58                   both become /orders/{id}
//! /carts/kqmzbade    /carts/xwplzqna              both become /carts/{id}
//! /carts/checkout    /carts/download              stay: both read like words
//! /status/200        /status/500                  stay: both are HTTP statuses
//! /orders/1041       /orders/1041, 1187           stay: the added id has no counterpart
//! ```
//!
//! Names that replace each other add up their evidence. If that is wrong, a renamed route is compared with its predecessor.
//! A name that replaces nothing must be certain, because a mistake would hide a new or vanished call.
//! Names that both sides have are never merged, so that none can hide the regression of another.

use crate::ids::{CONVINCING, Candidate, Format, MANY_NAMES, Vocabulary};
use std::collections::{BTreeMap, BTreeSet};

/// The template of each name with a regenerated id, given the names of the base and of the head.
pub(super) fn templates(sides: &[BTreeSet<&str>; 2]) -> BTreeMap<String, String> {
    let vocabulary = Vocabulary::of(sides);
    let mut routes: BTreeMap<String, Route<'_>> = BTreeMap::new();
    for side in 0..2 {
        for candidate in sides[side].difference(&sides[1 - side]).filter_map(|name| vocabulary.candidate(name)) {
            routes.entry(candidate.template.clone()).or_default().unmatched[side].push(candidate);
        }
    }

    routes.into_values().flat_map(Route::ids).map(|id| (id.name.to_owned(), id.template)).collect()
}

/// The names that may belong to one template.
#[derive(Default)]
struct Route<'a> {
    /// Those that only the base has, and those that only the head has.
    unmatched: [Vec<Candidate<'a>>; 2],
}

impl<'a> Route<'a> {
    /// The candidates that do belong to it.
    fn ids(mut self) -> Vec<Candidate<'a>> {
        let ids = self.take_replaced();
        if self.unmatched.iter().all(|side| side.len() >= MANY_NAMES) {
            return ids.into_iter().chain(self.unmatched.into_iter().flatten()).collect();
        }

        self.unmatched.iter_mut().for_each(|side| side.retain(|candidate| candidate.is_certain));
        let [base, head] = self.unmatched;

        if ids.is_empty() && (base.is_empty() || head.is_empty()) {
            return ids;
        }
        ids.into_iter().chain(base).chain(head).collect()
    }

    /// Removes the ids that have replaced others of the same format.
    fn take_replaced(&mut self) -> Vec<Candidate<'a>> {
        let is_unlike_words = |candidate: &Candidate<'_>| candidate.evidence > 0.0;

        let mut evidence: BTreeMap<Format<'a>, [f64; 2]> = BTreeMap::new();
        for (side, candidates) in self.unmatched.iter().enumerate() {
            for candidate in candidates.iter().filter(|candidate| is_unlike_words(candidate)) {
                evidence.entry(candidate.format.clone()).or_default()[side] += candidate.evidence;
            }
        }

        // Each side must have its share, or any id could replace a route.
        evidence.retain(|_, sides| sides.iter().all(|evidence| *evidence > CONVINCING / 2.0));
        let is_id =
            |candidate: &mut Candidate<'a>| is_unlike_words(candidate) && evidence.contains_key(&candidate.format);
        self.unmatched.iter_mut().flat_map(|side| side.extract_if(.., is_id)).collect()
    }
}
