//! `plume`: transactions as Plume, PolySI and IsoVista store them: one `w(key,value,session,transaction)` per line.

use super::untimed::{Txn, add_from_zero, step};
use crate::stream::lines::read_lines;
use crate::{Format, Layout, Reading, Source};
use causet_checkers::history::Value;
use foldhash::{HashMap, HashMapExt};
use std::io;

pub(crate) const FORMAT: Format =
    Format { layout: Layout::Lines, ..Format::history("plume", include_str!("../docs/plume.md"), recognises, read) };

/// The transaction of aborted writes.
const ABORTED: &str = "-1";

/// A read or write with its session and transaction.
fn parse(line: &[u8]) -> Option<(Value, &str, &str)> {
    let line = std::str::from_utf8(line).ok()?.trim();
    let (name, rest) = line.split_once('(')?;
    let mut parts = rest.strip_suffix(')')?.split(',').map(str::trim);
    let step = step(name, parts.next()?, parts.next()?)?;
    let (session, transaction) = (parts.next()?, parts.next()?);
    let numbers = session.parse::<i64>().is_ok() && transaction.parse::<i64>().is_ok();
    (numbers && parts.next().is_none()).then_some((step, session, transaction))
}

fn recognises(head: &[u8]) -> bool {
    let mut lines = head.split(|&byte| byte == b'\n').filter(|line| !line.trim_ascii().is_empty());
    lines.next().and_then(parse).is_some()
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    // In order of their first lines; the lines of a transaction need not be together.
    let mut txns: Vec<Txn> = Vec::new();
    let mut places: HashMap<String, usize> = HashMap::new();
    read_lines(source, into, |at, line, into| {
        let Some((step, session, transaction)) = parse(line) else {
            return into.skipped.push(at, "expected `r(KEY,VALUE,SESSION,TRANSACTION)` or `w(…)`");
        };
        let new = |aborted| Txn { at, session: session.to_owned(), steps: Vec::new(), aborted };
        if transaction == ABORTED {
            return txns.push(Txn { steps: vec![step], ..new(true) });
        }
        let place = *places.entry(transaction.to_owned()).or_insert_with(|| {
            txns.push(new(false));
            txns.len() - 1
        });
        txns[place].steps.push(step);
    })?;
    add_from_zero(txns, into);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::testing::{check, check_skips, read};
    use super::*;

    #[test]
    fn lines_make_transactions() {
        let expected = [
            r#"0 txn [["w", 0, 1], ["w", 1, 1]] -> [["w", 0, 1], ["w", 1, 1]] [0..0]"#,
            r#"0 txn [["r", 0, null]] -> [["r", 0, 1]] [0..0]"#,
            r#"1 txn [["r", 1, null]] -> [["r", 1, 1]] [0..0]"#,
        ];
        check(&FORMAT, FORMAT.entry.example, &expected);
        check_skips(&FORMAT, "r(0,1,0,0)\nr(0,1,0)\n", 1, &[("line 2, byte 11", "expected")]);
    }

    #[test]
    fn keys_start_with_zero_unless_zero_is_written() {
        assert_eq!(read(&FORMAT, FORMAT.entry.example).0.initial(), Some(&Value::Int(0)));
        assert_eq!(read(&FORMAT, "w(0,0,0,0)\nr(0,0,1,1)\n").0.initial(), None);
    }

    #[test]
    fn aborted_writes_failed() {
        let (history, _, _) = read(&FORMAT, "w(0,5,0,-1)\nr(0,5,1,0)\n");
        assert_eq!((history.len(), history.failed()), (1, 1));
    }

    #[test]
    fn other_texts_are_not_taken_for_it() {
        for text in ["", "w(", "w(1,2)", "f(1,2,3,4)", "{}", "w 0 1"] {
            assert!(!recognises(text.as_bytes()), "{text}");
        }
    }
}
