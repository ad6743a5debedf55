//! `causet cluster` and `causet worker`: the driver and the tasks of `python -m causet.spark`. Neither is for people to type.
//!
//! Each order begins with the driver's arguments, so a worker has the same options and the same configuration.

use super::{Cli, Command, analyze, check};
use crate::cli::args::{Configuration, Global};
use crate::cli::engine::{DRIVER, EngineProcess, read_message, write_message};
use crate::cli::{exit, limits, rows};
use causet_formats::KeyMode;
use causet_pipeline::Inputs;
use causet_pipeline::cluster::{self, Division, Output, Task, Worker};
use causet_platform::external::ModelProgram;
use causet_report::outcome::Report;
use clap::Parser;
use serde::{Deserialize, Serialize};
use std::io::{self, Read};
use std::path::{Path, PathBuf};

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct Arguments {
    /// The program that speaks to the cluster, and each of its arguments
    #[arg(long, required = true, allow_hyphen_values = true, hide = true)]
    engine: Vec<String>,
    /// Number of partitions [default: one for each 256 MiB of input, at least 8]
    #[arg(long, global = true, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    partitions: Option<u32>,
    /// How much of a file of lines one task reads
    #[arg(long, global = true, value_name = "SIZE", default_value = "128MiB", value_parser = split_size)]
    split_size: u64,
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Debug, clap::Subcommand)]
enum Verb {
    /// Check histories on a cluster, key by key
    Check(check::Arguments),
    /// Analyze traces on a cluster, trace by trace
    Analyze {
        #[command(flatten)]
        args: analyze::Arguments,
        /// Compute what can't be merged, such as critical paths and the timeline, from whole traces with about this many spans
        #[arg(long, value_name = "SPANS", default_value_t = 1_000_000, value_parser = clap::value_parser!(u64).range(1..))]
        sample: u64,
    },
}

fn split_size(text: &str) -> Result<u64, String> {
    Some(causet_report::units::size(text)?)
        .filter(|bytes| *bytes >= 1024)
        .ok_or_else(|| "expected at least 1KiB".to_owned())
}

/// What a worker needs to be like the driver.
#[derive(Serialize, Deserialize)]
struct Header {
    version: String,
    args: Vec<String>,
    folder: PathBuf,
    config: Option<PathBuf>,
}

impl Header {
    fn of(configuration: &Configuration) -> io::Result<Vec<u8>> {
        let folder = std::env::current_dir()?;
        let found = || causet_gate::config::find(&folder).filter(|_| !configuration.no_config);
        let config = configuration.config.clone().or_else(found).map(|path| folder.join(path));
        let args = std::env::args_os().map(|arg| arg.to_string_lossy().into_owned()).collect();
        Ok(serde_json::to_vec(&Self { version: env!("CARGO_PKG_VERSION").to_owned(), args, folder, config })?)
    }
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    let engine = |configuration| {
        let header = Header::of(configuration).map_err(|error| format!("the working directory: {error}"))?;
        Ok::<_, String>(EngineProcess::new(args.engine.clone(), header))
    };
    let partitions = args.partitions.map(|number| number as usize);
    let division = Division { partitions, split_bytes: args.split_size, sample_spans: 0, is_local: false };
    match &args.verb {
        Verb::Check(args) if args.witness.is_some() => {
            Err("--witness needs all keys on one machine; use `causet check`".to_owned())
        }
        Verb::Check(args) => limits::report("check", &args.reporting, global, |context, _| {
            let (inputs, request, context) = match args.request(context)? {
                Ok(request) => request,
                Err(errors) => return Ok(Report { errors, ..Report::new("check") }),
            };
            cluster::check(&request, &inputs, (&mut engine(&args.configuration)?, division), &context)
        }),
        Verb::Analyze { args, sample } => {
            let options = args.options()?;
            limits::report("analyze", &args.reporting, global, |context, _| {
                let (inputs, division) =
                    (args.inputs.inputs(KeyMode::Auto)?, Division { sample_spans: *sample, ..division });
                let (engine, context) = (&mut engine(&args.configuration)?, &args.context(context)?);
                let mut report = cluster::analyze(&options, (&inputs, &args.reference), (engine, division), context)?;
                rows::limit_merged(&mut report, args.reporting.limit);
                Ok(report)
            })
        }
    }
}

/// Runs one task. Any exit code but 0 means that it failed.
pub(in crate::cli) fn work() -> Result<u8, String> {
    let unusable = |error: io::Error| format!("the task is incomplete: {error}");
    let mut frames = read_message(io::stdin().lock()).map_err(unusable)?.into_iter();
    let (number, first) = frames.next().ok_or("the task is empty")?;
    let blocks: Vec<Vec<u8>> = frames.map(|(_, block)| block).collect();
    let (header, order) = first.split_at(memchr::memchr(b'\n', &first).unwrap_or(0));
    let header: Header = serde_json::from_slice(header).map_err(|error| unusable(error.into()))?;
    if header.version != env!("CARGO_PKG_VERSION") {
        return Err(format!("the driver is causet {}, but this is {}", header.version, env!("CARGO_PKG_VERSION")));
    }
    // The executor keeps the input open while it waits. If it dies, nobody needs the result.
    std::thread::spawn(|| {
        let _ = io::stdin().read(&mut [0]);
        std::process::exit(exit::INTERRUPTED.into());
    });
    let cli = Cli::try_parse_from(&header.args).map_err(|error| error.to_string())?;
    let Command::Cluster(Arguments { verb, .. }) = cli.command else {
        return Err("not the task of a cluster".to_owned());
    };
    let Output { blocks, reply } = limits::within(&cli.global, limits::stopped, |context| {
        let inputs = &Inputs::default();
        run_task(verb, &header, &Task { number: number as usize, order, blocks: &blocks, inputs, context, spill: None })
    })?;
    let frames = blocks.iter().map(|(partition, block)| (*partition as i64, &block[..])).chain([(DRIVER, &reply[..])]);
    write_message(io::stdout().lock(), frames).map_err(|error| format!("the result can't be delivered: {error}"))?;
    Ok(0)
}

fn run_task(verb: Verb, header: &Header, task: &Task<'_>) -> Result<Output, String> {
    let configuration =
        Configuration { config: header.config.clone(), no_config: header.config.is_none(), ..Configuration::default() };
    let enter = |paths: &[String]| match std::env::set_current_dir(&header.folder) {
        Err(error) if paths.iter().any(|path| Path::new(path).is_relative()) => Err(format!(
            "{}: {error}; name the inputs by absolute paths that each executor sees",
            header.folder.display()
        )),
        _ => Ok(()),
    };
    match verb {
        Verb::Check(mut args) => {
            let python = args.model.model.iter().filter(|model| ModelProgram::is_python(model));
            enter(&args.inputs.inputs.iter().chain(python).cloned().collect::<Vec<_>>())?;
            args.configuration = configuration;
            let first = |errors: Vec<_>| errors.first().map(ToString::to_string).unwrap_or_default();
            let (inputs, request, context) = args.request(task.context)?.map_err(first)?;
            Worker::Check(&request).run(&Task { inputs: &inputs, context: &context, ..*task })
        }
        Verb::Analyze { mut args, .. } => {
            enter(&[&args.inputs.inputs[..], &args.reference].concat())?;
            args.configuration = configuration;
            let (inputs, context) = (&args.inputs.inputs(KeyMode::Auto)?, &args.context(task.context)?);
            Worker::Analyze(&args.options()?).run(&Task { inputs, context, ..*task })
        }
    }
}
