//! Collects the histories and traces that the `html` page shows, if the [`Context`] asks for them.

use super::glance::exhibit_glance;
use crate::check::why::{Checked, Surroundings};
use crate::{Context, read_bytes};
use causet_analyses::overview::{self, Choice};
use causet_checkers::budget::Budget;
use causet_checkers::explain::words;
use causet_checkers::history::{History, OPEN, Status, Unstated, Value};
use causet_checkers::isolation::transaction_words;
use causet_checkers::order::Sort;
use causet_checkers::{Prepared, Query, prepare};
use causet_formats::sidenotes::WantedNotes;
use causet_lab::{Experiment, files};
use causet_report::outcome::{
    Answer, CheckResult, FaultWindow, OperationStatus, Report, ShownHistory, ShownKey, ShownMoment, ShownOperation,
    ShownStep, ShownTexts, ViolatingOperation, nearest_to_marks,
};
use causet_systems::sim::Run;
use causet_traces::conditions::ExceptionField;
use causet_traces::private::omitting;
use causet_traces::store::{PositionUnit, ReadPosition, SpanStore};
use foldhash::HashMap;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of operations of all histories with a violation, and of all others.
const OPERATIONS: usize = 200_000;
/// Maximum number of histories of each of the two kinds.
const HISTORIES: usize = 100;
/// Maximum length of an operation or a state, in characters.
const TEXT: usize = 400;
/// The limits of the search for the linearizations of one history: about a second.
const STEPS: u64 = 10_000_000;
const BYTES: u64 = 256 << 20;

const LINEARIZABLE: &str = "linearizable";
const TRACES: Choice = Choice { traces: 1_000, bytes: 10 << 20, latest: false };

impl Context {
    /// Whether anything is collected.
    pub fn has_page(&self) -> bool {
        self.exhibits().is_some()
    }

    /// Shows some of the traces that a report is about.
    pub(crate) fn exhibit_traces(&self, store: &SpanStore, report: &Report) {
        self.exhibit_traces_with_jobs(store, store, report);
    }

    /// Like [`Self::exhibit_traces`]. The waterfalls come from `with_jobs`, which also has the linked traces that continue these.
    pub(crate) fn exhibit_traces_with_jobs(&self, store: &SpanStore, with_jobs: &SpanStore, report: &Report) {
        if let Some(mut exhibits) = self.exhibits().filter(|_| self.stopped().is_none() && !store.is_empty()) {
            let mut glance = self.glance();
            exhibit_glance(store, &report.analysis, self.privacy(), &mut glance);
            overview::exhibit_traces(with_jobs, report, TRACES, self.privacy(), &mut exhibits, &mut glance);
            overview::exhibit_diagrams(
                store,
                report,
                &exhibits.traces,
                self.privacy(),
                self.stop(),
                &mut glance.diagrams,
            );
        }
    }

    /// The ids of the traces that were collected.
    pub(crate) fn exhibited_ids(&self) -> BTreeSet<u128> {
        let Some(exhibits) = self.exhibits() else { return BTreeSet::new() };
        exhibits.traces.iter().filter_map(|trace| u128::from_str_radix(&trace.id, 16).ok()).collect()
    }

    /// By span id, the attributes and exceptions in the first trace that was collected, perhaps with those of the resources.
    pub fn exhibited_attributes(&self, with_resources: bool) -> BTreeMap<String, BTreeMap<String, String>> {
        let mut by_span = BTreeMap::new();
        let Some(exhibits) = self.exhibits() else { return by_span };

        for span in exhibits.traces.iter().take(1).flat_map(|trace| &trace.spans) {
            let of_resource = exhibits.resources[span.resource].iter().filter(|_| with_resources);
            let notes = (!span.notes.is_empty()).then(|| ("(note)".to_owned(), span.notes.join("; ")));
            let of_events = span.events.iter().flat_map(|(_, _, pairs)| pairs);
            let of_exception = of_events.filter(|(key, _)| ExceptionField::named(key).is_some());

            let all = of_exception.chain(of_resource).chain(&span.attributes).cloned().chain(notes).collect();
            by_span.insert(span.id.clone(), all);
        }
        by_span
    }

    /// Shows faults in the history of an input. `times` gives the call and the return of an operation by their clock.
    pub(crate) fn exhibit_faults(
        &self,
        input: &str,
        windows: &[FaultWindow],
        times: impl Fn(&ShownHistory, &ShownOperation) -> Option<(i64, Option<i64>)>,
    ) {
        let Some(mut exhibits) = self.exhibits().filter(|_| !windows.is_empty()) else { return };
        for history in exhibits.histories.iter_mut().filter(|history| history.input == input) {
            let times: BTreeMap<u32, _> = history.operations.iter().map(|op| (op.index, times(history, op))).collect();
            history.note_faults(windows, |operation| times[&operation.index]);
        }
    }

    /// Shows a history that was checked, with the faults that its file records.
    pub(crate) fn exhibit_check(
        &self,
        checked: &Checked<'_>,
        surroundings: &Surroundings<'_>,
        prepared: Option<&Prepared<'_>>,
        witness: Option<Vec<u32>>,
        report: &Report,
    ) {
        let results = &report.results;
        // An archive is not decompressed again for each history that holds.
        let is_cheap = surroundings.file.is_some_and(|(path, _)| path.is_file());
        let is_violated = results.iter().any(|result| result.answer == Answer::Violated);
        if !self.exhibit_history(checked.history, checked.carrier, results, prepared, witness) {
            return;
        }

        let marked = crate::check::faults::marked(checked.history);
        if !marked.is_empty() {
            self.exhibit_faults(&results[0].input, &marked, |_, shown| {
                let operation = checked.history.operation(shown.index);
                Some((operation.call, (operation.ret != OPEN).then_some(operation.ret)))
            });
        } else if is_cheap || is_violated {
            // An explanation warns of what is unreadable.
            let notes = surroundings.sidenotes(self, WantedNotes::Faults, &mut Vec::new());
            self.exhibit_faults(&results[0].input, &notes.faults, |_, operation| operation.times());
        }
    }

    /// Shows the history of a simulated run as its file has it.
    pub(crate) fn exhibit_simulation(&self, experiment: &Experiment, run: &Run, results: &[CheckResult]) {
        let Some(first) = results.first().filter(|_| self.has_page()) else { return };
        let faults = &files::windows(experiment.cluster(), run);
        let mut bytes = Vec::new();
        let written = files::write_history(experiment, run, &mut bytes);
        let data = written.map(|()| read_bytes("history.jsonl", &bytes, &Self::default())).unwrap_or_default();

        for (_, history) in data.histories {
            // On disk, the folder of the run says that these are nanoseconds.
            let unstated = Unstated { time_unit: false, ..history.unstated() };
            let history = history.with_unstated(unstated);
            let model = results.iter().find(|result| result.property == LINEARIZABLE).map(|result| &*result.model);
            let query = Query { model, ..Query::default() };
            self.exhibit_history(
                &history,
                None,
                results,
                model.and_then(|_| prepare(&history, &query).ok()).as_ref(),
                None,
            );
            self.exhibit_faults(&first.input, faults, |_, operation| operation.times());
        }
    }

    /// Shows a history with the results of its checks. With `prepared`, it gets linearizations. Returns whether there was
    /// room for it.
    fn exhibit_history(
        &self,
        history: &History,
        spans: Option<&SpanStore>,
        results: &[CheckResult],
        prepared: Option<&Prepared<'_>>,
        witness: Option<Vec<u32>>,
    ) -> bool {
        let (Some(mut exhibits), Some(CheckResult { check, input, .. })) = (self.exhibits(), results.first()) else {
            return false;
        };
        let operations = results.iter().flat_map(|result| &result.counterexamples).flat_map(|one| &one.operations);
        let indices: BTreeMap<_, _> =
            operations.filter_map(|op| Some(((op.index, op.call), locate(history, op)?))).collect();
        let marked: BTreeSet<usize> = indices.values().map(|index| *index as usize).collect();
        let is_alike = |shown: &&ShownHistory| shown.indices.is_empty() == marked.is_empty();
        let alike: Vec<usize> = exhibits.histories.iter().filter(is_alike).map(|one| one.operations.len()).collect();
        // A violation always gets its surroundings.
        let room = OPERATIONS.saturating_sub(alike.iter().sum()).max(marked.len().min(10) * 200);
        let is_known = exhibits.histories.iter().any(|shown| shown.check == *check && shown.input == *input);
        if is_known || room == 0 || alike.len() >= HISTORIES || history.len() + history.failed() == 0 {
            return false;
        }
        let groups = prepared.and_then(Prepared::groups);
        let (mut shown, keys) = copy(history, spans, &marked, room, groups.as_ref());
        if let Some((prepared, result)) = prepared.zip(results.iter().find(|one| one.property == LINEARIZABLE)) {
            let key = |index: u32| object_of(index, history, groups.as_ref());
            let mut orders: HashMap<&Value, Vec<u32>> = HashMap::default();
            if let Some(witness) = witness {
                witness.into_iter().for_each(|index| orders.entry(key(index)).or_default().push(index));
            } else {
                let found = self.linearizations(prepared, result).into_iter().flatten();
                orders.extend(found.filter_map(|order| Some((key(*order.first()?), order))));
            }
            self.linearize(&mut shown, &keys, orders, prepared, result);
        }
        exhibits.histories.push(ShownHistory { check: check.clone(), input: input.clone(), indices, ..shown });
        true
    }

    /// The order of each object in the linearization that `--witness` would write, if it is found quickly.
    fn linearizations(&self, prepared: &Prepared<'_>, result: &CheckResult) -> Option<Vec<Vec<u32>>> {
        let steps = Some(STEPS / result.partitions.max(1));
        let budget = Budget { stop: self.stop().clone(), steps, bytes: Some(BYTES), ..Budget::default() };
        (result.answer == Answer::Holds && !result.is_per_key())
            .then(|| prepared.linearizations_of_objects(&budget).ok())?
    }

    /// Adds the order and the states of each key, the violated ones first, unless they disagree with the verdict: that may
    /// allow for clocks, or for another initial state. `orders` are those of the witness; other keys are searched.
    fn linearize(
        &self,
        shown: &mut ShownHistory,
        keys: &[&Value],
        mut orders: HashMap<&Value, Vec<u32>>,
        prepared: &Prepared<'_>,
        result: &CheckResult,
    ) {
        let violated: BTreeSet<&Value> =
            result.counterexamples.iter().map(|example| example.partition.as_deref().unwrap_or(&Value::Nil)).collect();
        if prepared.keys().eq([&Value::Nil]) && keys != [&Value::Nil] || result.answer == Answer::Unknown {
            return;
        }
        let mut places = vec![None; shown.total as usize];
        (0_u32..).zip(&shown.operations).for_each(|(place, op)| places[op.index as usize] = Some(place));
        let mut keys: Vec<(usize, &Value)> = keys.iter().copied().enumerate().collect();
        keys.order_by_number(|(_, key)| !violated.contains(key));
        let mut left = STEPS;
        for (at, key) in keys {
            let budget =
                Budget { stop: self.stop().clone(), steps: Some(left), bytes: Some(BYTES), ..Budget::default() };
            let mut meter = budget.meter();
            let replay = match orders.remove(key) {
                Some(order) => prepared.replay_order(key, order, &mut meter),
                None => prepared.replay(key, &mut meter),
            };
            left = left.saturating_sub(meter.steps());
            if let Some(replay) = replay.filter(|replay| replay.stuck.is_some() == violated.contains(key)) {
                (shown.keys[at].initial, shown.keys[at].stuck) = (Some(cut(replay.initial)), replay.stuck);
                for ((index, state), number) in replay.steps.into_iter().zip(0..) {
                    if let Some(place) = places[index as usize] {
                        shown.steps[place as usize] = Some(ShownStep { number, state: shown.texts.add(&cut(state)) });
                    }
                }
            }
            if left == 0 {
                break;
            }
        }
    }
}

/// The index of an operation of a counterexample. The simulator checks parts of its history, which have other indices.
fn locate(history: &History, operation: &ViolatingOperation) -> Option<u32> {
    let is_it = |at: &usize| {
        history.time_ns(*at).map(|(call, _)| call) == operation.call_ns && history.function(*at) == operation.function
    };
    let all = 0..history.len() + history.failed();
    let own = Some(operation.index as usize).filter(|at| all.contains(at));
    own.into_iter().chain(all).find(is_it).map(|at| at as u32)
}

/// The key of an operation, or the name of its group of keys.
fn object_of<'h>(index: u32, history: &'h History, groups: Option<&BTreeMap<u32, &'h Value>>) -> &'h Value {
    groups.and_then(|groups| groups.get(&index).copied()).unwrap_or(&history.operation(index).key)
}

/// At most `most` operations around the marked ones, and their keys, or their `groups` of keys that are checked together.
fn copy<'h>(
    history: &'h History,
    spans: Option<&SpanStore>,
    marked: &BTreeSet<usize>,
    most: usize,
    groups: Option<&BTreeMap<u32, &'h Value>>,
) -> (ShownHistory, Vec<&'h Value>) {
    let mut order: Vec<usize> = history.by_call().collect();
    order.order_by_number(|at| history.operation(*at as u32).call);
    let total = order.len() as u64;
    let mut keep = nearest_to_marks(&order.iter().map(|at| marked.contains(at)).collect::<Vec<_>>(), most).into_iter();
    order.retain(|_| keep.next() == Some(true));
    let key_of = |at: usize| object_of(at as u32, history, groups);
    let mut numbers: HashMap<&Value, u32> = HashMap::default();
    order.iter().for_each(|at| _ = numbers.insert(key_of(*at), 0));
    let keys = Vec::from_iter(BTreeSet::from_iter(numbers.keys().copied()));
    numbers.extend(keys.iter().copied().zip(0..));

    let mut texts = ShownTexts::default();
    let operation = |at: usize| {
        let (op, times) = (history.operation(at as u32), history.stated_time_ns(at));
        let position = history.position(at);
        let place = position.filter(|_| spans.is_none()).and_then(|bits| ReadPosition::from_bits(bits).get());
        let of_transaction = transaction_words(&op.input, op.status, &op.output).filter(|_| !history.joins_keys());
        let label = of_transaction.unwrap_or_else(|| words(history, at as u32));
        ShownOperation {
            index: at as u32,
            process: op.process,
            key: numbers[key_of(at)],
            label: texts.add(&cut(label)),
            status: match op.status {
                Status::Ok => OperationStatus::Ok,
                Status::Info => OperationStatus::Info,
                Status::Fail => OperationStatus::Fail,
            },
            call: ShownMoment { position: op.call, time_ns: times.map(|(call, _)| call) },
            ret: (op.ret != OPEN).then(|| ShownMoment {
                position: op.ret,
                time_ns: times.map(|(_, ret)| ret).filter(|ret| *ret != OPEN),
            }),
            line: place.filter(|(unit, _)| *unit == PositionUnit::Line).map(|(_, line)| line),
            span: spans.zip(position).map(|(spans, at)| spans.span(at as usize).id()),
            is_marked: marked.contains(&at),
        }
    };
    let key = |key: &&Value| ShownKey {
        name: if key.is_nil() { String::new() } else { cut(key.to_string()) },
        ..ShownKey::default()
    };
    let operations: Vec<ShownOperation> = order.into_iter().map(operation).collect();
    let shown = ShownHistory {
        total,
        steps: vec![None; operations.len()],
        operations,
        texts,
        processes: history.processes().iter().map(|name| cut(name.to_owned())).collect(),
        keys: keys.iter().map(key).collect(),
        ..ShownHistory::default()
    };
    (shown, keys)
}

/// Omits the middle of a long text: a state that grows changes at one of its ends.
fn cut(text: String) -> String {
    if text.len() <= TEXT {
        return text;
    }
    omitting(&text, text.floor_char_boundary(TEXT / 2)..text.ceil_char_boundary(text.len() - TEXT / 2), " … ")
}
