//! The EDN parser's part for atoms: names, numbers, characters and strings.

use super::edn::{Parser, Stop};
use super::values::{number, small_integer, unicode_escape};
use crate::stream::encoding::WRONG_ENCODING;
use causet_checkers::history::Value;
use std::borrow::Cow;

/// Longer texts seldom repeat.
const MAX_SHARED_BYTES: usize = 32;

impl<'a> Parser<'a> {
    /// A word and its end.
    pub(super) fn token(&self, start: usize) -> Result<(&'a str, usize), Stop> {
        let end = match self.bytes[start..].iter().position(|byte| ends_word(*byte)) {
            Some(length) => start + length,
            None if self.last => self.bytes.len(),
            None => return Err(Stop::More),
        };
        match std::str::from_utf8(&self.bytes[start..end]) {
            Ok(text) => Ok((text, end)),
            Err(error) => self.bad(start + error.valid_up_to(), WRONG_ENCODING),
        }
    }

    /// An integer, or a keyword that has occurred before. Most atoms of a history are one of these.
    #[inline(always)]
    fn usual_atom(&mut self) -> Option<Value> {
        let rest = &self.bytes[self.at..];
        let (value, length) = match rest.first()? {
            b':' => {
                let length = rest.iter().position(|byte| ends_word(*byte))?;
                (Value::Str(self.keywords.known(&rest[..length])?), length)
            }
            _ => {
                let (number, length) = small_integer(rest)?;
                (ends_word(*rest.get(length)?).then_some(Value::Int(number))?, length)
            }
        };
        self.at += length;
        Some(value)
    }

    #[inline(always)]
    pub(super) fn atom(&mut self) -> Result<Value, Stop> {
        self.usual_atom().map_or_else(|| self.any_atom(), Ok)
    }

    fn any_atom(&mut self) -> Result<Value, Stop> {
        let (text, end) = self.token(self.at)?;
        let value = match text.as_bytes() {
            [b':', name @ ..] => {
                if matches!(name, [] | [b':', ..]) || !is_name(name) {
                    return self.bad(self.at, "expected a keyword");
                }
                Value::Str(self.keywords.get(text))
            }
            [b'0'..=b'9', ..] | [b'+' | b'-', b'0'..=b'9', ..] => match edn_number(text) {
                Some(value) => value,
                None => return self.bad(self.at, format!("`{}` is not a number", brief(text))),
            },
            b"nil" => Value::Nil,
            b"true" => true.into(),
            b"false" => false.into(),
            b"NaN" => Value::float(f64::NAN),
            b"Infinity" => Value::float(f64::INFINITY),
            b"-Infinity" => Value::float(f64::NEG_INFINITY),
            [first, ..] if is_name(text.as_bytes()) && *first != b'\'' => Value::str(&format!("'{text}")),
            _ => return self.bad(self.at, format!("expected a form, found `{}`", brief(text).escape_debug())),
        };
        self.at = end;
        Ok(value)
    }

    pub(super) fn character(&mut self) -> Result<Value, Stop> {
        let start = self.at + 1;
        let Some(first) = self.bytes.get(start) else { return self.short() };
        // The first byte belongs to the character even if it is a delimiter, as in `\(`.
        let (rest, end) = self.token(start + usize::from(first.is_ascii()))?;
        let character = if !first.is_ascii() {
            let mut all = rest.chars();
            all.next().filter(|_| all.next().is_none())
        } else if rest.is_empty() {
            Some(char::from(*first)).filter(|first| !first.is_whitespace())
        } else {
            match (first, rest) {
                (b'n', "ewline") => Some('\n'),
                (b'r', "eturn") => Some('\r'),
                (b't', "ab") => Some('\t'),
                (b's', "pace") => Some(' '),
                (b'b', "ackspace") => Some('\u{8}'),
                (b'f', "ormfeed") => Some('\u{c}'),
                (b'u', hex) if hex.len() == 4 => u32::from_str_radix(hex, 16).ok().and_then(char::from_u32),
                (b'o', octal) => u32::from_str_radix(octal, 8).ok().filter(|code| *code < 256).and_then(char::from_u32),
                _ => None,
            }
        };
        let Some(character) = character else { return self.bad(self.at, "expected a character") };
        self.at = end;
        Ok(Value::str(&format!("\\{character}")))
    }

    pub(super) fn string(&mut self) -> Result<Value, Stop> {
        let mut text: Cow<'a, str> = Cow::Borrowed("");
        let mut at = self.at + 1;
        loop {
            let rest = &self.bytes[at..];
            let length = memchr::memchr2(b'"', b'\\', rest).unwrap_or(rest.len());
            for feed in memchr::memchr_iter(b'\n', &rest[..length]) {
                self.check_cut(at + feed + 1)?;
            }
            if length == rest.len() {
                return self.short();
            }
            let piece = match std::str::from_utf8(&rest[..length]) {
                Ok(piece) => piece,
                Err(error) => return self.bad(at + error.valid_up_to(), WRONG_ENCODING),
            };
            if text.is_empty() {
                text = Cow::Borrowed(piece);
            } else {
                text.to_mut().push_str(piece);
            }
            at += length + 1;
            if rest[length] == b'"' {
                self.at = at;
                // Keys repeat as keywords do. A text that begins with a colon would pass for a valid keyword.
                let is_shared = text.len() <= MAX_SHARED_BYTES && !text.starts_with(':');
                return Ok(if is_shared { Value::Str(self.keywords.get(&text)) } else { Value::str(&text) });
            }
            let (character, width) = self.escape(at)?;
            text.to_mut().push(character);
            at += width;
        }
    }

    /// The pattern of `#"…"`. A backslash belongs to it, and only keeps a quote from ending it.
    pub(super) fn regex(&mut self) -> Result<Value, Stop> {
        let start = self.at + 2;
        let mut end = start;
        loop {
            match self.bytes.get(end) {
                None => return self.short(),
                Some(b'"') => break,
                Some(b'\\') if self.bytes.get(end + 1) != Some(&b'\n') => end += 1,
                Some(b'\n') => self.check_cut(end + 1)?,
                Some(_) => {}
            }
            end += 1;
        }

        match std::str::from_utf8(&self.bytes[start..end]) {
            Ok(pattern) => {
                self.at = end + 1;
                Ok(Value::str(pattern))
            }
            Err(error) => self.bad(start + error.valid_up_to(), WRONG_ENCODING),
        }
    }

    /// The character of an escape whose backslash is before `at`, and its width.
    fn escape(&self, at: usize) -> Result<(char, usize), Stop> {
        let Some(byte) = self.bytes.get(at) else { return self.short() };
        let character = match byte {
            b'n' => '\n',
            b't' => '\t',
            b'r' => '\r',
            b'b' => '\u{8}',
            b'f' => '\u{c}',
            b'"' | b'\\' | b'\'' => char::from(*byte),
            b'u' => {
                if self.bytes.len() < at + 11 && !self.last {
                    return Err(Stop::More);
                }
                return match unicode_escape(&self.bytes[at - 1..]) {
                    Some(Ok(character)) => Ok((character, 6 * character.len_utf16() - 1)),
                    _ => self.bad(at - 1, "expected \\u and four hexadecimal digits"),
                };
            }
            b'0'..=b'7' => {
                let digits = self.bytes[at..].iter().take(3).take_while(|byte| matches!(byte, b'0'..=b'7'));
                let width = digits.clone().count();
                let code = digits.fold(0_u32, |code, digit| code * 8 + u32::from(digit - b'0'));
                if self.bytes.len() < at + 3 && !self.last {
                    return Err(Stop::More);
                }
                return match char::from_u32(code).filter(|_| code < 256) {
                    Some(character) => Ok((character, width)),
                    None => self.bad(at - 1, "expected an octal escape up to \\377"),
                };
            }
            _ => return self.bad(at - 1, "an escape that EDN does not have"),
        };
        Ok((character, 1))
    }
}

#[inline(always)]
fn ends_word(byte: u8) -> bool {
    const ENDS: [bool; 256] = {
        let (mut ends, mut rest) = ([false; 256], b"()[]{}\";,\\ \t\n\x0b\x0c\r".as_slice());
        while let [first, others @ ..] = rest {
            (ends[*first as usize], rest) = (true, others);
        }
        ends
    };
    ENDS[usize::from(byte)]
}

fn is_name(name: &[u8]) -> bool {
    name.iter().all(|byte| byte.is_ascii_alphanumeric() || *byte >= 0x80 || b".*+!-_?$%&=<>/:#'|".contains(byte))
}

fn brief(text: &str) -> String {
    causet_checkers::beginning(text, 40).to_owned()
}

/// Parses EDN numbers and Clojure ratios.
fn edn_number(text: &str) -> Option<Value> {
    let unsigned = text.trim_start_matches(['+', '-']);
    let whole = unsigned.bytes().take_while(u8::is_ascii_digit).count();
    if whole > 1 && unsigned.starts_with('0') || text.len() - unsigned.len() > 1 {
        return None;
    }
    match &unsigned[whole..] {
        "" => number(text),
        "N" | "M" => number(&text[..text.len() - 1]),
        rest if rest.starts_with('/') => ratio(text),
        rest if rest.starts_with(['x', 'X']) && whole == 1 => {
            let value = i128::from_str_radix(&rest[1..], 16).ok().filter(|_| rest.as_bytes().get(1) != Some(&b'-'))?;
            number(&if text.starts_with('-') { -value } else { value }.to_string())
        }
        rest => {
            let digits = text.strip_suffix('M').unwrap_or(text);
            if !rest.starts_with(['.', 'e', 'E']) || digits.parse::<f64>().is_err() {
                return None;
            }
            let value = number(digits)?;
            let significant = digits.split(['e', 'E']).next().unwrap_or_default();
            let significant = significant.bytes().filter(u8::is_ascii_digit).skip_while(|digit| *digit == b'0').count();
            // Different decimals with up to 15 digits are different doubles.
            Some(if digits.len() < text.len() && significant > 15 { Value::str(text) } else { value })
        }
    }
}

fn ratio(text: &str) -> Option<Value> {
    let (above, below) = text.split_once('/')?;
    if below.is_empty() || !below.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let (Ok(above), Ok(below)) = (above.parse::<i128>(), below.parse::<i128>()) else {
        return Some(Value::str(text));
    };
    let (mut a, mut b) = (above.unsigned_abs(), below.unsigned_abs());
    while b != 0 {
        (a, b) = (b, a % b);
    }
    match (below, i128::try_from(a).ok()?) {
        (0, _) => None,
        (below, divisor) if below == divisor => number(&(above / below).to_string()),
        (below, divisor) => Some(Value::str(&format!("{}/{}", above / divisor, below / divisor))),
    }
}

#[cfg(test)]
mod tests {
    use super::super::edn::Form;
    use super::*;
    use crate::syntax::strings::Strings;

    fn parse(text: &[u8]) -> Result<Value, String> {
        let mut keywords = Strings::default();
        match Parser::new(text, true, 0, &mut keywords).form() {
            Ok(Form::Value(value)) => Ok(value),
            other => Err(format!("{other:?}")),
        }
    }

    #[test]
    fn atoms_become_values() {
        let big = |text: &str| Value::BigInt(text.into());
        let cases = [
            ("nil", Value::Nil),
            ("true", true.into()),
            ("-0", 0.into()),
            ("+7", 7.into()),
            ("12N", 12.into()),
            ("9223372036854775808", big("9223372036854775808")),
            ("-9223372036854775809N", big("-9223372036854775809")),
            ("2.0", 2.into()),
            ("2.", 2.into()),
            ("1.5M", Value::float(1.5)),
            ("0.12345678901234567890M", "0.12345678901234567890M".into()),
            ("3M", 3.into()),
            ("-2.5e-3", Value::float(-0.0025)),
            ("0x1F", 31.into()),
            ("6/4", "3/2".into()),
            ("-6/3", Value::Int(-2)),
            ("##NaN", Value::float(f64::NAN)),
            ("##-Inf", Value::float(f64::NEG_INFINITY)),
            ("Infinity", Value::float(f64::INFINITY)),
            (":a.b/c", ":a.b/c".into()),
            (":5", ":5".into()),
            ("a/b", "'a/b".into()),
            ("-", "'-".into()),
            ("é", "'é".into()),
            (r"\a", r"\a".into()),
            (r"\(", r"\(".into()),
            (r"\\", r"\\".into()),
            (r"\newline", "\\\n".into()),
            (r"\u00e9", r"\é".into()),
            (r"\é", r"\é".into()),
            (r"\o101", r"\A".into()),
            (r#""a\n\t\\\"\u00e9\ud83d\ude00\101""#, "a\n\t\\\"é😀A".into()),
            ("\"two\nlines\"", "two\nlines".into()),
            ("\"\"", "".into()),
        ];
        for (text, expected) in cases {
            assert_eq!(parse(text.as_bytes()), Ok(expected), "{text}");
        }
    }

    #[test]
    fn what_is_no_atom_is_refused() {
        let words = r#"01 1x 1-2 1..2 1.5.2 1e 1e999 0x 0xg -0x-1 1/0 1/x : ::a 'a `a ##x \ \ab \uD800 \o777 "\q" "\u12" "\ud800" "abc 1NN"#;
        for text in words.split(' ').chain(["a\u{1}", r"\ "]) {
            assert!(parse(text.as_bytes()).is_err(), "{text}: {:?}", parse(text.as_bytes()));
        }
        assert!(parse(b"\"a\xff\"").unwrap_err().contains("at: 2"));
        assert!(parse(b"a\xff").unwrap_err().contains("UTF-8"));
        assert!(parse(b"\\\xff").is_err());
    }
}
