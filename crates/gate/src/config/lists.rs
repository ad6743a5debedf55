//! Lists in `causet.toml`: a single string or table counts as a list of one.

use serde::de::value::{MapAccessDeserializer, StrDeserializer};
use serde::de::{Deserialize, Deserializer, Error, MapAccess, SeqAccess, Visitor};
use std::fmt;
use std::marker::PhantomData;
use toml::Spanned;

/// An item that may be written without a list around it.
pub trait Item<'de>: Deserialize<'de> {
    /// What the file may have, for error messages.
    const EXPECTED: &'static str = "a table or a list of tables";
}

impl Item<'_> for String {
    const EXPECTED: &'static str = "a string or a list";
}

/// A value of the file. The position of a single item is only known if it is deserialized as [`Spanned`].
enum Items<T> {
    One(T),
    Many(Vec<Spanned<T>>),
}

impl<'de, T: Item<'de>> Deserialize<'de> for Items<T> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        struct Either<T>(PhantomData<T>);
        impl<'de, T: Item<'de>> Visitor<'de> for Either<T> {
            type Value = Items<T>;
            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(T::EXPECTED)
            }
            fn visit_str<E: Error>(self, text: &str) -> Result<Items<T>, E> {
                T::deserialize(StrDeserializer::new(text)).map(Items::One)
            }
            fn visit_map<A: MapAccess<'de>>(self, table: A) -> Result<Items<T>, A::Error> {
                T::deserialize(MapAccessDeserializer::new(table)).map(Items::One)
            }
            fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Items<T>, A::Error> {
                let mut items = Vec::new();
                while let Some(item) = list.next_element()? {
                    items.push(item);
                }
                Ok(Items::Many(items))
            }
        }
        from.deserialize_any(Either(PhantomData))
    }
}

/// Reads one item or a list of them, with their positions.
pub fn spanned<'de, D: Deserializer<'de>, T: Item<'de>>(from: D) -> Result<Vec<Spanned<T>>, D::Error> {
    let found = Spanned::<Items<T>>::deserialize(from)?;
    let span = found.span();
    Ok(match found.into_inner() {
        Items::One(item) => vec![Spanned::new(span, item)],
        Items::Many(items) => items,
    })
}

/// Reads one item or a list of them.
pub fn list<'de, D: Deserializer<'de>, T: Item<'de>>(from: D) -> Result<Vec<T>, D::Error> {
    Ok(spanned(from)?.into_iter().map(Spanned::into_inner).collect())
}
