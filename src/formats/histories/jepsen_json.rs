//! `jepsen-json`: Jepsen's operations as one JSON array, the form that elle-cli reads besides EDN.
//!
//! The fields are those of `jepsen-edn`, and [`Events`] builds the history.

use super::events::Events;
use super::jepsen_edn::Fields;
use crate::formats::input::lines::{At, BOM};
use crate::formats::syntax::values::{Bad, Json};
use crate::formats::{Format, Reading, Source};
use causet_checkers::history::Value;
use std::io::{self, Read};

pub(crate) const FORMAT: Format =
    Format::history("jepsen-json", include_str!("../docs/jepsen-json.md"), recognises, read);

fn recognises(head: &[u8]) -> bool {
    let mut json = Json::new(head.strip_prefix(BOM).unwrap_or(head));
    let (mut kind, mut operation) = (false, false);
    if json.take(b'[') {
        // The first bytes may end within the first operation.
        let _ = json.object::<Bad>(|name, json| {
            kind |= name == "type" && matches!(json.peek(), Some(b'"'));
            operation |= matches!(&*name, "process" | "f" | "value");
            json.value().map(drop)
        });
    }
    kind && operation
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let mut text = Vec::new();
    source.read_to_end(&mut text)?;
    let text = text.strip_prefix(BOM).unwrap_or(&text);
    let mut events = Events::new(into.key_mode);
    let mut at = At::START;
    let mut json = Json::new(text);
    let read = json.array::<Bad>(|json| {
        json.peek();
        at = at.after(&text[at.byte as usize..json.position()]);
        let value = json.value()?;
        events.add(at, event(value, at), into);
        Ok(())
    });
    if let Err(Bad { at: place, reason }) = read.and_then(|()| json.end()) {
        let at = at.after(&text[at.byte as usize..place.max(at.byte as usize)]);
        into.skipped.push(at, format!("{reason}; the rest of the file was not read"));
    }
    events.finish(into);
    Ok(())
}

/// The event; `None` for events of the nemesis.
fn event(value: Value, at: At) -> Result<Option<super::events::Event>, String> {
    let Value::Map(pairs) = value else { return Err("expected an operation, a JSON object".into()) };
    let fields = Fields::of(pairs.to_vec())?;
    if fields.process.as_ref().and_then(Value::as_str) == Some("nemesis") {
        return Ok(None);
    }
    fields.event(at)
}

#[cfg(test)]
mod tests {
    use super::super::events::testing::{check, check_skips, read, survives};
    use super::*;

    #[test]
    fn an_array_of_events() {
        let txn = r#"0 txn [["append", 1, 1], ["r", 2, null]] -> [["append", 1, 1], ["r", 2, [3]]] [1..2]"#;
        check(&FORMAT, FORMAT.entry.example, &[txn]);
        let bank = r#"[ {"type":"invoke","f":"read","process":0,"time":5},
            {"type":"info","f":"pause","value":"all","process":"nemesis","time":6},
            {"type":"ok","f":"read","process":0,"time":7,"value":{"0":100,"7":0}} ]"#;
        check(&FORMAT, bank, &[r#"0 read null -> {"0": 100, "7": 0} [1..2]"#]);
        assert_eq!(read(&FORMAT, bank).2.nemesis, 1);
    }

    #[test]
    fn damage_is_reported_with_its_position() {
        let text = FORMAT.entry.example.replace("{\"index\":1", "3,\n{\"index\":1");
        check_skips(&FORMAT, &text, 1, &[("line 2, byte 80", "a JSON object")]);
        let cut = &FORMAT.entry.example[..FORMAT.entry.example.len() - 9];
        check_skips(&FORMAT, cut, 1, &[("line 2, byte 145", "the rest of the file")]);
        survives(&FORMAT, FORMAT.entry.example, false, |_| 0);
    }

    #[test]
    fn other_texts_are_not_taken_for_it() {
        for text in ["", "[", "[]", "[{}]", r#"[{"traceId":"1","kind":"CLIENT"}]"#, r#"{"type":"ok","process":1}"#] {
            assert!(!recognises(text.as_bytes()), "{text}");
        }
    }
}
