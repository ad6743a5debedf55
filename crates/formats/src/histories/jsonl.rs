//! `jsonl`: causet's own history format, with one event or one complete operation per JSON line.
//!
//! Chunks of lines are parsed in parallel into records that borrow from their block, while earlier records are added in order.
//! Arrays and indented objects are read one after the other.

use super::assemble::Assembly;
use super::clock::Clock;
use super::columns::{Column, Columns};
use super::flat::{FlatRecord, Memory};
use super::infer::{infer, is_operation};
use super::says::Says;
use crate::options::MAX_DEPTH;
use crate::stream::at::At;
use crate::stream::filter::is_indented;
use crate::stream::hits::HitsPage;
use crate::stream::in_order::{self, Next, locked};
use crate::stream::lines::{CHUNK, Chunk, Lines, Piece, each_line, is_comment};
use crate::syntax::json_tokens::Tokens;
use crate::syntax::records::{self, InnerPositions, Notation, Records, SAMPLE};
use crate::syntax::values::{Bad, Json, write_json};
use crate::text::names::field;
use crate::{Format, HEAD, HistoryMapping, Reading, Source, Writes};
use causet_checkers::history::{History, OPEN, Status, Value};
use std::collections::BTreeSet;
use std::io::{self, Write};
use std::sync::{LazyLock, Mutex};

/// The format.
pub(crate) const FORMAT: Format = Format {
    writes: Writes::History(write_history),
    fields: &["process", "f", "call", "return", "input", "output", "key"],
    ..Format::history("jsonl", include_str!("../docs/jsonl.md"), recognises, read)
};

fn recognises(head: &[u8]) -> bool {
    let cut = !head.ends_with(b"\n");
    let mut lines = each_line(At::START, head).peekable();
    while let Some((_, line)) = lines.next() {
        match names_operation(line, cut && lines.peek().is_none()) {
            Some(true) => return true,
            Some(false) => {}
            None => return false,
        }
    }
    has_records(head, &is_operation)
}

/// Whether a text begins with such records in JSON.
pub(crate) fn has_records(head: &[u8], is_record: &dyn Fn(&Value) -> bool) -> bool {
    let begins = crate::stream::lines::begins_with_bracket(head);
    begins && records::leading(head, Notation::Json, 3, is_record).iter().any(is_record)
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let options = source.options().clone();
    let is_record = |record: &Value| is_operation(record) || options.mapping.describes(record);
    let head = source.peek(HEAD)?;
    let text = head.trim_ascii_start();
    let (sample, inferred) = if is_plain(text) {
        // A plain line is known to be a record, whatever its other names resemble.
        let is_record = |record: &Value| field(record, "f").is_some() || is_record(record);
        (records::leading(&head, Notation::Json, PLAIN_LINES, &is_record), 2)
    } else {
        (records::leading(&head, Notation::Json, SAMPLE, &is_record), usize::MAX)
    };
    let mut assembly = Assembly::new(source, &sample[..sample.len().min(inferred)], into.key_mode);
    assembly.mapper.unused.inventory.recognize(&sample);
    let mut hits = Vec::new();
    // `text` is that of a document which may have several lines.
    let mut add = |assembly: &mut Assembly, at: At, document: Result<Value, String>, text: &[u8]| match document {
        Ok(document) => match records::unwrapped(&document, &is_record)[..] {
            [only] if std::ptr::eq(only, &document) => assembly.record(at, Ok(only)),
            ref inner => {
                hits.extend(HitsPage::of(&document));
                let positions = InnerPositions::of(&document, text, at);
                inner.iter().for_each(|record| assembly.record(positions.get(record).unwrap_or(at), Ok(record)));
            }
        },
        Err(reason) => assembly.record(at, Err(reason)),
    };
    let is_array =
        text.strip_prefix(b"[").is_some_and(|rest| matches!(rest.trim_ascii_start().first(), Some(b'{' | b']')));
    let (columns, nesting) = (assembly.columns.clone(), options.limits.nesting);
    if is_array || is_indented(text) && (head.len() == HEAD || Json::new(text).record().is_ok()) {
        let (mut documents, mut memory) = (Records::new(source, Notation::Json), Memory::default());
        loop {
            documents.pass_while(|at, text| {
                let mut tokens = Tokens::new(text, nesting);
                let flat = columns.as_deref()?.read_object(&mut tokens, &mut memory)?;
                assembly.flat_record(at, flat).then(|| text[..text.len() - tokens.rest().len()].trim_ascii_end().len())
            })?;
            let Some((at, document)) = documents.next()? else { break };
            add(&mut assembly, at, document, documents.last_text());
        }
    } else {
        let mut lines = Lines::new(source);
        let mut take = |at: At, line: Line<'_>| match line {
            Line::Flat { record, text } => {
                if !assembly.flat_record(at, record) {
                    add(
                        &mut assembly,
                        at,
                        Json::new(text).nested_up_to(nesting).record().map_err(|bad| bad.reason.into()),
                        &[],
                    );
                }
            }
            Line::Other(document) => add(&mut assembly, at, document, &[]),
            Line::Comment => into.ignored.logs += 1,
        };
        let parser = Parser { columns: columns.as_deref(), nesting, memories: Mutex::default() };
        while let Some(piece) = lines.next()? {
            match piece {
                Piece::Lines { at, bytes } => parser.block(Chunk { at, bytes }, &mut take),
                Piece::TooLong { at, reason } => take(at, Line::Other(Err(reason))),
            }
        }
    }
    source.hits = hits;
    assembly.finish_json(source, into);
    Ok(())
}

const PLAIN_LINES: usize = 20;

/// Whether the first lines leave nothing to infer: they have causet's own names, and no value that may be `[key, value]`.
fn is_plain(text: &[u8]) -> bool {
    static OWN: LazyLock<Option<Columns>> =
        LazyLock::new(|| Columns::resolve(&infer(&HistoryMapping::default(), &[], &[]), &Clock::default(), &[]));
    let Some(own) = &*OWN else { return false };

    let (mut memory, whole) = (Memory::default(), memchr::memrchr(b'\n', text).unwrap_or(text.len()));
    let mut lines = each_line(At::START, &text[..whole]).take(PLAIN_LINES);
    let mut read = |line| flat_line(own, str::from_utf8(line).ok()?, MAX_DEPTH, &mut memory);
    let are_plain = lines.all(|(_, line)| match read(line) {
        Some(FlatRecord { says: Says::Event { key: None, value, function, .. }, .. }) => {
            value.as_pair().is_none() || matches!(&*function, "cas" | "txn")
        }
        Some(FlatRecord { says: Says::Operation { .. }, columns, .. }) => {
            columns & own.select(|column| column == Column::Value) == 0
        }
        other => other.is_some(),
    });
    are_plain && memory.has_own_words()
}

enum Line<'a> {
    Flat { record: FlatRecord<'a>, text: &'a [u8] },
    Other(Result<Value, String>),
    Comment,
}

#[inline(always)]
fn flat_line<'a>(columns: &'a Columns, line: &'a str, nesting: usize, memory: &mut Memory) -> Option<FlatRecord<'a>> {
    let mut tokens = Tokens::new(line, nesting);
    let record = columns.read_object(&mut tokens, memory)?;
    if tokens.rest().is_empty() { Some(record) } else { None }
}

/// A line that needs the mapper, with the position of its error if it has one.
#[cold]
fn other_line(at: At, text: &[u8], nesting: usize) -> (At, Line<'static>) {
    if is_comment(text) {
        return (at, Line::Comment);
    }
    let mut json =
        Json::new(text.strip_suffix(b",").filter(|text| text.ends_with(b"}")).unwrap_or(text)).nested_up_to(nesting);
    match json.record().and_then(|record| json.end().map(|()| record)) {
        Ok(record) => (at, Line::Other(Ok(record))),
        Err(Bad { at: place, reason }) => {
            (At { byte: at.byte + place as u64, ..at }, Line::Other(Err(reason.into_owned())))
        }
    }
}

fn write_history(history: &History, to: &mut dyn Write) -> io::Result<()> {
    write_initial(history, to)?;
    let mut line = Vec::new();
    for (number, index) in history.by_call().enumerate() {
        let operation = history.operation(index as u32);
        line.clear();
        line.extend(b"{\"process\":");
        serde_json::to_writer(&mut line, history.process(index))?;
        line.extend(b",\"f\":");
        serde_json::to_writer(&mut line, history.function(index))?;
        if !operation.key.is_nil() {
            line.extend(b",\"key\":");
            write_json(&operation.key, &mut line)?;
        }
        let declaration = history.declaration(index);
        if declaration.promise.is_some() {
            for (name, value) in declaration.pairs() {
                write!(line, ",\"{name}\":")?;
                write_json(&value, &mut line)?;
            }
        }
        line.extend(b",\"input\":");
        write_json(&operation.input, &mut line)?;
        line.extend(b",\"output\":");
        write_json(&operation.output, &mut line)?;
        write!(line, ",\"call\":{}", operation.call)?;
        // A span without an end may still have an output; its return time is then the maximum time.
        if operation.ret != OPEN || operation.status == Status::Ok {
            write!(line, ",\"return\":{}", operation.ret)?;
        }
        if number == 0 && history.has_whole_values() {
            write!(line, ",\"{}\":\"causet\"", super::recorders::RECORDER_FIELD)?;
        }
        writeln!(line, ",\"status\":\"{}\"}}", operation.status.id())?;
        to.write_all(&line)?;
    }

    for fault in history.marked_faults() {
        let line = serde_json::json!({"process": "nemesis", "f": fault.name, "call": fault.start, "return": fault.end});
        writeln!(to, "{line}")?;
    }
    Ok(())
}

/// Writes the initial values as an operation before all others, because the format has no line for them.
fn write_initial(history: &History, to: &mut dyn Write) -> io::Result<()> {
    let Some(initial) = history.initial() else { return Ok(()) };
    let operations = history.operations();
    let first = operations.iter().map(|operation| operation.call).min().unwrap_or(0);
    let mut put = |function: &str, key: &Value, input: &Value| {
        write!(to, "{{\"process\":\"initial\",\"f\":\"{function}\",\"key\":")?;
        write_json(key, to)?;
        write!(to, ",\"input\":")?;
        write_json(input, to)?;
        writeln!(to, ",\"call\":{},\"return\":{},\"status\":\"ok\"}}", first - 2, first - 1)
    };
    if (0..history.len()).all(|index| history.function(index) != "txn") {
        let keys: BTreeSet<&Value> = operations.iter().map(|operation| &operation.key).collect();
        return keys.into_iter().try_for_each(|key| put("put", key, initial));
    }
    // Transactions find null before the first write.
    if initial.is_nil() {
        return Ok(());
    }
    let steps = operations.iter().filter_map(|operation| operation.input.as_list()).flatten();
    let keys: BTreeSet<&Value> = steps.filter_map(|step| step.as_list()?.get(1)).collect();
    let writes = keys.into_iter().map(|key| Value::list(["w".into(), key.clone(), initial.clone()]));
    put("txn", &Value::Nil, &Value::list(writes))
}

/// Whether a line has the field names of an operation; `None` if it certainly has another format. For a truncated line,
/// checks the names before the end.
fn names_operation(line: &[u8], cut: bool) -> Option<bool> {
    let (mut process, mut function, mut other) = (false, false, false);
    let read = Json::new(line).object::<Bad>(|name, json| {
        process |= name == "process";
        function |= name == "f";
        other |= matches!(&*name, "resourceSpans" | "resource_spans" | "resourceLogs" | "resourceMetrics");
        json.value().map(drop)
    });
    match (read.is_ok(), cut) {
        _ if other => None,
        (true, _) => Some(process && function),
        (false, true) => Some(process || function),
        (false, false) => Some(false),
    }
}

/// Parses lines, with a memory for each thread.
struct Parser<'c> {
    columns: Option<&'c Columns>,
    nesting: usize,
    /// Those that no thread is using.
    memories: Mutex<Vec<Memory>>,
}

impl Parser<'_> {
    /// Passes the lines of a block to `take`, in order.
    fn block<'a>(&'a self, block: Chunk<'a>, take: &mut (impl FnMut(At, Line<'a>) + Send)) {
        if rayon::current_num_threads() == 1 || block.bytes.len() <= CHUNK {
            return self.chunk(block, take);
        }

        let parse = |chunk: &Chunk<'a>, lines: &mut Vec<_>| self.chunk(*chunk, |at, line| lines.push((at, line)));
        in_order::decode_each(block.divided(), parse, |next| match next {
            Next::Parts(chunks) => chunks.iter().for_each(|chunk| self.chunk(*chunk, &mut *take)),
            Next::Decoded(lines) => lines.drain(..).for_each(|(at, line)| take(at, line)),
        });
    }

    fn chunk<'a>(&'a self, Chunk { at: first, bytes }: Chunk<'a>, mut take: impl FnMut(At, Line<'a>)) {
        let mut memory = locked(&self.memories).pop().unwrap_or_default();
        let whole = str::from_utf8(bytes).ok();
        for (at, line) in each_line(first, bytes) {
            let start = (at.byte - first.byte) as usize;
            let text =
                whole.and_then(|whole| whole.get(start..start + line.len())).or_else(|| str::from_utf8(line).ok());
            let record = match (self.columns, text) {
                (Some(columns), Some(text)) => flat_line(columns, text, self.nesting, &mut memory),
                _ => None,
            };
            match record {
                Some(record) => take(at, Line::Flat { record, text: line }),
                None => {
                    let (at, line) = other_line(at, line, self.nesting);
                    take(at, line);
                }
            }
        }
        locked(&self.memories).push(memory);
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{Case, check, check_skips, read, read_as, shown, survives};
    use super::*;
    use crate::KeyMode;
    use causet_checkers::history::{Complete, Completion, HistoryBuilder};
    use causet_traces::store::ReadPosition;

    const CALL: &str = r#"{"process":"a","type":"invoke","f":"read"}"#;
    const DONE: &str = r#"{"process":"a","type":"ok","f":"read","value":3}"#;
    const WHOLE: &str = r#"{"process":"a","f":"read","output":3,"call":5,"return":9}"#;

    #[test]
    fn an_input_repeated_is_no_output() {
        let history = |function: &str, input: &str, value: &str| {
            let call = format!(r#"{{"process":"a","type":"invoke","f":"{function}","value":{input}}}"#);
            let done = format!(r#"{{"process":"a","type":"ok","f":"{function}","value":{value}}}"#);
            format!("{call}\n{done}\n")
        };
        for (function, input, value, output) in [
            ("add", "3", "3", "null"),
            ("add", "[1]", "[1]", "null"),
            ("add", "3", "4", "4"),
            ("add", "true", "true", "true"),
            ("append", r#""x""#, r#""x""#, "null"),
            ("append", "3", "3", "3"),
            ("cas", "[1,2]", "[1,2]", "true"),
            ("cas", "[1,2]", "[1,3]", "[1, 3]"),
            ("acquire", "3", "3", "3"),
            ("read", "3", "3", "3"),
        ] {
            let (read, _, _) = read(&FORMAT, history(function, input, value));
            assert_eq!(read.operations()[0].output.to_string(), output, "{function} {input} {value}");
        }
    }

    #[test]
    fn events_in_the_order_of_their_lines() {
        check(
            &FORMAT,
            FORMAT.entry.example,
            &[r#"c1 write "x": 3 -> null [1..2]"#, r#"c2 read "x": null -> 3 [3..4]"#],
        );
        assert_eq!(read(&FORMAT, FORMAT.entry.example).0.time_ns(1), Some((18, 21)));
        let lines = [0, 1].map(|at| read(&FORMAT, FORMAT.entry.example).0.position(at).map(ReadPosition::from_bits));
        assert_eq!(lines.map(|line| line.unwrap().to_string()), ["line 1", "line 3"]);
        let late = FORMAT.entry.example.replace("21", "\"1\"").replace("18", "2.0");
        assert_eq!(read(&FORMAT, &late).0.time_ns(1), Some((2, 1)), "times need not be monotonic");
        let cases = [
            (format!("\u{feff}{CALL}\r\n\r\n {DONE}"), "a read null -> 3 [1..2]"),
            (format!("{CALL}\n{}", DONE.replace("value", "output")), "a read null -> 3 [1..2]"),
            (format!("{CALL}\n{}", DONE.replace("\"ok\"", "\"info\"")), "a read null -> null [1..open]"),
            (format!("{CALL}\n{DONE}").replace("\"a\"", "17"), "17 read null -> 3 [1..2]"),
            (
                CALL.replace("\"f\"", "\"x\":{\"f\":[]},\"key\":[1],\"value\":1e2,\"f\""),
                "a read [1]: 100 -> null [1..open]",
            ),
        ];
        for (text, expected) in cases {
            check(&FORMAT, &text, &[expected]);
        }
    }

    #[test]
    fn complete_operations_in_the_order_of_their_times() {
        let with = |from: &str, to: &str| WHOLE.replace(from, to);
        let cases = [
            (WHOLE.to_owned(), "a read null -> 3 [5..9]"),
            (with("9}", "9223372036854775807}"), "a read null -> 3 [5..open]"),
            (with("9}", "\"9\"}"), "a read null -> 3 [5..9]"),
            (with("9}", "9.0,\"status\":\"ok\"}"), "a read null -> 3 [5..9]"),
            (with("9}", "9,\"status\":\"info\"}"), "a read null -> null [5..open]"),
            (with("\"output\":3,", ""), "a read null -> null [5..9]"),
            (with(",\"output\":3,\"call\":5,\"return\":9", ",\"call\":5"), "a read null -> null [5..open]"),
            (with("\"output\":3", "\"output\":null"), "a read null -> null [5..9]"),
        ];
        for (text, expected) in cases {
            check(&FORMAT, &text, &[expected]);
        }
        let failed = with("9}", "9,\"status\":\"fail\"}");
        assert_eq!(read(&FORMAT, failed).0.failed(), 1);
    }

    #[test]
    fn a_damaged_line_costs_itself() {
        let cases: [Case<'_>; 19] = [
            (format!("{CALL}\n{{\"process\":\"b\",\"ty\n{DONE}\n"), 1, &[("line 2, byte 59", "closing quote")]),
            (format!("{CALL}\n\0\0\n{DONE}"), 1, &[("line 2, byte 43", "JSON object")]),
            (format!("{CALL}\n[{DONE}]"), 1, &[("line 2, byte 43", "JSON object")]),
            (format!("{CALL} {DONE}"), 0, &[("line 1, byte 43", "end of the line")]),
            (format!("{CALL}\n{}", &DONE[..40]), 1, &[("line 2, byte 82", "closing quote")]),
            (CALL.replace("invoke", "maybe"), 0, &[("line 1, byte 0", "invoke, ok, fail or info")]),
            (CALL.replace("\"a\"", "true"), 0, &[("line 1, byte 0", "text as `process`")]),
            (CALL.replace("\"process\"", "\"p\""), 0, &[("line 1, byte 0", "expected `process`")]),
            (CALL.replace("\"f\"", "\"g\""), 0, &[("line 1, byte 0", "expected `f`")]),
            (CALL.replace("type", "sort"), 0, &[("line 1, byte 0", "`type` (an event) or `call`")]),
            (CALL.replace("{", "{\"call\":1,"), 0, &[("line 1, byte 0", "found both")]),
            (CALL.replace("{", "{\"f\":\"x\","), 0, &[("line 1, byte 0", "duplicate field `f`")]),
            (CALL.replace("{", "{\"time\":\"soon\","), 0, &[("line 1, byte 0", "expected a time")]),
            (WHOLE.replace("9}", "4}"), 0, &[("line 1, byte 0", "returns before")]),
            (WHOLE.replace("return", "until"), 0, &[("line 1, byte 0", "expected `return`")]),
            (WHOLE.replace("9}", "null}"), 0, &[("line 1, byte 0", "expected `return`")]),
            (
                WHOLE.replace("\"output\":3", "\"status\":\"ok\"").replace("return", "until"),
                0,
                &[("line 1, byte 0", "`return`")],
            ),
            (WHOLE.replace("{", "{\"value\":4,"), 0, &[("line 1, byte 0", "not `value`")]),
            (WHOLE.replace("9}", "99999999999999999999}"), 0, &[("line 1, byte 0", "64 bits")]),
        ];
        for (text, operations, losses) in cases {
            check_skips(&FORMAT, text, operations, losses);
        }
        let deep = format!("{CALL}\n{{\"value\":{}\n{DONE}", "[".repeat(5000));
        check_skips(&FORMAT, deep, 1, &[("line 2, byte 181", "deeper")]);
        check_skips(&FORMAT, "", 0, &[]);
        check_skips(&FORMAT, b"{\"process\":\"\xff\"}", 0, &[("line 1, byte 12", "UTF-8")]);
        let keyed = format!("{}\n{}", CALL.replace('{', "{\"key\":1,"), DONE.replace('{', "{\"key\":2,"));
        check_skips(&FORMAT, keyed, 1, &[("line 2, byte 51", "key of the call, 1, found 2")]);
    }

    #[test]
    fn keys_in_tuples_are_split_on_request() {
        let text = r#"{"process":"a","type":"invoke","f":"read","value":["x",null]}
{"process":"a","type":"ok","f":"read","value":["x",3]}
{"process":"a","type":"invoke","f":"read"}"#;
        let (history, skipped, _) = read_as(&FORMAT, text.as_bytes(), KeyMode::Tuple);
        assert_eq!(shown(&history), [r#"a read "x": null -> 3 [1..2]"#]);
        assert_eq!(skipped.first()[0].position, "line 3, byte 117");
        assert_eq!(shown(&read(&FORMAT, text).0)[0], r#"a read ["x", null] -> ["x", 3] [1..2]"#);
        let whole = r#"{"process":"a","f":"read","input":["x",null],"output":["x",3],"call":5,"return":9}"#;
        let (history, _, _) = read_as(&FORMAT, whole.as_bytes(), KeyMode::Tuple);
        assert_eq!(shown(&history), [r#"a read "x": null -> 3 [5..9]"#]);
    }

    #[test]
    fn of_two_kinds_the_smaller_is_refused() {
        let events = format!("{CALL}\n{WHOLE}\n{DONE}\n");
        check_skips(&FORMAT, &events, 1, &[("line 2, byte 43", "a complete operation among events")]);
        assert_eq!(shown(&read(&FORMAT, events).0), ["a read null -> 3 [1..2]"]);
        let operations = format!("{WHOLE}\n{CALL}\n@\n{WHOLE}\n");
        let losses = [("line 2, byte 58", "an event among complete operations"), ("line 3, byte 101", "JSON object")];
        check_skips(&FORMAT, operations, 2, &losses);
        check_skips(&FORMAT, format!("{CALL}\n{WHOLE}\n"), 1, &[("line 2, byte 43", "a complete operation")]);
        let many = WHOLE.to_owned() + &format!("\n{CALL}").repeat(3000) + &format!("\n{WHOLE}").repeat(5000);
        let (history, skipped, _) = read(&FORMAT, many);
        assert_eq!((history.len(), skipped.total(), skipped.first().len()), (5001, 3000, 1000));
    }

    #[test]
    #[ignore = "slow"]
    fn every_damage_is_survived_and_told() {
        let lines =
            |text: &[u8]| text.split(|byte| *byte == b'\n').filter(|line| !line.trim_ascii().is_empty()).count();
        survives(&FORMAT, FORMAT.entry.example, true, lines);
        let nemesis = format!("{{\"process\":\"nemesis\",\"type\":\"info\",\"f\":\"kill\"}}\n{CALL}\n{DONE}");
        survives(&FORMAT, &nemesis, true, lines);
    }

    #[test]
    fn other_texts_are_not_taken_for_it() {
        let texts = ["", "{", "{}", "[1]", r#"{"resourceSpans":[],"process":1,"f":2}"#, r#"{"a":{"process":1,"f":2}}"#];
        for text in texts {
            assert!(!recognises(text.as_bytes()), "{text}");
        }
        assert!(recognises(br#"{"resource":"db","process":1,"f":"read","call":1}"#));
        assert!(recognises(format!("@@@\n{CALL}\n").as_bytes()));
        assert!(recognises(format!("{{\"process\":1,\"value\":[{}", "1,".repeat(40_000)).as_bytes()));
    }

    /// A small seeded random generator, for histories with unusual values.
    struct Random(u64);

    impl Random {
        fn below(&mut self, bound: u64) -> u64 {
            self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            (self.0 >> 33) % bound
        }

        fn value(&mut self, depth: u32) -> Value {
            match self.below(if depth == 0 { 7 } else { 9 }) {
                0 => Value::Nil,
                1 => Value::Bool(self.below(2) == 0),
                2 => Value::Int(self.below(100) as i64 - 50),
                3 => Value::Int([i64::MIN, i64::MAX, 1 << 53][self.below(3) as usize]),
                4 => Value::float(f64::from_bits(self.0)).clone(),
                5 => Value::BigInt(format!("{}{:020}", 1 + self.below(9), self.below(1 << 30)).into()),
                6 => Value::str(["", "x", ":k", "\"\\\n\u{1}", "é😀\u{7f}\u{2028}"][self.below(5) as usize]),
                7 => Value::list((0..self.below(4)).map(|_| self.value(depth - 1)).collect::<Vec<_>>()),
                _ => Value::map(
                    (0..self.below(4))
                        .map(|i| (Value::str(&format!("k{i}")), self.value(depth - 1)))
                        .collect::<Vec<_>>(),
                ),
            }
        }

        fn among<'t>(&mut self, texts: &[&'t str]) -> &'t str {
            texts[self.below(texts.len() as u64) as usize]
        }

        /// A complete operation, in any order and spelling.
        fn line(&mut self) -> String {
            let values = ["null", "0", "-0", "-7", "1.0", "2.5", "1e3", "true", "[1, [null]]", r#""é""#, r#""a\"b""#];
            let large = ["9223372036854775807", "9223372036854775808", "-9223372036854775808", "18446744073709551617"];
            let mut fields = vec![
                ("process", self.among(&["0", "-0", "17", "-3", "2.0", r#""c1""#, r#""\u0063""#])),
                ("f", self.among(&[r#""op""#, r#""\u006fp""#])),
                ("key", self.among(&values)),
                ("input", self.among(&[&values[..], &large].concat())),
                ("output", self.among(&values)),
                ("call", self.among(&["0", "-5", "12", "3.0"])),
                ("return", self.among(&["12", "1700000000000000001"])),
                ("status", self.among(&[r#""ok""#, r#""fail""#, r#""info""#])),
            ];

            let mut written = Vec::new();
            while !fields.is_empty() {
                let (name, value) = fields.swap_remove(self.below(fields.len() as u64) as usize);
                let tokens = [&*format!("\"{name}\""), ":", value, ""]
                    .map(|token| self.among(&["", "", " ", "\t "]).to_owned() + token);
                written.push(tokens.concat());
            }
            format!("{{{}}}", written.join(","))
        }
    }

    fn is_own(line: &str) -> bool {
        is_plain(line.as_bytes())
    }

    #[test]
    fn lines_say_the_same_as_items_of_an_array() {
        let mut random = Random(11);
        let lines: Vec<String> = (0..500).map(|_| random.line()).collect();
        assert!(lines.iter().all(|line| is_own(line)));

        let (direct, ..) = read(&FORMAT, lines.join("\n"));
        let (mapped, ..) = read(&FORMAT, format!("[{}]", lines.join(",\n")));
        assert_eq!(direct.len() + direct.failed(), lines.len());
        assert_eq!(shown(&direct), shown(&mapped));
        assert_eq!(direct.failures(), mapped.failures());
    }

    #[test]
    fn an_own_line_is_valid_json() {
        let mut random = Random(12);
        for _ in 0..5000 {
            let mut line = random.line();
            let at = line.floor_char_boundary(random.below(line.len() as u64) as usize);
            line.remove(at);
            line.insert_str(at, random.among(&["", "\"", "\\", ",", ":", "{", "}", "0", "-", ".", " ", "\u{c}", "é"]));
            assert!(!is_own(&line) || serde_json::from_str::<serde::de::IgnoredAny>(&line).is_ok(), "{line}");
        }
    }

    #[test]
    fn what_is_written_reads_back() {
        let mut random = Random(7);
        for _ in 0..300 {
            let mut builder = HistoryBuilder::new();
            for call in 0..random.below(20) as i64 {
                let completion = match random.below(4) {
                    0 => Completion::Info,
                    1 => Completion::Fail,
                    _ => Completion::Ok(random.value(3)),
                };
                let process = ["c1", "17", "ä \"q\""][random.below(3) as usize];
                let ret = (random.below(4) > 0).then(|| call + random.below(5) as i64);
                let (key, input) = (random.value(2), random.value(3));
                builder.operation(Complete { process, function: "f", key, input, call, ret, completion }).unwrap();
            }
            let history = builder.finish();
            let mut text = Vec::new();
            write_history(&history, &mut text).unwrap();
            let nans = String::from_utf8_lossy(&text).contains("NaN");
            let (again, skipped, _) = read(&FORMAT, &text);
            assert_eq!(skipped.first(), []);
            assert!(nans || shown(&again) == shown(&history), "{}", String::from_utf8_lossy(&text));
            assert!(nans || again.operations() == history.operations());
            assert!(nans || again.failures() == history.failures());
        }
    }

    #[test]
    fn events_are_written_as_complete_operations() {
        let (history, _, _) = read(&FORMAT, FORMAT.entry.example);
        let mut text = Vec::new();
        write_history(&history, &mut text).unwrap();
        let expected =
            r#"{"process":"c1","f":"write","key":"x","input":3,"output":null,"call":1,"return":2,"status":"ok"}"#;
        assert_eq!(String::from_utf8_lossy(&text).lines().next(), Some(expected));
        assert_eq!(read(&FORMAT, text).0.operations(), history.operations());
    }

    #[test]
    fn blocks_and_threads_do_not_change_the_order() {
        let line =
            |i: usize| format!("{{\"process\":{},\"f\":\"read\",\"output\":{i},\"call\":{i},\"return\":{i}}}\n", i % 7);
        let mut text: String = (0..100_000).map(line).collect();
        text += "@\n";
        let (history, skipped, _) = read(&FORMAT, &text);
        assert!(
            history
                .operations()
                .iter()
                .enumerate()
                .all(|(i, op)| op.call == i as i64 && op.output == Value::Int(i as i64))
        );
        assert_eq!(skipped.first()[0].position, format!("line 100001, byte {}", text.len() - 2));
    }
}
