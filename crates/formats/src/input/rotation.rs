//! Recognizes rotated log files by name, and sorts them in the order in which they were written.
//!
//! The Collector, lumberjack and timberjack put the time of the rotation into the name of a backup
//! (`traces-2024-01-02T03-04-05.678.jsonl`, possibly followed by a reason; the time may also follow the extension).
//! logrotate appends a number that grows with age (`traces.jsonl.2`); because such names are common, these files are
//! treated as backups only if the live file is also an input. Backups may be compressed. The live file is the newest.

use crate::stream::compression::EXTENSIONS;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// A file's place in its series; older files compare as less.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Turn {
    Numbered(Reverse<u64>),
    Timed(String),
    Live,
}

/// The live file of a file's series, and the file's place in the series, according to its name.
fn turn(path: &Path) -> (PathBuf, Turn) {
    let live = (path.to_owned(), Turn::Live);
    let Some(name) = path.file_name().and_then(|name| name.to_str()) else { return live };
    let plain = name.rsplit_once('.').filter(|(_, end)| EXTENSIONS.contains(end)).map_or(name, |(plain, _)| plain);
    if let Some((series, time)) = timed(plain) {
        return (path.with_file_name(series), Turn::Timed(time));
    }
    match plain.rsplit_once('.') {
        Some((series, number)) if !series.is_empty() && number.len() < 5 => match number.parse() {
            Ok(number) => (path.with_file_name(series), Turn::Numbered(Reverse(number))),
            Err(_) => live,
        },
        _ => live,
    }
}

/// Splits the rotation time from a file name. Returns the name of the live file, and the time.
fn timed(name: &str) -> Option<(String, String)> {
    const PATTERN: &[u8] = b"-dddd-dd-ddTdd-dd-dd.ddd";
    let fits = |window: &[u8]| {
        window.iter().zip(PATTERN).all(|(byte, pattern)| match pattern {
            b'd' => byte.is_ascii_digit(),
            _ => byte == pattern,
        })
    };
    let at = name.as_bytes().windows(PATTERN.len()).rposition(fits).filter(|at| *at > 0)?;
    let rest = &name[at + PATTERN.len()..];
    // The time may be followed by a reason, an extension, or both.
    let extension = rest.find('.').map_or("", |dot| &rest[dot..]);
    let reason = &rest[..rest.len() - extension.len()];
    let is_reason = reason.is_empty() || reason.starts_with('-');
    // `causet collect` converts the files that it has finished; all of them are one series.
    let extension = if extension == ".parquet" { ".otlp" } else { extension };
    // The logs of a converted file follow its spans.
    let end = at + PATTERN.len() + if rest == "-logs.otlp" { reason.len() } else { 0 };
    is_reason.then(|| (format!("{}{extension}", &name[..at]), name[at + 1..end].to_owned()))
}

/// Groups the files of each series, oldest first, at the position of the series' first file. Returns the index of each
/// file, and whether it continues the previous one.
pub(super) fn in_order(files: &[&Path]) -> Vec<(usize, bool)> {
    let known: BTreeSet<&Path> = files.iter().copied().collect();
    let is_live = |series: &Path| {
        known.contains(series) || EXTENSIONS.iter().any(|end| known.contains(&*with_suffix(series, end)))
    };
    let mut placed: Vec<(usize, Turn, usize)> = Vec::new();
    let mut series = BTreeMap::new();
    for (index, file) in files.iter().enumerate() {
        let (of, turn) = match turn(file) {
            (of, Turn::Numbered(_)) if !is_live(&of) => ((*file).to_owned(), Turn::Live),
            (of, Turn::Live) => (without_compression(&of), Turn::Live),
            other => other,
        };
        let next = series.len();
        placed.push((*series.entry(of).or_insert(next), turn, index));
    }
    placed.sort();
    let mut before: Option<(usize, Turn)> = None;
    let follows = placed.into_iter().map(|(number, turn, index)| {
        // Files with the same place in a series, such as a file and its compressed copy, don't continue each other.
        let goes_on = before.as_ref().is_some_and(|before| before.0 == number && before.1 != turn);
        before = Some((number, turn));
        (index, goes_on)
    });
    follows.collect()
}

/// The missing file between two consecutive files of a series, if the numbers in their names have a gap.
pub(super) fn missing(before: &Path, after: &Path) -> Option<PathBuf> {
    let (series, Turn::Numbered(Reverse(before))) = turn(before) else { return None };
    let expected = before.checked_sub(1)?;
    let is_next = match turn(after).1 {
        Turn::Numbered(Reverse(after)) => after == expected,
        // The newest backup has number 0 or 1.
        _ => expected == 0,
    };
    (!is_next).then(|| with_suffix(&series, &expected.to_string()))
}

fn with_suffix(path: &Path, end: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(".");
    name.push(end);
    name.into()
}

fn without_compression(path: &Path) -> PathBuf {
    match path.extension().is_some_and(|end| EXTENSIONS.iter().any(|known| end == *known)) {
        true => path.with_extension(""),
        false => path.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn order(files: &[&str]) -> Vec<String> {
        let shown = |(at, goes_on): (usize, bool)| format!("{}{}", if goes_on { "+" } else { "" }, files[at]);
        in_order(&files.iter().map(Path::new).collect::<Vec<_>>()).into_iter().map(shown).collect()
    }

    #[test]
    fn backups_come_before_the_live_file_in_order_of_time() {
        let files = [
            "d/a.jsonl",
            "d/traces.jsonl",
            "d/traces-2024-01-02T03-04-05.678.jsonl",
            "d/traces-2023-12-31T23-59-59.999.jsonl.gz",
            "d/z.jsonl",
        ];
        let expected = [
            "d/a.jsonl",
            "d/traces-2023-12-31T23-59-59.999.jsonl.gz",
            "+d/traces-2024-01-02T03-04-05.678.jsonl",
            "+d/traces.jsonl",
            "d/z.jsonl",
        ];
        assert_eq!(order(&files), expected);
        let reversed: Vec<&str> = files.iter().rev().copied().collect();
        assert_eq!(order(&reversed)[1..4], expected[1..4]);
    }

    #[test]
    fn reasons_extensions_and_their_absence() {
        for (backup, live) in [
            ("t-2025-04-30T15-00-00.000-size.log", "t.log"),
            ("t.log-2025-04-30T15-00-00.000-time.gz", "t.log"),
            ("t-2025-04-30T15-00-00.000", "t"),
            ("t-2025-04-30T15-00-00.000.log.zst", "t.log.zst"),
        ] {
            assert_eq!(order(&[live, backup]), [backup.to_owned(), format!("+{live}")]);
        }
    }

    #[test]
    fn converted_files_continue_in_the_segment() {
        let files = ["traces-2025-04-30T15-00-01.000.otlp", "traces-2025-04-30T15-00-00.000.parquet"];
        assert_eq!(order(&files), [files[1].to_owned(), format!("+{}", files[0])]);
    }

    #[test]
    fn numbers_count_only_beside_the_live_file() {
        let files = ["t.log", "t.log.1", "t.log.10.gz", "t.log.2.gz"];
        assert_eq!(order(&files), ["t.log.10.gz", "+t.log.2.gz", "+t.log.1", "+t.log"]);
        assert_eq!(order(&["run.1", "run.2"]), ["run.1", "run.2"]);
    }

    #[test]
    fn a_number_that_is_skipped_is_a_missing_file() {
        for (before, after, expected) in [
            ("t.log.2.gz", "t.log.1", None),
            ("t.log.1", "t.log", None),
            ("t.log.0", "t.log", None),
            ("t.log.3.gz", "t.log.1", Some("t.log.2")),
            ("t.log.2", "t.log", Some("t.log.1")),
            ("t-2025-04-30T15-00-00.000.log", "t.log", None),
        ] {
            assert_eq!(missing(Path::new(before), Path::new(after)), expected.map(PathBuf::from), "{before}");
        }
    }

    #[test]
    fn other_dates_and_other_folders_are_other_files() {
        let files = ["run-2024-01-02T03-04-05.edn", "run-2024-01-02.edn", "run.edn"];
        assert_eq!(order(&files), files);
        let files = ["a/t-2025-04-30T15-00-00.000.log", "b/t.log"];
        assert_eq!(order(&files), files);
    }
}
