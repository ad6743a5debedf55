//! `awdit`: the text format of AWDIT's test histories, with one read or write per line.

use super::untimed::{Txn, add, step};
use crate::stream::lines::read_lines;
use crate::{Format, Layout, Reading, Source};
use std::io;

pub(crate) const FORMAT: Format =
    Format { layout: Layout::Lines, ..Format::history("awdit", include_str!("../docs/awdit.md"), recognises, read) };

enum Line {
    Step(causet_checkers::history::Value),
    EndOfTransaction,
    EndOfSession,
}

fn parse(line: &[u8]) -> Option<Line> {
    let line = std::str::from_utf8(line).ok()?.trim();
    if line.bytes().all(|byte| byte == b'-') {
        return Some(Line::EndOfTransaction);
    }
    if line.bytes().all(|byte| byte == b'=') {
        return Some(Line::EndOfSession);
    }
    let mut words = line.split_whitespace();
    let found = step(words.next()?, words.next()?, words.next()?)?;
    words.next().is_none().then_some(Line::Step(found))
}

fn recognises(head: &[u8]) -> bool {
    let mut lines = head.split(|&byte| byte == b'\n').filter(|line| !line.trim_ascii().is_empty());
    let first = lines.next().and_then(parse);
    // The first bytes may end within the second line.
    matches!(first, Some(Line::Step(_))) && lines.next().is_none_or(|line| parse(line).is_some())
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let (mut session, mut open): (u32, Option<Txn>) = (0, None);
    read_lines(source, into, |at, line, into| match parse(line) {
        Some(Line::Step(step)) => {
            let new = || Txn { at, session: session.to_string(), steps: Vec::new(), aborted: false };
            open.get_or_insert_with(new).steps.push(step);
        }
        Some(end) => {
            open.take().into_iter().for_each(|txn| add(txn, into));
            session += u32::from(matches!(end, Line::EndOfSession));
        }
        None => into.skipped.push(at, "expected `r KEY VALUE`, `w KEY VALUE`, a line of - or a line of ="),
    })?;
    open.into_iter().for_each(|txn| add(txn, into));
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::testing::{check, check_skips};
    use super::*;

    #[test]
    fn lines_make_transactions_and_sessions() {
        let expected = [
            r#"0 txn [["w", 0, 1], ["w", 1, 1]] -> [["w", 0, 1], ["w", 1, 1]] [0..0]"#,
            r#"0 txn [["r", 0, null]] -> [["r", 0, 1]] [0..0]"#,
            r#"1 txn [["r", 1, null]] -> [["r", 1, 1]] [0..0]"#,
        ];
        check(&FORMAT, FORMAT.entry.example, &expected);
        check(&FORMAT, FORMAT.entry.example.trim_end(), &expected);
        let losses = [("line 2, byte 6", "expected"), ("line 3, byte 12", "expected")];
        check_skips(&FORMAT, "r 0 1\nr 0 x\nw 1\n", 1, &losses);
    }

    #[test]
    fn other_texts_are_not_taken_for_it() {
        for text in ["", "r", "read me", "r 0 x", "-----\n", "r 0 1\nrandom text\n", "{}"] {
            assert!(!recognises(text.as_bytes()), "{text}");
        }
    }
}
