//! Graphs and orders of numbered nodes, independent of what the nodes represent. `causet` shares
//! them; they are not part of the API.

mod closure;
mod digraph;
mod lists;
mod sort;

pub(crate) use closure::Closure;
pub use digraph::component_roots;
pub(crate) use digraph::{Digraph, Edges};
pub use lists::PackedLists;
pub use sort::{NumericKey, Sort};
