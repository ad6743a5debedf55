//! The guard of an output folder: a subcommand replaces only the files that Causet wrote.
//!
//! Most of our files show that by their content. A history or a trace file looks like anyone's, so the folder has a ledger
//! with their checksums, and with the names in our subfolders. `inventory` keeps those of `nodes/`.

use super::files::{HISTORY_FILE, MANIFEST_FILE, TRACES_FILE};
use super::inventory::{self, NodesFolder};
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, BufReader, Read, Write};
use std::path::{Path, PathBuf};

/// The folder for the logs and data of the nodes.
pub const NODES_FOLDER: &str = "nodes";
const TRUTH_FILE: &str = "truth.json";
const LEDGER_FILE: &str = ".causet-files.json";

/// The files that have this text near their beginning if they are ours. Users may edit them, and replay them in place.
const SIGNATURES: [(&str, &str); 4] = [
    ("run.toml", "# To run this again: causet simulate"),
    ("schedule.toml", "# To run this again: causet run"),
    ("exhaustive.txt", "# Found by trying all orders of messages"),
    ("report.html", "<title>causet "),
];
const SIGNATURE_WINDOW_BYTES: u64 = 4096;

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
        let ledger = Ledger::read(path);
        for &name in names {
            if name == NODES_FOLDER {
                inventory::require_own(&path.join(name), &earlier_nodes(path))?;
            } else if let Some(Entry::Folder(listed)) = ledger.0.get(name)
                && path.join(name).is_dir()
            {
                if let Some(added) = visible_content(&path.join(name))?.difference(listed).next() {
                    return Err(foreign(&format!("{name}/{added}")));
                }
            } else if path.join(name).is_file() && !is_own(path, name, &ledger)? {
                return Err(foreign(name));
            }
        }
        Ok(())
    }

    /// Checks the names, and creates the folder.
    pub fn claim(path: &Path, names: &[&str]) -> io::Result<Self> {
        Self::check(path, names)?;
        fs::create_dir_all(path)?;

        let listed: Vec<String> = names.iter().copied().filter(|name| needs_ledger(name)).map(str::to_owned).collect();
        if !listed.is_empty() {
            let mut ledger = Ledger::read(path);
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
    fn drop(&mut self) {
        if self.listed.is_empty() {
            return;
        }

        let mut ledger = Ledger::read(&self.path);
        for name in self.listed.drain(..) {
            match Entry::of(&self.path.join(&name)) {
                Ok(entry) => ledger.0.insert(name, entry),
                Err(_) => ledger.0.remove(&name),
            };
        }
        // After an error, the entries stay open, as after a kill.
        let _ = ledger.write(&self.path);
    }
}

pub(super) fn foreign(name: &str) -> io::Error {
    io::Error::other(format!("`{name}` is not from an earlier run; move it, or choose another folder with --out"))
}

fn signature(name: &str) -> Option<&'static str> {
    SIGNATURES.iter().find(|(known, _)| *known == name).map(|(_, signature)| *signature)
}

fn needs_ledger(name: &str) -> bool {
    signature(name).is_none() && ![NODES_FOLDER, MANIFEST_FILE, TRUTH_FILE].contains(&name)
}

fn is_own(folder: &Path, name: &str, ledger: &Ledger) -> io::Result<bool> {
    let path = folder.join(name);
    // A kill or a full disk may leave an empty file, and it has nothing to lose.
    if path.metadata()?.len() == 0 {
        return Ok(true);
    }

    if let Some(signature) = signature(name) {
        let mut head = Vec::new();
        File::open(path)?.take(SIGNATURE_WINDOW_BYTES).read_to_end(&mut head)?;
        return Ok(memchr::memmem::find(&head, signature.as_bytes()).is_some());
    }
    if !needs_ledger(name) {
        return Ok(RunDescription::read(&path).is_some());
    }

    Ok(match ledger.0.get(name) {
        None | Some(Entry::Folder(_)) => false,
        Some(Entry::Open) => true,
        Some(Entry::Written(written)) => *written == checksum(&path)?,
    })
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
        if path.is_dir() { visible_content(path).map(Self::Folder) } else { checksum(path).map(Self::Written) }
    }
}

/// Readers of a store leave hidden files in it.
fn visible_content(folder: &Path) -> io::Result<BTreeSet<String>> {
    Ok(inventory::content(folder)?.into_iter().filter(|name| !name.starts_with('.')).collect())
}

impl Ledger {
    fn read(folder: &Path) -> Self {
        let text = fs::read(folder.join(LEDGER_FILE)).unwrap_or_default();
        if let Ok(ledger) = serde_json::from_slice(&text) {
            return ledger;
        }

        // Releases before 0.1.9 kept no ledger, and a copy may lack hidden files. There, a run's description vouches for its files.
        let mut ledger = Self::default();
        if RunDescription::of_folder(folder).is_some() {
            ledger.0.extend([HISTORY_FILE, TRACES_FILE].map(|name| (name.to_owned(), Entry::Open)));
        }
        ledger
    }

    fn write(&self, folder: &Path) -> io::Result<()> {
        File::create(folder.join(LEDGER_FILE))?.write_all(&serde_json::to_vec(self)?)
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
