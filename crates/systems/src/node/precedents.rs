//! The earlier steps that a violation of an invariant contradicts.
//!
//! Most invariants relate two steps: one server commits entry 5, and another one is later elected without it. The check calls
//! `first(("commit", 5), …)` in the former step and `cite(("commit", 5))` in the latter, so that the violation names both.

use std::collections::BTreeMap;
use std::fmt::Arguments;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};

/// The position of an event in the recording.
type EventIndex = u32;

/// A step that later steps must respect.
#[derive(Clone, Debug)]
pub struct Precedent {
    /// The first event of the step.
    pub event: EventIndex,
    /// What its server did, without the subject: "committed entry 5".
    pub action: String,
}

/// The steps that established the facts of one check. In a run that is not recorded, nothing is formatted or kept.
#[derive(Debug, Default)]
pub struct Precedents {
    current_step: Option<EventIndex>,
    /// By the hash of the fact, since facts have many types.
    steps: BTreeMap<u64, Precedent>,
    cited: Option<Precedent>,
}

impl Precedents {
    pub(super) fn begin_step(&mut self, event: EventIndex) {
        self.current_step = Some(event);
        self.cited = None;
    }

    /// The current step establishes a fact, unless an earlier one did.
    pub fn first(&mut self, fact: impl Hash, action: Arguments<'_>) {
        if let Some(event) = self.current_step {
            self.steps.entry(hash(fact)).or_insert_with(|| Precedent { event, action: action.to_string() });
        }
    }

    /// The current step establishes a fact, in the place of any earlier one.
    pub fn latest(&mut self, fact: impl Hash, action: Arguments<'_>) {
        if let Some(event) = self.current_step {
            self.steps.insert(hash(fact), Precedent { event, action: action.to_string() });
        }
    }

    /// The current step contradicts a fact.
    pub fn cite(&mut self, fact: impl Hash) {
        self.cited = self.steps.get(&hash(fact)).filter(|step| Some(step.event) != self.current_step).cloned();
    }

    pub(super) fn take_cited(&mut self) -> Option<Precedent> {
        self.cited.take()
    }
}

fn hash(fact: impl Hash) -> u64 {
    BuildHasherDefault::<DefaultHasher>::default().hash_one(fact)
}
