//! The tasks that count and conclude an analysis.

use super::agreed::{Agreed, Preparation};
use super::scatter::{related_traces, without};
use super::spans::{Received, decode};
use crate::AnalyzeOptions;
use crate::cluster::{Output, Packed, Task};
use crate::survey::{Baseline, Policy, Survey, Unconfigured};
use crate::traces::analyze::{Part, look};
use crate::traces::division::SeenValues;
use crate::traces::selection::{SelectionContrast, explained};
use causet_analyses::root_cause::{Counts, Setting};
use causet_report::outcome::{Analysis, Report};
use causet_report::statistics::mixed;
use causet_traces::calls::Family;
use causet_traces::causal::CausalOutline;
use causet_traces::private::Learned;
use causet_traces::store::SpanStore;
use serde::{Deserialize, Serialize};

/// The partitions of the second shuffle.
pub(super) const RELATED: usize = 0;
pub(super) const SAMPLE: usize = 1;

/// What a partition says.
#[derive(Serialize, Deserialize)]
pub(super) struct Counted {
    /// Spans and links.
    pub received: u64,
    /// Spans, by partition of the second shuffle.
    pub sent: [u64; 2],
    pub suspect: Surveyed,
    pub reference: Surveyed,
    /// Of the traces to explain and of the reference, without the related ones.
    pub settings: Packed,
    /// The private texts that the report may quote.
    pub private: Learned,
}

/// The traces to explain, or the reference, in some partitions.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Surveyed {
    pub preparation: Preparation,
    pub survey: Survey,
}

impl Surveyed {
    /// Surveys whole traces to explain, as they were read. Their setting is only found if questions follow.
    fn of(
        read: SpanStore,
        agreed: &Agreed,
        options: &AnalyzeOptions,
        task: &Task<'_>,
    ) -> Result<(Self, Setting), String> {
        let (store, preparation) = agreed.prepared(read, false, task)?;
        let graph = CausalOutline::new(&store);
        let survey = Survey::of(&store, &graph, &agreed.policy(options), task.context.stop());
        let setting = if agreed.asks(options) { Setting::new(&store, graph.family()) } else { Setting::default() };
        Ok((Self { preparation, survey }, setting))
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.preparation.merge(other.preparation);
        self.survey.merge(other.survey);
    }
}

/// What a task of the last round says.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct LastAnswer {
    pub contrast: Option<SelectionContrast>,
    pub received: u64,
    pub related: Surveyed,
    pub analysis: Analysis,
    pub has_overlapping_writes: bool,
}

/// The blocks of the second shuffle.
#[derive(Default)]
struct SentOn {
    blocks: Vec<(usize, Vec<u8>)>,
    /// By partition.
    spans: [u64; 2],
}

impl SentOn {
    fn send(&mut self, to: usize, from: &Received, is_sent: impl Fn(u64) -> bool) {
        let (block, spans) = from.block(is_sent);
        self.spans[to] += spans;
        self.blocks.push((to, block));
    }

    fn sample(&mut self, from: &Received, agreed: &Agreed) {
        // Another hash than that of the partition.
        self.send(SAMPLE, from, |trace| mixed(!trace) <= agreed.sample_hash);
    }
}

/// Finds the values of the attribute that is to divide the traces.
pub(super) fn values(agreed: &Agreed, key: &str, options: &AnalyzeOptions, task: &Task<'_>) -> Result<Output, String> {
    let (store, _) = agreed.prepared(decode(task, false, &[])?.store, false, task)?;
    task.unless_stopped()?;
    let seen = (!store.is_empty()).then(|| SeenValues::of(key, (&store, &vec![true; store.len()]), &options.filter));
    task.reply(Vec::new(), &seen)
}

/// Counts the traces of a partition that stand alone. Those that are related to others, and those of the sample, are sent on.
pub(super) fn count(agreed: &Agreed, options: &AnalyzeOptions, task: &Task<'_>) -> Result<Output, String> {
    let (mut sent, mut received) = (SentOn::default(), 0);
    let normal = decode(task, !agreed.shares_inputs, &agreed.shifts)?;
    // Their setting is found after the shuffle.
    let related = match agreed.shares_inputs {
        _ if !agreed.asks(options) => Default::default(),
        true => agreed.ties.related_traces(&normal),
        false => related_traces(&normal, |_| false),
    };
    if !agreed.shares_inputs {
        sent.sample(&normal, agreed);
        sent.send(RELATED, &normal, |trace| related.contains(&trace));
        received = normal.count();
    }
    let (normal, preparation) = agreed.prepared(normal.store, true, task)?;
    let family = Family::new(&normal);
    let reference = Surveyed { preparation, survey: Survey::of_reference(&normal, &family, &agreed.policy(options)) };
    let alone = without(&related, normal);
    let family = if related.is_empty() { family } else { Family::new(&alone) };
    let usual = if agreed.asks(options) { Setting::new(&alone, &family) } else { Setting::default() };
    drop((alone, family));

    let read = decode(task, false, &agreed.shifts)?;
    received += read.count();
    let related = agreed.ties.related_traces(&read);
    sent.sample(&read, agreed);
    sent.send(RELATED, &read, |trace| related.contains(&trace));
    let (suspect, setting) = Surveyed::of(without(&related, read.store), agreed, options, task)?;
    task.unless_stopped()?;

    let private = if agreed.is_local { Learned::default() } else { task.context.privacy().take_learned() };
    let settings = Packed::new(&[setting, usual]);
    task.reply(sent.blocks, &Counted { received, sent: sent.spans, suspect, reference, settings, private })
}

/// Counts the related traces together, or analyzes the sample as one machine would. The root causes are those of `counts`, if any.
pub(super) fn conclude(
    agreed: &Agreed,
    counts: Option<&Counts>,
    options: &AnalyzeOptions,
    task: &Task<'_>,
) -> Result<LastAnswer, String> {
    let [read, normal] = [false, true].map(|is_reference| decode(task, is_reference, &[]));
    let (read, normal) = (read?.store, normal?.store);
    let mut concluded = LastAnswer { received: (read.len() + normal.len()) as u64, ..LastAnswer::default() };
    if task.number == RELATED {
        drop(normal);
        concluded.related = Surveyed::of(read, agreed, options, task)?.0;
    } else {
        concluded.contrast = if options.search { agreed.contrast(&read, task.context)? } else { None };
        let mut options = AnalyzeOptions { search: options.search && counts.is_none(), ..options.clone() };
        if agreed.has_reference && counts.is_none() {
            let normal = if agreed.shares_inputs { read.clone() } else { normal };
            options.compare_with(&agreed.prepared(normal, true, task)?.0, &[], |_| true);
        }
        let (mut report, (sample, _)) = (Report::default(), agreed.prepared(read, false, task)?);
        let policy = &Policy { purpose: agreed.policy(&options).purpose, fail_on: None, ..options.policy() };
        let survey = look(&sample, Part::default(), &options, policy, task.context, &mut report);
        concluded.has_overlapping_writes = report.has_overlapping_writes;
        concluded.analysis = report.analysis.clone();

        // The findings of the sample only choose the traces of the HTML report.
        if let Some(survey) = survey {
            survey.add_findings(Baseline::of_tallies(options.reference.as_ref()), policy, &Unconfigured, &mut report);
            task.context.exhibit_traces(&sample, &report);
        }
        if let Some(counts) = counts {
            counts.compare(sample, explained(policy.purpose, policy.filter), &mut concluded.analysis);
        }
    }
    task.unless_stopped()?;
    Ok(concluded)
}
