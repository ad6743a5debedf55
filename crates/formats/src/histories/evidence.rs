//! What the first records of a history show about the usual roles of its fields.

use super::cells::name_of;
use crate::options::history::{HistoryMapping, Meaning};
use crate::text::names::{field, fields, leaves, plain_name, word};
use causet_checkers::history::Value;
use causet_checkers::vocabulary::fields::{CONDITION, IF_NONE_MATCH, VERSION_BESIDE};
use causet_checkers::vocabulary::is_unset;
use causet_checkers::vocabulary::operations::{EXCHANGES, GETS, is_acquire, is_put};
use std::collections::BTreeSet;

#[derive(Default)]
pub(super) struct Evidence {
    /// The names of the versions beside the input and the output that are results.
    pub(super) result_versions: Vec<&'static str>,
    /// Whether the versions in structs are in use.
    pub(super) has_struct_versions: bool,
    pub(super) has_leases: bool,
    /// `versioned-kv` has no `append`.
    pub(super) has_appends: bool,
    /// Whether there are keys with values: a set has a `remove` too.
    pub(super) has_puts: bool,
    /// Whether puts answer `OK`, so that null is the answer of one that was refused, as in Redis.
    pub(super) puts_say_ok: bool,
}

pub(super) fn last_name(path: &str) -> String {
    plain_name(path.rsplit('.').next().unwrap_or(path))
}

/// Whether the `etag` of a change is the one in its response, as in the logs of object stores. One that a change expects would have
/// been in an earlier record, and can't stand beside another condition.
fn is_etag_a_result(mapping: &HistoryMapping, sample: &[Value], is_get: &dyn Fn(&&Value) -> bool) -> bool {
    if mapping.roles.keys().any(|path| last_name(path) == "etag") {
        return false;
    }

    let is_set = |record: &Value, name: &str| field(record, name).is_some_and(|value| !is_unset(value));
    if !sample.iter().any(|record| is_set(record, "etag")) {
        return false;
    }

    let mut shown: BTreeSet<&Value> = BTreeSet::new();
    let (mut changes, mut new) = (0, 0);
    for record in sample {
        if let Some(etag) = field(record, "etag").filter(|etag| !is_unset(etag) && !is_get(&record)) {
            if CONDITION.iter().chain(IF_NONE_MATCH).any(|name| is_set(record, name)) {
                return true;
            }
            changes += 1;
            new += usize::from(!shown.contains(etag) && etag.as_str() != Some("*"));
        }
        shown.extend(leaves(fields(record)).into_iter().map(|(_, value)| value));
    }
    2 * new > changes
}

impl Evidence {
    pub(super) fn of(mapping: &HistoryMapping, sample: &[Value]) -> Self {
        let name = |record: &Value| {
            let name = name_of(mapping, record).ok()??;
            Some(plain_name(mapping.function(&name)))
        };
        let names: BTreeSet<String> = sample.iter().filter_map(name).collect();
        let is_get = |record: &&Value| name(record).is_some_and(|name| GETS.contains(&&*name));
        let set = |record: &Value, name: &str| field(record, name).filter(|value| !is_unset(value)).cloned();
        let conditions: BTreeSet<Value> =
            sample.iter().flat_map(|record| CONDITION.iter().filter_map(move |name| set(record, name))).collect();
        let is_result = |version: &&str| {
            if *version == "etag" && is_etag_a_result(mapping, sample, &is_get) {
                return true;
            }

            let versioned = |record: &Value| {
                let paths = [&mapping.input, &mapping.output, &mapping.value].into_iter().flatten();
                let mut values = paths.flat_map(|paths| paths.all()).filter_map(|path| field(record, path));
                let version = set(record, version)?;
                Some((values.find(|value| !value.is_nil()).cloned(), version))
            };
            let read: BTreeSet<_> = sample.iter().filter(is_get).filter_map(versioned).collect();
            let written: BTreeSet<_> = sample.iter().filter(|record| !is_get(record)).filter_map(versioned).collect();
            let versions: BTreeSet<&Value> = read.iter().chain(&written).map(|(_, version)| version).collect();
            // That of a program or a schema is constant, or has dots.
            let is_of_data =
                versions.len() > 1 && versions.iter().all(|it| it.as_str().is_none_or(|text| !text.contains('.')));
            // In a change, it may also be the version that was expected.
            let is_read_back = !read.is_empty() && 2 * read.intersection(&written).count() > read.len();
            versions.iter().any(|version| conditions.contains(*version))
                && (is_of_data || read.len() + written.len() == 1)
                || is_of_data && is_read_back
        };
        let mut nested: Vec<(String, &Value)> = Vec::new();
        for (name, value) in sample.iter().flat_map(fields) {
            nested.extend(
                fields(value)
                    .chain(name.contains('.').then_some((name, value)))
                    .map(|(name, value)| (last_name(name), value)),
            );
        }
        let versions: BTreeSet<&Value> =
            nested.iter().filter(|(name, _)| VERSION_BESIDE.contains(&&**name)).map(|(_, value)| *value).collect();
        let says_ok = |record: &Value| {
            let paths = [&mapping.output, &mapping.value].into_iter().flatten().flat_map(|paths| paths.all());
            let is_call = mapping.kind.as_ref().and_then(|path| mapping.meaning(&word(field(record, path)?)?));
            is_call != Some(Meaning::Invoke)
                && name(record).is_some_and(|name| is_put(&name))
                && paths.take(1).any(|path| field(record, path).and_then(Value::as_str) == Some("OK"))
        };
        Self {
            has_puts: names.iter().any(|name| is_put(name) || EXCHANGES.contains(&&**name)),
            puts_say_ok: sample.iter().any(says_ok),
            result_versions: VERSION_BESIDE.iter().copied().filter(is_result).collect(),
            has_struct_versions: versions.len() > 1 || nested.iter().any(|(name, _)| name == "err"),
            has_leases: names.iter().any(|name| is_acquire(name)),
            has_appends: names.contains("append"),
        }
    }
}
