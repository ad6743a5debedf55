//! Two groups of traces in; what changed from one to the other out.

use super::division::{Division, SeenValues};
use crate::context::filter::Selection;
use crate::context::trace_conditions::SelectedTraces;
use crate::inputs::undecided::Proviso;
use crate::{Context, Data, Filter};
use causet_analyses::compare::pace::{GeneralSlowdown, Pace};
use causet_analyses::compare::structure::Structure;
use causet_analyses::compare::{Calls, changes, distinctions};
use causet_analyses::detect;
use causet_analyses::overview::timeline;
use causet_analyses::root_cause::{self, Traffic};
use causet_report::outcome::{Changes, Extent, RemarkKind, Report, Severity, Unknown};
use causet_traces::calls::Family;
use causet_traces::conditions::attribute_keys;
use causet_traces::store::SpanStore;
use causet_traces::store::repair::Renaming;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;

const GENERAL_SLOWDOWN: &str = "general-slowdown";

/// Which traces are compared, and what fails.
#[derive(Clone, Debug, Default)]
#[doc(hidden)]
pub struct DiffOptions {
    /// Selects on both sides. In one input, its reference window is the base.
    pub filter: Filter,
    /// Divides one input by an attribute.
    pub division: Option<Division>,
    pub fail_on: Option<Severity>,
}

/// Compares the calls of two groups of traces. `inputs` are the base and the head, or one input that the options divide.
pub fn diff(inputs: &[&Data], options: &DiffOptions, context: &Context) -> Result<Report, String> {
    let mut report = Report { fail_on: options.fail_on, ..Report::new("diff") };
    for data in inputs {
        data.note_histories(context);
        report.append(data.new_report("diff"));
    }
    let after = |cause: Unknown| Unknown::new(cause.kind, format!("{} before the traces were compared", cause.detail));
    report.cause = context.stopped().map(after).or(report.cause.take());
    if context.stopped().is_some() || inputs.iter().any(|data| data.spans.has_empty_inputs()) {
        return Ok(report);
    }
    context.begin("comparing calls");
    let renaming = Renaming::of(&inputs.iter().map(|data| &data.spans).collect::<Vec<_>>());
    let repaired: Vec<_> = inputs.iter().map(|data| data.spans.repaired().with_names(&renaming)).collect();
    report.add_repairs(repaired.iter().flat_map(crate::inputs::repair::repairs_of));
    let stores = [&*repaired[0].store, &*repaired[repaired.len() - 1].store];
    let selected = inputs.iter().map(|data| context.selected_traces(&data.spans)).collect::<Result<Vec<_>, _>>()?;
    let selected = [&selected[0], &selected[selected.len() - 1]];
    let [base, head] = match options.filter.is_empty() && context.conditions().is_empty() && options.division.is_none()
    {
        true => stores.map(Cow::Borrowed),
        false => sides(stores, selected, options, &mut report)?.map(Cow::Owned),
    };
    if !base.is_empty() && !head.is_empty() {
        compare(&base, &head, &options.filter, context, &mut report);
    }
    Ok(report)
}

/// What only `diff` counts of one side.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Profile {
    structure: Structure,
    pace: Pace,
}

impl Profile {
    pub(crate) fn new(store: &SpanStore, family: &Family) -> Self {
        Self { structure: Structure::new(store, family), pace: Pace::new(store, family) }
    }

    pub(crate) fn merge(&mut self, other: Self) {
        self.structure.merge(other.structure);
        self.pace.merge(other.pace);
    }
}

/// Both sides.
#[derive(Default)]
pub(crate) struct Profiles {
    pub base: Profile,
    pub head: Profile,
}

/// Blames nobody for durations. If they would have failed the run, it is inconclusive: a busy machine is no way to pass.
fn set_timing_aside(slowdown: GeneralSlowdown, changes: &mut Changes, report: &mut Report) {
    let findings = report.analysis.root_causes.iter().map(|cause| root_cause::finding_of(&report.analysis, cause));
    let of_causes = findings.map(|finding| finding.map_or(Severity::Low, |finding| finding.severity));
    let Some(worst) = changes.calls.iter().filter_map(|call| call.severity).chain(of_causes).max() else { return };
    GeneralSlowdown::acquit(changes, &mut report.analysis.root_causes);
    report.analysis.findings.retain(|finding| finding.rule != root_cause::PASSING.id);

    report.remark(Changes::TIMING, RemarkKind::Warning, [format!("{slowdown}, so no service is blamed for durations")]);
    if report.fail_on.is_some_and(|limit| worst >= limit) {
        let detail = "the timing is inconclusive; run again, or accept that with `--inconclusive pass`";
        report.cause.get_or_insert_with(|| Unknown::new(GENERAL_SLOWDOWN, detail));
    }
}

/// Adds the changes that the filter shows to a report with root causes.
pub(crate) fn add_changes(mut changes: Changes, profiles: &Profiles, filter: &Filter, report: &mut Report) {
    let Profiles { base, head } = profiles;
    changes.calls.retain(|call| filter.has(&call.service, &call.operation));
    changes.significant = changes.calls.iter().filter(|call| !call.changed.is_empty()).count() as u64;

    if let Some(slowdown) = base.pace.general_slowdown(&head.pace)
        && !report.analysis.root_causes.first().is_some_and(GeneralSlowdown::is_explained_by)
    {
        set_timing_aside(slowdown, &mut changes, report);
    }

    let unvisited = base.structure.unvisited(&head.structure);
    let unvisited = (!unvisited.is_empty()).then(|| format!("not visited, so not compared: {}", unvisited.join(", ")));
    report.remark("HEAD", RemarkKind::Warning, unvisited);

    let names_tests = base.structure.names_tests() && head.structure.names_tests();
    let hint = "the spans name their tests; --by-test compares each test with itself, and also finds lost conditions and locks";
    report.remark("HEAD", RemarkKind::Warning, names_tests.then(|| hint.to_owned()));

    // A cause can be proven where no single kind of call is; then it is a finding, for the verdict.
    let shown = changes.calls.iter().filter_map(|call| call.severity).max();
    let causes =
        root_cause::take_findings(&mut report.analysis).into_iter().filter(|cause| Some(cause.severity) > shown);
    report.analysis.findings.splice(..0, base.structure.changes(&head.structure).into_iter().chain(causes));
    report.analysis.findings.retain(|finding| filter.shows(finding));
    report.diff = Some(changes);

    // A change that fails on any machine decides the run, so the advice to run it again would mislead.
    if report.reaches_threshold() {
        report.cause.take_if(|cause| cause.kind == GENERAL_SLOWDOWN);
    }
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

fn compare(base: &SpanStore, head: &SpanStore, filter: &Filter, context: &Context, report: &mut Report) {
    // Only the counts of the base are kept, so on one thread the head gets the memory of its table.
    let ((old, normal, base_profile), (family, new, head_profile)) = rayon::join(
        || {
            let family = Family::new(base);
            (Calls::new(base, &family, |_| true), Traffic::new(base, &family), Profile::new(base, &family))
        },
        || {
            let family = Family::new(head);
            let (calls, profile) = (Calls::new(head, &family, |_| true), Profile::new(head, &family));
            (family, calls, profile)
        },
    );

    context.begin("root causes");
    let family = &family;
    let (changes, ()) = rayon::join(
        move || Changes {
            distinctions: distinctions(head, family),
            timeline: timeline(head, family),
            ..changes(&old, &new)
        },
        || {
            root_cause::compare_with_findings(
                head,
                family,
                Some(&normal),
                root_cause::Explained::Input,
                &mut report.analysis,
            );
        },
    );
    report.analysis.servers = detect::server_account(head, family, &detect::Settings::default());
    detect::blame_servers(&mut report.analysis, Some(&detect::KnownLeaders::of(base, |_| true)));
    let profiles = Profiles { base: base_profile, head: head_profile };
    add_changes(changes, &profiles, filter, report);
    report.note_completeness();
    Proviso::note(head, context);
    let denial = || Proviso::denial(head, context.reading()).filter(|_| report.fail_on.is_some());
    match head.describe_undecided(0..head.len()).or_else(denial) {
        Some(detail) if report.fail_on.is_some() && report.cause.is_none() => {
            report.cause = Some(causet_report::outcome::Unknown::new("missing-data", &detail));
        }
        undecided => undecided.iter().for_each(|text| context.note(text)),
    }
    context.exhibit_traces(head, report);
}
