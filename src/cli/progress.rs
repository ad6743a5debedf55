//! Shows progress on standard error if it is a terminal. Notes and warnings are always printed there.

use super::notes;
use causet_pipeline::{Done, Progress};
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};
use std::io::IsTerminal;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

/// The interval between updates. Work that takes less time shows no progress.
const PERIOD: Duration = Duration::from_millis(250);

/// One line with the current stage and its progress.
pub(super) struct Display {
    line: Mutex<Line>,
    quiet: bool,
}

struct Line {
    stage: String,
    done: Done,
    bar: ProgressBar,
    over: bool,
}

impl Display {
    /// Starts updating the line if standard error is a terminal.
    pub(super) fn start(quiet: bool) -> Arc<Self> {
        let line = Line { stage: String::new(), done: Done::Begun, bar: ProgressBar::hidden(), over: false };
        let display = Arc::new(Self { line: Mutex::new(line), quiet });
        if !quiet && std::io::stderr().is_terminal() {
            let shown = Arc::downgrade(&display);
            std::thread::spawn(move || {
                std::thread::sleep(PERIOD);
                while shown.upgrade().is_some_and(|display| display.line().draw()) {
                    std::thread::sleep(PERIOD);
                }
            });
        }
        display
    }

    fn line(&self) -> MutexGuard<'_, Line> {
        self.line.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Removes the line.
    pub(super) fn finish(&self) {
        let mut line = self.line();
        line.over = true;
        line.bar.finish_and_clear();
    }
}

impl Line {
    /// Draws the line; returns whether it must be updated again.
    fn draw(&mut self) -> bool {
        if self.over || self.stage.is_empty() {
            return !self.over;
        }
        let (template, position, length) = match self.done {
            Done::Begun => ("{msg:.dim} {spinner} {elapsed}", 0, None),
            Done::Bytes(at, None) => ("{msg:.dim} {spinner} {bytes}, {bytes_per_sec}", at, None),
            Done::Bytes(at, all) => ("{msg:.dim} {bar:30} {bytes} of {total_bytes}, {eta} left", at, all),
            Done::Items(at, all) => ("{msg:.dim} {bar:30} {pos} of {len}, {eta} left", at, Some(all)),
        };
        // The stage names the input.
        let mut stage = super::passwords::hidden(self.stage.clone());
        causet_render::tame(&mut stage);
        if self.bar.message() != stage {
            self.bar.finish_and_clear();
            let bar = ProgressBar::with_draw_target(length, ProgressDrawTarget::stderr());
            self.bar = bar.with_message(stage);
            self.bar.set_style(ProgressStyle::with_template(template).expect("our own templates are templates"));
        }
        self.bar.set_position(position);
        self.bar.tick();
        true
    }
}

impl Progress for Display {
    fn at(&self, stage: &str, done: Done) {
        let mut line = self.line();
        if line.stage != stage {
            stage.clone_into(&mut line.stage);
        }
        line.done = done;
    }

    fn note(&self, text: &str) {
        if !self.quiet {
            self.line().bar.suspend(|| notes::note(&format!("note: {text}")));
        }
    }

    fn warn(&self, text: &str) {
        self.line().bar.suspend(|| notes::note(&format!("warning: {text}")));
    }
}
