//! Writes OTLP log records, and finds the span events that they become.

use super::MS;
use causet_pipeline::{Context, Data, Inputs, read};
use opentelemetry_proto::tonic::common::v1::{AnyValue, any_value};
use opentelemetry_proto::tonic::logs::v1::{LogRecord, LogsData, ResourceLogs, ScopeLogs};
use prost::Message;
use std::path::Path;

pub const START: u64 = 1_700_000_000_000_000_000;

/// A `LogsData` with a record for each trace id and span id, severity and message.
pub fn protobuf(records: &[((u128, u64), i32, &str)]) -> Vec<u8> {
    let record = |&((trace, span), severity_number, body): &((u128, u64), i32, &str)| LogRecord {
        time_unix_nano: START + MS,
        trace_id: trace.to_be_bytes().to_vec(),
        span_id: span.to_be_bytes().to_vec(),
        severity_number,
        body: Some(AnyValue { value: Some(any_value::Value::StringValue(body.to_owned())) }),
        ..LogRecord::default()
    };
    let scope = ScopeLogs { log_records: records.iter().map(record).collect(), ..ScopeLogs::default() };
    LogsData { resource_logs: vec![ResourceLogs { scope_logs: vec![scope], ..ResourceLogs::default() }] }
        .encode_to_vec()
}

pub fn load(folder: &Path) -> Data {
    let data = read(&Inputs::new([folder.to_str().unwrap()]), &Context::default());
    assert!(data.errors.is_empty() && data.inputs.iter().all(|input| input.skipped.is_empty()), "{:?}", data.inputs);
    data
}

/// The names of the events of a span.
pub fn events(data: &Data, id: u64) -> Vec<&str> {
    let span = data.spans.iter().find(|span| span.id() == id).unwrap();
    span.events().map(|event| data.spans.text(event.name)).collect()
}
