//! Selects spans by conditions, groups them, and measures each group.

use super::listing::{TraceList, TraceOrder, TraceSort};
use crate::context::search::predicate;
use crate::context::trace_conditions::{located, missing_namespace};
use crate::{Context, Data, Error, Filter};
use causet_checkers::suggest;
use causet_formats::query::{AttributeMeasure, GroupOrder, Groups, SpanField};
use causet_formats::traces::parquet::OutlineNeeds;
use causet_report::outcome::{Extent, Filtered, MatchingTrace, QueryRow, RemarkKind, Repair, Report, Unknown};
use causet_traces::calls::{Sampling, SpanWeights, Summaries};
use causet_traces::conditions::syntax::Node;
use causet_traces::conditions::{
    Attribute, Names, attribute_keys, concerns_outcome, concerns_relatives, doubtful_names, event_attribute,
    event_keys_for, event_keys_in, is_among, is_similar, keys_behind, keys_in, naming_keys, quotations_in,
};
use causet_traces::store::{SpanStore, Synopsis};
use rayon::prelude::*;
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

/// Options of a query. The default measures all spans as one group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct QueryOptions {
    /// The fields to group by: `service`, `operation`, `kind`, `status`, `exception.type`, `time(1m)`, the key of an attribute, or `attribute("key")`.
    pub by: Vec<String>,
    /// The keys of numeric attributes to sum in each group, in the column `sum(KEY)`.
    pub sums: Vec<String>,
    /// The keys of numeric attributes for the columns `p50(KEY)`, `p90(KEY)`, `p99(KEY)` and `max(KEY)`.
    pub percentiles: Vec<String>,
    /// Selects the spans. Conditions on relatives still see whole traces.
    pub filter: Filter,
    /// Maximum number of rows; `None`: all.
    pub limit: Option<usize>,
    /// Lists the traces of the matching spans in [`Report::traces`], in this order, instead of groups.
    pub traces: Option<TraceOrder>,
    /// The column that groups are sorted by; `None`: their time if they have one, or else their size.
    /// `:asc` or `:desc` may follow. In a list of traces, it replaces the order of `traces`.
    pub sort: Option<String>,
    /// Whether groups come with the slowest of these traces.
    pub with_example: bool,
    /// Whether the private values in the names of groups will be hidden. Only whole spans show which those are.
    pub conceals_groups: bool,
    /// Only the groups that begin with one of these lists of values, as conditions compare them. Empty: all groups.
    pub only_groups: Vec<Vec<Option<String>>>,
}

/// The conditions, the fields of the groups, and the measures of attributes.
type ParsedQuery = (Vec<Node>, Vec<SpanField>, Vec<AttributeMeasure>);

impl QueryOptions {
    /// Parses the conditions and the fields, which needs no data.
    pub fn parse(&self) -> Result<ParsedQuery, String> {
        if self.traces.is_some() && !(self.by.is_empty() && self.sums.is_empty() && self.percentiles.is_empty()) {
            return Err("--traces lists traces instead of groups; omit --by, --sum and --percentiles".to_owned());
        }

        let mut by = Vec::new();
        for text in &self.by {
            let field = SpanField::parse(text).map_err(|message| format!("--by: {message}"))?;
            if !by.iter().any(|known: &SpanField| known.name() == field.name()) {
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
        if self.trace_sort()?.is_none() {
            self.group_order(&by, &measures)?;
        }
        Ok((self.filter.parse_conditions()?, by, measures))
    }

    /// `None` if the query is for groups.
    fn trace_sort(&self) -> Result<Option<TraceSort>, String> {
        match (self.traces, &self.sort) {
            (Some(_), Some(text)) => TraceSort::parse(text).map(Some).map_err(|message| format!("--{message}")),
            (order, _) => Ok(order.map(TraceSort::from)),
        }
    }

    fn group_order(&self, by: &[SpanField], measures: &[AttributeMeasure]) -> Result<Option<GroupOrder>, String> {
        let time = by.iter().find(|field| matches!(field, SpanField::Time { .. })).map(SpanField::name);
        let order = self.sort.clone().or(time).map(|column| GroupOrder::parse(&column, by, measures));
        order.transpose().map_err(|message| format!("--sort: {message}"))
    }
}

fn measured_key(flag: &str, text: &str) -> Result<String, String> {
    match SpanField::parse(text) {
        Ok(SpanField::Attribute(key)) => Ok(key),
        _ => Err(format!("{flag}: expected the key of a numeric attribute, or attribute(\"key\"), found `{text}`")),
    }
}

/// Counts the spans, their errors and their percentiles in each group. The report has them in
/// [`rows`](Report::rows), the largest group first, and is `empty` if no span matches.
///
/// # Errors
/// If a condition, a field or the filter is invalid, or names a service or an operation that no span has.
pub fn query(data: &Data, options: &QueryOptions, context: &Context) -> Result<Report, Error> {
    QueryTally::new(options)?.finish(data, usize::MAX, context)
}

/// What a query has found in some batches of whole traces.
pub(crate) struct QueryTally<'a> {
    options: &'a QueryOptions,
    parsed: ParsedQuery,
    groups: Groups,
    pub(crate) list: Option<TraceList>,
    repairs: Vec<Repair>,
    filtered: Filtered,
    undecided: Undecided,
    /// For each measure: the spans with a value that is not a number.
    not_numbers: Vec<usize>,
    /// The spans that summaries have replaced, and of which it is not known whether they match.
    replaced: usize,
    latest_end: u64,
    /// The starts of the matching spans, which only a page needs.
    starts: Option<RangeInclusive<u64>>,
    /// The keys in conditions that turned out to be those of events.
    keys_of_events: BTreeSet<String>,
}

/// The spans that lack the data to tell whether they match.
#[derive(Default)]
struct Undecided {
    count: usize,
    /// The ids of the first.
    first: Option<(u128, u64)>,
    /// Those whose outcome is undecided: their number, and a store with the first.
    outcomes: causet_traces::calls::undecided::Undecided,
}

impl<'a> QueryTally<'a> {
    pub(crate) fn new(options: &'a QueryOptions) -> Result<Self, Error> {
        let parsed = options.parse().map_err(Error::Condition)?;
        let (groups, not_numbers) = (Groups::new(&parsed.1, &parsed.2), vec![0; parsed.2.len()]);
        let (repairs, filtered, undecided) = Default::default();
        let list = match options.trace_sort().map_err(Error::Condition)? {
            Some(order) => Some(TraceList::new(order, options.limit.unwrap_or(usize::MAX))),
            None => options.with_example.then(|| TraceList::new(TraceOrder::Slowest, 1)),
        };
        Ok(Self {
            options,
            parsed,
            groups,
            list,
            repairs,
            filtered,
            undecided,
            not_numbers,
            replaced: 0,
            latest_end: 0,
            starts: None,
            keys_of_events: BTreeSet::new(),
        })
    }

    fn grouped_keys(&self) -> impl Iterator<Item = &str> {
        self.parsed.1.iter().filter_map(|field| if let SpanField::Attribute(key) = field { Some(&**key) } else { None })
    }

    /// The attributes that the query looks for in events too, which outlines lack.
    fn event_keys(&self) -> Vec<&str> {
        let (conditions, by, _) = &self.parsed;
        let grouped =
            by.iter().filter_map(|field| if let SpanField::Exception(part) = field { Some(part.key()) } else { None });
        conditions.iter().flat_map(event_keys_in).chain(grouped).collect()
    }

    /// The keys of all attributes that the query reads.
    pub(crate) fn keys(&self) -> BTreeSet<&str> {
        let (conditions, _, measures) = &self.parsed;
        let keys = self.grouped_keys().chain(conditions.iter().flat_map(keys_in).flat_map(event_keys_for));
        keys.chain(measures.iter().map(AttributeMeasure::key)).chain(self.event_keys()).collect()
    }

    /// Whether a condition has a phrase, or a key that only events may have.
    fn searches_whole_spans(&self, all: &Synopsis) -> bool {
        let is_name = |text: &str| all.names.iter().any(|[service, _, name, _]| service == text || name == text);
        self.parsed.0.iter().any(|condition| {
            !quotations_in(condition).into_iter().all(is_name)
                || !keys_in(condition).into_iter().all(|key| all.keys.contains(key))
        })
    }

    /// Whether the answer may depend on the events of spans, and so on log records.
    pub(crate) fn reads_events(&self, all: &Synopsis) -> bool {
        !self.event_keys().is_empty() || self.searches_whole_spans(all)
    }

    /// `None` if the query needs whole spans. The synopsis is that of all inputs.
    pub(crate) fn outline_needs(&self, all: &Synopsis, context: &Context) -> Option<OutlineNeeds> {
        let (conditions, _, measures) = &self.parsed;
        let needs_outcomes =
            conditions.iter().any(concerns_outcome) || context.reading().spans.contradiction_fails().is_some();
        let keys = self.keys().into_iter().flat_map(keys_behind);
        let keys = keys.chain(naming_keys(conditions, all).into_iter().map(str::to_owned));
        let keys = keys.collect::<BTreeSet<_>>().into_iter().collect();
        let needs_whole_spans = self.options.conceals_groups
            || self.list.as_ref().is_some_and(TraceList::needs_roots)
            || self.reads_events(all)
            || all.keys.iter().any(|key| Summaries::may_state_count(key) || key == Sampling::ITEM_COUNT_KEY)
            || measures.iter().any(AttributeMeasure::sums_usage)
            || conditions.iter().any(concerns_relatives);
        (!needs_whole_spans).then_some(OutlineNeeds { keys, needs_outcomes })
    }

    /// Adds whole traces without duplicates.
    pub(crate) fn add(&mut self, traces: &SpanStore, exact_durations: usize, context: &Context) -> Result<(), Error> {
        let repaired = traces.repaired();
        let store = &*repaired.store;
        self.repairs.extend(crate::inputs::repair::repairs_of(&repaired));

        // Conditions know the aliases of a name, and need the recorded one for that.
        let filter = &self.options.filter;
        let uses_names =
            !filter.operations.is_empty() || self.parsed.1.iter().any(|by| matches!(by, SpanField::Operation));
        let routed = uses_names.then(|| store.routed(context.routes(), |name| filter.singles_out(name)));
        self.repairs.extend(routed.iter().flat_map(crate::inputs::repair::defects_of));
        let named = routed.as_ref().map_or(store, |routed| &routed.store);

        let (selected, filtered) = selected(named, filter).map_err(Error::Filter)?;
        if store.has_empty_inputs() {
            return Ok(());
        }
        let weights = self.options.traces.is_none().then(|| self.weights(store, &selected, context));
        let (spans, undecided) =
            meeting(store, selected, self.options, &self.parsed.0, context).map_err(Error::Condition)?;
        let spans = in_groups(named, spans, &self.parsed.1, &self.options.only_groups);
        if let Some(weights) = weights {
            self.groups.add(named, &spans, &weights, exact_durations);
        }
        if let Some(list) = &mut self.list {
            list.add(store, &spans);
        }
        self.filtered.add_traces(Filtered { matching: extent(store, &spans), context_spans: 0, ..filtered });
        self.undecided.add(store, &undecided);
        for (count, measure) in self.not_numbers.iter_mut().zip(&self.parsed.2) {
            *count += not_numbers(store, &spans, measure.key());
        }
        self.latest_end = store.iter().map(|span| span.end()).fold(self.latest_end, u64::max);

        let keys = self.parsed.0.iter().flat_map(keys_in);
        self.keys_of_events.extend(keys.filter(|key| event_attribute(store, key).is_some()).map(str::to_owned));
        if context.has_page() {
            let starts = spans.iter().map(|span| store.span(*span as usize).start()).filter(|start| *start > 0);
            let starts = starts.chain(self.starts.iter().flat_map(|known| [*known.start(), *known.end()]));
            self.starts = starts.clone().min().zip(starts.max()).map(|(first, last)| first..=last);
        }
        Ok(())
    }

    /// A summary counts for all its spans only if the query reads nothing in which they may have differed.
    fn weights(&mut self, store: &SpanStore, selected: &[u32], context: &Context) -> SpanWeights {
        let summaries = Summaries::new(store);
        if summaries.is_empty() || !self.reads_details(store, context) {
            return SpanWeights::new(store);
        }

        let among_selected = selected.iter().filter_map(|span| summaries.of(*span as usize));
        self.replaced += among_selected.map(|summary| summary.count - 1).sum::<usize>();
        SpanWeights::of_selection(store, |_| false)
    }

    /// Whether the query reads more of a span than its names, kind, outcome and times.
    fn reads_details(&self, store: &SpanStore, context: &Context) -> bool {
        let (conditions, ..) = &self.parsed;
        if !self.keys().is_empty() || conditions.iter().any(concerns_relatives) {
            return true;
        }

        // A quotation that is no name is searched for in the attributes.
        let Names { services, operations, .. } = Names::new(store, context.routes());
        let is_name = |text: &str| services.iter().chain(&operations).any(|name| store.text(*name) == text);
        !conditions.iter().flat_map(quotations_in).all(is_name)
    }

    /// Adds the last traces, which come with the account of all inputs.
    pub(crate) fn finish(mut self, data: &Data, exact_durations: usize, context: &Context) -> Result<Report, Error> {
        let (store, mut report) = (&data.spans, data.report("query"));
        report.by = self.parsed.1.iter().map(SpanField::name).collect();
        match self.options.traces {
            Some(_) => report.traces = Some(Vec::new()),
            None => report.rows = Some(Vec::new()),
        }
        report.measures = self.parsed.2.iter().flat_map(AttributeMeasure::columns).collect();
        data.note_histories(context);
        // The counts of a part of the input would look like those of the whole.
        if let Some(cause) = context.stopped() {
            let spans = self.filtered.read.spans + store.len() as u64;
            report.cause = Some(Unknown { detail: format!("{} after reading {spans} spans", cause.detail), ..cause });
            return Ok(report);
        }
        context.begin("grouping");
        self.add(store, exact_durations, context)?;
        if context.has_page() {
            context.glance().matching_starts_ns = self.starts.take();
        }
        if store.has_empty_inputs() {
            return Ok(report);
        }
        let grouped: Vec<&str> = self.grouped_keys().collect();
        report.remark("--by", RemarkKind::Warning, doubtful_names(&grouped, store));
        report.remark("--by", RemarkKind::Warning, absent(store, grouped));
        let Self { options, parsed: (conditions, by, measures), groups, mut filtered, .. } = self;
        report.add_repairs(self.repairs);
        let rounded = groups.has_rounded().then(|| "those of large groups are rounded by less than 1 %".to_owned());

        report.traces = self.list.map(TraceList::finish);
        let (table, omitted) = match report.traces.as_ref().filter(|_| options.traces.is_some()) {
            Some(traces) => (MatchingTrace::TABLE, filtered.matching.traces - traces.len() as u64),
            None => {
                let limit = options.limit.unwrap_or(usize::MAX);
                let (rows, omitted) = match options.group_order(&by, &measures).map_err(Error::Condition)? {
                    Some(order) => order.rows(groups, limit),
                    None => groups.rows(limit),
                };
                report.rows = Some(rows);
                (QueryRow::TABLE, omitted as u64)
            }
        };
        filtered.asked.extend(options.filter.condition_flags());
        filtered.rows.extend((omitted > 0).then(|| (table.to_owned(), omitted)));
        report.filtered = Some(filtered);

        let mut keys: Vec<&str> = conditions.iter().flat_map(keys_in).collect();
        keys.retain(|key| !self.keys_of_events.contains(*key));
        report.remark("--where", RemarkKind::Warning, doubtful_names(&keys, store));
        report.remark("--where", RemarkKind::Warning, absent(store, keys));
        self.undecided.note(conditions.iter().any(concerns_relatives), &mut report);
        if self.replaced > 0 {
            let text =
                format!("not counted: {} spans that summaries have replaced, whose attributes are lost", self.replaced);
            report.remark("summaries", RemarkKind::Warning, [text]);
        }
        for (measure, others) in measures.iter().zip(self.not_numbers) {
            let flag = if matches!(measure, AttributeMeasure::Sum(_)) { "--sum" } else { "--percentiles" };
            report.remark(flag, RemarkKind::Warning, doubtful_names(&[measure.key()], store));
            report.remark(flag, RemarkKind::Warning, absent(store, vec![measure.key()]));
            let text = || format!("not measured: in {others} of the spans, `{}` is not a number", measure.key());
            report.remark(flag, RemarkKind::Warning, (others > 0).then(text));
        }
        // Logs with vector clocks have positions instead of times, which all lie in the first second of 1970.
        let is_logical = (1..1_000_000_000).contains(&self.latest_end);
        let logical = is_logical.then(|| "the traces have no wall-clock times, so these are not latencies".to_owned());
        report.remark("percentiles", RemarkKind::Warning, logical);
        report.remark("percentiles", RemarkKind::Assumption, rounded);
        Ok(report)
    }
}

/// The spans that the filter shows, and its account.
fn selected(store: &SpanStore, filter: &Filter) -> Result<(Vec<u32>, Filtered), String> {
    if filter.has_only_conditions() {
        let read = Extent { traces: store.traces().len() as u64, spans: store.len() as u64 };
        return Ok(((0..store.len() as u32).collect(), Filtered { read, ..Filtered::default() }));
    }
    let selection = filter.select(store)?;
    let shown = store.iter().filter(|span| selection.keep[span.index()] && filter.matches(*span));
    Ok((shown.map(|span| span.index() as u32).collect(), selection.account))
}

impl Undecided {
    fn add(&mut self, store: &SpanStore, spans: &[u32]) {
        let each = || spans.iter().map(|span| store.span(*span as usize));
        self.count += spans.len();
        self.first = self.first.or(each().next().map(|span| (span.trace_id(), span.id())));
        self.outcomes.merge(causet_traces::calls::undecided::Undecided::among(store, each().map(|span| span.index())));
    }

    /// Warns of them. If a question about relatives finds only such spans, "none" would be a wrong answer.
    fn note(&self, is_about_relatives: bool, report: &mut Report) {
        let Some((trace, span)) = self.first else { return };
        let reason = match self.outcomes.describe() {
            _ if is_about_relatives => {
                format!("their traces have missing or incomplete spans (first: span {span:016x} of trace {trace:032x})")
            }
            Some(reason) => reason,
            None => {
                let lack =
                    "have no end, no duration, dropped attributes or those of another version of the conventions";
                format!("{lack}, or summarize spans that differ")
            }
        };
        let text = format!("{} of the spans may match, but {reason}", self.count);
        if is_about_relatives && report.filtered.as_ref().is_some_and(|filtered| filtered.matching.spans == 0) {
            report.cause = Some(Unknown::missing_data(format!("can't tell whether any span matches: {text}")));
        } else {
            report.remark("--where", RemarkKind::Warning, [format!("not counted: {text}")]);
        }
    }
}

/// How many of the spans have a value in this attribute that is not a number.
fn not_numbers(store: &SpanStore, spans: &[u32], key: &str) -> usize {
    let Some(attribute) = Attribute::new(store, key) else { return 0 };
    let values = spans.iter().filter_map(|span| attribute.value(store.span(*span as usize)));
    values.filter(|value| value.is_other_than_number(store)).count()
}

/// The spans that meet all conditions, and those that lack the data to tell.
fn meeting(
    store: &SpanStore,
    spans: Vec<u32>,
    options: &QueryOptions,
    conditions: &[Node],
    context: &Context,
) -> Result<(Vec<u32>, Vec<u32>), String> {
    if conditions.is_empty() {
        return Ok((spans, Vec::new()));
    }
    let mut answers = vec![Some(true); spans.len()];
    for (text, node) in options.filter.conditions.iter().zip(conditions) {
        let meets =
            predicate(node, store, context.routes(), context.privacy()).map_err(|error| located(text, error))?;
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

/// The spans whose first fields have one of the `wanted` lists of values; all spans if there is no list.
fn in_groups(store: &SpanStore, spans: Vec<u32>, by: &[SpanField], wanted: &[Vec<Option<String>>]) -> Vec<u32> {
    let Some(length) = wanted.first().map(Vec::len) else { return spans };
    let fields: Vec<_> = by.iter().take(length).map(|field| field.texts(store, &spans)).collect();

    let is_wanted = |at: usize| {
        let own = || fields.iter().map(|(texts, codes)| &texts[codes[at] as usize]);
        wanted.iter().any(|values| own().eq(values))
    };
    spans.iter().enumerate().filter(|(at, _)| is_wanted(*at)).map(|(_, span)| *span).collect()
}

fn extent(store: &SpanStore, spans: &[u32]) -> Extent {
    if spans.len() == store.len() {
        return Extent { traces: store.traces().len() as u64, spans: store.len() as u64 };
    }
    let mut traces = vec![false; store.traces().len()];
    spans.iter().for_each(|span| traces[store.span(*span as usize).trace()] = true);
    Extent { traces: traces.into_iter().filter(|seen| *seen).count() as u64, spans: spans.len() as u64 }
}

/// A warning for each key that no span has. It is no error: attributes such as `error.type` are absent while all is well.
fn absent(store: &SpanStore, mut keys: Vec<&str>) -> Vec<String> {
    if keys.is_empty() {
        return Vec::new();
    }
    let known = attribute_keys(store);
    keys.retain(|key| !is_among(key, &known));
    let names = || SpanField::BUILT_IN.into_iter().map(|(name, _)| name).chain(known.iter().copied());
    let warning = |key: &str| {
        let hint = match names().find(|name| is_similar(name, key)) {
            _ if ["time", "minute", "hour"].contains(&key) => "; --by 'time(1m)' groups by the minute".to_owned(),
            Some(similar) => format!("; did you mean `{similar}`?"),
            None => suggest(key, names()),
        };
        format!("no span has the attribute `{key}`{hint}")
    };
    keys.into_iter().map(|key| missing_namespace(key, &known).unwrap_or_else(|| warning(key))).collect()
}
