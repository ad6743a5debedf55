//! `causet serve`: runs one server of an included system until it is stopped.

use crate::cli::args::Global;
use crate::cli::ids::Ids;
use crate::cli::{limits, notes, output};
use causet_checkers::no_such;
use causet_lab::files::mutant_of;
use causet_report::units::duration;
use causet_systems::algorithms;
use causet_systems::node::{System, SystemInfo};
use causet_systems::runtime::{self, ServeOptions, ServerNews, ShellProgram, SpanTarget, Storage};
use causet_systems::runtime::{OtlpProtocol, OtlpVariables};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

#[derive(Clone, Debug, clap::Args)]
#[command(before_help = "Examples:
  causet serve raft --data data
  causet serve raft --id n2 --cluster n1=127.0.0.1:7001,n2=127.0.0.1:7002,n3=127.0.0.1:7003 \\
      --data data/n2 --listen 127.0.0.1:6380 --otlp http://127.0.0.1:4318
  redis-cli -p 6380 SET greeting hello")]
#[command(after_long_help = "Point any Redis client at any server. Addresses beyond loopback need --secret-file.")]
pub(in crate::cli) struct Arguments {
    /// The built-in algorithm (see `causet list systems`)
    #[arg(value_name = "SYSTEM", value_parser = Ids::Of(&["systems"]), hide_possible_values = true)]
    system: String,
    /// This server's name in --cluster
    #[arg(long, value_name = "ID", requires = "cluster")]
    id: Option<String>,
    /// Peer addresses of the servers n1, n2, … [default: this server alone]
    #[arg(long, value_name = "ID=HOST:PORT", value_delimiter = ',', requires = "id")]
    cluster: Vec<String>,
    /// For raft and cache: only n1 to nN are members at first, and the command MEMBERS adds others [default: all of --cluster]
    #[arg(long, value_name = "N", requires = "cluster")]
    initial_members: Option<usize>,
    /// If the data directory is empty, treat it as lost and recover the data from the other servers
    #[arg(long, requires = "cluster")]
    rebuild: bool,
    /// Accept a different shard or replica layout for a data directory from an earlier release that was first started
    /// with the wrong one
    #[arg(long)]
    correct_layout: bool,
    /// Data directory of this server
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
    /// For raft and cache: keep the keys and values in memory, or on disk [default: as the directory was created, else memory]
    #[arg(long, value_name = "WHERE", value_parser = ["memory", "disk"])]
    storage: Option<String>,
    /// Listen address for clients
    #[arg(long, value_name = "HOST:PORT", default_value = "127.0.0.1:6379")]
    listen: String,
    /// Serve Prometheus /metrics at this address: term, role, commit index and applied index
    #[arg(long, value_name = "HOST:PORT")]
    metrics: Option<String>,
    /// For cache: serve POST /cache/set and GET /cache/get at this address
    #[arg(long, value_name = "HOST:PORT")]
    http: Option<String>,
    /// File with the secret that servers and clients authenticate with
    #[arg(long, value_name = "PATH")]
    secret_file: Option<PathBuf>,
    /// System option (see `causet explain SYSTEM`), which must be the same on all servers; repeatable
    #[arg(long, value_name = "NAME=VALUE")]
    option: Vec<String>,
    /// Enable a seeded bug (see `causet list mutants`)
    #[arg(long, value_name = "ID", value_parser = Ids::Of(&["mutants"]), hide_possible_values = true)]
    mutant: Option<String>,
    /// Maximum clock error; spanner's commit wait is twice as long
    #[arg(long, value_name = "DURATION", value_parser = duration, default_value = "7ms")]
    clock_uncertainty: Duration,
    /// Export spans to this OTLP endpoint, with the standard variables such as OTEL_EXPORTER_OTLP_HEADERS
    #[arg(long, value_name = "URL", group = "spans", help_heading = "Tracing")]
    otlp: Option<String>,
    /// Protocol of the --otlp endpoint [default: as in OTEL_EXPORTER_OTLP_PROTOCOL, else http]
    #[arg(long, value_name = "PROTOCOL", value_parser = ["http", "grpc"])]
    #[arg(requires = "otlp", help_heading = "Tracing")]
    otlp_protocol: Option<String>,
    /// Append spans to this file, as OTLP JSON
    #[arg(long, value_name = "PATH", group = "spans", help_heading = "Tracing")]
    traces: Option<PathBuf>,
    /// Sampling rate, such as 0.01; the traces form a checkable history only if all are kept [default: 1]
    #[arg(long, value_name = "SHARE", requires = "spans", help_heading = "Tracing")]
    sample: Option<f64>,
    /// Directory shared by all servers, in which jobs read and write files
    #[arg(long, value_name = "DIR", help_heading = "MapReduce")]
    files: Option<PathBuf>,
    /// Shell command that maps input lines to KEY<TAB>VALUE lines [default: word count]
    #[arg(long, value_name = "COMMAND", requires_all = ["files", "reduce"], help_heading = "MapReduce")]
    map: Option<String>,
    /// Shell command that reduces those lines, sorted by key, to the output
    #[arg(long, value_name = "COMMAND", requires = "map", help_heading = "MapReduce")]
    reduce: Option<String>,
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    let system = system(&args.system)?;
    let mut options = options(args, system)?;
    let (name, id, quiet) = (format!("n{}", options.index + 1), system.about().entry.id, global.quiet);
    let tell = move |news| match news {
        ServerNews::Ready { clients, servers } => {
            // A server goes on even if nobody reads this.
            let _ = output::print(&format!("{name} serves {id}: clients at {clients}, servers at {servers}\n"));
        }
        ServerNews::Milestone(_) | ServerNews::Metrics(_) if quiet => {}
        ServerNews::Metrics(address) => notes::note(&format!("{name} serves metrics at http://{address}/metrics")),
        ServerNews::Milestone(text) => notes::note(&format!("{:.3} {name} {text}", jiff::Timestamp::now())),
        ServerNews::Warning(text) => notes::note(&format!("{:.3} {name} warning: {text}", jiff::Timestamp::now())),
    };
    if global.max_memory.is_some() {
        tell(ServerNews::Warning("--max-memory does not limit a server".to_owned()));
    }
    if let Some(url) = &args.otlp {
        let variables = otlp_variables(args)?;
        variables.warnings.into_iter().map(ServerNews::Warning).for_each(&tell);
        options.spans.push(SpanTarget::Otlp { url: url.clone(), headers: variables.headers });
        options.otlp_protocol = variables.protocol;
        options.otlp_timeout = variables.timeout;
        options.otlp_gzip = variables.gzip;
        options.resource_attributes = variables.resource_attributes;
    }
    let mut without_progress = global.clone();
    without_progress.quiet = true;
    limits::serve(&without_progress, |context| {
        #[cfg(unix)]
        limits::end_with_sigterm(context)?;
        #[cfg(unix)]
        limits::survive_sigxfsz()?;
        runtime::serve(system, &options, &|| context.stopped().is_some(), tell).map(|()| 0)
    })
}

pub(super) fn storage(name: Option<&str>) -> Result<Option<Storage>, String> {
    name.map(|name| name.parse().map_err(|error| format!("--storage {name}: {error}"))).transpose()
}

pub(super) fn system(id: &str) -> Result<&'static dyn System, String> {
    algorithms::by_id(id)
        .ok_or_else(|| no_such("system", id, algorithms::ALL.iter().map(|system| system.about().entry.id)))
}

/// The names and values of `--option`.
pub(super) fn system_options(about: &SystemInfo, given: &[String]) -> Result<Vec<(String, String)>, String> {
    let pair = |option: &String| {
        let (name, value) = option.split_once('=').ok_or_else(|| format!("--option {option}: expected NAME=VALUE"))?;
        about.check_option(name, value).map(|()| (name.to_owned(), value.to_owned()))
    };
    given.iter().map(pair).collect()
}

/// The addresses of `n1`, `n2`, … in this order.
fn addresses(cluster: &[String]) -> Result<Vec<String>, String> {
    let find = |number: usize| {
        let found = cluster.iter().find_map(|server| server.strip_prefix(&format!("n{number}=")));
        found
            .map(str::to_owned)
            .ok_or_else(|| format!("--cluster: expected n1=HOST:PORT,n2=…, and n{number} is missing"))
    };
    (1..=cluster.len()).map(find).collect()
}

fn options(args: &Arguments, system: &dyn System) -> Result<ServeOptions, String> {
    let mut options = ServeOptions::new(0, vec!["127.0.0.1:0".to_owned()], args.data.clone());
    if let Some(id) = &args.id {
        options.cluster = addresses(&args.cluster)?;
        let index = (0..options.cluster.len()).find(|index| format!("n{}", index + 1) == *id);
        options.index = index.ok_or_else(|| format!("--id {id}: it is not in --cluster"))?;
    }
    options.initial_members = args.initial_members;
    options.metrics = args.metrics.clone();
    options.http = args.http.clone();
    options.rebuild = args.rebuild;
    options.storage = storage(args.storage.as_deref())?;
    options.correct_layout = args.correct_layout;
    options.options = system_options(system.about(), &args.option)?;
    if let Some(path) = &args.secret_file {
        let secret = std::fs::read(path).map_err(|error| format!("{}: {error}", path.display()))?;
        options.secret = Some(secret.trim_ascii().to_vec());
    }
    if let Some((map, reduce)) = args.map.as_ref().zip(args.reduce.as_ref()) {
        options.program = Arc::new(ShellProgram::new(map, reduce));
    }
    options.spans.extend(args.traces.clone().map(SpanTarget::File));
    options.mutant = args.mutant.as_deref().map(|id| mutant_of(system, id)).transpose()?;
    (options.listen, options.files) = (args.listen.clone(), args.files.clone());
    (options.sample, options.clock_uncertainty) = (args.sample.unwrap_or(1.0), args.clock_uncertainty);
    Ok(options)
}

fn otlp_variables(args: &Arguments) -> Result<OtlpVariables, String> {
    let protocol = args.otlp_protocol.as_deref();
    let protocol = protocol.map(|name| if name == "grpc" { OtlpProtocol::Grpc } else { OtlpProtocol::Http });
    OtlpVariables::read(protocol, &|name| Some(std::env::var_os(name)?.to_string_lossy().into_owned()))
}
