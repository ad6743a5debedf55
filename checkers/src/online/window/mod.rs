//! The recent history of a key or register, which the ordinary checker judges one segment at a time.
//!
//! ```text
//! forgotten │ closed │ closed │ open │ waiting
//! ```
//!
//! An operation waits until it has settled, and then joins the open segment, which is checked again. The segment is closed where
//! its state can be carried forward. An operation that belongs into a closed segment reopens it, with all later ones. Closed
//! segments are forgotten after [`WINDOW_DELAYS`] times the delay.

mod judgment;

use super::forgotten::ForgottenValues;
use super::memory::{allocation, spare, tree_size, trim};
use super::operation::LiveOperation;
use super::reporter::{MonitorCounts, MonitorEvent, Reporter};
use super::segment::{Carried, Segment};
use crate::history::{Loss, OPEN, Status, Value};
use crate::order::Sort;
use foldhash::fast::FixedState;
use judgment::Judgment;
use std::collections::{BTreeSet, VecDeque};
use std::hash::BuildHasher;
use std::time::Duration;

/// For how many times the delay a verdict can be revised.
const WINDOW_DELAYS: u32 = 10;
/// A key that is never idle is cut this many operations before its end, once it has twice as many. Its last operations are so
/// judged both with the earlier and with the later ones.
const OVERLAP: usize = 256;
/// The same if reads may be stale, so that they need old writes.
const WEAK_OVERLAP: usize = 2048;
/// The old values whose writes cross a cut if reads may be stale, for the reads right after it.
const STALE_VERSIONS: usize = 256;
/// The changes with an unknown outcome that one key keeps.
const MAX_PENDING: usize = 256;

/// What judging a key needs from its monitor.
pub(super) struct Judging<'a, R: Reporter> {
    pub reporter: &'a R,
    pub key: &'a Value,
    pub now: Duration,
    pub delay: Duration,
    /// At the end of a run: all operations up to this time count as settled, and no late one can arrive.
    pub final_time: Option<i64>,
    /// Whether the only property is linearizability with exact clocks, so that overwritten values can be forgotten.
    pub is_strict: bool,
    /// The difference between clocks that the checker allows for. A cut must not rely on a closer order.
    pub skew: i64,
    /// Whether the operations are of several hosts, whose clocks nothing has compared.
    pub doubts_clocks: bool,
    /// Whether the options state the start, and the monitor has seen everything since.
    pub is_start_stated: bool,
    /// Whether all properties respect real time, so that a later write of a value explains whatever an earlier one does.
    pub uses_real_time: bool,
    /// Whether writes may have been delivered before the key's window began, although `losses` does not say so.
    pub may_lack_first_writes: bool,
    /// The known losses that concern the key.
    pub losses: Vec<&'a [Loss]>,
    pub has_private_values: bool,
    pub counts: &'a mut MonitorCounts,
    pub events: &'a mut Vec<MonitorEvent<R::Report>>,
}

struct Closed {
    segment: Segment,
    /// The operations that were called from this time on belong to later segments.
    cut: i64,
    /// A late change that was called before this time may alter the verdict.
    judged_until: i64,
    closed_at: Duration,
    /// The violations in it that were reported.
    violations: u32,
    size: usize,
}

#[derive(Default)]
pub(super) struct Window {
    closed: VecDeque<Closed>,
    open: Segment,
    waiting: Vec<LiveOperation>,
    /// The latest time of a settled operation. Whatever had ended by then has arrived, unless it is late.
    settled: Option<i64>,
    /// The earliest call of what has arrived late since the last check.
    late_from: Option<i64>,
    /// The cut of the last segment that was forgotten.
    forgotten: Option<i64>,
    /// The call and a hash of each operation, to recognize a repeated delivery.
    delivered: BTreeSet<(i64, u64)>,
    is_in_cache: bool,
    /// Whether it may vanish at any time.
    evicts: bool,
    /// The periods in which something unknown may have changed this key.
    doubts: Vec<Loss>,
    forgotten_values: ForgottenValues,
    /// The latest time of the operations that arrived so early that concurrent ones may have come before the monitor began.
    early_until: Option<i64>,
    has_overflowed: bool,
    last_report: Option<Duration>,
    /// Whether a read or write has resolved the start.
    has_state: bool,
    has_appends: bool,
    /// If the key was evicted: the latest time at which its earlier operations may take effect.
    evicted_until: Option<i64>,
    /// The first return of an operation that has determined the value since then.
    redetermined_at: Option<i64>,
}

impl Window {
    pub(super) fn add(&mut self, mut operation: LiveOperation, counts: &mut MonitorCounts) {
        let LiveOperation { id, function, input, output, fields, call, ret, .. } = &operation;
        self.has_appends |= function == "append";
        let is_carried = || self.oldest().carried.operations.iter().any(|known| known.id == *id && known.call == *call);
        let identity = (*call, FixedState::default().hash_one((id, function, input, output, fields)));

        if self.is_forgotten(*call) && is_carried() || !self.is_forgotten(*call) && !self.delivered.insert(identity) {
            counts.repeated += operation.count();
        } else if operation.is_read() && operation.status != Status::Ok {
            // No segment will hold it, so nothing would ever forget it.
            self.delivered.remove(&identity);
            counts.unanswered += operation.count();
        } else if self.is_forgotten(*call) && *ret < OPEN {
            if operation.may_change() {
                self.doubt(Loss::new(*call, *ret, "a write arrived too late"));
            }
            counts.late += 1;
            counts.unchecked += operation.count();
        } else {
            if !operation.is_read() {
                self.note_late(*call);
            }
            counts.late += u64::from(Some(operation.ret) <= self.settled);
            self.waiting.push(operation);
        }
    }

    pub(super) fn place_in_cache(&mut self) {
        self.is_in_cache = true;
    }

    pub(super) fn allow_eviction(&mut self) {
        self.place_in_cache();
        self.evicts = true;
    }

    pub(super) fn is_in_cache(&self) -> bool {
        self.is_in_cache
    }

    /// Notes that something unknown may have changed the key within a period.
    pub(super) fn doubt(&mut self, period: Loss) {
        self.note_late(period.from);
        period.append_to(&mut self.doubts);
    }

    /// Notes that the operations on the key up to a time were evicted.
    pub(super) fn lack_past(&mut self, until: i64) {
        self.evicted_until = Some(until);
        self.doubt(Loss::new(i64::MIN, until, "the live check has forgotten a key at its memory limit"));
    }

    pub(super) fn was_evicted(&self) -> bool {
        self.evicted_until.is_some()
    }

    /// The latest time at which something that it knows of may take effect.
    pub(super) fn horizon(&self) -> i64 {
        let operations = self.open.all().chain(&self.waiting).map(LiveOperation::horizon);
        let doubts = self.doubts.iter().map(|doubt| doubt.until);
        operations.chain(doubts).chain(self.settled).max().unwrap_or(i64::MIN)
    }

    pub(super) fn has_judged_past(&self, time: i64) -> bool {
        Some(time) <= self.settled
    }

    /// Has the operations from a time on judged again, if any of them was judged.
    pub(super) fn note_late(&mut self, time: i64) {
        if self.has_judged_past(time) {
            self.late_from = Some(self.late_from.map_or(time, |from| from.min(time)));
        }
    }

    fn is_forgotten(&self, call: i64) -> bool {
        Some(call) < self.forgotten
    }

    pub(super) fn has_judged(&self) -> bool {
        self.settled.is_some()
    }

    /// Whether a reported violation can still be corrected by judging it again.
    pub(super) fn has_violations(&self) -> bool {
        self.closed.iter().any(|closed| closed.violations > 0)
    }

    pub(super) fn waiting(&self) -> &[LiveOperation] {
        &self.waiting
    }

    pub(super) fn into_waiting(self) -> Vec<LiveOperation> {
        self.waiting
    }

    fn oldest(&self) -> &Segment {
        self.closed.front().map_or(&self.open, |closed| &closed.segment)
    }

    /// Bytes in memory beyond its own size.
    pub(super) fn size(&self) -> usize {
        let closed = allocation(self.closed.capacity() * size_of::<Closed>())
            + self.closed.iter().map(|closed| closed.size).sum::<usize>();
        let waiting = spare(&self.waiting) + self.waiting.iter().map(LiveOperation::size).sum::<usize>();
        let reasons: usize = self.doubts.iter().map(|doubt| allocation(doubt.reason.len())).sum();
        let doubts = allocation(self.doubts.capacity() * size_of::<Loss>()) + reasons;
        let delivered = tree_size::<(i64, u64)>(self.delivered.len());
        closed + self.open.size() + waiting + doubts + delivered + self.forgotten_values.size()
    }

    /// Frees spare capacity, because most keys stay idle.
    pub(super) fn trim(&mut self) {
        trim(&mut self.waiting);
        trim(&mut self.open.operations);
        if 2 * self.closed.len() <= self.closed.capacity() {
            self.closed.shrink_to_fit();
        }
        if self.delivered.is_empty() {
            // An emptied tree keeps its root.
            self.delivered.clear();
        }
    }

    /// When there is something to do, unless an operation arrives before.
    pub(super) fn due(&self, delay: Duration) -> Option<Duration> {
        let settling = self.waiting.iter().map(|operation| settles_at(operation, delay, self.has_appends)).min();
        settling.or_else(|| Some(self.closed.back()?.closed_at + WINDOW_DELAYS * delay))
    }

    /// Judges the operations that have settled.
    pub(super) fn judge<R: Reporter>(&mut self, judging: &mut Judging<'_, R>) {
        let early = self.waiting.iter().filter(|operation| operation.arrived < 2 * judging.delay);
        self.early_until = self.early_until.max(early.map(LiveOperation::last_time).max());

        let settled = self.take_settled(judging);
        if !settled.is_empty() || self.late_from.is_some() {
            let reported = self.reopen(settled.iter().map(|operation| operation.call).min().unwrap_or(OPEN));
            self.open.operations.extend(settled);
            self.open.operations.order_by_number(|operation| operation.call);
            self.judge_open(reported, judging);
        }
        if let Some(time) = judging.now.checked_sub(WINDOW_DELAYS * judging.delay) {
            self.forget(time, judging.is_strict);
        }
    }

    /// Whether the key would be valid if nothing else arrived.
    pub(super) fn would_hold<R: Reporter>(&self, judging: &Judging<'_, R>) -> bool {
        let Some(from) = self.waiting.iter().map(|operation| operation.call).min() else { return true };
        let reopened = self.closed.iter().filter(|closed| closed.cut > from).map(|closed| &closed.segment);
        let segments: Vec<&Segment> = reopened.chain([&self.open]).collect();

        let operations =
            segments.iter().flat_map(|segment| &segment.operations).chain(&self.waiting).cloned().collect();
        let whole = Segment { carried: segments[0].carried.clone(), operations };
        matches!(self.check(&whole, whole.all(), judging), Judgment::Holds(_))
    }

    fn take_settled<R: Reporter>(&mut self, judging: &Judging<'_, R>) -> Vec<LiveOperation> {
        let has_waited = |operation: &LiveOperation| {
            operation.is_resumed
                || judging.now >= settles_at(operation, judging.delay, self.has_appends)
                || Some(operation.last_time()) <= judging.final_time
        };
        let latest = self.waiting.iter().filter(|operation| has_waited(operation)).map(LiveOperation::last_time).max();
        self.settled = self.settled.max(latest);

        // A late read waits for its whole delay, since the write that it saw may be just as late.
        let settled = self.settled;
        self.waiting.extract_if(.., |it| has_waited(it) || !it.is_read() && Some(it.last_time()) <= settled).collect()
    }

    /// Merges the segments that operations from a time on, or late ones, belong to into the open one. Returns how many violations were reported in them.
    fn reopen(&mut self, from: i64) -> u32 {
        let late_from = self.late_from.take().unwrap_or(OPEN);
        let Some(first) = self.closed.iter().position(|closed| from < closed.cut || late_from < closed.judged_until)
        else {
            return 0;
        };

        let mut violations = 0;
        for closed in self.closed.drain(first..).rev() {
            violations += closed.violations;
            self.open.carried = closed.segment.carried;
            self.open.operations.extend(closed.segment.operations);
        }
        violations
    }

    /// `reported`: the violations that were reported in the open segment before it was reopened.
    fn judge_open<R: Reporter>(&mut self, reported: u32, judging: &mut Judging<'_, R>) {
        let mut judgment = self.check_open(judging);
        while matches!(judgment, Judgment::Violated(_, end) if self.drop_resumed_reads(end) || self.defer_suspects(judging))
        {
            judgment = self.check_open(judging);
        }
        self.count(!matches!(judgment, Judgment::Undecided(..)), judging);

        // Each violation gets a correction of its own.
        if !matches!(judgment, Judgment::Violated(..)) {
            for _ in 0..reported {
                if let Judgment::Holds(report) | Judgment::Undecided(Some(report), _) = self.check_open(judging) {
                    judging.events.push(MonitorEvent::Report(report));
                }
                self.last_report = None;
            }
        }

        match judgment {
            Judgment::Holds(_) => self.close_valid(judging),
            Judgment::Undecided(report, reason) => {
                let suspicion = report.and_then(|report| judging.reporter.suspicion(&report));
                judging.counts.suspicion = judging.counts.suspicion.or(suspicion);
                judging.counts.undecided += 1;
                judging.events.extend(reason.map(MonitorEvent::Error));
                self.close_undecided(judging);
            }
            Judgment::Violated(report, end) => {
                // One fault usually makes many reads wrong.
                let is_repeated = self.last_report.is_some_and(|last| judging.now < last + 2 * judging.delay);
                let is_new = reported == 0 && !is_repeated && !self.was_judged_by_earlier_run(end);
                if is_new {
                    judging.events.push(MonitorEvent::Report(report));
                    self.last_report = Some(judging.now);
                }
                self.close_violated(reported + u32::from(is_new), judging);
            }
        }
    }

    fn check_open<R: Reporter>(&self, judging: &Judging<'_, R>) -> Judgment<R::Report> {
        let running = self
            .waiting
            .iter()
            .filter(|it| it.may_change() && Some(it.call.saturating_sub(judging.skew)) <= self.settled);
        let running: Vec<_> = running.map(LiveOperation::as_pending).collect();
        self.check(&self.open, self.open.all().chain(&running), judging)
    }

    fn was_judged_by_earlier_run(&self, time: i64) -> bool {
        self.open.operations.iter().any(|operation| operation.is_resumed && operation.last_time() >= time)
    }

    /// Drops the reads that an earlier run has judged, if that run has reported a violation. Returns whether there were any.
    fn drop_resumed_reads(&mut self, violation_end: i64) -> bool {
        self.was_judged_by_earlier_run(violation_end)
            && self.open.operations.extract_if(.., |it| it.is_resumed && it.is_read()).count() > 0
    }

    /// Lets the reads of values that nobody wrote wait for a late write. Returns whether there were any.
    fn defer_suspects<R: Reporter>(&mut self, judging: &Judging<'_, R>) -> bool {
        if judging.final_time.is_some() {
            return false;
        }

        let known = self.known_values();
        let suspects = self.open.operations.extract_if(.., |it| {
            let can_wait = !it.is_counted && judging.now < it.arrived + WINDOW_DELAYS * judging.delay;
            can_wait && it.is_read() && it.found().is_some_and(|value| !value.is_nil() && !known.contains(value))
        });

        let before = self.waiting.len();
        self.waiting.extend(suspects.map(|read| LiveOperation { is_suspected: true, ..read }));
        self.waiting.len() > before
    }

    /// The values that were written, and those that a segment began with.
    fn known_values(&self) -> BTreeSet<Value> {
        let mut known = BTreeSet::new();
        for segment in self.closed.iter().map(|closed| &closed.segment).chain([&self.open]) {
            known.extend(segment.start().cloned());
            known.extend(segment.all().filter_map(LiveOperation::written).cloned());
        }
        known
    }

    /// Counts the operations that were judged for the first time.
    fn count<R: Reporter>(&mut self, is_decided: bool, judging: &mut Judging<'_, R>) {
        let determining = self
            .open
            .operations
            .iter()
            .enumerate()
            .filter(|(_, operation)| operation.determines() || self.is_in_cache && operation.shows_state());
        let first =
            determining.min_by_key(|(_, operation)| operation.ret).map(|(at, _)| at).filter(|_| !self.has_state);
        self.has_state |= first.is_some();

        if let Some(until) = self.evicted_until {
            let later = self.open.operations.iter().filter(|it| it.call > until && it.determines());
            self.redetermined_at = later.map(|operation| operation.ret).chain(self.redetermined_at).min();
        }
        let needs_evicted = |operation: &LiveOperation| {
            self.evicted_until.is_some() && self.redetermined_at.is_none_or(|time| operation.call <= time)
        };

        let counts = &mut *judging.counts;
        for (at, operation) in self.open.operations.iter_mut().enumerate() {
            let count = operation.count();
            if !is_decided {
                counts.unchecked += count;
                continue;
            }

            let observes = operation.found().is_some() || self.is_in_cache && operation.shows_state();
            if observes && needs_evicted(operation) {
                counts.unchecked += count;
                counts.forgotten += count;
                continue;
            }

            counts.checked += count;
            if first == Some(at) && observes && !judging.is_start_stated {
                counts.first_reads += count;
            } else if operation.is_read() || operation.shows_state() {
                counts.tested += count;
            }
        }
    }

    /// Closes as much of a valid segment as the later operations can do without.
    fn close_valid<R: Reporter>(&mut self, judging: &mut Judging<'_, R>) {
        let anchor = self.open.anchor(self.first_unsettled_call(), judging.skew).filter(|_| judging.is_strict).cloned();
        let overlap = if judging.is_strict { OVERLAP } else { WEAK_OVERLAP };

        let operations = &self.open.operations;
        let cut = match &anchor {
            Some(anchor) => anchor.ret + 1,
            None if operations.len() >= 2 * overlap => operations[operations.len() - overlap].call,
            None => return,
        };

        if !judging.is_strict {
            judging.counts.overflows += u64::from(!self.has_overflowed);
            self.has_overflowed = true;
        } else if anchor.is_none() {
            judging.counts.forced_cuts += 1;
        }

        let mut pending = self.open.pending(cut);
        let is_violated = |operations: &[LiveOperation]| {
            judging.is_strict && matches!(self.check(&self.open, operations.iter(), judging), Judgment::Violated(..))
        };
        let spent = self.open.take_spent(&mut pending, cut, &is_violated);

        let state = match anchor {
            Some(anchor) => vec![anchor],
            None => {
                self.state_after([self.needed_changes(cut, judging), spent].concat(), cut.saturating_sub(judging.skew))
            }
        };
        self.close(cut, [pending, state].concat(), judging);
    }

    /// Closes a segment right before the operations that wait. `keeps_observation`: whether its last read is carried too.
    fn close_settled<R: Reporter>(&mut self, keeps_observation: bool, judging: &mut Judging<'_, R>) {
        let Some(judged_until) = self.settled.map(|settled| settled.saturating_add(1)) else { return };
        let earlier_cut = self.closed.back().map(|closed| closed.cut).or(self.forgotten).unwrap_or(i64::MIN);
        let cut = self.first_unsettled_call().min(judged_until).max(earlier_cut);

        let mut carried = [
            self.open.pending(cut),
            self.state_after(self.needed_changes(cut, judging), cut.saturating_sub(judging.skew)),
        ]
        .concat();
        carried.extend(self.open.last_observation(cut).filter(|_| keeps_observation).cloned());
        self.close(cut, carried, judging);
        self.closed.back_mut().expect("it was just closed").judged_until = judged_until;
    }

    /// Closes a whole segment that is violated, so that what follows is judged on its own.
    fn close_violated<R: Reporter>(&mut self, violations: u32, judging: &mut Judging<'_, R>) {
        self.close_settled(false, judging);

        // The operations that wait need the changes after the cut, but the reads among those must not be blamed again.
        let Some(closed) = self.closed.back_mut() else { return };
        closed.segment.operations.extend(self.open.operations.extract_if(.., |operation| !operation.may_change()));
        closed.size = closed.segment.size();
        closed.violations = violations;
    }

    /// After a loss, the latest observation tells the state better than the last recorded write does.
    fn close_undecided<R: Reporter>(&mut self, judging: &mut Judging<'_, R>) {
        let last_return = self.open.all().filter(|it| it.has_returned()).map(|it| it.ret).max();
        match self
            .open
            .anchor(self.first_unsettled_call(), judging.skew)
            .filter(|it| judging.is_strict && Some(it.ret) == last_return)
        {
            Some(anchor) => {
                let cut = anchor.ret + 1;
                self.close(cut, [self.open.pending(cut), vec![anchor.clone()]].concat(), judging);
            }
            None => self.close_settled(judging.is_strict, judging),
        }
    }

    /// The completed changes before a cut that later reads may see.
    fn needed_changes<R: Reporter>(&self, cut: i64, judging: &Judging<'_, R>) -> Vec<LiveOperation> {
        let recent = (!judging.is_strict).then(|| self.open.last_changes(cut, STALE_VERSIONS, judging.skew));
        recent
            .filter(|changes| changes.iter().all(LiveOperation::is_blind_write))
            .unwrap_or_else(|| self.open.last_changes(cut, 1, judging.skew))
    }

    /// The operations that carry the state across a cut, given the last changes before it.
    fn state_after(&self, changes: Vec<LiveOperation>, cut: i64) -> Vec<LiveOperation> {
        if changes.iter().all(LiveOperation::is_blind_write) {
            return changes;
        }

        // The others depend on what came before them, so the next observation has to resolve the state again.
        let blurred = if self.is_in_cache { LiveOperation::as_unknown_write } else { LiveOperation::as_pending };
        changes.iter().filter(|change| change.ret >= cut).map(blurred).collect()
    }

    /// A suspected read does not count: it reopens its segment, and so is judged with the reads beside it.
    fn first_unsettled_call(&self) -> i64 {
        self.waiting.iter().filter(|it| !it.is_suspected).map(|it| it.call).min().unwrap_or(OPEN)
    }

    fn close<R: Reporter>(&mut self, cut: i64, mut state: Vec<LiveOperation>, judging: &mut Judging<'_, R>) {
        let excess = state.iter().take_while(|operation| !operation.has_returned()).count().saturating_sub(MAX_PENDING);
        if let Some(oldest) = state.drain(..excess).next() {
            Loss::new(oldest.call, cut, "too many writes have timed out").append_to(&mut self.doubts);
        }
        judging.counts.overflows += u64::from(excess > 0);
        if !judging.is_strict {
            self.forgotten_values.add(&self.open, &state, cut, self.is_in_cache);
        }

        let puts = self.open.all().filter(|it| it.is_fresh_write() && it.has_returned() && it.ret < cut);
        let is_read_last = state.iter().all(|it| !it.has_returned() || it.is_read());
        let value = state.last().filter(|_| is_read_last).and_then(LiveOperation::found);
        let carried = Carried {
            deadline: self.is_in_cache.then(|| self.open.deadline_at(cut, value, judging.skew)),
            operations: state,
            cut: Some(cut),
            last_put: puts.map(|put| put.call).max().max(self.open.carried.last_put),
        };

        let operations = self.open.operations.split_off(self.open.operations.partition_point(|it| it.call < cut));
        let mut segment = std::mem::replace(&mut self.open, Segment { carried, operations });
        segment.operations.shrink_to_fit();
        self.closed.push_back(Closed {
            size: segment.size(),
            segment,
            cut,
            judged_until: cut,
            closed_at: judging.now,
            violations: 0,
        });
    }

    /// Forgets the segments that were closed by a time, unless an operation is waiting to reopen them.
    pub(super) fn forget(&mut self, closed_by: Duration, is_strict: bool) {
        let needed = self.waiting.iter().map(|operation| operation.call).min().unwrap_or(OPEN);
        let count =
            self.closed.iter().take_while(|closed| closed.closed_at <= closed_by && closed.cut <= needed).count();
        let Some(cut) = self.closed.drain(..count).next_back().map(|closed| closed.cut) else { return };

        self.forgotten = Some(cut);
        self.delivered = self.delivered.split_off(&(cut, 0));
        let last_put = self.oldest().carried.last_put;
        self.doubts.retain(|doubt| !is_strict || Some(doubt.until) >= last_put);
    }
}

/// A key with appends accumulates its changes as a counter does, and waits as long.
fn settles_at(operation: &LiveOperation, delay: Duration, has_appends: bool) -> Duration {
    let delays = if operation.is_suspected { WINDOW_DELAYS } else { 1 + u32::from(has_appends) };
    operation.arrived + delays * delay
}
