//! What one attempt at a verb learns about its inputs and its memory. Readers record it here, and `spill.rs` decides from it
//! whether to try again.

use super::memory::resident;
use std::collections::BTreeMap;
use std::sync::Arc;

/// While one of these exists, work that reaches the memory limit is about to be repeated with less. The limit then stops only
/// that attempt, and not the whole context.
#[derive(Clone, Default)]
pub(crate) struct Reprieve(Arc<()>);

impl Reprieve {
    /// Whether anybody holds a clone.
    pub(crate) fn is_held(&self) -> bool {
        Arc::strong_count(&self.0) > 1
    }
}

/// Says whether spans that were just read leave room for their analysis. That can't be interrupted at every point, so it must
/// not begin if it would go far beyond the limit.
#[derive(Clone, Copy)]
pub(crate) struct Forecast {
    pub(crate) max_spans: u64,
    pub(crate) max_bytes: u64,
    pub(crate) bytes_before_reading: u64,
}

impl Forecast {
    fn is_exceeded_by(self, spans: u64) -> bool {
        // Repairs and filters copy the spans.
        let with_copy = resident().map_or(0, |bytes| bytes + bytes.saturating_sub(self.bytes_before_reading));
        spans > self.max_spans || with_copy > self.max_bytes
    }
}

#[derive(Default)]
pub(crate) struct Attempt {
    /// Whether no other attempt can follow, as after reading a pipe.
    pub(crate) is_last: bool,
    /// Held from the point at which the verb could have chosen partitions.
    pub(crate) reprieve: Option<Reprieve>,
    pub(crate) forecast: Option<Forecast>,
    /// Whether the forecast ended the attempt, and not the limit itself.
    pub(crate) ended_by_forecast: bool,
    /// Partitions are no help with histories.
    pub(crate) has_spans: bool,
    /// The spans that were in memory together.
    pub(crate) loaded_spans: u64,
    /// The number of spans by the names of their files; `None` as long as estimates are trusted.
    pub(crate) counts: Option<BTreeMap<Vec<String>, u64>>,
}

impl Attempt {
    pub(crate) fn can_be_repeated(&self) -> bool {
        self.reprieve.is_some() && self.has_spans
    }

    /// Counts spans that were read into memory, and returns whether the attempt should be given up for another one.
    pub(crate) fn gives_up_after(&mut self, spans: u64, is_at_limit: bool) -> bool {
        if spans == 0 || !self.can_be_repeated() {
            return false;
        }

        self.loaded_spans += spans;
        self.ended_by_forecast |=
            !is_at_limit && self.forecast.is_some_and(|forecast| forecast.is_exceeded_by(self.loaded_spans));
        is_at_limit || self.ended_by_forecast
    }
}
