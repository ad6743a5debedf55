//! Graphs and orders of numbered nodes, independent of what the nodes represent. `causet` shares
//! them; they are not part of the API.

mod dag;
mod digraph;
mod groups;
mod list;
mod lists;
mod sort;

pub(crate) use dag::{Checkpoint, Dag, Direction, Shift};
pub(crate) use digraph::{Digraph, Edges};
pub use digraph::{component_roots, short_cycles};
pub use groups::NameGroups;
pub(crate) use list::OrderedList;
pub use lists::PackedLists;
pub use sort::{NumericKey, Sort};
