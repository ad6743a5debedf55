//! OTLP's log records as protobuf, and what analyses use of a record in either encoding.
//!
//! A malformed record is counted, but it is no skipped part of its input: verdicts do not depend on logs, so it must not
//! make one inconclusive. Specification: OpenTelemetry's "Logs Data Model" and "Semantic conventions for exceptions in logs".

use super::proto_fields::{scopes_field, walk};
use crate::Reading;
use causet_traces::store::{LoggedException, SpanLog};
use opentelemetry_proto::tonic::common::v1::any_value::Value;
use opentelemetry_proto::tonic::common::v1::{AnyValue, KeyValue};
use opentelemetry_proto::tonic::logs::v1::LogRecord;
use prost::Message;
use prost::encoding::{WireType, decode_key, decode_varint};
use std::borrow::Cow;
use std::fmt::Display;

/// The fields of a structured body in which logging libraries have the message.
const MESSAGE_FIELDS: [&str; 3] = ["message", "msg", "event"];
/// A message has room for no more items of a list or a map.
const MAX_ITEMS: usize = 50;

/// The field of a group that holds a part of the index in `logs_index.rs`. OTLP does not define it.
pub(super) const INDEX: u32 = 100_000;

pub(super) fn is_index(group: &[u8]) -> bool {
    let mut rest = group;
    decode_key(&mut rest).is_ok_and(|(tag, _)| tag == INDEX) && decode_varint(&mut rest) == Ok(rest.len() as u64)
}

/// Whether a group is a `ResourceLogs`, by its first item. Spans and metrics begin with field 1 as bytes; in a log
/// record, that field is a time.
pub(super) fn is_group(group: &[u8]) -> bool {
    let (number, mut item) = (scopes_field(group), None);
    let _ = walk(group, |tag, range| {
        if item.is_none() && tag == number {
            item = first_item(&group[range]);
        }
    });
    let record = item.filter(|item| item.first() != Some(&0x0a)).and_then(|item| LogRecord::decode(item).ok());
    record
        .is_some_and(|record| record.time_unix_nano | record.observed_time_unix_nano != 0 || record.span_id.len() == 8)
}

/// The first span, metric or log record of a scope, without a walk over the others.
fn first_item(mut scope: &[u8]) -> Option<&[u8]> {
    loop {
        let (tag, _) = decode_key(&mut scope).ok().filter(|(_, wire)| *wire == WireType::LengthDelimited)?;
        let length = usize::try_from(decode_varint(&mut scope).ok()?).ok()?;
        let (field, rest) = scope.split_at_checked(length)?;
        if tag == 2 {
            return Some(field);
        }
        scope = rest;
    }
}

/// Whether a record of a segment has logs. The collector never mixes them with spans.
pub fn is_message(message: &[u8]) -> bool {
    let mut is_logs = None;
    let _ = walk(message, |_, range| _ = is_logs.get_or_insert_with(|| is_group(&message[range])));
    is_logs == Some(true)
}

/// Reads a `ResourceLogs` that begins at this offset of its input.
pub(super) fn read_group(offset: u64, group: &[u8], into: &mut Reading) {
    let (number, mut faults) = (scopes_field(group), Vec::new());
    let end = walk(group, |tag, scope| {
        if tag != number {
            return;
        }
        let (offset, scope) = (offset + scope.start as u64, &group[scope]);
        let end = walk(scope, |tag, range| {
            if tag == 2 {
                let at = offset + range.start as u64;
                add(
                    LogRecord::decode(&scope[range]).map_err(|error| error.to_string()),
                    &format_args!("byte {at}"),
                    into,
                );
            }
        });
        faults.extend(end.err().map(|(at, reason)| (offset + at as u64, reason)));
    });
    // Damage around the records may have hit spans, too.
    for (at, reason) in faults.into_iter().chain(end.err().map(|(at, reason)| (offset + at as u64, reason))) {
        into.skipped.push(format!("byte {at}"), reason);
    }
}

/// Keeps a record for its span, or counts why it can't be joined. It is an ignored part of its input until it is joined.
pub(super) fn add(record: Result<LogRecord, String>, position: &dyn Display, into: &mut Reading) {
    into.ignored.logs += 1;
    let inputs = into.spans.store().inputs().len();
    let logs = &mut into.spans.logs;
    match record.and_then(|record| of_span(&record)) {
        Ok(Some(record)) => logs.add(record, inputs),
        Ok(None) => logs.omitted.unrelated += 1,
        Err(reason) => {
            logs.omitted.malformed += 1;
            logs.first_malformed.get_or_insert_with(|| (inputs, format!("{position}: {}", brief(reason))));
        }
    }
}

/// prost's message lists every level of nesting.
pub(super) fn brief(mut reason: String) -> String {
    reason.truncate(reason.floor_char_boundary(200));
    reason
}

/// What analyses use of a record; `None` if it names no span, or says nothing.
pub(super) fn of_span(record: &LogRecord) -> Result<Option<SpanLog>, String> {
    let (Some(trace_id), Some(span_id)) = (id("trace id", &record.trace_id)?, id("span id", &record.span_id)?) else {
        return Ok(None);
    };
    let attribute = |key| find(&record.attributes, key).map(text).filter(|text| !text.trim().is_empty());
    let body = record.body.as_ref().map(text).unwrap_or_default();
    // The exception must not be cut off with the later lines of the body.
    let body = body.trim().lines().next().unwrap_or_default();
    let parts: Vec<_> = ["exception.type", "exception.message"].into_iter().filter_map(attribute).collect();
    let message = match (body, parts.last()) {
        ("", None) => Cow::Borrowed(&*record.event_name),
        ("", Some(_)) => parts.join(": ").into(),
        (_, Some(last)) if body == &**last => parts.join(": ").into(),
        (_, Some(last)) if !body.contains(&**last) => format!("{body}: {}", parts.join(": ")).into(),
        _ => body.into(),
    };
    let time = if record.time_unix_nano == 0 { record.observed_time_unix_nano } else { record.time_unix_nano };
    let ids = (u128::from_be_bytes(trace_id), u64::from_be_bytes(span_id));
    let severity = (record.severity_number, &*record.severity_text);
    let exception = (!parts.is_empty()).then(|| LoggedException {
        type_name: attribute("exception.type").map(Box::from),
        message: attribute("exception.message").map(Box::from),
        stack: attribute("exception.stacktrace").map(Box::from),
        has_lost_stack: false,
    });
    Ok((!message.trim().is_empty()).then(|| SpanLog::new(ids, time, severity, &message, exception)))
}

/// An id; `None` if it is absent or all zeros, as outside of any span.
fn id<const N: usize>(name: &str, bytes: &[u8]) -> Result<Option<[u8; N]>, String> {
    if bytes.iter().all(|byte| *byte == 0) {
        return Ok(None);
    }
    bytes.try_into().map(Some).map_err(|_| format!("the {name} has {} bytes, expected {N}", bytes.len()))
}

pub(super) fn find<'a>(pairs: &'a [KeyValue], key: &str) -> Option<&'a AnyValue> {
    pairs.iter().find(|pair| pair.key == key)?.value.as_ref()
}

/// A value as a message. The decoders limit its depth.
pub(super) fn text(value: &AnyValue) -> Cow<'_, str> {
    match &value.value {
        Some(Value::StringValue(text)) => text.into(),
        Some(Value::BoolValue(value)) => value.to_string().into(),
        Some(Value::IntValue(value)) => value.to_string().into(),
        Some(Value::DoubleValue(value)) => value.to_string().into(),
        Some(Value::BytesValue(bytes)) => String::from_utf8_lossy(bytes),
        Some(Value::ArrayValue(list)) => {
            list.values.iter().take(MAX_ITEMS).map(text).collect::<Vec<_>>().join(", ").into()
        }
        Some(Value::KvlistValue(map)) => {
            let pair = |pair: &KeyValue| format!("{}={}", pair.key, pair.value.as_ref().map(text).unwrap_or_default());
            match MESSAGE_FIELDS.into_iter().find_map(|key| find(&map.values, key)) {
                Some(message) => text(message),
                None => map.values.iter().take(MAX_ITEMS).map(pair).collect::<Vec<_>>().join(" ").into(),
            }
        }
        Some(Value::StringValueStrindex(_)) | None => Cow::default(),
    }
}
