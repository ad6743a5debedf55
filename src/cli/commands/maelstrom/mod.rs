//! `causet maelstrom`: the harness of `causet run --bin` behind Maelstrom's command line, with its units and defaults.
//!
//! Differences from Maelstrom, beyond those in docs/reference/fault-injection.md: `lin-kv` never repeats a value for a key. Each partition
//! cuts at least one link. The `kill` and `pause` faults take turns. A missed `--availability` violates
//! `totally-available`. `--test-count` keeps only the last test's files. The SSH flags, `--leave-db-running` and
//! `--logging-json` only cause a warning.

mod store;

use super::trial;
use crate::cli::args::{Global, Reporting};
use crate::cli::limits;
use causet_checkers::history::Value;
use causet_formats::edited::read_text;
use causet_formats::json_text;
use causet_harness::maelstrom::{LatencyDistribution, MaelstromCluster, NodeProgram, NodeWatch, Topology};
use causet_harness::runner::workloads::{self, KeyUse, StandardWorkload};
use causet_harness::runner::{ClusterUnderTest, Conducted, Disruption, TrialPlan};
use causet_pipeline::{CheckOptions, ClusterTest, Context, Guarantee};
use causet_report::outcome::{Answer, InputError, RemarkKind, Report};
use causet_systems::node::Response;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;

const VERB: &str = "maelstrom";
const MAX_NODES: usize = 200;
const MAX_CLIENTS: usize = 2000;
const DEFAULT_NODES: usize = 5;
const MAX_TXN_LENGTH: u64 = 4;
const MAX_WRITES: u64 = 16;
const NEMESIS_INTERVAL: &str = "10";
const INIT_TIMEOUT: Duration = Duration::from_secs(10);
const TIMEOUT: Duration = Duration::from_secs(5);
/// That of `lin-kv`, unless ten latencies are longer.
const REGISTER_TIMEOUT: Duration = Duration::from_secs(1);
const DAY_SECONDS: f64 = 86_400.0;

#[derive(Debug, clap::Subcommand)]
pub(in crate::cli) enum What {
    /// Run nodes under a workload, and check the history
    #[command(
        args_override_self = true,
        before_help = "Examples:
  causet maelstrom test -w echo --bin ./echo --node-count 1 --time-limit 10
  causet maelstrom test -w broadcast --bin ./node --node-count 25 --rate 100 --latency 100
  causet maelstrom test -w lin-kv --bin raft.rb --node-count 3 --nemesis partition"
    )]
    Test(Box<Arguments>),
    /// Show the results from the `store` directory in a browser
    #[command(before_help = "Examples:
  causet maelstrom serve --port 8080")]
    Serve(store::Arguments),
}

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct Arguments {
    /// The node executable
    #[arg(long, value_name = "FILE")]
    bin: PathBuf,
    #[arg(short, long, value_name = "NAME", default_value = "lin-kv", value_parser = workloads::by_id)]
    #[arg(help = Vec::from_iter(workloads::ALL.iter().map(|workload| workload.id)).join(", "))]
    workload: &'static StandardWorkload,
    /// Number of nodes, named from n0; overrides --nodes [default: the five nodes n1 to n5]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=MAX_NODES as i64))]
    node_count: Option<u16>,
    /// Node names; repeatable
    #[arg(short, long, visible_alias = "node", value_name = "NAMES", value_delimiter = ',')]
    nodes: Vec<String>,
    /// File with one node name per line
    #[arg(long, value_name = "FILE")]
    nodes_file: Option<PathBuf>,
    /// Number of clients; 2n means two per node
    #[arg(long, value_name = "N", default_value = "1n")]
    concurrency: String,
    /// How long the workload runs
    #[arg(long, value_name = "SECONDS", default_value = "60", value_parser = seconds)]
    time_limit: Duration,
    /// Mean operations per second across all clients; with 0, the nodes run without load
    #[arg(long, value_name = "N", default_value = "5", value_parser = rate)]
    rate: f64,
    /// Run the test this many times, or until it does not pass
    #[arg(long, value_name = "N", default_value = "1", value_parser = clap::value_parser!(u32).range(1..))]
    test_count: u32,
    /// Faults to inject
    #[arg(long, value_name = "FAULTS", value_delimiter = ',', value_parser = ["partition", "kill", "pause"])]
    nemesis: Vec<String>,
    /// Mean duration of a fault, and of the pause between faults
    #[arg(long, value_name = "SECONDS", default_value = NEMESIS_INTERVAL, value_parser = seconds)]
    nemesis_interval: Duration,
    /// Mean message latency; messages from or to clients are not delayed
    #[arg(long, value_name = "MILLIS", default_value = "0")]
    latency: u32,
    /// Latency distribution: constant, uniform or exponential
    #[arg(long, value_name = "TYPE", default_value = "constant")]
    latency_dist: LatencyDistribution,
    /// Topology for the broadcast workload: grid, line, total, tree, tree2, tree3 or tree4 [default: grid]
    #[arg(long, value_name = "SHAPE")]
    topology: Option<Topology>,
    /// Isolation levels to check transactions for (see `causet list properties`) [default: strict-serializable]
    #[arg(long, value_name = "MODELS", value_delimiter = ',')]
    consistency_models: Vec<String>,
    /// Fraction of operations that must succeed, in addition to all other checks: 0 to 1, or total
    #[arg(long, value_name = "SHARE", value_parser = share)]
    availability: Option<f64>,
    /// Number of keys in use at a time [default: 10; for lin-kv, one per 2n clients]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=100_000))]
    key_count: Option<u64>,
    /// Maximum number of operations in a transaction
    #[arg(long, value_name = "N", default_value_t = MAX_TXN_LENGTH, value_parser = clap::value_parser!(u64).range(1..=10_000))]
    max_txn_length: u64,
    /// Maximum number of writes to a key, in the transaction and kafka workloads
    #[arg(long, value_name = "N", default_value_t = MAX_WRITES, value_parser = clap::value_parser!(u64).range(1..))]
    max_writes_per_key: u64,
    /// Print what the nodes write to standard error
    #[arg(long)]
    log_stderr: bool,
    /// Print each message when it is sent
    #[arg(long)]
    log_net_send: bool,
    /// Print each message when it is received
    #[arg(long)]
    log_net_recv: bool,
    /// Arguments for the executable; put -- before them if one begins with -
    #[arg(value_name = "ARGUMENT")]
    arguments: Vec<OsString>,
    #[command(flatten)]
    inherited: JepsenArguments,
    /// How long replicas may take to converge before the final reads
    #[arg(long, help_heading = OWN, default_value = "10s", value_name = "DURATION", value_parser = trial::positive_time)]
    settle: Duration,
    /// Seed for operations and faults; the timing still differs from run to run [default: random]
    #[arg(long, help_heading = OWN, value_name = "N")]
    seed: Option<u64>,
    /// Directory for the results [default: store/WORKLOAD/TIME, linked as store/latest]
    #[arg(long, help_heading = OWN, value_name = "DIR")]
    out: Option<PathBuf>,
    #[command(flatten)]
    reporting: Reporting,
}

const OWN: &str = "Options that Maelstrom lacks";

/// What Maelstrom inherits from Jepsen, for remote machines and for its own log. A warning says that they have no effect.
#[derive(Debug, Default, PartialEq, clap::Args)]
struct JepsenArguments {
    #[arg(long, hide = true)]
    username: Option<String>,
    #[arg(long, hide = true)]
    password: Option<String>,
    #[arg(long, hide = true)]
    ssh_private_key: Option<String>,
    #[arg(long, hide = true)]
    strict_host_key_checking: bool,
    #[arg(long, hide = true)]
    no_ssh: bool,
    #[arg(long, hide = true)]
    leave_db_running: bool,
    #[arg(long, hide = true)]
    logging_json: bool,
}

fn number(text: &str, is_allowed: fn(f64) -> bool, expected: &str) -> Result<f64, String> {
    text.parse().ok().filter(|number| is_allowed(*number)).ok_or_else(|| format!("expected {expected}"))
}

fn seconds(text: &str) -> Result<Duration, String> {
    number(text, |seconds| (0.001..=DAY_SECONDS).contains(&seconds), "0.001 to 86400").map(Duration::from_secs_f64)
}

fn rate(text: &str) -> Result<f64, String> {
    number(text, |rate| rate == 0.0 || (0.001..=1e9).contains(&rate), "0, or 0.001 to 1000000000")
}

fn share(text: &str) -> Result<f64, String> {
    number(if text == "total" { "1" } else { text }, |share| (0.0..=1.0).contains(&share), "0 to 1, or total")
}

/// The command line of the process; with the verb, if the program was called by that name.
pub(in crate::cli) fn command_line() -> Vec<OsString> {
    let mut words: Vec<OsString> = std::env::args_os().collect();
    if words.first().is_some_and(|program| Path::new(program).file_stem().is_some_and(|name| name == VERB)) {
        words[0] = VERB.into();
        words.insert(0, "causet".into());
    }
    words
}

pub(in crate::cli) fn run(what: &What, global: &Global) -> Result<u8, String> {
    let args = match what {
        What::Test(args) => args,
        What::Serve(args) => return store::serve(args),
    };
    let program = args.program()?;
    let mut trial = args.trial(&program)?;
    let request = CheckOptions { properties: args.properties(trial.clients.max(program.nodes)), ..args.model() };
    request.validate()?;
    trial.out = store::folder(args.out.as_deref(), args.workload.id)?;
    let page = trial.out.join(store::PAGE).display().to_string();
    let mut reporting = args.reporting.clone();
    reporting.allow_empty |= args.rate == 0.0;
    reporting.report.extend(reporting.reports().is_empty().then(|| "text".to_owned()));
    reporting.report.push(format!("html={page}"));
    limits::report(VERB, &reporting, global, |context, _| {
        args.warnings(program.nodes).iter().for_each(|warning| context.warn(warning));
        let pass = if args.rate == 0.0 { Answer::Empty } else { Answer::Holds };
        let mut number = 1;
        loop {
            let mut report = args.test(&program, &trial, request.clone(), context);
            if number == args.test_count || report.answer().is_some_and(|answer| answer != pass) {
                report.run.iter_mut().for_each(|run| run.files.push(page.clone()));
                return Ok(report);
            }
            context.note(&format!("test {number} of {} has passed, with seed {}", args.test_count, trial.seed));
            drop(context.take_exhibits());
            trial.seed = trial.seed.wrapping_add(1);
            number += 1;
        }
    })
}

impl Arguments {
    fn has_transactions(&self) -> bool {
        self.workload.id.starts_with("txn-")
    }

    fn node_names(&self) -> Result<Vec<String>, String> {
        if let Some(count) = self.node_count {
            return Ok((0..count).map(|number| format!("n{number}")).collect());
        }
        let read =
            |path: &PathBuf| read_text(path).map_err(|error| format!("--nodes-file {}: {error}", path.display()));
        let listed = self.nodes_file.as_ref().map(read).transpose()?.unwrap_or_default();
        let names = listed.split_whitespace().chain(self.nodes.iter().map(|name| name.trim()));
        match names.map(str::to_owned).collect::<Vec<_>>() {
            names if names.len() > MAX_NODES => Err(format!("--nodes: expected at most {MAX_NODES} names")),
            names if names.is_empty() => Ok((1..=DEFAULT_NODES).map(|number| format!("n{number}")).collect()),
            names => Ok(names),
        }
    }

    fn program(&self) -> Result<NodeProgram, String> {
        let program = NodeProgram {
            arguments: self.arguments.clone(),
            latency: Duration::from_millis(self.latency.into()),
            latency_distribution: self.latency_dist,
            topology: self.topology.unwrap_or_default(),
            setup_timeout: INIT_TIMEOUT,
            numbers_requests_by_client: true,
            ..NodeProgram::new(super::trial::program_path(&self.bin)?, self.workload)
        };
        program.with_names(self.node_names()?).map_err(|problem| format!("--nodes: {problem}"))
    }

    fn trial(&self, program: &NodeProgram) -> Result<TrialPlan, String> {
        let (digits, unit) = self.concurrency.strip_suffix('n').map_or((&*self.concurrency, 1), |n| (n, program.nodes));
        let clients = digits.parse().ok().and_then(|count: usize| count.checked_mul(unit));
        let clients = clients.filter(|clients| (1..=MAX_CLIENTS).contains(clients)).ok_or_else(|| {
            format!("--concurrency {}: expected 1 to {MAX_CLIENTS} clients, such as 10 or 2n", self.concurrency)
        })?;
        let (defaults, has_registers) = (TrialPlan::new(""), self.workload.id == "lin-kv");
        Ok(TrialPlan {
            clients,
            readers: if has_registers { trial::readers(clients, program.nodes) } else { 0 },
            duration: self.time_limit,
            rate: Some(u32::from(self.rate > 0.0)),
            rate_period: Duration::try_from_secs_f64(self.rate.recip()).unwrap_or(defaults.rate_period),
            timeout: if has_registers { REGISTER_TIMEOUT.max(10 * program.latency) } else { TIMEOUT },
            settle: self.settle,
            faults: self.faults(program.nodes),
            fault_interval: self.nemesis_interval,
            seed: self.seed.unwrap_or(defaults.seed),
            follows_jepsen: true,
            ..defaults.clone()
        })
    }

    fn faults(&self, nodes: usize) -> Vec<Disruption> {
        let known = [("kill", Disruption::Crash), ("pause", Disruption::Pause), ("partition", Disruption::Partition)];
        let asked = known.into_iter().filter(|(name, _)| self.nemesis.iter().any(|given| given == name));
        asked.map(|(_, fault)| fault).filter(|fault| *fault != Disruption::Partition || nodes > 1).collect()
    }

    fn model(&self) -> CheckOptions {
        CheckOptions { model: Some(self.workload.model.to_owned()), ..CheckOptions::default() }
    }

    /// `readers`: the number of clients that make final reads.
    fn properties(&self, readers: usize) -> Vec<String> {
        let mut properties: Vec<String> = match self.has_transactions() && !self.consistency_models.is_empty() {
            true => self.consistency_models.iter().map(|level| level.trim().to_owned()).collect(),
            false => self.workload.properties.iter().map(|&property| property.to_owned()).collect(),
        };
        // It compares their reads.
        properties.retain(|property| property != "eventual" || readers > 1);
        properties.extend((self.availability == Some(1.0)).then(|| TOTALLY_AVAILABLE.to_owned()));
        properties
    }

    /// Maelstrom accepts these command lines, so they are no errors.
    fn warnings(&self, nodes: usize) -> Vec<String> {
        let workload = self.workload;
        let idle = [
            (self.topology.is_some() && workload.id != "broadcast", "--topology"),
            (!self.consistency_models.is_empty() && !self.has_transactions(), "--consistency-models"),
            (self.key_count.is_some() && workload.keys == 0, "--key-count"),
            (self.max_txn_length != MAX_TXN_LENGTH && !self.has_transactions(), "--max-txn-length"),
            (
                self.max_writes_per_key != MAX_WRITES && !self.has_transactions() && workload.id != "kafka",
                "--max-writes-per-key",
            ),
        ];
        let idle = idle.into_iter().filter(|(is_idle, _)| *is_idle);
        let mut warnings: Vec<String> =
            idle.map(|(_, flag)| format!("{flag} has no effect on the workload {}", workload.id)).collect();
        if self.nemesis.iter().any(|fault| fault == "partition") && nodes == 1 {
            warnings.push("--nemesis partition has no effect on one node".to_owned());
        }
        if self.nemesis.is_empty() && seconds(NEMESIS_INTERVAL) != Ok(self.nemesis_interval) {
            warnings.push("--nemesis-interval has no effect without --nemesis".to_owned());
        }
        if self.inherited != JepsenArguments::default() {
            warnings.push("the options for SSH, --leave-db-running and --logging-json have no effect".to_owned());
        }
        // Web pages and word processors turn hyphens into dashes.
        let dashed = self.arguments.iter().filter_map(|word| word.to_str()).filter(|word| word.starts_with(['–', '—']));
        warnings.extend(dashed.map(|word| format!("{word} begins with a dash, not with --, so it goes to the node")));
        warnings
    }

    fn test(&self, program: &NodeProgram, trial: &TrialPlan, mut options: CheckOptions, context: &Context) -> Report {
        let mut cluster = MaelstromCluster::new(program.clone());
        let shown = context.clone();
        cluster.watch = NodeWatch {
            printer: Some(Arc::new(Mutex::new(move |line: &str| shown.note(line)))),
            logs: self.log_stderr,
            sends: self.log_net_send,
            receives: self.log_net_recv,
        };
        let keys = if self.workload.id == "lin-kv" { trial.clients / (2 * program.nodes) } else { 10 };
        let source = self.workload.source_of_maelstrom(KeyUse {
            keys: self.key_count.unwrap_or(keys as u64),
            max_steps: self.max_txn_length,
            max_writes: self.max_writes_per_key,
        });
        let guarantee =
            Guarantee::Properties { model: self.workload.model.to_owned(), properties: options.properties.clone() };
        let test = ClusterTest { command: VERB, ..ClusterTest::new(trial.clone(), self.workload.id, guarantee) };
        let mut run = match trial::record(&test, &mut cluster, source, context) {
            Ok(run) => run,
            Err(message) => {
                let mut report = Report::new(VERB);
                report.errors.push(InputError { path: cluster.name(), position: None, message });
                return report;
            }
        };
        let mut remarks = Vec::new();
        if self.workload.id == "txn-rw-register" && reads_zero(&run) {
            options.model_options.push(("initial".to_owned(), Value::Int(0)));
            remarks.push((RemarkKind::Assumption, "registers start at 0, which the first reads return".to_owned()));
        }
        let (ok, all) = (run.summary.ok as usize, run.performed.len());
        if let Some(text) = self.availability.and_then(|share| causet_pipeline::availability_shortfall(share, ok, all))
        {
            options.properties.push(TOTALLY_AVAILABLE.to_owned());
            remarks.push((RemarkKind::Warning, text));
        }
        // So that `causet check` and `causet why` come to the same verdict.
        let amended = trial.amend_manifest(|manifest| {
            manifest.properties.clone_from(&options.properties);
            let pairs = options.model_options.iter();
            manifest.model_options = pairs.map(|(name, value)| (name.clone(), json_text(value))).collect();
        });
        run.failures.extend(amended.err());
        let mut report = trial::check(&test.checked_by(options), run, context);
        let history = trial.out.join(causet_harness::runner::HISTORY_FILE).display().to_string();
        remarks.into_iter().for_each(|(kind, text)| report.remark(&history, kind, [text]));
        report
    }
}

/// Its counterexample shows the operations that did not succeed, also if a lower share was asked for and missed.
const TOTALLY_AVAILABLE: &str = "totally-available";

/// Whether a transaction has read 0, which none writes. Maelstrom accepts it for an unwritten key, as a map in Go gives it.
fn reads_zero(run: &Conducted) -> bool {
    let outputs = run.performed.iter().filter_map(|of| match &of.outcome {
        Response::Ok(output) => output.as_list(),
        _ => None,
    });
    outputs.flatten().any(|step| step.as_list().and_then(<[Value]>::last) == Some(&Value::Int(0)))
}
