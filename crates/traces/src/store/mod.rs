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
#[doc(hidden)]
pub mod repair;
mod repeated;
mod select;
mod spans;
mod strings;
mod synopsis;
mod urls;
mod watermark;

#[doc(hidden)]
pub use attributes::Packed;
pub(crate) use attributes::Projection;
pub use attributes::{Any, Attribute, Attributes, BytesId, Rows};
#[doc(hidden)]
pub use builder::Outlet;
pub use builder::{NewEvent, NewLink, NewResource, NewScope, NewSpan, StoreBuilder, StoreMark};
#[doc(hidden)]
pub use compact::{Slice, Slicer};
#[doc(hidden)]
pub use cut_values::before_cut;
#[doc(hidden)]
pub use excerpt::{attribute_keys, trace_key};
#[doc(hidden)]
pub use identity::{ClockId, ProcessIdentity};
pub use lists::Lists;
#[doc(hidden)]
pub use logs::{LogKeys, LoggedException};
#[doc(hidden)]
pub use logs::{OmittedLogs, SpanLog, SpanLogs};
pub use order::{Drawing, DrawnEdge, EventName, FlameStacks, Flames, OrderedEvent};
#[doc(hidden)]
pub use outline::{OUTLINE_RULES, OutlineBuilder};
pub use position::{PositionUnit, ReadPosition};
#[doc(hidden)]
pub use processes::ClockName;
#[doc(hidden)]
pub use repeated::{Part, Progress};
pub use spans::{
    Event, Resource, ResourceId, Scope, ScopeId, SpanId, SpanKind, SpanLink, SpanStore, StatusCode, StoredSpan,
};
#[doc(hidden)]
pub use strings::MoreStrings;
pub use strings::{Strings, Sym};
#[doc(hidden)]
pub use synopsis::Synopsis;
#[doc(hidden)]
pub use watermark::Watermark;
