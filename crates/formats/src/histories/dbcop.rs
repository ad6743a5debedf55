//! `dbcop`: histories of dbcop, as JSON or as its binary file `history.bincode`.
//!
//! dbcop has written events in three forms: `["w", variable, version]`, `{"Write": {"variable": …, "version": …}}`, and
//! an object with the fields `write`, `variable`, `value` and `success`, which is also the binary form.

use super::untimed::{Txn, add_from_zero};
use crate::stream::at::At;
use crate::syntax::values::{Bad, Json};
use crate::{Format, Layout, Reading, Source};
use causet_checkers::history::Value;
use std::io::{self, Read};

pub(crate) const FORMAT: Format =
    Format { layout: Layout::Lines, ..Format::history("dbcop", include_str!("../docs/dbcop.md"), recognises, read) };

fn recognises(head: &[u8]) -> bool {
    if Binary(head).header().is_some() {
        return true;
    }
    let mut json = Json::new(head);
    if json.take(b'[') {
        return json.take(b'[') && has(&mut json, &["events"]);
    }
    has(&mut json, &["params", "info"])
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let mut bytes = Vec::new();
    source.read_to_end(&mut bytes)?;
    let mut binary = Binary(&bytes);
    let mut txns = Vec::new();
    let result = match binary.header() {
        Some(()) => {
            binary.sessions(&mut txns).ok_or_else(|| (bytes.len() - binary.0.len(), "the file ends early".into()))
        }
        None => sessions(&bytes).map_err(|bad| (bad.at, bad.reason)).map(|sessions| {
            for (session, list) in sessions.iter().enumerate() {
                for (place, txn) in list.as_list().unwrap_or_default().iter().enumerate() {
                    let position = || format!("session {}, transaction {}", session + 1, place + 1);
                    match transaction(txn) {
                        Some((steps, aborted)) => {
                            txns.push(Txn { at: At::START, session: session.to_string(), steps, aborted });
                        }
                        None => into.skipped.push(position(), "expected `events`, a list of reads and writes"),
                    }
                }
            }
        }),
    };
    if let Err((at, reason)) = result {
        into.skipped.push(At::START.after(&bytes[..at]), format!("{reason}; the rest of the file was not read"));
    }
    add_from_zero(txns, into);
    Ok(())
}

/// Whether an object has these fields.
fn has(json: &mut Json<'_>, names: &[&str]) -> bool {
    let mut found = 0;
    // The first bytes may end within the object.
    let _ = json.object::<Bad>(|name, json| {
        found += usize::from(names.contains(&&*name));
        json.value().map(drop)
    });
    found == names.len()
}

/// The sessions of a JSON history, which may be in the field `data`.
fn sessions(text: &[u8]) -> Result<Vec<Value>, Bad> {
    let mut json = Json::new(text);
    let mut sessions = Value::Nil;
    if json.peek() == Some(b'{') {
        json.object::<Bad>(|name, json| {
            let value = json.value()?;
            if name == "data" {
                sessions = value;
            }
            Ok(())
        })?;
    } else {
        sessions = json.value()?;
    }
    json.end()?;
    match sessions {
        Value::List(items) if items.iter().all(|item| item.as_list().is_some()) => Ok(items.to_vec()),
        _ => Err(Bad { at: 0, reason: "expected a list of sessions, each a list of transactions".into() }),
    }
}

fn field<'v>(value: &'v Value, name: &str) -> Option<&'v Value> {
    let Value::Map(pairs) = value else { return None };
    pairs.iter().find(|(key, _)| key.as_str() == Some(name)).map(|(_, value)| value)
}

/// The steps of a transaction, and whether it was aborted.
fn transaction(txn: &Value) -> Option<(Vec<Value>, bool)> {
    let committed = field(txn, "committed").or_else(|| field(txn, "success"))?.as_bool()?;
    // An event without success had no effect or no result.
    let happened = |event: &&Value| field(event, "success").is_none_or(|success| success.as_bool() != Some(false));
    let events = field(txn, "events")?.as_list()?.iter().filter(|event| !committed || happened(event));
    Some((events.map(event).collect::<Option<_>>()?, !committed))
}

fn event(event: &Value) -> Option<Value> {
    let (write, variable, version) = match event.as_list() {
        Some([name, variable, version]) => (matches!(name.as_str()?, "w" | "W"), variable, version),
        Some(_) => return None,
        None => match (field(event, "Write"), field(event, "Read")) {
            (Some(write), None) => (true, field(write, "variable")?, field(write, "version")?),
            (None, Some(read)) => (false, field(read, "variable")?, field(read, "version")?),
            _ => (field(event, "write")?.as_bool()?, field(event, "variable")?, field(event, "value")?),
        },
    };
    Some(step(write, variable.clone(), version.clone()))
}

/// A read without a version returned the initial value, 0.
fn step(write: bool, variable: Value, version: Value) -> Value {
    let version = if version.is_nil() { Value::Int(0) } else { version };
    Value::list([if write { "w" } else { "r" }.into(), variable, version])
}

/// The rest of a file written by the `bincode` crate: little-endian integers of 64 bits, and lists after their length.
struct Binary<'a>(&'a [u8]);

impl Binary<'_> {
    fn take(&mut self, count: usize) -> Option<&[u8]> {
        let (taken, rest) = self.0.split_at_checked(count)?;
        self.0 = rest;
        Some(taken)
    }

    fn number(&mut self) -> Option<u64> {
        Some(u64::from_le_bytes(self.take(8)?.try_into().ok()?))
    }

    fn flag(&mut self) -> Option<bool> {
        match self.take(1)? {
            [0] => Some(false),
            [1] => Some(true),
            _ => None,
        }
    }

    /// Five parameters, a comment, and two times such as `2026-01-01T00:00:00+00:00`.
    fn header(&mut self) -> Option<()> {
        for _ in 0..5 {
            self.number().filter(|&number| number < 1 << 32)?;
        }
        for is_time in [false, true, true] {
            let length = self.number().filter(|&length| length < 1 << 12)?;
            let text = std::str::from_utf8(self.take(length as usize)?).ok()?;
            if is_time && text.as_bytes().get(10) != Some(&b'T') {
                return None;
            }
        }
        Some(())
    }

    fn sessions(&mut self, txns: &mut Vec<Txn>) -> Option<()> {
        for session in 0..self.number()? {
            for _ in 0..self.number()? {
                let mut events = Vec::new();
                for _ in 0..self.number()? {
                    let (write, variable, value) = (self.flag()?, self.number()?, self.number()?);
                    let number = |number: u64| i64::try_from(number).ok().map(Value::Int);
                    events.push((step(write, number(variable)?, number(value)?), self.flag()?));
                }
                let aborted = !self.flag()?;
                let happened = events.into_iter().filter(|event| aborted || event.1);
                let steps = happened.map(|event| event.0).collect();
                txns.push(Txn { at: At::START, session: session.to_string(), steps, aborted });
            }
        }
        self.0.is_empty().then_some(())
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{check, check_skips, read, survives};
    use super::*;

    const TXNS: [&str; 2] = [
        r#"0 txn [["w", 0, 1], ["r", 1, null]] -> [["w", 0, 1], ["r", 1, 0]] [0..0]"#,
        r#"1 txn [["r", 0, null]] -> [["r", 0, 1]] [0..0]"#,
    ];

    #[test]
    fn every_form_of_json() {
        check(&FORMAT, FORMAT.entry.example, &TXNS);
        let short = r#"{"params": {"id": 1}, "info": "", "start": "", "end": "", "data": [
            [{"events": [["w", 0, 1], ["r", 1, null]], "committed": true}], [{"events": [["r", 0, 1]], "committed": true}]]}"#;
        check(&FORMAT, short, &TXNS);
        let old = r#"{"params": {}, "info": "", "data": [[{"success": true, "events": [
            {"write": true, "variable": 0, "value": 1, "success": true}, {"write": true, "variable": 0, "value": 2, "success": false},
            {"write": false, "variable": 1, "value": 0, "success": true}]}],
            [{"events": [{"write": false, "variable": 0, "value": 1, "success": true}], "success": true}]]}"#;
        check(&FORMAT, old, &TXNS);
        let aborted = r#"[[{"events": [["w", 0, 1]], "committed": false}]]"#;
        assert_eq!(read(&FORMAT, aborted).0.failed(), 1);
    }

    fn binary() -> Vec<u8> {
        let mut bytes = Vec::new();
        let number = |bytes: &mut Vec<u8>, number: u64| bytes.extend(number.to_le_bytes());
        (0..5).for_each(|parameter| number(&mut bytes, parameter));
        for text in ["by hand", "2026-01-01T00:00:00+00:00", "2026-01-01T00:00:00+00:00"] {
            number(&mut bytes, text.len() as u64);
            bytes.extend(text.as_bytes());
        }
        number(&mut bytes, 2);
        for events in [&[(1, 0, 1), (0, 1, 0)][..], &[(0, 0, 1)]] {
            number(&mut bytes, 1);
            number(&mut bytes, events.len() as u64);
            for &(write, variable, value) in events {
                bytes.push(write);
                number(&mut bytes, variable);
                number(&mut bytes, value);
                bytes.push(1);
            }
            bytes.push(1);
        }
        bytes
    }

    #[test]
    fn the_binary_form() {
        let bytes = binary();
        let (history, skipped, _) = read(&FORMAT, &bytes);
        assert_eq!((super::super::testing::shown(&history), skipped.total()), (TXNS.map(String::from).to_vec(), 0));
        assert!(recognises(&bytes));
        check_skips(&FORMAT, &bytes[..bytes.len() - 1], 1, &[("line 1, byte 216", "the file ends early")]);
    }

    #[test]
    fn damage_is_reported() {
        check_skips(&FORMAT, r#"[[{"events": 3, "committed": true}]]"#, 0, &[("session 1, transaction 1", "expected")]);
        let cut = FORMAT.entry.example.find("}}").unwrap() + 1;
        check_skips(&FORMAT, &FORMAT.entry.example[..cut], 0, &[("line 2, byte 56", "the rest of the file")]);
        survives(&FORMAT, FORMAT.entry.example, false, |_| 0);
        for text in ["", "[", "[[", "[[{}]]", "{}", r#"{"data":[]}"#, r#"[{"events":[]}]"#] {
            assert!(!recognises(text.as_bytes()), "{text}");
        }
    }
}
