//! `causet probe`, on real databases.

mod databases;
mod libpq;
mod reach;
pub(crate) mod servers;
