//! Explains a simulated run as an outsider would: from its history, and from traces without leaks.

use crate::check::why::operations_of;
use crate::traces;
use causet_checkers::budget::Stop;
use causet_formats as formats;
use causet_formats::sidenotes::Sidenotes;
use causet_harness::runner::{HISTORY_FILE, OutFolder, TRACES_FILE};
use causet_lab::diagnosis::{DiagnosedRun, sealed_traces};
use causet_report::outcome::Why;
use causet_why::{CheckedAs, Inquiry, RunRecords};
use std::fs::File;
use std::io::{self, BufWriter, Write};
use std::path::Path;

/// The explanations of the first violation from exact events, and from spans and links alone. With a folder, writes the
/// history and the traces with exact events there.
///
/// # Errors
/// A file can't be written.
pub fn explain_sealed(run: &DiagnosedRun, folder: Option<&Path>) -> Result<[Why; 2], String> {
    let whole = traces(&run.experiment, &run.run);
    let sealed = [true, false].map(|with_events| sealed_traces(&whole, with_events));
    let write = |folder: &Path| -> io::Result<()> {
        let _claim = OutFolder::claim(folder, &[HISTORY_FILE, TRACES_FILE])?;
        let create = |name: &str| File::create(folder.join(name)).map(BufWriter::new);
        let (mut history, mut spans) = (create(HISTORY_FILE)?, create(TRACES_FILE)?);
        formats::by_id("jsonl").map_or(Ok(()), |format| format.write_history(&run.history, &mut history))?;
        formats::by_id("otlp-json").map_or(Ok(()), |format| format.write_spans(&sealed[0], &mut spans))?;
        history.flush()?;
        spans.flush()?;
        Ok(())
    };
    folder.map_or(Ok(()), |folder| write(folder).map_err(|error| format!("{}: {error}", folder.display())))?;
    let (notes, how) = (Sidenotes::default(), CheckedAs::from_known_start());
    Ok(sealed.map(|spans| {
        let carried = operations_of(&spans, &[]);
        let inquiry = Inquiry::new(&run.history, &notes, RunRecords::Spans(&spans, &carried), &Stop::new());
        inquiry.explain(&run.violation, &how.of(&run.result)).unwrap_or_default()
    }))
}
