//! The time up to which a recording is complete.
//!
//! An SDK exports the spans that have ended in batches, and each process does so at its own times. So the recording of a running
//! system has a ragged end: a call is there, but not yet the span of its callee. What is missing after the watermark proves
//! nothing. What is there, such as an error or a slow span, counts to the end.

use super::{SpanStore, StoredSpan};
use serde::{Deserialize, Serialize};

/// OpenTelemetry's SDKs export every 5 s by default (`OTEL_BSP_SCHEDULE_DELAY`), and a batch takes a moment to arrive.
const EXPORT_DELAY_NS: u64 = 6_000_000_000;
/// A shorter recording has only a few batches, and would lose much of its evidence. It is taken as finished.
const MIN_RECORDING_NS: u64 = 20_000_000_000;
/// So is a file with a few chosen traces, however far apart they are.
const MIN_RECORDING_SPANS: u64 = 100;

/// All spans that ended until this time have been exported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Watermark(u64);

impl Watermark {
    /// That of a recording to which nothing will be added.
    pub const FINISHED: Self = Self(u64::MAX);

    /// That of a system which was still running at some time.
    pub fn running_at(now_ns: u64) -> Self {
        Self(now_ns.saturating_sub(EXPORT_DELAY_NS))
    }

    /// That of a recording whose spans start between two times. A process that falls silent does not hold it back, so its
    /// missing spans become evidence once the others have gone on.
    pub fn of_recording(spans: u64, earliest_ns: u64, latest_ns: u64) -> Self {
        if spans < MIN_RECORDING_SPANS || latest_ns.saturating_sub(earliest_ns) < MIN_RECORDING_NS {
            Self::FINISHED
        } else {
            Self::running_at(latest_ns)
        }
    }

    /// In nanoseconds since the Unix epoch.
    pub fn ns(self) -> u64 {
        self.0
    }

    /// Whether a span ends so late that its parent, its children or its jobs may not have been exported yet.
    #[inline]
    pub fn precedes(self, span: StoredSpan<'_>) -> bool {
        self.0 < span.end().max(span.start())
    }
}

impl SpanStore {
    /// That of the inputs, also if this store is a selection of them. O(spans) for the first call.
    #[inline]
    pub fn watermark(&self) -> Watermark {
        let of_spans =
            || Watermark::of_recording(self.len() as u64, self.earliest_start().unwrap_or(0), self.latest_start()).0;
        Watermark(*self.watermark_ns.get_or_init(of_spans))
    }

    /// Gives a partition the watermark of all spans.
    pub fn set_watermark(&mut self, watermark: Watermark) {
        self.watermark_ns = watermark.0.into();
    }

    /// The start of the first span that has one. O(spans).
    pub fn earliest_start(&self) -> Option<u64> {
        self.spans.start.iter().copied().filter(|start| *start > 0).min()
    }
}
