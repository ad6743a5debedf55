//! Sums of GenAI usage, in which each model call counts once.
//!
//! A framework, its adapter and the provider's client may each put the usage of one call on their span, and an agent's span may
//! have the total of its calls. These spans add up to 2,400 tokens:
//!
//! ```text
//! agent 2400
//!   generate 1100
//!     chat 1100
//!   chat 1300
//! ```
//!
//! A span with any other number may be a model call whose tool called a model, so it counts in full. Only if it is known to be an
//! agent does it count with the part that its inner spans lack. A total may or may not include the calls of tools and subagents.
//!
//! Equal numbers are still two calls if their response ids differ, or if a tool lies between two model calls. The names of
//! models prove nothing, since gateways have aliases for them. To fetch a stored response consumes nothing: its span
//! repeats the usage of the call that generated it.

use super::attribute::recorded;
use super::{AttributeNumbers, sum_of_numbers};
use crate::calls::Family;
use crate::semconv::bare_key;
use crate::store::{Any, SpanStore, StoredSpan};
use foldhash::HashMap;
use serde_json::Number;

/// The namespaces of OpenTelemetry, OpenLLMetry, OpenInference and the AI SDK.
const NAMESPACES: [&str; 4] = ["gen_ai.usage.", "llm.usage.", "llm.token_count.", "ai.usage."];

/// The attributes that mark the span of an agent, with their values.
pub const AGENT_MARKS: [[&str; 2]; 3] =
    [["gen_ai.operation.name", "invoke_agent"], ["openinference.span.kind", "AGENT"], ["traceloop.span.kind", "agent"]];

const TOOL_MARKS: [[&str; 2]; 3] =
    [["gen_ai.operation.name", "execute_tool"], ["openinference.span.kind", "TOOL"], ["traceloop.span.kind", "tool"]];

const MODEL_CALL_MARKS: [[&str; 2]; 4] = [
    ["gen_ai.operation.name", "chat"],
    ["gen_ai.operation.name", "text_completion"],
    ["gen_ai.operation.name", "generate_content"],
    ["openinference.span.kind", "LLM"],
];

const FETCH_MARKS: [[&str; 2]; 1] = [["gen_ai.operation.name", "fetch_response"]];

/// Bounds the search for an enclosing span, which would take quadratic time in a very deep trace.
const MAX_ANCESTORS: usize = 256;
/// Costs are floats, whose sums depend on the order of addition.
const RELATIVE_ERROR: f64 = 1e-12;

/// Whether an attribute contains the tokens or the cost of model calls.
pub fn is_usage(key: &str) -> bool {
    NAMESPACES.iter().any(|namespace| bare_key(key).starts_with(namespace))
}

/// The usage below a span.
#[derive(Clone, Copy, Default)]
struct Inner {
    /// The nearest spans that have yet to be added.
    pending: usize,
    /// All usage, each call once.
    total: f64,
    /// The sum of what the nearest spans state.
    stated: f64,
    /// The same without tools and subagents.
    own: f64,
    /// The last of them outside of tools. Some wrappers report only their last step.
    last: Option<Step>,
}

#[derive(Clone, Copy, PartialEq, PartialOrd)]
struct Step {
    end: u64,
    stated: f64,
    span: usize,
}

impl Inner {
    /// What the enclosing span adds; `None` if it repeats this usage.
    fn addition(self, span: StoredSpan<'_>, number: &Number) -> Option<Number> {
        if is_marked(span, &FETCH_MARKS) {
            return Some(0.into());
        }
        if self.last.is_none() && (self.total == 0.0 || is_marked(span, &MODEL_CALL_MARKS)) {
            return Some(number.clone());
        }

        let stated = number.as_f64()?;
        let is_agent = is_marked(span, &AGENT_MARKS);
        let equals = |inner: f64| (stated - inner).abs() <= stated.abs() * RELATIVE_ERROR;
        if let Some(last) = self.last.filter(|last| equals(last.stated)) {
            let is_other_call = !is_agent && responses_differ(span, span.store().span(last.span));
            return is_other_call.then(|| number.clone());
        }
        if [self.total, self.stated, self.own].into_iter().any(equals) {
            return None;
        }

        // An agent can't have included more than it states.
        let included = [self.total, self.own].into_iter().find(|inner| is_agent && *inner < stated);
        let Some(included) = included else { return Some(number.clone()) };
        let rest = stated - included;
        if number.is_i64() && rest.fract() == 0.0 { Some(Number::from(rest as i64)) } else { Number::from_f64(rest) }
    }

    /// Notes what one of the nearest spans states.
    fn add_step(&mut self, span: StoredSpan<'_>, stated: f64, is_in_tool: bool) {
        self.stated += stated;
        if is_in_tool {
            return;
        }

        if !is_marked(span, &AGENT_MARKS) {
            self.own += stated;
        }
        let step = Some(Step { end: span.end(), stated, span: span.index() });
        if step > self.last {
            self.last = step;
        }
    }
}

fn text<'a>(span: StoredSpan<'a>, key: &str) -> Option<&'a str> {
    let store = span.store();
    match recorded(span, store.key(key)?)? {
        Any::Str(text) => Some(store.text(text)).filter(|text| !text.is_empty()),
        _ => None,
    }
}

fn is_marked(span: StoredSpan<'_>, marks: &[[&str; 2]]) -> bool {
    marks.iter().any(|[key, mark]| text(span, key) == Some(*mark))
}

fn responses_differ(outer: StoredSpan<'_>, inner: StoredSpan<'_>) -> bool {
    const KEY: &str = "gen_ai.response.id";
    text(outer, KEY).zip(text(inner, KEY)).is_some_and(|(outer, inner)| outer != inner)
}

impl AttributeNumbers {
    /// The sum without what a span repeats from others among these. Spans that were not selected take nothing away.
    pub fn sum_of_usage(&self, store: &SpanStore, family: &Family) -> Option<Number> {
        let enclosing = self.enclosing(family);
        let mut inner = vec![Inner::default(); enclosing.len()];
        for outer in enclosing.iter().flatten() {
            inner[*outer].pending += 1;
        }

        // From the innermost spans outward.
        let mut ready: Vec<usize> = (0..inner.len()).filter(|rank| inner[*rank].pending == 0).collect();
        let mut additions: Vec<Option<Number>> = vec![None; inner.len()];
        while let Some(rank) = ready.pop() {
            let (number, position) = &self.ascending[rank];
            let span = store.span(*position);
            additions[rank] = inner[rank].addition(span, number);

            let Some(outer) = enclosing[rank] else { continue };
            let total = inner[rank].total + additions[rank].as_ref().and_then(Number::as_f64).unwrap_or_default();
            inner[outer].total += total;

            let ancestors = std::iter::successors(Some(*position), |span| family.parent(*span));
            let mut between = ancestors.take_while(|span| *span != self.ascending[outer].1);
            let is_in_tool = between.any(|span| is_marked(store.span(span), &TOOL_MARKS));
            inner[outer].add_step(span, number.as_f64().unwrap_or_default(), is_in_tool);

            inner[outer].pending -= 1;
            if inner[outer].pending == 0 {
                ready.push(outer);
            }
        }
        sum_of_numbers(additions.iter().flatten())
    }

    /// By rank: the rank of the nearest ancestor among these spans.
    fn enclosing(&self, family: &Family) -> Vec<Option<usize>> {
        let spans = self.ascending.iter().map(|(_, span)| *span);
        let ranks: HashMap<usize, usize> = spans.clone().zip(0..).collect();
        let nearest = |span: usize| {
            let ancestors = std::iter::successors(family.parent(span), |ancestor| family.parent(*ancestor));
            ancestors.take(MAX_ANCESTORS).find_map(|ancestor| ranks.get(&ancestor).copied())
        };
        spans.map(nearest).collect()
    }
}
