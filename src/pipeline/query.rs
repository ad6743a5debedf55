//! Selects spans by conditions, groups them, and measures each group.

use super::{Context, Data, Filter, Inputs};
use crate::conditions::syntax::{self, Node, NodeKind, SyntaxError};
use crate::conditions::{
    attribute, attribute_keys, concerns_outcome, concerns_relatives, is_similar, number_in, predicate,
};
use crate::formats::input::{self, InputPlace};
use crate::formats::traces::parquet;
use crate::outcome::{Extent, FilterFlag, Filtered, FullReport, InputAccount, QueryRow, RemarkKind, Unknown};
use crate::query::{AttributeMeasure, SpanField, grouped_rows};
use crate::registry::suggest;
use crate::store::{Any, SpanStore};
use rayon::prelude::*;

/// Options of a query. The default measures all spans as one group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct QueryOptions {
    /// Conditions in the syntax of the gate, such as `kind == "server" and duration > 1s`. A span must meet all of them.
    pub conditions: Vec<String>,
    /// The fields to group by: `service`, `operation`, `kind`, `status`, the key of an attribute, or `attribute("key")`.
    pub by: Vec<String>,
    /// The keys of numeric attributes to sum in each group, in the column `sum(KEY)`.
    pub sums: Vec<String>,
    /// The keys of numeric attributes for the columns `p50(KEY)`, `p90(KEY)`, `p99(KEY)` and `max(KEY)`.
    pub percentiles: Vec<String>,
    /// Selects spans before the conditions do. Conditions on relatives still see whole traces.
    pub filter: Filter,
    /// Maximum number of rows; `None`: all.
    pub limit: Option<usize>,
}

/// The conditions, the fields of the groups, and the measures of attributes.
type ParsedQuery = (Vec<Node>, Vec<SpanField>, Vec<AttributeMeasure>);

impl QueryOptions {
    /// Parses the conditions and the fields, which needs no data.
    pub(crate) fn parse(&self) -> Result<ParsedQuery, String> {
        let conditions = self.conditions.iter().map(|text| syntax::parse(text).map_err(|error| located(text, error)));
        let mut by = Vec::new();
        for text in &self.by {
            let field = SpanField::parse(text).map_err(|message| format!("--by: {message}"))?;
            if !by.contains(&field) {
                by.push(field);
            }
        }
        let sums = self.sums.iter().map(|text| measured_key("--sum", text).map(AttributeMeasure::Sum));
        let percentiles =
            self.percentiles.iter().map(|text| measured_key("--percentiles", text).map(AttributeMeasure::Percentiles));
        let mut measures = Vec::new();
        for measure in sums.chain(percentiles) {
            let measure = measure?;
            if let Some(name) = by.iter().map(SpanField::name).find(|name| measure.columns().contains(name)) {
                return Err(format!("--by: `{name}` is also the name of a measured column"));
            }
            if !measures.contains(&measure) {
                measures.push(measure);
            }
        }
        Ok((conditions.collect::<Result<_, _>>()?, by, measures))
    }
}

/// Reads the inputs of a query. If it needs no attribute and no parent, a single Parquet file may be read in outline; the data
/// then serves only this query. Several files are read whole, because one may repeat the spans of another.
pub(crate) fn read_for_query(inputs: &Inputs, options: &QueryOptions, context: &Context) -> Result<Data, String> {
    let (conditions, by, measures) = options.parse()?;
    let needs_more = !measures.is_empty()
        || by.iter().any(|field| matches!(field, SpanField::Attribute(_)))
        || conditions.iter().any(|node| concerns_relatives(node) || !keys_in(node).is_empty());
    let needs_outcomes =
        conditions.iter().any(concerns_outcome) || context.reading().spans.contradiction_fails().is_some();
    let outlines = if needs_more { None } else { read_outlines(inputs, needs_outcomes, context) };
    Ok(outlines.unwrap_or_else(|| super::read(inputs, context)))
}

fn read_outlines(inputs: &Inputs, needs_outcomes: bool, context: &Context) -> Option<Data> {
    const FORMAT: &str = "parquet";
    let [only] = &inputs.paths[..] else { return None };
    // What is read from a pipe can't be read again.
    (std::path::Path::new(only).is_file() && inputs.format.is_none_or(|format| format.entry.id == FORMAT))
        .then_some(())?;
    let go_on = || context.stopped().is_none();
    let (places, errors) = input::expand(&inputs.paths, &inputs.ignore, &go_on);
    let ([place @ InputPlace::File { path, .. }], []) = (&places[..], &errors[..]) else { return None };
    context.begin(&format!("reading {}", place.name()));
    let (spans, bytes) = parquet::read_outlines(std::fs::File::open(path).ok()?, needs_outcomes, &go_on)?;
    let (path, format) = (place.name(), FORMAT.to_owned());
    let account = InputAccount { path, format, bytes, spans: spans.len() as u64, ..InputAccount::default() };
    (!spans.is_empty()).then(|| Data { spans, inputs: vec![account], ..Data::default() })
}

fn measured_key(flag: &str, text: &str) -> Result<String, String> {
    match SpanField::parse(text) {
        Ok(SpanField::Attribute(key)) => Ok(key),
        _ => Err(format!("{flag}: expected the key of a numeric attribute, or attribute(\"key\"), found `{text}`")),
    }
}

fn located(condition: &str, (at, message): SyntaxError) -> String {
    let column = condition.char_indices().take_while(|(offset, _)| *offset < at).count() + 1;
    format!("--where `{condition}`, column {column}: {message}")
}

/// Counts the spans, their errors and their percentiles in each group. The report has them in
/// [`rows`](FullReport::rows), the largest group first, and is `empty` if no span matches.
///
/// ```
/// use causet::pipeline::{Context, Inputs, QueryOptions, query, read};
///
/// let context = Context::default();
/// let data = read(&Inputs::new(["testdata/gate/bad.jsonl"]), &context);
/// let mut options = QueryOptions::default();
/// options.conditions.push("status == 'error'".into());
/// options.by.push("service".into());
/// let rows = query(&data, &options, &context)?.rows.unwrap_or_default();
/// assert!(rows[0].fields["service"].is_string() && rows[0].errors == rows[0].count);
/// # Ok::<(), String>(())
/// ```
///
/// # Errors
/// If a condition, a field or the filter is invalid, or names a service or an operation that no span has.
pub fn query(data: &Data, options: &QueryOptions, context: &Context) -> Result<FullReport, String> {
    let (conditions, by, measures) = options.parse()?;
    let repaired = data.spans.repaired();
    let (store, mut report) = (&*repaired.store, FullReport::from(data.report("query")));
    report.repairs = super::repair::repairs_of(&repaired);
    (report.by, report.rows) = (by.iter().map(SpanField::name).collect(), Some(Vec::new()));
    report.measures = measures.iter().flat_map(AttributeMeasure::columns).collect();
    data.note_histories(context);
    // The counts of a part of the input would look like those of the whole.
    if let Some(cause) = context.stopped() {
        report.cause =
            Some(Unknown { detail: format!("{} after reading {} spans", cause.detail, store.len()), ..cause });
        return Ok(report);
    }
    context.begin("filtering");
    let (selected, mut filtered) = selected(store, &options.filter)?;
    if store.is_empty() {
        return Ok(report);
    }
    let (spans, undecided) = meeting(store, selected, options, &conditions)?;
    context.begin("grouping");
    let (rows, omitted) = grouped_rows(store, &spans, &by, &measures, options.limit.unwrap_or(usize::MAX));
    report.rows = Some(rows);

    let flag = |condition: &String| FilterFlag { flag: "where".to_owned(), value: condition.clone() };
    filtered.asked.extend(options.conditions.iter().map(flag));
    (filtered.matching, filtered.context_spans) = (extent(store, &spans), 0);
    filtered.rows.extend((omitted > 0).then(|| (QueryRow::TABLE.to_owned(), omitted as u64)));
    report.filtered = Some(filtered);

    let grouped_by = by.iter().filter_map(|field| match field {
        SpanField::Attribute(key) => Some(&**key),
        _ => None,
    });
    report.remark("--by", RemarkKind::Warning, absent(store, grouped_by.collect()));
    report.remark("--where", RemarkKind::Warning, absent(store, conditions.iter().flat_map(keys_in).collect()));
    note_undecided(store, &undecided, conditions.iter().any(concerns_relatives), &mut report);
    for measure in &measures {
        let flag = if matches!(measure, AttributeMeasure::Sum(_)) { "--sum" } else { "--percentiles" };
        report.remark(flag, RemarkKind::Warning, absent(store, vec![measure.key()]));
        report.remark(flag, RemarkKind::Warning, not_numbers(store, &spans, measure.key()));
    }
    // Logs with vector clocks have positions instead of times, which all lie in the first second of 1970.
    let is_logical = store.iter().all(|span| span.end() < 1_000_000_000) && store.iter().any(|span| span.end() > 0);
    let logical = is_logical.then(|| "the traces have no wall-clock times, so these are not latencies".to_owned());
    report.remark("percentiles", RemarkKind::Warning, logical);
    Ok(report)
}

/// The spans that the filter shows, and its account.
fn selected(store: &SpanStore, filter: &Filter) -> Result<(Vec<u32>, Filtered), String> {
    if filter.is_empty() {
        let read = Extent { traces: store.traces().len() as u64, spans: store.len() as u64 };
        return Ok(((0..store.len() as u32).collect(), Filtered { read, ..Filtered::default() }));
    }
    let selection = filter.select(store)?;
    let shown = store.iter().filter(|span| selection.keep[span.index()] && filter.matches(*span));
    Ok((shown.map(|span| span.index() as u32).collect(), selection.account))
}

/// Warns of the spans that may match. If a question about relatives finds only such spans, "none" would be a wrong answer.
fn note_undecided(store: &SpanStore, undecided: &[u32], is_about_relatives: bool, report: &mut FullReport) {
    let Some(first) = undecided.first().map(|span| store.span(*span as usize)) else { return };
    let reason = match is_about_relatives {
        true => {
            let (trace, span) = (first.trace_id(), first.id());
            format!("their traces have missing or incomplete spans (first: span {span:016x} of trace {trace:032x})")
        }
        false if let Some(reason) = store.describe_undecided(undecided.iter().map(|span| *span as usize)) => reason,
        false => "have no end, no duration or dropped attributes".to_owned(),
    };
    let text = format!("{} of the spans may match, but {reason}", undecided.len());
    if is_about_relatives && report.rows.as_ref().is_some_and(Vec::is_empty) {
        report.cause = Some(Unknown::new("missing-data", format!("can't tell whether any span matches: {text}")));
    } else {
        report.remark("--where", RemarkKind::Warning, [format!("not counted: {text}")]);
    }
}

/// A warning if some of the spans have a value in this attribute that is not a number.
fn not_numbers(store: &SpanStore, spans: &[u32], key: &str) -> Option<String> {
    let sym = store.key(key)?;
    let values = spans.iter().filter_map(|span| attribute(store, store.span(*span as usize), sym));
    let others = values.filter(|value| !matches!(value, Any::Empty) && number_in(store, *value).is_none()).count();
    (others > 0).then(|| format!("not measured: in {others} of the spans, `{key}` is not a number"))
}

/// The spans that meet all conditions, and those that lack the data to tell.
fn meeting(
    store: &SpanStore,
    spans: Vec<u32>,
    options: &QueryOptions,
    conditions: &[Node],
) -> Result<(Vec<u32>, Vec<u32>), String> {
    if conditions.is_empty() {
        return Ok((spans, Vec::new()));
    }
    let mut answers = vec![Some(true); spans.len()];
    for (text, node) in options.conditions.iter().zip(conditions) {
        let meets = predicate(node, store).map_err(|error| located(text, error))?;
        let open = answers.par_iter_mut().zip(&spans).filter(|(answer, _)| **answer != Some(false));
        open.for_each(|(answer, span)| match meets(store.span(*span as usize)) {
            Some(true) => {}
            other => *answer = other,
        });
    }
    let with = |wanted: Option<bool>| -> Vec<u32> {
        spans.iter().zip(&answers).filter_map(|(span, answer)| (*answer == wanted).then_some(*span)).collect()
    };
    Ok((with(Some(true)), with(None)))
}

fn extent(store: &SpanStore, spans: &[u32]) -> Extent {
    if spans.len() == store.len() {
        return Extent { traces: store.traces().len() as u64, spans: store.len() as u64 };
    }
    let mut traces = vec![false; store.traces().len()];
    spans.iter().for_each(|span| traces[store.span(*span as usize).trace()] = true);
    Extent { traces: traces.into_iter().filter(|seen| *seen).count() as u64, spans: spans.len() as u64 }
}

/// The keys of the attributes that a valid condition reads.
fn keys_in(node: &Node) -> Vec<&str> {
    match &node.kind {
        NodeKind::Or(parts) | NodeKind::And(parts) => parts.iter().flat_map(keys_in).collect(),
        NodeKind::Not(inner) | NodeKind::Compare(_, inner, _) => keys_in(inner),
        NodeKind::Call(name, arguments) if name == "attribute" => match &arguments[..] {
            [Node { kind: NodeKind::Text(key), .. }] => vec![key],
            _ => Vec::new(),
        },
        NodeKind::Call(_, arguments) => arguments.iter().flat_map(keys_in).collect(),
        _ => Vec::new(),
    }
}

/// A warning for each key that no span has. It is no error: attributes such as `error.type` are absent while all is well.
fn absent(store: &SpanStore, mut keys: Vec<&str>) -> Vec<String> {
    if keys.is_empty() {
        return Vec::new();
    }
    let known = attribute_keys(store);
    keys.retain(|key| !known.contains(key));
    let names = || SpanField::BUILT_IN.into_iter().map(|(name, _)| name).chain(known.iter().copied());
    let warning = |key: &str| {
        let hint = match names().find(|name| is_similar(name, key)) {
            Some(similar) => format!("; did you mean `{similar}`?"),
            None => suggest(key, names()),
        };
        format!("no span has the attribute `{key}`{hint}")
    };
    keys.into_iter().map(warning).collect()
}
