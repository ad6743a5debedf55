//! Filters: which traces are analyzed, and which of their spans are shown.
//!
//! Traces are analyzed as a whole or not at all, so that self times, critical paths and parents stay correct. Times and
//! a trace id select traces. A service and an operation select the traces that have a matching span, and only matching
//! spans are shown. Omitted traces and spans are counted.
//!
//! What a filter reads of a Parquet file with an index, and how often it reads other files:
//!
//! - `--trace-id` with all 32 digits: a few blocks of each index, and the row groups of the trace. Other files are read
//!   once.
//! - `--trace-id` with fewer digits: also the column `trace_id`. Other files are read twice.
//! - A period: its row groups, each file's Bloom filter of trace ids, and any other row groups with spans of the same
//!   traces. Other files are read twice, or three times for a relative time.
//! - `--service`: the columns `trace_id` and `service_name`, and the row groups of these traces. Other files are read
//!   twice.

use causet_checkers::order::Sort;
use causet_formats::traces::recorded_trace_id;
use causet_report::outcome::{Extent, FilterFlag, Filtered, Finding, Report};
use causet_report::units::duration;
use causet_traces::ids::{ID_PLACEHOLDER, templates};
use causet_traces::store::repair::{Renaming, RoutedName};
use causet_traces::store::{SpanStore, StoredSpan};
use causet_traces::trace_context::TraceParent;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::str::FromStr;

/// A filter. The default selects everything.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Filter {
    /// Select one trace, which is then shown span by span.
    pub trace: Option<TracePrefix>,
    /// Show spans of these services.
    pub services: Vec<String>,
    /// Show spans with these names.
    pub operations: Vec<String>,
    /// Select traces in which one span meets all of these, such as `kind == "server" and duration > 1s`. A query takes only such spans.
    pub conditions: Vec<String>,
    /// Select traces that start at this time or later.
    pub since: Option<Moment>,
    /// Select traces that start before this time.
    pub until: Option<Moment>,
    /// Traces that start in this window are not analyzed, but used as reference.
    pub reference: Option<(Moment, Moment)>,
}

/// The beginning of a trace id in lower case, parsed from hexadecimal digits or a `traceparent` header.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TracePrefix(String);

impl FromStr for TracePrefix {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if let Ok(header) = TraceParent::parse(text) {
            return Ok(Self(format!("{:032x}", header.trace_id)));
        }

        // Python's console exporter writes ids with this prefix.
        let digits = text.strip_prefix("0x").unwrap_or(text);
        if (1..=32).contains(&digits.len()) && digits.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            return Ok(Self(digits.to_lowercase()));
        }

        // Any other text may be a typo, which should not look like a trace that is missing.
        let recorded = recorded_trace_id(text).map(|id| format!("; if an input has exactly this id, use {id:032x}"));
        Err(format!("expected at most 32 hexadecimal digits{}", recorded.unwrap_or_default()))
    }
}

impl TracePrefix {
    pub(crate) fn digits(&self) -> &str {
        &self.0
    }
}

/// Jaeger and Zipkin show an id of 64 bits without the zeros before it.
pub(crate) fn id_begins_with(trace: u128, digits: &str) -> bool {
    format!("{trace:032x}").starts_with(digits) || trace >> 64 == 0 && format!("{trace:016x}").starts_with(digits)
}

/// A time: absolute, or relative to the start of the latest span.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Moment {
    /// Nanoseconds since 1970.
    At(u64),
    /// Nanoseconds before the start of the latest span.
    Before(u64),
    /// Nanoseconds since midnight (UTC), on the day of the latest span.
    TimeOfDay(u64),
}

const DAY_NS: u64 = 86_400_000_000_000;

impl Moment {
    /// Nanoseconds since 1970, if a relative time counts from this one.
    pub(crate) fn counted_from(self, latest: u64) -> u64 {
        match self {
            Self::At(time) => time,
            Self::TimeOfDay(since_midnight) => {
                let time = (latest - latest % DAY_NS).saturating_add(since_midnight);
                // In traces that end soon after midnight, 23:55 is on the day before.
                let is_far_ahead = time.saturating_sub(latest) > DAY_NS / 2;
                time.checked_sub(DAY_NS).filter(|_| is_far_ahead).unwrap_or(time)
            }
            Self::Before(back) => latest.saturating_sub(back),
        }
    }
}

impl FromStr for Moment {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if let Ok(nanos) = text.parse() {
            return Ok(Self::At(nanos));
        }
        if let Some(Ok(back)) = text.strip_prefix('-').map(duration) {
            return Ok(Self::Before(u64::try_from(back.as_nanos()).unwrap_or(u64::MAX)));
        }

        if duration(text).is_ok() {
            return Err(format!("a relative time counts back from the latest span, and needs a minus: -{text}"));
        }

        let text = text.trim_end_matches(" UTC");
        if text.contains(':')
            && let Ok(time) = format!("1970-01-01T{}Z", text.trim_end_matches('Z')).parse::<jiff::Timestamp>()
        {
            return Ok(Self::TimeOfDay(time.as_nanosecond() as u64));
        }

        let utc = |time: jiff::civil::DateTime| {
            time.to_zoned_datetime(jiff::tz::TimeZone::UTC).ok().map(|time| time.timestamp())
        };
        let timestamp = text.parse::<jiff::Timestamp>().ok().or_else(|| text.parse().ok().and_then(utc));
        let nanos = timestamp.and_then(|time| u64::try_from(time.as_nanosecond()).ok());
        nanos.map(Self::At).ok_or_else(|| {
            "expected a time (UTC) such as 12:00:00, 2026-01-31 or 2026-01-31T12:00:00Z, nanoseconds since 1970, or -1h for an hour \
             before the latest span"
                .to_owned()
        })
    }
}

pub(crate) struct Selection {
    /// Whether each span is analyzed.
    pub keep: Vec<bool>,
    /// Whether each span is in the reference window.
    pub reference: Vec<bool>,
    /// The trace selected by its id.
    pub trace: Option<u128>,
    pub account: Filtered,
}

impl Filter {
    /// The conditions, as a report lists them.
    pub(crate) fn condition_flags(&self) -> impl Iterator<Item = FilterFlag> {
        self.conditions.iter().map(|condition| FilterFlag { flag: "where".to_owned(), value: condition.clone() })
    }

    /// Whether traces are selected by what is in them, and not only by time.
    pub(crate) fn selects_spans(&self) -> bool {
        self.trace.is_some() || !self.services.is_empty() || !self.operations.is_empty()
    }

    /// Whether it says which traces need not be read. The name of an operation does not: it may be that of a template.
    pub(crate) fn narrows(&self) -> bool {
        self.trace.is_some() || self.has_period() || !self.services.is_empty()
    }

    pub(crate) fn has_period(&self) -> bool {
        self.since.is_some() || self.until.is_some()
    }

    /// The times at which selected traces start.
    pub(crate) fn period(&self, latest: u64) -> std::ops::Range<u64> {
        let [since, until] = [self.since, self.until].map(|moment| moment.map(|moment| moment.counted_from(latest)));
        since.unwrap_or(0)..until.unwrap_or(u64::MAX)
    }

    pub(crate) fn has_relative_times(&self) -> bool {
        let reference = self.reference.into_iter().flat_map(<[Moment; 2]>::from);
        self.since.into_iter().chain(self.until).chain(reference).any(|moment| !matches!(moment, Moment::At(_)))
    }

    /// Whether the spans with this recorded service may be shown, with or without its namespace before it.
    pub(crate) fn may_mean_service(&self, recorded: &str) -> bool {
        self.services.iter().any(|asked| means_service(asked, recorded) || means_service(recorded, asked))
    }

    /// Selects the reference window in the place of the period.
    pub(crate) fn of_window(&self) -> Option<Self> {
        let (from, to) = self.reference?;
        Some(Self { trace: None, since: Some(from), until: Some(to), reference: None, ..self.clone() })
    }

    /// Makes the relative times absolute.
    pub(crate) fn count_from(&mut self, now: u64) {
        let reference = self.reference.iter_mut().flat_map(|(from, to)| [from, to]);
        for moment in self.since.iter_mut().chain(&mut self.until).chain(reference) {
            *moment = Moment::At(moment.counted_from(now));
        }
    }

    /// Whether everything is selected.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Whether nothing but its conditions, if it has any, omits a span.
    pub fn has_only_conditions(&self) -> bool {
        *self == Self { conditions: self.conditions.clone(), ..Self::default() }
    }

    /// The filter as flags, with absolute times.
    fn flags(&self, since: Option<u64>, until: Option<u64>, reference: Option<(u64, u64)>) -> Vec<FilterFlag> {
        let mut flags = Vec::new();
        let mut add = |flag: &str, value: String| flags.push(FilterFlag { flag: flag.to_owned(), value });
        self.trace.iter().for_each(|trace| add("trace-id", trace.0.clone()));
        self.services.iter().for_each(|name| add("service", name.clone()));
        self.operations.iter().for_each(|name| add("operation", name.clone()));
        since.iter().for_each(|time| add("since", time.to_string()));
        until.iter().for_each(|time| add("until", time.to_string()));
        reference.iter().for_each(|(from, to)| add("reference-window", format!("{from}..{to}")));
        flags
    }

    /// Applies the filter to a store.
    ///
    /// # Errors
    /// If a time range is empty, several traces match the id, or no span has the given service or name.
    pub(crate) fn select(&self, store: &SpanStore) -> Result<Selection, String> {
        self.check_names(store)?;
        self.select_in_part(store)
    }

    /// Fails if no span has one of the services or names.
    pub(crate) fn check_names(&self, store: &SpanStore) -> Result<(), String> {
        let unread = || store.synopsis().into_iter().flat_map(|all| &all.names);
        let (services, names) = (unread().map(|[service, ..]| &**service), unread().map(|[_, _, name, _]| &**name));
        known("service", (&self.services, means_service), store, StoredSpan::service_text, services)?;
        known("name", (&self.operations, means_operation), store, StoredSpan::name_text, names)
    }

    /// Like [`Self::select`], for a store that may lack the services and names.
    pub(crate) fn select_in_part(&self, store: &SpanStore) -> Result<Selection, String> {
        let latest = store.latest_start();
        let resolve = |moment: Moment| moment.counted_from(latest);
        let (since, until) = (self.since.map(resolve), self.until.map(resolve));
        let window = self.reference.map(|(from, to)| (resolve(from), resolve(to)));
        let is_empty = |from: Option<u64>, to: Option<u64>| from.zip(to).is_some_and(|(from, to)| from >= to);
        if is_empty(since, until) || is_empty(window.map(|of| of.0), window.map(|of| of.1)) {
            return Err("a range of times ends before it starts".to_owned());
        }
        let trace = self.trace(store)?;
        let starts = store.trace_starts();
        let within = |at: Option<u64>, (from, to): (u64, u64)| at.is_some_and(|at| (from..to).contains(&at));
        let in_reference = |trace: usize| window.is_some_and(|window| within(starts[trace], window));
        let in_time = |trace: usize| {
            (since.is_none() || starts[trace] >= since)
                && until.is_none_or(|until| starts[trace].is_some_and(|start| start < until))
        };
        let of_id = |span: StoredSpan<'_>| self.trace.is_none() || trace == Some(span.trace_id());
        let mut wanted = vec![false; store.traces().len()];
        let mut matching = Extent::default();
        for span in store.iter().filter(|span| of_id(*span) && self.matches(*span)) {
            if in_time(span.trace()) && !in_reference(span.trace()) {
                matching.spans += 1;
                matching.traces += u64::from(!std::mem::replace(&mut wanted[span.trace()], true));
            }
        }
        let keep: Vec<bool> = store.iter().map(|span| wanted[span.trace()]).collect();
        let reference: Vec<bool> = store.iter().map(|span| in_reference(span.trace())).collect();
        let count = |spans: &[bool]| spans.iter().filter(|kept| **kept).count() as u64;
        let account = Filtered {
            asked: self.flags(since, until, window),
            read: Extent { traces: store.traces().len() as u64, spans: store.len() as u64 },
            matching,
            context_spans: count(&keep) - matching.spans,
            reference: Extent {
                traces: (0..starts.len()).filter(|trace| in_reference(*trace)).count() as u64,
                spans: count(&reference),
            },
            ..Filtered::default()
        };
        Ok(Selection { keep, reference, trace, account })
    }

    /// Counts the traces of a store as those that were selected.
    pub(crate) fn count_selected(&self, store: &SpanStore, account: &mut Filtered) {
        let shown = store.iter().filter(|span| self.matches(*span)).count() as u64;
        account.matching = Extent { traces: store.traces().len() as u64, spans: shown };
        account.context_spans = store.len() as u64 - shown;
    }

    /// Fails if there is a reference window without traces.
    pub(crate) fn check_window(&self, account: &Filtered) -> Result<(), String> {
        match self.reference.is_some() && account.reference.traces == 0 {
            true => Err(format!("none of {} traces starts in the reference window", account.read.traces)),
            false => Ok(()),
        }
    }

    /// Omits the findings that are not shown, and counts them.
    pub(crate) fn hide_findings(&self, report: &mut Report) {
        let hidden = report.analysis.findings.extract_if(.., |finding| !self.shows(finding)).count();
        report.filtered.iter_mut().for_each(|filtered| filtered.findings = hidden as u64);
    }

    /// The filter for the renamed spans of some stores. A name that a declared route has replaced selects that route.
    pub(crate) fn following(&self, renaming: &Renaming, recorded: &[&SpanStore]) -> Self {
        if self.operations.is_empty() {
            return self.clone();
        }

        let names = BTreeSet::from_iter(recorded.iter().flat_map(|store| renaming.routed_names(store)));
        let mut operations = Vec::new();
        for asked in &self.operations {
            let meant = || names.iter().filter(|name| means_operation(asked, &name.guessed));
            if meant().all(|name| name.shown == name.guessed) {
                operations.push(asked.clone());
            } else {
                let named = names.iter().filter(|name| name.shown == *asked);
                operations.extend(BTreeSet::from_iter(meant().chain(named).map(|name| name.shown.clone())));
            }
        }
        Self { operations, ..self.clone() }
    }

    /// Whether it asks for a span by its recorded name.
    pub(crate) fn singles_out(&self, name: RoutedName<'_>) -> bool {
        self.operations.iter().any(|asked| asked == name.recorded)
    }

    /// The traces that an analysis would select, whole and as they were recorded.
    pub fn whole_traces(
        &self,
        recorded: &SpanStore,
        routes: &[String],
        is_wanted: impl Fn(u128) -> bool,
    ) -> Result<SpanStore, String> {
        let renaming = Renaming::of(&[recorded]).with_routes(routes);
        let repaired = recorded.repaired().with_names(&renaming).store;
        let keep = self.following(&renaming, &[recorded]).select(&repaired)?.keep;
        let mut selected = vec![false; repaired.traces().len()];
        repaired.iter().for_each(|span| selected[span.trace()] = keep[span.index()] && is_wanted(span.trace_id()));
        // An id that a service cut to 64 bits is no longer among the repaired ones, and goes with the whole id.
        let each = || repaired.traces().iter().copied().zip(selected.iter().copied());
        let cut = each().map(|(id, is_selected)| (u128::from(id as u64), is_selected));
        let by_id: foldhash::HashMap<u128, bool> = cut.chain(each()).collect();
        Ok(recorded.select(&recorded.iter().map(|span| by_id[&span.trace_id()]).collect::<Vec<_>>()))
    }

    fn trace(&self, store: &SpanStore) -> Result<Option<u128>, String> {
        let Some(TracePrefix(name)) = &self.trace else { return Ok(None) };
        let whole = u128::from_str_radix(name, 16).ok();
        // An id that a service cut to 64 bits was joined with the whole one.
        let cut = || store.traces().iter().find(|trace| name.len() >= 16 && Some(u128::from(**trace as u64)) == whole);
        if let Some(trace) = store.traces().iter().find(|trace| Some(**trace) == whole).or_else(cut) {
            return Ok(Some(*trace));
        }
        let matching = store.traces().iter().filter(|trace| id_begins_with(**trace, name));
        let found: Vec<u128> = matching.copied().take(4).collect();
        match found[..] {
            [] => Ok(None),
            [trace] => Ok(Some(trace)),
            _ => {
                let names: Vec<String> = found.iter().take(3).map(|trace| format!("{trace:032x}")).collect();
                let more = if found.len() > 3 { ", …" } else { "" };
                Err(format!("several trace ids begin with {name}: {}{more}", names.join(", ")))
            }
        }
    }

    /// Whether a span of a selected trace is shown.
    #[inline]
    pub(crate) fn matches(&self, span: StoredSpan<'_>) -> bool {
        self.services.is_empty() && self.operations.is_empty() || self.has(span.service_text(), span.name_text())
    }

    /// Whether a finding is about spans that are shown.
    pub(crate) fn shows(&self, finding: &Finding) -> bool {
        self.has(&finding.span.service, &finding.span.operation)
    }

    /// Whether the spans of an operation are shown.
    pub(crate) fn has(&self, service: &str, operation: &str) -> bool {
        let is_one = |names: &[String], name: &str, means: Means| {
            names.is_empty() || names.iter().any(|asked| means(asked, name))
        };
        is_one(&self.services, service, means_service) && is_one(&self.operations, operation, means_operation)
    }
}

/// Whether a name that was asked for means another one, which may have been repaired.
type Means = fn(&str, &str) -> bool;

fn means_service(asked: &str, name: &str) -> bool {
    name.strip_suffix(asked).is_some_and(|namespace| namespace.is_empty() || namespace.ends_with('/'))
}

fn means_operation(asked: &str, name: &str) -> bool {
    asked == name || name.contains(ID_PLACEHOLDER) && templates(asked).any(|template| template == name)
}

/// Checks that each name occurs in some span. `unread` are the names of the spans outside of an excerpt.
fn known<'a>(
    what: &str,
    (asked, means): (&[String], Means),
    store: &'a SpanStore,
    name: impl Fn(StoredSpan<'a>) -> &'a str,
    unread: impl Iterator<Item = &'a str>,
) -> Result<(), String> {
    if asked.is_empty() || store.has_empty_inputs() {
        return Ok(());
    }
    let known: BTreeSet<&str> = store.iter().map(name).chain(unread).collect();
    let Some(unknown) = asked.iter().find(|asked| !known.iter().any(|name| means(asked, name))) else { return Ok(()) };
    let likeness = |name: &str| strsim::jaro_winkler(&name.to_lowercase(), &unknown.to_lowercase());
    // A name that contains the word counts as similar, regardless of its length.
    let contains = |name: &str| name.to_lowercase().contains(&unknown.to_lowercase());
    let mut near: Vec<(bool, f64, &str)> = known.iter().map(|name| (contains(name), likeness(name), *name)).collect();
    near.order_by(|a, b| (b.0, b.1).partial_cmp(&(a.0, a.1)).unwrap_or(std::cmp::Ordering::Equal));
    let near: Vec<String> = near.iter().take(3).map(|(_, _, name)| format!("`{}`", name.escape_debug())).collect();
    let none = if store.synopsis().is_some() { "no span".to_owned() } else { format!("none of {} spans", store.len()) };
    Err(format!("{none} has the {what} `{unknown}`; similar: {}", near.join(", ")))
}
