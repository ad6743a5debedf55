//! A file's mapping, resolved once into the role of each field at the top of its records.
//!
//! A field has a column only if that one role is all that it means. A record with any other field goes to the
//! [mapper](super::mapper), as do all records of a file whose mapping has state, or values that no field holds.

use super::clock::{Clock, Scale};
use super::infer::Inferred;
use super::recorders::UNIT_FIELD;
use crate::options::history::{HistoryMapping, OneOrMore};
use crate::syntax::json_tokens::FieldName;
use crate::text::names::{fields, same_name};
use causet_checkers::history::{Declaration, Value};
use causet_checkers::vocabulary::fields::{ERROR, HARMLESS};
use causet_checkers::vocabulary::is_among;

/// A set of columns has a bit for each.
pub(super) const MAX_COLUMNS: usize = 64;

/// Further fields that are common, and can mean nothing for a verdict. They are unread all the same.
const PASSED_OVER: [&str; 9] =
    ["span_id", "attempts", "index", "node", "host", "server", "thread", "trace_id", UNIT_FIELD];

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Column {
    Process,
    Function,
    Type,
    Status,
    Error,
    Key,
    Value,
    Input,
    Output,
    Time(Scale),
    Call(Scale),
    Return(Scale),
    Duration(Scale),
    Ignored,
    PassedOver,
}

pub(super) struct NamedColumn {
    pub(super) name: FieldName,
    pub(super) column: Column,
    /// Spellings of one name share it, and a record may have only one of them.
    pub(super) role_bit: u64,
}

pub(super) struct Columns {
    /// Those of the first records come first, in their order.
    pub(super) named: Vec<NamedColumn>,
    pub(super) mapping: HistoryMapping,
    pub(super) is_own: bool,
}

/// A path that the mapper reads, and the column of a field that is nothing else.
struct Claim<'m> {
    path: &'m str,
    column: Option<Column>,
}

impl Columns {
    /// `None` if all records need the mapper.
    pub(super) fn resolve(inferred: &Inferred, clock: &Clock, sample: &[Value]) -> Option<Self> {
        let mapping = &inferred.mapping;
        let has_state = mapping.id.is_some() || !mapping.roles.is_empty() || !mapping.roles_in.is_empty();
        if has_state || inferred.has_structs || mapping.counts_back() {
            return None;
        }
        let claims = claims(mapping, clock, sample)?;

        let names = sample.iter().flat_map(fields).map(|(name, _)| name);
        let mut named: Vec<NamedColumn> = Vec::new();
        for name in names.chain(claims.iter().map(|claim| claim.path)).chain(PASSED_OVER) {
            if named.len() < MAX_COLUMNS && named.iter().all(|known| known.name.text() != name) {
                let column = column_of(name, &claims, mapping);
                let first = named.iter().position(|known| same_name(known.name.text(), name)).unwrap_or(named.len());
                named.extend(column.map(|column| NamedColumn {
                    name: FieldName::new(name),
                    column,
                    role_bit: 1 << first,
                }));
            }
        }
        Some(Self { named, mapping: mapping.clone(), is_own: inferred.is_own })
    }

    /// The place of the column with this name.
    pub(super) fn find(&self, name: &str) -> Option<usize> {
        self.named.iter().position(|known| known.name.text() == name)
    }

    /// The set of the columns that pass a test.
    pub(super) fn select(&self, test: impl Fn(Column) -> bool) -> u64 {
        self.named.iter().enumerate().filter(|(_, named)| test(named.column)).map(|(place, _)| 1 << place).sum()
    }
}

fn column_of(name: &str, claims: &[Claim<'_>], mapping: &HistoryMapping) -> Option<Column> {
    let is_root = |claim: &Claim<'_>| claim.path.split_once('.').is_some_and(|(root, _)| same_name(root, name));
    let is_declaration =
        [Declaration::LEVEL, Declaration::PROMISE, Declaration::FINAL].contains(&name.trim_start_matches(':'));
    if is_declaration || claims.iter().any(is_root) {
        return None;
    }

    let mut own = claims.iter().filter(|claim| same_name(claim.path, name));
    match (own.next(), own.next()) {
        (Some(only), None) => only.column,
        (Some(_), Some(_)) => None,
        // An error says how its operation ended, also if it is ignored.
        _ if is_among(name, ERROR) || mapping.paths().any(|path| same_name(path, name)) => None,
        _ if mapping.ignore.iter().any(|path| path == name) => Some(Column::Ignored),
        _ => (PASSED_OVER.contains(&name) || is_among(name, HARMLESS)).then_some(Column::PassedOver),
    }
}

/// The paths of the mapping, and causet's own names where it has none. `None` if a path may give a value without naming a field.
fn claims<'m>(mapping: &'m HistoryMapping, clock: &Clock, sample: &[Value]) -> Option<Vec<Claim<'m>>> {
    let is_taken = |own: &str| {
        mapping.paths().any(|path| path.split('.').next().is_some_and(|root| root.eq_ignore_ascii_case(own)))
    };
    let mut claims = Vec::new();

    let lists = [
        (&mapping.process, "process", Column::Process),
        (&mapping.f, "f", Column::Function),
        (&mapping.key, "key", Column::Key),
        (&mapping.value, "value", Column::Value),
        (&mapping.input, "input", Column::Input),
        (&mapping.output, "output", Column::Output),
    ];
    for (paths, own, column) in lists {
        match paths {
            Some(OneOrMore::One(path)) => claims.push(Claim { path, column: Some(column) }),
            Some(OneOrMore::More(paths)) if paths.is_empty() => return None,
            Some(OneOrMore::More(paths)) => claims.extend(paths.iter().map(|path| Claim { path, column: None })),
            None if is_taken(own) && !matches!(column, Column::Process | Column::Function) => {}
            None => claims.push(Claim { path: own, column: Some(column) }),
        }
    }

    let mut claim = |path: Option<&'m str>, column: &dyn Fn(&str) -> Option<Column>| {
        claims.extend(path.map(|path| Claim { path, column: column(path) }));
    };
    let or_own = |path: &'m Option<String>, own: &'m str| path.as_deref().or(Some(own));
    let or_free = |path: &'m Option<String>, own: &'m str| path.as_deref().or(Some(own).filter(|own| !is_taken(own)));
    let scale = |name: &str, own: &str| clock.scale(mapping, sample, name, own);
    claim(or_free(&mapping.kind, "type"), &|_| Some(Column::Type));
    claim(or_own(&mapping.status, "status"), &|_| Some(Column::Status));
    claim(mapping.error.as_deref(), &|_| Some(Column::Error));
    claim(or_free(&mapping.time, "time"), &|name| scale(name, "time").map(Column::Time));
    claim(or_own(&mapping.call, "call"), &|name| scale(name, "call").map(Column::Call));
    claim(mapping.duration.as_deref(), &|name| scale(name, "duration").map(Column::Duration));
    claim(or_own(&mapping.ret, "return"), &|name| {
        scale(name, "return").filter(|_| mapping.duration.is_none()).map(Column::Return)
    });

    let names_one_field = |path: &str| !path.contains(['|', '=', '*', '[']) && !path.starts_with(['+', '-']);
    claims.iter().all(|claim| names_one_field(claim.path)).then_some(claims)
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_checkers::vocabulary::resemblance::{Class, class};

    /// Only the first records with such a field are searched for suspects.
    #[test]
    fn what_is_passed_over_is_never_a_suspect() {
        for name in PASSED_OVER.into_iter().chain(["time", "hostname", "request_id", "req_id", "latency_ms"]) {
            for value in [Value::Int(0), Value::Bool(false), Value::str("error")] {
                assert!(class(name, &value) == Class::Harmless, "{name}: {value}");
            }
        }
    }
}
