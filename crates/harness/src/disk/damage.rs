//! Damage to durable data: a flipped bit, or a file that has lost its end.
//!
//! Files that were written during the run are preferred, and preallocated zeros are skipped. Before a node is corrupted
//! again, the previous corruption is undone, unless the node has since written to that file.

use super::tree::Tree;
use super::{DamageKind, FileChange};
use causet_systems::node::Random;
use std::path::Path;
use std::time::SystemTime;

/// How often the damage goes to a file that was written during the run. Most other files are never read again.
const RECENT_FILE_PROBABILITY: f64 = 0.75;

/// Damage that was done, and what undoes it.
pub(super) struct Damage {
    pub change: FileChange,
    file: u64,
    modified: SystemTime,
    size: u64,
    /// The pages that it has changed, as they were, each with its offset.
    extents: Vec<(u64, Vec<u8>)>,
}

/// Preallocated files are mostly zeros, where damage tests nothing.
fn has_data(bytes: &[u8]) -> bool {
    const ZEROS: &[u8] = &[0; super::survival::PAGE_BYTES as usize];
    !ZEROS.starts_with(bytes)
}

impl Damage {
    /// Damages one of the eligible files; `None` if none has data. Its time of modification stays.
    pub(super) fn inflict(
        tree: &mut Tree,
        kind: DamageKind,
        is_eligible: &dyn Fn(&Path) -> bool,
        run_start: SystemTime,
        random: &mut Random,
    ) -> Option<Self> {
        let mut files = Vec::new();
        for (path, number) in tree.paths() {
            let inode = tree.inode(number).ok()?;
            if inode.is_regular() && is_eligible(&path) && inode.contents.extents().any(|(_, bytes)| has_data(bytes)) {
                files.push((path, number, inode.modified));
            }
        }
        if random.chance(RECENT_FILE_PROBABILITY) && files.iter().any(|(.., modified)| *modified >= run_start) {
            files.retain(|(.., modified)| *modified >= run_start);
        }
        let (path, file, modified) = random.pick(&files)?.clone();

        let contents = &tree.inode(file).ok()?.contents;
        let size = contents.size();
        let pages: Vec<(u64, &[u8])> = contents.extents().filter(|(_, bytes)| has_data(bytes)).collect();
        let page = random.below(pages.len() as u64) as usize;
        let (page_offset, bytes) = pages[page];
        let within_page = random.between(0, bytes.iter().rposition(|byte| *byte != 0)? as u64);
        let (offset, byte) = (page_offset + within_page, bytes[within_page as usize]);
        let affected = match kind {
            DamageKind::BitFlip => &pages[page..=page],
            DamageKind::Truncation => &pages[page..],
        };
        let extents = affected.iter().map(|(offset, bytes)| (*offset, bytes.to_vec())).collect();

        let description = match kind {
            DamageKind::BitFlip => {
                let bit = random.below(8);
                tree.change_on_medium(file, |contents| contents.write(offset, &[byte ^ (1 << bit)])).ok()?;
                format!("bit {bit} of byte {offset} flipped, in {size} bytes")
            }
            DamageKind::Truncation => {
                tree.change_on_medium(file, |contents| contents.resize(offset)).ok()?;
                format!("truncated from {size} to {offset} bytes")
            }
        };
        Some(Self { change: FileChange { path, description }, file, modified, size, extents })
    }

    /// `None` if the file was written since: its old bytes would then be further damage.
    pub(super) fn undo(self, tree: &mut Tree) -> Option<FileChange> {
        tree.inode(self.file).ok().filter(|inode| inode.modified == self.modified && inode.links > 0)?;
        let restored = tree.change_on_medium(self.file, |contents| {
            contents.resize(self.size);
            self.extents.iter().for_each(|(offset, bytes)| contents.write(*offset, bytes));
        });
        restored.ok().map(|()| FileChange { description: "the last damage was undone".to_owned(), ..self.change })
    }
}
