//! Checks that a program is deterministic: a new process gets the inputs of each incarnation, and must write the same bytes.
//!
//! This also exposes state that survives `init` in a reused process.

use super::coverage::ProgramCoverage;
use super::process::SteppedProcess;
use super::session::{Pool, Transcript};
use crate::maelstrom::message::{contrast, excerpt};
use std::collections::BTreeMap;

/// What repeating the steps of a run has shown.
#[derive(Default)]
pub struct ProgramAudit {
    /// The first output that differs.
    pub difference: Option<String>,
    /// The standard error of each node.
    pub logs: BTreeMap<String, String>,
    /// What the run has exercised.
    pub coverage: ProgramCoverage,
}

pub(super) fn audit(pool: &Pool, transcripts: Vec<Transcript>) -> Result<ProgramAudit, String> {
    let mut audit = ProgramAudit::default();
    for transcript in transcripts {
        let mut process = pool.start_process()?;
        let difference = first_difference(&mut process, &transcript);
        if pool.stop.raised().is_some() {
            break;
        }

        audit.difference = audit.difference.or(difference);
        let log = transcript.last_log.unwrap_or_else(|| process.into_log());
        audit.logs.entry(transcript.node).or_default().push_str(&log);
    }
    Ok(audit)
}

fn first_difference(process: &mut SteppedProcess, transcript: &Transcript) -> Option<String> {
    transcript.steps.iter().zip(1..).find_map(|(step, number)| {
        let again = process.step(&step.input).map_or_else(|error| format!("(it {error})"), |again| again.text);
        // Both end with `done`, so neither is a prefix of the other.
        let (first, second) = step.output.lines().zip(again.lines()).find(|(first, second)| first != second)?;

        let [first, second] = contrast(first, second);
        Some(format!(
            "the program is not deterministic: {} wrote another output in step {number} after its start; \
             input: {}; in the run: {first}; in a new process: {second}; \
             look for real clocks, threads, unseeded randomness, hash order, and state that survives `init`",
            transcript.node,
            excerpt(step.input.trim_end()),
        ))
    })
}
