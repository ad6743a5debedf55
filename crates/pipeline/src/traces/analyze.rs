//! Analyzes traces: overview, causal order, critical paths, findings and root causes.

use super::listing::{TraceList, TraceOrder};
use super::selection::{SelectionContrast, explained};
use crate::context::filter::Selection;
use crate::survey::{Baseline, Policy, Purpose, Scope, Survey, Unconfigured, compare_calls};
use crate::traces::glance;
use crate::traces::races::exhibit_races;
use crate::{Context, Data, Error, Filter};
use causet_analyses::compare::{Calls, distinctions};
use causet_analyses::detect::{Settings, Tallies};
use causet_analyses::overview::{
    LinksOfTrace, brief_overview, links_of_trace, missing_links, overview_of, span_events, span_nodes, waterfall,
    with_linked_jobs,
};
use causet_analyses::root_cause::{self, Traffic};
use causet_report::outcome::{Analysis, ProblemCount, Report, Severity, Summary, Tables, Unknown};
use causet_traces::calls::Family;
use causet_traces::causal::CausalOutline;
use causet_traces::extract;
use causet_traces::store::repair::Renaming;
use causet_traces::store::{SpanStore, StoredSpan};
use foldhash::HashSet;
use std::borrow::Cow;

/// A larger trace gets a waterfall only with `--trace-id`, since all its rows are copied and redacted.
const MAX_UNASKED_WATERFALL_SPANS: usize = 20_000;

/// Options of an analysis.
#[derive(Clone, Default)]
pub struct AnalyzeOptions {
    /// Which traces are analyzed, and which spans are shown.
    pub filter: Filter,
    /// Thresholds of the detectors.
    pub thresholds: Settings,
    /// Traces of normal operation that detectors compare with.
    pub reference: Option<Tallies>,
    /// Traces of normal operation that are compared to find root causes.
    pub normal: Option<Traffic>,
    /// Calls in normal operation, to show what changed since.
    pub calls: Option<Calls>,
    /// Whether to look for a period in which something was wrong, if there is no normal traffic to compare with.
    pub search: bool,
    /// Findings of at least this severity are violations; without it, no finding is.
    pub fail_on: Option<Severity>,
}

impl AnalyzeOptions {
    /// In a selection of traces, a change may be due to the selection.
    pub(crate) fn searches(&self) -> bool {
        self.search && !self.filter.selects_spans()
    }

    /// How `analyze` judges traces that are all in memory.
    pub(crate) fn policy(&self) -> Policy<'_> {
        Policy {
            purpose: Purpose::Analyze,
            scope: Scope::Whole,
            thresholds: &self.thresholds,
            filter: &self.filter,
            fail_on: self.fail_on,
            finds_causes: self.normal.is_some() || self.searches(),
            requires_complete_traces: false,
        }
    }

    /// Compares with the selected spans, by position: all spans of some traces of normal operation. `routes` are those
    /// that the user has listed.
    pub fn compare_with(&mut self, normal: &SpanStore, routes: &[String], counts: impl Fn(usize) -> bool) {
        let selected: HashSet<u128> =
            normal.iter().filter(|span| counts(span.index())).map(|span| span.trace_id()).collect();
        let normal = &*normal.repaired().with_names(&Renaming::of(&[normal]).with_routes(routes)).store;
        let traces: Vec<bool> = normal.traces().iter().map(|id| selected.contains(id)).collect();
        self.compare_with_traces(normal, &traces);
    }

    /// The same for some traces of a store that is already repaired.
    fn compare_with_traces(&mut self, normal: &SpanStore, traces: &[bool]) {
        let family = Family::new(normal);
        let [traffic] = Traffic::split(normal, &family, |trace| traces[trace].then_some(0));
        self.reference = Some(Tallies::reference(normal, &family, |span| traces[normal.span(span).trace()]));
        self.normal = Some(traffic);
        self.calls = Some(Calls::new(normal, &family, |trace| traces[trace]));
    }
}

/// Analyzes traces. If a limit is reached, the report has the partial result.
///
/// # Errors
/// If the filter is invalid or matches nothing.
pub fn analyze(data: &Data, options: &AnalyzeOptions, context: &Context) -> Result<Report, Error> {
    analyze_renamed(data, Renaming::of(&[&data.spans]).with_routes(context.routes()), options, context)
}

/// Analyzes traces against a reference. With both sides at hand, it recognizes the same ids in names as `diff` does.
pub(crate) fn analyze_against(
    data: &Data,
    reference: SpanStore,
    mut options: AnalyzeOptions,
    context: &Context,
) -> Result<Report, Error> {
    let shared = Renaming::between(&reference, &data.spans).with_routes(context.routes());

    {
        let renamed = reference.repaired().with_names(&shared.for_side(&reference)).store;
        options.compare_with_traces(&renamed, &vec![true; renamed.traces().len()]);
    }
    // Its counts suffice from here on, and the analysis needs the memory.
    drop(reference);

    analyze_renamed(data, shared.for_side(&data.spans), &options, context)
}

fn analyze_renamed(
    data: &Data,
    renaming: Renaming,
    options: &AnalyzeOptions,
    context: &Context,
) -> Result<Report, Error> {
    let mut report = Report { fail_on: options.fail_on, ..data.report("analyze") };
    data.note_histories(context);
    let renaming = renaming.like(options.normal.iter().flat_map(Traffic::operations));
    let repaired = data.spans.repaired().with_names(&renaming);
    report.repairs = crate::inputs::repair::repairs_of(&repaired);
    let (mut store, mut part) = (repaired.store, Part::default());
    part.is_only_trace = store.traces().len() == 1 && options.filter.is_empty();
    let mut options = Cow::Borrowed(options);
    let filter = options.filter.following(&renaming, &[&data.spans]);
    if filter != options.filter {
        options.to_mut().filter = filter;
    }
    let selected = options.filter.selected_traces(&data.spans, context).map_err(Error::Condition)?;
    let (mut contrast, mut plotted) = (None, None);
    let mut with_jobs = None;
    if !options.filter.is_empty() {
        context.begin("filtering");
        let filtered = options.filter.select(&store).map_err(Error::Filter)?;
        let in_scope = filtered.keep.clone();
        let Selection { keep, reference: window, trace, account } = selected.narrow(filtered, &store, &options.filter);
        if options.filter.reference.is_some() {
            if !store.has_empty_inputs() {
                options.filter.check_window(&account).map_err(Error::Filter)?;
            }
            let mut traces = vec![false; store.traces().len()];
            store.iter().for_each(|span| traces[span.trace()] = window[span.index()]);
            options.to_mut().compare_with_traces(&store, &traces);
        }

        if !options.filter.conditions.is_empty() && context.stopped().is_none() {
            contrast = options.search.then(|| SelectionContrast::of(&store, &in_scope, &keep)).flatten();
            plotted =
                context.has_page().then(|| glance::plotted_traces(&store, |span| in_scope[span], |span| keep[span]));
        }

        report.filtered = Some(account);
        part.links = trace.map(|trace| links_of_trace(&store, trace));
        part.missing_links = Some(missing_links(&store, |span| keep[span.index()]));
        if context.has_page() && trace.is_some() {
            with_jobs = with_linked_jobs(&store, &keep).map(|keep| store.select(&keep));
        }
        if keep.contains(&false) {
            store = Cow::Owned(store.select(&keep));
        }
    }
    if part.links.is_some() {
        report.span_events = span_events(&store);
        report.span_nodes = span_nodes(&store);
    } else if let Some(limit) = context.listed_traces {
        let mut list = TraceList::new(TraceOrder::Slowest, limit);
        list.add(&store, &Vec::from_iter(0..store.len() as u32));
        report.traces = Some(list.finish());
    }

    let policy = &options.policy();
    if let Some(survey) = look(&store, part, &options, policy, context, &mut report) {
        survey.conclude(Baseline::of_tallies(options.reference.as_ref()), policy, &Unconfigured, context, &mut report);
        report.selection_values = contrast.map(|contrast| contrast.explain(&mut report.analysis, context));
    }

    exhibit_races(&data.spans, &store, &report, context);
    context.exhibit_traces_with_jobs(&store, with_jobs.as_ref().unwrap_or(&store), &report);
    if let Some(plotted) = plotted {
        let exhibited = context.exhibited_ids();
        let mut shown = context.glance();
        shown.plot = glance::plot(&plotted, &report.analysis);
        glance::exhibit_matches(&selected.spans, &exhibited, &mut shown);
    }
    Ok(report)
}

/// What can only be found while the traces omitted by a filter are still there.
#[derive(Default)]
pub(crate) struct Part {
    /// Whether the input is one trace, of which all spans are shown.
    is_only_trace: bool,
    /// Links of the selected trace.
    links: Option<LinksOfTrace>,
    /// Links to spans that are not in the data.
    missing_links: Option<Option<ProblemCount>>,
}

/// Fills the report with what needs its traces together: the overview, root causes and changed calls. Returns their survey,
/// unless a limit was reached between the steps.
pub(crate) fn look(
    store: &SpanStore,
    part: Part,
    options: &AnalyzeOptions,
    policy: &Policy<'_>,
    context: &Context,
    report: &mut Report,
) -> Option<Survey> {
    let stopped =
        |step: &str| context.stopped().map(|cause| Unknown { detail: format!("{} {step}", cause.detail), ..cause });
    let spans = store.len() as u64;
    let summary = Some(Summary { spans, ..Summary::default() });
    report.analysis = Analysis { summary, tables: Some(Tables::default()), ..Analysis::default() };
    report.cause = stopped(&format!("after reading {spans} spans"));
    if report.cause.is_some() {
        return None;
    }
    context.begin("overview and findings");
    let (graph, overlaps) = rayon::join(|| CausalOutline::new(store), || causet_races::has_overlapping_writes(store));
    report.has_overlapping_writes = overlaps;

    // The overview begins with the causal order, which needs no table of calls, while the search for causes builds that table.
    let (seen, survey) = rayon::join(
        || {
            let seen = overview(store, &graph, part, &options.filter, context);
            crate::context::memory::release_freed();
            seen
        },
        || {
            report.cause = stopped("before the detectors ran");
            report
                .cause
                .is_none()
                .then(|| survey_with_causes(store, &graph, options, policy, context, &mut report.analysis))
        },
    );
    let analysis = &mut report.analysis;
    *analysis = Analysis { summary: seen.summary, tables: seen.tables, trace: seen.trace, ..std::mem::take(analysis) };

    if let Some(calls) = options.calls.as_ref().filter(|_| survey.is_some() && options.filter.trace.is_none()) {
        compare_calls(calls, &Calls::new(store, graph.family(), |_| true), policy, analysis);
    }
    survey
}

/// What the traces look like.
fn overview(store: &SpanStore, graph: &CausalOutline, part: Part, filter: &Filter, context: &Context) -> Analysis {
    let shown = |span: StoredSpan<'_>| filter.matches(span);
    let mut analysis =
        if context.shows_tables() { overview_of(store, graph, &shown) } else { brief_overview(store, graph, &shown) };
    if let Some(summary) = &mut analysis.summary {
        summary.operations = extract::count(store, shown);
    }
    if let Some(tables) = &mut analysis.tables {
        tables.distinctions = distinctions(store, graph.family());
        if part.is_only_trace && store.len() <= MAX_UNASKED_WATERFALL_SPANS {
            tables.only_trace =
                store.traces().first().map(|trace| waterfall(store, graph, links_of_trace(store, *trace)));
        }
        if let Some(missing) = part.missing_links {
            let problems = &mut tables.causal.problems;
            problems.retain(|problem| problem.id != "missing-link");
            problems.extend(missing);
        }
    }
    let links = part.links.filter(|_| !store.is_empty());
    analysis.trace = links.map(|links| waterfall(store, graph, links));
    analysis
}

/// Surveys the traces, and meanwhile adds their root causes to the analysis.
fn survey_with_causes(
    store: &SpanStore,
    graph: &CausalOutline,
    options: &AnalyzeOptions,
    policy: &Policy<'_>,
    context: &Context,
    analysis: &mut Analysis,
) -> Survey {
    // The search for causes begins first: it takes longest, and most of it runs on one thread.
    let ((), survey) = rayon::join(
        || {
            if policy.finds_causes {
                let explained = explained(policy.purpose, policy.filter);
                root_cause::compare_with_findings(store, graph.family(), options.normal.as_ref(), explained, analysis);
            }
        },
        || Survey::of(store, graph, policy, context.stop()),
    );
    survey
}
