//! Sightings as bytes. They outlive their partitions, so their size decides how many spans a rule can judge within a limit.
//!
//! Each is one record in a sorted set: its key, a serial number, and then its fields. So the records of a key are neighbors,
//! and a key costs nothing beside them. Only the spans of one key are unpacked at a time.

use causet_checkers::history::Value;
use causet_traces::causal::before::{Moment, SpanMoments};
use causet_traces::store::ClockId;
use foldhash::HashMap;
use std::collections::BTreeSet;
use std::hash::Hash;
use std::ops::Bound;
use std::sync::Arc;

/// UTF-8 has neither of these bytes.
const END_OF_PART: u8 = 0xfe;
const END_OF_KEY: u8 = 0xff;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct SpanKey {
    pub trace_id: u128,
    pub span_id: u64,
}

#[derive(Clone)]
pub(super) struct Sighting {
    pub span_id: u64,
    pub service: Arc<str>,
    pub operation: Arc<str>,
    pub moments: SpanMoments,
    /// For `increasing`: a number.
    pub value: Value,
    /// Of a B: spans that started before it whatever the clocks say.
    pub causes: Box<[SpanKey]>,
    /// Whether it is one of the steps of a batch, or stands for several of them.
    pub is_pooled: bool,
    /// Whether it stands for steps that are too few for all messages of their batch.
    pub is_optional: bool,
    /// Whether the recording does not show all of its request: its partners, or its causes.
    pub lacks_relatives: bool,
}

impl Sighting {
    pub(super) fn id(&self) -> SpanKey {
        SpanKey { trace_id: self.moments.trace_id, span_id: self.span_id }
    }
}

/// The spans of one key, in the order in which they were added.
pub(super) struct KeySightings {
    pub key: Vec<String>,
    pub spans: Vec<Sighting>,
}

#[derive(Default)]
pub(super) struct PackedSightings {
    records: BTreeSet<Box<[u8]>>,
    key_count: usize,
    names: Numbering<Arc<str>>,
    clocks: Numbering<ClockId>,
    values: Numbering<Value>,
}

impl PackedSightings {
    pub(super) fn key_count(&self) -> usize {
        self.key_count
    }

    pub(super) fn add(&mut self, key: &[String], span: &Sighting) {
        let mut record = RecordWriter(packed_key(key));
        let is_new = self.records_of(&record.0).next().is_none();
        self.key_count += usize::from(is_new);

        record.0.extend((self.records.len() as u32).to_be_bytes());
        self.pack(span, &mut record);
        self.records.insert(record.0.as_slice().into());
    }

    pub(super) fn merge(&mut self, mut other: Self) {
        for record in std::mem::take(&mut other.records) {
            self.add(&unpacked_key(&record), &other.unpack(&record));
        }
    }

    pub(super) fn of_key(&self, key: &[String]) -> Vec<Sighting> {
        self.records_of(&packed_key(key)).map(|record| self.unpack(record)).collect()
    }

    pub(super) fn each_key(&self) -> impl Iterator<Item = KeySightings> {
        let mut records = self.records.iter().peekable();
        std::iter::from_fn(move || {
            let key = key_of(records.peek().copied()?);
            let own = std::iter::from_fn(|| records.next_if(|record| record.starts_with(key)));
            Some(KeySightings { key: unpacked_key(key), spans: own.map(|record| self.unpack(record)).collect() })
        })
    }

    fn records_of(&self, key: &[u8]) -> impl Iterator<Item = &[u8]> {
        let from_key = self.records.range::<[u8], _>((Bound::Included(key), Bound::Unbounded));
        from_key.map(|record| &**record).take_while(move |record| record.starts_with(key))
    }

    fn pack(&mut self, span: &Sighting, record: &mut RecordWriter) {
        let SpanMoments { trace_id: _, start, end, reply, request } = span.moments;
        record.id(span.id());
        let flags = [reply.is_some(), span.is_pooled, span.is_optional, span.lacks_relatives];
        record.number(flags.into_iter().rfold(0, |bits, flag| bits << 1 | u64::from(flag)));

        // In this order, each time is usually a little after the one before it.
        let mut previous = 0;
        for Moment { clock, earliest, latest } in [request, start, end].into_iter().chain(reply) {
            record.number(self.clocks.number(&clock));
            record.number(earliest.wrapping_sub(previous));
            record.number(latest.wrapping_sub(earliest));
            previous = earliest;
        }

        record.number(self.names.number(&span.service));
        record.number(self.names.number(&span.operation));
        record.number(self.values.number(&span.value));
        span.causes.iter().for_each(|cause| record.id(*cause));
    }

    fn unpack(&self, record: &[u8]) -> Sighting {
        let mut record = RecordReader(&record[key_of(record).len() + size_of::<u32>()..]);
        let SpanKey { trace_id, span_id } = record.id();
        let flags = record.number();
        let [has_reply, is_pooled, is_optional, lacks_relatives] = [0, 1, 2, 3].map(|bit| flags >> bit & 1 == 1);

        let mut earliest = 0_u64;
        let mut moment = || {
            let clock = self.clocks.get(record.number());
            earliest = earliest.wrapping_add(record.number());
            Moment { clock, earliest, latest: earliest.wrapping_add(record.number()) }
        };
        let moments =
            SpanMoments { trace_id, request: moment(), start: moment(), end: moment(), reply: has_reply.then(moment) };

        Sighting {
            span_id,
            moments,
            is_pooled,
            is_optional,
            lacks_relatives,
            service: self.names.get(record.number()),
            operation: self.names.get(record.number()),
            value: self.values.get(record.number()),
            causes: std::iter::from_fn(|| (!record.0.is_empty()).then(|| record.id())).collect(),
        }
    }
}

fn packed_key(key: &[String]) -> Vec<u8> {
    key.iter().flat_map(|part| part.bytes().chain([END_OF_PART])).chain([END_OF_KEY]).collect()
}

fn key_of(record: &[u8]) -> &[u8] {
    record.split_inclusive(|byte| *byte == END_OF_KEY).next().unwrap_or_default()
}

fn unpacked_key(record: &[u8]) -> Vec<String> {
    let parts = key_of(record).split_inclusive(|byte| *byte == END_OF_PART);
    parts.filter_map(|part| Some(String::from_utf8_lossy(part.strip_suffix(&[END_OF_PART])?).into_owned())).collect()
}

/// Small numbers for what many spans share.
#[derive(Default)]
struct Numbering<T> {
    items: Vec<T>,
    numbers: HashMap<T, u64>,
}

impl<T: Clone + Eq + Hash> Numbering<T> {
    fn number(&mut self, item: &T) -> u64 {
        *self.numbers.entry(item.clone()).or_insert_with(|| {
            self.items.push(item.clone());
            self.items.len() as u64 - 1
        })
    }

    fn get(&self, number: u64) -> T {
        self.items[number as usize].clone()
    }
}

struct RecordWriter(Vec<u8>);

impl RecordWriter {
    fn id(&mut self, id: SpanKey) {
        self.0.extend(id.trace_id.to_le_bytes());
        self.0.extend(id.span_id.to_le_bytes());
    }

    /// In LEB128: seven bits in each byte, whose eighth says that more follow.
    fn number(&mut self, mut number: u64) {
        while number >= 0x80 {
            self.0.push(number as u8 | 0x80);
            number >>= 7;
        }
        self.0.push(number as u8);
    }
}

struct RecordReader<'a>(&'a [u8]);

impl RecordReader<'_> {
    fn bytes<const N: usize>(&mut self) -> [u8; N] {
        let (bytes, rest) = self.0.split_first_chunk().expect("a record is read as it was written");
        self.0 = rest;
        *bytes
    }

    fn id(&mut self) -> SpanKey {
        SpanKey { trace_id: u128::from_le_bytes(self.bytes()), span_id: u64::from_le_bytes(self.bytes()) }
    }

    fn number(&mut self) -> u64 {
        match self.bytes() {
            [last @ ..0x80] => last.into(),
            [low] => u64::from(low & 0x7f) | (self.number() << 7),
        }
    }
}
