//! A counterexample with its operations, which it copies from the history.

use super::fault::FaultWindow;
use super::{FaultDuring, OperationValue, Place};
use causet_checkers::explain::{description, etcd_words};
use causet_checkers::history::commands::SKEW_STEP;
use causet_checkers::history::{History, OPEN, Status};
use causet_checkers::isolation::transaction_words;
use causet_checkers::order::Sort;
use causet_checkers::verdict::{Clause, Conclusion};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A counterexample: the operations that violate the property, and the argument.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Violation {
    /// The key; null if the history has only one object.
    pub partition: Option<OperationValue>,
    /// If listings or transactions join several keys: those whose results are wrong.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub wrong_keys: Vec<OperationValue>,
    /// Whether the violation disappears if any of the operations is removed, apart from those that wrote the values in
    /// question.
    pub minimal: bool,
    /// Index of the operation for which no valid order exists.
    pub failed_at: Option<u64>,
    /// The possible states of the object just before that operation.
    pub states: Vec<String>,
    /// The operations of the counterexample.
    pub operations: Vec<ViolatingOperation>,
    /// The argument, step by step.
    pub because: Vec<Reason>,
    /// The conclusion as data: its anomaly (`conclusion`), its words up to each operation that it mentions (`clause`), and the
    /// `legal` results.
    #[serde(rename = "conclusion_parts", default, skip_serializing_if = "Option::is_none", with = "parts")]
    #[schemars(with = "Vec<Reason>")]
    pub conclusion: Option<Conclusion>,
    /// Identifies the violation across runs. It depends on the property, the model, the input, the key and the function
    /// of the failed operation; if there are wrong keys, on those instead of the last two.
    pub fingerprint: String,
    /// If there are wrong keys: the fingerprint of all joined keys, which baselines up to 0.1.9 have.
    #[serde(skip)]
    pub group_fingerprint: Option<String>,
    /// Faults that were active during the counterexample, if they are known.
    pub faults: Vec<FaultDuring>,
}

impl Violation {
    /// The keys whose results are wrong, as in `key "a"` or `keys "a" and "b"`; `None` if the history has only one object.
    pub fn keys_in_words(&self) -> Option<String> {
        match &self.wrong_keys[..] {
            [] => Some(format!("key {}", self.partition.as_ref()?)),
            [key] => Some(format!("key {key}")),
            [others @ .., last] => {
                Some(format!("keys {} and {last}", Vec::from_iter(others.iter().map(ToString::to_string)).join(", ")))
            }
        }
    }

    /// Whether a small difference between the clocks of hosts explains it.
    pub fn suspects_skew(&self) -> bool {
        self.because.iter().any(|step| step.kind == SKEW_STEP)
    }

    /// Notes the faults that overlap the counterexample. `times` gives the call and the return of an operation by the
    /// clock of the faults; if it knows none, nothing is noted, because a fault at a wrong place would mislead.
    pub fn note_faults(
        &mut self,
        windows: &[FaultWindow],
        times: impl Fn(&ViolatingOperation) -> Option<(i64, Option<i64>)>,
    ) {
        let mut moments: Vec<(i64, i64)> = Vec::new();
        for operation in &self.operations {
            let Some((call, ret)) = times(operation) else { return };
            moments.push((call, operation.call));
            moments.extend(ret.zip(operation.ret));
        }
        let first = moments.iter().map(|(time, _)| *time).min();

        // Once the wrong result is there, no fault can contribute, even if another operation never returns.
        let is_wrong = |operation: &&ViolatingOperation| Some(operation.index) == self.failed_at;
        let is_open = self.operations.iter().find(is_wrong).is_some_and(|operation| operation.ret.is_none())
            || self.operations.iter().all(|operation| operation.ret.is_none());
        let last = if is_open { Some(i64::MAX) } else { moments.iter().map(|(time, _)| *time).max() };
        let (Some(first), Some(last)) = (first, last) else { return };
        let before = |time: i64| moments.iter().filter(|(at, _)| *at <= time).map(|(_, position)| *position).max();
        let overlaps =
            |window: &&FaultWindow| window.start_ns <= last && window.end_ns.is_none_or(|end_ns| end_ns >= first);
        self.faults = (windows.iter().filter(overlaps))
            .map(|window| FaultDuring {
                window: window.clone(),
                began_after: before(window.start_ns),
                ended_after: before(window.end_ns.unwrap_or(i64::MAX)),
            })
            .collect();
        self.faults.order_by_number(|fault| fault.window.start_ns);
    }
}

/// One operation of a counterexample.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ViolatingOperation {
    /// Index of the operation in the history.
    pub index: u64,
    /// The client process that called it.
    pub process: String,
    /// The function, such as `read`.
    #[serde(rename = "f")]
    pub function: String,
    /// The key; null if the history has only one object.
    pub key: Option<OperationValue>,
    /// The input; null if there is none.
    pub input: OperationValue,
    /// The output; null if there is none, or the operation never returned.
    pub output: OperationValue,
    /// Position of the call in the order of all calls and returns. Only comparisons are meaningful.
    pub call: i64,
    /// Position of the return in the same order; null if the operation never returned.
    #[serde(rename = "return")]
    pub ret: Option<i64>,
    /// Time of the call in nanoseconds; null if it was not recorded.
    pub call_ns: Option<i64>,
    /// Time of the return in nanoseconds; null if it was not recorded.
    pub return_ns: Option<i64>,
    /// The outcome.
    pub status: OperationStatus,
    /// The span that carries the operation; null for histories.
    pub span_id: Option<String>,
    /// The trace of that span, if it is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trace_id: Option<String>,
    /// The server that was called, if the spans name it: its instance, or else its address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub server: Option<String>,
    /// Position in the input, if it is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub place: Option<Place>,
    /// Present if the operation is shown although the violation does not depend on it.
    #[serde(rename = "context", default, skip_serializing_if = "std::ops::Not::not")]
    pub is_context: bool,
}

impl ViolatingOperation {
    /// The operation at an index of a history, without its place.
    pub fn of(history: &History, at: usize) -> Self {
        let op = history.operation(at as u32);
        let closed = |time: i64| (time != OPEN).then_some(time);
        let times = history.time_ns(at);
        Self {
            index: at as u64,
            process: history.process(at).to_owned(),
            function: history.function(at).to_owned(),
            key: (!op.key.is_nil()).then(|| op.key.clone().into()),
            input: op.input.clone().into(),
            output: if op.status == Status::Ok { op.output.clone().into() } else { OperationValue::default() },
            call: op.call,
            ret: closed(op.ret),
            call_ns: times.map(|(call, _)| call),
            return_ns: times.and_then(|(_, ret)| closed(ret)),
            status: match op.status {
                Status::Ok => OperationStatus::Ok,
                Status::Info => OperationStatus::Info,
                Status::Fail => OperationStatus::Fail,
            },
            ..Self::default()
        }
    }

    /// The operation as text, if its model has better words than its function and values.
    pub fn own_words(&self) -> Option<String> {
        let status = match self.status {
            OperationStatus::Ok => Status::Ok,
            OperationStatus::Info => Status::Info,
            OperationStatus::Fail => Status::Fail,
        };
        let described = description(&self.function, &self.input).map(str::to_owned);
        described
            .or_else(|| etcd_words(&self.function, &self.input, status, &self.output))
            .or_else(|| transaction_words(&self.input, status, &self.output))
    }
}

/// The outcome of an operation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum OperationStatus {
    /// It returned.
    #[default]
    Ok,
    /// Its outcome is unknown: it may take effect at any time after its call, or never.
    Info,
    /// It had no effect.
    Fail,
}

/// One step of an argument.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Reason {
    /// Which kind of argument it is, such as `returned-before`.
    pub kind: String,
    /// Index of the operation that the step is about.
    pub from: u64,
    /// Index of the second operation, if the step relates two.
    pub to: Option<u64>,
    /// The step in words.
    pub text: String,
}

/// A conclusion as `conclusion_parts`, whose kinds `docs/reference/json-ids.md` lists.
mod parts {
    use super::*;
    use serde::{Deserializer, Serializer};

    pub fn serialize<S: Serializer>(conclusion: &Option<Conclusion>, to: S) -> Result<S::Ok, S::Error> {
        let Some(Conclusion { anomaly, operation, other, clauses, legal }) = conclusion else {
            return to.serialize_none();
        };
        let part = |kind: &str, to: Option<u32>, text: &String| Reason {
            kind: kind.to_owned(),
            from: u64::from(*operation),
            to: to.map(u64::from),
            text: text.clone(),
        };

        let mut parts = vec![part("conclusion", *other, anomaly)];
        parts.extend(clauses.iter().map(|clause| part("clause", clause.operation, &clause.text)));
        parts.extend(legal.iter().map(|list| part("legal", None, list)));
        to.collect_seq(parts)
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Conclusion>, D::Error> {
        let parts = Vec::<Reason>::deserialize(from)?;
        let of_kind = |kind: &'static str| parts.iter().filter(move |part| part.kind == kind);
        let cited = |part: &Reason| part.to.map(|index| index as u32);

        Ok(of_kind("conclusion").next().map(|head| Conclusion {
            anomaly: head.text.clone(),
            operation: head.from as u32,
            other: cited(head),
            clauses: of_kind("clause").map(|part| Clause { text: part.text.clone(), operation: cited(part) }).collect(),
            legal: of_kind("legal").next().map(|part| part.text.clone()),
        }))
    }
}
