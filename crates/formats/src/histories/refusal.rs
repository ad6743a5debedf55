//! The two refusals that models check: a condition did not hold, or the key was absent.

use crate::options::history::{HistoryMapping, Meaning};
use crate::text::names::{plain_name, word};
use causet_checkers::history::Value;
use causet_checkers::vocabulary::outcomes::{MISMATCH, NO_KEY};

/// What a store says when it refuses an operation for a reason that its state shows.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Refusal {
    Mismatch,
    NoKey,
}

impl Refusal {
    pub(super) fn of(word: &str) -> Option<Self> {
        match &*plain_name(word) {
            word if MISMATCH.contains(&word) => Some(Self::Mismatch),
            word if NO_KEY.contains(&word) => Some(Self::NoKey),
            _ => None,
        }
    }

    /// What the status or the error of a record names.
    pub(super) fn in_field(mapping: &HistoryMapping, value: &Value, is_status: bool) -> Option<Self> {
        let word = word(value)?;
        match mapping.own_meaning(&word) {
            Some(meaning) => Self::stated(meaning),
            None => value.as_str().and_then(Self::of).or(Self::of_code(&word).filter(|_| is_status)),
        }
    }

    /// By the words of the mapping.
    pub(super) fn stated(meaning: Meaning) -> Option<Self> {
        match meaning {
            Meaning::Mismatch => Some(Self::Mismatch),
            Meaning::NoKey => Some(Self::NoKey),
            _ => None,
        }
    }

    /// The same for a status of HTTP.
    pub(super) fn of_code(code: &str) -> Option<Self> {
        match code {
            "412" => Some(Self::Mismatch),
            "404" => Some(Self::NoKey),
            _ => None,
        }
    }
}
