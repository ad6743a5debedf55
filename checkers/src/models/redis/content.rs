//! What is known about the value of a key, and what `INCRBY` and `APPEND` make of it.

use crate::history::Value;
use crate::history::commands::{DIGEST_PREFIX, MAX_RECORDED_BYTES, stored};
use std::ops::RangeInclusive;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Content {
    /// Absent, a string, or a key of another type.
    Unknown,
    /// Too many possibilities to follow: every result fits until the key is overwritten.
    Untracked,
    /// Present, with an unknown value and type.
    Present,
    Integer(RangeInclusive<i64>),
    Appended(Arc<Appended>),
    /// Null if the key is absent.
    Known(Value),
}

/// The result of an `APPEND`, if not all of its bytes are known.
#[derive(Debug, PartialEq, Eq, Hash)]
pub(super) struct Appended {
    length: RangeInclusive<i64>,
    suffix: String,
    /// The value that it no longer has. Nothing else rules out a digest.
    former: Option<Value>,
}

impl Content {
    /// Whether a read may return this value.
    pub(super) fn admits(&self, seen: &Value) -> bool {
        match self {
            Self::Known(value) => value == seen,
            _ if seen.is_nil() => false,
            Self::Unknown | Self::Untracked | Self::Present => true,
            Self::Integer(range) => seen.as_int().is_some_and(|number| range.contains(&number)),
            Self::Appended(known) => {
                let fits = |text: String| known.length.contains(&(text.len() as i64)) && text.ends_with(&known.suffix);
                known.former.as_ref() != Some(seen) && bytes(seen).is_none_or(fits)
            }
        }
    }

    /// `None` if the total is impossible. Without a total, the server may have refused the value. The command may have been
    /// applied up to `repeats` more times.
    pub(super) fn incremented(&self, amount: i64, total: Option<i64>, repeats: i64) -> Option<Self> {
        let refused = || total.is_none().then(|| self.clone());
        let (least, most) = match self {
            Self::Known(Value::Nil) => (0, 0),
            Self::Known(Value::Int(number)) => (*number, *number),
            Self::Known(_) => return refused(),
            Self::Integer(range) => (*range.start(), *range.end()),
            Self::Appended(known) if known.suffix.contains(|c: char| !c.is_ascii_digit() && c != '-') => {
                return refused();
            }
            _ => return Some(total.map_or(Self::Present, |total| Self::Known(Value::Int(total)))),
        };
        if least == most && least.checked_add(amount).is_none() {
            return refused();
        }

        let repeated = amount.saturating_mul(repeats.saturating_add(1));
        let low = if least == i64::MIN { i64::MIN } else { least.saturating_add(amount.min(repeated)) };
        let high = if most == i64::MAX { i64::MAX } else { most.saturating_add(amount.max(repeated)) };
        let Some(total) = total.or((low == high).then_some(low)) else { return Some(Self::Integer(low..=high)) };

        let is_in_step = least < most || attempts(i128::from(total) - i128::from(least), amount.into()).is_some();
        (is_in_step && (low..=high).contains(&total)).then_some(Self::Known(Value::Int(total)))
    }

    /// `None` if the length is impossible.
    pub(super) fn appended(&self, tail: &Value, length: Option<i64>, repeats: i64) -> Option<Self> {
        let former = if let Self::Known(value) = self { Some(value) } else { None };
        let (head, tail) = (former.and_then(bytes), bytes(tail));
        let before = match (self, &head) {
            (Self::Appended(known), _) => known.length.clone(),
            (_, Some(head)) => head.len() as i64..=head.len() as i64,
            _ => 0..=i64::MAX,
        };

        let added = tail.as_ref().map_or(1, String::len) as i64;
        let repeated = added.saturating_mul(repeats.saturating_add(1));
        let low = before.start().saturating_add(added);
        let high = if tail.is_none() { i64::MAX } else { before.end().saturating_add(repeated) };
        let length = length.or((low == high).then_some(low));
        if length.is_some_and(|length| !(low..=high).contains(&length)) {
            return None;
        }

        if let (Some(head), Some(tail), Some(length)) = (head, &tail, length) {
            let attempts = attempts(i128::from(length) - head.len() as i128, added.into())?;
            if length <= MAX_RECORDED_BYTES as i64 {
                return Some(Self::Known(stored(&(head + &tail.repeat(attempts as usize)))));
            }
        }
        Some(Self::Appended(Arc::new(Appended {
            length: length.map_or(low..=high, |length| length..=length),
            suffix: tail.unwrap_or_default(),
            former: former.filter(|_| added > 0).cloned(),
        })))
    }
}

/// How often a step was taken to cover a distance, if at least once.
fn attempts(distance: i128, step: i128) -> Option<i128> {
    let count = distance.checked_div(step).unwrap_or(1);
    (count >= 1 && count * step == distance).then_some(count)
}

/// The bytes of a value, if the recording has them.
fn bytes(value: &Value) -> Option<String> {
    match value {
        Value::Nil => Some(String::new()),
        Value::Int(number) => Some(number.to_string()),
        Value::Str(text) if !text.starts_with(DIGEST_PREFIX) && !text.contains('\u{fffd}') => Some(text.to_string()),
        _ => None,
    }
}
