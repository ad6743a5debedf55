//! Failures of a user's program that end its run. They travel among the broken invariants, but are no violations.

use super::Broken;

/// Why a run can't go on.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Abort {
    /// A node has exited during the run, as after a failed assertion. Other seeds may still complete.
    Exit,
    /// A node does not start, hangs, or breaks the protocol.
    Protocol,
}

impl Abort {
    fn id(self) -> &'static str {
        match self {
            Self::Exit => "node-exited",
            Self::Protocol => "node-protocol-error",
        }
    }

    pub fn with(self, detail: String) -> Broken {
        Broken { invariant: self.id(), detail }
    }

    /// `None` for an invariant of an algorithm.
    pub fn of(broken: &Broken) -> Option<Self> {
        [Self::Exit, Self::Protocol].into_iter().find(|kind| kind.id() == broken.invariant)
    }
}
