//! Fressian, the binary notation of Clojure data (github.com/Datomic/fressian/wiki).
//!
//! A stream is a sequence of objects. Each begins with a code, which may contain a small number, a length, or an index
//! into one of two caches: of objects, and of the tags of structures.

use std::rc::Rc;

/// The maximum depth of an object, also through the cache.
const MAX_DEPTH: usize = 100;

/// An object. Floats, bytes and booleans are read, but not kept.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) enum Object {
    #[default]
    Other,
    Int(i64),
    /// A string, a keyword or a symbol, without its namespace.
    Text(Rc<str>),
    /// A list or a set, and its depth.
    List(Rc<[Object]>, usize),
    /// The list of the keys and values of a map, in turn.
    Map(Rc<Object>),
    /// A structure with its tag, and the list of its fields.
    Tagged(Rc<str>, Rc<Object>),
}

impl Object {
    pub(crate) fn items(&self) -> &[Object] {
        match self {
            Self::List(items, _) => items,
            Self::Tagged(_, fields) | Self::Map(fields) => fields.items(),
            _ => &[],
        }
    }

    fn depth(&self) -> usize {
        match self {
            Self::List(_, depth) => *depth,
            Self::Tagged(_, fields) | Self::Map(fields) => fields.depth(),
            _ => 0,
        }
    }
}

/// Reads one object after the other.
pub(crate) struct Objects<'a> {
    bytes: &'a [u8],
    /// The offset of the next byte.
    pub(crate) at: usize,
    cache: Vec<Object>,
    /// Tags, each with its number of fields.
    structures: Vec<(Rc<str>, usize)>,
}

type Read<T> = Result<T, &'static str>;

const CUT_OFF: &str = "the file ends in the middle of an object";
const NOT_UNICODE: &str = "a string that is not Unicode";

impl<'a> Objects<'a> {
    pub(crate) fn new(bytes: &'a [u8]) -> Self {
        Self { bytes, at: 0, cache: Vec::new(), structures: Vec::new() }
    }

    /// The next object; `None` at the end.
    pub(crate) fn next(&mut self) -> Read<Option<Object>> {
        // A footer has a magic number, a length and a checksum.
        while let Some(&code @ (0xcf | 0xfe)) = self.bytes.get(self.at) {
            self.take(if code == 0xcf { 12 } else { 1 })?;
            self.reset();
        }
        (self.at < self.bytes.len()).then(|| self.object(0)).transpose()
    }

    fn reset(&mut self) {
        self.cache.clear();
        self.structures.clear();
    }

    fn take(&mut self, length: usize) -> Read<&'a [u8]> {
        let taken = self.bytes[self.at..].get(..length).ok_or(CUT_OFF)?;
        self.at += length;
        Ok(taken)
    }

    /// A number whose high bits are known, and whose low bytes follow.
    fn packed(&mut self, high: i64, length: usize) -> Read<Object> {
        Ok(Object::Int(self.take(length)?.iter().fold(high, |number, byte| number << 8 | i64::from(*byte))))
    }

    fn count(&mut self, depth: usize) -> Read<usize> {
        match self.object(depth)? {
            Object::Int(count) => usize::try_from(count).map_err(|_| "a negative length"),
            _ => Err("expected a number"),
        }
    }

    fn object(&mut self, depth: usize) -> Read<Object> {
        let (code, depth) = (self.take(1)?[0], depth + 1);
        if depth > MAX_DEPTH {
            return Err("nested too deeply");
        }
        let number = i64::from(code);
        match code {
            0x00..=0x3f => Ok(Object::Int(number)),
            0xff => Ok(Object::Int(-1)),
            0x40..=0x5f => self.packed(number - 0x50, 1),
            0x60..=0x6f => self.packed(number - 0x68, 2),
            0x70..=0x7f => self.packed(number % 4 - 2, 3 + usize::from(code - 0x70) / 4),
            0xf8 => self.packed(0, 8),
            0xf5..=0xf7 | 0xfb | 0xfc => Ok(Object::Other),
            0xf9 | 0xfa => self.take(if code == 0xf9 { 4 } else { 8 }).map(|_| Object::Other),
            0x80..=0x9f | 0xcc => {
                let index = if code == 0xcc { self.count(depth)? } else { usize::from(code - 0x80) };
                self.cache.get(index).cloned().ok_or("a reference to an object that is not in the cache")
            }
            0xcd | 0xce => {
                // An object gets its place before its parts do.
                let place = self.cache.len();
                self.cache.push(Object::Other);
                self.cache[place] = self.object(depth)?;
                if code == 0xcd { Ok(self.cache[place].clone()) } else { self.object(depth) }
            }
            0xd0..=0xe3 => self.string(code, depth),
            0xe4..=0xeb => self.list(usize::from(code - 0xe4), depth),
            0xec | 0xb0..=0xb5 => self.count(depth).and_then(|count| self.list(count, depth)),
            0xed | 0xee => self.closed_list(code == 0xee, depth),
            0xc0 => self.object(depth).map(|pairs| match pairs {
                Object::List(..) => Object::Map(Rc::new(pairs)),
                other => other,
            }),
            0xc1 | 0xc3..=0xc6 | 0xc8 => self.object(depth),
            0xc7 | 0xc9 | 0xca | 0xf1 => self.object(depth).and_then(|_| self.object(depth)),
            0xa0..=0xaf | 0xef | 0xf0 => self.structure(code, depth),
            _ => Err("an unknown code"),
        }
    }

    /// A string or bytes, perhaps in chunks.
    fn string(&mut self, mut code: u8, depth: usize) -> Read<Object> {
        let mut bytes = Vec::new();
        loop {
            let length = match code {
                0xd0..=0xd7 => usize::from(code - 0xd0),
                0xda..=0xe1 => usize::from(code - 0xda),
                0xd8 | 0xd9 | 0xe2 | 0xe3 => self.count(depth)?,
                _ => return Err("expected the next chunk of a string"),
            };
            bytes.extend_from_slice(self.take(length)?);
            match code {
                0xd8 | 0xe2 => code = self.take(1)?[0],
                ..=0xd9 => return Ok(Object::Other),
                // Java encodes each half of a surrogate pair by itself.
                _ => return cesu8::from_cesu8(&bytes).map(|text| Object::Text(text.into())).map_err(|_| NOT_UNICODE),
            }
        }
    }

    fn list(&mut self, count: usize, depth: usize) -> Read<Object> {
        list_of((0..count).map(|_| self.object(depth)).collect::<Read<_>>()?)
    }

    /// A list with a mark at its end; an open one may end with the file.
    fn closed_list(&mut self, is_open: bool, depth: usize) -> Read<Object> {
        let mut items = Vec::new();
        while self.bytes.get(self.at).map_or(!is_open, |code| *code != 0xfd) {
            items.push(self.object(depth)?);
        }
        self.at = (self.at + 1).min(self.bytes.len());
        list_of(items)
    }

    fn structure(&mut self, code: u8, depth: usize) -> Read<Object> {
        let index = match code {
            0xef => {
                let Object::Text(tag) = self.object(depth)? else { return Err("expected the tag of a structure") };
                let fields = self.count(depth)?;
                self.structures.push((tag, fields));
                self.structures.len() - 1
            }
            0xf0 => self.count(depth)?,
            _ => usize::from(code - 0xa0),
        };
        let (tag, fields) = self.structures.get(index).cloned().ok_or("a structure whose tag is not in the cache")?;
        Ok(Object::Tagged(tag, Rc::new(self.list(fields, depth)?)))
    }
}

fn list_of(items: Vec<Object>) -> Read<Object> {
    let depth = 1 + items.iter().map(Object::depth).max().unwrap_or(0);
    if depth > MAX_DEPTH { Err("nested too deeply") } else { Ok(Object::List(items.into(), depth)) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strings_are_decoded_without_loss() {
        let first = |bytes: &[u8]| Objects::new(bytes).next();
        assert_eq!(first(b"\xe0\xed\xa0\xbd\xed\xb8\x80"), Ok(Some(Object::Text("😀".into()))));
        assert_eq!(first(b"\xde\xf0\x9f\x98\x80"), Ok(Some(Object::Text("😀".into()))));
        assert_eq!(first(b"\xdecaf\xe9"), Err(NOT_UNICODE));
    }
}
