//! Decodes a row group as our writer encodes it, and keeps its dictionaries: a data frame would repeat each text in every row,
//! and most columns have only a few. Anything unusual is left to the general decoder, which also says what is wrong.

use super::piece::{Piece, Texts};
use super::{COLUMNS, Cells, MAX_GROUP_ROWS};
use crate::store::frames::MOST_REPEATED;
use polars_parquet::parquet::compression::DecompressionContext;
use polars_parquet::parquet::encoding::Encoding;
use polars_parquet::parquet::encoding::hybrid_rle::HybridRleDecoder;
use polars_parquet::parquet::page::{CompressedPage, DataPage, DictPage, Page, split_buffer};
use polars_parquet::read::{ColumnChunkMetadata, PageReader, PhysicalType, decompress, read_metadata};
use std::io::Cursor;
use std::ops::Range;

/// The decompressed pages of each of the [`COLUMNS`].
pub(super) struct Pages {
    rows: usize,
    chunks: Vec<Chunk>,
}

struct Chunk {
    dictionary: Option<DictPage>,
    pages: Vec<DataPage>,
}

impl Pages {
    /// Of a file with one row group. The decoder may panic on damaged data.
    pub(super) fn read(file: &[u8]) -> Option<Self> {
        let metadata = read_metadata(&mut Cursor::new(file)).ok()?;
        let [group] = &metadata.row_groups[..] else { return None };
        let mut context = DecompressionContext::Unset;
        let chunk = |(name, cells): &(&str, Cells)| {
            let &[at] = group.columns_idxs_under_root_iter(name)? else { return None };
            let column = &group.parquet_columns()[at];
            let expected = match cells {
                Cells::U32(_) | Cells::I32(_) => PhysicalType::Int32,
                Cells::U64(_) => PhysicalType::Int64,
                Cells::Text(_) | Cells::Interned(_) | Cells::Owner(_) => PhysicalType::ByteArray,
            };
            let levels = &column.descriptor().descriptor;
            (column.physical_type() == expected && (levels.max_rep_level, levels.max_def_level) == (0, 1))
                .then_some(())?;
            let chunk = Chunk::read(file, column, &mut context)?;
            (chunk.pages.iter().map(DataPage::num_values).sum::<usize>() == group.num_rows()).then_some(chunk)
        };
        let rows = Some(group.num_rows()).filter(|rows| *rows <= MAX_GROUP_ROWS)?;
        Some(Self { rows, chunks: COLUMNS.iter().map(chunk).collect::<Option<_>>()? })
    }

    /// The cells. The decoder may panic on damaged data.
    pub(super) fn piece(&self) -> Option<Piece<'_>> {
        let mut piece = Piece::default();
        for ((name, cells), chunk) in COLUMNS.iter().zip(&self.chunks) {
            match cells {
                Cells::U64(_) => piece.numbers.push((name, chunk.numbers(u64::from_le_bytes)?)),
                Cells::U32(_) | Cells::I32(_) => {
                    piece.numbers.push((name, chunk.numbers(|bytes| u32::from_le_bytes(bytes).into())?));
                }
                Cells::Text(_) | Cells::Interned(_) | Cells::Owner(_) => {
                    let (texts, codes) = chunk.coded(byte_arrays)?;
                    let longest = texts.iter().map(|text| text.len()).max().unwrap_or(0);
                    (longest.saturating_mul(self.rows) <= MOST_REPEATED).then_some(())?;
                    piece.texts.push((name, Texts { texts, codes }));
                }
            }
        }
        Some(piece)
    }
}

impl Chunk {
    fn read(file: &[u8], column: &ColumnChunkMetadata, context: &mut DecompressionContext) -> Option<Self> {
        let Range { start, end } = column.byte_range();
        let stored = file.get(start as usize..end as usize)?.to_vec();
        let mut reader = PageReader::new(Cursor::new(stored.into()), column, Vec::new(), MOST_REPEATED);
        let dictionary = reader.read_dict().ok()?.map(|page| Ok(CompressedPage::Dict(page)));
        let (mut chunk, mut bytes) = (Self { dictionary: None, pages: Vec::new() }, 0);
        for page in dictionary.into_iter().chain(reader) {
            match decompress(page.ok()?, &mut Vec::new(), context).ok()? {
                Page::Dict(page) if chunk.dictionary.is_none() => chunk.dictionary = Some(page),
                Page::Dict(_) => return None,
                Page::Data(page) => {
                    bytes += page.buffer().len();
                    (bytes <= MOST_REPEATED).then(|| chunk.pages.push(page))?;
                }
            }
        }
        Some(chunk)
    }

    fn numbers<const N: usize>(&self, number: impl Fn([u8; N]) -> u64) -> Option<Vec<u64>> {
        let (numbers, codes) = self.coded(|bytes, count, to| {
            to.extend(bytes.as_chunks().0.get(..count)?.iter().map(|bytes| number(*bytes)));
            Some(())
        })?;
        Some(codes.into_iter().map(|code| numbers[code as usize]).collect())
    }

    /// The values, and the position of each row's among them. Null is the default value. `plain` decodes a number of values.
    fn coded<'a, T: Default>(
        &'a self,
        plain: impl Fn(&'a [u8], usize, &mut Vec<T>) -> Option<()>,
    ) -> Option<(Vec<T>, Vec<u32>)> {
        let (mut values, mut codes) = (Vec::new(), Vec::new());
        if let Some(page) = &self.dictionary {
            plain(&page.buffer, page.num_values, &mut values)?;
        }
        let null = values.len() as u32;
        values.push(T::default());
        for page in &self.pages {
            let parts = split_buffer(page).ok().filter(|_| page.definition_level_encoding() == Encoding::Rle)?;
            let levels = runs(parts.def, 1, page.num_values())?;
            let count = levels.iter().filter(|level| **level != 0).count();
            let present = match page.encoding() {
                _ if count == 0 => Vec::new(),
                Encoding::Plain => {
                    let first = values.len() as u32;
                    plain(parts.values, count, &mut values)?;
                    (first..values.len() as u32).collect()
                }
                Encoding::RleDictionary => {
                    let (bits, packed) = parts.values.split_first().filter(|(bits, _)| **bits <= 32)?;
                    runs(packed, *bits, count).filter(|codes| codes.iter().fold(0, |a, b| a.max(*b)) < null)?
                }
                _ => return None,
            };
            match count {
                0 => codes.resize(codes.len() + levels.len(), null),
                _ if count == levels.len() => codes.extend(present),
                _ => {
                    let mut present = present.into_iter();
                    codes.extend(
                        levels.iter().map(|level| (*level != 0).then(|| present.next()).flatten().unwrap_or(null)),
                    );
                }
            }
        }
        Some((values, codes))
    }
}

/// Exactly so many numbers in Parquet's mix of runs and packed bits.
fn runs(bytes: &[u8], bits: u8, count: usize) -> Option<Vec<u32>> {
    HybridRleDecoder::new(bytes, bits.into(), count).collect().ok().filter(|numbers| numbers.len() == count)
}

/// Each follows its length.
fn byte_arrays<'a>(mut bytes: &'a [u8], count: usize, to: &mut Vec<&'a [u8]>) -> Option<()> {
    to.reserve(count.min(MAX_GROUP_ROWS) + 1);
    for _ in 0..count {
        let (length, rest) = bytes.split_first_chunk()?;
        let (text, rest) = rest.split_at_checked(u32::from_le_bytes(*length) as usize)?;
        to.push(text);
        bytes = rest;
    }
    Some(())
}
