//! Proposes `[spans]` for a table, for `causet init --from`. It guesses from names and values, because a person reviews the result.

use super::mapping::stated_unit;
use super::outcome::{Indicator, is_clear, is_defined, is_error_like};
use super::parents::is_parent_like;
use super::roles::{Role, role_of};
use super::span::flattened;
use super::vendors;
use crate::options::history::OneOrMore;
use crate::options::spans::SpanMapping;
use crate::text::names::{field, fields, leaves, words_of};
use crate::text::times::magnitude;
use causet_checkers::history::Value;
use std::collections::BTreeSet;

const MAX_SAMPLES: usize = 8;
const TRACE_WORDS: &str = "trace traceid correlation tid request req";

/// The first records, and their fields that have no meaning yet.
struct Columns<'r> {
    records: &'r [Value],
    free: Vec<String>,
}

impl<'r> Columns<'r> {
    fn values(&self, path: &str) -> Vec<&'r Value> {
        let values = self.records.iter().filter_map(|record| field(record, path));
        values.filter(|value| !value.is_nil() && value.as_str() != Some("")).collect()
    }

    /// Whether a field has texts that another one repeats in other records of the same trace, as it would for parents.
    fn is_referred_to(&self, path: &str, trace: &str) -> bool {
        let key = |record: &'r Value, path: &str| {
            Some((field(record, trace)?, field(record, path)?.as_str().filter(|text| !text.is_empty())?))
        };
        let own: BTreeSet<_> = self.records.iter().filter_map(|record| key(record, path)).collect();
        let refers = |other: &String| {
            let is_reference = |record: &&'r Value| {
                key(record, other).is_some_and(|to| own.contains(&to) && key(record, path) != Some(to))
            };
            2 * self.records.iter().filter(is_reference).count() > self.values(other).len()
        };
        own.len() == self.records.len() && self.free.iter().any(refers)
    }

    fn take(&mut self, fits: impl Fn(&Self, &str) -> bool) -> Option<String> {
        let at = self.free.iter().position(|path| fits(self, path))?;
        Some(self.free.remove(at))
    }

    /// The field with a usual name of the role, or else with the first of some words that any has.
    fn named(&mut self, role: Role, words: &str) -> Option<String> {
        self.take(|_, path| role_of(path) == Some(role)).or_else(|| {
            let has = |path: &str, word: &str| words_of(path).iter().any(|own| own == word);
            words.split(' ').find_map(|word| self.take(|_, path| has(path, word) && !is_parent_like(path)))
        })
    }
}

/// Whether a plain field of this record would be proposed as the id of its trace.
pub(crate) fn names_its_trace(record: &Value) -> bool {
    let plain = fields(record).filter(|(_, value)| !matches!(value, Value::List(_) | Value::Map(_)));
    let free = plain.map(|(name, _)| name.to_owned()).collect();
    Columns { records: std::slice::from_ref(record), free }.named(Role::TraceId, TRACE_WORDS).is_some()
}

/// The section for these records; `None` if they have no ids of traces and spans.
pub(crate) fn proposed(records: &[Value]) -> Option<String> {
    if records.first().is_some_and(vendors::is_record) {
        return Some("# The fields of this export are known.\n[spans]\n".to_owned());
    }
    let mut columns = Columns { records, free: Vec::new() };
    for (path, _) in records.iter().flat_map(|record| leaves(fields(record))) {
        if !columns.free.contains(&path) {
            columns.free.push(path);
        }
    }
    let trace = columns.named(Role::TraceId, TRACE_WORDS)?;
    if columns.values(&trace).iter().any(|id| matches!(id, Value::Float(_))) {
        return None;
    }
    let own = columns.named(Role::SpanId, "span spanid sid rpcid id");
    let own = own.or_else(|| columns.take(|columns, path| columns.is_referred_to(path, &trace)))?;
    let ids: BTreeSet<&Value> = columns.values(&own).into_iter().collect();
    let has_ids = |columns: &Columns<'_>, path: &str| {
        let values = columns.values(path);
        2 * values.iter().filter(|value| ids.contains(**value)).count() > values.len()
    };
    let mut mapping = SpanMapping::with_ids(trace, own);
    mapping.parent = columns
        .take(|_, path| role_of(path) == Some(Role::Parent))
        .or_else(|| columns.take(|columns, path| is_parent_like(path) && has_ids(columns, path)))
        .or_else(|| columns.take(has_ids))
        .or_else(|| columns.take(|_, path| is_parent_like(path)));
    mapping.service = columns.named(Role::Service, "service svc app application component role pod host");
    mapping.name = columns.named(Role::Name, "name operation op endpoint route url uri path api rpc method resource");
    mapping.duration = columns.named(Role::Duration, "duration dur latency elapsed took rt cost");
    mapping.end = columns.named(Role::End, "end ended finish finished stop");
    mapping.start = columns.named(Role::Start, "start started begin began timestamp ts time");
    mapping.kind = columns.take(|_, path| role_of(path) == Some(Role::Kind));
    let is_flag = |path: &str, kind: Indicator| Indicator::of(path) == Some(kind);
    let error = columns.take(|_, path| is_flag(path, Indicator::Error));
    mapping.error =
        error.or_else(|| columns.take(|_, path| role_of(path).is_none() && is_error_like(path))).map(OneOrMore::One);
    mapping.success = columns.take(|_, path| is_flag(path, Indicator::Success));
    columns.take(|_, path| role_of(path) == Some(Role::Message));
    mapping.status = columns.named(Role::Status, "status outcome result verdict conclusion");
    // With one of these missing, the fields are more likely those of a history.
    (mapping.start.is_some() && (mapping.name.is_some() || mapping.service.is_some())).then(|| {
        let notes = to_do(&mapping, &columns).into_iter().map(|task| format!("# To do: {task}.\n"));
        notes.chain([mapping.to_toml(), unread(&columns)]).collect()
    })
}

/// The fields that remain, with sample values. Only a person can say that they do not matter.
fn unread(columns: &Columns<'_>) -> String {
    let has_role = |path: &str| {
        let role = role_of(path).or_else(|| role_of(path.split('.').next()?));
        role.is_some_and(|role| role != Role::Status && role != Role::Attributes)
    };
    let is_read =
        |path: &str| has_role(path) || Indicator::of(path).is_some() || is_defined(flattened(path).unwrap_or(path));
    let is_unread = |path: &&String| !is_read(path);
    let fields: Vec<&str> = columns.free.iter().filter(is_unread).map(String::as_str).collect();
    if fields.is_empty() {
        return String::new();
    }
    let line = |path: &&str| format!("#   {}: {}\n", path.escape_debug(), samples(columns.values(path).into_iter()));
    format!(
        "# To do: nothing reads these fields. Name one that marks failures as `status`, `error` or `success`, and ignore the others.\n\
         {}# ignore = {fields:?}\n",
        fields.iter().map(line).collect::<String>()
    )
}

fn samples<'v>(values: impl Iterator<Item = &'v Value>) -> String {
    let distinct: BTreeSet<String> =
        values.map(|value| value.to_string().chars().filter(|c| !c.is_control()).take(40).collect()).collect();
    let more = (distinct.len() > MAX_SAMPLES).then(|| "…".to_owned());
    distinct.into_iter().take(MAX_SAMPLES).chain(more).collect::<Vec<_>>().join(", ")
}

fn to_do(mapping: &SpanMapping, columns: &Columns<'_>) -> Vec<String> {
    let needed = [
        ("`name`", mapping.name.is_some()),
        ("`parent`", mapping.parent.is_some()),
        ("`service`", mapping.service.is_some()),
        ("`end` or `duration`", mapping.end.is_some() || mapping.duration.is_some()),
        (
            "`status`, `error` or `success`",
            mapping.status.is_some() || mapping.error.is_some() || mapping.success.is_some(),
        ),
    ];
    let missing = needed.iter().filter(|(_, is_there)| !is_there);
    let mut tasks: Vec<String> = missing.map(|(key, _)| format!("no field looks like {key}; name it")).collect();
    let is_bare = |path: &&String| {
        stated_unit(path).is_none() && columns.values(path).iter().any(|value| magnitude(value).is_some())
    };
    if let Some(path) = mapping.duration.as_ref().filter(|_| mapping.end.is_none()).filter(is_bare) {
        tasks.push(format!("`{path}` does not state its unit; set `duration-unit` to s, ms, us or ns"));
    }
    let statuses: Vec<&Value> = mapping.status.iter().flat_map(|path| columns.values(path)).collect();
    if !statuses.iter().all(|status| is_clear(status)) {
        tasks.push(format!(
            "list the values of the status that mean success in `ok`, each in quotes; it has {}",
            samples(statuses.into_iter())
        ));
    }
    tasks
}
