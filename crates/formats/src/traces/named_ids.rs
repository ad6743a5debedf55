//! Ids that are text, such as `order-17`, as in traces that a test or a converter has written. Each gets an id of its own.
//!
//! A damaged id must not pass for a name, because its span would silently leave its trace.

use super::scalars::is_short_word;
use crate::{HEAD, Source};
use causet_report::statistics::fnv1a;
use std::io;

const SPAN_DIGITS: usize = 16;
const TRACE_DIGITS: usize = 32;

fn has_layout_of_uuid(id: &[u8]) -> bool {
    id.split(|byte| *byte == b'-').map(<[u8]>::len).eq([8, 4, 4, 4, 12])
}

fn is_name(id: &[u8]) -> bool {
    if has_layout_of_uuid(id) {
        return id.iter().all(|byte| byte.is_ascii_hexdigit() || *byte == b'-');
    }

    let is_separator = |byte: &u8| b"-_.:/|#@".contains(byte);
    let is_text = id.iter().all(|byte| byte.is_ascii_alphanumeric() || is_separator(byte));
    // One wrong character is damage. So are several, if the id has kept its length and does not consist of words.
    let may_be_damaged = id.iter().filter(|byte| !byte.is_ascii_hexdigit()).count() <= 1
        || matches!(id.len(), SPAN_DIGITS | TRACE_DIGITS) && !id.iter().any(is_separator);
    is_short_word(id) || is_text && !may_be_damaged
}

/// The id of a span with this name; `None` if it is no name.
pub(super) fn span_id(name: &[u8]) -> Option<u64> {
    is_name(name).then(|| fnv1a(name.iter().copied()))
}

/// The same for a trace. It is the id that `--trace-id` makes of the name.
pub(super) fn trace_id(name: &[u8]) -> Option<u128> {
    super::recorded_trace_id(str::from_utf8(name).ok().filter(|_| is_name(name))?).filter(|id| *id != 0)
}

/// Tells the user if the first values of these fields of JSON have a name among them.
pub(super) fn note(source: &mut Source, fields: [&str; 2]) -> io::Result<()> {
    let head = source.peek(HEAD)?;
    let has_name = |field: &str| {
        let key = format!("\"{field}\"");
        memchr::memmem::find_iter(&head, &key).take(100).any(|at| {
            let mut parts = head[at + key.len()..].split(|byte| *byte == b'"');
            parts.next().is_some_and(|colon| colon.trim_ascii() == b":") && parts.next().is_some_and(is_name)
        })
    };

    if fields.into_iter().any(has_name) {
        source.assume("ids that are not hexadecimal are names; each gets an id of its own".to_owned());
    }
    Ok(())
}
