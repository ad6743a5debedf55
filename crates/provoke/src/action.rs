//! What a request does, whichever values it has.

use crate::rows::TableId;
use std::collections::BTreeSet;

/// What repeats of one action have in common. The tables tell apart the operations behind one route, such as that of GraphQL.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Action {
    pub route: String,
    pub tables: BTreeSet<TableId>,
}
