//! Streams the JSON of Jaeger and Zipkin through serde.
//!
//! Lists are decoded element by element into a [`Sink`], so that documents may have any size, and the spans before a
//! syntax error are kept.

use super::otlp::json_decode::{Sink, damage};
use super::streamed_input::{Input, InputBytes};
use crate::syntax::json_stream::starts_document;
use crate::{Reading, Source};
use serde::de::{DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use std::fmt;
use std::io::{self, Read};
use std::marker::PhantomData;

/// A list whose elements are decoded one by one into the sink.
pub(crate) struct Each<'s, 'a, L> {
    sink: &'s mut Sink<'a>,
    level: PhantomData<L>,
}

/// What the elements of such a list are.
pub(crate) trait Level {
    /// The position's index that counts the elements.
    const INDEX: Option<usize>;
    fn decode<'de, D: Deserializer<'de>>(sink: &mut Sink<'_>, input: D) -> Result<(), D::Error>;
}

/// Creates the level for decoding a list into `sink`.
pub(crate) fn each<'s, 'a, L: Level>(sink: &'s mut Sink<'a>) -> Each<'s, 'a, L> {
    Each { sink, level: PhantomData }
}

impl<'de, L: Level> DeserializeSeed<'de> for Each<'_, '_, L> {
    type Value = ();
    fn deserialize<D: Deserializer<'de>>(self, input: D) -> Result<(), D::Error> {
        input.deserialize_any(self)
    }
}

impl<'de, L: Level> Visitor<'de> for Each<'_, '_, L> {
    type Value = ();
    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
        while map.next_entry::<IgnoredAny, IgnoredAny>()?.is_some() {}
        self.sink.skip("an object where a list was expected".to_owned());
        Ok(())
    }
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a list")
    }
    fn visit_unit<E>(self) -> Result<(), E> {
        Ok(())
    }
    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<(), A::Error> {
        struct Item<'s, 'a, L>(&'s mut Sink<'a>, PhantomData<L>);
        impl<'de, L: Level> DeserializeSeed<'de> for Item<'_, '_, L> {
            type Value = ();
            fn deserialize<D: Deserializer<'de>>(self, input: D) -> Result<(), D::Error> {
                L::decode(self.0, input)
            }
        }
        let mut count = 0;
        loop {
            if let Some(index) = L::INDEX {
                self.sink.place.indices[index] = count;
            }
            if items.next_element_seed(Item::<L>(self.sink, PhantomData))?.is_none() {
                return Ok(());
            }
            count += 1;
        }
    }
}

/// Streams documents in any layout, starting at line `line`; `lists` has the names used in positions. After damage,
/// resumes at the next line that begins a document or an element of one.
pub(crate) fn stream<L: Level>(
    source: &mut Source,
    line: u64,
    lists: &'static [&'static str],
    into: &mut Reading,
) -> io::Result<()> {
    let shared = Input::new(source.offset(), line);
    let mut input = shared.bytes(source);
    let mut first = input.byte()?;
    let mut damaged = false;
    loop {
        // After damage, separators and closing brackets of the damaged document are meaningless.
        let says_nothing = |byte: u8| byte.is_ascii_whitespace() || damaged && b",]}".contains(&byte);
        while first.is_some_and(says_nothing) {
            first = input.byte()?;
        }
        let Some(byte) = first else { return Ok(()) };
        let mut sink = Sink::of_file(into, shared.offset() - 1, shared.line());
        sink.place.lists = lists;
        sink.omits_zero_ids = false;
        sink.input = Some(&shared);
        let mut document = serde_json::Deserializer::from_reader(io::Cursor::new([byte]).chain(&mut input));
        document.disable_recursion_limit();
        let result = L::decode(&mut sink, &mut document);
        drop(document);
        first = match result {
            Ok(()) => input.byte()?,
            Err(error) if error.is_io() => return Err(error.into()),
            Err(error) => {
                into.skipped.push(format!("line {}, byte {}", shared.line(), shared.offset()), damage(&error));
                damaged = true;
                next_document_start(&mut input)?
            }
        };
    }
}

/// Skips to the next line that begins a document, and returns its first byte.
fn next_document_start(input: &mut InputBytes<'_, impl Read>) -> io::Result<Option<u8>> {
    let mut at_line_start = false;
    while let Some(byte) = input.byte()? {
        if at_line_start && starts_document(byte) {
            return Ok(Some(byte));
        }
        at_line_start = byte == b'\n';
    }
    Ok(None)
}
