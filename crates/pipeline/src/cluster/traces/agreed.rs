//! What all partitions must agree on, so that each repairs and selects its traces as one machine would.

use super::scatter::{Scattered, Ties};
use crate::cluster::splits::{Shift, Survey};
use crate::cluster::{Division, Task};
use crate::context::trace_conditions::SelectedTraces;
use crate::inputs::logs::{Joined, WaitingLogs};
use crate::inputs::repair::repairs_of;
use crate::survey::{Policy, Purpose, Scope};
use crate::traces::division::{self, Divider};
use crate::traces::selection::SelectionContrast;
use crate::{AnalyzeOptions, Context, Filter, Inputs};
use causet_report::outcome::{Filtered, Repair};
use causet_traces::store::repair::{Renaming, store_of_names};
use causet_traces::store::{SpanStore, Synopsis, Watermark};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::sync::Arc;

/// What is to be analyzed.
pub(crate) struct Job<'a> {
    pub options: &'a AnalyzeOptions,
    pub inputs: &'a Inputs,
    pub reference: &'a [String],
    /// That of the options; a search may have made its times absolute.
    pub filter: Filter,
    /// Whether the reference is the base of a `diff`, to which the filter applies too.
    pub is_diff: bool,
    pub by: Option<&'a division::Division>,
    /// Of the spans that an index may keep from being read.
    pub unread: Synopsis,
}

impl<'a> Job<'a> {
    pub(crate) fn new(options: &'a AnalyzeOptions, (inputs, reference): (&'a Inputs, &'a [String])) -> Self {
        Self {
            options,
            inputs,
            reference,
            filter: options.filter.clone(),
            is_diff: false,
            by: None,
            unread: Synopsis::default(),
        }
    }

    pub(crate) fn command(&self) -> &'static str {
        if self.is_diff { "diff" } else { "analyze" }
    }
}

/// The traces to explain, or the reference.
#[derive(Clone, Serialize, Deserialize)]
struct Side {
    renaming: Renaming,
    /// With absolute times.
    filter: Filter,
    /// The names in all partitions, if `--where` applies to this side.
    names_for_conditions: Option<Synopsis>,
}

impl Side {
    /// Also returns a store with the repaired names.
    fn new(
        all: &Synopsis,
        filter: &Filter,
        renaming: impl FnOnce(&SpanStore) -> Renaming,
    ) -> Result<(Self, SpanStore), String> {
        let names = store_of_names(all.names.iter());
        let renaming = renaming(&names).for_parts(&names);
        let mut filter = filter.following(&renaming, &[&names]);
        let mut names = names.repaired().with_names(&renaming).store.into_owned();
        // It is an excerpt, so no message counts its spans.
        names.set_synopsis(&Default::default());
        filter.count_from(all.latest);
        filter.select(&names)?;
        let names_for_conditions = (!filter.conditions.is_empty()).then(|| all.clone());
        Ok((Self { renaming, filter, names_for_conditions }, names))
    }

    fn selected_traces(&self, recorded: &SpanStore, context: &Context) -> Result<SelectedTraces, String> {
        let Some(names) = &self.names_for_conditions else { return Ok(SelectedTraces::default()) };

        // A name that only other partitions have is no mistake.
        let mut excerpt = recorded.clone();
        excerpt.set_synopsis(&Arc::new(names.clone()));
        self.filter.selected_traces(&excerpt, context)
    }
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Agreed {
    pub shifts: Vec<Shift>,
    /// The reference is the second.
    sides: [Side; 2],
    watermarks: [Watermark; 2],
    pub divider: Option<Divider>,
    pub has_reference: bool,
    pub is_diff: bool,
    /// Whether the reference is selected from the same inputs as the other traces.
    pub shares_inputs: bool,
    pub ties: Ties,
    /// The traces whose hash is at most this are the sample.
    pub sample_hash: u64,
    pub partitions: usize,
    /// Whether the tasks run in the process of the driver.
    pub is_local: bool,
}

/// What became of the spans of some partitions before they were analyzed.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Preparation {
    pub received: u64,
    pub joined: Joined,
    pub repairs: Vec<Repair>,
    pub filtered: Filtered,
    /// The traces that have both values of a division.
    pub mixed: u64,
}

impl Preparation {
    pub(super) fn merge(&mut self, other: Self) {
        self.received += other.received;
        self.joined.merge(&other.joined);
        self.repairs.extend(other.repairs);
        self.filtered.add_traces(other.filtered);
        self.mixed += other.mixed;
    }
}

impl Agreed {
    pub(super) fn new(
        job: &Job<'_>,
        survey: &Survey<Scattered>,
        division: Division,
        partitions: usize,
        context: &Context,
    ) -> Result<Self, String> {
        let (mut all, mut ties) = ([job.unread.clone(), Synopsis::default()], Ties::default());
        survey.contents.iter().for_each(|split| all[usize::from(split.is_reference)].merge(split.synopsis.clone()));
        survey.contents.iter().filter(|split| !split.is_reference).for_each(|split| ties.merge(&split.ties));
        let shares_inputs = job.filter.reference.is_some() || job.by.is_some();
        let has_reference = shares_inputs || !all[1].names.is_empty();
        if !job.reference.is_empty() && !has_reference && survey.data.errors.is_empty() {
            return Err(format!(
                "{}: no span in {}",
                if job.is_diff { "BASE" } else { "--reference" },
                job.reference.join(", ")
            ));
        }

        let [head, base] = all.each_ref().map(|side| store_of_names(side.names.iter()));
        let shared = Renaming::between(&base, &head).with_routes(context.routes());
        let (filter, suspect_filter) = if job.is_diff {
            let filter = job.filter.following(&shared, &[&base, &head]);
            (filter.clone(), filter)
        } else {
            (Filter { reference: job.filter.reference, ..Filter::default() }, job.filter.clone())
        };
        let renaming = |own: &SpanStore, reference: &SpanStore| {
            let operations: Vec<_> = reference.iter().map(|span| [span.service_text(), span.name_text()]).collect();
            if job.is_diff { shared.clone() } else { shared.for_side(own).like(operations.iter().copied()) }
        };
        let (normal, names) =
            Side::new(&all[usize::from(!shares_inputs)], &filter.of_window().unwrap_or(filter), |own| {
                renaming(own, &SpanStore::default())
            })?;
        let (suspect, _) = Side::new(&all[0], &suspect_filter, |own| renaming(own, &names))?;

        let watermarks = [false, !shares_inputs].map(|is_reference| {
            let splits = survey.contents.iter().filter(|split| split.is_reference == is_reference);
            let earliest = splits.clone().filter_map(|split| split.earliest).min();
            Watermark::of_recording(
                splits.map(|split| split.spans).sum(),
                earliest.unwrap_or(0),
                all[usize::from(is_reference)].latest,
            )
        });

        // Both sides have the same share, so that their rates can be compared.
        let spans = survey.contents.iter().map(|split| u128::from(split.spans)).sum::<u128>().max(1);
        Ok(Self {
            shifts: survey.shifts.clone(),
            sides: [suspect, normal],
            watermarks,
            divider: None,
            has_reference,
            is_diff: job.is_diff,
            shares_inputs,
            ties,
            sample_hash: u64::try_from((u128::from(division.sample_spans) << 64) / spans).unwrap_or(u64::MAX),
            partitions,
            is_local: division.is_local,
        })
    }

    pub(super) fn is_sampled(&self) -> bool {
        self.sample_hash < u64::MAX
    }

    /// Whether root causes come from questions to all partitions.
    pub(super) fn asks(&self, options: &AnalyzeOptions) -> bool {
        self.is_sampled() && (self.has_reference || options.searches())
    }

    /// How the partitions are surveyed. Changes come from their calls, unless the sample has them all.
    pub(super) fn policy<'a>(&'a self, options: &'a AnalyzeOptions) -> Policy<'a> {
        Policy {
            purpose: if self.is_diff { Purpose::Diff } else { Purpose::Analyze },
            scope: if self.has_reference && self.is_sampled() { Scope::PartWithCalls } else { Scope::Part },
            finds_causes: self.has_reference || options.searches(),
            filter: &self.sides[0].filter,
            ..options.policy()
        }
    }

    /// Compares the traces of the sample that conditions select with its other traces.
    pub(super) fn contrast(&self, sample: &SpanStore, context: &Context) -> Result<Option<SelectionContrast>, String> {
        if self.is_diff || self.sides[0].filter.conditions.is_empty() {
            return Ok(None);
        }
        let side = &self.sides[0];
        let (sample, _) = WaitingLogs::default().join(sample.clone());
        let selected = side.selected_traces(&sample, context)?;

        let store = sample.repaired().with_names(&side.renaming).store;
        let filtered = side.filter.select_in_part(&store)?;
        let in_scope = filtered.keep.clone();
        Ok(SelectionContrast::of(&store, &in_scope, &selected.narrow(filtered, &store, &side.filter).keep))
    }

    /// The selected traces of one side among those that a task has received: without duplicates, with their logs, and repaired.
    pub(super) fn prepared(
        &self,
        read: SpanStore,
        is_reference: bool,
        task: &Task<'_>,
    ) -> Result<(SpanStore, Preparation), String> {
        let (side @ Side { renaming, filter, .. }, received) =
            (&self.sides[usize::from(is_reference)], read.len() as u64);
        // The tasks of a cluster have joined the logs of each split.
        let (mut store, joined) = match &task.spill {
            Some(spill) => spill.logs().join(read),
            None => WaitingLogs::default().join(read),
        };
        store.set_watermark(self.watermarks[usize::from(is_reference)]);
        let selected = side.selected_traces(&store, task.context)?;
        let repaired = store.repaired().with_names(renaming);
        let mut preparation =
            Preparation { received, joined, repairs: repairs_of(&repaired), ..Preparation::default() };
        if let Cow::Owned(repaired) = repaired.store {
            store = repaired;
        }
        if !filter.is_empty() || self.divider.is_some() {
            let mut selection = selected.narrow(filter.select_in_part(&store)?, &store, filter);
            if let Some(divider) = &self.divider {
                let ([base, head], mixed) = divider.divide((&store, &selection.keep), filter);
                selection.keep = if is_reference { base } else { head };
                preparation.mixed = mixed;
            }
            store = store.select(&selection.keep);
            filter.count_selected(&store, &mut selection.account);
            preparation.filtered = selection.account;
        }
        Ok((store, preparation))
    }
}
