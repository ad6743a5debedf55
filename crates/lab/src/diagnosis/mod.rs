//! Measures how often [`why`](causet_why) names the right mechanism, node and fault of a known bug.
//!
//! `truth` finds them by replaying a violated run with changes. `sealed` exports the run without anything that gives them
//! away, and `score` compares what `why` makes of that, and what trivial guesses do.

mod score;
mod sealed;
mod truth;

pub use super::labels::{is_for_tuning, mechanism_of};
pub use score::{Marks, marks};
pub use sealed::sealed_traces;
pub use truth::{DiagnosedRun, TrueAnswers, TrueWindow, violates_history};
