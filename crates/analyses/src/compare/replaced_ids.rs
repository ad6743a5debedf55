//! Calls that have moved to names which differ in one segment, as from `/users/alice` to `/users/bob`.
//!
//! No form tells such an id from a route. If the names are one route, nothing has changed; otherwise a call is gone.

use super::calls::{CallKind, Calls};
use super::number::Number;
use causet_traces::calls::Operation;
use causet_traces::ids::templates_of_each_segment;
use std::collections::BTreeMap;
use std::iter::repeat;

const MIN_LETTERS_OF_WORD: usize = 3;

/// The first segment of a path is taken for a route. One with digits has a form that tells an id from a version or a status,
/// unless it begins with a word, as `bob2` does.
pub(super) fn possible_routes(name: &str) -> impl Iterator<Item = String> {
    let digits = |text: &str| text.bytes().filter(u8::is_ascii_digit).count();
    let replaces_word = move |route: &str| {
        let from_segment = name.bytes().zip(route.bytes().chain(repeat(0))).skip_while(|(own, other)| own == other);
        from_segment.take_while(|(own, _)| own.is_ascii_alphabetic()).count() >= MIN_LETTERS_OF_WORD
    };
    let may_be_route = move |route: &String| route != name && (digits(route) == digits(name) || replaces_word(route));
    templates_of_each_segment(name).skip(1).filter(may_be_route)
}

#[derive(Default)]
struct Route {
    of_all_names: Number,
    has_unshared_name: bool,
}

/// By the kind of call with a template for its name.
#[derive(Default)]
pub(super) struct ReplacedIds(BTreeMap<CallKind, Route>);

fn routes_of(call: &CallKind) -> impl Iterator<Item = CallKind> {
    possible_routes(&call.callee.name).map(|name| {
        let callee = Operation { name, ..call.callee.clone() };
        CallKind {
            caller: call.caller.clone(),
            callee,
            work: String::new(),
            is_inner: call.is_inner,
            is_message: call.is_message,
        }
    })
}

impl ReplacedIds {
    /// Adds the calls with one name, whatever their work.
    pub(super) fn add(&mut self, namesakes: &[&CallKind], number: Number, sides: [&Calls; 2]) {
        let is_shared = sides.iter().all(|side| namesakes.iter().any(|call| side.groups.contains_key(call)));
        for route in routes_of(namesakes[0]) {
            let route = self.0.entry(route).or_default();
            route.of_all_names = route.of_all_names + number;
            route.has_unshared_name |= !is_shared;
        }
    }

    /// Whether the other names of a possible route make up for the change in the number of calls with this one.
    pub(super) fn may_explain(&self, call: &CallKind, number: Number, chance: f64) -> bool {
        routes_of(call).filter_map(|route| self.0.get(&route)).any(|route| {
            let of_others = route.of_all_names - number;
            let is_opposite = of_others.difference(chance).is_some() && !of_others.confirms(number, chance);
            route.has_unshared_name && is_opposite && !route.of_all_names.confirms(number, chance)
        })
    }
}
