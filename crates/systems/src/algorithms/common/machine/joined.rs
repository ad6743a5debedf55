//! Several writes of one client as one request, and so as one command in the log.
//!
//! ```text
//! SET a 1, SET b 2    a multi-put
//! SET a 1, INCR n     a transaction, in which a step that fails does not affect the others
//! ```
//!
//! Earlier releases know both, so a cluster that is being upgraded can replicate them.

use super::kv::{Datum, key_of};
use causet_checkers::history::Value;

/// The operation. Its input is a list of Redis commands, as for a transaction.
pub(crate) const JOINED_WRITES: &str = "joined-writes";

/// The arguments of a `SET` without options.
pub(crate) struct PlainSet<'a> {
    pub(crate) key: &'a Value,
    pub(crate) value: &'a Value,
}

pub(crate) fn plain_set(command: &Value) -> Option<PlainSet<'_>> {
    match command.as_list()? {
        [name, key, value] if name.as_str()?.eq_ignore_ascii_case("SET") => Some(PlainSet { key, value }),
        _ => None,
    }
}

/// The pairs for a multi-put; `None` unless all commands are plain `SET`s.
pub(super) fn pairs(commands: &Value) -> Option<Vec<(String, Datum)>> {
    let sets = commands.as_list()?.iter().map(plain_set);
    sets.map(|set| set.map(|PlainSet { key, value }| (key_of(key), Datum::Text(key_of(value))))).collect()
}

/// The commands that an operation joins; `None` for any other operation.
#[cfg(feature = "serve")]
pub(crate) fn commands(operation: &crate::node::ClientOperation) -> Option<&[Value]> {
    if operation.function == JOINED_WRITES { operation.input.as_list() } else { None }
}

/// The result of the command at a position, as that of a step, given the output of the whole operation.
#[cfg(feature = "serve")]
pub(crate) fn result(output: &Value, position: usize) -> Value {
    match output.as_list() {
        Some(results) => results[position].clone(),
        None => Value::Bool(true),
    }
}
