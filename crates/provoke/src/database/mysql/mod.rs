//! MySQL and MariaDB with InnoDB. The log and the gate are in a database of their own, out of the reach of fixtures.
//!
//! Cascades and `TRUNCATE` fire no triggers here. So the log begins with a copy of all rows, and a table that may have changed
//! unseen is *reconciled*: the log gets the difference between the table and the sum of its entries.
//!
//! There are only triggers for rows, so the steps of a request are before and after each row that it writes.

mod objects;
mod schema;
mod triggers;

use super::{GateState, Heartbeats, Pending, Scratch, Session, Step, Verb, damaged_log, may_retry, number};
use crate::error::{ProvokeError, Result};
use crate::rows::{Catalog, Delta, TableId};
use causet_platform::database::connection::SqlFailure;
use causet_report::outcome::fingerprint;
use schema::{Schema, identifier, image, literal};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// The names of our triggers begin with this.
const OWN_PREFIX: &str = "causet_provoke_";
/// The variable by which triggers recognize our session.
const RESTORING: &str = "@causet_provoke_restoring";
/// Not strict, so that whatever a table had can be inserted again.
const OWN_SETTINGS: &str =
    "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', collation_connection = 'utf8mb4_general_ci'";

/// ER_CHECKREAD, which also stands for a row that we did not find.
const ROW_HAS_CHANGED: &str = "1020";
/// That, ER_LOCK_WAIT_TIMEOUT, ER_LOCK_DEADLOCK and ER_DUP_ENTRY: the application has written in between.
const CONFLICTS: [&str; 4] = [ROW_HAS_CHANGED, "1205", "1213", "1062"];
/// ER_BAD_FIELD_ERROR.
const UNKNOWN_COLUMN: &str = "1054";

/// The parts of the log.
const FIRST_STATE: u8 = 0;
const KEPT: u8 = 1;
const PENDING: u8 = 2;

/// The name of the entry in `tables` that says that all tables are copied and logged. No table can have it.
const IS_COMPLETE: &str = "";

pub(super) struct Mysql {
    session: Session,
    /// The name of our database, and the beginning of the names of our locks.
    own: String,
    schema: Schema,
    /// How many `TRUNCATE` statements the server had run when we last looked.
    truncates: i64,
    gate: Option<ClosedGate>,
}

#[derive(Clone, Copy)]
struct ClosedGate {
    tick: i64,
    /// The waits for rows at that time. The server counts them for all its databases.
    row_waits: i64,
}

/// Pending entries, and their sum.
struct Entries {
    ids: Vec<String>,
    delta: Delta,
}

impl Mysql {
    pub(super) fn claim(mut session: Session, database: &str) -> Result<Self> {
        let own = format!("{OWN_PREFIX}{}", fingerprint(&[database]));
        session.execute("SET NAMES utf8mb4")?;
        session.execute(OWN_SETTINGS)?;
        session.execute("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED")?;
        session.execute(&format!(
            "SET {RESTORING} = 1, autocommit = 1, foreign_key_checks = 0, time_zone = '+00:00', sql_safe_updates = 0,
            innodb_lock_wait_timeout = 1, lock_wait_timeout = 10, wait_timeout = 86400"
        ))?;

        if session.value(&format!("SELECT GET_LOCK('{own}', 0)"))? != "1" {
            return Err(ProvokeError::Busy);
        }
        let schema = Schema::read(&mut session)?;
        Ok(Self { session, own, schema, truncates: 0, gate: None })
    }

    fn status(&mut self, name: &str) -> Result<i64> {
        let [_, value] = self.session.records(&format!("SHOW GLOBAL STATUS LIKE '{name}'"))?.pop().unwrap_or_default();
        number(&value)
    }

    fn table_ids(&self) -> std::ops::Range<TableId> {
        0..self.schema.catalog.tables.len()
    }

    /// Runs work as one transaction, and again while the application is in its way.
    fn insist(&mut self, work: impl Fn(&mut Self) -> Result<()>) -> Result<()> {
        let began = Instant::now();
        loop {
            self.session.execute("START TRANSACTION")?;
            let result = work(self);
            self.session.execute(if result.is_ok() { "COMMIT" } else { "ROLLBACK" })?;
            if !may_retry(&result, &CONFLICTS, began) {
                return result;
            }
            std::thread::sleep(crate::POLL_PERIOD);
        }
    }

    /// Changes the tables by a delta. All deletes come first, so that no unique constraint is in the way.
    fn apply(&mut self, delta: &Delta) -> Result<()> {
        for row in delta.removed() {
            self.session.execute(&self.schema.delete(row))?;
            if self.session.number("SELECT ROW_COUNT()")? == 0 {
                let table = self.schema.name(row.table);
                let message = format!("a row of {table} has changed during the restore, or past the undo log");
                return Err(SqlFailure { code: Some(ROW_HAS_CHANGED.to_owned()), message }.into());
            }
        }

        for row in delta.added() {
            // The server's message would quote the values.
            self.session.execute(&self.schema.insert(row)).map_err(|error| match error {
                ProvokeError::Database(SqlFailure { code: Some(code), .. }) => {
                    let message = format!("{} refuses a restored row ({code})", self.schema.name(row.table));
                    SqlFailure { code: Some(code), message }.into()
                }
                other => other,
            })?;
        }
        Ok(())
    }

    /// The beginning of a statement that adds entries to the log.
    fn append(&self) -> String {
        format!("INSERT INTO {}.log (part, name, image, count, may_cascade)", self.own)
    }

    fn append_delta(&mut self, part: u8, delta: &Delta) -> Result<()> {
        for (row, count) in delta.iter() {
            let name = literal(self.schema.name(row.table));
            self.session.execute(&format!(
                "{} VALUES ({part}, {name}, '{}', {count}, {count} < 0)",
                self.append(),
                image(row)
            ))?;
        }
        Ok(())
    }

    /// How a table differs from the sum of its entries up to a part of the log. One statement sees both at the same moment.
    fn difference(&mut self, table: TableId, last_part: u8) -> Result<Delta> {
        let name = self.schema.name(table);
        let rows = self.session.records(&format!(
            "SELECT MIN(image), SUM(count) FROM (
                SELECT {} AS image, 1 AS count FROM {}
                UNION ALL SELECT image, -count FROM {}.log WHERE name = {} AND part <= {last_part}
            ) AS both_sides GROUP BY SHA2(image, 256) HAVING SUM(count) <> 0",
            self.schema.image_of(table, ""),
            identifier(name),
            self.own,
            literal(name)
        ))?;
        rows.into_iter().map(|[image, count]| Ok((self.schema.row(table, &image)?, number(&count)?))).collect()
    }

    fn reconcile(&mut self, table: TableId) -> Result<()> {
        let unseen = self.difference(table, PENDING)?;
        self.append_delta(PENDING, &unseen)
    }

    fn reconcile_truncated_tables(&mut self) -> Result<()> {
        let truncates = self.status("Com_truncate")?;
        if std::mem::replace(&mut self.truncates, truncates) == truncates {
            return Ok(());
        }

        for table in self.table_ids() {
            let name = self.schema.name(table);
            let unseen_rows = self.session.number(&format!(
                "SELECT (SELECT COUNT(*) FROM {}) - (SELECT COALESCE(SUM(count), 0) FROM {}.log WHERE name = {})",
                identifier(name),
                self.own,
                literal(name)
            ))?;
            if unseen_rows != 0 {
                self.reconcile(table)?;
            }
        }
        Ok(())
    }

    /// The pending entries, with those of truncations and cascades.
    fn entries(&mut self) -> Result<Entries> {
        self.reconcile_truncated_tables()?;

        let mut reconciled = BTreeSet::new();
        loop {
            let mut entries = Entries { ids: Vec::new(), delta: Delta::default() };
            let mut parents = BTreeSet::new();
            let sql =
                format!("SELECT id, name, image, count, may_cascade FROM {}.log WHERE part = {PENDING}", self.own);
            for [id, name, image, count, may_cascade] in self.session.records(&sql)? {
                let table = self.schema.table(&name).ok_or_else(damaged_log)?;
                entries.ids.push(id);
                entries.delta.add(self.schema.row(table, &image)?, number(&count)?);
                parents.extend((may_cascade == "1").then_some(table));
            }

            let cascades = self.schema.cascades.iter().filter(|cascade| parents.contains(&cascade.parent.table));
            let children: Vec<TableId> =
                cascades.map(|cascade| cascade.child).filter(|child| reconciled.insert(*child)).collect();
            if children.is_empty() {
                return Ok(entries);
            }
            children.into_iter().try_for_each(|child| self.reconcile(child))?;
        }
    }

    /// The statements of the trigger that logs a change of a row.
    fn logging(&self, table: TableId, verb: Verb) -> String {
        let name = literal(self.schema.name(table));
        let entry = |row: &str, count: i8, may_cascade: &str| {
            format!(
                "{} VALUES ({PENDING}, {name}, {}, {count}, {may_cascade});",
                self.append(),
                self.schema.image_of(table, row)
            )
        };

        match verb {
            Verb::Insert => entry("NEW.", 1, "FALSE"),
            Verb::Update => {
                entry("OLD.", -1, &self.schema.changes_referenced_column(table)) + &entry("NEW.", 1, "FALSE")
            }
            Verb::Delete => entry("OLD.", -1, "TRUE"),
        }
    }

    /// Deletes rows of ours by their ids. A scan would wait for the uncommitted rows of the application's transactions.
    fn forget(&mut self, table: &str, ids: &[String]) -> Result<()> {
        let table = format!("{}.{table}", self.own);
        for ids in ids.chunks(1000) {
            let ids = ids.join(",");
            self.session.execute(&format!("DELETE {table} FROM {table} FORCE INDEX (PRIMARY) WHERE id IN ({ids})"))?;
        }
        Ok(())
    }

    /// Creates a trigger that does nothing in our own session. It is named after its purpose, its table and its event.
    fn create_trigger(&mut self, purpose: &str, table: TableId, event: &str, body: &str) -> Result<()> {
        self.session.execute(&format!(
            "CREATE TRIGGER {OWN_PREFIX}{purpose}_{table}_{} {event} ON {} FOR EACH ROW
            BEGIN IF {RESTORING} IS NULL THEN {body} END IF; END",
            event.replace(' ', "_"),
            identifier(self.schema.name(table)),
        ))
    }

    /// The name of each table, with a text that changes if its columns do.
    fn shapes(&mut self) -> Result<BTreeMap<String, String>> {
        let schema = Schema::read(&mut self.session)?;
        let shape = |table| (schema.name(table).to_owned(), fingerprint(&[&schema.image_of(table, "")]));
        Ok((0..schema.catalog.tables.len()).map(shape).collect())
    }

    /// The shapes that the tables had when they were copied.
    fn copied_shapes(&mut self) -> Result<BTreeMap<String, String>> {
        if !self.has_own_tables()? {
            return Ok(BTreeMap::new());
        }
        let shapes = self.session.records(&format!("SELECT name, shape FROM {}.tables", self.own))?;
        Ok(shapes.into_iter().map(|[name, shape]| (name, shape)).collect())
    }

    /// `triggers` is created last.
    fn has_own_tables(&mut self) -> Result<bool> {
        Ok(!self.session.values(&format!("SHOW TABLES FROM {} LIKE 'triggers'", self.own))?.is_empty())
    }

    /// The other sessions of this database that meet a condition. Those of other users need the right PROCESS.
    fn sessions(&mut self, condition: &str) -> Result<i64> {
        self.session.number(&format!(
            "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE DB = DATABASE() AND ID <> CONNECTION_ID() AND {condition}"
        ))
    }
}

impl Scratch for Mysql {
    fn has_log(&mut self) -> Result<bool> {
        let sql = format!("SELECT COUNT(*) FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = '{}'", self.own);
        Ok(self.session.number(&sql)? > 0)
    }

    fn obstacles(&mut self) -> Result<Vec<String>> {
        let mut obstacles = self.session.values(
            "SELECT CONCAT('the table ', TABLE_NAME, IF(ENGINE = 'InnoDB', ' keeps its history', ' is not of InnoDB'),
                ', so it can not be restored')
            FROM information_schema.TABLES WHERE TABLE_SCHEMA = DATABASE()
                AND (TABLE_TYPE = 'SYSTEM VERSIONED' OR TABLE_TYPE = 'BASE TABLE' AND ENGINE <> 'InnoDB')",
        )?;

        // Grants are hard to read, with their roles and wildcards. So these statements ask the server, and have no effect: our
        // database does not exist, and a trigger with a column that does not exist is refused after the check of rights.
        let user = self.session.value("SELECT CURRENT_USER()")?;
        let own = &self.own;
        if self.session.execute(&format!("DROP DATABASE IF EXISTS {own}")).is_err() {
            obstacles.push(format!("the user {user} needs a database for the undo log: `GRANT ALL ON {own}.* TO …`"));
        }

        for table in &self.schema.catalog.tables {
            let trial = self.session.execute(&format!(
                "CREATE TRIGGER {own} BEFORE INSERT ON {} FOR EACH ROW SET NEW.{own} = 0",
                identifier(&table.name)
            ));
            if let Err(ProvokeError::Database(failure)) = trial
                && failure.code.as_deref() != Some(UNKNOWN_COLUMN)
            {
                obstacles.push(format!("the user {user} can't create a trigger on {}: {failure}", table.name));
                break;
            }
        }
        Ok(obstacles)
    }

    fn omissions(&mut self) -> Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn install_log(&mut self) -> Result<Catalog> {
        let own = self.own.clone();
        let name = "name VARCHAR(64) NOT NULL";
        for statement in [
            format!("CREATE DATABASE {own} CHARACTER SET utf8mb4 COLLATE utf8mb4_bin"),
            format!(
                "CREATE TABLE {own}.log (id BIGINT AUTO_INCREMENT PRIMARY KEY, part TINYINT NOT NULL, {name},
                image LONGTEXT CHARACTER SET ascii NOT NULL, count BIGINT NOT NULL, may_cascade BOOLEAN NOT NULL,
                KEY (part), KEY (name)) ENGINE = InnoDB"
            ),
            format!(
                "CREATE TABLE {own}.steps (id BIGINT AUTO_INCREMENT PRIMARY KEY, gated INT, verb CHAR(6), is_after BOOLEAN)
                ENGINE = InnoDB"
            ),
            format!("CREATE TABLE {own}.tables ({name} PRIMARY KEY, shape TEXT) ENGINE = InnoDB"),
            format!(
                "CREATE TABLE {own}.triggers (position INT PRIMARY KEY, {name}, mode TEXT, collation TEXT,
                definition LONGTEXT)
                ENGINE = InnoDB"
            ),
        ] {
            self.session.execute(&statement)?;
        }
        objects::save(&mut self.session, &own)?;
        triggers::guard(&mut self.session, &own)?;
        self.truncates = self.status("Com_truncate")?;

        for (name, shape) in self.shapes()? {
            let table = self.schema.table(&name).ok_or_else(damaged_log)?;
            let name = literal(&name);
            let append = self.append();
            for verb in Verb::ALL {
                self.create_trigger("log", table, &format!("AFTER {}", verb.id()), &self.logging(table, verb))?;
            }

            // What the triggers have logged by now is part of the copy. Only a table with a whole copy is listed in `tables`.
            let (image, source) = (self.schema.image_of(table, ""), identifier(self.schema.name(table)));
            self.insist(|this| {
                this.session.execute(&format!("SELECT COUNT(*) FROM {source} LOCK IN SHARE MODE"))?;
                this.session.execute(&format!("DELETE FROM {own}.log WHERE name = {name}"))?;
                this.session
                    .execute(&format!("{append} SELECT {FIRST_STATE}, {name}, {image}, 1, FALSE FROM {source}"))?;
                this.session.execute(&format!("INSERT INTO {own}.tables VALUES ({name}, '{shape}')"))
            })?;
        }

        self.session.execute(&format!("INSERT INTO {own}.tables VALUES ('{IS_COMPLETE}', '')"))?;
        Ok(self.schema.catalog.clone())
    }

    fn pending_bytes(&mut self) -> Result<u64> {
        let sql = format!("SELECT COALESCE(SUM(LENGTH(image)), 0) DIV 2 FROM {}.log WHERE part = {PENDING}", self.own);
        Ok(self.session.number(&sql)?.unsigned_abs())
    }

    fn advance_base(&mut self) -> Result<Delta> {
        let Entries { ids, delta } = self.entries()?;
        for ids in ids.chunks(1000) {
            let ids = ids.join(",");
            self.session.execute(&format!(
                "UPDATE {}.log FORCE INDEX (PRIMARY) SET part = {KEPT} WHERE id IN ({ids})",
                self.own
            ))?;
        }
        Ok(delta)
    }

    fn changed_tables(&mut self) -> Result<Vec<String>> {
        // A run that was killed before it had copied all tables has started no command.
        let mut copied = self.copied_shapes()?;
        if copied.remove(IS_COMPLETE).is_none() {
            return Ok(Vec::new());
        }

        // A table that was dropped and created again has lost its triggers.
        let logged = self.session.values(&format!(
            "SELECT EVENT_OBJECT_TABLE FROM information_schema.TRIGGERS
            WHERE TRIGGER_SCHEMA = DATABASE() AND TRIGGER_NAME LIKE '{OWN_PREFIX}log%'"
        ))?;
        let present = self.shapes()?;
        let names: BTreeSet<&String> = copied.keys().chain(present.keys()).collect();
        Ok(names
            .into_iter()
            .filter(|name| copied.get(*name) != present.get(*name) || !logged.contains(name))
            .cloned()
            .collect())
    }

    fn pending(&mut self) -> Result<Pending> {
        let mut pending = Pending { delta: self.entries()?.delta, ..Pending::default() };

        let sql = format!("SELECT * FROM {}.steps WHERE gated IS NOT NULL", self.own);
        for [tick, table, verb, is_after] in self.session.records(&sql)? {
            let table = table.parse().ok().filter(|table| self.table_ids().contains(table)).ok_or_else(damaged_log)?;
            pending.steps.insert(number(&tick)?, Step { table, verb: Verb::parse(&verb)?, is_after: is_after == "1" });
        }
        Ok(pending)
    }

    fn restore(&mut self, shift: &Delta) -> Result<()> {
        self.insist(|this| {
            let entries = this.entries()?;
            this.apply(&shift.minus(&entries.delta))?;
            this.append_delta(KEPT, shift)?;
            this.forget("log", &entries.ids)?;

            let ticks = this.session.values(&format!("SELECT id FROM {}.steps", this.own))?;
            this.forget("steps", &ticks)
        })
    }

    fn has_open_transaction(&mut self, _: Duration) -> Result<bool> {
        // The list of transactions needs a further right, and is up to 0.1 s old. Uncommitted entries show those that write.
        let count = format!("SELECT COUNT(*) FROM {}.log WHERE part = {PENDING}", self.own);
        self.session.execute("SET TRANSACTION ISOLATION LEVEL READ UNCOMMITTED")?;
        let written = self.session.number(&count)?;
        Ok(written > self.session.number(&count)?)
    }

    fn other_sessions(&mut self) -> Result<i64> {
        self.sessions("TRUE")
    }

    fn install_gate(&mut self, table: TableId, heartbeats: &Heartbeats) -> Result<()> {
        triggers::drop_beginning_with(&mut self.session, &format!("{OWN_PREFIX}gate_{table}_"))?;

        let own = self.own.clone();
        // The server gives LAST_INSERT_ID() its earlier value when a trigger ends.
        let lock = format!("CONCAT('{own}_', LAST_INSERT_ID())");

        for verb in Verb::ALL {
            let is_heartbeat = self.schema.is_heartbeat(verb, heartbeats);
            let verb = verb.id();
            for (timing, is_after) in [("BEFORE", false), ("AFTER", true)] {
                let body = format!(
                    "INSERT INTO {own}.steps (gated, verb, is_after) VALUES ({table}, '{verb}', {is_after});
                    IF IS_USED_LOCK({lock}) IS NOT NULL THEN
                        DO GET_LOCK('{own}_held', 0);
                        DO GET_LOCK({lock}, 3600);
                        DO RELEASE_LOCK({lock}), RELEASE_LOCK('{own}_held');
                    END IF;"
                );
                let body = format!("IF NOT ({is_heartbeat}) THEN {body} END IF;");
                self.create_trigger("gate", table, &format!("{timing} {verb}"), &body)?;
            }
        }
        Ok(())
    }

    fn draw_tick(&mut self) -> Result<i64> {
        self.session.execute(&format!("INSERT INTO {}.steps () VALUES ()", self.own))?;
        self.session.number("SELECT LAST_INSERT_ID()")
    }

    fn close_gate(&mut self, tick: i64) -> Result<()> {
        self.gate = Some(ClosedGate { tick, row_waits: self.status("Innodb_row_lock_current_waits")? });
        self.session.execute(&format!("DO GET_LOCK('{}_{tick}', 1)", self.own))
    }

    fn gate_state(&mut self) -> Result<GateState> {
        let is_holding = self.session.number(&format!("SELECT IS_USED_LOCK('{}_held') IS NOT NULL", self.own))? == 1;
        let Some(gate) = self.gate.filter(|_| is_holding) else { return Ok(GateState::Empty) };

        // One of the two sessions at work is the one that is held.
        let is_blocking =
            self.status("Innodb_row_lock_current_waits")? > gate.row_waits && self.sessions("COMMAND <> 'Sleep'")? > 1;
        Ok(if is_blocking { GateState::Blocking } else { GateState::Holding })
    }

    fn open_gate(&mut self) -> Result<()> {
        let Some(gate) = self.gate.take() else { return Ok(()) };
        self.session.execute(&format!("DO RELEASE_LOCK('{}_{}')", self.own, gate.tick))
    }

    fn remove_log(&mut self) -> Result<Vec<String>> {
        let mut left = Vec::new();
        if self.has_own_tables()? {
            let copied = self.copied_shapes()?;
            if copied.contains_key(IS_COMPLETE) {
                // Those of the application are saved, and those of the command must not fire in the restore.
                triggers::drop_beginning_with(&mut self.session, "")?;
                left = objects::restore(&mut self.session, &self.own)?;
            }

            let mut restorable = self.shapes()?;
            restorable.retain(|name, shape| copied.get(name) == Some(shape));
            let is_lost = |name: &String| name != IS_COMPLETE && !restorable.contains_key(name);
            if copied.contains_key(IS_COMPLETE) && copied.keys().any(is_lost) {
                // The log stays, since it may have the only copy of these rows.
                return Err(damaged_log());
            }
            self.schema = Schema::read(&mut self.session)?;

            // The copy is the measure here, so even changes that no trigger has seen are undone.
            self.insist(|this| {
                let mut undoing = Delta::default();
                for table in this.table_ids() {
                    if restorable.contains_key(this.schema.name(table)) {
                        undoing.add_all(&this.difference(table, FIRST_STATE)?, -1);
                    }
                }
                this.apply(&undoing)
            })?;
            triggers::put_back(&mut self.session, &self.own)?;
        }

        self.session.execute(&format!("DROP DATABASE {}", self.own))?;
        Ok(left)
    }
}
