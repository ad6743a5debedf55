//! An instance that is killed loses its last batch of spans. Nothing shows that but its silence, and a value that nobody wrote
//! or an element that nobody removed.

use super::{Answer, Case, Gap, GapKind, SilentInstance, Surroundings, recorded_times};
use crate::history::{Status, Value};
use crate::models::Access;
use crate::order::Sort;
use crate::query::Prepared;
use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

pub(super) struct KilledWriter<'s> {
    surroundings: &'s dyn Surroundings,
    /// Those that wrote, in the order in which they fell silent.
    writers: OnceCell<Vec<SilentInstance>>,
    /// By key.
    unwritten: RefCell<BTreeMap<Value, Rc<Unwritten>>>,
    /// Each element that left a queue, with the key of that queue.
    removed: OnceCell<BTreeSet<Placed>>,
}

impl<'s> KilledWriter<'s> {
    pub(super) fn new(surroundings: &'s dyn Surroundings) -> Self {
        Self { surroundings, writers: OnceCell::new(), unwritten: RefCell::default(), removed: OnceCell::new() }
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
        let first = writers.first()?;

        // The results of a counter or a lock do not show which change they saw.
        if example.failed_at.is_some_and(|failed| check.model.footprint(check.history, failed) == Ok(None)) {
            let writer = writers.iter().find(|writer| overlaps(writer, case))?;

            // Silences that overlap are one gap, or each would cost another check of the key.
            let mut until = writer.until;
            for other in writers.iter().filter(|other| other.until > writer.until && may_use_key(other, case)) {
                if other.since > until {
                    break;
                }
                until = until.max(other.until);
            }
            return Some((writer, Gap { from: writer.since, until }));
        }

        if let Some(inserted) = self.vanished_insertion(case)
            && let Some(writer) = writers.iter().find(|writer| inserted <= writer.until && overlaps(writer, case))
        {
            return Some((writer, case.own_gap()));
        }

        // A writer explains only what was read after it fell silent, so the first one explains most.
        self.needs_lost_write(case, first.since).then(|| (first, case.own_gap()))
    }

    /// The earliest call at which a counterexample inserts an element into a queue, if no recorded operation removes it.
    fn vanished_insertion(&self, case: &Case<'_, '_>) -> Option<i64> {
        let Case { check, example, .. } = *case;
        if !check.is_queue() {
            return None;
        }

        let moved = |&index: &u32| Some((check.model.moved(check.history, index)?, index));
        let removed = self.removed.get_or_init(|| {
            let all = (0..check.history.len() as u32).filter_map(|index| moved(&index));
            let removals = all.filter(|((_, is_inserted), _)| !is_inserted);
            removals.map(|((element, _), index)| (check.history.operation(index).key.clone(), element)).collect()
        });
        let shown = example.operations.iter().filter_map(moved);
        let vanished = shown.filter(|((element, is_inserted), _)| {
            *is_inserted && !removed.contains(&(example.partition.clone(), element.clone()))
        });
        vanished.map(|(_, index)| recorded_times(check.history, index).0).min()
    }

    /// Whether a counterexample may rest on a value that nobody wrote, and that was first read after a time.
    fn needs_lost_write(&self, case: &Case<'_, '_>, since: i64) -> bool {
        let Case { check, example, .. } = *case;
        let find = || Rc::new(unwritten(check, check.operations_on(&example.partition)));
        let lost = Rc::clone(self.unwritten.borrow_mut().entry(example.partition.clone()).or_insert_with(find));
        let is_lost = |seen: &Placed| lost.get(seen).is_some_and(|first_read| *first_read >= since);
        if case.results().any(|index| accesses(check, index).0.iter().any(is_lost)) {
            return true;
        }

        // Until a read shows the value, it may be why a condition fails.
        let gap = case.own_gap();
        example.failed_at.is_some_and(|failed| accesses(check, failed).0.is_empty())
            && gap.from >= since
            && lost.values().any(|first_read| *first_read >= since && gap.until < *first_read)
    }
}

impl GapKind for KilledWriter<'_> {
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

/// Whether a writer may have lost a span on the key of a counterexample before its end.
fn overlaps(writer: &SilentInstance, case: &Case<'_, '_>) -> bool {
    case.part.since.is_none_or(|since| since <= writer.until)
        && writer.since <= case.end(recorded_times)
        && may_use_key(writer, case)
}

/// A writer that went from key to key may have lost its first operation on any other.
fn may_use_key(writer: &SilentInstance, case: &Case<'_, '_>) -> bool {
    let key = |index: &u32| &case.check.history.operation(*index).key;
    let has_several_keys = writer.operations.array_windows().any(|[one, next]| key(one) != key(next));

    let on_key = case.check.operations_on(&case.example.partition);
    has_several_keys || writer.operations.iter().any(|index| on_key.binary_search(index).is_ok())
}

/// A place and its value.
type Placed = (Value, Value);

/// The values that no operation wrote, each with the time at which its first read returned.
type Unwritten = BTreeMap<Placed, i64>;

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

fn unwritten(check: &Prepared<'_>, indices: &[u32]) -> Unwritten {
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
