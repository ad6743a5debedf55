//! Receives requests: listeners, access, protocols and limits, and forwarding to other instances.

pub(super) mod body;
mod compression;
pub(super) mod hosts;
mod origins;
mod peer;
pub(super) mod protocol;
pub(super) mod receiver;
pub(super) mod refusals;
pub(super) mod route;
pub(super) mod server;
pub(super) mod tls;
