//! What the live page says first. It says "no findings" only if all of its data was checked.

use super::store_check::Progress;
use super::verdicts::ShownVerdicts;
use causet_render::findings_in_words;
use causet_report::outcome::{Answer, IncidentStatus, LiveIncident, Report};
use causet_report::units::counted;
use causet_traces::private::Privacy;

/// The services of open incidents that are named.
const MAX_NAMED: usize = 3;

/// What the checks of operations have done so far.
#[derive(Default)]
pub(super) struct Checks {
    pub is_configured: bool,
    pub has_store: bool,
    pub store: Progress,
    pub verdicts: ShownVerdicts,
    pub checked: u64,
    /// The operations that wait for late spans.
    pub waiting: u64,
    pub unchecked: u64,
}

/// Something that is not checked.
pub(super) struct Caveat {
    /// Short enough for a headline.
    pub what: String,
    /// Why, or what to do.
    pub advice: &'static str,
}

impl Checks {
    /// Whether the page would say the same, apart from numbers that change all the time.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        let outline = |checks: &Self| (checks.store, checks.waiting > 0, checks.unchecked > 0);
        self.verdicts == other.verdicts && outline(self) == outline(other)
    }

    /// `window` is the analysis of the latest traces.
    pub(super) fn caveats(&self, window: &Report) -> Vec<Caveat> {
        let by_hand = if self.has_store {
            "`causet check STORE` judges all operations"
        } else {
            "with `--store`, `causet check` can judge all operations later"
        };
        let mut caveats = Vec::new();
        let mut add = |what: String, advice| caveats.push(Caveat { what, advice });

        let unknown = self.verdicts.latest.iter().filter(|verdict| verdict.result.answer == Answer::Unknown).count();
        if unknown > 0 {
            add(counted(unknown as u64, "unknown verdict"), by_hand);
        }
        match self.store {
            Progress::Checking => add("still checking the store".to_owned(), "the result will appear here"),
            Progress::Undecided => add("no verdict on the store".to_owned(), "`causet check STORE` says why"),
            Progress::Checked => {}
        }
        if self.unchecked > 0 {
            add(format!("{} not checked", counted(self.unchecked, "operation")), by_hand);
        } else if self.verdicts.has_gaps {
            add("some operations have no verdict".to_owned(), by_hand);
        }
        if self.waiting > 0 {
            let checked = match self.checked {
                0 => String::new(),
                checked => format!("{} checked, ", counted(checked, "operation")),
            };
            let what = format!("{checked}still checking {}", counted(self.waiting, "operation"));
            add(what, "a verdict waits `--max-delay` for late spans");
        }

        let recorded = window.analysis.summary.map_or(0, |summary| summary.operations);
        if !self.is_configured && recorded > 0 {
            let what = format!("{} not checked", counted(recorded, "operation"));
            add(what, "start the collector with `--property linearizable`, or run `causet check` on its store");
        }
        caveats
    }
}

/// What is wrong now, or else what is not known; empty before the first traces.
pub(super) fn headline(
    window: &Report,
    incidents: &[LiveIncident],
    verdicts: &ShownVerdicts,
    caveats: &[Caveat],
    privacy: &Privacy,
) -> String {
    let mut parts = Vec::new();
    if verdicts.violations > 0 {
        parts.push(counted(verdicts.violations, "violation"));
        parts.extend(verdicts.summary.iter().map(|summary| privacy.text(summary)));
    }
    parts.extend(named(incidents, IncidentStatus::Open, "open incident"));
    parts.extend(named(incidents, IncidentStatus::Interrupted, "unconfirmed incident"));

    let is_calm = parts.is_empty();
    if !window.analysis.findings.is_empty() || is_calm && caveats.is_empty() {
        parts.extend(findings_in_words(window));
    }
    if is_calm {
        parts.extend(caveats.first().map(|caveat| caveat.what.clone()));
    }
    parts.join("; ")
}

/// Such as "2 open incidents: cart, postgresql".
fn named(incidents: &[LiveIncident], status: IncidentStatus, noun: &str) -> Option<String> {
    let chosen = incidents.iter().filter(|incident| incident.status == status);
    let services: Vec<&str> = chosen.map(|incident| &*incident.suspect.service).collect();
    if services.is_empty() {
        return None;
    }

    let more = if services.len() > MAX_NAMED { ", …" } else { "" };
    let names = services[..services.len().min(MAX_NAMED)].join(", ");
    Some(format!("{}: {names}{more}", counted(services.len() as u64, noun)))
}
