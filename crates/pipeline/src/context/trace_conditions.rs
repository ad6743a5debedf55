//! `--where` for the verbs that work on whole traces.

use super::filter::{Filter, Selection};
use super::search::{self, predicate};
use causet_report::outcome::{Extent, FilterFlag};
use causet_traces::conditions::syntax::{Node, SyntaxError};
use causet_traces::conditions::{attribute_keys, concerns_symptoms, event_attribute, keys_in, other_names};
use causet_traces::private::Privacy;
use causet_traces::store::SpanStore;
use foldhash::HashSet;
use std::sync::{Arc, OnceLock};

/// Selects the traces in which one span meets all conditions. The default selects every trace.
#[derive(Clone, Debug, Default)]
#[doc(hidden)]
pub struct TraceConditions {
    conditions: Vec<Condition>,
    /// Set by the first warning, which each side and each partition would repeat.
    warned: Arc<OnceLock<()>>,
}

#[derive(Clone, Debug)]
struct Condition {
    text: String,
    syntax: Node,
}

impl TraceConditions {
    /// Checks the syntax before anything is read.
    pub(crate) fn new(texts: &[String]) -> Result<Self, String> {
        let mut all = Self::default();
        for text in texts {
            let syntax = search::parse(text).map_err(|error| located(text, error))?;
            all.conditions.push(Condition { text: text.clone(), syntax });
        }
        Ok(all)
    }

    #[doc(hidden)]
    pub fn is_empty(&self) -> bool {
        self.conditions.is_empty()
    }

    pub(crate) fn concern_symptoms(&self) -> bool {
        self.conditions.iter().any(|condition| concerns_symptoms(&condition.syntax))
    }

    /// Conditions also see the names as recorded, so this takes the spans before any renaming.
    /// With `keeps_spans`, the result also has the matching spans.
    pub(crate) fn evaluate(
        &self,
        recorded: &SpanStore,
        routes: &[String],
        privacy: &Privacy,
        keeps_spans: bool,
        warn: impl Fn(&str),
    ) -> Result<SelectedTraces, String> {
        let flag = |condition: &Condition| FilterFlag { flag: "where".to_owned(), value: condition.text.clone() };
        let flags = self.conditions.iter().map(flag).collect();
        if self.is_empty() || recorded.has_empty_inputs() {
            return Ok(SelectedTraces { flags, ..SelectedTraces::default() });
        }

        let repaired = recorded.repaired();
        let store = &*repaired.store;
        let mut predicates = Vec::new();
        for Condition { text, syntax } in &self.conditions {
            predicates.push(predicate(syntax, store, routes, privacy).map_err(|error| located(text, error))?);
        }

        let keys: Vec<&str> = self.conditions.iter().flat_map(|condition| keys_in(&condition.syntax)).collect();
        let mut warnings = other_names(&keys, store);
        let absent = keys.iter().filter(|key| store.key(key).is_none() && event_attribute(store, key).is_none());
        warnings.extend(absent.filter_map(|key| missing_namespace(key, &attribute_keys(store))));
        if !warnings.is_empty() && self.warned.set(()).is_ok() {
            warnings.iter().for_each(|warning| warn(&format!("--where: {warning}")));
        }

        // A span that may match keeps its trace. Otherwise, losing data could hide a failure from `--fail-on`.
        let (mut ids, mut spans) = (HashSet::default(), Vec::new());
        for span in store.iter().filter(|span| predicates.iter().all(|meets| meets(*span) != Some(false))) {
            ids.insert(span.trace_id());
            if keeps_spans && predicates.iter().all(|meets| meets(span) == Some(true)) {
                spans.push((span.trace_id(), span.id()));
            }
        }
        Ok(SelectedTraces { ids: Some(ids), spans, flags })
    }
}

/// The traces that conditions have selected. The default has all.
#[derive(Default)]
#[doc(hidden)]
pub struct SelectedTraces {
    ids: Option<HashSet<u128>>,
    /// The trace id and the id of each span that certainly matches, which a page marks.
    pub(crate) spans: Vec<(u128, u64)>,
    flags: Vec<FilterFlag>,
}

impl SelectedTraces {
    pub(crate) fn is_everything(&self) -> bool {
        self.flags.is_empty()
    }

    #[doc(hidden)]
    pub fn contains(&self, trace_id: u128) -> bool {
        self.ids.as_ref().is_none_or(|ids| ids.contains(&trace_id))
    }

    /// Removes the other traces from what a filter has selected in a store.
    pub(crate) fn narrow(&self, mut selection: Selection, store: &SpanStore, filter: &Filter) -> Selection {
        if self.is_everything() {
            return selection;
        }

        let Selection { keep, account, .. } = &mut selection;
        account.asked.extend(self.flags.iter().cloned());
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
