//! `jepsen-log`: operations as printed by Jepsen, `4  :invoke  :cas  [3 1]`, alone or in its log.
//!
//! In a log of Jepsen, only the lines of its operation logger are operations. The entries of other loggers are counted and
//! ignored, whatever they print, and so are their continuation lines (stack traces). All remaining lines are reported,
//! because they may be damaged operations.
//!
//! If the operations have another prefix or none, only their fields (process, type, name) tell them from the rest.

use super::cells::brief;
use super::event_names::{function_name, process_name};
use super::events::{Event, Events};
use super::kind::Kind;
use crate::stream::at::At;
use crate::stream::lines::{Lines, Piece, each_line};
use crate::syntax::edn::{Form, Parser, map_value};
use crate::syntax::strings::Strings;
use crate::text::brackets::{Depth, openings};
use crate::{Format, Layout, Reading, Source};
use causet_checkers::history::Value;
use std::io;
use std::sync::Arc;

pub(crate) const FORMAT: Format = Format {
    layout: Layout::Log,
    ..Format::history("jepsen-log", include_str!("../docs/jepsen-log.md"), recognises, read)
};

fn recognises(head: &[u8]) -> bool {
    each_line(At::START, head).any(|(_, line)| {
        let is_plain = || line.iter().all(|byte| *byte == b'\t' || *byte >= b' ');
        !begins_as_data(line) && is_plain() && Columns::of(line).is_some_and(|columns| columns.is_operation())
    })
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let mut events = Events::new(into.key_mode, source);
    let mut keywords = Strings::default();
    let mut lines = Lines::new(source);
    let (mut may_continue, mut printed) = (false, Depth::default());
    let mut logger = OperationLogger::NotSeen;
    let mut test = TestProgress::NotBegun;
    while let Some(piece) = lines.next()? {
        let (at, bytes) = match piece {
            Piece::Lines { at, bytes } => (at, bytes),
            Piece::TooLong { at, reason } => {
                into.skipped.push(at, reason);
                continue;
            }
        };
        let begin = at.byte;
        for (at, line) in each_line(at, bytes) {
            let earlier_logger = logger;
            let (mut said, continues) = match logger.may_have_written(line, may_continue) {
                true => read_line(at, line, may_continue, &mut keywords),
                false => (Said::Other, true),
            };
            if earlier_logger == OperationLogger::Other && logger == OperationLogger::Jepsen {
                said = Said::Bad(at, "Jepsen's operations begin here, but another logger printed some before".into());
            }

            // A map that a message prints, such as the test or its results, has lines that look like broken operations.
            let is_in_map = printed.is_open()
                && line.starts_with(b" ")
                && !Columns::of(line).is_some_and(|columns| columns.is_operation());
            let said = if is_in_map { Said::Other } else { said };
            may_continue = continues || is_in_map;
            if !is_in_map {
                printed = Depth::default();
            }
            if matches!(said, Said::Other) {
                printed.end_in(if is_in_map { line } else { &line[openings(line).next().unwrap_or(line.len())..] });
            }
            test = test.after(at, line, &said)?;
            // Only the last line of a file can lack its end.
            let is_cut = !bytes[(at.byte - begin) as usize + line.len()..].contains(&b'\n');
            match said {
                Said::Other if is_cut && memchr::memmem::find(line, b" - ").is_none() => {
                    into.skipped.push(at, "the line is cut off; it may be an operation");
                }
                Said::Event(event) => events.push(event, into),
                Said::Nemesis => into.ignored.nemesis += 1,
                Said::Other => into.ignored.logs += 1,
                Said::Bad(at, reason) => into.skipped.push(at, reason),
            }
        }
    }
    events.finish(into);
    Ok(())
}

/// How far the test has come. The console of `--test-count` or `test-all` has several, each on a new system.
#[derive(Clone, Copy)]
enum TestProgress {
    NotBegun,
    Running,
    Over,
}

impl TestProgress {
    fn after(self, at: At, line: &[u8], said: &Said) -> io::Result<Self> {
        let has = |text: &str| memchr::memmem::find(line, text.as_bytes()).is_some();
        let is_boundary = || has("jepsen.core") && (has("Run complete") || has("Running test"));
        let is_call = |event: &Event| event.kind == Kind::Invoke && !event.process.starts_with(':');
        match (self, said) {
            (Self::NotBegun, Said::Event(event)) if is_call(event) => Ok(Self::Running),
            (Self::Running, Said::Other) if is_boundary() => Ok(Self::Over),
            (Self::Over, Said::Event(event)) if is_call(event) => Err(io::Error::other(format!(
                "line {}: this operation belongs to a second test; check the directories in Jepsen's store, or split the log",
                at.line
            ))),
            _ => Ok(self),
        }
    }
}

/// Who writes the operations of a file.
#[derive(Clone, Copy, PartialEq, Eq)]
enum OperationLogger {
    /// The test is still being set up.
    NotSeen,
    Jepsen,
    /// A logger of another name, or none, as in `history.txt`.
    Other,
}

impl OperationLogger {
    /// Whether a line may be an operation, intact or not. The first operation shows who writes them.
    fn may_have_written(&mut self, line: &[u8], continues: bool) -> bool {
        let is_of_jepsen = after_logger(line).is_some();
        if *self != Self::Jepsen && Columns::of(line).is_some_and(|columns| columns.is_of_client()) {
            *self = if is_of_jepsen { Self::Jepsen } else { Self::Other };
        }

        // A crash leaves zeros in place of any lines.
        let is_of_another = !is_of_jepsen && (continues || has_level(line)) && !line.contains(&0);
        *self == Self::Other || !is_of_another
    }
}

enum Said {
    Event(Event),
    Nemesis,
    /// A line of the log that is not an operation.
    Other,
    Bad(At, String),
}

/// EDN or JSON lines with an operation are not log lines.
fn begins_as_data(line: &[u8]) -> bool {
    matches!(line.trim_ascii_start().first(), Some(b'{' | b'"' | b'#' | b';' | b'(' | b'<'))
        || line.trim_ascii_start().starts_with(b"[{")
}

/// The first event type in a line, with the word before it and the rest of the line.
struct Columns<'a> {
    process: &'a [u8],
    kind: Kind,
    rest: &'a [u8],
    /// Number of bytes before `rest`.
    offset: usize,
}

impl<'a> Columns<'a> {
    fn of(line: &'a [u8]) -> Option<Self> {
        let mut from = 0;
        loop {
            let colon = from + memchr::memchr(b':', &line[from..])?;
            let blank = |byte: &u8| matches!(byte, b' ' | b'\t');
            if colon == 0 || !blank(&line[colon - 1]) {
                from = colon + 1;
                continue;
            }
            let width = line[colon..].iter().position(blank).unwrap_or(line.len() - colon);
            let word = &line[colon..colon + width];
            let kind = std::str::from_utf8(word).ok().and_then(Kind::of);
            if let Some(kind) = kind {
                let process = last_word(&line[..colon]);
                let rest = &line[colon + width..];
                return Some(Self { process, kind, rest, offset: colon + width });
            }
            from = colon + 1;
        }
    }

    /// Whether the words around the type belong to an operation; other lines may also contain `:ok`.
    fn is_operation(&self) -> bool {
        let number = !self.process.is_empty() && self.process.iter().all(u8::is_ascii_digit);
        let others = [&b":"[..], b":type", b":invoke", b":ok", b":fail", b":info"];
        let keyword = self.process.starts_with(b":") && !others.contains(&self.process);
        (number || keyword) && matches!(self.rest.trim_ascii_start().first(), Some(b':' | b'"'))
    }

    /// Whether it is an operation of a client. The events of a nemesis look like the keywords of any printed map.
    fn is_of_client(&self) -> bool {
        self.is_operation() && (self.kind == Kind::Invoke || !self.process.starts_with(b":"))
    }
}

fn last_word(text: &[u8]) -> &[u8] {
    let text = text.trim_ascii_end();
    let start = text.iter().rposition(u8::is_ascii_whitespace).map_or(0, |blank| blank + 1);
    &text[start..]
}

/// Parses a line; also returns whether the next line may continue it.
fn read_line(at: At, line: &[u8], continues: bool, keywords: &mut Strings) -> (Said, bool) {
    if let Some(columns) = Columns::of(line) {
        return match columns.event(at, keywords) {
            Ok((Some(event), trailing)) => {
                let may_continue = trailing || event.process.starts_with(':');
                (Said::Event(event), may_continue)
            }
            Ok((None, _)) => (Said::Nemesis, true),
            Err(_) if columns.process.starts_with(b":") && columns.kind == Kind::Info && columns.is_operation() => {
                (Said::Nemesis, true)
            }
            Err((place, reason)) => (Said::Bad(At { byte: at.byte + place as u64, ..at }, reason), false),
        };
    }
    if is_log_line(line) {
        return (Said::Other, true);
    }
    if continues && !line.contains(&0) && !has_operation_words(line) && !begins_as_operation(line) {
        return (Said::Other, true);
    }
    let reason = "expected an operation: process, :invoke, :ok, :fail or :info, name and value";
    (Said::Bad(at, reason.into()), false)
}

/// Whether a line begins an entry of the log.
fn has_level(line: &[u8]) -> bool {
    const LEVELS: [&[u8]; 7] = [b"TRACE", b"DEBUG", b"INFO", b"WARN", b"ERROR", b"FATAL", b"SEVERE"];
    let words = line.split(|byte| byte.is_ascii_whitespace()).filter(|word| !word.is_empty());
    words.take(5).any(|word| LEVELS.contains(&word))
}

/// Whether a line has a log level and is not a damaged operation.
fn is_log_line(line: &[u8]) -> bool {
    has_level(line)
        && !has_operation_words(line)
        && !after_logger(line).is_some_and(|message| {
            let first = message.split(|byte| byte.is_ascii_whitespace()).next().unwrap_or_default();
            first.is_empty() || first[0] == b':' || first[0].is_ascii_digit()
        })
}

/// The message of Jepsen's operation logger in this line.
fn after_logger(line: &[u8]) -> Option<&[u8]> {
    /// The namespace that logs operations, in older and in newer releases.
    const LOGGERS: [&[u8]; 2] = [b"jepsen.util", b"jepsen.print"];

    // The frames of a stack trace go on with `$` or `/`, and other namespaces with a dot or a dash.
    let is_whole_name = |rest: &&[u8]| matches!(rest, [] | [b' ' | b'\t' | b':' | b']', ..]);
    let mut rests = LOGGERS.iter().filter_map(|name| Some(&line[memchr::memmem::find(line, name)? + name.len()..]));
    let rest = rests.find(is_whole_name)?;
    Some(rest.trim_ascii_start().strip_prefix(b"-").or(rest.strip_prefix(b":")).unwrap_or(rest).trim_ascii_start())
}

/// Whether a line begins like an operation, with or without a logger prefix. It is then damaged, not a continuation.
fn begins_as_operation(line: &[u8]) -> bool {
    let first = line.split(|byte| byte.is_ascii_whitespace()).find(|word| !word.is_empty()).unwrap_or_default();
    after_logger(line).is_some() || first.starts_with(b":") || first.iter().all(u8::is_ascii_digit)
}

fn has_operation_words(line: &[u8]) -> bool {
    let types = [&b":invoke"[..], b":ok", b":fail", b":info"];
    let mut words = line.split(|byte| byte.is_ascii_whitespace()).skip(1);
    words.any(|word| types.iter().any(|kind| word.starts_with(kind)))
}

/// The name of a process that is a plain number, as nearly all are.
fn client(process: &[u8]) -> Option<&str> {
    let is_plain = process.iter().all(u8::is_ascii_digit) && (process.len() == 1 || *process.first()? != b'0');
    if is_plain { std::str::from_utf8(process).ok() } else { None }
}

impl Columns<'_> {
    /// The name of a process that is no plain number; `None` for the nemesis.
    fn other_process(&self, keywords: &mut Strings) -> Result<Option<Arc<str>>, (usize, String)> {
        let (process, _) = word(self.process, keywords).map_err(|reason| (0, reason))?;
        let keyword = process.as_str().is_some_and(|name| name.starts_with(':') && Kind::of(name).is_none());
        if !keyword && !matches!(process, Value::Int(_) | Value::BigInt(_)) {
            return Err((0, format!("expected a process before the type, found {}", brief(&process))));
        }
        process_name(process).map_err(|reason| (self.offset, reason))
    }

    /// Parses a client's event; also returns whether text follows the value. Errors have a position.
    fn event(&self, at: At, keywords: &mut Strings) -> Result<(Option<Event>, bool), (usize, String)> {
        let fail = |reason: String| (self.offset, reason);
        let process = match client(self.process) {
            Some(number) => number.into(),
            None => match self.other_process(keywords)? {
                Some(name) => name,
                None => return Ok((None, true)),
            },
        };
        let (function, width) = word(self.rest, keywords).map_err(|reason| fail(format!("name: {reason}")))?;
        let function = Some(function_name(&function).map_err(fail)?);
        let (value, value_width) = match word(&self.rest[width..], keywords) {
            Ok(found) => found,
            // The value is not needed, and often not valid EDN.
            Err(_) if matches!(self.kind, Kind::Info | Kind::Fail) => (Value::Nil, 0),
            Err(reason) => return Err(fail(format!("value: {reason}"))),
        };
        let rest = &self.rest[width + value_width..];
        if Columns::of(rest).is_some_and(|columns| columns.is_operation()) {
            return Err(fail("two operations on one line".into()));
        }
        let event = Event { at, kind: self.kind, process, function, key: None, value, time: None, fields: Value::Nil };
        Ok((Some(event), !rest.trim_ascii().is_empty()))
    }
}

/// The EDN value at the beginning of a text, and its length.
fn word(text: &[u8], keywords: &mut Strings) -> Result<(Value, usize), String> {
    let mut parser = Parser::new(text, true, 0, keywords);
    match parser.form() {
        Ok(Form::Value(value)) => Ok((value, parser.consumed())),
        Ok(Form::Map(pairs)) => {
            let value = map_value(pairs, None).ok_or("duplicate key in a map")?;
            Ok((value, parser.consumed()))
        }
        Ok(Form::Nothing) => Err("expected a value, found a discarded one".into()),
        Err(crate::syntax::edn::Stop::Bad(bad)) => Err(bad.reason.into_owned()),
        Err(_) if text.trim_ascii().is_empty() => Err("expected a value, but the line ends".into()),
        Err(_) => Err("expected the end of this value, but the line ends".into()),
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{Case, check, check_skips, read, shown, survives};
    use super::*;

    #[test]
    fn whatever_the_logger_puts_before() {
        let prefixes = [
            "",
            "INFO  jepsen.util - ",
            "2024-05-01 10:11:12,123{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ",
            "INFO [2018-01-01 12:00:00,123] jepsen worker 0 - jepsen.util ",
            "[main] INFO jepsen.util - ",
            "{:a :ok} INFO jepsen.util - ",
        ];
        for prefix in prefixes {
            for gap in ["\t", "   ", " \t "] {
                let text = format!(
                    "{prefix}4{gap}:invoke{gap}:cas{gap}[3 1]\r\n\n{prefix}4{gap}:ok{gap}:cas{gap}[3 1]\n\
                     {prefix}5{gap}:invoke{gap}:write{gap}{{:a \"x y\"}}\n{prefix}5{gap}:info{gap}:write{gap}:timed-out"
                );
                let (history, skipped, _) = read(&FORMAT, &text);
                assert_eq!(skipped.first(), [], "{text}");
                let expected = ["4 cas [3, 1] -> true [1..2]", "5 write {\"a\": \"x y\"} -> null [3..open]"];
                assert_eq!(shown(&history), expected, "{text}");
                assert!(prefix.starts_with('{') || recognises(text.as_bytes()), "{text}");
            }
        }
    }

    #[test]
    fn a_log_has_other_lines_too() {
        let text = "INFO  jepsen.core - Worker 2 starting\nINFO  jepsen.util - 2\t:invoke\t:read\tnil\n\
                    WARN  jepsen.util - Process 2 threw\njava.net.SocketException: Socket closed\n\tat java.net.Socket\n\
                    INFO  jepsen.util - 2\t:fail\t:read\tnil\tjava.net.SocketException: closed\n\tmore of it\n\
                    INFO  jepsen.util - :nemesis\t:info\t:start\t\"Cut off {:n5 #{:n3}}\"\nINFO  jepsen.core - nothing :ok here\n";
        let (history, skipped, ignored) = read(&FORMAT, text);
        assert_eq!((history.len(), history.failed(), ignored.nemesis, ignored.logs), (0, 1, 1, 6));
        assert_eq!(skipped.first(), []);

        let (_, skipped, _) = read(&FORMAT, text.replace("jepsen.util", "demo.worker"));
        let skips: Vec<_> = skipped.first().iter().map(|skip| skip.position.as_str()).collect();
        assert_eq!(skips, ["line 9, byte 322"], "without Jepsen's logger, it may be an operation: {skipped:?}");
    }

    #[test]
    fn only_the_operation_logger_has_operations() {
        let others = [
            "INFO [main] demo.client: 7 :invoke :write 9\n",
            "INFO [main] demo.members: changed:\n[{:type :info,\n  :f :grow}]\n",
            "WARN [main] demo.client: closing\njava.io.IOException\n\tat jepsen.util$real_pmap.invoke(util.clj:70)\n",
            "INFO [main] jepsen.core: the prefix was\n7\t:invoke\t:write\t9\n12 more\n",
        ];
        for logger in ["jepsen.util", "jepsen.print"] {
            let own = |message: &str| format!("INFO [jepsen worker 0] {logger}: {message}\n");
            let setup = others[1..3].concat();
            for other in others {
                let text = [&*setup, &own("0\t:invoke\t:write\t1"), other, &own("0\t:ok\t:write\t1"), other].concat();
                let (history, skipped, _) = read(&FORMAT, &text);
                assert_eq!(skipped.first(), [], "{text}");
                assert_eq!(shown(&history), ["0 write 1 -> null [1..2]"], "{text}");

                for damage in [own("0\t:o"), own("0"), own(""), "\0\0\n".to_owned()] {
                    assert_eq!(read(&FORMAT, text.clone() + &damage).1.total(), 1, "{text}{damage}");
                }
            }
        }
    }

    #[test]
    fn an_operation_of_another_logger_before_the_first_one_is_reported() {
        let text = "INFO demo.client: 7 :invoke :write 9\nINFO jepsen.util - 0\t:invoke\t:read\tnil\n";
        assert_eq!(read(&FORMAT, text).1.total(), 1);
    }

    #[test]
    fn the_example_reads() {
        check(&FORMAT, FORMAT.entry.example, &["0 write 3 -> null [1..3]", "1 cas [3, 1] -> null [2..open]"]);
    }

    #[test]
    fn keys_in_tuples_are_found() {
        let text =
            "1\t:invoke\t:write\t[0 2]\n1\t:ok\t:write\t[0 2]\n0\t:invoke\t:read\t[0 nil]\n0\t:ok\t:read\t[0 2]\n";
        check(&FORMAT, text, &["1 write 0: 2 -> null [1..2]", "0 read 0: null -> 2 [3..4]"]);
    }

    #[test]
    fn what_may_have_been_an_operation_is_told() {
        let line = |text: &str| format!("INFO  jepsen.util - {text}");
        let cases: [Case<'_>; 13] = [
            (line("4\t:invoke\t:read"), 0, &[("line 1, byte 29", "value: expected a value, but the line ends")]),
            (line("4\t:invoke"), 0, &[("line 1, byte 29", "name: expected a value")]),
            (line("4\t:invo"), 0, &[("line 1, byte 0", "expected an operation")]),
            (line("4"), 0, &[("line 1, byte 0", "expected an operation")]),
            (line("4\t:invoke\t:cas\t[3 1"), 0, &[("line 1, byte 29", "value: expected the end of this value")]),
            (line("x\t:invoke\t:read\tnil"), 0, &[("line 1, byte 0", "expected a process")]),
            (line("4\t:invoke\t9\tnil"), 0, &[("line 1, byte 29", "name of the operation")]),
            (line("4\t:ok\t:read\tnil"), 0, &[("line 1, byte 0", "never called")]),
            (
                line("4\t:invoke\t:read\tnil ") + &line("5\t:invoke\t:read\tnil"),
                0,
                &[("line 1, byte 29", "two operations")],
            ),
            (":ok :ok :ok".to_owned(), 0, &[("line 1, byte 0", "expected a process")]),
            (
                "what is this\n".to_owned() + &line("4\t:invoke\t:read\tnil"),
                1,
                &[("line 1, byte 0", "expected an operation")],
            ),
            ("\0\0\n".to_owned() + &line("4\t:invoke\t:read\tnil"), 1, &[("line 1, byte 0", "expected an operation")]),
            (line("4\t:invoke\t:read\t") + &"[".repeat(5000), 0, &[("line 1, byte 29", "deeper than 128")]),
        ];
        for (text, operations, losses) in cases {
            check_skips(&FORMAT, text, operations, losses);
        }
        check_skips(&FORMAT, "", 0, &[]);
        check_skips(&FORMAT, b"4\t:invoke\t:read\t\"\xff\"", 0, &[("line 1, byte 9", "UTF-8")]);
    }

    #[test]
    fn every_damage_is_survived_and_told() {
        let sample = "INFO  jepsen.util - 0\t:invoke\t:cas\t[3 1]\nINFO  jepsen.core - starting\n\
                      INFO  jepsen.util - :nemesis\t:info\t:start\tnil\nINFO  jepsen.util - 1   :invoke :read   nil\n\
                      INFO  jepsen.util - 0\t:ok\t:cas\t[3 1]\nINFO  jepsen.util - 1   :fail   :read   :timed-out\n";
        survives(&FORMAT, sample, true, |text| {
            text.split(|byte| *byte == b'\n').filter(|line| !line.trim_ascii().is_empty()).count()
        });
    }

    #[test]
    fn a_second_test_is_refused() {
        let operation = "INFO jepsen.util - 0 :invoke :read nil\nINFO jepsen.util - 0 :ok :read 1\n";
        for boundary in ["INFO jepsen.core - Run complete, writing\n", "INFO jepsen.core - Running test:\n"] {
            check_skips(&FORMAT, [boundary, operation, boundary].concat(), 1, &[]);

            let mut source = Source::memory([operation, boundary, operation].concat());
            let error = super::read(&mut source, &mut Reading::default()).unwrap_err();
            assert!(error.to_string().starts_with("line 4: this operation belongs to a second test"), "{error}");
        }
    }

    #[test]
    fn other_texts_are_not_taken_for_it() {
        let texts = [
            "",
            "INFO jepsen.core - :ok",
            r#"{"resourceSpans":[{"body":"INFO  jepsen.util - 0 :invoke :read nil"}]}"#,
            "  \"stringValue\": \"INFO jepsen.util - 0 :invoke :read nil\"",
            "{:process 0 :type :invoke :f :read :value nil}",
            "[{:process 0 :type :invoke :f :read :value nil}]",
            "{:process 0\n :type :invoke :f :read\n :value nil}",
            "\u{1} 0 :invoke :read nil",
        ];
        for text in texts {
            assert!(!recognises(text.as_bytes()), "{text}");
        }
        assert!(recognises(format!("\0 damaged\n{}", FORMAT.entry.example).as_bytes()));
    }
}
