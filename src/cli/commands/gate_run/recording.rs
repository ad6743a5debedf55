//! Runs the command, and receives spans until the last batches have arrived.
//!
//! With `--listen`, or while processes of the command remain, it waits 7 s, because SDKs export every 5 s by default.
//! It then waits until no span has arrived for 500 ms, and gives up with a warning after 10 s more.

use super::assertions::ASSERTIONS_VARIABLE;
use super::folder::RunFolder;
use super::recorder::Recorder;
use super::{RunArguments, environment};
use crate::cli::job::{self, POLL_PERIOD, WaitedJob};
use crate::cli::limits;
use crate::cli::progress::Display;
use causet_collect::{Addresses, Arrivals, BackgroundCollector};
use causet_pipeline::Context;
use causet_platform::job::ShellJob;
use std::net::{Ipv4Addr, SocketAddr};
use std::process::{Command, ExitStatus};
use std::thread::sleep;
use std::time::{Duration, Instant};

/// Five times the batch delay that the command gets.
const QUIET_PERIOD: Duration = Duration::from_millis(500);
/// The default batch delay of the SDKs, 5 s, and time for the export.
const DEFAULT_BATCH_WAIT: Duration = Duration::from_secs(7);
/// A service with background work never becomes quiet.
const MAX_EXTRA_WAIT: Duration = Duration::from_secs(10);

pub(super) struct CommandRecording {
    /// How the command ended, if it failed by itself.
    pub failure: Option<ExitStatus>,
    pub arrivals: Arrivals,
}

/// Runs a program with its arguments. When this returns, its processes are gone and the store is closed.
pub(super) fn record(
    words: &[String],
    folder: &RunFolder,
    recorder: Option<&Recorder>,
    args: &RunArguments,
    context: &Context,
) -> Result<CommandRecording, String> {
    #[cfg(unix)]
    {
        limits::end_with_sigterm(context)?;
        limits::end_with_sighup(context)?;
    }

    limits::to_its_end(|| {
        // The receiver has a context of its own, so that an interrupted command can still flush.
        let warnings = Context::default().with_progress(Display::start(true));
        let free = SocketAddr::from((Ipv4Addr::LOCALHOST, 0));
        let addresses = Addresses { http: args.listen.unwrap_or(free), grpc: free, page: free };
        let mut collector = BackgroundCollector::start(addresses, &folder.store, warnings)?;

        let mut command = Command::new(&words[0]);
        command.env(ASSERTIONS_VARIABLE, &folder.assertions);
        environment::export_to(collector.addresses.http, recorder.is_some(), command.args(&words[1..]));
        recorder.map_or(Ok(()), |recorder| recorder.load_into(&mut command)).map_err(super::recorder_error)?;
        let WaitedJob { mut job, failure } = job::run(&mut command, &|| context.stopped().is_some())?;

        wait_for_late_spans(&mut job, &collector, args, context);
        job::end(job);
        collector.stop()?;
        Ok(CommandRecording { failure, arrivals: collector.arrivals() })
    })
}

fn wait_for_late_spans(job: &mut ShellJob, collector: &BackgroundCollector, args: &RunArguments, context: &Context) {
    let began = Instant::now();
    let mut last_arrival = began;
    let mut spans = collector.arrivals().spans;

    while context.stopped().is_none() {
        sleep(POLL_PERIOD);
        let arrived = collector.arrivals().spans;
        if arrived > spans {
            spans = arrived;
            last_arrival = Instant::now();
        }

        // A server that the command has left may not have got our variables, and SIGTERM makes few of them flush.
        let has_senders = args.listen.is_some() || job.has_processes();
        let least = args.wait.unwrap_or(if has_senders { DEFAULT_BATCH_WAIT } else { QUIET_PERIOD });
        match began.elapsed().checked_sub(least) {
            Some(_) if last_arrival.elapsed() >= QUIET_PERIOD => return,
            Some(extra) if extra >= MAX_EXTRA_WAIT => {
                return context.warn("spans are still arriving, and later ones are not gated; --wait waits longer");
            }
            _ => {}
        }
    }
}
