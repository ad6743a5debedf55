//! Describes the statements of a request without their values.

use super::behavior::{
    Behavior, Details, Extent, Guard, Level, NAMED_LOCK, Query, Statement, Step, Steps, Strength, TransactionNames,
};
use super::boundaries::Boundaries;
use super::clauses::{spell_clause, spell_column, spell_name};
use crate::compare::structure::Visits;
use crate::compare::structure::names::one_line;
use causet_checkers::order::Sort;
use causet_report::outcome::fingerprint;
use causet_traces::ids::without_id_words;
use causet_traces::private::without_secrets;
use causet_traces::statements::{
    RequiredConditions, SqlIsolation, SqlVerb, StatementStep, Statements, TableUse, Template, summary,
};
use causet_traces::store::SpanStore;
use causet_traces::transactions::{AttributeNames, DatabaseEngine, DatabaseWork, Layers, TableAccess};
use foldhash::HashMap;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The form in which a test is recorded.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Version {
    Two,
    /// Version 3 as it was first released.
    WithoutBoundaries,
    Three,
}

pub(super) struct Describer {
    /// The lock that an ORM asked for, and that the SQL omits.
    intended_lock: AttributeNames,
    boundaries: Boundaries,
    /// The reader keeps its templates, so their addresses stay unique.
    known: HashMap<(*const Template, Version), Option<Step>>,
}

/// The statements of a request.
pub(super) struct Described {
    /// By position in [`DatabaseWork::statements`].
    pub steps: BTreeMap<usize, Step>,
    /// The positions of each text, the most frequent text last.
    pub texts: Vec<Vec<usize>>,
}

impl Describer {
    pub(super) fn new(store: &SpanStore) -> Self {
        Self {
            intended_lock: AttributeNames::new(store, &["causet.db.lock"]),
            boundaries: Boundaries::new(store),
            known: HashMap::default(),
        }
    }

    pub(super) fn describe(&mut self, work: &DatabaseWork<'_>, reader: &mut Statements, version: Version) -> Described {
        let mut by_text: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
        for (position, layers) in work.statements.iter().enumerate() {
            by_text.entry(&layers.statement.template.shape).or_default().push(position);
        }
        let mut texts: Vec<_> = by_text.into_values().collect();
        texts.order_by_key(Vec::len);

        let mut steps = BTreeMap::new();
        let mut variants: BTreeMap<Query, usize> = BTreeMap::new();
        for positions in &texts {
            let Some(mut step) = self.step(&work.statements[positions[0]], reader, version) else { continue };
            if !step.statement().sets.is_empty() {
                Arc::make_mut(&mut step.query.statement).extent = extent(step.statement(), work);
            }
            step.text = *variants.entry(step.query.clone()).and_modify(|last| *last += 1).or_default();

            for &position in positions {
                let mut step = step.clone();
                if version != Version::Two {
                    step.fails = work.statements[position].has_failed();
                    step.guard.lock = step.guard.lock.or_else(|| self.intended_lock(&work.statements[position]));
                }
                steps.insert(position, step);
            }
        }
        if version == Version::Three {
            self.boundaries.mark(work, &mut steps);
        }

        texts.retain(|positions| steps.contains_key(&positions[0]));
        Described { steps, texts }
    }

    fn intended_lock(&self, layers: &Layers<'_>) -> Option<Strength> {
        Some(if self.intended_lock.in_layers(layers)? == "share" { Strength::Shared } else { Strength::Exclusive })
    }

    fn step(&mut self, layers: &Layers<'_>, reader: &mut Statements, version: Version) -> Option<Step> {
        let template = &layers.statement.template;
        let known = self.known.entry((Arc::as_ptr(template), version)).or_insert_with(|| {
            let mut statement = outline(template)?;
            let mut details = Details::default();
            let lock = lock_of(template);

            if version == Version::Two {
                if !statement.atomic.is_empty() {
                    statement.atomic = statement.sets.clone();
                }
            } else if let Some(main) = main_use(template)
                && let Some(required) = layers.spans.iter().find_map(|span| reader.required_conditions(*span, template))
            {
                statement.filters = required.clauses.iter().map(|clause| spell_clause(clause, &main.table)).collect();
                details = details_of(&required, &main.table);
            }

            let query = Query { statement: Arc::new(statement), details: Arc::new(details) };
            Some(Step { query, guard: Guard { lock, ..Guard::default() }, ..Step::default() })
        });
        known.clone()
    }
}

impl Described {
    /// `other_calls` go to no database.
    pub(super) fn behavior(mut self, status: u16, work: &DatabaseWork<'_>, other_calls: Steps) -> Behavior {
        self.add_guards(work);

        let mut transactions: BTreeMap<Steps, u64> = BTreeMap::new();
        for positions in shared_transactions(work) {
            let steps = tally(positions.iter().filter_map(|position| self.steps.remove(position)));
            if !steps.is_empty() {
                *transactions.entry(steps).or_default() += 1;
            }
        }
        Behavior::new(status, tally(self.steps.into_values()).into_iter().chain(other_calls).collect(), transactions)
    }

    /// Gives each step its level, and the locks that are held when it runs.
    fn add_guards(&mut self, work: &DatabaseWork<'_>) {
        let has_named_lock = self.steps.values().any(|step| step.lock_on(NAMED_LOCK).is_some());
        let mut by_transaction: BTreeMap<u32, BTreeMap<String, Strength>> = BTreeMap::new();
        let updates = work.accesses.iter().filter(|access| {
            access.engine == DatabaseEngine::Sqlite && access.is_in_transaction && access.used.verb == SqlVerb::Update
        });
        let last_updates: BTreeMap<_, _> =
            updates.map(|update| ((update.transaction, update.table), update.statement)).collect();

        for accesses in work.accesses.chunk_by(|one, next| one.statement == next.statement) {
            let access = &accesses[0];
            let Some(step) = self.steps.get_mut(&access.statement) else { continue };
            let held = by_transaction.entry(access.transaction).or_default();

            let is_updated_later = last_updates.get(&(access.transaction, access.table)) > Some(&access.statement);
            step.guard.level =
                if is_updated_later && !access.is_write() { Level::UntilUpdate } else { level_of(access) };
            step.guard.held = held.clone();
            if has_named_lock && access.has_named_lock {
                step.guard.held.insert(NAMED_LOCK.to_owned(), Strength::Exclusive);
            }
            if let Some(strength) = step.guard.lock {
                let strongest = held.entry(step.statement().locked_table().to_owned()).or_insert(strength);
                *strongest = strength.max(*strongest);
            }
        }
    }

    /// `transactions` has positions of statements.
    pub(super) fn behavior_of_version_2(
        self,
        status: u16,
        transactions: &[BTreeSet<usize>],
        other_calls: Steps,
    ) -> Behavior {
        let mut names = TransactionNames::new();
        for positions in transactions {
            let steps = positions.iter().filter_map(|position| self.steps.get(position));
            let protected = steps.filter(|step| step.statement().is_write() || step.guard.lock.is_some());
            names.insert(protected.map(|step| step.statement().name.clone()).collect());
        }
        names.remove(&BTreeSet::new());

        let lines = self.texts.iter().map(|positions| (self.steps[&positions[0]].clone(), positions.len() as u64));
        Behavior::of_version_2(status, lines.chain(other_calls).collect(), names)
    }
}

pub(super) fn tally(steps: impl Iterator<Item = Step>) -> Steps {
    let mut counts = Steps::new();
    steps.for_each(|step| *counts.entry(step).or_default() += 1);
    counts
}

/// The positions of the statements of each transaction. One of a single statement does what that statement would do alone.
pub(super) fn shared_transactions(work: &DatabaseWork<'_>) -> Vec<BTreeSet<usize>> {
    let mut members: BTreeMap<u32, BTreeSet<usize>> = BTreeMap::new();
    for access in work.accesses.iter().filter(|access| access.is_in_transaction) {
        members.entry(access.transaction).or_default().insert(access.statement);
    }
    members.into_values().filter(|positions| positions.len() > 1).collect()
}

fn level_of(access: &TableAccess) -> Level {
    match (access.engine, access.isolation) {
        // SQLite has only one level.
        (DatabaseEngine::Sqlite, _) | (DatabaseEngine::InnoDb, SqlIsolation::RepeatableRead) => Level::Default,
        (DatabaseEngine::InnoDb, SqlIsolation::ReadCommitted)
            if access.states_isolation && access.is_in_transaction =>
        {
            Level::ReadCommitted
        }
        (_, SqlIsolation::ReadCommitted) => Level::Default,
        (_, SqlIsolation::RepeatableRead) => Level::RepeatableRead,
        (_, SqlIsolation::Serializable) => Level::Serializable,
    }
}

fn takes_named_lock(template: &Template) -> bool {
    template.steps.iter().any(|step| matches!(step, StatementStep::Lock { .. } | StatementStep::Watch))
}

fn lock_of(template: &Template) -> Option<Strength> {
    let text = template.shape.to_uppercase();
    let is_shared = ["FOR SHARE", "FOR KEY SHARE", " SHARE MODE"].iter().any(|clause| text.contains(clause));
    let locks = takes_named_lock(template) || template.table_uses().any(|used| used.locks);
    locks.then_some(if is_shared { Strength::Shared } else { Strength::Exclusive })
}

fn name_by_tokens(template: &Template) -> String {
    word(&summary(&template.shape, "").unwrap_or_default())
}

/// The write of parsed SQL, or else the read that gives it its name.
fn main_use(template: &Template) -> Option<&TableUse> {
    // The tokens name the first table of the outermost query, unless that is a common table expression.
    let named = name_by_tokens(template).rsplit([' ', '.']).next().unwrap_or_default().to_lowercase();
    let main = template.table_uses().min_by_key(|used| (used.verb == SqlVerb::Select, used.table != named));
    main.filter(|_| !template.is_unreadable() && !template.is_key_value)
}

/// A statement with the conditions of version 2. `None` if it only controls the transaction or the session.
fn outline(template: &Template) -> Option<Statement> {
    if template.is_unreadable() || template.is_key_value {
        let unparsed = (!template.is_key_value).then(|| fingerprint(&[&template.shape]));
        return Some(Statement { name: name_by_tokens(template), unparsed, ..Statement::default() });
    }
    let Some(main) = main_use(template) else {
        return takes_named_lock(template).then(|| Statement { name: NAMED_LOCK.to_owned(), ..Statement::default() });
    };

    let mut filters = BTreeSet::new();
    for used in template.table_uses() {
        let table = if used.table == main.table { String::new() } else { format!("{}.", used.table) };
        filters.extend(used.filters.iter().map(|filter| word(&format!("{table}{filter}"))));
    }
    let assignments = main.assignments.iter().filter(|_| main.verb == SqlVerb::Update);
    let computed = assignments.clone().filter(|assignment| assignment.value.is_relative());
    Some(Statement {
        name: format!("{} {}", main.verb.keyword(), word(&without_id_words(&main.table))),
        filters,
        atomic: computed.map(|assignment| word(&assignment.column)).collect(),
        sets: assignments.map(|assignment| word(&assignment.column)).collect(),
        ..Statement::default()
    })
}

fn details_of(required: &RequiredConditions, table: &str) -> Details {
    let joins = required.joins.iter().map(|join| join.each_ref().map(|column| spell_column(column, table)).join("="));
    Details {
        first_result: required.first_result.as_deref().map(spell_name),
        joins: joins.collect(),
        attached: required.attached.iter().map(|clause| spell_clause(clause, table)).collect(),
        batch_keys: required.batch_keys.iter().map(|column| spell_column(column, table)).collect(),
    }
}

/// Compares an update with the widest read of its table. An ORM omits a few columns, such as generated ones.
fn extent(update: &Statement, work: &DatabaseWork<'_>) -> Extent {
    let reads = work.accesses.iter().filter(|access| access.used.table == update.table());
    let loads = reads.map(|read| &read.used.projected.names).filter(|columns| update.sets.is_subset(columns));
    let Some(loaded) =
        loads.filter(|columns| !columns.is_disjoint(&update.filters)).max_by_key(|columns| columns.len())
    else {
        return Extent::Unknown;
    };

    let written = loaded.iter().filter(|column| update.sets.contains(*column) || update.filters.contains(*column));
    if (Visits { some: written.count() as u64, all: loaded.len() as u64 }).is_usual() {
        Extent::Whole
    } else {
        Extent::Part
    }
}

/// A name without the separators of the file.
pub(super) fn word(name: &str) -> String {
    without_secrets(&one_line(&name.replace([';', ','], " ")))
}
