//! Reads that returned, but have no field for their result.
//!
//! Many encoders of JSON omit a field that is null, so such a read counts as one of null. A file bears that out if other reads
//! have values, and none has a written null. Otherwise the result may just not be recorded.
//!
//! Go's `omitempty` omits a zero too. Unless some read has a written zero, the result may be one, if the object can hold one.

use super::kind::Kind;
use super::says::Says;
use crate::ReadOptions;
use crate::omitted_result::{OmittedResult, is_zero};
use crate::options::history::OperationMapping;
use crate::stream::at::At;
use causet_checkers::history::{Complete, Completion};
use causet_checkers::vocabulary::operations::is_observation;
use causet_report::outcome::Skip;

struct BlankRead {
    at: At,
    function: String,
}

#[derive(Default)]
pub(super) struct OmittedResults {
    first: Option<BlankRead>,
    has_value: bool,
    has_null: bool,
    has_zero: bool,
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
            self.has_zero = self.has_zero || is_zero(value) && is_observation(function);
        } else if self.first.is_none() && is_observation(function) {
            self.first = Some(BlankRead { at, function: function.to_string() });
        }
    }

    /// The first such read, unless the file or the user says that it means null.
    pub(super) fn doubt(&self, options: &ReadOptions) -> Option<OmittedResult> {
        let BlankRead { at, function } = self.first.as_ref()?;
        // Whoever has mapped the field of the result has seen the recorder write it.
        let has_output =
            |operation: &OperationMapping| matches!(operation, OperationMapping::Fields { output: Some(_), .. });
        let is_mapped = options.mapping.output.is_some() || options.mapping.operations.values().any(has_output);
        let is_null_or_zero = is_mapped || self.has_value && !self.has_null;

        let field = format!("{function}.output");
        if is_null_or_zero && self.has_zero || options.ignores(&field) {
            return None;
        }
        let advice =
            if is_null_or_zero { "Record it also if it is zero, which `omitempty` does not" } else { "Record it" };
        let reason = format!(
            "`{function}` has no result, and null would be a violation. {advice}; or if it returned null, set \
             `ignore = [{field:?}]` in [history]"
        );
        Some(OmittedResult { read: Skip { position: at.to_string(), reason }, is_null_or_zero })
    }
}
