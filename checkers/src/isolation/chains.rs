//! Keys whose writes have no known order: the chains of each key, and the orders that are possible between them.
//!
//! The order of most chains is clear: they are far apart in time, or only one order fits the dependencies. So the graph
//! of all *possible* orders is split into its strongly connected components, each of which is a small independent
//! problem.

use super::cycles::Map;
use super::dependencies::{RW, SESSION, TIME, UNSURE, WR, WW};
use super::levels::LevelScope;
use super::transactions::{Chain, NONE, Transactions};
use crate::history::OPEN;
use crate::order::{Edges, PackedLists};

/// A chain, with its transactions as nodes of the graph.
pub(super) struct Block {
    /// The first writer: the target of dependencies, and the target of anti-dependencies.
    pub(super) first: (u32, u32),
    /// The last writer: the source of dependencies.
    pub(super) last: u32,
    /// The readers of the last version: the sources of anti-dependencies.
    pub(super) readers: Vec<u32>,
    /// The place of its key.
    pub(super) key: u32,
}

/// Defines which cycles are forbidden.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Rule {
    /// Cycles of dependencies; a transaction that replaces a version it read comes right after that version.
    Cursor,
    /// Cycles of dependencies; also, a write that a transaction missed must not have a path to it.
    Parallel,
    /// Cycles of dependencies and anti-dependencies between starts and commits: a transaction depends on commits before
    /// its start, and a transaction that misses a write has started before the writer committed.
    Snapshot,
    /// Cycles of dependencies and anti-dependencies.
    Serial,
}

/// The chains of one problem, and all transactions that affect their order.
pub(super) struct Part {
    /// Nodes of the graph; those from [`Transactions::len`] on are auxiliary and represent no transaction.
    pub(super) nodes: Vec<u32>,
    /// By key.
    pub(super) chains: Vec<Chain>,
}

/// The kinds of edges that are included.
pub(super) fn kinds(rule: Rule, scope: LevelScope) -> u8 {
    let dependencies = if rule == Rule::Cursor { WW | UNSURE | WR } else { WW | UNSURE | WR | RW };
    dependencies
        | match scope {
            LevelScope::Plain => 0,
            LevelScope::Session => SESSION,
            LevelScope::Time => SESSION | TIME,
        }
}

impl Transactions<'_> {
    /// By version: the other transactions that read it.
    pub(super) fn readers(&self) -> PackedLists<u32> {
        let mut pairs = Vec::new();
        for reader in 0..self.len() as u32 {
            pairs.extend(self.reads.get(reader).iter().map(|read| (read.version, reader)));
        }
        PackedLists::of_pairs(self.versions.len(), &pairs)
    }

    /// The writers of the versions of a chain.
    pub(super) fn members(&self, chain: &Chain) -> impl Iterator<Item = u32> {
        let next = |&version: &u32| self.order().after(version).first().copied();
        std::iter::successors(Some(chain.start), next).map(|version| self.version(version).writer)
    }

    /// The chains of a key.
    pub(super) fn chains(&self, key: u32) -> impl Iterator<Item = Chain> {
        self.order().chains.get(key).iter().map(move |&start| {
            let mut version = start;
            while self.order().next[version as usize] != NONE {
                version = self.order().next[version as usize];
            }
            let (first, last) = (self.version(start).writer, self.version(version).writer);
            let leads = self.updates.get(first).contains(&self.order().trunk[key as usize]);
            Chain { key, first, last, start, version, leads }
        })
    }
}

/// Splits the chains into independent problems. Chains that fit anywhere are omitted.
pub(super) fn parts(map: Map<'_, '_>, readers: &PackedLists<u32>, rule: Rule, scope: LevelScope) -> Vec<Part> {
    let made = map.transactions;
    let mut edges = Edges::default();
    let mut nodes = map.graph.len() as u32;
    let mut all: Vec<Chain> = Vec::new();
    for key in 0..made.keys.len() as u32 {
        let start = all.len();
        all.extend(made.chains(key));
        let free = |chain: &Chain| {
            chain.first == chain.last && readers.get(chain.version).is_empty() && !(chain.leads && rule == Rule::Cursor)
        };
        let idle = matches!(rule, Rule::Serial | Rule::Cursor) && all[start..].iter().all(free);
        if all.len() < start + 2 || idle {
            all.truncate(start);
            continue;
        }
        connect(made, readers, &all[start..], rule, scope, &mut edges, &mut nodes);
    }
    if all.is_empty() {
        return Vec::new();
    }
    let graph = map.graph.with(kinds(rule, scope), edges, nodes as usize);
    let every: Vec<u32> = (0..nodes).collect();
    let components = graph.components(&every, u8::MAX);
    let mut place = vec![NONE; nodes as usize];
    for (part, component) in (0..).zip(&components) {
        component.iter().for_each(|&node| place[node as usize] = part);
    }
    let mut parts: Vec<Part> = components.into_iter().map(|nodes| Part { nodes, chains: Vec::new() }).collect();
    for chain in all {
        let part = place[chain.first as usize];
        if part != NONE && part == place[chain.last as usize] {
            parts[part as usize].chains.push(chain);
        }
    }
    for part in &mut parts {
        part.nodes.retain(|&node| (node as usize) < map.graph.len());
        part.nodes.sort_unstable();
    }
    parts.retain(|part| part.chains.chunk_by(|a, b| a.key == b.key).any(|same| same.len() > 1));
    parts
}

/// Adds a path from the end of each chain to the start of each chain that may come after it: every chain that did not
/// end before this one began.
fn connect(
    made: &Transactions<'_>,
    readers: &PackedLists<u32>,
    chains: &[Chain],
    rule: Rule,
    scope: LevelScope,
    edges: &mut Edges,
    nodes: &mut u32,
) {
    let ends = |chain: &Chain| {
        let readers = if rule == Rule::Cursor { &[] } else { readers.get(chain.version) };
        std::iter::once(chain.last).chain(readers.iter().copied())
    };
    let over = |chain: &Chain| match scope {
        LevelScope::Time => ends(chain).map(|one| made.span(one).ret).max().unwrap_or(OPEN),
        _ => OPEN,
    };
    let mut later: Vec<(i64, u32)> = chains.iter().map(|chain| (over(chain), chain.first)).collect();
    later.sort_unstable();
    let first = *nodes;
    *nodes += later.len() as u32;
    for (hub, &(_, start)) in (first..).zip(&later) {
        edges.push(hub, start, 1);
        if hub + 1 < *nodes {
            edges.push(hub, hub + 1, 1);
        }
    }
    for chain in chains {
        let call = made.span(chain.first).call;
        let place = later.partition_point(|&(over, _)| over < call) as u32;
        ends(chain).for_each(|end| edges.push(end, first + place, 1));
    }
}
