//! The replicated log of a server, from its last snapshot on.

use crate::node::{Barrier, Quorum};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;

/// Numbers the leaders: a term or an epoch.
pub type Term = u64;
/// A position in the log, from 1.
pub type Index = u64;

/// An entry of the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogEntry<P> {
    /// The term in which the entry was created.
    pub term: Term,
    /// The position in the log.
    pub index: Index,
    /// The content.
    pub payload: P,
}

/// The content of an entry.
pub trait Payload {
    /// The configuration that the entry sets, if it sets one.
    fn config(&self) -> Option<&Quorum> {
        None
    }
}

/// The entries after a base. Of the base, only the index and the term are known.
#[derive(Debug)]
pub struct Log<P> {
    base: (Index, Term),
    entries: VecDeque<LogEntry<P>>,
    /// The configurations in the log, oldest first. The first one may be older than the base.
    configs: VecDeque<(Index, Quorum)>,
    /// The writes in progress: when the barrier is durable, all entries up to the index are.
    writing: VecDeque<(Barrier, Index)>,
    durable: Index,
}

impl<P: Clone + Payload> Log<P> {
    /// An empty log after a snapshot.
    pub fn new(base: (Index, Term), config: Quorum) -> Self {
        Self {
            base,
            entries: VecDeque::new(),
            configs: [(base.0, config)].into(),
            writing: VecDeque::new(),
            durable: base.0,
        }
    }

    /// Index and term of the entry before the first one.
    pub fn base(&self) -> (Index, Term) {
        self.base
    }

    /// Index and term of the last entry.
    pub fn last(&self) -> (Index, Term) {
        self.entries.back().map_or(self.base, |entry| (entry.index, entry.term))
    }

    /// The entry at an index, unless it is not there any more or not yet.
    pub fn get(&self, index: Index) -> Option<&LogEntry<P>> {
        self.entries.get(index.checked_sub(self.base.0 + 1)? as usize)
    }

    /// The term of the entry at an index, if it is known.
    pub fn term(&self, index: Index) -> Option<Term> {
        if index == self.base.0 { Some(self.base.1) } else { self.get(index).map(|entry| entry.term) }
    }

    /// Up to `most` entries, from an index on.
    pub fn from(&self, index: Index, most: usize) -> Vec<LogEntry<P>> {
        let skip = index.saturating_sub(self.base.0 + 1) as usize;
        self.entries.iter().skip(skip).take(most).cloned().collect()
    }

    /// Appends the next entry.
    pub fn push(&mut self, entry: LogEntry<P>) {
        assert_eq!(entry.index, self.last().0 + 1, "a log has no gaps");
        if let Some(config) = entry.payload.config() {
            self.configs.push_back((entry.index, config.clone()));
        }
        self.entries.push_back(entry);
    }

    /// Removes all entries from an index on.
    pub fn truncate(&mut self, from: Index) {
        assert!(from > self.base.0, "entries before the base were forgotten, not truncated");
        self.entries.truncate(from.saturating_sub(self.base.0 + 1) as usize);
        while self.configs.len() > 1 && self.configs.back().is_some_and(|(index, _)| *index >= from) {
            self.configs.pop_back();
        }
        self.durable = self.durable.min(from - 1);
        for (_, index) in &mut self.writing {
            *index = (*index).min(from - 1);
        }
    }

    /// Removes all entries up to an index. The term of the last of them stays known.
    pub fn forget(&mut self, to: Index) {
        self.take_until(to);
    }

    /// Forgets all entries up to an index, and returns them: it takes long to free many.
    pub(crate) fn take_until(&mut self, to: Index) -> VecDeque<LogEntry<P>> {
        let Some(term) = self.term(to) else { return VecDeque::new() };
        assert!(to >= self.base.0, "a base never moves back");
        let kept = self.entries.split_off((to - self.base.0) as usize);
        self.base = (to, term);
        while self.configs.get(1).is_some_and(|(index, _)| *index <= to) {
            self.configs.pop_front();
        }
        std::mem::replace(&mut self.entries, kept)
    }

    /// The configuration in force: the last one in the log, committed or not (§6).
    pub fn config(&self) -> (Index, &Quorum) {
        let (index, config) = self.configs.back().expect("there is always one");
        (*index, config)
    }

    /// The last configuration up to an index.
    pub fn config_at(&self, at: Index) -> &Quorum {
        let (_, config) = self.configs.iter().rev().find(|(index, _)| *index <= at).unwrap_or(&self.configs[0]);
        config
    }

    /// All present entries are being written.
    pub fn written(&mut self, barrier: Barrier) {
        assert!(self.writing.back().is_none_or(|(before, _)| *before < barrier), "barriers are passed in their order");
        self.writing.push_back((barrier, self.last().0));
    }

    /// A barrier is durable.
    pub fn passed(&mut self, barrier: Barrier) {
        while let Some((_, index)) = self.writing.pop_front_if(|(of, _)| *of <= barrier) {
            self.durable = self.durable.max(index);
        }
    }

    /// All present entries were read from disk.
    pub fn recovered(&mut self) {
        self.durable = self.last().0;
    }

    /// The last index that is durable.
    pub fn durable(&self) -> Index {
        self.durable
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::NodeId;

    impl Payload for Option<Quorum> {
        fn config(&self) -> Option<&Quorum> {
            self.as_ref()
        }
    }

    fn log(terms: &[Term]) -> Log<Option<Quorum>> {
        let mut log = Log::new((0, 0), Quorum::new([NodeId(0)]));
        for (at, term) in terms.iter().enumerate() {
            log.push(LogEntry { index: at as Index + 1, term: *term, payload: None });
        }
        log
    }

    #[test]
    fn what_was_cut_off_is_not_durable_when_its_write_ends() {
        let mut log = log(&[1, 1, 1]);
        log.written(Barrier(1));
        log.truncate(2);
        log.push(LogEntry { index: 2, term: 2, payload: None });
        log.written(Barrier(2));
        log.passed(Barrier(1));
        assert_eq!(log.durable(), 1);
        log.passed(Barrier(2));
        assert_eq!(log.durable(), 2);
    }

    #[test]
    fn a_configuration_ends_with_its_entry() {
        let mut log = log(&[1]);
        let new = Quorum::new([NodeId(0), NodeId(1)]);
        log.push(LogEntry { index: 2, term: 1, payload: Some(new.clone()) });
        assert_eq!(log.config(), (2, &new));
        assert_eq!(log.config_at(1).voters.len(), 1);
        log.forget(2);
        assert_eq!((log.config(), log.base(), log.last()), ((2, &new), (2, 1), (2, 1)));
        let mut log = self::log(&[1]);
        log.push(LogEntry { index: 2, term: 1, payload: Some(new) });
        log.truncate(2);
        assert_eq!(log.config().0, 0);
    }
}
