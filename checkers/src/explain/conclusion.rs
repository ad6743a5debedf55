//! The conclusion of an argument: the anomaly that it shows, and the step that says so.
//!
//! It is read from the steps, so a counterexample that a program has built, or that an earlier release has stored, has one too:
//!
//! | the argument | anomaly | sentence |
//! |---|---|---|
//! | has a step `anomaly`, such as "stale-read: get returned 1, but …" | the id before the colon | the rest |
//! | begins with a broken invariant, such as `wrong-total` | the kind of that step | that step |
//! | is any other | `no-valid-order` | what the model rejected, or else the first step |

use crate::history::Value;

/// What precedes the legal results at the end of a sentence.
pub(crate) const LEGAL_RESULTS: &str = "; it could have returned ";

/// The kinds of steps that only say what an argument presupposes.
const PREMISES: [&str; 4] = ["weaker-level", "initial-value", "assumption", "clocks"];

/// The kinds of steps that are anomalies under their own name.
const INVARIANTS: [&str; 35] = [
    "duplicate",
    "diverged",
    "unavailable",
    "non-monotonic",
    "out-of-bounds",
    "wrong-sum",
    "wrong-total",
    "negative-balance",
    "nil-balance",
    "inconsistent-offsets",
    "nonmonotonic-send",
    "nonmonotonic-poll",
    "poll-skip",
    "stale-revision",
    "revision-reused",
    "future-revision",
    "revision-gap",
    "wrong-revision",
    "missed-write",
    "wrong-read",
    "wrong-count",
    "wrong-branch",
    "wrong-error",
    "no-lease",
    "compacted",
    "watch-order",
    "watch-duplicate",
    "watch-gap",
    "watch-split",
    "watch-filter",
    "watch-event",
    "watch-previous",
    "future-read",
    "failed-recovery",
    "unsynced-write",
];

/// What went wrong in a violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AnomalyName<'a> {
    /// A read returned a value that had been replaced before it was called.
    StaleRead,
    /// An acknowledged write is missing from a read, and no later read has it.
    LostWrite,
    /// A read returned a value that no operation had written.
    UnwrittenRead,
    /// A read returned a value that only a failed operation had written.
    AbortedRead,
    /// A value left a queue or stack more often than it entered.
    DuplicateDelivery,
    /// Two processes held a lock at the same time.
    TwoLockHolders,
    /// No other name fits.
    NoValidOrder,
    /// An anomaly of transactions, or a broken invariant, by its id.
    Other(&'a str),
}

impl<'a> AnomalyName<'a> {
    const COMMON: [Self; 7] = [
        Self::StaleRead,
        Self::LostWrite,
        Self::UnwrittenRead,
        Self::AbortedRead,
        Self::DuplicateDelivery,
        Self::TwoLockHolders,
        Self::NoValidOrder,
    ];

    /// The name in JSON, baselines and suppressions.
    pub fn id(self) -> &'a str {
        match self {
            Self::StaleRead => "stale-read",
            Self::LostWrite => "lost-write",
            Self::UnwrittenRead => "unwritten-read",
            Self::AbortedRead => "aborted-read",
            Self::DuplicateDelivery => "duplicate-delivery",
            Self::TwoLockHolders => "two-lock-holders",
            Self::NoValidOrder => "no-valid-order",
            Self::Other(id) => id,
        }
    }

    /// The ids of all anomalies but those of transactions.
    pub(crate) fn ids_of_operations() -> impl Iterator<Item = &'a str> + Clone {
        Self::COMMON.map(Self::id).into_iter().chain(INVARIANTS)
    }

    pub(crate) fn with_id(id: &'a str) -> Self {
        Self::COMMON.into_iter().find(|anomaly| anomaly.id() == id).unwrap_or(Self::Other(id))
    }

    /// The anomaly that a step states if an argument begins with it.
    fn of_step(kind: &'a str) -> Option<Self> {
        match kind {
            "stale" | "replaced" => Some(Self::StaleRead),
            "lost" => Some(Self::LostWrite),
            "never-written" | "unwritten" => Some(Self::UnwrittenRead),
            "read-before-write" => Some(Self::Other("future-read")),
            "G1a" => Some(Self::Other(kind)),
            "recovers" => Some(Self::Other("failed-recovery")),
            "synced-before-ack" => Some(Self::Other("unsynced-write")),
            _ => Self::ids_of_operations().find(|id| *id == kind).map(Self::with_id),
        }
    }

    /// The name in words, with the key unless that is nil: `stale read of "a"`.
    pub fn title(self, key: &Value) -> String {
        let (name, preposition) = match self {
            Self::StaleRead => ("stale read", "of"),
            Self::LostWrite => ("lost write", "to"),
            Self::UnwrittenRead => ("read of an unwritten value", "from"),
            Self::AbortedRead => ("aborted read", "of"),
            Self::DuplicateDelivery => ("duplicate delivery", "from"),
            Self::TwoLockHolders => ("two lock holders", "of"),
            Self::NoValidOrder => ("no valid order", "for"),
            Self::Other(id) => (id, "in"),
        };
        match key {
            Value::Nil => name.to_owned(),
            // "stale read of 3" would read as the value.
            Value::Int(_) => format!("{name} {preposition} key {key}"),
            _ => format!("{name} {preposition} {key}"),
        }
    }
}

/// The kind and the text of a step, whichever type holds them.
#[derive(Clone, Copy, Debug)]
pub struct StepWords<'a> {
    /// The kind of step.
    pub kind: &'a str,
    /// The step in words.
    pub text: &'a str,
}

/// The step of an argument that says what went wrong.
#[derive(Clone, Copy, Debug)]
pub struct ConcludingStep<'a> {
    /// The anomaly.
    pub anomaly: AnomalyName<'a>,
    /// The evidence in one sentence.
    pub sentence: &'a str,
    /// The position of the step in the argument.
    pub position: usize,
    /// Whether the argument can be read without it, once the conclusion is shown above.
    pub is_headline: bool,
}

impl<'a> ConcludingStep<'a> {
    /// Finds it among the steps; `None` if these are only premises.
    pub fn among(steps: impl Iterator<Item = StepWords<'a>> + Clone) -> Option<Self> {
        let mut steps = steps.enumerate().filter(|(_, step)| !PREMISES.contains(&step.kind));
        let (position, first) = steps.clone().next()?;

        if let Some((position, step)) = steps.clone().find(|(_, step)| step.kind == "anomaly") {
            let named = step.text.split_once(": ").map(|(id, rest)| (AnomalyName::with_id(id), rest));
            let (anomaly, sentence) = named.unwrap_or((AnomalyName::NoValidOrder, step.text));
            return Some(Self { anomaly, sentence, position, is_headline: true });
        }
        if let Some(anomaly) = AnomalyName::of_step(first.kind) {
            let unlabeled = first.text.strip_prefix(&format!("{}: ", anomaly.title(&Value::Nil)));
            return Some(Self { anomaly, sentence: unlabeled.unwrap_or(first.text), position, is_headline: true });
        }

        let (position, step) = steps.find(|(_, step)| step.kind == "refused").unwrap_or((position, first));
        Some(Self { anomaly: AnomalyName::NoValidOrder, sentence: step.text, position, is_headline: position == 0 })
    }

    /// The conclusion in one line. `from` and `to` say where the step's operations are, as in ` (line 7)`, and may be empty.
    ///
    /// A sentence about two operations has the form "FROM, but TO had …". If a value makes that ambiguous, or in any other
    /// sentence, only `from` is shown, at the end or before the legal results.
    pub fn line(&self, key: &Value, from: &str, to: &str) -> String {
        let title = self.anomaly.title(key);
        let clauses = self.sentence.split_once(", but ").filter(|(_, rest)| !rest.contains(", but "));
        let Some((observed, objection)) = clauses else {
            let (observed, legal) =
                self.sentence.split_at(self.sentence.find(LEGAL_RESULTS).unwrap_or(self.sentence.len()));
            return format!("{title}: {observed}{from}{legal}");
        };

        match objection.split_once(" had ").filter(|(_, rest)| !rest.contains(" had ")) {
            Some((other, rest)) => format!("{title}: {observed}{from}, but {other}{to} had {rest}"),
            None => format!("{title}: {observed}{from}, but {objection}"),
        }
    }
}
