//! The demonstration that `causet demo` shows: a run of Raft whose history is wrong, and why.

use super::simulate::explain;
use crate::describe;
use causet_checkers::Shrink;
use causet_lab::{self as lab, Experiment, FaultChoice, JudgedBy};
use causet_report::outcome::{LabReport, Report};
use causet_systems::algorithms;
use causet_systems::sim::{Recording, SECOND, faults};

/// Maximum number of seeds to try until the bug shows.
const SEEDS: u64 = 2000;

/// Finds a seed with which a partition shows a stale read of Raft. Returns it, and the report with the explanation.
pub fn demonstrate() -> Result<(u64, Report), String> {
    let experiment = experiment()?;
    let seed = (1..=SEEDS).find(|seed| breaks_history(&Experiment { seed: *seed, ..experiment.clone() }));
    let experiment = Experiment { seed: seed.ok_or("no seed shows the bug")?, ..experiment };
    let (run, judgement) = lab::perform(&experiment, Recording::Full, Shrink::Full);
    let mut report = Report::new("simulate");
    report.lab = Some(LabReport::Simulation(describe(&experiment, &run, &judgement)));
    report.results.clone_from(&judgement.results);
    for result in &mut report.results {
        result.input = "the cluster".to_owned();
    }
    explain(&experiment, &run, &crate::Context::default(), &mut report);
    if report.why.is_empty() {
        Err("the violation has no explanation".to_owned())
    } else {
        Ok((experiment.seed, report))
    }
}

fn experiment() -> Result<Experiment, String> {
    let raft = algorithms::by_id("raft").ok_or("there is no Raft")?;
    let partition = faults::by_id("partition").ok_or("there are no partitions")?;
    Ok(Experiment {
        mutant: Some(lab::files::mutant_of(raft, "local-read")?),
        servers: 3,
        clients: 3,
        operations: 40,
        keys: 1,
        active_ns: 2 * SECOND,
        faults: FaultChoice::Kinds(vec![(partition, partition.knob.default)]),
        ..Experiment::new(raft, 1)
    })
}

fn breaks_history(experiment: &Experiment) -> bool {
    let (_, judgement) = lab::perform(experiment, Recording::History, Shrink::Off);
    judgement.found(JudgedBy::History)
}
