//! `causet run --shrink` and `--replay`: runs that follow a schedule.

use super::schedule::ScheduleFile;
use super::{Arguments, Setup, perform, setup};
use crate::cli::args::words;
use crate::cli::{limits, passwords};
use causet_harness::runner::{Conducted, HISTORY_FILE, OutFolder, RunSchedule, SCHEDULE_FILE, TrialPlan};
use causet_pipeline::Context;
use causet_pipeline::quoted;
use causet_pipeline::systems::shrink_run::{ViolatedRun, shrink_run};
use causet_report::outcome::{Answer, InputError, RemarkKind, Report};
use clap::{Args, FromArgMatches};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The ids of the options that the file of a replay decides.
pub(super) const OPTIONS_OF_THE_FILE: [&str; 18] = [
    "nodes",
    "faults",
    "latency",
    "topology",
    "property",
    "model",
    "model_command",
    "model_option",
    "model_timeout",
    "clients",
    "duration",
    "rate",
    "keys",
    "op_timeout",
    "settle",
    "fault_command",
    "fault_interval",
    "seed",
];
/// In the folder of the run: the files of the present try.
const SCRATCH_FOLDER: &str = ".shrink";

fn following(schedule: &RunSchedule, mut setup: Setup) -> Result<Setup, String> {
    setup.test.trial.replay(schedule, &setup.cluster.nodes())?;
    Ok(setup)
}

/// Runs the schedule of a file until it has a violation, or as often as the file says.
pub(super) fn replay(path: &Path, given: &Arguments, context: &Context) -> Result<Report, String> {
    let in_file = |error: String| format!("{}: {error}", path.display());
    let file = ScheduleFile::read(path).map_err(in_file)?;
    let is_replaced = given.system.is_some() || given.bin.is_some();
    if !is_replaced && !given.system_words().is_empty() {
        return Err(
            "with --replay, --storage, --mutant, --option and --beyond need SYSTEM, which replaces that of the file"
                .to_owned(),
        );
    }
    let system = if is_replaced { given.system_words() } else { file.system.clone() };
    let mut args = parse(file.options.iter().chain(&system)).map_err(in_file)?;
    args.shrink = given.shrink;
    args.replay.clone_from(&given.replay);
    args.fsync_keeps_names |= given.fsync_keeps_names;
    args.trial.out.clone_from(&given.trial.out);
    args.trial.reporting = given.trial.reporting.clone();
    let (schedule, mut runs) = (file.schedule(), 0);
    loop {
        let setup = following(&schedule, setup(&args)?).map_err(in_file)?;
        let history = setup.test.trial.out.join(HISTORY_FILE).display().to_string();
        let mut report = perform(Setup { caveat: None, ..setup }, &args, context)?;
        runs += 1;
        if runs == file.runs || report.answer() != Some(Answer::Holds) {
            let text =
                format!("run {runs} of at most {} of {}; it tests only this schedule", file.runs, path.display());
            report.remark(&history, RemarkKind::Assumption, [text]);
            return Ok(report);
        }
    }
}

/// What a schedule tests, if that can be seen without using up a pipe.
#[cfg(target_os = "linux")]
pub(super) fn system_of(path: &Path) -> Option<String> {
    let file = path.is_file().then(|| ScheduleFile::read(path))?.ok()?;
    parse(file.options.iter().chain(&file.system)).ok()?.system
}

fn parse<'a>(words: impl Iterator<Item = &'a String>) -> Result<Arguments, String> {
    let command = Arguments::augment_args(clap::Command::new("run").no_binary_name(true).disable_help_flag(true));
    let problem = |error: clap::Error| {
        let text = error.to_string();
        text.trim_start_matches("error: ").split("\n\n").next().unwrap_or_default().to_owned()
    };
    let matches = command.try_get_matches_from(words).map_err(problem)?;
    let is_given = |id: &&str| matches.value_source(id) == Some(clap::parser::ValueSource::CommandLine);
    let foreign = ["shrink", "replay", "out", "report", "open", "limit", "inconclusive", "allow_empty", "exit_zero"];
    let superseded = ["duration", "rate", "keys", "fault_interval"];
    match foreign.into_iter().chain(superseded).find(is_given) {
        Some(id) => Err(format!("--{} can't be an option of a schedule", id.replace('_', "-"))),
        None => Arguments::from_arg_matches(&matches).map_err(problem),
    }
}

/// If the run has a violation, writes the smallest schedule with which it comes back, and adds that to the report.
pub(super) fn shrink(
    (trial, run): (&TrialPlan, &Conducted),
    args: &Arguments,
    budget: Duration,
    context: &Context,
    report: &mut Report,
) {
    let Some(result) = report.results.iter().find(|result| result.answer == Answer::Violated) else { return };
    let (scratch, path) = (unused_scratch_folder(&trial.out), trial.out.join(SCHEDULE_FILE));
    let try_out = |schedule: &RunSchedule, context: &Context| {
        let Setup { mut test, mut cluster, source, .. } = following(schedule, setup(args)?)?;
        (test.trial.out, test.trial.seed) = (scratch.clone(), trial.seed);
        test.tries_stronger = false;
        let mut run = test.record(&mut *cluster, source, context)?;
        // Only a property is shrunk, so the spans need no search for races.
        run.has_server_spans = false;
        Ok(test.check(run, context))
    };
    let violated = ViolatedRun { schedule: run.schedule(), begin_ns: run.begin_ns(), result };
    let (schedule, mut shrunk, error) = limits::to_its_end(|| shrink_run(&violated, &try_out, budget, context));
    shrunk.file = path.display().to_string();
    match error {
        Some(error) => report.remark(&shrunk.file, RemarkKind::Warning, [format!("shrinking ended early: {error}")]),
        None => drop(std::fs::remove_dir_all(&scratch)),
    }
    let hidden = |words: Vec<String>| words.into_iter().map(passwords::hidden).collect();
    let file = ScheduleFile::new(hidden(args.system_words()), hidden(args.option_words(trial.seed)), schedule, &shrunk);
    let claim = OutFolder::claim_for_replay(&trial.out, &[SCHEDULE_FILE], args.replay.as_deref());
    if let Err(message) = claim.map_err(|error| error.to_string()).and_then(|_claim| file.write(&path)) {
        return report.errors.push(InputError { path: shrunk.file, position: None, message });
    }
    report.next.push(format!("causet run --replay {}", quoted(&shrunk.file)));
    if let Some(run) = &mut report.run {
        run.shrunk = Some(shrunk);
    }
}

/// It is deleted afterwards, so it must be new.
fn unused_scratch_folder(out: &Path) -> PathBuf {
    let mut folder = out.join(SCRATCH_FOLDER);
    while folder.symlink_metadata().is_ok() {
        folder.as_mut_os_string().push("_");
    }
    folder
}

impl Arguments {
    /// The words of the command line that say what is tested.
    fn system_words(&self) -> Vec<String> {
        let single = [
            ("bin", self.bin.as_ref().map(|bin| bin.display().to_string())),
            ("mutant", self.mutant.clone()),
            ("storage", self.storage.clone()),
        ];
        let options =
            words(single.into_iter().chain(self.option.iter().map(|option| ("option", Some(option.clone())))));
        let flags = [("--beyond", self.beyond), ("--", !self.arguments.is_empty())];
        let flags = flags.into_iter().filter(|(_, is_given)| *is_given).map(|(flag, _)| flag.to_owned());
        let arguments = self.arguments.iter().map(|argument| argument.to_string_lossy().into_owned());
        self.system.iter().cloned().chain(options).chain(flags).chain(arguments).collect()
    }

    fn option_words(&self, seed: u64) -> Vec<String> {
        let options = [
            ("workload", self.workload.clone()),
            ("nodes", self.nodes.map(|nodes| nodes.to_string())),
            ("faults", self.faults.clone()),
            ("latency", self.latency.map(|latency| format!("{latency:?}"))),
            ("topology", self.topology.map(|topology| topology.id().to_owned())),
        ];
        let flag = self.fsync_keeps_names.then(|| "--fsync-keeps-names".to_owned());
        words(options).chain(flag).chain(self.trial.words(seed)).collect()
    }
}
