//! Registers and sets have separate namespaces, so the same name can be both.
//!
//! Servers know only stored keys, whose first letters determine the [`Keyspace`]. A name is its own stored key if that puts it
//! into the right keyspace: the set `cart7`, and the registers `k0` and `cpu`. These are all the keys of 0.1.5. Other names get a
//! prefix that ends with [`SEPARATOR`].

use super::level::Keyspace;

/// A noncharacter, which Unicode reserves for internal use. The bytes of a Redis key can't spell it.
const SEPARATOR: char = '\u{10ffff}';

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Namespace {
    Registers,
    Sets,
}

impl Namespace {
    /// `None` if there is no such operation.
    pub(super) fn of(function: &str) -> Option<Self> {
        match function {
            "get" | "put" | "delete" => Some(Self::Registers),
            "add" | "read" => Some(Self::Sets),
            _ => None,
        }
    }

    /// `None` if the name could be the stored key of another one.
    pub(super) fn stored_key(self, name: &str) -> Option<String> {
        if matches!(name.split_once(SEPARATOR), Some(("" | "cart" | "cp", _))) {
            return None;
        }
        Some(match (self, Keyspace::of(name)) {
            (Self::Registers, Keyspace::Carts) => format!("{SEPARATOR}{name}"),
            (Self::Sets, Keyspace::Available) => format!("cart{SEPARATOR}{name}"),
            (Self::Sets, Keyspace::Consistent) => format!("cp{SEPARATOR}{name}"),
            _ => name.to_owned(),
        })
    }
}

/// The name of the register with this stored key.
pub(super) fn register_name(key: &str) -> &str {
    key.strip_prefix(SEPARATOR).unwrap_or(key)
}
