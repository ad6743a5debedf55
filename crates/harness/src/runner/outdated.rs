//! Whether a final read misses an acknowledged write. Where reads may lag, the checked properties allow that for ever.

use causet_checkers::history::Value;
use causet_systems::node::{Performed, Response};
use std::collections::BTreeMap;

/// Whether a read of a register, of lists or of logs, made after all writes, misses one that was acknowledged.
pub(super) fn is_outdated<'a>(read: &Performed, history: impl Iterator<Item = &'a Performed> + Clone) -> bool {
    let Response::Ok(output) = &read.outcome else { return false };
    let acknowledged = history.clone().filter(|of| matches!(of.outcome, Response::Ok(_)));
    if read.operation.function == "txn" {
        return steps(output, "r").any(|(key, list)| {
            let list = list.as_list().unwrap_or_default();
            let mut appends = acknowledged.clone().flat_map(|of| steps(&of.operation.input, "append"));
            appends.any(|(to, element)| to == key && !list.contains(element))
        });
    }
    if matches!(&*read.operation.function, "poll" | "assign") {
        return read.operation.function == "poll" && has_unpolled(acknowledged);
    }
    let is_of_key = |of: &&Performed| of.operation.key == read.operation.key;
    let writes = acknowledged.filter(is_of_key).filter(|of| written(of).is_some());
    let Some(last_call_ns) = writes.map(|of| of.call_ns).max() else { return false };
    // Each value is written once. A write with an unknown outcome may have been the last one.
    match history.filter(is_of_key).find(|of| written(of) == Some(output)) {
        Some(source) => source.return_ns.is_some_and(|return_ns| return_ns < last_call_ns),
        None => true,
    }
}

/// Whether a log has an acknowledged message beyond the last one that any client has polled.
fn has_unpolled<'a>(acknowledged: impl Iterator<Item = &'a Performed>) -> bool {
    let offset = |message: &Value| message.as_pair().and_then(|(offset, _)| offset.as_int());
    // By key: the highest offset that was sent, and the highest that was polled.
    let mut highest: BTreeMap<&Value, (Option<i64>, Option<i64>)> = BTreeMap::new();
    for of in acknowledged {
        let Response::Ok(output) = &of.outcome else { continue };
        match output.as_list().and_then(|steps| steps.first()?.as_list()) {
            Some([_, key, message]) => {
                let (sent, _) = highest.entry(key).or_default();
                *sent = offset(message).max(*sent);
            }
            Some([_, Value::Map(batches)]) => {
                for (key, batch) in batches.iter() {
                    let (_, polled) = highest.entry(key).or_default();
                    *polled = batch.as_list().unwrap_or_default().iter().filter_map(offset).max().max(*polled);
                }
            }
            _ => {}
        }
    }
    highest.values().any(|(sent, polled)| sent > polled)
}

/// The key and the value of each step of a transaction that has this function.
fn steps<'a>(transaction: &'a Value, function: &'a str) -> impl Iterator<Item = (&'a Value, &'a Value)> {
    transaction.as_list().unwrap_or_default().iter().filter_map(move |step| match step.as_list()? {
        [name, key, value] if name.as_str() == Some(function) => Some((key, value)),
        _ => None,
    })
}

/// The value that an operation on a register may have written.
fn written(performed: &Performed) -> Option<&Value> {
    match (&*performed.operation.function, &performed.outcome) {
        (_, Response::Fail | Response::Ok(Value::Bool(false))) => None,
        ("write", _) => Some(&performed.operation.input),
        ("cas", _) => performed.operation.input.as_list()?.last(),
        _ => None,
    }
}
