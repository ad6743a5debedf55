//! Verifies an order that the search found by executing the transactions in it. This works on the recorded steps and
//! values, and uses none of the dependencies that the search relied on.
//!
//! The validator of linearizations cannot do this. It gives each operation one moment, but under snapshot isolation a
//! transaction has two, and other transactions commit between them.

use super::levels::LevelScope;
use super::transactions::{NONE, Transactions};
use crate::history::{Action, LIST, NIL, Status, Step, Value};

/// A transaction reads at its start, and its writes take effect at its commit.
#[derive(Clone, Copy, Debug)]
pub(super) enum Event {
    Start(u32),
    Commit(u32),
}

/// Whether the events are an execution under snapshot isolation, and a serial one if `is_serial`.
pub(super) fn is_valid(transactions: &Transactions<'_>, events: &[Event], is_serial: bool, scope: LevelScope) -> bool {
    let is_alone = |pair: &[Event]| matches!(pair, [Event::Start(a), Event::Commit(b)] if a == b);
    (!is_serial || events.chunks(2).all(is_alone))
        && is_complete(transactions, events)
        && respects(transactions, events, scope)
        && executes(transactions, events)
}

/// Whether each transaction that succeeded starts and then commits once, and none that failed.
fn is_complete(transactions: &Transactions<'_>, events: &[Event]) -> bool {
    let mut counts = vec![0u8; transactions.len()];
    for event in events {
        let (transaction, earlier) = match *event {
            Event::Start(transaction) => (transaction, 0),
            Event::Commit(transaction) => (transaction, 1),
        };
        if std::mem::replace(&mut counts[transaction as usize], earlier + 1) != earlier {
            return false;
        }
    }
    counts.into_iter().zip(0..).all(|(count, transaction)| match transactions.history.operation(transaction).status {
        Status::Ok => count == 2,
        Status::Info => count != 1,
        Status::Fail => count == 0,
    })
}

/// Whether no transaction starts before the commit of one that precedes it in its session or in real time.
fn respects(transactions: &Transactions<'_>, events: &[Event], scope: LevelScope) -> bool {
    // Of those that have started: the last call, and by session the transaction that was called last.
    let mut last_call = i64::MIN;
    let mut latest = vec![NONE; transactions.history.processes().len()];
    events.iter().all(|event| match *event {
        Event::Start(transaction) => {
            let span = transactions.span(transaction);
            let latest = &mut latest[span.session as usize];
            if *latest == NONE || (transactions.span(*latest).call, *latest) < (span.call, transaction) {
                *latest = transaction;
            }
            last_call = last_call.max(span.call);
            true
        }
        Event::Commit(transaction) => {
            let span = transactions.span(transaction);
            (scope < LevelScope::Time || span.ret >= last_call)
                && (scope < LevelScope::Session || !transactions.is_before(transaction, latest[span.session as usize]))
        }
    })
}

/// Whether all reads return what was recorded, and no two transactions that overlap write the same key.
fn executes(transactions: &Transactions<'_>, events: &[Event]) -> bool {
    let steps = transactions.history.steps();
    // By key: all values that were written, and the transaction that is about to write more.
    let old_elements = |key: u32| {
        let trunk = transactions.trunks.get(key).iter().map(|&version| transactions.version(version));
        trunk.take_while(|version| version.writer == NONE).map(|version| version.value).collect()
    };
    let mut state: Vec<Vec<u32>> = (0..steps.keys.len() as u32).map(old_elements).collect();
    let mut pending: Vec<(u32, Vec<u32>)> = vec![(NONE, Vec::new()); steps.keys.len()];
    for event in events {
        let (Event::Start(transaction) | Event::Commit(transaction)) = *event;
        let is_recorded = transactions.history.operation(transaction).status == Status::Ok;
        for step in steps.of(transaction as usize).unwrap_or_default() {
            let (committed, (writer, own)) = (&mut state[step.key as usize], &mut pending[step.key as usize]);
            match (event, step.action) {
                (Event::Start(_), Action::Read) => {
                    let own = if *writer == transaction { &own[..] } else { &[] };
                    if is_recorded && !returns(transactions, step, committed, own) {
                        return false;
                    }
                }
                (Event::Start(_), _) if *writer != NONE && *writer != transaction => return false,
                (Event::Start(_), _) => {
                    *writer = transaction;
                    own.push(step.value);
                }
                (Event::Commit(_), Action::Read) => {}
                (Event::Commit(_), _) => {
                    *writer = NONE;
                    committed.append(own);
                }
            }
        }
    }
    true
}

/// Whether a read is right after these committed writes and its transaction's own.
fn returns(transactions: &Transactions<'_>, read: &Step, committed: &[u32], own: &[u32]) -> bool {
    let steps = transactions.history.steps();
    let key = &steps.keys[read.key as usize];
    if key.has(Action::Append) {
        let items = if read.value == NIL { &[] } else { steps.lists.get(read.value & !LIST) };
        return items.iter().eq(committed.iter().chain(own));
    }
    match own.last().or(committed.last()) {
        Some(&value) => value == read.value,
        None if key.initial.is_some() => key.initial == Some(read.value),
        // In a running system, each row has a start of its own.
        None if transactions.history.begins_late() && transactions.keys[read.key as usize].is_known => {
            read.value == transactions.version(transactions.keys[read.key as usize].initial).value
        }
        None => {
            let value = steps.value(read.value);
            // A key that nobody writes may be a list.
            value == *transactions.start || !key.has(Action::Write) && value.as_list().is_some_and(<[Value]>::is_empty)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Event::{Commit, Start};
    use super::*;
    use crate::history::{Complete, Completion, HistoryBuilder};

    #[test]
    fn only_executions_pass() {
        let mut builder = HistoryBuilder::new();
        let txns = [("a", "w", 1), ("a", "w", 2), ("b", "r", 1)];
        for ((process, action, value), at) in txns.into_iter().zip(0..) {
            let input = Value::list([Value::list([action.into(), Value::Int(0), Value::Int(value)])]);
            let (call, ret, completion) = (2 * at, Some(2 * at + 1), Completion::Ok(input.clone()));
            let complete = Complete { process, function: "txn", key: Value::Nil, input, call, ret, completion };
            builder.operation(complete).unwrap();
        }
        let history = builder.finish();
        let transactions = Transactions::new(&history, None, None).unwrap();
        let scopes = |order: &[u32]| {
            let events: Vec<Event> = order.iter().flat_map(|&one| [Start(one), Commit(one)]).collect();
            let scopes = [LevelScope::Plain, LevelScope::Session, LevelScope::Time];
            scopes.map(|scope| is_valid(&transactions, &events, true, scope))
        };
        assert_eq!(scopes(&[0, 2, 1]), [true, true, false]);
        assert_eq!(scopes(&[1, 0, 2]), [true, false, false]);
        for wrong in [&[0, 1, 2][..], &[2, 0, 1], &[0, 2], &[0, 2, 1, 1]] {
            assert_eq!(scopes(wrong), [false; 3], "{wrong:?}");
        }
        let rules = |events: [Event; 6]| {
            [false, true].map(|is_serial| is_valid(&transactions, &events, is_serial, LevelScope::Plain))
        };
        assert_eq!(rules([Start(0), Commit(0), Start(1), Start(2), Commit(1), Commit(2)]), [true, false]);
        assert_eq!(rules([Start(0), Start(1), Commit(0), Start(2), Commit(1), Commit(2)]), [false, false]);
    }
}
