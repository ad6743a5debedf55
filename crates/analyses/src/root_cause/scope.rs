//! The scope of a change: the value of a column that separates bad calls from good ones.
//!
//! If three pods on two hosts of one zone are slow, each pod and each host has more bad calls than the rest. But only the zone
//! leaves none unexplained, so it makes the outcomes most likely.
//!
//! A value is *sharp* if it has over 80 % of the bad calls, at over four times the rate of the rest.

use super::calls::parties::Column;
use super::share::Share;
use super::significance::discoveries;
use causet_checkers::order::Sort;
use std::collections::BTreeMap;

/// A call or an instance.
pub(super) struct Case<'a> {
    pub values: Vec<(Column, &'a str)>,
    pub is_bad: bool,
}

/// A value whose cases are bad more than twice as often as the others.
pub(super) struct Separator<'a> {
    pub column: Column,
    pub value: &'a str,
    pub inside: Share,
    pub outside: Share,
    pub is_significant: bool,
}

impl Separator<'_> {
    /// Whether the change is hardly seen elsewhere.
    pub(super) fn is_sharp(&self) -> bool {
        self.is_sharp_beyond(0.0)
    }

    /// The same if a share of all cases is bad anyway.
    pub(super) fn is_sharp_beyond(&self, usual: f64) -> bool {
        let [inside, outside] = [self.inside, self.outside]
            .map(|part| part.with_affected(part.some.saturating_sub((usual * part.all as f64).round() as u64)));
        self.is_significant && inside.some > 4 * outside.some && inside.value() > 4.0 * outside.value()
    }

    fn log_likelihood(&self) -> f64 {
        [self.inside, self.outside].iter().map(|part| part.all as f64 * part.log_likelihood(part.value())).sum()
    }
}

/// The values that separate some cases, the best first.
pub(super) fn search<'a>(cases: &[Case<'a>]) -> Vec<Separator<'a>> {
    let mut all = Share::default();
    let mut shares: BTreeMap<(Column, &str), Share> = BTreeMap::new();
    for case in cases {
        let share = Share::of(case.is_bad.into(), 1);
        all.merge(share);
        case.values.iter().for_each(|value| shares.entry(*value).or_default().merge(share));
    }

    let are_significant = discoveries(shares.values().map(|inside| inside.test(all.minus(*inside))));
    let mut found = Vec::new();
    for (((column, value), inside), is_significant) in shares.into_iter().zip(are_significant) {
        let outside = all.minus(inside);
        if outside.all > 0 && inside.value() > 2.0 * outside.value() {
            found.push(Separator { column, value, inside, outside, is_significant });
        }
    }
    found.order_by(|a, b| b.log_likelihood().total_cmp(&a.log_likelihood()));
    found
}
