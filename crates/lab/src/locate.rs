//! Measures how often `causet analyze` names the server that a simulated fault affects.
//!
//! Each trial runs a system with one fault, and analyzes its traces without a reference.

use super::{Experiment, FaultChoice};
use crate::diagnosis::sealed_traces;
use causet_analyses::{detect, root_cause};
use causet_formats::json_text;
use causet_report::outcome::{Analysis, Confidence, RootCause};
use causet_systems::node::{NodeId, System};
use causet_systems::sim::{Recording, SECOND, Schedule, When, Window, faults, simulate};
use causet_traces::calls::Family;
use causet_traces::store::{SpanStore, StoreBuilder};

/// The faults of a node, each with the id of the simulated fault and its strength.
pub static FAULTS: &[(&str, &str, f64)] = &[
    ("slow node", "slow", 10.0),
    ("slow link", "delay", 50.0),
    ("lossy link", "drop", 0.3),
    ("slow disk", "slow-disk", 30.0),
    ("pause", "pause", 1.0),
    ("crash", "crash", 1.0),
    ("partition", "partition", 1.0),
    ("one-way", "one-way", 1.0),
];

/// The number of operations of a run, and the time in which the clients call them.
const OPERATIONS: u64 = 500;
const ACTIVE: u64 = 10 * SECOND;
/// When the fault is active: a leader is elected before.
pub const FAULTY: std::ops::Range<u64> = 4 * SECOND..7 * SECOND;

/// The result of a trial.
#[derive(Clone, Debug, PartialEq)]
pub struct Trial {
    /// The affected node.
    pub node: String,
    /// Whether it is the first likely cause, or, without one, the first faulty server.
    pub is_first: bool,
    /// The reported suspects, the most likely first.
    pub suspects: Vec<RootCause>,
}

/// Analyzes a run without anything that gives its fault away.
pub fn analyzed(FaultyRun { node, spans }: FaultyRun, with_events: bool) -> Trial {
    let spans = sealed_traces(&spans, with_events);
    let family = Family::new(&spans);
    let mut analysis = Analysis::default();
    root_cause::compare_with_findings(&spans, &family, None, root_cause::Explained::Input, &mut analysis);
    analysis.servers = detect::server_account(&spans, &family, &detect::Settings::default());
    detect::blame_servers(&mut analysis, None);

    let likely = analysis.root_causes.iter().filter(|cause| cause.confidence > Confidence::Low);
    let mut named =
        likely.map(|cause| &cause.instance).chain(analysis.server_faults().iter().map(|fault| &fault.instance));
    let is_first = named.next().is_some_and(|first| first.as_ref() == Some(&node));
    Trial { node, is_first, suspects: analysis.root_causes }
}

/// The traces of a run, and its faulty server.
pub struct FaultyRun {
    pub node: String,
    pub spans: SpanStore,
}

/// The run of a trial.
pub fn faulty_run(system: &'static dyn System, (fault, amount): (&str, f64), seed: u64) -> Option<FaultyRun> {
    let fault = faults::by_id(fault).filter(|fault| system.about().tolerates.contains(&fault.entry.id))?;
    let node = NodeId((seed % u64::from(system.about().servers)) as u16);
    let window = Window {
        fault: fault.entry.id,
        nodes: vec![node],
        role: None,
        when: When::At(FAULTY.start),
        duration_ns: FAULTY.end - FAULTY.start,
        amount,
    };
    let experiment = Experiment {
        operations: OPERATIONS,
        active_ns: ACTIVE,
        faults: FaultChoice::Windows(Schedule { windows: vec![window] }, false),
        ..Experiment::new(system, seed)
    };

    let run = simulate(system, &experiment.config(Recording::Full));
    let record = run.observed.record.as_ref().filter(|_| run.faults.iter().any(|fault| fault.activations > 0))?;
    let mut spans = StoreBuilder::new();
    record.export(system.about().entry.id, json_text, &mut spans);
    Some(FaultyRun { node: experiment.cluster().name(node).to_string(), spans: spans.finish() })
}
