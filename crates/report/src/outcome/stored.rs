//! Reads the reports of earlier releases, which have in their texts what is now in fields.

use super::gate::ROW_MARK;
use super::{
    Analysis, Bottleneck, CheckResult, Expectation, ExpectationKind, Gap, Gate, Incident, PairOutcome, Reason,
    RootCause, Violation, WaitKind, fingerprint,
};
use causet_checkers::explain::{AnomalyName, concluding_step};
use causet_checkers::verdict::{Clause, Conclusion};
use serde::{Deserialize, Deserializer};

pub(super) fn results<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<CheckResult>, D::Error> {
    let mut results = Vec::<CheckResult>::deserialize(from)?;
    for violation in results.iter_mut().flat_map(|result| &mut result.counterexamples) {
        violation.conclusion = violation.conclusion.take().or_else(|| parse_conclusion(violation));
        for operation in &mut violation.operations {
            operation.is_context |=
                violation.because.iter().any(|step| step.kind == "context" && step.from == operation.index);
        }
    }
    Ok(results)
}

pub(super) fn gate<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Gate>, D::Error> {
    let mut gate = Option::<Gate>::deserialize(from)?;
    if let Some(gate) = &mut gate {
        gate.expectations.iter_mut().filter(|expectation| expectation.lines.is_empty()).for_each(split_detail);
        gate.gaps.iter_mut().filter(|gap| gap.line.is_none()).for_each(find_line);
    }
    Ok(gate)
}

pub(super) fn analysis<'de, D: Deserializer<'de>>(from: D) -> Result<Analysis, D::Error> {
    #[derive(Deserialize)]
    struct Stored {
        incidents: Option<Vec<Incident>>,
        #[serde(flatten)]
        analysis: Analysis,
    }

    let Stored { incidents, mut analysis } = Stored::deserialize(from)?;
    let rows = analysis.tables.iter_mut().flat_map(|tables| &mut tables.critical_path);
    rows.filter(|row| row.name.is_empty()).for_each(split_label);

    if let Some(incidents) = incidents {
        analysis.incidents = incidents;
    } else {
        for cause in &mut analysis.root_causes {
            cause.end_ns = cause.end_ns.or_else(|| end_of(cause));
        }
        analysis.list_incidents(Vec::new());
    }
    Ok(analysis)
}

/// The evidence says how long a cause lasted. That of an outage does so even if it lasts.
fn end_of(cause: &RootCause) -> Option<u64> {
    let lasted = cause.evidence.iter().find(|number| number.name == RootCause::LASTED)?;
    let is_over = !cause.reason.contains(" succeeded for at least ");
    cause.onset_ns.filter(|_| is_over).map(|onset| onset.saturating_add((lasted.value * 1e9).round() as u64))
}

/// `detail` has the summary, its condition and the rows of its timeline in one line.
fn split_detail(expectation: &mut Expectation) {
    expectation.kind = kind_of(expectation);

    let (rows, sentences): (Vec<&str>, Vec<&str>) =
        expectation.detail.split(ROW_MARK).partition(|part| part.starts_with("  "));
    let summary = sentences.concat();
    let before = format!("; {} ", expectation.answer.id());
    expectation.condition = summary.rfind(&format!("{before}if `")).map(|at| summary[at + before.len()..].to_owned());

    if expectation.kind == ExpectationKind::Handler {
        expectation.lines = expectation.detail.split(Expectation::LINE_SEPARATOR).map(str::to_owned).collect();
    } else {
        expectation.lines = vec![summary];
        expectation.timeline = rows.into_iter().map(str::to_owned).collect();
    }
}

fn kind_of(expectation: &Expectation) -> ExpectationKind {
    let Expectation { name, expression, line, .. } = expectation;
    let is_of_structure = expression == Expectation::STRUCTURE;
    match line {
        0 if PairOutcome::RACES.iter().any(|outcome| outcome.id() == name) => ExpectationKind::Provoked,
        0 if expectation.fingerprint == fingerprint(&["race", name, expression]) => ExpectationKind::Race,
        0 if is_of_structure => ExpectationKind::Tests,
        _ if is_of_structure => ExpectationKind::Handler,
        _ => ExpectationKind::Configured,
    }
}

/// A place is such as `causet.toml, line 5, column 11`.
fn find_line(gap: &mut Gap) {
    let position = gap.place.split_once(", line ").map(|(_, position)| position);
    gap.line = position.and_then(|position| position.split(',').next()?.parse().ok());
}

/// A label is such as `[queue] GET → cart`.
fn split_label(row: &mut Bottleneck) {
    row.gap = WaitKind::ALL.into_iter().find(|gap| row.operation.starts_with(&WaitKind::label(Some(*gap), "")));
    let call = &row.operation[WaitKind::label(row.gap, "").len()..];

    let parts = call.rsplit_once(" → ");
    row.name = parts.map_or(call, |(name, _)| name).to_owned();
    row.peer = parts.map(|(_, peer)| peer.to_owned());
}

/// The conclusion of a violation that has only the words "ID: FROM, but TO had …" among its steps.
fn parse_conclusion(violation: &Violation) -> Option<Conclusion> {
    let Reason { kind, from, to, text } = &violation.because[concluding_step(&violation.step_kinds())?];
    let (operation, other) = (*from as u32, to.map(|to| to as u32));
    let (anomaly, text) = match text.split_once(": ") {
        Some((id, rest)) if kind == "anomaly" || id == kind => (id.to_owned(), rest),
        _ => (AnomalyName::of_step(kind).unwrap_or(AnomalyName::NoValidOrder).id().to_owned(), &**text),
    };

    let objection =
        find_outside_values(text, ", but ").or_else(|| find_outside_values(text, "; it could have returned "));
    let (observed, rest) = text.split_at(objection.unwrap_or(text.len()));
    let (contradicting, rest) = rest.split_at(find_outside_values(rest, " had ").unwrap_or(0));

    let clauses = [(observed, Some(operation)), (contradicting, other), (rest, None)].into_iter();
    let clauses = clauses
        .filter(|(text, _)| !text.is_empty())
        .map(|(text, operation)| Clause { text: text.to_owned(), operation });
    Some(Conclusion { anomaly, operation, other, clauses: clauses.collect(), legal: None })
}

/// The position of some words in a sentence, outside the strings that it quotes.
fn find_outside_values(sentence: &str, words: &str) -> Option<usize> {
    let mut is_quoted = false;
    let mut letters = sentence.char_indices();
    while let Some((position, letter)) = letters.next() {
        match letter {
            _ if !is_quoted && sentence[position..].starts_with(words) => return Some(position),
            '"' => is_quoted = !is_quoted,
            '\\' => drop(letters.next()),
            _ => {}
        }
    }

    // A shortened string has no closing quote.
    sentence.find(words).filter(|&first| sentence.contains('…') && sentence.rfind(words) == Some(first))
}
