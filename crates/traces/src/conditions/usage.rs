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
//! agent does it count with the part that its inner spans lack.

use super::{AttributeNumbers, sum_of_numbers};
use crate::calls::Family;
use crate::store::{Any, SpanStore, StoredSpan};
use foldhash::HashMap;
use serde_json::Number;

/// The namespaces of OpenTelemetry, OpenLLMetry, OpenInference and the AI SDK.
const NAMESPACES: [&str; 4] = ["gen_ai.usage.", "llm.usage.", "llm.token_count.", "ai.usage."];

/// The attributes that mark the span of an agent, with their values.
#[doc(hidden)]
pub const AGENT_MARKS: [[&str; 2]; 3] =
    [["gen_ai.operation.name", "invoke_agent"], ["openinference.span.kind", "AGENT"], ["traceloop.span.kind", "agent"]];

/// Bounds the search for an enclosing span, which would take quadratic time in a very deep trace.
const MAX_ANCESTORS: usize = 256;
/// Costs are floats, whose sums depend on the order of addition.
const RELATIVE_ERROR: f64 = 1e-12;

/// Whether an attribute contains the tokens or the cost of model calls.
#[doc(hidden)]
pub fn is_usage(key: &str) -> bool {
    NAMESPACES.iter().any(|namespace| key.starts_with(namespace))
}

/// The usage below a span.
#[derive(Clone, Copy, Default)]
struct Inner {
    /// The nearest spans that have yet to be added.
    pending: usize,
    total: f64,
    /// The end and the number of the last of them. Some wrappers report only their last step.
    last: Option<(u64, f64)>,
}

impl Inner {
    /// What the enclosing span adds; `None` if it repeats this usage.
    fn addition(self, store: &SpanStore, span: StoredSpan<'_>, number: &Number) -> Option<Number> {
        let Some((_, last)) = self.last else { return Some(number.clone()) };
        let stated = number.as_f64()?;
        if [self.total, last].iter().any(|inner| (stated - inner).abs() <= stated.abs() * RELATIVE_ERROR) {
            return None;
        }

        // An agent that states less than its inner spans has not included them.
        let rest = stated - self.total;
        if rest < 0.0 || !is_agent(store, span) {
            return Some(number.clone());
        }
        if number.is_i64() && rest.fract() == 0.0 { Some(Number::from(rest as i64)) } else { Number::from_f64(rest) }
    }
}

fn is_agent(store: &SpanStore, span: StoredSpan<'_>) -> bool {
    AGENT_MARKS.iter().any(|[key, mark]| {
        let value = store.key(key).and_then(|key| super::attribute(store, span, key));
        matches!(value, Some(Any::Str(text)) if store.text(text) == *mark)
    })
}

impl AttributeNumbers {
    /// The sum without what a span repeats from others among these. Spans that were not selected take nothing away.
    #[doc(hidden)]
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
            additions[rank] = inner[rank].addition(store, span, number);

            let Some(outer) = enclosing[rank] else { continue };
            let total = inner[rank].total + additions[rank].as_ref().and_then(Number::as_f64).unwrap_or_default();
            let step = number.as_f64().map(|stated| (span.end(), stated));
            inner[outer].total += total;
            if step > inner[outer].last {
                inner[outer].last = step;
            }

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
