//! Where a JSON report differs from its types: some fields are stored inside others, and earlier releases had them only in texts.

use super::gate::ROW_MARK;
use super::{
    Analysis, Bottleneck, Evidence, Expectation, ExpectationKind, Finding, Gap, Gate, PairOutcome, Reason, RootCause,
    Violation, WaitKind, fingerprint,
};
use causet_checkers::explain::{AnomalyName, concluding_step};
use causet_checkers::verdict::{Clause, Conclusion};
use serde::{Deserialize, Deserializer};
use std::borrow::Cow;

/// The name of the evidence that stands for [`Finding::is_informational`].
const INFORMATIONAL: &str = "informational";

pub(super) fn finding(finding: &Finding) -> Cow<'_, Finding> {
    let mut stored = Cow::Borrowed(finding);
    if finding.is_informational {
        let mark = Evidence { name: INFORMATIONAL.to_owned(), value: 1.0, baseline: None, unit: String::new() };
        stored.to_mut().evidence.push(mark);
    }
    stored
}

pub(super) fn findings<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<Finding>, D::Error> {
    let mut findings = Vec::<Finding>::deserialize(from)?;
    for finding in &mut findings {
        finding.is_informational = finding.evidence.pop_if(|number| number.name == INFORMATIONAL).is_some();
    }
    Ok(findings)
}

pub(super) fn root_causes<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<RootCause>, D::Error> {
    let mut causes = Vec::<RootCause>::deserialize(from)?;
    for cause in &mut causes {
        cause.is_zone = cause.instance.as_ref().is_some_and(|name| name.starts_with("zone "));
    }
    Ok(causes)
}

pub(super) fn violations<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<Violation>, D::Error> {
    let mut violations = Vec::<Violation>::deserialize(from)?;
    for violation in &mut violations {
        violation.conclusion = violation.conclusion.take().or_else(|| parse_conclusion(violation));
        for operation in &mut violation.operations {
            operation.is_context |=
                violation.because.iter().any(|step| step.kind == "context" && step.from == operation.index);
        }
    }
    Ok(violations)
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
    let mut analysis = Analysis::deserialize(from)?;
    let rows = analysis.tables.iter_mut().flat_map(|tables| &mut tables.critical_path);
    rows.filter(|row| row.name.is_empty()).for_each(split_label);
    Ok(analysis)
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

/// A conclusion as `conclusion_parts`, whose kinds `docs/reference/json-ids.md` lists.
pub(super) mod parts {
    use super::{Clause, Conclusion, Reason};
    use serde::{Deserialize, Deserializer, Serializer};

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
