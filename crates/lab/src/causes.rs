//! The part of `truth.json` that says why things happened: the steps of the known bug, the breaches of invariants, the
//! effects of faults, and the writes that each result shows.

use super::Experiment;
use super::labels::mechanism_of;
use super::restate::restate;
use causet_checkers::history::Value;
use causet_report::outcome::Mechanism;
use causet_systems::node::record::{RecordedId, RecordedKind, Recorder};
use causet_systems::node::{NodeId, Performed, Response};
use causet_systems::sim::Run;
use serde_json::json;
use std::collections::BTreeMap;
use std::io::{self, Write};

/// Writes the fields, each followed by a comma.
pub(super) fn write(experiment: &Experiment, run: &Run, to: &mut dyn Write) -> io::Result<()> {
    let mechanism = experiment.mutant.and_then(|mutant| mechanism_of(mutant.id));
    writeln!(to, "\"mechanism\":{},", json!(mechanism.map(Mechanism::id)))?;
    let Some(record) = &run.observed.record else { return Ok(()) };
    let causes = record.causes();
    let name = |node: NodeId| record.cluster().name(node).to_string();
    let event = |id: RecordedId| &record.events()[id as usize - 1];
    let operations: BTreeMap<u128, u64> =
        record.spans().iter().filter(|span| span.operation.is_some()).map(|span| (span.trace, span.id)).collect();
    let step = |id: &RecordedId| {
        let operation = operations.get(&record.spans()[event(*id).span as usize].trace);
        json!({ "event": id, "node": name(event(*id).node), "operation": operation.copied().map(hex) })
    };
    list("bug_steps", causes.bug_steps.iter().map(step), to)?;
    let breaches = causes.breaches.iter();
    list(
        "breaches",
        breaches.map(|(id, of)| json!({ "event": id, "node": name(event(*id).node), "invariant": of })),
        to,
    )?;
    // `faults` lists only the windows that opened.
    let listed = |window: usize| run.faults[..window].iter().filter(|fault| fault.start_ns.is_some()).count();
    let effects = causes.effects.iter().map(|effect| {
        json!({
            "kind": effect.harm.id(), "fault": effect.window.map(listed), "node": name(effect.nodes[1]),
            "event": (effect.event > 0).then_some(effect.event), "time_ns": effect.time_ns,
        })
    });
    list("effects", effects, to)?;
    let performed =
        &restate(experiment.system.about().promises(&experiment.options), &run.observed.performed).performed;
    let replicas = answering_servers(record);
    let results = observed_writes(performed).into_iter().map(|(reader, writers)| {
        let writes: Vec<String> = writers.into_iter().map(|writer| hex(performed[writer].span_id)).collect();
        let span = performed[reader].span_id;
        json!({ "operation": hex(span), "node": replicas.get(&span).copied().map(name), "writes": writes })
    });
    list("reads", results, to)
}

fn hex(span: u64) -> String {
    format!("{span:016x}")
}

fn list(name: &str, items: impl Iterator<Item = serde_json::Value>, to: &mut dyn Write) -> io::Result<()> {
    write!(to, "\"{name}\":[")?;
    for (at, item) in items.enumerate() {
        write!(to, "{}\n{item}", if at > 0 { "," } else { "" })?;
    }
    writeln!(to, "],")
}

/// By the span of an operation: the server whose message completed it.
pub(super) fn answering_servers(record: &Recorder) -> BTreeMap<u64, NodeId> {
    let (mut servers, mut last) = (BTreeMap::new(), BTreeMap::new());
    for event in record.events() {
        match event.kind {
            RecordedKind::Receive => drop(last.insert(event.node, record.events()[event.peer as usize - 1].node)),
            RecordedKind::Invoke | RecordedKind::TimerFire => drop(last.remove(&event.node)),
            RecordedKind::Complete => {
                servers.extend(last.get(&event.node).map(|server| (record.spans()[event.span as usize].id, *server)));
            }
            _ => {}
        }
    }
    servers
}

/// For each operation with a result: the latest write of each key whose value is in it. Workloads write each value once.
fn observed_writes(performed: &[Performed]) -> Vec<(usize, Vec<usize>)> {
    let mut writers: BTreeMap<(Option<Value>, Value), usize> = BTreeMap::new();
    for (at, of) in performed.iter().enumerate() {
        // The first half of a pair is what a compare-and-set expects.
        let input = of.operation.input.as_pair().filter(|_| of.operation.key.is_some()).map(|(_, new)| new);
        for value in last_values(of.operation.key.as_ref(), input.unwrap_or(&of.operation.input)) {
            writers.entry(value).or_insert(at);
        }
    }
    let observed = |(at, of): (usize, &Performed)| {
        let Response::Ok(output) = &of.outcome else { return None };
        let values = last_values(of.operation.key.as_ref(), output);
        let writes: Vec<usize> =
            values.iter().filter_map(|value| writers.get(value).copied()).filter(|writer| *writer != at).collect();
        (!writes.is_empty()).then_some((at, writes))
    };
    performed.iter().enumerate().filter_map(observed).collect()
}

/// The keys in an input or output, each with its last value: of a list, a text of words, or the steps of a transaction.
fn last_values(key: Option<&Value>, value: &Value) -> Vec<(Option<Value>, Value)> {
    let last = match value {
        Value::List(steps) if key.is_none() => {
            let of_step = |step: &Value| match step.as_list() {
                Some([_, key, value]) => last_values(Some(key), value),
                _ => Vec::new(),
            };
            return steps.iter().flat_map(of_step).collect();
        }
        Value::List(items) => items.last().cloned(),
        Value::Str(text) => text.split_whitespace().last().map(Value::str),
        Value::Int(_) => Some(value.clone()),
        _ => None,
    };
    last.map(|last| (key.cloned(), last)).into_iter().collect()
}
