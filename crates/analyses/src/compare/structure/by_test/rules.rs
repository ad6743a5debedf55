//! How a visit differs from the same visit of an earlier run, and which of that is for the worse.

use super::behavior::{Behavior, Extent, Statement, Step};
use super::lineage::Lineages;
use causet_report::outcome::TestChangeKind;
use std::collections::{BTreeMap, BTreeSet};

/// One difference between two visits.
#[derive(Clone)]
pub(super) struct Difference<'a> {
    pub kind: TestChangeKind,
    /// What it is about. It has no counts, so it is the same in all tests.
    pub subject: String,
    /// What the handler now does.
    pub text: String,
    /// The statement of the present visit that shows it.
    pub statement: Option<&'a Statement>,
    /// By how much a statement is repeated more often.
    pub rise: u64,
}

impl<'a> Difference<'a> {
    pub(super) fn new(kind: TestChangeKind, text: String, statement: Option<&'a Statement>) -> Self {
        Self { kind, subject: text.clone(), text, statement, rise: 0 }
    }

    /// A guess may withhold the pass, but violates nothing.
    pub(super) fn doubtful_if(self, is_guess: bool) -> Self {
        if is_guess && self.kind != TestChangeKind::Other {
            Self { kind: TestChangeKind::NotUnderstood, ..self }
        } else {
            self
        }
    }
}

/// The statements that may fill a cache in whichever test comes first, each with the repetitions that this explains.
pub(super) type CacheFills<'a> = BTreeMap<&'a Statement, u64>;

/// The same visit in two runs.
pub(super) struct Pair<'a> {
    pub before: &'a Behavior,
    pub now: &'a Behavior,
    /// The tables whose changes the present request never sent to the database.
    pub unflushed: &'a BTreeSet<String>,
    pub is_get: bool,
    pub cache_fills: &'a CacheFills<'a>,
}

impl<'a> Pair<'a> {
    /// The differences for the worse. Without any, the others.
    pub(super) fn differences(&self) -> Vec<Difference<'a>> {
        let mut found = self.lost_protections();
        found.extend(self.now.statements().filter_map(|statement| self.weakened(statement)));

        // The lost condition is why the request is no longer refused.
        if found.iter().all(|difference| difference.kind != TestChangeKind::LostCondition) {
            found.extend(self.lost_refusal());
        }
        found.extend(self.repetitions());

        if found.is_empty() { self.others() } else { found }
    }

    /// The conditions, locks, transactions and commits that are lost.
    pub(super) fn lost_protections(&self) -> Vec<Difference<'a>> {
        let lineages = Lineages::new(self.before, self.now);
        let mut found = lineages.lost_conditions(self.cache_fills);
        found.extend(lineages.lost_commit(self.unflushed));
        found.extend(lineages.lost_guards());
        if found.is_empty() && self.before.version_2.is_some() {
            found.extend(self.before.steps().find_map(|step| self.may_be_doubled(step)));
        }
        found
    }

    /// In version 2, a merge that has kept both forms of a line leaves no sign, and the stricter one seems to be gone.
    fn may_be_doubled(&self, old: &Step) -> Option<Difference<'a>> {
        let strict = old.statement();
        let is_kept = self.now.steps().any(|step| {
            let Statement { name, filters, .. } = step.statement();
            *name == strict.name && filters.is_superset(&strict.filters) && step.guard.lock >= old.guard.lock
        });
        let has_moved = self.cache_fills.contains_key(strict) && old.guard.lock.is_none();
        let lax = self
            .now
            .statements()
            .find(|lax| lax.name == strict.name && lax.filters.is_subset(&strict.filters) && self.rise(lax) <= 0);

        let text = format!("no longer runs the stricter of two {}, which may be left from a merge", strict.name);
        lax.filter(|_| !is_kept && !has_moved)
            .map(|lax| Difference::new(TestChangeKind::NotUnderstood, text, Some(lax)))
    }

    /// How many times more a statement runs now.
    fn rise(&self, statement: &Statement) -> i128 {
        i128::from(self.now.times(|other| other == statement))
            - i128::from(self.before.times(|other| other == statement))
    }

    /// The earlier statements whose place a new one may have taken.
    fn replaced_by(&self, new: &Statement) -> impl Iterator<Item = &'a Statement> + Clone {
        let is_new = self.rise(new) > 0;
        self.before
            .statements()
            .filter(move |old| is_new && old.name.eq_ignore_ascii_case(&new.name) && self.rise(old) < 0)
    }

    /// Whether a statement writes more than the one that it replaces, or can't be compared with it.
    fn weakened(&self, new: &'a Statement) -> Option<Difference<'a>> {
        let replaced = self.replaced_by(new);
        let difference = |kind, text| Some(Difference::new(kind, text, Some(new)));
        let may_replace = new.unparsed.is_some()
            && self.rise(new) > 0
            && self.before.statements().any(|old| old.is_sql() && self.rise(old) < 0);
        if may_replace || replaced.clone().any(|old| old.unparsed.is_some() || new.unparsed.is_some()) {
            return difference(
                TestChangeKind::NotUnderstood,
                format!("has changed {}, which can't be parsed", new.name),
            );
        }

        let old = replaced.max_by_key(|old| old.sets.len()).filter(|old| has_become_whole(old, new))?;
        let text = format!("writes all {} columns of {}, before only {}", new.sets.len(), new.table(), list(&old.sets));
        Some(Difference { subject: new.name.clone(), ..Difference::new(TestChangeKind::WholeRow, text, Some(new)) })
    }

    /// A redirect is either: it leads to the login, or follows a successful form.
    fn lost_refusal(&self) -> Option<Difference<'a>> {
        let Self { before, now, is_get, .. } = *self;
        let has_begun_to_write = now.writes() && !before.writes();
        let is_lost = match (before.status, now.status) {
            (400..500, 200..300) => true,
            (302 | 303 | 307 | 400..500, 300..400) => has_begun_to_write && !is_get,
            (302 | 303 | 307, 200..300) => is_get || has_begun_to_write,
            _ => false,
        };
        let effect = if has_begun_to_write { "writes and " } else { "" };
        let text = format!("{effect}answers {}, before it refused with {}", now.status, before.status);
        is_lost.then(|| Difference::new(TestChangeKind::LostRefusal, text, None))
    }

    fn repetitions(&self) -> impl Iterator<Item = Difference<'a>> {
        // A request that has been repaired gets further.
        let is_repaired = self.before.status >= 500 && self.now.status < 500;

        self.now.calls.iter().filter(move |call| call.times > 1 && !is_repaired).filter_map(|call| {
            let statement = &*call.statement;
            let mut predecessors: Vec<&Statement> = self.replaced_by(statement).collect();
            predecessors.push(statement);
            let earlier = self.before.calls.iter().filter(|old| predecessors.contains(&&*old.statement));
            let before = earlier.map(|old| old.times).max().unwrap_or(0);

            let has_name = |other: &Statement| other.name == statement.name;
            let is_more = call.times > before && self.now.times(has_name) > self.before.times(has_name);
            let explained = self.cache_fills.get(statement);
            if !is_more || explained >= Some(&call.times) || before == 0 && self.replaces_loop(call.times) {
                return None;
            }

            // Its conditions tell it from the earlier statements of that name.
            let is_ambiguous = before == 0 && self.before.times(has_name) > 0 && !statement.filters.is_empty();
            let name = if is_ambiguous {
                format!("{} by {}", statement.name, list(&statement.filters))
            } else {
                statement.name.clone()
            };
            let mut difference = counted(TestChangeKind::Repeated, &name, call.times, before, Some(statement));
            if explained.is_some() {
                difference.kind = TestChangeKind::NotUnderstood;
                difference.text += "; run all tests to tell a new loop from a cold cache";
            }
            Some(Difference { subject: statement.name.clone(), rise: call.times - before, ..difference })
        })
    }

    /// Whether a statement that ran as often is gone, and the visit makes no more calls in all.
    fn replaces_loop(&self, times: u64) -> bool {
        self.now.times(|_| true) <= self.before.times(|_| true)
            && self.before.calls.iter().any(|old| old.times >= times && -self.rise(&old.statement) >= i128::from(times))
    }

    /// The conditions and columns that a statement has gained and lost: `: +slug, -id`.
    fn details(&self, new: Option<&Statement>) -> String {
        let Some((new, old)) = new.and_then(|new| Some((new, self.replaced_by(new).next()?))) else {
            return String::new();
        };
        let [new, old] = [new, old].map(|statement| &statement.filters | &statement.sets);

        let gained = new.difference(&old).map(|name| format!("+{name}"));
        let changes: Vec<String> = gained.chain(old.difference(&new).map(|name| format!("-{name}"))).collect();
        if changes.is_empty() { String::new() } else { format!(": {}", list(&changes)) }
    }

    fn others(&self) -> Vec<Difference<'a>> {
        let Self { before, now, .. } = *self;
        let other = |text, statement| Difference::new(TestChangeKind::Other, text, statement);
        if before.status != now.status {
            return vec![other(format!("answers {}, before {}", now.status, before.status), None)];
        }

        let changed = before.statements().chain(now.statements()).filter(|statement| self.rise(statement) != 0);
        let names: BTreeSet<&String> = changed.map(|statement| &statement.name).collect();
        if names.is_empty() && guards(before) != guards(now) {
            return vec![other("has other transactions, locks or errors".to_owned(), None)];
        }

        let differences = names.into_iter().map(|name| {
            let statement = now.statements().filter(|new| new.name == *name).max_by_key(|new| self.rise(new));
            match [now, before].map(|behavior| behavior.times(|statement| statement.name == *name)) {
                [now, before] if now == before => {
                    other(format!("has changed {name}{}", self.details(statement)), statement)
                }
                [0, _] => other(format!("no longer runs {name}"), None),
                [now, before] => counted(TestChangeKind::Other, name, now, before, statement),
            }
        });
        differences.collect()
    }
}

/// A behavior without the details of its statements.
fn guards(behavior: &Behavior) -> impl PartialEq {
    let steps = behavior.executions().map(|execution| {
        let Step { guard, query, fails, fate, .. } = execution.step;
        (&query.statement, guard, fails, fate, execution.transaction.map(BTreeMap::len))
    });
    (BTreeSet::from_iter(steps), &behavior.version_2)
}

/// One further column, such as the time of the change, is a change of the feature.
fn has_become_whole(old: &Statement, new: &Statement) -> bool {
    let has_grown = match new.extent {
        Extent::Part => false,
        Extent::Whole => new.sets.len() > old.sets.len() + 1,
        Extent::Unknown => new.sets.len() > 2 * old.sets.len() + 1,
    };
    has_grown && old.extent != Extent::Whole && old.sets.is_subset(&new.sets)
}

fn counted<'a>(
    kind: TestChangeKind,
    name: &str,
    now: u64,
    before: u64,
    statement: Option<&'a Statement>,
) -> Difference<'a> {
    let [now, before] = [now, before].map(|times| match times {
        0 => "never".to_owned(),
        1 => "once".to_owned(),
        _ => format!("{times} times"),
    });
    Difference {
        subject: name.to_owned(),
        ..Difference::new(kind, format!("runs {name} {now}, before {before}"), statement)
    }
}

pub(super) fn list<'a>(names: impl IntoIterator<Item = &'a String>) -> String {
    names.into_iter().map(String::as_str).collect::<Vec<_>>().join(", ")
}
