//! Measures how often the root-cause analysis names the node that a simulated fault affects.
//!
//! Each trial runs a system twice with the same seed, without faults and with one, and compares the traces.

use super::{Experiment, FaultChoice};
use crate::calls::Family;
use crate::formats::json_text;
use crate::node::{NodeId, System};
use crate::outcome::RootCause;
use crate::root_cause::{Traffic, suspects};
use crate::sim::{Recording, SECOND, Schedule, When, Window, faults, simulate};
use crate::store::StoreBuilder;

/// The faults of a node, each with the id of the simulated fault and its strength.
pub static FAULTS: &[(&str, &str, f64)] = &[
    ("slow node", "slow", 10.0),
    ("slow link", "delay", 50.0),
    ("lossy link", "drop", 0.3),
    ("slow disk", "slow-disk", 30.0),
    ("pause", "pause", 1.0),
    ("crash", "crash", 1.0),
];

/// The number of operations of a run: clients sometimes try a random server, so that each server gets dozens of requests.
const OPERATIONS: u64 = 4_000;
/// The time in which the clients call them, and the part of it with the fault: a leader is elected before.
const ACTIVE: u64 = 60 * SECOND;

/// The result of a trial.
#[derive(Clone, Debug, PartialEq)]
pub struct Trial {
    /// The affected node.
    pub node: String,
    /// Whether it is the first suspect.
    pub is_first: bool,
    /// The reported suspects, the most likely first.
    pub suspects: Vec<RootCause>,
}

/// Injects a fault into one server, which the seed chooses; nothing if the system does not tolerate this fault, or if it
/// never acts, such as a slow disk of a server that does not write.
pub fn locate(system: &'static dyn System, (fault, amount): (&str, f64), seed: u64) -> Option<Trial> {
    let fault = faults::by_id(fault).filter(|fault| system.about().tolerates.contains(&fault.entry.id))?;
    let experiment = |windows: Vec<Window>| Experiment {
        operations: OPERATIONS,
        active_ns: ACTIVE,
        faults: FaultChoice::Windows(Schedule { windows }, false),
        ..Experiment::new(system, seed)
    };
    let node = NodeId((seed % u64::from(system.about().servers)) as u16);
    let window = Window {
        fault: fault.entry.id,
        nodes: vec![node],
        role: None,
        when: When::At(SECOND),
        duration_ns: ACTIVE - SECOND,
        amount,
    };
    let [(normal, _), (now, acted)] = [Vec::new(), vec![window]].map(|windows| traffic(&experiment(windows)));
    if acted == 0 {
        return None;
    }
    let node = experiment(Vec::new()).cluster().name(node).to_string();
    let suspects = suspects(&normal, &now);
    let is_first = suspects.first().is_some_and(|first| first.instance.as_ref() == Some(&node));
    Some(Trial { node, is_first, suspects })
}

/// The traffic of a run, and how often faults acted.
fn traffic(experiment: &Experiment) -> (Traffic, u64) {
    let run = simulate(experiment.system, &experiment.config(Recording::Full));
    let mut store = StoreBuilder::new();
    if let Some(record) = &run.observed.record {
        record.export(experiment.system.about().entry.id, json_text, &mut store);
    }
    let store = store.finish();
    (Traffic::new(&store, &Family::new(&store)), run.faults.iter().map(|fault| fault.activations).sum())
}
