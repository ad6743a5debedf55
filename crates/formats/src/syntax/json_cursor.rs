//! A cursor over JSON text for readers that expect a certain form.
//!
//! Every method returns `None` for anything but that form: malformed text, a value of another type, and also valid but
//! unusual text. The caller then starts again with serde, which reports what is wrong.

use serde::de::IgnoredAny;
use std::borrow::Cow;

/// A position in JSON text.
pub(crate) struct JsonCursor<'t> {
    pub(crate) text: &'t [u8],
    pub(crate) at: usize,
}

/// The same byte eight times.
const fn repeated(byte: u8) -> u64 {
    u64::from_le_bytes([byte; 8])
}

/// Sets the highest bit of the first byte that is 0, and perhaps of bytes after it.
fn first_zero(word: u64) -> u64 {
    word.wrapping_sub(repeated(1)) & !word & repeated(0x80)
}

/// The length of the text before the first quote, backslash or control character.
#[inline]
pub(super) fn plain_length(text: &[u8]) -> usize {
    let mut at = 0;
    while let Some(chunk) = text[at..].first_chunk::<8>() {
        let word = u64::from_le_bytes(*chunk);
        // With this bit changed, the quote and all control characters are less than `!`, and nothing else is.
        let quote_or_control = (word ^ repeated(2)).wrapping_sub(repeated(b'!')) & !word & repeated(0x80);
        let end = quote_or_control | first_zero(word ^ repeated(b'\\'));
        if end != 0 {
            return at + end.trailing_zeros() as usize / 8;
        }
        at += 8;
    }
    let is_end = |byte: &u8| *byte == b'"' || *byte == b'\\' || *byte < b' ';
    text[at..].iter().position(is_end).map_or(text.len(), |length| at + length)
}

/// The number that eight digits form.
#[inline(always)]
pub(super) fn eight_digits(text: &[u8; 8]) -> Option<u64> {
    let digits = u64::from_le_bytes(*text) ^ repeated(b'0');
    if (digits.wrapping_add(repeated(0x76)) | digits) & repeated(0x80) != 0 {
        return None;
    }
    // Neighbors are combined: digits to pairs, pairs to fours, fours to the number.
    let pairs = digits.wrapping_mul(2561) >> 8 & 0x00ff_00ff_00ff_00ff;
    let fours = pairs.wrapping_mul(6_553_601) >> 16 & 0x0000_ffff_0000_ffff;
    Some(fours.wrapping_mul(42_949_672_960_001) >> 32)
}

/// The number that eight hexadecimal digits form.
#[inline]
pub(crate) fn eight_hex_digits(text: &[u8; 8]) -> Option<u32> {
    let word = u64::from_le_bytes(*text);
    // Adding sets the highest bit of bytes that are at least `first`, and, without the bit, at most `last`.
    let within = |word: u64, first: u8, last: u8| {
        word.wrapping_add(repeated(0x80 - first)) & !word.wrapping_add(repeated(0x7f - last)) & repeated(0x80)
    };
    let letters = within(word | repeated(0x20), b'a', b'f');
    if word & repeated(0x80) != 0 || within(word, b'0', b'9') | letters != repeated(0x80) {
        return None;
    }
    let digits = (word & repeated(0x0f)) + (letters >> 7) * 9;
    // Neighbors are combined: digits to bytes, and bytes to pairs.
    let bytes = (digits << 4 | digits >> 8) & 0x00ff_00ff_00ff_00ff;
    let pairs = (bytes | bytes >> 8) & 0x0000_ffff_0000_ffff;
    Some(((pairs | pairs >> 16) as u32).swap_bytes())
}

/// Reads an object: `object!(cursor, { "name" => action, … })` runs the action of each field, which consumes the value.
/// Returns `None` from the function for any other name, and for a repeated one: of several values, serde keeps the last.
///
/// A last argument may consume another field instead, with its name.
///
/// After each field, the next name of the list is expected first, so that objects in this order are read fastest.
macro_rules! object {
    ($cursor:ident, { $($name:expr => $action:expr),+ $(,)? }) => {
        $crate::syntax::json_cursor::object!($cursor, { $($name => $action),+ }, None::<()>)
    };
    ($cursor:ident, { $($name:expr => $action:expr),+ $(,)? }, $other:expr) => {{
        let (mut seen, mut more) = (0u32, $cursor.begins(*b"{}")?);
        while more {
            let (before, mut field) = (seen, 1u32);
            $(
                if more && $cursor.named($name) {
                    if seen & field != 0 {
                        return None;
                    }
                    $action;
                    seen |= field;
                    more = $cursor.has_more(b'}')?;
                }
                field <<= 1;
            )+
            let _ = field;
            if seen == before {
                $other?;
                more = $cursor.has_more(b'}')?;
            }
        }
    }};
}
pub(crate) use object;

impl<'t> JsonCursor<'t> {
    /// The next byte that is not white space; 0 at the end. It is not consumed.
    #[inline(always)]
    pub(crate) fn next(&mut self) -> u8 {
        self.text.get(self.at).copied().filter(|byte| *byte > b' ').unwrap_or_else(|| self.after_space())
    }

    #[cold]
    fn after_space(&mut self) -> u8 {
        while let Some(&byte) = self.text.get(self.at) {
            if !matches!(byte, b' ' | b'\t' | b'\n' | b'\r') {
                return byte;
            }
            self.at += 1;
        }
        0
    }

    /// Consumes this byte, if it is next. Branches are faster here than arithmetic: the processor predicts the position.
    #[inline(always)]
    fn took(&mut self, byte: u8) -> bool {
        match self.text.get(self.at) {
            Some(&next) if next == byte => self.at += 1,
            Some(..=b' ') if self.after_space() == byte => self.at += 1,
            _ => return false,
        }
        true
    }

    #[inline]
    fn expect(&mut self, byte: u8) -> Option<()> {
        self.took(byte).then_some(())
    }

    /// Consumes this text, if it is next, without white space in it.
    #[inline]
    pub(crate) fn took_text(&mut self, text: &[u8]) -> bool {
        let is_next = self.text[self.at..].starts_with(text);
        if is_next {
            self.at += text.len();
        }
        is_next
    }

    /// A string without escapes.
    #[inline(always)]
    fn plain_string(&mut self) -> Option<&'t [u8]> {
        self.expect(b'"')?;
        let rest = &self.text[self.at..];
        let length = plain_length(rest);
        (rest.get(length) == Some(&b'"')).then(|| {
            self.at += length + 1;
            &rest[..length]
        })
    }

    /// A string; it may be invalid UTF-8.
    #[inline(always)]
    pub(crate) fn string(&mut self) -> Option<Cow<'t, [u8]>> {
        let start = self.at;
        if let Some(text) = self.plain_string() {
            return Some(Cow::Borrowed(text));
        }
        self.at = start;
        self.escaped_string().map(|text| Cow::Owned(text.into_bytes()))
    }

    #[cold]
    fn escaped_string(&mut self) -> Option<String> {
        self.expect(b'"')?;
        let start = self.at - 1;
        loop {
            self.at += plain_length(&self.text[self.at..]);
            match self.text.get(self.at)? {
                b'"' => break,
                b'\\' => self.at += 2,
                _ => return None,
            }
            self.text.get(self.at)?;
        }
        self.at += 1;
        serde_json::from_slice(&self.text[start..self.at]).ok()
    }

    /// The digits of an integer, which may be in quotes, and whether it is negative.
    #[inline(always)]
    fn digits(&mut self) -> Option<(bool, u64)> {
        // Most are kinds, flags and codes.
        let digit = |byte: u8| u64::from(byte - b'0');
        let (value, length) = match self.text[self.at..] {
            [a @ b'0'..=b'9', b',' | b'}', ..] => (digit(a), 1),
            [a @ b'1'..=b'9', b @ b'0'..=b'9', c @ b'0'..=b'9', b',', ..] => {
                (100 * digit(a) + 10 * digit(b) + digit(c), 3)
            }
            _ => return self.any_digits(),
        };
        self.at += length;
        Some((false, value))
    }

    /// Nanoseconds since the Unix epoch. They have 19 digits until the year 2286; after that, this will be a little slower.
    #[inline(always)]
    pub(crate) fn time(&mut self) -> Option<u64> {
        if let Some([b'"', digits @ .., b'"']) = self.text[self.at..].first_chunk::<21>()
            && let ([high, middle], _) = digits.as_chunks()
            && let Some(high @ 10_000_000..) = eight_digits(high)
            && let Some(middle) = eight_digits(middle)
            && let Some(low) = digits.last_chunk().and_then(eight_digits)
        {
            self.at += 21;
            return Some((high * 100_000_000 + middle) * 1000 + low % 1000);
        }
        self.unsigned()
    }

    fn any_digits(&mut self) -> Option<(bool, u64)> {
        let quoted = self.took(b'"');
        let negative = self.text.get(self.at) == Some(&b'-');
        self.at += usize::from(negative);
        let (mut value, mut length) = (0u64, 0);
        let digits = &self.text[self.at..];
        while length < 16
            && let Some(eight) = digits[length..].first_chunk().and_then(eight_digits)
        {
            value = value * 100_000_000 + eight;
            length += 8;
        }
        while let Some(digit) = digits.get(length).map(|byte| byte.wrapping_sub(b'0')).filter(|digit| *digit < 10) {
            value = value.wrapping_mul(10).wrapping_add(u64::from(digit));
            length += 1;
        }
        // With up to 19 digits, nothing overflows.
        if length == 0 || length > 19 || (digits[0] == b'0' && length > 1) {
            return None;
        }
        self.at += length;
        if !quoted && self.took_text(b".0") {
            // As a double, a time would lose its last digits.
            self.at += self.text[self.at..].iter().take_while(|byte| **byte == b'0').count();
        }
        let end = *self.text.get(self.at)?;
        self.at += usize::from(quoted);
        let ended = if quoted { end == b'"' } else { matches!(end, b',' | b'}' | b']' | b' ' | b'\n' | b'\r' | b'\t') };
        ended.then_some((negative, value))
    }

    pub(crate) fn unsigned(&mut self) -> Option<u64> {
        self.digits().filter(|(negative, _)| !negative).map(|(_, value)| value)
    }

    pub(crate) fn signed(&mut self) -> Option<i64> {
        let (negative, value) = self.digits()?;
        let value = i64::try_from(value).ok()?;
        Some(if negative { -value } else { value })
    }

    pub(crate) fn unsigned_32(&mut self) -> Option<u32> {
        self.unsigned()?.try_into().ok()
    }

    /// An enum's number, which is not negative.
    pub(crate) fn enumeration(&mut self) -> Option<i32> {
        self.unsigned_32()?.try_into().ok()
    }

    /// A number that is not in quotes.
    pub(crate) fn number<N: serde::Deserialize<'t>>(&mut self) -> Option<N> {
        self.next();
        let rest = &self.text[self.at..];
        let is_part = |byte: &u8| byte.is_ascii_digit() || matches!(byte, b'-' | b'+' | b'.' | b'e' | b'E');
        let length = rest.iter().position(|byte| !is_part(byte))?;
        self.at += length;
        serde_json::from_slice(&rest[..length]).ok()
    }

    pub(crate) fn boolean(&mut self) -> Option<bool> {
        self.next();
        if self.took_text(b"true") { Some(true) } else { self.took_text(b"false").then_some(false) }
    }

    #[inline]
    pub(crate) fn took_null(&mut self) -> bool {
        self.next() == b'n' && self.took_text(b"null")
    }

    /// A string that is valid UTF-8.
    #[inline]
    pub(crate) fn valid_string(&mut self) -> Option<Cow<'t, str>> {
        match self.string()? {
            Cow::Borrowed(bytes) => str::from_utf8(bytes).ok().map(Cow::Borrowed),
            Cow::Owned(bytes) => String::from_utf8(bytes).ok().map(Cow::Owned),
        }
    }

    /// The name of any field. It consumes the colon too.
    #[inline]
    pub(crate) fn name(&mut self) -> Option<Cow<'t, str>> {
        let name = self.valid_string()?;
        self.expect(b':').map(|()| name)
    }

    /// Passes any value, as serde ignores one; returns its text.
    pub(crate) fn skip(&mut self) -> Option<&'t [u8]> {
        self.next();
        let rest = &self.text[self.at..];
        let mut values = serde_json::Deserializer::from_slice(rest).into_iter::<IgnoredAny>();
        values.next()?.ok()?;
        let length = values.byte_offset();
        self.at += length;
        Some(&rest[..length])
    }

    /// Begins an object or a list with these brackets; whether it has anything in it.
    #[inline]
    pub(crate) fn begins(&mut self, [open, close]: [u8; 2]) -> Option<bool> {
        self.expect(open)?;
        Some(!self.took(close))
    }

    /// Whether another field or item follows; otherwise, this bracket has ended the object or list.
    #[inline]
    pub(crate) fn has_more(&mut self, close: u8) -> Option<bool> {
        if self.took(b',') { Some(true) } else { self.expect(close).map(|()| false) }
    }

    /// Consumes the name of a field and the colon, if it is this name.
    #[inline(always)]
    pub(crate) fn named(&mut self, name: &str) -> bool {
        self.next();
        let rest = self.text[self.at..].strip_prefix(b"\"").and_then(|rest| rest.strip_prefix(name.as_bytes()));
        let is_next = rest.is_some_and(|rest| rest.starts_with(b"\":"));
        if is_next {
            self.at += name.len() + 3;
        }
        is_next
    }

    /// An id with exactly so many hexadecimal digits, a multiple of 8.
    #[inline(always)]
    pub(crate) fn id(&mut self, length: usize) -> Option<u128> {
        self.expect(b'"')?;
        let (digits, rest) = self.text[self.at..].split_at_checked(length)?;
        let (parts, _) = digits.as_chunks();
        let id = parts.iter().try_fold(0, |id, part| Some(id << 32 | u128::from(eight_hex_digits(part)?)))?;
        self.at += length + 1;
        (rest.first() == Some(&b'"')).then_some(id)
    }

    /// A list: `item` consumes each element.
    pub(crate) fn list(&mut self, mut item: impl FnMut(&mut Self) -> Option<()>) -> Option<()> {
        let mut more = self.begins(*b"[]")?;
        while more {
            item(self)?;
            more = self.has_more(b']')?;
        }
        Some(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plain_text_ends_at_each_special_character() {
        for length in 0..40 {
            for end in ['"', '\\', '\n', '\0', '\u{1f}'] {
                let text = [
                    "é~ \u{7f}x!#[]".repeat(5).as_bytes()[..length].to_vec(),
                    vec![end as u8],
                    b"\"rest of it".to_vec(),
                ];
                assert_eq!(plain_length(&text.concat()), length, "{end:?}");
            }
            assert_eq!(plain_length(&vec![b'a'; length]), length);
        }
    }

    #[test]
    fn ids_have_only_hexadecimal_digits() {
        for byte in 0..=u8::MAX {
            for at in 0..16 {
                let mut text = *b"\"0123456789aBcDeF\"";
                text[at + 1] = byte;
                let expected = std::str::from_utf8(&text[1..17]).ok().and_then(|id| u128::from_str_radix(id, 16).ok());
                // The standard library allows a sign.
                let expected = expected.filter(|_| byte != b'+');
                assert_eq!(JsonCursor { text: &text, at: 0 }.id(16), expected, "{byte:?} at {at}");
            }
        }
    }

    #[test]
    fn integers_have_only_digits() {
        for text in [
            "0",
            "7",
            "257",
            "1234567890123456789",
            "12345678",
            "87654321",
            "123456789",
            "1544712660000000000",
            "9999999999999999999",
        ] {
            let mut cursor = JsonCursor { text: format!("\"{text}\"").as_bytes().to_vec().leak(), at: 0 };
            assert_eq!(cursor.time(), text.parse().ok());
            for at in 0..text.len() {
                for wrong in [b'/', b':', b' ', b'\0', 0xb1, 0xff] {
                    let mut text = format!("{text},").into_bytes();
                    text[at] = wrong;
                    let number = JsonCursor { text: &text, at: 0 }.unsigned();
                    let quoted = [b"\"", &text[..text.len() - 1], b"\""].concat();
                    assert_eq!(JsonCursor { text: &quoted, at: 0 }.time(), None, "{quoted:?}");
                    // White space may follow, and precede.
                    assert!(number.is_none() || wrong == b' ', "{text:?} {number:?}");
                }
            }
        }
    }
}
