//! The options and the course that `causet run`, `causet maelstrom` and `causet probe` share.

use crate::cli::args::{Reporting, words};
use crate::cli::ids::Ids;
use crate::cli::limits;
use crate::cli::model::ModelArguments;
use causet_harness::runner::workloads::StandardWorkload;
use causet_harness::runner::{ClusterUnderTest, Conducted, OperationSource, TrialPlan};
use causet_pipeline::{CheckOptions, ClusterTest, Context, Guarantee};
use causet_report::outcome::{Answer, Report};
use causet_report::units::duration;
use std::path::{Path, PathBuf};
use std::time::Duration;

const LONGEST_TIME: Duration = Duration::from_secs(24 * 60 * 60);

#[derive(Clone, Debug, clap::Args)]
pub(in crate::cli) struct TrialArguments {
    /// Property to check instead of the promised ones (see `causet list properties`); `strongest` lists all that hold;
    /// repeatable
    #[arg(long, value_name = "ID", value_delimiter = ',', value_parser = Ids::Of(&["properties"]), hide_possible_values = true)]
    pub property: Vec<String>,
    #[command(flatten)]
    model: ModelArguments,
    /// Number of clients [default: 5, and for run one more for each node]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1000))]
    clients: Option<u16>,
    /// How long the workload runs
    #[arg(long, default_value = "10s", value_name = "DURATION", value_parser = positive_time)]
    duration: Duration,
    /// Maximum operations per second across all clients [default: 200 for run, with bursts for a cluster file; 1000 for
    /// probe]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub rate: Option<u32>,
    /// Number of keys in use at a time [default: depends on the workload]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=100_000))]
    pub keys: Option<u64>,
    /// Client timeout; after it, the operation's outcome is unknown
    #[arg(long, default_value = "1s", value_name = "DURATION", value_parser = positive_time)]
    pub op_timeout: Duration,
    /// How long the servers may take to recover and converge before the final reads
    #[arg(long, default_value = "10s", value_name = "DURATION", value_parser = positive_time)]
    settle: Duration,
    /// Shell command that injects a fault and then heals it; it is run at intervals
    #[arg(long, value_name = "COMMAND")]
    fault_command: Option<String>,
    /// Time between faults, and the mean duration of a fault
    #[arg(long, default_value = "1s", value_name = "DURATION", value_parser = positive_time)]
    fault_interval: Duration,
    /// Seed for operations and faults; the timing still differs from run to run [default: random]
    #[arg(long, value_name = "N")]
    seed: Option<u64>,
    /// Directory for history.jsonl, traces.otlp.jsonl, faults.json and the node logs [default: causet-run/NAME]
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    #[command(flatten)]
    pub reporting: Reporting,
}

pub(super) fn positive_time(text: &str) -> Result<Duration, String> {
    match duration(text)? {
        time if time < Duration::from_millis(1) || time > LONGEST_TIME => Err("expected 1ms to 24h".to_owned()),
        time => Ok(time),
    }
}

/// The name of the program goes into the files of the run, and a URL may have a password.
pub(super) fn program_path(bin: &Path) -> Result<PathBuf, String> {
    match bin.to_string_lossy().contains("://") {
        true => Err("--bin: expected a program; for the URL of a database, use `causet probe`".to_owned()),
        false => Ok(bin.to_owned()),
    }
}

impl TrialArguments {
    /// The trial, without faults. `name` is that of the default folder; `rate` is the default rate.
    pub(super) fn trial(&self, name: &str, rate: u32) -> TrialPlan {
        let defaults = TrialPlan::new(self.out.clone().unwrap_or_else(|| PathBuf::from("causet-run").join(name)));
        TrialPlan {
            clients: self.clients.map_or(defaults.clients, usize::from),
            duration: self.duration,
            rate: Some(self.rate.unwrap_or(rate)),
            timeout: self.op_timeout,
            settle: self.settle,
            fault_command: self.fault_command.clone(),
            fault_interval: self.fault_interval,
            seed: self.seed.unwrap_or(defaults.seed),
            ..defaults.clone()
        }
    }

    /// The options that a replay of a run with this seed needs, as words of a command line.
    pub(super) fn words(&self, seed: u64) -> impl Iterator<Item = String> {
        let options = [
            ("op-timeout", Some(format!("{:?}", self.op_timeout))),
            ("settle", Some(format!("{:?}", self.settle))),
            ("seed", Some(seed.to_string())),
            ("clients", self.clients.map(|clients| clients.to_string())),
            ("property", Some(self.property.join(",")).filter(|ids| !ids.is_empty())),
            ("fault-command", self.fault_command.clone()),
        ];
        words(options).chain(self.model.words())
    }

    /// The same with clients that only read.
    pub(super) fn trial_with_readers(&self, name: &str, rate: u32, nodes: usize) -> TrialPlan {
        let trial = self.trial(name, rate);
        let (clients, readers) = match self.clients {
            Some(_) => (trial.clients, readers(trial.clients, nodes)),
            None => (trial.clients + nodes, nodes),
        };
        TrialPlan { clients, readers, ..trial }
    }

    /// The number of keys. By default there are no more than clients, which would seldom meet at a key.
    pub(super) fn keys_of(&self, workload: &StandardWorkload) -> Option<u64> {
        self.keys.or(self.clients.map(u64::from).filter(|clients| *clients < workload.keys))
    }

    /// The properties of `--property`, or else the promised ones.
    pub(super) fn guarantee(&self, workload: &StandardWorkload, promised: &[&str]) -> Guarantee {
        let promised = || promised.iter().map(|&property| property.to_owned()).collect();
        let properties = if self.property.is_empty() { promised() } else { self.property.clone() };
        Guarantee::Properties { model: workload.model.to_owned(), properties }
    }

    /// The test with the model of `--model`, if there is one. What a system promises is about its own model, so another one
    /// is checked for linearizability unless `--property` says otherwise.
    pub(super) fn with_model(&self, mut test: ClusterTest) -> Result<ClusterTest, String> {
        test.tries_stronger = self.property.is_empty();
        if !self.model.is_given() {
            return Ok(test);
        }
        let mut options = CheckOptions::default();
        match &test.guarantee {
            Guarantee::Properties { model, properties } if !self.property.is_empty() || !self.model.names_model() => {
                options.model = Some(model.clone());
                options.properties.clone_from(properties);
            }
            _ if !self.model.names_model() => return Err("the options of a model need --model".to_owned()),
            _ => {}
        }
        Ok(test.checked_by(self.model.apply(options, &self.reporting)?))
    }

    /// The test of a cluster file's workload. The command line overrides what the client declares.
    #[cfg(target_os = "linux")]
    pub(super) fn test_of(
        &self,
        workload: &causet_harness::namespaced::ChosenWorkload,
        trial: TrialPlan,
    ) -> Result<ClusterTest, String> {
        let mut options = CheckOptions { follows_promises: self.property.is_empty(), ..CheckOptions::default() };
        if !self.property.is_empty() {
            options.properties.clone_from(&self.property);
        } else if !self.model.names_model() {
            options.properties.clone_from(&workload.properties);
        }

        let guarantee = Guarantee::Properties { model: workload.model.clone(), properties: options.properties.clone() };
        let request = self.model.or(&workload.model, &workload.model_options).apply(options, &self.reporting)?;
        let test = ClusterTest::new(trial, workload.id, guarantee).checked_by(request);
        Ok(ClusterTest { tries_stronger: self.property.is_empty(), ..test })
    }
}

/// One client at each node only reads, as far as half of the clients suffice and two remain whose writes can overlap.
pub(super) fn readers(clients: usize, nodes: usize) -> usize {
    nodes.min(clients / 2).min(clients.saturating_sub(2))
}

/// After Ctrl-C, SIGTERM or SIGHUP, the cluster is still stopped and the files are written.
pub(super) fn record(
    test: &ClusterTest,
    cluster: &mut dyn ClusterUnderTest,
    source: Box<dyn OperationSource>,
    context: &Context,
) -> Result<Conducted, String> {
    #[cfg(all(unix, any(feature = "collect", feature = "probe", feature = "serve")))]
    limits::end_with_sigterm(context).and_then(|()| limits::end_with_sighup(context))?;
    limits::to_its_end(|| test.record(cluster, source, context))
}

pub(super) fn check(test: &ClusterTest, run: Conducted, context: &Context) -> Report {
    let mut report = test.check(run, context);
    let is_own_model = test.request.as_ref().is_some_and(|request| request.program.is_some());
    // Of a database, the traces have only the clients' side.
    if test.command != "probe" && !is_own_model && report.answer() == Some(Answer::Violated) {
        report.next.push(format!("causet why {}", causet_pipeline::quoted(&test.trial.out.to_string_lossy())));
    }
    if let Some(level) = report.run.as_ref().and_then(|run| run.violated_level.clone()) {
        let folder = causet_pipeline::quoted(&test.trial.out.to_string_lossy());
        report.next.push(format!("causet check {folder} --property {level}"));
    }
    report
}
