//! The Redis serialization protocol, as a server needs it: requests, and replies in versions 2 and 3.

use std::io::Write;

const MOST_WORDS: usize = 64 << 10;
const LONGEST_LINE: usize = 64 << 10;

/// The words of a request, and the number of its bytes.
type Parsed = (Vec<Vec<u8>>, usize);

/// The line at a position, without its end, and the position after it.
fn line(bytes: &[u8], at: usize) -> Result<Option<(&[u8], usize)>, String> {
    let rest = &bytes[at..bytes.len().min(at + LONGEST_LINE)];
    match memchr::memchr(b'\n', rest) {
        Some(end) => Ok(Some((rest[..end].strip_suffix(b"\r").unwrap_or(&rest[..end]), at + end + 1))),
        None if rest.len() == LONGEST_LINE => Err(format!("a line is longer than {LONGEST_LINE} bytes")),
        None => Ok(None),
    }
}

fn count(line: &[u8], mark: u8) -> Result<usize, String> {
    let number = line.strip_prefix(&[mark]).and_then(|digits| std::str::from_utf8(digits).ok()?.parse().ok());
    number.ok_or_else(|| format!("expected `{}` and a length", char::from(mark)))
}

/// The words of a line, quoted as in Redis: a quote may begin inside a word, and ends it.
fn inline_words(line: &[u8]) -> Option<Vec<Vec<u8>>> {
    let mut words = Vec::new();
    let mut rest = line.trim_ascii_start();
    // The double quotes of `CALL` are those of JSON.
    if rest.get(..5).is_some_and(|start| start.eq_ignore_ascii_case(b"CALL ")) && !rest.contains(&b'\'') {
        return Some(rest.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty()).map(<[u8]>::to_vec).collect());
    }
    while !rest.is_empty() {
        let plain = rest.iter().take_while(|byte| !byte.is_ascii_whitespace() && !b"\"'".contains(byte)).count();
        let mut word = rest[..plain].to_vec();
        rest = match &rest[plain..] {
            [quote @ (b'"' | b'\''), inside @ ..] => unquote(*quote, inside, &mut word)?,
            after => after,
        };
        rest.first().is_none_or(u8::is_ascii_whitespace).then_some(())?;
        words.push(word);
        rest = rest.trim_ascii_start();
    }
    Some(words)
}

/// Appends the bytes up to the closing quote to a word, and returns those after it.
fn unquote<'a>(quote: u8, mut rest: &'a [u8], word: &mut Vec<u8>) -> Option<&'a [u8]> {
    let digit = |byte: &u8| char::from(*byte).to_digit(16).map(|digit| digit as u8);
    loop {
        let (byte, length) = match (quote, rest) {
            (b'"', [b'\\', b'x', high, low, ..]) if high.is_ascii_hexdigit() && low.is_ascii_hexdigit() => {
                (digit(high)? * 16 + digit(low)?, 4)
            }
            (b'"', [b'\\', escaped, ..]) => {
                (b"nrtba".iter().position(|name| name == escaped).map_or(*escaped, |at| b"\n\r\t\x08\x07"[at]), 2)
            }
            (b'\'', [b'\\', b'\'', ..]) => (b'\'', 2),
            (_, [first, after @ ..]) if *first == quote => return Some(after),
            _ => (*rest.first()?, 1),
        };
        word.push(byte);
        rest = &rest[length..];
    }
}

/// The request at the start of these bytes; `None` if it has not arrived completely. It is a list of strings, or a line of
/// words as one types it.
///
/// # Errors
/// It is malformed, or has more than `most` bytes.
pub(super) fn request(bytes: &[u8], most: usize) -> Result<Option<Parsed>, String> {
    let Some((first, mut at)) = line(bytes, 0)? else { return Ok(None) };
    if !first.starts_with(b"*") {
        return Ok(Some((inline_words(first).ok_or("unbalanced quotes in request")?, at)));
    }
    let number = count(first, b'*')?;
    if number > MOST_WORDS {
        return Err(format!("a request has more than {MOST_WORDS} words"));
    }
    let mut words = Vec::with_capacity(number.min(bytes.len()));
    for _ in 0..number {
        let Some((head, start)) = line(bytes, at)? else { return Ok(None) };
        let end = start.saturating_add(count(head, b'$')?);
        if end > most {
            return Err(format!("a request has more than {most} bytes"));
        }
        match bytes.get(end..end + 2) {
            None => return Ok(None),
            Some(b"\r\n") => words.push(&bytes[start..end]),
            Some(_) => return Err("a string is longer than its length says".to_owned()),
        }
        at = end + 2;
    }
    Ok(Some((words.into_iter().map(<[u8]>::to_vec).collect(), at)))
}

/// A reply.
#[derive(Debug, PartialEq, Eq)]
pub enum Frame {
    Status(&'static str),
    /// A code in capitals, and a text.
    Error(String),
    Int(i64),
    Bytes(Vec<u8>),
    Nil,
    List(Vec<Frame>),
    Map(Vec<(Frame, Frame)>),
}

impl Frame {
    pub fn text(text: &str) -> Self {
        Self::Bytes(text.into())
    }

    /// Appends the reply in a version of the protocol.
    pub fn write(&self, version: u8, to: &mut Vec<u8>) {
        // Writing to memory does not fail.
        let _ = match self {
            Self::Status(text) => write!(to, "+{text}\r\n"),
            Self::Error(text) => write!(to, "-{}\r\n", text.replace(char::is_control, " ")),
            Self::Int(number) => write!(to, ":{number}\r\n"),
            Self::Bytes(bytes) => write!(to, "${}\r\n", bytes.len()),
            Self::Nil => to.write_all(if version == 3 { b"_\r\n" } else { b"$-1\r\n" }),
            Self::List(items) => write!(to, "*{}\r\n", items.len()),
            Self::Map(pairs) if version == 3 => write!(to, "%{}\r\n", pairs.len()),
            Self::Map(pairs) => write!(to, "*{}\r\n", 2 * pairs.len()),
        };
        match self {
            Self::Bytes(bytes) => {
                to.extend(bytes);
                to.extend(b"\r\n");
            }
            Self::List(items) => items.iter().for_each(|item| item.write(version, to)),
            Self::Map(pairs) => {
                pairs.iter().flat_map(|(key, value)| [key, value]).for_each(|item| item.write(version, to));
            }
            _ => {}
        }
    }
}
