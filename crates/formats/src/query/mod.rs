//! Spans as tables: a polars `DataFrame` for programs, and the grouping behind [`pipeline::query`](crate::pipeline::query).
//!
//! [`polars`] is the version that the frames belong to. Its lazy and SQL features are off; a program that needs them
//! enables them in its own dependency on the same version.
//!
//! ```
//! use causet::pipeline::{Context, Inputs, read};
//! use causet::query::{polars::prelude::*, span_frame};
//!
//! let data = read(&Inputs::new(["testdata/gate/bad.jsonl"]), &Context::default());
//! let spans = span_frame(&data.spans, &["http.route"])?;
//! assert_eq!(spans.height(), data.spans.len());
//!
//! let failed = spans.filter(spans.column("failed")?.bool()?)?;
//! let slowest_first = failed.sort(["duration_ns"], SortMultipleOptions::new().with_order_descending(true))?;
//! assert_eq!(slowest_first.column("status")?.str()?.get(0), Some("error"));
//! # Ok::<(), PolarsError>(())
//! ```

mod field;
mod frame;
mod group;

pub use crate::conditions::attribute_keys;
#[doc(hidden)]
pub use field::{SpanField, split_fields};
pub use frame::{polars, span_frame};
#[doc(hidden)]
pub use group::grouped_rows;
