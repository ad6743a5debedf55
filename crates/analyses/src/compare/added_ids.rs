//! Routes to which one side of a comparison has added an id, as `/orders/1187` beside the `/orders/1041` of both sides.
//!
//! Such an id is no new or vanished call. But no repair merges these names, because a slow `/reports/2024` would then hide that
//! `/reports/2023` became slower. So this module adds up their calls, and `siblings.rs` tests their errors
//! and latency together.
//!
//! A request with an added id must make the same calls as the route's requests in the base. Otherwise it is a new call after all.

use super::calls::{CallKind, Calls, PerTrace};
use super::number::Number;
use causet_traces::calls::Operation;
use causet_traces::ids::{ID_PLACEHOLDER, certain_templates};
use std::collections::{BTreeMap, BTreeSet};

/// The calls of one route by one caller.
#[derive(Default)]
struct RouteNumbers {
    of_all_ids: Number,
    of_unshared_ids: Number,
    has_shared_id: bool,
    has_unshared_id: bool,
    makes_other_calls: bool,
}

/// All requests of a route in the base, and those with added ids in the head.
#[derive(Default)]
struct Requests {
    traces: [u64; 2],
    calls: BTreeMap<CallKind, [PerTrace; 2]>,
}

impl Requests {
    fn differ(&self, chance: f64) -> bool {
        !self.traces.contains(&0)
            && self.calls.values().any(|sums| Number::in_samples(*sums, self.traces).difference(chance).is_some())
    }
}

pub(super) struct AddedIds<'a> {
    /// Of the names whose ids are certain.
    templates: BTreeMap<&'a str, String>,
    /// The names that both sides have.
    shared: BTreeSet<&'a str>,
    /// By the kind of call with its template for a name, and without its work.
    routes: BTreeMap<CallKind, RouteNumbers>,
}

impl<'a> AddedIds<'a> {
    /// `kinds` are the calls of both sides.
    pub(super) fn new(kinds: &[&CallKind], base: &'a Calls, head: &'a Calls, chance: f64) -> Self {
        let names = [base, head].map(|calls| BTreeSet::from_iter(calls.groups.keys().map(|call| &*call.callee.name)));
        let shared = &names[0] & &names[1];
        let mut added = Self { templates: certain_templates(&names), shared, routes: BTreeMap::new() };

        for call in kinds {
            let Some(route) = added.route_of(call) else { continue };
            let (route, number) = (added.routes.entry(route).or_default(), Number::in_traces(call, base, head));
            route.of_all_ids = route.of_all_ids + number;
            if added.shared.contains(&*call.callee.name) {
                // A shared `/orders/{id}` does not count: a new name beside it may be a route that only looks like an id.
                route.has_shared_id |= added.templates.contains_key(&*call.callee.name);
            } else {
                route.of_unshared_ids = route.of_unshared_ids + number;
                route.has_unshared_id = true;
            }
        }
        added.routes.retain(|_, route| route.has_shared_id && route.has_unshared_id);

        for route in added.routes_with_other_calls([base, head], chance) {
            added.routes.entry(route).and_modify(|route| route.makes_other_calls = true);
        }
        added
    }

    /// The routes whose added requests make more or fewer of some call than all their requests in the base.
    fn routes_with_other_calls(&self, sides: [&Calls; 2], chance: f64) -> Vec<CallKind> {
        let mut requests: BTreeMap<CallKind, Requests> = BTreeMap::new();
        for (side, calls) in sides.into_iter().enumerate() {
            let is_counted = |root: &Operation<String>| side == 0 || !sides[0].roots.contains_key(root);
            let mut routes_by_root = BTreeMap::new();
            for (root, traces) in calls.roots.iter().filter(|(root, _)| is_counted(root)) {
                let request = CallKind {
                    caller: None,
                    callee: root.clone(),
                    work: String::new(),
                    is_inner: false,
                    is_message: false,
                };
                let Some(route) = self.route_with_added_id(&request) else { continue };
                requests.entry(route.clone()).or_default().traces[side] += traces;
                routes_by_root.insert(root, route);
            }

            for (call, group) in calls.groups.iter().filter(|(call, _)| !call.is_inner) {
                for (root, sums) in &group.by_root {
                    let Some(route) = routes_by_root.get(root) else { continue };
                    let call = self.route_of(call).unwrap_or_else(|| call.clone());
                    requests.entry(route.clone()).or_default().calls.entry(call).or_default()[side] += *sums;
                }
            }
        }

        requests.retain(|_, requests| requests.differ(chance));
        requests.into_keys().collect()
    }

    fn route_of(&self, call: &CallKind) -> Option<CallKind> {
        // A repair may have merged some ids of the route.
        let name = &call.callee.name;
        let template = self.templates.get(&**name).or(name.contains(ID_PLACEHOLDER).then_some(name))?;

        let callee = Operation { name: template.clone(), ..call.callee.clone() };
        Some(CallKind {
            caller: call.caller.clone(),
            callee,
            work: String::new(),
            is_inner: call.is_inner,
            is_message: call.is_message,
        })
    }

    /// The call with its template for a name, if one side has added an id to its route.
    pub(super) fn route_with_added_id(&self, call: &CallKind) -> Option<CallKind> {
        self.route_of(call).filter(|route| self.routes.contains_key(route))
    }

    /// Whether the number of calls with one name has changed only because they are spread over other ids.
    pub(super) fn explains(&self, call: &CallKind, number: Number, chance: f64) -> bool {
        let Some(route) = self.route_of(call).and_then(|route| self.routes.get(&route)) else { return false };

        // A single call with a new id must not let the route's other calls drown the change of a shared one.
        let is_shared = self.shared.contains(&*call.callee.name);
        let exceeds_unshared_ids = is_shared && (number + route.of_unshared_ids).confirms(number, chance);
        !route.makes_other_calls && !exceeds_unshared_ids && !route.of_all_ids.confirms(number, chance)
    }
}
