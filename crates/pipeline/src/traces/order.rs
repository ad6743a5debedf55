//! Answers questions about the causal order: how two spans are related, and which spans are concurrent with a span.

use crate::{Context, Data};
use causet_report::outcome::{Order, RemarkKind, Report, Unknown};
use causet_report::units::counted;
use causet_traces::causal::{At, Comparer};
use causet_traces::store::SpanStore;
use causet_traces::trace_context::TraceParent;
use std::str::FromStr;

/// A question about the causal order.
#[derive(Clone, Debug)]
pub enum OrderQuestion {
    /// How two spans are related.
    Pair(SpanName, SpanName),
    /// Which spans are concurrent with this one.
    ConcurrentWith(SpanName),
}

/// Answers a question about the causal order.
///
/// # Errors
/// If a span is not in the data, or several spans match.
pub fn order(data: &Data, question: &OrderQuestion, context: &Context) -> Result<Report, String> {
    let (mut report, store) = (data.report("order"), &*data.spans.repaired().store);
    let after =
        |cause: Unknown| Unknown::new(cause.kind, format!("{} after reading {} spans", cause.detail, store.len()));
    report.cause = context.stopped().map(after);
    if report.cause.is_some() || store.is_empty() {
        return Ok(report);
    }
    context.begin("causal order");
    let comparer = Comparer::new(store);
    let mut remarks = Vec::new();
    let mut find = |name: &SpanName| -> Result<(usize, At), String> {
        let event = Some(&name.text).filter(|text| name.at == At::Whole && text.contains(':'));
        let (span, at) = event.and_then(|id| comparer.event_named(id)).map_or_else(|| name.find(store), Ok)?;
        let Some(other) = comparer.stand_in(span) else { return Ok((span, at)) };
        remarks.push(format!(
            "span {} has no exact events, so the answer is about {:016x}, which recorded those of the same call",
            name.text,
            store.span(other).id()
        ));
        Ok((other, at))
    };

    report.order = Some(match question {
        OrderQuestion::Pair(from, to) => {
            let (from, to) = (find(from)?, find(to)?);
            let (pair, why) = comparer.pair(from, to)?;
            report.vector_clocks = Some(comparer.clocks(from, to, &pair)?);
            report.cause = why.map(Unknown::missing_data);
            Order::Pair(pair)
        }
        OrderQuestion::ConcurrentWith(span) => {
            let (found, only_recorded) = comparer.concurrent(find(span)?)?;
            if only_recorded > 0 {
                let spans = counted(only_recorded, "span");
                remarks.push(format!(
                    "only the recorded vector clocks show the order of {spans}; the traces have no path"
                ));
            }
            Order::Concurrent(found)
        }
    });
    report.remark("order", RemarkKind::Warning, remarks);
    Ok(report)
}

/// A span or one of its events, as written by users: the beginning of a span id, `TRACE:SPAN`, or a `traceparent`;
/// followed by `@start`, `@end` or `@2` for an event. An event of a log with vector clocks is also `HOST:NUMBER`.
#[derive(Clone, Debug)]
pub struct SpanName {
    text: String,
    /// The beginnings of the trace id and the span id, in lower case.
    trace: String,
    span: String,
    at: At,
}

impl FromStr for SpanName {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (ids, at) = match text.split_once('@') {
            None => (text, At::Whole),
            Some((ids, "start")) => (ids, At::Start),
            Some((ids, "end")) => (ids, At::End),
            Some((ids, number)) => {
                let number = number.parse().ok().filter(|number| *number > 0);
                (ids, At::Recorded(number.ok_or("expected start, end or a number from 1 after @")?))
            }
        };
        if let Ok(TraceParent { trace_id, parent_id, .. }) = TraceParent::parse(ids) {
            let (trace, span) = (format!("{trace_id:032x}"), format!("{parent_id:016x}"));
            return Ok(Self { text: ids.to_owned(), trace, span, at });
        }
        let (trace, span) = ids.split_once([':', '/']).unwrap_or(("", ids));
        let is_hexadecimal = |id: &str, digits| id.len() <= digits && id.bytes().all(|byte| byte.is_ascii_hexdigit());
        let may_be_event = ids.rsplit_once(':').is_some_and(|(_, number)| number.parse::<u64>().is_ok());
        if !may_be_event && (span.is_empty() || !is_hexadecimal(span, 16) || !is_hexadecimal(trace, 32)) {
            return Err("expected a span id of at most 16 hexadecimal digits, TRACE:SPAN, or a traceparent".to_owned());
        }
        Ok(Self { text: ids.to_owned(), trace: trace.to_lowercase(), span: span.to_lowercase(), at })
    }
}

impl SpanName {
    /// The matching span. If spans of one trace share an id, the first of them.
    fn find(&self, store: &SpanStore) -> Result<(usize, At), String> {
        let whole = u64::from_str_radix(&self.span, 16).ok();
        let mut found = self.matches(store, |id| Some(id) == whole);
        if found.is_empty() {
            found = self.matches(store, |id| format!("{id:016x}").starts_with(&self.span));
        }
        match found[..] {
            [] => Err(format!("none of {} spans has the id {}", store.len(), self.text)),
            [only] => Ok((only, self.at)),
            _ => {
                let name = |&at: &usize| format!("{:032x}:{:016x}", store.span(at).trace_id(), store.span(at).id());
                let more = if found.len() > 3 { ", …" } else { "" };
                let names: Vec<String> = found.iter().take(3).map(name).collect();
                Err(format!("several spans match {}: {}{more}", self.text, names.join(", ")))
            }
        }
    }

    /// The first spans whose ids match, without duplicates.
    fn matches(&self, store: &SpanStore, matches: impl Fn(u64) -> bool) -> Vec<usize> {
        let mut found: Vec<usize> = Vec::new();
        let in_trace = |id: u128| self.trace.is_empty() || format!("{id:032x}").starts_with(&self.trace);
        for span in store.iter().filter(|span| matches(span.id()) && in_trace(span.trace_id())) {
            let known = |&at: &usize| (store.span(at).trace(), store.span(at).id()) == (span.trace(), span.id());
            if !found.iter().any(known) {
                found.push(span.index());
            }
            if found.len() > 3 {
                break;
            }
        }
        found
    }
}
