//! A lease that may expire at any moment, with fencing tokens, and the resource that they protect.
//!
//! Rule: each `acquire` gets a token that is larger than all earlier ones, and ends the lease before it. `renew` and `release`
//! succeed only for the current lease; once one of them is refused, that lease is over. The resource accepts a `write` only if
//! it has accepted none with a larger token. Unknown outcome: it happened or not. Pure: `read`, and a refused `acquire`.
//!
//! C. Gray and D. Cheriton, "Leases" (SOSP 1989); M. Kleppmann, "How to do distributed locking" (2016).

use super::values::{bad_input, bad_output, unknown_function};
use super::{Call, Example, FunctionDoc, Model, ModelEntry, OptionDoc, Unsupported, erase};
use crate::history::{History, Value};
use crate::vocabulary::fields::{APPLIED, CONTENT, TOKEN};
use crate::vocabulary::outcomes::is_acknowledgment;
use crate::vocabulary::{named, parts};

/// A lease and its resource.
#[derive(Clone, Copy, Debug, Default)]
pub struct Lease {
    /// Whether only the current lease may write.
    needs_holder: bool,
}

/// How an operation names its lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Claim {
    Token(i64),
    Process(u32),
}

/// An operation of a [`Lease`]. The flags say whether it succeeded, if that is known.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Acquire(u32, Option<i64>),
    Busy,
    Renew(Claim, Option<bool>),
    Release(Claim, Option<bool>),
    Write(i64, Value, Option<bool>),
    Read(Option<Value>),
}

/// The state of a [`Lease`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    /// The process and, if it is known, the token of the lease that may still be valid.
    holder: Option<(u32, Option<i64>)>,
    /// The largest token that is known to have been granted.
    granted: i64,
    /// The largest token that the resource has accepted.
    fence: i64,
    /// `None` if it is unknown.
    value: Option<Value>,
}

/// Holds a lease from before the recording. A lease may expire at any moment, so this also stands for a free one.
const ANYONE: u32 = u32::MAX;

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "lease",
    summary: "a lease that may expire, with fencing tokens: acquire, renew, release, write, read",
    documentation: "A lease may expire at any moment, so its duration is not checked. `acquire` returns an integer token \
        that is larger than all earlier ones, or false or null if another lease may still be valid. `renew` and `release` \
        take the token, or else mean the lease of their process. They return true only for the current lease, and once one \
        returns false, that lease is over. `write` goes to the resource, which refuses a token that is smaller than one it \
        has accepted; with the option `fencing=holder`, it accepts only the token of the current lease. `read` returns what \
        was last accepted. An operation with an unknown outcome may have happened or not.",
    example: Example {
        history: r#"{"process":"a","f":"acquire","output":33,"call":0,"return":1,"status":"ok"}
{"process":"b","f":"acquire","output":34,"call":2,"return":3,"status":"ok"}
{"process":"b","f":"write","input":[34,"x"],"output":true,"call":4,"return":5,"status":"ok"}
{"process":"a","f":"write","input":[33,"y"],"output":true,"call":6,"return":7,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: &[
        FunctionDoc { name: "acquire", shape: "→ token, or false or null if it is refused" },
        FunctionDoc { name: "renew", shape: "token or null → true or false" },
        FunctionDoc { name: "release", shape: "token or null → true, false or nothing" },
        FunctionDoc { name: "write", shape: "token, [token, value] or {token, value} → true or false" },
        FunctionDoc { name: "read", shape: "→ value" },
    ],
    options: &[OptionDoc {
        name: "fencing",
        summary: "what a write needs: the `highest` token that the resource has seen, or that of the current `holder`",
        default: "auto",
        guess: None,
    }],
    per_key: true,
    family: "lease",
    build: |options| match options.get("fencing").map(Value::as_str) {
        None | Some(Some("auto" | "highest")) => Ok(erase(Lease { needs_holder: false })),
        Some(Some("holder")) => Ok(erase(Lease { needs_holder: true })),
        Some(_) => Err(("fencing", "auto, highest or holder")),
    },
};

fn token(value: &Value) -> Option<i64> {
    value.as_int().or_else(|| parts(value, [TOKEN])?[0]?.as_int())
}

/// Whether an operation succeeded; `None` if its outcome is unknown.
fn succeeded(call: &Call<'_>) -> Result<Option<bool>, Unsupported> {
    let of = |output: &Value| match output {
        Value::Bool(is_done) => Some(*is_done),
        Value::Map(_) if output != call.input => parts(output, [APPLIED])?[0]?.as_bool(),
        _ => (is_acknowledgment(output) || output == call.input).then_some(true),
    };
    call.output.map(|output| of(output).ok_or_else(|| bad_output(call, "true or false"))).transpose()
}

fn acquire(call: &Call<'_>) -> Result<Op, Unsupported> {
    let Some(output) = call.output else { return Ok(Op::Acquire(call.process, None)) };
    let (token, is_granted) = match (output, output.as_pair(), parts(output, [TOKEN, APPLIED])) {
        (Value::Nil | Value::Bool(false), ..) => (None, false),
        (_, Some((token, Value::Bool(flag))), _) => (Some(token), *flag),
        (_, _, Some([token, flag])) => (token, flag.and_then(Value::as_bool).unwrap_or(token != Some(&Value::Nil))),
        _ => (Some(output), true),
    };
    match token.and_then(Value::as_int) {
        _ if !is_granted => Ok(Op::Busy),
        Some(token) if token >= 0 => Ok(Op::Acquire(call.process, Some(token))),
        _ => Err(bad_output(call, "a token, which is an integer from 0 on, or false")),
    }
}

impl Lease {
    /// Whether a history with tokens has operations or results that a lock does not have; `None` if it has no tokens.
    pub(crate) fn recognizes(history: &History) -> Option<bool> {
        let functions = history.functions();
        let all = |name: &str| {
            let function = functions.find(name);
            history.operations().iter().filter(move |op| Some(op.function) == function)
        };
        functions.find("acquire")?;
        let has_others = functions.iter().any(|name| !matches!(name, "acquire" | "release"));
        let has_token = |output: &Value| {
            named(output, TOKEN).or(output.as_pair().map(|pair| pair.0)).unwrap_or(output).as_int().is_some()
        };
        all("acquire")
            .any(|op| has_token(&op.output))
            .then(|| has_others || all("release").any(|op| op.output == Value::Bool(false)))
    }
}

impl State {
    /// The state if the claim is that of the current lease; a token that was unknown is then known.
    fn held_by(&self, claim: Claim) -> Option<Self> {
        match (self.holder?, claim) {
            ((ANYONE, token), Claim::Process(caller)) => Some(Self { holder: Some((caller, token)), ..self.clone() }),
            ((process, _), Claim::Process(caller)) => (process == caller).then(|| self.clone()),
            ((_, Some(own)), Claim::Token(token)) => (own == token).then(|| self.clone()),
            ((process, None), Claim::Token(token)) => (token > self.granted).then(|| Self {
                holder: Some((process, Some(token))),
                granted: token,
                ..self.clone()
            }),
        }
    }

    fn ended(&self) -> Self {
        Self { holder: None, ..self.clone() }
    }

    /// The state after a claim was refused: if it was that of the current lease, the lease had expired.
    fn refusing(&self, claim: Claim) -> Self {
        let is_certain = self.holder.is_some_and(|(process, token)| match claim {
            Claim::Process(_) => process != ANYONE,
            Claim::Token(_) => token.is_some(),
        });
        if is_certain && self.held_by(claim).is_some() { self.ended() } else { self.clone() }
    }
}

impl Model for Lease {
    type State = State;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        let claim = || match call.input {
            Value::Nil => Ok(Claim::Process(call.process)),
            input => token(input).map(Claim::Token).ok_or_else(|| bad_input(call, "a token or null")),
        };
        match call.function {
            "acquire" => acquire(call),
            "renew" => Ok(Op::Renew(claim()?, succeeded(call)?)),
            // Without a result, it may have come too late.
            "release" if call.output.is_some_and(Value::is_nil) => Ok(Op::Release(claim()?, None)),
            "release" => Ok(Op::Release(claim()?, succeeded(call)?)),
            "write" => {
                let (token, value) = match (call.input.as_pair(), parts(call.input, [TOKEN, CONTENT])) {
                    (Some((token, value)), _) => (Some(token), Some(value)),
                    (_, Some([token, value])) => (token, value),
                    _ => (Some(call.input), None),
                };
                let token = token.and_then(Value::as_int).ok_or_else(|| bad_input(call, "[token, value]"))?;
                Ok(Op::Write(token, value.cloned().unwrap_or_default(), succeeded(call)?))
            }
            "read" => Ok(Op::Read(call.output.cloned())),
            _ => Err(unknown_function(call, "acquire, renew, release, write, read")),
        }
    }

    fn initial(&self) -> State {
        State { holder: None, granted: -1, fence: -1, value: Some(Value::Nil) }
    }

    fn unknown(&self) -> Option<State> {
        Some(State { holder: Some((ANYONE, None)), value: None, ..self.initial() })
    }

    fn step(&self, state: &State, op: &Op, next: &mut Vec<State>) {
        next.extend(match *op {
            Op::Acquire(process, token) => token.is_none_or(|token| token > state.granted).then(|| State {
                holder: Some((process, token)),
                granted: token.unwrap_or(state.granted),
                ..state.clone()
            }),
            Op::Busy => state.holder.map(|_| state.clone()),
            Op::Renew(claim, Some(true)) => state.held_by(claim),
            Op::Renew(_, None) => Some(state.clone()),
            Op::Release(claim, Some(true)) => state.held_by(claim).map(|state| state.ended()),
            Op::Renew(claim, Some(false)) | Op::Release(claim, Some(false) | None) => Some(state.refusing(claim)),
            Op::Write(token, _, Some(false)) if self.needs_holder => Some(state.refusing(Claim::Token(token))),
            Op::Write(_, _, Some(false)) => Some(state.clone()),
            Op::Write(token, ref value, is_done) => {
                let allowed = if self.needs_holder { state.held_by(Claim::Token(token)) } else { Some(state.clone()) };
                let accepted = allowed.filter(|state| token >= state.fence);
                let written = accepted.map(|state| State { fence: token, value: Some(value.clone()), ..state });
                written.or_else(|| is_done.is_none().then(|| state.clone()))
            }
            Op::Read(None) => Some(state.clone()),
            Op::Read(Some(ref seen)) => {
                let fits = state.value.as_ref().is_none_or(|value| value == seen);
                fits.then(|| State { value: Some(seen.clone()), ..state.clone() })
            }
        });
    }

    fn after(&self, op: &Op) -> Option<Vec<State>> {
        let mut after = Vec::new();
        self.step(&self.unknown()?, op, &mut after);
        after.iter().all(|state| state.value.is_some()).then_some(after)
    }

    fn is_pure(&self, op: &Op) -> bool {
        matches!(op, Op::Busy | Op::Read(_) | Op::Renew(_, None))
    }

    fn noun(&self) -> &'static str {
        "lease"
    }

    fn describe(&self, state: &State) -> String {
        let lease = match state.holder {
            Some((_, Some(token))) => format!("granted under token {token}"),
            Some((_, None)) => "granted under an unknown token".to_owned(),
            None if state.granted < 0 => "free".to_owned(),
            None => format!("free after token {}", state.granted),
        };
        match state.value.as_ref().filter(|_| state.fence >= 0) {
            Some(value) => format!("{lease} (token {} wrote {value})", state.fence),
            None => lease,
        }
    }
}
