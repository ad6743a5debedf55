//! Findings of detectors and the root causes that rankers suspect.

use super::{Quotation, SpanRef};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;

/// The severity of a finding.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Severity {
    /// Unusual, but probably harmless.
    #[default]
    Low,
    /// Worth a look.
    Medium,
    /// Probably visible to users.
    High,
    /// Most calls are affected.
    Critical,
}

words!(Severity: Low = "low", Medium = "medium", High = "high", Critical = "critical");

impl fmt::Display for Severity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.id())
    }
}

/// A problem that a detector found.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Finding {
    /// Id of the detector.
    pub rule: String,
    /// The severity.
    pub severity: Severity,
    /// The problem in one line.
    pub title: String,
    /// What the title quotes. Redaction consumes it, so no printed report has this field.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(skip)]
    pub quotations: Vec<Quotation>,
    /// The clearest example. Its service and operation are those of the finding.
    #[serde(flatten)]
    pub span: SpanRef,
    /// The server or instance that it is about, if it is not about the whole service.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub instance: Option<String>,
    /// The kind of fault, if the finding reports a cause.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fault: Option<String>,
    /// Number of affected spans.
    pub count: u64,
    /// When the problem began, if it was absent before: start of the first affected span, in nanoseconds since 1970.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since_ns: Option<u64>,
    /// The failed downstream span that caused the error of the clearest example.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<SpanRef>,
    /// A few affected spans, the clearest first.
    pub exemplars: Vec<SpanRef>,
    /// The numbers behind the finding.
    pub evidence: Vec<Evidence>,
    /// Whether it is about the environment, which tests disturb on purpose, and so fails no job.
    #[serde(rename = "informational", default, skip_serializing_if = "std::ops::Not::not")]
    pub is_informational: bool,
    /// Identifies the finding across runs. It depends on rule, service and operation, or on the two hosts whose clocks
    /// differ.
    pub fingerprint: String,
}

impl Finding {
    /// The rule for a root cause.
    pub const CAUSE: &str = "root-cause";
    /// The rule for a warm-up or a brief slowdown, which the headline mentions if there is no cause.
    pub const PASSING: &str = "passing-slowdown";
    /// The evidence of an operation whose calls all begin a trace and end at their deadline, as background streams do.
    pub const EXPIRED_STREAMS: &str = "calls-that-ran-until-their-deadline";
    /// The rule for a handler whose calls have changed.
    pub const STRUCTURE: &str = "structure-change";
    /// The rule for spans whose parent is missing.
    pub const ORPHANS: &str = "orphan-spans";
    /// The rule for a fault of a server.
    pub const FAULTY_SERVER: &str = "faulty-server";
    /// The rule for a time in which no call to a service succeeded.
    pub const OUTAGE: &str = "outage";

    /// Whether it fails a job with this threshold.
    pub fn reaches(&self, limit: Severity) -> bool {
        self.severity >= limit && !self.is_informational
    }

    /// Whether it says that a server has died.
    pub fn is_downtime(&self) -> bool {
        self.rule == Self::FAULTY_SERVER && self.fault.as_deref() == Some("down")
    }
}

/// A number that supports a finding or a root cause.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Evidence {
    /// The name of the number, such as `calls`.
    pub name: String,
    /// The measured value.
    pub value: f64,
    /// The normal value, if it is known.
    pub baseline: Option<f64>,
    /// The unit, such as `ms` or `spans`.
    pub unit: String,
}

impl Finding {
    /// A title without its numbers, their units, and the way of its example through services. A name may have digits, as `db1` does.
    pub fn wording(&self) -> String {
        let title = self.title.as_str();
        let title = title.rsplit_once(": ").filter(|(_, way)| way.contains('→')).map_or(title, |(rest, _)| rest);
        let is_number = |word: &str| word.chars().find(|letter| letter.is_alphanumeric()).is_some_and(char::is_numeric);
        let words = title.split([' ', '(', ')']).filter(|word| !is_number(word));
        words.filter(|word| !["ns", "µs", "ms", "s", "min"].contains(&word.trim_end_matches(','))).collect()
    }
}
