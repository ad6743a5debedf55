//! The questions for root causes, which take two rounds each.
//!
//! Each partition answers for its traces without links, and sends the answer and its other traces to one task. That answers for
//! the traces with links, and merges all answers. On one machine, each answer is merged as soon as it is there, so that
//! they are never in memory together.

use super::agreed::Agreed;
use super::scatter::{related_traces, without};
use super::spans::{Header, answers, decode};
use super::{BY_TRACE, Order};
use crate::pipeline::cluster::local::LocalEngine;
use crate::pipeline::cluster::{
    Engine, Output, Packed, Round, Source, Task, from_block, replies, to_block, to_json, verify,
};
use crate::root_cause::{Answer, Counts, Question};
use serde::{Deserialize, Serialize};

/// What a partition says.
#[derive(Serialize, Deserialize)]
struct Answered {
    /// Spans and links.
    received: u64,
    /// Spans.
    sent: u64,
}

/// What the task after them says.
#[derive(Serialize, Deserialize)]
struct Merged {
    received: u64,
    answer: Packed,
}

/// Puts the questions to all traces. `sent` is what each partition must have: of the traces to explain, and of the reference. Also
/// returns whether the samples had to be smaller than usual.
pub(super) fn count(engine: &mut dyn Engine, agreed: &Agreed, sent: &[Vec<u64>; 2]) -> Result<(Counts, bool), String> {
    // The two shuffles of the analysis come first.
    let (mut shuffle, mut is_thinned) = (1, false);
    let counts = Counts::new(agreed.has_reference, &mut |question| {
        if let Some(engine) = engine.local() {
            return ask_locally(engine, agreed, &question, &mut is_thinned);
        }
        let sent = &sent[usize::from(question.is_reference && !agreed.shares_inputs)];
        let question = Packed::new(&question);
        let order = to_json(&Order::Answer(agreed.clone(), question.clone()))?;
        let (round, mut linked) = (Round { order, source: BY_TRACE, partitions: 1 }, 0);
        for (partition, answered) in replies::<Answered>(engine, &round, sent.len())?.into_iter().enumerate() {
            verify(partition, sent[partition], answered.received, "spans and links")?;
            linked += answered.sent;
        }
        shuffle += 1;
        let order = to_json(&Order::Merge(agreed.clone(), question))?;
        let merged = replies::<Merged>(engine, &Round { order, source: Source::Shuffle(shuffle), partitions: 0 }, 1)?;
        verify(0, linked, merged[0].received, "spans")?;
        merged[0].answer.open()
    })?;
    Ok((counts, is_thinned))
}

fn ask_locally(
    engine: &LocalEngine<'_>,
    agreed: &Agreed,
    question: &Question,
    is_thinned: &mut bool,
) -> Result<Answer, String> {
    let (mut all, mut linked) = (Answer::default(), Vec::new());
    let mut add = |answer: Answer| {
        all.merge(answer);
        *is_thinned |= all.fit(engine.scale.answer_bytes);
    };
    engine.each_task(&Round { order: Vec::new(), source: BY_TRACE, partitions: 0 }, |task| {
        let (answer, spans, _) = of_partition(agreed, question, task)?;
        add(answer);
        linked.push(spans);
        if linked.len() == agreed.partitions {
            add(of_linked(agreed, question, &Task { blocks: &linked, ..*task })?.0);
        }
        task.unless_stopped()
    })?;
    Ok(all)
}

/// The answer of the traces without links, and a block with the others.
fn of_partition(agreed: &Agreed, question: &Question, task: &Task<'_>) -> Result<(Answer, Vec<u8>, Answered), String> {
    let read = decode(task, question.is_reference && !agreed.shares_inputs, &[])?;
    // A link within a trace counts too: it begins a request, and those of one trace are not spread over the partitions.
    let linked = related_traces(&read, |span| span.links().len() > 0);
    let ((spans, sent), received) = (read.block(|trace| linked.contains(&trace)), read.count());
    let (store, _) = agreed.prepared(without(&linked, read.store), question.is_reference, task)?;
    Ok((question.answer(store, agreed.partitions), spans, Answered { received, sent }))
}

/// The answer of the traces with links, and the number of their spans.
fn of_linked(agreed: &Agreed, question: &Question, task: &Task<'_>) -> Result<(Answer, u64), String> {
    let linked = decode(task, question.is_reference && !agreed.shares_inputs, &[])?;
    let (store, preparation) = agreed.prepared(linked.store, question.is_reference, task)?;
    Ok((question.answer(store, 1), preparation.received))
}

pub(super) fn answer(agreed: &Agreed, question: &Question, task: &Task<'_>) -> Result<Output, String> {
    let (answer, spans, answered) = of_partition(agreed, question, task)?;
    let answer = to_block(&(Header { answered_by: Some(task.number), ..Header::default() }, answer));
    task.unless_stopped()?;
    task.reply(vec![(0, spans), (0, answer)], &answered)
}

pub(super) fn merge(agreed: &Agreed, question: &Question, task: &Task<'_>) -> Result<Output, String> {
    let parts = answers(task.blocks)?;
    if !parts.iter().map(|(partition, _)| *partition).eq(0..agreed.partitions) {
        return Err(format!("the cluster lost or repeated data: {} answers of {}", parts.len(), agreed.partitions));
    }
    let (mut answer, received) = of_linked(agreed, question, task)?;
    for (_, part) in parts {
        answer.merge(from_block::<Answer>(part)?);
    }
    task.unless_stopped()?;
    task.reply(Vec::new(), &Merged { received, answer: Packed::new(&answer) })
}
