//! Values as programs print them for people: Node's `console.dir`, Python's `repr`, and the maps and arrays of ClickHouse.
//!
//! Beyond JSON, strings may be in single quotes or backticks and joined with `+`, names need no quotes, an object may follow
//! the name of its class, and a word that is no number or constant is text.

use super::values::{Bad, number, unicode_escape};
use crate::stream::encoding::WRONG_ENCODING;
use causet_checkers::history::Value;

/// Printed values are shallow: Node stops at a depth of 3.
const MAX_DEPTH: usize = 32;

/// Parses the value at the beginning of a text, and returns its length too.
pub(crate) fn parse(bytes: &[u8]) -> Result<(Value, usize), Bad> {
    let mut literal = Literal { bytes, at: 0 };
    literal.value(0).map(|value| (value, literal.at))
}

/// The list or map that is all of a text.
pub(crate) fn collection(text: &str) -> Option<Value> {
    let text = Some(text.trim()).filter(|text| text.starts_with(['[', '{']))?;
    parse(text.as_bytes()).ok().filter(|(_, length)| *length == text.len()).map(|(value, _)| value)
}

/// The number or constant that a word is.
pub(crate) fn scalar(word: &str) -> Option<Value> {
    let digits = word.strip_prefix('-').unwrap_or(word).as_bytes();
    // With leading zeros or letters, it is an id.
    let is_number = matches!(digits, [b'0'] | [b'0', b'.' | b'e' | b'E', ..] | [b'1'..=b'9', ..])
        && (digits.iter().all(u8::is_ascii_digit) || word.parse::<f64>().is_ok());
    match word {
        "null" | "undefined" | "None" | "NULL" | "\\N" => Some(Value::Nil),
        "true" | "True" | "TRUE" => Some(true.into()),
        "false" | "False" | "FALSE" => Some(false.into()),
        "NaN" | "nan" => Some(Value::float(f64::NAN)),
        "Infinity" | "inf" => Some(Value::float(f64::INFINITY)),
        "-Infinity" | "-inf" => Some(Value::float(f64::NEG_INFINITY)),
        _ => is_number.then(|| number(word))?,
    }
}

struct Literal<'t> {
    bytes: &'t [u8],
    at: usize,
}

impl Literal<'_> {
    fn bad<T>(&self, reason: &'static str) -> Result<T, Bad> {
        Err(Bad { at: self.at, reason: reason.into() })
    }

    fn peek(&mut self) -> Option<u8> {
        self.at = self.bytes.len() - self.bytes[self.at..].trim_ascii_start().len();
        self.bytes.get(self.at).copied()
    }

    fn take(&mut self, text: &str) -> bool {
        self.peek();
        let is_next = self.bytes[self.at..].starts_with(text.as_bytes());
        self.at += if is_next { text.len() } else { 0 };
        is_next
    }

    /// The text up to one of these bytes, or to the end of the line.
    fn until(&mut self, ends: &[u8]) -> Result<String, Bad> {
        let rest = &self.bytes[self.at..];
        let length = rest.iter().position(|byte| ends.contains(byte) || *byte == b'\n').unwrap_or(rest.len());
        self.at += length;
        String::from_utf8(rest[..length].trim_ascii().to_vec()).or_else(|_| self.bad(WRONG_ENCODING))
    }

    fn value(&mut self, depth: usize) -> Result<Value, Bad> {
        match self.peek() {
            _ if depth > MAX_DEPTH => self.bad("a printed value that is nested too deeply"),
            Some(b'"' | b'\'' | b'`') => self.strings().map(|text| Value::str(&text)),
            Some(b'[') => self.items("]", |literal| literal.value(depth + 1)).map(Value::list),
            Some(b'{') => self.items("}", |literal| literal.pair(depth + 1)).map(|pairs| Value::Map(pairs.into())),
            _ => match self.until(b",[]{}")? {
                word if word.is_empty() => self.bad("expected a value"),
                _ if matches!(self.bytes.get(self.at), Some(b'[' | b'{')) => self.value(depth),
                word => Ok(scalar(&word).unwrap_or_else(|| Value::str(&word))),
            },
        }
    }

    fn pair(&mut self, depth: usize) -> Result<(Value, Value), Bad> {
        let name =
            if matches!(self.peek(), Some(b'"' | b'\'' | b'`')) { self.strings()? } else { self.until(b":,{}")? };
        if !self.take(":") && !self.take("=>") {
            return self.bad("expected `:`");
        }
        Ok((Value::str(&name), self.value(depth)?))
    }

    fn items<T>(&mut self, close: &str, item: impl Fn(&mut Self) -> Result<T, Bad>) -> Result<Vec<T>, Bad> {
        self.at += 1;
        let mut items = Vec::new();
        while !self.take(close) {
            items.push(item(self)?);
            if !self.take(",") && self.peek() != close.bytes().next() {
                return self.bad("expected `,` or a closing bracket");
            }
        }
        Ok(items)
    }

    /// A string, which Node breaks into several at its line feeds, and cuts after 10,000 characters.
    fn strings(&mut self) -> Result<String, Bad> {
        let mut text = Vec::new();
        loop {
            self.string(&mut text)?;
            if self.bytes[self.at..].starts_with(b"...") {
                self.until(b",]}")?;
            }
            let end = self.at;
            if !self.take("+") || !matches!(self.peek(), Some(b'"' | b'\'' | b'`')) {
                self.at = end;
                return String::from_utf8(text).or_else(|_| self.bad(WRONG_ENCODING));
            }
        }
    }

    fn string(&mut self, text: &mut Vec<u8>) -> Result<(), Bad> {
        let quote = self.bytes[self.at];
        self.at += 1;
        loop {
            let rest = &self.bytes[self.at..];
            let hex = || u8::from_str_radix(str::from_utf8(rest.get(2..4)?).ok()?, 16).ok();
            let (escaped, length) = match rest {
                [] | [b'\n', ..] => return self.bad("expected the closing quote"),
                [byte, ..] if *byte == quote => break,
                [b'\\', b'u', ..] if let Some(Ok(found)) = unicode_escape(rest) => (found, 6 * found.len_utf16()),
                [b'\\', b'x', ..] if let Some(byte) = hex() => (char::from(byte), 4),
                [b'\\', b'n', ..] => ('\n', 2),
                [b'\\', b't', ..] => ('\t', 2),
                [b'\\', b'r', ..] => ('\r', 2),
                [b'\\', byte @ (b'\\' | b'\'' | b'"' | b'`' | b'/'), ..] => (char::from(*byte), 2),
                [byte, ..] => {
                    text.push(*byte);
                    self.at += 1;
                    continue;
                }
            };
            text.extend_from_slice(escaped.encode_utf8(&mut [0; 4]).as_bytes());
            self.at += length;
        }
        self.at += 1;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::json_text;

    #[test]
    fn printed_values_are_read_as_json() {
        for (text, expected) in [
            ("{ a: 'x\\n' +\n 'y', 'b.c': [ 1, 2.5, ], d: undefined }", r#"{"a":"x\ny","b.c":[1,2.5],"d":null}"#),
            ("{ s: State { m: Map(1) { 'k' => `it's` } } }", r#"{"s":{"m":{"k":"it's"}}}"#),
            ("[['r', 1, None], True, 007, 'ab'... 3 more characters]", r#"[["r",1,null],true,"007","ab"]"#),
            ("{'k':'it\\'s \\x41\\u00e9'}", r#"{"k":"it's Aé"}"#),
        ] {
            assert_eq!(collection(text).map(|value| json_text(&value)).as_deref(), Some(expected), "{text}");
        }
        for text in ["{a", "{a: 'b}", "[1] x", "[,]", &"[".repeat(100_000)] {
            assert_eq!(collection(text), None, "{text}");
        }
    }
}
