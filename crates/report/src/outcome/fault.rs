//! Faults that were active during a counterexample, and between which calls and returns.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A fault and the time in which it was active.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FaultWindow {
    /// The fault's id, such as `partition`.
    pub kind: String,
    /// The affected nodes.
    pub nodes: Vec<String>,
    /// When it began, in nanoseconds by the clock of the operations.
    pub start_ns: i64,
    /// When it ended; null if it was active until the end of the run.
    pub end_ns: Option<i64>,
}

/// A fault that was active during a counterexample.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FaultDuring {
    /// The fault.
    #[serde(flatten)]
    pub window: FaultWindow,
    /// The last call or return before the fault began, as a position in the order of the history; null if there is
    /// none.
    pub began_after: Option<i64>,
    /// The last call or return before the fault ended.
    pub ended_after: Option<i64>,
}

impl FaultWindow {
    /// The simulator's twin of a fault of real processes. Any other id is returned as it is.
    pub fn simulated_kind(kind: &str) -> &str {
        match kind {
            "power-loss" | "restart" | "bit-rot" | "truncate" => "crash",
            "bridge" => "ring",
            same => same,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::outcome::{ViolatingOperation, Violation};

    fn operation(call: i64, ret: Option<i64>) -> ViolatingOperation {
        ViolatingOperation {
            process: "p".into(),
            function: "f".into(),
            call,
            ret,
            call_ns: Some(call * 10),
            return_ns: ret.map(|ret| ret * 10),
            ..ViolatingOperation::default()
        }
    }

    #[test]
    fn faults_are_between_calls_and_returns() {
        let operations = vec![operation(1, Some(2)), operation(5, Some(6))];
        let mut example = Violation { operations, ..Violation::default() };
        let window = |start_ns, end_ns| FaultWindow { kind: "crash".into(), nodes: Vec::new(), start_ns, end_ns };
        let windows =
            [window(0, Some(9)), window(0, Some(15)), window(20, Some(59)), window(30, None), window(61, None)];
        example.note_faults(&windows, |op| Some((op.call_ns?, op.return_ns)));
        let seen: Vec<_> = example.faults.iter().map(|fault| (fault.began_after, fault.ended_after)).collect();
        assert_eq!(seen, [(None, Some(1)), (Some(2), Some(5)), (Some(2), Some(6))]);
        example.faults.clear();
        example.note_faults(&windows, |_| None);
        assert!(example.faults.is_empty());
        // A pending operation extends the counterexample to its call.
        example.operations.push(operation(7, None));
        example.note_faults(&windows, |op| Some((op.call_ns?, op.return_ns)));
        assert_eq!(example.faults.len(), 4);
    }
}
