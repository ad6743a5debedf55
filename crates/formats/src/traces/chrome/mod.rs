//! Reads Chrome's trace events (the Trace Event Format), which many profilers write.
//!
//! A slice is a span, and its parent is the slice around it on the same thread, or with the same id if it is asynchronous. Each
//! outermost slice begins a trace. An instant is an event of the slice around it, and a flow is a link.

use super::records::Draft;
use super::records::span::SpanRecords;
use crate::statistics::fnv1a;
use crate::stream::at::At;
use crate::stream::window::MAX_SEARCH_BYTES;
use crate::syntax::records::{self, Notation, Records};
use crate::text::names::{field, fields};
use crate::text::times::TimeUnit;
use crate::{HEAD, Reading, Source};
use causet_checkers::history::Value;
use causet_checkers::order::Sort;
use regex::bytes::Regex;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::io;
use std::sync::LazyLock;

static LIST: LazyLock<Regex> = LazyLock::new(|| pattern(r#""traceEvents"\s*:\s*\["#));
/// The time since 1970 that times count from, as `convert` and PyTorch state it.
static ORIGIN: LazyLock<Regex> =
    LazyLock::new(|| pattern(r#""(?:start_unix_ns|baseTimeNanoseconds)"\s*:\s*"?([0-9]+)"#));

fn pattern(text: &str) -> Regex {
    Regex::new(text).expect("the pattern is valid")
}

pub(crate) fn recognises(head: &[u8]) -> bool {
    let has = |text: &[u8]| memchr::memmem::find(head, text).is_some();
    let is_event =
        |event: &Value| text(event, "ph").len() == 1 && ["pid", "ts"].iter().any(|name| field(event, name).is_some());
    let begins = crate::stream::lines::begins_with_bracket(head);
    begins
        && (has(b"\"traceEvents\"") && LIST.is_match(head)
            || has(b"\"ph\"") && records::leading(head, Notation::Json, 3, &is_event).iter().any(is_event))
}

/// Whether an object has the list of events anywhere in these bytes. The format allows any fields before it.
pub(crate) fn has_list(text: &[u8]) -> bool {
    text.trim_ascii_start().starts_with(b"{") && LIST.is_match(text)
}

/// The first bytes, up to the list of events if an object has them.
fn head_with_list(source: &mut Source) -> io::Result<Vec<u8>> {
    let (mut size, mut head) = (HEAD, source.peek(HEAD)?);
    while !recognises(&head) && head.len() == size && size < MAX_SEARCH_BYTES {
        size *= 8;
        head = source.peek(size)?;
    }
    Ok(head)
}

fn text(event: &Value, path: &str) -> String {
    match field(event, path) {
        None | Some(Value::Nil) => String::new(),
        Some(value) => value.as_str().map_or_else(|| value.to_string(), str::to_owned),
    }
}

/// What slices nest in: a process, and a thread or the category and id of asynchronous events.
type Track = (String, String);

/// A slice, or an event that belongs to the slice around it.
struct Item {
    at: At,
    event: Value,
    track: Track,
    start: i64,
    /// `None` until a slice has ended.
    end: Option<i64>,
    is_slice: bool,
    /// The letter in `ph`.
    phase: u8,
    /// The arguments of the event that ended it.
    last_arguments: Value,
}

#[derive(Default)]
struct Timeline {
    items: Vec<Item>,
    /// By track, the slices that have begun.
    open: BTreeMap<Track, Vec<usize>>,
    /// Of processes and of threads.
    names: BTreeMap<Track, String>,
}

pub(crate) fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let head = head_with_list(source)?;
    let origin = ORIGIN.captures(&head).and_then(|found| str::from_utf8(found.get(1)?.as_bytes()).ok()?.parse().ok());
    let list = LIST.find(&head).map(|found| found.end() - 1);
    source.pass(list.unwrap_or(0))?;
    let mut events = Records::new(source, Notation::Json);
    // A bare list may lack its end, so that a program which crashes leaves a trace.
    (events.ends_with_list, events.may_stay_open) = (list.is_some(), list.is_none());
    let mut timeline = Timeline::default();
    while let Some((at, event)) = events.next()? {
        match event.and_then(|event| timeline.add(at, event)) {
            Ok(is_used) => into.ignored.metrics += u64::from(!is_used),
            Err(reason) => into.skipped.push(at, reason),
        }
    }
    io::copy(source, &mut io::sink())?;
    // A time of 0 would be unknown.
    let first = timeline.items.iter().map(|item| item.start).min().unwrap_or(0);
    let origin = origin.unwrap_or(if first > 0 { 0 } else { 1_000_000_000_i64.saturating_sub(first) });
    let mut spans = SpanRecords::of_exporter();
    for (at, span) in timeline.spans(origin) {
        spans.add(at.into(), &span, None, into);
    }
    spans.finish(source, into, false);
    Ok(())
}

impl Timeline {
    /// Returns whether the event is of a kind that is read.
    fn add(&mut self, at: At, event: Value) -> Result<bool, String> {
        let (phase, process) = (text(&event, "ph"), text(&event, "pid"));
        let nanos = |name: &str| {
            let nanos = field(&event, name).and_then(|time| TimeUnit::Microseconds.nanoseconds(time));
            nanos.ok_or_else(|| format!("event skipped: expected microseconds in `{name}`"))
        };
        let track = match &*phase {
            "M" => {
                let thread = match &*text(&event, "name") {
                    "process_name" => String::new(),
                    "thread_name" => text(&event, "tid"),
                    _ => return Ok(true),
                };
                self.names.insert((process, thread), text(&event, "args.name"));
                return Ok(true);
            }
            "X" | "B" | "E" | "i" | "I" | "s" | "t" | "f" => (process, text(&event, "tid")),
            "b" | "e" | "n" => (process, format!("{} {}", text(&event, "cat"), identity(&event))),
            "S" | "F" => (process, format!("{} {} {}", text(&event, "cat"), identity(&event), text(&event, "name"))),
            "" if fields(&event).next().is_some() => return Err("event skipped: expected its phase in `ph`".to_owned()),
            _ => return Ok(false),
        };
        let start = nanos("ts")?;
        if let "E" | "e" | "F" = &*phase {
            // The beginning may be older than the buffer of the profiler.
            let open = self.open.entry(track).or_default();
            let is_same =
                |begun: &usize| phase == "E" || text(&self.items[*begun].event, "name") == text(&event, "name");
            let Some(begun) = open.iter().rposition(is_same).map(|at| open.remove(at)) else { return Ok(false) };
            self.items[begun].end = Some(start);
            self.items[begun].last_arguments = field(&event, "args").cloned().unwrap_or_default();
            return Ok(true);
        }
        let end = match &*phase {
            "X" if field(&event, "dur").is_some() => {
                Some(start.saturating_add(nanos("dur")?)).filter(|end| *end >= start)
            }
            "B" | "b" | "S" => {
                self.open.entry(track.clone()).or_default().push(self.items.len());
                None
            }
            _ => None,
        };
        let is_slice = matches!(&*phase, "X" | "B" | "b" | "S");
        self.items.push(Item {
            at,
            event,
            track,
            start,
            end,
            is_slice,
            phase: phase.as_bytes()[0],
            last_arguments: Value::Nil,
        });
        Ok(true)
    }

    /// The items by track and time, and for each the slice that it belongs to.
    fn nesting(&self) -> (Vec<usize>, Vec<Option<usize>>) {
        let end = |at: usize| self.items[at].end.unwrap_or(i64::MAX);
        let mut order: Vec<usize> = (0..self.items.len()).collect();
        // Of two slices that begin together, the longer one is outside.
        let key =
            |at: usize| (&self.items[at].track, self.items[at].start, !self.items[at].is_slice, Reverse(end(at)), at);
        order.order_by(|one, other| key(*one).cmp(&key(*other)));
        let (mut around, mut stack, mut waiting) = (vec![None; order.len()], Vec::<usize>::new(), Vec::<usize>::new());
        let mut track = None;
        for &at in &order {
            let item = &self.items[at];
            if track.replace(&item.track) != Some(&item.track) {
                stack.clear();
                waiting.clear();
            }
            let is_over = |outer: &mut usize| {
                end(*outer) < item.start || item.is_slice && end(*outer) == item.start && end(at) > item.start
            };
            while stack.pop_if(is_over).is_some() {}
            around[at] = stack.last().copied();
            if item.is_slice {
                waiting.drain(..).for_each(|flow| around[flow] = Some(at));
                stack.push(at);
            } else if item.phase == b'f' && text(&item.event, "bp") != "e" {
                // Such a flow ends in the next slice, which may begin with it.
                around[at] = around[at].filter(|slice| self.items[*slice].start == item.start);
                waiting.extend(around[at].is_none().then_some(at));
            }
        }
        (order, around)
    }

    /// A record for each slice.
    fn spans(&self, origin: i64) -> Vec<(At, Value)> {
        let (order, around) = self.nesting();
        let time = |nanos: i64| Value::Int(nanos.saturating_add(origin));
        let mut ids = vec![[Value::Nil, Value::Nil]; order.len()];
        for &at in order.iter().filter(|at| self.items[**at].is_slice) {
            let Item { event, track, start, end, .. } = &self.items[at];
            ids[at] = recorded_ids(event).unwrap_or_else(|| {
                // Files that are read together must not share ids.
                let hash = fnv1a(format!("{track:?} {start} {end:?} {at} {}", text(event, "name")).bytes()) | 1;
                let own = Value::str(&format!("{hash:016x}"));
                [around[at].map_or_else(|| own.clone(), |parent| ids[parent][0].clone()), own]
            });
        }
        let (mut events, mut links) = (vec![Vec::new(); order.len()], vec![Vec::new(); order.len()]);
        let mut points: Vec<usize> = (0..order.len()).filter(|at| !self.items[*at].is_slice).collect();
        points.order_by_key(|at| (self.items[*at].start, self.items[*at].phase != b's'));
        let mut flows: BTreeMap<[String; 3], usize> = BTreeMap::new();
        for (item, slice) in points.into_iter().filter_map(|at| Some((&self.items[at], around[at]?))) {
            if !matches!(item.phase, b's' | b't' | b'f') {
                let parts = [
                    ("name", field(&item.event, "name").cloned()),
                    ("attributes", field(&item.event, "args").cloned()),
                ];
                let parts = parts.into_iter().chain([("time_ns", Some(time(item.start)))]);
                events[slice].push(Value::map(parts.map(|(name, value)| (name.into(), value.unwrap_or_default()))));
                continue;
            }
            let key = [text(&item.event, "cat"), text(&item.event, "name"), identity(&item.event)];
            // `convert` also draws the way from a parent.
            let is_parent = key[1] == "parent" && recorded_ids(&self.items[slice].event).is_some();
            if let Some(from) =
                flows.insert(key, slice).filter(|from| item.phase != b's' && *from != slice && !is_parent)
            {
                links[slice].push(Value::map(["traceId".into(), "spanId".into()].into_iter().zip(ids[from].clone())));
            }
        }
        let slices = self.items.iter().enumerate().filter(|(_, item)| item.is_slice);
        let span = |(at, item): (usize, &Item)| {
            let mut span = self.described(item);
            let parent = match recorded_ids(&item.event) {
                Some(_) => field(&item.event, "args.parent_id").cloned(),
                None => around[at].map(|parent| ids[parent][1].clone()),
            };
            let end = item.end.filter(|_| field(&item.event, "args.unended").is_none());
            span.set("traceId", ids[at][0].clone());
            span.set("spanId", ids[at][1].clone());
            span.set("parentId", parent.unwrap_or_default());
            span.set("start_ns", time(item.start));
            span.set("end_ns", end.map(time).unwrap_or_default());
            span.set("events", Value::list(std::mem::take(&mut events[at])));
            span.set("links", Value::list(std::mem::take(&mut links[at])));
            (item.at, span.into_value())
        };
        slices.map(span).collect()
    }

    /// The name, the service, the status and the attributes of a slice.
    fn described(&self, item: &Item) -> Draft {
        let (event, (process, thread)) = (&item.event, &item.track);
        let (mut span, mut attributes) = (Draft::default(), Draft::default());
        let arguments = field(event, "args").into_iter().chain([&item.last_arguments]).flat_map(fields);
        let name = self.names.get(&(process.clone(), String::new())).cloned();
        span.set("name", Value::str(&text(event, "name")));
        if recorded_ids(event).is_some()
            && field(event, "cat").is_some()
            && name.as_ref().is_some_and(|name| name.starts_with(&text(event, "cat")))
        {
            // As `convert` writes it.
            span.set("service", Value::str(&text(event, "cat")));
            span.set("attributes", field(event, "args.attributes").cloned().unwrap_or_default());
            if let Some(message) = field(event, "args.error") {
                span.set("status", "error".into());
                span.set("statusMessage", message.clone());
            } else {
                span.set("status", field(event, "args.status").cloned().unwrap_or_default());
            }
            return span;
        }
        span.set("service", Value::str(&name.unwrap_or_else(|| format!("process {process}"))));
        for (key, value) in arguments {
            if key == "error" { span.set("has_error", value.clone()) } else { attributes.set(key, value.clone()) }
        }
        attributes.set("category", field(event, "cat").cloned().unwrap_or_default());
        attributes.set("thread.id", field(event, "tid").cloned().unwrap_or_default());
        let thread_name = self.names.get(&item.track).filter(|_| !thread.is_empty());
        attributes.set("thread.name", thread_name.map(|name| Value::str(name)).unwrap_or_default());
        span.set("attributes", attributes.into_value());
        span
    }
}

/// What the events of an asynchronous slice or a flow have in common.
fn identity(event: &Value) -> String {
    ["scope", "id", "id2.local", "id2.global"].map(|path| text(event, path)).join(" ")
}

/// The ids of the trace and the span, if the slice was a span before.
fn recorded_ids(event: &Value) -> Option<[Value; 2]> {
    let id =
        |path: &str, digits: usize| field(event, path).filter(|id| id.as_str().is_some_and(|id| id.len() == digits));
    Some([id("args.trace_id", 32)?.clone(), id("args.span_id", 16)?.clone()])
}
