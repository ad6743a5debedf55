//! The questions for root causes, which take two rounds each.
//!
//! Each partition answers for its traces without links, and sends the answer and its other traces to one task. That answers for
//! the traces with links, and merges all answers.

use super::spans::{Block, answers, decode, encode};
use super::tasks::{Agreed, related_traces, repaired, without};
use super::{BY_TRACE, Order};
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

/// Puts the questions to all traces. `sent` is what each partition must have: of the traces to explain, and of the reference.
pub(super) fn count(engine: &mut dyn Engine, agreed: &Agreed, sent: &[Vec<u64>; 2]) -> Result<Packed, String> {
    // The two shuffles of the analysis come first.
    let mut shuffle = 1;
    let counts = Counts::new(agreed.has_reference, &mut |question| {
        let (sent, question) = (&sent[usize::from(question.is_reference)], Packed::new(&question));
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
    Ok(Packed::new(&counts))
}

pub(super) fn answer(agreed: &Agreed, question: &Question, task: &Task<'_>) -> Result<Output, String> {
    let read = decode(task, question.is_reference, &[])?;
    // A link within a trace counts too: it begins a request, and those of one trace are not spread over the partitions.
    let linked = related_traces(&read, |span| span.links().len() > 0);
    let spans: Vec<_> = read.spans(|trace| linked.contains(&trace)).collect();
    let answered = Answered { received: read.count(), sent: spans.len() as u64 };
    let spans = encode(Block::new(question.is_reference, None, Vec::new()), &read.store, spans.into_iter());
    let mut answer = question.answer(repaired(without(&linked, read.store), agreed.renaming(question.is_reference)));
    answer.keep_share(agreed.partitions);
    let answer = to_block(&Block::with_answer(question.is_reference, task.number, &to_block(&answer)));
    task.unless_stopped()?;
    task.reply(vec![(0, spans), (0, answer)], &answered)
}

pub(super) fn merge(agreed: &Agreed, question: &Question, task: &Task<'_>) -> Result<Output, String> {
    let (linked, parts) = (decode(task, question.is_reference, &[])?, answers(task.blocks)?);
    if !parts.iter().map(|(partition, _)| *partition).eq(0..agreed.partitions) {
        return Err(format!("the cluster lost or repeated data: {} answers of {}", parts.len(), agreed.partitions));
    }
    let received = linked.count();
    let mut answer = question.answer(repaired(linked.store, agreed.renaming(question.is_reference)));
    for (_, part) in parts {
        answer.merge(from_block::<Answer>(part)?);
    }
    task.unless_stopped()?;
    task.reply(Vec::new(), &Merged { received, answer: Packed::new(&answer) })
}
