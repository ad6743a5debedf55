//! Two groups of traces in; what changed from one to the other out.

use super::analyze::AnalyzeOptions;
use super::division::{Division, SeenValues};
use crate::context::filter::Selection;
use crate::context::trace_conditions::SelectedTraces;
use crate::survey::{Baseline, Policy, Purpose, Survey, Unconfigured, compare_calls};
use crate::{Context, Data, Filter};
use causet_analyses::compare::{Calls, distinctions};
use causet_analyses::overview::timeline;
use causet_analyses::root_cause::{self, Explained, Traffic};
use causet_report::outcome::{Extent, Report, Severity, Tables, Unknown};
use causet_traces::calls::Family;
use causet_traces::causal::CausalOutline;
use causet_traces::conditions::attribute_keys;
use causet_traces::store::SpanStore;
use causet_traces::store::repair::Renaming;
use std::borrow::Cow;

/// Which traces are compared, and what fails.
#[derive(Clone, Debug, Default)]
pub struct DiffOptions {
    /// Selects on both sides. In one input, its reference window is the base.
    pub filter: Filter,
    /// Divides one input by an attribute.
    pub division: Option<Division>,
    pub fail_on: Option<Severity>,
}

impl DiffOptions {
    /// The options with which the head is analyzed.
    pub(crate) fn for_analysis(&self) -> AnalyzeOptions {
        AnalyzeOptions { filter: self.filter.clone(), fail_on: self.fail_on, ..AnalyzeOptions::default() }
    }
}

/// Compares the calls of two groups of traces: how many there are, how many fail, and how long they take. Changes for the
/// worse of severity `fail_on` and above are violations; without it, none are.
pub fn diff(base: &Data, head: &Data, fail_on: Option<Severity>, context: &Context) -> Report {
    let options = DiffOptions { fail_on, ..DiffOptions::default() };
    diff_selected(&[base, head], &options, context).expect("only a filter or a division can be wrong")
}

/// Compares the traces that the options select. `inputs` are the base and the head, or one input that the options divide.
pub fn diff_selected(inputs: &[&Data], options: &DiffOptions, context: &Context) -> Result<Report, String> {
    let mut report = Report { fail_on: options.fail_on, ..Report::new("diff") };
    for data in inputs {
        data.note_histories(context);
        report.append(data.report("diff"));
    }
    let after = |cause: Unknown| Unknown::new(cause.kind, format!("{} before the traces were compared", cause.detail));
    report.cause = context.stopped().map(after).or(report.cause.take());
    if context.stopped().is_some() || inputs.iter().any(|data| data.spans.has_empty_inputs()) {
        return Ok(report);
    }
    context.begin("comparing calls");
    let recorded = Vec::from_iter(inputs.iter().map(|data| &data.spans));
    let renaming = match recorded[..] {
        [base, head] => Renaming::between(base, head),
        _ => Renaming::of(&recorded),
    };
    let renaming = renaming.with_routes(context.routes());
    let filter = options.filter.following(&renaming, &recorded);
    let options = &DiffOptions { filter, ..options.clone() };
    let repaired: Vec<_> = inputs.iter().map(|data| data.spans.repaired().with_names(&renaming)).collect();
    report.add_repairs(repaired.iter().flat_map(crate::inputs::repair::repairs_of));
    let stores = [&*repaired[0].store, &*repaired[repaired.len() - 1].store];
    let selected = inputs
        .iter()
        .map(|data| options.filter.selected_traces(&data.spans, context))
        .collect::<Result<Vec<_>, _>>()?;
    let selected = [&selected[0], &selected[selected.len() - 1]];
    let [base, head] = match options.filter.is_empty() && options.division.is_none() {
        true => stores.map(Cow::Borrowed),
        false => sides(stores, selected, options, &mut report)?.map(Cow::Owned),
    };
    if !base.is_empty() && !head.is_empty() {
        compare(&base, &head, &options.for_analysis(), context, &mut report);
    }
    Ok(report)
}

/// The selected traces of the base and of the head, which may be the same store. Adds the account of the selection.
fn sides(
    stores: [&SpanStore; 2],
    selected: [&SelectedTraces; 2],
    options: &DiffOptions,
    report: &mut Report,
) -> Result<[SpanStore; 2], String> {
    let filter = &options.filter;
    let select = |side: usize, filter: &Filter| {
        let selection = filter.select(stores[side]).map(|all| selected[side].narrow(all, stores[side], filter));
        selection.map_err(|message| match std::ptr::eq(stores[0], stores[1]) {
            true => message,
            false => format!("{}: {message}", ["BASE", "HEAD"][side]),
        })
    };
    let Selection { keep, mut account, .. } = select(1, filter)?;
    filter.check_window(&account)?;
    let selected = (stores[1], &keep[..]);
    let divider = options.division.as_ref().filter(|_| keep.contains(&true));
    let divider = divider
        .map(|by| by.divider(SeenValues::of(&by.key, selected, filter), attribute_keys(stores[1])))
        .transpose()?;
    let (keep, mixed) = match &divider {
        Some(divider) => divider.divide(selected, filter),
        None => ([select(0, filter.of_window().as_ref().unwrap_or(filter))?.keep, keep], 0),
    };
    let [base, head] = [0, 1].map(|side| stores[side].select(&keep[side]));
    filter.count_selected(&head, &mut account);
    account.reference = Extent { traces: base.traces().len() as u64, spans: base.len() as u64 };
    divider.map_or(Ok(()), |divider| divider.note(mixed, &mut account, report))?;
    report.filtered = Some(account);
    Ok([base, head])
}

fn compare(base: &SpanStore, head: &SpanStore, options: &AnalyzeOptions, context: &Context, report: &mut Report) {
    let policy = &Policy { purpose: Purpose::Diff, finds_causes: true, ..options.policy() };

    // Only the counts of the base are kept, so on one thread the head gets the memory of its table.
    let ((old, normal, reference), (new, survey, graph)) = rayon::join(
        || {
            let family = &Family::new(base);
            (Calls::new(base, family, |_| true), Traffic::new(base, family), Survey::of_reference(base, family, policy))
        },
        || {
            let graph = CausalOutline::new(head);
            (Calls::new(head, graph.family(), |_| true), Survey::of(head, &graph, policy, context.stop()), graph)
        },
    );
    compare_calls(&old, &new, policy, &mut report.analysis);
    drop((old, new));

    context.begin("root causes");
    let family = graph.family();
    let (tables, ()) = rayon::join(
        || Tables { distinctions: distinctions(head, family), timeline: timeline(head, family), ..Tables::default() },
        || root_cause::compare_with_findings(head, family, Some(&normal), Explained::Input, &mut report.analysis),
    );
    report.analysis.tables = Some(tables);

    survey.conclude(Baseline::of(&reference), policy, &Unconfigured, context, report);
    context.exhibit_traces(head, report);
}
