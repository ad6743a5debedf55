//! An instance that is killed loses its last batch of spans. Nothing shows that but its silence, and a value that nobody wrote.

use super::{Answer, Case, Excuse, Gap, SilentInstance, Surroundings, recorded_times};
use crate::history::{Status, Value};
use crate::models::Access;
use crate::order::Sort;
use crate::query::Prepared;
use std::cell::OnceCell;
use std::collections::BTreeMap;

pub(super) struct KilledWriter<'s> {
    surroundings: &'s dyn Surroundings,
    /// Those that wrote, in the order in which they fell silent.
    writers: OnceCell<Vec<SilentInstance>>,
}

impl<'s> KilledWriter<'s> {
    pub(super) fn new(surroundings: &'s dyn Surroundings) -> Self {
        Self { surroundings, writers: OnceCell::new() }
    }

    /// The first writer whose silence explains a counterexample, with the gap that it leaves.
    fn culprit(&self, case: &Case<'_, '_>) -> Option<(&SilentInstance, Gap)> {
        let Case { check, example, .. } = *case;
        // The clients of a cache number their commands, and mark their end.
        if check.history.is_cache_key(&example.partition) {
            return None;
        }

        let writers = self.writers.get_or_init(|| {
            let writes = |&index: &u32| check.model.only_reads(check.history, index) == Ok(false);
            let mut writers = self.surroundings.silent_instances(check.history);
            writers.retain(|instance| instance.operations.iter().any(writes));
            writers.order_by_number(|instance| instance.since);
            writers
        });
        writers.iter().find_map(|writer| Some((writer, gap_of(writer, case)?)))
    }
}

impl Excuse for KilledWriter<'_> {
    fn id(&self) -> &'static str {
        "killed-writer"
    }

    fn sentence(&self, case: &Case<'_, '_>) -> String {
        let name = self.culprit(case).map_or("", |(writer, _)| &writer.name);
        format!(
            "{name} fell silent while others went on, and a later result needs a write that is not recorded; if it was \
             killed, the span of that write may be lost; `lenient` checks the rest"
        )
    }

    fn ask(&self, case: &Case<'_, '_>) -> Answer {
        self.culprit(case).map_or(Answer::DoesNotApply, |(_, gap)| Answer::Explains(gap))
    }
}

/// The gap that a writer leaves, if its lost spans may explain a counterexample.
fn gap_of(writer: &SilentInstance, case: &Case<'_, '_>) -> Option<Gap> {
    let Case { check, example, .. } = *case;

    // The results of a counter or a lock do not show which change they saw.
    if example.failed_at.is_some_and(|failed| check.model.footprint(check.history, failed) == Ok(None)) {
        let (since, until) = (case.part.since.unwrap_or(i64::MIN), case.end(recorded_times));
        let is_own = |index: &u32| writer.operations.binary_search(index).is_ok();
        let is_affected = since <= writer.until && writer.since <= until;
        let is_used = check.operations_on(&example.partition).iter().any(is_own);
        return (is_affected && is_used).then_some(Gap { from: writer.since, until: writer.until });
    }

    let mut lost = unwritten(check, check.operations_on(&example.partition));
    lost.retain(|_, first_read| *first_read >= writer.since);

    // Until a read shows the value, it may be why a condition fails.
    let gap = case.own_gap();
    let may_be_hidden = lost.values().any(|first_read| gap.from >= writer.since && gap.until < *first_read);
    let is_unclear = |index: u32| may_be_hidden && accesses(check, index).0.is_empty();
    let is_seen = |index: u32| accesses(check, index).0.iter().any(|seen| lost.contains_key(seen));
    (case.results().any(is_seen) || example.failed_at.is_some_and(is_unclear)).then_some(gap)
}

/// A place and its value.
type Placed = (Value, Value);

/// What an operation read, and what it wrote.
fn accesses(check: &Prepared<'_>, index: u32) -> (Vec<Placed>, Vec<Placed>) {
    let (mut read, mut written) = (Vec::new(), Vec::new());
    for access in check.model.footprint(check.history, index).ok().flatten().unwrap_or_default() {
        match access {
            Access::Read { place, value } if value != check.model.blank() => read.push((place, value)),
            Access::Members(members) => read.extend(members.into_iter().map(|member| (member, Value::Bool(true)))),
            Access::Write { place, value } => written.push((place, value)),
            Access::Read { .. } | Access::Other { .. } => {}
        }
    }
    (read, written)
}

/// The values that no operation wrote, each with the time at which its first read returned.
fn unwritten(check: &Prepared<'_>, indices: &[u32]) -> BTreeMap<Placed, i64> {
    let (mut first_reads, mut all_written) = (BTreeMap::new(), Vec::new());
    for &index in indices {
        let (read, mut written) = accesses(check, index);
        all_written.append(&mut written);

        let (_, ret) = recorded_times(check.history, index);
        for seen in read.into_iter().filter(|_| check.history.operation(index).status == Status::Ok) {
            first_reads.entry(seen).and_modify(|first: &mut i64| *first = ret.min(*first)).or_insert(ret);
        }
    }
    all_written.iter().for_each(|written| _ = first_reads.remove(written));
    first_reads
}
