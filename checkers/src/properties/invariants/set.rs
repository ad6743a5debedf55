//! Sets: elements that are lost, missed, repeated, or never added.
//!
//! An element is *known* from the first return of an operation that added or read it. Elements that any operation tried
//! to remove are not judged.

use super::{Breach, Checked, MAX_NAMED, Operations, values_are};
use crate::explain::brief;
use crate::history::{Numbers, OPEN, Operation, Status, Value};
use crate::order::Sort;
use std::collections::{BTreeMap, BTreeSet};

const ADDS: &[&str] = &["add", "broadcast"];

fn members(read: &Operation) -> &[Value] {
    read.output.as_list().unwrap_or_default()
}

#[derive(Clone, Copy)]
struct Element<'h> {
    value: &'h Value,
    /// When it became known, and by which operation; [`OPEN`] if it never did.
    known_at: i64,
    known_by: u32,
    /// Whether an addition of it happened or may have happened.
    is_added: bool,
}

struct Elements<'h> {
    ops: Operations<'h>,
    numbers: Numbers<&'h Value>,
    all: Vec<Element<'h>>,
    /// A read and an element in it that it lists twice.
    repeated: Option<(u32, &'h Value)>,
}

impl<'h> Elements<'h> {
    fn new(ops: Operations<'h>) -> Self {
        let mut elements =
            Self { ops, numbers: Numbers::with_capacity(ops.indices.len()), all: Vec::new(), repeated: None };
        for (index, add) in ops.of(ADDS) {
            let number = elements.note(&add.input, index, add.ret);
            elements.all[number].is_added = true;
        }
        // By element: the last read that listed it.
        let mut listed_by = Vec::new();
        for (index, read) in ops.returned(&["read"]) {
            for value in members(read) {
                let number = elements.note(value, index, read.ret);
                listed_by.resize(elements.all.len(), u32::MAX);
                if std::mem::replace(&mut listed_by[number], index) == index {
                    elements.repeated.get_or_insert((index, value));
                }
            }
        }
        for (_, remove) in ops.of(&["remove"]) {
            if let Some(number) = elements.numbers.find(&remove.input) {
                elements.all[number as usize].known_at = OPEN;
            }
        }
        elements
    }

    fn note(&mut self, value: &'h Value, by: u32, at: i64) -> usize {
        let number = self.numbers.of(value) as usize;
        match self.all.get_mut(number) {
            None => self.all.push(Element { value, known_at: at, known_by: by, is_added: false }),
            Some(element) if at < element.known_at => (element.known_at, element.known_by) = (at, by),
            Some(_) => {}
        }
        number
    }

    fn element(&self, value: &Value) -> Option<&Element<'h>> {
        self.numbers.find(value).map(|number| &self.all[number as usize])
    }

    /// The added elements that were known when a read was called, and that it lacks, in ascending order.
    fn missed_by(&self, read: u32) -> Vec<&Element<'h>> {
        let read = self.ops.history.operation(read);
        let mut is_listed = vec![false; self.all.len()];
        let numbers = members(read).iter().filter_map(|value| self.numbers.find(value));
        numbers.for_each(|number| is_listed[number as usize] = true);
        let unlisted = self.all.iter().zip(is_listed).filter(|(_, is_listed)| !is_listed);
        let mut missed: Vec<_> =
            unlisted.map(|(element, _)| element).filter(|one| one.is_added && one.known_at < read.call).collect();
        missed.order_by_key(|element| element.value);
        missed
    }

    /// Fails if a read lacks a known element. `is_final`: whether no later read could show it.
    fn all_in(&self, read: u32, is_final: bool) -> Checked {
        let missed = self.missed_by(read);
        if missed.is_empty() {
            return Ok(());
        }
        let (values, process) =
            (values_are(missed.iter().map(|one| one.value)), self.ops.history.process(read as usize));
        let mut breach = match is_final {
            true => self.ops.blame("lost", read, format!("{values} lost: not in the last read of process {process}")),
            false => self.ops.blame("stale", read, format!("{values} missing from a read of process {process}")),
        };
        let mut witnesses: Vec<u32> = missed.iter().take(MAX_NAMED).map(|element| element.known_by).collect();
        witnesses.dedup();
        for witness in witnesses.into_iter().take(3) {
            let shown = missed.iter().find(|element| element.known_by == witness).map(|element| brief(element.value));
            let text = match self.ops.history.function(witness as usize) {
                "read" => {
                    let process = self.ops.history.process(witness as usize);
                    format!("a read of process {process} had returned {} before", shown.unwrap_or_default())
                }
                _ => format!("{} had returned before that read was called", self.ops.name(witness)),
            };
            breach = breach.and("known-by", witness, text);
        }
        Err(breach.showing(missed.iter().take(MAX_NAMED).map(|element| element.known_by)))
    }

    /// The read that was called last.
    fn last_read(&self) -> Option<u32> {
        self.ops.returned(&["read"]).max_by_key(|(_, read)| read.call).map(|(index, _)| index)
    }

    /// The first read that lacks a known element. It takes one pass over the reads, by counting.
    fn first_stale_read(&self) -> Option<u32> {
        let mut times: Vec<i64> = self.all.iter().filter(|one| one.is_added).map(|one| one.known_at).collect();
        times.sort_unstable();
        let is_stale = |read: &Operation| {
            let is_due =
                |value: &&Value| self.element(value).is_some_and(|one| one.is_added && one.known_at < read.call);
            members(read).iter().filter(is_due).count() < times.partition_point(|&time| time < read.call)
        };
        self.ops.returned(&["read"]).find(|(_, read)| is_stale(read)).map(|(index, _)| index)
    }

    /// The elements that were read but not added, split by whether an addition of them failed.
    fn unexpected(&self) -> (Vec<&Element<'h>>, Vec<&Element<'h>>) {
        // Failures are not grouped by key, so they are only searched if they could explain an element.
        if self.all.iter().all(|one| one.is_added) {
            return Default::default();
        }
        let mut failed: Vec<&Value> = self.ops.failed(ADDS).map(|(_, add)| &add.input).collect();
        failed.sort_unstable();
        self.all.iter().filter(|one| !one.is_added).partition(|one| failed.binary_search(&one.value).is_ok())
    }

    fn repetition(&self) -> Option<(u32, String)> {
        let (read, value) = self.repeated?;
        Some((
            read,
            format!("a read of process {} lists {} twice", self.ops.history.process(read as usize), brief(value)),
        ))
    }
}

/// What every level requires of a set, and with `is_linearizable`, that no read lacks a known element.
pub(super) fn plausible(ops: Operations<'_>, is_linearizable: bool) -> Checked {
    let is_readable = |(_, read): (u32, &Operation)| read.output.is_nil() || read.output.as_list().is_some();
    let mut reads = ops.returned(&["read"]).peekable();
    if reads.peek().is_none() || !reads.all(is_readable) {
        return Ok(());
    }
    let elements = Elements::new(ops);
    let last = elements.last_read().filter(|_| is_linearizable);
    let losses = last.map_or(Ok(()), |last| elements.all_in(last, true));
    if let Some((read, text)) = elements.repetition() {
        return Err(ops.blame("duplicate", read, text).besides(losses));
    }

    losses?;
    last.and_then(|_| elements.first_stale_read()).map_or(Ok(()), |read| elements.all_in(read, false))
}

/// Whether each of these final reads has all known elements.
pub(super) fn complete(ops: Operations<'_>, reads: &[u32]) -> Checked {
    let elements = Elements::new(ops);
    let mut whole = reads.iter().filter(|&&read| ops.history.function(read as usize) == "read");
    whole.try_for_each(|&read| elements.all_in(read, true))
}

/// No read has an element before its first addition was called.
fn none_from_the_future(elements: &Elements<'_>) -> Checked {
    let ops = elements.ops;
    let is_early = |add: &Operation| elements.element(&add.input).is_some_and(|element| element.known_at < add.call);
    if !ops.of(ADDS).any(|(_, add)| is_early(add)) {
        return Ok(());
    }

    // An addition that is read although it failed only causes a warning.
    let timely = ops.of(ADDS).chain(ops.failed(ADDS)).filter(|(_, add)| !is_early(add));
    let explained: BTreeSet<&Value> = timely.map(|(_, add)| &add.input).collect();

    for (index, add) in ops.of(ADDS).filter(|(_, add)| !explained.contains(&add.input)) {
        if let Some(element) = elements.element(&add.input) {
            let text =
                format!("{} is in a read that returned before {} was called", brief(&add.input), ops.name(index));
            return Err(ops.blame("future-read", element.known_by, text).showing([index]));
        }
    }
    Ok(())
}

pub(super) fn durable(ops: Operations<'_>) -> Checked {
    let elements = Elements::new(ops);
    let last = elements.last_read().ok_or_else(|| Breach::missing("the set was never read"))?;
    elements.all_in(last, true)?;
    let (_, invented) = elements.unexpected();
    if let Some(first) = invented.first() {
        let values = values_are(invented.iter().map(|element| element.value));
        return Err(ops.blame("never-written", first.known_by, format!("{values} in a read, but never added")));
    }
    none_from_the_future(&elements)?;
    if let Some((index, _)) = ops.of(&["remove", "contains"]).next() {
        return Err(Breach::unsupported(format!("durable judges additions and reads, not {}", ops.name(index))));
    }
    let quiet = ops.returned(ADDS).map(|(_, add)| add.ret).max().filter(|&ret| ret >= ops.history.operation(last).call);
    let is_final = |(_, read): (u32, &Operation)| quiet.is_some_and(|quiet| read.call > quiet);
    if ops.of(&["read"]).chain(ops.failed(&["read"])).any(is_final) {
        return Err(Breach::missing("no read after the last addition returned"));
    }
    // Otherwise no element had to be there, and none was.
    match members(ops.history.operation(last)).is_empty() {
        true => Err(Breach::missing("no element was acknowledged before the last read, and none was read")),
        false => Ok(()),
    }
}

pub(super) fn tolerated(ops: Operations<'_>) -> Vec<String> {
    let elements = Elements::new(ops);
    let Some(last) = elements.last_read().filter(|&last| elements.missed_by(last).is_empty()) else {
        return Vec::new();
    };
    let mut found: Vec<String> = elements.repetition().map(|(_, text)| text).into_iter().collect();
    let (aborted, _) = elements.unexpected();
    if !aborted.is_empty() {
        found.push(format!(
            "{} in a read, although the addition failed",
            values_are(aborted.iter().map(|one| one.value))
        ));
    }
    let call = ops.history.operation(last).call;
    let late = ops.of(ADDS).filter(|(_, add)| add.status == Status::Ok && add.ret >= call).count();
    if late > 0 {
        found.push(format!("no read was called after {late} of the acknowledged additions"));
    }
    // By process: its last read, if that came after all additions.
    let quiet = ops.returned(ADDS).map(|(_, add)| add.ret).max().unwrap_or(i64::MIN);
    let finals: BTreeMap<u32, u32> = ops
        .returned(&["read"])
        .filter(|(_, read)| read.call > quiet)
        .map(|(index, read)| (read.process, index))
        .collect();
    let behind = finals.values().map(|&read| (read, elements.missed_by(read))).find(|(_, missed)| !missed.is_empty());
    found.extend(behind.map(|(read, missed)| {
        let (values, process) = (values_are(missed.iter().map(|one| one.value)), ops.history.process(read as usize));
        format!("{values} not in the last read of process {process}; the property eventual requires that")
    }));
    found
}
