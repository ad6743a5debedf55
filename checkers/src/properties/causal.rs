//! Causal consistency in its three forms, and PRAM.
//!
//! M. Ahamad et al., "Causal Memory" (1995); R. Lipton and J. Sandberg, "PRAM: A Scalable Shared Memory" (1988). A.
//! Bouajjani et al., "On Verifying Causal Consistency" (POPL 2017), tell the causal models apart and decide each in
//! polynomial time if values are written once. A session is a process. An operation *happens before* another one if it
//! came earlier in the same session, if the other one read its value, or through a chain of such steps.
//!
//! An operation that reads and writes counts as a read followed by a write.

use super::precedence::{Demand, Precedence, START, Step, Why};
use super::real_time::by_real_time;
use super::schedule::Schedule;
use super::sessions::{Coverage, Sessions, in_order};
use super::{Decide, Object, PropertyEntry, Subject, TimeUse, choices};
use crate::budget::{Budget, Meter};
use crate::explain::words;
use crate::order::Sort;
use crate::verdict::{Because, CauseKind, Counterexample, Verdict};

const ENGINE: &str = "precedence";

pub(super) static ENTRY: PropertyEntry = PropertyEntry {
    id: "causal",
    summary: "a read never returns a value that was replaced by a write that happened before the read",
    documentation: "Also called weak causal consistency (CC). A write happens before a read if the reader's session \
        made it, has read it, or has read something that depends on it. Each read returns a value that no other \
        such write has replaced. Two reads may disagree on the order of concurrent writes; `causal-memory` and \
        `causal-convergence` forbid that in two different ways. Values that are written several times take longer, \
        because the check has to find out which write each read returned.",
    time: TimeUse::None,
    weaker: Some(&[]),
    decide: Decide::AllObjects(|subject, budget| decide(subject, budget, Demand::Each)),
};

pub(super) static MEMORY: PropertyEntry = PropertyEntry {
    id: "causal-memory",
    summary: "each process sees all writes in one order of its own, which follows causality",
    documentation: "Causal memory (CM; Ahamad et al. 1995). For each process there is an order of the writes that \
        happened before its reads and of these reads, in which each read returns the latest value. Two processes \
        may see concurrent writes in different orders, so replicas may differ forever. Stronger than `causal` and \
        `pram`. Values that are written several times take longer, because the check has to find out which write \
        each read returned.",
    time: TimeUse::None,
    weaker: Some(&["causal", "pram"]),
    decide: Decide::AllObjects(|subject, budget| decide(subject, budget, Demand::SessionCausal)),
};

pub(super) static CONVERGENCE: PropertyEntry = PropertyEntry {
    id: "causal-convergence",
    summary: "causal, and all processes agree on which of two concurrent writes is newer",
    documentation: "Causal convergence (CCv), also called causal+ consistency. There is one order of all writes, \
        which follows causality, and each read returns the latest value in this order of those that happened before \
        it. So replicas that have received the same writes are equal. Stronger than `causal` and than the session \
        guarantees. Values that are written several times take longer, because the check has to find out which \
        write each read returned.",
    time: TimeUse::None,
    weaker: Some(&["causal", "read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"]),
    decide: Decide::AllObjects(|subject, budget| decide(subject, budget, Demand::Converge)),
};

pub(super) static PRAM: PropertyEntry = PropertyEntry {
    id: "pram",
    summary: "each process sees the writes of every other process in the order in which they were made",
    documentation: "Pipelined RAM, also called FIFO consistency (Lipton and Sandberg 1988). For each process there \
        is an order of all writes and of its own reads, in which the operations of each process keep their order \
        and each read returns the latest value. What a writer had read before does not matter. Values that are \
        written several times take longer, because the check has to find out which write each read returned.",
    time: TimeUse::None,
    weaker: Some(&[]),
    decide: Decide::AllObjects(|subject, budget| decide(subject, budget, Demand::Session)),
};

fn decide(subject: &Subject<'_>, budget: &Budget, demand: Demand) -> Verdict {
    if let Ok(ops) = in_order(subject, budget)
        && let Some(holds) = by_real_time(subject, &ops, budget)
    {
        return holds;
    }
    let sessions = match Sessions::new(subject, Coverage::All, budget) {
        Ok(sessions) => sessions,
        Err(verdict) => return verdict,
    };
    let mut meter = budget.meter();
    let refuter = Refuter { subject, sessions: &sessions, demand, budget };
    match refuter.anywhere(&Schedule::new(subject.history, &sessions, budget), &mut meter) {
        Ok(Some(found)) => Verdict::Violated(vec![found]),
        Ok(None) => choices::decide(subject, &sessions, budget, ENGINE, &mut |sessions, meter| {
            Ok(Precedence::new(sessions, false).contradiction(demand, meter)?.is_some())
        }),
        Err(kind) => Verdict::Unknown(meter.cause(kind, "the order of reads and writes is not complete")),
    }
}

/// Up to so many reads and writes, a violation is explained from the whole history, which has the shortest proof.
const SHORT_HISTORY: usize = 512;

/// Finds contradictions among the reads whose write is known.
pub(super) struct Refuter<'a> {
    pub(super) subject: &'a Subject<'a>,
    pub(super) sessions: &'a Sessions,
    pub(super) demand: Demand,
    pub(super) budget: &'a Budget,
}

type Refuted = Result<Option<Counterexample>, CauseKind>;

impl Refuter<'_> {
    /// A contradiction, if there is any. Looks at as little of the history as it can.
    fn anywhere(&self, schedule: &Schedule<'_>, meter: &mut Meter<'_>) -> Refuted {
        if let Some(found) = self.at_conflicts(schedule, meter)? {
            return Ok(Some(found));
        }
        match schedule.decisive_part(self.demand) {
            Some(part) => self.in_part(&part, meter),
            None => self.in_whole(meter),
        }
    }

    /// A contradiction among the few operations that a schedule could not order.
    pub(super) fn at_conflicts(&self, schedule: &Schedule<'_>, meter: &mut Meter<'_>) -> Refuted {
        schedule.conflicts().find_map(|part| self.in_part(&part, meter).transpose()).transpose()
    }

    pub(super) fn in_whole(&self, meter: &mut Meter<'_>) -> Refuted {
        self.in_part(self.sessions, meter)
    }

    fn in_part(&self, part: &Sessions, meter: &mut Meter<'_>) -> Refuted {
        let precedence = Precedence::new(part, self.demand == Demand::All);
        let Some(proof) = precedence.contradiction(self.demand, meter)? else { return Ok(None) };
        if (part.touches.len() + 1..=SHORT_HISTORY).contains(&self.sessions.touches.len()) {
            let found = self.in_whole(meter)?;
            debug_assert!(found.is_some(), "a contradiction of a part is one of the whole");
            return Ok(found);
        }
        Ok(Some(explain(self.subject, part, &precedence, &proof, self.demand, self.budget)))
    }
}

/// The steps for minimizing a counterexample: about a second.
const SHRINK_STEPS: u64 = 1 << 24;

/// Reduces a proof to the operations that it needs, and puts it in words.
fn explain(
    subject: &Subject<'_>,
    sessions: &Sessions,
    precedence: &Precedence,
    proof: &[Step],
    demand: Demand,
    budget: &Budget,
) -> Counterexample {
    let atomic = demand == Demand::All;
    let mut ops: Vec<u32> = proof.iter().flat_map(|step| [step.from, step.to]).filter(|&node| node != START).collect();
    ops.iter_mut().for_each(|node| *node = precedence.op(*node));
    ops.sort_unstable();
    ops.dedup();
    let minimal = subject.minimize(&mut ops, budget, SHRINK_STEPS, |ops, meter| {
        Ok(Precedence::new(&sessions.only(ops), atomic).contradiction(demand, meter)?.is_some())
    });
    let part = Precedence::new(&sessions.only(&ops), atomic);
    let found = part.contradiction(demand, &mut Budget::default().meter()).ok().flatten();
    let (part, proof) = found.as_ref().map_or((precedence, proof), |found| (&part, &found[..]));
    let evidence = if atomic { evidence(subject, &ops, budget) } else { Vec::new() };
    ops.extend(&evidence);
    let mut because = tell(subject, part, proof, ops.len());
    let shows = evidence.into_iter().map(|from| {
        let text = format!("`{}` shows in which order the changes were applied", words(subject.history, from));
        Because { kind: "order-by-answers", from, to: None, text }
    });
    because.splice(1..1, shows);
    let failed = because[0].from;
    let history = subject.history;
    let failed_touch = sessions.touches.iter().find(|touch| touch.op == failed).expect("it read or wrote something");
    let object = sessions.objects[failed_touch.place as usize];
    ops.order_by_number(|&index| (history.operation(index).call, index));
    Counterexample {
        partition: subject.objects[object as usize].0.clone(),
        operations: ops,
        minimal,
        failed_at: Some(failed),
        because,
        engine: ENGINE,
        ..Counterexample::default()
    }
    .limited(subject.is_limited(minimal))
}

/// The further reads that a contradiction among `ops`, in ascending order, rests on. An append does not say which value it
/// extended; only reads do.
fn evidence(subject: &Subject<'_>, ops: &[u32], budget: &Budget) -> Vec<u32> {
    let Subject { history, model, objects, .. } = *subject;
    let is_shown = |op: &u32| ops.binary_search(op).is_ok();
    let involved: Vec<&Object> = objects.iter().filter(|(_, indices)| indices.iter().any(is_shown)).collect();
    if ops.iter().all(|&op| matches!(model.footprint(history, op), Ok(Some(_)))) {
        return Vec::new();
    }

    let is_further_read = |op: &u32| !is_shown(op) && model.only_reads(history, *op) == Ok(true);
    let suffice = |reads: &[u32]| {
        let is_kept = |op: &u32| reads.binary_search(op).is_ok() || !is_further_read(op);
        let objects: Vec<Object> =
            involved.iter().map(|(key, all)| (key.clone(), all.iter().copied().filter(is_kept).collect())).collect();
        let sessions = Sessions::new(&Subject { objects: &objects, ..*subject }, Coverage::Clear, budget).ok()?;
        let found = Precedence::new(&sessions.only(ops), true).contradiction(Demand::All, &mut budget.meter());
        Some(found.ok()?.is_some())
    };
    if suffice(&[]) != Some(false) {
        return Vec::new();
    }

    let mut reads: Vec<u32> = involved.iter().flat_map(|(_, all)| all).copied().filter(is_further_read).collect();
    reads.sort_unstable();
    crate::isolation::shrink(&mut reads, suffice);
    reads
}

/// The steps of a proof in words: first what is known, then what follows from it.
fn tell(subject: &Subject<'_>, precedence: &Precedence, proof: &[Step], count: usize) -> Vec<Because> {
    let history = subject.history;
    let quote = |node: u32| format!("`{}`", words(history, precedence.op(node)));
    // A read returns a value; an append or a successful swap replaces the one that it saw.
    let verb = |node: u32| match subject.model.only_reads(history, precedence.op(node)) {
        Ok(false) => "changed",
        _ => "returned",
    };
    let mut because = Vec::new();
    for step in proof {
        let same = step.from != START && precedence.op(step.from) == precedence.op(step.to);
        if same || matches!(step.why, Why::Start) {
            continue;
        }
        let (first, second) = (step.from, step.to);
        let (kind, from, to, text) = match step.why {
            Why::Start => continue,
            Why::Session => {
                let process = history.process(precedence.op(second) as usize);
                let text = format!("process {process} called {} after {}", quote(second), quote(first));
                ("session-order", second, Some(first), text)
            }
            Why::Reads => {
                let text = format!("{} {} the value of {}", quote(second), verb(second), quote(first));
                ("reads-from", second, Some(first), text)
            }
            Why::Missed { read } if second == START => {
                let text =
                    format!("{} {} the initial value, but {} came before it", quote(read), verb(read), quote(first));
                ("must-precede", first, Some(read), text)
            }
            Why::Missed { read } => {
                let (read_name, old, new) = (quote(read), quote(first), quote(second));
                let text = format!(
                    "{old} came before {read_name}, which {} the value of {new}, so {old} came before {new}",
                    verb(read)
                );
                ("must-precede", first, Some(read), text)
            }
            Why::Replaced { .. } => {
                let (read, new) = (quote(first), quote(second));
                let text = format!("{new} replaced the value that {read} {}, so {read} came before {new}", verb(first));
                ("must-precede", second, Some(first), text)
            }
        };
        because.push(Because { kind, from: precedence.op(from), to: to.map(|node| precedence.op(node)), text });
    }
    let from = because.last().map_or(precedence.op(proof[0].to), |step: &Because| step.to.unwrap_or(step.from));
    let text = format!("no valid order exists for these {count} operations");
    because.insert(0, Because { kind: "core", from, to: None, text });
    because
}
