//! Fits texts into the columns of a terminal, where some characters take two and others none.

use textwrap::{Options, WordSplitter};
use unicode_truncate::UnicodeTruncateStr;
use unicode_width::UnicodeWidthStr;

/// Shortens a text at its end.
pub(crate) fn truncated(text: &str, width: usize) -> String {
    if text.width() <= width {
        return text.to_owned();
    }
    format!("{}…", text.unicode_truncate(width.saturating_sub(1)).0)
}

/// Shortens a name in its middle, since similar names often differ only at one end.
pub(crate) fn shortened(name: &str, width: usize) -> String {
    if name.width() <= width {
        return name.to_owned();
    }

    let (head, _) = name.unicode_truncate(width.saturating_sub(1) / 2);
    let (tail, _) = name.unicode_truncate_start(width / 2);
    format!("{head}…{tail}")
}

/// Breaks a text into lines at spaces. A word that is wider than a line is shortened.
pub(crate) fn wrapped(text: &str, width: usize) -> Vec<String> {
    let options = Options::new(width).break_words(false).word_splitter(WordSplitter::NoHyphenation);
    textwrap::wrap(text.trim_start_matches(' '), options).iter().map(|line| truncated(line, width)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wide_characters_take_two_columns() {
        assert_eq!([truncated("日本語", 6), truncated("日本語", 5)], ["日本語", "日本…"]);
        assert_eq!([shortened("abcdefg", 6), shortened("日本語です", 6)], ["ab…efg", "日…す"]);
        assert_eq!(wrapped("日本 語 a-b-c abcdefgh", 6), ["日本", "語", "a-b-c", "abcde…"]);
    }

    #[test]
    fn a_ligature_is_narrower_than_its_letters() {
        assert!(shortened(&"\u{644}\u{627}".repeat(20), 9).width() <= 9);
    }
}
