//! The evidence that only the `html` page shows: whole histories, and traces with their attributes.
//!
//! It is collected only if a page is asked for, and is no part of the JSON report.

use super::{FaultWindow, OperationStatus};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

/// Keys and values as text.
pub type Pairs = Vec<(String, String)>;

/// The histories and traces behind a report.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Exhibits {
    pub histories: Vec<ShownHistory>,
    /// The most telling traces first.
    pub traces: Vec<ShownTrace>,
    /// The least id and the number of the traces of each store that they were chosen from; one may be read twice.
    pub stores: BTreeSet<(Option<u128>, usize)>,
    /// The attributes of resources, which spans refer to.
    pub resources: Vec<Pairs>,
}

/// A history, or the part of it around its counterexamples.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ShownHistory {
    /// The check and the input, as in the results.
    pub check: String,
    pub input: String,
    /// The number of operations, with those that failed and those that are omitted.
    pub total: u64,
    /// In order of their calls.
    pub operations: Vec<ShownOperation>,
    /// For each of them, its place in one linearization of its key. They are filled in key by key, which is faster in a small list.
    pub steps: Vec<Option<ShownStep>>,
    pub texts: ShownTexts,
    pub processes: Vec<String>,
    pub keys: Vec<ShownKey>,
    pub faults: Vec<ShownFault>,
    /// By the index and the call that an operation has in a counterexample: its index here.
    pub indices: BTreeMap<(u64, i64), u32>,
}

/// An operation of a history.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ShownOperation {
    /// Its index in the history.
    pub index: u32,
    /// Indices into `processes` and `keys`.
    pub process: u32,
    pub key: u32,
    pub label: ShownText,
    pub status: OperationStatus,
    pub call: ShownMoment,
    pub ret: Option<ShownMoment>,
    /// Its line in the input, if it is known.
    pub line: Option<u64>,
    /// The span that carries it.
    pub span: Option<u64>,
    /// Whether it is part of a counterexample.
    pub is_marked: bool,
}

impl ShownOperation {
    /// The recorded times of its call and its return.
    pub fn times(&self) -> Option<(i64, Option<i64>)> {
        Some((self.call.time_ns?, self.ret.and_then(|ret| ret.time_ns)))
    }
}

/// The position of an operation in a linearization, and the state after it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ShownStep {
    pub number: u32,
    pub state: ShownText,
}

/// The labels and states of a history in one string, since they are short and many.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ShownTexts(String);

/// A range of [`ShownTexts`]. A page has far too few operations to exceed 32 bits.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct ShownText {
    start: u32,
    end: u32,
}

impl ShownTexts {
    #[inline]
    pub fn add(&mut self, text: &str) -> ShownText {
        let start = self.0.len() as u32;
        self.0.push_str(text);
        ShownText { start, end: self.0.len() as u32 }
    }

    #[inline]
    pub fn get(&self, text: ShownText) -> &str {
        &self.0[text.start as usize..text.end as usize]
    }
}

/// A call or a return.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ShownMoment {
    /// Its position in the order of all calls and returns.
    pub position: i64,
    pub time_ns: Option<i64>,
}

/// An object of a history.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct ShownKey {
    /// Empty if the history has only one object.
    pub name: String,
    /// The initial state, if the operations have a linearization to show.
    pub initial: Option<String>,
    /// The index of the operation whose return no order passes.
    pub stuck: Option<u32>,
}

/// A fault, placed among the calls and returns.
#[derive(Clone, Debug, PartialEq)]
pub struct ShownFault {
    pub window: FaultWindow,
    /// Its start and its end: the position of the last call or return before, and the share of the time until the next
    /// one that had passed. `None` if it was before the first one.
    pub edges: [Option<(i64, f64)>; 2],
}

impl ShownHistory {
    /// Replaces the operations, states, keys and processes by what `edit` makes of them.
    pub fn edit_texts(&mut self, edit: &dyn Fn(&str) -> String) {
        let mut texts = ShownTexts::default();
        let labels = self.operations.iter_mut().map(|operation| &mut operation.label);
        for text in labels.chain(self.steps.iter_mut().flatten().map(|step| &mut step.state)) {
            *text = texts.add(&edit(self.texts.get(*text)));
        }
        self.texts = texts;

        let of_keys = self.keys.iter_mut().flat_map(|key| key.initial.iter_mut().chain([&mut key.name]));
        for text in of_keys.chain(&mut self.processes) {
            *text = edit(text);
        }
    }

    /// Places faults among the operations. `times` gives the call and the return of an operation by the clock of the
    /// faults.
    pub fn note_faults(
        &mut self,
        windows: &[FaultWindow],
        times: impl Fn(&ShownOperation) -> Option<(i64, Option<i64>)>,
    ) {
        let mut moments: Vec<(i64, i64)> = Vec::new();
        for (operation, (call, ret)) in self.operations.iter().filter_map(|op| Some((op, times(op)?))) {
            moments.push((call, operation.call.position));
            moments.extend(ret.zip(operation.ret.map(|ret| ret.position)));
        }
        moments.sort_unstable();
        let (Some(&(first, _)), Some(&(last, _))) = (moments.first(), moments.last()) else { return };
        let edge = |time: i64| {
            let next = moments.partition_point(|(at, _)| *at <= time);
            let (before, position) = moments[next.checked_sub(1)?];
            let share = |(after, _): &(i64, i64)| time.abs_diff(before) as f64 / after.abs_diff(before) as f64;
            Some((position, moments.get(next).map_or(1.0, share)))
        };
        for window in windows {
            let end = window.end_ns.unwrap_or(i64::MAX);
            if window.start_ns <= last && end >= first && self.faults.iter().all(|known| known.window != *window) {
                self.faults.push(ShownFault { window: window.clone(), edges: [edge(window.start_ns), edge(end)] });
            }
        }
    }
}

/// Which `most` items of a sequence to keep: the marked ones and those nearest to them, or else the first ones.
pub fn nearest_to_marks(marked: &[bool], most: usize) -> Vec<bool> {
    if marked.len() <= most {
        return vec![true; marked.len()];
    }
    let mut distances = vec![usize::MAX; marked.len()];
    let mut sweep = |places: &mut dyn Iterator<Item = usize>| {
        let mut distance = usize::MAX;
        for at in places {
            distance = if marked[at] { 0 } else { distance.saturating_add(1) };
            distances[at] = distances[at].min(distance);
        }
    };
    sweep(&mut (0..marked.len()));
    sweep(&mut (0..marked.len()).rev());
    let mut places: Vec<usize> = (0..marked.len()).collect();
    places.select_nth_unstable_by_key(most, |at| (distances[*at], *at));
    let mut keep = vec![false; marked.len()];
    places[..most].iter().for_each(|at| keep[*at] = true);
    keep
}

/// A trace. Times are nanoseconds from its start.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct ShownTrace {
    pub id: String,
    /// Milliseconds since the Unix epoch; `None` if the trace has no wall-clock times.
    pub start: Option<u64>,
    /// From its first start to its last end, as in lists of traces.
    pub duration: u64,
    /// The length of its timeline, which also has linked jobs.
    pub extent: u64,
    /// The number of spans, with those that are omitted, and of those that failed.
    pub total: u64,
    pub errors: u64,
    /// Why it was chosen, in a word or two; empty for a sample.
    pub reason: &'static str,
    /// Parents before their children, siblings by start.
    pub spans: Vec<ShownSpan>,
}

/// A span of a trace.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct ShownSpan {
    pub id: String,
    pub depth: u32,
    pub service: String,
    /// The instance or host, if the service has several.
    pub node: Option<String>,
    pub name: String,
    /// The name with the statement, route or task, if it does not say that.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    pub kind: &'static str,
    pub status: &'static str,
    /// `None` if it was not recorded.
    pub start: Option<u64>,
    /// `None` if the span never ended.
    pub duration: Option<u64>,
    /// The time in which it waited for no child.
    pub own: u64,
    /// What was added to its times to allow for its clock.
    pub skew: i64,
    /// Its intervals on the critical path.
    pub critical: Vec<(u64, u64)>,
    /// The message of a span that failed.
    pub error: Option<String>,
    /// What is missing: its parent, children, attributes or events.
    pub notes: Vec<String>,
    pub attributes: Pairs,
    /// The time, the name and the attributes of each event.
    pub events: Vec<(u64, String, Pairs)>,
    /// The trace id and the span id of each link.
    pub links: Pairs,
    /// Index into [`Exhibits::resources`].
    pub resource: usize,
}
