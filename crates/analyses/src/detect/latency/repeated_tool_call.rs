//! `repeated-tool-call`: an agent that calls a tool again and again with the same arguments.

use crate::detect::prelude::*;
use causet_report::statistics::{grouped, hashed, mixed};
use causet_traces::conditions::AGENT_MARKS;
use causet_traces::store::{Any, SpanStore, StoredSpan, Sym};

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("repeated-tool-call", include_str!("../docs/repeated-tool-call.md")),
    thresholds: &[
        threshold("least-calls", 4.0, "calls", "Minimum number of equal calls in one run of an agent"),
        threshold("medium-calls", 10.0, "calls", "Minimum number of equal calls for severity medium"),
        threshold("high-calls", 50.0, "calls", "Minimum number of equal calls for severity high"),
    ],
    tally,
    reference: None,
    judge,
};

/// The attributes with the arguments and the name of a tool: OpenTelemetry's, those of Vercel's AI SDK, OpenInference's and
/// OpenLLMetry's. Where every kind of span has such arguments, the third one must be there, and have this value if one is given.
const TOOLS: [([&str; 2], Option<[&str; 2]>); 4] = [
    (["gen_ai.tool.call.arguments", "gen_ai.tool.name"], None),
    (["ai.toolCall.args", "ai.toolCall.name"], None),
    (["input.value", "tool.name"], Some(["tool.name", ""])),
    (["traceloop.entity.input", "traceloop.entity.name"], Some(["traceloop.span.kind", "tool"])),
];

/// Index in [`Counts::sums`] of the calls that repeat an earlier one.
const REPEATS: usize = 0;

fn tally(view: &View<'_>, thresholds: &Thresholds) -> Tally {
    let (store, family) = (view.store, view.graph.family());
    let keys = |([arguments, name], mark): ([&str; 2], Option<[&'static str; 2]>)| {
        let mark = if let Some([key, value]) = mark { Some((store.key(key)?, value)) } else { None };
        Some((store.key(arguments)?, store.key(name), mark))
    };
    let tools: Vec<_> = TOOLS.into_iter().filter_map(keys).collect();
    let runs: Vec<(Sym, &str)> =
        AGENT_MARKS.iter().filter_map(|[key, value]| Some((store.key(key)?, *value))).collect();
    let text =
        |span: StoredSpan<'_>, key: Sym| if let Some(Any::Str(text)) = span.attribute(key) { Some(text) } else { None };
    let tool = |span: StoredSpan<'_>| {
        let has =
            |(key, value): (Sym, &str)| text(span, key).is_some_and(|of| value.is_empty() || store.text(of) == value);
        tools.iter().filter(|(.., mark)| mark.is_none_or(has)).find_map(|&(arguments, name, _)| {
            Some((name.and_then(|name| text(span, name)).unwrap_or(span.name()), span.attribute(arguments)?))
        })
    };
    let call = |span: StoredSpan<'_>| {
        let (name, arguments) = tool(span)?;
        let is_run = |of: &StoredSpan<'_>| {
            runs.iter().any(|(key, value)| text(*of, *key).is_some_and(|text| store.text(text) == *value))
        };
        let run = family.upwards(span).take(HIGHEST).find(is_run).map(StoredSpan::index);
        Some(((span.trace(), run, name, hash(store, arguments, 0)?), span.index() as u32))
    };
    let calls = grouped(store.iter().take_while(|_| !tools.is_empty()).filter_map(call));
    let loops = calls.into_iter().filter(|(_, calls)| calls.len() as f64 >= thresholds.get("least-calls").max(2.0));
    let loops = loops.filter_map(|((_, _, name, _), calls)| {
        let last = calls.iter().copied().max_by_key(|call| store.span(*call as usize).start())?;
        Some((last, (name, calls.len() as u64)))
    });
    Tally::by_operation(view, loops, |loops| {
        let lengths = || loops.iter().map(|(_, (_, calls))| *calls);
        let name = |span| store.text(known(loops, span).0).trim_start_matches("execute_tool ");
        let note = |span| Note { text: name(span).to_owned(), cause: None };
        let found = Examples::noted(store, loops.iter().map(|(span, (_, calls))| (descending(*calls), *span)), note);
        let (repeats, most) = (lengths().map(|calls| calls - 1).sum(), lengths().max().map(u64::cast_signed));
        Counts { found, sums: [repeats, 0, 0], peaks: [most, None, None, None], ..Counts::default() }
    })
}

/// Equal for arguments that differ only in spaces or in the order of their fields; nothing if they were not recorded.
fn hash(store: &SpanStore, arguments: Any, depth: usize) -> Option<u64> {
    let inner = |value| hash(store, value, depth + 1).unwrap_or(0);
    Some(match arguments {
        Any::Str(text) => match store.text(text) {
            "" => return None,
            text if text.len() < 20 && text.to_ascii_lowercase().contains("redacted") => return None,
            text => serde_json::from_str(text).map_or_else(|_| hashed(text), |json| hash_of_json(&json)),
        },
        Any::Bool(flag) => mixed(u64::from(flag)),
        Any::Int(number) => mixed(!number.cast_unsigned()),
        Any::Double(number) => mixed(number.to_bits()),
        Any::Bytes(bytes) => causet_report::statistics::fnv1a(store.attributes().bytes(bytes).iter().copied()),
        Any::List(rows) if depth < HIGHEST => {
            store.attributes().pairs(rows).fold(1, |all, (_, of)| mixed(all ^ inner(of)))
        }
        Any::Map(rows) if depth < HIGHEST => {
            store.attributes().pairs(rows).fold(2, |all, (key, of)| all ^ mixed(hashed(store.text(key)) ^ inner(of)))
        }
        Any::Empty | Any::List(_) | Any::Map(_) => return None,
    })
}

fn hash_of_json(json: &serde_json::Value) -> u64 {
    match json {
        serde_json::Value::Array(items) => items.iter().fold(1, |all, item| mixed(all ^ hash_of_json(item))),
        serde_json::Value::Object(fields) => {
            fields.iter().fold(2, |all, (key, value)| all ^ mixed(hashed(key) ^ hash_of_json(value)))
        }
        other => hashed(&other.to_string()),
    }
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    of_operations(&DETECTOR, tally, |_, counts| {
        let Counts { calls, found, sums, peaks, .. } = counts;
        let (tool, most) = (&found.spans.first()?.note.text, peaks[0]? as f64);
        let title = format!(
            "an agent called `{tool}` {most} times with the same arguments in one run; {} repeat an earlier one",
            some_of(sums[REPEATS], *calls, "call")
        );
        let evidence = vec![
            evidence("most-equal-calls", most, "calls"),
            evidence("repeated-calls", sums[REPEATS] as f64, "spans"),
            evidence("calls", *calls as f64, "spans"),
        ];
        let steps = [("high-calls", Severity::High), ("medium-calls", Severity::Medium)];
        Some((graded(most, thresholds, &steps), title, evidence))
    })
}
