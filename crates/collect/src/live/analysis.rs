//! Analyzes the window as `causet analyze` does, and tells what is new.
//!
//! The search for causes needs normal traces, which leave the window while an incident lasts. So the traces before its onset
//! are kept, and become the reference once the search no longer finds it.

use causet_analyses::detect::Settings;
use causet_analyses::root_cause::{self, FINDING};
use causet_pipeline::{AnalyzeOptions, Context, Data};
use causet_report::outcome::{Confidence, Report, RootCause, Severity};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// Fewer traces are no sample of normal operation.
const MIN_REFERENCE_TRACES: usize = 30;
/// A change that lasts this long is the new normal.
const MAX_REFERENCE_AGE: Duration = Duration::from_secs(3600);
/// What was reported is news again after it was absent for this long. Near a threshold, or while a service restarts, it
/// comes and goes.
const MEMORY: Duration = Duration::from_secs(60);

/// The traces before an incident.
struct Reference {
    /// The suspect.
    service: String,
    options: AnalyzeOptions,
    since: Instant,
}

/// What is kept from one analysis to the next.
pub(super) struct Analyst {
    search: AnalyzeOptions,
    /// Without limits: what was received is analyzed even if the collector is to stop.
    pub(super) context: Context,
    reference: Option<Reference>,
    /// By fingerprint: the highest severity that was reported, and when the finding was last seen.
    findings: BTreeMap<String, (Severity, Instant)>,
    /// By service and whether it fails: when it was last a cause. Instances change with each restart.
    suspects: BTreeMap<(String, bool), Instant>,
}

fn fails(cause: &RootCause) -> bool {
    matches!(cause.fault.as_deref(), Some("error" | "unavailable"))
}

/// The causes that are worth an alarm. A search that is repeated every second finds each hiccup of a machine, so a slowdown
/// must also matter to requests.
fn likely(report: &Report) -> impl Iterator<Item = &RootCause> {
    let is_minor = |cause: &RootCause| {
        !fails(cause)
            && report.analysis.fault_of(cause).is_none()
            && root_cause::finding_of(&report.analysis, cause).is_some_and(|found| found.severity == Severity::Low)
    };
    report.analysis.root_causes.iter().filter(move |cause| cause.confidence > Confidence::Low && !is_minor(cause))
}

impl Analyst {
    pub(super) fn new(thresholds: &Settings) -> Self {
        let search = AnalyzeOptions { search: true, thresholds: thresholds.clone(), ..AnalyzeOptions::default() };
        Self {
            search,
            context: Context::default(),
            reference: None,
            findings: BTreeMap::new(),
            suspects: BTreeMap::new(),
        }
    }

    pub(super) fn analyze(&mut self, data: &Data, now: Instant) -> Option<Report> {
        let searched = causet_pipeline::analyze(data, &self.search, &self.context).ok()?;
        if let Some(Reference { service, options, since }) = &self.reference {
            if searched.analysis.root_causes.iter().any(|cause| cause.service == *service && cause.onset_ns.is_some()) {
                return Some(searched);
            }
            let compared = causet_pipeline::analyze(data, options, &self.context).ok()?;
            if now - *since < MAX_REFERENCE_AGE && likely(&compared).any(|cause| cause.service == *service) {
                return Some(compared);
            }
        }
        self.reference = likely(&searched).find_map(|cause| self.reference_before(cause, data, now));
        Some(searched)
    }

    fn reference_before(&self, cause: &RootCause, data: &Data, now: Instant) -> Option<Reference> {
        let (spans, onset) = (&data.spans, cause.onset_ns?);
        let mut is_normal = vec![true; spans.traces().len()];
        spans.iter().filter(|span| span.start() >= onset).for_each(|span| is_normal[span.trace()] = false);
        (is_normal.iter().filter(|is_normal| **is_normal).count() >= MIN_REFERENCE_TRACES).then(|| {
            let mut options = self.search.clone();
            options.compare_with(spans, self.context.routes(), |span| is_normal[spans.span(span).trace()]);
            Reference { service: cause.service.clone(), options, since: now }
        })
    }

    /// Findings and suspects that were not reported yet.
    pub(super) fn news(&mut self, report: &Report, now: Instant) -> Option<Report> {
        let mut news = Report::new("collect");
        // Causes are announced as such.
        for finding in report.analysis.findings.iter().filter(|finding| finding.rule != FINDING.id) {
            let known = self.findings.get(&finding.fingerprint).map(|(severity, _)| *severity);
            if known < Some(finding.severity) {
                news.analysis.findings.push(finding.clone());
            }
            self.findings.insert(finding.fingerprint.clone(), (finding.severity.max(known.unwrap_or_default()), now));
        }
        for cause in likely(report) {
            // A server of a cluster keeps its name, and the fault of another one is news.
            let server = report.analysis.fault_of(cause).and_then(|fault| fault.instance.as_ref());
            if self.suspects.insert((server.unwrap_or(&cause.service).clone(), fails(cause)), now).is_none() {
                news.analysis.root_causes.push(cause.clone());
            }
        }
        self.findings.retain(|_, (_, seen)| now - *seen < MEMORY);
        self.suspects.retain(|_, seen| now - *seen < MEMORY);
        let is_empty = news.analysis.findings.is_empty() && news.analysis.root_causes.is_empty();
        (!is_empty).then_some(news)
    }
}
