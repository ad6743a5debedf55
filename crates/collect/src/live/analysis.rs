//! Analyzes the window as `causet analyze` does, and tells what is new.
//!
//! The search for causes needs normal traces, which leave the window while an incident lasts. So the traces before its onset
//! are kept as the reference, until the window has no more traces of any incident. Otherwise an incident would be the measure
//! for what follows it, and its end a change like any other.

use super::incident::{Likeness, Tick};
use super::incidents::Incidents;
use super::sighting::{Sighting, sightings};
use crate::CollectOptions;
use crate::storage::incident_log::{EarlierIncidents, IncidentLog};
use causet_analyses::root_cause::FINDING;
use causet_pipeline::{AnalyzeOptions, Context, Data};
use causet_report::outcome::{Report, Severity};
use causet_traces::private::Privacy;
use causet_traces::store::SpanStore;
use std::collections::BTreeMap;
use std::ops::Range;
use std::time::{Duration, Instant};

/// Fewer traces are no sample of normal operation.
const MIN_REFERENCE_TRACES: usize = 30;
/// An onset may be estimated this much too late. A few slow traces in the reference would hide a fault that hits few requests.
const ONSET_ERROR_NS: u64 = 5_000_000_000;
/// The longest window. A span with a wrong time must not make a later run read the whole store.
const MAX_PERIOD_NS: u64 = 600_000_000_000;
/// A finding is news again after it was absent for this long. Near a threshold, or while a service restarts, it comes and goes.
const MEMORY: Duration = Duration::from_secs(60);

/// The traces before an incident.
struct Reference {
    options: AnalyzeOptions,
    /// The time in which they began.
    period: Range<u64>,
}

/// What is kept from one analysis to the next.
pub(super) struct Analyst {
    search: AnalyzeOptions,
    /// Without limits: what was received is analyzed even if the collector is to stop.
    pub(super) context: Context,
    pub(super) privacy: Privacy,
    reference: Option<Reference>,
    /// By fingerprint: the highest severity that was reported, and when the finding was last seen.
    findings: BTreeMap<String, (Severity, Instant)>,
    pub(super) incidents: Incidents,
}

/// An analysis of the window.
pub(super) struct Analyzed {
    pub report: Report,
    /// The findings that were not reported yet, and what has happened to incidents.
    pub news: Option<Report>,
}

impl Analyst {
    pub(super) fn new(options: &CollectOptions) -> Self {
        let thresholds = options.thresholds.clone();
        Self {
            search: AnalyzeOptions { search: true, thresholds, ..AnalyzeOptions::default() },
            context: Context::default(),
            privacy: Privacy::default(),
            reference: None,
            findings: BTreeMap::new(),
            incidents: Incidents::new(options.lasting_after),
        }
    }

    /// Continues the incidents of an earlier run.
    pub(super) fn resume(&mut self, EarlierIncidents { log, normal }: EarlierIncidents) {
        self.reference = log.reference.and_then(|period| Reference::of(&normal, period, &self.search, &self.context));
        self.incidents.resume(log.incidents, self.reference.is_some());
    }

    /// What a later run needs for that. If only one in so many traces is analyzed, it reads a period that is shorter by as much.
    pub(super) fn log(&self, one_in: u64) -> IncidentLog {
        let shortened = |Range { start, end }: Range<u64>| end - (end - start).min(MAX_PERIOD_NS) / one_in.max(1)..end;
        let reference = self.reference.as_ref().map(|reference| shortened(reference.period.clone()));
        IncidentLog { incidents: self.incidents.records(), reference, shows_values: self.privacy.shows_values() }
    }

    /// `tick` gets the times of the spans from the analysis.
    pub(super) fn analyze(&mut self, data: &Data, tick: Tick) -> Option<Analyzed> {
        let options = self.reference.as_ref().map_or(&self.search, |reference| &reference.options);
        let report = causet_pipeline::analyze(data, options, &self.context).ok()?;
        let summary = report.analysis.summary.unwrap_or_default();
        let tick = Tick { first_ns: summary.start_ns, last_ns: summary.end_ns, ..tick };

        let mut seen = sightings(&report.analysis, data, &self.privacy);
        if self.reference.is_some() {
            self.consult_search(data, tick, &mut seen);
        }
        for sighting in &seen {
            let Sighting { start_ns, end_ns, severity, shown, .. } = sighting;
            log::debug!("at {}, sighted from {start_ns:?} to {end_ns:?}: {severity} {shown:?}", tick.last_ns);
        }

        let mut news = Report::new("collect");
        self.add_new_findings(&report, tick.now, &mut news);
        self.incidents.update(&seen, tick, &mut news, |onset| {
            if let Some(onset) = onset.filter(|_| self.reference.is_none()) {
                let until =
                    |end: u64| Reference::of(&data.spans, tick.first_ns.min(end)..end, &self.search, &self.context);
                self.reference = until(onset.saturating_sub(ONSET_ERROR_NS)).or_else(|| until(onset));
            }
            self.reference.is_some()
        });
        if !self.incidents.need_reference() {
            self.reference = None;
        }

        let is_empty = news.analysis.findings.is_empty() && news.incident_news.is_empty();
        Some(Analyzed { report, news: (!is_empty).then_some(news) })
    }

    /// Beside a reference, the search of the window still has two tasks. It must agree to a new suspect, and only it shows an incident
    /// that was there before the reference.
    fn consult_search(&self, data: &Data, tick: Tick, seen: &mut Vec<Sighting>) {
        let is_new = |sighting: &Sighting| {
            !self.incidents.open().any(|open| open.record.suspect.service == sighting.shown.service)
                && !sighting.is_over()
        };
        if self.incidents.chronic().next().is_none() && !seen.iter().any(is_new) {
            return;
        }
        let Ok(searched) = causet_pipeline::analyze(data, &self.search, &self.context) else { return };

        let found = sightings(&searched.analysis, data, &self.privacy);
        for sighting in seen.iter_mut().filter(|sighting| is_new(sighting)) {
            sighting.needs_reference = !found.iter().any(|other| other.suspect.service == sighting.suspect.service);
        }
        for incident in self.incidents.chronic() {
            let is_of_it = |sighting: &&Sighting| incident.resembles(sighting, Likeness::Service, tick);
            if !seen.iter().any(|known| is_of_it(&known)) {
                seen.extend(found.iter().find(is_of_it).cloned());
            }
        }
    }

    fn add_new_findings(&mut self, report: &Report, now: Instant, news: &mut Report) {
        // Causes are announced with their incidents.
        for finding in report.analysis.findings.iter().filter(|finding| finding.rule != FINDING.id) {
            let known = self.findings.get(&finding.fingerprint).map(|(severity, _)| *severity);
            if known < Some(finding.severity) {
                news.analysis.findings.push(finding.clone());
            }
            self.findings.insert(finding.fingerprint.clone(), (finding.severity.max(known.unwrap_or_default()), now));
        }
        self.findings.retain(|_, (_, seen)| now - *seen < MEMORY);
    }
}

impl Reference {
    /// The traces whose spans all begin in a period; `None` if they are too few.
    fn of(spans: &SpanStore, period: Range<u64>, search: &AnalyzeOptions, context: &Context) -> Option<Self> {
        let mut is_normal = vec![true; spans.traces().len()];
        for span in spans.iter().filter(|span| span.is_timed() && !period.contains(&span.start())) {
            is_normal[span.trace()] = false;
        }
        if is_normal.iter().filter(|is_normal| **is_normal).count() < MIN_REFERENCE_TRACES {
            return None;
        }

        let mut options = search.clone();
        options.compare_with(spans, context.routes(), |span| is_normal[spans.span(span).trace()]);
        Some(Self { options, period })
    }
}
