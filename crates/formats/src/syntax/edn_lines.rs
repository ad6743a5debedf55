//! Parses EDN in parallel for as long as each line is one map, as Jepsen writes its histories.
//!
//! Where a form begins depends on all text before it. But if the first line is a whole map, the next one begins at the same level,
//! and so on. The first other line is left to [`Forms`](super::edn_forms::Forms).

use super::edn::{Form, Parser};
use super::strings::Strings;
use crate::stream::at::At;
use crate::stream::in_order::{self, Next};
use crate::stream::lines::{Chunk, each_line};
use causet_checkers::history::Value;
use std::sync::OnceLock;

type Pairs = Vec<(Value, Value)>;

/// The maps at the beginning of a chunk.
#[derive(Default)]
struct Parsed {
    maps: Vec<Map>,
    /// The pairs of all maps. If each had a vector, the thread that frees them would block the allocator of the one that parses.
    pairs: Pairs,
    /// The line after them, if the chunk has one.
    other: Option<At>,
}

struct Map {
    at: At,
    pairs: usize,
}

/// Passes on the maps at the beginning of some lines, in order. Returns the number of bytes that they take.
pub(super) fn leading_maps(lines: Chunk<'_>, nesting: usize, mut take: impl FnMut(At, Pairs) + Send) -> usize {
    let first_other: OnceLock<At> = OnceLock::new();
    let mut store = |parsed: &mut Parsed| {
        let (maps, mut pairs, other) = (parsed.maps.drain(..), parsed.pairs.drain(..), parsed.other.take());
        if first_other.get().is_none() {
            maps.for_each(|map| take(map.at, pairs.by_ref().take(map.pairs).collect()));
            other.into_iter().for_each(|at| _ = first_other.set(at));
        }
    };

    let mut own = Parsed::default();
    let chunks = lines.divided().take_while(|_| first_other.get().is_none());
    in_order::decode_each(
        chunks,
        |chunk, parsed| parse(*chunk, nesting, parsed),
        |next| match next {
            Next::Parts(chunks) => {
                for chunk in chunks {
                    parse(*chunk, nesting, &mut own);
                    store(&mut own);
                }
            }
            Next::Decoded(parsed) => store(parsed),
        },
    );
    first_other.get().map_or(lines.bytes.len(), |other| (other.byte - lines.at.byte) as usize)
}

fn parse(chunk: Chunk<'_>, nesting: usize, into: &mut Parsed) {
    // With shared keywords, the thread that parses and the one that stores would compete for their reference counts.
    let mut keywords = Strings::default();
    for (at, line) in each_line(chunk.at, chunk.bytes) {
        let text = line.trim_ascii_start();
        let mut parser = Parser::new(text, true, 0, &mut keywords);
        parser.max_depth = nesting;

        match parser.form() {
            Ok(Form::Map(pairs)) if matches!(text[0], b'{' | b'#') && parser.consumed() == text.len() => {
                into.maps.push(Map {
                    at: At { byte: at.byte + (line.len() - text.len()) as u64, ..at },
                    pairs: pairs.len(),
                });
                into.pairs.extend(pairs);
            }
            _ => {
                into.other = Some(at);
                return;
            }
        }
    }
}
