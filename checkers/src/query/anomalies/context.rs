//! Shows the write that a wrong result contradicts. The shortest proof often has only a read that saw it.

use super::{Violated, reads};
use crate::explain::words;
use crate::history::History;
use crate::properties::linearizability::SHOWN;
use crate::verdict::{Because, Conclusion};

/// The steps that add that write to the counterexample; none if it is shown already.
pub(super) fn of_contradicted_write(object: &Violated<'_>, conclusion: &Conclusion) -> Vec<Because> {
    if object.example.operations.len() >= SHOWN || object.indices.binary_search(&conclusion.operation).is_err() {
        return Vec::new();
    }

    let mut witnesses = conclusion.other.map_or_else(|| object.suspects(), |other| vec![other]);
    witnesses.retain(|&witness| object.precedes(witness, conclusion.operation));
    witnesses.retain(|witness| object.indices.binary_search(witness).is_ok());
    let Some(&witness) = witnesses.first() else { return Vec::new() };
    let Some(write) = reads::unshown_source(object, conclusion, witness) else { return Vec::new() };

    let text = format!("`{}` may have seen {}", words(object.history, witness), with_process(object.history, write));
    let mut steps = vec![Because { kind: "evidence", from: write, to: Some(witness), text }];

    // It is unknown which operations the violation behind an excerpt depends on.
    if object.example.because.iter().all(|step| step.kind != "excerpt") {
        let text = format!("{} is shown only for context", with_process(object.history, write));
        steps.push(Because { kind: "context", from: write, to: None, text });
    }
    steps
}

fn with_process(history: &History, index: u32) -> String {
    format!("`{}` of process {}", words(history, index), history.process(index as usize))
}
