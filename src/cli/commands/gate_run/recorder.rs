//! What the recorders have written, and which of it counts beside the spans of an SDK.
//!
//! If an SDK traces a request too, its root span links to the SDK's trace.
//!
//! Without a `causet.toml`, the recorder's spans count only if no others arrive. If the SDK's spans have neither tests
//! nor statements, the structure snapshot is made from the recorder's spans. With that snapshot the gate keeps both, so
//! its other checks see each request twice.

use crate::cli::recorders::RecorderFolder;
use causet_analyses::compare::structure::TestRuns;
use causet_harness::runner::RECORDER_FILE;
use causet_pipeline::{self as pipeline, Context, Inputs, kept::LOSSES};
use causet_traces::store::SpanKind;
use serde::Deserialize;
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, BufWriter, Write};
use std::path::Path;
use std::process::Command;

/// Which of the recorded requests count.
#[derive(Clone, Copy)]
pub(super) enum Requests {
    All,
    NotFromSdk,
}

pub(super) struct Recorder {
    folder: RecorderFolder,
}

impl Recorder {
    pub(super) fn install() -> io::Result<Self> {
        RecorderFolder::install().map(|folder| Self { folder })
    }

    pub(super) fn load_into(&self, command: &mut Command) -> io::Result<()> {
        self.folder.load_into_python(command)?;
        self.folder.load_into_node(command)
    }

    /// Whether any process has got our variables.
    pub(super) fn was_loaded(&self) -> bool {
        fs::read_dir(self.folder.output()).is_ok_and(|mut files| files.next().is_some())
    }

    /// Whether a comparison of the tests needs these spans, because the SDK's have neither tests nor statements.
    pub(super) fn sees_more_than_sdk(&self, store: &Path, context: &Context) -> io::Result<bool> {
        for file in self.folder.files("jsonl")? {
            for line in BufReader::new(File::open(file)?).split(b'\n') {
                // A line has a request and its statements.
                let spans = spans_of(&line?);
                if spans.iter().any(|span| span.has(TestRuns::NAME_KEY)) && spans.len() > 1 {
                    return has_tests_or_statements(store, context).map(|has_them| !has_them);
                }
            }
        }
        Ok(false)
    }

    /// Copies all requests to a file that only `baseline structure` reads. An incomplete run must not become a snapshot.
    pub(super) fn set_aside(&self, path: &Path) -> io::Result<()> {
        if self.folder.files("lost")?.is_empty() {
            let mut copy = causet_formats::owner_only::create_file(path)?;
            for file in self.folder.files("jsonl")? {
                io::copy(&mut File::open(file)?, &mut copy)?;
            }
        }
        Ok(())
    }

    /// Copies the requests to the store. Returns the number of their spans.
    pub(super) fn keep(&self, store: &Path, requests: Requests, context: &Context) -> io::Result<u64> {
        let mut files = BTreeSet::new();
        for entry in fs::read_dir(self.folder.output())? {
            match entry?.path() {
                path if path.extension() == Some("lost".as_ref()) => {
                    let mut losses = File::options().create(true).append(true).open(store.with_file_name(LOSSES))?;
                    losses.write_all(String::from_utf8_lossy(&fs::read(path)?).as_bytes())?;
                }
                path if path.extension() == Some("started".as_ref()) => {}
                path => _ = files.insert(path),
            }
        }
        if files.is_empty() {
            return Ok(0);
        }

        let mut known = match requests {
            Requests::All => BTreeSet::new(),
            Requests::NotFromSdk => served_traces(store, context)?,
        };
        let mut kept = None;
        let mut count = 0;
        for file in files {
            for line in BufReader::new(File::open(file)?).split(b'\n') {
                // A damaged line is kept, so that the gate reports it.
                let line = line?;
                let spans = spans_of(&line);
                if spans
                    .iter()
                    .flat_map(|span| span.links.iter().chain([span]))
                    .any(|span| known.contains(&span.trace_id))
                {
                    // A late statement of the request may follow, without the link.
                    known.extend(spans.into_iter().map(|span| span.trace_id));
                    continue;
                }

                let writer = match &mut kept {
                    Some(writer) => writer,
                    None => kept.insert(BufWriter::new(File::create(store.join(RECORDER_FILE))?)),
                };
                writer.write_all(&line)?;
                writer.write_all(b"\n")?;
                count += spans.len() as u64;
            }
        }

        kept.map_or(Ok(()), |mut writer| writer.flush())?;
        Ok(count)
    }
}

/// The ids of the traces in which an SDK has recorded a request or a statement, and not only a test.
fn served_traces(store: &Path, context: &Context) -> io::Result<BTreeSet<String>> {
    let inputs = Inputs::new(&[store.display().to_string()]);
    let folded = pipeline::fold_traces(&inputs, context, BTreeSet::new, |ids, spans| {
        let databases = causet_traces::calls::Databases::new(spans);
        let served = spans.iter().filter(|span| span.kind() == SpanKind::Server || databases.runs_statement(*span));
        ids.extend(served.map(|span| format!("{:032x}", span.trace_id())));
        Ok(())
    });
    folded.map(|(ids, _)| ids).map_err(io::Error::other)
}

fn has_tests_or_statements(store: &Path, context: &Context) -> io::Result<bool> {
    let inputs = Inputs::new(&[store.display().to_string()]);
    let folded = pipeline::fold_traces(&inputs, context, bool::default, |has_them, spans| {
        let databases = causet_traces::calls::Databases::new(spans);
        *has_them |= spans.key(TestRuns::NAME_KEY).is_some() || spans.iter().any(|span| databases.runs_statement(span));
        Ok(())
    });
    folded.map(|(has_them, _)| has_them).map_err(io::Error::other)
}

/// Any level of an export request in JSON, from the request down to a link or an attribute.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Level {
    #[serde(alias = "resourceSpans", alias = "scopeSpans")]
    spans: Vec<Level>,
    trace_id: String,
    links: Vec<Level>,
    attributes: Vec<Level>,
    key: String,
}

impl Level {
    fn has(&self, key: &str) -> bool {
        self.attributes.iter().any(|attribute| attribute.key == key)
    }
}

fn spans_of(line: &[u8]) -> Vec<Level> {
    let request: Level = serde_json::from_slice(line).unwrap_or_default();
    request.spans.into_iter().flat_map(|resource| resource.spans).flat_map(|scope| scope.spans).collect()
}
