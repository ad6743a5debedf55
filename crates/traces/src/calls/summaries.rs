//! Spans that have replaced several similar spans of their trace.
//!
//! The span pruning of the Collector and of Tempo writes such a *summary*, and so does Dynatrace's agent. It has the name and the
//! status of all, but the other attributes of only one. It lasts from the first start to the last end.

use super::Family;
use crate::store::{Any, SpanStore, StoredSpan, Sym};
use std::collections::BTreeMap;

/// What is left of the replaced spans.
#[derive(Clone, Copy, Debug)]
pub struct Summary {
    /// At least 2.
    pub count: usize,
    pub shortest_ns: Option<u64>,
    pub longest_ns: Option<u64>,
    pub total_ns: Option<u64>,
    /// No replaced span took longer.
    pub most_ns: u64,
}

/// Some of the spans of a summary, and how long each took.
pub struct DurationPart {
    pub spans: usize,
    pub least: f64,
    pub likely: f64,
    pub most: f64,
}

impl Summary {
    /// The durations of `count` of its spans. Only the extremes and the mean of all are recorded.
    pub fn durations(self, count: usize, is_for_mean: bool) -> Vec<DurationPart> {
        let exact = |spans: usize, ns: f64| DurationPart { spans, least: ns, likely: ns, most: ns };
        let (least, most) = (self.shortest_ns.unwrap_or(0) as f64, self.most_ns as f64);
        let mean = self.total_ns.map(|total| total as f64 / self.count as f64);

        let mut parts = Vec::new();
        if count == self.count {
            if is_for_mean && let Some(mean) = mean {
                return vec![exact(count, mean)];
            }
            parts.extend([self.shortest_ns, self.longest_ns].into_iter().flatten().map(|ns| exact(1, ns as f64)));
        }
        if count > parts.len() {
            parts.push(DurationPart { spans: count - parts.len(), least, likely: mean.unwrap_or(most), most });
        }
        parts
    }
}

/// The summaries of a store, by their positions.
#[derive(Clone, Debug, Default)]
pub struct Summaries(BTreeMap<usize, Summary>);

impl Family {
    /// The summaries of the store, computed once.
    pub fn summaries(&self, store: &SpanStore) -> &Summaries {
        self.summaries.get_or_init(|| Summaries::new(store))
    }
}

impl Summaries {
    /// Whether an attribute may say how many spans a summary has replaced.
    pub fn may_state_count(key: &str) -> bool {
        key.ends_with("span_count") || matches!(key, "aggregation.count" | "aggregation.is_summary")
    }

    /// O(keys), or O(spans) if there are any.
    pub fn new(store: &SpanStore) -> Self {
        let mut summaries = BTreeMap::new();
        for keys in SummaryKeys::all(store) {
            summaries.extend(store.iter().filter_map(|span| Some((span.index(), keys.read(span)?))));
        }
        Self(summaries)
    }

    /// The attributes in which the summaries of a store state their counts.
    pub(super) fn count_keys(store: &SpanStore) -> impl Iterator<Item = Sym> {
        SummaryKeys::all(store).into_iter().map(|keys| keys.count)
    }

    /// The number of spans that call themselves a summary, but state no count.
    pub(super) fn without_count(store: &SpanStore) -> usize {
        let Some(flag) = store.key("aggregation.is_summary") else { return 0 };
        let count = store.key("aggregation.span_count");
        let lacks_count =
            |span: &StoredSpan<'_>| count.and_then(|key| span.attribute(key)).is_none_or(|of| of == Any::Empty);
        store.iter().filter(|span| span.attribute(flag) == Some(Any::Bool(true))).filter(lacks_count).count()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn of(&self, span: usize) -> Option<Summary> {
        self.0.get(&span).copied()
    }

    /// Each with its position, ascending.
    pub fn all(&self) -> impl Iterator<Item = (usize, Summary)> {
        self.0.iter().map(|(span, summary)| (*span, *summary))
    }
}

/// The attributes in which one producer describes its summaries.
struct SummaryKeys {
    count: Sym,
    shortest: Option<Sym>,
    longest: Option<Sym>,
    total: Option<Sym>,
}

impl SummaryKeys {
    fn all(store: &SpanStore) -> Vec<Self> {
        let mut all = Vec::new();
        for count in store.attributes().keys() {
            // The prefix of span pruning is a setting.
            let Some(prefix) = store.text(count).strip_suffix("span_count") else { continue };
            let key = |name: &str| store.key(&format!("{prefix}{name}"));
            if prefix == "aggregation." || key("is_summary").is_some() {
                let [shortest, longest, total] = ["duration_min_ns", "duration_max_ns", "duration_total_ns"].map(key);
                all.push(Self { count, shortest, longest, total });
            }
        }

        // An application may well have a count of this name, but not with these durations.
        if let Some(count) = store.key("aggregation.count")
            && let Some(longest) = store.key("aggregation.duration_max")
        {
            let [shortest, total] =
                ["aggregation.duration_min", "aggregation.duration_sum"].map(|name| store.key(name));
            all.push(Self { count, shortest, longest: Some(longest), total });
        }
        all
    }

    fn read(&self, span: StoredSpan<'_>) -> Option<Summary> {
        let number = |key: Option<Sym>| whole_number(span, key?);
        let count = whole_number(span, self.count).filter(|count| *count > 1)?;
        let longest_ns = number(self.longest);
        Some(Summary {
            count: count.min(u32::MAX.into()) as usize,
            shortest_ns: number(self.shortest),
            longest_ns,
            total_ns: number(self.total),
            most_ns: longest_ns.unwrap_or_else(|| span.duration()),
        })
    }
}

/// The value of an attribute, if it is a number and not negative. Tables and JSON may have turned it into text or a float.
pub(super) fn whole_number(span: StoredSpan<'_>, key: Sym) -> Option<u64> {
    match span.attribute(key)? {
        Any::Double(number) if number >= 0.0 => Some(number as u64),
        value => u64::try_from(span.store().integer(value)?).ok(),
    }
}
