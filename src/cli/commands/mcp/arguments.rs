//! The parameters that tools share, and their values in one call.

use serde::Deserialize;
use serde_json::{Value, json};

/// What a call omits is empty.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct ToolArguments {
    pub input: Option<String>,
    #[serde(rename = "where")]
    pub condition: String,
    pub since: String,
    pub until: String,
    pub sort: Option<String>,
    pub limit: Option<usize>,
    pub by: Option<String>,
    pub trace_id: String,
    pub span_id: String,
    pub base: Option<String>,
    pub base_window: Option<String>,
    pub predict: bool,
    pub model: Option<String>,
    pub property: Option<String>,
    pub offset: usize,
}

pub(super) struct Parameter {
    pub name: &'static str,
    /// A type of JSON Schema.
    kind: &'static str,
    description: &'static str,
}

impl Parameter {
    /// Checks the type of a value. In JSON Schema, `5.0` is an integer, so it becomes `5`.
    pub(super) fn accept(&self, value: &mut Value) -> Result<(), String> {
        match (self.kind, &*value) {
            ("string", Value::String(_)) | ("boolean", Value::Bool(_)) => Ok(()),
            ("integer", _) if value.is_u64() => Ok(()),
            ("integer", _)
                if let Some(number) = value.as_f64().filter(|number| *number >= 0.0 && number.fract() == 0.0) =>
            {
                *value = (number as u64).into();
                Ok(())
            }
            _ => Err(format!("{}: expected the type {}. {}", self.name, self.kind, self.description)),
        }
    }

    pub(super) fn schema(&self) -> Value {
        json!({"type": self.kind, "description": self.description})
    }
}

pub(super) const INPUT: Parameter = Parameter {
    name: "input",
    kind: "string",
    description: "Only this input or file, as list_attributes names it. Default: all.",
};

pub(super) const WHERE: Parameter = Parameter {
    name: "where",
    kind: "string",
    description: "A condition on one span. A word searches names and messages. Examples: KeyError; failed; >500ms; \
         service=cart http.route=/api/*; order.id=k-61; kind=client and not ancestor(service=checkout)",
};

pub(super) const SINCE: Parameter = Parameter {
    name: "since",
    kind: "string",
    description: "Only traces that start at this time or later: 12:00:00, 2026-01-31T12:00:00Z, or -10m before the latest span.",
};

pub(super) const UNTIL: Parameter =
    Parameter { name: "until", kind: "string", description: "Only traces that start before this time." };

pub(super) const SORT: Parameter = Parameter {
    name: "sort",
    kind: "string",
    description: "slowest (default), latest, spans, errors, matches, trace or root. May end in :asc or :desc.",
};

pub(super) const SORT_GROUPS: Parameter = Parameter {
    name: "sort",
    kind: "string",
    description: "count (default), errors, p50, p90, p99, or a field of `by`. May end in :asc or :desc.",
};

pub(super) const LIMIT: Parameter =
    Parameter { name: "limit", kind: "integer", description: "Maximum number of rows, from 1 to 1000. Default: 15." };

pub(super) const BY: Parameter = Parameter {
    name: "by",
    kind: "string",
    description: "Fields to group by, with commas: service, operation, kind, status, time(1m), exception.type, \
         exception.place, or keys of attributes.",
};

pub(super) const TRACE_ID: Parameter =
    Parameter { name: "trace_id", kind: "string", description: "A trace id, or at least its first 8 digits." };

pub(super) const SPAN_ID: Parameter =
    Parameter { name: "span_id", kind: "string", description: "A span id from get_trace." };

pub(super) const BASE: Parameter = Parameter {
    name: "base",
    kind: "string",
    description: "The input with the earlier or normal traces, as list_attributes names it.",
};

pub(super) const BASE_WINDOW: Parameter = Parameter {
    name: "base_window",
    kind: "string",
    description: "Instead of base: the period of the normal traces, such as -2h..-1h.",
};

pub(super) const PREDICT: Parameter = Parameter {
    name: "predict",
    kind: "boolean",
    description: "Also report races that did not happen, but that nothing visible prevents.",
};

pub(super) const MODEL: Parameter = Parameter {
    name: "model",
    kind: "string",
    description: "A built-in model, such as register, kv or list-append. Default: inferred.",
};

pub(super) const PROPERTY: Parameter = Parameter {
    name: "property",
    kind: "string",
    description: "A property, such as linearizable (default), serializable or strongest.",
};

pub(super) const OFFSET: Parameter =
    Parameter { name: "offset", kind: "integer", description: "Lines to skip, to continue an answer that was cut." };
