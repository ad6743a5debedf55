//! Converts a history into sessions of reads and writes, in which each read refers to the write that it returned.
//!
//! A session is a process; its operations are in the order of their calls. If a value was written only once, a read of
//! it identifies the write. A pending operation precedes no other operation. Times are not used otherwise, so clocks
//! that differ between processes do not matter.

use super::Subject;
use crate::budget::Budget;
use crate::explain::words;
use crate::history::{History, OPEN, Operation, Status, Value};
use crate::intern::{HASHER, Ids, intern};
use crate::models::{Access, Set};
use crate::verdict::{Because, Cause, CauseKind, Counterexample, Verdict};
use foldhash::fast::FixedState;
use hashbrown::HashMap;
use hashbrown::hash_map::Entry;
use std::sync::Arc;

pub(super) const ENGINE: &str = "version-order";

/// A value of a place: the initial one, or one that an operation wrote.
pub(super) type Version = u32;

/// One read or write.
#[derive(Clone, Copy, Debug)]
pub(super) struct Touch {
    pub(super) op: u32,
    pub(super) session: u32,
    pub(super) place: u32,
    pub(super) version: Version,
    pub(super) is_write: bool,
    /// Whether the operation returned, and so precedes the next one of its session.
    pub(super) returned: bool,
}

/// The reads and writes of a history.
pub(super) struct Sessions {
    /// By session, in order.
    pub(super) touches: Vec<Touch>,
    /// By version: the write in `touches`; `None` for the initial versions, which come first, one for each place.
    pub(super) writes: Vec<Option<u32>>,
    /// The object of each place (an index into [`Subject::objects`]).
    pub(super) objects: Vec<u32>,
    /// Reads that could have seen several writes; they are not in `touches`.
    pub(super) unclear: Vec<Unclear>,
    /// Why other reads are missing, if any are: then a violation may have been missed.
    pub(super) doubt: Option<Cause>,
}

/// A read that could have seen several versions.
#[derive(Clone, Debug)]
pub(super) struct Unclear {
    /// The read, with the first of the versions.
    pub(super) read: Touch,
    /// How many touches come before it.
    pub(super) at: u32,
    /// Shared by all reads of the value.
    pub(super) versions: Arc<[Version]>,
}

/// The writes of one value to one place.
struct Source {
    first: Version,
    others: Vec<Version>,
    /// All that a read of it could have seen, once there is such a read.
    all: Option<Arc<[Version]>>,
}

/// A read or write whose value has not been matched yet.
struct Raw {
    op: u32,
    object: u32,
    access: Access,
}

impl Sessions {
    /// Matches reads with writes.
    ///
    /// # Errors
    /// The verdict, if reads cannot be matched, or if a read returned a value that was never written.
    pub(super) fn new(subject: &Subject<'_>, coverage: Coverage, budget: &Budget) -> Result<Self, Verdict> {
        let (raw, doubt) = accesses(subject, coverage, budget)?;
        let mut matcher = Matcher::new(subject, &raw);
        matcher.doubt = doubt;
        for raw in &raw {
            matcher.add(raw)?;
        }
        let Matcher { places, touches, writes, unclear, doubt, .. } = matcher;
        debug_assert!(touches.is_sorted_by_key(|touch| touch.session), "sessions follow each other");
        Ok(Self { touches, writes, objects: places.iter().map(|place| place.0).collect(), unclear, doubt })
    }
}

impl Sessions {
    /// The same with a version for each of the first unclear reads, and without the others.
    pub(super) fn choose(&self, versions: &[Version]) -> Self {
        let mut touches = Vec::with_capacity(self.touches.len() + versions.len());
        let mut writes = self.writes.clone();
        let mut chosen = self.unclear.iter().zip(versions).peekable();
        for at in 0..=self.touches.len() {
            while let Some((unclear, &version)) = chosen.next_if(|(unclear, _)| unclear.at as usize == at) {
                touches.push(Touch { version, ..unclear.read });
            }
            if let Some(touch) = self.touches.get(at) {
                if touch.is_write {
                    writes[touch.version as usize] = Some(touches.len() as u32);
                }
                touches.push(*touch);
            }
        }
        Self { touches, writes, objects: self.objects.clone(), unclear: Vec::new(), doubt: None }
    }

    /// The part that consists of these operations, in ascending order, without the reads of other writes.
    pub(super) fn only(&self, ops: &[u32]) -> Self {
        let has = |touch: &Touch| ops.binary_search(&touch.op).is_ok();
        let is_written =
            |version: Version| self.writes[version as usize].is_none_or(|at| has(&self.touches[at as usize]));
        let kept = |touch: &Touch| has(touch) && is_written(touch.version);
        let mut touches: Vec<Touch> = Vec::new();
        // By touch: how many are kept before it.
        let mut before = Vec::with_capacity(self.touches.len() + 1);
        for touch in &self.touches {
            before.push(touches.len() as u32);
            touches.extend(kept(touch).then_some(*touch));
        }
        before.push(touches.len() as u32);
        let is_clear = |unclear: &&Unclear| has(&unclear.read) && unclear.versions.iter().all(|&one| is_written(one));
        let mut unclear: Vec<Unclear> = self.unclear.iter().filter(is_clear).cloned().collect();
        let all = touches.iter().chain(unclear.iter().map(|unclear| &unclear.read));
        let mut places: Vec<u32> = all.map(|touch| touch.place).collect();
        places.sort_unstable();
        places.dedup();
        let mut writes = vec![None; places.len()];
        let mut versions: Vec<(Version, Version)> = Vec::new();
        for (at, touch) in (0..).zip(&touches).filter(|(_, touch)| touch.is_write) {
            versions.push((touch.version, writes.len() as Version));
            writes.push(Some(at));
        }
        versions.sort_unstable();
        let place = |old: u32| places.partition_point(|&place| place < old) as u32;
        let version = |old: Version, place: u32| {
            versions.binary_search_by_key(&old, |version| version.0).map_or(place, |at| versions[at].1)
        };
        let renumber = |touch: &mut Touch| {
            touch.place = place(touch.place);
            touch.version = version(touch.version, touch.place);
        };
        touches.iter_mut().for_each(renumber);
        for unclear in &mut unclear {
            renumber(&mut unclear.read);
            unclear.at = before[unclear.at as usize];
            unclear.versions = unclear.versions.iter().map(|one| version(*one, unclear.read.place)).collect();
        }
        let objects = places.iter().map(|&place| self.objects[place as usize]).collect();
        Self { touches, writes, objects, unclear, doubt: self.doubt.clone() }
    }

    /// The place that holds a version.
    pub(super) fn place(&self, version: Version) -> u32 {
        self.writes[version as usize].map_or(version, |write| self.touches[write as usize].place)
    }
}

/// Whether an operation precedes the next one of its process.
fn returned(op: &Operation) -> bool {
    op.status == Status::Ok && op.ret != OPEN
}

fn unsupported(detail: String) -> Cause {
    Cause { kind: CauseKind::Unsupported, detail }
}

/// An operation in the order of its session: process, call, index and object.
pub(crate) type InSession = (u32, i64, u32, u32);

/// All operations, by session and in order.
///
/// # Errors
/// The verdict, if operations of one process overlap.
pub(crate) fn in_order(subject: &Subject<'_>, budget: &Budget) -> Result<Vec<InSession>, Verdict> {
    let history = subject.history;
    let mut ops: Vec<InSession> = Vec::with_capacity(history.len());
    for (object, (_, indices)) in (0..).zip(subject.objects) {
        let place = |&index: &u32| (history.operation(index).process, history.operation(index).call, index, object);
        ops.extend(indices.iter().map(place));
    }
    ops.sort_unstable();
    let mut last: Option<(u32, u32)> = None;
    for &(process, call, op, _) in &ops {
        if let Some(kind) = budget.stop.raised() {
            return Err(Verdict::Unknown(Cause { kind, detail: "operations are not in order yet".into() }));
        }
        if let Some((_, before)) = last.filter(|last| last.0 == process)
            && history.operation(before).ret > call
        {
            let (one, other, process) = (words(history, before), words(history, op), history.processes().get(process));
            let detail = format!("`{one}` and `{other}` of process {process} overlap: that is no session");
            return Err(Verdict::Unknown(unsupported(detail)));
        }
        if returned(history.operation(op)) {
            last = Some((process, op));
        }
    }
    Ok(ops)
}

/// Whether every linearization keeps the order of the sessions. It need not if a process that orders no ties has one.
pub(crate) fn follows_real_time(history: &History, ops: &[InSession]) -> bool {
    let keeps_order = |session: &[InSession]| {
        let mut last: Option<u32> = None;
        session.iter().all(|&(_, _, op, _)| {
            let is_ordered = last.is_none_or(|last| history.returned_before(last, op));
            last = returned(history.operation(op)).then_some(op).or(last);
            is_ordered
        })
    };
    ops.chunk_by(|a, b| a.0 == b.0).all(keeps_order)
}

/// What to make of operations that do not say which values they wrote.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Coverage {
    /// Nothing: replicas may have applied them to different values.
    All,
    /// There is one order of all operations, so others may show what they wrote. If not, their object is left out.
    Clear,
}

/// The reads and writes of all operations, by session and in order, and the reason if some reads are missing.
fn accesses(subject: &Subject<'_>, coverage: Coverage, budget: &Budget) -> Result<(Vec<Raw>, Option<Cause>), Verdict> {
    let (history, model) = (subject.history, subject.model);
    let ops = in_order(subject, budget)?;
    let unknown = |op: u32| format!("the model does not say what `{}` (operation {op}) saw", words(history, op));
    let (mut known, mut doubt) = (vec![None; history.len()], None);
    for (_, indices) in subject.objects {
        if let Some(kind) = budget.stop.raised() {
            return Err(Verdict::Unknown(Cause { kind, detail: "reads and writes are not matched yet".into() }));
        }
        let alone = |&op: &u32| model.footprint(history, op).map_err(|refusal| (op, refusal));
        let found: Result<Vec<_>, _> = match coverage {
            Coverage::All => indices.iter().map(alone).collect(),
            Coverage::Clear => model.footprints(history, indices),
        };
        let found = found.map_err(|(op, refusal)| {
            Verdict::Unknown(unsupported(format!("operation {op}, `{}`: {refusal}", words(history, op))))
        })?;
        let unclear = indices.iter().zip(&found).filter(|(_, accesses)| accesses.is_none()).map(|(&op, _)| op);
        let writes = |&op: &u32| !model.only_reads(history, op).unwrap_or(false);
        match (unclear.clone().find(writes), coverage) {
            (Some(op), Coverage::All) => return Err(Verdict::Unknown(unsupported(unknown(op)))),
            (Some(_), Coverage::Clear) => continue,
            (None, _) => {}
        }
        // What the other operations show is still valid.
        doubt = doubt.or_else(|| unclear.clone().next().map(|op| unsupported(unknown(op))));
        indices.iter().zip(found).for_each(|(&op, accesses)| known[op as usize] = accesses);
    }
    let mut raw = Vec::with_capacity(ops.len());
    for (_, _, op, object) in ops {
        let accesses = known[op as usize].take().unwrap_or_default();
        raw.extend(accesses.into_iter().map(|access| Raw { op, object, access }));
    }
    Ok((raw, doubt))
}

struct Matcher<'s> {
    subject: &'s Subject<'s>,
    blank: Value,
    places: Vec<(u32, Value)>,
    place_ids: Ids,
    sources: HashMap<(u32, Value), Source, FixedState>,
    touches: Vec<Touch>,
    writes: Vec<Option<u32>>,
    unclear: Vec<Unclear>,
    doubt: Option<Cause>,
}

impl<'s> Matcher<'s> {
    /// Collects all places and all written values.
    fn new(subject: &'s Subject<'s>, raw: &[Raw]) -> Self {
        let (mut places, mut place_ids) = (Vec::new(), Ids::new());
        for Raw { object, access, .. } in raw {
            match access {
                Access::Read { place, .. } | Access::Write { place, .. } | Access::Other { place, .. } => {
                    intern(&mut places, &mut place_ids, (*object, place.clone()));
                }
                Access::Members(seen) => {
                    for place in seen {
                        intern(&mut places, &mut place_ids, (*object, place.clone()));
                    }
                }
            }
        }
        let mut sources: HashMap<(u32, Value), Source, FixedState> = HashMap::with_hasher(HASHER);
        let mut next = places.len() as Version;
        for Raw { object, access, .. } in raw {
            if let Access::Write { place, value } = access {
                let place = intern(&mut places, &mut place_ids, (*object, place.clone()));
                match sources.entry((place, value.clone())) {
                    Entry::Occupied(known) => known.into_mut().others.push(next),
                    Entry::Vacant(free) => drop(free.insert(Source { first: next, others: Vec::new(), all: None })),
                }
                next += 1;
            }
        }
        let writes = vec![None; places.len()];
        let (blank, touches) = (subject.model.blank(), Vec::with_capacity(raw.len()));
        Self { subject, blank, places, place_ids, sources, touches, writes, unclear: Vec::new(), doubt: None }
    }

    fn add(&mut self, raw: &Raw) -> Result<(), Verdict> {
        match &raw.access {
            Access::Write { place, .. } => {
                let place = intern(&mut self.places, &mut self.place_ids, (raw.object, place.clone()));
                self.writes.push(Some(self.touches.len() as u32));
                self.push(raw.op, place, self.writes.len() as Version - 1, true);
            }
            Access::Read { place, value } => {
                let place = intern(&mut self.places, &mut self.place_ids, (raw.object, place.clone()));
                self.read(raw, place, value)?;
            }
            Access::Other { value, .. } => {
                let name = words(self.subject.history, raw.op);
                let detail = format!("`{name}` (operation {}) saw an unknown value other than {value}", raw.op);
                // What the other operations show is still valid.
                self.doubt.get_or_insert(unsupported(detail));
            }
            Access::Members(seen) => {
                let mut seen: Vec<&Value> = seen.iter().collect();
                seen.sort_unstable();
                for place in 0..self.places.len() as u32 {
                    let (object, member) = &self.places[place as usize];
                    if *object == raw.object {
                        let there = seen.binary_search(&member).is_ok();
                        let value = if there { Value::Bool(true) } else { self.blank.clone() };
                        self.read(raw, place, &value)?;
                    }
                }
            }
        }
        Ok(())
    }

    fn push(&mut self, op: u32, place: u32, version: Version, is_write: bool) {
        let operation = self.subject.history.operation(op);
        let (session, returned) = (operation.process, returned(operation));
        self.touches.push(Touch { op, session, place, version, is_write, returned });
    }

    fn read(&mut self, raw: &Raw, place: u32, value: &Value) -> Result<(), Verdict> {
        let history = self.subject.history;
        let is_blank = *value == self.subject.model.of_key(&history.operation(raw.op).key).blank();
        match self.sources.get_mut(&(place, value.clone())) {
            None if is_blank => self.push(raw.op, place, place, false),
            None => return Err(self.unwritten(raw, place, value)),
            Some(&mut Source { first, ref others, .. }) if !is_blank && others.is_empty() => {
                self.push(raw.op, place, first, false);
            }
            Some(Source { first, others, all }) => {
                let initial = is_blank.then_some(place);
                let versions = || initial.into_iter().chain([*first]).chain(others.iter().copied()).collect();
                let versions = all.get_or_insert_with(versions).clone();
                let operation = history.operation(raw.op);
                let (session, returned) = (operation.process, returned(operation));
                let read = Touch { op: raw.op, session, place, version: versions[0], is_write: false, returned };
                self.unclear.push(Unclear { read, at: self.touches.len() as u32, versions });
            }
        }
        Ok(())
    }

    /// A read returned a value that no operation (except failed ones) wrote.
    fn unwritten(&self, raw: &Raw, place: u32, value: &Value) -> Verdict {
        let Subject { history, model, objects, .. } = self.subject;
        let (object, place) = &self.places[place as usize];
        let key = &objects[*object as usize].0;
        let write = Access::Write { place: place.clone(), value: value.clone() };
        let mut failures = (history.len() as u32..).zip(history.failures());
        let failed = failures.find(|(index, op)| {
            (key.is_nil() || op.key == *key)
                && model.footprint(history, *index).is_ok_and(|all| all.is_some_and(|all| all.contains(&write)))
        });
        let read = words(history, raw.op);
        // Each element of a set is a place whose value is a flag.
        let value = if model.cold().as_any().is::<Set>() && *value == Value::Bool(true) { place } else { value };
        let (kind, text) = match failed {
            Some((index, _)) => ("aborted-read", format!("`{read}` saw the value of `{}`", words(history, index))),
            None => ("never-written", format!("`{read}` saw {value}, which was never written")),
        };
        let failed = failed.map(|(index, _)| index);
        Verdict::Violated(vec![Counterexample {
            partition: key.clone(),
            operations: failed.into_iter().chain([raw.op]).collect(),
            minimal: true,
            failed_at: Some(raw.op),
            because: vec![Because { kind, from: raw.op, to: failed, text }],
            engine: ENGINE,
            ..Counterexample::default()
        }])
    }
}
