//! What an error quotes from the log of a process that has ended or does not answer.

use std::fs::File;
use std::io::{Read, Seek, SeekFrom};
use std::path::Path;

const TAIL_BYTES: u64 = 64 << 10;
const QUOTED_LINES: usize = 4;
const MAX_LINE_CHARACTERS: usize = 200;

/// The last messages of a log, and where the others are.
pub(crate) fn last_words(log: &Path) -> String {
    let mut tail = Vec::new();
    let _ = File::open(log).and_then(|mut file| {
        file.seek(SeekFrom::Start(file.metadata()?.len().saturating_sub(TAIL_BYTES)))?;
        file.take(TAIL_BYTES).read_to_end(&mut tail)
    });
    let words = quote_log(&String::from_utf8_lossy(&tail));
    let shown = std::env::current_dir().ok().and_then(|here| log.strip_prefix(here).ok()).unwrap_or(log);
    format!("{words}; see {}", shown.display())
}

/// The last messages of a log, on one line.
pub(crate) fn quote_log(log: &str) -> String {
    let shortened = |line: &str| causet_checkers::beginning(line, MAX_LINE_CHARACTERS).to_owned();
    let lines: Vec<String> = last_messages(log).into_iter().map(shortened).collect();
    if lines.is_empty() { "it said nothing".to_owned() } else { lines.join(" | ") }
}

/// The last lines that are no frames of a stack, since most languages print the cause of a crash before these.
fn last_messages(log: &str) -> Vec<&str> {
    let lines: Vec<&str> = log.lines().filter(|line| !line.trim().is_empty()).collect();
    let is_indented = |at: usize| lines[at].starts_with([' ', '\t']);
    // Go has the function on a line of its own, and below it `file:line +offset`.
    let has_place_below = |at: usize| {
        let place = lines.get(at + 1).and_then(|line| line.strip_prefix('\t')?.split(' ').next()?.rsplit_once(':'));
        place.is_some_and(|(_, line)| line.parse::<u32>().is_ok())
    };
    let is_message = |at: &usize| !is_indented(*at) && !has_place_below(*at);
    let has_messages = (0..lines.len()).any(|at| is_message(&at));
    let kept: Vec<&str> =
        (0..lines.len()).filter(|at| !has_messages || is_message(at)).map(|at| lines[at].trim()).collect();
    kept[kept.len().saturating_sub(QUOTED_LINES)..].to_vec()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_cause_of_a_crash_is_quoted_and_not_its_stack() {
        let go = "main.replicate(0x1)\n\t/src/raft.go:329 +0x14c\n".repeat(9);
        for (log, cause) in [
            (format!("started\npanic: index 0\n\ngoroutine 22 [running]:\n{go}exit status 2\n"), "panic: index 0"),
            (
                format!("Exception in thread main\n{}", "\tat Node.run(Node.java:3)\n".repeat(9)),
                "Exception in thread main",
            ),
            (format!("Traceback:\n{}KeyError: 3\n", "  File node.py, line 3\n    run()\n".repeat(9)), "KeyError: 3"),
            ("  indented\n".to_owned(), "indented"),
        ] {
            assert!(last_messages(&log).contains(&cause), "{log}");
        }
    }
}
