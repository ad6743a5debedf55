//! Orders the operations of histories by their recorded times: those of one history whose lines are in another order, or
//! those of several files that are one history.

use crate::Data;
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, OPEN, Status};
use causet_checkers::order::Sort;
use causet_formats::UNNAMED_PROCESS;
use causet_report::outcome::{InputAccount, RemarkKind};
use causet_traces::store::ReadPosition;
use std::collections::BTreeMap;
use std::path::Path;

/// A history, its name, and the number of its file among the inputs of the store.
struct Part<'a> {
    history: &'a History,
    name: &'a str,
    file: Option<usize>,
}

fn has_times(history: &History) -> bool {
    history.len() + history.failed() == 0 || history.time_ns(0).is_some()
}

/// The first and the last call of a history.
pub(super) fn period(history: &History) -> Option<(i64, i64)> {
    let calls = || (0..history.len()).filter_map(|index| Some(history.time_ns(index)?.0));
    calls().min().zip(calls().max())
}

/// Says so if the times of one part are so much larger than those of another that their units or clocks must differ.
fn other_units(parts: &[Part<'_>]) -> Option<String> {
    const SECOND: i64 = 1_000_000_000;
    let periods = || parts.iter().filter_map(|part| Some((period(part.history)?, part.name)));
    let ((_, end), early) = periods().min_by_key(|((_, end), _)| *end)?;
    let ((start, _), late) = periods().max_by_key(|((start, _), _)| *start)?;
    (start >= SECOND && start / 500 >= end).then(|| {
        format!(
            "the times of {late} are over 500 times those of {early}; `time-unit` in [history] sets one unit for all"
        )
    })
}

/// One history of all parts; the second value says why it may be wrong.
fn by_time(parts: &[Part<'_>]) -> (History, Option<String>) {
    let mut files: BTreeMap<&str, usize> = BTreeMap::new();
    parts.iter().flat_map(|part| part.history.processes().iter()).for_each(|name| *files.entry(name).or_default() += 1);
    let operations = parts.iter().flat_map(|part| part.history.by_call().map(move |index| (part, index)));
    let mut operations: Vec<_> =
        operations.filter_map(|(part, index)| Some((part.history.time_ns(index)?, part, index))).collect();
    operations.order_by_number(|((call, _), ..)| *call);
    let untimed = parts.iter().find(|part| !has_times(part.history));
    let mut doubt = untimed.map(|part| format!("{} has events without a time, which can't be merged", part.name));
    doubt = doubt.or_else(|| other_units(parts));
    let mut builder = HistoryBuilder::new();
    parts
        .iter()
        .find_map(|part| part.history.initial())
        .into_iter()
        .for_each(|value| builder.set_initial(value.clone()));
    builder.set_whole_values(parts.iter().all(|part| part.history.has_whole_values()));
    parts.iter().flat_map(|part| part.history.marked_faults()).for_each(|fault| builder.mark_fault(fault.clone()));
    let unstated = builder.unstated_mut();
    unstated.absent_value = parts.iter().any(|part| part.history.unstated().absent_value);
    unstated.pairs = parts.iter().any(|part| part.history.unstated().pairs);
    unstated.time_unit = parts.iter().any(|part| part.history.unstated().time_unit);
    for ((call, ret), Part { history, name, file }, index) in operations {
        let (operation, own) = (history.operation(index as u32), history.process(index));
        // Each client may count its processes from 0.
        let process =
            if files[own] > 1 || own == UNNAMED_PROCESS && parts.len() > 1 { &format!("{name}:{own}") } else { own };
        let position = history.position(index).map(ReadPosition::from_bits).unwrap_or_default();
        builder.set_position(
            file.filter(|_| position.input().is_none()).map_or(position, |file| position.in_input(file)).to_bits(),
        );
        builder.set_fields(history.fields(index).clone());
        let completion = match operation.status {
            Status::Ok => Completion::Ok(operation.output.clone()),
            Status::Fail => Completion::Fail,
            Status::Info => Completion::Info,
        };
        let (key, input, function) = (operation.key.clone(), operation.input.clone(), history.function(index));
        let ret = Some(ret).filter(|ret| *ret != OPEN || operation.status == Status::Ok);
        if let Err(bad) = builder.operation(Complete { process, function, key, input, call, ret, completion }) {
            doubt.get_or_insert_with(|| format!("by the times in {name}, {bad}"));
        }
    }
    (builder.finish(), doubt)
}

/// A history in the order of its times, if they give a valid one.
pub(super) fn in_order_of_time(history: &History) -> Option<History> {
    let (ordered, doubt) = by_time(&[Part { history, name: "", file: None }]);
    doubt.is_none().then_some(ordered)
}

impl Data {
    /// The histories with these paths, as one.
    pub(super) fn merged_from(&self, paths: &[&str]) -> Self {
        let is_chosen = |path: &String| paths.contains(&&**path);
        let chosen = || self.histories.iter().filter(|(input, _)| is_chosen(&self.inputs[*input].path));
        let mut data = Self {
            inputs: chosen().map(|(input, _)| self.inputs[*input].clone()).collect(),
            histories: chosen().map(|(_, history)| history.clone()).enumerate().collect(),
            unread: self.unread.iter().filter(|(path, _)| is_chosen(path)).cloned().collect(),
            unread_fields: self.unread_fields.iter().filter(|field| is_chosen(&field.input)).cloned().collect(),
            omitted_results: self.omitted_results.clone(),
            ..Self::default()
        };
        data.omitted_results.retain(|path, _| is_chosen(path));
        data.merge_histories();
        data
    }

    /// Orders each history by its times.
    pub(crate) fn order_by_time(&mut self) {
        for (input, history) in &mut self.histories {
            let account = &mut self.inputs[*input];
            if has_times(history) {
                let doubt;
                (*history, doubt) = by_time(&[Part { history, name: &account.path, file: None }]);
                doubt.into_iter().for_each(|doubt| account.skipped.push("the whole history", doubt));
            } else {
                let text = "not all events have a time, so their lines are their order".to_owned();
                self.notes.push((account.path.clone(), RemarkKind::Warning, text));
            }
        }
    }

    /// Replaces all histories by one, whose account is [`Data::merged`].
    pub(crate) fn merge_histories(&mut self) {
        let [(first, _), _, ..] = self.histories[..] else { return };
        let paths: Vec<&Path> = self.histories.iter().map(|(input, _)| Path::new(&self.inputs[*input].path)).collect();
        let folder = paths[0]
            .ancestors()
            .find(|folder| paths.iter().all(|path| path.starts_with(folder)))
            .unwrap_or(Path::new(""));
        let files: BTreeMap<&String, usize> = self.spans.inputs().iter().zip(0..).collect();
        let parts = self.histories.iter().zip(&paths).map(|((input, history), path)| Part {
            history,
            name: path.strip_prefix(folder).ok().and_then(Path::to_str).unwrap_or_default(),
            file: files.get(&self.inputs[*input].path).copied(),
        });
        let (history, doubt) = by_time(&parts.collect::<Vec<_>>());
        let mut whole = InputAccount { path: folder.join("*").display().to_string(), ..InputAccount::default() };
        // Also a file of which nothing could be read belongs to the history.
        for input in self.inputs.iter().filter(|input| input.spans == 0) {
            let mut skipped = input.skipped.clone();
            skipped.map_positions(|position| format!("{}, {position}", input.path));
            whole.skipped.append(skipped);
        }
        doubt.into_iter().for_each(|doubt| whole.skipped.push("the whole history", doubt));
        self.errors.iter().for_each(|error| whole.skipped.push(&error.path, &error.message));
        self.notes.iter_mut().for_each(|(input, ..)| input.clone_from(&whole.path));
        for (input, unread) in &mut self.unread {
            unread.position = format!("{}, {}", std::mem::replace(input, whole.path.clone()), unread.position);
        }
        let most_doubtful = self.omitted_results.iter().min_by_key(|(_, omitted)| omitted.is_null_or_zero);
        if let Some((input, omitted)) = most_doubtful {
            let mut omitted = omitted.clone();
            omitted.read.position = format!("{input}, {}", omitted.read.position);
            self.omitted_results.insert(whole.path.clone(), omitted);
        }
        for field in &mut self.unread_fields {
            field.position = format!("{}, {}", std::mem::replace(&mut field.input, whole.path.clone()), field.position);
        }
        self.traces.retain(|traces| traces.spans > 0);
        (self.histories, self.merged) = (vec![(first, history)], Some(whole));
    }
}
