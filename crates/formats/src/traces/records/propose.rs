//! Proposes `[spans]` for a table, for `causet init --from`. It writes down the fields that the reader would choose. Only for the
//! remaining roles does it guess from names and values, because a person reviews the result.

use super::mapping::stated_unit;
use super::outcome::{Indicator, is_clear, is_defined, is_error_like};
use super::parents::is_parent_like;
use super::roles::{Found, Role, role_of};
use super::span::flattened;
use super::timing::{TimeCheck, TimeFields};
use super::vendors;
use crate::options::history::OneOrMore;
use crate::options::spans::SpanMapping;
use crate::text::dates::{LocalDate, date_advice};
use crate::text::names::{field, fields, leaves, same_name, words_of};
use crate::text::times::{TimeUnit, duration, magnitude, moment};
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

    /// A record with the first value of each free field.
    fn specimen(&self) -> Value {
        let first = |path: &String| self.values(path).first().copied().cloned().unwrap_or_default();
        Value::Map(self.free.iter().map(|path| (Value::str(path), first(path))).collect())
    }

    /// The field that the reader chooses for a role.
    fn usual(&mut self, role: Role) -> Option<String> {
        let specimen = self.specimen();
        let (_, chosen, ..) = Found::of(&specimen).slots[role as usize]?;
        self.take(|_, path| path == chosen)
    }

    /// The field with the first of some words that any has, among those that the reader has no use for.
    fn guessed(&mut self, role: Role, words: &str) -> Option<String> {
        let is_timed = matches!(role, Role::Start | Role::End | Role::Duration);
        words.split(' ').find_map(|word| {
            self.take(|columns, path| {
                // A `resource` that is plain text names the operation, as in Datadog.
                let is_unused = matches!(role_of(path), None | Some(Role::Resource)) && !is_parent_like(path);
                is_unused
                    && words_of(path).iter().any(|own| own == word)
                    && (!is_timed || columns.values(path).into_iter().any(may_be_time))
            })
        })
    }

    fn named(&mut self, role: Role, words: &str) -> Option<String> {
        self.usual(role).or_else(|| self.guessed(role, words))
    }
}

fn may_be_time(value: &Value) -> bool {
    let is_spelled = |text: &str| duration(text).is_some() || LocalDate::parse(text).is_some();
    magnitude(value).is_some()
        || moment(value).is_some()
        || value.as_pair().is_some()
        || value.as_str().is_some_and(is_spelled)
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
    let own = own.or_else(|| columns.take(|columns, path| columns.is_referred_to(path, &trace)));
    // With one row for each trace, its id serves for the span too.
    let is_unique = BTreeSet::from_iter(columns.values(&trace)).len() == records.len();
    let own = own.or_else(|| (is_unique && role_of(&trace) == Some(Role::TraceId)).then(|| trace.clone()))?;
    let ids: BTreeSet<&Value> = columns.values(&own).into_iter().collect();
    let has_ids = |columns: &Columns<'_>, path: &str| {
        let values = columns.values(path);
        2 * values.iter().filter(|value| ids.contains(**value)).count() > values.len()
    };
    let mut mapping = SpanMapping::with_ids(trace, own);
    mapping.parent = columns
        .usual(Role::Parent)
        .or_else(|| columns.take(|columns, path| is_parent_like(path) && has_ids(columns, path)))
        .or_else(|| columns.take(has_ids))
        .or_else(|| columns.take(|_, path| is_parent_like(path)));
    mapping.service = columns.named(Role::Service, "service svc app application component role pod host");
    mapping.name = columns.named(Role::Name, "name operation op endpoint route url uri path api rpc method resource");
    choose_times(&mut mapping, &mut columns);
    let contradiction = check_times(&mut mapping, &columns);
    mapping.kind = columns.usual(Role::Kind);

    let is_flag = |path: &str, kind: Indicator| Indicator::of(path) == Some(kind);
    let error = columns.take(|_, path| is_flag(path, Indicator::Error));
    mapping.error =
        error.or_else(|| columns.take(|_, path| role_of(path).is_none() && is_error_like(path))).map(OneOrMore::One);
    mapping.success = columns.take(|_, path| is_flag(path, Indicator::Success));
    columns.take(|_, path| role_of(path) == Some(Role::Message));

    // The reader takes every field with a usual name of the status. Naming one would silence the others, and lose what a name
    // such as `status_code` says about its numbers.
    let mut statuses: Vec<String> =
        std::iter::from_fn(|| columns.take(|_, path| role_of(path) == Some(Role::Status))).collect();
    if statuses.is_empty() {
        statuses.extend(columns.guessed(Role::Status, "status outcome result verdict conclusion"));
    }
    if let [only] = &statuses[..]
        && (role_of(only).is_none() || same_name(only, "status"))
    {
        mapping.status = Some(only.clone());
    }

    // With one of these missing, the fields are more likely those of a history.
    (mapping.start.is_some() && (mapping.name.is_some() || mapping.service.is_some())).then(|| {
        let notes = to_do(&mapping, &statuses, &columns)
            .into_iter()
            .chain(contradiction)
            .map(|task| format!("# To do: {task}.\n"));
        let unnamed = (mapping.status.is_none() && !statuses.is_empty())
            .then(|| format!("# The status is read from {statuses:?}.\n"));
        notes.chain([mapping.to_toml(), unnamed.unwrap_or_default(), unread(&mapping, &columns)]).collect()
    })
}

fn choose_times(mapping: &mut SpanMapping, columns: &mut Columns<'_>) {
    // A field that is named loses the unit that the reader knows from its usual name, as in `durationms`.
    let specimen = columns.specimen();
    let found = Found::of(&specimen);
    let [time_unit, duration_unit] = [Role::Start, Role::Duration].map(|role| {
        let (_, name, _, unit) = found.slots[role as usize]?;
        unit.filter(|_| stated_unit(name).is_none())
    });
    let is_clickhouse = columns.records.first().is_some_and(|first| Found::of(first).has_clickhouse_duration());
    mapping.time_unit = time_unit;
    mapping.duration_unit = duration_unit.or(is_clickhouse.then_some(TimeUnit::Nanoseconds));

    mapping.duration = columns.named(Role::Duration, "duration dur latency elapsed took rt cost");
    mapping.end = columns.named(Role::End, "end ended finish finished stop");
    mapping.start = columns.named(Role::Start, "start started begin began timestamp ts time");
}

/// Checks the start and the duration against the end. Drops a guess that contradicts the reader's fields, and returns any other
/// contradiction.
fn check_times(mapping: &mut SpanMapping, columns: &Columns<'_>) -> Option<String> {
    let (start, end, duration) = (mapping.start.clone()?, mapping.end.clone()?, mapping.duration.clone());
    let times = TimeFields { start: &start, end: &end, duration: duration.as_deref() };
    let has_usual_duration = times.duration.and_then(role_of).is_some();
    let has_usual_end = role_of(&end).is_some();

    let problem = match times.check(columns.records) {
        TimeCheck::Agrees(unit) => {
            mapping.duration_unit = times.duration.filter(|path| is_bare(path, columns)).map(|_| unit);
            return None;
        }
        _ if has_usual_duration && !has_usual_end => {
            mapping.end = None;
            return Some(format!(
                "{end:?} was not taken for the end, since the start and the duration do not confirm it"
            ));
        }
        TimeCheck::Untested => return None,
        TimeCheck::EndsBeforeStart => format!("{end:?} is before {start:?} in most rows"),
        TimeCheck::Disagrees => format!("{start:?} plus {:?} is not {end:?} in most rows", times.duration?),
    };

    let better = columns.free.iter().find(|other| {
        let times = TimeFields { start: other.as_str(), ..times };
        matches!(times.check(columns.records), TimeCheck::Agrees(_))
    });
    Some(match better {
        Some(other) => format!("{problem}; {other:?} fits as `start`"),
        None => format!("{problem}; correct `start`, or remove the wrong one of `end` and `duration`"),
    })
}

/// Whether a field has numbers whose unit its name does not state.
fn is_bare(path: &str, columns: &Columns<'_>) -> bool {
    stated_unit(path).is_none() && columns.values(path).iter().any(|value| magnitude(value).is_some())
}

/// The fields that remain, with sample values. Only a person can say that they do not matter.
fn unread(mapping: &SpanMapping, columns: &Columns<'_>) -> String {
    let has_role = |path: &str| {
        let role = role_of(path).or_else(|| role_of(path.split('.').next()?));
        role.is_some_and(|role| role != Role::Status && role != Role::Attributes)
    };
    let is_read =
        |path: &str| has_role(path) || Indicator::of(path).is_some() || is_defined(flattened(path).unwrap_or(path));
    let is_unread = |path: &&String| !is_read(path);
    let fields: Vec<&str> = columns.free.iter().filter(is_unread).map(String::as_str).collect();

    // The reader passes over a second start or name, but reports it as unread once the first one is named.
    let is_outranked = |path: &&str| role_of(path).is_some_and(|role| mapping.names(role));
    let outranked: Vec<&str> = columns.free.iter().map(String::as_str).filter(is_outranked).collect();
    let ignored = [fields.as_slice(), outranked.as_slice()].concat();
    if ignored.is_empty() {
        return String::new();
    }
    if fields.is_empty() {
        return format!("ignore = {ignored:?}  # other fields have their roles\n");
    }

    let line = |path: &&str| format!("#   {}: {}\n", path.escape_debug(), samples(columns.values(path).into_iter()));
    format!(
        "# To do: nothing reads these fields. Name one that marks failures as `status`, `error` or `success`, and ignore the others.\n\
         {}# ignore = {ignored:?}\n",
        fields.iter().map(line).collect::<String>()
    )
}

fn samples<'v>(values: impl Iterator<Item = &'v Value>) -> String {
    let distinct: BTreeSet<String> =
        values.map(|value| value.to_string().chars().filter(|c| !c.is_control()).take(40).collect()).collect();
    let more = (distinct.len() > MAX_SAMPLES).then(|| "…".to_owned());
    distinct.into_iter().take(MAX_SAMPLES).chain(more).collect::<Vec<_>>().join(", ")
}

fn to_do(mapping: &SpanMapping, statuses: &[String], columns: &Columns<'_>) -> Vec<String> {
    let needed = [
        ("`name`", mapping.name.is_some()),
        ("`parent`", mapping.parent.is_some()),
        ("`service`", mapping.service.is_some()),
        ("`end` or `duration`", mapping.end.is_some() || mapping.duration.is_some()),
        (
            "`status`, `error` or `success`",
            !statuses.is_empty() || mapping.error.is_some() || mapping.success.is_some(),
        ),
    ];
    let missing = needed.iter().filter(|(_, is_there)| !is_there);
    let mut tasks: Vec<String> = missing.map(|(key, _)| format!("no field looks like {key}; name it")).collect();
    if let Some(path) = mapping
        .duration
        .as_ref()
        .filter(|_| mapping.end.is_none() && mapping.duration_unit.is_none())
        .filter(|path| is_bare(path, columns))
    {
        tasks.push(format!("`{path}` does not state its unit; set `duration-unit` to s, ms, us or ns"));
    }
    let starts: Vec<&str> =
        mapping.start.iter().flat_map(|path| columns.values(path)).filter_map(Value::as_str).collect();
    if starts.iter().all(|start| LocalDate::parse(start).is_none_or(|date| date.style().is_none())) {
        tasks.extend(starts.iter().find_map(|start| date_advice(start, "spans")));
    }
    let statuses: Vec<&Value> = statuses.iter().flat_map(|path| columns.values(path)).collect();
    if !statuses.iter().all(|status| is_clear(status)) {
        tasks.push(format!(
            "list the values of the status that mean success in `ok`, each in quotes; it has {}",
            samples(statuses.into_iter())
        ));
    }
    tasks
}
