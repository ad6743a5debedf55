//! Decodes OTLP protobuf spans directly into the store, without prost's structs.
//!
//! A span that is damaged or unusual (unknown or repeated fields, invalid ids, text that is not UTF-8, deep values) is
//! left to prost; a test compares both on random and damaged messages.

use causet_traces::store::{
    Any, NewEvent, NewLink, NewSpan, Packed, Part, PositionUnit, Progress, ReadPosition, Rows, StoreBuilder, Sym,
};
use prost::encoding::decode_varint;

/// Maximum nesting depth of values; deeper ones are rare.
const MAX_DEPTH: usize = 8;

/// Stores the span in these bytes, which begin at `offset` in the input. `false` if prost has to decode it; then the store
/// has not changed.
pub(super) fn span(offset: u64, bytes: &[u8], store: &mut StoreBuilder) -> bool {
    let mark = store.mark();
    let stored = Decoder { store, pairs: Vec::new() }.span(offset, bytes).is_some();
    if !stored {
        store.reset(&mark);
    }
    stored
}

/// The rest of a message.
struct Wire<'t>(&'t [u8]);

impl<'t> Wire<'t> {
    #[inline(always)]
    fn varint(&mut self) -> Option<u64> {
        let value;
        (value, self.0) = match self.0 {
            [byte @ ..0x80, rest @ ..] => (u64::from(*byte), rest),
            [low, high @ ..0x80, rest @ ..] => (u64::from(low & 0x7f) | u64::from(*high) << 7, rest),
            mut rest => (decode_varint(&mut rest).ok()?, rest),
        };
        Some(value)
    }

    fn fixed<const N: usize>(&mut self) -> Option<[u8; N]> {
        let (value, rest) = self.0.split_first_chunk()?;
        self.0 = rest;
        Some(*value)
    }

    fn fixed_64(&mut self) -> Option<u64> {
        self.fixed().map(u64::from_le_bytes)
    }

    #[inline(always)]
    fn bytes(&mut self) -> Option<&'t [u8]> {
        let length = usize::try_from(self.varint()?).ok()?;
        let (value, rest) = self.0.split_at_checked(length)?;
        self.0 = rest;
        Some(value)
    }

    /// Passes each field to `field`: its number, its wire type, and the message from its value on.
    fn fields(mut self, mut field: impl FnMut(u32, u32, &mut Self) -> Option<()>) -> Option<()> {
        while !self.0.is_empty() {
            let key = u32::try_from(self.varint()?).ok()?;
            field(key >> 3, key & 7, &mut self)?;
        }
        Some(())
    }
}

// Wire types.
const VARINT: u32 = 0;
const FIXED_64: u32 = 1;
const BYTES: u32 = 2;
const FIXED_32: u32 = 5;

/// Notes that a field was seen. Of several values, prost keeps the last; that is left to it.
fn once(seen: &mut u32, field: u32) -> Option<()> {
    let is_new = *seen & 1 << field == 0;
    *seen |= 1 << field;
    is_new.then_some(())
}

struct Decoder<'s> {
    store: &'s mut StoreBuilder,
    /// Items of the lists and maps that are being read.
    pairs: Vec<(Sym, Packed)>,
}

impl Decoder<'_> {
    fn span(&mut self, offset: u64, bytes: &[u8]) -> Option<()> {
        let mut seen = 0;
        let mut new = NewSpan { position: ReadPosition::new(PositionUnit::Byte, offset), ..NewSpan::default() };
        Wire(bytes).fields(|number, kind, wire| {
            // Events and links are lists; all attributes are read with the first one.
            if !matches!(number, 11 | 13) {
                once(&mut seen, number.min(31))?;
            }
            match (number, kind) {
                (1, BYTES) => new.trace_id = trace_id(wire.bytes()?)?,
                (2, BYTES) => new.id = span_id(wire.bytes()?)?,
                (3, BYTES) => new.trace_state = self.text(wire.bytes()?)?,
                (4, BYTES) => new.parent = span_id(wire.bytes()?)?,
                (5, BYTES) => new.name = self.text(wire.bytes()?)?,
                (6, VARINT) => new.kind = wire.varint()? as i32,
                (7, FIXED_64) => new.start = wire.fixed_64()?,
                (8, FIXED_64) => new.end = wire.fixed_64()?,
                (9, BYTES) => new.attributes = self.attributes(0x4a, bytes, wire, (new.name, new.kind))?,
                (10, VARINT) => new.dropped[0] = wire.varint()? as u32,
                (11, BYTES) => self.event(wire.bytes()?)?,
                (12, VARINT) => new.dropped[1] = wire.varint()? as u32,
                (13, BYTES) => self.link(wire.bytes()?)?,
                (14, VARINT) => new.dropped[2] = wire.varint()? as u32,
                (15, BYTES) => (new.status_code, new.status_message) = self.status(wire.bytes()?)?,
                (16, FIXED_32) => new.flags = u32::from_le_bytes(wire.fixed()?),
                _ => return None,
            }
            Some(())
        })?;
        (new.trace_id != 0 && new.id != 0).then(|| self.store.span(new))
    }

    fn status(&mut self, bytes: &[u8]) -> Option<(i32, Sym)> {
        let (mut seen, mut code, mut message) = (0, 0, Sym::EMPTY);
        Wire(bytes).fields(|number, kind, wire| {
            once(&mut seen, number.min(31))?;
            match (number, kind) {
                (2, BYTES) => message = self.text(wire.bytes()?)?,
                (3, VARINT) => code = wire.varint()? as i32,
                _ => return None,
            }
            Some(())
        })?;
        Some((code, message))
    }

    fn event(&mut self, bytes: &[u8]) -> Option<()> {
        let (mut event, mut seen) = (NewEvent::default(), 0);
        Wire(bytes).fields(|number, kind, wire| {
            once(&mut seen, number.min(31))?;
            match (number, kind) {
                (1, FIXED_64) => event.time = wire.fixed_64()?,
                (2, BYTES) => event.name = self.text(wire.bytes()?)?,
                (3, BYTES) => event.attributes = self.attributes(0x1a, bytes, wire, (event.name, 0))?,
                (4, VARINT) => event.dropped_attributes = wire.varint()? as u32,
                _ => return None,
            }
            Some(())
        })?;
        self.store.event(event);
        Some(())
    }

    fn link(&mut self, bytes: &[u8]) -> Option<()> {
        let (mut link, mut seen) = (NewLink::default(), 0);
        Wire(bytes).fields(|number, kind, wire| {
            once(&mut seen, number.min(31))?;
            match (number, kind) {
                (1, BYTES) => link.trace_id = trace_id(wire.bytes()?)?,
                (2, BYTES) => link.span_id = span_id(wire.bytes()?)?,
                (3, BYTES) => link.trace_state = self.text(wire.bytes()?)?,
                (4, BYTES) => link.attributes = self.attributes(0x22, bytes, wire, (Sym::EMPTY, 0))?,
                (5, VARINT) => link.dropped_attributes = wire.varint()? as u32,
                (6, FIXED_32) => link.flags = u32::from_le_bytes(wire.fixed()?),
                _ => return None,
            }
            Some(())
        })?;
        (link.trace_id != 0 && link.span_id != 0).then(|| self.store.link(link))
    }

    fn text(&mut self, bytes: &[u8]) -> Option<Sym> {
        self.store.string_from_utf8(bytes)
    }

    /// Reads all attributes of `message`, whose rest begins after the key of the first one, the byte `field`.
    #[inline(always)]
    fn attributes(&mut self, field: u8, message: &[u8], wire: &mut Wire<'_>, name: (Sym, i32)) -> Option<Rows> {
        let (rows, length) = self.run(field, &message[message.len() - wire.0.len() - 1..], name)?;
        wire.0 = &wire.0[length - 1..];
        Some(rows)
    }

    /// Reads the attributes at the start of `text`, which begin with `field`. Also returns their length.
    fn run(&mut self, field: u8, text: &[u8], name: (Sym, i32)) -> Option<(Rows, usize)> {
        if text[0] != field {
            return None;
        }
        let (mut progress, mut at) = (self.store.repeated.begin(field, name), 0);
        loop {
            at += self.store.repeated.pass(&mut progress, &text[at..]);
            if text.get(at) != Some(&field) {
                break;
            }
            let mut rest = Wire(&text[at + 1..]);
            let bytes = rest.bytes()?;
            let length = text.len() - rest.0.len() - at;
            let (attribute, head) = self.span_attribute(bytes, &progress)?;
            // Nothing precedes a value without a key.
            let begin = length - bytes.len();
            let head = if head > 0 { [begin, begin + head] } else { [0, 0] };
            self.store.repeated.add(&mut progress, Part { attribute, length, head });
            at += length;
        }
        Some((self.store.finish_list(&progress, &text[..at]), at))
    }

    /// An attribute, and the length of the part before its value, if the key is in it.
    #[inline(always)]
    fn span_attribute(&mut self, bytes: &[u8], progress: &Progress) -> Option<((Sym, Packed), usize)> {
        let Some(((key, _), head)) = self.store.repeated.head(progress, bytes) else {
            // Taken apart, both results stay in registers.
            let ((key, value), head) = self.attribute(bytes, 0)?;
            return Some(((key, value), head));
        };
        let mut rest = Wire(&bytes[head..]);
        let value = rest.bytes()?;
        let text = value.strip_prefix(&[1 << 3 | BYTES as u8]).and_then(|text| {
            let mut rest = Wire(text);
            rest.bytes().filter(|_| rest.0.is_empty())
        });
        let value = match text {
            Some(text) => Any::Str(self.store.value_from_utf8(key, text)?).into(),
            None => self.value(value, 0)?,
        };
        rest.0.is_empty().then_some(((key, value), head))
    }

    /// An attribute, and the length of the part before its value, if the key is in it.
    fn attribute(&mut self, bytes: &[u8], depth: usize) -> Option<((Sym, Packed), usize)> {
        let (mut seen, mut head, mut key, mut value) = (0, 0, Sym::EMPTY, Any::Empty.into());
        Wire(bytes).fields(|number, kind, wire| {
            let has_key = seen != 0;
            once(&mut seen, number.min(31))?;
            match (number, kind) {
                (1, BYTES) => key = self.text(wire.bytes()?)?,
                (2, BYTES) => {
                    head = if has_key { bytes.len() - wire.0.len() } else { 0 };
                    value = self.value(wire.bytes()?, depth)?;
                }
                _ => return None,
            }
            Some(())
        })?;
        Some(((key, value), head))
    }

    fn value(&mut self, bytes: &[u8], depth: usize) -> Option<Packed> {
        let (mut seen, mut value) = (0, Any::Empty.into());
        Wire(bytes).fields(|number, kind, wire| {
            once(&mut seen, 0)?;
            value = match (number, kind) {
                (1, BYTES) => Any::Str(self.text(wire.bytes()?)?).into(),
                (2, VARINT) => Any::Bool(wire.varint()? != 0).into(),
                (3, VARINT) => Any::Int(wire.varint()? as i64).into(),
                (4, FIXED_64) => Any::Double(f64::from_bits(wire.fixed_64()?)).into(),
                (5, BYTES) if depth < MAX_DEPTH => {
                    let item = |decoder: &mut Self, bytes: &[u8]| Some((Sym::EMPTY, decoder.value(bytes, depth + 1)?));
                    Any::List(self.list(wire.bytes()?, item)?).into()
                }
                (6, BYTES) if depth < MAX_DEPTH => {
                    let pair = |decoder: &mut Self, bytes: &[u8]| Some(decoder.attribute(bytes, depth + 1)?.0);
                    Any::Map(self.list(wire.bytes()?, pair)?).into()
                }
                (7, BYTES) => self.store.bytes(wire.bytes()?).into(),
                _ => return None,
            };
            Some(())
        })?;
        Some(value)
    }

    /// Reads the items of an `ArrayValue` or a `KeyValueList`.
    fn list(&mut self, bytes: &[u8], mut item: impl FnMut(&mut Self, &[u8]) -> Option<(Sym, Packed)>) -> Option<Rows> {
        let first = self.pairs.len();
        Wire(bytes).fields(|number, kind, wire| {
            let item = if (number, kind) == (1, BYTES) { item(self, wire.bytes()?)? } else { return None };
            self.pairs.push(item);
            Some(())
        })?;
        let rows = self.store.packed_rows(&self.pairs[first..]);
        self.pairs.truncate(first);
        Some(rows)
    }
}

/// A trace id, which may be 0; nothing if it has another length.
fn trace_id(bytes: &[u8]) -> Option<u128> {
    bytes.try_into().ok().map(u128::from_be_bytes)
}

/// A span id; 0 and nothing mean that there is none.
fn span_id(bytes: &[u8]) -> Option<u64> {
    if bytes.is_empty() { Some(0) } else { bytes.try_into().ok().map(u64::from_be_bytes) }
}
