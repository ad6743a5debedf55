//! Finds the format of an input, and the filter that its lines need, from its first bytes or, in a log, further on.
//!
//! A clean file gets no filter, so it costs nothing. A text is a log if something else precedes its first record; only then
//! are other lines passed over. In any other file, they are damage.

use crate::stream::filter::{LineFilter, RecordLines, has_prefix, is_text};
use crate::stream::lines::is_comment;
use crate::stream::window::MAX_SEARCH_BYTES;
use crate::text::brackets::{Depth, openings};
use crate::{Format, HEAD, Layout, ReadOptions, Source};
use std::io;

/// Recognition is tried at so many places in [`HEAD`] bytes.
const MAX_CANDIDATES: usize = 200;

pub(super) struct Detected {
    pub(super) format: &'static Format,
    pub(super) filter: LineFilter,
}

struct Detection<'a> {
    given: Option<&'static Format>,
    options: &'a ReadOptions,
}

/// Detects the format of an input, or only the filter for a given format.
pub(super) fn detect(source: &mut Source, head: &[u8], given: Option<&'static Format>) -> io::Result<Option<Detected>> {
    let options = source.options().clone();
    let detection = Detection { given, options: &options };
    let mut found = detection.beginning(head);
    let (mut searched, mut text) = (HEAD, head.to_vec());
    let may_be_log = is_text(head) && given.is_none_or(|format| format.layout != Layout::Binary);
    while found.is_none() && may_be_log && text.len() == searched && searched < MAX_SEARCH_BYTES {
        text = source.peek(8 * searched)?;
        // Windows overlap, so that the first record begins early in one of them.
        let starts = (searched - HEAD / 2..text.len()).step_by(HEAD / 2);
        let is_profile = given.is_none() && crate::traces::chrome::has_list(&text);
        let profile = crate::by_id("perfetto").filter(|_| is_profile);
        let in_window = |start: usize| {
            let window = &text[start..text.len().min(start + HEAD)];
            detection.within_log(&window[memchr::memchr(b'\n', window)? + 1..])
        };
        let profile = profile.map(|format| Detected { format, filter: LineFilter::default() });
        found = profile.or_else(|| starts.into_iter().find_map(in_window));
        searched *= 8;
    }
    Ok(found.or(given.map(|format| Detected { format, filter: LineFilter::default() })))
}

/// Whether a file is in a known format from its first byte on, with nothing around the data.
pub(super) fn is_plain(head: &[u8]) -> bool {
    crate::recognise(head).is_some_and(|format| match format.layout {
        Layout::Records | Layout::PrintedRecords => begins_with_record(head) || !is_text(head),
        Layout::Printed => false,
        Layout::Lines => !format.entry.id.ends_with("-csv"),
        Layout::Binary | Layout::Log => true,
    })
}

/// Whether a text begins with data in brackets. In EDN, a comment or a tag may come first.
fn begins_with_record(text: &[u8]) -> bool {
    let text = text.trim_ascii_start();
    match text {
        [b'{', ..] => true,
        [b'[', rest @ ..] => matches!(rest.trim_ascii_start(), [] | [b'{' | b'[' | b']' | b'#' | b';', ..]),
        [b';' | b'(', ..] | [b'#', b'a'..=b'z' | b'_', ..] => crate::recognise(text).is_some_and(is_edn),
        _ => false,
    }
}

fn is_edn(format: &Format) -> bool {
    matches!(format.entry.id, "jepsen-edn" | "porcupine-kv")
}

impl Detection<'_> {
    fn recognize(&self, text: &[u8], layouts: &[Layout]) -> Option<&'static Format> {
        let fits = |format: &&'static Format| layouts.contains(&format.layout);
        match self.given {
            Some(given) => Some(given).filter(|given| fits(given) && (given.recognises)(text)),
            None => crate::mapped(text, &self.options.mapping)
                .or_else(|| crate::traces::records::mapped(text, &self.options.spans))
                .filter(fits)
                .or_else(|| crate::ALL.iter().filter(fits).find(|format| (format.recognises)(text))),
        }
    }

    fn beginning(&self, head: &[u8]) -> Option<Detected> {
        let unfiltered = |format| Detected { format, filter: LineFilter::default() };
        if !is_text(head) || self.given.is_some_and(|given| given.layout == Layout::Binary) {
            return self.given.or_else(|| crate::recognise(head)).map(unfiltered);
        }
        let any = [Layout::Records, Layout::PrintedRecords, Layout::Lines, Layout::Log, Layout::Printed];
        let filter = LineFilter::of(head, false);
        let text = filter.apply(head);
        let plain = self.recognize(&text, &any);
        let is_record = begins_with_record(&text) && !(text.starts_with(b"{\"log\"") && has_prefix(&text));
        match plain {
            Some(format) if format.layout == Layout::Log => return Some(Detected { format, filter }),
            Some(format) if format.layout == Layout::Records && is_record => return Some(Detected { format, filter }),
            // No console prints its spans in a list.
            Some(format)
                if format.layout == Layout::PrintedRecords
                    && is_record
                    && text.trim_ascii_start().starts_with(b"[") =>
            {
                return Some(Detected { format, filter });
            }
            _ => {}
        }
        let filter = LineFilter::of(head, true);
        let text = filter.apply(head);
        let lines = self.recognize(&text, &[Layout::Lines, Layout::Printed]);
        match lines.filter(|_| !begins_with_record(&text) || plain.is_none()) {
            Some(format) => Some(Detected { format, filter }),
            None => self.first_record(&text, filter, false).or_else(|| {
                // Such as a damaged first record. Protobuf is rarely all text, and then does not begin like JSON.
                let binary = || self.recognize(head, &[Layout::Binary]).filter(|_| !is_record);
                plain.or_else(binary).map(|format| Detected { format, filter: LineFilter::of(head, false) })
            }),
        }
    }

    fn within_log(&self, window: &[u8]) -> Option<Detected> {
        let filter = LineFilter::of(window, true);
        let text = filter.apply(window);
        match self.recognize(&text, &[Layout::Printed]) {
            Some(format) => Some(Detected { format, filter }),
            None => self.first_record(&text, filter, true),
        }
    }

    /// The format of the first record in a text, which may follow other lines of a log.
    fn first_record(&self, text: &[u8], mut filter: LineFilter, follows_log: bool) -> Option<Detected> {
        let mut start = 0;
        let lines = text.split_inclusive(|byte| *byte == b'\n').map(|line| {
            start += line.len();
            (start - line.len(), line)
        });
        let places = lines.filter(|(_, line)| !is_comment(line) || line.starts_with(b"#j"));
        let places = places.flat_map(|(start, line)| openings(line).take(4).map(move |column| (start, column)));
        for (line, column) in places.take(MAX_CANDIDATES) {
            let rest = &text[line + column..];
            let length = Depth::default().end_in(rest).unwrap_or(rest.len());
            // An indented object is a part of a record that was not recognized.
            let before = &text[line..line + column];
            let is_part = !before.is_empty()
                && crate::stream::filter::is_indented(text.trim_ascii_start())
                && begins_with_record(text);
            let layouts = [Layout::Records, Layout::PrintedRecords];
            let Some(format) = self.recognize(&rest[..length], &layouts).filter(|_| !is_part) else { continue };
            if before.starts_with(b"{\"") {
                continue;
            }
            let is_first = text[..line + column].trim_ascii().is_empty();
            if follows_log || !is_first || filter.has_prefixes() || format.layout == Layout::PrintedRecords {
                filter.records = Some(RecordLines::like(&rest[..length], !before.trim_ascii().is_empty()));
            }
            return Some(Detected { format, filter });
        }
        None
    }
}
