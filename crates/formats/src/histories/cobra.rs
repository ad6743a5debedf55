//! `cobra`: the logs of Cobra's clients (C. Tan et al., OSDI 2020), a binary file for each session.

use super::events::without_results;
use crate::{Format, Layout, Reading, Source};
use causet_checkers::history::{Complete, Completion, Value};
use causet_traces::store::{PositionUnit, ReadPosition};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read};
use std::path::{Path, PathBuf};

pub(crate) const FORMAT: Format = Format {
    layout: Layout::Binary,
    has_sessions_in_files: true,
    ..Format::history("cobra", include_str!("../docs/cobra.md"), recognises, read)
};

/// The writer of versions that were there before the run, and of those that never were.
const BEFORE: [i64; 2] = [0xbebe_ebee, 0xdead_beef];

/// Writes of Cobra's own garbage collector, which are not part of the history.
const COLLECTOR: [i64; 2] = [0x2333_2333, 0x6666_6666];

#[derive(Clone, Copy, Debug)]
enum Record {
    Start(i64),
    Commit(i64),
    Write { id: i64, key: i64, value: i64 },
    Read { writer: i64, id: i64, key: i64, value: i64 },
}

/// What was read of a history with one file for each session.
#[derive(Clone, Debug, Default)]
pub struct Sessions {
    number: usize,
    /// Transactions that began, and those whose writes were read.
    begun: BTreeSet<i64>,
    read_from: BTreeSet<i64>,
    /// The values of writes, as written and as read.
    values: [BTreeMap<i64, i64>; 2],
}

impl Sessions {
    /// Why these files can't be the whole history, if so.
    pub(crate) fn doubt(&self) -> Option<String> {
        let [written, read] = &self.values;
        let missing = self.read_from.difference(&self.begun).next();
        let other = || read.iter().find(|(id, value)| written.get(id).is_some_and(|written| written != *value));
        missing
            .map(|id| format!("transaction {id}, which others read from, is in none of the files"))
            .or_else(|| other().map(|(id, _)| format!("write {id} has another value where it was read")))
    }
}

/// The first record, and its length.
fn record(bytes: &[u8]) -> Option<(Record, usize)> {
    let field = |at: usize| Some(i64::from_be_bytes(bytes.get(1 + 8 * at..9 + 8 * at)?.try_into().ok()?));
    Some(match bytes.first()? {
        b'S' => (Record::Start(field(0)?), 9),
        b'C' => (Record::Commit(field(0)?), 9),
        b'W' => (Record::Write { id: field(0)?, key: field(1)?, value: field(2)? }, 25),
        b'R' => (Record::Read { writer: field(0)?, id: field(1)?, key: field(2)?, value: field(3)? }, 33),
        _ => return None,
    })
}

/// A transaction that has begun.
struct Begun {
    id: i64,
    at: usize,
    steps: Vec<Value>,
}

pub(crate) fn recognises(head: &[u8]) -> bool {
    // Transactions have small numbers, so text is not mistaken for one.
    let Some((Record::Start(id), length)) = record(head).filter(|_| head[1] == 0) else { return false };
    let (mut rest, mut open) = (&head[length..], Some(id));
    while let Some((record, length)) = record(rest) {
        match (record, open) {
            (Record::Start(id), _) => open = Some(id),
            (Record::Commit(id), Some(open)) if id == open => {}
            (Record::Write { .. } | Record::Read { .. }, Some(_)) => {}
            _ => return false,
        }
        rest = &rest[length..];
    }
    // The first bytes may end within a record.
    rest.first().is_none_or(|letter| b"SCWR".contains(letter) && rest.len() < 33)
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let mut bytes = Vec::new();
    source.read_to_end(&mut bytes)?;
    let session = into.sessions.number.to_string();
    into.sessions.number += 1;
    into.history.set_initial(Value::Nil);
    let (mut at, mut begun): (usize, Option<Begun>) = (0, None);
    while at < bytes.len() {
        let found = record(&bytes[at..]);
        match (found, &mut begun) {
            (Some((Record::Start(id), _)), _) => {
                into.sessions.begun.insert(id);
                let open = begun.replace(Begun { id, at, steps: Vec::new() });
                open.into_iter().for_each(|open| open.add(&session, false, into));
            }
            (Some((Record::Commit(id), _)), Some(open)) if open.id == id => {
                begun.take().into_iter().for_each(|open| open.add(&session, true, into));
            }
            (Some((Record::Write { id, key, value }, _)), Some(open)) => {
                into.sessions.values[0].insert(id, value);
                open.step("w", key, Value::Int(id));
            }
            (Some((Record::Read { writer, id, key, value }, _)), Some(open)) => match BEFORE.contains(&writer) {
                true if COLLECTOR.contains(&id) => {}
                true => open.step("r", key, Value::Nil),
                false => {
                    into.sessions.read_from.insert(writer);
                    into.sessions.values[1].insert(id, value);
                    open.step("r", key, Value::Int(id));
                }
            },
            _ => {
                let reason = "expected a record S, R, W or C of a transaction; the rest of the file was not read";
                into.skipped.push(format!("byte {at}"), reason);
                return Ok(());
            }
        }
        at += found.map_or(0, |(_, length)| length);
    }
    begun.into_iter().for_each(|open| open.add(&session, false, into));
    Ok(())
}

impl Begun {
    fn step(&mut self, name: &str, key: i64, value: Value) {
        self.steps.push(Value::list([name.into(), Value::Int(key), value]));
    }

    fn add(self, session: &str, committed: bool, into: &mut Reading) {
        let input = without_results(&self.steps);
        into.history.set_position(ReadPosition::new(PositionUnit::Byte, self.at as u64).to_bits());
        let (ret, completion) = match committed {
            true => (Some(0), Completion::Ok(Value::list(self.steps))),
            false => (None, Completion::Info),
        };
        let complete = Complete { process: session, function: "txn", key: Value::Nil, input, call: 0, ret, completion };
        into.history.operation(complete).expect("it returns when it is called");
    }
}

/// A log that is missing between others: they are usually called T0.log, T1.log and so on.
pub(crate) fn missing_log(files: &[&Path]) -> Option<PathBuf> {
    let number = |path: &&Path| path.file_name()?.to_str()?.strip_prefix('T')?.split_once(".log")?.0.parse().ok();
    let numbers: BTreeSet<u32> = files.iter().filter_map(number).collect();
    let missing = (0..*numbers.last()?).find(|number| !numbers.contains(number))?;
    Some(files.first()?.with_file_name(format!("T{missing}.log")))
}

#[cfg(test)]
mod tests {
    use super::super::testing::{check_skips, read, shown};
    use super::*;
    use std::path::{Path, PathBuf};

    fn log(records: &[(u8, &[i64])]) -> Vec<u8> {
        let record = |(letter, fields): &(u8, &[i64])| {
            std::iter::once(*letter).chain(fields.iter().flat_map(|field| field.to_be_bytes())).collect::<Vec<u8>>()
        };
        records.iter().flat_map(record).collect()
    }

    #[test]
    fn records_make_transactions() {
        let initial = BEFORE[0];
        let bytes = log(&[
            (b'S', &[1]),
            (b'W', &[100, 7, 5]),
            (b'R', &[initial, initial, 8, 3]),
            (b'R', &[initial, COLLECTOR[0], 9, 0]),
            (b'C', &[1]),
            (b'S', &[2]),
            (b'R', &[1, 100, 7, 5]),
            (b'S', &[3]),
            (b'C', &[3]),
        ]);
        let (history, skipped, _) = read(&FORMAT, &bytes);
        let expected = [
            r#"0 txn [["w", 7, 100], ["r", 8, null]] -> [["w", 7, 100], ["r", 8, null]] [0..0]"#,
            r#"0 txn [["r", 7, null]] -> null [0..open]"#,
            "0 txn [] -> [] [0..0]",
        ];
        assert_eq!((shown(&history), skipped.total()), (expected.map(String::from).to_vec(), 0));
        check_skips(&FORMAT, &bytes[..bytes.len() - 1], 2, &[("byte 160", "expected a record")]);
        for end in 0..bytes.len() {
            read(&FORMAT, &bytes[..end]);
            assert!(end < 9 || recognises(&bytes[..end]), "{end}");
        }
    }

    #[test]
    fn what_contradicts_the_rest_is_doubtful() {
        let doubt = |records: &[(u8, &[i64])]| {
            let mut reading = Reading::default();
            super::read(&mut Source::memory(log(records)), &mut reading).unwrap();
            reading.sessions.doubt()
        };
        let write: [(u8, &[i64]); 3] = [(b'S', &[1]), (b'W', &[100, 7, 5]), (b'C', &[1])];
        let read = |read| [&write[..], &[(b'S', &[2]), (b'R', read), (b'C', &[2])]].concat();
        assert_eq!(doubt(&read(&[1, 100, 7, 5])), None);
        assert!(doubt(&read(&[1, 100, 7, 6])).unwrap().contains("write 100 has another value"));
        assert!(doubt(&read(&[3, 101, 7, 6])).unwrap().contains("transaction 3"));
        let logs = ["a/T0.log", "a/T2.log"].map(Path::new);
        assert_eq!(missing_log(&logs), Some(PathBuf::from("a/T1.log")));
        assert_eq!(missing_log(&[Path::new("a/client-1.log")]), None);
    }

    #[test]
    fn other_files_are_not_taken_for_it() {
        for text in ["", "S", "Some text that begins with S", "{}", "SSSSSSSSSSSSSSSSSSSSS"] {
            assert!(!recognises(text.as_bytes()), "{text}");
        }
        let unstarted = log(&[(b'S', &[1]), (b'C', &[2])]);
        assert!(!recognises(&unstarted));
    }
}
