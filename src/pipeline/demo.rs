//! The demonstration that `causet demo` shows: a run of Raft whose history is wrong, and why.

use super::{describe, traces};
use crate::algorithms;
use crate::causal::{ExactEvent, ExactKind, ExactOrder, Relation};
use crate::lab::{self, Experiment, FaultChoice, JudgedBy, Judgement};
use crate::node::NodeId;
use crate::outcome::{LabReport, Report};
use crate::sim::{Recording, Run, SECOND, faults};
use crate::units::show_seconds;
use causet_checkers::Shrink;

/// Maximum number of seeds to try until the bug shows.
const SEEDS: u64 = 2000;

/// A run with a known bug, and its explanation.
pub struct Demonstration {
    /// The seed of the run.
    pub seed: u64,
    /// The run and its verdict.
    pub report: Report,
    /// Why the history is wrong, in words.
    pub why: String,
}

/// Runs a Raft cluster whose leader answers reads without checking that it still leads, until a partition shows the bug.
///
/// # Errors
/// If no seed shows it, or a part of the explanation is missing; both are bugs.
pub fn demonstrate() -> Result<Demonstration, String> {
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
    let why = why(&experiment, &run, &judgement)?;
    Ok(Demonstration { seed: experiment.seed, report, why })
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

/// Explains the violation: the spans of the operations, the server that responded, and the fault that was active.
fn why(experiment: &Experiment, run: &Run, judgement: &Judgement) -> Result<String, String> {
    let store = traces(experiment, run);
    let order = ExactOrder::new(&store).ok_or("the traces have no exact events")?;
    let record = run.observed.record.as_ref().ok_or("nothing was recorded")?;
    let rows = record.events();
    let same = order.len() == rows.len()
        && order.events().all(|event| {
            let row = order.id(event).to_string().parse::<usize>().ok().and_then(|id| rows.get(id - 1));
            row.is_some_and(|row| {
                let known: u64 = record.vector(row).iter().map(|count| u64::from(*count)).sum();
                let rebuilt: u64 = order.vector(event).iter().map(|(_, count)| count).sum();
                known == rebuilt && order.lamport(event) == u64::from(row.lamport)
            })
        });
    let mut text = format!(
        "\nThe causal order of {} events was rebuilt from {} spans; it is {} the simulator's own.\n\nWhy:\n",
        order.len(),
        store.len(),
        if same { "exactly" } else { "NOT" }
    );
    let example = judgement.results.iter().find_map(|result| result.counterexamples.first());
    let example = example.ok_or("there is no counterexample")?;
    let read = example.operations.iter().find(|of| Some(of.index) == example.failed_at).ok_or("nothing failed")?;
    let newer =
        example.operations.iter().filter(|of| of.ret.is_some_and(|ret| ret < read.call)).max_by_key(|of| of.ret);
    let ends = |index: u64| {
        let performed = run.observed.performed.get(index as usize)?;
        let name = record.cluster().name(performed.client).to_string();
        let nth = run.observed.performed[..index as usize].iter().filter(|of| of.client == performed.client).count();
        let of = |kind: ExactKind| {
            let mine =
                |event: &ExactEvent| order.lanes()[order.lane(*event)].process == name && order.kind(*event) == kind;
            order.events().filter(mine).nth(nth)
        };
        Some((of(ExactKind::Invoke)?, of(ExactKind::Complete)?))
    };
    let (asked, answered) = ends(read.index).ok_or("the read left no events")?;
    if let Some(newer) = newer {
        let (_, done) = ends(newer.index).ok_or("the write left no events")?;
        let unknown = order.relation(done, answered) == Relation::Concurrent;
        put!(
            text,
            "  • {} {} by {} returned before the read was called, but {} leads from it to the response of the read.",
            newer.function,
            newer.input,
            newer.process,
            if unknown { "no causal path" } else { "a causal path" }
        );
    }
    let mine =
        |event: &ExactEvent| order.lane(*event) == order.lane(answered) && order.kind(*event) == ExactKind::Receive;
    let heard = order.events().filter(|event| mine(event) && *event < answered).last().ok_or("nothing was heard")?;
    let said = order.sources(heard).next().ok_or("the response has no sender")?;
    let steps = order.steps(asked, said).ok_or("no causal path leads to the response")?;
    let path = std::iter::once(asked).chain(steps.into_iter().map(|(event, _)| event)).chain([heard, answered]);
    let hop = |event: ExactEvent| format!("{} {}", order.lanes()[order.lane(event)].process, order.kind(event).id());
    let path: Vec<String> = path.map(hop).collect();
    put!(text, "  • The read took the path {}: only one server took part.", path.join(" → "));
    let performed = &run.observed.performed[read.index as usize];
    let server = performed.attempts.last().map(|attempt| attempt.server).ok_or("the read was sent to no server")?;
    blame(&mut text, experiment, run, (server, performed.call_ns));
    Ok(text)
}

/// The partition that was active during the read, and the leader elected on the other side.
fn blame(text: &mut String, experiment: &Experiment, run: &Run, (server, at): (NodeId, u64)) {
    let cluster = experiment.cluster();
    for fault in &run.faults {
        let Some(start) = fault.start_ns.filter(|start| *start <= at && at <= fault.end_ns) else { continue };
        let side: Vec<String> = fault.nodes.iter().map(|node| cluster.name(*node).to_string()).collect();
        put!(
            text,
            "  • From {} to {}, a network partition separated {} from the rest: {} (fault `{}`).",
            show_seconds(start),
            show_seconds(fault.end_ns),
            side.join(", "),
            if fault.nodes.contains(&server) {
                format!("{} was one of them", cluster.name(server))
            } else {
                format!("{} was on the other side", cluster.name(server))
            },
            fault.fault
        );
    }
    let elected = run.story.iter().rfind(|(time, _, note)| *time <= at && note.name == "elected");
    if let Some((time, leader, _)) = elected.filter(|(_, leader, _)| *leader != server) {
        put!(
            text,
            "  • {} answered the read at {}, although {} had been elected leader at {}.",
            cluster.name(server),
            show_seconds(at),
            cluster.name(*leader),
            show_seconds(*time)
        );
    }
}
