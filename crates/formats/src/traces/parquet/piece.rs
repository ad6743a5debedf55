//! Some rows of a table with our columns, in which cells that repeat a text share it.

use causet_traces::store::frames::{Column, ColumnTable, PagedColumn};

/// A column of texts, in which a missing one is empty. Rows with the same code have the same text.
#[derive(Default)]
pub(super) struct Texts<'a> {
    /// By code.
    pub texts: Vec<&'a [u8]>,
    /// By row.
    pub codes: Vec<u32>,
}

impl<'a> Texts<'a> {
    #[inline]
    pub(super) fn get(&self, row: usize) -> &'a [u8] {
        self.texts[self.codes[row] as usize]
    }
}

/// Columns of equal length, by their names. Signed numbers are in two's complement.
#[derive(Default)]
pub(super) struct Piece<'a> {
    pub texts: Vec<(&'static str, Texts<'a>)>,
    pub numbers: Vec<(&'static str, Vec<u64>)>,
}

impl<'a> Piece<'a> {
    /// Of the pages of the columns of `like`. The decoder may panic on damaged data.
    pub(super) fn of_pages(like: &ColumnTable<'_>, columns: &'a [PagedColumn]) -> Option<Self> {
        let mut piece = Self::default();
        for ((name, cells), column) in like.iter().zip(columns) {
            match cells {
                Column::U64(_) => piece.numbers.push((name, column.numbers(u64::from_le_bytes)?)),
                Column::U32(_) | Column::I32(_) => {
                    piece.numbers.push((name, column.numbers(|bytes| u32::from_le_bytes(bytes).into())?));
                }
                Column::Text(_) => {
                    let (texts, codes) = column.texts()?;
                    piece.texts.push((name, Texts { texts, codes }));
                }
            }
        }
        Some(piece)
    }

    /// Only neighbors share a text.
    pub(super) fn of_table(table: &'a ColumnTable<'a>) -> Self {
        let mut piece = Self::default();
        for (name, column) in table {
            let numbers = match column {
                Column::U32(numbers) => numbers.iter().map(|&number| number.into()).collect(),
                Column::U64(numbers) => numbers.clone(),
                Column::I32(numbers) => numbers.iter().map(|&number| number.cast_unsigned().into()).collect(),
                Column::Text(cells) => {
                    let mut column = Texts::default();
                    for text in cells.iter().map(|cell| cell.as_deref().unwrap_or_default().as_bytes()) {
                        if column.texts.last().is_none_or(|last| !std::ptr::eq(*last, text) && *last != text) {
                            column.texts.push(text);
                        }
                        column.codes.push(column.texts.len() as u32 - 1);
                    }
                    piece.texts.push((name, column));
                    continue;
                }
            };
            piece.numbers.push((name, numbers));
        }
        piece
    }

    /// A table in which a column is missing, or has another type, was already rejected.
    pub(super) fn texts(&self, name: &str) -> &Texts<'a> {
        &self.texts.iter().find(|(known, _)| *known == name).expect("the name is in COLUMNS").1
    }

    pub(super) fn numbers(&self, name: &str) -> &[u64] {
        &self.numbers.iter().find(|(known, _)| *known == name).expect("the name is in COLUMNS").1
    }
}
