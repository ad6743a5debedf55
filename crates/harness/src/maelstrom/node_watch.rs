//! What the pipes of a node show about its state.

use std::fs::File;
use std::io::{BufRead, BufReader, PipeReader, Read, Write};
use std::sync::{Arc, Mutex, PoisonError};

const MAX_LINE_BYTES: usize = 64 << 10;

type Printer = dyn Fn(&str) + Send;

/// What is shown while the nodes run.
#[derive(Clone, Default)]
pub struct NodeWatch {
    /// Gets each line.
    pub printer: Option<Arc<Mutex<Printer>>>,
    /// The standard error of the nodes.
    pub logs: bool,
    /// Each message when it is sent.
    pub sends: bool,
    /// Each message when it is received.
    pub receives: bool,
}

impl NodeWatch {
    pub(super) fn show(&self, line: &str) {
        if let Some(printer) = &self.printer {
            printer.lock().unwrap_or_else(PoisonError::into_inner)(line);
        }
    }

    /// Shows the lines of a node's standard error, and copies them to its log.
    pub(super) fn follow(&self, name: &str, errors: PipeReader, mut log: File) {
        let (mut errors, mut line) = (BufReader::new(errors), Vec::new());
        while errors.by_ref().take(MAX_LINE_BYTES as u64).read_until(b'\n', &mut line).is_ok_and(|length| length > 0) {
            // A log is no reason to end a run.
            let _ = log.write_all(&line);
            self.show(&format!("{name}: {}", String::from_utf8_lossy(&line).trim_end()));
            line.clear();
        }
    }
}
