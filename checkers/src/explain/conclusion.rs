//! The conclusion of an argument, as data: the anomaly, the wrong operation, and a sentence that refers to operations by index.

use super::AnomalyName;
use crate::history::Value;
use crate::verdict::{Because, Clause, Conclusion, Counterexample};

/// The kinds of steps that only say what an argument presupposes.
const PREMISES: [&str; 4] = ["weaker-level", "initial-value", "assumption", "clocks"];

/// The kinds of the steps that mark an anomaly to which a release gave another name, with that name.
const FORMER_NAMES: [(&str, AnomalyName<'static>); 3] = [
    (Conclusion::FORMERLY_UNNAMED, AnomalyName::NoValidOrder),
    ("formerly-stale-read", AnomalyName::StaleRead),
    ("formerly-lost-write", AnomalyName::LostWrite),
];

/// Words that refer to operations, so that a report can say where each one is.
#[derive(Clone, Debug, Default)]
pub(crate) struct Sentence(Vec<Clause>);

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

impl Conclusion {
    /// The kind of a step that marks an anomaly which a release called `no-valid-order`, as its baselines and suppressions still do.
    pub const FORMERLY_UNNAMED: &str = "formerly-unnamed";

    /// The kind of a step which says that an ignored condition explains a stale read too.
    pub const OR_LOST_UPDATE: &str = "or-lost-update";

    pub(crate) fn new(anomaly: AnomalyName<'_>, operation: u32, other: Option<u32>, sentence: Sentence) -> Self {
        Self { anomaly: anomaly.id().to_owned(), operation, other, clauses: sentence.0, legal: None }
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

    /// The conclusion in one line. `locate` says where an operation is, as in `line 7`.
    pub fn line(&self, key: &Value, locate: impl Fn(u32) -> Option<String>) -> String {
        // That of transactions cites no second write, and keeps Elle's spelling.
        let is_of_transactions = self.name() == AnomalyName::LostUpdate && self.other.is_none();
        let name = if is_of_transactions { AnomalyName::Other(&self.anomaly) } else { self.name() };
        format!("{}: {}", name.title(key), self.evidence(locate))
    }

    fn evidence(&self, locate: impl Fn(u32) -> Option<String>) -> String {
        let mut text = String::new();
        for clause in &self.clauses {
            text += &clause.text;
            text.extend(clause.operation.and_then(&locate).map(|place| format!(" ({place})")));
        }
        text + &self.legal_results()
    }

    /// Whether the sentence refers to an operation.
    pub(crate) fn cites(&self, operation: u32) -> bool {
        self.clauses.iter().any(|clause| clause.operation == Some(operation))
    }

    /// The end of the sentence.
    pub(crate) fn legal_results(&self) -> String {
        self.legal.as_ref().map(|list| format!("; it could have returned {list}")).unwrap_or_default()
    }

    pub(crate) fn name(&self) -> AnomalyName<'_> {
        AnomalyName::with_id(&self.anomaly)
    }

    /// The step `anomaly`, which repeats it among the steps of the argument.
    pub(crate) fn step(&self) -> Because {
        let text = format!("{}: {}", self.anomaly, self.evidence(|_| None));
        Because { kind: "anomaly", from: self.operation, to: self.other, text }
    }

    /// The indices of the operations that it mentions, apart from [`Self::operation`].
    pub fn cited_mut(&mut self) -> impl Iterator<Item = &mut Option<u32>> {
        self.clauses.iter_mut().map(|clause| &mut clause.operation).chain([&mut self.other])
    }
}

/// The position of the step that says what went wrong, given the kinds of the steps; `None` if these are only premises.
pub fn concluding_step(kinds: &[&str]) -> Option<usize> {
    let find = |wanted: &str| kinds.iter().position(|kind| *kind == wanted);
    let first = kinds.iter().position(|kind| !PREMISES.contains(kind))?;
    let refused = find("refused").filter(|_| AnomalyName::of_step(kinds[first]).is_none());
    find("anomaly").or(refused).or(Some(first))
}

/// The position of the step that only repeats the conclusion, given the kinds of the steps.
pub fn repeating_step(kinds: &[&str]) -> Option<usize> {
    let position = concluding_step(kinds)?;
    let kind = kinds[position];
    (position == 0 || kind == "anomaly" || AnomalyName::of_step(kind).is_some()).then_some(position)
}

impl Counterexample {
    pub(crate) fn step_kinds(&self) -> Vec<&'static str> {
        self.because.iter().map(|step| step.kind).collect()
    }
}
