//! Isolation levels, and what each server's documentation promises at them.

use super::address::Product;
use causet_checkers::no_such;
use std::str::FromStr;

/// The level that clients ask for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum IsolationSetting {
    /// Of SQL.
    ReadUncommitted,
    /// Of SQL.
    ReadCommitted,
    /// Of SQL.
    RepeatableRead,
    /// Of SQL; in etcd, reads that any member answers from its own state.
    Serializable,
    /// The default of etcd, and all that Redis has.
    Linearizable,
}

words!(IsolationSetting: ReadUncommitted = "read-uncommitted", ReadCommitted = "read-committed",
    RepeatableRead = "repeatable-read", Serializable = "serializable", Linearizable = "linearizable");

impl FromStr for IsolationSetting {
    type Err = String;

    /// Also takes the spellings of the servers, such as `READ COMMITTED`.
    fn from_str(text: &str) -> Result<Self, String> {
        let id = text.to_lowercase().replace([' ', '_'], "-");
        let found = Self::ALL.into_iter().find(|level| level.id() == id);
        found.ok_or_else(|| no_such("isolation level", text, Self::ALL.map(Self::id)))
    }
}

impl IsolationSetting {
    pub(super) fn sql(self) -> String {
        self.id().to_uppercase().replace('-', " ")
    }
}

pub(super) fn levels(product: Product) -> &'static [IsolationSetting] {
    match product {
        Product::Postgres | Product::Mysql => &IsolationSetting::ALL[..4],
        Product::Etcd => &IsolationSetting::ALL[3..],
        Product::Redis => &IsolationSetting::ALL[4..],
    }
}

pub(super) fn checked_level(
    product: Product,
    level: Option<IsolationSetting>,
) -> Result<Option<IsolationSetting>, String> {
    let Some(missing) = level.filter(|level| !levels(product).contains(level)) else { return Ok(level) };
    let ids: Vec<&str> = levels(product).iter().map(|level| level.id()).collect();
    Err(format!("{} has no level {}, only {}", product.id(), missing.id(), ids.join(", ")))
}

/// Whether a read may miss a write that was acknowledged before it.
pub(super) fn reads_lag(product: Product, level: IsolationSetting, has_replica: bool) -> bool {
    if product == Product::Etcd { level == IsolationSetting::Serializable } else { has_replica }
}

/// The property that a workload must have.
pub(super) fn property(product: Product, level: IsolationSetting, has_replica: bool, workload: &str) -> &'static str {
    use IsolationSetting::{ReadCommitted, ReadUncommitted, RepeatableRead, Serializable};
    let lags = reads_lag(product, level, has_replica);
    match (workload, product, level) {
        // Any read may see a write that is then rolled back; `available` is all that is left.
        ("lin-kv" | "g-counter", Product::Mysql, ReadUncommitted) => "available",
        ("lin-kv", ..) if lags => "bounded-staleness",
        ("lin-kv", ..) => "linearizable",
        ("g-counter", ..) if lags => "durable",
        ("g-counter", ..) => "counter-bounds",
        // PostgreSQL's read uncommitted is its read committed.
        (_, Product::Postgres, ReadUncommitted | ReadCommitted) => "read-committed",
        // A standby has snapshots, but takes no part in serializable transactions.
        (_, Product::Postgres, Serializable) if !has_replica => "serializable",
        (_, Product::Postgres, _) => "snapshot-isolation",
        (_, Product::Mysql, ReadUncommitted) => "read-uncommitted",
        // InnoDB's snapshot is only for plain reads: writes use, and then show, newer rows.
        (_, Product::Mysql, ReadCommitted | RepeatableRead) => "read-committed",
        (_, Product::Mysql, _) => "serializable",
        _ if lags => "serializable",
        _ => "strict-serializable",
    }
}
