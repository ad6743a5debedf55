//! The questions for root causes, which take two rounds each.
//!
//! Each partition answers for its traces without links, and sends the answer and its other traces to one task. That answers for
//! the traces with links, and merges all answers. On one machine, the driver merges each answer as soon as it is there, so that
//! they are never in memory together.

use super::agreed::Agreed;
use super::scatter::{related_traces, without};
use super::spans::{Header, answers, decode};
use super::{BY_TRACE, Order};
use crate::pipeline::cluster::{
    Engine, Output, Packed, Round, Source, Task, each_reply, from_block, replies, to_block, to_json, verify,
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
    answer: Option<Packed>,
}

/// What the task after them says.
#[derive(Serialize, Deserialize)]
struct Merged {
    received: u64,
    answer: Packed,
}

/// Puts the questions to all traces. `sent` is what each partition must have: of the traces to explain, and of the reference.
pub(super) fn count(engine: &mut dyn Engine, agreed: &Agreed, sent: &[Vec<u64>; 2]) -> Result<Packed, String> {
    // The two shuffles of the analysis come first.
    let mut shuffle = 1;
    let counts = Counts::new(agreed.has_reference, &mut |question| {
        let (sent, question) =
            (&sent[usize::from(question.is_reference && !agreed.shares_inputs)], Packed::new(&question));
        let order = to_json(&Order::Answer(agreed.clone(), question.clone()))?;
        let (round, mut linked) = (Round { order, source: BY_TRACE, partitions: 1 }, 0);
        let mut all = Answer::default();
        each_reply(engine, (&round, sent.len()), |partition, answered: Answered| {
            linked += answered.sent;
            if let Some(answer) = answered.answer {
                all.merge(answer.open()?);
            }
            verify(partition, sent[partition], answered.received, "spans and links")
        })?;
        shuffle += 1;
        let order = to_json(&Order::Merge(agreed.clone(), question))?;
        let merged = replies::<Merged>(engine, &Round { order, source: Source::Shuffle(shuffle), partitions: 0 }, 1)?;
        verify(0, linked, merged[0].received, "spans")?;
        all.merge(merged[0].answer.open()?);
        Ok::<_, String>(all)
    })?;
    Ok(Packed::new(&counts))
}

pub(super) fn answer(agreed: &Agreed, question: &Question, task: &Task<'_>) -> Result<Output, String> {
    let read = decode(task, question.is_reference && !agreed.shares_inputs, &[])?;
    // A link within a trace counts too: it begins a request, and those of one trace are not spread over the partitions.
    let linked = related_traces(&read, |span| span.links().len() > 0);
    let ((spans, sent), received) = (read.block(|trace| linked.contains(&trace)), read.count());
    let mut answer = question.answer(agreed.prepared(without(&linked, read.store), question.is_reference, task)?.0);
    answer.keep_share(agreed.partitions);
    task.unless_stopped()?;
    if task.spill.is_some() {
        return task.reply(vec![(0, spans)], &Answered { received, sent, answer: Some(Packed::new(&answer)) });
    }
    let answer = to_block(&(Header { answered_by: Some(task.number), ..Header::default() }, answer));
    task.reply(vec![(0, spans), (0, answer)], &Answered { received, sent, answer: None })
}

pub(super) fn merge(agreed: &Agreed, question: &Question, task: &Task<'_>) -> Result<Output, String> {
    let (linked, parts) = (decode(task, question.is_reference && !agreed.shares_inputs, &[])?, answers(task.blocks)?);
    if task.spill.is_none() && !parts.iter().map(|(partition, _)| *partition).eq(0..agreed.partitions) {
        return Err(format!("the cluster lost or repeated data: {} answers of {}", parts.len(), agreed.partitions));
    }
    let received = linked.count();
    let mut answer = question.answer(agreed.prepared(linked.store, question.is_reference, task)?.0);
    for (_, part) in parts {
        answer.merge(from_block::<Answer>(part)?);
    }
    task.unless_stopped()?;
    task.reply(Vec::new(), &Merged { received, answer: Packed::new(&answer) })
}
