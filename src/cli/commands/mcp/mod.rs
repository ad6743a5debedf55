//! `causet mcp`: a server of the Model Context Protocol on standard input and output.
//!
//! `server` speaks the protocol, `tools` says what an agent can ask, `questions` answers, and `paging` bounds each answer.
//! No argument of a tool becomes a path or a command.

mod arguments;
mod paging;
mod questions;
mod relay;
mod server;
mod spans;
mod tools;

use crate::cli::args::{self, Global};
use crate::cli::limits;
use crate::cli::notes::note;
use crate::cli::serving::{self, Served};
use causet_formats::input::{is_backend, not_a_glob};
use causet_pipeline::Inputs;
use causet_pipeline::explorer::check_inputs;
use std::path::Path;

const MIN_ANSWER_BYTES: usize = 1000;

#[derive(Clone, Debug, clap::Args)]
#[command(before_help = "Examples:
  causet mcp traces/
  causet mcp main.jsonl branch.jsonl history.edn")]
#[command(
    after_long_help = "The agent starts this command. It is read-only, and redacts sensitive values unless --show-values
is given. --max-memory applies to each request. See `causet explain mcp`."
)]
#[command(mut_arg("inputs", |inputs| inputs.help(serving::INPUTS)))]
pub(in crate::cli) struct Arguments {
    #[command(flatten)]
    inputs: args::Inputs,
    /// Maximum response size; a truncated response says how to get the rest
    #[arg(long, value_name = "SIZE", default_value = "8KB", value_parser = answer_size)]
    max_answer: usize,
    #[command(flatten)]
    configuration: args::Configuration,
}

fn answer_size(text: &str) -> Result<usize, String> {
    let bytes = usize::try_from(causet_report::units::size(text)?).unwrap_or(usize::MAX);
    if bytes < MIN_ANSWER_BYTES { Err("expected at least 1KB".to_owned()) } else { Ok(bytes) }
}

/// Whether an input is a path that does not exist yet, or a glob.
fn is_awaited(path: &str) -> bool {
    path != "-" && !is_backend(path) && not_a_glob(path).is_none() && !Path::new(path).exists()
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    let served = Served::new(&args.inputs, &args.configuration)?;

    // An agent starts its servers before it runs the test that writes an input.
    let (awaited, paths): (Vec<String>, _) = served.inputs.paths.iter().cloned().partition(|path| is_awaited(path));
    check_inputs(&Inputs { paths, ..served.inputs.clone() })?;
    for path in awaited.iter().filter(|_| !global.quiet) {
        note(&format!("note: no file is called {path} yet; each call looks for it again"));
    }

    limits::serve(global, |context| {
        let context = served.context(context, global);
        let Served { inputs, configuration } = served;
        let session = server::Session {
            inputs,
            configuration,
            context,
            max_memory: global.max_memory,
            max_answer: args.max_answer,
        };
        server::serve(session).map(|()| 0)
    })
}
