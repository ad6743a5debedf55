//! Reports for CI systems.

pub(super) mod github;
pub(super) mod junit;
pub(super) mod sarif;
