//! Changes that return a value: a write that returns the previous one, an addition that returns the new sum.
//!
//! Such a change is another operation of the same model, a compare-and-set or an `add-and-get`, so it is translated.

use super::{Access, AnyModel, BadOption, Call, Model, OptionDoc, Options, Unsupported, erase};
use crate::history::{History, Value};

pub(crate) const RESULTS: OptionDoc = OptionDoc {
    name: "results",
    summary: "what a write or addition returns: the `previous` value, the `new` one, or something to be `ignored`; \
              with `refused`, false, 0 or a word other than \"ok\" says that it did not happen; `unchecked` is `auto`, but results that no rule fits cause only a warning",
    default: "auto",
    guess: None,
};

pub(crate) const DELETES: OptionDoc = OptionDoc {
    name: "deletes",
    summary: "what a delete returns: whether it `found` the key, the `previous` value, or something to be `ignored`",
    default: "auto",
    guess: None,
};

/// The value of [`RESULTS`] by which a result that may be a refusal is one.
pub(crate) const REFUSED: &str = "refused";

/// Whether the options say what the changes return that were not refused.
pub(crate) fn is_stated(options: &[(String, Value)]) -> bool {
    Options(options)
        .get(RESULTS.name)
        .is_some_and(|given| !matches!(given.as_str(), Some("auto" | "unchecked" | REFUSED)))
}

pub(crate) fn states_refusals(options: &[(String, Value)]) -> bool {
    Options(options).get(RESULTS.name).and_then(Value::as_str) == Some(REFUSED)
}

/// Whether a change that returned `false` was refused. Where booleans are written, `false` is a value like any other.
pub(crate) fn may_refuse(options: &[(String, Value)], history: &History) -> bool {
    let writes_booleans = || history.operations().iter().any(|op| matches!(op.input, Value::Bool(_)));
    states_refusals(options) || !is_stated(options) && !writes_booleans()
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Returned {
    Previous,
    New,
}

/// A model whose changes return a value.
struct WithResults<M> {
    model: M,
    returned: Returned,
}

/// A model as the option `results` asks for it. `general` is the same model with compare-and-set.
pub(super) fn with_results<M: Model, G: Model>(
    options: &Options<'_>,
    plain: M,
    general: G,
) -> Result<Box<dyn AnyModel>, BadOption> {
    Ok(match returned(options)? {
        None => erase(plain),
        Some(returned) => erase(WithResults { model: general, returned }),
    })
}

/// What changes return, by the option `results`.
pub(super) fn returned(options: &Options<'_>) -> Result<Option<Returned>, BadOption> {
    match options.get(RESULTS.name).map(Value::as_str) {
        None | Some(Some("auto" | "ignored" | "unchecked" | REFUSED)) => Ok(None),
        Some(Some("previous")) => Ok(Some(Returned::Previous)),
        Some(Some("new")) => Ok(Some(Returned::New)),
        Some(_) => Err((RESULTS.name, "auto, previous, new, ignored, refused or unchecked")),
    }
}

/// Parses an operation of a model whose changes return this.
pub(super) fn parse<M: Model>(model: &M, returned: Option<Returned>, call: &Call<'_>) -> Result<M::Op, Unsupported> {
    let parse = |function, input: &Value, output: &Value| {
        model.parse(&Call { function, input, output: Some(output), process: call.process })
    };
    let (Some(output), Some(returned)) = (call.output, returned) else { return model.parse(call) };
    match (call.function, returned, output) {
        ("write" | "put", Returned::Previous, _) => {
            parse("cas", &Value::list([output.clone(), call.input.clone()]), &Value::Bool(true))
        }
        ("write" | "put", Returned::New, _) if !output.is_nil() => parse(call.function, output, &Value::Nil),
        ("add", Returned::New, Value::Int(_)) => parse("add-and-get", call.input, output),
        ("add", Returned::Previous, Value::Int(before)) => {
            let after = call.input.as_int().and_then(|amount| before.checked_add(amount));
            parse("add-and-get", call.input, &after.map_or(Value::Nil, Value::Int))
        }
        _ => model.parse(call),
    }
}

impl<M: Model> Model for WithResults<M> {
    type State = M::State;
    type Op = M::Op;

    fn parse(&self, call: &Call<'_>) -> Result<M::Op, Unsupported> {
        parse(&self.model, Some(self.returned), call)
    }

    fn initial(&self) -> M::State {
        self.model.initial()
    }

    fn unknown(&self) -> Option<M::State> {
        self.model.unknown()
    }

    fn step(&self, state: &M::State, op: &M::Op, next: &mut Vec<M::State>) {
        self.model.step(state, op, next);
    }

    fn after(&self, op: &M::Op) -> Option<Vec<M::State>> {
        self.model.after(op)
    }

    fn is_pure(&self, op: &M::Op) -> bool {
        self.model.is_pure(op)
    }

    fn accesses(&self, op: &M::Op) -> Option<Vec<Access>> {
        self.model.accesses(op)
    }

    fn unwritten(&self) -> Value {
        self.model.unwritten()
    }

    fn noun(&self) -> &'static str {
        self.model.noun()
    }

    fn describe(&self, state: &M::State) -> String {
        self.model.describe(state)
    }
}
