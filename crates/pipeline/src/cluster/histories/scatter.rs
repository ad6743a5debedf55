//! The first round of a check: sends each operation to the partition of its key, and an outline of each history to the driver.

use super::rows::{Preamble, Row, SentValue, Times, partition};
use crate::Data;
use crate::check::readings::times::runs_backwards;
use crate::cluster::splits::Split;
use crate::cluster::to_block;
use causet_checkers::history::{History, Operation, Status, Value};
use causet_formats::OmittedResult;
use causet_traces::store::ReadPosition;
use foldhash::{HashMap, HashSet};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::hash::{Hash, Hasher};

/// The number of first operations among the specimens.
const FIRST_SPECIMENS: usize = 20;
/// Histories have a few dozen shapes of operations, unless their values have no common structure. Beyond so many, the items
/// of lists no longer count, so that a rare boolean or null is still among the specimens.
const MAX_SPECIMENS: usize = 1000;
const HOT_KEYS: usize = 4;

/// The operations of one history of a split that belong to one partition.
#[derive(Serialize, Deserialize)]
pub(super) struct Block {
    pub part: PartId,
    /// The files that positions refer to.
    pub files: Vec<String>,
    pub rows: Vec<Row>,
}

/// The number of a split, and of a history in it: an archive has several.
pub(super) type PartId = (usize, usize);

/// What the driver knows of a split.
#[derive(Serialize, Deserialize)]
pub(super) struct Scattered {
    pub has_spans: bool,
    pub outlines: Vec<Outline>,
}

/// What the driver knows of a history in a split.
#[derive(Serialize, Deserialize)]
pub(super) struct Outline {
    pub input: String,
    pub is_of_run: bool,
    pub declares_promises: bool,
    pub runs_backwards: bool,
    pub omitted_result: Option<OmittedResult>,
    /// See [`OmittedResult::writes_zero`].
    pub writes_zero: bool,
    /// Whether equal timestamps may connect its keys.
    pub has_ties: bool,
    pub preamble: Preamble,
    /// Without the failed ones.
    pub operations: u64,
    pub pending: u64,
    pub failed: u64,
    /// By partition: the number of rows, if there are any.
    pub sent: Vec<(usize, u64)>,
    /// An operation of each shape, the first ones and the last one: enough to infer the model.
    pub specimens: Vec<Row>,
    /// The keys with the most operations.
    pub hot_keys: Vec<(SentValue, u64)>,
    /// The names of its processes, if histories are to be merged.
    pub processes: Vec<String>,
}

pub(super) fn scatter(
    split: &Split,
    data: &mut Data,
    partitions: usize,
    merges: bool,
    blocks: &mut Vec<(usize, Vec<u8>)>,
) -> Scattered {
    let mut outlines = Vec::new();
    for (number, (input, history)) in data.histories.iter().enumerate() {
        let account = &mut data.inputs[*input];
        let (mut rows, mut outline) = divide(history, split, partitions);
        if split.is_range() && rows.iter().flatten().any(|row| row.times != Times::Same) {
            account
                .skipped
                .push("the whole history", "events among complete operations: their orders can't be compared");
            rows.clear();
            outline.specimens.clear();
        }
        for (partition, rows) in rows.into_iter().enumerate().filter(|(_, rows)| !rows.is_empty()) {
            outline.sent.push((partition, rows.len() as u64));
            let block = Block { part: (split.number, number), files: data.spans.inputs().to_vec(), rows };
            blocks.push((partition, to_block(&block)));
        }
        if merges {
            outline.processes = history.processes().iter().map(str::to_owned).collect();
        }
        let is_of_run = data.origins.contains_key(&account.path);
        let omitted_result = data.omitted_results.get(&account.path).cloned();
        outlines.push(Outline { input: account.path.clone(), is_of_run, omitted_result, ..outline });
    }
    Scattered { has_spans: !data.spans.is_empty(), outlines }
}

fn divide(history: &History, split: &Split, partitions: usize) -> (Vec<Vec<Row>>, Outline) {
    let mut outline = Outline {
        input: String::new(),
        is_of_run: false,
        declares_promises: history.declares_promises(),
        runs_backwards: !split.is_range() && runs_backwards(history),
        omitted_result: None,
        writes_zero: OmittedResult::writes_zero(history),
        has_ties: history.has_ties_between_keys(),
        preamble: Preamble::of(history),
        operations: 0,
        pending: 0,
        failed: 0,
        sent: Vec::new(),
        specimens: Vec::new(),
        hot_keys: Vec::new(),
        processes: Vec::new(),
    };
    let header_lines = split.header_lines();
    let is_own = |at: &usize| {
        let line = || ReadPosition::from_bits(history.position(*at)?).get();
        header_lines == 0 || line().is_none_or(|(_, line)| line > header_lines)
    };
    let mut rows: Vec<Vec<Row>> = vec![Vec::new(); partitions];
    let (mut keys, mut shapes) = (HashMap::<&Value, (usize, u64)>::default(), HashSet::default());
    let mut first_outputs = HashMap::<u32, &Value>::default();
    let mut own = history.by_call().filter(is_own).peekable();
    while let Some(at) = own.next() {
        let operation = history.operation(at as u32);
        let count = if operation.status == Status::Fail { &mut outline.failed } else { &mut outline.operations };
        let row = Row::new(history, at, *count);
        *count += 1;
        outline.pending += u64::from(operation.status == Status::Info);
        let depth = if shapes.len() < MAX_SPECIMENS { 2 } else { 0 };
        // A result that never changes is only an acknowledgment.
        let differs = operation.status == Status::Ok
            && *first_outputs.entry(operation.function).or_insert(&operation.output) != &operation.output;
        let is_new = shapes.len() < 2 * MAX_SPECIMENS && shapes.insert((shape(operation, &row, depth), differs));
        if is_new || outline.specimens.len() < FIRST_SPECIMENS || own.peek().is_none() {
            outline.specimens.push(row.clone());
        }
        let (to, count) = keys.entry(&operation.key).or_insert_with(|| (partition(&operation.key, partitions), 0));
        *count += 1;
        rows[*to].push(row);
    }
    let hot = causet_report::statistics::sorted(keys.into_iter().map(|(key, (_, count))| (Reverse(count), key)));
    outline.hot_keys = hot.into_iter().take(HOT_KEYS).map(|(Reverse(count), key)| (key.into(), count)).collect();
    (rows, outline)
}

/// A hash of what models and readers of results distinguish in an operation.
fn shape(operation: &Operation, row: &Row, depth: u32) -> u64 {
    fn add(value: &Value, depth: u32, hasher: &mut impl Hasher) {
        std::mem::discriminant(value).hash(hasher);
        match value {
            Value::Bool(value) => value.hash(hasher),
            Value::Int(number) => number.signum().hash(hasher),
            Value::Str(text) => text.trim_start_matches(':').eq_ignore_ascii_case("ok").hash(hasher),
            Value::Map(pairs) if depth > 0 => pairs.iter().take(3).for_each(|(name, _)| name.as_str().hash(hasher)),
            Value::List(items) if depth > 0 => items.iter().take(3).for_each(|item| add(item, depth - 1, hasher)),
            _ => {}
        }
    }
    let mut hasher = std::hash::DefaultHasher::new();
    let is_reversed = row.time_ns().is_some_and(|(call, ret)| ret < call);
    (operation.function, operation.status, operation.input == operation.output, is_reversed).hash(&mut hasher);
    add(&operation.input, depth, &mut hasher);
    add(&operation.output, depth, &mut hasher);
    hasher.finish()
}
