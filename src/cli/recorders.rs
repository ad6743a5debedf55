//! The recorders for Python and Node.js, which a command loads through its environment.
//!
//! They append OTLP to files, because tests block sockets and kill their workers. What they could not record, they name in
//! files `*.lost`, and a file `*.started` shows that one was loaded. The one for Python also has the agent of `provoke`.

use super::job::variable;
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::process::Command;
use std::{fs, io};
use tempfile::TempDir;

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
const AGENT: &[Embedded] = embedded!("python/src/causet/_tap/agent/" => "python/_causet_tap/agent/":
    "__init__.py", "database.py", "effects.py", "entries.py", "fence.py", "for_django.py", "for_sqlalchemy.py",
    "link.py", "messages.py", "moment.py", "orms.py", "postgres.py", "run.py", "sockets.py", "sqlite.py",
    "sqlite_functions.py",
    "statement.py", "transactions.py", "warmth.py"
);
/// In `node_modules`, which tools for coverage ignore.
const NODE: &[Embedded] = embedded!("node/" => "node_modules/causet/":
    "package.json", "observer.js", "tap/esm.js", "tap/fastify.js", "tap/hono.js", "tap/http.js", "tap/launcher.js",
    "tap/modules.js", "tap/mysql.js", "tap/node.sh", "tap/orms.js", "tap/output.js", "tap/pg.js", "tap/postgres.js",
    "tap/project.js", "tap/register.js", "tap/request.js", "tap/runners.js", "tap/savepoints.js", "tap/scope.js",
    "tap/sqlite.js", "tap/statement.js", "tap/trace.js", "tap/unrecorded.js"
);

/// A temporary folder with the recorders and their output. Inside the project, its linters and coverage would see them.
pub(super) struct RecorderFolder {
    folder: TempDir,
}

impl RecorderFolder {
    pub(super) fn install() -> io::Result<Self> {
        let recorder = Self { folder: TempDir::with_prefix("causet-recorder-")? };

        for Embedded { path, text } in [PYTHON_START, PYTHON, AGENT, NODE].into_iter().flatten() {
            let path = recorder.folder.path().join(path);
            path.parent().map_or(Ok(()), fs::create_dir_all)?;
            fs::write(path, text)?;
        }

        // Only the output is private. Node.js would not start under another user if it could not read the code.
        let output = recorder.output();
        fs::create_dir(&output)?;
        #[cfg(unix)]
        fs::set_permissions(&output, std::os::unix::fs::PermissionsExt::from_mode(0o700))?;
        Ok(recorder)
    }

    pub(super) fn load_into_python(&self, command: &mut Command) -> io::Result<()> {
        command.env("CAUSET_RECORDER_DIR", self.output());
        command.env("CAUSET_RECORDER_ROOT", std::env::current_dir()?);

        let mut paths = vec![self.folder.path().join("python")];
        paths.extend(variable("PYTHONPATH").iter().flat_map(std::env::split_paths));
        command.env("PYTHONPATH", std::env::join_paths(paths).map_err(io::Error::other)?);
        // The order of a set can change how often a statement runs.
        command.env("PYTHONHASHSEED", variable("PYTHONHASHSEED").as_deref().unwrap_or("0"));
        Ok(())
    }

    /// Needs the variables for Python too.
    #[cfg(feature = "collect")]
    pub(super) fn load_into_node(&self, command: &mut Command) -> io::Result<()> {
        let package = self.folder.path().join("node_modules/causet");
        let script = package.join("tap/register.js").display().to_string();
        let option = format!("--require \"{}\"", script.replace('\\', "\\\\").replace('"', "\\\""));
        let options = format!("{option} {}", variable("NODE_OPTIONS").unwrap_or_default());
        command.env("NODE_OPTIONS", options.trim_end());
        #[cfg(unix)]
        add_node_launcher(&package, &option, command)?;
        Ok(())
    }

    pub(super) fn output(&self) -> PathBuf {
        self.folder.path().join("output")
    }

    pub(super) fn files(&self, extension: &str) -> io::Result<BTreeSet<PathBuf>> {
        let entries = fs::read_dir(self.output())?;
        let mut paths = entries.map(|entry| Ok(entry?.path())).collect::<io::Result<BTreeSet<_>>>()?;
        paths.retain(|path| path.extension() == Some(extension.as_ref()));
        Ok(paths)
    }
}

/// Puts `tap/node.sh` on the `PATH` as `node`, for scripts that replace `NODE_OPTIONS`.
#[cfg(all(unix, feature = "collect"))]
fn add_node_launcher(package: &std::path::Path, option: &str, command: &mut Command) -> io::Result<()> {
    let mut folders: Vec<PathBuf> = std::env::var_os("PATH").iter().flat_map(std::env::split_paths).collect();
    // Tests that look for Node.js must not find it where there is none.
    let node = folders.iter().map(|folder| folder.join("node")).find(|node| node.is_file());
    let Some(node) = node.filter(|_| std::path::Path::new("/bin/bash").is_file()) else {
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
