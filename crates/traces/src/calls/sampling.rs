//! How many requests a recorded span stands for.
//!
//! OpenTelemetry's probability samplers write their rejection threshold into the trace state, as `ot=th:…`. A span that was kept
//! with the probability p has the *weight* 1/p. Application Insights states the weight itself, as the *item count* of a span.
//!
//! Comparisons (`diff` and root causes) thin out the traces until all requests of a kind had the same chance of being
//! kept. If a sampler keeps all failures and a tenth of the other requests, they count a tenth of both.

use super::Family;
use super::summaries::whole_number;
use crate::store::{Any, SpanStore, StoredSpan, Sym};
use causet_checkers::order::Sort;
use causet_report::statistics::grouped;
use foldhash::HashMap;

/// The weights of the spans of a store.
#[derive(Default)]
pub struct Sampling {
    by_state: HashMap<Sym, Option<f64>>,
    /// For spans that state no threshold: that of another span of their trace. Empty if no span states one.
    by_trace: Vec<f64>,
    /// By span, if above 1.
    item_counts: HashMap<usize, u32>,
}

impl Sampling {
    /// The attribute in which the reader of Application Insights repeats `itemCount`. Under that name, an application may
    /// count the items of a cart.
    pub const ITEM_COUNT_KEY: &str = "appinsights.item_count";

    /// O(spans).
    pub fn new(store: &SpanStore) -> Self {
        let mut sampling = Self::default();
        if let Some(key) = store.key(Self::ITEM_COUNT_KEY) {
            let counts = store.iter().filter_map(|span| Some((span.index(), whole_number(span, key)?)));
            let counts = counts.map(|(span, count)| (span, u32::try_from(count).unwrap_or(u32::MAX)));
            sampling.item_counts = counts.filter(|(_, count)| *count > 1).collect();
            sampling.by_trace = vec![1.0; store.traces().len()];
        }
        if !store.has_trace_states() {
            return sampling;
        }

        for span in store.iter().filter(|span| span.trace_state() != Sym::EMPTY) {
            let state = span.trace_state();
            if let Some(weight) = *sampling.by_state.entry(state).or_insert_with(|| stated_weight(store.text(state))) {
                sampling.by_trace.resize(store.traces().len(), 1.0);
                sampling.by_trace[span.trace()] = weight.max(sampling.by_trace[span.trace()]);
            }
        }
        sampling
    }

    #[inline]
    pub fn weight(&self, span: StoredSpan<'_>) -> f64 {
        let Some(of_trace) = self.by_trace.get(span.trace()) else { return 1.0 };
        if let Some(count) = self.item_counts.get(&span.index()) {
            return f64::from(*count);
        }
        self.by_state.get(&span.trace_state()).copied().flatten().unwrap_or(*of_trace)
    }

    /// For how many spans a span says that it stands.
    pub fn item_count(&self, span: usize) -> usize {
        self.item_counts.get(&span).map_or(1, |count| *count as usize)
    }

    pub fn has_item_counts(&self) -> bool {
        !self.item_counts.is_empty()
    }

    /// Whether a sampler has dropped traces. Those of Jaeger say so in tags of the root span, which give no weights.
    pub fn is_sample(&self, store: &SpanStore) -> bool {
        self.max_weight() > 1.0 || Self::is_sample_of_jaeger(store)
    }

    pub(crate) fn is_sample_of_jaeger(store: &SpanStore) -> bool {
        let Some(key) = store.key("sampler.param") else { return false };
        let mut probabilities = store.iter().filter_map(|span| match span.attribute(key)? {
            Any::Double(probability) => Some(probability),
            Any::Str(text) => store.text(text).parse().ok(),
            _ => None,
        });
        probabilities.any(|probability| probability < 1.0)
    }

    /// The largest weight; 1 if all spans were kept.
    pub fn max_weight(&self) -> f64 {
        let item_counts = self.item_counts.values().map(|count| f64::from(*count));
        self.by_trace.iter().copied().chain(item_counts).fold(1.0, f64::max)
    }

    /// By trace: its weight in an *even* sample, or 0 if it is not in it. There, all requests of one kind and group had the
    /// chance of the least likely one, so that counts and exact tests need no weights. A sampler that keeps all failures and a
    /// tenth of the rest thus gives a tenth of both. `group` maps the number of a trace to its group, if any.
    ///
    /// Its durations are spread as those of all traces, which thresholds on percentiles need. That takes all traces in one store.
    pub fn evened(&self, store: &SpanStore, family: &Family, group: impl Fn(usize) -> Option<usize>) -> Vec<f64> {
        let mut weights = vec![1.0; store.traces().len()];
        if self.by_trace.is_empty() {
            return weights;
        }
        let kinds = family.kinds(store);
        let requests = family.requests(store);
        let alike = requests.filter_map(|root| Some(((group(root.trace())?, root.service(), kinds.of(root)), root)));
        for (_, mut roots) in grouped(alike) {
            roots.order_by_key(|root| {
                (self.weight(*root).to_bits(), root.has_failed(), root.duration(), root.trace_id())
            });
            let most = roots.last().map_or(1.0, |root| self.weight(*root));
            // Every nth by outcome and duration is taken: chance would add noise, and time may have a period of n.
            let mut due = most / 2.0;
            for root in roots {
                due += self.weight(root);
                weights[root.trace()] = if due >= most { most } else { 0.0 };
                due -= weights[root.trace()];
            }
        }
        weights
    }
}

/// The threshold has up to 14 hexadecimal digits, without its trailing zeros.
fn stated_weight(state: &str) -> Option<f64> {
    let fields = state.split(',').find_map(|member| member.trim().strip_prefix("ot="))?;
    let digits = fields.split(';').find_map(|field| field.strip_prefix("th:"))?;
    let is_valid = digits.len() <= 14 && digits.bytes().all(|byte| byte.is_ascii_hexdigit());
    let threshold = u64::from_str_radix(digits, 16).ok().filter(|_| is_valid)?;
    let all = 1u64 << (4 * digits.len());
    Some(all as f64 / (all - threshold) as f64)
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_threshold_gives_the_weight() {
        let weights = ["ot=th:0", "a=b, ot=rv:1234;th:c", "ot=th:fd70a3d70a3d71"].map(super::stated_weight);
        assert_eq!(weights.map(|weight| weight.map(f64::round)), [Some(1.0), Some(4.0), Some(100.0)]);
        assert_eq!(["th:8", "ot=th:", "ot=th:+8", "ot=th:fffffffffffffff"].map(super::stated_weight), [None; 4]);
    }
}
