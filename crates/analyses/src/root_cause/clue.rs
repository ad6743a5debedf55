//! Changes that are evidence against a service.

use super::measures::point::Point;
use super::measures::runs::Overlap;
use super::measures::timing::Place;
use super::share::Share;
use super::shift::Shift;
use super::traffic::Traffic;
use causet_traces::calls::Operation;

/// Evidence against a service, or against one of its instances.
#[derive(Clone, Debug)]
pub(super) struct Clue<'a> {
    pub service: &'a str,
    pub scope: Scope,
    pub change: Change<'a>,
    /// How much it harms requests, from 0 to 4.
    pub weight: f64,
    /// Whether the change is real, and matters. Other clues only help to rank the suspects.
    pub is_proven: bool,
    /// Whether it is a failure after which requests usually go on.
    pub is_survived: bool,
    pub symptom_of: Option<SymptomOf<'a>>,
}

/// The service whose change explains a clue.
#[derive(Clone, Copy, Debug)]
pub(super) struct SymptomOf<'a> {
    pub service: &'a str,
    /// Whether it accounts for the clue, which then is not reported. Otherwise the two may also have happened at once.
    pub is_certain: bool,
}

/// The instances of a service that a clue is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Scope {
    All,
    /// One that differs from its peers.
    Only(String),
    /// A node of a cluster. Its peers may have changed too, because they talk to it.
    Node(String),
}

impl Scope {
    pub(super) fn instance(&self) -> Option<&str> {
        match self {
            Self::All => None,
            Self::Only(instance) | Self::Node(instance) => Some(instance),
        }
    }
}

/// What changed. Pairs are the normal value and the present one.
#[derive(Clone, Debug)]
pub(super) enum Change<'a> {
    Timing(&'a Place<String>, Box<Shift>),
    EarlyEnd(&'a Point<String>, [Share; 2]),
    /// Calls without a span of their callee, or messages (if true) that nobody handles.
    Unanswered(&'a Point<String>, [Share; 2], bool),
    /// Without normal spans if there are none of this operation.
    Failures(&'a Operation<String>, [Share; 2]),
    /// The expected and the actual share of a node in the work.
    Idle([Share; 2]),
    /// The point after a call, the number of such calls in each run, and the durations of the calling operation.
    MoreCalls(&'a Point<String>, [f64; 2], Box<Shift>),
    /// How the calls of an operation overlap, and its durations.
    Sequential(&'a Operation<String>, Overlap, Box<Shift>),
    /// The callers of a service, and how often they do not call it.
    Vanished(Vec<&'a str>, [Share; 2]),
    /// Service and operation of root spans that are more frequent, and their durations.
    Load(&'a [String; 2], Box<Shift>),
}

impl Change<'_> {
    /// The service and the operation that messages wait for, if it is about such a wait.
    pub(super) fn queue(&self) -> Option<[&str; 2]> {
        match self {
            Self::Timing(Place::Gap { service, operation, is_message: true, .. }, _) => Some([service, operation]),
            _ => None,
        }
    }

    /// The name of the operation whose durations are compared.
    pub(super) fn timed_operation(&self) -> Option<&str> {
        match self {
            Self::Timing(Place::Own { operation, .. } | Place::Gap { operation, .. }, _) => Some(operation),
            Self::MoreCalls(point, ..) => Some(&point.of.name),
            Self::Sequential(of, ..) => Some(&of.name),
            Self::Load([_, operation], _) => Some(operation),
            Self::EarlyEnd(..) | Self::Unanswered(..) | Self::Failures(..) | Self::Idle(_) | Self::Vanished(..) => None,
        }
    }
}

/// A symptom weighs at most this share of its cause, and so does a failure that requests survive.
pub(super) const SYMPTOM: f64 = 0.5;

/// The weight of a rise of the share of failures or early ends. If half of the calls fail, that counts as much as the
/// strongest change of a duration.
pub(super) fn weight_of_rise(rise: f64) -> f64 {
    crate::change::MAX_WEIGHT * (2.0 * rise).min(1.0)
}

impl<'a> Clue<'a> {
    /// A proven clue against a whole service.
    pub(super) fn proven(service: &'a str, weight: f64, change: Change<'a>) -> Self {
        Self { service, scope: Scope::All, change, weight, is_proven: true, is_survived: false, symptom_of: None }
    }

    pub(super) fn is_timing(&self) -> bool {
        matches!(self.change, Change::Timing(..))
    }

    /// Whom the suspect calls, if the clue is about its calls to another service.
    pub(super) fn callee(&self, traffic: &'a Traffic) -> Option<&'a str> {
        let callee = match self.change {
            Change::Timing(Place::Gap { service, .. }, _) => service,
            Change::Failures(of, _) => traffic.failures.get(of)?.worker(None)?,
            _ => return None,
        };
        (callee != self.service).then_some(callee)
    }

    /// Whether a service has a part in it.
    pub(super) fn touches(&self, party: &str) -> bool {
        self.service == party
            || match self.change {
                Change::Timing(Place::Own { service, .. }, _) => service == party,
                Change::Timing(Place::Gap { caller, service, .. }, _) => caller == party || service == party,
                Change::EarlyEnd(Point { of, after: [answered, _] }, _)
                | Change::MoreCalls(Point { of, after: [answered, _] }, ..) => of.service == party || answered == party,
                Change::Failures(of, _) | Change::Unanswered(Point { of, .. }, ..) => of.service == party,
                Change::Idle(..) | Change::Vanished(..) | Change::Sequential(..) | Change::Load(..) => false,
            }
    }
}

impl Change<'_> {
    /// The change of durations, if it is one.
    pub(super) fn shift(&self) -> Option<&Shift> {
        match self {
            Self::Timing(_, shift)
            | Self::MoreCalls(.., shift)
            | Self::Sequential(.., shift)
            | Self::Load(_, shift) => Some(shift),
            Self::EarlyEnd(..) | Self::Unanswered(..) | Self::Failures(..) | Self::Idle(..) | Self::Vanished(..) => {
                None
            }
        }
    }

    /// The share of normal spans that show it too.
    pub(super) fn usual(&self) -> f64 {
        match self {
            Self::EarlyEnd(_, [normal, _]) | Self::Unanswered(_, [normal, _], _) | Self::Failures(_, [normal, _]) => {
                normal.value()
            }
            _ => self.shift().map_or(0.0, |shift| shift.calls.usual),
        }
    }
}
