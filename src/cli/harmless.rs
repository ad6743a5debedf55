//! Standard output for converted data: nothing in it is a workflow command of a CI system.

use causet_render::{Syntax, inert};
use std::io::{self, Write};

/// A writer that breaks up workflow commands. JSON keeps its meaning; binary data is not changed.
pub(super) struct Harmless<W: Write> {
    to: W,
    /// Whether data that is not JSON is text.
    is_text: bool,
    content: Content,
}

enum Content {
    /// Nothing was written yet.
    Unknown,
    /// Whether the last byte was `#`.
    Json(bool),
    /// The beginning of a line.
    Text(Vec<u8>),
    Binary,
}

impl<W: Write> Harmless<W> {
    pub(super) fn new(to: W, is_text: bool) -> Self {
        Self { to, is_text, content: Content::Unknown }
    }

    fn finish_line(&mut self) -> io::Result<()> {
        let Content::Text(line) = &mut self.content else { return Ok(()) };
        let line = std::mem::take(line);
        self.to.write_all(inert(&String::from_utf8_lossy(&line), Syntax::Text).as_bytes())
    }
}

impl<W: Write> Write for Harmless<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if let (Content::Unknown, Some(first)) = (&self.content, bytes.first()) {
            self.content = match first {
                b'{' | b'[' => Content::Json(false),
                _ if self.is_text => Content::Text(Vec::new()),
                _ => Content::Binary,
            };
        }
        match &mut self.content {
            Content::Unknown | Content::Binary => self.to.write_all(bytes)?,
            Content::Json(after_hash) => {
                // In JSON, `##` can only be in a string.
                let mut written = 0;
                for at in memchr::memchr_iter(b'#', bytes) {
                    if if at == 0 { *after_hash } else { at > written && bytes[at - 1] == b'#' } {
                        self.to.write_all(&bytes[written..at])?;
                        self.to.write_all(b"\\u0023")?;
                        written = at + 1;
                    }
                }
                self.to.write_all(&bytes[written..])?;
                *after_hash = written < bytes.len() && bytes.ends_with(b"#");
            }
            Content::Text(_) => {
                for piece in bytes.split_inclusive(|byte| *byte == b'\n') {
                    if let Content::Text(line) = &mut self.content {
                        line.extend_from_slice(piece);
                    }
                    if piece.ends_with(b"\n") {
                        self.finish_line()?;
                    }
                }
            }
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.to.flush()
    }
}

impl<W: Write> Drop for Harmless<W> {
    fn drop(&mut self) {
        // A last line without its end. Like the standard library's buffered writer, it can't report an error here.
        let _ = self.finish_line().and_then(|()| self.to.flush());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_are_broken_up_wherever_a_write_ends() {
        for (text, is_text, expected) in [
            (r####"{"a":"##[x] ###[y] ####"}"####, false, r####"{"a":"#\u0023[x] #\u0023#[y] #\u0023#\u0023"}"####),
            ("shop;##[x] 3\n::stop 4\nlast ##[y]", true, "shop;# #[x] 3\n: :stop 4\nlast # #[y]"),
            ("PAR1##[x]", false, "PAR1##[x]"),
        ] {
            for size in 1..=text.len() {
                let mut out = Vec::new();
                let mut writer = Harmless::new(&mut out, is_text);
                text.as_bytes().chunks(size).for_each(|part| writer.write_all(part).unwrap());
                drop(writer);
                assert_eq!(String::from_utf8(out).unwrap(), expected, "{size} bytes at a time");
            }
        }
    }
}
