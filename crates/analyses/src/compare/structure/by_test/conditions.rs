//! Finds the conditions that a statement has lost. Only something that selects the same rows excuses a loss.

use super::behavior::{Behavior, Query};
use super::clauses::{KEY, Selection, matched_column, spell_clause, spell_column};
use super::lineage::{Lineages, Succession};
use super::rules::{CacheFills, Difference, list};
use causet_report::outcome::TestChangeKind;
use causet_traces::statements::{ColumnTest, Disjunction, Predicate, TableColumn};
use std::collections::BTreeSet;

impl<'a> Lineages<'a> {
    pub(super) fn lost_conditions(&self, cache_fills: &CacheFills<'_>) -> Vec<Difference<'a>> {
        let comparable = self.successions.iter().filter(|Succession { old, new, .. }| {
            let has_become_insert = new.statement.verb() == "INSERT" && old.statement.verb() != "INSERT";
            old.statement.unparsed.is_none() && new.statement.unparsed.is_none() && !has_become_insert
        });

        let weakened = comparable.filter_map(|pair| self.weakened(pair, cache_fills).or_else(|| lost_join(pair)));
        weakened.chain(self.gone.iter().filter_map(|read| self.weakened_by_merging(read))).collect()
    }

    fn weakened(&self, pair: &Succession<'a>, cache_fills: &CacheFills<'_>) -> Option<Difference<'a>> {
        let new = Selection::of(pair.new);
        let old = Selection::on(new.table, pair.old);
        let was_loop = self.was_loop(pair);

        let mut lost = old.beyond(&new);
        lost.retain(|clause| {
            let is_key = matched_column(clause).is_some_and(|key| {
                was_loop && is_key_of_loop(key, &old, &new) || is_joined(key, &old, &new, self.before)
            });
            !is_key && !self.is_split_off(clause, &old, &new)
        });
        if lost.is_empty() {
            return lost_in_part(pair, &old, &new);
        }

        // A condition on a table that nothing joins narrows nothing. Version 2 has omitted those, and has no joins.
        let mut gained = new.beyond(&old);
        gained.retain(|clause| self.now.version_2.is_some() || clause.iter().all(|each| new.reads(&each.column.table)));
        let is_widened = lost.iter().any(|clause| new.clauses.iter().any(|wider| wider.is_superset(clause)));

        let statement = Some(&*pair.new.statement);
        if gained.is_empty() || is_widened {
            let loss = Difference::new(TestChangeKind::LostCondition, no_longer_filters(new.table, &lost), statement);
            let may_be_batch = was_loop && lost.len() == 1 && new.batch_keys.is_empty();
            return Some(loss.doubtful_if(!pair.is_certain || may_be_batch));
        }

        // In another order of the tests, one cache is filled here instead of another.
        if [pair.old, pair.new].iter().all(|query| cache_fills.contains_key(&*query.statement))
            && lost.len() == old.clauses.len()
        {
            return None;
        }
        let [lost, gained] = [lost, gained]
            .map(|clauses| list(&Vec::from_iter(clauses.iter().map(|clause| spell_clause(clause, new.table)))));
        let text = format!("no longer filters {} by {lost}, but by {gained}", new.table);
        Some(Difference::new(TestChangeKind::NotUnderstood, text, statement))
    }

    /// Whether one statement now does the work of several.
    fn was_loop(&self, pair: &Succession<'_>) -> bool {
        let is_either = |query: &Query| query == pair.old || query == pair.new;
        let [before, now] = [self.before, self.now].map(|behavior| behavior.count(|step| is_either(&step.query)));
        pair.old.statement.is_read() && before > now
    }

    /// Whether a condition on a joined table is now that of a read of its own, which supplies the key of the former join.
    fn is_split_off(&self, clause: &Disjunction, old: &Selection<'_>, new: &Selection<'_>) -> bool {
        let keys = new.beyond(old).into_iter().filter_map(matched_column);
        let sources: BTreeSet<&str> = keys.flat_map(|key| old.partners(key)).map(|source| &*source.table).collect();

        clause.iter().all(|predicate| predicate.column.table != new.table)
            && reads_of(self.now).any(|read| {
                read.table != new.table && sources.iter().any(|table| read.reads(table)) && read.implies(clause)
            })
    }

    /// A read that has become part of another statement needs its conditions there, apart from the key of the join.
    fn weakened_by_merging(&self, read: &Query) -> Option<Difference<'a>> {
        let old = Selection::of(read);
        let hosts = self.risen.iter().filter(|host| {
            let mut predecessors = self.successions.iter().filter(|pair| pair.new == **host);
            read.statement.is_read()
                && Selection::of(host).joins_table(old.table)
                && predecessors.all(|pair| !Selection::of(pair.old).reads(old.table))
        });

        let losses = hosts.map(|&host| {
            let mut new = Selection::of(host);
            new.clauses.append(&mut new.attached);
            let mut lost = old.beyond(&new);
            lost.retain(|clause| matched_column(clause).is_none_or(|key| new.partners(key).next().is_none()));
            (host, lost)
        });
        let (host, lost) = losses.min_by_key(|(_, lost)| lost.len()).filter(|(_, lost)| !lost.is_empty())?;

        let text = format!("{}, and joins it to {}", no_longer_filters(old.table, &lost), host.statement.table());
        Some(Difference::new(TestChangeKind::NotUnderstood, text, Some(&host.statement)))
    }
}

fn reads_of(behavior: &Behavior) -> impl Iterator<Item = Selection<'_>> {
    behavior.steps().filter(|step| step.statement().is_read()).map(|step| Selection::of(&step.query))
}

/// Whether a column is what a loop went through, so that a single statement needs no condition on it.
fn is_key_of_loop(key: &TableColumn, old: &Selection<'_>, new: &Selection<'_>) -> bool {
    key.name == KEY && key.table == old.table || new.batch_keys.contains(key) && !old.batch_keys.contains(key)
}

/// Whether a new join supplies the values of a column, from the rows that an earlier read has selected.
fn is_joined(key: &TableColumn, old: &Selection<'_>, new: &Selection<'_>, before: &Behavior) -> bool {
    let mut sources = new.partners(key).filter(|source| old.partners(key).all(|known| known != *source));
    sources.any(|source| {
        let mut reads = reads_of(before).filter(|read| read.table != old.table && read.reads(&source.table));
        reads.any(|read| read.beyond(new).is_empty())
    })
}

/// An outer join or a subquery in the result that is still there, but with fewer conditions.
fn lost_in_part<'a>(pair: &Succession<'a>, old: &Selection<'_>, new: &Selection<'_>) -> Option<Difference<'a>> {
    let lost = old.attached.iter().filter(|clause| {
        !new.attached.contains(clause)
            && !new.implies(clause)
            && clause.iter().all(|predicate| new.joins_table(&predicate.column.table))
    });
    let has_same_part = |clause: &&Disjunction| {
        let is_own = |column: &TableColumn| clause.iter().any(|each| each.column.table == column.table);
        let remaining = old.joins.iter().filter(|join| join.iter().all(|column| new.reads(&column.table)));
        remaining.filter(|join| join.iter().any(is_own)).all(|join| new.joins.contains(join))
    };
    let lost: Vec<&Disjunction> = lost.filter(has_same_part).collect();

    (!lost.is_empty()).then(|| {
        let text = no_longer_filters(new.table, &lost) + " in a part of the statement";
        Difference::new(TestChangeKind::NotUnderstood, text, Some(&pair.new.statement))
    })
}

/// An equality of two tables that is gone, although both are still read.
fn lost_join<'a>(pair: &Succession<'a>) -> Option<Difference<'a>> {
    let new = Selection::of(pair.new);
    let old = Selection::on(new.table, pair.old);

    let lost = old.joins.iter().find(|join| {
        let is_unused = !new.equates(&join[0], &join[1]);
        let is_fixed = join.iter().all(|column| new.implies(&matching(column)));
        let was_composite = new.joins.iter().any(|kept| {
            old.joins.contains(kept) && kept.iter().zip(*join).all(|(one, other)| one.table == other.table)
        });
        let is_cut_off = new.clauses.iter().flatten().any(|Predicate { column, .. }| {
            !new.reads(&column.table) && join.iter().any(|joined| joined.table == column.table)
        });
        !is_fixed && (is_unused && was_composite || is_cut_off)
    })?;

    let [one, other] = lost.each_ref().map(|column| spell_column(column, ""));
    let text = format!("no longer requires {one} = {other}");
    Some(Difference::new(TestChangeKind::LostCondition, text, Some(&pair.new.statement)).doubtful_if(!pair.is_certain))
}

fn matching(column: &TableColumn) -> Disjunction {
    Disjunction::from([Predicate { column: column.clone(), test: ColumnTest::Matches }])
}

fn no_longer_filters(table: &str, lost: &[&Disjunction]) -> String {
    let names = lost.iter().map(|clause| {
        let columns = clause.iter().map(|Predicate { column, .. }| match &*column.table {
            TableColumn::ANY => column.name.clone(),
            _ => spell_column(column, table),
        });
        Vec::from_iter(BTreeSet::from_iter(columns)).join("|")
    });
    format!("no longer filters {table} by {}", list(&BTreeSet::from_iter(names)))
}
