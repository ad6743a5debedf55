//! Logs in the style of Kafka: producers send messages to keys and learn their offsets, and consumers poll them.
//!
//! The anomalies have the names of Jepsen's kafka workload. Offsets may have gaps, so a *skip* is a jump over an offset
//! at which some operation saw a message.

use super::{Breach, Checked, MAX_NAMED, Operations, values_are};
use crate::explain::brief;
use crate::history::{Operation, Status, Value};
use crate::models::{LogStep, log_key, log_steps};
use crate::order::Sort;
use std::collections::{BTreeMap, BTreeSet};

const TRANSACTIONS: &[&str] = &["send", "poll", "txn"];

/// A message at an offset, as an operation reported it.
#[derive(Clone, Copy)]
struct Sighting<'h> {
    offset: i64,
    message: &'h Value,
    by: u32,
}

/// What all operations show of one key.
#[derive(Default)]
struct Log<'h> {
    by_offset: BTreeMap<i64, Sighting<'h>>,
    by_message: BTreeMap<&'h Value, Sighting<'h>>,
    /// By message: the operation that sent it; of several, one that did not fail.
    senders: BTreeMap<&'h Value, u32>,
    /// By message: the poll that returned it first.
    polled: BTreeMap<&'h Value, u32>,
}

struct Logs<'h> {
    ops: Operations<'h>,
    by_key: BTreeMap<String, Log<'h>>,
}

/// The steps of each operation that has any, by its index.
type Transactions<'h> = Vec<(u32, Vec<LogStep<'h>>)>;

fn read(ops: Operations<'_>) -> Result<(Logs<'_>, Transactions<'_>), Breach> {
    let steps = |(index, op)| {
        let unsupported = |refusal| Breach::unsupported(format!("operation {index}, {}: {refusal}", ops.name(index)));
        log_steps(op).map(|steps| (index, steps)).map_err(unsupported)
    };
    let transactions: Vec<_> =
        ops.failed(TRANSACTIONS).chain(ops.of(TRANSACTIONS)).map(steps).collect::<Result<_, _>>()?;
    let mut logs = Logs { ops, by_key: BTreeMap::new() };
    for (index, steps) in &transactions {
        steps.iter().try_for_each(|step| logs.add(*index, step))?;
    }
    Ok((logs, transactions))
}

/// Consumers may lag behind, so the messages at the end of a log need not be polled.
pub(super) fn tolerated(ops: Operations<'_>) -> Vec<String> {
    let Ok((logs, _)) = read(ops) else { return Vec::new() };
    let unseen = |log: &Log<'_>| log.by_message.keys().filter(|message| !log.polled.contains_key(**message)).count();
    let (unseen, all) =
        logs.by_key.values().fold((0, 0), |sums, log| (sums.0 + unseen(log), sums.1 + log.by_message.len()));
    (unseen > 0)
        .then(|| format!("{unseen} of {all} messages were acknowledged, but never polled"))
        .into_iter()
        .collect()
}

pub(super) fn ordered_delivery(ops: Operations<'_>) -> Checked {
    let (logs, transactions) = read(ops)?;
    logs.by_key.iter().try_for_each(|(key, log)| logs.all_sent(key, log))?;
    logs.by_key.iter().try_for_each(|(key, log)| logs.none_lost(key, log))?;
    logs.in_order(&transactions.iter().map(|(index, steps)| (*index, &steps[..])).collect())?;
    match transactions.iter().find(|(_, steps)| steps.len() > 1) {
        Some((index, _)) => Err(Breach::unsupported(format!(
            "no message is lost or out of order, but cycles between transactions such as {} are not searched",
            ops.name(*index)
        ))),
        None => Ok(()),
    }
}

impl<'h> Logs<'h> {
    fn operation(&self, index: u32) -> &'h Operation {
        self.ops.history.operation(index)
    }

    /// Records a step, unless it contradicts an earlier one.
    fn add(&mut self, by: u32, step: &LogStep<'h>) -> Checked {
        match step {
            LogStep::Send { key, offset, message } => {
                self.by_key.entry(key.clone()).or_default().senders.insert(message, by);
                offset.map_or(Ok(()), |offset| self.see(key, Sighting { offset, message, by }))
            }
            LogStep::Poll(batches) => {
                for (key, batch) in batches {
                    for &(offset, message) in batch {
                        self.see(key, Sighting { offset, message, by })?;
                        let history = self.ops.history;
                        let first = self.by_key.entry(key.clone()).or_default().polled.entry(message).or_insert(by);
                        if history.operation(by).ret < history.operation(*first).ret {
                            *first = by;
                        }
                    }
                }
                Ok(())
            }
        }
    }

    fn see(&mut self, key: &str, new: Sighting<'h>) -> Checked {
        let (ops, Sighting { offset, message, by }) = (self.ops, new);
        let log = self.by_key.entry(key.to_owned()).or_default();
        let there = *log.by_offset.entry(offset).or_insert(new);
        let same = *log.by_message.entry(message).or_insert(new);
        let (kind, other, text) = if there.message != message {
            let (first, second) = (brief(there.message), brief(message));
            (
                "inconsistent-offsets",
                there.by,
                format!("offset {offset} of key {key} has two messages, {first} and {second}"),
            )
        } else if same.offset != offset {
            let text = format!("message {} of key {key} has two offsets, {} and {offset}", brief(message), same.offset);
            ("duplicate", same.by, text)
        } else {
            return Ok(());
        };
        Err(ops.blame(kind, by, text).showing([other]))
    }

    /// Every message that was polled had been sent.
    fn all_sent(&self, key: &str, log: &Log<'h>) -> Checked {
        for (message, &poll) in &log.polled {
            let sender = log.senders.get(message).copied();
            let timely = sender.filter(|&sender| self.operation(sender).call <= self.operation(poll).ret);
            let (kind, why) = match timely.map(|sender| self.operation(sender)) {
                None if sender.is_some() => ("future-read", "nobody had sent it yet"),
                None => ("never-written", "it was never sent"),
                Some(send) if send.status == Status::Fail => ("G1a", "its send failed"),
                Some(_) => continue,
            };
            let text = format!("a poll returned message {} of key {key}, but {why}", brief(message));
            return Err(self.ops.blame(kind, poll, text).showing(timely));
        }
        Ok(())
    }

    /// Every acknowledged message below the highest offset that was polled was polled too.
    fn none_lost(&self, key: &str, log: &Log<'h>) -> Checked {
        let Some(last) = log.by_offset.values().rfind(|one| log.polled.contains_key(one.message)) else {
            return Ok(());
        };
        let earlier = log.by_offset.range(..last.offset).map(|(_, one)| one);
        let lost: Vec<_> = earlier.filter(|one| !log.polled.contains_key(one.message)).collect();
        if lost.is_empty() {
            return Ok(());
        }
        let messages = values_are(lost.iter().map(|one| one.message));
        let text =
            format!("{messages} lost in key {key}: never polled, unlike the later message at offset {}", last.offset);
        Err(self
            .ops
            .blame("lost-write", log.polled[last.message], text)
            .showing(lost.iter().take(MAX_NAMED).map(|one| one.by)))
    }

    /// Each process sends and polls in the order of the offsets, and its polls skip nothing.
    fn in_order(&self, transactions: &BTreeMap<u32, &[LogStep<'h>]>) -> Checked {
        let may_rebalance = self.ops.of(&["subscribe"]).next().is_some();
        // By process and key: the last message that it sent, and the last one that it polled.
        let mut positions: BTreeMap<u32, [BTreeMap<&str, Sighting<'h>>; 2]> = BTreeMap::new();
        let mut returned: Vec<_> = self.ops.returned(&["send", "poll", "txn", "assign", "subscribe"]).collect();
        returned.order_by_number(|(_, op)| op.call);
        for (by, op) in returned {
            let [sent, polled] = positions.entry(op.process).or_default();
            let Some(steps) = transactions.get(&by) else {
                let kept: BTreeSet<String> = op.input.as_list().unwrap_or_default().iter().map(log_key).collect();
                polled.retain(|key, _| kept.contains(*key));
                continue;
            };
            if may_rebalance {
                polled.clear();
            }
            for step in *steps {
                match step {
                    LogStep::Send { key, offset: Some(offset), message } => {
                        let next = Sighting { offset: *offset, message, by };
                        sent.insert(key, next).map_or(Ok(()), |last| self.follows(key, last, next, "send"))?;
                    }
                    LogStep::Send { .. } => {}
                    LogStep::Poll(batches) => {
                        for (key, &(offset, message)) in
                            batches.iter().flat_map(|(key, all)| all.iter().map(move |one| (key, one)))
                        {
                            let next = Sighting { offset, message, by };
                            polled.insert(key, next).map_or(Ok(()), |last| self.follows(key, last, next, "poll"))?;
                        }
                    }
                }
            }
        }
        Ok(())
    }

    /// Whether a send or poll of a process may come next after its previous one.
    fn follows(&self, key: &str, last: Sighting<'h>, next: Sighting<'h>, function: &str) -> Checked {
        let process = self.ops.history.process(next.by as usize);
        let jump = format!("process {process} went from offset {} to {} of key {key}", last.offset, next.offset);
        if next.offset <= last.offset {
            let kind = if function == "send" { "nonmonotonic-send" } else { "nonmonotonic-poll" };
            return Err(self.ops.blame(kind, next.by, jump).showing([last.by]));
        }
        let between = self.by_key[key].by_offset.range(last.offset + 1..next.offset);
        let skipped: Vec<_> = between.map(|(_, one)| one).filter(|_| function == "poll").collect();
        let Some(first) = skipped.first() else { return Ok(()) };
        let text = format!("{jump}, so {} skipped", values_are(skipped.iter().map(|one| one.message)));
        Err(self.ops.blame("poll-skip", next.by, text).showing([last.by, first.by]))
    }
}
