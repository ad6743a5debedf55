//! The errors that tests provoke on purpose.

use super::{Databases, Failures, Family};
use crate::store::{SpanKind, SpanStore};

impl SpanStore {
    /// A copy in which these have not failed: a test's request that is answered with 4xx, what it did on its way there, and
    /// the statements of fixtures. A 5xx stays a failure, wherever it is. `None` if nothing changes.
    pub fn without_intended_errors(&self) -> Option<Self> {
        if self.failed_spans().is_clear() {
            return None;
        }
        let family = Family::new(self);
        let failures = Failures::new(self);
        let databases = Databases::new(self);

        // The spans above the first visit are those of the test itself.
        let mut intended = Vec::new();
        let mut of_tests: Vec<_> = self.iter().filter(|span| span.parent() == 0).collect();
        while let Some(span) = of_tests.pop() {
            // A call that no span answers may be that of a job to somebody else's server.
            let is_of_job =
                span.kind() == SpanKind::Client && span.parent() != 0 && family.children(span.index()).is_empty();
            if failures.is_client_error(span) && !is_of_job || span.parent() == 0 && databases.is_named_by(span) {
                intended.push(span);
            } else if !matches!(span.kind(), SpanKind::Server | SpanKind::Consumer) {
                of_tests.extend(family.children_of(span));
            }
        }

        let mut excused = Vec::new();
        while let Some(span) = intended.pop() {
            if span.kind() != SpanKind::Consumer && failures.http_codes(span).all(|code| code < 500) {
                intended.extend(family.children_of(span));
                excused.push(span.index());
            }
        }
        self.without_errors_of(&excused)
    }

    /// A copy in which the spans at these positions have not failed. `None` if nothing changes.
    pub fn without_errors_of(&self, spans: &[usize]) -> Option<Self> {
        let mut failed = self.failed_spans().clone();
        spans.iter().filter(|span| self.span(**span).has_failed()).for_each(|span| failed.remove(*span));

        (failed != *self.failed_spans()).then(|| {
            // Decided now, the copy takes no changed status for a contradiction.
            self.undecided_spans();
            self.with_failed_spans(failed)
        })
    }
}
