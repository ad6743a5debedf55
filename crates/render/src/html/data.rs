//! The data that the script draws: JSON, compressed, in base64. No text of the input can be mistaken for markup there.
//!
//! `assets/data.js` describes the same structure.

use super::cards::Card;
use super::columns::{Columns, columns};
use super::diagrams;
use super::why::{EXPLANATIONS, in_order};
use crate::changes;
use base64::prelude::{BASE64_STANDARD, Engine};
use causet_checkers::order::Sort;
use causet_checkers::shorten;
use causet_report::outcome::{CallChange, Dependency, DurationPlot, Report, ShownHistory, ShownTrace};
use causet_report::stacks::{StackPart, is_stack_attribute, stack_parts};
use flate2::Compression;
use flate2::write::GzEncoder;
use serde::Serialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;
use std::io::{BufWriter, Write};

/// Maximum number of calls between services, and of normal durations.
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
        Some(json!({
            "service": shorten(&change.service, TEXT), "name": shorten(change.title(), TEXT), "p50": base.p50_ns,
            "p95": base.p95_ns, "slower": changes::is_slower(change),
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
