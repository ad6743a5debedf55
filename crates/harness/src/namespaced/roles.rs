//! The tables `[role.NAME]` of a cluster file: groups of nodes that run the same server.

use crate::runner::Role;
use causet_checkers::order::Sort;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::num::NonZeroU16;
use toml::Spanned;

#[derive(Deserialize)]
#[serde(untagged, expecting = "expected a command, or a list of commands")]
pub(super) enum Commands {
    One(String),
    Several(Vec<String>),
}

/// A key that is absent has its value from `[cluster]`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RoleTable {
    nodes: Option<NonZeroU16>,
    clients: Option<bool>,
    pub setup: Option<String>,
    pub start: Option<Commands>,
    pub upgrade: Option<Commands>,
    pub peer: Option<String>,
    pub port: Option<NonZeroU16>,
    pub ready: Option<String>,
}

pub(super) struct DeclaredRole {
    pub role: Role,
    pub table: RoleTable,
}

/// Gives the roles their nodes, in the order of the file.
pub(super) fn assign_nodes(tables: BTreeMap<Spanned<String>, RoleTable>) -> Result<Vec<DeclaredRole>, String> {
    let mut tables = Vec::from_iter(tables);
    tables.order_by_number(|(name, _)| name.span().start);

    let mut roles: Vec<DeclaredRole> = Vec::new();
    for (name, table) in tables {
        let name = name.into_inner();
        check_name(&name)?;
        let first = roles.last().map_or(0, |last| last.role.nodes.end);
        let nodes = first..first + usize::from(table.nodes.map_or(1, NonZeroU16::get));
        roles.push(DeclaredRole { role: Role { name, nodes, has_clients: table.clients.unwrap_or(true) }, table });
    }

    if !roles.is_empty() && !roles.iter().any(|declared| declared.role.has_clients) {
        return Err("each role has `clients = false`, so nothing can be tested".to_owned());
    }
    Ok(roles)
}

/// The name becomes a part of placeholders, such as `{db.ip}`.
fn check_name(name: &str) -> Result<(), String> {
    let is_word = name.starts_with(|c: char| c.is_ascii_lowercase())
        && name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || matches!(c, '-' | '_'));
    let is_of_node = name.strip_prefix('n').is_some_and(|number| number.parse::<usize>().is_ok());
    match is_word && !is_of_node {
        true => Ok(()),
        false => Err(format!("[role.{name}]: expected a lower-case word that is not the name of a node")),
    }
}
