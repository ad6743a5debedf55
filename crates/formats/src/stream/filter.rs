//! Removes what terminals, CI systems and loggers add to data: colors, CR line ends, prefixes, and other lines of the log.
//!
//! Each line keeps its number and its length, so that the positions of readers refer to the file: what is removed is replaced
//! by spaces at the end of the line. A line that may be a damaged record is never removed, so that its reader reports it.

use super::at::BOM;
use crate::text::brackets::{Depth, openings};
use causet_checkers::beginning;
use memchr::memmem;
use regex::bytes::Regex;
use std::borrow::Cow;
use std::sync::LazyLock;

/// What tools write before every line of a program's output. `partial` marks a line that the next one continues.
static PREFIX: LazyLock<Regex> = LazyLock::new(|| {
    let time = r"\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)";
    let kinds = [
        // GitHub Actions, also through `gh run view`; Kubernetes' log files; GitLab; `docker logs --timestamps`.
        &*format!(
            r"(?:[^\t{{]*\t[^\t{{]*\t)?(?:\xef\xbb\xbf)?{time}(?: std(?:out|err) (?:F|(?<partial>P))| \d\d[OE])?(?: |$)"
        ),
        // Compose.
        r"[\w.-]+(?:\d | {2,})\|(?: |$)",
        // Jenkins, `kubectl logs --prefix` and task runners.
        r"\[[\w./:@+-]*[\w][/:][\w./:@+-]*\](?: |$)",
        // syslog and journalctl.
        r"[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d \S+ [^\s:]+:(?: |$)",
        // BuildKit.
        r"#\d+ \d+\.\d+(?: |$)",
    ];
    Regex::new(&format!("(?-u)^(?:{}){{1,3}}", kinds.join("|"))).expect("the pattern is valid")
});

/// Docker's own log files have each line as the string `log` of a JSON object.
const DOCKER: &[u8] = br#"{"log":""#;

/// Filters the lines of one input.
#[derive(Default)]
pub(crate) struct LineFilter {
    /// Whether a CR without a line feed ends a line.
    splits_at_cr: bool,
    has_colors: bool,
    has_prefixes: bool,
    /// How records are told from the other lines of a log; `None`: all lines are data.
    pub(crate) records: Option<RecordLines>,
    /// The beginning of a line whose end has not been read.
    unfinished: Vec<u8>,
    /// The parts of a line that a container runtime has split, and the bytes and lines that they took.
    held: (Vec<u8>, usize, usize),
    lines: u64,
    /// The number of lines that were not data, and the first of them with its number.
    pub(crate) dropped: (u64, Option<(u64, String)>),
}

/// What the records in a log look like.
pub(crate) struct RecordLines {
    /// Field names of the first record, as written.
    names: Vec<Vec<u8>>,
    /// Whether a record takes several lines.
    is_indented: bool,
    /// Whether other text precedes a record on its line.
    has_logger: bool,
    depth: Depth,
}

pub(crate) fn has_prefix(line: &[u8]) -> bool {
    line.starts_with(DOCKER) || PREFIX.is_match(line)
}

impl LineFilter {
    /// The filter for colors and line ends that a text needs; with `seeks_prefixes`, also for its prefixes.
    pub(crate) fn of(head: &[u8], seeks_prefixes: bool) -> Self {
        let is_alone = |at: usize| head.get(at + 1).is_some_and(|next| !matches!(next, b'\n' | b'\r'));
        let splits_at_cr = memchr::memchr_iter(b'\r', head).any(is_alone);
        let mut filter = Self { splits_at_cr, has_colors: memmem::find(head, b"\x1b[").is_some(), ..Self::default() };
        if seeks_prefixes {
            let text = filter.apply(head);
            let lines = || text.split(|byte| *byte == b'\n').filter(|line| !line.trim_ascii().is_empty()).take(50);
            filter.has_prefixes =
                2 * lines().filter(|line| has_prefix(line.strip_prefix(BOM).unwrap_or(line))).count() > lines().count();
        }
        filter
    }

    /// Whether it would change nothing.
    pub(crate) fn is_idle(&self) -> bool {
        !self.splits_at_cr && !self.has_colors && !self.has_prefixes && self.records.is_none()
    }

    pub(crate) fn has_prefixes(&self) -> bool {
        self.has_prefixes
    }

    /// A text without colors and prefixes. The filter stays as it is.
    pub(crate) fn apply<'t>(&self, text: &'t [u8]) -> Cow<'t, [u8]> {
        let Self { splits_at_cr, has_colors, has_prefixes, .. } = *self;
        let mut copy = Self { splits_at_cr, has_colors, has_prefixes, ..Self::default() };
        if copy.is_idle() { Cow::Borrowed(text) } else { Cow::Owned([copy.feed(text), copy.feed(&[])].concat()) }
    }

    /// Takes the next bytes, or none at the end of the input, and returns the lines that they complete.
    pub(crate) fn feed(&mut self, bytes: &[u8]) -> Vec<u8> {
        let (mut text, mut output) = (std::mem::take(&mut self.unfinished), Vec::with_capacity(bytes.len()));
        // The last byte may be a CR whose line feed was not known yet.
        let (mut start, from) = (0, text.len().saturating_sub(1));
        text.extend_from_slice(bytes);
        for end in memchr::memchr2_iter(b'\n', b'\r', &text[from..]).map(|end| from + end) {
            if text[end] == b'\n' || self.splits_at_cr && text.get(end + 1).is_some_and(|next| !b"\r\n".contains(next))
            {
                self.line(&text[start..end], true, &mut output);
                start = end + 1;
            }
        }
        if bytes.is_empty() {
            self.line(&text[start..], false, &mut output);
        } else {
            text.drain(..start);
            self.unfinished = text;
        }
        output
    }

    /// The number of bytes that wait for the end of their line.
    pub(crate) fn waiting(&self) -> usize {
        self.unfinished.len() + self.held.0.len()
    }

    fn line(&mut self, raw: &[u8], has_end: bool, output: &mut Vec<u8>) {
        self.lines += 1;
        let plain = self.without_colors(raw.strip_prefix(BOM).unwrap_or(raw));
        let (mut text, is_partial) =
            if self.has_prefixes { without_prefix(&plain) } else { (Cow::Borrowed(&*plain), false) };
        let (parts, length, lines) = &mut self.held;
        (*length, *lines) = (*length + raw.len(), *lines + usize::from(has_end));
        if is_partial && has_end {
            return parts.extend_from_slice(&text);
        }
        let (parts, length, lines) = std::mem::take(&mut self.held);
        if !parts.is_empty() {
            text = Cow::Owned([&parts, &*text].concat());
        }
        if text.contains(&0x1b) {
            text = Cow::Owned(anstream::adapter::strip_bytes(&text).into_vec());
        }
        let kept = self.records.as_mut().map_or(Some(&*text), |records| records.data(&text));
        if kept.is_none() {
            let shown = || beginning(&String::from_utf8_lossy(text.trim_ascii()), 60).to_owned();
            self.dropped.0 += 1;
            self.dropped.1.get_or_insert_with(|| (self.lines, shown()));
        }
        let start = output.len();
        output.extend_from_slice(kept.unwrap_or_default());
        if lines > 0 {
            output.resize(output.len().max(start + length), b' ');
            output.resize(output.len() + lines, b'\n');
        }
    }

    fn without_colors<'t>(&self, line: &'t [u8]) -> Cow<'t, [u8]> {
        match line.contains(&0x1b) {
            true => Cow::Owned(anstream::adapter::strip_bytes(line).into_vec()),
            false => Cow::Borrowed(line),
        }
    }
}

/// A line as its program wrote it, and whether the next line continues it.
fn without_prefix(line: &[u8]) -> (Cow<'_, [u8]>, bool) {
    #[derive(serde::Deserialize)]
    struct Entry {
        log: String,
    }
    if line.starts_with(DOCKER)
        && let Ok(Entry { log }) = serde_json::from_slice(line)
    {
        return (Cow::Owned(log.trim_end_matches(['\r', '\n']).into()), !log.ends_with('\n'));
    }
    let Some(prefix) = PREFIX.find(line) else { return (Cow::Borrowed(line), false) };
    let is_partial = prefix.as_bytes().ends_with(b" P ");
    (Cow::Borrowed(&line[prefix.end()..]), is_partial)
}

impl RecordLines {
    /// Learns from the first record.
    pub(crate) fn like(record: &[u8], has_logger: bool) -> Self {
        static NAME: LazyLock<Regex> =
            LazyLock::new(|| Regex::new(r#"(?-u)"[\w.]+" ?:|:[\w-]+ |\b\w{3,}: "#).expect("the pattern is valid"));
        let mut names: Vec<Vec<u8>> = NAME.find_iter(record).take(40).map(|name| name.as_bytes().to_vec()).collect();
        names.sort();
        names.dedup();
        Self { names, is_indented: is_indented(record), has_logger, depth: Depth::default() }
    }

    fn known_names(&self, text: &[u8]) -> usize {
        self.names.iter().filter(|name| memmem::find(text, name).is_some()).take(2).count()
    }

    /// The part of a line that belongs to records; `None` for another line of the log.
    fn data<'t>(&mut self, line: &'t [u8]) -> Option<&'t [u8]> {
        let is_punctuation = |text: &[u8]| text.iter().all(|byte| b"[](),} \t\r".contains(byte));
        if self.depth.is_open() {
            self.depth.end_in(line);
            return Some(line);
        }
        for start in openings(line).take(8) {
            let (before, rest, mut depth) = (&line[..start], &line[start..], Depth::default());
            let end = depth.end_in(rest);
            let (record, after) = rest.split_at(end.unwrap_or(rest.len()));
            let may_begin = self.is_indented && (self.has_logger || before.is_empty());
            if end.is_none() && may_begin {
                self.depth = depth;
                return Some(rest);
            }
            if self.known_names(record) >= self.names.len().min(2) {
                // The rest of a torn record may be on the same line.
                let is_torn = self.known_names(before) >= 2
                    || openings(before).any(|at| Depth::default().end_in(&before[at..]).is_none());
                let is_whole = self.known_names(after) > 0 || is_punctuation(after);
                return Some(if is_torn {
                    line
                } else if is_whole {
                    rest
                } else {
                    record
                });
            }
        }
        let is_begun =
            |start: usize| self.known_names(&line[start..]) > 0 && Depth::default().end_in(&line[start..]).is_none();
        let is_damaged = !self.is_indented && (self.known_names(line) >= 2 || openings(line).take(8).any(is_begun));
        (is_damaged || line.trim_ascii().is_empty() || !self.is_indented && is_punctuation(line)).then_some(line)
    }
}

/// Whether the record at the beginning of a text continues on the next line.
pub(crate) fn is_indented(text: &[u8]) -> bool {
    let Some(feed) = memchr::memchr(b'\n', text) else { return false };
    let line = text[..feed].trim_ascii_end();
    matches!(line.last(), Some(b'{' | b'[' | b',')) && Depth::default().end_in(line).is_none()
}

/// Whether bytes have no control characters but those of terminals.
pub(crate) fn is_text(head: &[u8]) -> bool {
    head.iter().take(4096).all(|byte| *byte >= b' ' || b"\t\n\r\x1b\x07\x08\x0c".contains(byte))
}
