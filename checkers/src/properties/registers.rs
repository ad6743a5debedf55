//! Weak registers: what a read may return while and after values are replaced.
//!
//! L. Lamport, "On Interprocess Communication" (1986), defines safe and regular registers for one writer; with several,
//! each read is judged by an order of the writes of its own (C. Shao et al., "Multiwriter Consistency Conditions for
//! Shared Memory Registers", 2011: MWR-weak regularity). A. Aiyer et al., "On the Availability of Non-Strict Quorum
//! Systems" (2005), define k-regular ones.
//!
//! A write is *replaced* for a read if another write was called after it had returned, and returned before the read was
//! called. Every read is judged alone, so repeated values are no problem. O(n log n).

use super::{Decide, Object, PropertyEntry, Subject, TimeUse};
use crate::budget::Budget;
use crate::explain::words;
use crate::history::{History, OPEN, Status, Value};
use crate::intern::{HASHER, Ids, intern};
use crate::models::Access;
use crate::verdict::{Because, Cause, CauseKind, Counterexample, Measure, Verdict, Witness};
use foldhash::fast::FixedState;
use hashbrown::HashMap;
use std::ops::Range;

const ENGINE: &str = "read-by-read";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Register {
    Regular,
    Safe,
    /// Any value that was written before; how old it was is measured.
    Stale,
}

pub(super) static REGULAR: PropertyEntry = PropertyEntry {
    id: "regular",
    summary: "a read returns the latest value that was written before it, or one that is being written",
    documentation: "Lamport's regular register. A read never returns a value that another write had replaced before the \
        read was called. Of two reads during a write, the first may return the new value and the second the old one, \
        which linearizability forbids. Operations of different keys and different reads are judged separately.",
    time: TimeUse::Order,
    weaker: Some(&["safe", "bounded-staleness"]),
    decide: Decide::EachObject(|subject, object, budget| decide(subject, object, budget, Register::Regular)),
};

pub(super) static SAFE: PropertyEntry = PropertyEntry {
    id: "safe",
    summary: "a read that is not concurrent with a write returns the latest value",
    documentation: "Lamport's safe register. A read that is concurrent with a write of the same place may return \
        anything, even a value that was never written. Every other read returns the latest value. A write that never \
        returned is concurrent with every later read.",
    time: TimeUse::Order,
    weaker: Some(&[]),
    decide: Decide::EachObject(|subject, object, budget| decide(subject, object, budget, Register::Safe)),
};

pub(super) static BOUNDED_STALENESS: PropertyEntry = PropertyEntry {
    id: "bounded-staleness",
    summary: "every read returns a value that was written before; the result says how old values were",
    documentation: "Measures how stale reads were. The result contains the smallest bounds that hold for all reads: \
        `k`, if each read returned one of the latest k values (1: never stale), and `delta`, the longest time between \
        the moment when a value had certainly been replaced and the call of a read that still returned it. A read of a \
        value that was never written, or only after the read, violates it. `delta` needs a history with times.",
    time: TimeUse::Duration,
    weaker: Some(&[]),
    decide: Decide::EachObject(|subject, object, budget| decide(subject, object, budget, Register::Stale)),
};

/// A value of a place, written or read by an operation.
struct Touch {
    place: u32,
    op: u32,
    value: Value,
    /// Whether it is only known that the operation read another value.
    is_other: bool,
}

/// The reads and writes of one object.
struct Accesses<'h> {
    history: &'h History,
    /// The initial value of each place.
    blank: Value,
    reads: Vec<Touch>,
    /// By place and return.
    writes: Vec<Touch>,
    /// By place: its first write and the one after its last.
    places: Vec<(usize, usize)>,
    /// By write: the one of its place up to here that was called last.
    latest: Vec<usize>,
    /// By place: the times of the calls of its writes, in order; in the same positions as the writes.
    calls: Vec<i64>,
    /// By place and value.
    sources: HashMap<(u32, Value), Vec<usize>, FixedState>,
    /// By place: its element, if reads return all elements of a set.
    elements: Vec<Value>,
    /// Why some reads are missing.
    doubt: Option<Cause>,
}

/// Whether the first operation ended before the second one began.
fn precedes(history: &History, a: u32, b: u32) -> bool {
    let (first, second) = (history.operation(a), history.operation(b));
    // Operations of one process have their order even if clocks are uncertain.
    let is_over = first.ret != OPEN && first.ret - history.slack(first.process) <= second.call;
    let same = first.process == second.process && (first.call, a) < (second.call, b) && is_over;
    first.status == Status::Ok && (first.ret < second.call || same)
}

fn unsupported(history: &History, op: u32, reason: &str) -> Cause {
    let detail = format!("operation {op}, `{}`: {reason}", words(history, op));
    Cause { kind: CauseKind::Unsupported, detail }
}

impl<'h> Accesses<'h> {
    fn new(subject: &Subject<'h>, indices: &[u32], budget: &Budget) -> Result<Self, Cause> {
        let (history, model) = (subject.history, subject.model);
        let (mut names, mut ids) = (Vec::new(), Ids::new());
        let (mut reads, mut writes, mut members, mut doubt) = (Vec::new(), Vec::new(), Vec::new(), None);
        for &op in indices {
            let accesses = model.footprint(history, op).map_err(|refusal| unsupported(history, op, &refusal.0))?;
            let Some(accesses) = accesses else {
                let cause = unsupported(history, op, "the model does not say what it saw");
                if !model.only_reads(history, op).unwrap_or(false) {
                    return Err(cause);
                }
                doubt.get_or_insert(cause);
                continue;
            };
            let own = writes.len();
            for access in accesses {
                match access {
                    Access::Write { place, value } => {
                        let place = intern(&mut names, &mut ids, place);
                        writes.push(Touch { place, op, value, is_other: false });
                    }
                    Access::Read { ref place, ref value } | Access::Other { ref place, ref value } => {
                        let is_other = matches!(access, Access::Other { .. });
                        let (place, value) = (place.clone(), value.clone());
                        let place = intern(&mut names, &mut ids, place);
                        // After its own write, an operation learns nothing of the others.
                        if writes[own..].iter().all(|write: &Touch| write.place != place) {
                            reads.push(Touch { place, op, value, is_other });
                        }
                    }
                    Access::Members(seen) => {
                        let seen = seen.into_iter().map(|place| intern(&mut names, &mut ids, place));
                        members.push((op, seen.collect::<Vec<u32>>()));
                    }
                }
            }
        }
        let blank = model.blank();
        // Each of these reads every place.
        budget.meter().hold((members.len() * names.len() * size_of::<Touch>()) as u64).map_err(|kind| {
            let detail = format!("{} reads of up to {} values each need too much memory", members.len(), names.len());
            Cause { kind, detail }
        })?;
        let elements = if members.is_empty() { Vec::new() } else { names.clone() };
        for (op, mut seen) in members {
            seen.sort_unstable();
            reads.extend((0..names.len() as u32).map(|place| {
                let value = if seen.binary_search(&place).is_ok() { Value::Bool(true) } else { blank.clone() };
                Touch { place, op, value, is_other: false }
            }));
        }
        let (places, latest, calls, sources) = (Vec::new(), Vec::new(), Vec::new(), HashMap::with_hasher(HASHER));
        let mut made = Self { history, blank, reads, writes, places, latest, calls, sources, elements, doubt };
        made.sort(names.len());
        Ok(made)
    }

    fn sort(&mut self, places: usize) {
        let history = self.history;
        let call = |write: &Touch| history.operation(write.op).call;
        self.writes.sort_by_key(|write| (write.place, history.operation(write.op).ret, write.op));
        self.places = vec![(0, 0); places];
        for (at, write) in self.writes.iter().enumerate() {
            let (start, end) = &mut self.places[write.place as usize];
            if *end == 0 {
                *start = at;
            }
            *end = at + 1;
            let best = if *start == at { at } else { self.latest[at - 1] };
            self.latest.push(if call(&self.writes[best]) < call(write) { at } else { best });
            self.sources.entry((write.place, write.value.clone())).or_default().push(at);
        }
        self.calls = self.writes.iter().map(call).collect();
        self.places.iter().for_each(|&(start, end)| self.calls[start..end].sort_unstable());
    }

    fn op(&self, write: usize) -> u32 {
        self.writes[write].op
    }

    /// The writes of a place that returned before an operation was called, by return.
    fn before(&self, place: u32, op: u32) -> Range<usize> {
        let (start, end) = self.places[place as usize];
        let call = self.history.operation(op).call;
        let count = self.writes[start..end].partition_point(|write| self.history.operation(write.op).ret < call);
        start..start + count
    }

    /// A write between one (or the initial value) and a read.
    fn replaced(&self, write: Option<usize>, read: &Touch) -> Option<usize> {
        let (start, end) = self.places[read.place as usize];
        if self.history.has_plain_times() {
            let before = self.before(read.place, read.op);
            let latest = self.latest[before.end.checked_sub(1).filter(|last| *last >= start)?];
            return write.is_none_or(|write| precedes(self.history, self.op(write), self.op(latest))).then_some(latest);
        }
        (start..end).find(|&other| {
            precedes(self.history, self.op(other), read.op)
                && write.is_none_or(|write| precedes(self.history, self.op(write), self.op(other)))
        })
    }

    /// Whether another operation wrote the place during a read.
    fn is_concurrent(&self, read: &Touch) -> bool {
        let (start, end) = self.places[read.place as usize];
        if self.history.has_plain_times() {
            let ret = self.history.operation(read.op).ret;
            let end_of = |write: &Touch| (self.history.operation(write.op).ret, write.op);
            let own = &self.writes[start..end];
            let own = own.partition_point(|write| end_of(write) <= (ret, read.op))
                - own.partition_point(|write| end_of(write) < (ret, read.op));
            let begun = self.calls[start..end].partition_point(|&call| call <= ret);
            return begun - self.before(read.place, read.op).len() > own;
        }
        self.writes[start..end].iter().any(|write| {
            let (a, b) = (write.op, read.op);
            a != b && !precedes(self.history, a, b) && !precedes(self.history, b, a)
        })
    }

    /// The writes that a read may have seen; `None` is the initial value.
    fn sources<'a>(&'a self, read: &'a Touch) -> Box<dyn Iterator<Item = Option<usize>> + 'a> {
        let possible =
            move |&write: &usize| self.op(write) != read.op && !precedes(self.history, read.op, self.op(write));
        let initial = ((read.value == self.blank) != read.is_other).then_some(None);
        if !read.is_other {
            let written = self.sources.get(&(read.place, read.value.clone())).map_or(&[][..], |found| &found[..]);
            return Box::new(initial.into_iter().chain(written.iter().copied().filter(possible).map(Some)));
        }
        // The latest ones come first: one of them usually fits.
        let (start, end) = self.places[read.place as usize];
        let before = self.before(read.place, read.op).end;
        let written = (start..before).rev().chain(before..end).filter(possible);
        let written = written.filter(move |&write| self.writes[write].value != read.value).map(Some);
        Box::new(written.chain(initial))
    }

    /// The least staleness of a read among all writes that it may have seen.
    fn least_staleness(&self, read: &Touch) -> Option<(i64, i64)> {
        let mut least: Option<(i64, i64)> = None;
        for source in self.sources(read) {
            let (later, since) = self.staleness(source, read);
            let (a, b) = least.unwrap_or((later, since));
            least = Some((a.min(later), b.min(since)));
            if least == Some((0, 0)) {
                break;
            }
        }
        least
    }

    /// How stale a read was that returned the value of a write: how many later values there were, and for how long, if
    /// times are known.
    fn staleness(&self, write: Option<usize>, read: &Touch) -> (i64, i64) {
        let (start, end) = self.places[read.place as usize];
        let after = |&other: &usize| {
            precedes(self.history, self.op(other), read.op)
                && write.is_none_or(|write| precedes(self.history, self.op(write), self.op(other)))
        };
        let from = match write {
            Some(write) if self.history.has_plain_times() => write + 1,
            _ => start,
        };
        let end = if self.history.has_plain_times() { self.before(read.place, read.op).end } else { end };
        let mut later = (from..end.max(from)).filter(after).peekable();
        let Some(&first) = later.peek() else { return (0, 0) };
        let time = |op: u32| self.history.time_ns(op as usize);
        let since = time(read.op).zip(time(self.op(first))).map_or(0, |(read, write)| read.0.saturating_sub(write.1));
        (later.count() as i64, since.max(0))
    }

    fn violation(&self, key: &Value, read: &Touch, register: Register) -> Counterexample {
        let history = self.history;
        let source = self.sources(read).last();
        let returned = match self.elements.get(read.place as usize) {
            _ if read.is_other => format!("a value other than {}", read.value),
            Some(element) if read.value == Value::Bool(true) => format!("the element {element}"),
            _ => read.value.to_string(),
        };
        let name = format!("`{}`", words(history, read.op));
        let mut operations = vec![read.op];
        let (kind, to, text) = match source {
            None if !read.is_other && self.sources.contains_key(&(read.place, read.value.clone())) => {
                let write = self.op(self.sources[&(read.place, read.value.clone())][0]);
                operations.push(write);
                let text = format!("{name} returned {returned}, but `{}` was called later", words(history, write));
                ("read-before-write", Some(write), text)
            }
            None => ("never-written", None, format!("{name} returned {returned}, which was never written")),
            Some(write) => {
                let later = self.replaced(write, read).map(|later| self.op(later)).unwrap_or(read.op);
                let mut text = format!("`{}` had replaced that value before {name} was called", words(history, later));
                if register == Register::Safe {
                    text += ", and no write was concurrent with it";
                }
                operations.extend(write.map(|write| self.op(write)).into_iter().chain([later]));
                ("replaced", Some(later), text)
            }
        };
        operations.sort_unstable_by_key(|&op| (history.operation(op).call, op));
        operations.dedup();
        Counterexample {
            partition: key.clone(),
            operations,
            minimal: true,
            failed_at: Some(read.op),
            because: vec![Because { kind, from: read.op, to, text }],
            engine: ENGINE,
            ..Counterexample::default()
        }
    }
}

/// A read of a value that was never written, or only after the read; `None` if there is none, or if it is unknown.
pub(super) fn unwritten(subject: &Subject<'_>, object: &Object, budget: &Budget) -> Option<Verdict> {
    Some(decide(subject, object, budget, Register::Stale)).filter(|verdict| matches!(verdict, Verdict::Violated(_)))
}

fn decide(subject: &Subject<'_>, (key, indices): &Object, budget: &Budget, register: Register) -> Verdict {
    let accesses = match Accesses::new(subject, indices, budget) {
        Ok(accesses) => accesses,
        Err(cause) => return Verdict::Unknown(cause),
    };
    let mut meter = budget.meter();
    let (mut versions, mut delta) = (1, 0);
    for read in &accesses.reads {
        let (start, end) = accesses.places[read.place as usize];
        let steps = if subject.history.has_plain_times() { 1 } else { end - start };
        if let Err(kind) = meter.step(1 + steps as u64) {
            return Verdict::Unknown(meter.cause(kind, "some reads are not checked yet"));
        }
        let mut sources = accesses.sources(read);
        let fits = match register {
            Register::Regular => sources.any(|source| accesses.replaced(source, read).is_none()),
            Register::Safe => {
                accesses.is_concurrent(read) || sources.any(|source| accesses.replaced(source, read).is_none())
            }
            Register::Stale => {
                let least = accesses.least_staleness(read);
                let (later, since) = least.unwrap_or_default();
                (versions, delta) = (versions.max(later + 1), delta.max(since));
                least.is_some()
            }
        };
        if !fits {
            return Verdict::Violated(vec![accesses.violation(key, read, register)]);
        }
    }
    if let Some(cause) = accesses.doubt {
        return Verdict::Unknown(cause);
    }
    let mut measures = Vec::new();
    if register == Register::Stale {
        measures.push(Measure { name: "k", value: versions, unit: "versions" });
        if subject.history.time_ns(0).is_some() {
            let unit = if subject.history.unstated().time_unit { "ticks" } else { "ns" };
            measures.push(Measure { name: "delta", value: delta, unit });
        }
    }
    Verdict::Holds(Witness { engine: ENGINE, measures, ..Witness::default() })
}
