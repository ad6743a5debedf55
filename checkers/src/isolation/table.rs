//! Predicate reads, in the form of Elle's closed-predicate test, and the initial rows that such a test states.
//!
//! In Adya's model, a predicate read selects a version of every key, and returns those that match. So it is translated into
//! reads of items. A row that it returned is read as usual. Of a key that it did not return, it read some version that does not
//! match. If these have one value, it read that value. Otherwise it read null from a *derived* key, which every write of the key
//! writes too, with null in place of each value that does not match; the search then chooses the write.
//!
//! A level that allows phantoms counts only that such a version existed before. There, writes that match leave the derived key
//! alone, so they cause no anti-dependency.

use super::levels::{Anomaly, Level};
use super::predicate::Predicate;
use super::words::{Evidence, bare, headline, step_words};
use crate::history::{Action, History, NIL, Status, Step, Steps, Value, commit_version, parts, predicate_read, steps};
use crate::intern::{Ids, intern};
use crate::models::Unsupported;
use crate::models::store::{entries, key_of_name};
use crate::verdict::{Because, Counterexample};
use std::collections::{BTreeMap, BTreeSet};

/// The most reads and writes that a history is translated into: about 1 GiB in the analysis.
const MAX_STEPS: usize = 1 << 24;

/// Whether a history of transactions has predicate reads or initial rows that are not translated yet.
pub(crate) fn has_predicates(history: &History) -> bool {
    let has_one = |index: usize| {
        let is_other = history.steps().of(index).is_none() && history.function(index) == "txn";
        is_other
            && steps(history.operation(index as u32)).into_iter().flatten().any(|step| predicate_read(step).is_some())
    };
    !history.steps().is_lowered
        && history.functions().find("txn").is_some()
        && (history.functions().find("init").is_some() || (0..history.len() + history.failed()).any(has_one))
}

enum TableStep {
    Item(Step),
    /// The number of the predicate, and the keys and values of the rows in ascending order.
    Select(u32, Vec<(u32, u32)>),
}

/// How the absence of a key from the result of a predicate is read.
#[derive(Clone, Copy)]
enum Absence {
    /// It says nothing.
    Free,
    /// As this value of the key.
    Value(u32),
    /// As null in this derived key.
    Derived(u32),
}

/// A history with predicate reads, with numbers for its keys and values.
pub(super) struct Table<'h> {
    history: &'h History,
    /// By operation.
    rows: Vec<Vec<TableStep>>,
    keys: Vec<Value>,
    values: Vec<Value>,
    predicates: Vec<Predicate>,
    /// By key: its initial value, and all values that it had or that any transaction tried to write.
    initial: Vec<u32>,
    versions: Vec<BTreeSet<u32>>,
    is_stated: bool,
}

impl<'h> Table<'h> {
    /// `start` is the initial value of keys without an initial row, if it is known.
    pub(super) fn new(history: &'h History, start: Option<&Value>) -> Result<Self, Unsupported> {
        let all = || (0..).zip(history.operations().iter().chain(history.failures()));
        let (mut keys, mut values, mut predicates) = (Vec::new(), Vec::new(), Vec::new());
        let [mut key_ids, mut value_ids, mut predicate_ids]: [Ids; 3] = Default::default();
        let mut value = |value: &Value| intern(&mut values, &mut value_ids, value.clone());
        let (_, start_number) = (value(&Value::Nil), value(start.unwrap_or(&Value::Nil)));
        let items = || all().flat_map(|(_, op)| steps(op).into_iter().flatten());
        // A name in a map may stand for a number that only the rows of a result have.
        let found = items().filter_map(|step| entries(predicate_read(step)?.1, |_| false)).flatten();
        let numbers = found.map(|(key, ..)| key).filter(|key| key.as_int().is_some());
        let names: BTreeSet<&Value> = items().filter_map(parts).map(|(_, key, _)| key).chain(numbers).collect();
        let mut key = |name: &Value| intern(&mut keys, &mut key_ids, key_of_name(name, |key| names.contains(key)));
        let (mut rows, mut stated) = (Vec::new(), None);
        for (index, op) in all() {
            let wrong = |expected: &str, found: &Value| Unsupported(format!("expected {expected}, found {found}"));
            let table = |rows: &'h Value| {
                let rows = entries(rows, |_| false)?.into_iter().map(|(key, value, _)| Some((key, value?)));
                rows.collect::<Option<Vec<_>>>()
            };
            if !op.key.is_nil() {
                return Err(wrong("no key beside the steps of transactions with predicates", &op.key));
            }
            let mut row = Vec::new();
            match history.function(index) {
                "init" => {
                    let is_later =
                        |(at, other): (usize, &crate::history::Operation)| at == index || op.ret <= other.call;
                    if op.status != Status::Ok || stated.is_some() || !all().all(is_later) {
                        return Err(Unsupported("expected one `init` that returned before all transactions".into()));
                    }
                    let given = if op.input.is_nil() { &op.output } else { &op.input };
                    let given = table(given).ok_or_else(|| wrong("a map of rows in `init`", given))?;
                    stated = Some(Vec::from_iter(given.into_iter().map(|(name, it)| (key(name), value(it)))));
                }
                "txn" => {
                    for step in steps(op).ok_or_else(|| wrong("steps with the results of their reads", &op.input))? {
                        if let Some((action @ (Action::Read | Action::Write), name, it)) = parts(step) {
                            row.push(TableStep::Item(Step { key: key(name), value: value(it), action }));
                            continue;
                        }
                        let read = predicate_read(step).and_then(|(it, rows)| Predicate::parse(it).zip(table(rows)));
                        let expected = r#"a read, a write, or ["rp", true or ["=", v] or ["mod", m, r], rows]"#;
                        let (predicate, found) = read.ok_or_else(|| wrong(expected, step))?;
                        if op.status == Status::Ok {
                            let mut found = Vec::from_iter(found.into_iter().map(|(name, it)| (key(name), value(it))));
                            found.sort_unstable();
                            row.push(TableStep::Select(intern(&mut predicates, &mut predicate_ids, predicate), found));
                        }
                    }
                }
                other => return Err(Unsupported(format!("expected `txn` or `init`, found `{other}`"))),
            }
            rows.push(row);
        }
        let (mut initial, is_stated) = (vec![start_number; keys.len()], stated.is_some() || start.is_some());
        stated.into_iter().flatten().for_each(|(key, value)| initial[key as usize] = value);
        let versions = versions(&rows, &mut initial, is_stated);
        Ok(Self { history, rows, keys, values, predicates, initial, versions, is_stated })
    }

    fn matches(&self, predicate: u32, value: u32) -> bool {
        self.predicates[predicate as usize].matches(&self.values[value as usize])
    }

    /// A result that no level allows: it has a row that does not match, or lacks one that always did.
    pub(super) fn wrong_result(&self) -> Option<Counterexample> {
        let mut certain: BTreeMap<u32, Vec<u32>> = BTreeMap::new();
        for (from, row) in (0..).zip(&self.rows) {
            for step in row {
                let TableStep::Select(predicate, found) = step else { continue };
                let always =
                    |key: &u32| self.versions[*key as usize].iter().all(|value| self.matches(*predicate, *value));
                let certain =
                    certain.entry(*predicate).or_insert_with(|| (0..self.keys.len() as u32).filter(always).collect());
                let wrong = found.iter().find(|(_, value)| !self.matches(*predicate, *value));
                let missed = certain.iter().find(|key| found.binary_search_by_key(*key, |row| row.0).is_err());
                let (kind, summary, detail) = match (wrong, missed) {
                    (Some(&(key, value)), _) => {
                        let row = format!("{} = {}", bare(&self.keys[key as usize]), self.values[value as usize]);
                        (
                            "predicate-mismatch",
                            "a predicate read returned a row that does not match",
                            format!("found {row}"),
                        )
                    }
                    (None, Some(&key)) => {
                        let detail = format!("did not find {}", bare(&self.keys[key as usize]));
                        ("predicate-read-miss", "a predicate read missed a row of which every version matches", detail)
                    }
                    (None, None) => continue,
                };
                let all = steps(self.history.operation(from)).into_iter().flatten();
                let said = Vec::from_iter(all.filter_map(|step| step_words(step, true))).join(", ");
                let introduction = format!("T1 (process {}): {said}", self.history.process(from as usize));
                let predicate = format!("read where {}, but {detail}", self.predicates[*predicate as usize]);
                let evidence = Evidence { operation: from, subject: "T1".to_owned(), predicate };

                let steps = [("transaction", introduction), (kind, evidence.text())];
                let mut example = headline(kind, from, summary, &[evidence]);
                example.because.extend(steps.map(|(kind, text)| Because { kind, from, to: None, text }));
                return Some(Counterexample { operations: vec![from], ..example });
            }
        }
        None
    }

    /// What the last write of a key in a transaction, the only one that others may see, writes to its derived keys.
    fn derived_writes(&self, derived: &[(u32, u32)], value: u32, level: &Level) -> impl Iterator<Item = Step> {
        derived.iter().filter_map(move |&(key, predicate)| {
            let value = if self.matches(predicate, value) { value } else { NIL };
            (value == NIL || !level.allows_phantoms()).then_some(Step { key, value, action: Action::Write })
        })
    }

    /// The history with reads of items in place of predicate reads, as a level counts them.
    pub(super) fn lowered(&self, level: &Level) -> Result<History, Unsupported> {
        let too_large = || Unsupported(format!("the predicate reads cover more than {MAX_STEPS} rows in all"));
        if self.predicates.len().saturating_mul(self.keys.len()) > MAX_STEPS {
            return Err(too_large());
        }
        let stated = |key: usize| self.is_stated.then_some(self.initial[key]);
        let mut keys: Vec<(Value, Option<u32>)> =
            (0..self.keys.len()).map(|key| (self.keys[key].clone(), stated(key))).collect();
        // By key: its derived keys, each with the predicate.
        let mut derived: Vec<Vec<(u32, u32)>> = vec![Vec::new(); self.keys.len()];
        let mut absence = |predicate: u32, key: usize| {
            let others = Vec::from_iter(self.versions[key].iter().filter(|value| !self.matches(predicate, **value)));
            let is_initial = !self.matches(predicate, self.initial[key]);
            match others[..] {
                _ if !level.forbids.has(Anomaly::G1c) || others.len() == self.versions[key].len() => Absence::Free,
                _ if level.allows_phantoms() && is_initial => Absence::Free,
                [only] if !level.allows_phantoms() => Absence::Value(*only),
                _ => {
                    keys.push((self.keys[key].clone(), Some(if is_initial { NIL } else { self.initial[key] })));
                    derived[key].push((keys.len() as u32 - 1, predicate));
                    Absence::Derived(keys.len() as u32 - 1)
                }
            }
        };
        let absences: Vec<Vec<Absence>> = (0..self.predicates.len() as u32)
            .map(|predicate| (0..self.keys.len()).map(|key| absence(predicate, key)).collect())
            .collect();
        let (mut rows, mut count) = (Vec::with_capacity(self.rows.len()), 0);
        for row in &self.rows {
            let (mut made, mut own) = (Vec::new(), BTreeMap::new());
            let read = |key, value| Step { key, value, action: Action::Read };
            for step in row {
                match step {
                    TableStep::Item(step) => {
                        own.extend((step.action == Action::Write).then_some((step.key, step.value)));
                        made.push(*step);
                    }
                    TableStep::Select(predicate, found) => {
                        made.extend(found.iter().map(|&(key, value)| read(key, value)));
                        let others = (0..).zip(&absences[*predicate as usize]);
                        let others = others.filter(|(key, _)| found.binary_search_by_key(key, |row| row.0).is_err());
                        made.extend(others.filter_map(|(key, absence)| {
                            match (own.get(&key), *absence) {
                                (Some(&value), _) => (level.forbids.has(Anomaly::Internal)
                                    && self.matches(*predicate, value))
                                .then(|| read(key, NIL)),
                                (None, Absence::Free) => None,
                                (None, Absence::Value(value)) => Some(read(key, value)),
                                (None, Absence::Derived(key)) => Some(read(key, NIL)),
                            }
                        }));
                    }
                }
            }
            made.extend(
                own.into_iter().flat_map(|(key, value)| self.derived_writes(&derived[key as usize], value, level)),
            );
            count += made.len();
            if count > MAX_STEPS {
                return Err(too_large());
            }
            rows.push(made);
        }
        let mut lowered = Steps::lowered(rows, keys, self.values.clone());
        lowered.has_commit_versions = self.history.operations().iter().any(|op| commit_version(op).is_some());
        Ok(self.history.with_steps(lowered))
    }
}

/// By key: its initial value, and all that any transaction tried to write.
fn versions(rows: &[Vec<TableStep>], initial: &mut [u32], is_stated: bool) -> Vec<BTreeSet<u32>> {
    let mut versions: Vec<BTreeSet<u32>> = initial.iter().map(|value| BTreeSet::from([*value])).collect();
    for step in rows.iter().flatten() {
        if let TableStep::Item(Step { key, value, action: Action::Write }) = step {
            versions[*key as usize].insert(*value);
        }
    }
    // A value that was read but never written may be the initial one. The analysis then lets no level hold.
    for step in rows.iter().flatten().filter(|_| !is_stated) {
        let read = match step {
            TableStep::Item(step) => &[(step.key, step.value)][..],
            TableStep::Select(_, found) => found,
        };
        for &(key, value) in read.iter().filter(|(_, value)| *value != NIL) {
            if initial[key as usize] == NIL && versions[key as usize].insert(value) {
                initial[key as usize] = value;
            }
        }
    }
    versions
}
