//! What a comparison of calls has covered, and what it skipped.
//!
//! A trace counts as compared if traces with its root operation make a call that both groups have often enough to show any change.
//! Each operation whose latency was not tested is named, even if its traces count.

use super::added_ids::AddedIds;
use super::calls::{CallKind, Calls, Group};
use super::siblings::{Member, PossibleRoutes};
use super::structure::MIN_VISITS_OF_TEST;
use crate::change::least_p_value;
use causet_checkers::order::Sort;
use causet_report::outcome::{CallChange, Coverage, Doubt, Judge, OmissionEffect};
use causet_traces::calls::Operation;
use std::collections::{BTreeMap, BTreeSet};

/// Why the latency of a call was not tested.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Obstacle {
    OnlyInBase,
    OnlyInHead,
    NoDuration,
    TooFewCalls,
}

impl Obstacle {
    fn of(base: Option<&Group>, head: Option<&Group>, chance: f64) -> Option<Self> {
        let Some(base) = base else { return Some(Self::OnlyInHead) };
        let Some(head) = head else { return Some(Self::OnlyInBase) };
        let samples = [base, head].map(|group| group.stats.traces.min(group.durations.len() as u64));
        if samples.contains(&0) {
            return Some(Self::NoDuration);
        }
        (least_p_value(samples) >= chance).then_some(Self::TooFewCalls)
    }

    fn state(self) -> &'static str {
        match self {
            Self::OnlyInBase => "only in the base",
            Self::OnlyInHead => Coverage::ONLY_IN_HEAD,
            Self::NoDuration => "without durations",
            Self::TooFewCalls => "too rare for a latency test",
        }
    }
}

struct SkippedCall {
    name: String,
    /// The median in the head relative to the base. A report has room for few names, so the most suspicious come first.
    slowdown: f64,
}

/// Counts the calls while they are compared.
pub(super) struct CoveredCalls<'a> {
    base: &'a Calls,
    head: &'a Calls,
    added_ids: &'a AddedIds<'a>,
    /// The root operations of the traces that have a compared call.
    roots: BTreeSet<&'a Operation<String>>,
    skipped: BTreeMap<Obstacle, Vec<SkippedCall>>,
    possible_routes: PossibleRoutes<'a>,
}

impl<'a> CoveredCalls<'a> {
    pub(super) fn new(base: &'a Calls, head: &'a Calls, added_ids: &'a AddedIds<'a>) -> Self {
        let possible_routes = PossibleRoutes::default();
        Self { base, head, added_ids, roots: BTreeSet::new(), skipped: BTreeMap::new(), possible_routes }
    }

    /// Adds a kind of call that was tested at the significance level `chance`.
    pub(super) fn add(&mut self, kind: &'a CallKind, change: &CallChange, chance: f64) {
        let (base, head) = (self.base.groups.get(kind), self.head.groups.get(kind));
        if let Some((base, head)) = base.zip(head).filter(|(base, head)| can_show_change(base, head)) {
            self.roots.extend(base.by_root.keys().chain(head.by_root.keys()));
        }

        // A call between services is also a call of its operation, and inner spans are up to the instrumentation.
        if kind.caller.is_some() || kind.is_inner {
            return;
        }

        let member = Member { call: kind, base, head, weight: change.weight };
        if let Some(route) = self.added_ids.route_with_added_id(kind) {
            self.possible_routes.add_to_route(route.callee, member);
        }
        if let Some(obstacle) = Obstacle::of(base, head, chance) {
            let [before, now] = [base, head].map(|group| group.map_or(1, |group| group.stats.p50_ns.max(1)) as f64);
            let name = format!("{} `{}`", change.service, change.title());
            self.skipped.entry(obstacle).or_default().push(SkippedCall { name, slowdown: now / before });
            self.possible_routes.add_untested(member);
        }
    }

    /// `would_fail` says whether the change from one group to another fails the run.
    pub(super) fn finish(self, would_fail: impl Fn(&Group, &Group) -> bool) -> Coverage {
        let given = self.base.traces.traces + self.head.traces.traces;
        let roots = self.base.roots.iter().chain(&self.head.roots);
        let compared: u64 = roots.filter(|(root, _)| self.roots.contains(root)).map(|(_, traces)| traces).sum();

        let mut coverage = Coverage::given(Judge::Changes, given).decided(compared);
        let effect = if compared == 0 { OmissionEffect::Unknown } else { OmissionEffect::Named };
        coverage.omit(given - compared, "skipped", effect);
        for (obstacle, mut calls) in self.skipped {
            calls.order_by(|a, b| b.slowdown.total_cmp(&a.slowdown));
            coverage.list(&Vec::from_iter(calls.into_iter().map(|call| call.name)), "operation", obstacle.state());
        }

        let worse = self.possible_routes.worse(|base, head| can_show_change(base, head) && would_fail(base, head));
        for Operation { service, name, .. } in worse {
            let reason = format!("{service} `{name}` and similar operations became worse, if they are one route");
            coverage.ask(Doubt::PossibleIds, 0, &reason);
        }
        coverage
    }
}

/// Errors and structure need fewer calls than latency, and no times at all. But if calls end on one side only, the outcomes on the
/// other side are not known either.
fn can_show_change(base: &Group, head: &Group) -> bool {
    base.stats.traces.min(head.stats.traces) >= MIN_VISITS_OF_TEST
        && base.durations.is_empty() == head.durations.is_empty()
}
