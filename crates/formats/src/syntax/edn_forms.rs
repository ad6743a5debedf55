//! Reads the operation maps from a stream of EDN, with recovery after malformed forms.
//!
//! Lists and vectors around the operations are entered, not collected, so memory is bounded by the longest form. After
//! a malformed form, reading resumes at the next line that begins with a form, or at the next operation map (such as
//! `{:type …`) on the same line; the skipped part is reported. A budget limits how many bytes are read again, so the
//! running time is linear.

use super::edn::{Form, Parser, Stop, begins_operation};
use super::edn_lines::leading_maps;
use super::strings::Strings;
use super::values::Bad;
use crate::Source;
use crate::options::MAX_DEPTH;
use crate::stream::at::{At, BOM};
use crate::stream::lines::{self, CHUNK, Chunk};
use causet_checkers::history::Value;
use std::borrow::Cow;
use std::io::{self, Read};

const BLOCK: usize = 256 * 1024;
/// Number of bytes needed to recognize a tag or an operation.
const LOOK: usize = 256;

#[derive(Debug, PartialEq)]
pub(crate) enum Found {
    /// A map, as key-value pairs.
    Map(Vec<(Value, Value)>),
    /// A malformed form, or one that is not an operation; holds the reason.
    Bad(Cow<'static, str>),
}

pub(crate) struct Forms<'s> {
    source: &'s mut Source,
    buffer: Vec<u8>,
    /// Index of the next byte in the buffer.
    next: usize,
    at: At,
    /// Offset of the beginning of the current line.
    line_start: u64,
    ended: bool,
    block: usize,
    keywords: Strings,
    /// Closing brackets of the lists and vectors entered so far.
    entered: Vec<u8>,
    /// Whether something was skipped; brackets may then be unbalanced.
    torn: bool,
    /// Number of bytes that may be read again.
    credit: usize,
}

impl<'s> Forms<'s> {
    pub(crate) fn new(source: &'s mut Source) -> Self {
        Self::with_block(source, BLOCK)
    }

    fn with_block(source: &'s mut Source, block: usize) -> Self {
        Self {
            at: source.at(),
            line_start: source.offset(),
            source,
            buffer: Vec::new(),
            next: 0,
            ended: false,
            block,
            keywords: Strings::default(),
            entered: Vec::new(),
            torn: false,
            credit: 1 << 20,
        }
    }

    /// Passes on all that [`Self::next`] would return, while other threads parse ahead.
    pub(crate) fn each(mut self, mut take: impl FnMut(At, Found) + Send) -> io::Result<()> {
        let limits = self.source.options().limits;
        // A form that is whole in the buffer escapes the limit of its size.
        let is_parallel = rayon::current_num_threads() > 1 && limits.value_bytes > 2 * lines::BLOCK;
        // Each attempt may parse some chunks in vain. The first chunk is all there is of a small input.
        let mut next_attempt = self.at.byte + CHUNK as u64;

        while let Some((at, found)) = self.next()? {
            take(at, found);
            while is_parallel && self.at.byte >= next_attempt {
                if self.rest().len() < CHUNK {
                    self.want(lines::BLOCK)?;
                }
                let length = memchr::memrchr(b'\n', self.rest()).map_or(0, |feed| feed + 1);
                let lines = Chunk { at: self.at, bytes: &self.rest()[..length] };
                let taken = leading_maps(lines, limits.nesting, |at, pairs| take(at, Found::Map(pairs)));

                self.advance(taken);
                if taken < length || length == 0 {
                    next_attempt = self.at.byte + CHUNK as u64;
                }
            }
        }
        Ok(())
    }

    /// The next map or error, with its position; `None` at the end.
    pub(crate) fn next(&mut self) -> io::Result<Option<(At, Found)>> {
        loop {
            self.want(LOOK)?;
            let Some(byte) = self.rest().first().copied() else { return Ok(self.unclosed()) };
            match byte {
                b' ' | b',' | b'\t' | b'\r' | b'\n' | 0x0b | 0x0c => {
                    let blank = |byte: &u8| byte.is_ascii_whitespace() || matches!(byte, b',' | 0x0b);
                    let length = self.rest().iter().take_while(|byte| blank(byte)).count();
                    self.advance(length);
                }
                b';' => self.pass_line()?,
                b'(' | b'[' => {
                    if let Some(found) = self.enter(1) {
                        return Ok(Some(found));
                    }
                }
                b')' | b']' | b'}' => {
                    let at = self.at;
                    self.advance(1);
                    let matched = self.entered.pop() == Some(byte);
                    if !matched && !self.torn {
                        let reason = format!("unmatched `{}`", char::from(byte));
                        return Ok(Some((at, Found::Bad(reason.into()))));
                    }
                }
                // Files that were concatenated have a byte order mark each.
                0xef if self.rest().starts_with(BOM) => self.advance(BOM.len()),
                _ => match tagged_sequence(self.rest()) {
                    Some(width) => {
                        if let Some(found) = self.enter(width) {
                            return Ok(Some(found));
                        }
                    }
                    None => {
                        if let Some(found) = self.form()? {
                            return Ok(Some(found));
                        }
                    }
                },
            }
        }
    }

    fn rest(&self) -> &[u8] {
        &self.buffer[self.next..]
    }

    /// Reads until the buffer has `count` unconsumed bytes, or the input ends.
    fn want(&mut self, count: usize) -> io::Result<()> {
        if self.buffer.len() - self.next >= count || self.ended {
            return Ok(());
        }
        self.buffer.drain(..self.next);
        self.next = 0;
        while self.buffer.len() < count && !self.ended {
            let missing = (count - self.buffer.len()).max(self.block) as u64;
            let read = self.source.by_ref().take(missing).read_to_end(&mut self.buffer)?;
            self.ended |= read == 0;
        }
        Ok(())
    }

    fn advance(&mut self, count: usize) {
        let passed = &self.buffer[self.next..self.next + count];
        for feed in memchr::memchr_iter(b'\n', passed) {
            (self.line_start, self.at.line) = (self.at.byte + feed as u64 + 1, self.at.line + 1);
        }
        self.at.byte += count as u64;
        self.next += count;
        self.credit = self.credit.saturating_add(2 * count).min(1 << 40);
    }

    /// Skips the rest of the line, regardless of its length.
    fn pass_line(&mut self) -> io::Result<()> {
        loop {
            match memchr::memchr(b'\n', self.rest()) {
                Some(feed) => {
                    self.advance(feed + 1);
                    return Ok(());
                }
                None => self.advance(self.rest().len()),
            }
            self.want(1)?;
            if self.rest().is_empty() {
                return Ok(());
            }
        }
    }

    fn enter(&mut self, width: usize) -> Option<(At, Found)> {
        let at = self.at;
        let close = if self.buffer[self.next + width - 1] == b'(' { b')' } else { b']' };
        self.advance(width);
        if self.entered.len() == MAX_DEPTH {
            if std::mem::replace(&mut self.torn, true) {
                return None;
            }
            return Some((at, Found::Bad(format!("nested deeper than {MAX_DEPTH}").into())));
        }
        self.entered.push(close);
        None
    }

    pub(crate) fn torn(&self) -> bool {
        self.torn
    }

    fn unclosed(&mut self) -> Option<(At, Found)> {
        let close = self.entered.pop()?;
        self.entered.clear();
        let reason = format!("the input ends inside a sequence: expected `{}`", char::from(close));
        (!self.torn).then_some((self.at, Found::Bad(reason.into())))
    }

    /// Parses the form at the current position, and reads more input if needed.
    fn form(&mut self) -> io::Result<Option<(At, Found)>> {
        let start = self.at;
        let (column, limits) = ((start.byte - self.line_start) as usize, self.source.options().limits);
        loop {
            let bytes = &self.buffer[self.next..];
            let available = bytes.len();
            let mut parser = Parser::new(bytes, self.ended, column, &mut self.keywords);
            parser.max_depth = limits.nesting;
            let (at, bad) = match parser.form() {
                Ok(form) => {
                    let length = parser.consumed();
                    self.advance(length);
                    match form {
                        Form::Map(pairs) => return Ok(Some((start, Found::Map(pairs)))),
                        Form::Nothing => return Ok(None),
                        Form::Value(_) => {
                            (start, Bad { at: length, reason: "expected an operation map, `{…}`".into() })
                        }
                    }
                }
                Err(Stop::More) if available < limits.value_bytes => {
                    self.want(available * 2)?;
                    continue;
                }
                Err(Stop::More) => {
                    self.advance(available);
                    (start, Bad { at: available, reason: limits.too_large("a form").into() })
                }
                Err(Stop::Open(end)) => {
                    let input =
                        if self.ended && end == available { "the input ends" } else { "the next operation begins" };
                    let reason = format!("{input} inside this form: expected its closing bracket or quote");
                    self.read_again(end);
                    (start, Bad { at: end, reason: reason.into() })
                }
                Err(Stop::Bad(bad)) => {
                    let at = start.after(&bytes[..bad.at]);
                    self.read_again(bad.at);
                    (at, bad)
                }
            };
            self.torn = true;
            self.resume()?;
            return Ok(Some((at, Found::Bad(bad.reason))));
        }
    }

    /// Resumes after an error at `length` bytes from the form's beginning: right after the beginning if the budget
    /// allows reading the bytes again, else after the error.
    fn read_again(&mut self, length: usize) {
        if length <= self.credit {
            self.credit -= length;
            self.advance(1);
        } else {
            self.advance(length.max(1));
        }
    }

    /// Skips to the next possible form: at the beginning of a line, or an operation anywhere in a line.
    fn resume(&mut self) -> io::Result<()> {
        loop {
            let rest = self.rest();
            let Some(place) = memchr::memchr2(b'\n', b'{', rest) else {
                self.advance(rest.len());
                self.want(1)?;
                if self.rest().is_empty() {
                    return Ok(());
                }
                continue;
            };
            let feed = rest[place] == b'\n';
            self.advance(place);
            self.want(LOOK)?;
            let blank = if feed {
                1 + self.rest()[1..].iter().take_while(|byte| matches!(byte, b' ' | b'\t')).count()
            } else {
                0
            };
            let text = &self.rest()[blank..];
            let form = match text.first() {
                Some(b'{' | b')' | b']') => true,
                Some(b'#') => text.get(1).is_some_and(u8::is_ascii_alphabetic),
                _ => false,
            };
            if feed && form || !feed && begins_operation(text) == Some(true) {
                self.advance(blank);
                return Ok(());
            }
            self.advance(1);
        }
    }
}

/// The length of a tag with the opening bracket of its sequence: `#jepsen.history.History [`.
fn tagged_sequence(text: &[u8]) -> Option<usize> {
    let name = text.strip_prefix(b"#")?;
    name.first().filter(|byte| byte.is_ascii_alphabetic())?;
    let width = name.iter().take_while(|byte| byte.is_ascii_alphanumeric() || b"._-/$".contains(byte)).count();
    let blank = name[width..].iter().take_while(|byte| byte.is_ascii_whitespace()).count();
    matches!(name.get(width + blank), Some(b'(' | b'[')).then_some(1 + width + blank + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn all(text: &[u8], block: usize) -> Vec<(At, Found)> {
        let mut source = Source::memory(text);
        let mut forms = Forms::with_block(&mut source, block);
        std::iter::from_fn(|| forms.next().unwrap()).collect()
    }

    #[test]
    fn blocks_make_no_difference() {
        let sample = "\u{feff};; head\n[{:type :ok, :value \"a b\\n\", :f :x}\n {:type :ok [1 2}\n  {:type \"open}\n {:type \\u0041 \
                      :x #{1 2}} #_{:a 1} #tag (1 #x.Y{:type 2}) ] stray { {:type {:type 1\n#jepsen.history.Op{:f 2}\n}] {:a";
        let cuts = (0..sample.len()).step_by(7).map(|end| &sample.as_bytes()[..end]);
        for text in cuts.chain([sample.as_bytes()]) {
            let whole = all(text, 1 << 20);
            for block in [1, 2, 3, 16, 100] {
                assert_eq!(all(text, block), whole, "blocks of {block}: {}", String::from_utf8_lossy(text));
            }
        }
        let maps = all(sample.as_bytes(), 50).iter().filter(|(_, found)| matches!(found, Found::Map(_))).count();
        assert_eq!(maps, 4);
    }

    #[test]
    fn threads_make_no_difference() {
        let usual = ["{:type :ok, :value [1 \"a\"]}\n", "  #jepsen.history.Op{:f :x}\r\n", "\n"];
        let rare = [
            "; {:a 1}\n",
            "[\n",
            "]\n",
            "{:type\n :ok}\n",
            "{:a \"\n{:b 1}\n\"}\n",
            "{:a [\n",
            "{:a 1} {:b 2},\n",
            "#_\n",
            "7",
        ];
        for seed in 0..6_u64 {
            let piece = |at: u64| match causet_report::statistics::mixed(seed << 32 | at) as usize {
                dice if dice.is_multiple_of(100 << seed) => rare[(dice >> 32) % rare.len()],
                dice => usual[(dice >> 32) % usual.len()],
            };
            let text: String = (0..if seed == 5 { 140_000 } else { 20_000 }).map(piece).collect();

            let (mut source, mut found) = (Source::memory(text.as_bytes()), Vec::new());
            let pool = rayon::ThreadPoolBuilder::new().num_threads(2 + seed as usize % 3).build().unwrap();
            pool.install(|| Forms::new(&mut source).each(|at, form| found.push((at, form)))).unwrap();
            assert!(found == all(text.as_bytes(), BLOCK), "seed {seed}");
        }
    }

    #[test]
    #[ignore = "slow"]
    fn garbage_takes_linear_time() {
        let garbage = [
            "{:type ;",
            "{:type \"",
            "{:type [",
            "\0\0\0\0",
            "\n{:x 1",
            "\n{:type (",
            "[",
            "]",
            "#",
            "{:type \\",
            "\"\n",
        ];
        for piece in garbage {
            let text = piece.repeat((4 << 20) / piece.len());
            let mut source = Source::memory(text);
            let mut forms = Forms::new(&mut source);
            let mut found = 0;
            while forms.next().unwrap().is_some() {
                found += 1;
            }
            assert!(found > 0, "{piece:?} is reported");
        }
    }

    #[test]
    fn a_form_without_end_does_not_fill_the_memory() {
        let text = [b"\"".to_vec(), vec![b'x'; 72 << 20], b"\n{:type :ok}".to_vec()].concat();
        let mut source = Source::memory(text);
        let mut forms = Forms::new(&mut source);
        let Some((At::START, Found::Bad(reason))) = forms.next().unwrap() else { panic!("the form is told") };
        assert!(reason.contains("a form of more than"), "{reason}");
        assert!(matches!(forms.next().unwrap(), Some((At { line: 2, .. }, Found::Map(_)))));
    }
}
