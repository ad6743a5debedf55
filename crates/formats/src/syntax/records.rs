//! Records in any packaging: objects one after another, on one line each or indented, in arrays, or in a wrapping object.
//!
//! Arrays are streamed. After damage, reading resumes at the next line that begins an object.

use super::values::{Bad, Json};
use crate::stream::at::{At, BOM};
use crate::stream::lines::is_comment;
use crate::stream::window::{BLOCK, Window};
use crate::text::names::{field, fields};
use crate::{HEAD, InputLimits, Source};
use causet_checkers::history::Value;
use foldhash::HashMap;
use std::io;

/// The number of records from which the names and units of a file are inferred.
pub(crate) const SAMPLE: usize = 300;

/// The bytes that [`Records::pass_while`] looks at first. It does so again after each record that is left to another reader.
const FIRST_LOOK: usize = 2048;

/// How objects are written.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Notation {
    Json,
    /// See [`super::literal`].
    Printed,
}

/// A record or the reason why it is unreadable, with its position.
pub(crate) type Found = (At, Result<Value, String>);

pub(crate) struct Records<'s> {
    window: Window<&'s mut Source>,
    at: At,
    notation: Notation,
    limits: InputLimits,
    /// The number of arrays that are open.
    arrays: usize,
    /// The number of bytes that were read since the last line feed, if they are all blank.
    indentation: usize,
    is_torn: bool,
    /// The length of the record that was just read.
    last_length: usize,
    /// Whether the records end with the outermost list, whatever follows it.
    pub(crate) ends_with_list: bool,
    /// Whether a list may lack its end.
    pub(crate) may_stay_open: bool,
}

impl<'s> Records<'s> {
    pub(crate) fn new(source: &'s mut Source, notation: Notation) -> Self {
        let (at, limits) = (source.at(), source.options().limits);
        Self {
            window: Window::new(source, at.byte),
            at,
            notation,
            limits,
            arrays: 0,
            indentation: 0,
            is_torn: false,
            last_length: 0,
            ends_with_list: false,
            may_stay_open: false,
        }
    }

    fn advance(&mut self, length: usize) {
        self.at = self.at.after(&self.window.rest()[..length]);
        self.window.at += length;
    }

    /// The text of the record that was just read; empty if it was unreadable.
    pub(crate) fn last_text(&self) -> &[u8] {
        &self.window.buffer[self.window.at - self.last_length..self.window.at]
    }

    /// Passes the objects that `read` reads itself. It gets the text from a position on, which may be cut off, and returns the length
    /// of the object.
    pub(crate) fn pass_while(&mut self, mut read: impl FnMut(At, &str) -> Option<usize>) -> io::Result<()> {
        let mut size = FIRST_LOOK;
        loop {
            self.window.fill(size)?;
            let rest = self.window.rest();
            let bytes = &rest[..size.min(rest.len())];
            let text = str::from_utf8(bytes).or_else(|error| str::from_utf8(&bytes[..error.valid_up_to()]));
            let (text, mut passed) = (text.unwrap_or_default(), 0);

            loop {
                let is_gap = |byte: &&u8| matches!(byte, b',' | b' ' | b'\t' | b'\r' | b'\n');
                let start = passed + text.as_bytes()[passed..].iter().take_while(is_gap).count();
                let (gap, at) = (&bytes[passed..start], self.at.after(&bytes[passed..start]));
                let Some(length) = read(at, &text[start..]) else { break };

                self.indentation =
                    gap.iter().fold(self.indentation, |blanks, byte| if *byte == b'\n' { 0 } else { blanks + 1 });
                (self.at, passed) = (at.after(&bytes[start..start + length]), start + length);
            }

            self.window.at += passed;
            if passed == 0 {
                return Ok(());
            }
            size = if 2 * passed > size { (2 * size).min(BLOCK) } else { FIRST_LOOK };
        }
    }

    /// The next record; `None` at the end.
    pub(crate) fn next(&mut self) -> io::Result<Option<Found>> {
        self.last_length = 0;
        loop {
            self.window.fill(BOM.len())?;
            let rest = self.window.rest();
            let length = match rest {
                [] if self.arrays == 0 || self.is_torn || self.may_stay_open => return Ok(None),
                [b']', ..] if self.arrays == 1 && self.ends_with_list => return Ok(None),
                [] => {
                    self.arrays = 0;
                    return Ok(Some((self.at, Err("the file is cut: it ends within an array".to_owned()))));
                }
                [b'{', ..] => return self.object().map(Some),
                [b'[', ..] => {
                    self.arrays += 1;
                    1
                }
                [b']', ..] if self.arrays > 0 || self.is_torn => {
                    self.arrays = self.arrays.saturating_sub(1);
                    1
                }
                [b',' | b' ' | b'\t' | b'\r' | b'\n', ..] => 1,
                // Files that were concatenated have a byte order mark each.
                _ if rest.starts_with(BOM) => BOM.len(),
                _ if is_comment(&rest[..rest.len().min(3)]) => {
                    self.pass_line()?;
                    continue;
                }
                _ => {
                    let at = self.at;
                    self.resume(usize::MAX)?;
                    return Ok(Some((at, Err("expected a JSON object, `{`".to_owned()))));
                }
            };
            self.indentation = if rest[0] == b'\n' { 0 } else { self.indentation + 1 };
            self.advance(length);
        }
    }

    /// After records that [end with their list](Self::ends_with_list): passes the rest of the object around that list, and leaves
    /// the source at what follows.
    pub(crate) fn leave_wrapper(mut self) -> io::Result<()> {
        let (mut depth, mut previous) = (2_usize, b' ');
        let (mut is_quoted, mut is_escaped) = (false, false);
        let mut is_after = |byte: u8| {
            // An object without its closing brace ends where the next one begins.
            if depth == 0 || !is_quoted && depth == 1 && matches!(byte, b'{' | b'[') && previous != b':' {
                return true;
            }
            match byte {
                _ if is_escaped => is_escaped = false,
                b'\\' if is_quoted => is_escaped = true,
                b'"' => is_quoted = !is_quoted,
                // No string has a line feed, so this one was cut.
                b'\n' if is_quoted => return true,
                _ if is_quoted => {}
                b'{' | b'[' => depth += 1,
                b'}' | b']' => depth -= 1,
                _ => {}
            }
            if !byte.is_ascii_whitespace() {
                previous = byte;
            }
            false
        };

        loop {
            self.window.fill(1)?;
            let rest = self.window.rest();
            let (end, length) = (rest.iter().copied().position(&mut is_after), rest.len());
            self.advance(end.unwrap_or(length));
            if end.is_some() || length == 0 {
                break;
            }
        }
        self.window.source.unread(&self.window.buffer[self.window.at..self.window.end]);
        self.window.source.first_line = self.at.line;
        Ok(())
    }

    fn object(&mut self) -> io::Result<Found> {
        let (at, mut size) = (self.at, HEAD);
        let Bad { at: place, reason } = loop {
            self.window.fill(size)?;
            let rest = self.window.rest();
            let bad = match parse(rest, self.notation, &self.limits) {
                Ok((record, length)) => {
                    self.advance(length);
                    self.last_length = length;
                    return Ok((at, Ok(record)));
                }
                Err(bad) => bad,
            };
            // An error in the last line may come from the end of the window.
            if self.window.has_ended || memchr::memchr(b'\n', &rest[bad.at.min(rest.len())..]).is_some() {
                break bad;
            } else if rest.len() > self.limits.value_bytes {
                break Bad { at: 0, reason: self.limits.too_large("a record").into() };
            }
            size = (4 * rest.len()).min(self.limits.value_bytes.saturating_add(1));
        };
        let rest = self.window.rest();
        let line = memchr::memchr(b'\n', rest).unwrap_or(rest.len());
        // A torn line fails only where the next one begins.
        let is_torn_line = place > line && rest.get(place) == Some(&b'{');
        let position = at.after(&rest[..if is_torn_line { line } else { place.min(rest.len()) }]);
        let reason = if place >= rest.trim_ascii_end().len() {
            format!("the file is cut: {reason}")
        } else {
            reason.into_owned()
        };
        self.resume(self.indentation)?;
        Ok((position, Err(reason)))
    }

    fn pass_line(&mut self) -> io::Result<()> {
        loop {
            let feed = memchr::memchr(b'\n', self.window.rest());
            self.advance(feed.map_or(self.window.rest().len(), |feed| feed + 1));
            self.window.fill(1)?;
            if feed.is_some() || self.window.rest().is_empty() {
                self.indentation = 0;
                return Ok(());
            }
        }
    }

    /// Passes to the next line that begins with an object, indented by at most so much.
    fn resume(&mut self, indentation: usize) -> io::Result<()> {
        self.is_torn = true;
        loop {
            self.pass_line()?;
            self.window.fill(256)?;
            let rest = self.window.rest();
            let blanks = rest.iter().take(256).take_while(|byte| b" \t,[".contains(byte)).count();
            if rest.is_empty() || blanks <= indentation && rest.get(blanks) == Some(&b'{') {
                return Ok(());
            }
        }
    }
}

fn parse(text: &[u8], notation: Notation, limits: &InputLimits) -> Result<(Value, usize), Bad> {
    if notation == Notation::Printed {
        return super::literal::parse(text);
    }
    let mut json = Json::new(text).nested_up_to(limits.nesting);
    json.record().map(|record| (record, json.position()))
}

/// The records in a document: itself, or the items of a list in it, as in `{"data": […]}` and in the responses of
/// Elasticsearch. A document without any is returned as it is, so that its reader says what it lacks.
pub(crate) fn unwrapped<'v>(document: &'v Value, is_record: &dyn Fn(&Value) -> bool) -> Vec<&'v Value> {
    let inner = |item: &'v Value| fields(item).find(|(name, _)| *name == "_source").map_or(item, |(_, source)| source);
    if is_record(inner(document)) {
        return vec![inner(document)];
    }
    let holders = [Some(document), field(document, "hits")].into_iter().flatten();
    let lists = holders.flat_map(fields).filter_map(|(_, value)| value.as_list());
    let lists = lists.filter(|items| items.iter().take(3).any(|item| is_record(inner(item))));
    let found: Vec<&Value> = lists.flatten().map(inner).collect();
    if found.is_empty() { vec![document] } else { found }
}

/// Where the records of a wrapping object begin. Values keep no positions, so its text is walked once more.
pub(crate) struct InnerPositions<'t> {
    text: &'t [u8],
    /// The start of the latest object: in the text, and in the input.
    offset: usize,
    at: At,
    by_address: HashMap<*const Value, At>,
}

impl<'t> InnerPositions<'t> {
    /// `text` is the JSON of the document, and begins at `at`.
    pub(crate) fn of(document: &Value, text: &'t [u8], at: At) -> Self {
        let mut positions = Self { text, offset: 0, at, by_address: HashMap::default() };
        // After an error, the remaining records only lack a position of their own.
        let _ = positions.walk(document, &mut Json::new(text));
        positions
    }

    /// The position of a record that [`unwrapped`] has found in the document.
    pub(crate) fn get(&self, record: &Value) -> Option<At> {
        self.by_address.get(&std::ptr::from_ref(record)).copied()
    }

    fn walk(&mut self, holder: &Value, json: &mut Json<'_>) -> Result<(), Bad> {
        let by_name: HashMap<&str, &Value> = fields(holder).collect();
        json.object(|name, json| match by_name.get(&*name) {
            Some(Value::List(items)) => self.items(items, json),
            Some(hits @ Value::Map(_)) if name == "hits" => self.walk(hits, json),
            _ => json.value().map(drop),
        })
    }

    fn items(&mut self, items: &[Value], json: &mut Json<'_>) -> Result<(), Bad> {
        json.take(b'[');
        for item in items {
            // This passes the white space before the item.
            json.peek();
            self.at = self.at.after(&self.text[self.offset..json.position()]);
            self.offset = json.position();
            self.by_address.insert(std::ptr::from_ref(field(item, "_source").unwrap_or(item)), self.at);

            json.value()?;
            json.take(b',');
        }
        json.take(b']');
        Ok(())
    }
}

/// The first records in the first bytes of an input, which may end within a wrapping object.
pub(crate) fn leading(head: &[u8], notation: Notation, most: usize, is_record: &dyn Fn(&Value) -> bool) -> Vec<Value> {
    let read = |text: &[u8]| {
        let mut source = Source::plain(text);
        let mut records = Records::new(&mut source, notation);
        let documents = std::iter::from_fn(|| records.next().ok()?).take(most);
        let documents: Vec<Value> = documents.filter_map(|(_, record)| record.ok()).collect();
        documents.iter().flat_map(|document| unwrapped(document, is_record)).take(most).cloned().collect::<Vec<_>>()
    };
    let text = head.trim_ascii_start();
    let found = read(text);
    if found.iter().any(is_record) || head.len() < HEAD || !text.starts_with(b"{") {
        return found;
    }
    let mut lists = crate::text::brackets::openings(text).filter(|at| text[*at] == b'[').take(3);
    lists.find_map(|at| Some(read(&text[at..])).filter(|found| found.first().is_some_and(is_record))).unwrap_or(found)
}
