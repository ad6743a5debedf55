//! Reads files of a run once more, for what a check does not need. They are on the disk, or members of an archive.

use super::members::MAX_DEPTH;
use crate::stream::archive::Members;
use crate::{ReadOptions, Source};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Reads one file, given with its path. An error is a reason without that path.
pub(crate) type ReadFile<'a> = &'a mut dyn FnMut(&Path, &mut Source) -> Result<(), String>;

/// How files are read again.
pub struct Rereading<'a> {
    pub options: &'a Arc<ReadOptions>,
    /// All files end early once this returns `false`.
    pub go_on: Arc<dyn Fn() -> bool + Send + Sync>,
}

impl Rereading<'_> {
    /// Reads those of some files of one folder that exist; of a folder among them, its files. A path may lead through
    /// archives, as in reports: `runs.zip/1/history.edn`.
    ///
    /// # Errors
    /// The first file that can't be read to its end, and why.
    pub fn each(&self, paths: &[PathBuf], read: ReadFile<'_>) -> Result<(), String> {
        if let Some(archive) = paths.iter().flat_map(|path| path.ancestors().skip(1)).find(|above| above.is_file()) {
            return self.open(archive, Source::open(archive), paths, MAX_DEPTH, read);
        }
        let mut files = paths.to_vec();
        for folder in paths.iter().filter(|path| path.is_dir()) {
            let below = folder.read_dir().and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect());
            files.append(&mut below.map_err(|error| format!("{}: {error}", folder.display()))?);
        }
        files.retain(|path| path.is_file());
        files.sort();
        files.iter().try_for_each(|path| self.open(path, Source::open(path), paths, MAX_DEPTH, read))
    }

    fn open(
        &self,
        path: &Path,
        source: io::Result<Source>,
        wanted: &[PathBuf],
        depth: usize,
        read: ReadFile<'_>,
    ) -> Result<(), String> {
        let failed = |reason: &dyn std::fmt::Display| format!("{}: {reason}", path.display());
        let mut source = source.map_err(|error| failed(&error))?.with_options(Arc::clone(self.options));
        let go_on = Arc::clone(&self.go_on);
        source.watch(Box::new(move |_| go_on()));
        match source.open_archive().map_err(|error| failed(&error))? {
            Some(members) if depth > 0 => self.members(path, (members, &source), wanted, depth - 1, read),
            None if is_among(path, wanted) => {
                let result = read(path, &mut source);
                let damage = source.damage().map(|(offset, reason)| format!("byte {offset}: {reason}"));
                damage.map_or(result, Err).map_err(|reason| failed(&reason))
            }
            _ => Ok(()),
        }
    }

    fn members(
        &self,
        archive: &Path,
        (members, model): (Members, &Source),
        wanted: &[PathBuf],
        depth: usize,
        read: ReadFile<'_>,
    ) -> Result<(), String> {
        for member in members.take_while(|_| (self.go_on)()) {
            let member = member.map_err(|reason| format!("{}: {reason}", archive.display()))?;
            let path = archive.join(&member.name);
            let is_needed = is_among(&path, wanted) || wanted.iter().any(|wanted| wanted.starts_with(&path));
            if let Some(content) = member.content.filter(|_| is_needed) {
                self.open(&path, model.member(content), wanted, depth, read)?;
                // Nothing else is wanted, and the rest of a tarball would have to be decompressed.
                if wanted == [path] {
                    break;
                }
            }
        }
        Ok(())
    }
}

/// The content of a file whose path may lead through archives; `None` if there is no such file.
pub fn content(path: &Path) -> Option<Result<Vec<u8>, String>> {
    if path.is_file() {
        return Some(std::fs::read(path).map_err(|error| format!("{}: {error}", path.display())));
    }
    let mut found = None;
    let rereading = Rereading { options: &Arc::default(), go_on: Arc::new(|| true) };
    let mut read = |file: &Path, source: &mut Source| match file == path {
        true => source.read_to_end(found.insert(Vec::new())).map(drop).map_err(|error| error.to_string()),
        false => Ok(()),
    };
    let result = rereading.each(&[path.to_owned()], &mut read);
    result.map(|()| found).transpose()
}

/// Whether a file is one of some paths, or directly in one.
fn is_among(file: &Path, paths: &[PathBuf]) -> bool {
    paths.iter().any(|path| file == path || file.parent() == Some(path))
}
