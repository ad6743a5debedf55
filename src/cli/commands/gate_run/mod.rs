//! `causet gate --run`: runs a command, receives its spans, and gates them.

mod environment;
mod folder;
mod recording;

use super::analyze::quoted;
use super::init;
use crate::cli::args::Configuration;
use crate::collect::Arrivals;
use crate::config;
use crate::outcome::{Answer, FullReport, Gap, InputError, path_from};
use crate::pipeline::{Context, Inputs, Plan};
use crate::report::counted;
use crate::units::duration;
use folder::RunFolder;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;
use toml::Spanned;

const NO_SPANS: &str = "no span arrived; switch on OpenTelemetry with its OTLP exporter: for Python, put `opentelemetry-instrument` \
    before the command; for Node.js, set `NODE_OPTIONS='--require @opentelemetry/auto-instrumentations-node/register'`. An endpoint \
    in the code overrides OTEL_EXPORTER_OTLP_ENDPOINT, and a service that runs elsewhere needs --listen (`causet explain gate-run`)";

#[derive(Clone, Debug, clap::Args)]
#[command(next_help_heading = "Running a command")]
pub(super) struct RunArguments {
    /// Run the command after --, and gate the spans that it exports; if the command fails, so does the gate
    #[arg(long, conflicts_with_all = ["since", "until"])]
    pub run: bool,
    /// Receive OTLP (HTTP and gRPC) on this port, for services that were started elsewhere [default: a free port of 127.0.0.1]
    #[arg(long, value_name = "[ADDRESS:]PORT", requires = "run", value_parser = crate::cli::job::listening_address)]
    listen: Option<SocketAddr>,
    /// Wait at least this long for late spans [default: 7s with --listen or if the command leaves processes, else 500ms]
    #[arg(long, value_name = "DURATION", requires = "run", value_parser = duration)]
    wait: Option<Duration>,
    /// Keep the spans in FOLDER/traces, in place of those of the last run
    #[arg(long, value_name = "FOLDER", requires = "run", default_value = "causet-gate")]
    out: PathBuf,
}

/// The result of a run.
pub(super) struct GatedCommand {
    pub report: FullReport,
    pub has_failed: bool,
}

impl RunArguments {
    fn store(&self) -> String {
        self.out.join(folder::STORE).display().to_string()
    }

    /// The configuration, or else the one that `init` would write.
    pub(super) fn plan(&self, configuration: &Configuration, context: &Context) -> Result<Plan, Vec<InputError>> {
        if let Some(loaded) = configuration.load().map_err(|error| vec![error])? {
            return Plan::new(loaded);
        }

        let store = self.store();
        context.note(&format!("no causet.toml; using what `causet init --traces {}` would write", quoted(&store)));
        let text = init::template(Some(&store), None);
        Plan::new(config::parse(Path::new("defaults"), text).map_err(|error| vec![error])?)
    }

    /// Runs the command, which is in the paths of `inputs`, and then the plan.
    pub(super) fn gate(&self, mut plan: Plan, mut inputs: Inputs, context: &Context) -> Result<GatedCommand, String> {
        let command = std::mem::take(&mut inputs.paths);
        let Some(program) = command.first() else {
            return Err("--run needs a command, such as `causet gate --run -- pytest`".to_owned());
        };

        // The folder stays locked until the gate has read it.
        let folder = RunFolder::claim(&self.out).map_err(|error| format!("{}: {error}", self.out.display()))?;
        let recording = recording::record(&command, &folder.store, self, context)?;
        if recording.arrivals.spans > 0 {
            let spans = counted(recording.arrivals.spans, "span");
            context.note(&format!("kept {spans}; look closer: causet analyze {}", quoted(&self.store())));
        }

        self.replace_traces(&mut plan).map_err(|error| format!("the working folder: {error}"))?;
        let mut report = plan.run(&inputs, context);

        // Only the program is named: its arguments may be private.
        let gap = |answer, message| Gap { answer, place: program.clone(), message };
        let mut gaps = Vec::new();
        if let Some(status) = recording.failure {
            gaps.push(gap(Answer::Violated, format!("the command failed ({status})")));
            // If a test ends early, a service without spans is no mistake in the configuration.
            gaps.extend(report.errors.drain(..).map(|error| gap(Answer::Unknown, error.to_string())));
        }
        gaps.extend(losses(recording.arrivals).map(|message| gap(Answer::Unknown, message)));

        let gate = report.gate.get_or_insert_default();
        if recording.arrivals.spans == 0 && context.stopped().is_none() {
            gaps.push(gap(Answer::Empty, NO_SPANS.to_owned()));
        }
        gate.gaps.splice(0..0, gaps);
        Ok(GatedCommand { report, has_failed: recording.failure.is_some() })
    }

    /// As an input, the store would also replace the histories, and fingerprints would depend on the names of its files.
    fn replace_traces(&self, plan: &mut Plan) -> std::io::Result<()> {
        let here = std::env::current_dir()?;
        let store = path_from(&here.join(plan.loaded.folder()), &here.join(self.store()));
        plan.loaded.config.traces.inputs = vec![Spanned::new(0..0, store)];
        Ok(())
    }
}

/// What was sent but not stored may be what violates an expectation.
fn losses(Arrivals { rejected_spans, refused_exports, .. }: Arrivals) -> Option<String> {
    let lost = [(refused_exports, "export request"), (rejected_spans, "span")];
    let lost: Vec<String> =
        lost.iter().filter(|(count, _)| *count > 0).map(|(count, what)| counted(*count, what)).collect();
    (!lost.is_empty()).then(|| format!("the receiver refused {}, so spans may be missing", lost.join(" and ")))
}
