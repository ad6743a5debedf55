//! Reports for CI systems.

pub(super) mod github;
mod identity;
pub(super) mod junit;
pub(super) mod sarif;
