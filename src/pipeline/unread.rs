//! Says where in its file the result is that a model does not read.

use super::check::Source;
use crate::outcome::CheckResult;
use crate::store::ReadPosition;
use causet_checkers::Prepared;
use causet_checkers::history::History;

impl Source<'_> {
    /// Begins the cause of an unknown verdict with the position of the operation that it quotes.
    pub(super) fn locate_doubt(&self, result: &mut CheckResult, history: &History, prepared: &Prepared<'_>) {
        // Otherwise positions are those of spans, or of the rows of a partition.
        let Some(cause) = result.cause.as_mut().filter(|_| self.surroundings.file.is_some()) else { return };
        let position = prepared.doubted_operation(&cause.detail).and_then(|index| history.position(index as usize));
        if let Some(position) = position.map(ReadPosition::from_bits).filter(|position| position.get().is_some()) {
            let file = position.input().and_then(|at| self.files.get(at));
            cause.detail =
                format!("{}{position}: {}", file.map(|file| format!("{file}, ")).unwrap_or_default(), cause.detail);
        }
    }
}
