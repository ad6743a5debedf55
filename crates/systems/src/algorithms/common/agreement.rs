//! Bookkeeping for the invariants of systems with a log: which disks have an entry, and which entries are committed.

use super::log::{Index, Log, Payload, Term};
use crate::node::{NodeId, Precedents};
use std::collections::{BTreeMap, BTreeSet};

static NOBODY: BTreeSet<NodeId> = BTreeSet::new();

/// The entries that the logs of all servers have contained.
#[derive(Debug, Default)]
pub struct Agreement {
    /// The servers that ever had an entry on disk. A disk that was wiped or that lied does not change this.
    stored: BTreeMap<(Index, Term), BTreeSet<NodeId>>,
    /// By index: the term of the committed entry, and the term in which it was committed.
    committed: BTreeMap<Index, (Term, Term)>,
    /// By server: the last index that it has committed, and the last one on its disk.
    seen: BTreeMap<NodeId, (Index, Index)>,
    /// By index: the step that first committed it.
    pub(crate) precedents: Precedents,
}

impl Agreement {
    /// Records what a server has on disk. Its log has changed from this index on, if at all.
    pub fn store<P: Clone + Payload>(&mut self, node: NodeId, log: &Log<P>, changed_from: Option<Index>) {
        let (_, seen) = self.seen.entry(node).or_default();
        let from = changed_from.unwrap_or(Index::MAX).min(*seen + 1);
        *seen = log.durable();
        for index in from.max(1)..=log.durable() {
            if let Some(term) = log.term(index) {
                self.stored.entry((index, term)).or_default().insert(node);
            }
        }
    }

    /// The servers that ever had an entry on disk.
    pub fn holders(&self, index: Index, term: Term) -> &BTreeSet<NodeId> {
        self.stored.get(&(index, term)).unwrap_or(&NOBODY)
    }

    /// A server commits all entries up to an index, in a term. Returns whether these are more than before.
    ///
    /// # Errors
    /// The index, the term of the entry that was committed there before, and of the one that is committed now.
    pub fn commit<P: Clone + Payload>(
        &mut self,
        node: NodeId,
        log: &Log<P>,
        commit: Index,
        when: Term,
    ) -> Result<bool, (Index, Term, Term)> {
        let (seen, _) = self.seen.entry(node).or_default();
        let from = commit.min(*seen) + 1;
        *seen = commit;
        for index in from..=commit {
            let Some(term) = log.term(index) else { continue };
            let (first, _) = *self.committed.entry(index).or_insert((term, when));
            self.precedents.first(index, format_args!("committed entry {index}"));
            if first != term {
                self.precedents.cite(index);
                return Err((index, first, term));
            }
        }
        Ok(commit >= from)
    }

    /// The last index that any server has committed.
    pub fn committed(&self) -> Index {
        self.committed.last_key_value().map_or(0, |(index, _)| *index)
    }

    /// The first entry that was committed before a term began and that the log of its leader does not have: the index,
    /// the term of the entry, and the term of what the leader has there. Entries that were committed in later terms
    /// don't count, as a server may still be elected in an old term; it can do no harm.
    pub fn lacking<P: Clone + Payload>(&self, log: &Log<P>, leads: Term) -> Option<(Index, Term, Option<Term>)> {
        let since = self.committed.range(log.base().0.max(1)..);
        let mut lacking = since.filter(|(index, (term, when))| log.term(**index) != Some(*term) && *when < leads);
        lacking.next().map(|(index, (term, _))| (*index, *term, log.term(*index)))
    }
}
