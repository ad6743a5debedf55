//! `causet provoke`: makes races between the requests of a test happen, and shows their harm.

mod baseline;
#[cfg(target_os = "linux")]
mod in_tests;
mod traffic;

use crate::cli::args::{self, Global};
use crate::cli::{job, limits, output};
use baseline::Stage;
use causet_pipeline::quoted;
use causet_pipeline::{Context, Done};
use causet_platform::database::DatabaseUrl;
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
#[command(before_help = "Examples:
  causet provoke -- pytest
  causet provoke --fail-on medium -- python manage.py test
  causet provoke --app http://localhost:3000 --database postgres://localhost/shop \\
      --scratch shop -- npx playwright test
  causet provoke --database postgres://localhost/shop --scratch shop --clean")]
#[command(
    after_long_help = "Without --app, the requests of a Python test suite race inside isolated copies of the test process.
This covers Django, Flask and FastAPI on Linux; `causet explain provoke-tests` lists the limits.

With --app, any application is tested over HTTP. This modifies the database and sends each write
request many times, including any emails and payments that it triggers, so use a test database and
a test instance. Afterwards, the rows and the keys of --redis are restored; files and other
services are not. The command gets the address of a recording proxy in BASE_URL. Without a command,
click through the application at that address, and press Enter. See `causet explain provoke`."
)]
pub(in crate::cli) struct Arguments {
    /// URL of the running application
    #[arg(long, value_name = "URL", requires = "database", required_unless_present_any = ["clean", "command"])]
    app: Option<String>,
    /// The application's database: a postgres:// or mysql:// URL, also in Prisma, Rails, SQLAlchemy or JDBC style. The
    /// password defaults to CAUSET_PASSWORD
    #[arg(long, value_name = "URL")]
    database: Option<String>,
    /// The database's name, to confirm that it may be modified; required with --database
    #[arg(long, value_name = "NAME", requires = "database")]
    scratch: Option<String>,
    /// Also restore this Redis database between attempts, such as redis://localhost/1; at most 100,000 keys and 256
    /// MiB. Its keys are not restored after `kill -9`
    #[arg(long, value_name = "URL", requires = "database")]
    redis: Option<String>,
    /// Allow an application, a database or a proxy that is not on loopback
    #[arg(long)]
    allow_remote: bool,
    /// Port of the recording proxy [default: a free port on 127.0.0.1]
    #[arg(long, value_name = "[ADDRESS:]PORT", value_parser = job::listening_address, requires = "database")]
    listen: Option<SocketAddr>,
    /// Pair each write request with the next N requests, the next N writes, the next N writes to the same tables, and
    /// up to N GETs; without --app, with the next N requests and with N from other tests
    #[arg(long, value_name = "N", default_value_t = 3)]
    nearby: usize,
    /// Try only the requests to this route, such as 'POST /orders/7', or only two routes against each other; ids in
    /// paths may differ
    #[arg(long, value_name = "REQUEST", num_args = 1..=2, action = clap::ArgAction::Set, value_parser = request_name)]
    pair: Vec<String>,
    /// Without --app: run only this test, named as in the report; repeatable
    #[arg(long, value_name = "NAME", conflicts_with = "database")]
    test: Vec<String>,
    /// With medium, the run also fails on errors, all wrong responses and minor race conditions in tests
    #[arg(long, value_name = "SEVERITY", value_parser = args::severity, default_value = "high")]
    fail_on: Severity,
    /// Accept the race conditions that are found, and record them in causet-baseline.json
    #[arg(long, conflicts_with = "no_config")]
    update_baseline: bool,
    /// Before the final restore, wait until background jobs have written nothing for this long; give up after five
    /// times as long
    #[arg(long, value_name = "DURATION", value_parser = causet_report::units::duration, default_value = "6s", requires = "database")]
    wait_for_jobs: Duration,
    /// Only restore the database after a run that was killed
    #[arg(long, conflicts_with = "update_baseline", requires = "database")]
    clean: bool,
    /// With --clean: remove the undo log and its triggers, and leave the rows as they are
    #[arg(long, requires = "clean")]
    discard_log: bool,
    /// The test command; with --app, the tests send their requests to BASE_URL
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

    if args.database.is_some() && args.app.is_none() {
        return Err("--database needs --app; without both, the requests race inside the tests' processes".to_owned());
    }

    limits::report(NAME, &args.reporting, global, |context, _| {
        let url = args.database.is_some().then(|| args.database_url()).transpose()?;
        let redis = args.redis_url()?;
        let scratch = url.as_ref().map(|url| args.scratch(url)).transpose()?;
        let scratch = scratch.map(|scratch| ScratchDatabase { redis: redis.as_ref(), ..scratch });
        let mut plan = match baseline::plan(&args.configuration) {
            Ok(plan) => plan,
            Err(errors) => return Ok(Report { errors, ..Report::new(NAME) }),
        };

        #[cfg(unix)]
        {
            limits::end_with_sigterm(context)?;
            limits::end_with_sighup(context)?;
        }
        let provoked = limits::to_its_end(|| match &scratch {
            Some(scratch) => provoke(args, scratch, global.show_values, context).map_err(|error| error.to_string()),
            None => in_tests::provoke(args, global.show_values, context),
        });
        let (mut report, released) = match provoked {
            Ok(provoked) => provoked,
            Err(error) => return Ok(Report { errors: vec![own_error(error)], ..Report::new(NAME) }),
        };

        if let Some(plan) = &mut plan {
            let stage = if scratch.is_some() { Stage::Server } else { Stage::Tests };
            if args.update_baseline {
                baseline::forget_released(plan, &released, stage);
            }
            plan.excuse(&mut report, context);
            baseline::excuse_released(plan, &released, stage, &mut report, context);
            if args.update_baseline {
                baseline::update(plan, &mut report, context)?;
            }
        }
        report.next = next(&report, args).into_iter().collect();
        Ok(report)
    })
}

impl Arguments {
    fn database_url(&self) -> Result<DatabaseUrl, String> {
        let variable = |name: &str| std::env::var(name).ok();
        let server = DatabaseUrl::parse_pasted(
            self.database.as_deref().unwrap_or_default(),
            variable("CAUSET_PASSWORD").as_deref(),
            &variable,
        );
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

    fn search_options(&self, shows_values: bool) -> SearchOptions {
        SearchOptions { nearby: self.nearby, pair: self.pair.clone(), shows_values }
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

    warn_of_omissions(&provocation.omissions()?, context);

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
            let searched = provocation.search(&args.search_options(shows_values));
            let why_empty = why_no_pair(searched.coverage.recorded_requests);
            released = note_search(&mut report, searched, args, why_empty);
        }
    }

    let idle = provocation.idle_writes();
    if !idle.is_empty() {
        let message = format!("not compared, because they change while the application is idle: {}", idle.join(", "));
        report.gate.get_or_insert_default().warnings.push(Warning { place: NAME.to_owned(), message });
    }
    report.cause = report.cause.take().or(context.stopped());

    context.begin("waiting for jobs, and restoring the database");
    let restoration = provocation.restore(args.wait_for_jobs);
    note_restoration(&mut report, restoration, context);
    Ok((report, released))
}

fn warn_of_omissions(omissions: &[String], context: &Context) {
    if !omissions.is_empty() {
        context.warn(&format!("changes to these can't be undone, and are not watched: {}", omissions.join(", ")));
    }
}

fn note_restoration(report: &mut Report, restoration: Restoration, context: &Context) {
    if !restoration.busy_tables.is_empty() {
        let tables = Vec::from_iter(restoration.busy_tables).join(", ");
        let message = format!("jobs outlasted --wait-for-jobs, so these may change after the restore: {tables}");
        report.gate.get_or_insert_default().warnings.push(Warning { place: NAME.to_owned(), message });
    }

    match restoration.database {
        Ok(()) if report.cause.is_some() || !report.errors.is_empty() => context.note("restored the database"),
        Ok(()) => {}
        Err(error @ (ProvokeError::NotRestored(_) | ProvokeError::LastingChange(_) | ProvokeError::LogLost)) => {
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

/// `why_empty` is the reason if no request has written.
fn note_search(report: &mut Report, searched: SearchedPairs, args: &Arguments, why_empty: String) -> ReleasedForms {
    let SearchedPairs { pairs, routes, coverage, interruption } = searched;
    match interruption {
        Some(error) => note_interruption(report, &error),
        None if !pairs.is_empty() => {}
        None if args.pair.is_empty() || routes.is_empty() => add_gap(report, Answer::Empty, NAME, why_empty),
        None => {
            let routes = Vec::from_iter(routes).join(", ");
            add_gap(report, Answer::Empty, NAME, format!("no pair matches --pair; the routes that wrote are {routes}"));
        }
    }

    if !args.pair.is_empty() {
        let mut others = Coverage::given(Judge::Inputs, 0);
        others.note("the other pairs were not selected", OmissionEffect::Accepted);
        report.gate.get_or_insert_default().cover(NAME, others);
    }

    report.pair_coverage = Some(coverage);
    causet_provoke::add_pairs(report, pairs, args.fail_on)
}

fn why_no_pair(requests: u64) -> String {
    if requests == 0 {
        return "no request came through the proxy; the test must use BASE_URL, or the port of --listen".to_owned();
    }

    let requests = causet_report::units::counted(requests, "request");
    format!("none of {requests} wrote to this database; is it the one that the application uses?")
}

fn note_interruption(report: &mut Report, error: &ProvokeError) {
    match error {
        // The context knows which limit it was.
        ProvokeError::Stopped => {}
        ProvokeError::Unreachable(_) => report.cause = Some(Unknown::missing_data(error.to_string())),
        _ => report.errors.push(own_error(error.to_string())),
    }
}

fn own_error(message: String) -> InputError {
    InputError { path: NAME.to_owned(), position: None, message }
}

fn add_gap(report: &mut Report, answer: Answer, place: &str, message: String) {
    report.gate.get_or_insert_default().gaps.push(Gap::new(answer, place, message));
}

/// How to try the first new race again. With a server, that is only an option: the rest of the command line has its URLs.
fn next(report: &Report, args: &Arguments) -> Option<String> {
    let is_new = |fingerprint: &str| report.excuse(fingerprint).is_none();
    let pair = report.pairs.as_ref()?.iter().find(|pair| pair.race.is_some() && is_new(&pair.fingerprint))?;

    let requests = &pair.requests[..if pair.is_twice { 1 } else { 2 }];
    let option = format!("--pair {}", requests.iter().map(|request| quoted(request)).collect::<Vec<_>>().join(" "));
    if args.app.is_some() {
        return Some(option);
    }

    let mut options = vec![option];
    options.extend(pair.test.iter().chain(&pair.other_test).map(|test| format!("--test {}", quoted(test))));
    if pair.is_minor() {
        options.push(format!("--fail-on {}", pair.severity.unwrap_or(Severity::Medium)));
    }
    if may_have_secret(&args.command) {
        return Some(options.join(" "));
    }

    options.extend(args.allow_remote.then(|| "--allow-remote".to_owned()));
    Some(format!("causet provoke {} -- {}", options.join(" "), args.command.join(" ")))
}

/// Whether a command has more than names and flags: a variable, a URL, a script for a shell, or the value of a long option.
fn may_have_secret(command: &[String]) -> bool {
    let is_name = |word: &String| {
        let has_plain_letters = word.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_-./:".contains(&byte));
        has_plain_letters && !word.is_empty() && !word.contains("://")
    };
    let has_value = command.windows(2).any(|pair| pair[0].starts_with("--") && !pair[1].starts_with('-'));
    has_value || !command.iter().all(is_name)
}

#[cfg(not(target_os = "linux"))]
mod in_tests {
    pub(super) fn provoke(
        _: &super::Arguments,
        _: bool,
        _: &super::Context,
    ) -> Result<(super::Report, super::ReleasedForms), String> {
        Err("races inside tests need Linux; start the application, and use --app and --database".to_owned())
    }
}
