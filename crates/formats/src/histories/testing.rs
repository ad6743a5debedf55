//! Helpers for the tests of the history formats.

use crate::{Format, KeyMode, Reading, Source};
use causet_checkers::history::{History, OPEN};
use causet_report::outcome::{Ignored, Skipped};

/// An input text, its number of operations, and the expected skips: position and part of the reason.
pub(crate) type Case<'a> = (String, usize, &'a [(&'a str, &'a str)]);

pub(crate) fn read_as(format: &Format, text: &[u8], mode: KeyMode) -> (History, Skipped, Ignored) {
    let mut reading = Reading { key_mode: mode, ..Reading::default() };
    format.read(&mut Source::memory(text), &mut reading).unwrap();
    (reading.history.finish(), reading.skipped, reading.ignored)
}

pub(crate) fn read(format: &Format, text: impl AsRef<[u8]>) -> (History, Skipped, Ignored) {
    read_as(format, text.as_ref(), KeyMode::Auto)
}

/// Each operation as `process f key: input -> output [call..return]`; a missing key is omitted.
pub(crate) fn shown(history: &History) -> Vec<String> {
    let show = |(index, op): (usize, &causet_checkers::history::Operation)| {
        let key = if op.key.is_nil() { String::new() } else { format!(" {}:", op.key) };
        let ret = if op.ret == OPEN { "open".to_owned() } else { op.ret.to_string() };
        let (process, function) = (history.process(index), history.function(index));
        format!("{process} {function}{key} {} -> {} [{}..{ret}]", op.input, op.output, op.call)
    };
    history.operations().iter().enumerate().map(show).collect()
}

/// Reads a text and expects these operations and nothing skipped.
pub(crate) fn check(format: &Format, text: &str, operations: &[&str]) {
    let (history, skipped, _) = read(format, text);
    assert_eq!(skipped.first(), [], "{text}");
    assert_eq!(shown(&history), operations, "{text}");
    let head = crate::Source::memory(text).peek(crate::HEAD).unwrap();
    assert!((format.recognises)(&head), "{text}");
}

/// Reads a text and checks the number of operations, and the positions and reasons of the skipped parts.
pub(crate) fn check_skips(format: &Format, text: impl AsRef<[u8]>, operations: usize, losses: &[(&str, &str)]) {
    let text = text.as_ref();
    let (history, skipped, _) = read(format, text);
    let told = skipped.first();
    let shown = String::from_utf8_lossy(&text[..text.len().min(300)]).into_owned();
    assert_eq!(told.len(), losses.len(), "{shown}: {told:?}");
    for (skip, (position, reason)) in told.iter().zip(losses) {
        assert_eq!(skip.position, *position, "{shown}: {told:?}");
        assert!(skip.reason.contains(reason), "{shown}: {told:?}");
    }
    assert_eq!(history.len() + history.failed(), operations, "{shown}: {told:?}");
}

/// Reads every prefix of a sample, and the sample with every byte changed in many ways: each of its events
/// (`expected` of the text) is read or reported. The sample's completions are all `ok` or `fail`.
pub(crate) fn survives(format: &Format, sample: &str, exact: bool, expected: impl Fn(&[u8]) -> usize) {
    let account = |text: &[u8]| {
        let (history, skipped, ignored) = read(format, text);
        let returned = history.operations().iter().filter(|op| op.ret != OPEN).count();
        let events = history.len() + returned + 2 * history.failed();
        // A call that follows an unanswered one is both read and reported.
        let overlapping = skipped.first().iter().filter(|skip| exact && skip.reason.contains("still open")).count();
        let told = (events - overlapping) as u64 + skipped.total() + ignored.nemesis + ignored.logs;
        let right = if exact { told == expected(text) as u64 } else { told >= expected(text) as u64 };
        let shown = String::from_utf8_lossy(text);
        assert!(right, "{told} of {}: {:?}\n{shown}", expected(text), skipped.first());
    };
    let sample = sample.as_bytes();
    (0..=sample.len()).for_each(|end| account(&sample[..end]));
    let odd = b"\0\n\r \"\\{}[]()#:;,^_-/09aN\x80\xff".iter().copied();
    for at in 0..sample.len() {
        let mut text = sample.to_vec();
        for byte in odd.clone().chain([sample[at] ^ 1, sample[at] ^ 0x20]) {
            text[at] = byte;
            account(&text);
        }
        text.remove(at);
        account(&text);
    }
}
