//! What the servers logged in a period of a run.
//!
//! Each server has its own format of times, or none. So the length of each log is noted while it grows, and that dates its lines.

use causet_checkers::beginning;
use causet_report::outcome::LogLine;
use std::fs::{self, File};
use std::io::{self, Read, Seek, SeekFrom};
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

const MAX_LINES_PER_NODE: usize = 40;
const MAX_LINE_CHARACTERS: usize = 400;
const MAX_READ_BYTES: u64 = 256 << 10;

#[derive(Clone, Debug, Default)]
pub struct ServerLogs(Vec<ServerLog>);

#[derive(Clone, Debug)]
struct ServerLog {
    node: String,
    path: PathBuf,
    /// Ascending in both fields.
    marks: Vec<Mark>,
}

#[derive(Clone, Copy, Debug)]
struct Mark {
    at_ns: u64,
    length: u64,
}

impl ServerLogs {
    pub(super) fn of(nodes: &[String], folder: &Path) -> Self {
        let logs = nodes.iter().map(|node| ServerLog {
            node: node.clone(),
            path: folder.join(format!("{node}.log")),
            marks: Vec::new(),
        });
        Self(logs.collect())
    }

    pub(super) fn note_lengths(&mut self, at_ns: u64) {
        for ServerLog { path, marks, .. } in &mut self.0 {
            let length = fs::metadata(path).map_or(0, |about| about.len());
            let previous = marks.last().map_or(0, |mark| mark.length);
            if length < previous {
                // The log was rotated.
                marks.clear();
            }
            if length != previous {
                marks.push(Mark { at_ns, length });
            }
        }
    }

    /// The last lines of each server in this period. A log that can't be read has none.
    pub fn during(&self, period_ns: &RangeInclusive<u64>) -> Vec<LogLine> {
        self.0.iter().flat_map(|log| log.during(period_ns).unwrap_or_default()).collect()
    }
}

impl ServerLog {
    fn during(&self, period_ns: &RangeInclusive<u64>) -> io::Result<Vec<LogLine>> {
        let end = self.marks.iter().rfind(|mark| mark.at_ns <= *period_ns.end()).map_or(0, |mark| mark.length);
        let mut offset = end.saturating_sub(MAX_READ_BYTES);
        let mut bytes = Vec::new();
        let mut file = File::open(&self.path)?;
        file.seek(SeekFrom::Start(offset))?;
        file.take(end - offset).read_to_end(&mut bytes)?;

        let mut lines = Vec::new();
        for line in bytes.split_inclusive(|byte| *byte == b'\n') {
            offset += line.len() as u64;
            let at_ns = self.marks[self.marks.partition_point(|mark| mark.length < offset)].at_ns;
            if period_ns.contains(&at_ns) && !line.trim_ascii().is_empty() {
                let text = beginning(&String::from_utf8_lossy(line.trim_ascii_end()), MAX_LINE_CHARACTERS).to_owned();
                lines.push(LogLine { node: self.node.clone(), at_ns, text });
            }
        }
        Ok(lines.split_off(lines.len().saturating_sub(MAX_LINES_PER_NODE)))
    }
}
