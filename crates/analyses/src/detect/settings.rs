//! Thresholds: what each detector lets users set, and the values that they set.

use super::{CONSENSUS_TERMS, Detector, by_id};
use causet_checkers::no_such;
use causet_checkers::suggest;
use causet_report::outcome::Severity;
use std::collections::BTreeMap;

/// A threshold of a detector.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Threshold {
    /// Name in kebab-case, unique within the detector.
    pub name: &'static str,
    /// Default value; all values are finite and not negative.
    pub default: f64,
    /// The unit, such as `ms`, `ratio` or `calls`.
    pub unit: &'static str,
    /// What it does, in one line without a full stop.
    pub summary: &'static str,
}

pub(super) const fn threshold(
    name: &'static str,
    default: f64,
    unit: &'static str,
    summary: &'static str,
) -> Threshold {
    Threshold { name, default, unit, summary }
}

/// The thresholds that the user has set; all others have their defaults.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Settings {
    /// Values by detector and threshold.
    values: BTreeMap<(&'static str, &'static str), f64>,
    /// The project's own names by term of [`CONSENSUS_TERMS`].
    names: BTreeMap<&'static str, String>,
    /// The severity with which informational findings count.
    fault_severity: Option<Severity>,
}

impl Settings {
    /// Sets a threshold.
    ///
    /// # Errors
    /// A message if there is no such detector or threshold, or the value is negative or not a number.
    pub fn set(&mut self, detector: &str, threshold: &str, value: f64) -> Result<(), String> {
        let found = by_id(detector)
            .ok_or_else(|| no_such("detector", detector, super::ALL.iter().map(|detector| detector.entry.id)))?;
        let known = found.thresholds.iter().find(|known| known.name == threshold).ok_or_else(|| {
            let known = found.thresholds.iter().map(|threshold| threshold.name);
            format!("`{detector}` has no threshold `{threshold}`{}", suggest(threshold, known))
        })?;
        if !value.is_finite() || value < 0.0 {
            return Err(format!("{detector}.{threshold}: expected a number that is not negative, found {value}"));
        }
        self.values.insert((found.entry.id, known.name), value);
        Ok(())
    }

    /// Sets a threshold in the form of the command line: `detector.threshold=value`.
    ///
    /// # Errors
    /// As [`Settings::set`]; also if the text has another form.
    pub fn set_text(&mut self, text: &str) -> Result<(), String> {
        let expected = || format!("expected DETECTOR.NAME=NUMBER, such as high-latency.factor=3, found `{text}`");
        let (name, value) = text.split_once('=').ok_or_else(expected)?;
        let (detector, threshold) = name.split_once('.').ok_or_else(expected)?;
        self.set(detector, threshold, value.trim().parse().map_err(|_| expected())?)
    }

    /// Sets the name of a span event or attribute that the project's consensus system uses for a term.
    ///
    /// # Errors
    /// A message if there is no such term.
    pub fn set_consensus_name(&mut self, term: &str, name: &str) -> Result<(), String> {
        let known = CONSENSUS_TERMS
            .iter()
            .find(|known| known.id == term)
            .ok_or_else(|| no_such("term", term, CONSENSUS_TERMS.iter().map(|term| term.id)))?;
        self.names.insert(known.id, name.to_owned());
        Ok(())
    }

    /// Lets the informational findings about faults of servers count.
    pub fn set_fault_severity(&mut self, severity: Severity) {
        self.fault_severity = Some(severity);
    }

    /// `None` unless those findings count.
    pub fn fault_severity(&self) -> Option<Severity> {
        self.fault_severity
    }

    /// The project's own name for a term of consensus systems.
    pub(super) fn consensus_name(&self, term: &str) -> Option<&str> {
        self.names.get(term).map(String::as_str)
    }

    /// The thresholds of a detector.
    pub fn of(&self, detector: &Detector) -> Thresholds {
        let id = detector.entry.id;
        let value = |threshold: &Threshold| {
            (threshold.name, self.values.get(&(id, threshold.name)).copied().unwrap_or(threshold.default))
        };
        Thresholds(detector.thresholds.iter().map(value).collect())
    }
}

/// The thresholds of one detector with their current values.
#[derive(Clone, Debug, PartialEq)]
pub struct Thresholds(Vec<(&'static str, f64)>);

impl Thresholds {
    /// The value of a threshold.
    ///
    /// # Panics
    /// If the detector does not declare it.
    pub fn get(&self, name: &str) -> f64 {
        let found = self.0.iter().find(|(known, _)| *known == name);
        found.unwrap_or_else(|| panic!("the threshold `{name}` is not declared")).1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_override_defaults_and_unknown_names_are_errors() {
        let detector = by_id("error-status").unwrap();
        let mut settings = Settings::default();
        assert_eq!(settings.of(detector).get("high-share"), 0.5);
        settings.set_text("error-status.high-share=0.25").unwrap();
        assert_eq!(settings.of(detector).get("high-share"), 0.25);
        for wrong in
            ["error-status", "error-status.high-share", "error-status.high-share=-1", "error-status.high-share=nan"]
        {
            assert!(settings.set_text(wrong).is_err(), "{wrong}");
        }
        assert!(settings.set_text("error-status.hgih-share=1").unwrap_err().contains("did you mean `high-share`"));
        assert!(settings.set_text("errors.high-share=1").unwrap_err().contains("did you mean `error-status`"));
    }
}
