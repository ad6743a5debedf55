//! A retry or a redelivery takes effect twice: both attempts insert a row, or increment one.

use crate::conflicts::{Conflicts, effect};
use crate::cycle::{Cycle, Doubts, Edge, Relation};
use crate::findings::Findings;
use crate::request::{MAX_DISTANCE, Request, Step};
use crate::rows::Overlap;
use causet_report::outcome::{MissingFact, RaceKind};
use causet_traces::statements::{SqlOperand, SqlVerb};
use causet_traces::transactions::digest;
use foldhash::HashMap;

pub(super) fn find<'a>(conflicts: &Conflicts<'a>, findings: &mut Findings<'a>) {
    let mut last_attempts: HashMap<u64, &'a Request> = HashMap::default();
    for second in conflicts.requests().filter(|request| request.writes().next().is_some()) {
        let Some(first) = task_of(conflicts, second).and_then(|task| last_attempts.insert(task, second)) else {
            continue;
        };

        // A proxy retries within one call, and a client after a call has failed.
        let has_failed = conflicts.cause_of(first).is_some_and(|sent| sent.call.has_failed);
        if first.delivery.is_some() || first.causes == second.causes || has_failed {
            findings.add(repeated_effect(first, second));
        }
    }
}

/// A hash that is equal for the deliveries of one message to one handler, and for one request's calls of one URL.
pub(super) fn task_of(conflicts: &Conflicts<'_>, request: &Request) -> Option<u64> {
    let Some(message) = &request.delivery else {
        let sent = conflicts.cause_of(request)?;
        return Some(digest((&request.handler, sent.request.key, sent.call.target)));
    };
    let id = message.id.or_else(|| conflicts.cause_of(request).map(|sent| sent.call.span_id))?;
    Some(digest((&request.handler, message.channel, message.group, id)))
}

fn repeated_effect<'a>(first: &'a Request, second: &'a Request) -> Option<Cycle<'a>> {
    // An attempt that omits a write of the first has recognized the repetition. What it still writes is a log.
    let mut again = second.writes().take(MAX_DISTANCE);
    let pairs = first.writes().take(MAX_DISTANCE).map(|write| {
        Some((write, again.find(|other| other.is_like(&write) && other.site.server == write.site.server)?))
    });
    let pairs: Vec<(Step<'a>, Step<'a>)> = pairs.collect::<Option<_>>()?;
    // What both attempts write before the first one fails may be a log too.
    let are_complete = Doubts::unless(again.next().is_none(), MissingFact::Use);

    Cycle::best(pairs.into_iter().filter(|(write, repeat)| adds_up(*write, *repeat)).map(|(write, repeat)| {
        let has_id = first.delivery.as_ref().is_some_and(|message| message.id.is_some());
        let identity = Doubts::unless(has_id || write.repeats(&repeat), MissingFact::Identity);
        let edges = vec![Edge::new(write, Relation::Repeated, repeat)];
        Cycle::new(
            RaceKind::AppliedTwice,
            &write.site.object,
            edges,
            identity | are_complete | effect(write) | effect(repeat),
        )
    }))
}

fn adds_up(write: Step<'_>, repeat: Step<'_>) -> bool {
    let is_replaced =
        repeat.earlier().any(|step| step.verb() == SqlVerb::Delete && step.selects(&write) != Overlap::Apart);
    match write.verb() {
        _ if is_replaced => false,
        // A conflict clause only helps if the key is the same in both attempts.
        SqlVerb::Insert if repeat.may_be_void() && repeat.used().conditions.is_empty() => {
            !repeat.used().has_subquery && write.writes_same(&repeat) == Some(false)
        }
        SqlVerb::Insert if repeat.may_be_void() => repeat.selects(&write) == Overlap::Apart,
        SqlVerb::Insert => true,
        // Counters in Redis, such as those of rate limits, are meant to count attempts.
        SqlVerb::Update if !write.is_key_value() && !repeat.may_be_void() => {
            write.changes().any(|change| change.value == SqlOperand::Increment)
                && write.meets(&repeat) == Overlap::Certain
        }
        _ => false,
    }
}
