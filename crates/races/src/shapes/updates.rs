//! Lost update and check-then-update: a request read a column, another changed it, and the first then wrote it.
//!
//! Only the last read of a column counts, so a second look under a lock and a retry are silent.

use crate::conflicts::{Conflicts, effect, is_serialized, same_row};
use crate::cycle::{Cycle, Doubts, Edge, Event, Relation};
use crate::findings::Findings;
use crate::harm::harm;
use crate::request::Step;
use crate::rows::{Overlap, ROW_VERSION};
use crate::sources::Source;
use causet_report::outcome::{MissingFact, RaceKind};
use causet_traces::statements::{ColumnAssignment, IfPresent, SqlOperand, SqlVerb};

pub(super) fn find<'a>(conflicts: &Conflicts<'a>, findings: &mut Findings<'a>) {
    for write in conflicts.writes(SqlVerb::Update) {
        let rivals = conflicts.rivals(write, write.start);
        let sources = if rivals.is_empty() { Vec::new() } else { write.sources() };
        if sources.is_empty() {
            continue;
        }

        // The hotter a row is, the more rivals close a cycle. So one is only examined if it could be better evidence.
        let own_doubts = inevitable_doubts(write, &sources);
        let mut best: Option<Cycle<'a>> = None;
        for rival in rivals {
            let contest = Contest { conflicts, write, sources: &sources, rival };
            if best.as_ref().is_none_or(|best| contest.may_surpass(best, own_doubts))
                && contends(write, rival, &sources)
            {
                best = Cycle::best(best.into_iter().chain(contest.cycle()));
            }
        }
        findings.add(best);
    }
}

/// What is missing in every cycle through a write, whoever its rival is.
fn inevitable_doubts(write: Step<'_>, sources: &[Source<'_>]) -> Doubts {
    let uses_a_read =
        write.changes().any(|change| sources.iter().any(|source| is_based_on(write, change, source.read)));
    let closest = sources.iter().max_by_key(|source| source.overlap);
    effect(write)
        | Doubts::unless(uses_a_read, MissingFact::Use)
        | closest.map_or(Doubts::NONE, |source| same_row(source.read, source.overlap))
}

fn contends(write: Step<'_>, rival: Step<'_>, sources: &[Source<'_>]) -> bool {
    let shares_row = match write.meets(&rival) {
        Overlap::Certain => true,
        Overlap::Likely => {
            write.selects_all_of(&rival) || rival.earlier_reads().any(|read| read.repeats(&sources[0].read))
        }
        _ => false,
    };
    // A guard such as `stock > 0` protects nothing if it admits the values of both.
    let admits_both = write.used().if_present == IfPresent::Unspecified
        && !write.is_watched
        && !write.used().tested.contains(ROW_VERSION)
        && admits(write, rival)
        && admits(write, write);
    rival.verb() == SqlVerb::Update && shares_row && (admits_both || !write.is_guarded_against(&rival))
}

/// Whether the conditions of a write still hold after another.
fn admits(write: Step<'_>, earlier: Step<'_>) -> bool {
    let mut guards = write.used().conditions.iter().filter(|guard| earlier.used().assigned(&guard.column).is_some());
    !write.used().has_other_conditions
        && guards
            .all(|guard| earlier.written(&guard.column).is_some_and(|value| write.accepts(guard, value) == Some(true)))
}

/// Two updates of one row.
struct Contest<'a, 'b> {
    conflicts: &'b Conflicts<'a>,
    write: Step<'a>,
    sources: &'b [Source<'a>],
    rival: Step<'a>,
}

/// A column whose new value is based on a read that missed the rival.
struct StaleColumn<'a> {
    change: &'a ColumnAssignment,
    read: Step<'a>,
    doubts: Doubts,
}

impl<'a> Contest<'a, '_> {
    fn may_surpass(&self, best: &Cycle<'_>, own_doubts: Doubts) -> bool {
        let may_show_equal_values = || !best.wrote_same && self.write.writes_same(&self.rival) == Some(true);
        best.doubts != Doubts::NONE && (own_doubts.len() < best.doubts.len() || may_show_equal_values())
    }

    fn cycle(&self) -> Option<Cycle<'a>> {
        let Self { conflicts, write, rival, .. } = *self;
        let wrote_same = write.writes_same(&rival) == Some(true);

        let contended = write.access().changes().filter(|change| rival.used().assigned(&change.column).is_some());
        let contended = contended.filter(|change| change.value != SqlOperand::Queried);
        let stale: Vec<StaleColumn<'a>> = contended.filter_map(|change| self.stale(change, wrote_same)).collect();
        let StaleColumn { change, read, doubts } = *stale.iter().min_by_key(|column| column.doubts.len())?;

        // The rival must also come first: because its write did, or because its own read is stale too.
        let rival_source = rival.sources().into_iter().find(|source| source.read.depends_on(&write, change));
        let by_write =
            conflicts.overwritten(rival, write).map(|order| (Edge::new(rival, Relation::Overwritten, write), order));
        let by_read = rival_source.and_then(|Source { read, overlap }| {
            Some((Edge::new(read, Relation::Missed, write), conflicts.missed(read, write)? | same_row(read, overlap)))
        });
        let is_first = conflicts.overwritten(write, rival).is_some();
        let by_read = by_read.filter(|_| !is_first);

        // The order of two increments does not show in the row.
        let is_increment = |step: Step<'_>| step.used().assigned(&change.column) == Some(&SqlOperand::Increment);
        let commutes = is_increment(write) && is_increment(rival) && !rival.is_conditional() && by_read.is_none();
        let (back, back_doubts) = by_write.or(by_read)?;
        let back_doubts = back_doubts | Doubts::unless(!commutes, MissingFact::Use);

        let kind = if change.value.is_relative() { RaceKind::CheckThenUpdate } else { RaceKind::LostUpdate };
        let edges = vec![Edge::new(read, Relation::Missed, rival), back];
        let mut cycle = Cycle::new(
            kind,
            &write.site.object,
            edges,
            doubts
                | back_doubts
                | same_row(write, write.meets(&rival))
                | effect(write)
                | effect(rival)
                | harm(read, write, rival.request),
        );
        cycle.columns.extend(
            stale
                .iter()
                .filter(|column| {
                    !write.is_key_value() && column.change.value.is_relative() == change.value.is_relative()
                })
                .map(|column| &*column.change.column),
        );
        cycle.context.extend(rival_source.map(|source| Event::Access(source.read)));
        cycle.wrote_same = wrote_same && kind == RaceKind::LostUpdate;
        Some(cycle)
    }

    fn stale(&self, change: &'a ColumnAssignment, wrote_same: bool) -> Option<StaleColumn<'a>> {
        let Self { conflicts, write, rival, sources } = *self;
        let is_relative = change.value.is_relative();
        let mut reads = sources.iter().filter(|source| source.read.depends_on(&write, change));

        // Equal values suggest one stale origin, also where the times are inconclusive or the request has read the row again.
        let last = reads.next()?;
        let (&Source { read, overlap }, order) = match conflicts.missed(last.read, rival) {
            Some(order) => (last, order),
            // An ORM may reload the row only to see which columns the application has changed.
            None if !wrote_same && !is_relative && !last.read.is_locked => {
                let first = reads
                    .next()
                    .filter(|first| first.read.index + 1 == last.read.index && !first.read.is_like(&last.read))?;
                (first, conflicts.missed(first.read, rival)? | Doubts::about(MissingFact::Use))
            }
            None if !wrote_same || is_relative => return None,
            None => conflicts.may_have_missed(last.read, rival).map(|order| (last, order)).or_else(|| {
                reads.find_map(|source| {
                    Some((source, conflicts.missed(source.read, rival)? | Doubts::about(MissingFact::Use)))
                })
            })?,
        };

        let mut between = read.until(write).filter(|step| step.verb() == SqlVerb::Update);
        let has_claimed = between.any(|step| step.is_conditional() && step.meets(&write) >= Overlap::Likely);
        let is_fill = write.fills_cache(read) && (write.used().expires || write.writes_same(&rival) != Some(false));
        if has_claimed || read.meets(&rival) == Overlap::Apart || is_fill || is_serialized(read, write, rival) {
            return None;
        }

        // What two edits of different fields have in common is bookkeeping, such as the last editor.
        let is_incidental = has_own_field(write, rival) && has_own_field(rival, write) && !is_named_by(read, change);
        let usage = Doubts::unless(is_based_on(write, change, read) && !is_incidental, MissingFact::Use);
        Some(StaleColumn { change, read, doubts: order | usage | same_row(read, overlap) })
    }
}

fn has_own_field(write: Step<'_>, other: Step<'_>) -> bool {
    write.changes().any(|change| other.used().assigned(&change.column).is_none() && !write.is_timestamp(change))
}

fn is_named_by(read: Step<'_>, change: &ColumnAssignment) -> bool {
    read.asks_for(&change.column) || read.used().tested.contains(&change.column)
}

/// Whether the statements show that a new value, or the decision to write it, comes from a read.
fn is_based_on(write: Step<'_>, change: &ColumnAssignment, read: Step<'_>) -> bool {
    // The value may come from what the request read under a lock, fetched or computed.
    let has_locked_since = !read.is_locked && read.until(write).any(|step| step.is_locked && !step.is_write());
    // A function such as `GREATEST` may repeat the check.
    let may_check = change.value == SqlOperand::Derived && !write.is_key_value();
    if has_locked_since || may_check || write.used().expires || write.fills_cache(read) {
        return false;
    }
    if is_named_by(read, change) {
        return true;
    }

    // The column was loaded with its entity. An increment or an upsert does not need it, and neither does a request that only
    // stores one text or flag: if that is its input, the last writer rightly wins.
    let is_atomic =
        write.changes().any(|change| change.value.is_relative()) || write.used().if_present == IfPresent::Update;
    let is_number = matches!(write.scalars(&change.value), Some([value]) if value.is_number());
    let has_other_effect = write.changes().filter(|change| !write.is_timestamp(change)).nth(1).is_some()
        || write.request.writes().nth(1).is_some()
        || !write.request.calls.is_empty();
    !is_atomic && (is_number || has_other_effect)
}
