//! `jepsen-json`: Jepsen's operations as one JSON array, the form that elle-cli reads besides EDN.
//!
//! The fields are those of `jepsen-edn`, and [`Events`] builds the history.

use super::events::Events;
use super::jepsen_edn::Fields;
use super::kind::Kind;
use crate::stream::at::At;
use crate::syntax::records::{Notation, Records};
use crate::syntax::values::{Bad, Json};
use crate::{Format, Reading, Source};
use causet_checkers::history::Value;
use std::io;

pub(crate) const FORMAT: Format =
    Format::history("jepsen-json", include_str!("../docs/jepsen-json.md"), recognises, read);

fn recognises(head: &[u8]) -> bool {
    let mut json = Json::new(head);
    let (mut has_type, mut has_operation, mut has_other_names) = (false, false, false);
    if json.take(b'[') {
        // The first bytes may end within the first operation.
        let _ = json.object::<Bad>(|name, json| {
            has_operation |= matches!(&*name, "process" | "f" | "value");
            has_other_names |=
                !matches!(&*name, "process" | "type" | "f" | "key" | "value" | "time" | "index" | "node" | "error");
            let value = json.value()?;
            has_type |= name == "type" && value.as_str().and_then(Kind::of).is_some();
            Ok(())
        });
    }
    // With other names for what matters, it needs the mapping of `jsonl`.
    let has = |name: &str| memchr::memmem::find(head, format!("\"{name}\"").as_bytes()).is_some();
    has_type && has_operation && (!has_other_names || has("process") && has("value") && has("index"))
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let key = source.options().mapping.key.as_ref().map_or_else(Vec::new, |paths| paths.all().to_vec());
    let (mut events, mut records) = (Events::new(into.key_mode, source), Records::new(source, Notation::Json));
    while let Some((at, record)) = records.next()? {
        let event = record.and_then(|record| event(record, at, &key, &mut events));
        events.add(at, event, into);
    }
    source.unread_fields = events.unread_fields();
    events.finish(into);
    Ok(())
}

/// The event; `None` for events of the nemesis.
fn event(value: Value, at: At, key: &[String], events: &mut Events) -> Result<Option<super::events::Event>, String> {
    let Value::Map(pairs) = value else { return Err("expected an operation, a JSON object".into()) };
    let mut pairs = pairs.to_vec();
    super::seeks::take_seek(&mut pairs);
    super::jepsen_edn::take_key(&mut pairs, key, &mut events.keyed);
    let fields = Fields::of(pairs.clone())?;
    if fields.process.as_ref().and_then(Value::as_str) == Some("nemesis") {
        return Ok(None);
    }
    let others = events.kept_fields(at, &pairs);
    fields.event(at, others, &mut events.names)
}

#[cfg(test)]
mod tests {
    use super::super::testing::{check, check_skips, read, survives};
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
        check_skips(&FORMAT, cut, 1, &[("line 2, byte 145", "the file is cut")]);
        survives(&FORMAT, FORMAT.entry.example, false, |_| 0);
    }

    #[test]
    fn other_texts_are_not_taken_for_it() {
        for text in ["", "[", "[]", "[{}]", r#"[{"traceId":"1","kind":"CLIENT"}]"#, r#"{"type":"ok","process":1}"#] {
            assert!(!recognises(text.as_bytes()), "{text}");
        }
    }
}
