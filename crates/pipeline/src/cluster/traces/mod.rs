//! Analyzes traces on a cluster.
//!
//! The first round divides the spans by trace. In the second, each partition repairs and counts its traces, and sends two kinds
//! of traces on to a second shuffle, which has one partition for each kind:
//!
//! - *Related* traces must be counted together: they link to each other, or belong to a consensus system or an exact order.
//! - A uniform *sample* of whole traces gets what can't be merged: critical paths, the timeline, the details of causes.
//!
//! Unless the sample is everything, the `questions` for root causes follow. The last round reads the second shuffle.
//!
//! The onset, impact and quotations of a cause, critical paths and the timeline come from a uniform sample of whole
//! traces. If the sample is not everything, the longest causal chain and the number of assumed edges are lower bounds.

mod agreed;
mod linked;
mod questions;
mod scatter;
mod spans;
mod tasks;

pub(crate) use agreed::Job;
pub(super) use linked::LinkedGroups;
pub(super) use scatter::{Ties, by_trace};
pub(super) use spans::decode;

use super::splits::{self, Splits};
use super::{
    Division, Engine, Output, Packed, Round, Source, Task, each_reply, from_json, replies, to_block, to_json, verify,
};
use crate::survey::{Baseline, Scope, Unconfigured, compare_calls};
use crate::traces::division::SeenValues;
use crate::traces::selection::SelectionContrast;
use crate::{AnalyzeOptions, Context, Inputs};
use agreed::Agreed;
use causet_analyses::root_cause::Setting;
use causet_report::outcome::{Analysis, RemarkKind, Report};
use causet_report::units::show_count;
use questions::Side;
use scatter::{Scattered, scatter};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use tasks::{Counted, LastAnswer, RELATED, SAMPLE, Surveyed};

const BY_TRACE: Source = Source::Shuffle(0);
const BY_KIND: Source = Source::Shuffle(1);

#[derive(Serialize, Deserialize)]
enum Order {
    Scatter { partitions: usize },
    Values(Agreed, String),
    Count(Agreed),
    Settings(Agreed),
    Reduce(Agreed, Side),
    Answer(Agreed, Side, Packed),
    Merge { answers: usize },
    Conclude(Agreed, Option<Packed>),
}

pub(super) fn work(options: &AnalyzeOptions, task: &Task<'_>) -> Result<Output, String> {
    match from_json(task.order)? {
        Order::Scatter { partitions } if let Some(spill) = task.spill => {
            splits::read_in_pieces(task, spill, |split, piece, all| {
                spill.send(scatter((split, &piece), (options, task.context), partitions, all))
            })
        }
        Order::Scatter { partitions } => splits::read(task, |split, data, blocks| {
            let mut all = Scattered::default();
            blocks.extend(scatter((split, &data.spans), (options, task.context), partitions, &mut all));
            all
        }),
        Order::Values(agreed, key) => tasks::values(&agreed, &key, options, task),
        Order::Count(agreed) => tasks::count(&agreed, options, task),
        Order::Settings(agreed) => questions::settings(&agreed, task),
        Order::Reduce(agreed, side) => questions::reduce(&agreed, &side, task),
        Order::Answer(agreed, side, question) => {
            let answer = questions::answer(&agreed, &side, &question.open()?, task)?;
            task.reply(vec![(0, to_block(&(task.number, answer)))], &())
        }
        Order::Merge { answers } => questions::merge(answers, task),
        Order::Conclude(agreed, counts) => {
            let counts = counts.map(|counts| counts.open()).transpose()?;
            task.reply(Vec::new(), &tasks::conclude(&agreed, counts.as_ref(), options, task)?)
        }
    }
}

/// Analyzes traces on a cluster, and compares them with those in the paths of `reference`, if any.
///
/// # Errors
/// If the filter is invalid or asks for one trace, a task fails, or data is lost on the way.
pub fn analyze(
    options: &AnalyzeOptions,
    (inputs, reference): (&Inputs, &[String]),
    (engine, division): (&mut dyn Engine, Division),
    context: &Context,
) -> Result<Report, String> {
    if options.filter.trace.is_some() {
        return Err("one trace needs no cluster; use `causet analyze --trace-id`".to_owned());
    }
    analysis(&Job::new(options, (inputs, reference)), (engine, division), context)
}

/// What the rounds after the first have found, besides the analysis of the sample.
#[derive(Default)]
struct Folded {
    suspect: Surveyed,
    normal: Surveyed,
    contrast: Option<SelectionContrast>,
}

/// Analyzes the traces of a job.
pub(super) fn analysis(
    job: &Job<'_>,
    (engine, division): (&mut dyn Engine, Division),
    context: &Context,
) -> Result<Report, String> {
    let Job { options, inputs, reference, .. } = *job;
    let mut splits = Splits::default();
    splits.add(inputs, false, division, context)?;
    if !reference.is_empty() {
        splits.add(&Inputs { paths: reference.to_vec(), ..inputs.clone() }, true, division, context)?;
    }
    let partitions = splits.partitions(division);
    let mut read: splits::Survey<Scattered> =
        splits.survey(engine, (to_json(&Order::Scatter { partitions })?, division), inputs.strict, context)?;
    let mut agreed = Agreed::new(job, &read, division, partitions, context)?;
    let mut report = Report { fail_on: options.fail_on, ..read.data.report(job.command()) };
    let mut folded = Folded::default();
    if read.contents.iter().any(|split| split.spans > 0) {
        if let Some(by) = job.by {
            let (order, mut seen) = (to_json(&Order::Values(agreed.clone(), by.key.clone()))?, SeenValues::default());
            let round = Round { order, source: BY_TRACE, partitions: 0 };
            // A partition without selected traces has no part.
            let parts: Vec<Option<SeenValues>> = replies(engine, &round, partitions)?;
            parts.iter().flatten().for_each(|part| seen.merge(part));
            let keys: BTreeSet<_> =
                read.contents.iter().flat_map(|split| &split.synopsis.keys).map(String::as_str).collect();
            agreed.divider = parts.iter().any(Option::is_some).then(|| by.divider(seen, keys)).transpose()?;
        }
        folded = count((job, &agreed), &read.contents, (engine, division), context, &mut report)?;
    } else {
        folded.suspect.preparation.filtered = job.filter.select_in_part(&Default::default())?.account;
    }

    let Folded { mut suspect, mut normal, contrast } = folded;
    if !job.filter.is_empty() || job.by.is_some() {
        let mut account = std::mem::take(&mut suspect.preparation.filtered);
        job.filter.check_window(&account)?;
        if job.is_diff {
            account.reference = normal.survey.extent;
        }
        agreed
            .divider
            .iter()
            .try_for_each(|divider| divider.note(suspect.preparation.mixed, &mut account, &mut report))?;
        report.filtered = Some(account);
    }

    suspect.preparation.joined.count_in(&mut report.inputs);
    if job.is_diff && !agreed.shares_inputs {
        normal.preparation.joined.count_in(&mut read.reference);
        report.inputs.splice(..0, read.reference);
        report.add_repairs(normal.preparation.repairs);
    }
    report.add_repairs(suspect.preparation.repairs);

    // A side without traces is nothing to compare, and no pass.
    if job.is_diff && (normal.survey.extent.spans == 0 || suspect.survey.extent.spans == 0) {
        return Ok(Report { analysis: Analysis::default(), ..report });
    }

    let policy = &agreed.policy(options);
    suspect.survey.move_totals_to(&mut report.analysis);
    if policy.scope == Scope::PartWithCalls {
        compare_calls(&normal.survey.take_calls(), &suspect.survey.take_calls(), policy, &mut report.analysis);
    }
    let baseline = if agreed.has_reference { Baseline::of(&normal.survey) } else { Baseline::default() };
    suspect.survey.conclude(baseline, policy, &Unconfigured, context, &mut report);
    report.selection_values = contrast.map(|contrast| contrast.explain(&mut report.analysis, context));
    Ok(report)
}

/// Runs the rounds after the first. The report gets the analysis of the sample.
fn count(
    (job, agreed): (&Job<'_>, &Agreed),
    splits: &[Scattered],
    (engine, division): (&mut dyn Engine, Division),
    context: &Context,
    report: &mut Report,
) -> Result<Folded, String> {
    let mut sent = [vec![0; agreed.partitions], vec![0; agreed.partitions]];
    for split in splits {
        sent[usize::from(split.is_reference)].iter_mut().zip(&split.sent).for_each(|(sum, count)| *sum += count);
    }
    context.begin("counting");
    let (mut folded, mut sent_on) = (Folded::default(), [0; 2]);
    let round = Round { order: to_json(&Order::Count(agreed.clone()))?, source: BY_TRACE, partitions: sent_on.len() };
    let mut settings = <[Setting; 2]>::default();
    each_reply(engine, (&round, agreed.partitions), |partition, counted: Counted| {
        sent_on = std::array::from_fn(|to| sent_on[to] + counted.sent[to]);
        context.privacy().add_learned(counted.private);
        folded.suspect.merge(counted.suspect);
        folded.normal.merge(counted.reference);
        settings.iter_mut().zip(counted.settings.open::<[Setting; 2]>()?).for_each(|(all, part)| all.merge(part));
        verify(partition, sent[0][partition] + sent[1][partition], counted.received, "spans and links")
    })?;
    remark(report, (agreed, sent_on), division, context);
    context.begin("root causes");
    let (counts, is_thinned) = agreed
        .asks(job.options)
        .then(|| questions::count(engine, agreed, &sent, (settings, sent_on[RELATED])))
        .transpose()?
        .unzip();
    let thinned = "root causes compare smaller samples of durations than they would with more memory";
    report.remark("--max-memory", RemarkKind::Assumption, (is_thinned == Some(true)).then(|| thinned.to_owned()));
    let (mut round, mut all) = (Round { order: Vec::new(), source: BY_KIND, partitions: 0 }, Vec::<LastAnswer>::new());
    if let Some(engine) = engine.local() {
        engine.each_task(&round, |task| {
            tasks::conclude(agreed, counts.as_ref(), job.options, task).map(|one| all.push(one))
        })?;
    } else {
        round.order = to_json(&Order::Conclude(agreed.clone(), counts.as_ref().map(Packed::new)))?;
        all = replies(engine, &round, sent_on.len())?;
    }
    for (partition, concluded) in all.into_iter().enumerate() {
        verify(partition, sent_on[partition], concluded.received, "spans")?;
        folded.suspect.merge(concluded.related);
        if partition == SAMPLE {
            report.has_overlapping_writes = concluded.has_overlapping_writes;
            folded.contrast = concluded.contrast;
            report.analysis = concluded.analysis;
        }
    }
    let read: u64 = splits.iter().filter(|split| !split.is_reference).map(|split| split.spans).sum();
    if folded.suspect.preparation.received != read {
        return Err(format!("the cluster counted {} of {read} spans", folded.suspect.preparation.received));
    }
    Ok(folded)
}

/// Says what the last round will not do as the others do.
fn remark(report: &mut Report, (agreed, sent): (&Agreed, [u64; 2]), division: Division, context: &Context) {
    let [sample, partitions] = if division.is_local { ["--max-memory"; 2] } else { ["--sample", "--partitions"] };
    let sampled = agreed.is_sampled().then(|| {
        let share = agreed.sample_hash as f64 / u64::MAX as f64 * 100.0;
        format!(
            "the onset and impact of root causes, critical paths, distinctions and the timeline are those of \
             {share:.2} % of the traces; {sample} takes more"
        )
    });
    let related = (sent[RELATED] > division.sample_spans).then(|| {
        format!(
            "one task counts {} spans, because their traces link to each other, or belong to a consensus system or an exact order",
            show_count(sent[RELATED])
        )
    });
    sampled.iter().chain(&related).for_each(|text| context.warn(text));
    report.remark(sample, RemarkKind::Assumption, sampled);
    report.remark(partitions, RemarkKind::Warning, related);
}
