//! Sampling by key, as in H. Lu et al., "Existential consistency" (SOSP 2015): a process records every command on some keys.
//!
//! `causet.redis.keys` is `BUCKETS PATTERN`. A key is selected if it matches the pattern, in which `*` stands for any text, and if its
//! 32-bit FNV-1a hash modulo 10,000 is below the number. The hooks for Python and Node.js have the same rule.

use super::commands::{ClientCall, Steps};
use super::redis::Effect;
use crate::store::{Any, SpanStore};
use std::collections::BTreeSet;

const BUCKETS: u32 = 10_000;

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Selection {
    buckets: u32,
    pattern: String,
}

impl Selection {
    fn parse(text: &str) -> Option<Self> {
        let (buckets, pattern) = text.split_once(' ')?;
        Some(Self { buckets: buckets.parse().ok()?, pattern: pattern.to_owned() })
    }

    fn includes(&self, key: &str) -> bool {
        let hash = key.bytes().fold(0x811c_9dc5_u32, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193));
        hash % BUCKETS < self.buckets && self.matches(key)
    }

    fn matches(&self, key: &str) -> bool {
        let mut pieces = self.pattern.split('*');
        let (Some(prefix), Some(suffix)) = (pieces.next(), pieces.next_back()) else { return key == self.pattern };
        let middle = key.strip_prefix(prefix).and_then(|rest| rest.strip_suffix(suffix));
        middle.and_then(|middle| pieces.try_fold(middle, |rest, piece| Some(rest.split_once(piece)?.1))).is_some()
    }
}

/// The selections of all processes so far.
#[derive(Default)]
pub(super) struct Selections(BTreeSet<Selection>);

impl Selections {
    /// Adds those that spans record. Returns the first span of each malformed one, with the reason.
    pub(super) fn add(&mut self, store: &SpanStore) -> Vec<(usize, String)> {
        let Some(key) = store.key("causet.redis.keys") else { return Vec::new() };
        let mut seen = BTreeSet::new();
        let mut malformed = Vec::new();
        for span in store.iter() {
            if let Some(Any::Str(text)) = span.attribute(key)
                && seen.insert(text)
            {
                match Selection::parse(store.text(text)) {
                    Some(selection) => drop(self.0.insert(selection)),
                    None => malformed
                        .push((span.index(), "expected a number and a pattern in causet.redis.keys".to_owned())),
                }
            }
        }
        malformed
    }

    /// Removes the effects on keys that some process does not select. Returns the number of calls that had any.
    pub(super) fn apply(&self, calls: &mut [ClientCall]) -> u64 {
        let mut count = 0;
        for call in calls.iter_mut().filter(|_| !self.0.is_empty()) {
            let mut steps = call.steps.to_vec();
            steps.retain_mut(|step| self.narrow(&mut step.effect));
            count += u64::from(steps.len() < call.steps.len());
            call.steps = steps.try_into().map_or_else(Steps::Many, Steps::One);
        }
        count
    }

    /// Limits an effect to the selected keys. Returns whether anything is left.
    fn narrow(&self, effect: &mut Effect) -> bool {
        let includes = |key: &str| self.0.iter().all(|selection| selection.includes(key));
        match effect {
            Effect::Opaque { reach, .. } => {
                reach.keys.retain(|key| includes(key));
                reach.guesses.retain(|key| includes(key));
                reach.any_key || !reach.keys.is_empty() || !reach.guesses.is_empty()
            }
            Effect::Get { key, .. }
            | Effect::Exists { key, .. }
            | Effect::Expire { key, .. }
            | Effect::Unjudged { key: Some(key), .. } => includes(key),
            effect => effect.written_key().is_none_or(includes),
        }
    }
}
