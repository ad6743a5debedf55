//! Witnesses: scripts and runs that demonstrate a known bug.

use super::{Experiment, Judgement, Script, attempt, files, play};
use causet_checkers::Shrink;
use causet_systems::algorithms;
use causet_systems::node::Mutant;

/// Checks the witness of a known bug: it must cause a violation with the bug, and none without it.
///
/// # Errors
/// The reason why the witness does not demonstrate the bug.
pub fn witness(mutant: &'static Mutant) -> Result<(), String> {
    let (with, without) = if files::is_run_file(mutant.witness) {
        let experiment = files::read_run_file(mutant.witness, algorithms::by_id)?;
        same(experiment.mutant, mutant)?;
        let wrong = |experiment: &Experiment| properties(&attempt(experiment).1);
        (wrong(&experiment), wrong(&Experiment { mutant: None, ..experiment.clone() }))
    } else {
        let script = Script::read(mutant.witness, algorithms::by_id)?;
        same(script.mutant, mutant)?;
        let wrong = |with_mutant| properties(&play(&script, with_mutant, Shrink::Off).judgement);
        (wrong(true), wrong(false))
    };
    match (with.first(), without.first()) {
        (None, _) => Err("the witness does not reveal the bug".to_owned()),
        (_, Some(wrong)) => Err(format!("the witness fails without the bug too: {wrong}")),
        _ => Ok(()),
    }
}

/// The options that the witness of a known bug sets: for example, a bug in leases has no effect without leases.
pub(super) fn options(mutant: &'static Mutant) -> Vec<(String, String)> {
    let options = if files::is_run_file(mutant.witness) {
        files::read_run_file(mutant.witness, algorithms::by_id).map(|experiment| experiment.options)
    } else {
        Script::read(mutant.witness, algorithms::by_id).map(|script| script.options)
    };
    options.unwrap_or_default()
}

/// The workload of a known bug's witness, unless that is a script.
pub(super) fn workload(mutant: &'static Mutant) -> Option<&'static causet_systems::node::Workload> {
    files::read_run_file(mutant.witness, algorithms::by_id).ok().map(|experiment| experiment.workload)
}

fn same(found: Option<&'static Mutant>, wanted: &'static Mutant) -> Result<(), String> {
    if found.is_some_and(|found| std::ptr::eq(found, wanted)) {
        Ok(())
    } else {
        Err("the witness enables another bug".to_owned())
    }
}

fn properties(judgement: &Judgement) -> Vec<&'static str> {
    judgement.wrong.iter().map(|(_, property, _)| *property).collect()
}
