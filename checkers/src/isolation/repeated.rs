//! Decides histories in which a value is written to a key more than once, by distinguishing cases.
//!
//! Each such write gets a number of its own, and each *case* says which of them the reads returned. A level holds if it does in
//! one case, and is violated if it is in all. Each read of a register has a choice. For a list, all reads agree on whose the
//! first, second … element with that value is. A repeated value that nobody read adds no case.
//!
//! The choices are made one by one, without the reads that are still open. More reads only add dependencies, so an anomaly
//! among the others rules out every way to go on.

use super::words::ENGINE;
use crate::budget::Budget;
use crate::history::{Action, History, LIST, Status, Step, Steps, Value};
use crate::verdict::{Because, Counterexample, Verdict};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// Limit for the number of judged cases times the size of the history: about a second. One case is always judged.
const MOST_WORK: usize = 1 << 21;
/// The same for the searches of all cases together.
pub(super) const MOST_STEPS: u64 = 1 << 25;
/// What a case costs beyond its size.
const OVERHEAD: usize = 32;

/// A key and the number of a value.
type Written = (u32, u32);

/// What has to be chosen.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Choice {
    /// The write that a step of an operation read.
    Read(usize, usize),
    /// The write of the nth element with a value.
    Element(Written, usize),
}

/// One of several writes of a value.
#[derive(Clone, Copy)]
struct Twin {
    number: u32,
    /// When its transaction was called.
    call: i64,
}

pub(super) struct Repeats<'h> {
    history: &'h History,
    /// With distinct numbers in all writes.
    steps: Steps,
    /// The writes that reads of a repeated value may have returned.
    twins: BTreeMap<Written, Vec<Twin>>,
    /// The earliest first.
    choices: Vec<(Choice, Written)>,
}

impl<'h> Repeats<'h> {
    /// Nothing if no value is repeated. `start` is the initial value of registers.
    pub(super) fn new(history: &'h History, start: &Value) -> Option<Self> {
        let (given, count) = (history.steps(), history.len() + history.failed());
        let start = given.values.iter().position(|value| value == start).map(|start| start as u32);
        let is_initial = |step: &Step| {
            step.action == Action::Write && Some(step.value) == given.keys[step.key as usize].initial.or(start)
        };
        let mut writes: BTreeMap<Written, usize> = BTreeMap::new();
        for step in (0..count).filter_map(|op| given.of(op)).flatten().filter(|step| step.action != Action::Read) {
            *writes.entry((step.key, step.value)).or_insert(usize::from(is_initial(step))) += 1;
        }
        let mut made = Self { history, steps: given.clone(), twins: BTreeMap::new(), choices: Vec::new() };
        for op in 0..count {
            for (at, step) in given.of(op).unwrap_or_default().iter().enumerate() {
                if step.action != Action::Read && writes[&(step.key, step.value)] > 1 {
                    let fresh = made.steps.values.len() as u32;
                    made.steps.values.push(given.value(step.value));
                    made.steps.of_mut(op)[at].value = fresh;
                    let initial = is_initial(step).then_some(Twin { number: step.value, call: i64::MIN });
                    let twins = made.twins.entry((step.key, step.value)).or_insert_with(|| Vec::from_iter(initial));
                    twins.push(Twin { number: fresh, call: history.operation(op as u32).call });
                }
            }
        }
        made.twins.first_key_value()?;
        let mut choices = BTreeMap::new();
        made.with_reads(|reader, choice, written| {
            let call = history.operation(reader as u32).call;
            let (first, _) = choices.entry(choice).or_insert((call, written));
            *first = call.min(*first);
            None
        });
        let mut choices = Vec::from_iter(choices);
        choices.sort_by_key(|(_, (call, _))| *call);
        Some(Self { choices: choices.into_iter().map(|(choice, (_, written))| (choice, written)).collect(), ..made })
    }

    pub(super) fn is_one_case(&self) -> bool {
        self.choices.is_empty()
    }

    /// The verdict of all cases; nothing if too many have to be judged, if `judge` gives up, or if none holds and one is unknown.
    pub(super) fn decide(
        &self,
        budget: &Budget,
        mut judge: impl FnMut(&History) -> Option<Verdict>,
    ) -> Option<Verdict> {
        let size = OVERHEAD + self.steps.len() + self.steps.lists.items().len();
        let most = (MOST_WORK / size).max(1);
        (self.choices.len() < most).then_some(())?;
        let (mut meter, mut found, mut is_undecided) = (budget.meter(), Vec::new(), false);
        // The choices that are made, each with the numbers that are left to try.
        let (mut made, mut chosen) = (Vec::<((Choice, Written), Vec<u32>)>::new(), BTreeMap::new());
        // A choice of which every number fails at once is made first from then on, so that those without a part in that are
        // passed quickly.
        let (mut order, mut has_only_failed) = (self.choices.clone(), false);
        for _ in 0..most {
            meter.step(size as u64).ok()?;
            let next = order.iter().copied().find(|(choice, _)| !chosen.contains_key(choice));
            let case = self.history.with_steps(self.with_reads(|_, choice, _| chosen.get(&choice).copied()));
            match (judge(&case)?, next) {
                (Verdict::Violated(examples), _) => found.extend(examples),
                (_, Some(next)) => {
                    made.push((next, self.candidates(next, &chosen)));
                    has_only_failed = true;
                }
                (holds @ Verdict::Holds(_), None) => return Some(holds),
                (Verdict::Unknown(_), None) => is_undecided = true,
            }
            while let Some((last, _)) = made.pop_if(|(_, left)| left.is_empty()) {
                chosen.remove(&last.0);
                if std::mem::take(&mut has_only_failed) {
                    order.sort_by_key(|choice| *choice != last);
                }
            }
            let Some(((last, _), left)) = made.last_mut() else {
                return (!is_undecided).then(|| Verdict::Violated(vec![self.of_all_cases(found)]));
            };
            chosen.insert(*last, left.pop()?);
        }
        None
    }

    /// The numbers that a choice may get, the likeliest last.
    fn candidates(&self, (choice, written): (Choice, Written), chosen: &BTreeMap<Choice, u32>) -> Vec<u32> {
        let mut twins = self.twins[&written].clone();
        match choice {
            Choice::Read(reader, _) => {
                let ret = self.history.operation(reader as u32).ret;
                twins.sort_by_key(|twin| (twin.call <= ret, Reverse(twin.call.abs_diff(ret))));
            }
            Choice::Element(..) => {
                // No level allows an element twice. If a list has more copies than were written, one case shows that.
                let taken = chosen.range(Choice::Element(written, 0)..=Choice::Element(written, usize::MAX));
                let any = twins[0];
                twins.retain(|twin| taken.clone().all(|(_, number)| *number != twin.number));
                twins.extend(twins.is_empty().then_some(any));
                twins.sort_by_key(|twin| Reverse(twin.call));
            }
        }
        twins.into_iter().map(|twin| twin.number).collect()
    }

    /// The steps with the numbers that `choose` gives to what a committed transaction read. Where it gives none, all reads of
    /// that key by that transaction are left out: a write would seem to replace the value of an earlier one.
    fn with_reads(&self, mut choose: impl FnMut(usize, Choice, Written) -> Option<u32>) -> Steps {
        let (given, mut steps) = (self.history.steps(), self.steps.clone());
        for op in (0..self.history.len()).filter(|op| self.history.operations()[*op].status == Status::Ok) {
            // By key: what the transaction has written, with the given number and its own.
            let mut own: BTreeMap<u32, Vec<(u32, u32)>> = BTreeMap::new();
            let mut open = Vec::new();
            let mut choose = |choice, (key, value): Written| match self.twins.contains_key(&(key, value)) {
                true => choose(op, choice, (key, value)).unwrap_or_else(|| {
                    open.push(key);
                    value
                }),
                false => value,
            };
            for (at, &Step { key, value, action }) in given.of(op).unwrap_or_default().iter().enumerate() {
                let own = own.entry(key).or_default();
                if action != Action::Read {
                    own.push((value, steps.of_mut(op)[at].value));
                } else if value & LIST == 0 {
                    steps.of_mut(op)[at].value = match own.last() {
                        Some(&(given, number)) if given == value => number,
                        _ => choose(Choice::Read(op, at), (key, value)),
                    };
                } else {
                    let items = given.lists.get(value & !LIST);
                    let last =
                        items.iter().rev().zip(own.iter().rev()).take_while(|(item, own)| **item == own.0).count();
                    let mut seen: BTreeMap<u32, usize> = BTreeMap::new();
                    for &item in &items[..items.len() - last] {
                        let (written, nth) = ((key, item), seen.entry(item).and_modify(|nth| *nth += 1).or_default());
                        steps.lists.push(choose(Choice::Element(written, *nth), written));
                    }
                    own[own.len() - last..].iter().for_each(|(_, number)| steps.lists.push(*number));
                    steps.of_mut(op)[at].value = LIST | steps.lists.len() as u32;
                    steps.lists.close();
                }
            }
            steps.retain(op, |step| step.action != Action::Read || !open.contains(&step.key));
        }
        steps
    }

    /// One counterexample with the transactions of those of all cases, and with all that wrote a repeated value that they read.
    fn of_all_cases(&self, mut found: Vec<Counterexample>) -> Counterexample {
        if self.is_one_case() {
            return found.swap_remove(0);
        }
        let (history, given) = (self.history, self.history.steps());
        let steps = |op: u32| given.of(op as usize).unwrap_or_default();
        let mut shown: BTreeSet<u32> = found.iter().flat_map(|example| example.operations.iter().copied()).collect();
        let mut read: BTreeSet<Written> = BTreeSet::new();
        for step in shown.iter().flat_map(|op| steps(*op)).filter(|step| step.action == Action::Read) {
            let values = if step.value & LIST == 0 { &[step.value] } else { given.lists.get(step.value & !LIST) };
            read.extend(
                values.iter().map(|value| (step.key, *value)).filter(|written| self.twins.contains_key(written)),
            );
        }
        let is_read = |step: &Step| step.action != Action::Read && read.contains(&(step.key, step.value));
        shown.extend((0..history.len() as u32).filter(|op| steps(*op).iter().any(is_read)));
        let mut operations = Vec::from_iter(shown);
        operations.sort_by_key(|op| history.operation(*op).call);
        // A case in which a read saw a failed write, or its own later one, has a short anomaly that says nothing.
        let telling = (0..found.len()).max_by_key(|at| found[*at].because.len()).unwrap_or(0);
        let first = found.swap_remove(telling);
        let text = match given.is_lowered {
            true => "reads may have seen one of several writes, and each choice has an anomaly",
            false => "values were written more than once, and each way to tell them apart has an anomaly",
        }
        .to_owned();
        let intro = Because {
            kind: "core",
            from: first.because.first().map_or(operations[0], |step| step.from),
            to: None,
            text,
        };
        let because = [intro].into_iter().chain(first.because).collect();
        Counterexample { operations, because, minimal: false, engine: ENGINE, ..first }
    }
}
