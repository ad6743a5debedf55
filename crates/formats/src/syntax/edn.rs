//! A non-recursive EDN parser: reads one form at a time from bytes into a [`Value`].
//!
//! Existing EDN crates recurse, or require a complete valid `&str` and stop at the first error. Histories need a parser
//! that handles damaged bytes and forms truncated at the end of a buffer, and reports error positions. It implements
//! the whole grammar (github.com/edn-format/edn) and Clojure's extensions: metadata, namespaced maps, ratios, `##NaN`,
//! regular expressions and vars.
//! [`Forms`](super::edn_forms::Forms) applies it to a stream.
//!
//! Forms are converted as follows, so that a checker can distinguish different forms:
//!
//! - keywords are text with their colon, symbols text with a `'`, characters text with a `\`;
//!   a keyword as the key of a map is plain text, as it would be in JSON
//! - lists and vectors are lists, a set is a sorted list; a tagged form is a map from `#tag` to it
//! - integers are exact, with or without `N`; a ratio is text in lowest terms; a decimal `M` is a
//!   number where a double holds all its digits, else text

use super::strings::Strings;
use super::values::Bad;
use crate::options::MAX_DEPTH;
use causet_checkers::history::Value;
use smallvec::SmallVec;
use std::borrow::Cow;

/// Room for the fields of one of Jepsen's operations.
const OPERATION_FIELDS: usize = 8;

#[derive(Debug, PartialEq)]
pub(crate) enum Form {
    /// A map, possibly tagged, as key-value pairs in text order.
    Map(Vec<(Value, Value)>),
    /// Anything else.
    Value(Value),
    /// A discarded form, `#_…`.
    Nothing,
}

/// Why no form could be parsed.
#[derive(Debug, PartialEq)]
pub(crate) enum Stop {
    /// The buffer ends inside the form; more input is needed.
    More,
    Bad(Bad),
    /// The form is not closed; holds the offset at which the input ends or the next operation begins.
    Open(usize),
}

enum Frame {
    /// A list, vector or set, and its closing bracket.
    Items(Vec<Value>, u8),
    /// A map, the key whose value comes next, and the namespace.
    Map(Vec<(Value, Value)>, Option<Value>, Option<String>),
    Tag(String),
    Discard,
    /// Metadata; `true` once the metadata itself was read.
    Meta(bool),
}

pub(crate) struct Parser<'a> {
    pub(crate) bytes: &'a [u8],
    pub(crate) at: usize,
    /// Whether the input ends at the end of `bytes`.
    pub(crate) last: bool,
    /// The column in which the form begins.
    column: usize,
    pub(crate) keywords: &'a mut Strings,
    /// Two are inline, enough for a map with a list in it.
    frames: SmallVec<Frame, 2>,
    containers: usize,
    pub(crate) max_depth: usize,
}

impl<'a> Parser<'a> {
    #[inline]
    pub(crate) fn new(bytes: &'a [u8], last: bool, column: usize, keywords: &'a mut Strings) -> Self {
        Self { bytes, at: 0, last, column, keywords, frames: SmallVec::new(), containers: 0, max_depth: MAX_DEPTH }
    }

    pub(crate) fn consumed(&self) -> usize {
        self.at
    }

    /// Parses the form at the current position.
    pub(crate) fn form(&mut self) -> Result<Form, Stop> {
        loop {
            self.blank()?;
            let start = self.at;
            let value = match self.bytes[start] {
                b'(' => self.open(Frame::Items(Vec::new(), b')'), 1)?,
                b'[' => self.open(Frame::Items(Vec::new(), b']'), 1)?,
                b'{' => self.open(Frame::Map(Vec::with_capacity(OPERATION_FIELDS), None, None), 1)?,
                b'^' => self.open(Frame::Meta(false), 1)?,
                b'#' => self.dispatch()?,
                b')' | b']' | b'}' => match self.close(self.bytes[start])? {
                    Form::Value(value) => Some(value),
                    whole => return Ok(whole),
                },
                b'"' => Some(self.string()?),
                b'\\' => Some(self.character()?),
                _ => Some(self.atom()?),
            };
            if let Some(value) = value
                && let Some(form) = self.deliver(value, start)?
            {
                return Ok(form);
            }
        }
    }

    pub(crate) fn bad<T>(&self, at: usize, reason: impl Into<Cow<'static, str>>) -> Result<T, Stop> {
        Err(Stop::Bad(Bad { at, reason: reason.into() }))
    }

    pub(crate) fn short<T>(&self) -> Result<T, Stop> {
        Err(if self.last { Stop::Open(self.bytes.len()) } else { Stop::More })
    }

    /// Skips white space, commas and comments. On success, at least one byte is left.
    #[inline(always)]
    fn blank(&mut self) -> Result<(), Stop> {
        while let Some(byte) = self.bytes.get(self.at) {
            match byte {
                b'\n' => {
                    self.at += 1;
                    if self.containers > 0 {
                        self.check_cut(self.at)?;
                    }
                }
                b' ' | b',' | b'\t' | b'\r' | 0x0b | 0x0c => self.at += 1,
                b';' => match memchr::memchr(b'\n', &self.bytes[self.at..]) {
                    Some(length) => self.at += length,
                    None => self.at = self.bytes.len(),
                },
                _ => return Ok(()),
            }
        }
        self.short()
    }

    /// Checks whether an operation begins at `line`, indented no deeper than the enclosing form. That form then lost
    /// its closing bracket, and must not consume the rest of the history.
    pub(crate) fn check_cut(&self, line: usize) -> Result<(), Stop> {
        let rest = &self.bytes[line..];
        let indent = rest.iter().take(self.column + 1).take_while(|byte| **byte == b' ').count();
        if indent > self.column {
            return Ok(());
        }
        match begins_operation(&rest[indent..]) {
            Some(true) => Err(Stop::Open(line)),
            None if !self.last => Err(Stop::More),
            _ => Ok(()),
        }
    }

    fn open(&mut self, frame: Frame, width: usize) -> Result<Option<Value>, Stop> {
        if self.frames.len() == self.max_depth {
            return self.bad(self.at, crate::options::too_deep(self.max_depth));
        }
        self.containers += usize::from(matches!(frame, Frame::Items(..) | Frame::Map(..)));
        self.frames.push(frame);
        self.at += width;
        Ok(None)
    }

    fn close(&mut self, byte: u8) -> Result<Form, Stop> {
        let start = self.at;
        let expected = match self.frames.last() {
            Some(Frame::Items(_, close)) => *close,
            Some(Frame::Map(_, Some(_), _)) if byte == b'}' => {
                return self.bad(start, "a map whose last key has no value");
            }
            Some(Frame::Map(..)) => b'}',
            Some(_) => return self.bad(start, format!("expected a form, not `{}`", char::from(byte))),
            None => return self.bad(start, format!("unmatched `{}`", char::from(byte))),
        };
        if byte != expected {
            let (expected, found) = (char::from(expected), char::from(byte));
            return self.bad(start, format!("expected `{expected}`, found `{found}`"));
        }
        self.at += 1;
        self.containers -= 1;
        match self.frames.pop() {
            Some(Frame::Items(mut items, b'}')) => {
                items.sort_unstable();
                if items.windows(2).any(|pair| pair[0] == pair[1]) {
                    return self.bad(start, "duplicate element in a set");
                }
                Ok(Form::Value(Value::list(items)))
            }
            Some(Frame::Items(items, _)) => Ok(Form::Value(Value::list(items))),
            Some(Frame::Map(pairs, _, namespace)) => self.map(pairs, namespace.as_deref(), start),
            _ => unreachable!("a container was on top"),
        }
    }

    fn map(&self, pairs: Vec<(Value, Value)>, space: Option<&str>, end: usize) -> Result<Form, Stop> {
        if self.frames.iter().all(|frame| matches!(frame, Frame::Tag(_) | Frame::Meta(true))) && space.is_none() {
            return Ok(Form::Map(pairs));
        }
        match map_value(pairs, space) {
            Some(map) => Ok(Form::Value(map)),
            None => self.bad(end, "duplicate key in a map"),
        }
    }

    /// Adds a value to the innermost container. Returns the form if the value completes it.
    #[inline(always)]
    fn deliver(&mut self, mut value: Value, start: usize) -> Result<Option<Form>, Stop> {
        loop {
            match self.frames.last_mut() {
                None => return Ok(Some(Form::Value(value))),
                Some(Frame::Items(items, _)) => items.push(value),
                Some(Frame::Map(pairs, waiting, _)) => match waiting.take() {
                    Some(key) => pairs.push((key, value)),
                    None => *waiting = Some(value),
                },
                Some(Frame::Tag(name)) => {
                    value = Value::map([(Value::str(name), value)]);
                    self.frames.pop();
                    continue;
                }
                Some(Frame::Discard) => {
                    self.frames.pop();
                    return Ok(self.frames.is_empty().then_some(Form::Nothing));
                }
                Some(Frame::Meta(seen @ false)) => {
                    *seen = true;
                    match &value {
                        Value::Map(pairs) if pairs.iter().any(|(key, _)| key.as_str() == Some("type")) => {
                            return self.bad(start, "an operation where metadata belongs, after `^`");
                        }
                        Value::Map(_) | Value::Str(_) | Value::List(_) => {}
                        _ => return self.bad(start, "expected a map, keyword or symbol as metadata"),
                    }
                }
                Some(Frame::Meta(true)) => {
                    self.frames.pop();
                    continue;
                }
            }
            return Ok(None);
        }
    }

    /// Parses a form that begins with `#`.
    fn dispatch(&mut self) -> Result<Option<Value>, Stop> {
        let Some(next) = self.bytes.get(self.at + 1) else { return self.short() };
        match next {
            b'{' => self.open(Frame::Items(Vec::new(), b'}'), 2),
            b'_' => self.open(Frame::Discard, 2),
            b'^' => self.open(Frame::Meta(false), 2),
            b'\'' => self.open(Frame::Tag("#var".to_owned()), 2),
            b'"' => Ok(Some(Value::map([(Value::str("#regex"), self.regex()?)]))),
            b'#' => {
                let (text, end) = self.token(self.at + 2)?;
                let value = match text {
                    "NaN" => f64::NAN,
                    "Inf" => f64::INFINITY,
                    "-Inf" => f64::NEG_INFINITY,
                    _ => return self.bad(self.at, "expected ##NaN, ##Inf or ##-Inf"),
                };
                self.at = end;
                Ok(Some(Value::float(value)))
            }
            b':' => {
                let (text, end) = self.token(self.at + 2)?;
                let name = text.trim_start_matches(':').to_owned();
                match self.bytes.get(end) {
                    None => self.short(),
                    Some(b'{') if !name.is_empty() => {
                        self.open(Frame::Map(Vec::new(), None, Some(name)), end + 1 - self.at)
                    }
                    _ => self.bad(self.at, "expected a namespaced map, `#:name{`"),
                }
            }
            byte if byte.is_ascii_alphabetic() || *byte >= 0x80 => {
                let (text, end) = self.token(self.at + 1)?;
                let tag = Frame::Tag(format!("#{text}"));
                self.open(tag, end - self.at)
            }
            _ => self.bad(self.at, "expected a set, a tag or `#_` after `#`"),
        }
    }
}

/// Converts a map to a value; keyword keys lose their colon. `None` if two keys are equal.
pub(crate) fn map_value(mut pairs: Vec<(Value, Value)>, space: Option<&str>) -> Option<Value> {
    for (key, _) in &mut pairs {
        if let Some(name) = key.as_str().and_then(|text| text.strip_prefix(':')) {
            *key = match space {
                Some(space) if !name.contains('/') => Value::str(&format!("{space}/{name}")),
                _ => Value::str(name.strip_prefix("_/").unwrap_or(name)),
            };
        }
    }
    let count = pairs.len();
    let map = Value::map(pairs);
    matches!(&map, Value::Map(kept) if kept.len() == count).then_some(map)
}

/// Whether an operation map begins here; `None` if more bytes are needed to decide.
pub(crate) fn begins_operation(text: &[u8]) -> Option<bool> {
    const KEYS: [&[u8]; 7] = [b"index", b"type", b"process", b"f", b"time", b"value", b"key"];
    let text = text.strip_prefix(b"#jepsen.history.Op").unwrap_or(text);
    let Some(text) = text.strip_prefix(b"{:") else {
        let begins = |whole: &[u8]| whole.starts_with(text);
        return if begins(b"{:") || begins(b"#jepsen.history.Op") { None } else { Some(false) };
    };
    match text.iter().position(|byte| !byte.is_ascii_alphabetic()) {
        Some(length) => Some(KEYS.contains(&&text[..length])),
        None if text.len() > 16 => Some(false),
        None => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Result<(Form, usize), Stop> {
        let mut keywords = Strings::default();
        let mut parser = Parser::new(text.as_bytes(), true, 0, &mut keywords);
        parser.form().map(|form| (form, parser.consumed()))
    }

    #[test]
    fn forms_become_values() {
        let cases = [
            ("(1 [2 3] ())", "[1, [2, 3], []]"),
            ("[1,2 ; three\n 4]", "[1, 2, 4]"),
            ("#{3 1 2}", "[1, 2, 3]"),
            ("[{:a 1, \"b\" :c, 2 nil}]", r#"[{2: null, "a": 1, "b": ":c"}]"#),
            ("[#:ns{:a 1 :x/b 2 :_/c 3}]", r#"[{"c": 3, "ns/a": 1, "x/b": 2}]"#),
            ("[#inst \"1985\" #a/b #c d]", r##"[{"#inst": "1985"}, {"#a/b": {"#c": "'d"}}]"##),
            (r##"[#"a" #'a/b]"##, r##"[{"#regex": "a"}, {"#var": "'a/b"}]"##),
            ("[1 #_2 #_ #_ 3 4 #_[#_5 6] 7]", "[1, 7]"),
            ("[^:dynamic a ^{:x 1} [2] ^String ^:b #^c d]", r#"["'a", [2], "'d"]"#),
            ("[#object[java.lang.Thread 0x1F \"x\"]]", r##"[{"#object": ["'java.lang.Thread", 31, "x"]}]"##),
        ];
        for (text, expected) in cases {
            let Ok((Form::Value(value), consumed)) = parse(text) else { panic!("{text}: {:?}", parse(text)) };
            assert_eq!((value.to_string().as_str(), consumed), (expected, text.len()), "{text}");
        }
        assert_eq!(parse("#_ [1 {2 3}]"), Ok((Form::Nothing, 12)));
        for text in ["{:a 1}", "#x.Y{:a 1}", "^:m {:a 1}"] {
            assert_eq!(parse(text), Ok((Form::Map(vec![(Value::str(":a"), Value::Int(1))]), text.len())), "{text}");
        }
    }

    #[test]
    fn malformed_edn_is_reported_with_its_place() {
        let cases = [
            ("[1 }", 3, "expected `]`, found `}`"),
            ("[{:a}]", 4, "no value"),
            ("[{:a 1 :a 2}]", 11, "duplicate key"),
            ("#{1 1}", 5, "duplicate element"),
            ("[#_]", 3, "expected a form"),
            ("[#a ]", 4, "expected a form"),
            ("[^1 x]", 2, "metadata"),
            ("[^{:type :ok} {}]", 12, "operation"),
            ("#:a [1]", 0, "namespaced map"),
            ("#<Object>", 0, "after `#`"),
            ("@x", 0, "expected a form"),
            (")", 0, "unmatched"),
        ];
        for (text, at, reason) in cases {
            let Err(Stop::Bad(bad)) = parse(text) else { panic!("{text}: {:?}", parse(text)) };
            assert!(bad.at == at && bad.reason.contains(reason), "{text}: {bad:?}");
        }
        let nest = |depth: usize| ["[".repeat(depth), "]".repeat(depth)].concat();
        assert!(parse(&nest(MAX_DEPTH)).is_ok());
        assert!(matches!(parse(&nest(MAX_DEPTH + 1)), Err(Stop::Bad(_))));
        for text in ["[1 2", "\"abc", "{:a", "#_", "#x", "^:a", "#{", "\"a\\", "#\"a\\\""] {
            assert_eq!(parse(text), Err(Stop::Open(text.len())), "{text}");
        }
        assert_eq!(parse("{:a [1 2\n{:type :ok}"), Err(Stop::Open(9)));
        assert!(parse("{:a [1 2\n {:type :ok}]}").is_ok(), "deeper than the form around it");
    }

    #[test]
    fn a_cut_form_asks_for_more() {
        let text =
            "#x [{:a \"b\\u00e9\\n\\101c\" \\newline #{1.5 -2N ##Inf}} #_ ^:m (nil \\é), ; note\n #:n{:a 1} end] ";
        let Ok((whole, consumed)) = parse(text) else { panic!("{:?}", parse(text)) };
        assert_eq!(consumed, text.len() - 1);
        for end in 0..text.len() {
            let mut keywords = Strings::default();
            let mut parser = Parser::new(&text.as_bytes()[..end], false, 0, &mut keywords);
            match parser.form() {
                Ok(form) => assert_eq!((form, parser.consumed()), (whole, consumed)),
                stop => {
                    assert_eq!(stop, Err(Stop::More), "{}", &text[..end.min(40)]);
                    continue;
                }
            }
            return;
        }
    }
}
