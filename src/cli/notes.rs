//! Notes on standard error.

use causet_render::{self as report, Syntax};
use causet_traces::private::Privacy;
use std::io::Write;
use std::sync::{Arc, OnceLock};

/// The report of a run and its messages share their stand-ins.
static PRIVACY: OnceLock<Arc<Privacy>> = OnceLock::new();

pub(super) fn choose_privacy(shows_values: bool) {
    PRIVACY.get_or_init(|| Arc::new(Privacy::new(shows_values)));
}

/// What this run redacts.
pub(super) fn privacy() -> Arc<Privacy> {
    PRIVACY.get().cloned().unwrap_or_default()
}

/// A message without the passwords that the user gave, and without the secrets that it quotes from an input.
pub(super) fn redacted(message: &str) -> String {
    privacy().message(&super::passwords::hidden(message.to_owned()))
}

/// A text as it is printed: without colors if they are not wanted, and without passwords and workflow commands.
pub(super) fn printed(text: &str, syntax: Syntax, color: anstream::ColorChoice) -> String {
    let has_controls = || text.bytes().any(|byte| byte.is_ascii_control() && byte != b'\n');
    let text = match color {
        anstream::ColorChoice::Never if has_controls() => anstream::adapter::strip_str(text).to_string(),
        _ => text.to_owned(),
    };
    report::inert(&super::passwords::hidden(text), syntax).into_owned()
}

/// Writes a line to standard error, without characters that control a terminal or begin another line.
pub(super) fn note(text: &str) {
    // A password may have such a character.
    let mut line = redacted(text);
    report::tame(&mut line);
    note_formatted(&line);
}

/// Writes a text with its own lines and colors to standard error. Errors are ignored, whereas `eprintln!` would panic.
pub(super) fn note_formatted(text: &str) {
    let mut err = anstream::stderr().lock();
    let text = printed(text, Syntax::Text, err.current_choice());
    let _ = writeln!(err, "{text}");
}
