//! The guard of an output folder: a subcommand replaces only the files that Causet wrote.
//!
//! A history or a trace file looks like anyone's, and a `run.toml` may have been edited. So the folder has a ledger with their
//! checksums, and with the names in our subfolders. `inventory` keeps those of `nodes/`.

use super::files::{
    HISTORY_FILE, MANIFEST_FILE, PAGE_FILE, RECORDER_FILE, RUN_FILE, SCHEDULE_FILE, SCRIPT_FILE, TRACES_FILE,
    TRUTH_FILE,
};
use super::inventory::{self, NodesFolder, foreign};
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, BufReader, Read};
use std::path::{Path, PathBuf};

/// The folder for the logs and data of the nodes.
pub const NODES_FOLDER: &str = "nodes";
const LEDGER_FILE: &str = ".causet-files.json";

/// In a folder without a ledger, a file is ours if it has this text near its beginning.
const SIGNATURES: [(&str, &str); 3] = [
    (RUN_FILE, "# To run this again: causet simulate"),
    (SCHEDULE_FILE, "# To run this again: causet run"),
    (SCRIPT_FILE, "# Found by trying all orders of messages"),
];
const PAGE_SIGNATURE: &str = "<title>causet ";
/// Each operation of a run ends with its attempts.
const HISTORY_SIGNATURE: &str = "\",\"attempts\":[";
const TRACES_SIGNATURE: &str = "{\"resourceSpans\":";
const SIGNATURE_WINDOW_BYTES: u64 = 1 << 16;

/// The right to write some files of a folder. Dropping it records their content as ours.
#[derive(Debug)]
pub struct OutFolder {
    path: PathBuf,
    /// Those of the files that the ledger has.
    listed: Vec<String>,
}

impl OutFolder {
    /// Fails if something under one of these names is not ours. It changes nothing.
    pub fn check(path: &Path, names: &[&str]) -> io::Result<()> {
        Self::check_for_replay(path, names, None)
    }

    /// The file that a run replays may be replaced even if the user has edited it.
    pub fn check_for_replay(path: &Path, names: &[&str], replayed: Option<&Path>) -> io::Result<()> {
        let ledger = Ledger::read(path)?;
        let replayed = replayed.and_then(|file| file.canonicalize().ok());
        for &name in names {
            let entry = path.join(name);
            if name == NODES_FOLDER {
                inventory::require_own(&entry, &earlier_nodes(path))?;
            } else if entry.is_dir() {
                if let Some(added) = foreign_in_store(&entry, ledger.0.get(name))? {
                    return Err(foreign(&format!("{name}/{added}")));
                }
            } else if entry.is_file() && Some(entry.canonicalize()?) != replayed && !is_own(path, name, &ledger)? {
                return Err(foreign(name));
            }
        }
        Ok(())
    }

    /// Checks the names, and creates the folder.
    pub fn claim(path: &Path, names: &[&str]) -> io::Result<Self> {
        Self::claim_for_replay(path, names, None)
    }

    /// As [`OutFolder::claim`], with the exception of [`OutFolder::check_for_replay`].
    pub fn claim_for_replay(path: &Path, names: &[&str], replayed: Option<&Path>) -> io::Result<Self> {
        Self::check_for_replay(path, names, replayed)?;
        fs::create_dir_all(path)?;

        let listed: Vec<String> = names.iter().copied().filter(|name| needs_ledger(name)).map(str::to_owned).collect();
        if !listed.is_empty() {
            let mut ledger = Ledger::read(path)?;
            ledger.0.extend(listed.iter().map(|name| (name.clone(), Entry::Open)));
            ledger.write(path)?;
        }
        Ok(Self { path: path.to_owned(), listed })
    }

    /// Replaces `nodes/` with an empty folder. Call it before the description of the earlier run is replaced.
    pub fn renew_nodes(&self) -> io::Result<NodesFolder> {
        NodesFolder::renew(self.path.join(NODES_FOLDER), &earlier_nodes(&self.path))
    }
}

impl Drop for OutFolder {
    /// After an error, the entries stay open, as after a kill.
    fn drop(&mut self) {
        if self.listed.is_empty() {
            return;
        }

        let Ok(mut ledger) = Ledger::read(&self.path) else { return };
        for name in self.listed.drain(..) {
            match Entry::of(&self.path.join(&name)) {
                Ok(entry) => ledger.0.insert(name, entry),
                Err(_) => ledger.0.remove(&name),
            };
        }
        let _ = ledger.write(&self.path);
    }
}

/// The others show by their content that they are ours, and nobody edits them.
fn needs_ledger(name: &str) -> bool {
    ![NODES_FOLDER, MANIFEST_FILE, TRUTH_FILE, PAGE_FILE].contains(&name)
}

fn is_own(folder: &Path, name: &str, ledger: &Ledger) -> io::Result<bool> {
    let path = folder.join(name);
    // A kill or a full disk may leave an empty file, and it has nothing to lose.
    if path.metadata()?.len() == 0 {
        return Ok(true);
    }

    Ok(match (name, ledger.0.get(name)) {
        (PAGE_FILE, _) => has_signature(&path, PAGE_SIGNATURE),
        (MANIFEST_FILE | TRUTH_FILE, _) => RunDescription::read(&path).is_some(),
        (_, None | Some(Entry::Folder(_))) => false,
        (_, Some(Entry::Open)) => true,
        (_, Some(Entry::Written(written))) => *written == checksum(&path)?,
    })
}

fn has_signature(path: &Path, signature: &str) -> bool {
    let mut head = Vec::new();
    let read = open_file(path).and_then(|file| file.take(SIGNATURE_WINDOW_BYTES).read_to_end(&mut head));
    read.is_ok() && memchr::memmem::find(&head, signature.as_bytes()).is_some()
}

/// The first name in a store that no run has written. Without a list, as after a kill, only the form of a name can tell.
fn foreign_in_store(store: &Path, entry: Option<&Entry>) -> io::Result<Option<String>> {
    let is_own = |name: &String| match entry {
        // Readers of a store leave these too.
        _ if name == ".lock" || name.starts_with(".causet-") || name.starts_with(".archiving") => true,
        Some(Entry::Folder(listed)) => listed.contains(name),
        _ => name == RECORDER_FILE || is_segment_name(name),
    };
    Ok(inventory::content(store)?.into_iter().find(|name| !is_own(name)))
}

/// Such as `traces-2026-12-27T11-22-24.922.parquet`.
fn is_segment_name(name: &str) -> bool {
    let rest = name.strip_prefix("traces-").unwrap_or_default();
    let time = ["-logs.otlp", ".otlp", ".parquet"].iter().find_map(|ending| rest.strip_suffix(ending));
    time.is_some_and(|time| time.contains('T') && time.bytes().all(|byte| b"0123456789-T.".contains(&byte)))
}

/// What `faults.json` and `truth.json` have in common.
#[derive(Deserialize)]
struct RunDescription {
    #[serde(rename = "system")]
    _system: String,
    #[serde(rename = "seed")]
    _seed: u64,
    #[serde(rename = "faults")]
    _faults: Vec<IgnoredAny>,
    nodes: Vec<String>,
}

impl RunDescription {
    fn read(path: &Path) -> Option<Self> {
        serde_json::from_reader(BufReader::new(open_file(path).ok()?)).ok()
    }

    fn of_folder(folder: &Path) -> Option<Self> {
        [MANIFEST_FILE, TRUTH_FILE].into_iter().find_map(|name| Self::read(&folder.join(name)))
    }
}

fn earlier_nodes(folder: &Path) -> Vec<String> {
    RunDescription::of_folder(folder).map(|run| run.nodes).unwrap_or_default()
}

/// By the name of a file.
#[derive(Default, Serialize, Deserialize)]
struct Ledger(BTreeMap<String, Entry>);

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Entry {
    /// The file is ours, whatever its content: its run has not ended, or was killed.
    Open,
    Written(Checksum),
    Folder(BTreeSet<String>),
}

impl Entry {
    fn of(path: &Path) -> io::Result<Self> {
        if path.is_dir() {
            Ok(Self::Folder(inventory::content(path)?.into_iter().collect()))
        } else {
            checksum(path).map(Self::Written)
        }
    }
}

impl Ledger {
    fn read(folder: &Path) -> io::Result<Self> {
        let damaged = |error: &dyn std::error::Error| {
            io::Error::other(format!("`{LEDGER_FILE}` can't be read ({error}); choose another directory with --out"))
        };
        match fs::read(folder.join(LEDGER_FILE)) {
            Ok(text) => serde_json::from_slice(&text).map_err(|error| damaged(&error)),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Self::of_content(folder),
            Err(error) if folder.is_dir() => Err(damaged(&error)),
            Err(error) => Err(error),
        }
    }

    /// Releases before 0.1.9 kept no ledger, and a copy may lack hidden files.
    fn of_content(folder: &Path) -> io::Result<Self> {
        let mut signatures = SIGNATURES.to_vec();
        if RunDescription::of_folder(folder).is_some() {
            signatures.extend([(HISTORY_FILE, HISTORY_SIGNATURE), (TRACES_FILE, TRACES_SIGNATURE)]);
        }

        let own = signatures.into_iter().filter(|(name, signature)| has_signature(&folder.join(name), signature));
        let entries = own.map(|(name, _)| Ok((name.to_owned(), Entry::of(&folder.join(name))?)));
        entries.collect::<io::Result<_>>().map(Self)
    }

    /// A kill leaves the old ledger or the new one.
    fn write(&self, folder: &Path) -> io::Result<()> {
        let temporary = folder.join(format!("{LEDGER_FILE}.{}", std::process::id()));
        let written = fs::write(&temporary, serde_json::to_vec(self)?);
        written.and_then(|()| fs::rename(&temporary, folder.join(LEDGER_FILE))).inspect_err(|_| {
            let _ = fs::remove_file(&temporary);
        })
    }
}

#[derive(PartialEq, Eq, Serialize, Deserialize)]
struct Checksum {
    bytes: u64,
    crc32c: u32,
}

fn checksum(path: &Path) -> io::Result<Checksum> {
    let mut summed = crc32c::Crc32cWriter::new(io::sink());
    let bytes = io::copy(&mut BufReader::with_capacity(1 << 18, open_file(path)?), &mut summed)?;
    Ok(Checksum { bytes, crc32c: summed.crc32c() })
}

/// Opening a pipe would wait for its other end.
fn open_file(path: &Path) -> io::Result<File> {
    if path.is_file() { File::open(path) } else { Err(io::ErrorKind::NotFound.into()) }
}
