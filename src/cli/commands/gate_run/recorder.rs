//! The recorders for Python and Node.js, which the command loads through its environment.
//!
//! They append OTLP to files, because tests block sockets and kill their workers. What they could not record, they name in
//! files `*.lost`, and a file `*.started` shows that one was loaded.
//! If an SDK traces a request too, its root span links to the SDK's trace.

use super::environment::variable;
use crate::pipeline::{self, Context, Inputs, kept::LOSSES};
use crate::store::SpanKind;
use causet_analyses::compare::structure::TestRuns;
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
    "__init__.py", "drivers.py", "failures.py", "for_asyncpg.py", "for_django.py", "for_django_orm.py",
    "for_flask.py", "for_psycopg.py", "for_sqlalchemy.py", "for_sqlite.py", "for_starlette.py", "for_tests.py",
    "for_tox.py", "imports.py", "locations.py", "output.py", "parameters.py", "patching.py", "request.py",
    "senders.py", "sql.py", "startup.py", "statements.py", "system.py", "unrecorded.py"
);
/// In `node_modules`, which tools for coverage ignore.
const NODE: &[Embedded] = embedded!("node/" => "node_modules/causet/":
    "package.json", "observer.js", "tap/esm.js", "tap/fastify.js", "tap/hono.js", "tap/http.js", "tap/launcher.js",
    "tap/modules.js", "tap/mysql.js", "tap/node.sh", "tap/orms.js", "tap/output.js", "tap/pg.js", "tap/postgres.js",
    "tap/project.js", "tap/register.js", "tap/request.js", "tap/runners.js", "tap/savepoints.js", "tap/scope.js",
    "tap/sqlite.js", "tap/statement.js", "tap/trace.js", "tap/unrecorded.js"
);

const OUTPUT: &str = "output";

/// Which of the recorded requests count.
#[derive(Clone, Copy)]
pub(super) enum Requests {
    All,
    NotFromSdk,
}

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

        let package = self.folder.join("node_modules/causet");
        let script = package.join("tap/register.js").display().to_string();
        let option = format!("--require \"{}\"", script.replace('\\', "\\\\").replace('"', "\\\""));
        let options = format!("{option} {}", variable("NODE_OPTIONS").unwrap_or_default());
        command.env("NODE_OPTIONS", options.trim_end());
        #[cfg(unix)]
        add_node_launcher(&package, &option, command)?;
        Ok(())
    }

    /// Whether any process has got our variables.
    pub(super) fn was_loaded(&self) -> bool {
        fs::read_dir(self.folder.join(OUTPUT)).is_ok_and(|mut files| files.next().is_some())
    }

    /// Whether a comparison of the tests needs these spans, because the SDK's have neither tests nor statements.
    pub(super) fn sees_more_than_sdk(&self, store: &Path, context: &Context) -> io::Result<bool> {
        for file in self.files("jsonl")? {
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
        if self.files("lost")?.is_empty() {
            let mut copy = File::create(path)?;
            for file in self.files("jsonl")? {
                io::copy(&mut File::open(file)?, &mut copy)?;
            }
        }
        Ok(())
    }

    fn files(&self, extension: &str) -> io::Result<BTreeSet<PathBuf>> {
        let entries = fs::read_dir(self.folder.join(OUTPUT))?;
        let mut paths = entries.map(|entry| Ok(entry?.path())).collect::<io::Result<BTreeSet<_>>>()?;
        paths.retain(|path| path.extension() == Some(extension.as_ref()));
        Ok(paths)
    }

    /// Copies the requests to the store. Returns the number of their spans.
    pub(super) fn keep(&self, store: &Path, requests: Requests, context: &Context) -> io::Result<u64> {
        let mut files = BTreeSet::new();
        for entry in fs::read_dir(self.folder.join(OUTPUT))? {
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

/// Puts `tap/node.sh` on the `PATH` as `node`, for scripts that replace `NODE_OPTIONS`.
#[cfg(unix)]
fn add_node_launcher(package: &Path, option: &str, command: &mut Command) -> io::Result<()> {
    let mut folders: Vec<PathBuf> = std::env::var_os("PATH").iter().flat_map(std::env::split_paths).collect();
    // Tests that look for Node.js must not find it where there is none.
    let node = folders.iter().map(|folder| folder.join("node")).find(|node| node.is_file());
    let Some(node) = node.filter(|_| Path::new("/bin/bash").is_file()) else {
        return Ok(());
    };

    let bin = package.join("bin");
    fs::create_dir(&bin)?;
    fs::rename(package.join("tap/node.sh"), bin.join("node"))?;
    fs::set_permissions(bin.join("node"), std::os::unix::fs::PermissionsExt::from_mode(0o755))?;
    std::os::unix::fs::symlink(std::path::absolute(node)?, package.join("original-node"))?;

    folders.insert(0, bin);
    command.env("PATH", std::env::join_paths(folders).map_err(io::Error::other)?);
    command.env("CAUSET_RECORDER_OPTION", option);
    Ok(())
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

fn has_tests_or_statements(store: &Path, context: &Context) -> io::Result<bool> {
    let inputs = Inputs::new(&[store.display().to_string()]);
    let folded = pipeline::fold_traces(&inputs, context, bool::default, |has_them, spans| {
        let databases = crate::calls::Databases::new(spans);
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
