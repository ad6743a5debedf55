//! The verbs on spans that are in memory.

pub(super) mod analyze;
pub(super) mod convert;
pub(super) mod diff;
pub(super) mod division;
pub(super) mod exhibit;
pub(super) mod glance;
pub(super) mod listing;
pub(super) mod order;
pub(super) mod query;
pub(super) mod races;
pub(super) mod selection;
