//! The reads and writes of the key-value services that Maelstrom's nodes build on.
//!
//! A service keeps its promise, however weak that is. So a mistake is always that of a node: it writes back what it read
//! before another write, trusts a read that may be old, or ignores a refusal.

use super::accesses::{Access, Kind, SharedState, access, field, is_service};
use super::clues::Clues;
use super::route::Route;
use super::trail::Trail;
use super::values::{contains, named_by};
use causet_checkers::history::{Status, Value};
use causet_execution::execution::OperationId;
use causet_execution::execution::{Act, EventId, Execution, Party};
use std::collections::BTreeMap;

/// How many of the last reads of a node can be behind its write, since it serves several clients at once.
const MAX_CONCURRENT: usize = 16;

/// A node read a key, and its write then replaced one that the read did not show.
#[derive(Clone, Copy)]
pub(super) struct Overwrite<'a> {
    pub read: Option<&'a Access>,
    pub lost: &'a Access,
    pub write: &'a Access,
    /// Whether the followed value is in the lost write, and not in the one that replaced it.
    pub is_of_value: bool,
}

impl SharedState {
    /// The accesses up to an event. They end at the first one that can't be read, since it may have changed any key.
    pub(super) fn of(execution: &Execution<'_>, until: EventId) -> Self {
        let is_request = |id: &EventId| {
            let event = &execution.events[*id];
            event.act == Act::Receive
                && matches!(event.label, "read" | "write" | "cas")
                && is_service(execution, event.node)
        };
        let mut accesses: Vec<Access> = (0..=until).filter(is_request).map_while(|id| access(execution, id)).collect();
        let mut latest = BTreeMap::new();
        for (at, access) in accesses.iter_mut().enumerate() {
            let last = latest.entry((access.service, access.key.clone())).or_insert(None);
            access.previous = *last;
            *last = if access.is_change() { Some(at) } else { *last };
        }
        Self(accesses)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The last reads of a key by the node that wrote it, the latest first.
    fn reads_before(&self, at: usize) -> impl Iterator<Item = &Access> {
        let write = &self.0[at];
        let is_own = move |read: &&Access| {
            (read.kind, read.by, read.service, &read.key) == (Kind::Read, write.by, write.service, &write.key)
        };
        self.0[..at].iter().rev().take(100 * MAX_CONCURRENT).filter(is_own).take(MAX_CONCURRENT)
    }

    /// The read that a plain write went by: the last one of its node, or for a client's compare-and-set the one with the
    /// expected value. A client that only writes a value asks for no read, so one before that is another client's.
    fn read_behind(&self, clues: &Clues<'_>, at: usize) -> Option<&Access> {
        let (write, last) = (&self.0[at], self.reads_before(at).next()?);
        if clues.anomaly.is_sum {
            return Some(last);
        }
        let mut expected = None;
        for input in clues.inputs_at(write.request) {
            match input.as_list() {
                _ if *input == write.value => return None,
                Some([old, new]) if *new == write.value => expected = Some(old),
                _ => {}
            }
        }
        self.reads_before(at).find(|read| Some(&read.value) == expected).or(Some(last))
    }

    /// The last write that replaced a state with the value of a trail by one without it. Where values are meant to
    /// replace each other, its node must also have read the key and not seen the value.
    pub(super) fn dropped(&self, clues: &Clues<'_>, trail: &Trail) -> Option<Overwrite<'_>> {
        let tracker = clues.tracker.as_ref()?;
        let has_it = |access: &Access| {
            // A compare-and-set also names the state that it replaces.
            tracker.carries(trail, access.content()) && contains(&access.value, &trail.written.value)
        };
        let since = trail.holdings.first()?.got;
        let changes = self.0.iter().enumerate().rev().filter(|(_, write)| write.is_change() && write.request > since);
        let drops = changes.filter_map(|(at, write)| Some((at, write, &self.0[write.previous?])));
        drops.filter(|(_, write, lost)| has_it(lost) && !has_it(write)).find_map(|(at, write, mut lost)| {
            while let Some(earlier) = lost.previous.map(|at| &self.0[at]).filter(|earlier| has_it(earlier)) {
                lost = earlier;
            }
            if trail.written.accumulates {
                let (last, mut reads) = (self.reads_before(at).next(), self.reads_before(at));
                let is_behind = |read: &&Access| {
                    last.is_some_and(|last| !has_it(last)) || clues.was_serving(write.by, read.request, write.request)
                };
                let read = reads.find(|read| !has_it(read)).filter(is_behind);
                // A node that has seen the value may have moved it elsewhere, as from an inbox.
                let is_taken = read.is_none() && (write.kind == Kind::Swap || last.is_some_and(has_it));
                let is_source =
                    self.during(&clues.wrong).any(|of| (of.service, &of.key) == (write.service, &write.key));
                return (!is_taken || is_source).then_some(Overwrite { read, lost, write, is_of_value: true });
            }
            Some(Overwrite { is_of_value: true, ..self.interleaving(clues, at)? })
        })
    }

    /// A plain write that replaced the last change for an operation, by a node that had last read the key before that. The
    /// key need not have the value: it may point to it.
    pub(super) fn replaced(&self, clues: &Clues<'_>, route: &Route) -> Option<Overwrite<'_>> {
        let lost = self.during(route).filter(|access| access.is_change()).last()?;
        let is_after = |(_, write): &(usize, &Access)| {
            (write.kind, write.service, &write.key) == (Kind::Write, lost.service, &lost.key)
                && write.request > lost.request
        };
        self.0.iter().enumerate().filter(is_after).take(MAX_CONCURRENT).find_map(|(at, write)| {
            let read = self.read_behind(clues, at).filter(|read| read.request < lost.request)?;
            let found = Overwrite { read: Some(read), lost, write, is_of_value: false };
            clues.was_serving(write.by, read.request, write.request).then_some(found)
        })
    }

    /// The plain writes between two events whose nodes had read something else than they replace.
    pub(super) fn interleaved<'s>(
        &'s self,
        clues: &'s Clues<'s>,
        from: EventId,
        until: EventId,
    ) -> impl Iterator<Item = Overwrite<'s>> {
        let within = (0..self.0.len()).filter(move |at| (from..=until).contains(&self.0[*at].request));
        within.filter_map(move |at| self.interleaving(clues, at))
    }

    /// The same for the write whose value the wrong result has.
    pub(super) fn behind_result(&self, clues: &Clues<'_>) -> Option<Overwrite<'_>> {
        let output = &clues.history.operation(clues.wrong.operation as u32).output;
        let read = self.during(&clues.wrong).filter(|read| read.kind == Kind::Read && read.value == *output).last()?;
        self.interleaving(clues, read.previous.filter(|at| self.0[*at].value == *output)?)
    }

    fn interleaving(&self, clues: &Clues<'_>, at: usize) -> Option<Overwrite<'_>> {
        let write = Some(&self.0[at]).filter(|write| write.kind == Kind::Write)?;
        let (lost, read) = (&self.0[write.previous?], self.read_behind(clues, at)?);
        // A node may know its own last write without a read. Then only the values tell what it started from.
        let is_sum_of = |start: &Value| {
            let amount = write.value.as_int()?.checked_sub(start.as_int().unwrap_or(0))?;
            Some(clues.inputs_at(write.request).any(|input| *input == Value::Int(amount)))
        };
        let is_from_read = || {
            let is_swap = |input: &Value| matches!(input.as_list(), Some([old, new]) if (old, new) == (&read.value, &write.value));
            clues.anomaly.twin.is_some() && lost.value == write.value
                || is_sum_of(&read.value) == Some(true) && is_sum_of(&lost.value) == Some(false)
                || clues.inputs_at(write.request).any(is_swap)
        };
        let is_unseen = read.value != lost.value && (lost.by != write.by || is_from_read());
        // A read that was long before is that of another request.
        let is_recent = clues.was_serving(write.by, read.request, write.request);
        (is_unseen && is_recent).then_some(Overwrite { read: Some(read), lost, write, is_of_value: false })
    }

    /// What the server of an operation asked between its request and its reply.
    fn during<'s>(&'s self, route: &Route) -> impl Iterator<Item = &'s Access> + use<'s> {
        let (from, until, server) = (route.deliveries.first().copied(), route.decision(), route.server);
        let start = from.map_or(self.0.len(), |from| self.0.partition_point(|access| access.request < from));
        let is_own = move |of: &&Access| Some(of.by) == server && Some(of.sent) > from;
        self.0[start..].iter().take_while(move |access| access.reply < until).filter(is_own)
    }

    /// Whether the server of an operation changed any key before its reply.
    pub(super) fn has_changed(&self, route: &Route) -> bool {
        self.during(route).any(Access::is_change)
    }

    /// The last refusal for an operation, if its server changed no key before its reply.
    pub(super) fn only_refusal(&self, route: &Route) -> Option<&Access> {
        self.during(route).filter(|access| access.kind == Kind::Refused).last().filter(|_| !self.has_changed(route))
    }

    /// A read or a refusal for an operation that did not go by the last write, and that write.
    pub(super) fn stale_read(&self, route: &Route) -> Option<(&Access, &Access)> {
        let is_stale = |(read, write): &(&Access, &Access)| (read.value == write.value) == (read.kind == Kind::Refused);
        let is_telling = |read: &&Access| match read.kind {
            Kind::Refused => read.previous.is_some_and(|at| is_stale(&(*read, &self.0[at]))),
            kind => kind == Kind::Read,
        };
        let reads = self.during(route).filter(is_telling);
        let mut last_reads: BTreeMap<(Party, &Value), &Access> = BTreeMap::new();
        last_reads.extend(reads.map(|read| ((read.service, &read.key), read)));
        let with_write = last_reads.into_values().filter_map(|read| Some((read, &self.0[read.previous?])));
        with_write.into_iter().find(is_stale)
    }

    /// The first of some writes that was acknowledged although the service refused its value, or all that its server
    /// wrote meanwhile.
    pub(super) fn ignored_refusal(&self, clues: &Clues<'_>, writes: &[OperationId]) -> Option<(Route, &Access)> {
        self.0.iter().find(|access| access.kind == Kind::Refused)?;
        writes.iter().find_map(|id| {
            let operation = clues.history.operation(*id as u32);
            let is_change = operation.status == Status::Ok
                && operation.output != Value::Bool(false)
                && ![Value::Nil, Value::Int(0)].contains(&operation.input);
            let route = Route::of(clues.history, clues.execution, *id, false).filter(|_| is_change)?;
            let refusals = || self.during(&route).filter(|access| access.kind == Kind::Refused);
            let changes = || self.during(&route).filter(|access| access.is_change());
            // A server that works for several clients at once also stores the values of the others.
            let of_value = named_by(operation).pop().filter(|_| !clues.anomaly.is_sum).and_then(|value| {
                let has_it = |access: &&Access| {
                    let wanted = ["to", "value"].iter().find_map(|name| field(clues.execution, access.request, name));
                    wanted.is_some_and(|wanted| contains(&wanted, &value))
                };
                refusals().filter(has_it).last().filter(|_| !changes().any(|change| has_it(&change)))
            });
            let is_write = operation.input.as_list().is_none() || !named_by(operation).is_empty();
            let last = of_value.or_else(|| self.only_refusal(&route).filter(|_| is_write))?;
            Some((route, last))
        })
    }
}
