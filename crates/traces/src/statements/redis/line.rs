//! The words of a command of Redis, Valkey or Memcached.
//!
//! The text follows the syntax of `redis-cli`. Instrumentations redact arguments as `?`, or replace the last ones by
//! `[2 other arguments]`.

use super::binary::text_or_digest;
use super::catalog::CommandClass;

/// A statement of at least this length that ends with `...` was truncated.
const TRUNCATED_LENGTH: usize = 200;

/// A command in words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct CommandLine {
    /// In upper case.
    pub name: String,
    /// `None`: redacted.
    pub arguments: Vec<Option<String>>,
}

impl CommandLine {
    /// Splits a command into words; `None` if it has none.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let text = text.trim();
        let counted = text.strip_suffix(" other arguments]").and_then(|rest| rest.rsplit_once('['));
        let (shown, hidden) = match counted.and_then(|(shown, count)| Some((shown, count.parse::<usize>().ok()?))) {
            Some((shown, count)) => (shown, count.min(4)),
            None if text.len() >= TRUNCATED_LENGTH && text.ends_with("...") => {
                (text.rsplit_once(' ').map_or(text, |(shown, _)| shown), 2)
            }
            None => (text, 0),
        };
        let mut words = words(shown).into_iter();
        let name = words.next()?.unwrap_or_else(|| "?".to_owned()).to_ascii_uppercase();
        Some(Self { name, arguments: words.chain(std::iter::repeat_n(None, hidden)).collect() })
    }

    /// The commands of a batch on one line, where `; ` separates them unless it is quoted.
    pub(super) fn parse_batch(text: &str) -> Vec<Self> {
        let mut commands = Vec::new();
        let (mut command, mut rest) = (text, text);
        let mut has_quotes = true;
        while !rest.is_empty() {
            if has_quotes && rest.starts_with(['"', '\'']) {
                match quoted(rest) {
                    Some((_, after)) => rest = after,
                    None => has_quotes = false,
                }
            }

            let Some((word, after)) = rest.split_once(' ') else { break };
            if word.ends_with(';') {
                commands.extend(Self::parse(&command[..command.len() - after.len() - "; ".len()]));
                command = after;
            }
            rest = after;
        }
        commands.extend(Self::parse(command));
        commands
    }

    /// A command of which only the name was recorded.
    pub(crate) fn without_arguments(name: &str) -> Self {
        Self { name: name.to_ascii_uppercase(), arguments: vec![None; 2] }
    }

    pub(crate) fn class(&self) -> CommandClass {
        CommandClass::of(&self.name)
    }

    /// The number of words, with the name.
    pub(super) fn length(&self) -> usize {
        self.arguments.len() + 1
    }
}

/// The words of a command; `None` for a redacted one.
fn words(text: &str) -> Vec<Option<String>> {
    let mut words = Vec::new();
    let mut rest = text.trim_start();
    // After a quote that is never closed, looking for more would take quadratic time.
    let mut has_quotes = true;
    while !rest.is_empty() {
        let quoted = has_quotes.then(|| quoted(rest)).flatten();
        let quoted = quoted.filter(|(_, after)| after.is_empty() || after.starts_with(char::is_whitespace));
        has_quotes &= quoted.is_some() || !rest.starts_with(['"', '\'']);
        let (word, after) = match quoted {
            Some((word, after)) => (Some(word), after),
            None => {
                let (word, after) = rest.split_once(char::is_whitespace).unwrap_or((rest, ""));
                ((word != "?").then(|| word.to_owned()), after)
            }
        };
        words.push(word);
        rest = after.trim_start();
    }
    words
}

/// The quoted word at the start of a text, and the rest of the text.
fn quoted(text: &str) -> Option<(String, &str)> {
    let quote = text.bytes().next().filter(|first| b"\"'".contains(first))?;
    let mut word = Vec::new();
    let mut rest = &text.as_bytes()[1..];
    while *rest.first()? != quote {
        let length = match escape(rest, quote) {
            Some(Escape { byte, length }) => {
                word.push(byte);
                length
            }
            None => {
                // An unknown escape stays as it is.
                let length = if rest[0] == b'\\' { 2 } else { 1 };
                word.extend_from_slice(rest.get(..length)?);
                length
            }
        };
        rest = &rest[length..];
    }
    Some((text_or_digest(word), &text[text.len() - rest.len() + 1..]))
}

/// A byte, and the length of the text that spells it.
struct Escape {
    byte: u8,
    length: usize,
}

/// The escape at the start of a text. In single quotes, only the quote has one.
fn escape(text: &[u8], quote: u8) -> Option<Escape> {
    let byte = match text.strip_prefix(b"\\")? {
        [next, ..] if *next == quote => quote,
        _ if quote == b'\'' => return None,
        [b'x', high, low, ..] => {
            let number = char::from(*high).to_digit(16)? * 16 + char::from(*low).to_digit(16)?;
            return Some(Escape { byte: number as u8, length: 4 });
        }
        [b'\\', ..] => b'\\',
        [b'n', ..] => b'\n',
        [b'r', ..] => b'\r',
        [b't', ..] => b'\t',
        [b'a', ..] => 0x07,
        [b'b', ..] => 0x08,
        _ => return None,
    };
    Some(Escape { byte, length: 2 })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_follow_the_syntax_of_redis_cli() {
        let some = |word: &str| Some(word.to_owned());
        for (text, expected) in [
            ("set k 'a b'", vec![some("k"), some("a b")]),
            (r#"SET k "a\"\n""#, vec![some("k"), some("a\"\n")]),
            ("SET k \"?\" ?", vec![some("k"), some("?"), None]),
            (r#"SET "\x6b" "\xc3\xA9é\xz\é\\x41" '\x41\''"#, vec![some("k"), some(r"éé\xz\é\x41"), some(r"\x41'")]),
            (r#"SET k "\xff""#, vec![some("k"), some("sha256:a8100ae6aa1940d0b663bb31cd466142")]),
            ("SET k 'open", vec![some("k"), some("'open")]),
            ("set k [2 other arguments]", vec![some("k"), None, None]),
            (&format!("SET k {}...", "x".repeat(300)), vec![some("k"), None, None]),
        ] {
            assert_eq!(CommandLine::parse(text), Some(CommandLine { name: "SET".to_owned(), arguments: expected }));
        }
        assert_eq!(CommandLine::parse(" \n"), None);
    }
}
