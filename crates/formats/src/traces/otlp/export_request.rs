//! Decodes OTLP export requests for a receiver: what was sent, what of it is refused, and why.
//!
//! The bodies have the same form as files, so the readers of `otlp-proto` and `otlp-json` decode them. A receiver must
//! also distinguish a malformed request from one with some invalid spans (OTLP 1.x, "Partial Success").

use super::json_decode::Place;
use super::json_store::StoreVisitor;
use super::json_walk::{self, Group, Item, MalformedAt, Visitor};
use super::{proto, proto_fields};
use crate::Reading;
use crate::syntax::json_cursor::JsonCursor;
use causet_traces::store::SpanStore;

pub use super::json_walk::Signal;

/// Bytes that the general decoders hold for each value of a span, resource or scope while they decode or encode it.
pub(super) const DECODED_VALUE_BYTES: usize = 128;
/// Bytes that a value of JSON takes at most in the store, without its text.
const STORED_VALUE_BYTES: usize = 24;
/// Parts up to this size are not weighed: decoding them takes a few megabytes at most, on each of a few threads.
pub(super) const SMALL_PART_BYTES: usize = 64 << 10;

/// How a request is encoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wire {
    /// Protocol Buffers.
    Protobuf,
    /// OTLP/JSON.
    Json,
}

/// The spans of a request.
#[derive(Debug)]
pub struct ExportRequest {
    /// The accepted spans.
    pub spans: SpanStore,
    /// The number of invalid spans: those that were sent and are not in `spans`.
    pub rejected: u64,
    /// Why spans were rejected, or what is wrong with the others; the first reason.
    pub reason: Option<String>,
    /// The accepted spans as a `TracesData` message.
    pub message: Vec<u8>,
}

/// Decodes a request with traces within a limit on memory. `reserve` is called with the bytes that decoding needs in
/// total, besides the request itself, whenever that grows; its error ends the decoding.
pub fn decode_traces_within<E>(
    bytes: Vec<u8>,
    wire: Wire,
    reserve: &mut dyn FnMut(usize) -> Result<(), E>,
    malformed: impl FnOnce(String) -> E,
) -> Result<ExportRequest, E> {
    // Spans are counted independently of the decoders, so that whatever those omit is reported as rejected.
    let (mut sent, mut misplaced, mut values) = (0, 0, 0);
    let mut weigh = |part: &[u8], is_span: bool| {
        sent += u64::from(is_span);
        if wire == Wire::Json && !is_span {
            misplaced += json_spans(part);
        }
        values = values.max(values_of(part, wire));
    };
    parts(&bytes, wire, Signal::Traces, &mut weigh).map_err(malformed)?;
    let transient = values * DECODED_VALUE_BYTES;
    let mut reading = Reading::default();
    if wire == Wire::Json {
        // Most commas are between values; only if they are many, those in strings are worth excluding.
        let is_dense = memchr::memchr_iter(b',', &bytes).count() * STORED_VALUE_BYTES > 2 * bytes.len();
        reserve(transient + bytes.len().max(if is_dense { json_values(&bytes) * STORED_VALUE_BYTES } else { 0 }))?;
        // `parts` has found the request well-formed.
        _ = json_walk::request(&bytes, Signal::Traces, &mut StoreVisitor::of_request(&mut reading));
    } else {
        let mut reserved = bytes.len();
        let mut result = reserve(transient + reserved);
        proto::decode_request(&bytes, &mut reading, &mut |spans| {
            if result.is_ok() && spans.size() > reserved {
                reserved = spans.size() + SMALL_PART_BYTES;
                result = reserve(transient + reserved);
            }
            result.is_ok()
        });
        result?;
    }
    let spans = reading.spans.finish();
    reserve(transient + spans.size())?;
    let rejected = sent - spans.len() as u64 + misplaced;
    let skipped = reading.skipped.first();
    let first = skipped.iter().find(|skip| skip.reason.starts_with("span skipped")).or(skipped.first());
    let reason = match misplaced {
        0 => first.map(|skip| format!("{}: {}", skip.position, skip.reason)),
        _ => Some(
            "spans in an unknown field are ignored; expected them in resourceSpans[].scopeSpans[].spans".to_owned(),
        ),
    };
    // A valid protobuf request is kept as it was sent.
    if wire == Wire::Protobuf && reason.is_none() && proto::is_whole_message(&bytes) {
        return Ok(ExportRequest { spans, rejected, reason, message: bytes });
    }
    drop(bytes);
    let message = encode(&spans);
    Ok(ExportRequest { spans, rejected, reason, message })
}

/// The number of metrics or log records in a request. Nothing is decoded, so that it takes no memory.
pub fn count_items(bytes: &[u8], wire: Wire, signal: Signal) -> Result<u64, String> {
    let mut items = 0;
    parts(bytes, wire, signal, &mut |_, is_item| items += u64::from(is_item))?;
    Ok(items)
}

/// Calls `part` with each span, metric or log record (`true`), and with each resource, scope or other field (`false`).
pub(super) fn parts(
    bytes: &[u8],
    wire: Wire,
    signal: Signal,
    part: &mut impl FnMut(&[u8], bool),
) -> Result<(), String> {
    if wire == Wire::Protobuf {
        return protobuf_parts(bytes, 0, 0, part);
    }
    let Err(MalformedAt(offset)) = json_walk::request(bytes, signal, &mut JsonParts(part)) else { return Ok(()) };
    check_json(bytes)?;
    let [groups, scopes, items] = [0, 1, 2].map(|level| signal.lists()[level]);
    Err(format!("byte {offset}: expected `{groups}`, `{scopes}` and `{items}` as nested lists of objects"))
}

/// Hands each part to the function of [`parts`], without decoding it.
struct JsonParts<'a>(&'a mut dyn FnMut(&[u8], bool));

impl Visitor for JsonParts<'_> {
    fn item(&mut self, item: &Item<'_>) {
        self.0(item.text, true);
    }

    fn end(&mut self, group: &Group<'_>, _: &Place) {
        self.0(&group.text, false);
        self.0(&group.schema_url, false);
    }

    fn unknown(&mut self, text: &[u8]) {
        self.0(text, false);
    }
}

/// The parts of a request (level 0), of a group (1) or of a scope (2). Their field numbers are the same for every signal.
fn protobuf_parts(bytes: &[u8], offset: usize, level: u8, part: &mut impl FnMut(&[u8], bool)) -> Result<(), String> {
    let list = match level {
        0 => 1,
        1 => proto_fields::scopes_field(bytes),
        _ => 2,
    };
    let mut inner = Ok(());
    let end = proto_fields::walk(bytes, |tag, range| match level {
        0 | 1 if tag == list && inner.is_ok() => {
            inner = protobuf_parts(&bytes[range.clone()], offset + range.start, level + 1, part);
        }
        _ => part(&bytes[range], level == 2 && tag == list),
    });
    end.map_err(|(at, reason)| format!("byte {}: {reason}", offset + at)).and(inner)
}

/// About the number of values in a part; 0 if it is too small to matter.
pub(super) fn values_of(part: &[u8], wire: Wire) -> usize {
    match wire {
        _ if part.len() <= SMALL_PART_BYTES => 0,
        Wire::Json => json_values(part),
        Wire::Protobuf => protobuf_values(part, 0),
    }
}

/// An upper bound of the nested messages and texts in a message: a text may look like a message, too.
fn protobuf_values(bytes: &[u8], depth: usize) -> usize {
    /// prost refuses deeper messages.
    const MAX_DEPTH: usize = 100;
    let mut values = 1;
    if depth < MAX_DEPTH {
        let _ = proto_fields::walk(bytes, |_, range| values += protobuf_values(&bytes[range], depth + 1));
    }
    values
}

/// About the number of values in well-formed JSON.
fn json_values(text: &[u8]) -> usize {
    let (mut values, mut is_in_string, mut is_escaped) = (1, false, false);
    for byte in text {
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = true,
            b'"' => is_in_string = !is_in_string,
            b',' | b'[' if !is_in_string => values += 1,
            _ => {}
        }
    }
    values
}

/// The number of spans anywhere in well-formed JSON: the outermost objects with a span id, since links have one, too.
/// OTLP requires that unknown fields are ignored, but the sender must learn that its spans were in one.
fn json_spans(text: &[u8]) -> u64 {
    if memchr::memmem::find(text, b"\"span").is_none() {
        return 0;
    }
    let mut cursor = JsonCursor { text, at: 0 };
    let (mut depth, mut least_depth, mut spans) = (0_i64, i64::MAX, 0);
    while cursor.at < text.len() {
        let next = cursor.next();
        if next != b'"' {
            depth += i64::from(next == b'{') - i64::from(next == b'}');
            cursor.at += 1;
            continue;
        }
        let Some(string) = cursor.skip() else { break };
        if matches!(string, b"\"spanId\"" | b"\"span_id\"") && cursor.next() == b':' && depth <= least_depth {
            spans = if depth < least_depth { 1 } else { spans + 1 };
            least_depth = depth;
        }
    }
    spans
}

/// Checks that the body is one JSON object.
fn check_json(bytes: &[u8]) -> Result<(), String> {
    // Ignoring a value needs no stack, however deeply it is nested.
    let mut document = serde_json::Deserializer::from_slice(bytes);
    let valid = <serde::de::IgnoredAny as serde::Deserialize>::deserialize(&mut document).and_then(|_| document.end());
    match bytes.trim_ascii_start().first() {
        Some(b'{') => valid.map_err(|error| format!("malformed JSON: {error}")),
        _ => Err("expected a JSON object".to_owned()),
    }
}

/// Encodes spans as a request.
pub fn encode(spans: &SpanStore) -> Vec<u8> {
    let mut message = Vec::new();
    super::proto_write::write(spans, &mut message).expect("writing to memory does not fail");
    message
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decode_traces(bytes: Vec<u8>, wire: Wire) -> Result<ExportRequest, String> {
        decode_traces_within(bytes, wire, &mut |_| Ok(()), |reason| reason)
    }

    fn json(spans: &str) -> Vec<u8> {
        format!(r#"{{"resourceSpans":[{{"scopeSpans":[{{"spans":[{spans}]}}]}}]}}"#).into_bytes()
    }

    const VALID: &str = r#"{"traceId":"5b8efff798038103d269b633813fc60c","spanId":"eee19b7ec3c1b174","name":"a"}"#;
    const INVALID: &str = r#"{"traceId":"00000000000000000000000000000000","spanId":"eee19b7ec3c1b174","name":"b"}"#;

    #[test]
    fn invalid_spans_are_refused_and_the_others_are_kept() {
        let request = decode_traces(json(&format!("{VALID},{INVALID}")), Wire::Json).unwrap();
        assert_eq!((request.spans.len(), request.rejected), (1, 1));
        assert!(request.reason.unwrap().contains("span skipped"));
        let again = decode_traces(request.message.clone(), Wire::Protobuf).unwrap();
        assert_eq!((again.spans.len(), again.rejected, again.reason), (1, 0, None));
        assert_eq!(again.message, request.message);
    }

    #[test]
    fn an_empty_request_is_valid_and_a_malformed_one_is_not() {
        for (body, wire) in [(&b""[..], Wire::Protobuf), (b"{}", Wire::Json), (&json(""), Wire::Json)] {
            let request = decode_traces(body.to_vec(), wire).unwrap();
            assert_eq!((request.spans.len(), request.rejected), (0, 0), "{wire:?}");
        }
        let deep = format!("{{\"a\":{}", "[".repeat(1_000_000));
        for (body, wire) in [
            (&b"\x0a\xff\x01"[..], Wire::Protobuf),
            (b"{} {}", Wire::Json),
            (b"", Wire::Json),
            (b"[]", Wire::Json),
            (b"{\"resourceSpans\":", Wire::Json),
            (deep.as_bytes(), Wire::Json),
        ] {
            assert!(decode_traces(body.to_vec(), wire).is_err(), "{:?}", &body[..body.len().min(30)]);
        }
    }

    #[test]
    fn a_compact_copy_has_the_same_spans_and_nothing_of_the_others() {
        let mut reading = Reading::default();
        crate::traces::otlp::json::decode_record(
            crate::OTLP_SAMPLE.lines().next().unwrap().as_bytes(),
            0,
            1,
            &mut reading,
        );
        let store = reading.spans.finish();
        for kept in 1..=store.len() {
            let keep: Vec<bool> = (0..store.len()).map(|at| at < kept).collect();
            assert_eq!(encode(&store.compact(&keep)), encode(&store.select(&keep)), "{kept}");
        }
        let one: Vec<bool> = (0..store.len()).map(|at| at == 0).collect();
        assert!(store.compact(&one).size() < store.select(&one).size());
    }

    #[test]
    fn items_of_other_signals_are_counted() {
        let logs = br#"{"resourceLogs":[{"scopeLogs":[{"logRecords":[{},{}]},{"logRecords":[{}]}]}]}"#;
        assert_eq!(count_items(logs, Wire::Json, Signal::Logs), Ok(3));
        assert_eq!(count_items(logs, Wire::Json, Signal::Metrics), Ok(0));
        let message = decode_traces(json(VALID), Wire::Json).unwrap().message;
        assert_eq!(count_items(&message, Wire::Protobuf, Signal::Logs), Ok(1));
    }
}
