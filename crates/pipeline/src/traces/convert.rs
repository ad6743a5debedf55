//! Converts data into another format.

use crate::check::spans;
use crate::check::unread::attribute_doubt;
use crate::{Context, Data};
use causet_checkers::history::History;
use causet_formats::{self as formats, Format, Writes, json_value};
use causet_traces::calls::Family;
use causet_traces::causal::{CausalGraph, Diagnosis, ExactOrder, SpanOrder};
use causet_traces::extract;
use causet_traces::latency::CriticalPaths;
use causet_traces::store::SpanStore;
use std::borrow::Cow;
use std::io::{self, BufWriter, Write};

/// Writes data in a format. `open` is called only after it is certain that the format can represent the data. Returns
/// the number of operations that were omitted because they are malformed, or their span is missing. `rules` turn further
/// spans into the operations of a history.
///
/// # Errors
/// If the format can't represent the data, or writing fails.
pub fn convert<W: Write + Send>(
    data: &Data,
    format: &Format,
    rules: &[extract::Rule],
    open: impl FnOnce() -> io::Result<W>,
    context: &Context,
) -> Result<usize, String> {
    let (id, spans) = (format.entry.id, &data.spans);
    let mut refused = 0;
    let is_history = matches!(format.writes, Writes::History(_));
    let history = match &data.histories[..] {
        _ if !is_history && spans.is_empty() => {
            return Err(format!("`{id}` holds traces, but the input is a history; use {}", history_formats()));
        }
        _ if !is_history => Cow::default(),
        [_, _, ..] => return Err("several histories can't become one; convert them one by one".to_owned()),
        [(_, history)] => Cow::Borrowed(history),
        [] => {
            let extracted = extract::extract(spans, rules, json_value);
            if let Some((span, first, second)) = &extracted.conflict {
                return Err(format!("span {:016x}: {}", spans.span(*span).id(), spans::conflict(first, second)));
            }
            extracted.blind.iter().for_each(|blind| context.warn(blind));
            let missing = spans::missing_parent(spans);
            let unread = attribute_doubt(&extracted.unread, spans, context.reading());
            refused = extracted.refused.len() + usize::from(missing.is_some() || unread.is_some());
            missing.iter().chain(&unread).for_each(|missing| context.warn(missing));
            for (span, reason) in extracted.refused.iter().take(5) {
                context.warn(&format!("span {:016x} skipped: {reason}", spans.span(*span).id()));
            }
            Cow::Owned(extracted.history)
        }
    };
    if is_history && history.is_empty() {
        let reason = "no span carries an operation (causet.op.f, or [extract] in causet.toml)";
        return Err(format!("`{id}` holds a history, but {reason}; for traces, use {}", trace_formats()));
    }
    context.begin(&format!("writing {id}"));
    let written = open().and_then(|to| {
        let mut to = BufWriter::with_capacity(1 << 20, to);
        write(spans, &history, format, &mut to, context)?;
        to.flush()
    });
    match written {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => return Err(error.to_string()),
        _ => {}
    }
    note_losses(data, format, context);
    Ok(refused)
}

/// The format with this id, if it can be written. The error lists the formats by what they hold, since the most similar name may
/// not fit the input: for `json`, that is `jsonl`, which holds no traces.
pub fn writable_format(id: &str) -> Result<&'static Format, String> {
    let problem = match formats::by_id(id) {
        Some(format) if format.is_written() => return Ok(format),
        Some(_) => format!("format `{id}` can only be read"),
        None => format!("no output format `{id}`"),
    };
    Err(format!("{problem}; for traces, use {}; for a history, use {}", trace_formats(), history_formats()))
}

fn history_formats() -> String {
    formats_writing(|writes| matches!(writes, Writes::History(_)))
}

fn trace_formats() -> String {
    formats_writing(|writes| !matches!(writes, Writes::History(_) | Writes::Nothing))
}

fn formats_writing(fits: fn(&Writes) -> bool) -> String {
    let fitting = formats::ALL.iter().filter(|format| fits(&format.writes));
    fitting.map(|format| format.entry.id).collect::<Vec<_>>().join(", ")
}

/// Says what of the data a format can't hold.
pub(crate) fn note_losses(data: &Data, format: &Format, context: &Context) {
    let (id, spans) = (format.entry.id, &data.spans);
    if !format.loses.is_empty() {
        context.note(&format!("{id} can't hold {}", format.loses.join("; ")));
    }
    let (what, omitted) = match matches!(format.writes, Writes::History(_)) {
        true => ("span", if data.histories.is_empty() { 0 } else { spans.len() }),
        false => ("operation", data.histories.iter().map(|(_, history)| history.len()).sum()),
    };
    if omitted > 0 {
        let s = if omitted == 1 { "" } else { "s" };
        context.note(&format!("{id} can't hold {what}s: {omitted} {what}{s} omitted"));
    }
}

/// Writes the spans or the history, whichever the format holds.
fn write(
    spans: &SpanStore,
    history: &History,
    format: &Format,
    to: &mut (impl Write + Send),
    context: &Context,
) -> io::Result<()> {
    let warn = |problem: &Diagnosis| {
        context.warn(&format!("{} {}: {}", problem.count, problem.problem.id(), problem.problem.summary()));
    };
    match format.writes {
        Writes::Spans(write) | Writes::Picture(write) => write(spans, to),
        Writes::Graph(write) => match ExactOrder::new(spans) {
            Some(order) => write(&order.drawing(spans), to),
            None => write(&CausalGraph::new(spans).drawing(spans), to),
        },
        Writes::Flames(write) => write(&CriticalPaths::new(spans, &Family::new(spans)).flames(spans), to),
        Writes::Order(write) => match ExactOrder::new(spans) {
            Some(order) => {
                order.problems().iter().for_each(warn);
                if order.is_empty() {
                    return Err(io::Error::other("none of the exact events (causet.event.id) could be read"));
                }
                write(&mut order.rows(spans), to)
            }
            None => write(&mut SpanOrder::new(&CausalGraph::new(spans), spans).rows(), to),
        },
        Writes::History(write) => write(history, to),
        Writes::Nothing => {
            Err(io::Error::new(io::ErrorKind::Unsupported, format!("`{}` is only read", format.entry.id)))
        }
    }
}

impl Data {
    pub fn check_filterable(&self) -> Result<(), String> {
        let history = self.histories.first().map(|(input, _)| &self.inputs[*input].path);
        history.map_or(Ok(()), |path| Err(format!("{path} is a history, but filters select traces")))
    }
}
