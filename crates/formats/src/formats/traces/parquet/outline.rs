//! Reads only the columns of [outlines](OutlineBuilder), of a file that records what the other columns would show.
//!
//! If the spans of a file are distinct and need no repairs, the metadata in each marker has a note: the name of the rules that say
//! so, a bit for each row that failed, and a last byte that is 1 if any span of the file is undecided. The note is not in the footer,
//! whose keys other programs copy to files with other rows. It only counts while the whole file matches its checksums.

use super::markers::{self, Stretch};
use super::piece::Piece;
use super::rows::Converted;
use super::{MAX_GROUP_ROWS, VERSION, empty_table, parity, unless_damaged};
use crate::formats::traces::otlp::json_sink::trace_id;
use crate::store::frames::PagedColumn;
use crate::store::{NewSpan, OUTLINE_RULES, OutlineBuilder, SpanStore, Sym};
use rayon::prelude::*;
use std::io::Read;
use std::ops::Range;

const TEXTS: [&str; 4] = ["trace_id", "service_name", "name", "trace_state"];
const NUMBERS: [&str; 4] = ["kind", "status_code", "start_time_unix_nano", "end_time_unix_nano"];

/// The note of these rows of a sound store.
pub(super) fn note(store: &SpanStore, rows: Range<usize>) -> String {
    let mut failed = vec![0_u8; rows.len().div_ceil(8)];
    rows.enumerate().for_each(|(row, span)| failed[row / 8] |= u8::from(store.span(span).has_failed()) << (row % 8));
    failed.push(u8::from(!store.undecided_spans().is_clear()));
    format!("{OUTLINE_RULES:016x} {}", hex::encode(failed))
}

/// The bits of the rows that failed, if the note was made by the rules of this build.
fn failed_rows(note: &str) -> Option<Vec<u8>> {
    hex::decode(note.strip_prefix(&format!("{OUTLINE_RULES:016x} "))?).ok()
}

/// The outlines of the spans in a file, and its length. `None` if the file has to be read whole: it is no intact file of this
/// version with notes, or `go_on` said no. Outlines do not show which spans are undecided, so with `needs_outcomes` there must be none.
#[doc(hidden)]
pub fn read_outlines(mut file: impl Read, needs_outcomes: bool, go_on: &dyn Fn() -> bool) -> Option<(SpanStore, u64)> {
    let mut bytes = Vec::new();
    file.by_ref().take(markers::HEAD_WITH_METADATA as u64).read_to_end(&mut bytes).ok()?;
    failed_rows(&markers::first_note(&bytes)?)?
        .last()
        .filter(|has_undecided| !needs_outcomes || **has_undecided == 0)?;
    file.read_to_end(&mut bytes).ok()?;
    let length = bytes.len() as u64;
    let verified = parity::verify(&mut bytes, VERSION);
    (verified.stamp?.version == VERSION && verified.faults.is_empty()).then_some(())?;

    let mut columns = empty_table();
    columns.retain(|(name, _)| TEXTS.contains(name) || NUMBERS.contains(name));
    let decompress = |stretch: &Stretch<'_>| {
        let pages = unless_damaged(|| PagedColumn::all(&stretch.to_file().ok()?, &columns, MAX_GROUP_ROWS))?;
        Some((pages, failed_rows(&stretch.note()?)?))
    };
    let mut outlines = OutlineBuilder::default();
    for stretches in markers::stretches(&bytes).chunks(GROUPS_PER_THREAD * rayon::current_num_threads()) {
        go_on().then_some(())?;
        let groups: Vec<_> = stretches.par_iter().map(decompress).collect();
        for group in groups {
            let (pages, failed) = group?;
            add(&unless_damaged(|| Piece::of_pages(&columns, &pages))?, &failed, &mut outlines)?;
        }
    }
    Some((outlines.finish(), length))
}

/// Waking a thread takes a good part of the time that the few columns of one row group take.
const GROUPS_PER_THREAD: usize = 4;

fn add(piece: &Piece<'_>, failed: &[u8], outlines: &mut OutlineBuilder) -> Option<()> {
    let [traces, services, names, states] = TEXTS.map(|name| piece.texts(name));
    let (mut traces, mut services) = (Converted::new(traces), Converted::new(services));
    let [mut names, mut states] = [names, states].map(Converted::<Sym>::new);
    let [kind, code, start, end] = NUMBERS.map(|name| piece.numbers(name));
    for at in 0..kind.len() {
        let trace = traces.get(at, |text| Some(outlines.trace(trace_id("", text).ok()?)))?;
        let shared = &mut outlines.shared;
        let span = NewSpan {
            resource: services
                .get(at, |text| Some(shared.resource_of(&[("service.name", str::from_utf8(text).ok()?)])))?,
            name: names.get(at, |text| shared.string_from_utf8(text))?,
            trace_state: states.get(at, |text| shared.string_from_utf8(text))?,
            kind: kind[at] as i32,
            status_code: code[at] as i32,
            start: start[at],
            end: end[at],
            ..NewSpan::default()
        };
        outlines.span(trace, &span, (failed.get(at / 8)? >> (at % 8)) & 1 == 1);
    }
    Some(())
}
