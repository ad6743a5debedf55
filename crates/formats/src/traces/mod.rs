//! The formats of traces.

pub(super) mod chrome;
pub(super) mod closest;
pub(super) mod jaeger;
mod named_ids;
pub mod otlp;
pub mod parquet;
pub(super) mod records;
mod response_errors;
mod scalars;
mod shared_spans;
pub(super) mod shiviz;
mod streamed;
mod streamed_input;
pub(super) mod zipkin;

pub use scalars::recorded_trace_id;
