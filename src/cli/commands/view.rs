//! `causet view`: serves the page of some inputs, with a search of all their traces.

use crate::cli::args::{self, Global};
use crate::cli::notes::note;
use crate::cli::serving::{self, Served};
use crate::cli::{browser, limits};
use causet_collect::view::Viewer;
use causet_pipeline::Inputs;
use causet_pipeline::explorer::check_inputs;
use causet_pipeline::plan::Plan;

#[derive(Clone, Debug, clap::Args)]
#[command(before_help = "Examples:
  causet view traces.jsonl --open
  causet view today/ --reference yesterday/
  causet view store/ --port 8080")]
#[command(after_long_help = "It listens on 127.0.0.1 until Ctrl-C. --max-memory applies to each request.
See `causet explain search`.")]
#[command(mut_arg("inputs", |inputs| inputs.help(serving::INPUTS)))]
#[command(mut_arg("inputs", args::or_last_run))]
pub(in crate::cli) struct Arguments {
    #[command(flatten)]
    inputs: args::Inputs,
    /// Reference traces of the same system in normal operation, to compare with; repeatable
    #[arg(long, value_name = "INPUT")]
    reference: Vec<String>,
    /// Port to listen on [default: any free one]
    #[arg(long, value_name = "PORT")]
    port: Option<u16>,
    /// Open the web UI in a browser
    #[arg(long)]
    open: bool,
    #[command(flatten)]
    configuration: args::Configuration,
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    let served = Served::new(&args.inputs, &args.configuration)?;
    check_inputs(&Inputs { paths: [&served.inputs.paths[..], &args.reference].concat(), ..served.inputs.clone() })?;
    // A mistake in the parts of a gate need not keep anybody from looking at traces.
    let plan = Plan::for_command(served.configuration.clone()).inspect_err(|errors| {
        errors.iter().for_each(|error| note(&format!("warning: the configured checks are not used: {error}")));
    });
    // Checks with inputs of their own are about other files, and opening a page runs no program.
    let of_spans = plan
        .iter()
        .flat_map(Plan::requests)
        .filter(|(check, options)| check.inputs.is_empty() && options.program.is_none());
    let checks = of_spans.map(|(_, options)| options).collect();

    limits::serve(global, |context| {
        let context = served.context(context, global);
        let viewer = Viewer {
            inputs: served.inputs,
            reference: args.reference.clone(),
            checks,
            port: args.port.unwrap_or(0),
            max_bytes: global.max_memory,
        };
        viewer.run(&context, |address| {
            let address = format!("http://{address}");
            note(&format!("page on {address}"));
            if args.open
                && let Err(message) = browser::open_address(address.as_ref(), &address)
            {
                note(&format!("warning: {message}"));
            }
        })?;
        Ok(0)
    })
}
