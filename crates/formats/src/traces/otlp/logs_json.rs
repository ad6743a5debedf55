//! OTLP's log records as JSON. Each becomes its protobuf message, so that both encodings mean the same.

use super::json_decode::{ResourceFields, ScopeFields, leading, without_position};
use super::json_sink::{span_id, trace_id};
use crate::syntax::json::{AnyValue, Decode, Decoded, KeyValue, List, MAX_DEPTH, Scalar, Text, message};
use crate::traces::scalars::base64;
use crate::traces::scalars::is_none;
use opentelemetry_proto::tonic::common::v1 as common;
use opentelemetry_proto::tonic::common::v1::any_value::Value;
use opentelemetry_proto::tonic::logs::v1::{LogRecord, SeverityNumber};
use opentelemetry_proto::tonic::resource::v1::Resource;

message! {
    LogFields {
        time: Scalar<'de> = "timeUnixNano" | "time_unix_nano",
        observed_time: Scalar<'de> = "observedTimeUnixNano" | "observed_time_unix_nano",
        severity_number: Scalar<'de> = "severityNumber" | "severity_number",
        severity_text: Text<'de> = "severityText" | "severity_text",
        body: AnyValue<'de> = "body",
        attributes: List<KeyValue<'de>> = "attributes",
        dropped_attributes: Scalar<'de> = "droppedAttributesCount" | "dropped_attributes_count",
        flags: Scalar<'de> = "flags",
        trace_id: Text<'de> = "traceId" | "trace_id",
        span_id: Text<'de> = "spanId" | "span_id",
        event_name: Text<'de> = "eventName" | "event_name",
    }
}

fn decoded<'t, T: Decode<'t>>(text: &'t [u8]) -> Result<T, String> {
    let message: Decoded<T> = leading(text).map_err(|error| without_position(&error))?;
    message.flawless()?;
    Ok(message.value)
}

pub(super) fn record_of(text: &[u8]) -> Result<LogRecord, String> {
    record(&decoded(text)?)
}

pub(super) fn resource_of(text: &[u8]) -> Result<Resource, String> {
    let fields: ResourceFields<'_> = decoded(text)?;
    let dropped_attributes_count = fields.dropped_attributes.unsigned_32()?;
    Ok(Resource { attributes: pairs(&fields.attributes.0)?, dropped_attributes_count, ..Resource::default() })
}

pub(super) fn scope_of(text: &[u8]) -> Result<common::InstrumentationScope, String> {
    let fields: ScopeFields<'_> = decoded(text)?;
    Ok(common::InstrumentationScope {
        name: fields.name.as_str().into_owned(),
        version: fields.version.as_str().into_owned(),
        attributes: pairs(&fields.attributes.0)?,
        dropped_attributes_count: fields.dropped_attributes.unsigned_32()?,
    })
}

pub(super) fn record(fields: &LogFields<'_>) -> Result<LogRecord, String> {
    let time = |name, time: &Scalar<'_>| time.unsigned().map_err(|reason| format!("{name}: {reason}"));
    let [trace, span] = [&fields.trace_id.0, &fields.span_id.0];
    let named = match &fields.severity_number {
        Scalar::Text(name) => {
            let name = name.to_ascii_uppercase();
            SeverityNumber::from_str_name(&format!("SEVERITY_NUMBER_{}", name.trim_start_matches("SEVERITY_NUMBER_")))
        }
        _ => None,
    };
    let number = || fields.severity_number.unsigned_32().map_err(|reason| format!("severityNumber: {reason}"));
    Ok(LogRecord {
        time_unix_nano: time("timeUnixNano", &fields.time)?,
        observed_time_unix_nano: time("observedTimeUnixNano", &fields.observed_time)?,
        severity_number: named.map_or_else(|| number().map(u32::cast_signed), |named| Ok(named as i32))?,
        severity_text: fields.severity_text.as_str().into_owned(),
        body: value(&fields.body)?,
        attributes: pairs(&fields.attributes.0)?,
        dropped_attributes_count: fields.dropped_attributes.unsigned_32()?,
        flags: fields.flags.unsigned_32()?,
        trace_id: if is_none(trace) { Vec::new() } else { trace_id("traceId", trace)?.to_be_bytes().to_vec() },
        span_id: if is_none(span) { Vec::new() } else { span_id("spanId", span)?.to_be_bytes().to_vec() },
        event_name: fields.event_name.as_str().into_owned(),
    })
}

fn pairs(pairs: &[KeyValue<'_>]) -> Result<Vec<common::KeyValue>, String> {
    let pair = |pair: &KeyValue<'_>| {
        let key = pair.key.as_str().into_owned();
        let value = value(&pair.value).map_err(|reason| format!("attribute `{key}`: {reason}"))?;
        Ok(common::KeyValue { key, value, ..common::KeyValue::default() })
    };
    pairs.iter().map(pair).collect()
}

/// The decoder has limited the depth.
fn value(any: &AnyValue<'_>) -> Result<Option<common::AnyValue>, String> {
    let converted = match any {
        AnyValue::Empty => return Ok(None),
        AnyValue::Str(text) => Value::StringValue(text.as_str().into_owned()),
        AnyValue::Bool(scalar) => Value::BoolValue(scalar.boolean()?),
        AnyValue::Int(scalar) => Value::IntValue(scalar.signed()?),
        AnyValue::Double(scalar) => Value::DoubleValue(scalar.double()?),
        AnyValue::Bytes(text) => Value::BytesValue(base64(&text.0)?),
        AnyValue::List(items) => {
            let values = items.iter().map(|item| value(item).map(Option::unwrap_or_default));
            Value::ArrayValue(common::ArrayValue { values: values.collect::<Result<_, _>>()? })
        }
        AnyValue::Map(map) => Value::KvlistValue(common::KeyValueList { values: pairs(map)? }),
        AnyValue::TooDeep => return Err(format!("nested deeper than {MAX_DEPTH} levels")),
    };
    Ok(Some(common::AnyValue { value: Some(converted) }))
}
