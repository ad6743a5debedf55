//! Checks all operations of a run together when the collector ends, as `causet check` would in its store.
//!
//! The live check omits the first and the last operations of a run, which in a short one are all. The spans for this check are
//! kept in memory, because there may be no store, and a store may also have those of earlier runs.

use super::reports::why_unknown;
use causet_checkers::Doubt;
use causet_checkers::history::Loss;
use causet_formats::ReadOptions;
use causet_pipeline::{CheckOptions, Context};
use causet_report::outcome::{Answer, Report};
use causet_traces::private::Privacy;
use causet_traces::store::{SpanStore, StoreBuilder};
use std::fmt;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

const MAX_KEPT_BYTES: usize = 32 << 20;
/// Service managers kill a process that takes long to end.
const TIME_LIMIT: Duration = Duration::from_secs(5);

/// Why the final check decides nothing.
pub(super) enum Undecided {
    TooManySpans,
    MissedSpans,
    SeveralInstances,
    /// It found a violation, which spans from before or after the run may explain.
    CutOff,
    /// It found a violation, which only clock skew or the long silence of a client may explain.
    Suspected(String),
    /// The checker's reason.
    Unknown(String),
}

pub(super) enum FinalVerdict {
    Holds,
    Violated {
        report: Box<Report>,
        /// Whether all else holds, so that the report has all anomalies of the run.
        is_complete: bool,
    },
}

pub(super) struct FinalCheck {
    spans: Result<StoreBuilder, Undecided>,
    kept_bytes: usize,
    began: SystemTime,
    has_earlier_spans: bool,
    last_arrival: Option<Instant>,
    /// How late spans may be.
    delay: Duration,
}

impl FinalCheck {
    pub(super) fn new(delay: Duration) -> Self {
        Self {
            spans: Ok(StoreBuilder::new()),
            kept_bytes: 0,
            began: SystemTime::now(),
            has_earlier_spans: false,
            last_arrival: None,
            delay,
        }
    }

    pub(super) fn add(&mut self, spans: &SpanStore, now: Instant) {
        let Ok(kept) = &mut self.spans else { return };
        self.kept_bytes += spans.size();
        if self.kept_bytes > MAX_KEPT_BYTES {
            return self.give_up(Undecided::TooManySpans);
        }

        kept.append_store(spans);
        self.has_earlier_spans |= spans.iter().any(|span| UNIX_EPOCH + Duration::from_nanos(span.start()) < self.began);
        self.last_arrival = Some(now);
    }

    pub(super) fn give_up(&mut self, reason: Undecided) {
        self.spans = Err(reason);
    }

    /// Whether the system ran before the collector began, or its exporters may still hold spans.
    pub(super) fn may_be_cut_off(&self, now: Instant) -> bool {
        self.has_earlier_spans || self.last_arrival.is_some_and(|last| now < last + self.delay)
    }

    pub(super) fn run(
        self,
        options: &CheckOptions,
        losses: &[Loss],
        follows_promises: bool,
        shows_values: bool,
        reading: &ReadOptions,
    ) -> Result<FinalVerdict, Undecided> {
        let spans = self.spans?.finish();

        // The collector's own context is already stopped.
        let options = CheckOptions {
            timeout: Some(options.timeout.map_or(TIME_LIMIT, |own| own.min(TIME_LIMIT))),
            ..options.clone()
        };
        let context = Context::default().with_privacy(Privacy::new(shows_values).into());
        let context = context.with_reading(|own| own.clone_from(reading));
        let Report { mut results, errors, .. } =
            options.received_spans(&spans, "live", losses, follows_promises, &context);

        if results.iter().any(|result| result.answer == Answer::Violated) {
            let is_complete = errors.is_empty()
                && results.iter().all(|result| result.is_definite() && result.doubt != Some(Doubt::HiddenAnomalies));
            results.retain(|result| result.answer == Answer::Violated);
            let report = Box::new(Report { results, ..Report::new("check") });
            return Ok(FinalVerdict::Violated { report, is_complete });
        }
        if errors.is_empty() && !results.is_empty() && results.iter().all(|result| result.answer == Answer::Holds) {
            return Ok(FinalVerdict::Holds);
        }

        if let Some(suspect) = results.iter().find(|result| result.suspicion().is_some()) {
            return Err(Undecided::Suspected(why_unknown(suspect)));
        }

        let causes = results.iter().filter(|result| result.cause.is_some()).map(why_unknown);
        let reason = errors.into_iter().map(|error| error.message).chain(causes).next();
        Err(Undecided::Unknown(reason.unwrap_or_else(|| "no operation has a result to check".to_owned())))
    }
}

impl fmt::Display for Undecided {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::TooManySpans => write!(to, "the run has more than {} MiB of spans", MAX_KEPT_BYTES >> 20),
            Self::MissedSpans => to.write_str("some spans were refused or arrived too fast"),
            Self::SeveralInstances => to.write_str("other instances have a part of the spans"),
            Self::CutOff => to.write_str("they show a violation, unless spans from before or after the run explain it"),
            Self::Suspected(reason) | Self::Unknown(reason) => to.write_str(reason),
        }
    }
}
