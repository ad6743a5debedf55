//! The laboratory: runs algorithms in the simulator, checks the results and writes them to files.
//!
//! An [`Experiment`] defines a run. [`perform`] runs one experiment, [`search`] runs a range of seeds on all cores, and
//! [`kill`] searches for seeds that reveal a known bug. [`files`] reads and writes the files of a run.
//!
//! Only what `causet` exports is an API.

#![allow(missing_docs, reason = "only what `causet` exports is an API")]

#[macro_use]
extern crate causet_report;

pub mod breaches;
mod causes;
pub mod diagnosis;
mod experiment;
mod explore;
mod fault_list;
pub mod files;
mod hard;
pub mod incidents;
mod judge;
pub mod known_bug;
mod labels;
pub mod locate;
mod mutants;
mod phases;
mod programs;
mod restate;
mod script;
mod search;
mod shrink;
mod storms;
mod sweep;
pub mod truth;
mod witness;

pub use experiment::{Chosen, Experiment, FaultChoice, FaultStyle, active_time};
pub use explore::{Exploration, Explored, explore};
pub use fault_list::FaultList;
pub use fault_list::{AimedFaults, fault_choice};
pub use judge::{JudgedBy, Judgement, history, judge, judged_history};
pub use judge::{MOST_STEPS, unchecked_results};
pub use mutants::{Row, kill};
pub use restate::restate_history;
pub use script::{Played, Script, play};
pub use search::{AbortedSeed, FailedSeed, SearchResult, search};
pub use shrink::{cut_storm, reduce, shrink_while};
pub use storms::Specified;
pub use sweep::{Performance, measure};
pub use witness::witness;

use causet_systems::node::ClockRules;
use causet_systems::sim::{Recording, Run, simulate};

/// Runs an experiment and checks the result.
pub fn perform(experiment: &Experiment, recording: Recording, shrink: causet_checkers::Shrink) -> (Run, Judgement) {
    let run = simulate(experiment.system, &experiment.config(recording));
    let mut judgement = judge(experiment.system, &run.observed, shrink);
    let windows = files::windows(experiment.cluster(), &run);
    for example in judgement.results.iter_mut().flat_map(|result| &mut result.counterexamples) {
        example.note_faults(&windows, |operation| Some((operation.call_ns?, operation.return_ns)));
    }
    (run, judgement)
}

/// Runs an experiment and checks the result. Records and explains only what the checks need.
fn attempt(experiment: &Experiment) -> (Run, Judgement) {
    // Incorrect logical clocks can be detected only if the clocks are recorded.
    let clocks = (experiment.system.about().clock_rules)(experiment.mutant) != ClockRules::default();
    let recording = if clocks { Recording::Full } else { Recording::History };
    let run = simulate(experiment.system, &experiment.config(recording));
    let judgement = judge(experiment.system, &run.observed, causet_checkers::Shrink::Off);
    (run, judgement)
}
