//! What a comparison of calls has covered, and what it skipped.
//!
//! A trace counts as compared if traces with its root operation make a call that both groups have often enough to show any change.
//! Each operation whose latency was not tested is named, even if its traces count.
//!
//! Untested operations whose names may differ only in ids are also tested together. That they are one route is a guess, so a
//! regression among them makes the verdict unknown.

use super::calls::{CallKind, Calls, Group};
use super::structure::MIN_VISITS_OF_TEST;
use crate::change::least_p_value;
use causet_checkers::order::Sort;
use causet_report::outcome::{CallChange, Coverage, Judge, OmissionEffect};
use causet_traces::calls::Operation;
use causet_traces::ids::{self, ID_PLACEHOLDER, IdStyles, SEVERAL_NAMES};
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
            Self::OnlyInHead => "only in the head",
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

/// What suggests that some names are one route.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Hint {
    /// Their segments look like ids.
    Form,
    /// Each side has several that differ in one segment. Those that recur are kept apart, lest new routes pass for a regression.
    Number { recurs: bool },
}

/// The untested calls of what may be one route.
#[derive(Default)]
struct PossibleRoute<'a> {
    names: BTreeSet<String>,
    base: Vec<&'a Group>,
    head: Vec<&'a Group>,
}

impl PossibleRoute<'_> {
    fn is_plausible(&self, hint: Hint) -> bool {
        match hint {
            Hint::Form => self.names.len() > 1,
            Hint::Number { .. } => self.names.len().min(self.base.len()).min(self.head.len()) >= SEVERAL_NAMES,
        }
    }
}

/// Counts the calls while they are compared.
pub(super) struct CoveredCalls<'a> {
    base: &'a Calls,
    head: &'a Calls,
    /// The root operations of the traces that have a compared call.
    roots: BTreeSet<&'a Operation<String>>,
    skipped: BTreeMap<Obstacle, Vec<SkippedCall>>,
    possible_routes: BTreeMap<(Operation<String>, Hint), PossibleRoute<'a>>,
}

impl<'a> CoveredCalls<'a> {
    pub(super) fn new(base: &'a Calls, head: &'a Calls) -> Self {
        Self { base, head, roots: BTreeSet::new(), skipped: BTreeMap::new(), possible_routes: BTreeMap::new() }
    }

    /// Adds a kind of call that was tested at the significance level `chance`.
    pub(super) fn add(&mut self, kind: &CallKind, change: &CallChange, chance: f64) {
        let (base, head) = (self.base.groups.get(kind), self.head.groups.get(kind));
        if let Some((base, head)) = base.zip(head).filter(|(base, head)| can_show_change(base, head)) {
            self.roots.extend(base.by_root.keys().chain(head.by_root.keys()));
        }

        // A call between services is also a call of its operation, and inner spans are up to the instrumentation.
        if kind.caller.is_none()
            && !kind.is_inner
            && let Some(obstacle) = Obstacle::of(base, head, chance)
        {
            let [before, now] = [base, head].map(|group| group.map_or(1, |group| group.stats.p50_ns.max(1)) as f64);
            let name = format!("{} `{}`", change.service, change.title());
            self.skipped.entry(obstacle).or_default().push(SkippedCall { name, slowdown: now / before });

            let name = &kind.callee.name;
            let template = ids::template(name, IdStyles::Possible).map(|template| template.text);
            let by_form = template.or_else(|| name.contains(ID_PLACEHOLDER).then(|| name.clone()));
            let by_number = Hint::Number { recurs: base.is_some() && head.is_some() };
            let guesses = ids::templates_of_each_segment(name).map(|template| (template, by_number));
            for (name, hint) in guesses.chain(by_form.map(|template| (template, Hint::Form))) {
                let route = self.possible_routes.entry((Operation { name, ..kind.callee.clone() }, hint)).or_default();
                route.names.insert(kind.callee.name.clone());
                route.base.extend(base);
                route.head.extend(head);
            }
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

        let mut worse = BTreeSet::new();
        for ((operation, _), route) in
            self.possible_routes.iter().filter(|((_, hint), route)| route.is_plausible(*hint))
        {
            let (base, head) = (Group::pooled(&route.base), Group::pooled(&route.head));
            if can_show_change(&base, &head) && would_fail(&base, &head) {
                worse.insert(operation);
            }
        }
        for Operation { service, name, .. } in worse {
            let advice = "its spans have several names, which may differ only in ids; name them after their routes";
            coverage.doubt(format!("{service} `{name}` became worse, if it is one route"), advice.to_owned());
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
