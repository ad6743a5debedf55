//! What the collector counts about itself, and `/metrics` in the Prometheus text format.

use super::refusal::Refusal;
use causet_report::outcome::{Answer, Report};
use std::fmt::Write;
use std::sync::atomic::{AtomicU64, Ordering};

/// Counters since the start. Nothing is dropped without one of them.
#[derive(Default)]
pub(super) struct Counters {
    pub requests: AtomicU64,
    pub spans: AtomicU64,
    pub rejected_spans: AtomicU64,
    pub misrouted_spans: AtomicU64,
    pub metrics: AtomicU64,
    pub logs: AtomicU64,
    pub ignored_logs: AtomicU64,
    pub rejected_logs: AtomicU64,
    pub unanalyzed_logs: AtomicU64,
    /// By [`Refusal`].
    pub refused: [AtomicU64; Refusal::ALL.len()],
    /// The requests that posted OTLP to a path without a service.
    pub misdirected_exports: AtomicU64,
    pub connections: AtomicU64,
    pub commits: AtomicU64,
    pub stored_bytes: AtomicU64,
    /// Acknowledged with `--durability memory`, and then not written.
    pub lost_requests: AtomicU64,
    pub archived_segments: AtomicU64,
    pub merged_files: AtomicU64,
    pub deleted_files: AtomicU64,
    pub delayed_requests: AtomicU64,
    /// The closed segments that wait for their conversion; no counter, because it also falls.
    pub backlog_bytes: AtomicU64,
    pub operations: AtomicU64,
    pub checked_operations: AtomicU64,
    /// Those that wait for late spans. This also falls.
    pub waiting_operations: AtomicU64,
    pub violations: AtomicU64,
    pub corrections: AtomicU64,
    pub findings: AtomicU64,
    pub overflows: AtomicU64,
    pub malformed_operations: AtomicU64,
    pub unchecked_operations: AtomicU64,
    pub late_operations: AtomicU64,
    pub late_spans: AtomicU64,
    pub unanalyzed_spans: AtomicU64,
    pub unjudged_spans: AtomicU64,
}

/// Whether a report is a violation or a correction; `None` for an error or a finding.
pub(super) fn is_violation(report: &Report) -> Option<bool> {
    (!report.results.is_empty()).then(|| report.results.iter().any(|result| result.answer == Answer::Violated))
}

impl Counters {
    /// Adds to a counter.
    pub(super) fn add(counter: &AtomicU64, more: u64) {
        counter.fetch_add(more, Ordering::Relaxed);
    }

    /// Counts the violation, the correction or the findings in a report.
    pub(super) fn count(&self, report: &Report) {
        if let Some(is_violation) = is_violation(report) {
            Self::add(if is_violation { &self.violations } else { &self.corrections }, 1);
        }
        Self::add(&self.findings, report.analysis.findings.len() as u64);
    }

    /// Counts a refused request.
    pub(super) fn refuse(&self, refusal: Refusal) {
        if let Some(at) = Refusal::ALL.iter().position(|known| *known == refusal) {
            Self::add(&self.refused[at], 1);
        }
    }

    pub(super) fn refused_exports(&self) -> u64 {
        // A script that waits for the port is refused too, but has sent no spans.
        let refused = Refusal::ALL.iter().zip(&self.refused);
        let exports = refused.filter(|(refusal, _)| !matches!(refusal, Refusal::NotFound | Refusal::Method));
        exports
            .map(|(_, count)| count)
            .chain([&self.misdirected_exports])
            .map(|count| count.load(Ordering::Relaxed))
            .sum()
    }

    pub(super) fn has_refused_spans(&self) -> bool {
        self.refused_exports() + self.rejected_spans.load(Ordering::Relaxed) > 0
    }

    /// Everything in the Prometheus text format. `held` bytes are in memory for requests in progress.
    pub(super) fn prometheus(&self, held: u64) -> String {
        let mut text = String::new();
        let get = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        let rows = [
            ("requests_total", "Export requests received", &self.requests),
            ("spans_total", "Spans accepted", &self.spans),
            ("rejected_spans_total", "Invalid or oversized spans in accepted requests", &self.rejected_spans),
            ("misrouted_spans_total", "Spans refused because they belong to another instance", &self.misrouted_spans),
            ("ignored_metrics_total", "Metrics received; they are not stored", &self.metrics),
            ("logs_total", "Log records of spans accepted", &self.logs),
            (
                "ignored_logs_total",
                "Log records without a span id or a message; they are not stored",
                &self.ignored_logs,
            ),
            (
                "rejected_logs_total",
                "Invalid, oversized or misrouted log records in accepted requests",
                &self.rejected_logs,
            ),
            ("unanalyzed_logs_total", "Log records omitted from the live analysis", &self.unanalyzed_logs),
            ("connections_total", "Connections accepted", &self.connections),
            ("commits_total", "Writes to the store", &self.commits),
            ("stored_bytes_total", "Bytes written to the store", &self.stored_bytes),
            ("lost_requests_total", "Requests acknowledged from memory that could not be stored", &self.lost_requests),
            ("archived_segments_total", "Segments converted to Parquet", &self.archived_segments),
            ("merged_files_total", "Small Parquet files that were merged", &self.merged_files),
            ("delayed_requests_total", "Requests that waited for the conversion to Parquet", &self.delayed_requests),
            ("deleted_files_total", "Files deleted by the limits of the store", &self.deleted_files),
            ("operations_total", "Operations in spans, for consistency checks", &self.operations),
            ("checked_operations_total", "Operations that got a verdict", &self.checked_operations),
            ("violations_total", "Consistency violations reported", &self.violations),
            ("corrected_violations_total", "Violations withdrawn because of late spans", &self.corrections),
            ("findings_total", "Findings of the live analysis reported", &self.findings),
            ("overflows_total", "Keys whose state the live check forgot at a limit", &self.overflows),
            ("malformed_operations_total", "Operations that could not be read", &self.malformed_operations),
            (
                "unchecked_operations_total",
                "Operations that the live check could not decide",
                &self.unchecked_operations,
            ),
            ("late_operations_total", "Operations that arrived after their period was judged", &self.late_operations),
            ("late_spans_total", "Spans that arrived after their trace was analyzed", &self.late_spans),
            ("unanalyzed_spans_total", "Spans of traces omitted from the live analysis", &self.unanalyzed_spans),
            ("unjudged_spans_total", "Spans omitted because the live analysis fell behind", &self.unjudged_spans),
        ];
        for (name, help, counter) in rows {
            let _ = writeln!(text, "# HELP causet_{name} {help}\n# TYPE causet_{name} counter");
            let _ = writeln!(text, "causet_{name} {}", get(counter));
        }
        let name = "causet_refused_requests_total";
        let _ = writeln!(text, "# HELP {name} Requests refused, by reason\n# TYPE {name} counter");
        for (refusal, counter) in Refusal::ALL.iter().zip(&self.refused) {
            let _ = writeln!(text, "{name}{{reason=\"{}\"}} {}", refusal.codes().2, get(counter));
        }
        for (name, help, bytes) in [
            ("causet_backlog_bytes", "Closed segments that wait for their conversion", get(&self.backlog_bytes)),
            ("causet_held_bytes", "Memory of requests in progress", held),
        ] {
            let _ = writeln!(text, "# HELP {name} {help}\n# TYPE {name} gauge\n{name} {bytes}");
        }
        text
    }
}
