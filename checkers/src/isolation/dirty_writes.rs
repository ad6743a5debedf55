//! Cycles of writes (G0) among registers, for the level that allows any read.
//!
//! Registers do not show the order of their writes, but the steps of a transaction do: what it read before its own write
//! of a key was written earlier, and what it read afterwards was written later. Stronger levels forbid such reads anyway.

use super::findings::{Cycle, Link, Relation};
use super::levels::{Anomaly, LevelScope};
use super::transactions::{NONE, Transactions};
use crate::order::Digraph;

impl Transactions<'_> {
    pub(super) fn dirty_writes(&self) -> Option<Cycle> {
        let updates = (0..self.len() as u32).flat_map(|transaction| {
            self.updates.get(transaction).iter().filter_map(move |&read| {
                let key = self.version(read).key;
                let own = self.writes(transaction).find(|&own| self.version(own).key == key)?;
                (!self.keys[key as usize].list).then_some((read, own))
            })
        });
        // At this level, being read does not show that a transaction committed.
        let is_certain = |writer: u32| writer != NONE && self.is_committed(writer) && self.span(writer).is_sure;
        let link = |(first, second): (u32, u32)| {
            let [from, to] = [first, second].map(|version| self.version(version).writer);
            (from != to && is_certain(from) && is_certain(to)).then_some(Link {
                from,
                to,
                relation: Relation::Ww { first, second },
            })
        };
        let links: Vec<Link> = updates.chain(self.overwritten.iter().copied()).filter_map(link).collect();
        let graph = Digraph::of_pairs(self.len(), links.iter().map(|link| (link.from, link.to)));
        let mut component =
            graph.components(&(0..self.len() as u32).collect::<Vec<_>>(), 1).into_iter().min_by_key(Vec::len)?;
        component.sort_unstable();
        let is_inside = |node: u32| component.binary_search(&node).is_ok();
        let first = *links.iter().find(|link| is_inside(link.from) && is_inside(link.to))?;
        let back = graph.path(first.to, first.from, 1)?;
        let between = |pair: &[u32]| links.iter().copied().find(|link| [link.from, link.to] == pair);
        let links: Vec<Link> = std::iter::once(first).chain(back.windows(2).filter_map(between)).collect();
        Some(Cycle { anomaly: Anomaly::G0, scope: LevelScope::Plain, minimal: links.len() == 2, links })
    }
}
