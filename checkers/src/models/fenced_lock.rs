//! A lock that hands out fencing tokens.
//!
//! Rule: `acquire` succeeds when the lock is free and returns a token larger than all earlier ones; `release token`
//! succeeds when the lock is held with that token. Unknown outcome: it happened or not; an unknown token is larger than
//! all earlier ones. No operation is pure.
//!
//! M. Kleppmann, "How to do distributed locking" (2016).

use super::values::{int_input, int_output, unknown_function};
use super::{Call, Example, FunctionDoc, Model, ModelEntry, OptionDoc, Unsupported, erase};

/// The token of a `release` that names none. No `acquire` can return it, since it is not larger than any number.
const ANY_TOKEN: i64 = i64::MIN;

/// A lock with tokens.
#[derive(Clone, Copy, Debug)]
pub struct FencedLock {
    /// All tokens are larger than this.
    pub last: i64,
}

impl Default for FencedLock {
    fn default() -> Self {
        Self { last: i64::MIN }
    }
}

/// An operation of a [`FencedLock`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Acquire(Option<i64>),
    Release(i64),
}

/// Whether a [`FencedLock`] is held.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Held {
    Free,
    Under(i64),
    /// With an unknown token, which is larger than the last known one.
    Unseen,
}

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "fenced-lock",
    summary: "a lock with fencing tokens: acquire, release",
    documentation: "`acquire` succeeds when the lock is free and returns an integer token that is larger than all \
        earlier tokens. `release token` succeeds when the lock is held with that token, or with any if it names none. An \
        operation with an unknown outcome may have happened or not. The unknown token of an `acquire` may be any \
        larger number.",
    example: Example {
        history: r#"{"process":"a","f":"acquire","output":7,"call":0,"return":1,"status":"ok"}
{"process":"a","f":"release","input":7,"call":2,"return":3,"status":"ok"}
{"process":"b","f":"acquire","output":7,"call":4,"return":5,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: &[
        FunctionDoc { name: "acquire", shape: "→ token, an integer" },
        FunctionDoc { name: "release", shape: "token" },
    ],
    options: &[OptionDoc { name: "initial", summary: "all tokens are larger than this", default: "none", guess: None }],
    per_key: true,
    family: "fenced-lock",
    build: |options| Ok(erase(FencedLock { last: options.int("initial", i64::MIN)? })),
};

impl Model for FencedLock {
    /// Whether it is held, and a lower bound for all later tokens.
    type State = (Held, i64);
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        match call.function {
            "acquire" => int_output(call).map(Op::Acquire),
            "release" if call.input.is_nil() => Ok(Op::Release(ANY_TOKEN)),
            "release" => int_input(call).map(Op::Release),
            _ => Err(unknown_function(call, "acquire, release")),
        }
    }

    fn initial(&self) -> Self::State {
        (Held::Free, self.last)
    }

    fn step(&self, &(held, last): &Self::State, op: &Op, next: &mut Vec<Self::State>) {
        match (op, held) {
            (Op::Acquire(None), Held::Free) => next.push((Held::Unseen, last)),
            (Op::Acquire(Some(token)), Held::Free) if *token > last => next.push((Held::Under(*token), *token)),
            (Op::Release(ANY_TOKEN), Held::Under(_) | Held::Unseen) => next.push((Held::Free, last)),
            (Op::Release(token), Held::Under(holder)) if *token == holder => next.push((Held::Free, last)),
            (Op::Release(token), Held::Unseen) if *token > last => next.push((Held::Free, *token)),
            _ => {}
        }
    }

    fn after(&self, op: &Op) -> Option<Vec<Self::State>> {
        match *op {
            Op::Acquire(Some(token)) => Some(vec![(Held::Under(token), token)]),
            Op::Acquire(None) => Some(vec![(Held::Unseen, i64::MIN)]),
            Op::Release(ANY_TOKEN) => Some(vec![(Held::Free, i64::MIN)]),
            Op::Release(token) => Some(vec![(Held::Free, token)]),
        }
    }

    fn noun(&self) -> &'static str {
        "lock"
    }

    fn describe(&self, (held, _): &Self::State) -> String {
        match held {
            Held::Free => "free".into(),
            Held::Under(token) => format!("held under token {token}"),
            Held::Unseen => "held under an unknown token".into(),
        }
    }
}
