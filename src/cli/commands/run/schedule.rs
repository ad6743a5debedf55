//! `schedule.toml`: what `causet run --shrink` leaves, and `causet run --replay` reads.

use causet_formats::edited::{parse_toml, read_text};
use causet_harness::runner::{RunSchedule, SCHEDULE_FILE, ScheduledFault, ScheduledOperation};
use causet_report::outcome::ShrunkRun;
use serde::{Deserialize, Serialize};
use std::path::Path;

const FORMAT: u32 = 1;
/// A replay is repeated until the chance that every run misses the violation is below this, but not more often than `MAX_RUNS`.
const MISS_CHANCE: f64 = 0.01;
const MAX_RUNS: u32 = 20;

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub(super) struct ScheduleFile {
    format: u32,
    /// The words of the command line that say what is tested.
    pub system: Vec<String>,
    /// Its other words.
    pub options: Vec<String>,
    /// How many runs without a violation make a pass.
    pub runs: u32,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    fault: Vec<ScheduledFault>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    operation: Vec<ScheduledOperation>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    final_read: Vec<ScheduledOperation>,
}

impl ScheduleFile {
    pub(super) fn new(system: Vec<String>, options: Vec<String>, schedule: RunSchedule, shrunk: &ShrunkRun) -> Self {
        // Laplace's rule, since five violations in five runs do not make the next one certain.
        let misses = (shrunk.repeats - shrunk.violations + 1) as f64 / (shrunk.repeats + 2) as f64;
        let runs = (MISS_CHANCE.log(misses).ceil() as u32).min(MAX_RUNS);
        let RunSchedule { faults, operations, final_reads } = schedule;
        Self { format: FORMAT, system, options, runs, fault: faults, operation: operations, final_read: final_reads }
    }

    pub(super) fn schedule(&self) -> RunSchedule {
        RunSchedule {
            faults: self.fault.clone(),
            operations: self.operation.clone(),
            final_reads: self.final_read.clone(),
        }
    }

    pub(super) fn read(path: &Path) -> Result<Self, String> {
        let text = read_text(path).map_err(|error| error.to_string())?;
        let table: toml::Table = parse_toml(&text).map_err(|error| error.to_string())?;
        match table.get("format").and_then(toml::Value::as_integer) {
            Some(format) if format == i64::from(FORMAT) => {}
            Some(format) => return Err(format!("it has format {format}, and this release reads format {FORMAT}")),
            None if table.contains_key("seed") => return Err("it is for `causet simulate --replay`".to_owned()),
            None => return Err(format!("expected a {SCHEDULE_FILE} of `causet run --shrink`")),
        }
        let file: Self = parse_toml(&text).map_err(|error| error.to_string())?;
        if file.runs == 0 { Err("runs = 0: expected at least 1".to_owned()) } else { Ok(file) }
    }

    pub(super) fn write(&self, path: &Path) -> Result<(), String> {
        let text = toml::to_string(self).map_err(|error| error.to_string())?;
        let text = format!("# To run this again: causet run --replay {SCHEDULE_FILE}\n{text}");
        std::fs::write(path, text).map_err(|error| format!("{}: {error}", path.display()))
    }
}
