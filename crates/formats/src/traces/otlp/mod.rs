//! OTLP as JSON and as protobuf: in files, in the requests of senders, and in the segments of `causet collect`.

pub mod export_request;
mod frames;
pub(crate) mod json;
pub(super) mod json_decode;
pub(super) mod json_direct;
pub(crate) mod json_file;
pub(super) mod json_sink;
mod json_store;
mod json_walk;
pub mod json_write;
pub mod logs;
pub mod logs_index;
mod logs_json;
pub mod logs_request;
pub(crate) mod proto;
mod proto_direct;
mod proto_fields;
pub(crate) mod proto_file;
mod proto_write;
pub mod segment;
#[cfg(test)]
mod twins;
