//! The names by which a condition finds a span, besides the recorded one: that of its route, and the one that reports guess.
//!
//! A name selects only the spans that have it, so `GET /articles/winter` does not grow into its route.

use super::syntax::Node;
use super::{Pattern, calls_in, quotations_in};
use crate::semconv;
use crate::store::repair::{Renaming, unread_names};
use crate::store::{Any, SpanKind, SpanStore, StoredSpan, Sym, Synopsis};
use std::collections::BTreeSet;

/// The aliases of the spans in one class.
struct ClassAliases {
    routed: Option<String>,
    guessed: Option<String>,
    /// The method and the route of a server span, whatever its name is.
    served: Option<String>,
}

pub(super) struct Aliases {
    by_class: Vec<ClassAliases>,
    /// The names by route in all inputs, of which the store may be an excerpt.
    pub routed: BTreeSet<String>,
    /// The same for guessed names.
    guessed: BTreeSet<String>,
}

impl Aliases {
    pub(super) fn new(store: &SpanStore, listed: &[String]) -> Self {
        let renaming = Renaming::of(&[store]).with_routes(listed);
        let [methods, routes] = [semconv::HTTP_METHOD, semconv::ROUTE].map(|names| store.keys(names));
        let aliases = |span| ClassAliases {
            routed: renaming.routed_name(span),
            guessed: renaming.guessed_name(span).cloned(),
            served: served_name(span, &methods, &routes),
        };

        let unread = unread_names(store);
        let examples = || store.classes().firsts(store).chain(unread.iter());
        Self {
            by_class: store.classes().firsts(store).map(aliases).collect(),
            routed: examples().filter_map(|span| renaming.routed_name(span)).collect(),
            guessed: examples().filter_map(|span| renaming.guessed_name(span).cloned()).collect(),
        }
    }

    /// Whether a pattern names an operation of the inputs.
    pub(super) fn knows(&self, pattern: &Pattern) -> bool {
        match pattern {
            Pattern::Is(name) => self.routed.contains(name) || self.guessed.contains(name),
            Pattern::Like(_) => self.routed.iter().any(|name| pattern.matches(name)),
        }
    }

    /// By class: whether an alias matches. A wildcard does not see guesses, or `*id*` would find every `{id}`.
    pub(super) fn classes(&self, pattern: &Pattern) -> Vec<bool> {
        let matches = |ClassAliases { routed, guessed, served }: &ClassAliases| {
            let guessed = guessed.iter().filter(|_| matches!(pattern, Pattern::Is(_)));
            routed.iter().chain(served).chain(guessed).any(|name| pattern.matches(name))
        };
        self.by_class.iter().map(matches).collect()
    }
}

/// The name that the semantic conventions prescribe for a server span with a route. Inner spans repeat the attribute.
fn served_name(span: StoredSpan<'_>, methods: &[Sym], routes: &[Sym]) -> Option<String> {
    let text = |keys: &[Sym]| match keys.iter().find_map(|key| span.attribute(*key))? {
        Any::Str(text) => Some(span.store().text(text)),
        _ => None,
    };
    let route = text(routes).filter(|_| span.kind() == SpanKind::Server)?;
    let method = text(methods).or_else(|| span.name_text().split(' ').next())?;
    Some(format!("{method} {route}"))
}

/// The attributes that decide the names of operations, if they can matter to a query with these conditions.
pub fn naming_keys(conditions: &[Node], all: &Synopsis) -> Vec<&'static str> {
    let names_operation =
        |node| !quotations_in(node).is_empty() || calls_in(node).iter().any(|(name, _)| *name == "operation");
    let mut keys = [semconv::ROUTE, semconv::HTTP_METHOD].concat();
    let matter = all.has_routes() || conditions.iter().any(names_operation);
    keys.retain(|key| matter && all.keys.contains(*key));
    keys
}
