//! Tests operations together if their names may differ only in ids that no repair has merged, since each has few calls.
//!
//! - Those that both sides have are compared at the same mix of names. That is valid whether or not they are one route, so a rise
//!   of their errors is a change like any other.
//! - Those whose latency was not tested are compared as one group, and so are all ids of a route to which one side has added one.
//!   That they are one route is a guess, so a regression among them makes the verdict unknown.

use super::calls::{CallKind, Calls, Group};
use super::difference::{Difference, errors};
use crate::change::{CHANCE, shares_differ};
use causet_report::statistics::hashed;
use causet_traces::calls::Operation;
use causet_traces::ids::{self, ID_PLACEHOLDER, IdStyles, SEVERAL_NAMES};
use std::collections::{BTreeMap, BTreeSet};

/// What suggests that some names are one route.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Hint {
    /// Their segments look like ids.
    Form,
    /// They differ in one segment. Those that recur are kept apart, lest new routes pass for a regression.
    Segment { recurs: bool },
    /// One side has added an id to those that both have.
    AddedId,
}

/// The template that some operations may have in common.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Guess {
    route: Operation<String>,
    hint: Hint,
}

/// The routes to which a call may belong. `recurs` says whether both sides have it.
fn guesses(call: &CallKind, recurs: bool) -> impl Iterator<Item = Guess> {
    let name = &call.callee.name;
    let guess = |name, hint| Guess { route: Operation { name, ..call.callee.clone() }, hint };

    let template = ids::template(name, IdStyles::Possible).map(|template| template.text);
    let by_form = template.or_else(|| name.contains(ID_PLACEHOLDER).then(|| name.clone()));
    let by_segment = ids::templates_of_each_segment(name).map(move |name| guess(name, Hint::Segment { recurs }));
    by_segment.chain(by_form.map(|name| guess(name, Hint::Form)))
}

/// A kind of call that both sides have.
#[derive(Clone, Copy)]
struct Recurring<'a> {
    call: &'a CallKind,
    before: &'a Group,
    after: &'a Group,
}

impl Recurring<'_> {
    fn weight(self) -> u64 {
        self.before.stats.traces.min(self.after.stats.traces)
    }

    /// The share of failed calls in the base and in the head. Another mix of requests may explain a rise.
    fn error_rates(self) -> [f64; 2] {
        let [before, after] = [self.before, self.after].map(|group| group.stats.error_rate());
        let may_be_explained = after > before && self.before.is_mixed();
        let expected = if may_be_explained { self.before.with_mix_of(self.after).stats.error_rate() } else { before };
        [before.max(expected), after]
    }
}

/// The rises of errors that are significant only together with those of siblings. Each call alone is tested at `own_chance`.
pub(super) fn spread_errors<'a>(
    calls: impl Iterator<Item = &'a CallKind>,
    base: &'a Calls,
    head: &'a Calls,
    own_chance: f64,
) -> BTreeMap<&'a CallKind, Difference> {
    let mut routes: BTreeMap<Guess, Vec<Recurring<'_>>> = BTreeMap::new();
    for call in calls.filter(|call| call.caller.is_none()) {
        let Some((before, after)) = base.groups.get(call).zip(head.groups.get(call)) else { continue };
        // A change of its own is no evidence against the others.
        if errors(before, after, own_chance).is_some() {
            continue;
        }
        for guess in guesses(call, true) {
            routes.entry(guess).or_default().push(Recurring { call, before, after });
        }
    }
    routes.retain(|_, siblings| siblings.iter().any(|it| it.call.callee != siblings[0].call.callee));

    // The routes share one level of significance, which adds to that of the single calls.
    let chance = CHANCE / (3 * routes.len().max(1)) as f64;
    let mut rises: BTreeMap<&CallKind, Difference> = BTreeMap::new();
    for siblings in routes.values() {
        let Some(together) = rise_at_same_mix(siblings, base, head, chance) else { continue };

        // A sibling with a stray error is not to blame.
        for sibling in siblings {
            let own = Difference::of_errors(sibling.error_rates());
            if own.severity >= together.severity
                && together.severity > rises.get(sibling.call).and_then(|known| known.severity)
            {
                rises.insert(sibling.call, Difference { severity: together.severity, ..own });
            }
        }
    }
    rises
}

/// Compares the errors of siblings as if both sides had called each one equally often (direct standardization).
fn rise_at_same_mix(siblings: &[Recurring<'_>], base: &Calls, head: &Calls, chance: f64) -> Option<Difference> {
    let weight: u64 = siblings.iter().map(|sibling| sibling.weight()).sum();
    let rates = siblings.iter().fold([0.0; 2], |sums, sibling| {
        let (rates, share) = (sibling.error_rates(), sibling.weight() as f64 / weight.max(1) as f64);
        [0, 1].map(|side| sums[side] + share * rates[side])
    });

    // One trace may call all siblings, so the sample is no larger than the traces of their root operations.
    let traces_with = |calls: &Calls| -> u64 {
        let groups = siblings.iter().filter_map(|sibling| calls.groups.get(sibling.call));
        let roots = BTreeSet::from_iter(groups.flat_map(|group| group.by_root.keys()));
        roots.into_iter().filter_map(|root| calls.roots.get(root)).sum()
    };
    let sample = weight.min(traces_with(base)).min(traces_with(head));

    let has_risen = rates[1] > rates[0] && shares_differ(rates.map(|rate| (rate, sample)), chance);
    has_risen.then(|| Difference::of_errors(rates))
}

/// A kind of call that may belong to a route.
#[derive(Clone, Copy)]
pub(super) struct Member<'a> {
    pub call: &'a CallKind,
    pub base: Option<&'a Group>,
    pub head: Option<&'a Group>,
    /// Of its own change.
    pub weight: f64,
}

/// The calls of what may be one route.
#[derive(Default)]
struct PossibleRoute<'a>(Vec<Member<'a>>);

impl<'a> PossibleRoute<'a> {
    fn is_plausible(&self, hint: Hint) -> bool {
        let names = BTreeSet::from_iter(self.0.iter().map(|member| &member.call.callee.name)).len();
        match hint {
            Hint::Form | Hint::AddedId => names > 1,
            Hint::Segment { .. } => self.sides().iter().all(|side| side.len().min(names) >= SEVERAL_NAMES),
        }
    }

    /// The groups of the base and of the head, each with a hash of its name.
    fn sides(&self) -> [Vec<(u64, &'a Group)>; 2] {
        [0, 1].map(|side| {
            let named = |it: &Member<'a>| Some((hashed(&it.call.callee.name), [it.base, it.head][side]?));
            self.0.iter().filter_map(named).collect()
        })
    }

    /// More calls with a name that was always slow are no regression, so it must also show at the same mix of names.
    fn is_worse(&self, would_fail: impl Fn(&Group, &Group) -> bool) -> bool {
        let [base, head] = self.sides().map(|groups| Group::pooled(&groups));
        would_fail(&base, &head) && would_fail(&base.with_names_of(&head), &head)
    }

    /// The operation of the head that changed most, or else a new one. A report can't name the template, because redaction does
    /// not know the guessed templates of a statement.
    fn example(&self) -> Option<&'a Operation<String>> {
        let in_head = self.0.iter().filter(|member| member.head.is_some());
        let most = in_head.max_by(|a, b| a.weight.total_cmp(&b.weight).then(a.base.is_none().cmp(&b.base.is_none())));
        most.map(|member| &member.call.callee)
    }
}

/// Calls by the routes to which they may belong.
#[derive(Default)]
pub(super) struct PossibleRoutes<'a>(BTreeMap<Guess, PossibleRoute<'a>>);

impl<'a> PossibleRoutes<'a> {
    pub(super) fn add_untested(&mut self, member: Member<'a>) {
        for guess in guesses(member.call, member.base.is_some() && member.head.is_some()) {
            self.0.entry(guess).or_default().0.push(member);
        }
    }

    /// Adds any call of a route with added ids.
    pub(super) fn add_to_route(&mut self, route: Operation<String>, member: Member<'a>) {
        self.0.entry(Guess { route, hint: Hint::AddedId }).or_default().0.push(member);
    }

    /// An operation of each route that became worse. `would_fail` compares the calls of the base with those of the head.
    pub(super) fn worse(&self, would_fail: impl Fn(&Group, &Group) -> bool) -> BTreeSet<&'a Operation<String>> {
        let worse =
            self.0.iter().filter(|(guess, route)| route.is_plausible(guess.hint) && route.is_worse(&would_fail));
        worse.filter_map(|(_, route)| route.example()).collect()
    }
}
