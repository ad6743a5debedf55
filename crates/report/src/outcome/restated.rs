//! Which parts of a report state the same fault of a server.
//!
//! A fault has a finding `faulty-server`, and may also be a cause with a finding `root-cause`. JSON keeps them all. Other formats
//! ask here, in order to print the fault once.

use super::{Analysis, Finding, ServerFault};

impl ServerFault {
    /// The title of its findings, and the reason of its cause.
    pub fn statement(&self) -> String {
        format!("{}: {}", self.title, self.observation)
    }

    /// Whether a finding reports this fault. Fingerprints can't tell, since repeated faults share one.
    pub fn is_stated_by(&self, finding: &Finding) -> bool {
        finding.since_ns == Some(self.start_ns) && finding.title == self.statement()
    }
}

impl Finding {
    /// Whether this is the finding of a server's fault, and `other` reports that fault as a cause.
    pub fn is_restated_by(&self, other: &Self) -> bool {
        other.rule == Self::CAUSE && self.is_fault(&other.title, other.since_ns)
    }

    fn is_fault(&self, statement: &str, since_ns: Option<u64>) -> bool {
        self.rule == Self::FAULTY_SERVER && self.since_ns == since_ns && self.title == statement
    }
}

impl Analysis {
    /// Whether a list of findings can omit this one: it can fail no run, and the finding of a cause says the same.
    pub fn is_redundant(&self, finding: &Finding) -> bool {
        finding.is_informational && self.findings.iter().any(|other| finding.is_restated_by(other))
    }
}
