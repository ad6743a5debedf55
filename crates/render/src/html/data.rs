//! The data that the script draws: JSON, compressed, in base64. No text of the input can be mistaken for markup there.
//!
//! `assets/data.js` describes the same structure.

use super::cards::Card;
use super::diagrams;
use super::why::{EXPLANATIONS, in_order};
use crate::changes;
use crate::markup::shorten;
use crate::outcome::{
    Aspect, CallChange, Dependency, DurationPlot, OperationStatus, Report, ShownHistory, ShownMoment, ShownOperation,
    ShownTrace, ViolatingOperation, nearest_to_marks,
};
use crate::stacks::{StackPart, is_stack_attribute, stack_parts};
use base64::prelude::{BASE64_STANDARD, Engine};
use causet_checkers::order::Sort;
use flate2::Compression;
use flate2::write::GzEncoder;
use serde::Serialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;
use std::io::{BufWriter, Write};

/// Maximum number of calls between services, of normal durations, and of the counterexamples of a history.
const ITEMS: usize = 1_000;
/// Maximum length of a name in characters; `overview` cuts those of spans at the same length.
const TEXT: usize = 2_001;

/// The element with the data, of at most `room` bytes. Operations and traces are dropped until it fits.
pub(super) fn element(report: &Report, cards: &[Card<'_>], room: usize) -> String {
    let mut share = 1.0;
    let packed = loop {
        let packed = pack(report, cards, share).unwrap_or_default();
        if packed.len() <= room {
            break packed;
        }
        if share == 0.0 {
            return String::new();
        }
        share *= 0.9 * room as f64 / packed.len() as f64;
        share = if share < 1e-3 { 0.0 } else { share };
    };
    format!("<script type=\"application/gzip\" id=\"data\">{packed}</script>\n")
}

/// The data with a share of the operations and of the spans.
fn pack(report: &Report, cards: &[Card<'_>], share: f64) -> std::io::Result<String> {
    #[derive(Serialize)]
    struct Data<'a, T, R> {
        #[serde(flatten)]
        overview: Value,
        histories: Vec<Columns<'a>>,
        traces: &'a [T],
        resources: &'a [R],
        #[serde(rename = "privateKeys")]
        private_keys: &'a [String],
        requests: Vec<Option<&'a [String; 2]>>,
        matches: Option<Vec<Option<&'a BTreeSet<String>>>>,
        stacks: Vec<Stack>,
        dots: Vec<Dot>,
        #[serde(rename = "faultDiagrams")]
        fault_diagrams: Vec<Value>,
        #[serde(rename = "traceDiagrams")]
        trace_diagrams: Map<String, Value>,
    }
    let exhibits = &report.exhibits;
    let part = |all: usize| (all as f64 * share) as usize;
    let mut left = part(exhibits.traces.iter().map(|trace| trace.spans.len()).sum());
    let fits = exhibits
        .traces
        .iter()
        .take_while(|trace| left.checked_sub(trace.spans.len()).map(|rest| left = rest).is_some());
    let traces = &exhibits.traces[..fits.count()];
    let resources = traces.iter().flat_map(|trace| &trace.spans).map(|span| span.resource + 1).max().unwrap_or(0);
    let mut histories: Vec<&ShownHistory> = exhibits.histories.iter().filter(|_| share > 0.0).collect();
    histories.order_by_number(|history| history.indices.is_empty());
    // Small histories stay whole.
    let most = part(histories.iter().map(|history| history.operations.len()).max().unwrap_or(0)).max(1);
    let data = Data {
        overview: overview(report, cards),
        histories: histories.into_iter().map(|history| columns(history, cards, most)).collect(),
        traces,
        resources: &exhibits.resources[..resources],
        private_keys: &report.glance.private_keys,
        requests: traces.iter().map(|trace| report.glance.requests.get(&trace.id)).collect(),
        matches: report.glance.matches.as_ref().map(|all| traces.iter().map(|trace| all.get(&trace.id)).collect()),
        stacks: stacks(traces),
        dots: report.glance.plot.iter().filter(|_| share > 0.0).flat_map(dots).collect(),
        fault_diagrams: diagrams::of_faults(report, share),
        trace_diagrams: diagrams::of_traces(report, traces),
    };
    let mut packer = BufWriter::with_capacity(1 << 16, GzEncoder::new(Vec::new(), Compression::new(3)));
    serde_json::to_writer(&mut packer, &data)?;
    packer.flush()?;
    Ok(BASE64_STANDARD.encode(packer.into_inner()?.finish()?))
}

/// The parts of a stack, which is named by the first place that has its text.
#[derive(Serialize)]
struct Stack {
    trace: usize,
    span: usize,
    /// `None` for an attribute of the span itself.
    event: Option<usize>,
    attribute: usize,
    parts: Vec<StackPart>,
}

fn stacks(traces: &[ShownTrace]) -> Vec<Stack> {
    let mut known = BTreeSet::new();
    let mut stacks = Vec::new();
    for (trace, shown) in traces.iter().enumerate() {
        for (span, shown) in shown.spans.iter().enumerate() {
            let of_events = shown.events.iter().enumerate().map(|(event, (_, _, pairs))| (Some(event), pairs));
            for (event, pairs) in of_events.chain([(None, &shown.attributes)]) {
                for (attribute, (key, text)) in pairs.iter().enumerate() {
                    if is_stack_attribute(key) && known.insert(text) {
                        stacks.push(Stack { trace, span, event, attribute, parts: stack_parts(text) });
                    }
                }
            }
        }
    }
    stacks
}

/// A dot of the plot, with the trace that it opens.
#[derive(Serialize)]
struct Dot {
    column: u32,
    row: u32,
    traces: u64,
    id: String,
}

/// In the order in which they are drawn, so that of two at one place the visible one comes last.
fn dots(plot: &DurationPlot) -> impl Iterator<Item = Dot> {
    plot.traces.iter().map(|(cell, dot)| Dot {
        column: cell.column,
        row: cell.row,
        traces: dot.traces,
        id: format!("{:032x}", dot.trace_id),
    })
}

fn changed(report: &Report) -> impl Iterator<Item = &CallChange> {
    report.diff.iter().chain(&report.analysis.changes).flat_map(|changes| &changes.calls)
}

/// The calls between different services, the most frequent first. A comparison has them by operation.
pub(super) fn calls(report: &Report) -> Vec<Dependency> {
    let mut calls: Vec<Dependency> =
        report.analysis.tables.iter().flat_map(|tables| &tables.dependencies).cloned().collect();
    for call in report.diff.iter().flat_map(|diff| &diff.calls).take(ITEMS) {
        let (Some(caller), head) = (call.caller.clone(), call.head.unwrap_or_default()) else { continue };
        match calls.iter_mut().find(|known| known.caller == caller && known.callee == call.service) {
            Some(known) => (known.calls, known.errors) = (known.calls + head.calls, known.errors + head.errors),
            None => {
                let callee = call.service.clone();
                calls.push(Dependency { caller, callee, calls: head.calls, errors: head.errors, p50_ns: 0, p99_ns: 0 });
            }
        }
    }
    calls.retain(|call| call.caller != call.callee);
    calls.order_by_number(|call| std::cmp::Reverse(call.calls));
    calls
}

/// Everything but histories and traces.
fn overview(report: &Report, cards: &[Card<'_>]) -> Value {
    let call = |call: &Dependency| {
        let is_it =
            |change: &&CallChange| change.caller.as_ref() == Some(&call.caller) && change.service == call.callee;
        let worse = changed(report).take_while(|change| change.severity.is_some()).find(is_it);
        json!({
            "caller": shorten(&call.caller, TEXT), "callee": shorten(&call.callee, TEXT), "calls": call.calls,
            "errors": call.errors, "p50": call.p50_ns, "p99": call.p99_ns, "change": worse.map(changes::what),
        })
    };
    let normal = |change: &CallChange| {
        let base = change.base.filter(|_| change.caller.is_none())?;
        let is_slower = change.severity.is_some() && change.changed.contains(&Aspect::Latency);
        Some(json!({
            "service": shorten(&change.service, TEXT), "name": shorten(change.title(), TEXT), "p50": base.p50_ns,
            "p95": base.p95_ns, "slower": is_slower,
        }))
    };
    let calls = calls(report);
    let histories = report.results.chunk_by(|a, b| a.input == b.input && a.check == b.check);
    json!({
        "calls": calls.iter().take(ITEMS).map(call).collect::<Vec<_>>(),
        "allCalls": calls.len(),
        "normal": changed(report).filter_map(normal).take(ITEMS).collect::<Vec<_>>(),
        "suspect": report.analysis.root_causes.first().map(|cause| shorten(&cause.service, TEXT)),
        "suspectSeenBy": report.analysis.root_causes.first().and_then(|cause| Some(shorten(&cause.exemplars.first()?.service, TEXT))),
        "why": in_order(report, cards).into_iter().take(EXPLANATIONS).map(|why| diagrams::of_explanation(report, why)).collect::<Vec<_>>(),
        "allTraces": report.exhibits.stores.iter().map(|(_, traces)| traces).sum::<usize>(),
        "allHistories": histories.filter(|results| results[0].operations > 0).count(),
    })
}

/// A history with one list for each field of its operations, which compresses best. Calls and returns are ranks.
#[derive(Default, Serialize)]
struct Columns<'a> {
    #[serde(flatten)]
    about: Value,
    /// The differences between the times of neighboring ranks; empty unless all are known.
    times: Vec<i64>,
    /// These three have the difference from the operation before.
    index: Vec<i64>,
    call: Vec<i64>,
    line: Vec<i64>,
    /// The number of ranks to the return; -1 without one.
    length: Vec<i64>,
    process: Vec<u32>,
    key: Vec<u32>,
    status: Vec<u8>,
    label: Vec<&'a str>,
    span: Vec<String>,
    /// -1 and an empty state if it has no place in a linearization.
    step: Vec<i64>,
    state: Vec<&'a str>,
}

fn differences(numbers: impl Iterator<Item = i64>) -> Vec<i64> {
    numbers.scan(0, |before, number| Some(number.saturating_sub(std::mem::replace(before, number)))).collect()
}

/// The moments of some operations in order, each position once.
struct Ranking {
    moments: Vec<ShownMoment>,
    /// By operation: the places of its call and of its return, or -1.
    ranks: Vec<[i64; 2]>,
}

impl Ranking {
    fn of(operations: &[&ShownOperation]) -> Self {
        // Twice the place of an operation stands for its call, and the next number for its return.
        let moment = |end: usize| [Some(operations[end / 2].call), operations[end / 2].ret][end % 2];
        let mut ends = Vec::from_iter((0..2 * operations.len()).filter(|end| moment(*end).is_some()));
        ends.order_by_number(|end| moment(*end).unwrap_or_default().position);

        let (mut moments, mut ranks) = (Vec::<ShownMoment>::new(), vec![[-1; 2]; operations.len()]);
        for end in ends {
            let moment = moment(end).unwrap_or_default();
            match moments.last_mut().filter(|last| last.position == moment.position) {
                Some(last) => *last = moment.min(*last),
                None => moments.push(moment),
            }
            ranks[end / 2][end % 2] = moments.len() as i64 - 1;
        }
        Self { moments, ranks }
    }
}

fn columns<'a>(history: &'a ShownHistory, cards: &[Card<'_>], most: usize) -> Columns<'a> {
    let marked: Vec<bool> = history.operations.iter().map(|operation| operation.is_marked).collect();
    let kept = history.operations.iter().zip(nearest_to_marks(&marked, most));
    let shown: Vec<&ShownOperation> = kept.filter_map(|(operation, is_kept)| is_kept.then_some(operation)).collect();
    let Ranking { moments, ranks } = Ranking::of(&shown);
    let rank = |position: i64| moments.partition_point(|moment| moment.position < position) as i64;
    let times: Vec<i64> = moments.iter().map(|moment| moment.time_ns).collect::<Option<_>>().unwrap_or_default();
    let origin = times.first().copied().unwrap_or(0);
    let edge = |edge: Option<(i64, f64)>| edge.map_or(-1.0, |(position, share)| rank(position) as f64 + share);
    let faults = history.faults.iter().take(ITEMS).map(|fault| {
        json!({"kind": fault.window.kind, "nodes": fault.window.nodes, "from": edge(fault.edges[0]), "to": edge(fault.edges[1])})
    });
    let is_of_it =
        |card: &&Card<'_>| card.result.is_some_and(|of| of.input == history.input && of.check == history.check);
    let marks = cards.iter().filter(is_of_it).take(ITEMS).filter_map(|card| {
        let (example, result) = card.case.counterexample.zip(card.result)?;
        let key = example.partition.as_ref().map_or_else(String::new, |key| format!(", key {key}"));
        let index = |operation: &ViolatingOperation| history.indices.get(&(operation.index, operation.call));
        let operations: Vec<&u32> = example.operations.iter().take(ITEMS).filter_map(index).collect();
        let failed = example.operations.iter().find(|op| Some(op.index) == example.failed_at).and_then(index);
        let title = shorten(&format!("{}{key}", result.property), 100);
        Some(json!({"card": card.id, "title": title, "operations": operations, "failed": failed}))
    });
    let each = |field: fn(&ShownOperation) -> Option<i64>| shown.iter().map(move |op| field(op).unwrap_or(-1));
    Columns {
        about: json!({
            "name": format!("{} {}", history.check, history.input).trim(), "total": history.total, "origin": origin,
            "processes": history.processes, "keys": history.keys, "faults": faults.collect::<Vec<_>>(),
            "marks": marks.collect::<Vec<_>>(),
        }),
        times: differences(times.iter().map(|time| time.saturating_sub(origin))),
        index: differences(each(|op| Some(op.index.into()))),
        call: differences(ranks.iter().map(|[call, _]| *call)),
        line: differences(each(|op| op.line?.try_into().ok())),
        length: ranks.iter().map(|[call, ret]| if *ret < 0 { -1 } else { ret - call }).collect(),
        process: shown.iter().map(|op| op.process).collect(),
        key: shown.iter().map(|op| op.key).collect(),
        status: shown.iter().map(|op| status(op.status)).collect(),
        label: shown.iter().map(|op| &*op.label).collect(),
        span: shown.iter().map(|op| op.span.map_or_else(String::new, |span| format!("{span:016x}"))).collect(),
        step: each(|op| Some(op.step.as_ref()?.0.into())).collect(),
        state: shown.iter().map(|op| op.step.as_ref().map_or("", |(_, state)| state)).collect(),
    }
}

fn status(status: OperationStatus) -> u8 {
    match status {
        OperationStatus::Ok => 0,
        OperationStatus::Info => 1,
        OperationStatus::Fail => 2,
    }
}
