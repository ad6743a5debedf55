//! Applies the [expiries](Expiries) of keys to their reads.

use super::{Draft, Extraction};
use causet_checkers::history::expiry::{Command, Expiries, Lifetime, Miss};
use causet_checkers::history::{Completion, OPEN, Value};
use std::collections::BTreeMap;

impl Draft {
    fn as_command(&self) -> Option<Command<'_>> {
        let Completion::Ok(output) = &self.operation.completion else { return None };
        Some(Command { function: &self.operation.function, output, call: self.call, ret: self.ret.unwrap_or(OPEN) })
    }
}

impl Extraction {
    /// Turns each read of null that an expiry can explain into a `delete`, among the drafts from `first` on.
    pub(super) fn explain_misses(&mut self, first: usize, lifetimes: &BTreeMap<Value, Vec<Lifetime>>) {
        let mut by_key: BTreeMap<Value, Vec<usize>> = BTreeMap::new();
        for (at, draft) in self.drafts.iter().enumerate().skip(first).filter(|(_, draft)| draft.as_command().is_some())
        {
            by_key.entry(draft.operation.key.clone()).or_default().push(at);
        }

        for (key, places) in by_key {
            let commands: Vec<Command<'_>> = places.iter().filter_map(|&at| self.drafts[at].as_command()).collect();
            let lifetimes = lifetimes.get(&key).map_or(&[][..], Vec::as_slice);
            let expiries = Expiries::new(&commands, lifetimes, !self.scope.is_start_known);
            let misses: Vec<Option<Miss>> = commands.iter().map(|command| expiries.explain(command)).collect();
            self.unseen_ttls += u64::from(commands.iter().any(|command| expiries.assumes_unseen_ttl(command)));

            for (at, miss) in places.into_iter().zip(misses) {
                let Draft { span, operation, is_expired_read, .. } = &mut self.drafts[at];
                match miss {
                    Some(Miss::AsDelete) => {
                        operation.function = "delete".into();
                        *is_expired_read = true;
                        let span = *span;
                        self.assume(span, "a read that found the key missing after it could expire counts as `delete`");
                    }
                    Some(Miss::Unchecked) => operation.completion = Completion::Info,
                    None => {}
                }
            }
        }
    }
}
