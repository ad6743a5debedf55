//! Reads only the columns of [outlines](OutlineBuilder), of files that record what the other columns would show.
//!
//! If the spans of a file are distinct and need no repairs, its index has the name of the rules that say so, and the metadata in
//! each marker has a note with a bit for each row that failed. Neither is in the footer, whose keys other programs copy to files
//! with other rows. No file can vouch for a trace that it shares with another, so the ids of such spans are compared here.

use super::index::{Directory, Part};
use super::piece::{Piece, Texts};
use super::rows::{Converted, Owners, RESOURCE_DROPPED, RESOURCE_TEXTS, parse_attributes, resource};
use crate::Reading;
use crate::traces::otlp::json_decode::Sink;
use crate::traces::otlp::json_sink::{span_id, trace_id};
use causet_traces::store::{NewSpan, OUTLINE_RULES, OutlineBuilder, Rows, SpanStore, Sym, trace_key};
use foldhash::{HashMap, HashSet};
use memchr::memmem::{self, Finder};
use std::ops::Range;

const TEXTS: [&str; 4] = ["trace_id", "service_name", "name", "trace_state"];
const NUMBERS: [&str; 4] = ["kind", "status_code", "start_time_unix_nano", "end_time_unix_nano"];
const OF_SHARED_TRACES: [&str; 2] = ["span_id", "links"];
const DROPPED: &str = "dropped_attributes_count";

/// The note of these rows of a sound store.
pub(super) fn note(store: &SpanStore, rows: Range<usize>) -> String {
    let mut failed = vec![0_u8; rows.len().div_ceil(8)];
    rows.enumerate().for_each(|(row, span)| failed[row / 8] |= u8::from(store.span(span).has_failed()) << (row % 8));
    hex::encode(failed)
}

/// What a query needs of outlines.
pub struct OutlineNeeds {
    /// The keys of attributes.
    pub keys: Vec<String>,
    /// Outlines do not show which spans are undecided, so with this there must be none.
    pub needs_outcomes: bool,
}

impl OutlineNeeds {
    pub(super) fn are_met_by(&self, file: &Directory) -> bool {
        file.outline_rules == Some(OUTLINE_RULES) && !(self.needs_outcomes && file.has_undecided)
    }

    pub(super) fn columns(&self, has_shared_traces: bool) -> Vec<&'static str> {
        let mut columns = [TEXTS, NUMBERS].concat();
        if has_shared_traces {
            columns.extend(OF_SHARED_TRACES);
        }
        if !self.keys.is_empty() {
            columns.extend(RESOURCE_TEXTS.into_iter().chain([RESOURCE_DROPPED, "attributes", DROPPED]));
        }
        columns
    }
}

/// Outlines of the rows of several row groups.
pub(super) struct Outlines {
    spans: OutlineBuilder,
    /// Takes the strings, attributes and resources.
    texts: Reading,
    attributes: Option<Projection>,
    /// By the key of each shared trace: its id.
    shared_traces: HashMap<u64, u128>,
    shared_spans: HashSet<(u32, u64)>,
}

impl Outlines {
    /// Most of the rows will be those of `part`.
    pub(super) fn new(needs: &OutlineNeeds, part: &Part) -> Self {
        let rows: usize = part.groups.iter().map(|group| usize::from(group.rows)).sum();
        // Shared traces bring some rows of earlier parts.
        let spans = OutlineBuilder::with_capacity(rows + super::MAX_GROUP_ROWS, part.entries().min(rows));
        let (texts, shared_traces, shared_spans) = Default::default();
        let attributes = (!needs.keys.is_empty()).then(|| Projection::new(&needs.keys));
        Self { spans, texts, attributes, shared_traces, shared_spans }
    }

    /// Adds the rows of the traces for which `membership` says whether they are shared. `None` if a span may be a duplicate or need
    /// a repair, or a cell is malformed.
    pub(super) fn add(
        &mut self,
        piece: &Piece<'_>,
        note: &str,
        has_shared: bool,
        membership: impl Fn(u128) -> Option<bool>,
    ) -> Option<()> {
        let (failed, [ids, services, names, states]) = (hex::decode(note).ok()?, TEXTS.map(|name| piece.texts(name)));
        let (mut traces, mut services) = (Converted::new(ids), Converted::new(services));
        let [mut names, mut states] = [names, states].map(Converted::<Sym>::new);
        let [kind, code, start, end] = NUMBERS.map(|name| piece.numbers(name));
        let shared: Option<[&Texts<'_>; 2]> = has_shared.then(|| OF_SHARED_TRACES.map(|name| piece.texts(name)));
        let mut attributes = self.attributes.as_mut().map(|projection| {
            let resources = Owners::new(piece, RESOURCE_TEXTS, RESOURCE_DROPPED);
            (projection, Converted::new(piece.texts("attributes")), resources, piece.numbers(DROPPED))
        });
        let mut sink = Sink::of_row(&mut self.texts, 0);
        for at in 0..kind.len() {
            let trace = traces.get(at, |text| {
                let id = trace_id("", text).ok()?;
                let Some(is_shared) = membership(id) else { return Some(None) };
                (!is_shared || *self.shared_traces.entry(trace_key(id)).or_insert(id) == id).then_some(())?;
                Some(Some((self.spans.trace(id), is_shared)))
            });
            let Some((trace, is_shared)) = trace? else { continue };
            (start[at] > 0 || end[at] == 0).then_some(())?;
            if is_shared {
                let [span_ids, links] = shared?;
                let is_new = self.shared_spans.insert((trace, span_id("", span_ids.get(at)).ok()?));
                (is_new && memmem::find(links.get(at), ids.get(at)).is_none()).then_some(())?;
            }
            let mut span = NewSpan {
                name: names.get(at, |text| sink.into.spans.string_from_utf8(text))?,
                trace_state: states.get(at, |text| sink.into.spans.string_from_utf8(text))?,
                kind: kind[at] as i32,
                status_code: code[at] as i32,
                start: start[at],
                end: end[at],
                ..NewSpan::default()
            };
            match &mut attributes {
                Some((projection, attributes, resources, dropped)) => {
                    span.resource = resources.of(at, |cells| resource(&mut sink, cells)).ok()?;
                    span.attributes = attributes.get(at, |text| projection.rows(text, &mut sink))?;
                    span.dropped[0] = dropped[at] as u32;
                }
                None => {
                    let of = |text| Some(sink.into.spans.resource_of(&[("service.name", str::from_utf8(text).ok()?)]));
                    span.resource = services.get(at, of)?;
                }
            }
            self.spans.span(trace, &span, (failed.get(at / 8)? >> (at % 8)) & 1 == 1);
        }
        self.texts.skipped.is_empty().then_some(())
    }

    pub(super) fn finish(self) -> SpanStore {
        self.spans.finish(self.texts.spans)
    }
}

/// Takes some attributes out of a cell, without parsing the others.
struct Projection {
    /// For `"key":`. `None` if that text might also be something else than the key.
    finders: Option<Vec<Finder<'static>>>,
    /// By an object with only these attributes.
    known: HashMap<Vec<u8>, Rows>,
    object: Vec<u8>,
}

impl Projection {
    fn new(keys: &[String]) -> Self {
        // No letter follows a closing quote, so a quote before one is escaped, or opens a string.
        let finder = |key: &String| {
            let text = format!("{}:", super::json(key));
            key.starts_with(|first: char| first.is_ascii_alphabetic()).then(|| Finder::new(&text).into_owned())
        };
        Self { finders: keys.iter().map(finder).collect(), known: HashMap::default(), object: Vec::new() }
    }

    fn rows(&mut self, cell: &[u8], sink: &mut Sink<'_>) -> Option<Rows> {
        if self.project(cell).is_none() {
            return Some(sink.attributes(&parse_attributes(cell).ok()?.0));
        }
        if let Some(rows) = self.known.get(&self.object) {
            return Some(*rows);
        }
        let rows = sink.attributes(&parse_attributes(&self.object).ok()?.0);
        self.known.insert(self.object.clone(), rows);
        Some(rows)
    }

    /// Fills the object. `None` for OTLP's form of attributes, and for a list or an escape in a wanted value.
    fn project(&mut self, cell: &[u8]) -> Option<()> {
        (cell.is_empty() || cell[0] == b'{').then_some(())?;
        self.object.clear();
        self.object.push(b'{');
        for finder in self.finders.as_ref()? {
            let Some(start) = finder.find(cell) else { continue };
            matches!(cell[..start].last()?, b'{' | b',').then_some(())?;
            let value = &cell[start + finder.needle().len()..];
            let length = match value.first()? {
                b'"' => memchr::memchr2(b'"', b'\\', &value[1..]).filter(|at| value[at + 1] == b'"')? + 2,
                b'[' => return None,
                _ => memchr::memchr2(b',', b'}', value)?,
            };
            self.object.extend((self.object.len() > 1).then_some(b','));
            self.object.extend(&cell[start..start + finder.needle().len() + length]);
        }
        self.object.push(b'}');
        Some(())
    }
}
