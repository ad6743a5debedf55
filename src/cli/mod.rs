//! The command line: the only module that prints and exits.
//!
//! Each verb has a file in `commands/`, with its arguments. The work is done in [`causet_pipeline`], which returns a
//! [`Report`](causet_report::outcome::Report); `output.rs` writes it to the destinations of `--report`, and `exit.rs` derives
//! the exit code from its verdict.

#![allow(rustdoc::bare_urls, rustdoc::invalid_html_tags, reason = "the comments on arguments are the text of `--help`")]
#![expect(clippy::disallowed_methods, reason = "the command line is where clocks and threads are")]

mod address_space;
mod args;
mod browser;
mod commands;
mod definitions;
mod engine;
mod exit;
mod harmless;
mod help;
mod ids;
#[cfg(any(feature = "collect", feature = "provoke"))]
mod job;
mod limits;
mod logging;
mod misplaced;
mod model;
mod notes;
mod output;
mod passwords;
mod paths;
mod progress;
#[cfg(any(feature = "collect", all(feature = "provoke", target_os = "linux")))]
mod recorders;
pub(super) mod registries;
mod rows;
#[cfg(any(feature = "collect", feature = "mcp"))]
mod serving;
mod short_help;
mod shortcut;
mod tips;
mod topics;

#[doc(hidden)]
pub use address_space::Allocator;

use clap::{ArgMatches, FromArgMatches};
use commands::{Cli, Command};
use std::ffi::OsString;
use std::panic::{AssertUnwindSafe, UnwindSafe};
use std::process::ExitCode;

/// Runs the program with the arguments of the process.
pub fn main() -> ExitCode {
    let words = commands::maelstrom::command_line();
    #[cfg(target_os = "linux")]
    if let Some(ended) = causet_harness::namespaced::act_as_init(&words) {
        return ExitCode::from(ended.inspect_err(|error| output::complain(error)).unwrap_or(exit::USAGE));
    }
    let (cli, matches) = match parse(&words) {
        Ok(parsed) => parsed,
        Err(error) if error.use_stderr() && passwords::are_given() => {
            error.to_string().trim_end().lines().for_each(notes::note);
            return ExitCode::from(exit::USAGE);
        }
        Err(error) => tips::with_tips(error, &words).exit(),
    };
    #[cfg(target_os = "linux")]
    if let Command::Run(args) = &cli.command {
        commands::run::before_threads(args);
    }
    output::choose_color(cli.global.color);
    notes::choose_privacy(cli.global.show_values);
    logging::start();
    address_space::limit_arenas();
    install_panic_hook();
    if let Err(error) = ctrlc::set_handler(limits::interrupt) {
        notes::note(&format!("causet: interrupts are not handled: {error}"));
    }
    let pool = rayon::ThreadPoolBuilder::new()
        .num_threads(cli.global.threads.map_or(0, usize::from))
        // Debug builds need room for the nesting that readers allow.
        .stack_size(16 << 20);
    if let Err(error) = pool.build_global() {
        notes::note(&format!("causet: can't start threads: {error}"));
        return ExitCode::from(exit::USAGE);
    }
    ExitCode::from(limits::code(unless_bug(AssertUnwindSafe(|| run(&cli, &matches)))))
}

fn parse(words: &[OsString]) -> Result<(Cli, ArgMatches), clap::Error> {
    if let Some(parsed) = shortcut::parse(words) {
        return Ok(parsed);
    }
    let matches = help::command().try_get_matches_from(words)?;
    Ok((Cli::from_arg_matches(&matches)?, matches))
}

/// Returns the exit code of a verb; a panic is a bug in causet and has its own exit code.
fn unless_bug(verb: impl FnOnce() -> u8 + UnwindSafe) -> u8 {
    std::panic::catch_unwind(verb).unwrap_or(exit::BUG)
}

/// Runs a verb. If it fails before it can write a report, its message goes to standard error.
fn run(cli: &Cli, matches: &ArgMatches) -> u8 {
    if let Err(message) = paths::check_outputs(matches) {
        output::complain(&message);
        return exit::USAGE;
    }

    let global = &cli.global;
    let code = match &cli.command {
        Command::Demo => Ok(commands::demo::run(global)),
        Command::Analyze(args) => commands::analyze::run(args, global),
        Command::Query(args) => commands::query::run(args, global),
        Command::Races(args) => commands::races::run(args, global),
        #[cfg(feature = "provoke")]
        Command::Provoke(args) => commands::provoke::run(args, global),
        #[cfg(feature = "collect")]
        Command::View(args) => commands::view::run(args, global),
        #[cfg(feature = "mcp")]
        Command::Mcp(args) => commands::mcp::run(args, global),
        Command::Check(args) => commands::check::run(args, global),
        Command::Why(args) => commands::check::why(args, global),
        #[cfg(feature = "collect")]
        Command::Collect(args) => commands::collect::run(args, global),
        #[cfg(feature = "serve")]
        Command::Serve(args) => commands::serve::run(args, global),
        Command::Simulate(args) => commands::simulate::run(args, global),
        Command::Run(args) => commands::run::run(args, global),
        Command::Maelstrom(what) => commands::maelstrom::run(what, global),
        Command::Probe(args) => commands::probe::run(args, global),
        Command::Play(args) => commands::play::run(args, global),
        Command::Mutants(args) => commands::mutants::run(args, global),
        Command::Eval(what) => commands::eval::run(what, global),
        Command::Order(args) => commands::order::run(args, global),
        Command::Diff(args) => commands::diff::run(args, global),
        Command::Convert(args) => commands::convert::run(args, global),
        Command::Gate(args) => commands::gate::run(args, global),
        Command::Init(args) => commands::init::run(args),
        Command::Config(what) => commands::config::run(what),
        Command::Baseline(what) => commands::baseline::run(what, global),
        Command::List(args) => commands::list::run(args),
        Command::Explain(args) => commands::explain::run(args),
        Command::Cluster(args) => commands::cluster::run(args, global),
        Command::Worker => commands::cluster::work(),
        Command::Generate(what) => Ok(commands::generate::run(what)),
    };
    code.unwrap_or_else(|message| {
        output::complain(&message);
        exit::USAGE
    })
}

/// Reports a panic as a bug in causet, with its location.
fn install_panic_hook() {
    std::panic::set_hook(Box::new(|panic| {
        let place = panic.location().map_or_else(String::new, |place| format!(" at {}:{}", place.file(), place.line()));
        // The Parquet decoder panics on damaged files. That panic is caught and reported as a damaged file.
        if causet_traces::store::frames::is_caught(&place) {
            return;
        }
        // A panic in a simulated node is caught and reported as a violated invariant.
        if causet_systems::node::is_guarded(|| place.trim_start_matches(" at ").to_owned()) {
            return;
        }
        let message = panic.payload_as_str().unwrap_or_default();
        notes::note(&format!("causet: this is a bug in causet{place}: {message}"));
        notes::note("Please report it, with the command and, if you can, the input.");
    }));
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::process::Command;

    /// Starts this test again as a separate process that panics like a verb with a bug.
    #[test]
    fn a_bug_of_ours_says_so_and_ends_with_its_own_code() {
        const INSIDE: &str = "CAUSET_TEST_OF_A_BUG";
        if std::env::var_os(INSIDE).is_some() {
            install_panic_hook();
            std::process::exit(unless_bug(|| panic!("on purpose")).into());
        }
        let output = Command::new(std::env::current_exe().unwrap())
            .args(["--exact", "cli::tests::a_bug_of_ours_says_so_and_ends_with_its_own_code", "--nocapture"])
            .env(INSIDE, "1")
            .output()
            .unwrap();
        let said = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(70), "{said}");
        assert!(said.contains("causet: this is a bug in causet at ") && said.contains(": on purpose\n"), "{said}");
        assert!(said.contains("Please report it"), "{said}");
    }
}
