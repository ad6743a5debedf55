//! The commands that are missing from a recording, by the numbers that the Redis hooks give them before any sampler decides.
//!
//! | `causet.redis.…` | meaning |
//! |---|---|
//! | `process` | a random id |
//! | `number`, `commands` | the number of the span's first command, from 1, and how many it has; a mark has none |
//! | `issued`, `settled` | at the end of the span: the last number given out, and the one up to which all commands had ended |
//! | `mark` | `alive` or `end` |
//!
//! A missing command began after its predecessor did, and had ended by the first span that counts it as settled.

use super::extraction::nanos;
use crate::causal::resolution::Resolutions;
use crate::semconv::REDIS_MARK;
use crate::store::{Any, SpanStore, StoredSpan, Sym};
use causet_checkers::history::commands::MAX_UNEXPORTED_NANOS;
use causet_checkers::history::{Loss, OPEN};
use causet_checkers::models::Options;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Beyond so many runs of consecutive commands, the oldest gaps of a process are merged.
const MAX_RUNS: usize = 256;
/// Beyond so many processes, a stream forgets the one whose losses end first.
const MAX_SENDERS: usize = 4096;

pub(super) struct NumberKeys {
    number: Option<Sym>,
    commands: Option<Sym>,
    issued: Option<Sym>,
    settled: Option<Sym>,
}

impl NumberKeys {
    pub(super) fn new(store: &SpanStore) -> Self {
        Self {
            number: store.key("causet.redis.number"),
            commands: store.key("causet.redis.commands"),
            issued: store.key("causet.redis.issued"),
            settled: store.key("causet.redis.settled"),
        }
    }

    pub(super) fn number(&self, span: StoredSpan<'_>) -> Option<i64> {
        count(span, self.number)
    }
}

/// JavaScript can't count further, and the bound keeps sums from overflowing.
fn count(span: StoredSpan<'_>, key: Option<Sym>) -> Option<i64> {
    span.store().integer(span.attribute(key?)?).filter(|number| (0..1 << 53).contains(number))
}

/// The commands from `first` up to but excluding `next`, which began after `latest_start`.
#[derive(Clone, Copy)]
struct Run {
    first: i64,
    next: i64,
    latest_start: i64,
}

#[derive(Default)]
struct Sender {
    name: String,
    runs: Vec<Run>,
    /// The commands in the runs that were merged into a gap.
    merged: i64,
    /// By number: the earliest time by which all commands up to it had ended.
    settled: BTreeMap<i64, i64>,
    issued: i64,
    last_seen: i64,
    /// The number of commands at its end mark.
    ended_after: Option<i64>,
}

/// The numbers that have arrived from each process, in any order.
pub struct CommandNumbers {
    /// For how many nanoseconds a process without an end mark may outlive its last span.
    silence: i64,
    senders: BTreeMap<String, Sender>,
    /// The missing commands of the processes that were forgotten.
    forgotten: u64,
}

impl CommandNumbers {
    /// `options` are those of the model, which rejects malformed ones.
    pub fn new(options: Options<'_>) -> Self {
        let silence = options.silence().and_then(|time| i64::try_from(time.as_nanos()).ok()).unwrap_or(OPEN);
        Self { silence, senders: BTreeMap::new(), forgotten: 0 }
    }

    pub fn add(&mut self, store: &SpanStore) {
        let Some(process) = store.key("causet.redis.process") else { return };
        let (keys, mark) = (NumberKeys::new(store), store.key(REDIS_MARK));
        let resolutions = Resolutions::new(store);

        let mut by_process: BTreeMap<Sym, Vec<StoredSpan<'_>>> = BTreeMap::new();
        for span in store.iter().filter(|span| keys.number(*span).is_some()) {
            if let Some(Any::Str(id)) = span.attribute(process) {
                by_process.entry(id).or_default().push(span);
            }
        }

        for (id, spans) in by_process {
            let sender = self.senders.entry(store.text(id).to_owned()).or_default();
            sender.name = store.short_process_name(spans[0].resource_id().index());
            for span in spans {
                sender.add(span, &keys, nanos(span.end().max(span.start()).saturating_add(resolutions.lateness(span))));
                if matches!(super::find(span, mark), Some(Any::Str(kind)) if store.text(kind) == "end") {
                    sender.ended_after = sender.ended_after.max(count(span, keys.issued));
                }
            }
            sender.compact();
        }
    }

    /// Bounds the memory of a stream.
    pub fn forget_oldest(&mut self) {
        while self.senders.len() > MAX_SENDERS {
            let oldest = self.senders.iter().min_by_key(|(_, sender)| sender.latest_end(self.silence));
            let oldest = oldest.map(|(id, _)| id.clone());
            self.forgotten += oldest.and_then(|id| self.senders.remove(&id)).map_or(0, |sender| sender.missing(OPEN));
        }
    }

    pub fn losses(&self) -> Vec<Loss> {
        self.senders.values().flat_map(Sender::losses).chain(self.silences()).collect()
    }

    /// The losses that are only presumed: a process that recorded no end may have gone on, with an exporter that is cut off.
    fn silences(&self) -> impl Iterator<Item = Loss> {
        let silent = self.senders.values().filter(|sender| !sender.has_ended() && self.silence > 0);
        silent.map(|sender| {
            let (name, seconds) = (&sender.name, self.silence / 1_000_000_000);
            let reason =
                format!("{name} recorded no end, so it may have written for {seconds} s more (model option `silence`)");
            let loss = Loss::new(sender.last_seen.saturating_add(1), sender.latest_end(self.silence), reason);
            Loss { is_silence: true, ..loss }
        })
    }

    /// How many commands that had ended by a time are certainly missing, after the first span of their process.
    pub fn missing(&self, until: i64) -> u64 {
        self.senders.values().map(|sender| sender.missing(until)).fold(self.forgotten, u64::saturating_add)
    }

    /// The number of processes whose last commands may be missing.
    pub fn unfinished(&self) -> u64 {
        self.senders.values().filter(|sender| !sender.has_ended()).count() as u64
    }
}

impl Sender {
    fn add(&mut self, span: StoredSpan<'_>, keys: &NumberKeys, end: i64) {
        let first = keys.number(span).unwrap_or_default();
        let next = first + count(span, keys.commands).unwrap_or(1);
        self.runs.push(Run { first, next, latest_start: nanos(span.start()) });

        self.issued = self.issued.max(count(span, keys.issued).unwrap_or(0)).max(next - 1);
        self.last_seen = self.last_seen.max(end);
        if let Some(number) = count(span, keys.settled) {
            let time = self.settled.entry(number).or_insert(end);
            *time = end.min(*time);
        }
    }

    /// Joins adjacent runs, and keeps only the times that bound a gap.
    fn compact(&mut self) {
        self.runs.sort_unstable_by_key(|run| run.first);
        self.runs.dedup_by(|later, run| {
            let is_adjacent = later.first <= run.next;
            if is_adjacent {
                run.next = run.next.max(later.next);
                run.latest_start = run.latest_start.max(later.latest_start);
            }
            is_adjacent
        });
        if self.runs.len() > MAX_RUNS {
            let merged: i64 = self.runs.drain(1..=self.runs.len() - MAX_RUNS).map(|run| run.next - run.first).sum();
            self.merged = self.merged.saturating_add(merged);
        }

        let gap_ends = self.runs.iter().map(|run| run.first - 1).chain([self.issued]);
        self.settled = gap_ends.filter_map(|last| self.settled.range(last..).next()).map(|(a, b)| (*a, *b)).collect();
    }

    fn has_ended(&self) -> bool {
        self.ended_after == Some(self.issued)
    }

    fn latest_end(&self, silence: i64) -> i64 {
        if self.has_ended() { self.last_seen } else { self.last_seen.saturating_add(silence) }
    }

    /// The time by which all commands up to a number had ended.
    fn end_of(&self, number: i64) -> i64 {
        self.settled
            .range(number..)
            .next()
            .map_or(self.last_seen.saturating_add(MAX_UNEXPORTED_NANOS), |(_, time)| *time)
    }

    /// The missing commands after each run.
    fn gaps(&self) -> impl Iterator<Item = Run> {
        let ends = self.runs.iter().skip(1).map(|run| run.first).chain([self.issued + 1]);
        self.runs
            .iter()
            .zip(ends)
            .map(|(run, next)| Run { first: run.next, next, ..*run })
            .filter(|gap| gap.first < gap.next)
    }

    fn missing(&self, until: i64) -> u64 {
        let missing: i64 =
            self.gaps().filter(|gap| self.end_of(gap.next - 1) <= until).map(|gap| gap.next - gap.first).sum();
        u64::try_from(missing - self.merged).unwrap_or(0)
    }

    fn losses(&self) -> Vec<Loss> {
        let reason: Arc<str> = format!("commands of {} are missing (sampled or dropped)", self.name).into();
        let before = self.runs.first().filter(|run| run.first > 1).map(|run| Run {
            first: 1,
            next: run.first,
            latest_start: i64::MIN,
        });
        let gaps = before.into_iter().chain(self.gaps());
        gaps.map(|gap| Loss::new(gap.latest_start, self.end_of(gap.next - 1), Arc::clone(&reason))).collect()
    }
}
