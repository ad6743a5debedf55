//! The kinds of evidence against a service, one in each file.

pub(super) mod direct;
pub(super) mod early_end;
pub(super) mod error_origin;
pub(super) mod host;
pub(super) mod idle;
pub(super) mod instance;
pub(super) mod load;
pub(super) mod more_calls;
pub(super) mod repertoire;
pub(super) mod stalls;
pub(super) mod timing;
pub(super) mod vanished;
