//! `causet probe`: tests a database that is already running.

use super::trial::TrialArguments;
use crate::cli::args::Global;
use crate::cli::limits;
use causet_pipeline::Context;
use causet_report::outcome::Report;

#[derive(Clone, clap::Args)]
#[command(before_help = "Examples:
  causet probe postgres://app@localhost/test --isolation repeatable-read --property strongest
  causet probe redis://primary --read-from redis://replica --property linearizable
  causet probe etcd://e1 etcd://e2 etcd://e3 --fault-command ./stop-leader.sh")]
#[command(after_long_help = "If a URL has no password, it is taken from the environment variable CAUSET_PASSWORD.")]
pub(in crate::cli) struct Arguments {
    /// The servers of one database: postgres://, mysql://, redis:// or etcd://; with TLS: rediss://, etcds:// or
    /// ?sslmode=verify-full. PostgreSQL takes the connection strings and the PG… variables of psql
    #[arg(value_name = "URL", required = true)]
    urls: Vec<String>,
    /// Workload: txn-list-append, lin-kv or g-counter [default: txn-list-append for SQL, else lin-kv]
    #[arg(long, value_name = "ID")]
    workload: Option<String>,
    /// Isolation level. For SQL: read-uncommitted, read-committed, repeatable-read or serializable; for etcd reads:
    /// serializable or linearizable [default: the server's]
    #[arg(long, value_name = "LEVEL")]
    isolation: Option<String>,
    /// Send read-only operations to this replica
    #[arg(long, value_name = "URL")]
    read_from: Option<String>,
    #[command(flatten)]
    trial: TrialArguments,
}

/// Without the URLs, which may contain passwords.
impl std::fmt::Debug for Arguments {
    fn fmt(&self, to: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        to.debug_struct("Arguments").field("trial", &self.trial).finish_non_exhaustive()
    }
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    limits::report("probe", &args.trial.reporting, global, |context, _| probe(args, context))
}

#[cfg(feature = "probe")]
fn probe(args: &Arguments, context: &Context) -> Result<Report, String> {
    use causet_harness::probe::{IsolationSetting, ProbedDatabase};
    use causet_harness::runner::{ClusterUnderTest, HISTORY_FILE};
    use causet_pipeline::ClusterTest;
    use causet_platform::database::DatabaseUrl;
    use causet_report::outcome::RemarkKind;

    const RATE: u32 = 1000;
    let password = std::env::var("CAUSET_PASSWORD").ok();
    let parse = |name: &str, url: &str| {
        let servers = DatabaseUrl::parse_all(url, password.as_deref(), &|variable| std::env::var(variable).ok());
        servers.map_err(|error| format!("{name}: {error}"))
    };
    let servers = args.urls.iter().enumerate().map(|(at, url)| parse(&format!("URL {}", at + 1), url));
    let servers = servers.collect::<Result<Vec<_>, _>>()?.concat();
    let mut replicas = args.read_from.as_ref().map_or(Ok(Vec::new()), |url| parse("--read-from", url))?;
    let replica = replicas.pop();
    if !replicas.is_empty() {
        return Err("--read-from: expected one host".to_owned());
    }
    let level = args.isolation.as_deref().map(str::parse::<IsolationSetting>).transpose()?;
    context.begin("connecting");
    let mut database = ProbedDatabase::open(servers, replica, level, args.trial.op_timeout)?;
    let workload = database.workload(args.workload.as_deref())?;
    let promise = database.promise(workload);
    let trial = args.trial.trial(&database.name(), RATE);
    let history = trial.out.join(HISTORY_FILE).display().to_string();
    let guarantee = args.trial.guarantee(workload, &[promise]);
    let test =
        args.trial.with_model(ClusterTest { command: "probe", ..ClusterTest::new(trial, workload.id, guarantee) })?;
    let source = workload.source(args.trial.keys_of(workload), database.reads_lag())?;
    context.note(&format!("using the scratch table or key prefix {}, which is dropped on exit", database.namespace()));
    let recorded = super::trial::record(&test, &mut database, source, context)?;
    let mut report = super::trial::check(&test, recorded, context);
    let replica = if args.read_from.is_some() { " with reads from a replica" } else { "" };
    let promised = format!("at the level {}{replica}, {} promises {promise}", database.level().id(), database.name());
    report.remark(&history, RemarkKind::Assumption, [promised]);
    report.remark(&history, RemarkKind::Warning, [database.warnings(), database.leftovers()].concat());
    Ok(report)
}

#[cfg(not(feature = "probe"))]
fn probe(args: &Arguments, _: &Context) -> Result<Report, String> {
    let _ = (&args.urls, &args.workload, &args.isolation, &args.read_from);
    Err("this program was built without the cargo feature `probe`".to_owned())
}
