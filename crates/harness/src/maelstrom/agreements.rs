//! Checks the reports `agree` of a lockstep program in real time: all with one name and key must have the same value.

use super::message::{contrast, excerpt};
use crate::runner::ViolatedInvariant;
use causet_report::units::show_seconds;
use std::collections::BTreeMap;

/// What a node has reported. Equal values have the same JSON text.
#[derive(Clone)]
pub(super) struct Agreed {
    pub value: String,
    pub node: String,
    pub time_ns: u64,
}

/// The reports of all nodes and incarnations.
#[derive(Default)]
pub(super) struct Agreements {
    /// By name and key.
    first: BTreeMap<(String, String), Agreed>,
    pub violation: Option<ViolatedInvariant>,
}

impl Agreements {
    pub(super) fn add(&mut self, name: &str, key: &str, report: &Agreed) {
        let first = self.first.entry((name.to_owned(), key.to_owned())).or_insert_with(|| report.clone());
        if first.value == report.value || self.violation.is_some() {
            return;
        }

        let [later, earlier] = contrast(&report.value, &first.value);
        let later = format!("{} reported {later}{} at {}", report.node, for_key(key), show_seconds(report.time_ns));
        let earlier = format!("{} had reported {earlier} at {}", first.node, show_seconds(first.time_ns));
        self.violation =
            Some(ViolatedInvariant { name: format!("agree {name}"), detail: format!("{later}, but {earlier}") });
    }
}

/// The words for the key of a report, given as JSON.
pub(super) fn for_key(key: &str) -> String {
    if key == "null" { String::new() } else { format!(" for key {}", excerpt(key)) }
}
