//! Finds the values of clients in a message or a record, by their types alone.
//!
//! Clients write `i64`s and texts, while protocols count in unsigned integers. So the values are the signed integers and
//! the words of texts, which includes keys. Bytes are a text if they read as one; otherwise they may carry any value.

use super::codec;
use causet_traces::carried::{ANY, MAX_BYTES, runs};
use serde::de::DeserializeOwned;
use serde::ser::{self, Serialize};
use std::collections::BTreeSet;
use std::fmt::{self, Error};

/// Larger frames are not decoded.
const MAX_FRAME: usize = 64 << 10;

/// The values that were found so far.
#[derive(Default)]
pub struct Values {
    numbers: Vec<i64>,
    words: BTreeSet<String>,
    /// The elements of the innermost sequence, as far as they are bytes, and its length.
    bytes: Vec<u8>,
    length: Option<usize>,
    json: Option<String>,
}

impl Values {
    /// For content that is JSON. Types don't tell values from other numbers there, so the names of the fields are kept.
    pub fn set_json(&mut self, text: String) {
        self.json = Some(text);
    }

    pub(super) fn add_frame<T: Serialize + DeserializeOwned>(&mut self, frame: &[u8]) {
        let decoded = (frame.len() <= MAX_FRAME).then(|| codec::decode::<T>(frame).ok()).flatten();
        if decoded.is_none_or(|(content, _)| content.serialize(&mut *self).is_err()) {
            self.add_text(ANY);
        }
    }

    fn add_text(&mut self, text: &str) {
        for word in text.split_whitespace() {
            match word.parse::<i64>() {
                Ok(number) if number.to_string() == word => self.numbers.push(number),
                _ => drop(self.words.insert(word.to_owned())),
            }
        }
    }

    pub(super) fn add_bytes(&mut self, bytes: &[u8]) {
        let is_text = |text: &&str| !text.contains(|letter: char| letter.is_control() && !letter.is_whitespace());
        let text = (bytes.len() <= MAX_FRAME).then(|| std::str::from_utf8(bytes).ok()).flatten();
        self.add_text(text.filter(is_text).unwrap_or(ANY));
    }

    pub(super) fn text(self) -> String {
        if let Some(json) = self.json {
            return json;
        }
        let word =
            |(first, last): (i64, i64)| if first == last { first.to_string() } else { format!("{first}..{last}") };
        let text = runs(self.numbers).into_iter().map(word).chain(self.words).collect::<Vec<_>>().join(" ");
        if text.len() > MAX_BYTES { ANY.to_owned() } else { text }
    }
}

/// Methods of a serializer that ignore their arguments.
macro_rules! ignored {
    ($($method:ident($($argument:ty),*);)+) => {$(
        fn $method(self $(, _: $argument)*) -> fmt::Result {
            Ok(())
        }
    )+};
}

/// Methods that begin a compound value, and the traits that go through its parts.
macro_rules! compounds {
    ($($begin:ident($($argument:ty),*);)+) => {$(
        fn $begin(self $(, _: $argument)*) -> Result<Self, Error> {
            Ok(self)
        }
    )+};
    ($($kind:ident: $($part:ident($($name:ty)?))+;)+) => {$(
        impl ser::$kind for &mut Values {
            type Ok = ();
            type Error = Error;

            $(fn $part<T: Serialize + ?Sized>(&mut self, $(_: $name,)? part: &T) -> fmt::Result {
                part.serialize(&mut **self)
            })+

            fn end(self) -> fmt::Result {
                Ok(())
            }
        }
    )+};
}

impl ser::Serializer for &mut Values {
    type Ok = ();
    type Error = Error;
    type SerializeSeq = Self;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeMap = Self;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    ignored! {
        serialize_bool(bool); serialize_i8(i8); serialize_i16(i16); serialize_i32(i32); serialize_u16(u16);
        serialize_u32(u32); serialize_u64(u64); serialize_u128(u128); serialize_i128(i128); serialize_f32(f32);
        serialize_f64(f64); serialize_char(char); serialize_none(); serialize_unit();
        serialize_unit_struct(&'static str); serialize_unit_variant(&'static str, u32, &'static str);
    }

    compounds! {
        serialize_tuple(usize); serialize_tuple_struct(&'static str, usize); serialize_map(Option<usize>);
        serialize_struct(&'static str, usize); serialize_tuple_variant(&'static str, u32, &'static str, usize);
        serialize_struct_variant(&'static str, u32, &'static str, usize);
    }

    fn serialize_i64(self, number: i64) -> fmt::Result {
        self.numbers.push(number);
        Ok(())
    }

    fn serialize_u8(self, byte: u8) -> fmt::Result {
        self.bytes.push(byte);
        Ok(())
    }

    fn serialize_str(self, text: &str) -> fmt::Result {
        self.add_text(text);
        Ok(())
    }

    fn serialize_bytes(self, bytes: &[u8]) -> fmt::Result {
        self.collect_seq(bytes)
    }

    fn serialize_seq(self, length: Option<usize>) -> Result<Self, Error> {
        self.bytes.clear();
        self.length = length;
        Ok(self)
    }

    fn serialize_some<T: Serialize + ?Sized>(self, content: &T) -> fmt::Result {
        content.serialize(self)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: &'static str, content: &T) -> fmt::Result {
        content.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        _: u32,
        _: &'static str,
        content: &T,
    ) -> fmt::Result {
        content.serialize(self)
    }

    fn is_human_readable(&self) -> bool {
        false
    }
}

compounds! {
    SerializeTuple: serialize_element();
    SerializeTupleStruct: serialize_field();
    SerializeTupleVariant: serialize_field();
    SerializeMap: serialize_key() serialize_value();
    SerializeStruct: serialize_field(&'static str);
    SerializeStructVariant: serialize_field(&'static str);
}

impl ser::SerializeSeq for &mut Values {
    type Ok = ();
    type Error = Error;

    fn serialize_element<T: Serialize + ?Sized>(&mut self, element: &T) -> fmt::Result {
        element.serialize(&mut **self)
    }

    fn end(self) -> fmt::Result {
        let bytes = std::mem::take(&mut self.bytes);
        // A few bytes are small numbers, such as those of shards.
        let is_data = bytes.len() > 4 || bytes.iter().all(|byte| *byte >= b' ');
        if self.length.take() == Some(bytes.len()) && is_data {
            self.add_bytes(&bytes);
        }
        Ok(())
    }
}
