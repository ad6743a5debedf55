//! Files of different clients, which may be one run.
//!
//! Unless the user has said which is right, they are also checked as one. The common verdict stands, and any other is unknown.

use super::faults::is_simulated;
use super::merge::period;
use super::request::CheckOptions;
use crate::{Context, Data};
use causet_checkers::Doubt;
use causet_checkers::key_verdicts::{Keys, Withheld};
use causet_report::outcome::{Answer, CheckResult, Report, Uncertainty};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// Later times are from a clock that did not start with the run, so that files which overlap were recorded together.
const SHARED_CLOCK: i64 = 1_000_000_000;

/// Who recorded a history, and when.
#[derive(Clone)]
struct ClientFile {
    path: String,
    processes: BTreeSet<String>,
    first_call: i64,
    last_call: i64,
}

/// The histories of a check that may be parts of a larger one.
#[derive(Default)]
pub(crate) struct ClientFiles(Vec<ClientFile>);

impl ClientFiles {
    /// Adds those of some data. The history of a run that a tool has recorded is whole, and one without times can't be merged.
    pub(crate) fn add(&mut self, data: &Data) {
        for (input, history) in data.histories.iter().filter(|_| data.merged.is_none()) {
            let input = &data.inputs[*input];
            let is_whole =
                data.is_of_jepsen(input) || data.may_be_of_run(&input.path) || is_simulated(Path::new(&input.path));
            let Some((first_call, last_call)) = period(history).filter(|_| !is_whole) else { continue };

            let processes = history.processes().iter().map(str::to_owned).collect();
            self.0.push(ClientFile { path: input.path.clone(), processes, first_call, last_call });
        }
    }

    /// The paths of those that may be one run: all, if no two have a process in common, or else those with one process each.
    pub(crate) fn of_one_run(&self) -> Vec<&str> {
        let names = || self.0.iter().flat_map(|file| &file.processes);
        let are_disjoint = BTreeSet::from_iter(names()).len() == names().count();
        let files = Vec::from_iter(self.0.iter().filter(|file| are_disjoint || file.processes.len() == 1));

        // Each client may call itself 0.
        let overlap = |one: &ClientFile, other: &ClientFile| {
            let start = one.first_call.max(other.first_call);
            one.first_call != other.first_call && (SHARED_CLOCK..one.last_call.min(other.last_call)).contains(&start)
        };
        let are_different = files.windows(2).any(|two| two[0].processes != two[1].processes || overlap(two[0], two[1]));
        files.iter().filter(|_| are_different).map(|file| &*file.path).collect()
    }
}

impl CheckOptions {
    /// Weighs the results of this check against those of the histories of the data as one run.
    pub(crate) fn weigh_clients_in(&self, data: &Data, context: &Context, report: &mut Report) {
        let mut files = ClientFiles::default();
        files.add(data);
        self.weigh_clients(&files, |paths, _| Some(data.merged_from(paths)), context, report);
    }

    /// The same for any files. `merge` gives the data of some as one history, unless they can't be read again.
    pub(crate) fn weigh_clients(
        &self,
        files: &ClientFiles,
        merge: impl Fn(&[&str], &Context) -> Option<Data>,
        context: &Context,
        report: &mut Report,
    ) {
        if self.are_separate {
            return;
        }

        let context = &context.silent().with_reading(|reading| reading.merges = true);
        let as_one =
            |paths: &[&str]| merge(paths, context).map(|data| crate::check(&data, &self.for_verdict(), context));
        let is_error = |merged: &Report| merged.answer() == Some(Answer::Error);

        let paths = files.of_one_run();
        if !paths.is_empty() {
            let merged = as_one(&paths);
            if !merged.as_ref().is_some_and(is_error) {
                return self.weigh_run(&paths, merged.as_ref(), report);
            }
        }

        // The files are not all of one system, but those of one model may be.
        let own = report.results.iter().filter(|result| result.check == self.name);
        let model_of = BTreeMap::from_iter(own.map(|result| (result.input.clone(), result.model.clone())));
        for model in BTreeSet::from_iter(model_of.values()) {
            let group = files.0.iter().filter(|file| model_of.get(&file.path) == Some(model));
            let group = ClientFiles(group.cloned().collect());
            let paths = group.of_one_run();
            if !paths.is_empty() {
                self.weigh_run(&paths, as_one(&paths).filter(|merged| !is_error(merged)).as_ref(), report);
            }
        }
    }

    /// Weighs the results of some files against their report as one run, which is unknown if there is none.
    fn weigh_run(&self, paths: &[&str], merged: Option<&Report>, report: &mut Report) {
        let paths = BTreeSet::from_iter(paths.iter().copied());
        let is_part = |result: &CheckResult| result.check == self.name && paths.contains(&*result.input);
        let together = merged.map_or(Answer::Unknown, |merged| worst(&merged.results));
        let apart = worst(report.results.iter().filter(|result| is_part(result)));
        if together != apart {
            let (files, apart, together) = (paths.len(), apart.id(), together.id());
            let text = format!(
                "the verdict on {files} files is `{apart}` if they are separate runs, and `{together}` if they are one"
            );
            withhold(report, is_part, Doubt::UnmergedClients, |_| text.clone());
        }
    }
}

/// The verdict of some results. Those that only explain the list of all levels have no part in it.
fn worst<'a>(results: impl IntoIterator<Item = &'a CheckResult>) -> Answer {
    let results = Vec::from_iter(results);
    let has_counting = results.iter().any(|result| result.counts);
    let counting = results.iter().filter(|result| result.counts || !has_counting);
    counting.map(|result| result.answer).max().unwrap_or(Answer::Empty)
}

/// Withholds all verdicts on some inputs. `describe` has the id of the verdict that one had.
pub(crate) fn withhold(
    report: &mut Report,
    is_doubted: impl Fn(&CheckResult) -> bool,
    doubt: Doubt,
    describe: impl Fn(&str) -> String,
) {
    // What is unknown for another reason stays so under either answer.
    let is_open = |result: &CheckResult| result.is_definite() || result.awaits_other_parts();
    for result in report.results.iter_mut().filter(|result| is_doubted(result) && is_open(result)) {
        report.why.retain(|why| why.input != result.input);
        result.withhold(Keys::All, Withheld::Both, Uncertainty::asking(doubt, &describe(result.answer.id())));
    }
}
