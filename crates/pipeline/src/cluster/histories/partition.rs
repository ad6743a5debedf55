//! Checks the keys of one partition, and reports operations by their index and place in the whole history.

use super::rows::{self, Row, SentValue, Times};
use super::scatter::{Block, PartId};
use crate::check::request::Source;
use crate::cluster::splits::Shift;
use crate::cluster::{Task, from_block};
use crate::{CheckOptions, Context};
use causet_checkers::guesses::Guessing;
use causet_checkers::history::{History, Value};
use causet_checkers::key_verdicts::KeyedExample;
use causet_checkers::names::renamed;
use causet_checkers::order::Sort;
use causet_checkers::{OpenStart, Query, prepare};
use causet_report::outcome::{CheckResult, InputError, Remark, UnreadField, Violation};
use causet_traces::causal::place;
use causet_traces::store::ReadPosition;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// With a guess, a violation is already known, so hard keys must not delay the result.
const GUESS_STEPS: u64 = 1 << 22;

/// How to check one history. Everything that needs the whole history to infer is stated.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Plan {
    pub input: String,
    pub known_as: String,
    pub model: String,
    pub properties: Vec<String>,
    /// The fields that the reader did not understand.
    pub fields: Vec<UnreadField>,
    /// Whether Jepsen defines what its values are.
    pub is_of_jepsen: bool,
    /// As the input states it.
    pub preamble: rows::Preamble,
    /// Whether deletes return whether they found the key.
    pub deletes_find: bool,
    /// The model options that state other meanings of results.
    pub settings: Vec<(String, SentValue)>,
    pub start: TriedStart,
    /// Whether the parts are different files that are ordered by their times.
    pub is_merged: bool,
    /// The names of processes that mean another client in each of the merged files.
    pub shared_processes: BTreeSet<String>,
    pub parts: Vec<Part>,
}

/// The start from which a round checks all keys.
#[derive(Clone, Serialize, Deserialize)]
pub(super) enum TriedStart {
    Default,
    Common(SentValue),
    OfEachKey,
}

/// A range or a file of a history.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Part {
    pub id: PartId,
    pub input: String,
    /// Its path below the common folder of the merged files.
    pub name: String,
    pub shift: Shift,
    /// The indices in the whole history of its first operation that did not fail, and of the first that did.
    pub first_indices: [u64; 2],
}

/// What a partition says about one plan.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Checked {
    pub rows: u64,
    /// One for each property.
    pub results: Vec<PartResult>,
    /// If a result depends on the other partitions: an operation of each kind. Together they may test what no part does.
    pub examples: Vec<Row>,
    pub remarks: Vec<Remark>,
    pub unread_fields: Vec<UnreadField>,
    pub errors: Vec<InputError>,
}

#[derive(Serialize, Deserialize)]
pub(super) struct PartResult {
    pub result: CheckResult,
    /// The initial values that its first violated key suggests.
    pub proposed_starts: Vec<SentValue>,
}

pub(super) fn check(request: &CheckOptions, plans: &[Plan], task: &Task<'_>) -> Result<Vec<Checked>, String> {
    let mut blocks: BTreeMap<PartId, &[u8]> = BTreeMap::new();
    for bytes in task.blocks {
        // The id is the first field.
        if blocks.insert(from_block(bytes)?, bytes).is_some() {
            return Err(format!("the cluster repeated data: partition {} received a block twice", task.number));
        }
    }
    plans.iter().map(|plan| Gathered::new(plan, &blocks)?.check(plan, request, task.context)).collect()
}

/// The operations of one history in this partition.
#[derive(Default)]
struct Gathered {
    /// With indices in the whole history, and positions that refer to `files`.
    rows: Vec<Row>,
    files: Vec<String>,
}

impl Gathered {
    fn new(plan: &Plan, blocks: &BTreeMap<PartId, &[u8]>) -> Result<Self, String> {
        let mut all = Self::default();
        for part in &plan.parts {
            let Some(bytes) = blocks.get(&part.id) else { continue };
            let Block { files, rows, .. } = from_block(bytes)?;
            let own = all.files.len();
            all.files.push(part.input.clone());
            all.files.extend(files);
            for mut row in rows {
                row.index += part.first_indices[usize::from(row.has_failed())];
                let position = part.shift.position(ReadPosition::from_bits(row.position));
                row.position = position.in_input(own + position.input().map_or(0, |file| file + 1)).to_bits();
                if let Some(times) = row.time_ns().filter(|_| plan.is_merged) {
                    ((row.call, row.ret), row.times) = (times, Times::Same);
                    if plan.shared_processes.contains(&row.process) {
                        row.process = format!("{}:{}", part.name, row.process);
                    }
                }
                all.rows.push(row);
            }
        }
        if plan.is_merged {
            all.rows.order_by_number(|row| row.call);
        }
        Ok(all)
    }

    fn check(&self, plan: &Plan, request: &CheckOptions, context: &Context) -> Result<Checked, String> {
        let (options, program) = (request, request.program.as_ref());
        if self.rows.is_empty() {
            return Ok(Checked::default());
        }
        let history = plan.history(&self.rows)?;
        let mut options =
            CheckOptions { model: Some(plan.model.clone()), properties: plan.properties.clone(), ..options.clone() };
        if !plan.settings.is_empty() {
            options.steps = Some(options.steps.map_or(GUESS_STEPS, |steps| steps.min(GUESS_STEPS)));
            options.model_options.retain(|(given, _)| plan.settings.iter().all(|(name, _)| name != given));
        }
        let mut implied = Vec::from_iter(plan.settings.iter().map(|(name, value)| (name.clone(), value.value())));
        implied.extend(plan.deletes_find.then(|| ("deletes".to_owned(), "found".into())));

        let source = Source {
            input: &plan.input,
            known_as: &plan.known_as,
            model_options: &implied,
            guessing: match &plan.start {
                TriedStart::Default => Guessing::Nothing,
                TriedStart::Common(start) => Guessing::CommonStart(start.value()),
                TriedStart::OfEachKey => Guessing::OwnStarts,
            },
            program,
            fields: if plan.is_of_jepsen && plan.fields.is_empty() { None } else { Some(&plan.fields) },
            ..Source::default()
        };
        let mut report = options.judge(&history, &source, context);
        // The position of an error of the model is that of a row here.
        report.errors.iter_mut().for_each(|error| error.position = None);

        let is_open = report.results.iter().any(CheckResult::awaits_other_parts);
        let examples = if is_open { rows::one_of_each_kind(&self.rows) } else { Vec::new() };
        let mut results = Vec::new();
        for mut result in report.results {
            let proposed_starts = match result.counterexamples.first().filter(|_| program.is_none()) {
                Some(first) => proposed_starts(&history, plan, &[&implied[..], &options.model_options].concat(), first),
                None => Vec::new(),
            };
            result.counterexamples.iter_mut().for_each(|example| self.relocate(example, &history));
            results.push(PartResult { result, proposed_starts });
        }
        Ok(Checked {
            rows: self.rows.len() as u64,
            results,
            examples,
            remarks: report.remarks,
            unread_fields: report.unread_fields,
            errors: report.errors,
        })
    }

    fn relocate(&self, example: &mut Violation, history: &History) {
        let row = |index: u64| &self.rows[history.position(index as usize).expect("rows are numbered") as usize];
        for operation in &mut example.operations {
            let row = row(operation.index);
            let position = ReadPosition::from_bits(row.position);
            let file = position.input().and_then(|file| self.files.get(file));
            operation.place = file.zip(position.get()).map(|(file, (unit, number))| place(file, unit, number));
            operation.index = row.index;
            operation.call = row.call;
            operation.ret = operation.ret.map(|_| row.ret);
        }
        let steps = example.because.iter_mut().flat_map(|step| [Some(&mut step.from), step.to.as_mut()]).flatten();
        steps.chain(&mut example.failed_at).for_each(|index| *index = row(*index).index);
        if let Some(conclusion) = &mut example.conclusion {
            let relocate = |index: &mut u32| *index = row((*index).into()).index as u32;
            conclusion.cited_mut().flatten().for_each(relocate);
            relocate(&mut conclusion.operation);
        }
    }
}

fn proposed_starts(history: &History, plan: &Plan, options: &[(String, Value)], example: &Violation) -> Vec<SentValue> {
    let query = Query { model: Some(&plan.model), options, ..Query::default() };
    let Ok(prepared) = prepare(history, &query) else { return Vec::new() };
    let proposals = OpenStart::of(&prepared).map(|open| open.proposals(&prepared, example.key()));
    proposals.iter().flatten().map(SentValue::from).collect()
}

impl Plan {
    /// Whether some of its operations are enough to test a property.
    pub(super) fn is_tested_by(&self, rows: &[Row], property: &str, request: &CheckOptions) -> bool {
        let Ok(history) = self.history(rows) else { return false };
        let query = Query { model: Some(&self.model), options: &request.model_options, ..Query::default() };
        prepare(&history, &query).is_ok_and(|prepared| prepared.open_question(property).is_none())
    }

    fn history(&self, rows: &[Row]) -> Result<History, String> {
        let history = rows::history(rows, &self.preamble)?;
        Ok(renamed(&history, Some(&self.model)).map_or(history, |(renamed, _)| renamed))
    }
}
