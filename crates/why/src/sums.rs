//! Where additions went astray among servers that each keep a sum.
//!
//! A sum shows no single addition, so none can be followed. But if the result is exactly the server's own additions plus one
//! field of the messages that it received, these messages are what it adds up, and they can be counted.
//!
//! The count says whether some were lost, there were too many, or the sum began anew at a restart.

use super::clues::Clues;
use super::content;
use super::place::{Ending, MAX_ADDITIONS, Place};
use super::route::Route;
use causet_checkers::history::{Status, Value};
use causet_execution::execution::{EventId, Party};
use causet_formats::json_value;
use causet_report::outcome::Confidence;
use std::collections::BTreeMap;

/// The maximum number of messages to a server that are read.
const MAX_MESSAGES: usize = 10 * MAX_ADDITIONS;

/// An event, and the amount that it carries.
type Term = (EventId, i128);

fn total<'t>(terms: impl IntoIterator<Item = &'t Term>) -> i128 {
    terms.into_iter().map(|(_, amount)| amount).sum()
}

pub(super) fn ending<'c>(clues: &'c Clues<'c>, answering: Party) -> Option<Ending<'c>> {
    let (history, execution, until) = (clues.history, clues.execution, clues.wrong.decision());
    let wrong = history.operation(clues.wrong.operation as u32);
    let result = i128::from(wrong.output.as_int().filter(|_| clues.anomaly.is_sum && history.len() <= MAX_ADDITIONS)?);
    let addition = |id: usize| {
        let operation = history.operation(id as u32);
        let amount = operation.input.as_int().filter(|_| operation.key == wrong.key)?;
        let delivery = Route::of(history, execution, id, false)?.deliveries.first().copied();
        Some((delivery.filter(|delivery| *delivery <= until)?, i128::from(amount)))
    };
    let (own, others): (Vec<Term>, Vec<Term>) =
        (0..history.len()).filter_map(addition).partition(|(at, _)| execution.events[*at].node == answering);
    let restart = clues.restarts(i64::MIN).rfind(|crash| crash.nodes[0] == answering);
    let is_of_this_life = |(at, _): &&Term| execution.events[*at].incarnation == execution.events[until].incarnation;
    let explain = |sent: Vec<Term>| {
        let receipts = |&(send, amount): &Term| execution.receipts(send).map(move |receive| (receive, amount));
        let received: Vec<Term> = sent.iter().flat_map(receipts).filter(|(at, _)| *at <= until).collect();
        if total(own.iter().chain(&received)) != result {
            let crash = restart.filter(|_| total(own.iter().chain(&received).filter(is_of_this_life)) == result)?;
            return Some((Place::Crash(crash, None), answering));
        }
        if received.len() > others.len() && total(&received) != total(&others) {
            return Some((Place::Surplus(received.last()?.0, received.len(), others.len()), answering));
        }
        let lost: Vec<&Term> = sent.iter().filter(|(send, _)| execution.receipts(*send).next().is_none()).collect();
        let last = lost.last().filter(|_| total(&sent) == total(&others) && total(lost.iter().copied()) != 0)?.0;
        Some((Place::Shortfall([lost[0].0, last], lost.len()), execution.events[last].node))
    };
    let (place, node) = numbers_sent_to(clues, answering).into_iter().find_map(explain)?;
    Some(Ending { place, node: Some(node), confidence: Confidence::Medium, write: None })
}

/// The least and the greatest sum that the additions allow, if the wrong result is not between them.
pub(super) fn missed_bounds(clues: &Clues<'_>) -> Option<[i128; 2]> {
    let (history, wrong) = (clues.history, clues.history.operation(clues.wrong.operation as u32));
    let result = i128::from(wrong.output.as_int().filter(|_| clues.anomaly.is_sum && history.initial().is_none())?);
    let [mut least, mut most] = [0, 0];
    for id in 0..history.len() {
        let other = history.operation(id as u32);
        if other.key != wrong.key || other.function == wrong.function || other.call > wrong.ret {
            continue;
        }
        let amount = i128::from(other.input.as_int().filter(|_| history.function(id) == "add")?);
        let is_due = other.status == Status::Ok && other.ret < wrong.call;
        least += if is_due { amount } else { amount.min(0) };
        most += if is_due { amount } else { amount.max(0) };
    }
    (!(least..=most).contains(&result)).then_some([least, most])
}

/// Tells whether the wrong result would be nearer to the allowed sums with the amount of an operation.
pub(super) fn may_lack(clues: &Clues<'_>) -> impl Fn(&usize) -> bool {
    let result = clues.history.operation(clues.wrong.operation as u32).output.as_int();
    let is_low = missed_bounds(clues).zip(result).map(|([least, _], result)| i128::from(result) < least);
    move |id| {
        let amount = clues.history.operation(*id as u32).input.as_int();
        amount.zip(is_low).is_none_or(|(amount, is_low)| (amount > 0) == is_low)
    }
}

/// For each name of a message and each of its fields: what other servers sent there before the wrong result.
fn numbers_sent_to(clues: &Clues<'_>, server: Party) -> Vec<Vec<Term>> {
    let execution = clues.execution;
    let is_to_it = |id: &EventId| execution.is_between_servers(*id) && execution.events[*id].to == Some(server);
    let mut fields: BTreeMap<(&str, String), Vec<Term>> = BTreeMap::new();
    for send in (0..=clues.wrong.decision()).filter(is_to_it).take(MAX_MESSAGES) {
        content::atoms(&json_value(execution.content(send)).unwrap_or_default(), &Value::Nil, &mut |atom| {
            if let Some(amount) = atom.value.as_int() {
                let terms = fields.entry((execution.events[send].label, atom.field.to_owned())).or_default();
                terms.push((send, amount.into()));
            }
        });
    }
    fields.into_values().collect()
}
