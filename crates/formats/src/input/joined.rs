//! Joins the files of a history that log rotation split into one source.
//!
//! A stale read and the write that it missed may be in different files, so the files are read as one history. Positions
//! reported by the reader are translated back to the original files.

use crate::stream::at::At;
use crate::{Reading, Source};
use causet_traces::store::{PositionUnit, ReadPosition};
use std::io::{self, Read};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};

/// The start of a file in the joined text, and its damage.
#[derive(Clone, Debug)]
struct Part {
    name: String,
    start: At,
    /// Whether rotation split a line before this file; the line then belongs to the previous file.
    splits_line: bool,
    damage: Option<String>,
}

/// The files of a joined source.
#[derive(Clone, Default)]
pub(super) struct Parts(Arc<Mutex<Vec<Part>>>);

struct Joined {
    current: Source,
    /// Remaining files in reverse order; the next file is the last element.
    rest: Vec<PathBuf>,
    parts: Parts,
    reached: At,
    last_byte: u8,
}

/// Appends the text of the files in `rest`, in order, to a source for the file `name`.
pub(super) fn join(source: &mut Source, name: String, rest: &[PathBuf]) -> Parts {
    let parts = Parts::default();
    parts.add(Part { name, start: At::START, splits_line: false, damage: None });
    let rest = rest.iter().rev().cloned().collect();
    let watch = source.take_watch();
    let current = std::mem::replace(source, Source::plain([]));
    let options = Arc::clone(current.options());
    let joined = Joined { current, rest, parts: parts.clone(), reached: At::START, last_byte: b'\n' };
    *source = Source::decoded(Box::new(joined), watch).with_options(options);
    parts
}

impl Read for Joined {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        loop {
            let n = self.current.read(buf)?;
            if n > 0 || buf.is_empty() {
                self.reached = self.reached.after(&buf[..n]);
                self.last_byte = buf[..n].last().copied().unwrap_or(self.last_byte);
                return Ok(n);
            }
            if let Some((offset, reason)) = self.current.damage() {
                self.parts.damage(format!("the compressed stream is damaged at byte {offset}: {reason}"));
            }
            let Some(path) = self.rest.pop() else { return Ok(0) };
            let mut next = match Source::open(&path) {
                Ok(next) => next.with_options(Arc::clone(self.current.options())),
                Err(error) => {
                    self.parts.damage(format!("the next file, {}, is unreadable: {error}", path.display()));
                    continue;
                }
            };
            next.pass_zeros()?;
            // Some writers omit the last line feed. The rest of a split line rarely begins with `{`.
            let ends_line = self.last_byte == b'\n' || next.peek(1)? == b"{";
            let adds_feed = ends_line && self.last_byte != b'\n';
            if adds_feed {
                (buf[0], self.last_byte) = (b'\n', b'\n');
                self.reached = self.reached.after(b"\n");
            }
            let name = super::shown(&path);
            self.parts.add(Part { name, start: self.reached, splits_line: !ends_line, damage: None });
            self.current = next;
            if adds_feed {
                return Ok(1);
            }
        }
    }
}

impl Parts {
    fn add(&self, part: Part) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).push(part);
    }

    fn damage(&self, reason: String) {
        if let Some(part) = self.0.lock().unwrap_or_else(PoisonError::into_inner).last_mut() {
            part.damage = Some(reason);
        }
    }

    /// Translates the positions of operations and skipped parts to the original files, and reports damaged files.
    pub(super) fn relocate(&self, reading: &mut Reading) {
        let parts = self.0.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let of_line = |line: u64| {
            let begins = |part: &Part| part.start.line < line || part.start.line == line && !part.splits_line;
            parts.iter().rposition(begins).unwrap_or(0)
        };
        let first = reading.spans.store().inputs().len();
        parts.iter().for_each(|part| reading.spans.begin_input(&part.name));
        reading.history.map_positions(|bits| match ReadPosition::from_bits(bits).get() {
            Some((PositionUnit::Line, line)) => {
                let part = of_line(line);
                let line = line - parts[part].start.line + 1;
                ReadPosition::new(PositionUnit::Line, line).in_input(first + part).to_bits()
            }
            _ => bits,
        });
        reading.skipped.map_positions(|position| {
            let at = position.strip_prefix("line ").and_then(|rest| rest.split_once(", byte "));
            let Some((Ok(line), Ok(byte))) = at.map(|(line, byte)| (line.parse::<u64>(), byte.parse::<u64>())) else {
                return position.to_owned();
            };
            let Part { name, start, .. } = &parts[of_line(line)];
            format!("{name}, line {}, byte {}", line - start.line + 1, byte.saturating_sub(start.byte))
        });
        for Part { name, damage, .. } in &parts {
            damage.iter().for_each(|reason| reading.skipped.push(name, reason));
        }
    }
}
