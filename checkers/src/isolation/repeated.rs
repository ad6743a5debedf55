//! Decides histories in which a value is written to a key more than once, by distinguishing cases.
//!
//! Each such write gets a number of its own, and each *case* says which of them the reads returned. A level holds if it does in
//! one case, and is violated if it is in all. Each read of a register has a choice. For a list, all reads agree on whose the
//! first, second … element with that value is. A repeated value that nobody read adds no case.

use super::words::ENGINE;
use crate::budget::Budget;
use crate::history::{Action, History, LIST, Status, Step, Steps, Value};
use crate::verdict::{Because, Counterexample, Verdict};
use std::collections::{BTreeMap, BTreeSet};

/// Limit for the number of cases times the size of the history: about a second. One case is always judged.
const MOST_WORK: usize = 1 << 20;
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

pub(super) struct Repeats<'h> {
    history: &'h History,
    /// With distinct numbers in all writes.
    steps: Steps,
    /// The numbers that reads of a repeated value may have.
    twins: BTreeMap<Written, Vec<u32>>,
    choices: Vec<(Choice, Written)>,
}

impl<'h> Repeats<'h> {
    /// Nothing if no value is repeated. `start` is the initial value of registers.
    pub(super) fn new(history: &'h History, start: &Value) -> Option<Self> {
        let (given, count) = (history.steps(), history.len() + history.failed());
        let start = given.values.iter().position(|value| value == start).map(|start| start as u32);
        let is_initial = |step: &Step| step.action == Action::Write && Some(step.value) == start;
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
                    let initial = || is_initial(step).then_some(step.value).into_iter().collect();
                    made.twins.entry((step.key, step.value)).or_insert_with(initial).push(fresh);
                }
            }
        }
        made.twins.first_key_value()?;
        let mut choices = BTreeMap::new();
        made.with_reads(|choice, written| Some(choices.entry(choice).or_insert(written).1));
        Some(Self { choices: choices.into_iter().collect(), ..made })
    }

    pub(super) fn is_one_case(&self) -> bool {
        self.choices.is_empty()
    }

    /// The verdict of all cases; nothing if they are too many, or one of them is undecided.
    pub(super) fn decide(
        &self,
        budget: &Budget,
        mut judge: impl FnMut(&History) -> Option<Verdict>,
    ) -> Option<Verdict> {
        let size = OVERHEAD + self.steps.len() + self.steps.lists.items().len();
        let cases = self.choices.iter().try_fold(1_usize, |cases, (_, of)| cases.checked_mul(self.twins[of].len()));
        let cases = cases.filter(|cases| *cases <= (MOST_WORK / size).max(1))?;
        let (mut meter, mut found) = (budget.meter(), Vec::new());
        for mut case in 0..cases {
            meter.step(size as u64).ok()?;
            let mut chosen = BTreeMap::new();
            for (choice, written) in &self.choices {
                let twins = &self.twins[written];
                chosen.insert(*choice, twins[case % twins.len()]);
                case /= twins.len();
            }
            match judge(&self.history.with_steps(self.with_reads(|choice, _| chosen.get(&choice).copied())))? {
                holds @ Verdict::Holds(_) => return Some(holds),
                Verdict::Violated(examples) => found.extend(examples),
                Verdict::Unknown(_) => return None,
            }
        }
        Some(Verdict::Violated(vec![self.of_all_cases(found)]))
    }

    /// The steps with the numbers that `choose` gives to what committed transactions read.
    fn with_reads(&self, mut choose: impl FnMut(Choice, Written) -> Option<u32>) -> Steps {
        let (given, mut steps) = (self.history.steps(), self.steps.clone());
        for op in (0..self.history.len()).filter(|op| self.history.operations()[*op].status == Status::Ok) {
            // By key: what the transaction has written, with the given number and its own.
            let mut own: BTreeMap<u32, Vec<(u32, u32)>> = BTreeMap::new();
            for (at, &Step { key, value, action }) in given.of(op).unwrap_or_default().iter().enumerate() {
                let own = own.entry(key).or_default();
                if action != Action::Read {
                    own.push((value, steps.of_mut(op)[at].value));
                } else if value & LIST == 0 {
                    let chosen = match own.last() {
                        Some(&(given, number)) if given == value => Some(number),
                        _ if self.twins.contains_key(&(key, value)) => choose(Choice::Read(op, at), (key, value)),
                        _ => None,
                    };
                    steps.of_mut(op)[at].value = chosen.unwrap_or(value);
                } else {
                    let items = given.lists.get(value & !LIST);
                    let last =
                        items.iter().rev().zip(own.iter().rev()).take_while(|(item, own)| **item == own.0).count();
                    let mut seen: BTreeMap<u32, usize> = BTreeMap::new();
                    for &item in &items[..items.len() - last] {
                        let (written, nth) = ((key, item), seen.entry(item).and_modify(|nth| *nth += 1).or_default());
                        let is_repeated = self.twins.contains_key(&written);
                        let chosen = is_repeated.then(|| choose(Choice::Element(written, *nth), written)).flatten();
                        steps.lists.push(chosen.unwrap_or(item));
                    }
                    own[own.len() - last..].iter().for_each(|(_, number)| steps.lists.push(*number));
                    steps.of_mut(op)[at].value = LIST | steps.lists.len() as u32;
                    steps.lists.close();
                }
            }
        }
        steps
    }

    /// One counterexample with the transactions of those of all cases, and with all that wrote a repeated value that they read.
    fn of_all_cases(&self, mut found: Vec<Counterexample>) -> Counterexample {
        if found.len() == 1 {
            return found.swap_remove(0);
        }
        let history = self.history;
        let is_chosen = |step: &Step| {
            step.action != Action::Read && self.choices.iter().any(|(_, of)| *of == (step.key, step.value))
        };
        let writers = (0..history.len()).filter(|op| history.steps().of(*op).unwrap_or_default().iter().any(is_chosen));
        let shown = found.iter().flat_map(|example| example.operations.iter().copied());
        let mut operations = Vec::from_iter(shown.chain(writers.map(|op| op as u32)).collect::<BTreeSet<u32>>());
        operations.sort_by_key(|op| history.operation(*op).call);
        // A case in which a read saw a failed write, or its own later one, has a short anomaly that says nothing.
        let telling = (0..found.len()).max_by_key(|at| found[*at].because.len()).unwrap_or(0);
        let (cases, first) = (found.len(), found.swap_remove(telling));
        let text = format!(
            "values were written more than once, and each of the {cases} ways to tell them apart has an anomaly"
        );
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
