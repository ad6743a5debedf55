//! Analyzes traces: overview, causal order, critical paths, findings and root causes.

use super::listing::{TraceList, TraceOrder};
use super::selection::{SelectionContrast, explained};
use crate::context::filter::Selection;
use crate::inputs::repair::leaked_contexts;
use crate::inputs::undecided::{Proviso, hidden_finding};
use crate::traces::glance;
use crate::traces::races::exhibit_races;
use crate::{Context, Data, Filter};
use causet_analyses::compare::{Calls, changes, distinctions};
use causet_analyses::detect::{self, Settings, Tallies, View};
use causet_analyses::overview::{
    LinksOfTrace, brief_overview, links_of_trace, missing_links, overview_of, span_events, span_nodes, waterfall,
};
use causet_analyses::root_cause::{self, Traffic};
use causet_report::compat::Convert;
use causet_report::outcome::{Analysis, Finding, ProblemCount, Report, Severity, Summary, Tables, Unknown};
use causet_traces::calls::Family;
use causet_traces::causal::CausalOutline;
use causet_traces::extract;
use causet_traces::store::repair::Renaming;
use causet_traces::store::{SpanStore, StoredSpan};
use foldhash::HashSet;
use std::borrow::Cow;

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

    /// Compares with the selected spans, by position: all spans of some traces of normal operation.
    pub fn compare_with(&mut self, normal: &SpanStore, counts: impl Fn(usize) -> bool) {
        let selected: HashSet<u128> =
            normal.iter().filter(|span| counts(span.index())).map(|span| span.trace_id()).collect();
        let normal = &*normal.repaired().with_names(&Renaming::of(&[normal])).store;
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
pub fn analyze(data: &Data, options: &AnalyzeOptions, context: &Context) -> Result<Report, String> {
    let mut report = Report { fail_on: options.fail_on, ..data.new_report("analyze") };
    data.note_histories(context);
    let renaming = Renaming::of(&[&data.spans]).like(options.normal.iter().flat_map(Traffic::operations));
    let repaired = data.spans.repaired().with_names(&renaming);
    report.repairs = crate::inputs::repair::repairs_of(&repaired);
    let (mut store, mut part) = (repaired.store, Part::default());
    let mut options = Cow::Borrowed(options);
    let selected = context.selected_traces(&data.spans)?;
    let (mut contrast, mut plotted) = (None, None);
    if !options.filter.is_empty() || !selected.is_everything() {
        context.begin("filtering");
        let filtered = options.filter.select(&store)?;
        let in_scope = filtered.keep.clone();
        let Selection { keep, reference: window, trace, account } = selected.narrow(filtered, &store, &options.filter);
        if options.filter.reference.is_some() {
            if !store.has_empty_inputs() {
                options.filter.check_window(&account)?;
            }
            let mut traces = vec![false; store.traces().len()];
            store.iter().for_each(|span| traces[span.trace()] = window[span.index()]);
            options.to_mut().compare_with_traces(&store, &traces);
        }

        if !selected.is_everything() && context.stopped().is_none() {
            contrast = options.search.then(|| SelectionContrast::of(&store, &in_scope, &keep)).flatten();
            plotted =
                context.has_page().then(|| glance::plotted_traces(&store, |span| in_scope[span], |span| keep[span]));
        }

        report.filtered = Some(account);
        part.links = trace.map(|trace| links_of_trace(&store, trace));
        part.missing_links = Some(missing_links(&store, |span| keep[span.index()]));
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
    look(&store, part, &options, context, &mut report);
    if let Some(contrast) = contrast.filter(|_| report.cause.is_none()) {
        report.selection_values = Some(contrast.explain(&mut report.analysis, context));
    }
    report.note_completeness();
    note_undecided(&store, &options, context, &mut report);
    Proviso::note(&store, context);
    if options.fail_on.is_some() && report.cause.is_none() {
        report.cause = Proviso::denial(&store, context.reading()).map(|detail| Unknown::new("missing-data", &detail));
    }

    exhibit_races(&data.spans, &store, &report, context);
    context.exhibit_traces(&store, &report);
    if let Some(plotted) = plotted {
        let mut shown = context.glance();
        shown.plot = glance::plot(&plotted, &report.analysis);
        glance::exhibit_matches(&selected.spans, &mut shown);
    }
    Ok(report)
}

/// Undecided spans leave the verdict unknown if their failures would be a finding that fails the run.
fn note_undecided(store: &SpanStore, options: &AnalyzeOptions, context: &Context, report: &mut Report) {
    let Some(undecided) = report.cause.is_none().then(|| store.describe_undecided(0..store.len())).flatten() else {
        return;
    };
    let hidden = options.fail_on.and_then(|limit| {
        let store = store.with_undecided_failed()?;
        let graph = CausalOutline::new(&store);
        let view = View::new(&store, &graph, &options.thresholds);
        let mut worst: Vec<Finding> = detect::detect(&view, options.reference.as_ref(), &options.thresholds).convert();
        worst.retain(|finding| options.filter.shows(finding));
        hidden_finding(&undecided, &report.analysis.findings, &worst, limit)
    });
    match hidden {
        Some(detail) => report.cause = Some(Unknown::new("missing-data", &detail)),
        None => context.note(&undecided),
    }
}

/// Links that can only be found while the traces omitted by a filter are still there.
#[derive(Default)]
#[doc(hidden)]
pub struct Part {
    /// Links of the selected trace.
    links: Option<LinksOfTrace>,
    /// Links to spans that are not in the data.
    missing_links: Option<Option<ProblemCount>>,
}

/// Fills the report, and checks the limits between the steps.
pub fn look(store: &SpanStore, part: Part, options: &AnalyzeOptions, context: &Context, report: &mut Report) {
    let stopped =
        |step: &str| context.stopped().map(|cause| Unknown { detail: format!("{} {step}", cause.detail), ..cause });
    let spans = store.len() as u64;
    let summary = Some(Summary { spans, ..Summary::default() });
    report.analysis = Analysis { summary, tables: Some(Tables::default()), ..Analysis::default() };
    report.cause = stopped(&format!("after reading {spans} spans"));
    if report.cause.is_some() {
        return;
    }
    context.begin("overview and findings");
    let (graph, overlaps) = rayon::join(|| CausalOutline::new(store), || causet_races::has_overlapping_writes(store));
    report.has_overlapping_writes = overlaps;

    // The overview begins with the causal order, which needs no table of calls, while the search for causes builds that table.
    let (seen, found) = rayon::join(
        || {
            report.repairs.extend(leaked_contexts(store, graph.family()));
            let seen = overview(store, &graph, part, &options.filter, context);
            crate::context::memory::release_freed();
            seen
        },
        || stopped("before the detectors ran").map_or_else(|| Ok(findings(store, &graph, options, context)), Err),
    );
    let found = found.unwrap_or_else(|cause| {
        report.cause = Some(cause);
        Analysis::default()
    });
    report.analysis = Analysis { summary: seen.summary, tables: seen.tables, trace: seen.trace, ..found };
    options.filter.hide_findings(report);
    let calls = options.calls.as_ref().filter(|_| options.filter.trace.is_none());
    if let (Some(calls), None) = (calls, &report.cause) {
        report.analysis.changes = Some(changes(calls, &Calls::new(store, graph.family(), |_| true)));
    }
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

/// What is wrong, and where it began.
fn findings(store: &SpanStore, graph: &CausalOutline, options: &AnalyzeOptions, context: &Context) -> Analysis {
    let compares = options.normal.is_some() || options.searches();
    let mut analysis = Analysis::default();
    // The search for causes begins first: it takes longest, and most of it runs on one thread.
    let ((), (tallies, mut findings)) = rayon::join(
        || {
            if compares {
                root_cause::compare_with_findings(
                    store,
                    graph.family(),
                    options.normal.as_ref(),
                    explained(context),
                    &mut analysis,
                );
            }
        },
        || {
            let view = View::new(store, graph, &options.thresholds).of_all_traces(true);
            let tallies = Tallies::new(&view, &options.thresholds);
            let judged = tallies.judge(options.reference.as_ref(), &options.thresholds);
            let findings: Vec<Finding> = [judged, tallies.short_faults(&options.thresholds)].concat().convert();
            (tallies, findings)
        },
    );
    analysis.servers = tallies.servers().filter(|_| options.filter.trace.is_none()).cloned();
    if compares {
        detect::blame_servers(&mut analysis, options.reference.as_ref().map(Tallies::leaders));
    }
    detect::add_server_findings(analysis.servers.as_ref(), &options.thresholds, &mut findings);
    let causes = root_cause::take_findings(&mut analysis);
    findings.append(&mut analysis.findings);
    insert_causes(&mut findings, causes);
    Analysis { findings, ..analysis }
}

/// A cause comes before its symptoms of the same severity.
pub(crate) fn insert_causes(findings: &mut Vec<Finding>, causes: Vec<Finding>) {
    for cause in causes.into_iter().rev() {
        let place = findings.iter().position(|finding| finding.severity <= cause.severity).unwrap_or(findings.len());
        findings.insert(place, cause);
    }
}
