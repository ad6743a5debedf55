//! Decides on the driver what needs a whole history: its model, its properties, and whether it can be split by key at all.
//!
//! A history is not split if partitions could interpret it differently: if the meaning of the results of writes or
//! deletes, of versions, or of `false` would be inferred, or if it depends on other keys whether a pending write wrote
//! null. If equal timestamps connect keys, the verdict is only "linearizable per key".

use super::partition::{Part, Plan, TriedStart};
use super::rows::{self, Row};
use super::scatter::{Outline, PartId, Scattered};
use crate::check::clients::ClientFiles;
use crate::check::request::{Source, known_as};
use crate::check::workload::Workload;
use crate::cluster::splits::{Shift, Survey};
use crate::{CheckOptions, Context, Data};
use causet_checkers::guesses::{Ambiguity, StartOption};
use causet_checkers::history::{History, Operation, Status, Value};
use causet_checkers::models::{self, ModelEntry};
use causet_checkers::names::renamed;
use causet_checkers::{OpenStart, Query, prepare, properties};
use causet_formats::{OmittedResult, UNNAMED_PROCESS};
use causet_report::outcome::{InputAccount, InputState, RemarkKind, Report};
use causet_report::units::show_count;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// The properties that hold for a history exactly if they hold for each key.
const LOCAL_PROPERTIES: [&str; 8] = [
    "linearizable",
    "regular",
    "safe",
    "bounded-staleness",
    "eventual",
    "strong-eventual",
    "durable",
    "counter-bounds",
];
/// A key with fewer operations does not hold up a run.
const MIN_HOT_OPERATIONS: u64 = 10_000;

/// A history that the partitions are to check.
#[derive(Clone)]
pub(super) struct Planned {
    pub plan: Plan,
    /// By partition: the number of rows.
    pub sent: Vec<u64>,
    /// Whether equal timestamps may connect keys of different partitions.
    pub has_ties: bool,
    /// The option that sets the initial state, unless that is known.
    pub open_start: Option<StartOption>,
    pub ambiguities: Vec<Ambiguity>,
    /// Why a violation may be due to the way in which reads are recorded.
    pub mismatched_reads: Option<String>,
    /// A read without a result, if it may mean something else than null.
    pub omitted_result: Option<OmittedResult>,
}

/// Refuses the options that need all keys together.
pub(super) fn refuse_options(options: &CheckOptions) -> Result<(), String> {
    if !options.order.trusts_times() {
        return Err(refusal("uncertain clocks and the causal order tie the operations of all keys together"));
    }
    if options.fail_fast {
        return Err(refusal("--fail-fast takes the keys in their order"));
    }
    let mut ids = options.properties.iter().map(|name| properties::find(name).map_or(&**name, |entry| entry.id));
    if let Some(id) = ids.find(|id| !LOCAL_PROPERTIES.contains(id)) {
        let local = LOCAL_PROPERTIES.join(", ");
        return Err(format!(
            "{}. Split by key are: {local}",
            refusal(&format!("`{id}` is not decided by each key alone"))
        ));
    }
    match options.model.as_deref().and_then(models::find).filter(|model| !model.per_key) {
        Some(model) => Err(refusal(&format!("an operation of the model `{}` may touch several keys", model.id))),
        None => Ok(()),
    }
}

/// Refuses a model of the user's that the executors can't start, or whose parts are not the keys.
pub(super) fn refuse_program(request: &CheckOptions, context: &Context) -> Result<(), String> {
    match &request.program {
        Some(program) if program.is_parent() => Err(refusal("the model is on standard input and output")),
        Some(program) if request.try_out(program, context)? => {
            Err(refusal(&format!("{} has its own `partition`", program.described())))
        }
        _ => Ok(()),
    }
}

fn refusal(reason: &str) -> String {
    format!("{reason}, so this can't be checked in parts; `causet check` does it on one machine")
}

struct Piece {
    id: PartId,
    shift: Shift,
    outline: Outline,
}

/// The plans for the histories that need a search. The results of the others, and all remarks, go into the report.
pub(super) fn plan(
    request: &CheckOptions,
    survey: Survey<Scattered>,
    partitions: usize,
    context: &Context,
) -> Result<(Report, Vec<Planned>, OtherReadings), String> {
    let Survey { mut data, contents, shifts, .. } = survey;
    if contents.iter().any(|split| split.has_spans) {
        let path = data.inputs.iter().find(|input| input.spans > 0).map_or("an input", |input| input.path.as_str());
        let why = refusal("operations are extracted from all traces together");
        return Err(format!("{path} has traces: {why}. If they have no operations, omit them with --ignore GLOB"));
    }
    let mut pieces = Vec::new();
    for (split, (scattered, shift)) in contents.into_iter().zip(shifts).enumerate() {
        let outlines = scattered.outlines.into_iter().enumerate();
        pieces.extend(outlines.map(|(number, outline)| Piece { id: (split, number), shift, outline }));
    }
    let mut files: Vec<&[Piece]> = pieces.chunk_by(|a, b| a.outline.input == b.outline.input).collect();
    let accounts: BTreeMap<&str, usize> = data.inputs.iter().map(|input| &*input.path).zip(0..).collect();
    for file in &files {
        let specimens: Vec<Row> = file.iter().flat_map(|piece| piece.outline.specimens.clone()).collect();
        let Outline { input, preamble, .. } = &file[0].outline;
        data.histories.push((accounts[&**input], rows::history(&specimens, preamble)?));
    }
    if context.reading().merges && files.len() > 1 {
        data.merge_histories();
        files = vec![&pieces[..]];
    }
    let mut report = data.report("check");
    // A file without operations has a result too, which does not pass.
    let with_history: BTreeSet<usize> = data.histories.iter().map(|(input, _)| *input).collect();
    for (at, account) in data.inputs.iter().enumerate().filter(|_| data.merged.is_none()) {
        if (account.state == InputState::Read || !account.format.is_empty()) && !with_history.contains(&at) {
            report.append(crate::check(&Data { traces: vec![account.clone()], ..Data::default() }, request, context));
        }
    }
    let (mut planned, mut others) = (Vec::new(), OtherReadings::default());
    for ((input, specimens), pieces) in data.histories.iter().zip(files) {
        let account = data.merged.as_ref().unwrap_or(&data.inputs[*input]);
        for (_, kind, text) in data.notes.iter().filter(|(path, ..)| *path == account.path) {
            report.remark(&account.path, *kind, [text.clone()]);
        }
        let (unread, fields) = (data.unread_in(&account.path), data.unread_fields_in(&account.path));
        let is_of_jepsen = data.is_of_jepsen(account);
        let as_in_jepsen = is_of_jepsen.then(|| request.as_in_jepsen(&account.path, &mut report)).flatten();
        let request = as_in_jepsen.as_ref().unwrap_or(request);
        let has_order = is_of_jepsen || data.merged.is_some() || context.reading().mapping.states_order();
        if !has_order && pieces.iter().any(|piece| piece.outline.runs_backwards) {
            others.unordered.push(account.path.clone());
        }

        let whole = Whole { account, pieces, unread, fields, is_merged: data.merged.is_some() };
        if let Some(plan) =
            whole.plan(request, specimens, context, &mut report).map_err(|why| format!("{}: {why}", account.path))?
        {
            let mut sent = vec![0; partitions];
            pieces.iter().flat_map(|piece| &piece.outline.sent).for_each(|(partition, rows)| sent[*partition] += rows);
            let hot = whole.hot_keys(partitions);
            // Before the check, which such a key may end.
            hot.iter().for_each(|text| context.warn(&format!("{}: {text}", account.path)));
            report.remark(&account.path, RemarkKind::Warning, hot);
            let is_divided = sent.iter().filter(|rows| **rows > 0).count() > 1;
            let has_ties = is_divided && pieces.iter().any(|piece| piece.outline.has_ties);

            // A model of the user's makes no guesses.
            let query = Query { model: Some(&plan.model), options: &request.model_options, ..Query::default() };
            let renamed = renamed(specimens, query.model).map(|(renamed, _)| renamed);
            let prepared =
                prepare(renamed.as_ref().unwrap_or(specimens), &query).ok().filter(|_| request.program.is_none());
            let open_start = prepared.as_ref().and_then(OpenStart::of).map(|open| open.option);
            let ambiguities = prepared.as_ref().map(Ambiguity::all_in).unwrap_or_default();
            let mismatched_reads = prepared.as_ref().and_then(|it| it.mismatched_reads()).map(str::to_owned);
            let omitted_result = prepared.and_then(|_| whole.omitted_result(request));
            planned.push(Planned { plan, sent, has_ties, open_start, ambiguities, mismatched_reads, omitted_result });
        }
    }

    if !request.are_separate {
        let mut clients = ClientFiles::default();
        clients.add(&data);
        others.unmerged = clients.of_one_run().into_iter().map(str::to_owned).collect();
    }
    Ok((report, planned, others))
}

/// The paths of the histories that can be read in a second way. A cluster does not try it, so their verdicts are unknown.
#[derive(Default)]
pub(super) struct OtherReadings {
    /// Their times run backwards.
    pub unordered: Vec<String>,
    /// They may be one run.
    pub unmerged: Vec<String>,
}

/// A history in its pieces.
struct Whole<'a> {
    account: &'a InputAccount,
    pieces: &'a [Piece],
    unread: Option<String>,
    fields: Vec<causet_report::outcome::UnreadField>,
    is_merged: bool,
}

impl Whole<'_> {
    fn total(&self, count: fn(&Outline) -> u64) -> u64 {
        self.pieces.iter().map(|piece| count(&piece.outline)).sum()
    }

    fn omitted_result(&self, request: &CheckOptions) -> Option<OmittedResult> {
        let all = self.pieces.iter().filter_map(|piece| Some((piece, piece.outline.omitted_result.as_ref()?)));
        let (piece, most_doubtful) = all.min_by_key(|(_, omitted)| omitted.is_null_or_zero)?;

        let mut omitted = most_doubtful.clone();
        omitted.read.position = piece.shift.text(&omitted.read.position);
        if self.is_merged {
            omitted.read.position = format!("{}, {}", piece.outline.input, omitted.read.position);
        }
        let writes_zero = self.pieces.iter().any(|piece| piece.outline.writes_zero);
        omitted.is_ambiguous(writes_zero, &request.model_options).then_some(omitted)
    }

    fn plan(
        &self,
        request: &CheckOptions,
        specimens: &History,
        context: &Context,
        report: &mut Report,
    ) -> Result<Option<Plan>, String> {
        let (input, mut options) = (&self.account.path, request.clone());
        if self.pieces.iter().any(|piece| piece.outline.is_of_run) || request.of_recorded_run(input, report).is_some() {
            return Err(refusal("the history of a test run is checked as a whole for what its workload promises"));
        }
        if request.follows_workload && self.pieces.iter().any(|piece| piece.outline.declares_promises) {
            return Err(refusal("operations that declare their own `promise` may tie keys together"));
        }
        if specimens.has_whole_values() && self.account.ignored.nemesis > 0 {
            return Err(refusal("whether a marked fault was tested depends on all keys"));
        }
        if request.program.is_none() && specimens.functions().find("txn").is_some() {
            return Err(refusal("transactions tie keys together"));
        }
        let (known_as, lost) = (known_as(&options.folder, input), self.account.lost().filter(|_| !options.lenient));
        if let Some(program) = request.program.as_ref().filter(|_| lost.is_none() && !specimens.is_empty()) {
            return Ok(Some(self.planned(known_as, program.name(), options.properties, specimens)));
        }
        let (renamed, assumption) = renamed(specimens, options.model.as_deref()).unzip();
        let specimens = renamed.as_ref().unwrap_or(specimens);
        if specimens.joins_keys() {
            return Err(refusal("listings and other operations on several keys tie keys together"));
        }
        let workload = Workload::of(specimens, None, &options, request.follows_workload);
        report.remark(input, RemarkKind::Assumption, assumption.into_iter().chain(workload.assumptions));
        if !workload.properties.is_empty() {
            options.properties = workload.properties;
        }
        let query = Query { model: options.model.as_deref(), options: &options.model_options, ..Query::default() };
        let prepared = prepare(specimens, &query).ok();
        let model = prepared.as_ref().and_then(|prepared| models::find(prepared.model()));
        let model = model.filter(|_| crate::check::unread::obstacle(&self.fields, context).is_none());
        refuse_unstated_versions(model.filter(|_| lost.is_none() && self.unread.is_none()), &options)?;
        // A partition may see only results that look like acknowledgments.
        let unread = self.unread.clone().or_else(|| Some(prepared?.unread_results()?.to_owned()));
        if let Some(model) = model.filter(|_| lost.is_none() && self.unread.is_none()) {
            refuse_unstated_results(specimens, model, &options)?;
        }
        let Some(model) = model.filter(|_| lost.is_none() && unread.is_none() && !specimens.is_empty()) else {
            // The answer needs no search, so it is that for the specimens.
            let source =
                Source { input, known_as: &known_as, lost, unread, fields: Some(&self.fields), ..Source::default() };
            let mut judged = options.judge(specimens, &source, context);
            for result in &mut judged.results {
                result.operations = self.total(|outline| outline.operations);
                result.pending = self.total(|outline| outline.pending);
            }
            report.append(judged);
            return Ok(None);
        };
        options.model = Some(model.id.to_owned());
        refuse_options(&options)?;
        refuse_ambiguous_false(specimens, model, &options)?;
        refuse_ambiguous_null(specimens, model)?;
        let deletes_find = deletes_find(specimens, model, &options)?;
        Ok(Some(Plan { deletes_find, ..self.planned(known_as, model.id.to_owned(), options.properties, specimens) }))
    }

    fn planned(&self, known_as: String, model: String, properties: Vec<String>, specimens: &History) -> Plan {
        Plan {
            input: self.account.path.clone(),
            known_as,
            model,
            properties,
            fields: self.fields.clone(),
            is_of_jepsen: self.account.format.starts_with("jepsen"),
            preamble: rows::Preamble::of(specimens),
            deletes_find: false,
            settings: Vec::new(),
            start: TriedStart::Default,
            is_merged: self.is_merged,
            shared_processes: self.shared_processes(),
            parts: self.parts(),
        }
    }

    /// Each client may count its processes from 0, or not name them at all.
    fn shared_processes(&self) -> BTreeSet<String> {
        let mut shared = BTreeSet::from([UNNAMED_PROCESS.to_owned()]);
        let mut first_files: BTreeMap<&str, &str> = BTreeMap::new();
        for piece in self.pieces {
            let file = piece.outline.input.as_str();
            for process in &piece.outline.processes {
                let first: &str = first_files.entry(process.as_str()).or_insert(file);
                if first != file {
                    shared.insert(process.clone());
                }
            }
        }
        shared
    }

    fn parts(&self) -> Vec<Part> {
        // The path of a merged history is `FOLDER/*`.
        let folder = Path::new(&self.account.path).parent().unwrap_or(Path::new(""));
        let mut next = [0, self.total(|outline| outline.operations)];
        let part = |Piece { id, shift, outline }: &Piece| {
            let first_indices = next;
            next = [next[0] + outline.operations, next[1] + outline.failed];
            let input = outline.input.as_str();
            let name = Path::new(input).strip_prefix(folder).ok().and_then(Path::to_str).unwrap_or(input);
            Part { id: *id, input: input.to_owned(), name: name.to_owned(), shift: *shift, first_indices }
        };
        self.pieces.iter().map(part).collect()
    }

    /// Names the keys that have more operations than two partitions should.
    fn hot_keys(&self, partitions: usize) -> Vec<String> {
        let mut counts: BTreeMap<Value, u64> = BTreeMap::new();
        for (key, count) in self.pieces.iter().flat_map(|piece| &piece.outline.hot_keys) {
            *counts.entry(key.value()).or_default() += count;
        }
        let total = self.total(|outline| outline.operations + outline.failed);
        counts.retain(|_, count| *count >= MIN_HOT_OPERATIONS && *count > 2 * total / partitions as u64);
        let text = |(key, count): (Value, u64)| {
            let (count, total) = (show_count(count), show_count(total));
            format!("the key {key} is hot: it has at least {count} of {total} operations, and one task checks them all")
        };
        counts.into_iter().map(text).collect()
    }
}

fn states(options: &CheckOptions, option: &str) -> bool {
    options
        .model_options
        .iter()
        .any(|(name, value)| name == option && !matches!(value.as_str(), Some("auto" | "unchecked" | "refused")))
}

/// The kind of versions is inferred from all keys.
fn refuse_unstated_versions(model: Option<&ModelEntry>, options: &CheckOptions) -> Result<(), String> {
    if model.is_none_or(|model| model.id != "versioned-kv") || options.model.is_some() && states(options, "versions") {
        return Ok(());
    }
    Err("the history has versions, and their kind can't be inferred in parts; state it with --model versioned-kv and \
         --model-option versions=counted, versions=increasing or versions=opaque"
        .to_owned())
}

/// Whether deletes certainly say whether they found the key: one of them, on any key, returned false.
fn deletes_find(specimens: &History, model: &ModelEntry, options: &CheckOptions) -> Result<bool, String> {
    if states(options, "deletes") || model.options.iter().all(|option| option.name != "deletes") {
        return Ok(false);
    }
    let deletes = specimens.operations().iter().filter(|op| specimens.functions().get(op.function) == "delete");
    let mut outputs = deletes.map(|op| &op.output).filter(|output| !output.is_nil());
    let is_plain = |output: &&Value| {
        output.as_bool().is_some() || output.as_str().is_some_and(|text| text.eq_ignore_ascii_case("ok"))
    };
    match outputs.clone().find(|output| !is_plain(output)) {
        None => Ok(outputs.any(|output| *output == Value::Bool(false))),
        Some(output) => Err(format!(
            "`delete` returns values such as {output}, and what they mean can't be inferred in parts; state it with \
             --model-option deletes=found, deletes=previous or deletes=ignored"
        )),
    }
}

fn has_boolean_input(specimens: &History) -> bool {
    specimens.operations().iter().any(|operation| matches!(operation.input, Value::Bool(_)))
}

/// A change that returned `false` was refused, unless any key has a boolean input. A partition sees only its own keys.
fn refuse_ambiguous_false(specimens: &History, model: &ModelEntry, options: &CheckOptions) -> Result<(), String> {
    if states(options, "results") || !has_boolean_input(specimens) {
        return Ok(());
    }
    for operation in specimens.operations() {
        let name = specimens.functions().get(operation.function);
        if operation.status == Status::Ok && matches!(operation.output, Value::Bool(false)) && model.can_refuse(name) {
            return Err(refusal(&format!(
                "booleans are written and `{name}` returns false: whether that means \"refused\" depends on all keys"
            )));
        }
    }
    Ok(())
}

/// A change with a null input that never returned has an unrecorded value, unless its function wrote null to any key.
fn refuse_ambiguous_null(specimens: &History, model: &ModelEntry) -> Result<(), String> {
    for function in model.functions {
        // A shape is `INPUT` or `INPUT → RESULT`. The `add` of a set is a change that may have a result.
        let is_change = !function.shape.contains('→') || function.name == "add";
        let input = function.shape.split('→').next().unwrap_or_default();
        let takes_value = !input.is_empty() && !input.contains("null");
        let number = specimens.functions().find(function.name);
        let has_null = |status: Status| {
            specimens
                .operations()
                .iter()
                .any(|op| Some(op.function) == number && op.status == status && op.input.is_nil())
        };
        if is_change && takes_value && has_null(Status::Ok) && has_null(Status::Info) {
            return Err(refusal(&format!(
                "a `{}` of null never returned: whether null is its value depends on all keys",
                function.name
            )));
        }
    }
    Ok(())
}

/// What the results of writes mean is inferred from all of them, and partitions could disagree.
fn refuse_unstated_results(specimens: &History, model: &ModelEntry, options: &CheckOptions) -> Result<(), String> {
    if states(options, "results") || model.options.iter().all(|option| option.name != "results") {
        return Ok(());
    }
    let has_booleans = has_boolean_input(specimens);
    let has_result = |operation: &&Operation| {
        let is_write = matches!(specimens.functions().get(operation.function), "write" | "put" | "add");
        let is_plain = match &operation.output {
            Value::Nil | Value::Bool(true) => true,
            Value::Bool(false) => !has_booleans,
            Value::Str(text) if text.trim_start_matches(':').eq_ignore_ascii_case("ok") => true,
            output => *output == operation.input,
        };
        is_write && operation.status == Status::Ok && !is_plain
    };
    match specimens.operations().iter().find(has_result) {
        None => Ok(()),
        Some(operation) => Err(format!(
            "`{}` returns values such as {}, and what they mean can't be inferred in parts; state it with --model-option \
             results=previous, results=new or results=ignored",
            specimens.functions().get(operation.function),
            operation.output
        )),
    }
}
