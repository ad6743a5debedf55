//! Finds where records in JSON, EDN or JavaScript notation begin and end, without parsing them.

/// The positions in a line at which a record, or a list of records, may begin.
pub(crate) fn openings(line: &[u8]) -> impl Iterator<Item = usize> {
    memchr::memchr2_iter(b'{', b'[', line).filter(move |at| {
        let next = line[at + 1..].trim_ascii_start().first();
        match line[*at] {
            b'{' => matches!(next, None | Some(b'"' | b':')),
            _ => matches!(next, None | Some(b'{')),
        }
    })
}

/// The number of brackets that are open.
#[derive(Clone, Copy, Default)]
pub(crate) struct Depth(usize);

impl Depth {
    pub(crate) fn is_open(self) -> bool {
        self.0 > 0
    }

    /// Follows the brackets of a text, and returns the length up to the one that closes the last. No string spans lines.
    pub(crate) fn end_in(&mut self, text: &[u8]) -> Option<usize> {
        let (mut quote, mut is_escaped) = (None, false);
        for (at, &byte) in text.iter().enumerate() {
            match (quote, byte) {
                (_, b'\n') => quote = None,
                (Some(_), _) if std::mem::take(&mut is_escaped) => {}
                (Some(_), b'\\') => is_escaped = true,
                (Some(open), _) if open == byte => quote = None,
                (None, b'"' | b'\'' | b'`') => quote = Some(byte),
                (None, b'{' | b'[') => self.0 += 1,
                (None, b'}' | b']') => {
                    self.0 = self.0.saturating_sub(1);
                    if self.0 == 0 {
                        return Some(at + 1);
                    }
                }
                _ => {}
            }
        }
        None
    }
}
