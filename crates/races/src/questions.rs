//! Whether what the search presumes or leaves out could hide a race in this recording.

use crate::conflicts::Conflicts;
use crate::request::{Fate, MAX_DISTANCE, Request, Step};
use crate::rows::Overlap;
use causet_report::outcome::{Certainty, Race};
use std::collections::BTreeSet;

/// Gives the recording its other reading, in which an error or a retry has undone no write. Two rollbacks are
/// evident without a span: the database reports a serialization failure, or a recorded transaction has no commit.
pub(crate) fn commit_presumed_rollbacks(requests: &mut [Request]) {
    let doubted = requests.iter_mut().filter(|request| !request.has_serialization_failure);
    let accesses = doubted.flat_map(|request| &mut request.accesses);
    for access in accesses.filter(|access| access.fate == Fate::PresumedRolledBack && !access.is_in_transaction) {
        // The time of that commit is still unknown.
        access.fate = Fate::NotRecorded;
        if access.is_write() {
            access.is_effective = access.has_rows != Some(false);
        }
    }
}

/// The objects of the `other` races that are not among the `reported` ones.
pub(crate) fn further_objects(reported: &[Race], other: Vec<Race>) -> Vec<String> {
    let counting = reported.iter().filter(|race| race.certainty != Certainty::Predicted);
    let known: BTreeSet<&String> = counting.map(|race| &race.fingerprint).collect();

    let further = other.into_iter().filter(|race| !known.contains(&race.fingerprint));
    Vec::from_iter(BTreeSet::from_iter(further.map(|race| race.object)))
}

/// The routes of the requests in which a cycle may begin more than [`MAX_DISTANCE`] accesses before a write.
pub(crate) fn too_long<'a>(conflicts: &Conflicts<'a>) -> Vec<String> {
    let has_distant_contest = |request: &&'a Request| {
        let last_write = request.writes().next_back().map_or(0, |write| write.index);
        request
            .steps()
            .take_while(|step| step.index + MAX_DISTANCE < last_write)
            .any(|step| is_contested(conflicts, step))
    };
    let routes = conflicts.requests().filter(has_distant_contest).map(|request| request.handler.route.clone());
    Vec::from_iter(BTreeSet::from_iter(routes))
}

/// Whether a read has missed a write of an overlapping request, or such a request has taken the same lock in Redis.
fn is_contested<'a>(conflicts: &Conflicts<'a>, step: Step<'a>) -> bool {
    if step.is_write() && !(step.is_key_value() && step.is_conditional()) {
        return false;
    }

    let mut rivals = conflicts.rivals(step, step.start).into_iter().filter(|rival| step.meets(rival) != Overlap::Apart);
    rivals.any(|rival| if step.is_write() { rival.is_like(&step) } else { conflicts.missed(step, rival).is_some() })
}
