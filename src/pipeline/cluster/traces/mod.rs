//! Analyzes traces on a cluster.
//!
//! The first round divides the spans by trace. In the second, each partition repairs and counts its traces, and sends three kinds
//! of traces on to a second shuffle, which has one partition for each kind:
//!
//! - *Related* traces must be counted together: they link to each other, or belong to a consensus system or an exact order.
//! - A uniform *sample* of whole traces gets what can't be merged: changes, critical paths, the timeline, the details of causes.
//! - *Linked* traces answer the questions for root causes together.
//!
//! Unless the sample is everything, each of these questions is then a round of its own. The last round reads the second shuffle.

mod spans;
mod tasks;
mod totals;

use super::splits::{self, Splits, Survey};
use super::{Division, Engine, Output, Packed, Round, Source, Task, from_json, replies, to_json, verify};
use crate::detect::Tallies;
use crate::outcome::{FullReport, RemarkKind, Report};
use crate::pipeline::analyze::insert_causes;
use crate::pipeline::{AnalyzeOptions, Context, Inputs};
use crate::root_cause::{Answer, Counts, Question};
use crate::store::repair::{Renaming, store_of_names};
use crate::units::show_count;
use serde::{Deserialize, Serialize};
use tasks::{Agreed, Answered, ByKind, Concluded, Counted, LINKED, RELATED, SAMPLE, Scattered};
use totals::Totals;

const BY_TRACE: Source = Source::Shuffle(0);
const BY_KIND: Source = Source::Shuffle(1);

#[derive(Serialize, Deserialize)]
enum Order {
    Scatter { partitions: usize },
    Count(Agreed),
    Answer { agreed: Agreed, question: Packed, of_linked: bool },
    Conclude(Agreed, Option<Packed>),
}

pub(super) fn work(options: &AnalyzeOptions, task: &Task<'_>) -> Result<Output, String> {
    match from_json(task.order)? {
        Order::Scatter { partitions } => {
            splits::read(task, |split, data, blocks| tasks::scatter((split, data), options, partitions, blocks))
        }
        Order::Count(agreed) => tasks::count(&agreed, options, task),
        Order::Answer { agreed, question, of_linked } => tasks::answer(&agreed, &question.open()?, of_linked, task),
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
    let (mut totals, mut normal) = (Totals::default(), Tallies::default());
    if survey.contents.iter().any(|split| split.spans > 0) {
        let mut sent = vec![0; partitions];
        survey.contents.iter().flat_map(|split| &split.sent).for_each(|(partition, count)| sent[*partition] += count);
        context.begin("counting on the cluster");
        let mut sent_on = ByKind::default();
        let round =
            Round { order: to_json(&Order::Count(agreed.clone()))?, source: BY_TRACE, partitions: sent_on.len() };
        for (partition, counted) in replies::<Counted>(engine, &round, partitions)?.into_iter().enumerate() {
            verify(partition, sent[partition], counted.received, "spans and links")?;
            sent_on = std::array::from_fn(|to| sent_on[to] + counted.sent[to]);
            totals.merge(counted.totals);
            normal.merge(counted.reference);
        }
        remark(&mut report, (&agreed, sent_on), division, context);
        context.begin("root causes on the cluster");
        let counts = agreed.is_sampled().then(|| count_for_causes(engine, &agreed, (&sent, sent_on))).transpose()?;
        let round = Round { order: to_json(&Order::Conclude(agreed.clone(), counts))?, source: BY_KIND, partitions: 0 };
        for (partition, concluded) in
            replies::<Concluded>(engine, &round, sent_on.len())?.into_iter().enumerate().take(LINKED)
        {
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
    insert_causes(&mut findings, &report.analysis.root_causes);
    report.analysis.findings = findings;
    totals.replace_in(&mut report);
    report.note_losses();
    Ok(report)
}

/// Puts the questions for root causes to all traces. `sent` is what the partitions of both shuffles must have.
fn count_for_causes(engine: &mut dyn Engine, agreed: &Agreed, sent: (&[u64], ByKind)) -> Result<Packed, String> {
    let mut linked = ByKind::default();
    linked[LINKED] = sent.1[LINKED];
    let mut ask = |question: Question| {
        let mut all = <[Answer; 2]>::default();
        for (of_linked, source, sent) in [(false, BY_TRACE, sent.0), (true, BY_KIND, &linked[..])] {
            if sent.iter().all(|count| *count == 0) {
                continue;
            }
            let order =
                to_json(&Order::Answer { agreed: agreed.clone(), question: Packed::new(&question), of_linked })?;
            let answered = replies::<Answered>(engine, &Round { order, source, partitions: 0 }, sent.len())?;
            for (partition, Answered { received, answers }) in answered.into_iter().enumerate() {
                verify(partition, sent[partition], received, "spans and links")?;
                all.iter_mut().zip(answers.open::<[Answer; 2]>()?).for_each(|(all, part)| all.merge(part));
            }
        }
        Ok::<_, String>(all)
    };
    let counts = match agreed.has_reference {
        true => Counts::with_reference(ask),
        false => Counts::unaided(&mut |question| ask(question).map(|[_, answer]| answer)),
    };
    Ok(Packed::new(&counts?))
}

fn agree(survey: &Survey<Scattered>, division: Division, partitions: usize) -> Agreed {
    let side = |is_reference: bool| survey.contents.iter().filter(move |split| split.is_reference == is_reference);
    let [names, normal] =
        [false, true].map(|is_reference| store_of_names(side(is_reference).flat_map(|split| &split.names)));
    let reference_renaming = Renaming::of(&[&normal]);
    let normal = normal.repaired().with_names(&reference_renaming).store;
    let operations: Vec<[&str; 2]> = normal.iter().map(|span| [span.service_text(), span.name_text()]).collect();
    // Both sides have the same share, so that their rates can be compared.
    let spans = survey.contents.iter().map(|split| u128::from(split.spans)).sum::<u128>().max(1);
    Agreed {
        shifts: survey.shifts.clone(),
        renaming: Renaming::of(&[&names]).like(operations.iter().copied()),
        reference_renaming,
        has_reference: side(true).any(|split| split.spans > 0),
        has_exact_order: side(false).any(|split| split.has_exact_order),
        consensus_services: side(false).flat_map(|split| split.consensus_services.clone()).collect(),
        sample_hash: u64::try_from((u128::from(division.sample_spans) << 64) / spans).unwrap_or(u64::MAX),
        partitions,
    }
}

/// Says what the last round will not do as the others do.
fn remark(report: &mut FullReport, (agreed, sent): (&Agreed, ByKind), division: Division, context: &Context) {
    let sampled = agreed.is_sampled().then(|| {
        let share = agreed.sample_hash as f64 / u64::MAX as f64 * 100.0;
        format!(
            "the onset and impact of root causes, changes, critical paths, distinctions and the timeline are those of \
             {share:.2} % of the traces; --sample takes more"
        )
    });
    let related = (sent[RELATED] > division.sample_spans).then(|| {
        format!(
            "one task counts {} spans, because their traces link to each other, or belong to a consensus system or an exact order",
            show_count(sent[RELATED])
        )
    });
    sampled.iter().chain(&related).for_each(|text| context.warn(text));
    report.remark("--sample", RemarkKind::Assumption, sampled);
    report.remark("--partitions", RemarkKind::Warning, related);
}
