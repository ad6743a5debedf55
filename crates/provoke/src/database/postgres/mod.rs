//! PostgreSQL 12 and later. The log and the gate are in the schema `causet_provoke`, which `install.sql` explains.
//! `restore.sql` restores the rows, `objects.sql` the schema, and `large_objects.sql` the large objects. `guard.sql` rejects the
//! changes that they could not undo.
//!
//! Names of tables never pass through here into SQL: statements take oids, and the server quotes the names, also
//! in the queries of `unlogged.sql`.

mod record;

use super::{
    Digests, GateState, Heartbeats, Pending, Scratch, Session, Step, damaged_log, has_code, may_retry, number,
    while_reading,
};
use crate::error::{ProvokeError, Result};
use crate::rows::{Catalog, Column, ColumnId, Delta, Row, Table, TableId, ValueKind};
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

const TABLES: &str = include_str!("tables.sql");
const RESTORE: &str = include_str!("restore.sql");
const GUARD: &str = include_str!("guard.sql");
const LARGE_OBJECTS: &str = include_str!("large_objects.sql");
/// A foreign table may be huge.
const FOREIGN_DIGEST_TIMEOUT: &str = "10s";
const INSUFFICIENT_PRIVILEGE: &str = "42501";
const QUERY_CANCELED: &str = "57014";
/// The first half of the key of our advisory locks, as in `install.sql`.
const LOCK_CLASS: i32 = 1_667_331_443;
/// lock_not_available, deadlock_detected, serialization_failure, unique_violation and exclusion_violation: the application has
/// written in between.
const CONFLICTS: [&str; 5] = ["55P03", "40P01", "40001", "23505", "23P01"];
/// Shorter than the usual `deadlock_timeout`, so that we give way and the application gets no error.
const LOCK_TIMEOUT: &str = "250ms";
/// After this time, a transaction that is idle with locks on the tables counts as abandoned.
const ABANDONED_AFTER: Duration = Duration::from_secs(5);
/// Switches off foreign keys and the application's triggers, also those for DDL, until the end of the transaction.
const AS_REPLICA: &str = "SET LOCAL session_replication_role = replica";
/// The functions of indexes and checks may rely on the `search_path` of the application, which we don't know.
const WITH_ALL_SCHEMAS: &str = "DO $$ BEGIN
    PERFORM set_config('search_path', string_agg(quote_ident(nspname), ', ' ORDER BY array_position(current_schemas(false), nspname), oid), true)
    FROM pg_namespace WHERE nspname !~ '^(pg_|information_schema$|causet_provoke$)';
END $$";

pub(super) struct Postgres {
    session: Session,
    /// By [`TableId`].
    roots: Vec<Root>,
    /// The tick that the gate holds.
    closed_at: Option<i64>,
    /// What `unlogged.sql` names, but was forbidden or too slow to read at first; `None` before that attempt.
    unwatched: Option<BTreeSet<String>>,
}

/// A table that is no partition.
struct Root {
    oid: String,
    columns: Vec<Column>,
}

impl Root {
    /// An expression for an argument of `causet_provoke.gate()`.
    fn heartbeat(&self, key: &Row, positions: impl Iterator<Item = usize>) -> String {
        let key_names = self.columns.iter().filter(|column| column.is_key).map(|column| &column.name);
        format!(
            "jsonb_build_object('key', jsonb_object({}, {}), 'columns', {})",
            text_array(key_names),
            text_array(key.values.iter().flatten()),
            text_array(positions.map(|position| &self.columns[position].name))
        )
    }
}

fn literal(text: &str) -> String {
    format!("'{}'", text.replace('\'', "''"))
}

fn text_array<'a>(texts: impl Iterator<Item = &'a String>) -> String {
    format!("ARRAY[{}]::text[]", texts.map(|text| literal(text)).collect::<Vec<_>>().join(", "))
}

/// A row of `columns.sql`. The target is that of a foreign key.
struct DescribedColumn {
    table_oid: String,
    table_name: String,
    column: Column,
    target_oid: String,
    target_name: String,
}

impl From<[String; 8]> for DescribedColumn {
    fn from([table_oid, table_name, name, category, is_key, is_serial, target_oid, target_name]: [String; 8]) -> Self {
        let kind = match category.as_str() {
            "N" => ValueKind::Number,
            "B" => ValueKind::Flag,
            _ => ValueKind::Other,
        };
        let column = Column { name, kind, is_key: is_key == "t", is_serial: is_serial == "t", references: None };
        Self { table_oid, table_name, column, target_oid, target_name }
    }
}

impl Postgres {
    pub(super) fn claim(mut session: Session) -> Result<Self> {
        session.execute(&format!(
            "SET causet_provoke.is_own = on; SET standard_conforming_strings = on; SET lock_timeout = '{LOCK_TIMEOUT}';
            SET statement_timeout = 0; SET synchronous_commit = off; SET jit = off; SET client_min_messages = error;
            SET default_transaction_isolation = 'read committed';
            SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN ('idle_session_timeout', 'transaction_timeout')"
        ))?;
        if session.value(&format!("SELECT pg_try_advisory_lock({LOCK_CLASS}, 0)"))? != "t" {
            return Err(ProvokeError::Busy);
        }
        Ok(Self { session, roots: Vec::new(), closed_at: None, unwatched: None })
    }

    /// Runs statements as one transaction, and again while the application is in their way.
    fn insist(&mut self, sql: &str) -> Result<()> {
        self.insist_on_values(sql).map(drop)
    }

    fn insist_on_values(&mut self, sql: &str) -> Result<Vec<String>> {
        let began = Instant::now();
        loop {
            let result = self.session.values(sql);
            if !may_retry(&result, &CONFLICTS, began) {
                return result;
            }

            std::thread::sleep(crate::POLL_PERIOD);
            if began.elapsed() > ABANDONED_AFTER {
                // Before the log exists, or without the right to end a session, the conflict itself is the error to report.
                let _ = self.session.execute(&format!(
                    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity
                    WHERE datname = current_database() AND state LIKE 'idle in transaction%'
                        AND state_change < now() - interval '{} s'
                        AND pid IN (SELECT pid FROM pg_locks JOIN causet_provoke.tables USING (relation))",
                    ABANDONED_AFTER.as_secs()
                ));
            }
        }
    }

    fn table(&self, oid: &str) -> Result<TableId> {
        self.roots.iter().position(|root| root.oid == oid).ok_or_else(damaged_log)
    }

    fn delta(&self, entries: Vec<[String; 3]>) -> Result<Delta> {
        let entry = |[root, image, count]: [String; 3]| {
            let table = self.table(&root)?;
            let values = record::parse(&image).filter(|values| values.len() == self.roots[table].columns.len());
            Ok((Row { table, values: values.ok_or_else(damaged_log)? }, number(&count)?))
        };
        entries.into_iter().map(entry).collect()
    }

    fn read_catalog(&mut self) -> Result<Catalog> {
        let records = self.session.records(include_str!("columns.sql"))?;
        let described: Vec<DescribedColumn> = records.into_iter().map(DescribedColumn::from).collect();
        let by_table: Vec<&[DescribedColumn]> =
            described.chunk_by(|one, next| one.table_oid == next.table_oid).collect();

        let target = |of: &DescribedColumn| {
            let table = by_table.iter().position(|columns| columns[0].table_oid == of.target_oid)?;
            let position = by_table[table].iter().position(|other| other.column.name == of.target_name)?;
            Some(ColumnId { table, position })
        };

        let mut catalog = Catalog::default();
        for columns in &by_table {
            let linked: Vec<Column> =
                columns.iter().map(|each| Column { references: target(each), ..each.column.clone() }).collect();
            self.roots.push(Root { oid: columns[0].table_oid.clone(), columns: linked.clone() });
            catalog.tables.push(Table { name: columns[0].table_name.clone(), columns: linked });
        }
        Ok(catalog)
    }
}

impl Scratch for Postgres {
    fn has_log(&mut self) -> Result<bool> {
        Ok(self.session.value("SELECT to_regnamespace('causet_provoke') IS NOT NULL")? == "t")
    }

    fn is_log_foreign(&mut self) -> Result<bool> {
        // The log knows tables by their oids. A dump brings our triggers to tables with new ones.
        let is_foreign = self.session.value(
            "WITH watched AS (SELECT tgrelid AS relation FROM pg_trigger WHERE tgname = 'causet_provoke_log')
            SELECT EXISTS (TABLE watched EXCEPT SELECT relation FROM causet_provoke.tables)
                OR EXISTS (SELECT FROM causet_provoke.tables WHERE has_rows) AND NOT EXISTS (TABLE watched)",
        )?;
        Ok(is_foreign == "t")
    }

    fn reloaded_tables(&mut self) -> Result<Vec<String>> {
        // Such a table has a new oid, so the restore leaves it alone.
        Ok(Vec::new())
    }

    fn obstacles(&mut self) -> Result<Vec<String>> {
        let mut obstacles =
            self.session.values(&format!("WITH tables AS ({TABLES})\n{}", include_str!("obstacles.sql")))?;

        if self.session.execute(&format!("{AS_REPLICA}; SELECT")).is_err() {
            let role = self.session.value("SELECT quote_ident(current_user)")?;
            obstacles.push(format!(
                "the role {role} may not switch off foreign keys for a restore: use a superuser, or \
                 `GRANT SET ON PARAMETER session_replication_role TO {role}`"
            ));
        }
        Ok(obstacles)
    }

    fn omissions(&mut self) -> Result<Vec<String>> {
        let mut omissions: Vec<String> = self.unwatched.iter().flatten().cloned().collect();
        if self.session.value("SHOW is_superuser")? == "off" {
            omissions.push("tables that the command alters or drops, which only a superuser can prevent".to_owned());
        }
        Ok(omissions)
    }

    fn unlogged(&mut self) -> Result<Digests> {
        let attributes = self.session.records(include_str!("attributes.sql"))?;
        let mut digests: Digests = attributes.into_iter().map(|[name, value]| (name, value)).collect();

        let is_first = self.unwatched.is_none();
        let mut unwatched = self.unwatched.clone().unwrap_or_default();
        for [name, query, is_foreign] in self.session.records(include_str!("unlogged.sql"))? {
            if unwatched.contains(&name) {
                continue;
            }

            let has_timeout = is_first && is_foreign == "t";
            let timeout = if has_timeout { FOREIGN_DIGEST_TIMEOUT } else { "0" };
            match self.insist_on_values(&format!("SET LOCAL statement_timeout = '{timeout}'; {query}")) {
                Ok(digest) => drop(digests.insert(name, digest.concat())),
                Err(error) if is_first && has_code(&error, &[INSUFFICIENT_PRIVILEGE]) => drop(unwatched.insert(name)),
                Err(error) if has_timeout && has_code(&error, &[QUERY_CANCELED]) => drop(unwatched.insert(name)),
                Err(error) => return Err(while_reading(&name, error)),
            }
        }

        self.unwatched = Some(unwatched);
        Ok(digests)
    }

    fn install_log(&mut self) -> Result<Catalog> {
        let install = [include_str!("objects.sql"), LARGE_OBJECTS, RESTORE, include_str!("install.sql")].concat();

        // The checksums come last, when the new triggers have locked the tables against writes.
        self.insist(&format!(
            "{AS_REPLICA}; CREATE SCHEMA causet_provoke; CREATE VIEW causet_provoke.current_tables AS\n{TABLES};\n{install}
            {WITH_ALL_SCHEMAS};
            {GUARD}
            INSERT INTO causet_provoke.checksums SELECT root, measured.*
            FROM unnest(ARRAY(SELECT DISTINCT root FROM causet_provoke.tables)) AS root, causet_provoke.measure(root) AS measured"
        ))?;
        self.read_catalog()
    }

    fn pending_bytes(&mut self) -> Result<u64> {
        Ok(self
            .session
            .number("SELECT coalesce(sum(octet_length(image)), 0) FROM causet_provoke.pending")?
            .unsigned_abs())
    }

    fn advance_base(&mut self) -> Result<Delta> {
        let entries = self.session.records(
            "WITH moved AS (DELETE FROM causet_provoke.pending RETURNING *)
            INSERT INTO causet_provoke.kept (root, image, count, place) SELECT root, image, count, place FROM moved
            RETURNING root, image, count",
        )?;
        if !entries.is_empty() {
            self.insist("SELECT causet_provoke.note_sequences()")?;
        }
        self.delta(entries)
    }

    fn changed_tables(&mut self) -> Result<Vec<String>> {
        self.session.values("SELECT name FROM causet_provoke.changed_tables ORDER BY name")
    }

    fn rejected_change(&mut self) -> Result<Option<String>> {
        let reasons = self.session.values(
            "SELECT reason FROM causet_provoke.protected_rows, causet_provoke.rejected WHERE is_called AND id = last_value",
        )?;
        Ok(reasons.into_iter().next())
    }

    fn pending(&mut self) -> Result<Pending> {
        let entries = self.session.records("SELECT root, image, count FROM causet_provoke.pending")?;
        let mut pending = Pending { delta: self.delta(entries)?, ..Pending::default() };

        for [tick, root, verb, timing] in self.session.records("SELECT * FROM causet_provoke.steps")? {
            pending.steps.insert(number(&tick)?, Step::parse(self.table(&root)?, &verb, &timing)?);
        }
        Ok(pending)
    }

    fn restore(&mut self, shift: &Delta) -> Result<()> {
        let entry = |(row, count): (&Row, i64)| {
            let image = literal(&record::image(&row.values));
            format!("({}::oid, {image}, {count})", self.roots[row.table].oid)
        };
        // The shift is kept, and its inverse is pending. Their sum is zero, and undoing the inverse carries out the shift.
        let move_base = match shift.iter().map(entry).collect::<Vec<_>>().join(", ") {
            entries if entries.is_empty() => String::new(),
            entries => format!(
                "WITH shift AS (INSERT INTO causet_provoke.kept (root, image, count) VALUES {entries} RETURNING *)
                INSERT INTO causet_provoke.pending (root, image, count) SELECT root, image, -count FROM shift;
                SELECT causet_provoke.catch_up_sequences();"
            ),
        };
        self.insist(&format!("{AS_REPLICA}; {WITH_ALL_SCHEMAS}; {move_base} SELECT causet_provoke.undo()"))
    }

    fn has_open_transaction(&mut self, within: Duration) -> Result<bool> {
        // One that has only read, and has been idle for a while, was left open.
        let open = self.session.number(&format!(
            "SELECT count(*) FROM pg_stat_activity
            WHERE datname = current_database() AND backend_type = 'client backend' AND pid <> pg_backend_pid()
                AND xact_start >= now() - interval '{} us'
                AND (state = 'active' OR backend_xid IS NOT NULL OR state_change > now() - interval '50 ms')",
            within.as_micros()
        ))?;
        Ok(open > 0)
    }

    fn other_sessions(&mut self) -> Result<i64> {
        self.session.number(
            "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND usesysid IS NOT NULL AND pid <> pg_backend_pid()",
        )
    }

    fn install_gate(&mut self, table: TableId, heartbeats: &Heartbeats) -> Result<()> {
        let root = &self.roots[table];
        let heartbeats: Vec<String> =
            heartbeats.iter().map(|(key, positions)| root.heartbeat(key, positions.iter().copied())).collect();
        let arguments = format!("{}::oid, ARRAY[{}]::jsonb[]", root.oid, heartbeats.join(", "));
        self.insist(&format!("{AS_REPLICA}; SELECT causet_provoke.install_gate({arguments})"))
    }

    fn draw_tick(&mut self) -> Result<i64> {
        self.session.number("SELECT nextval('causet_provoke.tick')")
    }

    fn close_gate(&mut self, tick: i64, _: Option<TableId>) -> Result<()> {
        self.closed_at = Some(tick);
        self.insist(&format!("SELECT pg_advisory_lock({LOCK_CLASS}, {tick})"))
    }

    fn gate_state(&mut self) -> Result<GateState> {
        let state = self.session.value(
            "WITH waiting AS (SELECT pid, pg_blocking_pids(pid) AS blockers FROM pg_locks WHERE NOT granted)
            SELECT EXISTS (SELECT FROM waiting AS other WHERE held.pid = ANY (other.blockers))
            FROM waiting AS held WHERE pg_backend_pid() = ANY (held.blockers)",
        )?;
        Ok(match state.as_str() {
            "t" => GateState::Blocking,
            "f" => GateState::Holding,
            _ => GateState::Empty,
        })
    }

    fn open_gate(&mut self) -> Result<()> {
        let Some(tick) = self.closed_at.take() else { return Ok(()) };
        self.session.execute(&format!("SELECT pg_advisory_unlock({LOCK_CLASS}, {tick})"))
    }

    fn restore_first_state(&mut self) -> Result<Vec<String>> {
        self.insist_on_values(&format!(
            "{AS_REPLICA}; {WITH_ALL_SCHEMAS};
            SET LOCAL synchronous_commit = on;
            DROP EVENT TRIGGER IF EXISTS causet_provoke;
            {RESTORE}
            SELECT causet_provoke.restore_first_state();
            DO $$ BEGIN
                IF current_setting('causet_provoke.is_restored')::boolean THEN DROP SCHEMA causet_provoke CASCADE; END IF;
            END $$"
        ))
    }

    fn discard_log(&mut self) -> Result<Vec<String>> {
        self.insist_on_values(&format!(
            "{AS_REPLICA}; DROP EVENT TRIGGER IF EXISTS causet_provoke; DROP SCHEMA causet_provoke CASCADE"
        ))
    }
}
