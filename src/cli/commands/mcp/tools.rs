//! The list of tools. Their schemas and the checks of their arguments are derived from it.

use super::arguments::{
    BASE, BASE_WINDOW, BY, INPUT, LIMIT, MODEL, OFFSET, PREDICT, PROPERTY, Parameter, SINCE, SORT, SORT_GROUPS,
    SPAN_ID, TRACE_ID, ToolArguments, UNTIL, WHERE,
};
use super::questions::{self, Question};
use causet_checkers::no_such;
use serde_json::{Map, Value};

pub(super) struct ToolEntry {
    pub name: &'static str,
    pub description: &'static str,
    required: &'static [Parameter],
    optional: &'static [Parameter],
    pub answer: fn(&Question<'_>) -> Result<String, String>,
}

pub(super) static ALL: &[ToolEntry] = &[
    ToolEntry {
        name: "list_attributes",
        description: "The inputs, their services, and the keys of the attributes that conditions can use.",
        required: &[],
        optional: &[],
        answer: questions::list_attributes,
    },
    ToolEntry {
        name: "search_traces",
        description: "The traces with a span that meets a condition: id, duration, spans, errors and root span.",
        required: &[],
        optional: &[WHERE, SINCE, UNTIL, SORT, LIMIT],
        answer: questions::search_traces,
    },
    ToolEntry {
        name: "group_spans",
        description: "Counts, errors and latency percentiles of groups of spans. Also shows the values of an attribute.",
        required: &[],
        optional: &[BY, WHERE, SINCE, UNTIL, SORT_GROUPS, LIMIT],
        answer: questions::group_spans,
    },
    ToolEntry {
        name: "get_trace",
        description: "One trace: its critical path, its errors, and the tree of its spans with their ids.",
        required: &[TRACE_ID],
        optional: &[],
        answer: questions::get_trace,
    },
    ToolEntry {
        name: "get_span",
        description: "One span with its statement, attributes, events, logs, links and resource.",
        required: &[TRACE_ID, SPAN_ID],
        optional: &[],
        answer: questions::get_span,
    },
    ToolEntry {
        name: "find_causes",
        description: "The likely root cause of slow or failed requests, and findings such as N+1 queries and retry storms. \
             With `where`, what distinguishes the matching traces from the others.",
        required: &[],
        optional: &[BASE, BASE_WINDOW, WHERE, SINCE, UNTIL, LIMIT],
        answer: questions::find_causes,
    },
    ToolEntry {
        name: "find_races",
        description: "Races between requests, such as lost updates and stale caches, with their statements and a fix.",
        required: &[],
        optional: &[PREDICT, LIMIT],
        answer: questions::find_races,
    },
    ToolEntry {
        name: "find_differences",
        description: "What changed since base or base_window: calls that are slower, fail, are new, repeated or gone.",
        required: &[],
        optional: &[BASE, BASE_WINDOW, WHERE, SINCE, UNTIL, LIMIT],
        answer: questions::find_differences,
    },
    ToolEntry {
        name: "check_history",
        description: "Checks recorded operations for consistency: holds, violated with a counterexample, or unknown.",
        required: &[],
        optional: &[MODEL, PROPERTY],
        answer: questions::check_history,
    },
];

impl ToolEntry {
    fn parameters(&self) -> impl Iterator<Item = &Parameter> + Clone {
        self.required.iter().chain(self.optional).chain(&[INPUT, OFFSET])
    }

    pub(super) fn schema(&self) -> Map<String, Value> {
        let properties = self.parameters().map(|parameter| (parameter.name, parameter.schema()));
        Map::from_iter([
            ("type".to_owned(), "object".into()),
            ("properties".to_owned(), properties.collect()),
            ("required".to_owned(), self.required.iter().map(|parameter| parameter.name).collect()),
            ("additionalProperties".to_owned(), false.into()),
        ])
    }

    /// An argument that the tool would ignore is an error: the agent would take the answer for a filtered one.
    pub(super) fn arguments(&self, mut given: Map<String, Value>) -> Result<ToolArguments, String> {
        given.retain(|_, value| !value.is_null());

        let names = self.parameters().map(|parameter| parameter.name);
        if let Some(unknown) = given.keys().find(|key| !names.clone().any(|name| name == *key)) {
            return Err(no_such("argument", unknown, names));
        }
        if let Some(missing) = self.required.iter().find(|parameter| !given.contains_key(parameter.name)) {
            return Err(format!("the argument `{}` is missing", missing.name));
        }

        for parameter in self.parameters() {
            given.get_mut(parameter.name).map_or(Ok(()), |value| parameter.accept(value))?;
        }

        serde_json::from_value(Value::Object(given)).map_err(|error| format!("arguments: {error}"))
    }
}
