//! Histories in which no result could be checked, such as those in which every read timed out. They hold whatever the store did.

use super::{Answer, CheckResult, Report, Unknown};
use causet_checkers::properties;
use std::collections::BTreeSet;

impl CheckResult {
    /// Whether there are operations that may have happened, but none of them returned.
    #[doc(hidden)]
    pub fn has_only_timeouts(&self) -> bool {
        self.operations > 0 && self.pending == self.operations
    }
}

impl Report {
    /// Makes each check unknown that has only such histories.
    #[doc(hidden)]
    pub fn withhold_untested(&mut self) {
        let decided =
            self.results.iter().filter(|result| result.answer == Answer::Holds || result.is_violated_as_recorded());
        let tested: BTreeSet<String> =
            decided.filter(|result| !self.is_untested(result)).map(|result| result.check.clone()).collect();

        for result in &mut self.results {
            if result.answer == Answer::Holds && !tested.contains(&result.check) {
                result.answer = Answer::Unknown;
                result.cause =
                    Some(Unknown::new("missing-data", "no history of this check has a result that could be checked"));
                result.levels.clear();
                result.measures.clear();
            }
        }
    }

    /// Names them for the last line of the report.
    pub(super) fn untested_histories(&self) -> Option<String> {
        const MAX_NAMED: usize = 3;
        let untested = self.results.iter().filter(|result| self.is_untested(result));
        let inputs = BTreeSet::from_iter(untested.map(|result| result.input.as_str()));

        let named = Vec::from_iter(inputs.iter().copied().take(MAX_NAMED)).join(", ");
        match inputs.len() {
            0 => None,
            1..=MAX_NAMED => Some(format!("nothing was tested in {named}")),
            all => Some(format!("nothing was tested in {named} and {} more", all - MAX_NAMED)),
        }
    }

    fn is_untested(&self, result: &CheckResult) -> bool {
        result.answer != Answer::Violated
            && self
                .remarks
                .iter()
                .any(|remark| remark.cause == Some(super::Doubt::NothingTested) && remark.input == result.input)
            && properties::find(&result.property).is_some_and(|property| property.needs_results())
    }
}
