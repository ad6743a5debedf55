//! The query APIs of Jaeger (its UI's, and version 3), Tempo and Zipkin: services, searches, and traces by id.

use super::address::{Address, Product};
use super::http::{Client, Failure};
use super::timestamp;
use crate::Context;
use causet_checkers::order::Sort;
use causet_checkers::suggest;
use causet_formats::{Reading, Source, by_id};
use causet_report::statistics::sorted;
use causet_traces::store::{SpanStore, StoredSpan};
use memchr::memmem;
use serde_json::Value;
use std::ops::Range;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

const MICROSECOND: u64 = 1000;
const MILLISECOND: u64 = 1_000_000;
const SECOND: u64 = 1_000_000_000;
/// From version 3 on, Tempo silently omits this much from the end of a search (`query_end_cutoff`).
const TEMPO_CUTOFF_NS: u64 = 30 * SECOND;

/// The services under which Jaeger traces its own queries. Each reading adds such traces, which would dilute every rate.
const JAEGERS_OWN: [&str; 3] = ["jaeger", "jaeger-all-in-one", "jaeger-query"];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Dialect {
    JaegerUi,
    JaegerV3,
    Tempo,
    Zipkin,
}

pub(super) struct Api<'a> {
    pub(super) client: Client<'a>,
    dialect: Dialect,
    /// Those that Jaeger knows.
    services: Vec<String>,
    /// Whether Tempo is too old for version 2 of its lookup.
    lacks_v2: AtomicBool,
}

/// A trace in a response.
#[derive(Clone, Copy)]
pub(super) struct Listed {
    pub(super) id: u128,
    pub(super) start: u64,
    pub(super) end: u64,
    /// 0 if the response has only its id.
    pub(super) spans: usize,
}

/// A response.
#[derive(Default)]
pub(super) struct Page {
    pub(super) traces: Vec<Listed>,
    pub(super) spans: SpanStore,
    /// The spans that a search may have matched, ascending: the start of each, and the position of its trace.
    pub(super) matches: Vec<(u64, usize)>,
    /// What the server omitted, and what was unreadable.
    pub(super) gaps: Vec<String>,
    /// Whether the server refused to search so long a time at once.
    pub(super) is_too_long: bool,
    /// Whether it refused a search for more traces than the page size.
    pub(super) is_too_deep: bool,
}

fn has(body: &[u8], text: &str) -> bool {
    memmem::find(body, text.as_bytes()).is_some()
}

/// Asks Jaeger for traces as they are stored. Otherwise it shifts times, removes links without a context, and cuts large traces.
fn raw(parameter: &'static str) -> (&'static str, String) {
    (parameter, "true".to_owned())
}

/// Whether Tempo refused a search because of its `max_duration` or `max_scanned_bytes`, and a shorter one may succeed.
fn is_too_long(failure: &Failure, length_ns: u64) -> bool {
    failure.message.contains("start and end exceeds") && length_ns > 60 * SECOND
        || failure.message.contains("reads too much data") && length_ns > SECOND
}

impl<'a> Api<'a> {
    /// Asks Jaeger which API it has: recent versions no longer search with that of the UI.
    pub(super) fn connect(address: &'a Address, context: &'a Context) -> Result<Self, String> {
        let dialect = match address.product {
            Product::Jaeger => Dialect::JaegerV3,
            Product::Tempo => Dialect::Tempo,
            Product::Zipkin => Dialect::Zipkin,
        };
        let client = Client::new(address, context)?;
        let mut api = Self { client, dialect, services: Vec::new(), lacks_v2: AtomicBool::new(false) };
        if address.product != Product::Jaeger {
            return Ok(api);
        }
        let old = if address.names_v3 { None } else { api.optional("/api/services")? };
        let names = match old.and_then(|old| old.get("data").cloned()) {
            Some(names) => {
                api.dialect = Dialect::JaegerUi;
                names
            }
            None => {
                let body = api.client.get("/api/v3/services", &[])?;
                let json = api.json(&body)?;
                // Protobuf's JSON omits an empty list.
                let is_empty = json.as_object().is_some_and(serde_json::Map::is_empty);
                json.get("services")
                    .cloned()
                    .or(is_empty.then_some(Value::Null))
                    .ok_or_else(|| api.unexpected(&body))?
            }
        };
        api.services = names.as_array().into_iter().flatten().filter_map(Value::as_str).map(str::to_owned).collect();
        api.services.order_by(Ord::cmp);
        Ok(api)
    }

    /// The JSON at a path that not all versions have. Jaeger responds to an unknown path with its UI.
    fn optional(&self, path: &str) -> Result<Option<Value>, Failure> {
        match self.client.get(path, &[]) {
            Ok(body) => Ok(serde_json::from_slice(&body).ok()),
            Err(failure) if failure.status.is_some_and(|status| matches!(status.as_u16(), 404 | 405 | 410 | 501)) => {
                Ok(None)
            }
            Err(failure) => Err(failure),
        }
    }

    fn unexpected(&self, body: &[u8]) -> String {
        let product = match self.dialect {
            Dialect::JaegerUi | Dialect::JaegerV3 => "Jaeger",
            Dialect::Tempo => "Tempo",
            Dialect::Zipkin => "Zipkin",
        };
        let found = Some(self.client.excerpt(body)).filter(|found| !found.is_empty());
        format!("expected a response of {product}'s API, found {}", found.as_deref().unwrap_or("an empty body"))
    }

    fn json(&self, body: &[u8]) -> Result<Value, String> {
        serde_json::from_slice(body).map_err(|_| self.unexpected(body))
    }

    /// The id of the format of traces.
    pub(super) fn format(&self) -> &'static str {
        match self.dialect {
            Dialect::JaegerUi => "jaeger-json",
            Dialect::JaegerV3 | Dialect::Tempo => "otlp-json",
            Dialect::Zipkin => "zipkin-json",
        }
    }

    /// The resolution of a search, in nanoseconds. Jaeger takes microseconds, but Elasticsearch below it may not.
    pub(super) fn tick(&self) -> u64 {
        if self.dialect == Dialect::Tempo { SECOND } else { MILLISECOND }
    }

    /// Whether a search finds a trace by the start of a span of the service, which may be long after the start of the trace.
    pub(super) fn finds_by_span(&self) -> bool {
        matches!(self.dialect, Dialect::JaegerUi | Dialect::JaegerV3)
    }

    /// The services to search for, one after the other; `None` is any.
    pub(super) fn searches(&self, asked: &[String]) -> Result<Vec<Option<String>>, String> {
        // Reports show `namespace/name` if a name is ambiguous.
        let spellings = |name: &String| [name.clone(), name.rsplit('/').next().unwrap_or_default().to_owned()];
        let mut names: Vec<String> = asked.iter().flat_map(spellings).collect();
        names.order_by(Ord::cmp);
        names.dedup();
        if !self.finds_by_span() {
            return Ok(if asked.is_empty() { vec![None] } else { names.into_iter().map(Some).collect() });
        }
        let is_known = |name: &String| self.services.contains(name);
        if let Some(unknown) = asked.iter().find(|name| !spellings(name).iter().any(is_known)) {
            let similar = suggest(unknown, self.services.iter().map(String::as_str));
            return Err(format!("Jaeger has no service `{unknown}`{similar}"));
        }
        let is_wanted = |name: &&String| {
            if asked.is_empty() { !JAEGERS_OWN.contains(&name.as_str()) } else { names.contains(name) }
        };
        Ok(self.services.iter().filter(is_wanted).cloned().map(Some).collect())
    }

    /// The service of Jaeger itself, which is only read if it is asked for.
    pub(super) fn own_service(&self) -> Option<&String> {
        self.services.iter().find(|name| JAEGERS_OWN.contains(&name.as_str()))
    }

    /// Waits until the server searches up to the end of a window, and returns the end that can be searched.
    #[expect(clippy::disallowed_methods, reason = "it waits on the clock")]
    pub(super) fn await_end(&self, end: u64, context: &Context) -> Result<u64, String> {
        let now = context.now().as_nanos() as u64;
        let pause = (end.min(now) + TEMPO_CUTOFF_NS).saturating_sub(now);
        if self.dialect != Dialect::Tempo || pause == 0 {
            return Ok(end);
        }
        // A proxy may forbid the path, and then the version may be any. Whatever else is wrong, the search reports it.
        let about = self.optional("/api/status/buildinfo").ok().flatten().unwrap_or_default();
        let is_old =
            |version: &str| ["0.", "1.", "2."].iter().any(|old| version.trim_start_matches('v').starts_with(old));
        if about["version"].as_str().is_some_and(is_old) {
            return Ok(end);
        }
        context.note("waiting, because Tempo 3 does not search the last 30 s; --until -30s avoids that");
        self.client.wait(Instant::now() + Duration::from_nanos(pause + SECOND))?;
        Ok(end.min(now))
    }

    /// At most `limit` traces between two multiples of the [tick](Self::tick), perhaps with those at the end.
    pub(super) fn search(&self, service: Option<&str>, time: &Range<u64>, limit: usize) -> Result<Page, Failure> {
        let name = || service.unwrap_or_default().to_owned();
        // Jaeger on Cassandra excludes both ends.
        let [start, end] = [time.start - if self.finds_by_span() { MICROSECOND } else { 0 }, time.end];
        let (path, parameters) = match self.dialect {
            Dialect::JaegerUi => {
                let [start, end] = [start, end].map(|time| (time / MICROSECOND).to_string());
                let rest = [("service", name()), ("start", start), ("end", end), ("limit", limit.to_string())];
                ("/api/traces", rest.into_iter().chain([raw("raw")]).collect())
            }
            Dialect::JaegerV3 => {
                let [start, end] = [start, end].map(|time| timestamp(time).to_string());
                // The limit was renamed, and each version ignores the name that it does not know.
                let limits = ["query.num_traces", "query.search_depth"].map(|name| (name, limit.to_string()));
                let rest =
                    [("query.service_name", name()), ("query.start_time_min", start), ("query.start_time_max", end)];
                ("/api/v3/traces", rest.into_iter().chain(limits).chain([raw("query.raw_traces")]).collect())
            }
            Dialect::Tempo => {
                let condition = service.map(|name| format!("resource.service.name = {}", Value::from(name)));
                let [start, end] = [start, end].map(|time| (time / SECOND).min(u32::MAX.into()).to_string());
                let query = format!("{{{}}}", condition.unwrap_or_default());
                ("/api/search", vec![("q", query), ("start", start), ("end", end), ("limit", limit.to_string())])
            }
            Dialect::Zipkin => {
                let [end, length] = [end, end - start].map(|time| (time / MILLISECOND).to_string());
                let rest = [("endTs", end), ("lookback", length), ("limit", limit.to_string())];
                ("/api/v2/traces", service.map(|_| ("serviceName", name())).into_iter().chain(rest).collect())
            }
        };
        match self.client.get(path, &parameters) {
            Ok(body) if self.dialect == Dialect::Tempo => Ok(self.summaries(&body)?),
            Ok(body) => {
                let page = self.page(body)?;
                // A database may round the ends.
                let near = time.start - self.tick()..time.end + self.tick();
                let is_match = |span: &StoredSpan<'_>| {
                    near.contains(&span.start())
                        && service.is_none_or(|name| name.eq_ignore_ascii_case(span.service_text()))
                };
                let matches = sorted(page.spans.iter().filter(is_match).map(|span| (span.start(), span.trace())));
                Ok(Page { matches, ..page })
            }
            Err(failure) if failure.is_not_found() && failure.message.to_lowercase().contains("no traces found") => {
                Ok(Page::default())
            }
            Err(failure) if is_too_long(&failure, end - start) => Ok(Page { is_too_long: true, ..Page::default() }),
            // Jaeger on ClickHouse has a maximum, which its operator can set.
            Err(failure) if limit > self.client.address.page_size && failure.may_be_too_large() => {
                Ok(Page { is_too_deep: true, ..Page::default() })
            }
            Err(failure) => Err(failure),
        }
    }

    /// The trace with this id; the page is empty if there is none.
    pub(super) fn lookup(&self, id: u128) -> Result<Page, Failure> {
        let parameters = match self.dialect {
            Dialect::JaegerUi => vec![raw("raw")],
            Dialect::JaegerV3 => vec![raw("raw_traces")],
            Dialect::Tempo | Dialect::Zipkin => Vec::new(),
        };
        let get = |path: &str| {
            // Zipkin and Jaeger store an id of 64 bits with 16 digits.
            let digits = if id >> 64 == 0 && self.dialect != Dialect::Tempo { 16 } else { 32 };
            match self.client.get(&format!("{path}/{id:0digits$x}"), &parameters) {
                Ok(body) => Ok(Some(self.page(body)?)),
                Err(failure) if failure.is_not_found() => Ok(None),
                Err(failure) => Err(failure),
            }
        };
        let page = match self.dialect {
            Dialect::JaegerUi => get("/api/traces")?,
            Dialect::JaegerV3 => get("/api/v3/traces")?,
            Dialect::Zipkin => get("/api/v2/trace")?,
            Dialect::Tempo if self.lacks_v2.load(Ordering::Relaxed) => get("/api/traces")?,
            // Only version 2 says if a trace is partial.
            Dialect::Tempo => match get("/api/v2/traces")? {
                None => get("/api/traces")?.inspect(|_| self.lacks_v2.store(true, Ordering::Relaxed)),
                page => page,
            },
        };
        Ok(page.unwrap_or_default())
    }

    /// The result of Tempo's search. Protobuf's JSON omits empty lists and zeros, and has large numbers as text.
    fn summaries(&self, body: &[u8]) -> Result<Page, String> {
        let json = self.json(body)?;
        let is_known = |name: &String| name == "traces" || name == "metrics";
        if !json.as_object().is_some_and(|fields| fields.is_empty() || fields.keys().any(is_known)) {
            return Err(self.unexpected(body));
        }
        let number = |value: &Value| value.as_u64().or_else(|| value.as_str()?.parse().ok()).unwrap_or(0);
        let mut page = Page::default();
        for trace in json["traces"].as_array().into_iter().flatten() {
            let id = trace["traceID"].as_str().and_then(|id| u128::from_str_radix(id, 16).ok());
            let (id, start) = (id.ok_or_else(|| self.unexpected(body))?, number(&trace["startTimeUnixNano"]));
            let end = start.saturating_add(number(&trace["durationMs"]).saturating_mul(MILLISECOND));
            page.traces.push(Listed { id, start, end, spans: 0 });
        }
        let [done, all] = ["completedJobs", "totalJobs"].map(|name| number(&json["metrics"][name]));
        page.gaps.extend((done < all).then(|| "Tempo ended a search before all its jobs were completed".to_owned()));
        Ok(page)
    }

    /// Reads a response with whole traces.
    fn page(&self, mut body: Vec<u8>) -> Result<Page, String> {
        let text = body.trim_ascii();
        let (opening, id) = match self.dialect {
            Dialect::Zipkin => ("[", "\"id\""),
            Dialect::JaegerUi => ("{", "\"spanID\""),
            Dialect::JaegerV3 | Dialect::Tempo => ("{", "\"spanId\""),
        };
        // The stream of version 3 has a message for each trace.
        if text.is_empty() && self.dialect == Dialect::JaegerV3 {
            return Ok(Page::default());
        } else if !text.starts_with(opening.as_bytes()) {
            return Err(self.unexpected(text));
        }
        // A response without spans may still list errors, which the reader reports.
        if !has(text, id) && !has(text, "\"span_id\"") && !has(text, "\"errors\"") {
            let is_known = |name: &String| ["data", "result", "trace", "batches", "metrics"].contains(&&**name);
            return match self.json(text)? {
                Value::Object(fields) if !fields.is_empty() && !fields.keys().any(is_known) => {
                    Err(self.unexpected(text))
                }
                _ => Ok(Page::default()),
            };
        }
        // Jaeger 1 gives a root a parent of zeros, which OTLP forbids.
        let zeros = br#""parentSpanId":"AAAAAAAAAAA=""#;
        for at in memmem::find_iter(&body, zeros).collect::<Vec<usize>>() {
            body[at..at + zeros.len()].copy_from_slice(br#""parentSpanId":            """#);
        }
        let mut reading = Reading::default();
        let format = by_id(self.format()).ok_or("the format is missing")?;
        format.read(&mut Source::plain(body), &mut reading).map_err(|error| error.to_string())?;
        let gaps = reading.skipped.first().iter().map(|skip| self.client.excerpt(skip.reason.as_bytes())).collect();
        let spans = reading.spans.finish();
        Ok(Page { traces: listed(&spans), spans, gaps, ..Page::default() })
    }
}

fn listed(spans: &SpanStore) -> Vec<Listed> {
    let new = |(id, start): (&u128, Option<u64>)| Listed { id: *id, start: start.unwrap_or(0), end: 0, spans: 0 };
    let mut traces: Vec<Listed> = spans.traces().iter().zip(spans.trace_starts()).map(new).collect();
    for span in spans.iter() {
        let trace = &mut traces[span.trace()];
        trace.spans += 1;
        trace.end = trace.end.max(span.end()).max(span.start());
    }
    traces
}
