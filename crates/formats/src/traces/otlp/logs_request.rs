//! Decodes an export request with logs for a receiver, and encodes any selection of its records again.
//!
//! Only records that name a span are accepted for storage, whole and with their resource and scope.

use super::export_request::{DECODED_VALUE_BYTES, SMALL_PART_BYTES, Signal, Wire, parts, values_of};
use super::json_decode::Place;
use super::json_walk::{self, Group, Item, Owner, Visitor};
use super::{logs, logs_json, proto_fields};
use causet_traces::store::SpanLog;
use opentelemetry_proto::tonic::logs::v1::LogRecord;
use opentelemetry_proto::tonic::resource::v1::Resource;
use prost::Message;
use prost::encoding::{WireType, encode_key, encode_varint};

/// The log records of a request.
#[derive(Default)]
pub struct LogsRequest {
    /// The records that name a span.
    pub records: Vec<SpanLog>,
    /// The number of valid records that don't.
    pub unrelated: u64,
    /// The number of malformed records.
    pub rejected: u64,
    /// What is wrong with the first malformed record, resource or scope.
    pub reason: Option<String>,
    /// By record: the position of its scope, and the record as a field of `ScopeLogs`.
    encoded: Vec<(usize, Box<[u8]>)>,
    /// The position of the resource, and the other fields of each `ScopeLogs`.
    scopes: Vec<(usize, Vec<u8>)>,
    /// The name of the service, and the other fields of each `ResourceLogs`.
    resources: Vec<(String, Vec<u8>)>,
    bytes: usize,
}

/// Appends a length-delimited field.
fn put(to: &mut Vec<u8>, number: u32, content: &[u8]) {
    encode_key(number, WireType::LengthDelimited, to);
    encode_varint(content.len() as u64, to);
    to.extend_from_slice(content);
}

impl LogsRequest {
    /// Decodes a request within a limit on memory, like `decode_traces_within`.
    pub fn decode<E>(
        bytes: &[u8],
        wire: Wire,
        reserve: &mut dyn FnMut(usize) -> Result<(), E>,
        malformed: impl FnOnce(String) -> E,
    ) -> Result<Self, E> {
        let mut values = 0;
        parts(bytes, wire, Signal::Logs, &mut |part, _| values = values.max(values_of(part, wire)))
            .map_err(malformed)?;
        // JSON is decoded, and then converted.
        let transient = values * DECODED_VALUE_BYTES * if wire == Wire::Json { 2 } else { 1 };
        let (mut result, mut reserved) = (reserve(transient), 0);
        let mut proceed = |size: usize| {
            if result.is_ok() && size > reserved {
                reserved = size + SMALL_PART_BYTES;
                result = reserve(transient + reserved);
            }
            result.is_ok()
        };
        let mut decoder = Decoder { request: Self::default(), proceed: &mut proceed };
        match wire {
            Wire::Protobuf => decoder.protobuf(bytes, 0),
            Wire::Json => _ = json_walk::request(bytes, Signal::Logs, &mut decoder),
        }
        let request = decoder.request;
        result.map(|()| request)
    }

    /// The approximate size in memory, in bytes.
    pub fn size(&self) -> usize {
        self.bytes
    }

    /// The `service.name` of a record.
    pub fn service(&self, record: usize) -> &str {
        &self.resources[self.scopes[self.encoded[record].0].0].0
    }

    /// The selected records, by position, as a `LogsData` message.
    pub fn encode(&self, keep: &[bool]) -> Vec<u8> {
        let kept: Vec<_> = self.encoded.iter().zip(keep).filter(|(_, kept)| **kept).map(|(record, _)| record).collect();
        let mut message = Vec::new();
        for of_resource in kept.chunk_by(|a, b| self.scopes[a.0].0 == self.scopes[b.0].0) {
            let mut group = self.resources[self.scopes[of_resource[0].0].0].1.clone();
            for of_scope in of_resource.chunk_by(|a, b| a.0 == b.0) {
                let mut scope = self.scopes[of_scope[0].0].1.clone();
                of_scope.iter().for_each(|(_, record)| put(&mut scope, 2, record));
                put(&mut group, 2, &scope);
            }
            put(&mut message, 1, &group);
        }
        message
    }
}

/// Walks a well-formed request (level 0), its `ResourceLogs` (1), `ScopeLogs` (2) and records (3).
struct Decoder<'a> {
    request: LogsRequest,
    /// Asked with the size so far; after `false`, nothing more is decoded.
    proceed: &'a mut dyn FnMut(usize) -> bool,
}

impl Decoder<'_> {
    fn protobuf(&mut self, bytes: &[u8], level: usize) {
        if level == 3 {
            return self.record(|| LogRecord::decode(bytes).map_err(|error| error.to_string()));
        }
        let list = match level {
            0 => 1,
            1 => proto_fields::scopes_field(bytes),
            _ => 2,
        };
        let (first, mut owner, mut schema_url) = (self.request.records.len(), &b""[..], &b""[..]);
        let _ = proto_fields::walk(bytes, |tag, range| match tag {
            _ if tag == list => self.protobuf(&bytes[range], level + 1),
            1 => owner = &bytes[range],
            3 => schema_url = &bytes[range],
            _ => {}
        });
        self.keep_owner(level, first, || Ok(owner.to_vec()), schema_url);
    }

    fn record(&mut self, decode: impl FnOnce() -> Result<LogRecord, String>) {
        let request = &mut self.request;
        if !(self.proceed)(request.bytes) {
            return;
        }
        match decode().and_then(|record| Ok((logs::of_span(&record)?, record))) {
            Ok((Some(log), record)) => {
                let encoded = record.encode_to_vec().into_boxed_slice();
                request.bytes += log.size() + encoded.len() + size_of::<(usize, Box<[u8]>)>();
                request.records.push(log);
                request.encoded.push((request.scopes.len(), encoded));
            }
            Ok((None, _)) => request.unrelated += 1,
            Err(reason) => {
                request.rejected += 1;
                request.reason.get_or_insert_with(|| format!("log record skipped: {}", logs::brief(reason)));
            }
        }
    }

    /// Keeps the resource or the scope of the records from `first` on, if there are any. Fields come in any order.
    fn keep_owner(
        &mut self,
        level: usize,
        first: usize,
        owner: impl FnOnce() -> Result<Vec<u8>, String>,
        schema_url: &[u8],
    ) {
        let request = &mut self.request;
        if level == 0 || request.records.len() == first || !(self.proceed)(request.bytes) {
            return;
        }
        let owner = owner().unwrap_or_else(|reason| {
            request.reason.get_or_insert_with(|| format!("resource or scope skipped: {reason}"));
            Vec::new()
        });
        let mut fields = Vec::new();
        put(&mut fields, 1, &owner);
        if !schema_url.is_empty() {
            put(&mut fields, 3, schema_url);
        }
        request.bytes += fields.len() + size_of::<(String, Vec<u8>)>();
        if level == 1 {
            let resource = Resource::decode(&*owner).unwrap_or_default();
            let service = logs::find(&resource.attributes, "service.name").map(logs::text).unwrap_or_default();
            request.resources.push((service.into_owned(), fields));
        } else {
            request.scopes.push((request.resources.len(), fields));
        }
    }
}

impl Visitor for Decoder<'_> {
    fn item(&mut self, item: &Item<'_>) {
        self.record(|| logs_json::record_of(item.text));
    }

    fn end(&mut self, group: &Group<'_>, _: &Place) {
        let schema_url: String = serde_json::from_slice(&group.schema_url).unwrap_or_default();
        let encoded = || match group.owner {
            Owner::Resource => logs_json::resource_of(&group.text).map(|resource| resource.encode_to_vec()),
            Owner::Scope => logs_json::scope_of(&group.text).map(|scope| scope.encode_to_vec()),
        };
        self.keep_owner(group.owner as usize + 1, group.first, encoded, schema_url.as_bytes());
    }

    fn stored(&self) -> usize {
        self.request.records.len()
    }
}
