//! The formats of traces.

pub(super) mod jaeger;
pub(crate) mod otlp;
pub(crate) mod parquet;
pub(super) mod records;
pub(super) mod shiviz;
pub(super) mod zipkin;
