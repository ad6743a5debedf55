//! `jepsen-edn`: histories as EDN operation maps, as stored by Jepsen, Knossos and Elle.
//!
//! The maps may be one per line, in a vector or list, or records; [`Forms`] finds them. This module parses a single
//! map, and [`Events`] builds the history.

use super::cells::brief;
use super::event_names::Names;
use super::events::{Event, Events};
use super::kind::Kind;
use crate::stream::at::At;
use crate::syntax::edn::begins_operation;
use crate::syntax::edn_forms::{Forms, Found};
use crate::{Format, KeyMode, Reading, Source};
use causet_checkers::history::Value;
use causet_checkers::vocabulary::fields::OWN;
use std::collections::BTreeMap;
use std::io;

pub(crate) const FORMAT: Format =
    Format::history("jepsen-edn", include_str!("../docs/jepsen-edn.md"), recognises, read);

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    read_operations(source, into.key_mode, Ok, into)
}

/// Reads all operation maps. `check` refuses events that are not of the format.
pub(super) fn read_operations(
    source: &mut Source,
    mode: KeyMode,
    check: impl Fn(Event) -> Result<Event, String> + Sync,
    into: &mut Reading,
) -> io::Result<()> {
    let mut events = Events::new(mode, source);
    let (key, is_literal) = (source.options().mapping.key.clone(), source.options().is_literal);
    Forms::new(source).each(|at, found| {
        let event = match found {
            Found::Map(pairs) if key.is_none() && !is_literal && pairs.iter().all(|(name, _)| is_jepsens(name)) => {
                Fields::of(pairs).and_then(|fields| fields.event(at, Value::Nil, &mut events.names))
            }
            Found::Map(mut pairs) => {
                super::selectors::take_commit_version(&mut pairs);
                super::seeks::take_seek(&mut pairs);
                key.iter().for_each(|paths| take_key(&mut pairs, paths.all(), &mut events.keyed));
                let others = events.kept_fields(at, &pairs);
                Fields::of(pairs).and_then(|fields| fields.event(at, others, &mut events.names))
            }
            Found::Bad(reason) => Err(reason.into_owned()),
        };
        events.add(at, event.and_then(|event| event.map(&check).transpose()), into);
    })?;
    source.unread_fields = events.unread_fields();
    events.finish(into);
    Ok(())
}

/// Whether a field is one that every operation may have, and that needs no second look.
fn is_jepsens(name: &Value) -> bool {
    matches!(name.as_str(), Some(":process" | ":type" | ":f" | ":key" | ":value" | ":time" | ":index"))
}

/// Makes further fields of an operation map a part of its key, which is `:key` or the first item of `:value`.
pub(super) fn take_key(
    pairs: &mut Vec<(Value, Value)>,
    paths: &[String],
    keyed: &mut BTreeMap<Option<Value>, Vec<Option<Value>>>,
) {
    let place = |pairs: &[(Value, Value)], path: &str| {
        pairs.iter().position(|(name, _)| name.as_str().is_some_and(|name| name.trim_start_matches(':') == path))
    };
    let further = || paths.iter().filter(|path| !OWN.contains(&path.split('.').next().unwrap_or_default()));
    if further().next().is_none() {
        return;
    }
    let word = place(pairs, "type").and_then(|at| pairs[at].1.as_str());
    let is_call = word.and_then(Kind::of) == Some(Kind::Invoke);
    let has_names = paths.iter().all(|path| path == "value.0" || place(pairs, path).is_some());
    let in_value = paths.iter().any(|path| path == "value.0");
    let pair = place(pairs, "value").filter(|_| in_value).and_then(|at| {
        let (key, value) = pairs[at].1.as_pair()?;
        Some((at, key.clone(), value.clone()))
    });
    let is_whole = has_names && pair.is_some() == in_value;
    let process = place(pairs, "process").map(|at| pairs[at].1.clone());
    let of_call = keyed.remove(&process).filter(|_| !is_call);
    // A completion takes the parts that it lacks from its call. The fields of a call that lacks one stay unread.
    if !is_whole && of_call.is_none() {
        return;
    }
    let last = pair.map(|(at, key, value)| {
        pairs[at].1 = value;
        key
    });
    let names = further().map(String::as_str).chain(["key"]);
    let mut parts: Vec<_> = names.map(|path| Some(pairs.remove(place(pairs, path)?).1)).chain([last]).collect();
    for (part, called) in parts.iter_mut().zip(of_call.unwrap_or_default()) {
        *part = part.take().or(called);
    }
    keyed.extend(is_call.then(|| (process, parts.clone())));
    pairs.push((Value::str(":key"), Value::list(parts.into_iter().flatten().collect::<Vec<_>>())));
}

/// Whether the first bytes contain an operation map at a position where operations begin. Other formats may quote an
/// operation, but not at the beginning of a line.
fn recognises(head: &[u8]) -> bool {
    first_operation(head).is_some() || {
        // The first operation may be longer than the head.
        let opening = |byte: &u8| byte.is_ascii_whitespace() || matches!(byte, b'[' | b'(');
        let start = head.iter().take_while(|byte| opening(byte)).count();
        begins_operation(&head[start..]) == Some(true)
    }
}

/// The fields of the first operation among the first bytes of a file.
pub(crate) fn first_operation(head: &[u8]) -> Option<Fields> {
    // Otherwise, all of every other format's head would be parsed.
    memchr::memmem::find(head, b"type")?;
    let mut source = Source::plain(head);
    let mut forms = Forms::new(&mut source);
    while let Ok(Some((at, found))) = forms.next() {
        let Found::Map(pairs) = found else { continue };
        let Ok(fields) = Fields::of(pairs) else { continue };
        let before = &head[..at.byte as usize];
        let line = memchr::memrchr(b'\n', before).map_or(0, |feed| feed + 1);
        let alone = before[line..].iter().all(|byte| byte.is_ascii_whitespace() || b"[(".contains(byte));
        let known = fields.kind().is_ok() && (fields.process.is_some() || fields.function.is_some());
        if (alone || !forms.torn()) && (known || fields.kind().is_ok() && fields.value.is_some()) {
            return Some(fields);
        }
    }
    None
}

/// The fields of an operation map that make its event.
#[derive(Default)]
pub(crate) struct Fields {
    pub(crate) process: Option<Value>,
    pub(crate) kind: Option<Value>,
    pub(crate) function: Option<Value>,
    pub(crate) key: Option<Value>,
    pub(crate) value: Option<Value>,
    time: Option<Value>,
}

impl Fields {
    /// Assigns the pairs of a map to fields.
    pub(crate) fn of(pairs: Vec<(Value, Value)>) -> Result<Self, String> {
        let mut fields = Self::default();
        for (name, value) in pairs {
            // JSON has text instead of keywords.
            let field = match name.as_str().map(|name| name.strip_prefix(':').unwrap_or(name)) {
                Some("process") => &mut fields.process,
                Some("type") => &mut fields.kind,
                Some("f") => &mut fields.function,
                Some("key") => &mut fields.key,
                Some("value") => &mut fields.value,
                Some("time") => &mut fields.time,
                _ => continue,
            };
            if field.replace(value).is_some() {
                return Err(format!("an operation that has {} twice", brief(&name)));
            }
        }
        Ok(fields)
    }

    fn kind(&self) -> Result<Kind, String> {
        match &self.kind {
            Some(Value::Str(word)) => {
                Kind::of(word).ok_or_else(|| format!("expected :invoke, :ok, :fail or :info as `:type`, found {word}"))
            }
            Some(other) => Err(format!("expected :invoke, :ok, :fail or :info as `:type`, found {}", brief(other))),
            None => Err("expected an operation map, but this one has no `:type`".into()),
        }
    }

    /// The event; `None` for events of the nemesis.
    pub(super) fn event(self, at: At, others: Value, names: &mut Names) -> Result<Option<Event>, String> {
        let kind = self.kind()?;
        let Some(process) = names.process(self.process.unwrap_or_default())? else { return Ok(None) };
        if process.starts_with(':') && self.function.as_ref().is_none_or(|name| name.as_str().is_none()) {
            return Ok(None);
        }
        let function = match &self.function {
            None | Some(Value::Nil) => None,
            Some(name) => Some(names.function(name)?),
        };
        let time = self.time.and_then(|time| time.as_int());
        let value = self.value.unwrap_or_default();
        Ok(Some(Event { at, kind, process, function, key: self.key, value, time, fields: others }))
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{Case, check, check_skips, read, shown, survives};
    use super::*;

    const READ: &str = "{:type :invoke, :f :read, :value nil, :process 0, :time 5}";
    const DONE: &str = "{:type :ok, :f :read, :value 3, :process 0, :time 9}";

    #[test]
    fn any_sequence_will_do() {
        let record = |map: &str| format!("#jepsen.history.Op{map}");
        let nested = "{:type :invoke\n :f :read\n :value\n nil\n :process 0\n :ext {:type :ok\n :f :x}}";
        let shapes = [
            format!("{READ}\n{DONE}\n"),
            format!("{READ}\r\n\r\n{DONE}"),
            format!("\u{feff}{READ}{DONE}"),
            format!("[{READ}\n {DONE}]"),
            format!("({READ} {DONE})"),
            format!("#jepsen.history.DenseHistory [{READ},{DONE}]"),
            format!("{} {}", record(READ), record(DONE)),
            format!(";; model: register\n; {DONE}\n{READ} #_{DONE} #_ #_ 1 2 {DONE} ; {DONE}"),
            format!("^{{:a 1}} {READ} ^:b {DONE}"),
            format!("[[{READ}] [{DONE}]]"),
            format!("{nested} {DONE}"),
            format!(
                "{} {}",
                READ.replace(":read", "\"read\""),
                DONE.replace("{:type :ok,", "{:error [:x \"}\"], :type \"ok\"")
            ),
            format!("{} {}", READ.replace(":process 0, ", ""), DONE.replace(":process 0, ", "")),
        ];
        for shape in shapes {
            let process = if shape.contains(":process") { "0" } else { "nil" };
            check(&FORMAT, &shape, &[&format!("{process} read null -> 3 [1..2]")]);
        }
        assert_eq!(read(&FORMAT, [READ, DONE].concat()).0.time_ns(0), Some((5, 9)));
    }

    #[test]
    fn the_example_reads_and_the_nemesis_is_counted() {
        let (history, skipped, ignored) = read(&FORMAT, FORMAT.entry.example);
        assert_eq!(shown(&history), ["0 write 3 -> null [1..3]", "1 read null -> 3 [2..4]"]);
        assert_eq!((skipped.total(), ignored.nemesis), (0, 1));
    }

    #[test]
    fn a_damaged_map_costs_itself() {
        let cases: [Case<'_>; 14] = [
            (format!("{READ}\n{{:type :ok, :f @}}\n{DONE}\n"), 1, &[("line 2, byte 74", "expected a form")]),
            (
                format!("{READ}\n{{:type :ok, :f :read\n{DONE}\n"),
                1,
                &[("line 2, byte 59", "the next operation begins")],
            ),
            (
                format!("[{READ}\n {{:type :ok, :f \"read\n {DONE}]"),
                1,
                &[("line 2, byte 61", "the next operation begins")],
            ),
            (format!("{READ}\n{{:type :ok, :f :re"), 1, &[("line 2, byte 59", "the input ends inside this form")]),
            (format!("[{READ}\n"), 1, &[("line 2, byte 60", "expected `]`")]),
            (format!("{READ}]{DONE}"), 1, &[("line 1, byte 58", "unmatched")]),
            (format!("{READ} garbage here\n{DONE}"), 1, &[("line 1, byte 59", "expected an operation map")]),
            (format!("[{{:type :ok, :x #}} {READ} {DONE}]"), 1, &[("line 1, byte 16", "after `#`")]),
            (format!("{READ}\0\0\0\n{DONE}"), 1, &[("line 1, byte 58", "found")]),
            (format!("{READ}{{:a 1}}{DONE}"), 1, &[("line 1, byte 58", "no `:type`")]),
            (format!("{READ}{}", DONE.replace(":ok", ":okay")), 1, &[("line 1, byte 58", "expected :invoke, :ok")]),
            (format!("{READ}{}", DONE.replace(":time 9", ":type :ok")), 1, &[("line 1, byte 58", "twice")]),
            (format!("{READ}{}", DONE.replace(":process 0", ":process 1")), 1, &[("line 1, byte 58", "never called")]),
            (format!("{READ}{}", DONE.replace(":process 0", ":process [0]")), 1, &[("line 1, byte 58", "as process")]),
        ];
        for (text, operations, losses) in cases {
            check_skips(&FORMAT, &text, operations, losses);
            assert!(recognises(text.as_bytes()), "{text}");
        }
        let invalid = [READ.as_bytes(), b"\n{:type :ok, :f \"\xff\"}\n", DONE.as_bytes()].concat();
        check_skips(&FORMAT, invalid, 1, &[("line 2, byte 75", "UTF-8")]);
    }

    #[test]
    fn size_and_depth_do_no_harm() {
        check_skips(&FORMAT, "", 0, &[]);
        check_skips(&FORMAT, " ,\n;; nothing", 0, &[]);
        let deep = format!("{READ}\n{{:type :ok, :value {}\n{DONE}\n", "[".repeat(5000));
        check_skips(&FORMAT, &deep, 1, &[("line 2, byte 205", "deeper than 128")]);
        check_skips(&FORMAT, "[".repeat(5000), 0, &[("line 1, byte 128", "deeper than 128")]);
        let (history, skipped, _) = read(&FORMAT, "{:type ".repeat(5000));
        assert!(history.is_empty() && !skipped.is_empty());
    }

    #[test]
    fn one_line_may_be_the_whole_history() {
        let mut line = String::from("[");
        for value in 0..20_000 {
            line += &format!("{READ} {} ", DONE.replace(":value 3", &format!(":value {value}")));
        }
        let (history, skipped, _) = read(&FORMAT, line + "]");
        assert_eq!((history.len(), history.pending(), skipped.total()), (20_000, 0, 0));
    }

    #[test]
    fn every_damage_is_survived_and_told() {
        let sample = ";; header\n{:process 0, :type :invoke, :f :cas, :value [3 1]}\n\
                      {:process :nemesis, :type :info, :f :start, :value \"x\"}\n\
                      {:process 1, :type :invoke, :f :read, :value nil}\n\
                      {:process 0, :type :fail, :f :cas, :value [3 1]}\n{:process 1, :type :ok, :f :read, :value \\a}\n";
        survives(&FORMAT, sample, false, |text| {
            let whole =
                |line: &[u8]| !line.is_empty() && line[0] != b';' && line.contains(&b'{') && !line.contains(&b';');
            text.split(|byte| *byte == b'\n').filter(|line| whole(line)).count()
        });
    }

    #[test]
    fn other_texts_are_not_taken_for_it() {
        let quoted = r#"{"resourceSpans":[{"body":"{:type :invoke, :f :read, :process 0, :value nil}"}]}"#;
        let jsonl = r#"{"process":"c1","type":"invoke","f":"write","value":3}"#;
        for text in [quoted, jsonl, "", "{", "[]", "{:a 1}", "INFO  jepsen.util - 0\t:invoke\t:read\tnil"] {
            assert!(!recognises(text.as_bytes()), "{text}");
        }
        assert!(recognises(format!("@@@ damaged\n{DONE}\n").as_bytes()));
        assert!(recognises(format!("[{{:type :ok, :value [{}", "1 ".repeat(40_000)).as_bytes()));
    }
}
