//! Recognizes a history with versions, and what kind of versions it has.
//!
//! Versions are `opaque` if they are ETags or not integers. They are `counted` in Jepsen's pairs, and if clients always
//! specify a version and never learn the new one. Otherwise they are `increasing`. If the data suggests counting and
//! only that is violated, the verdict is unknown until the option `versions` is set.

use super::shapes::{Condition, Layout, Op, Outcome, version, wrapped_value};
use crate::history::{History, Operation, Status, Value};
use crate::models::Options;
use crate::specification::call;
use crate::vocabulary::fields::{CONDITION, CONTENT, COUNTS, IF_NONE_MATCH, TAGS, VERSION};
use crate::vocabulary::outcomes::is_http_status;
use crate::vocabulary::ranges::LISTED_KEY;
use crate::vocabulary::{has_condition, named};
use std::collections::{BTreeMap, BTreeSet};

/// What the operations of a history show of its versions.
pub(crate) struct VersionSurvey {
    /// Values for the options `pairs`, `inputs`, `versions` and `etags`.
    pub(crate) options: Vec<(&'static str, Value)>,
    /// An operation with a version, if versions may be counted although that is not certain.
    pub(crate) may_count: Option<u32>,
    /// A read whose revision is that of a change of another key, so that it may be the revision of the whole store.
    pub(crate) foreign: Option<u32>,
    /// A change whose plain result may be no version: no other operation names one.
    pub(crate) unconfirmed: Option<u32>,
    /// A change with a condition that returned null, while others return "OK".
    pub(crate) unanswered: Option<u32>,
    /// A put that returned the version 0, while others return another and a change expects 0.
    pub(crate) from_zero: Option<u32>,
    /// The second change, if no operation has a version or a condition.
    pub(crate) unversioned: Option<u32>,
}

fn with_names<'h>(history: &'h History, names: &[&str]) -> impl Iterator<Item = &'h Operation> + Clone + use<'h> {
    let is_wanted: Vec<bool> = history.functions().iter().map(|name| names.contains(&name)).collect();
    history.operations().iter().filter(move |op| is_wanted[op.function as usize])
}

/// Which side of the pairs that reads return has the written values.
fn layout(history: &History) -> Layout {
    let reads = || with_names(history, &["get", "read"]).filter(|op| !op.output.is_nil());
    let writes = || with_names(history, &["put", "write"]);
    if reads().next().is_none() || reads().any(|op| op.output.as_pair().is_none()) {
        return Layout::Fields;
    }
    let is_unversioned = |op: &Operation| matches!(op.input.as_pair(), Some((Value::Nil, _)));
    if writes().next().is_some()
        && writes().all(is_unversioned)
        && reads().any(|op| op.output.as_pair().is_some_and(|pair| pair.0.as_int().is_some()))
    {
        return Layout::VersionFirst;
    }
    if writes().any(|op| op.input.as_list().is_some()) {
        return Layout::Fields;
    }
    let written: BTreeSet<_> = writes().map(|op| (&op.key, named(&op.input, CONTENT).unwrap_or(&op.input))).collect();
    let count = |layout: Layout| {
        let fits = |op: &&Operation| {
            layout
                .pair(&op.output)
                .is_some_and(|(version, value)| version.as_bool().is_none() && written.contains(&(&op.key, value)))
        };
        reads().filter(fits).count()
    };
    match count(Layout::VersionFirst).cmp(&count(Layout::ValueFirst)) {
        std::cmp::Ordering::Greater => Layout::VersionFirst,
        std::cmp::Ordering::Less => Layout::ValueFirst,
        std::cmp::Ordering::Equal => Layout::Fields,
    }
}

/// Whether `{"value": v}` is the input of a conditional put that lacks its condition. A read that returns such a map as the value
/// shows that it is a document.
fn has_wrapped_inputs(history: &History, layout: Layout) -> bool {
    let inputs = || with_names(history, &["put", "write", "cas"]).map(|op| &op.input);
    let failures = history.failures().iter().map(|op| &op.input);
    if !inputs().any(|input| wrapped_value(input).is_some()) || !inputs().chain(failures).any(has_condition) {
        return false;
    }

    let is_document = |index: u32| match layout.parse(&call(history, index), false) {
        Ok(Op::Get(Some((value, _)))) => wrapped_value(&value).is_some(),
        _ => false,
    };
    let is_twice_wrapped = |input: &Value| wrapped_value(input).and_then(wrapped_value).is_some();
    inputs().any(is_twice_wrapped) || !(0..history.len() as u32).any(is_document)
}

impl VersionSurvey {
    /// Whether a history has conditions, or versions beside the values. A document that is read as it was written has neither.
    pub(crate) fn recognizes(history: &History) -> bool {
        // Both are parts of lists or maps, so one pass settles a history of plain values.
        let is_nested = |value: &Value| matches!(value, Value::List(_) | Value::Map(_));
        if !history.operations().iter().any(|op| is_nested(&op.input) || is_nested(&op.output)) {
            return false;
        }

        let changes = || with_names(history, &["put", "write", "cas", "delete"]);
        let reads = || with_names(history, &["get", "read"]);
        let has_version = |value: &Value| named(value, VERSION).is_some();
        let is_versioned_entry = |entry: &Value| has_version(entry) && named(entry, LISTED_KEY).is_some();
        if with_names(history, &["list"])
            .any(|op| op.output.as_list().and_then(<[_]>::first).is_some_and(is_versioned_entry))
        {
            return true;
        }
        let is_read_as_written = |of: fn(&Operation) -> &Value| {
            let written: BTreeSet<_> = changes().map(|op| (&op.key, of(op))).collect();
            reads().any(|op| !op.output.is_nil() && written.contains(&(&op.key, &op.output)))
        };
        let is_conditional = |op: &Operation| named(&op.input, CONDITION).or(named(&op.input, IF_NONE_MATCH)).is_some();
        if changes().any(is_conditional) {
            let read: BTreeSet<&Value> = reads().take(100).map(|read| &read.output).collect();
            return !changes().any(|op| is_conditional(op) && read.contains(&op.input));
        }
        if layout(history) != Layout::Fields {
            let is_stored = changes().all(|op| op.input.as_list().is_none()) && is_read_as_written(|op| &op.output);
            return !is_stored;
        }
        if reads().any(|op| has_version(&op.output)) {
            return reads().any(|op| named(&op.output, CONTENT).is_some())
                && !is_read_as_written(|op| &op.input)
                && !is_read_as_written(|op| &op.output);
        }
        changes().any(|op| has_version(&op.output) && !has_version(&op.input))
    }

    pub(crate) fn of(history: &History, options: Options<'_>) -> Self {
        let layout = match options.get("pairs").and_then(Value::as_str) {
            Some("version-first") => Layout::VersionFirst,
            Some("value-first") => Layout::ValueFirst,
            Some("none") => Layout::Fields,
            _ => layout(history),
        };
        let unwraps = match options.get("inputs").and_then(Value::as_str) {
            Some("wrapped") => true,
            Some("plain") => false,
            _ => has_wrapped_inputs(history, layout),
        };
        let parse =
            |index: u32| Some((index, history.operation(index), layout.parse(&call(history, index), unwraps).ok()?));
        let ops: Vec<Parsed<'_>> = (0..history.len() as u32).filter_map(parse).collect();
        let has_name = |names: &[&str]| {
            ops.iter().any(|(_, op, _)| named(&op.input, names).or(named(&op.output, names)).is_some())
        };
        let versions = || ops.iter().flat_map(|(.., op)| <[_; 2]>::from(op.versions())).flatten();
        let is_tag = |entry: &Value| {
            named(entry, TAGS).is_some() || version(named(entry, VERSION)).is_some_and(|it| it.as_int().is_none())
        };
        let lists_tags = || with_names(history, &["list"]).any(|op| results(&op.output).take(1).any(is_tag));
        let (scheme, may_count) =
            if has_name(TAGS) || lists_tags() || versions().any(|version| version.as_int().is_none()) {
                ("opaque", false)
            } else {
                let is_jepsen =
                    with_names(history, &["write"]).any(|op| matches!(op.input.as_pair(), Some((Value::Nil, _))));
                // Clients that always state a version, and never learn the new one, can only count.
                let clients_count = has_name(COUNTS)
                    && ops.iter().all(|(.., op)| {
                        !matches!(
                            op,
                            Op::Change { condition: Condition::None, .. }
                                | Op::Change { outcome: Outcome::Applied(Some(_)), .. }
                        )
                    });
                match (is_jepsen, clients_count, has_name(COUNTS) && are_dense(&ops)) {
                    (true, ..) | (_, true, true) => ("counted", false),
                    (_, clients_count, are_dense) => ("increasing", clients_count || are_dense),
                }
            };
        let pairs = match layout {
            Layout::Fields => "none",
            Layout::VersionFirst => "version-first",
            Layout::ValueFirst => "value-first",
        };
        let stated = options.get("versions").and_then(Value::as_str).filter(|stated| *stated != "auto");
        let mut options = vec![("pairs", Value::str(pairs)), ("versions", Value::str(scheme))];
        if unwraps {
            options.push(("inputs", Value::str("wrapped")));
        }
        options.extend((stated.unwrap_or(scheme) == "opaque").then(|| ("etags", etags(history, &ops))));
        let is_open = stated.is_none();
        let has_conditions = ops.iter().any(|(.., op)| op.versions().1.is_some());
        Self {
            options,
            may_count: ops
                .iter()
                .find(|(.., op)| op.versions() != (None, None))
                .map(|op| op.0)
                .filter(|_| may_count && is_open),
            foreign: (is_open && scheme == "increasing" && !has_conditions).then(|| foreign(&ops)).flatten(),
            unconfirmed: is_open.then(|| unconfirmed(&ops)).flatten(),
            from_zero: from_zero(&ops),
            unanswered: unanswered(&ops),
            unversioned: (is_open && ops.len() == history.len()).then(|| unversioned(&ops)).flatten(),
        }
    }
}

type Parsed<'h> = (u32, &'h Operation, Op);

/// Whether the versions of the keys are about as large as the numbers of their changes.
fn are_dense(ops: &[Parsed<'_>]) -> bool {
    let (mut largest, mut changes) = (BTreeMap::<&Value, i64>::new(), 0);
    for (_, operation, op) in ops {
        let is_applied = matches!(op, Op::Change { outcome: Outcome::Applied(_), .. });
        changes += i128::from(is_applied || matches!(op, Op::Change { outcome: Outcome::Unknown, .. }));
        let (reported, expected) = op.versions();
        let version = reported.or(expected.filter(|_| is_applied)).and_then(Value::as_int).unwrap_or(0);
        let known = largest.entry(&operation.key).or_default();
        *known = version.max(*known);
    }
    largest.into_values().map(i128::from).sum::<i128>() <= changes + changes / 4 + 1
}

/// For each version that a condition names, the values that it was seen with.
fn etags(history: &History, ops: &[Parsed<'_>]) -> Value {
    let expected: BTreeSet<&Value> = ops.iter().filter_map(|(.., op)| op.versions().1).collect();
    let mut values: BTreeMap<&Value, BTreeSet<&Value>> = BTreeMap::new();
    for (.., op) in ops {
        if let (Op::Get(Some((value, _))) | Op::Change { value: Some(value), .. }, (Some(version), _)) =
            (op, op.versions())
            && expected.contains(version)
        {
            values.entry(version).or_default().insert(value);
        }
    }
    // Reads of several keys may show a version with yet another value.
    for entry in with_names(history, &["list", "multi-get"]).flat_map(|op| results(&op.output)) {
        let entry = entry.as_pair().map_or(entry, |(_, entry)| entry);
        if let Some((value, version)) = named(entry, CONTENT).zip(version(named(entry, VERSION)))
            && let Some(values) = values.get_mut(&version)
        {
            values.insert(value);
        }
    }
    Value::map(values.into_iter().map(|(version, values)| (version.clone(), Value::list(values.into_iter().cloned()))))
}

/// The items of a list, or the values of a map.
fn results(output: &Value) -> impl Iterator<Item = &Value> {
    let pairs = if let Value::Map(pairs) = output { &pairs[..] } else { &[] };
    output.as_list().unwrap_or_default().iter().chain(pairs.iter().map(|(_, value)| value))
}

fn foreign(ops: &[Parsed<'_>]) -> Option<u32> {
    let changes = ops.iter().filter(|(.., op)| matches!(op, Op::Change { .. }));
    let mut keys: BTreeMap<&Value, &Value> = BTreeMap::new();
    for (version, key) in changes.filter_map(|(_, operation, op)| Some((op.versions().0?, &operation.key))) {
        // Then each key has versions of its own.
        if keys.insert(version, key).is_some_and(|other| other != key) {
            return None;
        }
    }
    let is_foreign = |(_, operation, op): &&Parsed<'_>| matches!(op, Op::Get(Some((value, Some(version)))) if !value.is_nil() && keys.get(version).is_some_and(|key| **key != operation.key));
    ops.iter().find(is_foreign).map(|op| op.0)
}

fn from_zero(ops: &[Parsed<'_>]) -> Option<u32> {
    let puts =
        || ops.iter().filter(|(.., op)| matches!(op, Op::Change { value: Some(_), outcome: Outcome::Applied(_), .. }));
    ops.iter().find(|(.., op)| matches!(op, Op::Change { condition: Condition::Absent, .. }))?;
    puts().find(|(.., op)| op.versions().0.is_some())?;
    puts().find(|(_, operation, _)| named(&operation.output, VERSION) == Some(&Value::Int(0))).map(|op| op.0)
}

fn unanswered(ops: &[Parsed<'_>]) -> Option<u32> {
    let puts = || ops.iter().filter(|(.., op)| matches!(op, Op::Change { value: Some(_), .. }));
    puts().find(|(_, operation, _)| operation.output.as_str() == Some("OK"))?;
    let is_blank = |(_, operation, op): &&Parsed<'_>| {
        operation.status == Status::Ok
            && operation.output.is_nil()
            && !matches!(op, Op::Change { condition: Condition::None, .. })
    };
    puts().find(is_blank).map(|op| op.0)
}

fn unversioned(ops: &[Parsed<'_>]) -> Option<u32> {
    let is_plain = |(.., op): &Parsed<'_>| {
        op.versions() == (None, None) && matches!(op, Op::Get(_) | Op::Change { condition: Condition::None, .. })
    };
    let mut applied = ops.iter().filter(|(.., op)| matches!(op, Op::Change { outcome: Outcome::Applied(_), .. }));
    applied.nth(1).filter(|_| ops.iter().all(is_plain)).map(|op| op.0)
}

fn unconfirmed(ops: &[Parsed<'_>]) -> Option<u32> {
    let is_plain = |(_, operation, op): &&Parsed<'_>| {
        matches!(op, Op::Change { outcome: Outcome::Applied(Some(_)), .. })
            && operation.status == Status::Ok
            && !matches!(operation.output, Value::Map(_) | Value::List(_))
    };
    let plain = || ops.iter().filter(is_plain);
    let first = plain().next()?.0;
    let results: BTreeSet<&Value> = plain().filter_map(|(.., op)| op.versions().0).collect();
    let mut others = ops
        .iter()
        .filter_map(|(.., op)| if matches!(op, Op::Get(_)) { op.versions().0 } else { op.versions().1 })
        .peekable();
    let is_unnamed = others.peek().is_some() && !others.any(|version| results.contains(version));
    (is_unnamed || results.iter().all(|result| is_http_status(result))).then_some(first)
}
