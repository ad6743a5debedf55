//! Gathers the known losses of some traces: those that the spans show, and those that their collector has noted.
//!
//! Rejected spans cover the `--max-delay` before the rejection. Downtime longer than that delay covers the downtime and
//! the delay before it. A running collector's last delay counts as lost, and so does the start of a store until each
//! process has shown an operation. The collector dates its losses by its own clock.

use super::journal::{Journal, wall_time};
use causet_checkers::history::{Loss, Period};
use causet_formats::traces::otlp::segment::StoreName;
use causet_report::outcome::CheckResult;
use causet_traces::extract::{Extraction, Sequences};
use causet_traces::store::SpanStore;
use std::collections::BTreeSet;
use std::path::Path;

#[derive(Default)]
pub(super) struct Losses {
    /// Each of these makes the violations that it overlaps unknown.
    pub periods: Vec<Loss>,
    /// Why a pass is withheld too.
    pub missing_operation: Option<String>,
    pub warnings: Vec<String>,
    /// From when on spans are missing if the system outlived its collector. Only the user knows whether it did.
    cut_off: Option<i64>,
}

impl Losses {
    pub(super) fn of(spans: &SpanStore, extraction: &Extraction, period: Period) -> Self {
        let mut losses = Self::default();
        for parent in extraction.missing_parents(spans) {
            if parent.may_be_operation {
                losses.missing_operation.get_or_insert_with(|| parent.loss.reason.to_string());
            }
            losses.periods.push(parent.loss);
        }

        let mut sequences = Sequences::default();
        sequences.add(spans, extraction);
        let of_events = sequences.losses();
        losses.warn_of(&of_events, period);
        losses.periods.extend(of_events);

        let files = spans.inputs().iter().map(Path::new).filter(|file| StoreName::of(file).is_some());
        for store in files.filter_map(Path::parent).collect::<BTreeSet<_>>() {
            match Journal::read(store) {
                Some(Ok(journal)) => losses.add_journal(&journal, spans, extraction, period),
                Some(Err(error)) => losses.warnings.push(format!(
                    "{}: {error}; the spans that the collector has missed are not allowed for",
                    store.join(Journal::FILE).display()
                )),
                None => {}
            }
        }

        losses.periods.retain(|loss| period.is_affected_by(loss));
        losses
    }

    fn add_journal(&mut self, journal: &Journal, spans: &SpanStore, extraction: &Extraction, period: Period) {
        let activity = extraction.activity(spans);
        let earliest = spans.iter().map(|span| span.start().cast_signed()).min().unwrap_or(0);
        self.periods.extend(journal.losses(&activity, earliest));
        self.warn_of(&journal.losses, period);

        if journal.ended.is_none() {
            self.periods.push(journal.loss_at_end(&activity, wall_time()));
        }
        // After a crash, the latest span tells when the store ended.
        let latest = spans.iter().map(|span| span.end().cast_signed()).max().unwrap_or(0);
        self.cut_off = Some(journal.loss_at_end(&activity, journal.ended.unwrap_or(latest)).from);
    }

    fn warn_of(&mut self, losses: &[Loss], period: Period) {
        let relevant = losses.iter().filter(|loss| period.is_affected_by(loss));
        let reasons: BTreeSet<&str> = relevant.map(|loss| &*loss.reason).collect();
        self.warnings.extend(reasons.iter().take(3).map(|reason| format!("{reason}, so operations may be missing")));
    }

    /// Warns of a violation in the last moments of a collector.
    pub(super) fn warning_about(&self, result: &CheckResult) -> Option<String> {
        let from = self.cut_off?;
        let mut operations = result.counterexamples.iter().flat_map(|example| &example.operations);
        let time = jiff::Timestamp::from_nanosecond(from.into()).ok()?;
        operations.any(|operation| operation.return_ns >= Some(from)).then(|| {
            format!("a violation is close to the end of the store; if the system outlived the collector, check with `--until {time}`")
        })
    }
}
