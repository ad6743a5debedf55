//! Parses and writes JSON as [`Value`]s, with exact integers.
//!
//! serde_json converts integers beyond 64 bits to floats, which can make different integers equal and mislead a
//! checker. This parser for histories follows RFC 8259, does not recurse, borrows text where possible, and reports
//! error positions. Writing is the inverse, except for values that JSON can't represent (see [`write_json`]).

use super::json_cursor::eight_digits;
use super::json_cursor::plain_length;
use crate::options::{MAX_DEPTH, too_deep};
use crate::stream::encoding::WRONG_ENCODING;
use causet_checkers::history::{Float, Value};
use std::borrow::Cow;
use std::char::DecodeUtf16Error;
use std::io::{self, Write};

/// A parse error: the reason and the byte offset.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Bad {
    pub(crate) at: usize,
    pub(crate) reason: Cow<'static, str>,
}

/// Whether a double is an integer of 64 bits that it can't tell from its neighbors.
pub(crate) fn is_rounded(number: f64) -> bool {
    ((1_u64 << 53) as f64..=u64::MAX as f64).contains(&number.abs())
}

/// A double as a value: an integer if it is one, unless it may be [rounded](is_rounded).
pub(crate) fn double(number: f64) -> Value {
    if is_rounded(number) { Value::Float(Float::new(number)) } else { Value::float(number) }
}

/// Parses a number in JSON or EDN syntax; `None` if it is beyond the range of a double.
///
/// Integers of any size are exact. Numbers with a fraction or an exponent become doubles.
pub(crate) fn number(text: &str) -> Option<Value> {
    if let Ok(small) = text.parse() {
        return Some(Value::Int(small));
    }
    if let Some((whole, fraction)) = text.split_once('.')
        && !whole.trim_start_matches(['+', '-']).is_empty()
        && fraction.bytes().all(|byte| byte == b'0')
    {
        // A double would lose the last digits of a large number.
        return number(whole);
    }
    if text.bytes().any(|byte| matches!(byte, b'.' | b'e' | b'E')) {
        let float: f64 = text.parse().ok().filter(|float: &f64| float.is_finite())?;
        let digits = text.split(['e', 'E']).next().unwrap_or_default();
        let vanished = float == 0.0 && digits.bytes().any(|byte| matches!(byte, b'1'..=b'9'));
        return (!vanished).then(|| double(float));
    }
    let (sign, digits) = match text.as_bytes() {
        [b'-', ..] => ("-", &text[1..]),
        [b'+', ..] => ("", &text[1..]),
        _ => ("", text),
    };
    let digits = digits.trim_start_matches('0');
    Some(Value::BigInt(format!("{sign}{digits}").into()))
}

/// Fast path: the integer at the beginning of a text and its length, if its magnitude has at most 63 bits.
#[inline(always)]
pub(super) fn small_integer(text: &[u8]) -> Option<(i64, usize)> {
    let sign = usize::from(text.first() == Some(&b'-'));
    let (mut magnitude, mut end) = (0_u64, sign);
    while let Some(eight) = text[end..].first_chunk().and_then(eight_digits) {
        magnitude = magnitude.wrapping_mul(100_000_000).wrapping_add(eight);
        end += 8;
    }
    while let Some(digit) = text.get(end).map(|byte| byte.wrapping_sub(b'0')).filter(|digit| *digit < 10) {
        magnitude = magnitude.wrapping_mul(10).wrapping_add(u64::from(digit));
        end += 1;
    }

    // Nanoseconds since 1970 have 19 digits, which are too few to wrap.
    let number = i64::try_from(magnitude).ok().filter(|_| end - sign <= 19)?;
    let padded = end > sign + 1 && text[sign] == b'0';
    if end == sign || padded || matches!(text.get(end), Some(b'.' | b'e' | b'E')) {
        return None;
    }
    Some((if sign == 1 { -number } else { number }, end))
}

/// A cursor over JSON text.
pub(crate) struct Json<'a> {
    bytes: &'a [u8],
    /// Like `new`, for text that is known to be UTF-8.
    text: Option<&'a str>,
    at: usize,
    max_depth: usize,
}

enum Frame {
    List(Vec<Value>),
    Map(Vec<(Value, Value)>, Value),
}

impl<'a> Json<'a> {
    pub(crate) fn new(bytes: &'a [u8]) -> Self {
        Self { bytes, text: None, at: 0, max_depth: MAX_DEPTH }
    }

    /// The input as text, if it is known to be UTF-8.
    pub(crate) fn of_text(text: &'a str) -> Self {
        Self { bytes: text.as_bytes(), text: Some(text), at: 0, max_depth: MAX_DEPTH }
    }

    pub(crate) fn nested_up_to(self, max_depth: usize) -> Self {
        Self { max_depth, ..self }
    }

    /// An object with its fields in the order of the text. None may be repeated, and a comma may follow the last.
    pub(crate) fn record(&mut self) -> Result<Value, Bad> {
        let start = self.at;
        if !self.take(b'{') {
            return self.bad("expected a JSON object, `{`");
        }
        let mut pairs: Vec<(Value, Value)> = Vec::new();
        while !self.take(b'}') {
            let name = Value::str(&self.key()?);
            if pairs.iter().take(64).any(|(known, _)| *known == name) {
                let reason = format!("duplicate field `{}`", name.as_str().unwrap_or_default());
                return Err(Bad { at: start, reason: reason.into() });
            }
            pairs.push((name, self.value()?));
            if !self.take(b',') && self.peek() != Some(b'}') {
                return self.bad("expected `,` or `}`");
            }
        }
        Ok(Value::Map(pairs.into()))
    }

    #[cold]
    fn bad<T>(&self, reason: impl Into<Cow<'static, str>>) -> Result<T, Bad> {
        Err(Bad { at: self.at, reason: reason.into() })
    }

    /// The next byte that is not white space, unconsumed.
    #[inline]
    pub(crate) fn peek(&mut self) -> Option<u8> {
        while let Some(byte) = self.bytes.get(self.at) {
            if !matches!(byte, b' ' | b'\t' | b'\n' | b'\r') {
                return Some(*byte);
            }
            self.at += 1;
        }
        None
    }

    /// Consumes this byte if it is the next one.
    #[inline]
    pub(crate) fn take(&mut self, byte: u8) -> bool {
        let found = self.peek() == Some(byte);
        self.at += usize::from(found);
        found
    }

    /// Parses an object: calls `field` with each key; `field` must consume the value.
    pub(crate) fn object<E: From<Bad>>(
        &mut self,
        mut field: impl FnMut(Cow<'a, str>, &mut Self) -> Result<(), E>,
    ) -> Result<(), E> {
        if !self.take(b'{') {
            return Ok(self.bad("expected a JSON object, `{`")?);
        }
        let mut has_ended = self.take(b'}');
        while !has_ended {
            let key = self.key()?;
            field(key, self)?;
            has_ended = self.take(b'}');
            if !has_ended && !self.take(b',') {
                return Ok(self.bad("expected `,` or `}`")?);
            }
        }
        Ok(())
    }

    pub(crate) fn position(&self) -> usize {
        self.at
    }

    /// Checks that nothing follows.
    pub(crate) fn end(&mut self) -> Result<(), Bad> {
        if self.peek().is_some() { self.bad("expected the end of the line") } else { Ok(()) }
    }

    #[inline]
    pub(crate) fn value(&mut self) -> Result<Value, Bad> {
        if let Some(number) = self.small_integer() {
            return Ok(Value::Int(number));
        }
        if matches!(self.peek(), Some(b'[' | b'{')) { self.nested() } else { self.scalar() }
    }

    /// Consumes a [small integer](small_integer), if that is next.
    #[inline(always)]
    fn small_integer(&mut self) -> Option<i64> {
        self.peek()?;
        let (number, length) = small_integer(&self.bytes[self.at..])?;
        self.at += length;
        Some(number)
    }

    fn nested(&mut self) -> Result<Value, Bad> {
        let mut frames: Vec<Frame> = Vec::new();
        loop {
            let mut value = match self.peek() {
                Some(b'[') => {
                    self.at += 1;
                    if !self.take(b']') {
                        self.open(&mut frames, Frame::List(Vec::new()))?;
                        continue;
                    }
                    Value::list([])
                }
                Some(b'{') => {
                    self.at += 1;
                    if !self.take(b'}') {
                        let key = Value::str(&self.key()?);
                        self.open(&mut frames, Frame::Map(Vec::new(), key))?;
                        continue;
                    }
                    Value::map([])
                }
                _ => self.scalar()?,
            };
            // Close all lists and maps that end here.
            loop {
                let Some(frame) = frames.last_mut() else { return Ok(value) };
                let close = match frame {
                    Frame::List(items) => {
                        items.push(value);
                        b']'
                    }
                    Frame::Map(pairs, key) => {
                        pairs.push((std::mem::take(key), value));
                        b'}'
                    }
                };
                if self.take(b',') {
                    if let Frame::Map(_, key) = frame {
                        *key = Value::str(&self.key()?);
                    }
                    break;
                }
                if !self.take(close) {
                    return self.bad(if close == b']' { "expected `,` or `]`" } else { "expected `,` or `}`" });
                }
                value = match frames.pop() {
                    Some(Frame::List(items)) => Value::list(items),
                    Some(Frame::Map(pairs, _)) => Value::map(pairs),
                    None => unreachable!("a frame was there"),
                };
            }
        }
    }

    fn open(&self, frames: &mut Vec<Frame>, frame: Frame) -> Result<(), Bad> {
        if frames.len() == self.max_depth {
            return self.bad(too_deep(self.max_depth));
        }
        frames.push(frame);
        Ok(())
    }

    #[inline(always)]
    fn key(&mut self) -> Result<Cow<'a, str>, Bad> {
        if self.peek() != Some(b'"') {
            return self.bad("expected a field name in quotes");
        }
        let key = self.string()?;
        if self.take(b':') { Ok(key) } else { self.bad("expected `:`") }
    }

    fn scalar(&mut self) -> Result<Value, Bad> {
        let (word, value) = match self.peek() {
            Some(b'"') => return Ok(Value::str(&self.string()?)),
            // Python and JavaScript write numbers that JSON does not have.
            Some(b'-') if self.bytes.get(self.at + 1) == Some(&b'I') => ("-Infinity", Value::float(f64::NEG_INFINITY)),
            Some(b'-' | b'0'..=b'9') => return self.number(),
            Some(b'I') => ("Infinity", Value::float(f64::INFINITY)),
            Some(b'N') => ("NaN", Value::float(f64::NAN)),
            Some(b'n') => ("null", Value::Nil),
            Some(b't') => ("true", true.into()),
            Some(b'f') => ("false", false.into()),
            Some(_) => return self.bad("expected a JSON value"),
            None => return self.bad("expected a JSON value, but the line ends"),
        };
        if !self.bytes[self.at..].starts_with(word.as_bytes()) {
            return self.bad("expected a JSON value");
        }
        self.at += word.len();
        Ok(value)
    }

    fn number(&mut self) -> Result<Value, Bad> {
        if let Some(small) = self.small_integer() {
            return Ok(Value::Int(small));
        }
        let rest = &self.bytes[self.at..];
        let digits = |from: usize| rest[from..].iter().take_while(|byte| byte.is_ascii_digit()).count();
        let sign = usize::from(rest[0] == b'-');
        let whole = digits(sign);
        let mut end = sign + whole;
        let mut right = whole == 1 || (whole > 1 && rest[sign] != b'0');
        if rest.get(end) == Some(&b'.') {
            let fraction = digits(end + 1);
            right &= fraction > 0;
            end += 1 + fraction;
        }
        if matches!(rest.get(end), Some(b'e' | b'E')) {
            end += 1 + usize::from(matches!(rest.get(end + 1), Some(b'+' | b'-')));
            let exponent = digits(end);
            right &= exponent > 0;
            end += exponent;
        }
        let text = std::str::from_utf8(&rest[..end]).unwrap_or_default();
        match number(text).filter(|_| right) {
            Some(value) => {
                self.at += end;
                Ok(value)
            }
            None if right => self.bad("a number beyond the range of a double"),
            None => self.bad("expected a number as JSON writes them"),
        }
    }

    /// A string; the next byte is its opening quote.
    #[inline(always)]
    pub(crate) fn string(&mut self) -> Result<Cow<'a, str>, Bad> {
        debug_assert_eq!(self.bytes.get(self.at), Some(&b'"'));
        let (start, end) = (self.at + 1, self.at + 1 + plain_length(&self.bytes[self.at + 1..]));
        match self.text.filter(|_| self.bytes.get(end) == Some(&b'"')).and_then(|text| text.get(start..end)) {
            Some(plain) => {
                self.at = end + 1;
                Ok(Cow::Borrowed(plain))
            }
            None => self.any_string(),
        }
    }

    fn any_string(&mut self) -> Result<Cow<'a, str>, Bad> {
        self.at += 1;
        let mut whole: Cow<'a, str> = Cow::Borrowed("");
        loop {
            let rest = &self.bytes[self.at..];
            let length = plain_length(rest);
            if length == rest.len() {
                return self.bad("expected the closing quote of this text, but the line ends");
            }
            let piece = match self.text.and_then(|text| text.get(self.at..self.at + length)) {
                Some(piece) => piece,
                None => match std::str::from_utf8(&rest[..length]) {
                    Ok(piece) => piece,
                    Err(error) => {
                        self.at += error.valid_up_to();
                        return self.bad(WRONG_ENCODING);
                    }
                },
            };
            if whole.is_empty() {
                whole = Cow::Borrowed(piece);
            } else {
                whole.to_mut().push_str(piece);
            }
            self.at += length;
            match rest[length] {
                b'"' => {
                    self.at += 1;
                    return Ok(whole);
                }
                b'\\' => whole.to_mut().push(self.escape()?),
                _ => return self.bad("a control character in a text: expected an escape like \\n"),
            }
        }
    }

    fn escape(&mut self) -> Result<char, Bad> {
        let plain = match self.bytes.get(self.at + 1) {
            Some(b'u') => return self.unicode(),
            Some(b'n') => '\n',
            Some(b't') => '\t',
            Some(b'r') => '\r',
            Some(b'b') => '\u{8}',
            Some(b'f') => '\u{c}',
            Some(byte @ (b'"' | b'\\' | b'/')) => char::from(*byte),
            _ => return self.bad("expected an escape as JSON writes them"),
        };
        self.at += 2;
        Ok(plain)
    }

    /// `\uXXXX`, or a surrogate pair of them.
    fn unicode(&mut self) -> Result<char, Bad> {
        match unicode_escape(&self.bytes[self.at..]) {
            Some(Ok(found)) => {
                self.at += 6 * found.len_utf16();
                Ok(found)
            }
            Some(Err(_)) => self.bad("half of a surrogate pair"),
            None => self.bad("expected four hexadecimal digits after \\u"),
        }
    }
}

/// The character of `\uXXXX`, or of a surrogate pair of them, at the beginning of a text.
pub(crate) fn unicode_escape(text: &[u8]) -> Option<Result<char, DecodeUtf16Error>> {
    let unit = |at: usize| {
        let hex = text.get(at..at + 6)?.strip_prefix(b"\\u").filter(|hex| hex.iter().all(u8::is_ascii_hexdigit))?;
        u16::from_str_radix(std::str::from_utf8(hex).ok()?, 16).ok()
    };
    char::decode_utf16([unit(0), unit(6)].into_iter().map_while(|unit| unit)).next()
}

/// Writes a value as JSON, without recursion.
///
/// Parsing the output yields the same value, except that NaN, infinities, and map keys that are not text become text.
pub(crate) fn write_json(value: &Value, to: &mut dyn Write) -> io::Result<()> {
    enum Step<'a> {
        Value(&'a Value),
        Key(&'a Value),
        Text(&'static str),
    }
    let mut steps = vec![Step::Value(value)];
    while let Some(step) = steps.pop() {
        match step {
            Step::Text(text) => to.write_all(text.as_bytes())?,
            Step::Key(Value::Str(key)) => serde_json::to_writer(&mut *to, &**key)?,
            Step::Key(key) => serde_json::to_writer(&mut *to, &key.to_string())?,
            Step::Value(Value::List(items)) => {
                to.write_all(b"[")?;
                steps.push(Step::Text("]"));
                for (i, item) in items.iter().enumerate().rev() {
                    steps.push(Step::Value(item));
                    steps.extend((i > 0).then_some(Step::Text(",")));
                }
            }
            Step::Value(Value::Map(pairs)) => {
                to.write_all(b"{")?;
                steps.push(Step::Text("}"));
                for (i, (key, value)) in pairs.iter().enumerate().rev() {
                    steps.extend([Step::Value(value), Step::Text(":"), Step::Key(key)]);
                    steps.extend((i > 0).then_some(Step::Text(",")));
                }
            }
            Step::Value(Value::Nil) => to.write_all(b"null")?,
            Step::Value(Value::Bool(value)) => write!(to, "{value}")?,
            Step::Value(Value::Int(value)) => write!(to, "{value}")?,
            Step::Value(Value::BigInt(text)) => to.write_all(text.as_bytes())?,
            Step::Value(Value::Str(text)) => serde_json::to_writer(&mut *to, &**text)?,
            Step::Value(Value::Float(float)) => match float.get() {
                f64::INFINITY => to.write_all(b"\"Infinity\"")?,
                f64::NEG_INFINITY => to.write_all(b"\"-Infinity\"")?,
                float if float.is_nan() => to.write_all(b"\"NaN\"")?,
                float => write!(to, "{float:?}")?,
            },
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<Value, Bad> {
        let mut json = Json::new(text.as_bytes());
        let value = json.value()?;
        json.end().map(|()| value)
    }

    fn written(value: &Value) -> String {
        let mut text = Vec::new();
        write_json(value, &mut text).unwrap();
        String::from_utf8(text).unwrap()
    }

    #[test]
    fn numbers_are_exact() {
        let cases = [
            ("0", Value::Int(0)),
            ("-0", Value::Int(0)),
            ("5.0", Value::Int(5)),
            ("1e3", Value::Int(1000)),
            ("9223372036854775807", Value::Int(i64::MAX)),
            ("-9223372036854775808", Value::Int(i64::MIN)),
            ("9223372036854775808", Value::BigInt("9223372036854775808".into())),
            ("-9223372036854775809", Value::BigInt("-9223372036854775809".into())),
            ("18446744073709551616", Value::BigInt("18446744073709551616".into())),
            ("1.5", Value::float(1.5)),
            ("1e20", Value::float(1e20)),
            ("5.9604644775390618e-8", Value::float(5.960_464_477_539_062e-8)),
        ];
        for (text, value) in cases {
            assert_eq!(read(text).as_ref(), Ok(&value), "{text}");
            assert_eq!(read(&written(&value)), Ok(value), "{text}, written");
        }
        assert_ne!(read("9007199254740993"), read("9007199254740992"));
        assert_ne!(read("123456789012345678901"), read("123456789012345678902"));
        for text in ["1e400", "-1e400", "1e-400", "0.0000e99999"] {
            assert_eq!(read(text).is_ok(), text.starts_with("0.0"), "{text}");
        }
    }

    #[test]
    fn the_grammar_is_that_of_serde_json() {
        let words = r#"{ } [ ] , : " "a" \ \n u0041 \ud83d\ude00 \ud83d 0 1 - + . e E 12 null true false é / "k": 1.5e3 [] {} nul 01"#;
        let pieces: Vec<&str> = words.split(' ').chain([" ", "\t", "\n", "\r", "\u{1}", "\u{a0}"]).collect();
        let mut random = 1_u64;
        let mut agreed = 0;
        for _ in 0..200_000 {
            let mut text = String::new();
            for _ in 0..1 + random % 7 {
                random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
                text.push_str(pieces[(random >> 33) as usize % pieces.len()]);
            }
            let judge = serde_json::from_str::<serde_json::Value>(&text);
            let ours = read(&text);
            assert_eq!(ours.is_ok(), judge.is_ok(), "{text:?}: {ours:?}, {judge:?}");
            if let (Ok(ours), Ok(judge)) = (ours, judge) {
                agreed += 1;
                // serde_json parses floats inexactly, so they are not compared.
                if !text.contains(['e', 'E', '.']) {
                    assert_eq!(read(&judge.to_string()), Ok(ours.clone()), "{text:?}");
                }
                assert_eq!(read(&written(&ours)), Ok(ours), "{text:?}");
            }
        }
        assert!(agreed > 5_000, "{agreed} texts are JSON");
    }

    #[test]
    fn errors_have_a_place_and_depth_has_a_limit() {
        let cases = [
            ("[1, 2", 5, "expected `,` or `]`"),
            ("[1 2]", 3, "expected `,` or `]`"),
            ("{\"a\" 1}", 5, "expected `:`"),
            ("{a: 1}", 1, "field name in quotes"),
            ("\"abc", 1, "closing quote"),
            ("\"a\u{1}\"", 2, "control character"),
            ("\"\\ud800\"", 1, "surrogate"),
            ("01", 0, "number as JSON writes"),
            ("1e999", 0, "beyond the range"),
            ("1 2", 2, "end of the line"),
            ("", 0, "but the line ends"),
        ];
        for (text, at, reason) in cases {
            let bad = read(text).unwrap_err();
            assert_eq!(bad.at, at, "{text}: {}", bad.reason);
            assert!(bad.reason.contains(reason), "{text}: {}", bad.reason);
        }
        assert_eq!(Json::new(b"\"ab\xff\"").value().unwrap_err().at, 3);
        let nest = |depth: usize| ["[".repeat(depth), "]".repeat(depth)].concat();
        assert!(read(&nest(MAX_DEPTH + 1)).is_ok(), "the innermost list is empty");
        assert!(read(&nest(MAX_DEPTH + 2)).unwrap_err().reason.contains("deeper"));
        assert!(read(&"{\"a\":".repeat(5000)).unwrap_err().reason.contains("deeper"));
    }

    #[test]
    fn what_json_cannot_say_becomes_text() {
        let odd = Value::list([Value::float(f64::NAN), Value::float(f64::NEG_INFINITY)]);
        assert_eq!(written(&odd), r#"["NaN","-Infinity"]"#);
        let map = Value::map([(Value::Int(1), Value::Nil), (Value::list([1.into()]), Value::Nil)]);
        assert_eq!(written(&map), r#"{"1":null,"[1]":null}"#);
    }
}
