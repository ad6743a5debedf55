//! A `causet-structure.txt` that Git has merged. It may have markers, or two accounts of one request. Choosing either account
//! could weaken the check, so only a new recording mends it.

use super::conflicts::Conflicts;
use super::{SnapshotError, StructureFile};

/// The text of the file, as far as it agrees with itself.
pub struct MergedFile {
    /// Of what is in conflict, it has the first account.
    pub file: StructureFile,
    /// What has to be recorded again.
    pub conflicts: Conflicts,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Side {
    Both,
    Ours,
    Ancestor,
    Theirs,
}

/// The side that begins after a marker.
fn marker(line: &str) -> Option<Side> {
    match line.get(..7)? {
        "<<<<<<<" => Some(Side::Ours),
        "|||||||" => Some(Side::Ancestor),
        "=======" => Some(Side::Theirs),
        ">>>>>>>" => Some(Side::Both),
        _ => None,
    }
}

/// The other lines are empty, so that all keep their numbers.
fn lines_of(text: &str, wanted: Side) -> impl Iterator<Item = &str> {
    let mut side = Side::Both;
    text.lines().map(move |line| {
        side = marker(line).unwrap_or(side);
        if marker(line).is_none() && [Side::Both, wanted].contains(&side) { line } else { "" }
    })
}

impl std::str::FromStr for MergedFile {
    type Err = SnapshotError;

    fn from_str(text: &str) -> Result<Self, SnapshotError> {
        let first_marker = text.lines().position(|line| marker(line).is_some()).map(|at| at + 1);
        let mut conflicts = Conflicts { line: first_marker, ..Conflicts::default() };
        let ours = StructureFile::parse(lines_of(text, Side::Ours), &mut conflicts);
        let Some(line) = first_marker else { return Ok(Self { file: ours?, conflicts }) };
        if text.lines().rev().find_map(marker) != Some(Side::Both) {
            return Err(SnapshotError { line, expected: "`>>>>>>>` at the end of this merge conflict" });
        }

        let file = match (ours, StructureFile::parse(lines_of(text, Side::Theirs), &mut conflicts)) {
            (Ok(StructureFile::ByTest(mut ours)), Ok(StructureFile::ByTest(theirs))) => {
                ours.unite(theirs, &mut conflicts);
                StructureFile::ByTest(ours)
            }
            (Ok(StructureFile::ByHandler(mut ours)), Ok(StructureFile::ByHandler(theirs))) => {
                conflicts.unite(&mut ours.handlers, theirs.handlers, PartialEq::eq);
                StructureFile::ByHandler(ours)
            }
            _ => {
                let expected = "a merge conflict whose sides fit together; keep one side, or delete the file";
                return Err(SnapshotError { line, expected });
            }
        };
        Ok(Self { file, conflicts })
    }
}
