//! Analyzes traces on a cluster.
//!
//! The first round divides the spans by trace. In the second, each partition repairs and counts its traces, and sends two kinds
//! of traces on to a second shuffle, which has one partition for each kind:
//!
//! - *Related* traces must be counted together: they link to each other, or belong to a consensus system or an exact order.
//! - A uniform *sample* of whole traces gets what can't be merged: critical paths, the timeline, the details of causes.
//!
//! Unless the sample is everything, the `questions` for root causes follow. The last round reads the second shuffle.

mod questions;
mod spans;
mod tasks;
mod totals;

pub(super) use spans::decode;
pub(super) use tasks::{Ties, by_trace};
pub(in crate::pipeline) use totals::Totals;

use super::splits::{self, Splits, Survey};
use super::{Division, Engine, Output, Packed, Round, Source, Task, each_reply, from_json, replies, to_json, verify};
use crate::compare::{CallTotals, changes};
use crate::detect::Tallies;
use crate::outcome::{FullReport, InputAccount, RemarkKind, Report};
use crate::pipeline::analyze::insert_causes;
use crate::pipeline::{AnalyzeOptions, Context, Inputs};
use crate::store::repair::{Renaming, store_of_names};
use crate::units::show_count;
use serde::{Deserialize, Serialize};
use tasks::{Agreed, Concluded, Counted, RELATED, SAMPLE, Scattered};

const BY_TRACE: Source = Source::Shuffle(0);
const BY_KIND: Source = Source::Shuffle(1);

#[derive(Serialize, Deserialize)]
enum Order {
    Scatter { partitions: usize },
    Count(Agreed),
    Answer(Agreed, Packed),
    Merge(Agreed, Packed),
    Conclude(Agreed, Option<Packed>),
}

pub(super) fn work(options: &AnalyzeOptions, task: &Task<'_>) -> Result<Output, String> {
    match from_json(task.order)? {
        Order::Scatter { partitions } if let Some(spill) = task.spill => {
            let contradiction_fails = task.context.reading().spans.contradiction_fails();
            splits::read_in_pieces(task, spill.piece_spans, |split, mut piece, all| {
                piece.settle_contradictions(contradiction_fails);
                spill.send(tasks::scatter((split, &piece), (options, task), partitions, all))
            })
        }
        Order::Scatter { partitions } => splits::read(task, |split, data, blocks| {
            let mut all = Scattered::default();
            blocks.extend(tasks::scatter((split, &data.spans), (options, task), partitions, &mut all));
            all
        }),
        Order::Count(agreed) => tasks::count(&agreed, options, task),
        Order::Answer(agreed, question) => questions::answer(&agreed, &question.open()?, task),
        Order::Merge(agreed, question) => questions::merge(&agreed, &question.open()?, task),
        Order::Conclude(agreed, counts) => tasks::conclude(&agreed, counts.as_ref(), options, task),
    }
}

/// Analyzes traces on a cluster, and compares them with those in the paths of `reference`, if any.
///
/// # Errors
/// If there is a filter, a task fails, or data is lost on the way.
pub(crate) fn analyze(
    options: &AnalyzeOptions,
    (inputs, reference): (&Inputs, &[String]),
    (engine, division): (&mut dyn Engine, Division),
    context: &Context,
) -> Result<FullReport, String> {
    analysis(options, (inputs, reference), (engine, division), context).map(|(report, _)| report)
}

/// The same, and the accounts of the reference.
pub(super) fn analysis(
    options: &AnalyzeOptions,
    (inputs, reference): (&Inputs, &[String]),
    (engine, division): (&mut dyn Engine, Division),
    context: &Context,
) -> Result<(FullReport, Vec<InputAccount>), String> {
    if !options.filter.is_empty() {
        return Err("filters are not applied on a cluster; name fewer files, or use `causet analyze`".to_owned());
    }
    let mut splits = Splits::default();
    splits.add(inputs, false, division, context)?;
    if !reference.is_empty() {
        splits.add(&Inputs { paths: reference.to_vec(), ..inputs.clone() }, true, division, context)?;
    }
    let partitions = splits.partitions(division);
    let survey: Survey<Scattered> =
        splits.survey(engine, (to_json(&Order::Scatter { partitions })?, division), inputs.strict, context)?;
    let agreed = agree(&survey, division, partitions);
    if !reference.is_empty() && !agreed.has_reference && survey.data.errors.is_empty() {
        return Err(format!("--reference: no span in {}", reference.join(", ")));
    }
    let mut report = FullReport::from(Report { fail_on: options.fail_on, ..survey.data.report("analyze") });
    let (mut totals, mut normal, mut normal_calls) = (Totals::default(), Tallies::default(), CallTotals::default());
    if survey.contents.iter().any(|split| split.spans > 0) {
        let mut sent = [vec![0; partitions], vec![0; partitions]];
        for split in &survey.contents {
            split.sent.iter().for_each(|(partition, count)| sent[usize::from(split.is_reference)][*partition] += count);
        }
        context.begin("counting");
        let mut sent_on = [0; 2];
        let round =
            Round { order: to_json(&Order::Count(agreed.clone()))?, source: BY_TRACE, partitions: sent_on.len() };
        each_reply(engine, (&round, partitions), |partition, counted: Counted| {
            verify(partition, sent[0][partition] + sent[1][partition], counted.received, "spans and links")?;
            sent_on = std::array::from_fn(|to| sent_on[to] + counted.sent[to]);
            totals.merge(counted.totals);
            normal.merge(counted.reference);
            normal_calls.merge(counted.reference_calls);
            Ok(())
        })?;
        remark(&mut report, (&agreed, sent_on), division, context);
        context.begin("root causes");
        let counts = agreed.is_sampled().then(|| questions::count(engine, &agreed, &sent)).transpose()?;
        let round = Round { order: to_json(&Order::Conclude(agreed.clone(), counts))?, source: BY_KIND, partitions: 0 };
        for (partition, concluded) in replies::<Concluded>(engine, &round, sent_on.len())?.into_iter().enumerate() {
            verify(partition, sent_on[partition], concluded.received, "spans")?;
            totals.merge(concluded.totals);
            if partition == SAMPLE {
                report.analysis = concluded.analysis;
            }
        }
    }
    let read: u64 = survey.contents.iter().filter(|split| !split.is_reference).map(|split| split.spans).sum();
    if totals.spans != read {
        return Err(format!("the cluster counted {} of {read} spans", totals.spans));
    }
    let mut findings = totals.tallies.judge(agreed.has_reference.then_some(&normal), &options.thresholds);
    findings.extend(report.analysis.findings.drain(..).filter(|finding| finding.rule == crate::root_cause::PASSING.id));
    insert_causes(&mut findings, &report.analysis.root_causes);
    report.analysis.findings = findings;
    if agreed.merges_calls() {
        report.analysis.changes = Some(changes(&normal_calls.calls(), &std::mem::take(&mut totals.calls).calls()));
    }
    totals.replace_in(&mut report);
    report.note_losses();
    let undecided = survey.contents.iter().find_map(|split| split.undecided.as_ref());
    report.cause = report.cause.take().or(undecided.map(|detail| crate::outcome::Unknown::new("missing-data", detail)));
    Ok((report, survey.reference))
}

fn agree(survey: &Survey<Scattered>, division: Division, partitions: usize) -> Agreed {
    let side = |is_reference: bool| survey.contents.iter().filter(move |split| split.is_reference == is_reference);
    let [names, normal] =
        [false, true].map(|is_reference| store_of_names(side(is_reference).flat_map(|split| &split.names)));
    let reference_renaming = Renaming::of(&[&normal]).for_parts(&normal);
    let normal = normal.repaired().with_names(&reference_renaming).store;
    let operations: Vec<[&str; 2]> = normal.iter().map(|span| [span.service_text(), span.name_text()]).collect();
    // Both sides have the same share, so that their rates can be compared.
    let spans = survey.contents.iter().map(|split| u128::from(split.spans)).sum::<u128>().max(1);
    let mut ties = Ties::default();
    side(false).for_each(|split| ties.merge(&split.ties));
    Agreed {
        shifts: survey.shifts.clone(),
        renaming: Renaming::of(&[&names]).like(operations.iter().copied()).for_parts(&names),
        reference_renaming,
        has_reference: side(true).any(|split| split.spans > 0),
        ties,
        sample_hash: u64::try_from((u128::from(division.sample_spans) << 64) / spans).unwrap_or(u64::MAX),
        partitions,
    }
}

/// Says what the last round will not do as the others do.
fn remark(report: &mut FullReport, (agreed, sent): (&Agreed, [u64; 2]), division: Division, context: &Context) {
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
