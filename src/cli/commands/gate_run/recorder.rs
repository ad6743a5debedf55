//! The recorders for Python and Node.js, which the command loads through its environment.
//!
//! They append OTLP to files, because tests block sockets and kill their workers. What they could not record, they name in
//! files `*.lost`. If an SDK traces a request too, its root span links to the SDK's trace.

use super::environment::variable;
use crate::pipeline::{self, Context, Inputs, kept::LOSSES};
use crate::store::SpanKind;
use serde::Deserialize;
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::hash::{BuildHasher, RandomState};
use std::io::{self, BufRead, BufReader, BufWriter, Write};
use std::path::{Path, PathBuf};
use std::process::Command;

struct Embedded {
    path: &'static str,
    text: &'static str,
}

macro_rules! embedded {
    ($from:literal => $to:literal: $($name:literal),+) => {
        &[$(Embedded {
            path: concat!($to, $name),
            text: include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/integrations/", $from, $name)),
        }),+]
    };
}

const PYTHON_START: &[Embedded] = embedded!("python/src/causet/_tap/" => "python/": "sitecustomize.py");
/// Under another name, so that it hides no installed `causet`.
const PYTHON: &[Embedded] = embedded!("python/src/causet/_tap/" => "python/_causet_tap/":
    "__init__.py", "failures.py", "for_django.py", "for_django_orm.py", "for_flask.py", "for_sqlalchemy.py",
    "for_starlette.py", "for_tests.py", "imports.py", "locations.py", "output.py", "parameters.py", "patching.py",
    "request.py", "sql.py", "statements.py", "system.py"
);
const NODE: &[Embedded] = embedded!("node/" => "node/":
    "package.json", "observer.js", "tap/http.js", "tap/modules.js", "tap/mysql.js", "tap/orms.js", "tap/output.js",
    "tap/pg.js", "tap/project.js", "tap/register.js", "tap/runners.js", "tap/scope.js", "tap/statement.js",
    "tap/trace.js"
);

const OUTPUT: &str = "output";

/// A temporary folder with the recorders and their output. Inside the project, its linters and coverage would see them.
pub(super) struct Recorder {
    folder: PathBuf,
}

impl Recorder {
    pub(super) fn install() -> io::Result<Self> {
        let name = format!("causet-recorder-{:016x}", RandomState::new().hash_one(std::process::id()));
        let folder = std::path::absolute(std::env::temp_dir().join(name))?;
        fs::create_dir(&folder)?;
        let recorder = Self { folder };

        for Embedded { path, text } in [PYTHON_START, PYTHON, NODE].into_iter().flatten() {
            let path = recorder.folder.join(path);
            path.parent().map_or(Ok(()), fs::create_dir_all)?;
            fs::write(path, text)?;
        }

        // Only the output is private. Node.js would not start under another user if it could not read the code.
        let output = recorder.folder.join(OUTPUT);
        fs::create_dir(&output)?;
        #[cfg(unix)]
        fs::set_permissions(&output, std::os::unix::fs::PermissionsExt::from_mode(0o700))?;
        Ok(recorder)
    }

    pub(super) fn load_into(&self, command: &mut Command) -> io::Result<()> {
        command.env("CAUSET_RECORDER_DIR", self.folder.join(OUTPUT));
        command.env("CAUSET_RECORDER_ROOT", std::env::current_dir()?);

        let mut paths = vec![self.folder.join("python")];
        paths.extend(variable("PYTHONPATH").iter().flat_map(std::env::split_paths));
        command.env("PYTHONPATH", std::env::join_paths(paths).map_err(io::Error::other)?);
        // The order of a set can change how often a statement runs.
        command.env("PYTHONHASHSEED", variable("PYTHONHASHSEED").as_deref().unwrap_or("0"));

        let script = self.folder.join("node/tap/register.js").display().to_string();
        let script = script.replace('\\', "\\\\").replace('"', "\\\"");
        let options = format!("--require \"{script}\" {}", variable("NODE_OPTIONS").unwrap_or_default());
        command.env("NODE_OPTIONS", options.trim_end());
        Ok(())
    }

    /// Copies the requests to the store, except those that it has from an SDK. Returns the number of their spans.
    pub(super) fn keep(&self, store: &Path, context: &Context) -> io::Result<u64> {
        let mut files = BTreeSet::new();
        for entry in fs::read_dir(self.folder.join(OUTPUT))? {
            match entry?.path() {
                path if path.extension() == Some("lost".as_ref()) => {
                    let mut losses = File::options().create(true).append(true).open(store.with_file_name(LOSSES))?;
                    losses.write_all(String::from_utf8_lossy(&fs::read(path)?).as_bytes())?;
                }
                path => _ = files.insert(path),
            }
        }
        if files.is_empty() {
            return Ok(0);
        }

        let mut known = served_traces(store, context)?;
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
                    None => kept.insert(BufWriter::new(File::create(store.join("recorder.jsonl"))?)),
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

impl Drop for Recorder {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.folder);
    }
}

/// The ids of the traces in which an SDK has recorded a request or a statement, and not only a test.
fn served_traces(store: &Path, context: &Context) -> io::Result<BTreeSet<String>> {
    let inputs = Inputs::new(&[store.display().to_string()]);
    let folded = pipeline::fold_traces(&inputs, context, BTreeSet::new, |ids, spans| {
        let databases = crate::calls::Databases::new(spans);
        let served = spans.iter().filter(|span| span.kind() == SpanKind::Server || databases.runs_statement(*span));
        ids.extend(served.map(|span| format!("{:032x}", span.trace_id())));
        Ok(())
    });
    folded.map(|(ids, _)| ids).map_err(io::Error::other)
}

/// Any level of an export request in JSON, from the request down to a link.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Level {
    #[serde(alias = "resourceSpans", alias = "scopeSpans")]
    spans: Vec<Level>,
    trace_id: String,
    links: Vec<Level>,
}

fn spans_of(line: &[u8]) -> Vec<Level> {
    let request: Level = serde_json::from_slice(line).unwrap_or_default();
    request.spans.into_iter().flat_map(|resource| resource.spans).flat_map(|scope| scope.spans).collect()
}
