//! `--where` for the verbs that work on whole traces.

use super::Context;
use super::filter::{Filter, Selection};
use super::search::{self, predicate};
use causet_report::outcome::Extent;
use causet_traces::conditions::syntax::{Node, SyntaxError};
use causet_traces::conditions::{Attribute, attribute_keys, doubtful_names, event_attribute, keys_in};
use causet_traces::store::SpanStore;
use foldhash::HashSet;
use std::sync::PoisonError;

impl Filter {
    /// Parses the conditions, which needs no data.
    ///
    /// # Errors
    /// If one is malformed.
    pub fn parse_conditions(&self) -> Result<Vec<Node>, String> {
        self.conditions.iter().map(|text| search::parse(text).map_err(|error| located(text, error))).collect()
    }

    /// The traces that meet the conditions. These also see the names as recorded, so this takes the spans before any renaming.
    ///
    /// # Errors
    /// If a condition is malformed, or does not fit the spans.
    pub fn selected_traces(&self, recorded: &SpanStore, context: &Context) -> Result<SelectedTraces, String> {
        let conditions = self.parse_conditions()?;
        if conditions.is_empty() || recorded.has_empty_inputs() {
            return Ok(SelectedTraces::default());
        }

        let repaired = recorded.repaired();
        let store = &*repaired.store;
        let mut predicates = Vec::new();
        for (text, syntax) in self.conditions.iter().zip(&conditions) {
            predicates.push(
                predicate(syntax, store, context.routes(), context.privacy()).map_err(|error| located(text, error))?,
            );
        }

        let keys: Vec<&str> = conditions.iter().flat_map(keys_in).collect();
        let mut warnings = doubtful_names(&keys, store);
        let absent =
            keys.iter().filter(|key| Attribute::new(store, key).is_none() && event_attribute(store, key).is_none());
        warnings.extend(absent.filter_map(|key| missing_namespace(key, &attribute_keys(store))));
        if !warnings.is_empty() {
            let mut warned = context.warned_conditions.lock().unwrap_or_else(PoisonError::into_inner);
            if std::mem::replace(&mut *warned, self.conditions.clone()) != self.conditions {
                warnings.iter().for_each(|warning| context.warn(&format!("--where: {warning}")));
            }
        }

        // A span that may match keeps its trace. Otherwise, losing data could hide a failure from `--fail-on`.
        let (mut ids, mut spans) = (HashSet::default(), Vec::new());
        for span in store.iter().filter(|span| predicates.iter().all(|meets| meets(*span) != Some(false))) {
            ids.insert(span.trace_id());
            if context.has_page() && predicates.iter().all(|meets| meets(span) == Some(true)) {
                spans.push((span.trace_id(), span.id()));
            }
        }
        Ok(SelectedTraces { ids: Some(ids), spans })
    }
}

/// The traces that conditions have selected. The default has all.
#[derive(Default)]
pub struct SelectedTraces {
    ids: Option<HashSet<u128>>,
    /// The trace id and the id of each span that certainly matches, which a page marks.
    pub(crate) spans: Vec<(u128, u64)>,
}

impl SelectedTraces {
    pub fn contains(&self, trace_id: u128) -> bool {
        self.ids.as_ref().is_none_or(|ids| ids.contains(&trace_id))
    }

    /// Removes the other traces from what a filter has selected in a store.
    pub(crate) fn narrow(&self, mut selection: Selection, store: &SpanStore, filter: &Filter) -> Selection {
        if filter.conditions.is_empty() {
            return selection;
        }

        let Selection { keep, account, .. } = &mut selection;
        account.asked.extend(filter.condition_flags());
        account.matching = Extent::default();
        account.context_spans = 0;

        let mut is_counted = vec![false; store.traces().len()];
        for span in store.iter() {
            keep[span.index()] &= self.contains(span.trace_id());
            if !keep[span.index()] {
                continue;
            }

            account.matching.traces += u64::from(!std::mem::replace(&mut is_counted[span.trace()], true));
            if filter.matches(span) {
                account.matching.spans += 1;
            } else {
                account.context_spans += 1;
            }
        }
        selection
    }
}

/// The warning for a key that spans have only in a namespace, such as `route` for `http.route`.
pub(crate) fn missing_namespace(key: &str, known: &[&str]) -> Option<String> {
    let ending = format!(".{key}");
    let whole: Vec<&str> = known.iter().copied().filter(|known| known.ends_with(&ending)).take(3).collect();
    let is_missing = !whole.is_empty() && !known.contains(&key);
    is_missing.then(|| format!("no span has the attribute `{key}`; did you mean `{}`?", whole.join("` or `")))
}

/// The message for a mistake in a condition, with its column.
pub(crate) fn located(condition: &str, (at, message): SyntaxError) -> String {
    let column = condition.char_indices().take_while(|(offset, _)| *offset < at).count() + 1;
    format!("--where `{condition}`, column {column}: {message}")
}
