//! Decides when a trace has arrived completely.
//!
//! Waiting `--max-delay` for every trace would hold each finding back by that long. A trace is *whole* if it has a root, no
//! span lacks its parent, and no answered call lacks a child where calls of its kind have had one. A whole trace only waits as long as
//! recent whole traces have still received spans, such as those of asynchronous work.

use crate::hashes::{mix, text_hash};
use causet_checkers::order::Sort;
use causet_traces::calls::{Failures, Peers};
use causet_traces::store::{SpanId, SpanKind, SpanStore, StoredSpan, Sym};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// A trace without a root span is complete after this many times the delay.
pub(super) const DEADLINE: u32 = 3;
/// What a whole trace waits in any case: an exporter sends the batches of one flush after each other.
const MARGIN: Duration = Duration::from_secs(1);
/// One in this many whole traces may still receive spans after the wait.
const LATE_ONE_IN: usize = 100;
/// With more kinds of calls, their names probably contain ids, and they are learned anew.
const MAX_KINDS: usize = 20_000;

/// What is known about the progress of a trace.
pub(super) struct Progress {
    first: Instant,
    last: Instant,
    /// Id, parent and, for a call, a hash of its kind.
    spans: Vec<(SpanId, SpanId, Option<u64>)>,
    /// `None` if spans have arrived since it was examined.
    shape: Option<Shape>,
    /// Whether it was whole when it was last examined.
    was_whole: bool,
    /// The longest time after which a span came although the trace was whole.
    lateness: Duration,
    /// Whether spans of it may have been missed.
    pub is_doubtful: bool,
    pub complete: Option<Instant>,
}

struct Shape {
    has_root: bool,
    has_orphans: bool,
    /// The kinds of its calls that have no child.
    unanswered: Vec<u64>,
}

/// The traces that are in memory, and what they have shown about how spans arrive.
pub(super) struct Arrivals {
    pub traces: BTreeMap<u128, Progress>,
    /// How late spans may be.
    delay: Duration,
    /// When the first span arrived. It takes the delay to learn which calls have children.
    begun: Option<Instant>,
    /// The kinds of calls that have had a child.
    answered: BTreeSet<u64>,
}

impl Arrivals {
    pub(super) fn new(delay: Duration) -> Self {
        Self { traces: BTreeMap::new(), delay, begun: None, answered: BTreeSet::new() }
    }

    /// Notes spans. Returns whether any belongs to a trace that is complete.
    pub(super) fn add(&mut self, spans: &SpanStore, now: Instant, is_doubtful: impl Fn(u128) -> bool) -> bool {
        self.begun.get_or_insert(now);
        let (peers, failures) = (Peers::new(spans), Failures::new(spans));
        let (mut kinds, mut is_late) = (BTreeMap::new(), false);
        for span in spans.iter() {
            let trace = self.traces.entry(span.trace_id()).or_insert_with(|| Progress {
                first: now,
                last: now,
                spans: Vec::new(),
                shape: None,
                was_whole: false,
                lateness: Duration::ZERO,
                is_doubtful: is_doubtful(span.trace_id()),
                complete: None,
            });
            if std::mem::take(&mut trace.was_whole) {
                trace.lateness = trace.lateness.max(now - trace.last);
            }
            let hash = |kind: &[Sym; 3]| kind.iter().fold(0, |hash, text| mix(hash ^ text_hash(spans.text(*text))));
            let kind = kind_of_call(spans, span, &peers).filter(|_| !may_have_no_server(span, &failures));
            let kind = kind.map(|kind| *kinds.entry(kind).or_insert_with_key(hash));
            trace.spans.push((span.id(), span.parent(), kind));
            (trace.last, trace.shape) = (now, None);
            is_late |= trace.complete.is_some();
        }
        is_late
    }

    /// Completes the traces whose time has come, or all at the end. Returns them, each with whether it is whole.
    pub(super) fn complete(&mut self, now: Instant, is_end: bool) -> Vec<(u128, bool)> {
        if self.answered.len() > MAX_KINDS {
            (self.answered, self.begun) = (BTreeSet::new(), Some(now));
        }
        for trace in self.traces.values_mut().filter(|trace| trace.shape.is_none()) {
            trace.shape = Some(examine(&mut trace.spans, &mut self.answered));
        }
        let (has_learned, wait) = (self.begun.is_some_and(|begun| now - begun >= self.delay), self.wait());
        let mut completed = Vec::new();
        for (id, trace) in self.traces.iter_mut().filter(|(_, trace)| trace.complete.is_none()) {
            let Some(Shape { has_root, has_orphans, unanswered }) = &trace.shape else { continue };
            let is_whole = *has_root && !has_orphans && !unanswered.iter().any(|kind| self.answered.contains(kind));
            trace.was_whole = is_whole && has_learned;
            let is_quiet = *has_root && now - trace.last >= if trace.was_whole { wait } else { self.delay };
            if is_quiet || is_end || now - trace.first >= self.delay * DEADLINE {
                trace.complete = Some(now);
                // At the end, exporters still hold spans.
                trace.is_doubtful |= is_end;
                completed.push((*id, is_whole));
            }
        }
        completed
    }

    /// How long a whole trace waits for further spans.
    fn wait(&self) -> Duration {
        let mut late: Vec<Duration> =
            self.traces.values().map(|trace| trace.lateness).filter(|lateness| !lateness.is_zero()).collect();
        late.order_by_number(|lateness| std::cmp::Reverse(lateness.as_millis() as u64));
        (late.get(self.traces.len() / LATE_ONE_IN).copied().unwrap_or_default() + MARGIN).min(self.delay)
    }
}

/// Service, name and peer of a span whose child would be recorded by another process.
fn kind_of_call(spans: &SpanStore, span: StoredSpan<'_>, peers: &Peers) -> Option<[Sym; 3]> {
    let peer = || peers.named(spans, span).unwrap_or_default();
    matches!(span.kind(), SpanKind::Client | SpanKind::Producer).then(|| [span.service(), span.name(), peer()])
}

/// Whether a call failed without a reply, or with one that a proxy gives for a dead server. If its trace waited for a child, the
/// latest traces in the window would all be healthy, and an outage would seem to be over.
fn may_have_no_server(call: StoredSpan<'_>, failures: &Failures) -> bool {
    const BAD_GATEWAY: i64 = 502;
    call.has_failed() && !failures.http_codes(call).any(|code| (100..BAD_GATEWAY).contains(&code))
}

/// The shape of a trace. Also learns which kinds of calls have children.
fn examine(spans: &mut Vec<(SpanId, SpanId, Option<u64>)>, answered: &mut BTreeSet<u64>) -> Shape {
    spans.sort_unstable();
    // Exporters may send a span again after a timeout.
    spans.dedup();
    let mut has_child = vec![false; spans.len()];
    let mut has_orphans = false;
    for (_, parent, _) in spans.iter().filter(|(_, parent, _)| *parent != 0) {
        match spans.binary_search_by_key(parent, |(id, ..)| *id) {
            Ok(at) => has_child[at] = true,
            Err(_) => has_orphans = true,
        }
    }
    let calls = |wanted: bool| {
        spans.iter().zip(&has_child).filter_map(move |((.., kind), has_child)| kind.filter(|_| *has_child == wanted))
    };
    answered.extend(calls(true));
    Shape { has_root: spans.iter().any(|(_, parent, _)| *parent == 0), has_orphans, unanswered: calls(false).collect() }
}
