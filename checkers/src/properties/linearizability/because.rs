//! A violation as an argument, step by step.
//!
//! Each step is a fact about the whole history, and holds for every order of it that is valid up to the failure. The
//! tests compare each of them with an enumeration of all orders.
//!
//! | kind | fact |
//! |---|---|
//! | `core` | no valid order exists for the operations shown, whether or not the others took effect |
//! | `excerpt` | the violation was not reduced to a few operations; some of them are shown |
//! | `limit` | minimizing was cut short |
//! | `context` | the other operations that are shown have no valid order, whenever `from` took effect |
//! | `returned-before` | `from` returned before `to` was called |
//! | `refused` | what prevented `from` in all states that were possible when it returned |
//! | `removed-by` | `to` was the last operation to remove a value that is mentioned |
//! | `removed-later` | `to` was the first operation to remove such a value, but was called after `from` had returned |
//! | `never-removed` | no operation returned such a value |
//! | `state-written-by` | `to` wrote one of these states; it is shown although the violation does not depend on it |
//! | `also-written-by` | `to` wrote what `from`, another operation that is shown, saw; the argument needs it |
//! | `written-by` | `to` was the last operation to write what `from` saw, or to insert a value that prevented `from` |
//! | `written-later` | `to` was the first operation to write what `from` saw, but was called after `from` had returned |
//! | `never-written` | no operation wrote what `from` saw |

use crate::explain::{shorten, words};
use crate::history::{History, OPEN, Value};
use crate::models::{Access, AnyModel, Transitions};
use crate::order::Sort;
use crate::search::STATES;
use crate::search::problem::{Item, Problem};
use crate::verdict::Because;

/// The maximum number of steps that say which operation came first.
const ORDERED: usize = 12;

/// The maximum number of operations to show; more explain nothing.
pub(crate) const SHOWN: usize = 24;

/// The input for explaining a failure.
pub(crate) struct Scene<'a> {
    pub(crate) history: &'a History,
    pub(crate) model: &'a dyn AnyModel,
    /// The operations of the object, or those on some of its values.
    pub(crate) indices: &'a [u32],
    /// The number of operations of the whole object.
    pub(crate) all: usize,
    /// Those that were searched.
    pub(crate) problem: &'a Problem,
    /// The item that no order can include.
    pub(crate) failed: Item,
    /// The states that were possible when it returned. Empty if they are not known.
    pub(crate) states: &'a [u32],
    /// The operations that the violation depends on, if it was reduced to some.
    pub(crate) core: Option<Vec<u32>>,
}

/// The operations to show, by call, and what to say about them.
pub(crate) struct Argument {
    pub(crate) operations: Vec<u32>,
    pub(crate) because: Vec<Because>,
    /// Whether an operation is shown that the violation does not depend on.
    pub(crate) has_context: bool,
}

impl Scene<'_> {
    pub(crate) fn argue(&self, table: &mut Transitions<'_>) -> Argument {
        let failed = self.failed.index;
        let source = self.source(table);
        let is_reduced = self.core.is_some();
        let mut operations = self.core.clone().unwrap_or_else(|| {
            let before = self.problem.items.iter().filter(|item| item.call < self.failed.ret);
            before.map(|item| item.index).collect()
        });
        let writers = self.state_writers(table, &operations);
        let (refused, obstacles) = self.refused(table, &operations).unzip();
        let fates = self.fates(&obstacles.unwrap_or_default());
        let rival = self.rival();
        let context = source.iter().chain(&writers).chain(&fates).chain(&rival).filter_map(|step| step.to);
        operations.extend(context.chain([failed]));
        let mut other_sources = if is_reduced { self.other_sources(&operations) } else { Vec::new() };
        operations.extend(other_sources.iter().filter_map(|step| step.to));
        operations.order_by_number(|&index| (self.history.operation(index).call, index));
        operations.dedup();
        let mut asides = self.asides(&operations, &other_sources);
        for unneeded in
            other_sources.extract_if(.., |step| step.to.is_some_and(|to| asides.contains(&to))).collect::<Vec<_>>()
        {
            operations.retain(|&index| Some(index) != unneeded.to);
        }
        let mut because = Vec::new();
        if is_reduced || operations.len() > SHOWN {
            because.push(core_or_excerpt(failed, &mut operations, self.all));
        }
        if because.iter().any(|step| step.kind == "core") {
            let later = fates.iter().filter(|step| step.kind == "removed-later");
            let is_core = |index: &u32| writers.iter().chain(later.clone()).all(|step| step.to != Some(*index));
            self.order(&operations.iter().copied().filter(is_core).collect::<Vec<_>>(), &mut because);
        }
        because.extend(refused);
        because.extend(fates);
        because.extend(writers);
        because.extend(other_sources);
        because.extend(source);
        because.extend(rival);
        let context = if operations.len() == 1 { self.context(table) } else { None };
        operations.extend(context);
        operations.order_by_number(|&index| (self.history.operation(index).call, index));
        asides.retain(|index| operations.contains(index));
        let marks = asides.into_iter().chain(context).map(|from| {
            let text = format!("{} of process {} is shown only for context", self.quote(from), self.process(from));
            Because { kind: "context", from, to: None, text }
        });
        let after_core = because.len().min(1);
        because.splice(after_core..after_core, marks);
        Argument { operations, because, has_context: context.is_some() }
    }

    /// The operations beside the core that the argument does not need. `sources` are the first to go.
    fn asides(&self, shown: &[u32], sources: &[Because]) -> Vec<u32> {
        let Some(core) = self.core.as_ref().filter(|core| core.len() <= SHOWN) else { return Vec::new() };
        let mut added: Vec<u32> =
            shown.iter().copied().filter(|it| *it != self.failed.index && !core.contains(it)).collect();
        added.order_by_number(|&index| sources.iter().all(|step| step.to != Some(index)));
        super::shown::context(self.model, self.history, shown, &added)
    }

    pub(super) fn quote(&self, index: u32) -> String {
        format!("`{}`", words(self.history, index))
    }

    pub(super) fn process(&self, index: u32) -> &str {
        self.history.process(index as usize)
    }

    /// Which operations returned before which others were called. What follows from two steps is omitted, and what reads
    /// the same is merged.
    fn order(&self, operations: &[u32], steps: &mut Vec<Because>) {
        let mut found: Vec<(Because, usize)> = Vec::new();
        for &later in operations {
            let earlier = operations.iter().filter(|&&earlier| self.precedes(earlier, later));
            for &earlier in earlier {
                let between = |&other: &u32| self.precedes(earlier, other) && self.precedes(other, later);
                if operations.iter().copied().any(|other| between(&other)) {
                    continue;
                }
                let mut names = [earlier, later].map(|index| self.quote(index));
                let is_collection = || self.model.moved(self.history, earlier).is_some();
                if names[0] == names[1] && is_collection() {
                    continue; // How often the value was inserted and removed says more.
                }
                if names[0] == names[1] {
                    names = [earlier, later]
                        .map(|index| format!("{} of process {}", self.quote(index), self.process(index)));
                }
                let text = format!("{} returned before {} was called", names[0], names[1]);
                match found.iter_mut().find(|(step, _)| step.text == text) {
                    Some((_, count)) => *count += 1,
                    None => found.push((Because { kind: "returned-before", from: earlier, to: Some(later), text }, 1)),
                }
            }
        }
        steps.extend(found.into_iter().take(ORDERED).map(|(mut step, count)| {
            if count > 1 {
                step.text.push_str(&format!(" ({count} such pairs)"));
            }
            step
        }));
    }

    /// Whether one operation returned before another was called; those of one process may touch.
    pub(super) fn precedes(&self, a: u32, b: u32) -> bool {
        self.history.returned_before(a, b)
    }

    /// The first few states that were possible when the failing operation returned, if they are those of the whole object.
    pub(crate) fn states(&self, table: &Transitions<'_>) -> Vec<String> {
        let states = if self.indices.len() < self.all { &[] } else { self.states };
        states.iter().take(8).map(|&state| table.describe(state)).collect()
    }

    /// Who wrote the values that the object could have, if none of the operations shown wrote or read them.
    fn state_writers(&self, table: &Transitions<'_>, shown: &[u32]) -> Vec<Because> {
        const FEW: usize = 3;
        if self.states.len() > FEW || table.noun() != "value" {
            return Vec::new();
        }
        let (from, blank) = (self.failed.index, self.model.blank().to_string());
        let accesses = |index: u32| self.model.footprint(self.history, index).ok().flatten().unwrap_or_default();
        let step = |state: String| {
            let is_it = |value: &Value| value.to_string() == state;
            let is_known = |access: &Access| match access {
                Access::Read { value, .. } | Access::Write { value, .. } => is_it(value),
                Access::Other { .. } | Access::Members(_) => false,
            };
            if state == blank || shown.iter().any(|&index| index != from && accesses(index).iter().any(is_known)) {
                return None;
            }
            let writes = |&index: &u32| {
                let is_write = |access: &Access| matches!(access, Access::Write { value, .. } if is_it(value));
                index != from && !self.precedes(from, index) && accesses(index).iter().any(is_write)
            };
            let to = self.indices.iter().copied().rfind(writes)?;
            let (write, process) = (self.quote(to), self.process(to));
            let text = match self.history.operation(to).ret {
                OPEN => format!("{write} of process {process} never returned, and may have taken effect"),
                ret if ret > self.history.operation(from).ret => {
                    format!("{write} of process {process} was concurrent, and may have taken effect")
                }
                _ => format!("{state} was written by process {process}"),
            };
            Some(Because { kind: "state-written-by", from, to: Some(to), text })
        };
        self.states.iter().filter_map(|&state| step(table.describe(state))).collect()
    }

    /// Who wrote what the reads beside the failing operation saw, unless such a write is shown already. The argument may
    /// need these writes: at another time, one of them could have allowed a valid order.
    fn other_sources(&self, shown: &[u32]) -> Vec<Because> {
        let failed = self.failed.index;
        let accesses = |index: u32| self.model.footprint(self.history, index).ok().flatten().unwrap_or_default();
        let mut steps: Vec<Because> = Vec::new();
        for &from in shown.iter().filter(|&&index| index != failed && shown.len() < SHOWN) {
            let Some(Access::Read { place: Value::Nil, value }) = accesses(from).into_iter().next() else { continue };
            let text = format!("{} was written by process ", shorten(value.to_string()));
            let write = Access::Write { place: Value::Nil, value };
            let writes =
                |&index: &u32| index != from && !self.precedes(from, index) && accesses(index).contains(&write);
            if shown.iter().chain(steps.iter().filter_map(|step| step.to.as_ref())).any(writes) {
                continue;
            }
            if let Some(to) = self.indices.iter().copied().rfind(writes) {
                steps.push(Because { kind: "also-written-by", from, to: Some(to), text: text + self.process(to) });
            }
        }
        steps
    }

    /// Who wrote what the failing operation saw. Nothing if it saw several things, or something that needs no writer.
    fn source(&self, table: &Transitions<'_>) -> Option<Because> {
        let from = self.failed.index;
        if let Some((value, false)) = self.model.moved(self.history, from) {
            return self.inserted(&value);
        }
        let accesses = self.model.footprint(self.history, from).ok()??;
        let mut reads = accesses.into_iter().filter_map(|access| match access {
            Access::Read { place, value } => Some((place, value)),
            _ => None,
        });
        let (Some((place, value)), None) = (reads.next(), reads.next()) else { return None };
        if value == self.model.blank() {
            return None;
        }
        let written = if table.noun() == "set" { "added" } else { "written" };
        // A collection has a place for each value.
        let sought = if written == "written" { &value } else { &place };
        let write = Access::Write { place: place.clone(), value: value.clone() };
        // Most operations are about other values; their accesses need not be listed.
        let may_write = |index: u32| {
            let input = &self.history.operation(index).input;
            index != from && (input == sought || matches!(input, Value::List(_) | Value::Map(_)))
        };
        let writes = |index: u32| {
            may_write(index)
                && matches!(self.model.footprint(self.history, index), Ok(Some(all)) if all.contains(&write))
        };
        // An operation of which not everything is known may have written it, and one that tried to may have found it there.
        let is_other = |index: u32| {
            let is_known = || matches!(self.model.footprint(self.history, index), Ok(Some(_)));
            let is_about = self.history.operation(index).input == *sought;
            !is_about && (self.model.only_reads(self.history, index).unwrap_or(false) || is_known())
        };
        self.writers(sought, written, writes, is_other)
    }

    pub(super) fn by(&self, what: &str, done: &str, count: usize, last: u32) -> String {
        let process = self.process(last);
        match count {
            1 => format!("{what} was {done} by process {process}"),
            _ => format!("{what} was {done} {count} times, the last time by process {process}"),
        }
    }

    /// Who wrote a value that the failing operation saw. `is_other`: whether another operation certainly did not write it.
    pub(super) fn writers(
        &self,
        value: &Value,
        written: &str,
        writes: impl Fn(u32) -> bool,
        is_other: impl Fn(u32) -> bool,
    ) -> Option<Because> {
        let (from, what) = (self.failed.index, shorten(value.to_string()));
        let (before, later): (Vec<u32>, Vec<u32>) =
            self.indices.iter().partition(|&&index| !self.precedes(from, index));
        let writers: Vec<u32> = before.iter().copied().filter(|&index| writes(index)).collect();
        let step = |kind, to, text| Some(Because { kind, from, to, text });
        let call = |&index: &u32| self.history.operation(index).call;
        if let Some(last) = writers.iter().copied().max_by_key(call) {
            return step("written-by", Some(last), self.by(&what, written, writers.len(), last));
        }
        if !before.iter().all(|&index| index == from || is_other(index)) {
            return None;
        }
        // In a running system, the value is more likely an old one than that of a later write.
        if self.history.begins_late() && written == "written" {
            return step("never-written", None, format!("no earlier operation in the recording wrote {what}"));
        }
        if let Some(first) = later.into_iter().filter(|&index| writes(index)).min_by_key(call) {
            let (read, process) = (self.quote(from), self.process(first));
            let text = format!("{what} was first {written} after {read} had returned, by process {process}");
            return step("written-later", Some(first), text);
        }
        let key = &self.history.operation(from).key;
        let failures = (self.history.len() as u32..).zip(self.history.failures()).filter(|(_, op)| op.key == *key);
        let failed = failures.map(|(index, _)| index).find(|&index| writes(index));
        let failed = failed.map_or_else(String::new, |index| {
            format!("; {} of process {} failed", self.quote(index), self.process(index))
        });
        let never = if self.history.begins_late() { "not" } else { "never" };
        let within = if self.history.begins_late() { " during the recording" } else { "" };
        step("never-written", None, format!("{what} was {never} {written}{within}{failed}"))
    }

    /// The change before the failing operation, shown next to it if it fails alone.
    fn context(&self, table: &Transitions<'_>) -> Option<u32> {
        let changes = self.problem.items.iter().filter(|item| item.must && !table.is_pure(item.class));
        let before = changes.filter(|item| item.call < self.failed.ret && item.index != self.failed.index);
        before.max_by_key(|item| item.ret).map(|item| item.index)
    }
}

/// Says that an operation was not possible, because of what the state was.
pub fn refused(history: &History, index: u32, is_pure: bool, was: &str) -> Because {
    let [claim, conjunction] = refusal(history, index, is_pure);
    Because { kind: "refused", from: index, to: None, text: format!("{claim}{conjunction}{was}") }
}

/// How such a step begins: the words for the operation, and those that lead to the state.
pub(crate) fn refusal(history: &History, index: u32, is_pure: bool) -> [String; 2] {
    let op = history.operation(index);
    // Omit the output of a change that returned null.
    if !op.output.is_nil() || (op.input.is_nil() && is_pure) {
        let (name, output) = (history.function(index as usize), shorten(op.output.to_string()));
        [format!("`{name}` returned {output}"), ", but ".to_owned()]
    } else {
        [format!("`{}`", words(history, index)), " was not possible: ".to_owned()]
    }
}

/// What the operations shown have to do with the violation, out of so many. If they are too many, keeps those that were
/// called last.
pub(super) fn core_or_excerpt(from: u32, operations: &mut Vec<u32>, all: usize) -> Because {
    let core = operations.len();
    if core > SHOWN {
        operations.retain(|&index| index != from);
        operations.drain(..core - SHOWN);
        operations.push(from);
        let text = format!("the violation depends on up to {core} operations; the last {SHOWN} of them are shown");
        return Because { kind: "excerpt", from, to: None, text };
    }
    self::core(from, core, all)
}

/// Says that `core` operations out of `all` have no valid order.
pub(crate) fn core(from: u32, core: usize, all: usize) -> Because {
    let rest = match all - core {
        0 => String::new(),
        1 => ", whatever order the other one took".into(),
        others => format!(", whatever order the other {others} took"),
    };
    let text = match core {
        1 => format!("no valid order exists for this operation{rest}"),
        _ => format!("no valid order exists for these {core} operations{rest}"),
    };
    Because { kind: "core", from, to: None, text }
}

/// The first few items, as alternatives.
pub(super) fn list(items: impl ExactSizeIterator<Item = String>) -> String {
    let count = items.len();
    let mut words: Vec<String> = items.take(5).map(shorten).collect();
    let more = count - words.len();
    let last = match more {
        0 => words.pop(),
        _ if count == STATES => Some(format!("one of more than {more} others")),
        _ => Some(format!("{more} others")),
    };
    match (words.is_empty(), last) {
        (_, None) => "nothing".into(),
        (true, Some(last)) => last,
        (false, Some(last)) => format!("{} or {last}", words.join(", ")),
    }
}
