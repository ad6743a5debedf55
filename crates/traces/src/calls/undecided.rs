//! Spans of which the data does not say whether they failed.
//!
//! A reader that can't tell writes its reason into an attribute, so that every format and the collector's store keep it.

use super::Failures;
use super::failure::SpanOutcome;
pub use super::failure::{CONTRADICTION_KEY, STATED_UNIT_KEY, UNDECIDED_KEY, UNREAD_KEY};
use super::protocols::CODE_KEYS;
use crate::store::{Any, SpanStore, StoredSpan, Sym};
use causet_report::units::counted;
use fixedbitset::FixedBitSet;

/// Whether the conventions define an attribute as a part of the outcome. It may be absent while all is well.
pub fn is_outcome_key(key: &str) -> bool {
    key == "error" || key == "error.type" || CODE_KEYS.iter().any(|(known, _)| known.contains(&key))
}

/// How many of some spans are undecided, and why the first one is.
#[derive(Clone, Debug, Default, serde::Serialize, serde::Deserialize)]
pub struct Undecided {
    count: u64,
    reason: Option<String>,
}

impl Undecided {
    pub fn among(store: &SpanStore, spans: impl Iterator<Item = usize>) -> Self {
        let mut spans = spans.map(|span| store.span(span)).filter(|span| span.is_undecided()).peekable();
        Self { reason: spans.peek().and_then(|first| store.why_undecided(*first)), count: spans.count() as u64 }
    }

    pub fn merge(&mut self, other: Self) {
        self.count += other.count;
        self.reason = self.reason.take().or(other.reason);
    }

    pub fn count(&self) -> u64 {
        self.count
    }

    /// With what settles it; `None` if no span is undecided.
    pub fn describe(&self) -> Option<String> {
        Some(format!("the outcome of {} is undecided: {}", counted(self.count, "span"), self.reason.as_ref()?))
    }
}

impl StoredSpan<'_> {
    /// Whether the span is neither known to have failed nor to have succeeded.
    #[inline]
    pub fn is_undecided(self) -> bool {
        self.store().undecided_spans().contains(self.index())
    }
}

impl SpanStore {
    /// The positions of the spans whose outcome is undecided. None of them is among the failed ones.
    pub fn undecided_spans(&self) -> &FixedBitSet {
        self.undecided.get_or_init(|| {
            let failures = Failures::new(self);
            let is_undecided = |span| !matches!(failures.outcome(span), SpanOutcome::Succeeded | SpanOutcome::Failed);
            self.classes().select(self, is_undecided).map(StoredSpan::index).collect()
        })
    }

    /// Counts the spans whose fields contradict each other as failed, as successful, or with `None` as undecided.
    pub fn settle_contradictions(&mut self, as_failed: Option<bool>) {
        self.contradiction_fails = as_failed;
        self.failed.take();
        self.undecided.take();
    }

    /// A copy in which the undecided spans have failed; `None` if there are none.
    pub fn with_undecided_failed(&self) -> Option<Self> {
        let (mut failed, undecided) = (self.failed_spans().clone(), self.undecided_spans());
        failed.union_with(undecided);
        (!undecided.is_clear()).then(|| {
            let mut copy = self.clone();
            copy.failed = failed.into();
            copy.undecided = FixedBitSet::new().into();
            copy
        })
    }

    /// How many of these spans are undecided, why the first one is, and what settles it; `None` if none is.
    pub fn describe_undecided(&self, spans: impl Iterator<Item = usize>) -> Option<String> {
        Undecided::among(self, spans).describe()
    }

    fn why_undecided(&self, first: StoredSpan<'_>) -> Option<String> {
        let value = |key: Sym| match first.attribute(key) {
            Some(Any::Str(text)) => self.text(text).to_owned(),
            Some(Any::Int(number)) => number.to_string(),
            Some(Any::Double(number)) => number.to_string(),
            Some(Any::Bool(flag)) => flag.to_string(),
            _ => "set".to_owned(),
        };
        let trust = "in [spans] of causet.toml, set `trust` to \"failure\" or \"success\"";
        Some(match Failures::new(self).outcome(first) {
            SpanOutcome::Undecided(key) if self.text(key) == UNDECIDED_KEY => value(key),
            SpanOutcome::Contradictory(key) if self.text(key) == CONTRADICTION_KEY => {
                format!("{}; {trust}", value(key))
            }
            SpanOutcome::Undecided(key) => format!("`{}` is {}, which is no known code", self.text(key), value(key)),
            SpanOutcome::Contradictory(key) => {
                format!("the status is {}, but `{}` is {}; {trust}", first.status().id(), self.text(key), value(key))
            }
            SpanOutcome::Succeeded | SpanOutcome::Failed => return None,
        })
    }
}
