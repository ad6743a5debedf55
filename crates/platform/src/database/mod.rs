//! Where a database is, and how to log in to it.

pub mod address;
pub mod connection;
mod conninfo;
pub mod deadline;
mod libpq;
pub mod mysql;
mod pasted;
pub mod postgres;
pub mod transport;

pub use address::DatabaseUrl;
