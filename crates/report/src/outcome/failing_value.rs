//! How badly an expectation fails, so that a baseline can accept that and no more.

use serde::{Deserialize, Serialize};
use std::cmp::Ordering;
use std::collections::BTreeMap;

/// The share of a known value by which a later one may be worse. Measurements vary between runs.
const TOLERANCE: f64 = 0.5;

/// By the metric or the claim that fails.
pub type FailingValues = BTreeMap<String, FailingValue>;

/// The value of a metric in its own unit, or the number of the offenders against a claim.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FailingValue {
    /// A higher one is worse.
    TooHigh(f64),
    /// A lower one is worse.
    TooLow(f64),
}

impl FailingValue {
    pub(super) fn is_much_worse(self, known: Self) -> bool {
        match (self, known) {
            (Self::TooHigh(now), Self::TooHigh(known)) => now > known * (1.0 + TOLERANCE),
            (Self::TooLow(now), Self::TooLow(known)) => now < known * (1.0 - TOLERANCE),
            _ => true,
        }
    }
}

impl Ord for FailingValue {
    fn cmp(&self, other: &Self) -> Ordering {
        match (self, other) {
            (Self::TooHigh(one), Self::TooHigh(other)) | (Self::TooLow(one), Self::TooLow(other)) => {
                one.total_cmp(other)
            }
            (Self::TooLow(_), Self::TooHigh(_)) => Ordering::Less,
            (Self::TooHigh(_), Self::TooLow(_)) => Ordering::Greater,
        }
    }
}

impl PartialOrd for FailingValue {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for FailingValue {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for FailingValue {}
