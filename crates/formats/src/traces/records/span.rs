//! Stores a record whose fields have [known roles](super::roles) like a span of OTLP.

use super::known::KnownSpan;
use super::listed::Unlisted;
use super::mapping::Declared;
use super::outcome::{Indicator, OutcomeFields, is_defined};
use super::parents::ParentCandidates;
use super::roles::{Found, REPLACED, Role, has_usual_fields, is_text, is_time, role_of};
use super::timing::{DurationCheck, moment};
use super::values::{attribute_pairs, attributes, id, is_raised, items, parsed, text_of, trace_id};
use super::vendors;
use crate::options::spans::SpanMapping;
use crate::stream::at::At;
use crate::syntax::cell::Cell;
use crate::syntax::json::{KeyValue, List, Scalar, Text};
use crate::syntax::table::Header;
use crate::text::dates::{RECENT_DAYS, date_advice};
use crate::text::hive::HivePartition;
use crate::text::names::{field, fields, leaves, words_of};
use crate::text::times::{self, TimeUnit};
use crate::traces::jaeger::{self, KINDS};
use crate::traces::otlp::json_decode::{EventFields, LinkFields, ResourceFields, Sink, SpanFields};
use crate::traces::scalars::text;
use crate::{Reading, Source};
use causet_checkers::history::Value;
use causet_traces::calls::undecided::CONTRADICTION_KEY;
use causet_traces::conditions::is_similar;
use causet_traces::store::SpanKind;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The number of names of fields that are remembered to find a slip in a mapping.
const MOST_SEEN: usize = 1000;

/// Where a record is.
#[derive(Clone, Copy)]
pub(crate) enum Place {
    Line(At),
    Row(u64),
}

impl From<At> for Place {
    fn from(at: At) -> Self {
        Self::Line(at)
    }
}

impl Place {
    fn sink(self, into: &mut Reading) -> Sink<'_> {
        let mut sink = match self {
            Self::Line(at) => Sink::of_document(into, at.byte, at.line),
            Self::Row(row) => Sink::of_row(into, row),
        };
        sink.place.lists = &[];
        sink.omits_zero_ids = false;
        sink
    }
}

/// Stores the spans of one input.
#[derive(Default)]
pub(crate) struct SpanRecords {
    mapping: Arc<SpanMapping>,
    is_table: bool,
    partition: HivePartition,
    /// The columns without a role. A row omits those that are empty, which may say something too.
    other_columns: Vec<String>,
    is_of_exporter: bool,
    first: Option<usize>,
    assumptions: BTreeSet<String>,
    durations: DurationCheck,
    parents: ParentCandidates,
    /// The fields of the mapping that no record had yet.
    unseen: Vec<String>,
    /// Whether a record was read by the mapping, and had one of its fields or what should contain one.
    fits_mapping: bool,
    /// Meanwhile, the fields that had a value other than false or 0.
    seen: BTreeSet<String>,
}

impl SpanRecords {
    /// For the records of an exporter, to which no mapping applies.
    pub(crate) fn of_exporter() -> Self {
        Self { parents: ParentCandidates::unneeded(), is_of_exporter: true, ..Self::default() }
    }

    pub(crate) fn new(source: &Source) -> Self {
        let mapping = Arc::new(source.options().spans.ignoring(&source.options().ignored_fields));
        // The time in the name of a folder is rounded to a day or an hour.
        let partition = source.partition.clone().without(super::roles::is_time);
        Self { unseen: mapping.paths().cloned().collect(), mapping, partition, ..Self::default() }
    }

    /// For a table with these columns. If the mapping names one that it lacks, a failure or a parent may be lost.
    pub(crate) fn of_table(source: &Source, columns: &Value, into: &mut Reading) -> Self {
        let columns = &source.partition.complete(columns);
        let mapping = &source.options().spans;
        for path in mapping.paths().filter(|path| !has_outer_field(columns, path)) {
            let similar = causet_checkers::suggest(path, fields(columns).map(|(name, _)| name));
            into.skipped.push("the header", format!("[spans] names the column `{path}`, which is missing{similar}"));
        }
        let others = fields(columns).map(|(name, _)| name).filter(|name| role_of(name).is_none());
        let is_within_cell = |path: &&String| field(columns, path).is_none() && has_outer_field(columns, path);
        Self {
            is_table: true,
            other_columns: others.map(str::to_owned).collect(),
            unseen: mapping.paths().filter(is_within_cell).cloned().collect(),
            ..Self::new(source)
        }
    }

    /// Stores a span, or reports why not. `process` is the resource of all spans of a batch.
    pub(crate) fn add(&mut self, place: Place, record: &Value, process: Option<&Value>, into: &mut Reading) {
        self.add_record(place, record, (process, None), into);
    }

    /// Stores a span whose fields have known roles, or reports why not.
    pub(crate) fn add_known(&mut self, at: At, span: &KnownSpan, into: &mut Reading) {
        let mut sink = Place::from(at).sink(into);
        if let Err(reason) = self.store(&span.by_role(), (None, &Declared::default()), &mut sink) {
            sink.skip(format!("span skipped: {reason}"));
        }
    }

    /// Stores a row whose cells are text, or reports why not.
    pub(super) fn add_row(&mut self, at: At, row: &Value, header: &Header, into: &mut Reading) {
        self.add_record(at.into(), row, (None, Some(header)), into);
    }

    fn with_empty_cells(&self, row: &Value) -> Value {
        let mut empty =
            self.other_columns.iter().filter(|column| fields(row).all(|(name, _)| name != *column)).peekable();
        match row {
            Value::Map(cells) if empty.peek().is_some() => {
                Value::Map(cells.iter().cloned().chain(empty.map(|column| (Value::str(column), Value::Nil))).collect())
            }
            _ => row.clone(),
        }
    }

    fn add_record(
        &mut self,
        place: Place,
        record: &Value,
        (process, header): (Option<&Value>, Option<&Header>),
        into: &mut Reading,
    ) {
        if let Some(Unlisted { holder, children }) = Unlisted::of(record, &self.mapping) {
            self.add_record(place, &holder, (process, header), into);
            return children.iter().for_each(|child| self.add(place, child, process, into));
        }

        self.first.get_or_insert(into.spans.len());
        let record = &self.mapping.opened(self.with_empty_cells(&self.partition.complete(record)));
        self.unseen.retain(|path| field(record, path).is_none());
        for (name, _) in fields(record).filter(|(_, value)| !self.unseen.is_empty() && is_raised(value)) {
            if self.seen.len() < MOST_SEEN && !self.seen.contains(name) {
                self.seen.insert(name.to_owned());
            }
        }
        let mapping = Arc::clone(&self.mapping);
        let mapped = if mapping.is_empty() { record.clone() } else { mapping.apply(record) };
        // A mapping that is meant for another table may name some fields of a vendor too.
        let is_mapped = || {
            mapping.has_roles()
                && mapping.paths().any(|path| field(record, path).is_some())
                && has_usual_fields(&mapped)
        };
        let (of_vendor, declared) = (vendors::span(record).filter(|_| !is_mapped()), mapping.declared(record));
        self.fits_mapping =
            self.fits_mapping || of_vendor.is_none() && mapping.paths().any(|path| has_outer_field(record, path));
        let possible_parent = of_vendor.as_ref().and_then(|_| vendors::possible_parent(record));
        let Some(record) = of_vendor.map_or(Some(mapped), |span| Some(mapping.with_status(span?, record))) else {
            into.ignored.logs += 1;
            return;
        };
        let mut sink = place.sink(into);
        let typed = header.map_or_else(|| Ok(record.clone()), |header| typed(&record, header));
        let stored = typed.and_then(|typed| {
            let found = Found::of(&typed);
            self.parents.are_named =
                self.parents.are_named || found.get(Role::References).is_some() || !is_zero(&parent_id(&found));
            self.store(&found, (process, &declared), &mut sink).map_err(|reason| format!("span skipped: {reason}"))
        });
        match stored {
            Ok(span) if let Some(parent) = &possible_parent => self.parents.see_possible(span, parent),
            // Before the cells were typed, an id of digits is still hexadecimal.
            Ok(span) if !self.parents.are_named => {
                self.parents.see(span, unsettled(&Found::of(&record), &mapping));
            }
            Ok(_) => {}
            Err(reason) => sink.skip(reason),
        }
    }

    /// With `is_legacy`, a client and a server may have reported the two sides of a call under one id, and a part of a span may
    /// have come without its service.
    pub(crate) fn finish(self, source: &mut Source, into: &mut Reading, is_legacy: bool) {
        let mapping = &self.mapping;
        let applies = self.fits_mapping || !mapping.has_roles() || self.unseen.len() < mapping.paths().count();
        for path in self.unseen.iter().filter(|_| self.first.is_some() && applies) {
            // A field for errors may well be absent while all is well.
            let absent = format!("no span has a value in `{path}`, which [spans] names");
            match self.seen.iter().find(|name| name.len() >= 5 && is_similar(name, path) && !mapping.settles(name)) {
                Some(name) => into.skipped.push("the fields", format!("{absent}; did you mean `{name}`?")),
                None if self.fits_mapping && mapping.requires(path) => into.skipped.push("the fields", absent),
                None => source.assume(absent),
            }
        }
        self.parents.settle(self.first.unwrap_or(into.spans.len()), source, into);
        self.assumptions.into_iter().for_each(|text| source.assume(text));
        if let Some(warning) = self.durations.warning() {
            source.warn(warning);
        }
        if let Some(first) = self.first.filter(|_| is_legacy) {
            crate::traces::shared_spans::part_shared(into, first);
            super::legacy::join_subsegments(&mut into.spans, first);
        }
    }

    fn store(
        &mut self,
        found: &Found<'_>,
        (process, declared): (Option<&Value>, &Declared),
        sink: &mut Sink<'_>,
    ) -> Result<usize, String> {
        let context = found.get(Role::Context).unwrap_or(found.record);
        let trace =
            trace_id(context).or_else(|| found.get(Role::TraceId).map(|trace| id(trace, 32))).unwrap_or_default();
        let own = field(context, "spanid").or(found.get(Role::SpanId));
        let (start, end, unit) = self.times(found)?;
        self.durations.see(found);
        let (parent, links) = relations(found, &trace);
        let mut tags = self.tags(found, declared, process.is_some());
        let scope = found.get(Role::Scope);
        for (name, value) in [
            ("otel.scope.name", scope.map(|scope| field(scope, "name").unwrap_or(scope))),
            ("otel.scope.version", scope.and_then(|scope| field(scope, "version")).or(found.get(Role::ScopeVersion))),
            (
                "w3c.tracestate",
                field(context, "tracestate")
                    .filter(|state| state.as_str().is_some_and(|state| !state.starts_with('['))),
            ),
        ] {
            if let (Some(slot), Some(value @ Value::Str(_))) = (tags.text(name), value) {
                *slot = text_of(value);
            }
        }
        // SigNoz has each event as text.
        let events: Vec<Value> = items(found.record, found.get(Role::Events), "events").iter().map(parsed).collect();
        let fields = SpanFields {
            trace_id: trace,
            span_id: own.map(|own| id(own, 16)).unwrap_or_default(),
            parent,
            name: found.get(Role::Name).map(text_of).unwrap_or_default(),
            start: Scalar::Unsigned(start),
            end: Scalar::Unsigned(end),
            events: List(events.iter().map(|event| self::event(event, start, unit)).collect()),
            links: List(links),
            ..SpanFields::default()
        };
        tags.store(fields, Some(resource(found, process)), sink)
    }

    /// The attributes, the kind and the status.
    fn tags(&self, found: &Found<'_>, declared: &Declared, has_process: bool) -> jaeger::Tags<'static> {
        let mut pairs = attribute_fields(found);
        let kind = found.get(Role::Kind).map(|kind| self::kind(found, kind).ok_or(kind));
        pairs.extend(kind.and_then(Result::err).map(|other| ("kind".to_owned(), other.clone())));
        let kind = kind.and_then(Result::ok);
        let mut said = OutcomeFields::default();
        said.is_server = kind.is_some_and(|kind| KINDS[kind] == "server");
        said.states_unit = found.states_unit();
        said.has_schema = self.is_of_exporter || found.has_schema(has_process);
        said.has_otlp_codes = self.is_of_exporter || found.is_of_sdk();
        // In a schema, a status may be absent if it is unset. A vendor's record has one if it says anything.
        let is_unset = matches!(found.get(Role::Status), Some(Value::Map(_))) && said.has_otlp_codes;
        said.denies_failure = is_unset || said.has_schema && found.get(Role::Schema).is_none();
        found.statuses.iter().for_each(|(name, value)| said.status(name, value));
        for (name, value) in unsettled(found, &self.mapping) {
            match name.strip_prefix(REPLACED) {
                Some(name) if self.mapping.settles(name) => {}
                Some(name) => said.unread(name, value),
                None if self.is_of_exporter && Indicator::of(&name).is_none() => {}
                None => said.other(&name, value),
            }
        }
        if !said.has_schema && !found.has_own_attributes() {
            unsettled_attributes(found, &self.mapping).iter().for_each(|(path, value)| said.unread(path, value));
        }
        let code = said.finish(declared, &mut pairs);
        let is_contradictory = pairs.iter().any(|(key, _)| key == CONTRADICTION_KEY);
        let mut tags = jaeger::Tags::of_attributes(attributes(pairs));
        tags.kind = kind.unwrap_or(tags.kind);
        // The tag `error` has become the code; beside the status `ok`, it must stay an attribute.
        if code == 1 && tags.code == 2 && !is_contradictory {
            tags.attributes.extend(attributes(vec![("error".to_owned(), true.into())]));
        }
        tags.code = if code > 0 || is_contradictory { code } else { tags.code };
        let inner = ["description", "message"].into_iter().find_map(|name| field(found.get(Role::Status)?, name));
        if let Some(message) = inner.or(found.get(Role::Message)).or(said.message.as_ref()) {
            tags.message = text_of(message);
        }
        tags
    }

    /// The start, the end or 0, and the unit of times that are numbers.
    fn times(&mut self, found: &Found<'_>) -> Result<(u64, u64, Option<TimeUnit>), String> {
        let slot = |role: Role| found.slots[role as usize].filter(|_| found.get(role).is_some());
        let (_, name, value, stated) = slot(Role::Start).ok_or("no start time")?;
        let unit = stated.or_else(|| TimeUnit::since_1970(value));
        let start = moment(value, unit).ok_or_else(|| unreadable_time(name, value))?;
        if let Some((_, name, value, stated)) = slot(Role::End) {
            return Ok((start, moment(value, stated.or(unit)).ok_or_else(|| unreadable_time(name, value))?, unit));
        }
        let Some((_, name, value, stated)) = slot(Role::Duration) else { return Ok((start, 0, unit)) };
        let is_clickhouse = found.has_clickhouse_duration();
        let has_fraction = times::magnitude(value).is_some_and(|number| number.fract() != 0.0);
        let like_start = unit.filter(|unit| *unit != TimeUnit::Seconds || has_fraction);
        let of_duration = stated.or(is_clickhouse.then_some(TimeUnit::Nanoseconds)).or(like_start);
        let nanos = match times::magnitude(value) {
            None => value.as_str().and_then(times::duration),
            Some(_) => of_duration.and_then(|unit| unit.nanoseconds(value)),
        };
        if let Some(unit) =
            like_start.filter(|_| self.is_table && stated.is_none() && !is_clickhouse && value.as_str().is_none())
        {
            self.assumptions.insert(format!(
                "`{name}` is in {}, like the start; a name such as `{name}_ms` states the unit",
                unit.name()
            ));
        }
        // A duration below zero, which a clock that jumps causes, is unknown.
        let nanos =
            nanos.or(matches!(value, Value::BigInt(_)).then_some(-1)).ok_or_else(|| unreadable_time(name, value))?;
        Ok((start, u64::try_from(nanos).ok().and_then(|nanos| start.checked_add(nanos)).unwrap_or(0), unit))
    }
}

/// Why a time or a duration can't be read, and the setting that helps.
fn unreadable_time(name: &str, value: &Value) -> String {
    match times::magnitude(value) {
        Some(days) if RECENT_DAYS.contains(&days) && role_of(name) == Some(Role::Start) => format!(
            "the unit of `{name}` ({value}) is unknown; in [spans], set `time-unit`, or `dates = \"serial\"` for a spreadsheet's CSV"
        ),
        Some(_) => format!(
            "the unit of `{name}` ({value}) is unknown; state it in the name, such as `{name}_ms`, or in [spans]"
        ),
        None => match value.as_str().and_then(|text| date_advice(text, "spans")) {
            Some(advice) => format!("`{name}` is {value}: {advice}"),
            None => format!("`{name}` is {value}, expected a number or a time like 2026-01-31T12:00:00Z"),
        },
    }
}

/// A row with its cells as the values that they spell. Ids and names stay text, also if they look like numbers.
pub(super) fn typed(row: &Value, header: &Header) -> Result<Value, String> {
    let cell = |(name, cell): (&str, &Value)| match cell.as_str().filter(|_| !is_text(name)) {
        Some(text) if is_time(name) => {
            let is_duration = role_of(name) == Some(Role::Duration);
            Ok((Value::str(name), if is_duration { header.typed(text)? } else { header.time(text)? }.into_value()))
        }
        Some(text) => Ok((Value::str(name), header.typed(text).map_or_else(|_| cell.clone(), Cell::into_value))),
        None => Ok((Value::str(name), cell.clone())),
    };
    fields(row).map(cell).collect::<Result<_, String>>().map(Value::Map)
}

/// The key of the attribute that a field is, if a table that was flattened has a column for each.
pub(super) fn flattened(name: &str) -> Option<&str> {
    name.split_once('.').filter(|(list, _)| role_of(list) == Some(Role::Attributes)).map(|(_, key)| key)
}

/// The other fields, but for those that belong to events and links.
fn other_fields<'r>(found: &Found<'r>) -> Vec<(String, &'r Value)> {
    let inner = ["name", "time", "timestamp", "attributes", "trace", "span"];
    let is_part = |name: &str| match &words_of(name)[..] {
        [list, next, ..] => ["events", "links"].contains(&&**list) && (name.contains('.') || inner.contains(&&**next)),
        _ => false,
    };
    leaves(found.others.iter().copied().filter(|(name, _)| !is_part(name)))
}

/// The other fields that neither the record nor the mapping declares to be attributes.
fn unsettled<'r>(found: &Found<'r>, mapping: &SpanMapping) -> Vec<(String, &'r Value)> {
    let mut others = other_fields(found);
    others.retain(|(name, _)| flattened(name).is_none() && !mapping.settles(name));
    others
}

/// The attributes that no convention and no setting gives a meaning, by their paths. Without a schema, any may have the outcome.
fn unsettled_attributes(found: &Found<'_>, mapping: &SpanMapping) -> Vec<(String, Value)> {
    let of_list = |(name, list): &(&str, &Value)| match parsed(list) {
        Value::Str(text) if !text.is_empty() => vec![((*name).to_owned(), Value::Str(text))],
        list => attribute_pairs(&list).into_iter().map(|(key, value)| (format!("{name}.{key}"), value)).collect(),
    };
    let columns = other_fields(found).into_iter().filter(|(name, _)| flattened(name).is_some());
    let all = found.attributes.iter().flat_map(of_list).chain(columns.map(|(name, value)| (name, value.clone())));
    let is_settled = |path: &str, key: &str| is_defined(key) || mapping.settles(path) || mapping.settles(key);
    all.filter(|(path, _)| !is_settled(path, path.split_once('.').map_or(path, |(_, key)| key))).collect()
}

/// The attributes of a record, and its other fields.
fn attribute_fields(found: &Found<'_>) -> Vec<(String, Value)> {
    let of_list = |(name, list): &(&str, &Value)| match parsed(list) {
        Value::Str(text) if !text.is_empty() => vec![((*name).to_owned(), Value::Str(text))],
        list => attribute_pairs(&list),
    };
    let key = |name: &str| flattened(name).or(name.strip_prefix(REPLACED)).unwrap_or(name).to_owned();
    let other = |(name, value): (String, &Value)| (key(&name), value.clone());
    found.attributes.iter().flat_map(of_list).chain(other_fields(found).into_iter().map(other)).collect()
}

/// The number of a kind such as `SPAN_KIND_SERVER`, `SpanKind.SERVER`, `Server` or SkyWalking's `Entry`.
fn kind(found: &Found<'_>, kind: &Value) -> Option<usize> {
    if let Value::Int(number) = kind {
        // JavaScript's API has no number for an unspecified kind.
        let is_javascript = field(found.record, "id").is_some() && field(found.record, "status.code").is_some();
        let number = usize::try_from(*number).ok()?.saturating_add(usize::from(is_javascript));
        return Some(number).filter(|number| *number < KINDS.len());
    }
    let word = kind.as_str()?.rsplit(['_', '.']).next()?.trim();
    if word.is_empty() {
        return Some(SpanKind::Unspecified as usize);
    }
    SpanKind::of_word(word).map(|kind| kind as usize)
}

/// Whether a record has the field at a path, or the field in which the path begins.
fn has_outer_field(record: &Value, path: &str) -> bool {
    field(record, path).or_else(|| field(record, path.split('.').next()?)).is_some()
}

/// The id in the field for the parent. That of a root is empty or zero.
fn parent_id(found: &Found<'_>) -> Text<'static> {
    let parent = found.get(Role::Parent).filter(|parent| parent.as_str() != Some("-1") && parent.as_int() != Some(-1));
    let parent = parent.map(|parent| field(parent, "spanid").or_else(|| field(parent, "id")).unwrap_or(parent));
    parent.map(|parent| id(parent, 16)).unwrap_or_default()
}

fn is_zero(id: &Text<'_>) -> bool {
    id.0.iter().all(|digit| *digit == b'0')
}

/// The parent and the links. Jaeger has both among its references.
fn relations(found: &Found<'_>, trace: &Text<'_>) -> (Text<'static>, Vec<LinkFields<'static>>) {
    let mut parent = parent_id(found);
    let references = items(found.record, found.get(Role::References), "references");
    let mut links = Vec::new();
    for (at, link) in references.iter().chain(&items(found.record, found.get(Role::Links), "links")).enumerate() {
        let context = field(link, "context").or_else(|| field(link, "spancontext")).unwrap_or(link);
        let trace_id = trace_id(context).unwrap_or_default();
        let span_id = ["spanid", "id"]
            .into_iter()
            .find_map(|name| field(context, name))
            .map(|span| id(span, 16))
            .unwrap_or_default();
        let mut pairs = field(link, "attributes").map(attribute_pairs).unwrap_or_default();
        if at < references.len() {
            let kind = field(link, "reftype").and_then(Value::as_str).unwrap_or("CHILD_OF");
            let is_first = is_zero(&parent) || parent.0 == span_id.0;
            if kind == "CHILD_OF" && trace_id.0 == trace.0 && is_first {
                parent = span_id;
                continue;
            }
            pairs.push((jaeger::REFERENCE_TYPE.to_owned(), Value::str(&kind.to_lowercase())));
        }
        // SigNoz has the parent among the links.
        if at >= references.len() && field(link, "reftype").is_some() && span_id.0 == parent.0 {
            continue;
        }
        let trace_state =
            field(context, "tracestate").filter(|state| state.as_str().is_some_and(|state| !state.starts_with('[')));
        let trace_state = trace_state.map(text_of).unwrap_or_default();
        links.push(LinkFields {
            trace_id,
            span_id,
            trace_state,
            attributes: List(attributes(pairs)),
            ..LinkFields::default()
        });
    }
    (parent, links)
}

/// An event. If its time is unreadable, as in a local format of dates, it is at the start of its span.
fn event(event: &Value, start: u64, unit: Option<TimeUnit>) -> EventFields<'static> {
    let any = |names: &[&str]| names.iter().find_map(|name| field(event, name));
    let time = any(&["timeunixnano", "timestamp", "time"]);
    let time = time.and_then(|time| moment(time, times::magnitude(time).map(TimeUnit::of_magnitude).or(unit)));
    let time = time.or_else(|| moment(any(&["timens"])?, Some(TimeUnit::Nanoseconds)));
    let mut pairs = any(&["attributes", "fields", "attributemap"]).map(attribute_pairs).unwrap_or_default();
    let logged = pairs.iter().position(|(key, value)| key == "event" && value.as_str().is_some());
    let name = any(&["name"]).cloned().or_else(|| logged.map(|at| pairs.remove(at).1));
    EventFields {
        time: Scalar::Unsigned(time.unwrap_or(start)),
        name: name.as_ref().map(text_of).unwrap_or_default(),
        attributes: List(attributes(pairs)),
        ..EventFields::default()
    }
}

fn resource(found: &Found<'_>, process: Option<&Value>) -> ResourceFields<'static> {
    let resource = found.get(Role::Resource).or(process).map(parsed).unwrap_or_default();
    let lists: Vec<&Value> =
        ["attributes", "tags", "tag"].into_iter().filter_map(|name| field(&resource, name)).collect();
    let of_process = fields(&resource).find(|(name, _)| *name == "serviceName").map(|(_, service)| service);
    let pairs = match (&lists[..], of_process) {
        ([], None) => attribute_pairs(&resource),
        _ => lists.into_iter().flat_map(attribute_pairs).collect(),
    };
    let mut attributes = attributes(pairs);
    let is_named = attributes.iter().any(|pair| *pair.key.0 == *b"service.name");
    if let Some(service) = found.get(Role::Service).or(of_process).filter(|_| !is_named) {
        let service = crate::syntax::json::AnyValue::Str(text_of(service));
        attributes.insert(0, KeyValue::new(text("service.name"), service));
    }
    ResourceFields { attributes: List(attributes), ..ResourceFields::default() }
}
