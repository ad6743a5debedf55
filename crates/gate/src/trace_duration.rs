//! How long requests take with their queues and jobs.

use super::subject::Observed;
use super::times::{LastEnds, RecordedTimes, TimeRange, frames};
use causet_traces::calls::TreeOrigin;
use causet_traces::store::ClockId;
use foldhash::{HashMap, HashSet};

/// How long a request or a job takes with all that it leads to.
#[derive(Clone, Copy)]
pub(super) struct TraceDuration {
    /// `None` if no span has a start.
    pub ns: Option<TimeRange>,
    pub is_open: bool,
}

/// By the position of each wanted span, which is the first one of a tree or of a job. O((spans + links) · clocks of a batch).
pub(super) fn trace_durations(subject: &Observed<'_>, wanted: &HashSet<usize>) -> HashMap<usize, TraceDuration> {
    let (store, family, forest) = (subject.store, subject.family, subject.forest());
    let RecordedTimes { offsets, strays } = subject.times;
    let frames = frames(store, family);

    // By span: the first span of its job, or else of its tree.
    let mut heads = vec![0; store.len()];
    let mut starts: HashMap<usize, TimeRange> = HashMap::default();
    for at in forest.top_down() {
        let (span, root) = (store.span(at), forest.trees()[forest.tree_of(at)].root as usize);
        heads[at] = match forest.above(at) {
            _ if at == root || forest.is_job(family, span) => at,
            [] => root,
            [above] => heads[*above as usize],
            _ => at,
        };

        if span.start() > 0 && frames[at].clock == frames[heads[at]].clock {
            let start = TimeRange::exact(family.start_of_work(span)).corrected(frames[at].lead);
            let known = starts.entry(heads[at]).or_insert(start);
            if start.likely < known.likely {
                *known = start;
            }
        }
    }

    let mut durations = HashMap::default();
    let mut unfinished: HashMap<usize, LastEnds> = HashMap::default();
    let mut stray_ends: HashMap<ClockId, Option<TimeRange>> = HashMap::default();
    for at in forest.top_down().rev() {
        let (span, clock) = (store.span(at), frames[at].clock);
        unfinished.entry(heads[at]).or_default().add_span(span, frames[at], family);
        if heads[at] != at {
            continue;
        }

        let mut ends = unfinished.remove(&at).unwrap_or_default();
        if forest.is_job(family, span) {
            ends.longest_job_ns = ends.longest_job_ns.max(span.duration());
        }
        if wanted.contains(&at) {
            let with_strays = *stray_ends.entry(clock).or_insert_with(|| strays.by(clock, offsets));
            let with_strays = with_strays.filter(|_| subject.counts_gaps());
            let end = ends.by(clock, offsets).map(|end| with_strays.map_or(end, |stray| end.max(stray)));
            let ns = end
                .zip(starts.get(&at))
                .map(|(end, start)| end.since(*start).max(TimeRange::exact(ends.longest_job_ns)));
            durations.insert(at, TraceDuration { ns, is_open: ends.is_open || strays.is_open });
        }

        let tree = forest.trees()[forest.tree_of(at)];
        if tree.origin == TreeOrigin::OneOfBatch && tree.root as usize == at {
            ends = ends.only_possibly();
        }
        match forest.above(at) {
            [] if tree.root as usize == at => {}
            [] => unfinished.entry(tree.root as usize).or_default().absorb(ends),
            [above] => unfinished.entry(heads[*above as usize]).or_default().absorb(ends),
            all => all.iter().for_each(|above| unfinished.entry(heads[*above as usize]).or_default().merge(&ends)),
        }
    }
    durations
}
