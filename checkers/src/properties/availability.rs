//! Availability: operations succeed. A system that refuses every request satisfies every consistency level.

use super::{Decide, PropertyEntry, TimeUse};
use crate::history::{History, Status};
use crate::order::Sort;
use crate::verdict::{Because, Counterexample, Verdict, Witness};

const ENGINE: &str = "counting";

/// Operations with which Jepsen controls its clients; they are not meant to succeed.
const CONTROLS: [&str; 2] = ["crash", "debug-topic-partitions"];

/// The maximum number of unsuccessful operations that are shown.
const MAX_SHOWN: usize = 3;

pub(super) static ENTRY: PropertyEntry = PropertyEntry {
    id: "available",
    summary: "each kind of operation succeeded at least once",
    documentation: "For each function that was called, such as `read`, at least one call neither failed nor timed out. \
        Maelstrom requires this of every run, as Jepsen's checker `stats` does: without it, a test proves nothing about \
        that function. It works for every model.",
    time: TimeUse::None,
    weaker: None,
    decide: Decide::History(|history| decide(history, |unsuccessful, all| unsuccessful == all)),
};

pub(super) static TOTAL: PropertyEntry = PropertyEntry {
    id: "totally-available",
    summary: "every operation succeeded",
    documentation: "No call failed, timed out or was still pending when the recording ended. Maelstrom requires this with \
        `--availability total`. It works for every model.",
    time: TimeUse::None,
    weaker: None,
    decide: Decide::History(|history| decide(history, |unsuccessful, _| unsuccessful > 0)),
};

/// `is_too_many` gets the number of unsuccessful calls of a function, and that of all its calls.
fn decide(history: &History, is_too_many: fn(usize, usize) -> bool) -> Verdict {
    let mut calls = vec![(Vec::new(), 0); history.functions().len()];
    for index in history.by_call() {
        let op = history.operation(index as u32);
        let (unsuccessful, all) = &mut calls[op.function as usize];
        unsuccessful.extend((op.status != Status::Ok).then_some(index as u32));
        *all += 1;
    }
    let mut example = Counterexample { engine: ENGINE, ..Counterexample::default() };
    for (name, (unsuccessful, all)) in history.functions().iter().zip(calls) {
        let Some(&from) = unsuccessful.first() else { continue };
        if is_too_many(unsuccessful.len(), all) && !CONTROLS.contains(&name) {
            let failed = unsuccessful.iter().filter(|&&index| history.operation(index).status == Status::Fail).count();
            let (succeeded, pending) = (all - unsuccessful.len(), unsuccessful.len() - failed);
            let text =
                format!("{succeeded} of {all} calls of `{name}` succeeded: {failed} failed, {pending} timed out");
            example.because.push(Because { kind: "unavailable", from, to: None, text });
            example.failed_at.get_or_insert(from);
            example.operations.extend(unsuccessful.iter().take(MAX_SHOWN));
        }
    }
    example.operations.order_by_number(|&index| history.operation(index).call);
    match example.because.is_empty() {
        true => Verdict::Holds(Witness { engine: ENGINE, ..Witness::default() }),
        false => Verdict::Violated(vec![example]),
    }
}
