//! Resources do not matter: work that does not fit into memory is repeated in partitions.
//!
//! The size of a file says little about its spans, and their number says little about their memory. So estimates only choose the
//! first attempt, and the measured memory has the last word. For example, a file of 25 KB has 600,000 spans, and the limit is
//! reached after 400,000 of them. They are dropped, the spans of the file are counted, and the verb runs again with partitions of
//! at most 25,000. If one of those is still too large, it runs with smaller ones.

use crate::context::attempt::{Attempt, Forecast};
use crate::context::memory;
use crate::inputs::pushdown::Scale;
use crate::{Context, Done, Progress};
use causet_checkers::verdict::CauseKind;
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};

/// Some work needs its memory however small the partitions are, such as one huge trace.
const MAX_REPETITIONS: u32 = 3;
/// Smaller partitions save nothing, because the buffers of the readers are larger.
const MIN_PARTITION_SPANS: u64 = 100;

/// What a verb does with the spans that it has read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Demand {
    /// It needs several times their memory.
    Analysis,
    /// It writes them, and needs little more.
    Conversion,
}

/// Runs `work`, and again at a smaller scale whenever it runs out of memory. `work` must use the context that it is given, and let
/// a `Catalog` choose between memory and partitions at the given scale. [`fold_traces`](crate::fold_traces) is the simplest such work.
pub(crate) fn within_memory<T>(
    demand: Demand,
    first_scale: Scale,
    context: &Context,
    mut work: impl FnMut(Scale, &Context) -> T,
) -> T {
    let Some(max_bytes) = context.limits().memory.or(context.limits().machine) else {
        return work(first_scale, context);
    };
    // Without a limit of the user's, a second attempt is too rare to be worth the disk.
    if context.limits().memory.is_some() {
        causet_formats::input::spool_standard_input();
    }
    let context = &context.clone().with_progress(Arc::new(SaidOnce { to: context.clone(), said: Mutex::default() }));

    let forecast = (demand == Demand::Analysis).then(|| Forecast {
        max_spans: first_scale.fitting_spans.max(first_scale.small_spans),
        max_bytes,
        bytes_before_reading: memory::resident().unwrap_or(0),
    });
    let mut attempt = Attempt { forecast, ..Attempt::default() };
    let mut scale = first_scale;
    let mut repetitions = 0;
    let mut may_fit_after_all = false;

    loop {
        let part = context.attempting(attempt);
        let result = work(scale, &part);
        let ended = part.attempt().map(|mut attempt| std::mem::take(&mut *attempt)).unwrap_or_default();

        let cause = part.stop().raised();
        if cause != Some(CauseKind::Memory) || !ended.can_be_repeated() || context.stopped().is_some() {
            cause.into_iter().for_each(|cause| context.stop().raise(cause));
            return result;
        }

        drop(result);
        drop(context.take_exhibits());
        memory::release_freed();

        log::debug!("{} spans did not fit into {max_bytes} bytes; starting again", ended.loaded_spans);
        repetitions += 1;
        may_fit_after_all |= ended.ended_by_forecast;
        if repetitions > MAX_REPETITIONS {
            // Partitions did not help, and the forecast may have been too careful.
            scale = first_scale;
            attempt = Attempt { is_last: true, ..Attempt::default() };
        } else {
            scale = smaller(scale, ended.loaded_spans);
            let is_last = repetitions == MAX_REPETITIONS && !may_fit_after_all;
            let counts = Some(ended.counts.unwrap_or_default());
            attempt = Attempt { is_last, has_spans: true, counts, ..Attempt::default() };
        }
    }
}

/// The scale after an attempt that had so many spans in memory; 0 if it was in partitions already.
fn smaller(scale: Scale, loaded_spans: u64) -> Scale {
    let spans = match loaded_spans {
        0 => scale.partition_spans / 4,
        // About eight copies of a piece exist while it is read, divided and compressed. They get half of the memory.
        loaded => scale.partition_spans.min(loaded / 16),
    };
    let spans = spans.max(MIN_PARTITION_SPANS);

    Scale {
        small_spans: 0,
        fitting_spans: spans,
        partition_spans: spans,
        piece_spans: scale.piece_spans.min(spans as usize),
        sample_spans: scale.sample_spans.min(spans),
        ..scale
    }
}

/// Keeps an attempt from repeating the notes of earlier ones.
struct SaidOnce {
    to: Context,
    said: Mutex<BTreeSet<String>>,
}

impl SaidOnce {
    fn is_new(&self, text: &str) -> bool {
        self.said.lock().unwrap_or_else(PoisonError::into_inner).insert(text.to_owned())
    }
}

impl Progress for SaidOnce {
    fn at(&self, stage: &str, done: Done) {
        self.to.at(stage, done);
    }

    fn note(&self, text: &str) {
        if self.is_new(text) {
            self.to.note(text);
        }
    }

    fn warn(&self, text: &str) {
        if self.is_new(text) {
            self.to.warn(text);
        }
    }
}
