//! Tests a database that is already running: PostgreSQL, MySQL, Redis or etcd.
//!
//! A [`ProbedDatabase`] keeps its data in a table or under a key prefix with a random name, and removes it in the end.
//! Each kind of server has a `Session`, which performs operations and tells certain failures from unknown outcomes. An
//! error is a certain failure only if the request that would take effect was never sent, or the server's documentation
//! says so.

mod database;
mod etcd;
mod identity;
mod mysql;
#[cfg(target_os = "linux")]
pub(crate) mod nodes;
mod postgres;
mod promises;
mod redis;
mod redis_link;
mod session;
mod sql;

use causet_platform::database::{address, transport};
pub use database::ProbedDatabase;
pub use promises::IsolationSetting;
