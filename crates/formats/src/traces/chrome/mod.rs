//! Reads Chrome's trace events (the Trace Event Format), which many profilers write.
//!
//! A slice is a span, and its parent is the slice around it on the same thread, or with the same id if it is asynchronous. Each
//! outermost slice begins a trace. An instant is an event of the slice around it, and a flow is a link.

mod event;
mod spans;
mod timeline;

use crate::stream::at::{At, BOM};
use crate::stream::window::MAX_SEARCH_BYTES;
use crate::syntax::records::{self, Notation, Records};
use crate::syntax::strings::Strings;
use crate::syntax::values::Json;
use crate::text::names::field;
use crate::{HEAD, Reading, Source};
use causet_checkers::history::Value;
use event::TraceEvent;
use regex::bytes::Regex;
use std::io;
use std::sync::LazyLock;
use timeline::{Timeline, Unusable};

static LIST: LazyLock<Regex> = LazyLock::new(|| pattern(r#""traceEvents"\s*:\s*\["#));
/// The time since 1970 that times count from, as `convert` and PyTorch state it.
static ORIGIN: LazyLock<Regex> =
    LazyLock::new(|| pattern(r#""(?:start_unix_ns|baseTimeNanoseconds)"\s*:\s*"?([0-9]+)"#));

fn pattern(text: &str) -> Regex {
    Regex::new(text).expect("the pattern is valid")
}

pub(crate) fn recognises(head: &[u8]) -> bool {
    let has = |text: &[u8]| memchr::memmem::find(head, text).is_some();
    let begins = crate::stream::lines::begins_with_bracket(head);
    begins
        && (has(b"\"traceEvents\"") && LIST.is_match(head)
            || has(b"\"ph\"") && records::leading(head, Notation::Json, 3, &is_event).iter().any(is_event))
}

fn is_event(record: &Value) -> bool {
    let has_phase = field(record, "ph").and_then(Value::as_str).is_some_and(|phase| phase.len() == 1);
    has_phase && ["pid", "ts"].iter().any(|name| field(record, name).is_some())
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

/// Reads the documents of a file, each as if it were a file of its own.
pub(crate) fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    loop {
        read_document(source, into)?;
        if !pass_separators(source)? {
            return Ok(());
        }
    }
}

/// Passes what may stand between documents, also in a list of them. Returns whether anything follows.
fn pass_separators(source: &mut Source) -> io::Result<bool> {
    loop {
        let head = source.peek(256)?;
        let separators = head.iter().take_while(|byte| byte.is_ascii_whitespace() || b",]\0".contains(byte)).count();
        let length = if head.starts_with(BOM) { BOM.len() } else { separators };
        if length == 0 {
            return Ok(!head.is_empty());
        }
        source.pass(length)?;
    }
}

/// Where the list of an object begins; `None` if events come first, so that any such list is that of a later document.
fn wrapped_list(head: &[u8]) -> Option<usize> {
    let list = LIST.find(head)?.end() - 1;
    let first = memchr::memchr(b'{', &head[..list]).unwrap_or(0);
    let begins_with_event = Json::new(&head[first..list]).value().is_ok_and(|record| is_event(&record));
    (!begins_with_event).then_some(list)
}

fn read_document(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let (start, mut head) = (source.offset(), head_with_list(source)?);
    let list = wrapped_list(&head);
    source.pass(list.unwrap_or(0))?;

    let nesting = source.options().limits.nesting;
    let mut records = Records::new(source, Notation::Json);
    records.ends_with_list = list.is_some();
    // A bare list may lack its end, so that a program which crashes leaves a trace.
    records.may_stay_open = list.is_none();

    let (mut timeline, mut strings) = (Timeline::default(), Strings::default());
    while let Some((at, record)) = records.next()? {
        match record {
            Ok(record) => add(&mut timeline, at, TraceEvent::of(&record), into),
            Err(reason) => into.skipped.push(at, reason),
        }
        // Most events need no map of their fields.
        records.pass_while(|at, text| {
            let mut json = Json::of_text(text).nested_up_to(nesting);
            add(&mut timeline, at, TraceEvent::parse(&mut json, &mut strings)?, into);
            Some(json.position())
        })?;
    }
    records.leave_wrapper()?;

    head.truncate(usize::try_from(source.offset() - start).unwrap_or(usize::MAX));
    let origin = ORIGIN.captures(&head).and_then(|found| str::from_utf8(found.get(1)?.as_bytes()).ok()?.parse().ok());
    into.ignored.metrics += timeline.pair_boundaries();
    spans::store(&timeline, origin, into);
    Ok(())
}

fn add(timeline: &mut Timeline, at: At, event: TraceEvent, into: &mut Reading) {
    match timeline.add(at, event) {
        Ok(()) => {}
        Err(Unusable::OtherKind) => into.ignored.metrics += 1,
        Err(Unusable::NoPhase) => into.skipped.push(at, "event skipped: expected its phase in `ph`"),
        Err(Unusable::NoTime(name)) => {
            into.skipped.push(at, format!("event skipped: expected microseconds in `{name}`"));
        }
    }
}
