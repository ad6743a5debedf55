//! `causet provoke`: makes races between the requests of a test happen, and shows their harm.

mod baseline;
mod traffic;

use super::analyze::quoted;
use crate::cli::args::{self, Global};
use crate::cli::{job, limits, output};
use crate::pipeline::{Context, Done};
use crate::probe::DatabaseUrl;
use causet_provoke::{
    Observer, Provocation, ProvokeError, ReleasedForms, Restoration, ScratchDatabase, SearchOptions, SearchedPairs,
};
use causet_report::outcome::{
    Answer, Coverage, Gap, Gate, InputError, Judge, OmissionEffect, Report, Severity, Unknown, Warning,
};
use std::net::SocketAddr;
use std::time::Duration;
use traffic::Traffic;

const NAME: &str = "provoke";

#[derive(Clone, clap::Args)]
#[command(
    after_help = "This changes the database, and sends each writing request many times, with the mails and payments that
it causes. Use a database and an application that are meant for tests only. In the end, the rows are
as they were before the command; so are the keys of --redis. Files and other services are not restored.

The command gets the address of a recording proxy as BASE_URL. Without a command, click through the
application at that address, and press Enter. `causet explain provoke` has the method and its limits.

Examples:
  causet provoke --app http://localhost:3000 --database postgres://localhost/shop --scratch shop -- npx playwright test
  causet provoke --app http://localhost:8000 --database mysql://root@localhost/shop --scratch shop --pair 'POST /orders'
  causet provoke --database postgres://localhost/shop --scratch shop --clean"
)]
pub(in crate::cli) struct Arguments {
    /// The application, which is running already
    #[arg(long, value_name = "URL", required_unless_present = "clean")]
    app: Option<String>,
    /// Its database: postgres:// or mysql://, also as Prisma, Rails, SQLAlchemy or JDBC write it. If the URL has no password, that of CAUSET_PASSWORD is used
    #[arg(long, value_name = "URL")]
    database: String,
    /// The name of that database, to confirm that it may be changed; required
    #[arg(long, value_name = "NAME")]
    scratch: Option<String>,
    /// Rewind this database of Redis with the rows, such as redis://localhost/1, with at most 100,000 keys and 256 MiB. After `kill -9`, its keys are not restored
    #[arg(long, value_name = "URL")]
    redis: Option<String>,
    /// Allow an application, a database or a proxy that is not on loopback
    #[arg(long)]
    allow_remote: bool,
    /// The port of the recording proxy [default: a free port of 127.0.0.1]
    #[arg(long, value_name = "[ADDRESS:]PORT", value_parser = job::listening_address)]
    listen: Option<SocketAddr>,
    /// Pair each writing request with the next N requests, the next N that write, the next N that write the same tables, and up to N GETs
    #[arg(long, value_name = "N", default_value_t = 3)]
    nearby: usize,
    /// Try only the requests of this route, such as 'POST /orders/7', or only those of two routes with each other; ids in paths may differ
    #[arg(long, value_name = "REQUEST", num_args = 1..=2, action = clap::ArgAction::Set, value_parser = request_name)]
    pair: Vec<String>,
    /// With medium, an error or a wrong response fails the run too; wrong data always does
    #[arg(long, value_name = "SEVERITY", value_parser = args::severity, default_value = "high")]
    fail_on: Severity,
    /// Accept the races that are found, in causet-baseline.json
    #[arg(long, conflicts_with = "no_config")]
    update_baseline: bool,
    /// Before the last restore, wait until background jobs have written nothing for this time, but at most five times as long
    #[arg(long, value_name = "DURATION", value_parser = crate::units::duration, default_value = "6s")]
    wait_for_jobs: Duration,
    /// Only restore the database after a run that was killed
    #[arg(long, conflicts_with = "update_baseline")]
    clean: bool,
    /// With --clean: remove the undo log and its triggers, and leave the rows as they are
    #[arg(long, requires = "clean")]
    discard_log: bool,
    /// The test, which sends its requests to BASE_URL
    #[arg(last = true, value_name = "COMMAND")]
    command: Vec<String>,
    #[command(flatten)]
    configuration: args::Configuration,
    #[command(flatten)]
    reporting: args::Reporting,
}

fn request_name(text: &str) -> Result<String, &'static str> {
    let (method, path) =
        text.split_once(" /").ok_or("expected a method and a path in quotes, such as 'POST /orders/7'")?;
    Ok(format!("{} /{}", method.to_ascii_uppercase(), path.split('?').next().unwrap_or(path)))
}

/// Without the URLs and the command, which may contain passwords.
impl std::fmt::Debug for Arguments {
    fn fmt(&self, to: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        to.debug_struct("Arguments").field("scratch", &self.scratch).finish_non_exhaustive()
    }
}

struct ContextObserver<'a>(&'a Context);

impl Observer for ContextObserver<'_> {
    fn progress(&self, stage: &str, done: u64, all: u64) {
        self.0.at(stage, Done::Items(done, all));
    }

    fn is_stopped(&self) -> bool {
        self.0.stopped().is_some()
    }
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    if args.clean {
        return clean(args);
    }

    limits::report(NAME, &args.reporting, global, |context, _| {
        let url = args.database_url()?;
        let redis = args.redis_url()?;
        let scratch = ScratchDatabase { redis: redis.as_ref(), ..args.scratch(&url)? };
        let mut plan = match baseline::plan(&args.configuration) {
            Ok(plan) => plan,
            Err(errors) => return Ok(Report { errors, ..Report::new(NAME) }),
        };

        #[cfg(unix)]
        {
            limits::end_with_sigterm(context)?;
            limits::end_with_sighup(context)?;
        }
        let (mut report, released) = match limits::to_its_end(|| provoke(args, &scratch, global.show_values, context)) {
            Ok(provoked) => provoked,
            Err(error) => return Ok(Report { errors: vec![own_error(error.to_string())], ..Report::new(NAME) }),
        };

        if let Some(plan) = &mut plan {
            if args.update_baseline {
                baseline::forget_released(plan, &released);
            }
            plan.excuse(&mut report, context);
            baseline::excuse_released(plan, &released, &mut report, context);
            if args.update_baseline {
                baseline::update(plan, &mut report, context)?;
            }
        }
        report.next = next(&report).into_iter().collect();
        Ok(report)
    })
}

impl Arguments {
    fn database_url(&self) -> Result<DatabaseUrl, String> {
        let variable = |name: &str| std::env::var(name).ok();
        let server = DatabaseUrl::parse_pasted(&self.database, variable("CAUSET_PASSWORD").as_deref(), &variable);
        server
            .map_err(|error| format!("--database: {error}"))?
            .ok_or_else(|| ProvokeError::UnsupportedDatabase.to_string())
    }

    fn redis_url(&self) -> Result<Option<DatabaseUrl>, String> {
        // CAUSET_PASSWORD belongs to another server.
        let password = std::env::var("REDISCLI_AUTH").ok();
        let url = self.redis.as_ref().map(|url| DatabaseUrl::parse(url, password.as_deref()));
        url.transpose().map_err(|error| format!("--redis: {error}"))
    }

    fn scratch<'a>(&'a self, url: &'a DatabaseUrl) -> Result<ScratchDatabase<'a>, String> {
        let name = self.scratch.as_deref().ok_or(
            "this changes the database, and repeats requests with their mails and payments; \
             if both are meant for tests only, add --scratch with the name of the database",
        )?;
        Ok(ScratchDatabase { url, name, redis: None, allows_remote: self.allow_remote })
    }
}

fn clean(args: &Arguments) -> Result<u8, String> {
    let url = args.database_url()?;
    let scratch = args.scratch(&url)?;
    let done = match args.discard_log {
        false => {
            scratch.clean().map(|had_log| had_log.then(|| "restored the database, and removed the undo log".to_owned()))
        }
        true => scratch.discard_log().map(|lost| lost.as_deref().map(describe_discarding)),
    };

    Ok(match done.map_err(|error| error.to_string())? {
        None => output::print("no run has left anything in this database\n"),
        Some(done) if args.redis.is_some() => output::print(&format!("{done}; the keys of Redis are not restored\n")),
        Some(done) => output::print(&format!("{done}\n")),
    })
}

fn describe_discarding(lost_triggers: &[String]) -> String {
    match lost_triggers {
        [] => "removed the undo log, and changed no rows".to_owned(),
        lost => format!("removed the undo log, and changed no rows; could not put back {}", lost.join(", ")),
    }
}

/// An `Err` means that nothing was changed. Later errors are in the report, beside what was found before them.
fn provoke(
    args: &Arguments,
    scratch: &ScratchDatabase<'_>,
    shows_values: bool,
    context: &Context,
) -> Result<(Report, ReleasedForms), ProvokeError> {
    let observer = ContextObserver(context);
    let listen = args.listen.unwrap_or((std::net::Ipv4Addr::LOCALHOST, 0).into());
    let mut provocation = Provocation::prepare(args.app.as_deref().unwrap_or_default(), scratch, listen, &observer)?;

    let omissions = provocation.omissions()?;
    warn_of_omissions(&omissions, context);

    let mut report = Report { gate: Some(Gate::default()), ..Report::new(NAME) };
    report.pairs = Some(Vec::new());
    let mut released = ReleasedForms::new();
    match provocation.record(|base_url, is_stopped| traffic::send(&args.command, base_url, is_stopped)) {
        Err(error) => note_interruption(&mut report, &error),
        Ok(Traffic::NotStarted(message)) => report.errors.push(own_error(message)),
        Ok(Traffic::Failed(status)) => {
            // Only the program is named: its arguments may be private.
            let message = format!(
                "the command failed ({status}), so no request was sent again; if it expects fixed ids, reset the sequences, which each run advances"
            );
            add_gap(&mut report, Answer::Violated, &args.command[0], message);
        }
        Ok(Traffic::Sent) if context.stopped().is_some() => {}
        Ok(Traffic::Sent) => {
            let searched =
                provocation.search(&SearchOptions { nearby: args.nearby, pair: args.pair.clone(), shows_values });
            released = note_search(&mut report, searched, args);
        }
    }

    let idle = provocation.idle_writes();
    if !idle.is_empty() {
        let message = format!("not compared, because they change while the application is idle: {}", idle.join(", "));
        report.gate.get_or_insert_default().warnings.push(Warning { place: NAME.to_owned(), message });
    }
    report.cause = report.cause.take().or(context.stopped());

    context.begin("waiting for jobs, and restoring the database");
    let mut restoration = provocation.restore(args.wait_for_jobs);
    restoration.omissions.retain(|omission| !omissions.contains(omission));
    note_restoration(&mut report, restoration, context);
    Ok((report, released))
}

fn warn_of_omissions(omissions: &[String], context: &Context) {
    if !omissions.is_empty() {
        context.warn(&format!("changes to these can't be undone, and are not compared: {}", omissions.join(", ")));
    }
}

fn note_restoration(report: &mut Report, restoration: Restoration, context: &Context) {
    warn_of_omissions(&restoration.omissions, context);
    if !restoration.busy_tables.is_empty() {
        let tables = Vec::from_iter(restoration.busy_tables).join(", ");
        let message = format!("jobs outlasted --wait-for-jobs, so these may change after the restore: {tables}");
        report.gate.get_or_insert_default().warnings.push(Warning { place: NAME.to_owned(), message });
    }

    match restoration.database {
        Ok(()) if report.cause.is_some() || !report.errors.is_empty() => context.note("restored the database"),
        Ok(()) => {}
        Err(error @ (ProvokeError::NotRestored(_) | ProvokeError::LogLost)) => {
            report.errors.push(own_error(error.to_string()));
        }
        Err(error) => {
            report.errors.push(own_error(format!("the database is not restored; run again with --clean: {error}")));
        }
    }
    if let Err(error) = restoration.redis {
        report.errors.push(own_error(format!("the keys of Redis are not restored: {error}")));
    }
}

fn note_search(report: &mut Report, searched: SearchedPairs, args: &Arguments) -> ReleasedForms {
    let SearchedPairs { pairs, routes, coverage, interruption } = searched;
    match interruption {
        Some(error) => note_interruption(report, &error),
        None if pairs.is_empty() => {
            let routes = if args.pair.is_empty() { Vec::new() } else { Vec::from_iter(routes) };
            add_gap(report, Answer::Empty, NAME, why_no_pair(coverage.recorded_requests, &routes));
        }
        None => {}
    }

    if !args.pair.is_empty() {
        let mut others = Coverage::given(Judge::Inputs, 0);
        others.note("the other pairs were not selected", OmissionEffect::Accepted);
        report.gate.get_or_insert_default().cover(NAME, others);
    }

    report.pair_coverage = Some(coverage);
    causet_provoke::add_pairs(report, pairs, args.fail_on)
}

/// `routes` are those that `--pair` could have named.
fn why_no_pair(requests: u64, routes: &[String]) -> String {
    if requests == 0 {
        return "no request came through the proxy; the test must use BASE_URL, or the port of --listen".to_owned();
    }
    if !routes.is_empty() {
        return format!("no pair matches --pair; the routes that wrote are {}", routes.join(", "));
    }

    let requests = crate::units::counted(requests, "request");
    format!("none of {requests} wrote to this database; is it the one that the application uses?")
}

fn note_interruption(report: &mut Report, error: &ProvokeError) {
    match error {
        // The context knows which limit it was.
        ProvokeError::Stopped => {}
        ProvokeError::Unreachable(_) => report.cause = Some(Unknown::new("missing-data", error.to_string())),
        _ => report.errors.push(own_error(error.to_string())),
    }
}

fn own_error(message: String) -> InputError {
    InputError { path: NAME.to_owned(), position: None, message }
}

fn add_gap(report: &mut Report, answer: Answer, place: &str, message: String) {
    report.gate.get_or_insert_default().gaps.push(Gap::new(answer, place, message));
}

/// The option that tries the first new race again. The rest of the command line may be private.
fn next(report: &Report) -> Option<String> {
    let is_new = |fingerprint: &str| report.excuse(fingerprint).is_none();
    let pair = report.pairs.as_ref()?.iter().find(|pair| pair.race.is_some() && is_new(&pair.fingerprint))?;

    let requests = &pair.requests[..if pair.is_twice { 1 } else { 2 }];
    Some(format!("--pair {}", requests.iter().map(|request| quoted(request)).collect::<Vec<_>>().join(" ")))
}
