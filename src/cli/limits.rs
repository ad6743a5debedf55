//! `--timeout`, `--max-memory` and Ctrl-C: stops the work and reports the partial result.
//!
//! A limit or Ctrl-C sets a flag that searches and readers check; they return what they have so far. If they do not
//! return within [`GRACE`], an emergency report is written and the process exits. So a limit holds even inside a
//! library call that can't be interrupted.

use super::address_space;
use super::args::{Global, Reporting};
use super::exit::{BUG, INCONCLUSIVE, INTERRUPTED as INTERRUPT};
use super::notes::privacy;
use super::output::{Destinations, Known, complain};
use super::progress::Display;
use causet_checkers::verdict::CauseKind;
use causet_pipeline::{self as pipeline, Context, Limits};
use causet_platform::job::EndSignal;
use causet_report::outcome::Report;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

const GRACE: Duration = Duration::from_millis(800);
const PERIOD: Duration = Duration::from_millis(20);

/// Whether a verb is running that will write a report, and whether Ctrl-C was pressed.
static WORKING: AtomicBool = AtomicBool::new(false);
static INTERRUPTED: AtomicBool = AtomicBool::new(false);
/// The first signal that asked this process to end.
static RECEIVED: OnceLock<EndSignal> = OnceLock::new();
/// Whether SIGTERM and SIGHUP give the exit code of Ctrl-C.
static ANY_SIGNAL_INTERRUPTS: AtomicBool = AtomicBool::new(false);
/// Whether work is going on that must clean up after itself.
static MUST_FINISH: AtomicBool = AtomicBool::new(false);
/// Held by the thread that writes the report (after the work, or in an emergency) until the process exits.
static REPORTER: Mutex<()> = Mutex::new(());

/// Handles Ctrl-C: the run reports its partial result. Without a report to write, or at the second Ctrl-C, the process
/// exits.
pub(super) fn interrupt() {
    let _ = RECEIVED.set(EndSignal::Interrupt);
    if INTERRUPTED.swap(true, Ordering::AcqRel) || !WORKING.load(Ordering::Acquire) {
        pipeline::discard_unfinished();
        std::process::exit(INTERRUPT.into());
    }
}

/// Serves until an interrupt, SIGTERM or `--timeout` ends it. A second interrupt ends the process at once.
#[cfg(any(feature = "collect", feature = "mcp", feature = "serve"))]
pub(super) fn serve<T>(global: &Global, work: impl FnOnce(&Context) -> T) -> T {
    let display = Display::start(global.quiet);
    let context =
        Context::limited(Limits { timeout: global.timeout, ..Limits::default() }).with_progress(display.clone());
    let context = context.with_privacy(privacy());
    WORKING.store(true, Ordering::Release);
    let stop = context.stop().clone();
    std::thread::spawn(move || {
        while !INTERRUPTED.load(Ordering::Acquire) {
            // A server may be idle for weeks, and has no deadline to keep here.
            std::thread::sleep(5 * PERIOD);
        }
        stop.raise(CauseKind::Cancelled);
    });
    let result = work(&context);
    WORKING.store(false, Ordering::Release);
    display.finish();
    result
}

/// Runs work that reacts to a limit or Ctrl-C, but may need more than [`GRACE`] to clean up. Only a second Ctrl-C cuts it
/// short.
pub(super) fn to_its_end<T>(work: impl FnOnce() -> T) -> T {
    MUST_FINISH.store(true, Ordering::Release);
    let result = work();
    MUST_FINISH.store(false, Ordering::Release);
    result
}

/// Service managers and CI systems stop a program with SIGTERM. It is handled from here on.
#[cfg(all(unix, any(feature = "collect", feature = "probe", feature = "serve")))]
pub(super) fn end_with_sigterm(context: &Context) -> Result<(), String> {
    end_with(tokio::signal::unix::SignalKind::terminate(), "SIGTERM", context)
}

/// A write beyond `ulimit -f` raises SIGXFSZ, which kills a program without a word. From here on, the write fails instead.
#[cfg(all(unix, any(feature = "collect", feature = "serve")))]
pub(super) fn survive_sigxfsz() -> Result<(), String> {
    let fail = |error: std::io::Error| format!("SIGXFSZ can't be handled: {error}");
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(fail)?;
    let _context = runtime.enter();

    // The handler stays when its listener is dropped.
    let kind = tokio::signal::unix::SignalKind::from_raw(nix::libc::SIGXFSZ);
    tokio::signal::unix::signal(kind).map(drop).map_err(fail)
}

/// A terminal that closes sends SIGHUP. It is handled from here on, unless it is ignored, as under `nohup`.
#[cfg(all(unix, any(feature = "collect", feature = "probe", feature = "serve")))]
pub(super) fn end_with_sighup(context: &Context) -> Result<(), String> {
    // A child inherits that a signal is ignored; asking the system would need unsafe code.
    let child = std::process::Command::new("/bin/sh").args(["-c", "kill -s HUP $$"]).output();
    if child.is_ok_and(|child| child.status.success()) {
        return Ok(());
    }
    end_with(tokio::signal::unix::SignalKind::hangup(), "SIGHUP", context)
}

#[cfg(all(unix, any(feature = "collect", feature = "probe", feature = "serve")))]
fn end_with(kind: tokio::signal::unix::SignalKind, name: &str, context: &Context) -> Result<(), String> {
    let fail = |error: std::io::Error| format!("{name} can't be handled: {error}");
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(fail)?;
    let mut signals = {
        let _context = runtime.enter();
        tokio::signal::unix::signal(kind).map_err(fail)?
    };
    let stop = context.stop().clone();
    std::thread::spawn(move || {
        runtime.block_on(signals.recv());
        let is_hangup = kind == tokio::signal::unix::SignalKind::hangup();
        let _ = RECEIVED.set(if is_hangup { EndSignal::Hangup } else { EndSignal::Terminate });
        stop.raise(CauseKind::Cancelled);
    });
    Ok(())
}

/// The signal that has stopped the work, if any.
#[cfg(any(feature = "collect", feature = "provoke"))]
pub(super) fn received_signal() -> Option<EndSignal> {
    RECEIVED.get().copied()
}

/// Lets any signal that stops the work give the exit code of Ctrl-C, even if the report is written in an emergency.
#[cfg(feature = "collect")]
pub(super) fn count_any_signal_as_interrupt() {
    ANY_SIGNAL_INTERRUPTS.store(true, Ordering::Release);
}

/// The exit code of a run, given the code it would have without an interrupt.
pub(super) fn code(code: u8) -> u8 {
    let has_other_signal = ANY_SIGNAL_INTERRUPTS.load(Ordering::Acquire) && RECEIVED.get().is_some();
    if code != BUG && (INTERRUPTED.load(Ordering::Acquire) || has_other_signal) { INTERRUPT } else { code }
}

/// Runs a verb within the limits and writes its report. Everything that the work adds to [`Known`] is reported, even if
/// the work is stopped or returns an error.
pub(super) fn report<R: Into<Report>>(
    command: &str,
    reporting: &Reporting,
    global: &Global,
    work: impl FnOnce(&Context, &Known) -> Result<R, String>,
) -> Result<u8, String> {
    let destinations = Destinations::new(command, reporting, global)?;
    let known = Known::new(&Report::new(command));
    let report = within(global, destinations.emergency(&known), |context| {
        let expects_traces = matches!(command, "analyze" | "diff" | "order" | "query" | "races");
        let context = &context.clone().with_reading(|reading| reading.expects_traces = expects_traces);
        let context = if destinations.has_page() { context.with_exhibits() } else { context.clone() };
        let context = context.with_tables(destinations.show_tables(command));
        let report: Report = work(&context, &known)?.into();
        let (exhibits, glance) = context.take_exhibits();
        Ok(Report { exhibits, glance, ..report })
    });
    Ok(match report {
        Ok(report) => destinations.deliver(report),
        Err(message) => destinations.refuse(known.take(), message),
    })
}

/// Says why a verb without a report was stopped, and returns the exit code.
pub(super) fn stopped(kind: &str, detail: &str) -> u8 {
    complain(&format!("{kind}: {detail}"));
    INCONCLUSIVE
}

/// Runs work within the limits. If it does not react to a limit, `emergency` writes a report and returns the exit code.
pub(super) fn within<T>(
    global: &Global,
    emergency: impl FnOnce(&str, &str) -> u8 + Send + 'static,
    work: impl FnOnce(&Context) -> T,
) -> T {
    let display = Display::start(global.quiet);
    let limits = Limits { timeout: global.timeout, memory: global.max_memory, machine: pipeline::available_memory() };
    log::debug!("{} threads, {limits:?}", rayon::current_num_threads());
    let context = Context::limited(limits).with_progress(display.clone());
    let context = context.with_privacy(privacy());
    let context = context.with_reading(|reading| global.set_input_limits(&mut reading.limits));
    WORKING.store(true, Ordering::Release);
    let (watched, shown) = (context.clone(), Arc::clone(&display));
    let reserve = address_space::watch();
    std::thread::spawn(move || {
        while watched.stop().raised().is_none() {
            if INTERRUPTED.load(Ordering::Acquire) {
                watched.stop().raise(CauseKind::Cancelled);
            }
            if address_space::is_exhausted() {
                watched.stop().raise(CauseKind::Memory);
            }
            std::thread::sleep(PERIOD);
        }
        while MUST_FINISH.load(Ordering::Acquire) {
            std::thread::sleep(PERIOD);
        }
        std::thread::sleep(GRACE);
        if let Ok(_reporter) = REPORTER.try_lock() {
            drop(reserve);
            shown.finish();
            let cause = watched.stopped().expect("a stop stays raised");
            let detail = if address_space::is_exhausted() { address_space::DETAIL } else { &cause.detail };
            let code = code(emergency(&cause.kind, detail));
            pipeline::discard_unfinished();
            std::process::exit(code.into());
        }
    });
    let result = work(&context);
    // If an emergency report is being written, this waits until the process exits.
    std::mem::forget(REPORTER.lock());
    WORKING.store(false, Ordering::Release);
    display.finish();
    result
}
