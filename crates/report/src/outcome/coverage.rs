//! What a judge was given, what it decided, and the rest by reason.
//!
//! A coverage is the only source of the verdict `holds`, and it fails safe. Of 15 routes, say, a judge has decided 1:
//!
//! | it also says | verdict |
//! |---|---|
//! | nothing | unknown: 14 are unaccounted for |
//! | that 14 were not repeatable, with the effect `unknown` | unknown |
//! | the same with the effect `named` | holds, and the end of the report names the 14 |
//!
//! A judge that has decided nothing never passes, unless the user has accepted that. Nor does one that has
//! [asked](Coverage::ask) an open question.

use super::doubt::DoubtId;
use super::{Answer, Doubt};
use crate::units::{counted, show_count};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How many names of a list the last line of a report has, and how many its JSON.
const NAMES_IN_REASON: usize = 3;
const NAMES_IN_DETAIL: usize = 100;

/// A part of Causet that gives a verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Judge {
    /// The checkers. It counts checks: one for each history and property.
    Checks,
    /// The live check of the collector. It counts operations.
    Live,
    /// A search in the simulator. It counts runs.
    Runs,
    /// It counts each `[[expect]]`.
    Expectations,
    /// The detectors. It counts traces.
    Findings,
    /// It counts traces that are only known to have been read, as in a gate that no finding can fail.
    Traces,
    /// The comparison of two groups. It counts the traces of both.
    Changes,
    /// The comparison of structure by handler. It counts handlers.
    Handlers,
    /// The comparison of structure by test. It counts requests.
    Tests,
    /// The search for races in traces. It counts requests.
    Races,
    /// `provoke`. It counts the routes that write.
    Routes,
    /// What all other judges lack: unreadable parts, gaps and limits. It counts nothing, and gives no pass.
    Inputs,
}

/// What an omission does to the verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum OmissionEffect {
    /// The verdict is unknown.
    Unknown,
    /// Something that was asked for has no data.
    Empty,
    /// What was decided may pass, and the pass names the omission.
    Named,
    /// The user has accepted it, or has not asked for this judge. It passes even if nothing was decided.
    Accepted,
}

impl OmissionEffect {
    /// The effect of a part with this verdict.
    pub fn of(answer: Answer) -> Self {
        match answer {
            Answer::Unknown => Self::Unknown,
            Answer::Empty => Self::Empty,
            // These fail the run by themselves.
            Answer::Violated | Answer::Error => Self::Named,
            Answer::Holds => Self::Accepted,
        }
    }

    /// The verdict, if it withholds the pass.
    pub(super) fn answer(self) -> Option<Answer> {
        match self {
            Self::Unknown => Some(Answer::Unknown),
            Self::Empty => Some(Answer::Empty),
            Self::Named | Self::Accepted => None,
        }
    }
}

/// Something that a judge has not decided, or could not see.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Omission {
    /// How many of the given units it leaves undecided; 0 if it is about something else, such as sampling.
    pub count: u64,
    /// The omission in a few words, with its number.
    pub reason: String,
    /// What it does to the verdict.
    pub effect: OmissionEffect,
    /// The reason at length, and what to do about it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
    /// The open question, if it is one.
    #[serde(default, skip_serializing_if = "Option::is_none", with = "DoubtId")]
    #[schemars(with = "Option<DoubtId>")]
    pub doubt: Option<Doubt>,
}

/// The ground of a judge's verdict.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[must_use]
pub struct Coverage {
    /// The judge, which determines the unit of the numbers.
    judge: Judge,
    /// How many units it was given.
    pub(super) given: u64,
    /// How many of them it has found right or wrong.
    pub(super) decided: u64,
    /// What those consist of, such as `412 statements`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) extent: Option<String>,
    /// The others by reason, and what else limits the verdict.
    rest: Vec<Omission>,
    /// The reasons of those that [`Self::stress`] has added.
    #[serde(skip)]
    stressed: Vec<String>,
}

impl Coverage {
    /// The state of operations that a comparison can't judge because they are new.
    pub const ONLY_IN_HEAD: &str = "only in the head";

    /// A judge that has decided none of its units yet.
    pub fn given(judge: Judge, given: u64) -> Self {
        Self { judge, given, decided: 0, extent: None, rest: Vec::new(), stressed: Vec::new() }
    }

    /// Says how many of them it has decided.
    pub fn decided(self, decided: u64) -> Self {
        Self { decided, ..self }
    }

    /// Says what the decided units consist of.
    pub fn with_extent(self, extent: String) -> Self {
        Self { extent: Some(extent), ..self }
    }

    /// Accounts for undecided units. `state` follows their number, as in `3 tests not run`.
    pub fn omit(&mut self, count: u64, state: &str, effect: OmissionEffect) {
        if count > 0 {
            let reason = format!("{} {state}", counted(count, self.unit()));
            self.rest.push(Omission { count, reason, effect, detail: None, doubt: None });
        }
    }

    /// Adds a limit of the verdict that is no number of units.
    pub fn note(&mut self, reason: impl Into<String>, effect: OmissionEffect) {
        self.rest.push(Omission { count: 0, reason: reason.into(), effect, detail: None, doubt: None });
    }

    /// Names a number of other things than units, if there are any, as in `2 operations without a response`.
    pub fn name(&mut self, count: u64, noun: &str, state: &str) {
        if count > 0 {
            self.note(format!("{} {state}", counted(count, noun)), OmissionEffect::Named);
        }
    }

    /// Like [`Self::name`], followed by the first names, as in `2 operations only in the base (a, b)`.
    pub fn list(&mut self, names: &[String], noun: &str, state: &str) {
        if !names.is_empty() {
            let reason =
                format!("{} {state} ({})", counted(names.len() as u64, noun), first_names(names, NAMES_IN_REASON));
            let detail = (names.len() > NAMES_IN_REASON).then(|| first_names(names, NAMES_IN_DETAIL));
            self.rest.push(Omission { count: 0, reason, effect: OmissionEffect::Named, detail, doubt: None });
        }
    }

    /// Gives the omissions that `add` states a place in the last line itself, since a pass would mislead without them. That is
    /// not stored, so it is for a coverage that is derived when a report is shown.
    pub fn stress(&mut self, add: impl FnOnce(&mut Self)) {
        let known = self.rest.len();
        add(self);
        self.stressed.extend(self.rest.iter().skip(known).map(|omission| omission.reason.clone()));
    }

    /// Stresses the omissions with this state, in a coverage that was stored.
    pub(super) fn stressing(mut self, state: &str) -> Self {
        let reasons = self.rest.iter().map(|omission| &omission.reason);
        self.stressed.extend(reasons.filter(|reason| reason.contains(state)).cloned());
        self
    }

    /// Stresses the same omissions as a copy whose reasons have other words.
    pub(super) fn stress_like(&mut self, copy: &Self) {
        let stressed = self.rest.iter().zip(&copy.rest).filter(|(_, other)| copy.stresses(other));
        self.stressed = stressed.map(|(omission, _)| omission.reason.clone()).collect();
    }

    pub(super) fn stresses(&self, omission: &Omission) -> bool {
        self.stressed.contains(&omission.reason)
    }

    /// Adds what the same judge has covered of other units.
    pub(super) fn add(&mut self, other: Self) {
        self.given += other.given;
        self.decided += other.decided;
        self.rest.extend(other.rest);
        self.stressed.extend(other.stressed);
    }

    /// Withholds the pass because of an open question, which leaves `count` units undecided; 0 if it is about something else.
    /// `reason` says in a few words where it arises.
    pub fn ask(&mut self, doubt: Doubt, count: u64, reason: &str) {
        self.rest.push(Omission {
            count,
            reason: format!("{reason} ({})", doubt.id()),
            effect: OmissionEffect::Unknown,
            detail: doubt.answer().map(str::to_owned),
            doubt: Some(doubt),
        });
    }

    /// Withholds the pass for a reason that needs more words than the last line of a report has room for.
    pub fn doubt(&mut self, reason: impl Into<String>, detail: String) {
        self.rest.push(Omission {
            count: 0,
            reason: reason.into(),
            effect: OmissionEffect::Unknown,
            detail: Some(detail),
            doubt: None,
        });
    }

    /// Lets the judge pass whatever it has omitted. The omissions are still named.
    pub fn accept_omissions(&mut self) {
        self.rest = self.omissions();
        self.rest.iter_mut().for_each(|omission| omission.effect = OmissionEffect::Accepted);
    }

    /// Whether the judge passes if it has found nothing wrong.
    pub fn is_sufficient(&self) -> bool {
        self.omissions().iter().all(|omission| omission.effect.answer().is_none())
    }

    /// The omissions that the judge has stated, and those that follow from its numbers.
    pub fn omissions(&self) -> Vec<Omission> {
        let mut whole = self.clone();
        let accounted = self.decided + self.rest.iter().map(|omission| omission.count).sum::<u64>();
        whole.omit(self.given.saturating_sub(accounted), "unaccounted for", OmissionEffect::Unknown);

        let is_withheld = whole.rest.iter().any(|omission| omission.effect.answer().is_some());
        let is_accepted = whole.rest.iter().any(|omission| omission.effect == OmissionEffect::Accepted)
            && whole.rest.iter().all(|omission| omission.effect == OmissionEffect::Accepted || omission.count == 0);
        if self.decided == 0 && !is_withheld && !is_accepted && self.judge != Judge::Inputs {
            match self.given {
                0 => whole.note(format!("there is no {}", self.unit()), OmissionEffect::Empty),
                _ => whole.note(format!("no {} was decided", self.unit()), OmissionEffect::Unknown),
            }
        }
        whole.rest
    }

    pub(super) fn judge(&self) -> Judge {
        self.judge
    }

    /// Whether the checks had no history. That explains much of the rest, so it is said first.
    pub(super) fn lacks_history(&self) -> bool {
        self.judge == Judge::Checks && self.given == 0
    }

    /// The same with all omissions stated, for those who read its JSON.
    pub(super) fn completed(self) -> Self {
        Self { rest: self.omissions(), ..self }
    }

    pub(super) fn what_was_decided(&self) -> Option<String> {
        let units = match self.given {
            0 => return None,
            given if given == self.decided => counted(given, self.unit()),
            given => format!("{} of {}", show_count(self.decided), counted(given, self.unit())),
        };
        let verb = match self.judge {
            Judge::Findings | Judge::Races => "examined",
            Judge::Traces => "read",
            Judge::Changes | Judge::Handlers | Judge::Tests => "compared",
            Judge::Live | Judge::Runs => "checked",
            Judge::Checks | Judge::Expectations | Judge::Routes | Judge::Inputs => "decided",
        };

        Some(match self.extent.as_ref().filter(|_| self.decided > 0) {
            Some(extent) if self.judge == Judge::Checks => format!("{units} {verb} on {extent}"),
            Some(extent) => format!("{extent} in {units} {verb}"),
            None => format!("{units} {verb}"),
        })
    }

    pub(super) fn unit(&self) -> &'static str {
        match self.judge {
            Judge::Checks => "check",
            Judge::Live => "operation",
            Judge::Runs => "run",
            Judge::Expectations => "expectation",
            Judge::Findings | Judge::Traces | Judge::Changes => "trace",
            Judge::Handlers => "handler",
            Judge::Tests | Judge::Races => "request",
            Judge::Routes => "route",
            Judge::Inputs => "input",
        }
    }
}

fn first_names(names: &[String], limit: usize) -> String {
    if names.len() > limit { format!("{}, …", names[..limit].join(", ")) } else { names.join(", ") }
}
