//! Reads the unique keys from a dump of a database, or from a folder of migrations.

use causet_formats::edited::read_text;
use causet_report::outcome::{InputError, Warning};
use causet_traces::statements::DatabaseSchema;
use std::io;
use std::path::{Path, PathBuf};

#[derive(Default)]
pub(crate) struct Schema {
    pub keys: DatabaseSchema,
    /// The statements that could not be parsed.
    pub skipped: Vec<Warning>,
}

impl Schema {
    pub(crate) fn read(path: &Path) -> Result<Self, InputError> {
        let files = if path.is_dir() { migrations(path) } else { Ok(vec![path.to_owned()]) };

        let mut schema = Self::default();
        for file in files.map_err(|cause| error(path, &cause))? {
            let text = read_text(&file).map_err(|cause| cause.in_file(file.display().to_string()))?;
            let lines = schema.keys.apply(&text);
            schema.skipped.extend(lines.into_iter().map(|line| Warning {
                place: format!("{}, line {line}", file.display()),
                message: "skipped a statement that can't be parsed, so predictions ignore its keys".to_owned(),
            }));
        }

        if schema.keys.is_empty() {
            return Err(error(
                path,
                &"no CREATE TABLE found; expected SQL, such as the output of `pg_dump --schema-only`",
            ));
        }
        Ok(schema)
    }
}

fn error(path: &Path, cause: &dyn std::fmt::Display) -> InputError {
    InputError { path: path.display().to_string(), position: None, message: cause.to_string() }
}

/// The files of SQL below a folder, in the order of their versions, without those that undo a migration.
fn migrations(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut entries = std::fs::read_dir(folder)?.collect::<io::Result<Vec<_>>>()?;
    entries.sort_by_cached_key(|entry| (version(&entry.file_name().to_string_lossy()), entry.file_name()));

    let mut files = Vec::new();
    for entry in entries {
        let name = entry.file_name().to_string_lossy().into_owned();
        if entry.file_type()?.is_dir() && !undoes(&name) {
            files.extend(migrations(&entry.path())?);
        } else if name.strip_suffix(".sql").is_some_and(|stem| !undoes(stem)) {
            files.push(entry.path());
        }
    }
    Ok(files)
}

/// The numbers that a name begins with, so that `V1_10__a` follows `V1_9__b`.
fn version(name: &str) -> Vec<u64> {
    name.trim_start_matches(['V', 'v']).split(['_', '.', '-']).map_while(|part| part.parse().ok()).collect()
}

/// `down`, `3_users.down`, or Flyway's `U3__users`.
fn undoes(stem: &str) -> bool {
    matches!(stem.rsplit(['.', '-']).next(), Some("down" | "rollback" | "revert" | "undo"))
        || stem.strip_prefix('U').is_some_and(|rest| !version(rest).is_empty())
}
