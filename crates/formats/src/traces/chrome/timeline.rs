//! Pairs the events that begin and end slices, and nests the slices of each track.

use super::event::{TraceEvent, text};
use crate::stream::at::At;
use crate::text::names::field;
use crate::text::times::TimeUnit;
use causet_checkers::history::Value;
use causet_checkers::order::Sort;
use foldhash::HashMap;
use std::cmp::Reverse;

/// What slices nest in.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Track {
    pub(super) process: String,
    /// A thread, or the category and id of asynchronous events. It is empty for the process itself.
    pub(super) lane: String,
}

/// A slice, or an event that belongs to the slice around it.
pub(super) struct Item {
    pub(super) at: At,
    pub(super) kind: ItemKind,
    /// An index into [`Timeline::tracks`].
    pub(super) track: usize,
    pub(super) start: i64,
    pub(super) name: Value,
    pub(super) category: Value,
    pub(super) thread: Value,
    pub(super) arguments: Value,
}

pub(super) enum ItemKind {
    Slice {
        /// `None` until it has ended.
        end: Option<i64>,
        /// The arguments of the event that ended it.
        last_arguments: Value,
    },
    Instant,
    Flow {
        identity: String,
        step: FlowStep,
    },
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum FlowStep {
    Start,
    /// A step or an end in the slice around it.
    Enclosed,
    /// An end in the next slice, which may begin with it.
    BeforeSlice,
}

impl Item {
    pub(super) fn is_slice(&self) -> bool {
        matches!(self.kind, ItemKind::Slice { .. })
    }

    pub(super) fn end(&self) -> Option<i64> {
        if let ItemKind::Slice { end, .. } = self.kind { end } else { None }
    }
}

/// Why an event adds nothing to the timeline.
pub(super) enum Unusable {
    /// A counter, a sample or an object.
    OtherKind,
    NoPhase,
    NoTime(&'static str),
}

/// An event that begins or ends a slice.
struct Boundary {
    track: usize,
    time: i64,
    side: Side,
}

enum Side {
    /// The index of the item.
    Begin(usize),
    End(Ending),
}

struct Ending {
    name: Value,
    is_asynchronous: bool,
    arguments: Value,
}

#[derive(Default)]
pub(super) struct Timeline {
    pub(super) items: Vec<Item>,
    pub(super) tracks: Vec<Track>,
    track_numbers: HashMap<Track, usize>,
    /// They wait until all events are read, since the format allows any order.
    boundaries: Vec<Boundary>,
    /// Of processes and of threads.
    pub(super) names: HashMap<Track, Value>,
}

/// How the items nest, by their indices.
pub(super) struct Nesting {
    /// By track and time, so that a slice comes before those in it.
    pub(super) order: Vec<usize>,
    /// For each item, the slice that it belongs to.
    pub(super) around: Vec<Option<usize>>,
}

impl Timeline {
    pub(super) fn add(&mut self, at: At, event: TraceEvent) -> Result<(), Unusable> {
        let phase = &*text(&event.phase);
        let lane = match phase {
            "M" => {
                self.add_metadata(&event);
                return Ok(());
            }
            "X" | "B" | "E" | "i" | "I" | "s" | "t" | "f" => text(&event.thread).into_owned(),
            "b" | "e" | "n" => format!("{} {}", text(&event.category), event.identity()),
            "S" | "F" => format!("{} {} {}", text(&event.category), event.identity(), text(&event.name)),
            "" if event.has_fields => return Err(Unusable::NoPhase),
            _ => return Err(Unusable::OtherKind),
        };
        let start = nanoseconds(&event.time, "ts")?;
        let track = self.track_number(Track { process: text(&event.process).into_owned(), lane });

        let slice = |end: Option<i64>| ItemKind::Slice { end, last_arguments: Value::Nil };
        let flow = |step: FlowStep| ItemKind::Flow { identity: event.identity(), step };
        let kind = match phase {
            "E" | "e" | "F" => {
                let ending = Ending { name: event.name, is_asynchronous: phase != "E", arguments: event.arguments };
                self.boundaries.push(Boundary { track, time: start, side: Side::End(ending) });
                return Ok(());
            }
            "B" | "b" | "S" => {
                self.boundaries.push(Boundary { track, time: start, side: Side::Begin(self.items.len()) });
                slice(None)
            }
            "X" if let Some(duration) = &event.duration => {
                let duration = nanoseconds(duration, "dur")?;
                slice((duration >= 0).then(|| start.saturating_add(duration)))
            }
            "X" => slice(None),
            "s" => flow(FlowStep::Start),
            "f" if text(&event.binding_point) != "e" => flow(FlowStep::BeforeSlice),
            "t" | "f" => flow(FlowStep::Enclosed),
            _ => ItemKind::Instant,
        };

        let TraceEvent { name, category, thread, arguments, .. } = event;
        self.items.push(Item { at, kind, track, start, name, category, thread, arguments });
        Ok(())
    }

    fn add_metadata(&mut self, event: &TraceEvent) {
        let lane = match &*text(&event.name) {
            "process_name" => String::new(),
            "thread_name" => text(&event.thread).into_owned(),
            _ => return,
        };
        let name = field(&event.arguments, "name").map(text).unwrap_or_default();
        self.names.insert(Track { process: text(&event.process).into_owned(), lane }, Value::str(&name));
    }

    fn track_number(&mut self, track: Track) -> usize {
        *self.track_numbers.entry(track).or_insert_with_key(|track| {
            self.tracks.push(track.clone());
            self.tracks.len() - 1
        })
    }

    /// Gives slices their ends, in the order of time. Returns the number of ends without a slice: its beginning is older than the
    /// buffer of the profiler.
    pub(super) fn pair_boundaries(&mut self) -> u64 {
        let mut boundaries = std::mem::take(&mut self.boundaries);
        boundaries.order_by_number(|boundary| boundary.time);

        let mut open = vec![Vec::new(); self.tracks.len()];
        let mut unpaired = 0;
        for Boundary { track, time, side } in boundaries {
            match side {
                Side::Begin(slice) => open[track].push(slice),
                Side::End(ending) => match self.ended_by(&ending, time, &open[track]) {
                    Some(at) => {
                        let slice = open[track].remove(at);
                        self.items[slice].kind = ItemKind::Slice { end: Some(time), last_arguments: ending.arguments };
                    }
                    None => unpaired += 1,
                },
            }
        }
        unpaired
    }

    /// The position of the open slice that an event ends: the innermost one, or among asynchronous ones that of its name.
    fn ended_by(&self, ending: &Ending, time: i64, open: &[usize]) -> Option<usize> {
        let has_name = |slice: &usize| text(&self.items[*slice].name) == text(&ending.name);
        if ending.is_asynchronous {
            return open.iter().rposition(has_name);
        }

        // The next slice may begin at this very time, and be listed first. Then only the name tells them apart.
        let earlier = open.iter().rposition(|slice| self.items[*slice].start < time).unwrap_or(0);
        let named = open[earlier..].iter().rposition(has_name);
        named.map(|at| earlier + at).or(open.len().checked_sub(1))
    }

    pub(super) fn nesting(&self) -> Nesting {
        let end = |at: usize| self.items[at].end().unwrap_or(i64::MAX);
        let mut order: Vec<usize> = (0..self.items.len()).collect();
        order.order_by_key(|&at| {
            let item = &self.items[at];
            // Of two slices that begin together, the longer one is outside.
            (item.track, item.start, !item.is_slice(), Reverse(end(at)))
        });

        let mut around = vec![None; order.len()];
        for track in order.chunk_by(|one, next| self.items[*one].track == self.items[*next].track) {
            let (mut open, mut waiting_flows) = (Vec::<usize>::new(), Vec::<usize>::new());
            for &at in track {
                let item = &self.items[at];
                let is_over = |outer: &mut usize| {
                    end(*outer) < item.start || item.is_slice() && end(*outer) == item.start && end(at) > item.start
                };
                while open.pop_if(is_over).is_some() {}
                around[at] = open.last().copied();

                match item.kind {
                    ItemKind::Slice { .. } => {
                        waiting_flows.drain(..).for_each(|flow| around[flow] = Some(at));
                        open.push(at);
                    }
                    ItemKind::Flow { step: FlowStep::BeforeSlice, .. }
                        if around[at].is_none_or(|slice| self.items[slice].start != item.start) =>
                    {
                        around[at] = None;
                        waiting_flows.push(at);
                    }
                    _ => {}
                }
            }
        }
        Nesting { order, around }
    }
}

fn nanoseconds(microseconds: &Value, name: &'static str) -> Result<i64, Unusable> {
    TimeUnit::Microseconds.nanoseconds(microseconds).ok_or(Unusable::NoTime(name))
}
