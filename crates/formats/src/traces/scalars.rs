//! Ids, texts and bytes in the spellings that several formats share.

use crate::json_text;
use crate::syntax::json::Text;
use causet_checkers::history::Value;
use std::borrow::Cow;

pub(crate) fn text<'de>(text: impl Into<Cow<'de, str>>) -> Text<'de> {
    Text(match text.into() {
        Cow::Borrowed(text) => Cow::Borrowed(text.as_bytes()),
        Cow::Owned(text) => Cow::Owned(text.into_bytes()),
    })
}

pub(super) fn text_of(value: &Value) -> Text<'static> {
    match value {
        Value::Nil => Text::default(),
        Value::Str(string) => text(string.to_string()),
        other => text(json_text(other)),
    }
}

/// Decodes base64 in the standard or URL-safe alphabet; padding is optional.
pub(crate) fn base64(text: &[u8]) -> Result<Vec<u8>, String> {
    use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
    use base64::{Engine, alphabet};
    const LENIENT: GeneralPurposeConfig =
        GeneralPurposeConfig::new().with_decode_padding_mode(DecodePaddingMode::Indifferent);
    const STANDARD: GeneralPurpose = GeneralPurpose::new(&alphabet::STANDARD, LENIENT);
    let standard: Vec<u8> = text
        .iter()
        .map(|byte| match byte {
            b'-' => b'+',
            b'_' => b'/',
            other => *other,
        })
        .collect();
    STANDARD.decode(standard).map_err(|error| format!("not base64: {error}"))
}

/// Whether an id is empty or has only zero bytes, in hexadecimal or in base64.
pub(crate) fn is_none(id: &[u8]) -> bool {
    // Without padding, only the length tells base64 from the hexadecimal digit A. These are the lengths of 8 and 16 bytes.
    let may_be_base64 = id.ends_with(b"=") || matches!(id.len(), 11 | 22);
    let is_zero_in_base64 = || base64(id).is_ok_and(|bytes| bytes.iter().all(|&byte| byte == 0));
    id.iter().all(|&byte| byte == b'0') || may_be_base64 && id.starts_with(b"A") && is_zero_in_base64()
}

/// Whether an id is a word that is too short to be a damaged id, even one in base64.
pub(super) fn is_short_word(id: &[u8]) -> bool {
    id.len() < 11
        && id.iter().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(byte))
        && !id.iter().all(u8::is_ascii_hexdigit)
}

/// Adds the leading zeros that Jaeger may omit from an id, or derives an id from a name.
pub(crate) fn padded<'de>(id: &Text<'de>, digits: usize) -> Text<'de> {
    if !id.is_empty() && is_none(&id.0) {
        return text("0".repeat(digits));
    }
    if is_short_word(&id.0) {
        return text(format!("{:0digits$x}", causet_report::statistics::fnv1a(id.0.iter().copied())));
    }
    if id.0.len() >= digits || id.is_empty() || !id.0.iter().all(u8::is_ascii_hexdigit) {
        return id.clone();
    }
    Text(Cow::Owned([&b"0".repeat(digits - id.0.len()), &*id.0].concat()))
}

/// An id with so many hexadecimal digits: from fewer, with `0x` or dashes, in base64, or as a decimal number in JSON.
pub(super) fn id(value: &Value, digits: usize) -> Text<'static> {
    let hex = match value {
        Value::Int(number) => format!("{:x}", *number as u64),
        Value::BigInt(number) => {
            number.parse::<u128>().map_or_else(|_| number.to_string(), |number| format!("{number:x}"))
        }
        Value::Str(id) if matches!(&**id, "null" | "None" | "NULL" | "\\N" | "NaN" | "nan" | "-") => String::new(),
        Value::Str(id) if id.ends_with('=') => base64(id.as_bytes()).map_or_else(|_| id.to_string(), hex::encode),
        Value::Str(id) if id.len() == 36 => id.replace('-', ""),
        // Too long to be hexadecimal.
        Value::Str(id)
            if id.len() > digits
                && !id.starts_with('0')
                && let Ok(number) = id.parse::<u64>() =>
        {
            format!("{number:x}")
        }
        Value::Str(id) => id.trim().trim_start_matches("0x").to_owned(),
        other => return text_of(other),
    };
    padded(&text(hex), digits)
}

/// An id as text. One that is not hexadecimal or too long, such as `|4bf9.a1.` or a UUID for a span, gets an id of its own.
pub(super) fn any_id(value: &Value, digits: usize) -> Value {
    if matches!(value, Value::Map(_)) || matches!(value.as_str(), Some("-1")) || value.as_int() == Some(-1) {
        return value.clone();
    }
    let id = id(value, digits);
    match id.0.len() <= digits && id.0.iter().all(u8::is_ascii_hexdigit) {
        true => Value::str(&id.as_str()),
        false => Value::str(&format!("{:0digits$x}", causet_report::statistics::fnv1a(id.0.iter().copied()))),
    }
}

/// The id that a trace gets if its records call it by this text.
pub fn recorded_trace_id(text: &str) -> Option<u128> {
    u128::from_str_radix(any_id(&Value::str(text), 32).as_str()?, 16).ok()
}
