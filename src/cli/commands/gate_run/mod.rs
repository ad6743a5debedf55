//! `causet gate --run`: runs a command, and gates the spans and histories that it produces.

mod assertions;
mod environment;
mod folder;
mod histories;
mod recorder;
mod recording;

use super::init;
use crate::cli::args::Configuration;
use causet_analyses::compare::structure::{MergedFile, StructureFile};
use causet_collect::Arrivals;
use causet_gate::config::DataKind;
use causet_pipeline::plan::Plan;
use causet_pipeline::quoted;
use causet_pipeline::{Context, Inputs, kept};
use causet_report::outcome::{Answer, Coverage, Gap, Gate, InputError, Judge, OmissionEffect, Report};
use causet_report::units::counted;
use causet_report::units::duration;
use folder::RunFolder;
use histories::{HistoryFiles, Selection};
use recorder::{Recorder, Requests};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

const NOT_LOADED: &str = ", and the recorder was not loaded into any tests. If they are in Python or Node.js, the command has lost \
    PYTHONPATH, NODE_OPTIONS or CAUSET_RECORDER_*: pass them on, and add to their values, as in PYTHONPATH=\"$PYTHONPATH:src\".";
const NO_REQUESTS: &str = ". The recorder sees only tests that send requests to Django, Flask, FastAPI, Fastify, Hono or node:http, \
    in processes that keep PYTHONPATH, NODE_OPTIONS and CAUSET_RECORDER_*; if there is a causet.toml, it needs `recorder = true` in [run].";
const USE_AN_SDK: &str = "Otherwise switch on OpenTelemetry with its OTLP exporter, as `opentelemetry-instrument` does. An endpoint \
    in the code overrides OTEL_EXPORTER_OTLP_ENDPOINT, and a service that runs elsewhere needs --listen (`causet explain gate-run`)";

#[derive(Clone, Debug, clap::Args)]
#[command(next_help_heading = "Running a command")]
pub(super) struct RunArguments {
    /// Run the command after --, and check its histories and traces; Python and Node.js are traced without any setup.
    /// If the command fails, so does the gate
    #[arg(long, conflicts_with_all = ["since", "until"])]
    pub run: bool,
    /// Receive OTLP (HTTP and gRPC) on this port, for services that were started elsewhere [default: a free port of 127.0.0.1]
    #[arg(long, value_name = "[ADDRESS:]PORT", requires = "run", value_parser = crate::cli::job::listening_address)]
    listen: Option<SocketAddr>,
    /// Wait at least this long for late spans [default: 7s with --listen or if the command leaves processes running,
    /// else 500ms]
    #[arg(long, value_name = "DURATION", requires = "run", value_parser = duration)]
    wait: Option<Duration>,
    /// Keep the spans in DIR/traces, replacing those of the last run
    #[arg(long, value_name = "DIR", requires = "run", default_value = kept::DEFAULT_FOLDER)]
    out: PathBuf,
}

/// The result of a run.
pub(super) struct GatedCommand {
    pub report: Report,
    pub has_failed: bool,
}

impl RunArguments {
    fn store(&self) -> String {
        self.out.join(kept::STORE).display().to_string()
    }

    /// The configuration, or else the one that `init` would write.
    pub(super) fn plan(&self, configuration: &Configuration, context: &Context) -> Result<Plan, Vec<InputError>> {
        if let Some(loaded) = configuration.load().map_err(|error| vec![error])? {
            return Plan::new(loaded);
        }

        context.note("no causet.toml; using the default checks, which `causet init` would write");
        init::plan_for_any_data()
    }

    /// Runs the command, which is in the paths of `inputs`, and then the plan.
    pub(super) fn gate(&self, mut plan: Plan, mut inputs: Inputs, context: &Context) -> Result<GatedCommand, String> {
        let command = std::mem::take(&mut inputs.paths);
        let Some(program) = command.first() else {
            return Err("--run needs a command, such as `causet gate --run -- pytest`".to_owned());
        };

        // The folder stays locked until the gate has read it.
        let folder = RunFolder::claim(&self.out).map_err(|error| format!("{}: {error}", self.out.display()))?;
        let recorder = plan.loaded.config.run.recorder.then(Recorder::install).transpose().map_err(recorder_error)?;
        let earlier_files = HistoryFiles::now(&plan, &inputs);
        let recording = recording::record(&command, &folder, recorder.as_ref(), self, context)?;

        let has_lost_variables = recorder.as_ref().is_some_and(|recorder| !recorder.was_loaded());
        let recorded = match recorder {
            Some(recorder) => {
                keep_recorded(&recorder, &plan, &folder.store, recording.arrivals, context).map_err(recorder_error)?
            }
            None => 0,
        };
        let spans = recording.arrivals.spans + recorded;
        if spans > 0 {
            context.note(&format!(
                "kept {}; look closer: causet analyze {}",
                counted(spans, "span"),
                quoted(&self.store())
            ));
        }
        if recorded > 0 && recording.failure.is_none() && !plan.structure_path().exists() {
            let command = format!("causet baseline structure {}", quoted(&self.store()));
            context.note(&format!("to compare later runs with this one: {command}"));
        }

        let refused = losses(recording.arrivals);
        if let Some(reason) = &refused {
            kept::add_loss(&self.out, reason).map_err(|error| format!("{}: {error}", self.out.display()))?;
        }

        let assertions = assertions::take(&folder.assertions, recording.failure.is_some())
            .map_err(|error| format!("{}: {error}", folder.assertions.display()))?;
        plan.command.asserted = assertions.histories;
        let files = HistoryFiles::now(&plan, &inputs);
        let has_files = !files.is_empty();
        let Selection { has_history, mut coverage } = files.select(&earlier_files, &mut plan, spans > 0, context);
        coverage.list(&assertions.tolerated, "test", "with a failed assertion that did not fail the command");

        plan.use_traces(&self.store());
        let mut report = causet_pipeline::gate(&plan, &inputs, context);

        // Only the program is named: its arguments may be private.
        let gap = |answer, message| Gap::new(answer, program, message);
        let mut gaps = Vec::new();
        if let Some(status) = recording.failure {
            gaps.push(gap(Answer::Violated, format!("the command failed ({status})")));
            // If a test ends early, a service without spans is no mistake in the configuration.
            gaps.extend(report.errors.drain(..).map(|error| gap(Answer::Unknown, error.to_string())));
        }
        // The plan finds the losses with the first span. It may accept incomplete traces, but not a refusal.
        if spans == 0 || refused.is_some() && report.answer() == Some(Answer::Holds) {
            gaps.extend(kept::losses_in(&self.out).into_iter().map(|reason| gap(Answer::Unknown, reason)));
        }

        let paths = plan.history_paths();
        let is_complete = context.stopped().is_none();
        // The report has a summary of the traces if it has judged them.
        if spans == 0 && is_complete && (report.analysis.summary.is_some() || !has_history && paths.is_empty()) {
            let cause = if has_lost_variables { NOT_LOADED } else { NO_REQUESTS };
            gaps.push(gap(Answer::Empty, format!("no span arrived{cause} {USE_AN_SDK}")));
        }

        let gate = report.gate.get_or_insert_default();
        let is_required = !plan.loaded.config.optional.contains(&DataKind::Histories);
        let needs_history = spans == 0 || !plan.command.leftovers.is_empty() || is_required && !has_files;
        if needs_history && !has_history && !paths.is_empty() && is_complete {
            let message = format!("the command wrote no history to {}", paths.join(", "));
            context.warn(&message);
            let mut checks = Coverage::given(Judge::Checks, 0);
            checks.note(message, OmissionEffect::Empty);
            gaps.splice(0..0, checks.gaps(program));
            gate.coverage.insert(0, checks);
        }
        if !coverage.omissions().is_empty() {
            gate.cover(program, coverage);
        }
        gate.gaps.splice(0..0, gaps);
        Ok(GatedCommand { report, has_failed: recording.failure.is_some() })
    }
}

/// Adds those of the recorder's spans to the store that count beside an SDK's. Returns their number.
fn keep_recorded(
    recorder: &Recorder,
    plan: &Plan,
    store: &Path,
    arrivals: Arrivals,
    context: &Context,
) -> std::io::Result<u64> {
    let has_sdk = arrivals.spans > 0;
    if has_sdk && recorder.sees_more_than_sdk(store, context)? {
        if matches!(plan.structure(), Ok(Some(MergedFile { file: StructureFile::ByTest(_), .. }))) {
            return recorder.keep(store, Requests::All, context);
        }

        recorder.set_aside(&store.with_file_name(kept::SET_ASIDE))?;
        let first_step = if plan.structure_path().exists() { "delete causet-structure.txt and " } else { "" };
        context.note(&format!(
            "the SDK's spans lack the SQL of the tests; to compare it in later runs, {first_step}run `causet baseline structure`"
        ));
    }

    // A job without a configuration has not asked for the recorder, and keeps the result of its SDK.
    if has_sdk && plan.loaded.path == Path::new(Gate::DEFAULTS) {
        return Ok(0);
    }
    recorder.keep(store, Requests::NotFromSdk, context)
}

fn recorder_error(error: impl std::fmt::Display) -> String {
    format!("the files of the recorder in {}: {error}", std::env::temp_dir().display())
}

/// What was sent but not stored may be what violates an expectation.
fn losses(Arrivals { rejected_spans, refused_exports, .. }: Arrivals) -> Option<String> {
    let lost = [(refused_exports, "export request"), (rejected_spans, "span")];
    let lost: Vec<String> =
        lost.iter().filter(|(count, _)| *count > 0).map(|(count, what)| counted(*count, what)).collect();
    (!lost.is_empty()).then(|| format!("the receiver refused {}", lost.join(" and ")))
}
