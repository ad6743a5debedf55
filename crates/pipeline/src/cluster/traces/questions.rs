//! The rounds for root causes.
//!
//! Each partition reduces its traces without links to their steps, and sends the others to one further partition. A question then
//! takes two rounds: each of these partitions answers, and one task merges the answers. On one machine, each answer is merged as
//! soon as it is there, so that they are never in memory together.

use super::agreed::Agreed;
use super::scatter::{related_traces, without};
use super::spans::decode;
use super::tasks::RELATED;
use super::{BY_KIND, BY_TRACE, Order};
use crate::cluster::{
    Engine, Output, Packed, Round, Source, Task, damaged, from_block, replies, to_block, to_json, verify,
};
use causet_analyses::root_cause::{Answer, Counts, Question, Setting};
use causet_traces::calls::Family;
use serde::{Deserialize, Serialize};

/// The traces to explain, or the reference.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Side {
    is_reference: bool,
    setting: Packed,
    /// The spans that were sent to the further partition.
    linked: u64,
}

/// What a partition says after the reduction.
#[derive(Serialize, Deserialize)]
struct Reduced {
    /// Spans and links.
    received: u64,
    /// Spans.
    linked: u64,
}

/// Puts the questions to all traces. Of the traces to explain and of the reference, `sent` is what each partition must have, and
/// `settings` is what those that stand alone have shown. The others have `related` spans.
/// Also returns whether the samples had to be smaller than usual.
pub(super) fn count(
    engine: &mut dyn Engine,
    agreed: &Agreed,
    sent: &[Vec<u64>; 2],
    (mut settings, related): ([Setting; 2], u64),
) -> Result<(Counts, bool), String> {
    let round = Round { order: to_json(&Order::Settings(agreed.clone()))?, source: BY_KIND, partitions: 0 };
    let (received, of_related) = replies::<Packed>(engine, &round, 2)?[RELATED].open::<(u64, [Setting; 2])>()?;
    verify(RELATED, related, received, "spans")?;
    settings.iter_mut().zip(of_related).for_each(|(all, part)| all.merge(part));
    let [setting, reference] = &mut settings;
    setting.follow(reference);
    // The two shuffles of the analysis come first.
    let (mut shuffles, mut sides, mut is_thinned) = (2, Vec::new(), false);
    for (is_reference, setting) in [false, true].into_iter().zip(&settings).take(1 + usize::from(agreed.has_reference))
    {
        let mut side = Side { is_reference, setting: Packed::new(setting), linked: 0 };
        let order = to_json(&Order::Reduce(agreed.clone(), side.clone()))?;
        let round = Round { order, source: BY_TRACE, partitions: agreed.partitions + 1 };
        let sent = &sent[usize::from(is_reference && !agreed.shares_inputs)];
        for (partition, reduced) in replies::<Reduced>(engine, &round, sent.len())?.into_iter().enumerate() {
            verify(partition, sent[partition], reduced.received, "spans and links")?;
            side.linked += reduced.linked;
        }
        sides.push((side, shuffles));
        shuffles += 1;
    }
    let [setting, reference] = settings;
    let counts = Counts::new(setting, agreed.has_reference.then_some(&reference), &mut |question| {
        let (side, steps) = &sides[usize::from(question.is_reference)];
        let source = Source::Shuffle(*steps);
        if let Some(engine) = engine.local() {
            let mut all = Answer::default();
            engine.each_task(&Round { order: Vec::new(), source, partitions: 0 }, |task| {
                all.merge(answer(agreed, side, &question, task)?);
                is_thinned |= all.fit(engine.scale.answer_bytes);
                Ok(())
            })?;
            return Ok(all);
        }
        let order = to_json(&Order::Answer(agreed.clone(), side.clone(), Packed::new(&question)))?;
        replies::<()>(engine, &Round { order, source, partitions: 1 }, agreed.partitions + 1)?;
        let order = to_json(&Order::Merge { answers: agreed.partitions + 1 })?;
        let merged = replies::<Packed>(engine, &Round { order, source: Source::Shuffle(shuffles), partitions: 0 }, 1)?;
        shuffles += 1;
        merged[0].open()
    })?;
    Ok((counts, is_thinned))
}

/// The number of the related spans, and what they add to both settings.
pub(super) fn settings(agreed: &Agreed, task: &Task<'_>) -> Result<Output, String> {
    let task = &Task { blocks: if task.number == RELATED { task.blocks } else { &[] }, ..*task };
    let (mut received, mut settings) = (0, <[Setting; 2]>::default());
    for (is_reference, setting) in [false, true].into_iter().zip(&mut settings) {
        let read = decode(task, is_reference && !agreed.shares_inputs, &[])?.store;
        received += if is_reference && agreed.shares_inputs { 0 } else { read.len() as u64 };
        let (store, _) = agreed.prepared(read, is_reference, task)?;
        *setting = Setting::new(&store, &Family::new(&store));
    }
    task.unless_stopped()?;
    task.reply(Vec::new(), &Packed::new(&(received, settings)))
}

pub(super) fn reduce(agreed: &Agreed, side: &Side, task: &Task<'_>) -> Result<Output, String> {
    let read = decode(task, side.is_reference && !agreed.shares_inputs, &[])?;
    // A link within a trace counts too: it begins a request, and those of one trace are not spread over the partitions.
    let traces = related_traces(&read, |span| span.links().len() > 0);
    let ((spans, linked), received) = (read.block(|trace| traces.contains(&trace)), read.count());
    let (store, _) = agreed.prepared(without(&traces, read.store), side.is_reference, task)?;
    let steps = to_block(&side.setting.open::<Setting>()?.reduce(store));
    task.unless_stopped()?;
    task.reply(vec![(task.number, steps), (agreed.partitions, spans)], &Reduced { received, linked })
}

pub(super) fn answer(agreed: &Agreed, side: &Side, question: &Question, task: &Task<'_>) -> Result<Answer, String> {
    let answer = if task.number < agreed.partitions {
        verify(task.number, 1, task.blocks.len() as u64, "blocks")?;
        question.answer(&from_block(&task.blocks[0])?, agreed.partitions)
    } else {
        let linked = decode(task, side.is_reference && !agreed.shares_inputs, &[])?.store;
        verify(task.number, side.linked, linked.len() as u64, "spans")?;
        let (store, _) = agreed.prepared(linked, side.is_reference, task)?;
        question.answer(&side.setting.open::<Setting>()?.reduce(store), 1)
    };
    task.unless_stopped().map(|()| answer)
}

/// Each block has the number of a partition and its answer.
pub(super) fn merge(answers: usize, task: &Task<'_>) -> Result<Output, String> {
    let parts = task.blocks.iter().map(|block| postcard::take_from_bytes::<usize>(block).map_err(damaged));
    let mut parts = parts.collect::<Result<Vec<_>, _>>()?;
    parts.sort_unstable();
    if !parts.iter().map(|(partition, _)| *partition).eq(0..answers) {
        return Err(format!("the cluster lost or repeated data: {} answers of {answers}", parts.len()));
    }
    let mut all = Answer::default();
    for (_, part) in parts {
        all.merge(from_block(part)?);
    }
    task.unless_stopped()?;
    task.reply(Vec::new(), &Packed::new(&all))
}
