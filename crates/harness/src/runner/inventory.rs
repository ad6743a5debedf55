//! The folder `nodes/` of a run, with a list of what the run has written there. The next run deletes nothing else.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

const INVENTORY_FILE: &str = ".written.json";

/// The folder for the logs and data of the nodes. Dropping it lists its content as the run's own.
pub struct NodesFolder(PathBuf);

impl NodesFolder {
    /// Replaces the folder of an earlier run, which had these nodes, with an empty one. If it has a file that the run did not
    /// write, nothing is deleted: a node would take it for its own data, or append to it.
    pub(super) fn renew(path: PathBuf, earlier_nodes: &[String]) -> io::Result<Self> {
        require_own(&path, earlier_nodes)?;
        if path.exists() {
            fs::remove_dir_all(&path)?;
        }
        fs::create_dir(&path)?;
        Ok(Self(path))
    }

    /// Where it is.
    pub fn path(&self) -> PathBuf {
        self.0.clone()
    }
}

impl Drop for NodesFolder {
    fn drop(&mut self) {
        // Without the list, the next run goes by the names.
        if let Ok(names) = content(&self.0) {
            let _ = fs::write(self.0.join(INVENTORY_FILE), serde_json::Value::from(names).to_string());
        }
    }
}

/// Fails if the folder has a file that the earlier run, which had these nodes, did not write.
pub(super) fn require_own(path: &Path, earlier_nodes: &[String]) -> io::Result<()> {
    if !path.exists() {
        return Ok(());
    }

    let listed = fs::read(path.join(INVENTORY_FILE)).ok();
    let listed: Option<BTreeSet<String>> = listed.and_then(|text| serde_json::from_slice(&text).ok());
    let is_own = |name: &String| match &listed {
        _ if name == INVENTORY_FILE => true,
        Some(listed) => listed.contains(name),
        None => !earlier_nodes.is_empty() && has_usual_name(name, earlier_nodes),
    };
    match content(path)?.into_iter().find(|name| !is_own(name)) {
        Some(name) => Err(foreign(&format!("nodes/{name}"))),
        None => Ok(()),
    }
}

/// The relative paths of everything in a folder, sorted. Links are not followed.
pub(super) fn content(folder: &Path) -> io::Result<Vec<String>> {
    let (mut names, mut folders) = (Vec::new(), vec![(folder.to_owned(), String::new())]);
    while let Some((folder, prefix)) = folders.pop() {
        for entry in fs::read_dir(folder)? {
            let entry = entry?;
            let name = format!("{prefix}{}", entry.file_name().to_string_lossy());
            if entry.file_type()?.is_dir() {
                folders.push((entry.path(), format!("{name}/")));
            }
            names.push(name);
        }
    }
    names.sort_unstable();
    Ok(names)
}

/// A run that was killed, or is of an older release, has left no list. It wrote logs, spans and a folder for each node.
fn has_usual_name(path: &str, nodes: &[String]) -> bool {
    let is_log = |rest: &str| matches!(rest, ".log" | ".log.1");
    let is_spans = |rest: &str| {
        let number = rest.strip_prefix('-').and_then(|rest| rest.strip_suffix(".spans"));
        number.is_some_and(|number| number.parse::<u32>().is_ok())
    };
    let mut rests = nodes.iter().filter_map(|node| path.strip_prefix(node.as_str()));
    ["fault-command", "clients", "commands"].iter().any(|name| path.strip_prefix(name).is_some_and(is_log))
        || path.split('/').next() == Some(".causet")
        || rests.any(|rest| rest.is_empty() || rest.starts_with('/') || is_log(rest) || is_spans(rest))
}

/// The error for a file that must not be replaced.
pub(super) fn foreign(name: &str) -> io::Error {
    io::Error::other(format!(
        "`{name}` is not from an earlier run, or was edited; move it, or choose another directory with --out"
    ))
}
