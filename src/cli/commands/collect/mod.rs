//! `causet collect`: receives traces until it is stopped.

mod settings;

use crate::cli::args::{Configuration, Global, Inconclusive};
use crate::cli::ids::Ids;
use crate::cli::{limits, model, notes, output};
use causet_checkers::history::Value;
use causet_checkers::no_such;
use causet_checkers::verdict::CauseKind;
use causet_collect::{
    Addresses, ClusterConsistency, ClusterOptions, CollectOptions, Durability, Publish, Route, StoreOptions, TlsOptions,
};
use causet_formats::edited::read_text;
use causet_gate::config::{FailOn, Loaded};
use causet_gate::extraction;
use causet_pipeline::plan::Plan;
use causet_pipeline::{CheckOptions, OperationOrder, clocks_within};
use causet_platform::external::ModelProgram;
use causet_render::{last_line, news, news_as_json};
use causet_report::outcome::{Answer, InputError, Leniency, Ruling};
use causet_report::units::{ClockDifference, duration, size};
use std::ffi::OsString;
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

#[derive(Clone, Debug, clap::Args)]
#[command(before_help = "Examples:
  causet collect --store data
  causet collect --store data --property linearizable --model kv
  causet collect --store data --listen 0.0.0.0 --secret-file token --keep 7d")]
#[command(after_long_help = "Exporters send OTLP over gRPC (port 4317) or HTTP (4318), and the web UI is on port 4319.
Without --listen, only localhost can connect. Addresses beyond loopback need --secret-file,
--tls-client-ca or --trusted-network. Without --store, traces are analyzed but not stored.")]
pub(in crate::cli) struct Arguments {
    /// Directory for the traces; every subcommand can read it, even while it is being written
    #[arg(long, value_name = "DIR")]
    store: Option<PathBuf>,
    /// Listen address for all services or for one, such as 0.0.0.0 or http=127.0.0.1:8080; repeatable [default:
    /// grpc=127.0.0.1:4317 http=127.0.0.1:4318 page=127.0.0.1:4319]
    #[arg(long, value_name = "[SERVICE=]ADDRESS[:PORT]", value_parser = listen)]
    listen: Vec<Listen>,
    /// When to acknowledge a request: once its traces are in memory, handed to the operating system, or synced to disk
    #[arg(long, value_enum, default_value_t = When::Os, value_name = "WHERE")]
    durability: When,
    /// Delete traces that are older than this, such as 12h or 7d
    #[arg(long, value_name = "DURATION", value_parser = duration)]
    keep: Option<Duration>,
    /// Delete the oldest traces when the store exceeds this size, such as 10GB
    #[arg(long, value_name = "SIZE", value_parser = size)]
    keep_size: Option<u64>,
    /// Maximum request size, both compressed and decompressed
    #[arg(long, value_name = "SIZE", value_parser = size, default_value = "64MiB")]
    max_request: u64,
    /// Timeout for receiving a whole request; after it, the exporter is asked to retry
    #[arg(long, value_name = "DURATION", value_parser = duration, default_value = "30s")]
    upload_timeout: Duration,
    /// File with the bearer token that exporters must send; it is also the password of the web UI
    #[arg(long = "secret-file", value_name = "PATH")]
    token_file: Option<PathBuf>,
    /// Listen beyond loopback without a token or client certificates; everyone who can connect can read and send traces
    #[arg(long)]
    trusted_network: bool,
    /// Let web pages from this origin send traces (CORS), such as https://shop.example; repeatable
    #[arg(long, value_name = "ORIGIN")]
    allow_origin: Vec<String>,
    /// Accept this Host header, such as traces.example or *.example, besides IP addresses and localhost; repeatable
    #[arg(long, value_name = "HOST", value_delimiter = ',')]
    allow_host: Vec<String>,
    /// TLS certificate chain for all ports, in PEM format
    #[arg(long, value_name = "PATH", requires = "tls_key")]
    tls_cert: Option<PathBuf>,
    /// Private key of the certificate
    #[arg(long, value_name = "PATH", requires = "tls_cert")]
    tls_key: Option<PathBuf>,
    /// CA certificates for mutual TLS; every client must then present a certificate
    #[arg(long, value_name = "PATH", requires = "tls_cert")]
    tls_client_ca: Option<PathBuf>,
    #[command(flatten)]
    live: Judging,
    #[command(flatten)]
    sharing: Sharing,
    #[command(flatten)]
    configuration: Configuration,
}

/// What is judged while traces arrive.
#[derive(Clone, Debug, clap::Args)]
#[command(next_help_heading = "Live analysis")]
struct Judging {
    /// Check the operations in spans for this property, such as linearizable; repeatable
    /// [default: the checks without inputs in causet.toml]
    #[arg(long = "property", value_name = "ID")]
    #[arg(value_parser = Ids::Of(&["properties"]), hide_possible_values = true)]
    check: Vec<String>,
    /// Model of the objects, such as kv [default: inferred from the operations]
    #[arg(long, value_name = "ID", value_parser = Ids::Of(&["models"]), hide_possible_values = true, requires = "check")]
    model: Option<String>,
    /// Model option, such as evicts=true; the value is JSON; repeatable
    #[arg(long, value_name = "NAME=VALUE", value_parser = model::option, requires = "check")]
    model_option: Vec<(String, Value)>,
    /// Report only violations that remain under this much clock skew, such as 5ms; 0 trusts the clocks of all hosts
    #[arg(long, value_name = "DURATION", value_parser = clock_uncertainty)]
    clock_uncertainty: Option<OperationOrder>,
    /// Wait this long for late spans before checking a trace, since exporters send spans in batches
    #[arg(long, value_name = "DURATION", value_parser = duration, default_value = "10s")]
    max_delay: Duration,
    /// Close an incident as lasting once its level has been steady this long, unless requests fail
    #[arg(long, value_name = "DURATION", value_parser = duration, default_value = "1h")]
    lasting_after: Duration,
    /// Format of violations, findings and incidents on standard output
    #[arg(long, value_enum, default_value_t = Stream::Text, value_name = "FORMAT")]
    report: Stream,
    /// Print violations, findings and incidents as JSON lines; short for --report ndjson
    #[arg(long, overrides_with = "report")]
    json: bool,
    /// With --timeout: whether an unknown verdict fails the run
    #[arg(long, value_enum, default_value_t = Inconclusive::Fail, value_name = "HOW")]
    inconclusive: Inconclusive,
    /// With --timeout: exit with 0 if there is nothing to check
    #[arg(long)]
    allow_empty: bool,
    /// With --timeout: exit with 0 whatever the verdict
    #[arg(long)]
    exit_zero: bool,
}

/// Several instances that share the load. All of them get the same settings, except for --id.
#[derive(Clone, Debug, clap::Args)]
#[command(next_help_heading = "Several instances")]
struct Sharing {
    /// OTLP/HTTP addresses of all instances, in the same order on each instance
    #[arg(long = "cluster", value_name = "HOST:PORT", value_delimiter = ',', requires = "own_address")]
    peers: Vec<String>,
    /// This instance's address in --cluster
    #[arg(long = "id", value_name = "HOST:PORT", requires = "peers")]
    own_address: Option<String>,
    /// Sharding key, which decides the instance that stores and checks a span
    #[arg(long, value_enum, default_value_t = By::TraceId, value_name = "BY", requires = "peers")]
    route: By,
    /// What to do with spans that belong to another instance
    #[arg(long, value_enum, default_value_t = Misrouted::Forward, value_name = "HOW", requires = "peers")]
    misrouted: Misrouted,
    /// Number of instances that store each span
    #[arg(long, value_name = "N", default_value_t = 1, requires = "peers")]
    replicas: usize,
    /// Number of replicas that must store a span before it is acknowledged [default: a majority]
    #[arg(long, value_name = "N", requires = "peers")]
    quorum: Option<usize>,
    /// Whether every acknowledged span must be on a majority of its replicas
    #[arg(long, value_enum, default_value_t = Promise::Strong, value_name = "HOW", requires = "peers")]
    consistency: Promise,
    /// CA certificates for verifying the other instances, in PEM format [default: those in --tls-cert]
    #[arg(long, value_name = "PATH", requires_all = ["peers", "tls_cert"])]
    tls_peer_ca: Option<PathBuf>,
    /// Client certificate for instances that use --tls-client-ca [default: --tls-cert]
    #[arg(long, value_name = "PATH", requires_all = ["peers", "tls_cert", "tls_peer_key"])]
    tls_peer_cert: Option<PathBuf>,
    /// Private key of the client certificate
    #[arg(long, value_name = "PATH", requires = "tls_peer_cert")]
    tls_peer_key: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
enum By {
    /// Traces stay together
    TraceId,
    /// The operations and spans of a service stay together
    Service,
    /// Spans that start within the same hour stay together
    Time,
    /// By trace id, with consistent hashing: adding an instance moves few traces
    ConsistentHash,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
enum Misrouted {
    /// Forward them to the right instance
    Forward,
    /// Reject them, and tell the exporter where they belong
    Refuse,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
enum Promise {
    /// The quorum must be a majority
    Strong,
    /// Any quorum
    Eventual,
}

impl Sharing {
    fn cluster(&self) -> Option<ClusterOptions> {
        Some(ClusterOptions {
            peers: self.peers.clone(),
            own: self.own_address.clone()?,
            route: match self.route {
                By::TraceId => Route::TraceId,
                By::Service => Route::Service,
                By::Time => Route::Time,
                By::ConsistentHash => Route::ConsistentHash,
            },
            replicas: self.replicas,
            quorum: self.quorum.unwrap_or(self.replicas / 2 + 1),
            consistency: match self.consistency {
                Promise::Strong => ClusterConsistency::Strong,
                Promise::Eventual => ClusterConsistency::Eventual,
            },
            refuses: self.misrouted == Misrouted::Refuse,
        })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
enum Stream {
    /// One line per violation, finding, incident or root cause
    Text,
    /// One JSON object per line: `result` and `finding` as in `causet check --report ndjson`, `error`, `incident` and `root-cause`
    Ndjson,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
enum When {
    /// A crash of causet loses the latest traces
    Memory,
    /// Traces survive a crash of causet
    Os,
    /// Traces survive a power failure
    Disk,
}

/// A service by name, or all; a host, and a port.
type Listen = (Option<&'static str>, IpAddr, Option<u16>);

const SERVICES: [&str; 3] = ["grpc", "http", "page"];

fn listen(text: &str) -> Result<Listen, String> {
    let (service, address) = match text.split_once('=') {
        None => (None, text),
        Some((name, address)) => {
            let known = SERVICES.into_iter().find(|known| *known == name);
            (Some(known.ok_or_else(|| no_such("service", name, SERVICES))?), address)
        }
    };
    if let Ok(host) = address.parse() {
        return Ok((service, host, None));
    }
    match (address.parse::<SocketAddr>(), service) {
        (Ok(address), Some(_)) => Ok((service, address.ip(), Some(address.port()))),
        (Ok(_), None) => Err(format!("which service has this port? For example grpc={address}")),
        (Err(_), _) => Err("expected an IP address, such as 0.0.0.0 or [::1]:4317".to_owned()),
    }
}

fn clock_uncertainty(text: &str) -> Result<OperationOrder, String> {
    let difference = ClockDifference::try_from(text.to_owned())?;
    if !difference.processes.is_empty() {
        return Err("the live check takes one bound for all processes, such as 5ms".to_owned());
    }
    Ok(OperationOrder::Times(clocks_within(&difference)))
}

fn addresses(listen: &[Listen]) -> Addresses {
    let mut addresses = CollectOptions::default().addresses;
    for (service, host, port) in listen {
        for (name, address) in SERVICES.into_iter().zip([&mut addresses.grpc, &mut addresses.http, &mut addresses.page])
        {
            if service.is_none_or(|service| service == name) {
                address.set_ip(*host);
                address.set_port(port.unwrap_or(address.port()));
            }
        }
    }
    addresses
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    let loaded = args.configuration.load().map_err(|error| error.to_string())?;
    let given: Vec<OsString> = std::env::args_os().skip_while(|word| word != "collect").skip(1).collect();
    match &loaded {
        Some(loaded) if !loaded.config.collect.is_empty() => {
            serve(&settings::complete(loaded, &given)?, global, Some(loaded))
        }
        loaded => serve(args, global, loaded.as_ref()),
    }
}

fn collector(args: &Arguments, global: &Global, loaded: Option<&Loaded>) -> Result<CollectOptions, String> {
    if args.store.is_none() && (args.keep.is_some() || args.keep_size.is_some() || args.durability != When::Os) {
        return Err("--durability, --keep and --keep-size need --store DIR".to_owned());
    }
    let store = args.store.as_ref().map(|folder| StoreOptions {
        durability: match args.durability {
            When::Memory => Durability::Memory,
            When::Os => Durability::Os,
            When::Disk => Durability::Disk,
        },
        keep_age: args.keep,
        keep_bytes: args.keep_size,
        ..StoreOptions::new(folder)
    });
    let defaults = CollectOptions::default();
    let plan = plan(loaded)?;
    let mut checks = checks(args, loaded, plan.as_ref())?;
    // A baseline has the fingerprints that the gate gave the stored spans.
    let known_as = plan.as_ref().map(Plan::traces_are_known_as).filter(|name| !name.is_empty());
    checks.iter_mut().for_each(|check| check.known_as.clone_from(&known_as));
    checks.iter().try_for_each(causet_pipeline::CheckOptions::validate_for_spans)?;
    if let Some(order) = &args.live.clock_uncertainty {
        if checks.is_empty() {
            return Err("--clock-uncertainty needs --property, or a [[check]] in causet.toml".to_owned());
        }
        checks.iter_mut().for_each(|check| check.order = order.clone());
    }
    Ok(CollectOptions {
        addresses: addresses(&args.listen),
        store,
        largest_request: usize::try_from(args.max_request).unwrap_or(usize::MAX),
        memory: global.max_memory.unwrap_or(defaults.memory),
        token: args.token_file.as_deref().map(token).transpose()?,
        origins: args.allow_origin.clone(),
        tls: args.tls_cert.clone().zip(args.tls_key.clone()).map(|(certificate, key)| TlsOptions {
            certificate,
            key,
            clients: args.tls_client_ca.clone(),
        }),
        cluster: args.sharing.cluster(),
        checks,
        thresholds: plan.as_ref().map(|plan| plan.thresholds.clone()).unwrap_or_default(),
        gate: plan.map(Arc::new),
        delay: args.live.max_delay,
        lasting_after: args.live.lasting_after,
        hosts: args.allow_host.clone(),
        upload_timeout: args.upload_timeout,
        peer_issuers: args.sharing.tls_peer_ca.clone(),
        peer_identity: args.sharing.tls_peer_cert.clone().zip(args.sharing.tls_peer_key.clone()),
        trusts_network: args.trusted_network,
        is_judging: true,
    })
}

fn serve(args: &Arguments, global: &Global, loaded: Option<&Loaded>) -> Result<u8, String> {
    let collector = collector(args, global, loaded)?;
    let stream = if args.live.json { Stream::Ndjson } else { args.live.report };
    let publish: Publish = Arc::new(move |report| {
        let _ = output::print(&if stream == Stream::Ndjson { news_as_json(report) } else { news(report) });
    });
    limits::serve(global, |context| {
        #[cfg(unix)]
        limits::end_with_sigterm(context).and_then(|()| limits::end_with_sighup(context))?;
        #[cfg(unix)]
        limits::survive_sigxfsz()?;
        let mut context = context.clone();
        if let Some(loaded) = loaded {
            context.privacy().hide_attributes(&loaded.config.private.attributes.set);
            context = context.with_reading(|reading| loaded.set_mappings(reading));
        }
        let summaries = collector.run(&context, &publish, |addresses| {
            if !global.quiet {
                let stored = args.store.as_ref().map_or_else(
                    || "traces are not stored; --store DIR keeps them".to_owned(),
                    |folder| format!("storing traces in {}", folder.display()),
                );
                let Addresses { grpc, http, page } = addresses;
                let scheme = if args.tls_cert.is_some() { "https" } else { "http" };
                notes::note_formatted(&format!(
                    "OTLP/gRPC on {grpc}\nOTLP/HTTP on {scheme}://{http}\nlive page {scheme}://{page}\n{stored}"
                ));
            }
        })?;

        // A service that is stopped has not failed.
        let is_test = context.stop().raised() == Some(CauseKind::Timeout);
        let checked = || summaries.iter().zip(&collector.checks);
        let mut shown = Vec::from_iter(checked().filter(|(_, check)| is_test && check.fail_on != FailOn::Never));
        let counts = !shown.is_empty();
        if !counts {
            shown = checked().filter(|(summary, _)| summary.has_operations()).collect();
        }

        let violations = shown.iter().flat_map(|(summary, _)| (0..summary.violations).map(|_| Answer::Violated));
        let coverage = shown.iter().map(|(summary, check)| {
            let mut coverage = summary.coverage();
            if counts && check.fail_on == FailOn::Violated && summary.has_operations() {
                coverage.accept_omissions();
            }
            coverage
        });
        let ruling = Ruling::new(violations, coverage.collect());

        // Standard output has only problems.
        last_line(&ruling).iter().for_each(|line| notes::note_formatted(&notes::redacted(line)));
        let has_suspicion = shown.iter().any(|(summary, _)| summary.has_suspicion());
        Ok(if counts { ruling.exit_code(args.live.leniency(has_suspicion)) } else { 0 })
    })
}

impl Judging {
    /// A suspected violation is more than an inconclusive run.
    fn leniency(&self, has_suspicion: bool) -> Leniency {
        Leniency {
            violated: self.exit_zero,
            unknown: self.exit_zero || self.inconclusive == Inconclusive::Pass && !has_suspicion,
            empty: self.exit_zero || self.allow_empty,
        }
    }
}

fn lines(errors: &[InputError]) -> String {
    errors.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")
}

/// A file with only [collect] or suppressions gives a gate nothing to do, but is enough here.
fn plan(loaded: Option<&Loaded>) -> Result<Option<Plan>, String> {
    loaded.cloned().map(Plan::for_command).transpose().map_err(|errors| lines(&errors))
}

/// What to check operations for: from the flags, or else from causet.toml.
fn checks(args: &Arguments, loaded: Option<&Loaded>, plan: Option<&Plan>) -> Result<Vec<CheckOptions>, String> {
    let Judging { check: properties, model, .. } = &args.live;
    let has_program = |loaded: &Loaded| {
        loaded.config.checks.iter().any(|check| check.inputs.is_empty() && check.program(loaded.folder()).is_some())
    };
    if model.as_deref().is_some_and(ModelProgram::is_python) || properties.is_empty() && loaded.is_some_and(has_program)
    {
        return Err(
            "the live check begins in the middle of a history, so it has only the built-in models; collect with \
                    --store, and check the store with `causet check STORE --model FILE.py` or `causet gate`"
                .to_owned(),
        );
    }
    if !properties.is_empty() {
        let rules = loaded.map(extraction::rules).transpose().map_err(|errors| lines(&errors))?.unwrap_or_default();
        let (properties, model, rules) = (properties.clone(), model.clone(), Arc::new(rules));
        let model_options = args.live.model_option.clone();
        let options = CheckOptions { properties, model, model_options, rules, ..CheckOptions::default() };
        options.validate()?;
        return Ok(vec![options]);
    }
    // Checks with inputs of their own are about files.
    let checks = plan.iter().flat_map(|plan| plan.checks.iter().zip(&plan.loaded.config.checks));
    let checks = checks.filter(|(_, check)| check.inputs.is_empty()).map(|(options, check)| {
        // Without a property, the collector checks what each operation promises.
        let properties = if check.property.is_empty() { Vec::new() } else { options.properties.clone() };
        CheckOptions { properties, ..options.clone() }
    });
    let checks = Vec::from_iter(checks);
    if checks.iter().any(|check| check.starts_empty) {
        crate::cli::notes::note(
            "the live check begins in the middle of a history, so `starts-empty` applies only to `gate` and `check`",
        );
    }
    Ok(checks)
}

fn token(path: &Path) -> Result<String, String> {
    let text = read_text(path).map_err(|error| format!("{}: can't read the token: {error}", path.display()))?;
    match text.trim() {
        "" => Err(format!("{}: the token is empty", path.display())),
        token => Ok(token.to_owned()),
    }
}
