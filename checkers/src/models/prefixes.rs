//! One key with many appends, with only the states that its reads can tell apart.
//!
//! Each order of concurrent appends leaves another text, so a search of all states grows with their factorial. But a text
//! with which no result of a `get` begins will never be read, whatever is appended to it: until the next `put`, all such
//! texts allow the same operations. They are one state here, and every other text is a place in the sorted results.

use super::cas_register::Op as Plain;
use super::kv::{Kv, Op};
use super::{AnyModel, Call, Model, Transitions, Unsupported};
use crate::budget::Stop;
use crate::history::{History, Status, Value};
use crate::specification::{self, Refused, call};

/// With fewer appends and pending operations, the search is fast anyway, and an explanation can show every text.
const CHOICES: usize = 12;

/// Like [`AnyModel::prepare`], with fewer states if the operations are those of such a key.
pub(crate) fn prepare<'m>(
    model: &'m dyn AnyModel,
    history: &History,
    indices: &[u32],
    stop: &Stop,
) -> Result<(Vec<u32>, Transitions<'m>), Refused> {
    match model.as_any().downcast_ref::<Kv>().and_then(|kv| Prefixes::of(kv, history, indices)) {
        Some(prefixes) => specification::prepare(Box::new(prefixes), history, indices, stop),
        None => model.prepare(history, indices, stop),
    }
}

struct Prefixes {
    kv: Kv,
    /// The texts that were read: sorted, and each once.
    seen: Vec<Value>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Text {
    Absent,
    /// The first bytes of a text that was read, which is the first one to begin with them.
    Prefix {
        of: usize,
        bytes: usize,
    },
    Unseen,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Change {
    Get(Option<Text>),
    Put(Text),
    Append(Value),
}

impl Prefixes {
    /// The model for some operations; `None` if they have no append, few choices, a `cas`, or a value that is no text.
    fn of(kv: &Kv, history: &History, indices: &[u32]) -> Option<Self> {
        let append = history.functions().find("append")?;
        let operations = || indices.iter().map(|&index| history.operation(index));
        operations().find(|op| op.function == append)?;
        // Pending puts that nobody has read all have the same effect here, so it does not matter which of them took effect.
        operations().filter(|op| op.function == append || op.status == Status::Info).nth(CHOICES - 1)?;

        let is_text = |value: &Value| value.is_nil() || value.as_str().is_some();
        let mut seen = Vec::new();
        for &index in indices {
            match kv.parse(&call(history, index)).ok()? {
                Op::Append(_) | Op::Plain(Plain::Read(None | Some(Value::Nil))) => {}
                Op::Plain(Plain::Read(Some(value))) if is_text(&value) => seen.push(value),
                Op::Plain(Plain::Write(value)) if is_text(&value) => {}
                Op::Plain(_) => return None,
            }
        }
        seen.sort_unstable_by(|a, b| bytes(a).cmp(bytes(b)));
        seen.dedup();
        is_text(&kv.initial).then(|| Self { kv: kv.clone(), seen })
    }

    fn text(&self, value: &Value) -> Text {
        if value.is_nil() { Text::Absent } else { self.appended(Text::Absent, bytes(value)) }
    }

    fn appended(&self, text: Text, tail: &[u8]) -> Text {
        let (first, head) = match text {
            Text::Absent => (0, &[][..]),
            Text::Prefix { of, bytes: length } => (of, &bytes(&self.seen[of])[..length]),
            Text::Unseen => return Text::Unseen,
        };
        let is_before = |seen: &Value| bytes(seen).strip_prefix(head).is_some_and(|rest| rest < tail);
        let of = first + self.seen[first..].partition_point(is_before);
        match self.seen.get(of).and_then(|seen| bytes(seen).strip_prefix(head)) {
            Some(rest) if rest.starts_with(tail) => Text::Prefix { of, bytes: head.len() + tail.len() },
            _ => Text::Unseen,
        }
    }
}

fn bytes(value: &Value) -> &[u8] {
    value.as_str().unwrap_or_default().as_bytes()
}

impl Model for Prefixes {
    type State = Text;
    type Op = Change;

    fn parse(&self, call: &Call<'_>) -> Result<Change, Unsupported> {
        match self.kv.parse(call)? {
            Op::Append(tail) => Ok(Change::Append(tail)),
            Op::Plain(Plain::Read(seen)) => Ok(Change::Get(seen.map(|seen| self.text(&seen)))),
            Op::Plain(Plain::Write(value)) => Ok(Change::Put(self.text(&value))),
            Op::Plain(Plain::Cas(..)) => Err(Unsupported("a cas among appends needs every state".into())),
        }
    }

    fn initial(&self) -> Text {
        self.text(&self.kv.initial)
    }

    fn step(&self, text: &Text, change: &Change, next: &mut Vec<Text>) {
        match change {
            Change::Get(seen) => next.extend(seen.is_none_or(|seen| seen == *text).then_some(*text)),
            Change::Put(text) => next.push(*text),
            Change::Append(tail) => next.push(self.appended(*text, bytes(tail))),
        }
    }

    fn is_pure(&self, change: &Change) -> bool {
        matches!(change, Change::Get(_))
    }

    fn noun(&self) -> &'static str {
        self.kv.noun()
    }

    fn describe(&self, text: &Text) -> String {
        match *text {
            Text::Absent => Value::Nil.to_string(),
            Text::Prefix { of, bytes } => Value::str(&self.seen[of].as_str().unwrap_or_default()[..bytes]).to_string(),
            Text::Unseen => "a text that no `get` saw".into(),
        }
    }
}
