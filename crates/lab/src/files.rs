//! Reads and writes the files of a run: `history.jsonl`, `truth.json` and `run.toml`.
//!
//! Their content does not depend on the machine, the number of threads or the wall clock.

use super::{Experiment, FaultChoice, Judgement, active_time};
use causet_checkers::history::Value;
use causet_checkers::suggest;
use causet_formats::{json_text, json_value};
use causet_report::outcome::FaultWindow;
use causet_systems::node::host::Observed;
use causet_systems::node::record::{EventRow, Recorder};
use causet_systems::node::{ClientOperation, Cluster, Declared, Performed, Response, System, SystemInfo};
use causet_systems::sim::{Cue, LONGEST, PlannedOperation, Recording, Run, Schedule, When, Window, faults, simulate};
use serde::{Deserialize, Serialize};
use std::fmt::Write as _;
use std::io::{self, Write};

const VERSION: &str = env!("CARGO_PKG_VERSION");

/// Writes the history: one operation per line, in the order of the calls, each with its attempts and its promise.
///
/// # Errors
/// The error of the output.
pub fn write_history(experiment: &Experiment, run: &Run, to: &mut dyn Write) -> io::Result<()> {
    write_declared(&run.observed.performed, &declared(experiment, run), experiment.cluster(), to)
}

/// What the files of a run declare about each of its operations.
pub fn declared(experiment: &Experiment, run: &Run) -> Vec<Declared> {
    let Observed { options, performed, .. } = &run.observed;
    // The workloads of programs promise what a check assumes.
    if experiment.system.command().is_some() {
        return vec![Declared::default(); performed.len()];
    }
    Declared::of_run(experiment.system.about().promises(options), performed)
}

fn write_declared(
    performed: &[Performed],
    declared: &[Declared],
    cluster: Cluster,
    to: &mut dyn Write,
) -> io::Result<()> {
    for (of, declared) in performed.iter().zip(declared) {
        let mut line = format!("{{\"process\":{},\"f\":\"{}\"", quoted(&of.process), of.operation.function);
        if let Some(key) = &of.operation.key {
            let _ = write!(line, ",\"key\":{}", json_text(key));
        }
        for (name, value) in declared.get().pairs() {
            let _ = write!(line, ",\"{name}\":{}", json_text(&value));
        }
        let _ = write!(line, ",\"input\":{}", json_text(&of.operation.input));
        if let Response::Ok(output) = &of.outcome {
            let _ = write!(line, ",\"output\":{}", json_text(output));
        }
        let _ = write!(line, ",\"call\":{}", of.call_ns);
        if let Some(time) = of.return_ns {
            let _ = write!(line, ",\"return\":{time}");
        }
        let status = match of.outcome {
            Response::Ok(_) => "ok",
            Response::Fail => "fail",
            Response::Unknown => "info",
        };
        let _ = write!(line, ",\"status\":\"{status}\"");
        if of.span_id != 0 {
            let _ = write!(line, ",\"span_id\":\"{:016x}\"", of.span_id);
        }
        line.push_str(",\"attempts\":[");
        for (at, attempt) in of.attempts.iter().enumerate() {
            let comma = if at > 0 { "," } else { "" };
            let _ =
                write!(line, "{comma}{{\"server\":\"{}\",\"start\":{}", cluster.name(attempt.server), attempt.start_ns);
            if let Some(end) = attempt.end_ns {
                let _ = write!(line, ",\"end\":{end}");
            }
            line.push('}');
        }
        line.push_str("]}\n");
        to.write_all(line.as_bytes())?;
    }
    Ok(())
}

fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

/// Writes the ground truth of a run: facts that only the simulator knows, and not the nodes.
///
/// # Errors
/// The error of the output.
pub fn write_truth(experiment: &Experiment, run: &Run, judgement: &Judgement, to: &mut dyn Write) -> io::Result<()> {
    let cluster = experiment.cluster();
    let names: Vec<String> = cluster.nodes().map(|node| cluster.name(node).to_string()).collect();
    let wrong = judgement.wrong.first();
    let verdict = serde_json::json!({
        "verdict": judgement.answer().id(),
        "by": wrong.map(|(kind, _, _)| kind.id()),
        "property": wrong.map(|(_, property, _)| *property),
        "detail": wrong.map(|(_, _, detail)| detail.as_str()),
    });
    let faults: Vec<serde_json::Value> = run
        .faults
        .iter()
        .filter(|fault| fault.start_ns.is_some())
        .map(|fault| {
            let nodes: Vec<String> = fault.nodes.iter().map(|node| cluster.name(*node).to_string()).collect();
            serde_json::json!({
                "kind": fault.fault, "nodes": nodes, "start_ns": fault.start_ns, "end_ns": fault.end_ns,
                "activations": fault.activations,
            })
        })
        .collect();
    writeln!(to, "{{\"system\":\"{}\",\"seed\":{},", experiment.system.about().entry.id, experiment.seed)?;
    writeln!(to, "\"mutant\":{},", serde_json::Value::from(experiment.mutant.map(|mutant| mutant.id)))?;
    writeln!(to, "\"nodes\":{},", serde_json::Value::from(names))?;
    writeln!(to, "\"verdict\":{verdict},")?;
    writeln!(to, "\"faults\":{},", serde_json::Value::from(faults))?;
    super::causes::write(experiment, run, to)?;
    writeln!(to, "\"events\":[")?;
    if let Some(record) = &run.observed.record {
        let lanes: Vec<String> = (0..record.lanes().len()).map(|lane| record.lane_name(lane as u32)).collect();
        for (at, event) in record.events().iter().enumerate() {
            let comma = if at + 1 < record.events().len() { "," } else { "" };
            writeln!(to, "{}{comma}", event_line(record, &lanes, at, event))?;
        }
    }
    writeln!(to, "]}}")
}

/// The periods in which faults were active, in true time.
pub fn windows(cluster: Cluster, run: &Run) -> Vec<FaultWindow> {
    let possible = run.faults.iter().filter(|fault| cluster.servers >= faults::fewest_servers(fault.fault));
    let began = possible.filter_map(|fault| Some((fault, fault.start_ns?)));
    let windows = began.map(|(fault, start_ns)| FaultWindow {
        kind: fault.fault.to_owned(),
        nodes: fault.nodes.iter().map(|node| cluster.name(*node).to_string()).collect(),
        start_ns: start_ns as i64,
        end_ns: Some(fault.end_ns as i64),
    });
    windows.collect()
}

fn event_line(record: &Recorder, lanes: &[String], at: usize, event: &EventRow) -> String {
    let mut line = format!(
        "{{\"id\":{},\"node\":\"{}\",\"incarnation\":{},\"seq\":{},\"kind\":\"{}\",\"time_ns\":{},\"peer\":",
        at + 1,
        record.cluster().name(event.node),
        record.lanes()[event.lane as usize].incarnation,
        event.seq,
        event.kind.id(),
        event.time_ns,
    );
    let _ = match event.peer {
        0 => write!(line, "null"),
        peer => write!(line, "{peer}"),
    };
    let _ = write!(line, ",\"span_id\":\"{:016x}\",\"vector\":{{", record.spans()[event.span as usize].id);
    let mut comma = "";
    for (lane, count) in record.vector(event).iter().enumerate().filter(|(_, count)| **count > 0) {
        let _ = write!(line, "{comma}\"{}\":{count}", lanes[lane]);
        comma = ",";
    }
    let _ = write!(line, "}},\"lamport\":{}}}", event.lamport);
    line
}

/// `run.toml`: everything needed to repeat a run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
struct RunFile {
    /// The version of Causet that recorded the run.
    version: Option<String>,
    system: String,
    /// The executable and its arguments, if the system is a user's program.
    command: Option<Vec<String>>,
    seed: u64,
    mutant: Option<String>,
    /// The number of servers, without spare ones.
    nodes: u16,
    /// The number of spare servers, which may join the cluster.
    #[serde(default, skip_serializing_if = "is_default")]
    spare: u16,
    clients: u16,
    /// The total number of operations of all clients.
    operations: u64,
    /// The average number of operations that a client calls in a row; 1 by default.
    burst: Option<u64>,
    /// The number of keys that the workload uses.
    keys: u64,
    workload: String,
    /// The time in which faults may be active.
    duration_ns: u64,
    #[serde(default, skip_serializing_if = "std::collections::BTreeMap::is_empty")]
    options: std::collections::BTreeMap<String, String>,
    /// The windows in which faults are active. Edit them to change the run.
    #[serde(default)]
    fault: Vec<FaultLine>,
    /// If not empty, clients call only these operations.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    operation: Vec<OperationLine>,
}

/// An operation at a fixed time.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
struct OperationLine {
    /// The client, such as `c1`.
    client: String,
    at_ns: u64,
    /// The name of the operation: `put`, `cas`, …
    f: String,
    /// The key as JSON text.
    key: Option<String>,
    /// The input as JSON text; null if it is missing.
    input: Option<String>,
    /// The consistency level that the client requests.
    level: Option<String>,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// A window of the schedule.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
struct FaultLine {
    kind: String,
    /// The affected nodes. If empty: all nodes or, with `on`, the node that made the note.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    nodes: Vec<String>,
    /// Affect the servers that have this role when the fault starts, such as `leader`.
    role: Option<String>,
    /// The start time. Set either this or `on`.
    start_ns: Option<u64>,
    /// The name of the note that triggers the fault.
    on: Option<String>,
    /// The node that makes the note; any server by default.
    by: Option<String>,
    /// Which occurrence of the note triggers the fault (1 = the first).
    count: Option<u64>,
    /// Count occurrences only from the start of this fault (1 = the first fault of the file).
    after: Option<u64>,
    /// The delay between the note and the start of the fault.
    #[serde(default, skip_serializing_if = "is_default")]
    lag_ns: u64,
    /// Start the fault at this time if the note has not occurred before.
    latest_ns: Option<u64>,
    /// Affect the node that the note is about, not the node that made it.
    #[serde(default, skip_serializing_if = "is_default")]
    named: bool,
    /// How long the fault is active.
    duration_ns: u64,
    /// The strength of the fault, in the unit of its parameter.
    amount: f64,
}

/// Writes an experiment as `run.toml`. A storm is run first, since only that tells its faults.
pub fn run_file(experiment: &Experiment) -> String {
    if experiment.storm().is_some() {
        let run = simulate(experiment.system, &experiment.config(Recording::History));
        return run_file(&experiment.without_storm(&run));
    }

    let about = experiment.system.about();
    let cluster = experiment.cluster();
    let name = |node| cluster.name(node).to_string();
    let line = |window: &Window| {
        let (start_ns, cue) = match &window.when {
            When::At(time) => (Some(*time), None),
            When::On(cue) => (None, Some(cue)),
        };
        FaultLine {
            kind: window.fault.to_owned(),
            nodes: window.nodes.iter().copied().map(name).collect(),
            role: window.role.clone(),
            start_ns,
            on: cue.map(|cue| cue.note.clone()),
            by: cue.and_then(|cue| cue.node).map(name),
            count: cue.map(|cue| cue.count),
            after: cue.and_then(|cue| cue.after).map(|at| at as u64 + 1),
            lag_ns: cue.map_or(0, |cue| cue.lag_ns),
            latest_ns: cue.and_then(|cue| cue.latest_ns),
            named: cue.is_some_and(|cue| cue.named),
            duration_ns: window.duration_ns,
            amount: window.amount,
        }
    };
    let file = RunFile {
        version: Some(VERSION.to_owned()),
        system: about.entry.id.to_owned(),
        command: experiment.system.command().map(<[String]>::to_vec),
        seed: experiment.seed,
        mutant: experiment.mutant.map(|mutant| mutant.id.to_owned()),
        nodes: cluster.members,
        spare: cluster.servers - cluster.members,
        clients: cluster.clients,
        operations: experiment.operations,
        burst: Some(experiment.burst).filter(|burst| *burst > 1),
        keys: experiment.keys,
        workload: experiment.workload.id.to_owned(),
        duration_ns: experiment.active_ns,
        options: experiment.options.iter().cloned().collect(),
        fault: experiment.schedule().windows.iter().map(line).collect(),
        operation: experiment.planned.iter().map(|of| operation_line(of, cluster)).collect(),
    };
    let text = toml::to_string(&file).unwrap_or_default();
    format!("# To run this again: causet simulate --replay run.toml\n{text}")
}

fn operation_line(of: &PlannedOperation, cluster: Cluster) -> OperationLine {
    let ClientOperation { function, key, input, level } = &of.operation;
    OperationLine {
        client: cluster.name(of.client).to_string(),
        at_ns: of.at_ns,
        f: function.clone().into_owned(),
        key: key.as_ref().map(json_text),
        input: Some(json_text(input)).filter(|text| text != "null"),
        level: level.as_deref().map(str::to_owned),
    }
}

fn planned(line: &OperationLine, cluster: Cluster) -> Result<PlannedOperation, String> {
    let client = cluster.clients().find(|client| cluster.name(*client).to_string() == line.client);
    let client = client.ok_or_else(|| format!("unknown client `{}`", line.client))?;
    let json = |text: &String| json_value(text).ok_or_else(|| format!("`{text}` is not JSON"));
    let input = line.input.as_ref().map_or(Ok(Value::Nil), json)?;
    let operation = ClientOperation::new(line.f.clone(), line.key.as_ref().map(json).transpose()?, input);
    let operation = ClientOperation { level: line.level.clone().map(Into::into), ..operation };
    if line.at_ns > LONGEST {
        return Err("at-ns is too late: the maximum is 100 days".to_owned());
    }
    Ok(PlannedOperation { client, at_ns: line.at_ns, operation })
}

/// Whether a text is a `run.toml`, and not a script.
pub fn is_run_file(text: &str) -> bool {
    text.lines().any(|line| line.starts_with("system = "))
}

/// Parses a `run.toml`. `system` finds a system by its id.
///
/// # Errors
/// A message with the problem, and the line if the syntax is wrong.
pub fn read_run_file(text: &str, system: impl Fn(&str) -> Option<&'static dyn System>) -> Result<Experiment, String> {
    let file = parse(text)?;
    if file.command.is_some() {
        return Err("this run is of a program, which only `causet simulate --replay` starts".to_owned());
    }
    let found = system(&file.system).ok_or_else(|| format!("unknown system `{}`", file.system))?;
    experiment_of(file, found)
}

/// Whether another version of Causet has recorded a `run.toml`. Its algorithm may take other steps under the same faults.
pub fn is_of_other_version(text: &str) -> bool {
    parse(text).is_ok_and(|file| file.version.as_deref() != Some(VERSION))
}

/// The program that a `run.toml` names.
pub struct NamedProgram {
    pub command: Vec<String>,
    pub workload: String,
}

/// `None` if the run is of an included system.
pub fn named_program(text: &str) -> Result<Option<NamedProgram>, String> {
    let RunFile { command, workload, .. } = parse(text)?;
    Ok(command.map(|command| NamedProgram { command, workload }))
}

/// Parses a `run.toml` for a program that the user has asked to start.
pub fn read_run_of_program(text: &str, program: &'static dyn System) -> Result<Experiment, String> {
    experiment_of(parse(text)?, program)
}

fn parse(text: &str) -> Result<RunFile, String> {
    causet_formats::edited::parse_toml(text).map_err(|error| error.to_string())
}

fn experiment_of(file: RunFile, found: &'static dyn System) -> Result<Experiment, String> {
    let about = found.about();
    let mutant = file.mutant.as_deref().map(|id| mutant_of(found, id)).transpose()?;
    let workload = workload_of(found, &file.workload)?;
    for (name, number, range) in
        [("nodes", file.nodes, 1..=64), ("spare", file.spare, 0..=64), ("clients", file.clients, 1..=1000)]
    {
        if !range.contains(&number) {
            return Err(format!("{name} = {number}: expected a number from {} to {}", range.start(), range.end()));
        }
    }
    let cluster = Cluster { members: file.nodes, servers: file.nodes + file.spare, clients: file.clients };
    let numbered = |what: &str, at: usize, message: String| format!("{what} {}: {message}", at + 1);
    let windows = file.fault.iter().enumerate();
    let windows = windows.map(|(at, line)| window(line, about, cluster).map_err(|of| numbered("fault", at, of)));
    let schedule = Schedule { windows: windows.collect::<Result<_, _>>()? };
    schedule.check(cluster)?;
    let operations = file.operation.iter().enumerate();
    let operations = operations.map(|(at, line)| planned(line, cluster).map_err(|of| numbered("operation", at, of)));
    let planned = operations.collect::<Result<_, _>>()?;
    for (name, value) in &file.options {
        about.check_option(name, value)?;
    }
    Ok(Experiment {
        seed: file.seed,
        mutant,
        servers: file.nodes,
        clients: file.clients,
        operations: file.operations,
        burst: file.burst.unwrap_or(1).max(1),
        planned,
        keys: file.keys.max(1),
        workload,
        active_ns: active_time(file.duration_ns.into()).map_err(|error| format!("duration-ns: {error}"))?,
        faults: FaultChoice::Windows(schedule, file.spare > 0),
        options: file.options.into_iter().collect(),
        ..Experiment::new(found, file.seed)
    })
}

/// Finds a known bug by its id, alone or as in `raft/local-read`.
///
/// # Errors
/// A message with the valid ids.
pub fn mutant_of(system: &dyn System, id: &str) -> Result<&'static causet_systems::node::Mutant, String> {
    let about = system.about();
    let id = id.strip_prefix(about.entry.id).and_then(|rest| rest.strip_prefix('/')).unwrap_or(id);
    about.mutants.iter().copied().find(|mutant| mutant.id == id).ok_or_else(|| {
        let ids = about.mutants.iter().map(|mutant| mutant.id);
        format!("{} has no seeded bug `{id}`{}", about.entry.id, suggest(id, ids))
    })
}

/// Finds a workload by its id.
///
/// # Errors
/// A message with the valid ids.
pub fn workload_of(system: &dyn System, id: &str) -> Result<&'static causet_systems::node::Workload, String> {
    let about = system.about();
    about.workloads.iter().find(|workload| workload.id == id).ok_or_else(|| {
        let ids = about.workloads.iter().map(|workload| workload.id);
        format!("{} has no workload `{id}`{}", about.entry.id, suggest(id, ids))
    })
}

fn window(line: &FaultLine, about: &SystemInfo, cluster: Cluster) -> Result<Window, String> {
    if let Some(role) = &line.role {
        about.check_role(role)?;
    }
    let fault = faults::by_id(&line.kind).ok_or_else(|| format!("unknown fault `{}`", line.kind))?;
    let node = |name: &String| cluster.find(name).ok_or_else(|| format!("unknown node `{name}`"));
    let when = match (line.start_ns, &line.on) {
        (Some(time), None) => When::At(time),
        (None, Some(note)) => {
            let by = line.by.as_ref().map(node).transpose()?;
            let before = |number: u64| number.checked_sub(1).ok_or("after = 0: faults are counted from 1");
            let after = line.after.map(before).transpose()?.map(|at| at as usize);
            let count = line.count.unwrap_or(1);
            let (lag_ns, latest_ns, named) = (line.lag_ns, line.latest_ns, line.named);
            When::On(Cue { node: by, after, lag_ns, latest_ns, named, ..Cue::new(note, count) })
        }
        _ => return Err("expected either `start-ns` or `on`".to_owned()),
    };
    if line.lag_ns.max(line.duration_ns).max(line.latest_ns.unwrap_or(0)) > LONGEST {
        return Err("it starts too late or lasts too long: the maximum is 100 days".to_owned());
    }
    let (low, high) = fault.knob.range;
    if !line.amount.is_finite() || line.amount.abs() > high.max(low.abs()) {
        return Err(format!("amount {}: expected {}, up to {high}", line.amount, fault.knob.meaning));
    }
    Ok(Window {
        fault: fault.entry.id,
        nodes: line.nodes.iter().map(node).collect::<Result<_, _>>()?,
        role: line.role.clone(),
        when,
        duration_ns: line.duration_ns,
        amount: line.amount,
    })
}
