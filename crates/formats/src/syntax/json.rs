//! Lenient decoding of ProtoJSON messages with serde, with limited recursion depth.
//!
//! OTLP/JSON is a variant of ProtoJSON, and real exporters deviate further: numbers as strings, strings with invalid
//! Unicode, `null` for defaults, enum names instead of numbers, snake_case names. [`message!`] declares a struct and
//! the names of its fields; unknown fields are skipped. A value of the wrong type is recorded as an error at its
//! position, so that it affects one span and not the whole file.

use super::json_cursor::JsonCursor;
use super::values::small_integer;
use causet_checkers::beginning;
use serde::Deserialize;
use serde::de::{DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use std::borrow::Cow;
use std::cell::Cell;
use std::fmt;
use std::marker::PhantomData;

/// Maximum nesting depth of `AnyValue`. Protobuf libraries accept 100 nested messages, and a map takes three levels, so
/// every accepted value can be written as protobuf and read by other tools.
pub(crate) const MAX_DEPTH: usize = 31;

/// The decoder's nesting depth, and the cell in which it records a value of the wrong type. Such a value is treated as
/// absent.
#[derive(Clone, Copy)]
pub(crate) struct At<'f> {
    /// How many more levels of values may follow.
    levels: usize,
    fault: &'f Cell<Option<&'static str>>,
}

impl<'f> At<'f> {
    /// The top level; errors are recorded in `fault`.
    pub(crate) fn top(fault: &'f Cell<Option<&'static str>>) -> Self {
        Self { levels: MAX_DEPTH, fault }
    }

    /// The top level of values that may come from protobuf, where a list takes only two of the 100 levels.
    pub(crate) fn top_of_stored(fault: &'f Cell<Option<&'static str>>) -> Self {
        Self { levels: 50, fault }
    }

    fn deeper(self) -> Self {
        Self { levels: self.levels - 1, ..self }
    }

    /// Records which type was expected.
    pub(crate) fn expected(self, what: &'static str) {
        self.fault.set(Some(what));
    }
}

/// A value that can be decoded from JSON; `null` is its default. By default, it is a list or an object, whichever of the two
/// functions is implemented, and everything else is recorded as an error.
pub(crate) trait Decode<'de>: Sized + Default {
    /// What is expected where something else is found.
    const EXPECTED: &'static str = "";

    fn decode<D: Deserializer<'de>>(input: D, at: At<'_>) -> Result<Self, D::Error> {
        input.deserialize_any(ListOrObject(at, PhantomData))
    }

    /// The same from a cursor, which is several times faster. `None` for anything that serde has to look at.
    fn scan(_cursor: &mut JsonCursor<'de>) -> Option<Self> {
        None
    }

    fn list<A: SeqAccess<'de>>(mut items: A, at: At<'_>) -> Result<Self, A::Error> {
        while items.next_element::<IgnoredAny>()?.is_some() {}
        at.expected(Self::EXPECTED);
        Ok(Self::default())
    }

    fn object<A: MapAccess<'de>>(mut fields: A, at: At<'_>) -> Result<Self, A::Error> {
        while fields.next_entry::<IgnoredAny, IgnoredAny>()?.is_some() {}
        at.expected(Self::EXPECTED);
        Ok(Self::default())
    }
}

struct ListOrObject<'f, T>(At<'f>, PhantomData<T>);

impl<'de, T: Decode<'de>> ListOrObject<'_, T> {
    fn scalar<E>(self) -> Result<T, E> {
        self.0.expected(T::EXPECTED);
        Ok(T::default())
    }
}

impl<'de, T: Decode<'de>> Visitor<'de> for ListOrObject<'_, T> {
    type Value = T;
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(T::EXPECTED)
    }
    fn visit_unit<E>(self) -> Result<T, E> {
        Ok(T::default())
    }
    fn visit_bool<E>(self, _: bool) -> Result<T, E> {
        self.scalar()
    }
    fn visit_u64<E>(self, _: u64) -> Result<T, E> {
        self.scalar()
    }
    fn visit_i64<E>(self, _: i64) -> Result<T, E> {
        self.scalar()
    }
    fn visit_f64<E>(self, _: f64) -> Result<T, E> {
        self.scalar()
    }
    fn visit_str<E>(self, _: &str) -> Result<T, E> {
        self.scalar()
    }
    fn visit_seq<A: SeqAccess<'de>>(self, items: A) -> Result<T, A::Error> {
        T::list(items, self.0)
    }
    fn visit_map<A: MapAccess<'de>>(self, fields: A) -> Result<T, A::Error> {
        T::object(fields, self.0)
    }
}

/// Passes the depth and the error cell to a nested value.
pub(crate) struct Seed<'f, T> {
    at: At<'f>,
    kind: PhantomData<T>,
}

impl<'f, T> Seed<'f, T> {
    pub(crate) fn at(at: At<'f>) -> Self {
        Self { at, kind: PhantomData }
    }
}

impl<'de, T: Decode<'de>> DeserializeSeed<'de> for Seed<'_, T> {
    type Value = T;
    fn deserialize<D: Deserializer<'de>>(self, input: D) -> Result<T, D::Error> {
        T::decode(input, self.at)
    }
}

/// Text as bytes, so that a string with invalid UTF-8 does not invalidate the whole line.
#[derive(Clone, Debug, Default)]
pub(crate) struct Text<'de>(pub(crate) Cow<'de, [u8]>);

impl Text<'_> {
    pub(crate) fn as_str(&self) -> Cow<'_, str> {
        // The check alone is several times faster.
        str::from_utf8(&self.0).map_or_else(|_| String::from_utf8_lossy(&self.0), Cow::Borrowed)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl<'de> Decode<'de> for Text<'de> {
    #[inline]
    fn scan(cursor: &mut JsonCursor<'de>) -> Option<Self> {
        if cursor.took_null() { Some(Self::default()) } else { cursor.string().map(Self) }
    }

    fn decode<D: Deserializer<'de>>(input: D, at: At<'_>) -> Result<Self, D::Error> {
        struct TextVisitor<'f>(At<'f>);
        impl<'de> Visitor<'de> for TextVisitor<'_> {
            type Value = Text<'de>;
            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a string")
            }
            fn visit_none<E>(self) -> Result<Text<'de>, E> {
                Ok(Text::default())
            }
            fn visit_some<D: Deserializer<'de>>(self, input: D) -> Result<Text<'de>, D::Error> {
                input.deserialize_bytes(self)
            }
            fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Text<'de>, A::Error> {
                while items.next_element::<IgnoredAny>()?.is_some() {}
                self.0.expected("a string");
                Ok(Text::default())
            }
            fn visit_borrowed_bytes<E>(self, bytes: &'de [u8]) -> Result<Text<'de>, E> {
                Ok(Text(Cow::Borrowed(bytes)))
            }
            fn visit_bytes<E>(self, bytes: &[u8]) -> Result<Text<'de>, E> {
                Ok(Text(Cow::Owned(bytes.to_vec())))
            }
        }
        input.deserialize_option(TextVisitor(at))
    }
}

/// A scalar that should be a number or a boolean, in any JSON type.
#[derive(Clone, Debug, Default)]
pub(crate) enum Scalar<'de> {
    #[default]
    Absent,
    Bool(bool),
    Unsigned(u64),
    Signed(i64),
    Float(f64),
    Text(Cow<'de, str>),
    /// A list or an object.
    Other(&'static str),
}

impl Scalar<'_> {
    /// An integer, also if it is written as text or as a float; absent is 0.
    fn integer(&self) -> Option<i128> {
        let integral = |value: f64| (value.fract() == 0.0).then_some(value as i128);
        match self {
            Self::Absent => Some(0),
            Self::Unsigned(value) => Some((*value).into()),
            Self::Signed(value) => Some((*value).into()),
            Self::Float(value) => integral(*value),
            Self::Text(text) => text.parse().ok().or_else(|| text.parse().ok().and_then(integral)),
            Self::Bool(_) | Self::Other(_) => None,
        }
    }

    /// As a 64-bit unsigned integer; absent and empty are 0.
    #[inline]
    pub(crate) fn unsigned(&self) -> Result<u64, String> {
        match self {
            Self::Absent => Ok(0),
            Self::Unsigned(value) => Ok(*value),
            _ => self.as_unsigned(),
        }
    }

    fn as_unsigned(&self) -> Result<u64, String> {
        let value = if matches!(self, Self::Text(text) if text.is_empty()) { Some(0) } else { self.integer() };
        let value = value.and_then(|value| value.try_into().ok());
        value.ok_or_else(|| format!("{self} is not an unsigned 64-bit integer"))
    }

    /// As a 64-bit signed integer; absent is 0.
    pub(crate) fn signed(&self) -> Result<i64, String> {
        let value = self.integer().and_then(|value| value.try_into().ok());
        value.ok_or_else(|| format!("{self} is not a signed 64-bit integer"))
    }

    /// As a 32-bit unsigned integer; absent is 0.
    #[inline]
    pub(crate) fn unsigned_32(&self) -> Result<u32, String> {
        u32::try_from(self.unsigned()?).map_err(|_| format!("{self} does not fit 32 bits"))
    }

    /// As an enum value: a number, or one of `names` or its last word in any case, whose index is the number.
    pub(crate) fn enumeration(&self, names: &[&str]) -> Result<i32, String> {
        if let Self::Text(text) = self
            && let Some(at) = names.iter().position(|name| {
                [*name, name.rsplit('_').next().unwrap_or(name)].iter().any(|name| name.eq_ignore_ascii_case(text))
            })
        {
            return Ok(at as i32);
        }
        let number = self.signed().map_err(|_| format!("{self} is neither a number nor one of {}", names.join(" ")))?;
        i32::try_from(number).map_err(|_| format!("{self} does not fit 32 bits"))
    }

    /// As a float. ProtoJSON writes NaN and infinities as strings.
    pub(crate) fn double(&self) -> Result<f64, String> {
        match self {
            Self::Absent => Ok(0.0),
            Self::Unsigned(value) => Ok(*value as f64),
            Self::Signed(value) => Ok(*value as f64),
            Self::Float(value) => Ok(*value),
            Self::Text(text) => match &**text {
                "NaN" => Ok(f64::NAN),
                "Infinity" => Ok(f64::INFINITY),
                "-Infinity" => Ok(f64::NEG_INFINITY),
                other => other.parse().map_err(|_| format!("{self} is not a number")),
            },
            Self::Bool(_) | Self::Other(_) => Err(format!("{self} is not a number")),
        }
    }

    pub(crate) fn boolean(&self) -> Result<bool, String> {
        match self {
            Self::Bool(value) => Ok(*value),
            Self::Absent => Ok(false),
            Self::Text(text) if text == "true" => Ok(true),
            Self::Text(text) if text == "false" => Ok(false),
            _ => Err(format!("{self} is not a boolean")),
        }
    }
}

impl fmt::Display for Scalar<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Absent => f.write_str("null"),
            Self::Bool(value) => write!(f, "{value}"),
            Self::Unsigned(value) => write!(f, "{value}"),
            Self::Signed(value) => write!(f, "{value}"),
            Self::Float(value) => write!(f, "{value}"),
            Self::Text(text) => write!(f, "{:?}", beginning(text, 40)),
            Self::Other(what) => f.write_str(what),
        }
    }
}

impl<'de> Decode<'de> for Scalar<'de> {
    fn scan(cursor: &mut JsonCursor<'de>) -> Option<Self> {
        match cursor.next() {
            b'"' => cursor.valid_string().map(Self::Text),
            b't' | b'f' => cursor.boolean().map(Self::Bool),
            b'n' => cursor.took_null().then_some(Self::Absent),
            b'0'..=b'9' if let Some((number, length)) = small_integer(&cursor.text[cursor.at..]) => {
                cursor.at += length;
                Some(Self::Unsigned(number.cast_unsigned()))
            }
            _ => {
                let number: serde_json::Number = cursor.number()?;
                let whole = number.as_u64().map(Self::Unsigned).or(number.as_i64().map(Self::Signed));
                whole.or(number.as_f64().map(Self::Float))
            }
        }
    }

    fn decode<D: Deserializer<'de>>(input: D, _: At<'_>) -> Result<Self, D::Error> {
        struct ScalarVisitor;
        impl<'de> Visitor<'de> for ScalarVisitor {
            type Value = Scalar<'de>;
            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a number")
            }
            fn visit_unit<E>(self) -> Result<Scalar<'de>, E> {
                Ok(Scalar::Absent)
            }
            fn visit_bool<E>(self, value: bool) -> Result<Scalar<'de>, E> {
                Ok(Scalar::Bool(value))
            }
            fn visit_u64<E>(self, value: u64) -> Result<Scalar<'de>, E> {
                Ok(Scalar::Unsigned(value))
            }
            fn visit_i64<E>(self, value: i64) -> Result<Scalar<'de>, E> {
                Ok(Scalar::Signed(value))
            }
            fn visit_f64<E>(self, value: f64) -> Result<Scalar<'de>, E> {
                Ok(Scalar::Float(value))
            }
            fn visit_borrowed_str<E>(self, text: &'de str) -> Result<Scalar<'de>, E> {
                Ok(Scalar::Text(Cow::Borrowed(text)))
            }
            fn visit_str<E>(self, text: &str) -> Result<Scalar<'de>, E> {
                Ok(Scalar::Text(Cow::Owned(text.to_owned())))
            }
            fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Scalar<'de>, A::Error> {
                while items.next_element::<IgnoredAny>()?.is_some() {}
                Ok(Scalar::Other("a list"))
            }
            fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<Scalar<'de>, A::Error> {
                while fields.next_entry::<IgnoredAny, IgnoredAny>()?.is_some() {}
                Ok(Scalar::Other("an object"))
            }
        }
        input.deserialize_any(ScalarVisitor)
    }
}

/// A list; `null` is an empty list.
#[derive(Clone, Debug, Default)]
pub(crate) struct List<T>(pub(crate) Vec<T>);

impl<'de, T: Decode<'de>> Decode<'de> for List<T> {
    const EXPECTED: &'static str = "a list";

    fn scan(cursor: &mut JsonCursor<'de>) -> Option<Self> {
        let mut list = Vec::new();
        if !cursor.took_null() {
            cursor.list(|cursor| T::scan(cursor).map(|item| list.push(item)))?;
        }
        Some(Self(list))
    }

    fn list<A: SeqAccess<'de>>(mut items: A, at: At<'_>) -> Result<Self, A::Error> {
        let mut list = Vec::new();
        while let Some(item) = items.next_element_seed(Seed::at(at))? {
            list.push(item);
        }
        Ok(Self(list))
    }
}

/// An object with arbitrary keys, in text order; `null` is an empty object.
#[derive(Clone, Debug, Default)]
pub(crate) struct Entries<'de, T>(pub(crate) Vec<(Cow<'de, str>, T)>);

impl<'de, T: Decode<'de>> Decode<'de> for Entries<'de, T> {
    const EXPECTED: &'static str = "an object";

    fn scan(cursor: &mut JsonCursor<'de>) -> Option<Self> {
        let mut entries = Vec::new();
        let mut has_more = !cursor.took_null() && cursor.begins(*b"{}")?;
        while has_more {
            entries.push((cursor.name()?, T::scan(cursor)?));
            has_more = cursor.has_more(b'}')?;
        }
        Some(Self(entries))
    }

    fn object<A: MapAccess<'de>>(mut fields: A, at: At<'_>) -> Result<Self, A::Error> {
        let mut entries = Vec::new();
        while let Some(name) = fields.next_key::<String>()? {
            entries.push((name.into(), fields.next_value_seed(Seed::at(at))?));
        }
        Ok(Self(entries))
    }
}

/// Anything, skipped without recursion.
impl<'de> Decode<'de> for IgnoredAny {
    fn decode<D: Deserializer<'de>>(input: D, _: At<'_>) -> Result<Self, D::Error> {
        input.deserialize_ignored_any(IgnoredAny)
    }
}

/// What is expected of a field that is repeated.
pub(crate) const ONCE: &str = "each field once";

/// Declares messages: `Name { field: Type = "jsonName" | "other_name", … }`. If a field is repeated, the last value
/// wins, as in ProtoJSON, which is reported; unknown fields are skipped.
macro_rules! message {
    ($($(#[$doc:meta])* $message:ident {
        $($field:ident: $type:ty = $name:literal $(| $alias:literal)*,)*
    })*) => {$(
        $(#[$doc])*
        #[derive(Clone, Debug, Default)]
        pub(crate) struct $message<'de> {
            $(pub(crate) $field: $type,)*
            /// Some messages borrow nothing.
            pub(crate) lifetime: std::marker::PhantomData<&'de ()>,
        }

        impl<'de> $message<'de> {
            /// Scans it, unless it has an unknown field that may not be passed.
            #[inline]
            fn scan_passing(
                cursor: &mut $crate::syntax::json_cursor::JsonCursor<'de>,
                may_pass: impl Fn(&str) -> bool,
            ) -> Option<Self> {
                let is_unknown = |name: &str| !matches!(name, $($name $(| $alias)*)|*) && may_pass(name);
                let mut message = Self::default();
                if !cursor.took_null() {
                    $crate::syntax::json_cursor::object!(
                        cursor,
                        { $($name => message.$field = $crate::syntax::json::Decode::scan(cursor)?),* },
                        cursor.name().filter(|name| is_unknown(name)).and_then(|_| cursor.skip())
                    );
                }
                Some(message)
            }
        }

        impl<'de> $crate::syntax::json::Decode<'de> for $message<'de> {
            const EXPECTED: &'static str = "an object";

            #[inline]
            fn scan(cursor: &mut $crate::syntax::json_cursor::JsonCursor<'de>) -> Option<Self> {
                Self::scan_passing(cursor, |_| true)
            }

            fn object<A: serde::de::MapAccess<'de>>(
                mut fields: A,
                at: $crate::syntax::json::At<'_>,
            ) -> Result<Self, A::Error> {
                #[expect(non_camel_case_types, reason = "named after the fields")]
                #[derive(serde::Deserialize)]
                #[serde(field_identifier)]
                enum Field { $(#[serde(rename = $name $(, alias = $alias)*)] $field,)* #[serde(other)] Unknown }
                let (mut message, mut seen) = (Self::default(), 0_u64);
                while let Some(field) = fields.next_key()? {
                    match field {
                        $(Field::$field => {
                            if seen & 1 << Field::$field as u32 != 0 {
                                at.expected($crate::syntax::json::ONCE);
                            }
                            seen |= 1 << Field::$field as u32;
                            message.$field = fields.next_value_seed($crate::syntax::json::Seed::at(at))?;
                        })*
                        Field::Unknown => { fields.next_value::<serde::de::IgnoredAny>()?; }
                    }
                }
                Ok(message)
            }
        }
    )*};
}
pub(crate) use message;

#[derive(Clone, Debug, Default)]
pub(crate) enum AnyValue<'de> {
    #[default]
    Empty,
    Str(Text<'de>),
    Bool(Scalar<'de>),
    Int(Scalar<'de>),
    Double(Scalar<'de>),
    Bytes(Text<'de>),
    List(Vec<AnyValue<'de>>),
    Map(Vec<KeyValue<'de>>),
    TooDeep,
}

message! {
    ArrayValue { values: List<AnyValue<'de>> = "values", }
    KeyValueList { values: List<KeyValue<'de>> = "values", }
}

message! {
    KeyValue { key: Text<'de> = "key", value: AnyValue<'de> = "value", }
}

impl<'de> KeyValue<'de> {
    pub(crate) fn new(key: Text<'de>, value: AnyValue<'de>) -> Self {
        Self { key, value, lifetime: PhantomData }
    }
}

impl<'de> Decode<'de> for AnyValue<'de> {
    const EXPECTED: &'static str = "an object that names the value's type, such as {\"stringValue\": …}";

    fn decode<D: Deserializer<'de>>(input: D, at: At<'_>) -> Result<Self, D::Error> {
        if at.levels == 0 {
            input.deserialize_ignored_any(IgnoredAny)?;
            return Ok(Self::TooDeep);
        }
        input.deserialize_any(ListOrObject(at, PhantomData))
    }

    fn list<A: SeqAccess<'de>>(mut items: A, at: At<'_>) -> Result<Self, A::Error> {
        while items.next_element::<IgnoredAny>()?.is_some() {}
        at.expected("an object that names the value's type, such as {\"arrayValue\": …}");
        Ok(Self::Empty)
    }

    fn object<A: MapAccess<'de>>(mut fields: A, at: At<'_>) -> Result<Self, A::Error> {
        #[derive(Deserialize)]
        #[serde(field_identifier, rename_all = "camelCase")]
        enum Field {
            #[serde(alias = "string_value")]
            StringValue,
            #[serde(alias = "bool_value")]
            BoolValue,
            #[serde(alias = "int_value")]
            IntValue,
            #[serde(alias = "double_value")]
            DoubleValue,
            #[serde(alias = "bytes_value")]
            BytesValue,
            #[serde(alias = "array_value")]
            ArrayValue,
            #[serde(alias = "kvlist_value")]
            KvlistValue,
            #[serde(other)]
            Unknown,
        }
        let at = at.deeper();
        let mut any = Self::Empty;
        while let Some(field) = fields.next_key()? {
            any = match field {
                Field::StringValue => Self::Str(fields.next_value_seed(Seed::at(at))?),
                Field::BoolValue => Self::Bool(fields.next_value_seed(Seed::at(at))?),
                Field::IntValue => Self::Int(fields.next_value_seed(Seed::at(at))?),
                Field::DoubleValue => Self::Double(fields.next_value_seed(Seed::at(at))?),
                Field::BytesValue => Self::Bytes(fields.next_value_seed(Seed::at(at))?),
                Field::ArrayValue => Self::List(fields.next_value_seed(Seed::<ArrayValue<'de>>::at(at))?.values.0),
                Field::KvlistValue => Self::Map(fields.next_value_seed(Seed::<KeyValueList<'de>>::at(at))?.values.0),
                Field::Unknown => {
                    fields.next_value::<IgnoredAny>()?;
                    any
                }
            };
        }
        Ok(any)
    }
}

/// A message that was decoded from the start of a text.
pub(crate) struct Decoded<T> {
    pub(crate) value: T,
    /// What was expected of a field that was read as absent.
    pub(crate) fault: Cell<Option<&'static str>>,
    /// The number of bytes that the message took.
    pub(crate) length: usize,
}

impl<T> Decoded<T> {
    /// The message, if all of its fields were read.
    pub(crate) fn flawless(&self) -> Result<&T, String> {
        self.fault.get().map_or(Ok(&self.value), |expected| Err(format!("expected {expected}")))
    }
}

impl<'de, T: Decode<'de>> Deserialize<'de> for Decoded<T> {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        let fault = Cell::new(None);
        let value = T::decode(input, At::top(&fault))?;
        Ok(Self { value, fault, length: 0 })
    }
}

#[cfg(test)]
mod tests {
    use super::Scalar;

    #[test]
    fn integers_that_do_not_fit_are_refused() {
        let text = |text: &'static str| Scalar::Text(text.into());
        assert_eq!((text("-9223372036854775808").signed(), text("1e3").signed()), (Ok(i64::MIN), Ok(1000)));
        assert_eq!((text("18446744073709551615").unsigned(), text("").unsigned()), (Ok(u64::MAX), Ok(0)));
        assert!(text("-9223372036854775809").signed().is_err() && text("18446744073709551616").unsigned().is_err());
    }
}
