//! The span store: all OTLP span data, in columns.
//!
//! A [`StoreBuilder`] takes spans one at a time and can append another builder, so that chunks are decoded in parallel
//! and merged in order. The rest of the program reads the finished [`SpanStore`]. Strings are interned, resources and
//! scopes deduplicated, attributes typed. The store keeps all OTLP data and validates nothing: a span with an
//! implausible time or a missing parent is stored unchanged. Analyses work on a copy with the repairs of `repair`.
//!
//! [`frames`] reads and writes tables as Parquet.

mod attributes;
mod bloom;
mod builder;
pub(crate) mod chunks;
pub(crate) mod classes;
mod compact;
mod cut_values;
mod duplicates;
mod encoded;
mod excerpt;
pub mod frames;
mod identity;
mod jaeger_warnings;
mod lists;
mod logs;
mod order;
mod outline;
mod position;
mod processes;
pub mod repair;
mod repeated;
mod select;
mod spans;
mod strings;
mod synopsis;
mod urls;
mod watermark;

pub use attributes::Packed;
pub(crate) use attributes::Projection;
pub use attributes::{Any, Attribute, Attributes, BytesId, Rows};
pub use builder::Outlet;
pub use builder::{NewEvent, NewLink, NewResource, NewScope, NewSpan, StoreBuilder, StoreMark};
pub use compact::{Slice, Slicer};
pub use cut_values::before_cut;
pub use excerpt::{attribute_keys, trace_key};
pub use identity::{ClockId, ProcessIdentity};
pub use lists::Lists;
pub use logs::{LogKeys, LoggedException};
pub use logs::{OmittedLogs, SpanLog, SpanLogs};
pub use order::{Drawing, DrawnEdge, EventName, FlameStacks, Flames, OrderedEvent};
pub use outline::{OUTLINE_RULES, OutlineBuilder};
pub use position::{PositionUnit, ReadPosition};
pub use processes::ClockName;
pub use repeated::{Part, Progress};
pub use spans::{
    Event, Resource, ResourceId, Scope, ScopeId, SpanId, SpanKind, SpanLink, SpanStore, StatusCode, StoredSpan,
};
pub use strings::MoreStrings;
pub use strings::{Strings, Sym};
pub use synopsis::Synopsis;
pub use watermark::Watermark;
