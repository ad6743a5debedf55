//! Eventual consistency: replicas agree once there are no more writes.
//!
//! W. Vogels, "Eventually Consistent" (2009); M. Shapiro et al., "Conflict-free Replicated Data Types" (2011), for the
//! strong form. A finite history can't violate the definition, since replicas might have agreed later. So the checks
//! compare what the recording has: the last reads, and reads of replicas that had received the same updates.

use super::{Decide, Object, PropertyEntry, Subject, TimeUse, invariants, registers};
use crate::budget::Budget;
use crate::explain::words;
use crate::history::{History, OPEN, Status, Value};
use crate::models::{Access, AppendLog};
use crate::verdict::{Because, Cause, CauseKind, Counterexample, Verdict, Witness};
use std::collections::BTreeMap;

const ENGINE: &str = "last-reads";

pub(super) static ENTRY: PropertyEntry = PropertyEntry {
    id: "eventual",
    summary: "after the last write, all processes end up reading the same",
    documentation: "Compares the last read of each process after the last write of the key has returned: all of them must \
        return the same, and none may lack an acknowledged update, although any write of a register may win. Let every process (on every replica) read each key at the end of a test, after a pause that is \
        long enough for replication; otherwise the result is unknown, or shows only that replication takes longer than the \
        pause. It works for every model that has operations which only read.",
    time: TimeUse::Duration,
    weaker: None,
    decide: Decide::EachObject(decide),
};

pub(super) static STRONG: PropertyEntry = PropertyEntry {
    id: "strong-eventual",
    summary: "replicas that have received the same updates are in the same state",
    documentation: "Needs to know which updates each replica had received. Record that with the model `append-log`: each \
        replica is a process, and its `read` returns the log of the updates that it has applied. Two reads that return the \
        same updates must return them in the same order, and `append` is only counted. The result is unknown for other models: their reads show a state, \
        but not the updates behind it.",
    time: TimeUse::None,
    weaker: None,
    decide: Decide::EachObject(decide_strong),
};

fn missing(detail: String) -> Verdict {
    Verdict::Unknown(Cause { kind: CauseKind::MissingData, detail })
}

/// Two operations that should agree.
fn conflict(history: &History, key: &Value, (a, b): (u32, u32), kind: &'static str, text: &str) -> Verdict {
    let (first, second) = if history.operation(a).call <= history.operation(b).call { (a, b) } else { (b, a) };
    let name = |op: u32| format!("`{}` of process {}", words(history, op), history.process(op as usize));
    let text = format!("{} and {} {text}", name(first), name(second));
    Verdict::Violated(vec![Counterexample {
        partition: key.clone(),
        operations: vec![first, second],
        minimal: true,
        failed_at: Some(second),
        because: vec![Because { kind, from: second, to: Some(first), text }],
        engine: ENGINE,
        ..Counterexample::default()
    }])
}

fn decide(subject: &Subject<'_>, object: &Object, budget: &Budget) -> Verdict {
    if let Some(violated) = registers::unwritten(subject, object, budget) {
        return violated;
    }
    let (key, indices) = object;
    let &Subject { history, model, .. } = subject;
    let mut reads = Vec::new();
    let (mut last_write, mut pending) = (i64::MIN, Vec::new());
    for &op in indices {
        match model.only_reads(history, op) {
            Ok(true) => reads.push(op),
            Ok(false) if history.operation(op).ret == OPEN => pending.push(op),
            Ok(false) => last_write = last_write.max(history.operation(op).ret),
            Err(refusal) => {
                let detail = format!("operation {op}, `{}`: {refusal}", words(history, op));
                return Verdict::Unknown(Cause { kind: CauseKind::Unsupported, detail });
            }
        }
    }
    // Reads of one class have the same output, even if it is written differently, such as the members of a set.
    let Ok((classes, _)) = model.prepare(history, &reads, &budget.stop) else {
        let kind = budget.stop.raised().unwrap_or(CauseKind::Unsupported);
        return Verdict::Unknown(Cause { kind, detail: "reads are not compared yet".into() });
    };
    let class = |op: u32| reads.binary_search(&op).map(|at| classes[at]);
    // If the recording marks its final reads, an earlier one may be from a process that ended before the pause.
    let is_final = |op: u32| history.declaration(op as usize).is_final;
    let last_mark = reads.iter().filter(|&&op| is_final(op)).map(|&op| history.operation(op).call).max();
    // By function and input: the last read of each process.
    let mut last: BTreeMap<(u32, &Value), BTreeMap<u32, u32>> = BTreeMap::new();
    for &op in &reads {
        let operation = history.operation(op);
        let is_after_pause = is_final(op) || Some(operation.call) > last_mark;
        if operation.status == Status::Ok && operation.call > last_write && is_after_pause {
            let known = last.entry((operation.function, &operation.input)).or_default();
            let latest = known.entry(operation.process).or_insert(op);
            if history.operation(*latest).call <= operation.call {
                *latest = op;
            }
        }
    }
    let mut compared = false;
    for reads in last.values().map(|reads| reads.values().copied().collect::<Vec<u32>>()) {
        if reads.len() > 1 {
            compared = true;
            let lost = invariants::lost_by(subject, object, &reads).or_else(|| lost_write(subject, object, &reads));
            if let Some(lost) = lost {
                return lost;
            }
        }
        let Some(&other) = reads.iter().find(|&&op| class(op) != class(reads[0])) else { continue };
        // A pending write may have taken effect between two reads.
        let settled: Vec<u32> = reads.into_iter().filter(|&read| !may_be_late(subject, read, &pending)).collect();
        let differs = settled.iter().find(|&&op| class(op) != class(settled[0]));
        return match differs {
            Some(&other) => {
                conflict(history, key, (settled[0], other), "diverged", "still differ after the last write")
            }
            None => missing(format!(
                "`{}` never returned and may have taken effect before `{}`, the last read of its process",
                words(history, pending[0]),
                words(history, other)
            )),
        };
    }
    if compared {
        return Verdict::Holds(Witness { engine: ENGINE, ..Witness::default() });
    }
    let key = if key.is_nil() { String::new() } else { format!(" of key {key}") };
    missing(format!("no two processes read after the last write{key} had returned; let all of them read at the end"))
}

/// The violation if one of the last reads returned the initial value of a place that was written, and never reset.
fn lost_write(subject: &Subject<'_>, (key, indices): &Object, reads: &[u32]) -> Option<Verdict> {
    let &Subject { history, model, .. } = subject;
    let blank = model.blank();
    // By place: an acknowledged write, and whether any write restored the initial value.
    let mut writes: BTreeMap<Value, (Option<u32>, bool)> = BTreeMap::new();
    for &op in indices {
        for access in model.footprint(history, op).ok()?? {
            let Access::Write { place, value } = access else { continue };
            let (acknowledged, is_reset) = writes.entry(place).or_default();
            *is_reset |= value == blank;
            *acknowledged = Some(op).filter(|&op| history.operation(op).ret != OPEN).or(*acknowledged);
        }
    }
    let lasting = || writes.iter().filter(|(_, write)| !write.1).filter_map(|(place, write)| Some((place, write.0?)));
    let missed = |access: Access| match access {
        Access::Read { place, value } if value == blank => lasting().find(|write| *write.0 == place),
        Access::Members(mut seen) => {
            seen.sort_unstable();
            lasting().find(|write| seen.binary_search(write.0).is_err())
        }
        _ => None,
    };
    let lost = |&read: &u32| Some((model.footprint(history, read).ok()??.into_iter().find_map(missed)?.1, read));
    Some(conflict(history, key, reads.iter().find_map(lost)?, "lost", "disagree: the acknowledged write is lost"))
}

/// Whether a read may have returned what a pending operation wrote.
fn may_be_late(subject: &Subject<'_>, read: u32, pending: &[u32]) -> bool {
    let seen = subject.model.footprint(subject.history, read).ok().flatten();
    pending.iter().any(|&write| {
        let written = subject.model.footprint(subject.history, write).ok().flatten();
        let (Some(seen), Some(written)) = (&seen, written) else { return true };
        written.iter().any(|write| match write {
            Access::Write { place, value } => seen.iter().any(|read| match read {
                Access::Read { place: at, value: what } => (at, what) == (place, value),
                _ => true,
            }),
            _ => false,
        })
    })
}

fn update(entry: &Value) -> Option<&Value> {
    entry.as_pair().map(|(_, update)| update)
}

fn decide_strong(subject: &Subject<'_>, object: &Object, _: &Budget) -> Verdict {
    let (key, indices) = object;
    let &Subject { history, model, .. } = subject;
    if !model.as_any().is::<AppendLog>() {
        let detail = "it is not recorded which updates each replica had received; record the log of each replica as \
                      `read` operations of the model append-log, with the replica as the process";
        return missing(detail.into());
    }
    if let Some(cause) = super::invariants::unsupported(subject, object) {
        return Verdict::Unknown(cause);
    }

    // By input and updates: a read that returned them.
    let mut states: BTreeMap<(&Value, Vec<&Value>), u32> = BTreeMap::new();
    for &op in indices {
        let operation = history.operation(op);
        let (Ok(true), Some(log)) = (model.only_reads(history, op), operation.output.as_list()) else { continue };
        let mut updates: Vec<&Value> = log.iter().filter_map(update).collect();
        updates.sort_unstable();
        let first = *states.entry((&operation.input, updates)).or_insert(op);
        let order = |op: u32| history.operation(op).output.as_list().unwrap_or_default().iter().filter_map(update);
        if !order(first).eq(order(op)) {
            return conflict(history, key, (first, op), "diverged", "returned the same updates in different orders");
        }
    }
    if states.is_empty() {
        return missing("no replica's log was read".into());
    }
    Verdict::Holds(Witness { engine: ENGINE, ..Witness::default() })
}
