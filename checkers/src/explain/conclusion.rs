//! The conclusion of an argument, as data: the anomaly, the wrong operation, and a sentence that refers to operations by index.
//!
//! The released counterexamples can't get another field, so a conclusion travels among their steps, as *parts*:
//!
//! | kind | `from` | `to` | `text` |
//! |---|---|---|---|
//! | `conclusion` | the wrong operation | the one that contradicts it | the id of the anomaly |
//! | `clause` | the same | the operation that the clause ends with | its words |
//! | `legal` | the same | | the legal results |
//!
//! Only this module knows that. Programs and the `because` of a JSON report get the steps without the parts.

use super::AnomalyName;
use crate::history::Value;
use crate::verdict::{Because, Counterexample, Verdict};

/// What precedes the legal results at the end of a sentence.
const LEGAL_RESULTS: &str = "; it could have returned ";

/// The kinds of steps that only say what an argument presupposes.
const PREMISES: [&str; 4] = ["weaker-level", "initial-value", "assumption", "clocks"];

/// The kinds of the steps that mark an anomaly to which a release gave another name, with that name.
const FORMER_NAMES: [(&str, AnomalyName<'static>); 3] = [
    (Conclusion::FORMERLY_UNNAMED, AnomalyName::NoValidOrder),
    ("formerly-stale-read", AnomalyName::StaleRead),
    ("formerly-lost-write", AnomalyName::LostWrite),
];

/// A step of an argument, whichever type holds it.
#[derive(Clone, Copy, Debug)]
#[doc(hidden)]
pub struct StepView<'a> {
    pub kind: &'a str,
    pub from: u32,
    pub to: Option<u32>,
    pub text: &'a str,
}

/// Words that refer to operations, so that a report can say where each one is.
#[derive(Clone, Debug, Default)]
pub(crate) struct Sentence(Vec<Clause>);

#[derive(Clone, Debug)]
struct Clause {
    text: String,
    operation: Option<u32>,
}

impl Sentence {
    /// Begins with words about an operation.
    pub(crate) fn about(operation: impl Into<Option<u32>>, text: impl Into<String>) -> Self {
        Self::default().cite(operation, text)
    }

    /// Adds words that end with the name of an operation.
    pub(crate) fn cite(mut self, operation: impl Into<Option<u32>>, text: impl Into<String>) -> Self {
        self.0.push(Clause { text: text.into(), operation: operation.into() });
        self
    }

    pub(crate) fn say(self, text: impl Into<String>) -> Self {
        self.cite(None, text)
    }
}

/// What went wrong in a violation.
#[derive(Clone, Debug)]
#[doc(hidden)]
pub struct Conclusion {
    /// The id of the anomaly.
    pub anomaly: String,
    /// The wrong operation.
    pub operation: u32,
    /// The operation that contradicts it.
    pub other: Option<u32>,
    pub(crate) sentence: Sentence,
    /// The results that it could have returned, as a list.
    pub(crate) legal: Option<String>,
}

impl Conclusion {
    /// The kind of a step that marks an anomaly which a release called `no-valid-order`, as its baselines and suppressions still do.
    pub const FORMERLY_UNNAMED: &str = "formerly-unnamed";

    pub(crate) fn new(anomaly: AnomalyName<'_>, operation: u32, other: Option<u32>, sentence: Sentence) -> Self {
        Self { anomaly: anomaly.id().to_owned(), operation, other, sentence, legal: None }
    }

    /// Whether steps of this kind are parts of a conclusion, and not of the argument.
    pub fn is_part(kind: &str) -> bool {
        matches!(kind, "conclusion" | "clause" | "legal")
    }

    /// Whether steps of this kind are only for programs, and not shown.
    pub fn is_mark(kind: &str) -> bool {
        Self::is_part(kind) || Self::former_id(kind).is_some()
    }

    /// The id that an earlier release gave the anomaly, if steps of this kind mark that.
    pub fn former_id(kind: &str) -> Option<&'static str> {
        FORMER_NAMES.iter().find(|(mark, _)| *mark == kind).map(|(_, name)| name.id())
    }

    /// The step that marks an earlier name of this anomaly.
    pub(crate) fn formerly(&self, name: AnomalyName<'_>) -> Option<Because> {
        let (kind, _) = FORMER_NAMES.into_iter().find(|(_, former)| former.id() == name.id())?;
        let text = match name {
            AnomalyName::NoValidOrder => {
                "a baseline or suppression for the unnamed anomaly accepts this too".to_owned()
            }
            _ => format!("up to 0.1.7, this had the id {}", name.id()),
        };
        Some(Because { kind, from: self.operation, to: None, text })
    }

    /// The conclusion of some steps; `None` if these are only premises.
    pub fn among(steps: &[StepView<'_>]) -> Option<Self> {
        Self::from_parts(steps).or_else(|| Self::from_released(steps))
    }

    /// The position of the step that only repeats the conclusion.
    pub fn headline(steps: &[StepView<'_>]) -> Option<usize> {
        let position = concluding_step(steps)?;
        let kind = steps[position].kind;
        (position == 0 || kind == "anomaly" || AnomalyName::of_step(kind).is_some()).then_some(position)
    }

    /// The conclusion in one line. `locate` says where an operation is, as in `line 7`.
    pub fn line(&self, key: &Value, locate: impl Fn(u32) -> Option<String>) -> String {
        // That of transactions cites no second write, and keeps Elle's spelling.
        let is_of_transactions = self.name() == AnomalyName::LostUpdate && self.other.is_none();
        let name = if is_of_transactions { AnomalyName::Other(&self.anomaly) } else { self.name() };
        format!("{}: {}", name.title(key), self.evidence(locate))
    }

    fn evidence(&self, locate: impl Fn(u32) -> Option<String>) -> String {
        let mut text = String::new();
        for clause in &self.sentence.0 {
            text += &clause.text;
            text.extend(clause.operation.and_then(&locate).map(|place| format!(" ({place})")));
        }
        text + &self.legal_results()
    }

    /// Whether the sentence refers to an operation.
    pub(crate) fn cites(&self, operation: u32) -> bool {
        self.sentence.0.iter().any(|clause| clause.operation == Some(operation))
    }

    /// The end of the sentence.
    pub(crate) fn legal_results(&self) -> String {
        self.legal.as_ref().map(|list| format!("{LEGAL_RESULTS}{list}")).unwrap_or_default()
    }

    pub(crate) fn name(&self) -> AnomalyName<'_> {
        AnomalyName::with_id(&self.anomaly)
    }

    /// The step `anomaly`, followed by the parts.
    pub(crate) fn steps(&self) -> Vec<Because> {
        let text = format!("{}: {}", self.anomaly, self.evidence(|_| None));
        [vec![Because { kind: "anomaly", from: self.operation, to: self.other, text }], self.parts()].concat()
    }

    pub(crate) fn parts(&self) -> Vec<Because> {
        let part = |kind, to, text: &String| Because { kind, from: self.operation, to, text: text.clone() };
        let mut parts = vec![part("conclusion", self.other, &self.anomaly)];
        parts.extend(self.sentence.0.iter().map(|clause| part("clause", clause.operation, &clause.text)));
        parts.extend(self.legal.iter().map(|list| part("legal", None, list)));
        parts
    }

    pub(crate) fn from_parts(steps: &[StepView<'_>]) -> Option<Self> {
        let of_kind = |kind| steps.iter().filter(move |step| step.kind == kind);
        let head = of_kind("conclusion").next()?;
        let sentence = of_kind("clause").fold(Sentence::default(), |sentence, step| sentence.cite(step.to, step.text));
        let legal = of_kind("legal").next().map(|step| step.text.to_owned());
        Some(Self { legal, ..Self::new(AnomalyName::with_id(head.text), head.from, head.to, sentence) })
    }

    /// Parses the steps of a stored report or of a program, which have only the words "ID: FROM, but TO had …".
    fn from_released(steps: &[StepView<'_>]) -> Option<Self> {
        let StepView { kind, from, to, text } = steps[concluding_step(steps)?];
        let (anomaly, text) = match text.split_once(": ") {
            Some((id, rest)) if kind == "anomaly" || id == kind => (AnomalyName::with_id(id), rest),
            _ => (AnomalyName::of_step(kind).unwrap_or(AnomalyName::NoValidOrder), text),
        };

        let objection = find_outside_values(text, ", but ").or_else(|| find_outside_values(text, LEGAL_RESULTS));
        let (observed, rest) = text.split_at(objection.unwrap_or(text.len()));
        let sentence = match find_outside_values(rest, " had ") {
            Some(end) => Sentence::about(from, observed).cite(to, &rest[..end]).say(&rest[end..]),
            None => Sentence::about(from, observed).say(rest),
        };
        Some(Self::new(anomaly, from, to, sentence))
    }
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

/// The position of the step that says what went wrong, judging by the kinds of the steps.
pub(crate) fn concluding_step(steps: &[StepView<'_>]) -> Option<usize> {
    let find = |kind: &str| steps.iter().position(|step| step.kind == kind);
    let first = steps.iter().position(|step| !PREMISES.contains(&step.kind))?;
    let refused = find("refused").filter(|_| AnomalyName::of_step(steps[first].kind).is_none());
    find("anomaly").or(refused).or(Some(first))
}

impl Counterexample {
    #[doc(hidden)]
    pub fn steps(&self) -> Vec<StepView<'_>> {
        self.because
            .iter()
            .map(|step| StepView { kind: step.kind, from: step.from, to: step.to, text: &step.text })
            .collect()
    }
}

impl Verdict {
    /// The verdict as programs get it.
    pub(crate) fn without_parts(mut self) -> Self {
        if let Self::Violated(examples) = &mut self {
            examples.iter_mut().for_each(|example| example.because.retain(|step| !Conclusion::is_part(step.kind)));
        }
        self
    }
}
