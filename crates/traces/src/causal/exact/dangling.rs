//! References to exact events that have not arrived. In a whole recording, these are the `missing-peer` problems of
//! [`ExactOrder`](super::ExactOrder), which needs all events at once. This takes them in batches, in any order and bounded memory.

use super::read::{Events, Id, read};
use crate::store::{Event, SpanStore, StoredSpan};
use foldhash::HashSet;
use std::collections::BTreeMap;

/// Beyond this many runs of consecutive ids, the older ones are forgotten. A reference to one of them then counts as dangling.
const MAX_RUNS: usize = 1 << 18;
/// Beyond this many references, the older half stops waiting for its events.
const MAX_WAITING: usize = 1 << 17;

/// An event that refers to a missing event of another process or incarnation.
pub(crate) struct Dangling<'a> {
    pub span: StoredSpan<'a>,
    pub event: Event,
    /// Whether the reference is `causet.recovered`, and not `causet.peer`.
    pub is_recovery: bool,
}

/// The references that are still dangling, each as the `T` that the caller has made of it.
pub(crate) struct DanglingReferences<T> {
    recent: Ids,
    older: Ids,
    waiting: BTreeMap<Id, Waiting<T>>,
}

/// The latest reference to an event.
struct Waiting<T> {
    time: u64,
    reference: T,
}

impl<T> Default for DanglingReferences<T> {
    fn default() -> Self {
        Self { recent: Ids::default(), older: Ids::default(), waiting: BTreeMap::new() }
    }
}

impl<T> DanglingReferences<T> {
    /// Adds the events of some spans. Returns the references that no longer fit, and so count as dangling for good.
    pub(crate) fn add(&mut self, store: &SpanStore, mut describe: impl FnMut(Dangling<'_>) -> T) -> Vec<T> {
        let Some(Events { events, references, .. }) = read(store) else { return Vec::new() };
        if self.recent.len() > MAX_RUNS {
            self.older = std::mem::take(&mut self.recent);
        }
        for event in &events {
            self.recent.insert(&event.id);
            self.waiting.remove(&event.id);
        }

        for (exact, references) in events.iter().zip(references) {
            // The peer of a timer or a write is an earlier event of the same lane, which leaves a gap if it is missing.
            let remote = references.into_iter().filter(|reference| reference.recovery || !exact.kind.peer_is_local());
            for reference in remote {
                let Some(id) = reference.to else { continue };
                if self.recent.contains(&id) || self.older.contains(&id) {
                    continue;
                }

                let span = store.span(exact.span as usize);
                let Some(event) = span.events().find(|event| event.attributes == exact.attributes) else { continue };
                let time = event.time;
                if self.waiting.get(&id).is_none_or(|known| known.time < time) {
                    let reference = describe(Dangling { span, event, is_recovery: reference.recovery });
                    self.waiting.insert(id, Waiting { time, reference });
                }
            }
        }

        self.shed()
    }

    fn shed(&mut self) -> Vec<T> {
        if self.waiting.len() <= MAX_WAITING {
            return Vec::new();
        }
        let mut times: Vec<u64> = self.waiting.values().map(|waiting| waiting.time).collect();
        let (_, &mut limit, _) = times.select_nth_unstable(self.waiting.len() - MAX_WAITING / 2);
        self.waiting.extract_if(.., |_, waiting| waiting.time <= limit).map(|(_, waiting)| waiting.reference).collect()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &T> {
        self.waiting.values().map(|waiting| &waiting.reference)
    }
}

/// A set of ids. Our servers number their events consecutively, so theirs take almost no room.
#[derive(Default)]
struct Ids {
    /// By the first number of a run: its last one.
    runs: BTreeMap<i64, i64>,
    texts: HashSet<Box<str>>,
}

impl Ids {
    fn len(&self) -> usize {
        self.runs.len() + self.texts.len()
    }

    fn contains(&self, id: &Id) -> bool {
        match id {
            Id::Number(number) => self.runs.range(..=number).next_back().is_some_and(|(_, last)| last >= number),
            Id::Text(text) => self.texts.contains(text),
        }
    }

    fn insert(&mut self, id: &Id) {
        match id {
            _ if self.contains(id) => {}
            &Id::Number(number) => {
                let last = number.checked_add(1).and_then(|next| self.runs.remove(&next)).unwrap_or(number);
                match self.runs.range_mut(..number).next_back() {
                    Some((_, end)) if *end + 1 == number => *end = last,
                    _ => _ = self.runs.insert(number, last),
                }
            }
            Id::Text(text) => _ = self.texts.insert(text.clone()),
        }
    }
}
