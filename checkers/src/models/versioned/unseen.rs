//! A key that existed, or not, before the recording began.

use super::shapes::{Condition, Op, Outcome};
use super::{State, VersionedKv};
use crate::history::Value;

/// What results have revealed about a key whose value nobody has seen.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Unseen {
    /// The conditions that it does not meet.
    refused: Vec<Condition>,
    /// Whether a listing has shown it, without its value.
    is_listed: bool,
}

impl State {
    pub(crate) fn is_unseen(&self) -> bool {
        self.unseen.is_some()
    }

    /// An unseen key after a listing has shown its name.
    pub(crate) fn listed(&self) -> Self {
        Self { unseen: self.unseen.clone().map(|unseen| Unseen { is_listed: true, ..unseen }), ..self.clone() }
    }

    /// The same with its version; `None` if it is known to have another.
    pub(crate) fn listed_at(&self, version: &Value) -> Option<Self> {
        let fits = !self.is_current || self.version == *version;
        fits.then(|| Self { version: version.clone(), is_current: true, ..self.listed() })
    }

    pub(crate) fn unknown() -> Self {
        Self {
            value: Some(Value::Nil),
            version: Value::Nil,
            is_current: false,
            earlier_value: None,
            was_deleted: false,
            unseen: Some(Unseen::default()),
        }
    }
}

impl Op {
    /// A put, or else a deletion, that succeeded without a condition.
    pub(crate) fn plain_change(value: Option<Value>) -> Self {
        Self::Change { value, condition: Condition::None, outcome: Outcome::Applied(None) }
    }
}

impl VersionedKv {
    /// Only a read and a change that succeeds can tell states apart, so the absent key and the value that they name stand for all.
    pub(super) fn step_unseen(&self, state: &State, unseen: &Unseen, op: &Op, next: &mut Vec<State>) {
        let (named, version) = match op {
            Op::Get(None) | Op::Change { condition: Condition::None, outcome: Outcome::Refused, .. } => {
                return next.push(state.clone());
            }
            Op::Change { condition, outcome: Outcome::Refused, .. } => {
                let mut refused = unseen.refused.clone();
                refused.extend((!refused.contains(condition)).then(|| condition.clone()));
                return next.push(State { unseen: Some(Unseen { refused, ..*unseen }), ..state.clone() });
            }
            Op::Get(Some((value, version))) => (Some(value), version.as_ref()),
            Op::Change { condition: Condition::Value(value), .. } => (Some(value), None),
            Op::Change { condition: Condition::Version(version), .. } => (None, Some(version)),
            Op::Change { .. } => (None, None),
        };

        // The version that a change gives may be the first one, or follow any other.
        let absent = State { value: None, was_deleted: true, unseen: None, ..state.clone() };
        let present = State { value: Some(named.cloned().unwrap_or_default()), unseen: None, ..state.clone() };
        let present = match version.filter(|_| !state.is_current) {
            Some(version) => State { version: version.clone(), is_current: true, ..present },
            None => present,
        };

        let is_possible = |start: &State| {
            let is_open = |condition: &Condition| match condition {
                Condition::Version(_) => !start.is_current,
                Condition::Value(_) => start.value.is_some() && named.is_none(),
                _ => false,
            };
            unseen.refused.iter().all(|condition| is_open(condition) || self.meeting(start, condition).is_none())
        };
        let starts = [(!unseen.is_listed).then_some(absent), (named != Some(&Value::Nil)).then_some(present)];
        // Without a condition, a change of the absent key allows all that it allows after a value. One state is then enough,
        // which keeps a change of many keys from multiplying them.
        let is_plain = matches!(op, Op::Change { condition: Condition::None, outcome: Outcome::Applied(_), .. });
        for start in starts.into_iter().flatten().filter(is_possible).take(if is_plain { 1 } else { 2 }) {
            // A change with an unknown outcome that had no effect reveals nothing.
            let is_idle = |after: &State| matches!(op, Op::Change { outcome: Outcome::Unknown, .. }) && *after == start;
            next.extend(self.next(&start, op).map(|after| if is_idle(&after) { state.clone() } else { after }));
        }
    }
}
