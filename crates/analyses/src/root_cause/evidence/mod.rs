//! The kinds of evidence against a service, one in each file.

pub(super) mod direct;
pub(super) mod early_end;
pub(super) mod failures;
pub(super) mod host;
pub(super) mod idle;
pub(super) mod load;
pub(super) mod more_calls;
pub(super) mod release;
pub(super) mod repertoire;
pub(super) mod silent_callee;
pub(super) mod slowdowns;
pub(super) mod vanished;
pub(super) mod work;
