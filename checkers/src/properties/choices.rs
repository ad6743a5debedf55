//! Decides histories in which a read could have seen several writes, because they wrote the same value.
//!
//! The search matches one read after the other with a write, and goes back when the reads so far contradict each other.
//! The likeliest match is the write that was called last before the read returned; it is tried first.

use super::Subject;
use super::sessions::{Sessions, Unclear, Version};
use crate::budget::{Budget, Meter};
use crate::verdict::{Because, CauseKind, Counterexample, Verdict, Witness};

/// Whether a history in which every read has its write violates a property.
pub(super) type Contradicts<'a> = dyn FnMut(&Sessions, &mut Meter<'_>) -> Result<bool, CauseKind> + 'a;

/// The steps for minimizing a counterexample: about a second.
const SHRINK_STEPS: u64 = 1 << 24;

/// The verdict on a history whose clear reads do not contradict each other.
pub(super) fn decide(
    subject: &Subject<'_>,
    sessions: &Sessions,
    budget: &Budget,
    engine: &'static str,
    contradicts: &mut Contradicts<'_>,
) -> Verdict {
    let mut meter = budget.meter();
    match fits(subject, sessions, contradicts, &mut meter) {
        Ok(true) => match &sessions.doubt {
            Some(cause) => Verdict::Unknown(cause.clone()),
            None => Verdict::Holds(Witness { engine, ..Witness::default() }),
        },
        Ok(false) => Verdict::Violated(vec![smallest(subject, sessions, budget, engine, contradicts)]),
        Err(kind) => {
            let count = sessions.unclear.len();
            Verdict::Unknown(meter.cause(kind, &format!("{count} reads could have seen several writes; none fits yet")))
        }
    }
}

/// Whether each read can be matched with a write.
fn fits(
    subject: &Subject<'_>,
    sessions: &Sessions,
    contradicts: &mut Contradicts<'_>,
    meter: &mut Meter<'_>,
) -> Result<bool, CauseKind> {
    let choices: Vec<Vec<Version>> = sessions.unclear.iter().map(|read| likely(subject, sessions, read)).collect();
    let mut check = |chosen: &[Version]| {
        meter.step((sessions.touches.len() + chosen.len()) as u64)?;
        contradicts(&sessions.choose(chosen), meter)
    };
    let mut chosen: Vec<Version> = choices.iter().map(|versions| versions[0]).collect();
    if chosen.is_empty() || !check(&chosen)? {
        return Ok(true);
    }
    // By read: which of its versions is tried.
    let mut tried: Vec<usize> = vec![0];
    chosen.clear();
    loop {
        let read = tried.len() - 1;
        let Some(&version) = choices[read].get(tried[read]) else {
            tried.pop();
            let Some(last) = tried.last_mut() else { return Ok(false) };
            *last += 1;
            chosen.pop();
            continue;
        };
        chosen.push(version);
        if check(&chosen)? {
            chosen.pop();
            tried[read] += 1;
        } else if chosen.len() == choices.len() {
            return Ok(true);
        } else {
            tried.push(0);
        }
    }
}

/// The versions that a read could have seen, the likeliest first.
fn likely(subject: &Subject<'_>, sessions: &Sessions, unclear: &Unclear) -> Vec<Version> {
    let ret = subject.history.operation(unclear.read.op).ret;
    let mut versions = unclear.versions.to_vec();
    versions.sort_by_key(|&version| {
        let write = sessions.writes[version as usize].map(|write| sessions.touches[write as usize].op);
        let call = write.map_or(i64::MIN, |op| subject.history.operation(op).call);
        (call > ret, std::cmp::Reverse(call))
    });
    versions
}

/// A small set of operations that no choice of writes explains.
fn smallest(
    subject: &Subject<'_>,
    sessions: &Sessions,
    budget: &Budget,
    engine: &'static str,
    contradicts: &mut Contradicts<'_>,
) -> Counterexample {
    let history = subject.history;
    let reads = sessions.unclear.iter().map(|unclear| &unclear.read);
    let mut ops: Vec<u32> = sessions.touches.iter().chain(reads).map(|touch| touch.op).collect();
    ops.sort_unstable();
    ops.dedup();
    let minimal = subject.minimize(&mut ops, budget, SHRINK_STEPS, |ops, meter| {
        Ok(!fits(subject, &sessions.only(ops), contradicts, meter)?)
    });
    let shown = |unclear: &&Unclear| ops.binary_search(&unclear.read.op).is_ok();
    let failed = sessions.unclear.iter().rfind(shown).unwrap_or(&sessions.unclear[0]).read;
    let text = format!("no valid order exists for these {} operations, whichever write each read returned", ops.len());
    ops.sort_unstable_by_key(|&op| (history.operation(op).call, op));
    Counterexample {
        partition: subject.objects[sessions.objects[failed.place as usize] as usize].0.clone(),
        operations: ops,
        minimal,
        failed_at: Some(failed.op),
        because: vec![Because { kind: "core", from: failed.op, to: None, text }],
        engine,
        ..Counterexample::default()
    }
    .limited(subject.is_limited(minimal))
}
