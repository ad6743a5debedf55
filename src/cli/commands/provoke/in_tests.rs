//! `causet provoke -- COMMAND`: runs the tests with the agent.

use super::{Arguments, ContextObserver, NAME, add_gap, note_search};
use crate::cli::job;
use crate::cli::recorders::RecorderFolder;
use causet_pipeline::Context;
use causet_provoke::{ReleasedForms, TestOptions, search_in_tests};
use causet_report::outcome::{Answer, Coverage, Gate, Judge, OmissionEffect, Report};
use causet_report::units::counted;
use std::collections::BTreeSet;
use std::io;
use std::process::Command;

const USE_A_SERVER: &str = "For any other application, start it, and use --app and --database";

pub(super) fn provoke(
    args: &Arguments,
    shows_values: bool,
    context: &Context,
) -> Result<(Report, ReleasedForms), String> {
    let Some((program, arguments)) = args.command.split_first() else {
        return Err("give the command of the tests, such as `causet provoke -- pytest`".to_owned());
    };
    let of_files = |error: io::Error| format!("the files of the agent in {}: {error}", std::env::temp_dir().display());

    // Standard output is for the report.
    let mut command = Command::new(program);
    command.args(arguments).stdout(io::stderr());
    let folder = RecorderFolder::install().map_err(of_files)?;
    folder.load_into_python(&mut command).map_err(of_files)?;

    let search = args.search_options(shows_values);
    let options = TestOptions { search, tests: args.test.clone(), allows_remote: args.allow_remote };
    let run = |is_stopped: &dyn Fn() -> bool| job::run(&mut command, is_stopped);
    let (waited, searched) = search_in_tests(&folder.output(), &options, &ContextObserver(context), run)
        .map_err(|error| error.to_string())?;
    let waited = waited?;
    job::end(waited.job);

    let mut report = Report { gate: Some(Gate::default()), cause: context.stopped(), ..Report::new(NAME) };
    if let Some(status) = waited.failure.filter(|_| searched.interruption.is_none()) {
        // Only the program is named: its arguments may be private.
        add_gap(&mut report, Answer::Violated, program, format!("the command failed ({status})"));
    }

    let mut limits = Coverage::given(Judge::Inputs, 0);
    if !searched.pairs.is_empty() {
        limits.note("assumes READ COMMITTED and the settings of the tests", OmissionEffect::Named);
    }
    if !args.test.is_empty() {
        limits.note("the other tests were not selected", OmissionEffect::Accepted);
    }
    for loss in losses(&folder).map_err(of_files)? {
        add_gap(&mut report, Answer::Unknown, NAME, loss);
    }

    let is_loaded = !folder.files("started").map_err(of_files)?.is_empty();
    let why_empty = match searched.coverage.recorded_requests {
        0 if !args.test.is_empty() => {
            "no test of --test has sent a request; give its whole name, as in the report".to_owned()
        }
        requests => why_no_pair(requests, is_loaded),
    };
    let released = note_search(&mut report, searched, args, why_empty);
    report.gate.get_or_insert_default().cover(NAME, limits);
    Ok((report, released))
}

/// What the hooks could not do. Requests may be missing for it.
fn losses(folder: &RecorderFolder) -> io::Result<BTreeSet<String>> {
    let mut losses = BTreeSet::new();
    for file in folder.files("lost")? {
        losses.extend(String::from_utf8_lossy(&std::fs::read(file)?).lines().map(str::to_owned));
    }
    Ok(losses)
}

fn why_no_pair(requests: u64, is_loaded: bool) -> String {
    let reason = match requests {
        0 if !is_loaded => {
            "the command has run no tests in Python, or has lost PYTHONPATH or CAUSET_RECORDER_*".to_owned()
        }
        0 => "no test has sent a request to Django, Flask or FastAPI inside its process".to_owned(),
        _ => format!("none of {} has changed a row of an SQL database", counted(requests, "request")),
    };
    format!("{reason}. {USE_A_SERVER}")
}
