//! The formats of traces.

pub(super) mod chrome;
pub(super) mod closest;
pub(super) mod jaeger;
mod named_ids;
#[doc(hidden)]
pub mod otlp;
#[doc(hidden)]
pub mod parquet;
pub(super) mod records;
mod scalars;
mod shared_spans;
pub(super) mod shiviz;
mod streamed;
pub(super) mod zipkin;

#[doc(hidden)]
pub use scalars::recorded_trace_id;
