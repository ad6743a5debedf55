//! Reads that returned, but have no field for their result.
//!
//! Many encoders of JSON omit a field that is null, so such a read counts as one of null. A file bears that out if other reads
//! have values, and none has a written null. Otherwise the result may just not be recorded.

use super::jsonl_line::Says;
use super::kind::Kind;
use crate::ReadOptions;
use crate::options::history::OperationMapping;
use crate::outcome::Skip;
use crate::stream::at::At;
use causet_checkers::history::{Complete, Completion};
use causet_checkers::vocabulary::operations::is_observation;

struct BlankRead {
    at: At,
    function: String,
}

#[derive(Default)]
pub(super) struct OmittedResults {
    first: Option<BlankRead>,
    has_value: bool,
    has_null: bool,
}

impl OmittedResults {
    #[inline]
    pub(super) fn see(&mut self, at: At, says: &Says<'_>) {
        let (Says::Event { function, has_result, kind: Kind::Ok, value, .. }
        | Says::Operation {
            function,
            has_result,
            complete: Complete { completion: Completion::Ok(value), .. },
            ..
        }) = says
        else {
            return;
        };

        if *has_result {
            let seen = if value.is_nil() { &mut self.has_null } else { &mut self.has_value };
            *seen = *seen || is_observation(function);
        } else if self.first.is_none() && is_observation(function) {
            self.first = Some(BlankRead { at, function: function.to_string() });
        }
    }

    /// The first such read, unless the file or the user says that it means null.
    pub(super) fn doubt(&self, options: &ReadOptions) -> Option<Skip> {
        let BlankRead { at, function } = self.first.as_ref().filter(|_| self.has_null || !self.has_value)?;
        // Whoever has mapped the field of the result has seen the recorder write it.
        let has_output =
            |operation: &OperationMapping| matches!(operation, OperationMapping::Fields { output: Some(_), .. });
        if options.mapping.output.is_some() || options.mapping.operations.values().any(has_output) {
            return None;
        }

        let field = format!("{function}.output");
        let reason = format!(
            "`{function}` has no result, and null would be a violation. Record it; or if it returned null, set \
             `ignore = [{field:?}]` in [history]"
        );
        (!options.ignores(&field)).then(|| Skip { position: at.to_string(), reason })
    }
}
