//! MySQL and MariaDB with InnoDB. The log and the gate are in a database of their own, out of the reach of fixtures.
//!
//! Cascades and `TRUNCATE` fire no triggers here. So the log begins with a copy of all rows, and a table that may have changed
//! unseen is *reconciled*: the log gets the difference between the table and the sum of its copy and its entries.
//!
//! There are only triggers for rows, so the steps of a request are before and after each row that it writes.

mod copies;
mod door;
mod gate;
mod guard;
mod objects;
mod remainder;
mod schema;
mod triggers;

use super::{Digests, GateState, Heartbeats, Pending, Scratch, Session, Step, Verb, damaged_log, may_retry, number};
use crate::error::{ProvokeError, Result};
use crate::rows::{Catalog, Delta, TableId};
use causet_platform::database::DatabaseUrl;
use causet_platform::database::connection::SqlFailure;
use causet_report::outcome::fingerprint;
use copies::IS_COMPLETE;
use door::Door;
use gate::ClosedGate;
use schema::{LargeValues, Schema, identifier, image, literal};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// The names of our triggers begin with this.
const OWN_PREFIX: &str = "causet_provoke_";
/// The variable by which triggers recognize our session.
const RESTORING: &str = "@causet_provoke_restoring";
/// Not strict, so that whatever a table had can be inserted again.
const OWN_SETTINGS: &str = "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', character_set_client = utf8mb4,
    collation_connection = 'utf8mb4_general_ci'";

/// ER_CHECKREAD, which also stands for a row that we did not find.
const ROW_HAS_CHANGED: &str = "1020";
/// That, ER_LOCK_WAIT_TIMEOUT, ER_LOCK_DEADLOCK and ER_DUP_ENTRY: the application has written in between.
const CONFLICTS: [&str; 4] = [ROW_HAS_CHANGED, "1205", "1213", "1062"];
/// ER_DBACCESS_DENIED_ERROR, ER_TABLEACCESS_DENIED_ERROR and ER_COLUMNACCESS_DENIED_ERROR.
const ACCESS_DENIED: [&str; 3] = ["1044", "1142", "1143"];
/// ER_BAD_FIELD_ERROR.
const UNKNOWN_COLUMN: &str = "1054";
/// ER_CANT_UPDATE_USED_TABLE_IN_SF_OR_TRG, which MariaDB may give our triggers under `LOCK TABLES`.
const TABLE_IS_IN_USE: &str = "1442";
/// An image stays below this, and below `max_allowed_packet`.
const MAX_IMAGE_BYTES: i64 = 16 << 20;

/// The parts of the log. Only that of 0.1.4 has the first.
const FIRST_STATE: u8 = 0;
const KEPT: u8 = 1;
const PENDING: u8 = 2;

pub(super) struct Mysql {
    session: Session,
    url: DatabaseUrl,
    /// The name of our database, and the beginning of the names of our locks.
    own: String,
    schema: Schema,
    /// When we last looked.
    counters: Counters,
    /// The last tick that we have drawn ourselves.
    own_tick: i64,
    gate: Option<ClosedGate>,
    door: Option<Door>,
    /// Why each guard rejects a change, in the order of their ids.
    guard_reasons: Vec<String>,
    /// The tables of other databases that our user may not read.
    unwatched: BTreeSet<String>,
}

/// How often the server has run the statements whose effects our triggers may miss.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Counters {
    truncates: i64,
    /// `LOCK TABLES` and `UNLOCK TABLES`, without those of the door.
    table_locks: i64,
}

fn is_conflict(failure: &SqlFailure) -> bool {
    failure.code.as_deref().is_some_and(|code| CONFLICTS.contains(&code))
}

/// Pending entries, and their sum.
struct Entries {
    ids: Vec<String>,
    delta: Delta,
}

impl Mysql {
    pub(super) fn claim(mut session: Session, url: &DatabaseUrl, database: &str) -> Result<Self> {
        let own = format!("{OWN_PREFIX}{}", fingerprint(&[database]));
        session.execute("SET NAMES utf8mb4")?;
        session.execute(OWN_SETTINGS)?;
        session.execute("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED")?;
        session.execute(&format!(
            "SET {RESTORING} = 1, autocommit = 1, foreign_key_checks = 0, time_zone = '+00:00', sql_safe_updates = 0,
            innodb_lock_wait_timeout = 1, lock_wait_timeout = 10, wait_timeout = 86400 /*M! , check_constraint_checks = 0 */"
        ))?;

        if session.value(&format!("SELECT GET_LOCK('{own}', 0)"))? != "1" {
            return Err(ProvokeError::Busy);
        }
        let schema = Schema::read(&mut session)?;
        Ok(Self {
            session,
            url: url.clone(),
            own,
            unwatched: BTreeSet::new(),
            schema,
            counters: Counters::default(),
            own_tick: 0,
            gate: None,
            door: None,
            guard_reasons: Vec::new(),
        })
    }

    fn status(&mut self, name: &str) -> Result<i64> {
        let [_, value] = self.session.records(&format!("SHOW GLOBAL STATUS LIKE '{name}'"))?.pop().unwrap_or_default();
        number(&value)
    }

    fn read_counters(&mut self) -> Result<Counters> {
        let mut counters =
            Counters { truncates: 0, table_locks: -self.door.as_ref().map_or(0, |door| door.table_locks) };
        let sql = "SHOW GLOBAL STATUS WHERE Variable_name IN ('Com_truncate', 'Com_lock_tables', 'Com_unlock_tables')";
        for [name, count] in self.session.records(sql)? {
            match name.as_str() {
                "Com_truncate" => counters.truncates = number(&count)?,
                _ => counters.table_locks += number(&count)?,
            }
        }
        Ok(counters)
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

    /// In this transaction, reading a table keeps all writes out of it.
    fn insist_serializably(&mut self, work: impl Fn(&mut Self) -> Result<()>) -> Result<()> {
        self.session.execute("SET SESSION TRANSACTION ISOLATION LEVEL SERIALIZABLE")?;
        let result = self.insist(work);
        self.session.execute("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED")?;
        result
    }

    fn keep_large_values(&mut self, table: TableId) -> Result<()> {
        self.schema.keep_large_values(table, None).iter().try_for_each(|statement| self.session.execute(statement))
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

    /// How a table differs from the sum of its copy and its entries up to a part of the log. One statement sees all at the same moment.
    fn difference(&mut self, table: TableId, copy: Option<&str>, last_part: u8) -> Result<Delta> {
        let image = self.schema.image_of(table, "");
        let copied = copy.map(|copy| format!("UNION ALL SELECT {image}, -1 FROM {copy}")).unwrap_or_default();
        let name = self.schema.name(table);
        let rows = self.session.records(&format!(
            "SELECT MIN(image), SUM(count) FROM (
                SELECT {image} AS image, 1 AS count FROM {} {copied}
                UNION ALL SELECT image, -count FROM {}.log WHERE name = {} AND part <= {last_part}
            ) AS both_sides GROUP BY SHA2(image, 256) HAVING SUM(count) <> 0",
            identifier(name),
            self.own,
            literal(name)
        ))?;
        rows.into_iter().map(|[image, count]| Ok((self.schema.row(table, &image)?, number(&count)?))).collect()
    }

    fn reconcile(&mut self, table: TableId) -> Result<()> {
        let unseen = self.difference(table, Some(&self.copy_name(table)), PENDING)?;
        if unseen.added().next().is_some() {
            self.keep_large_values(table)?;
        }
        self.append_delta(PENDING, &unseen)
    }

    fn reconcile_unseen_statements(&mut self) -> Result<()> {
        let counters = self.read_counters()?;
        let earlier = std::mem::replace(&mut self.counters, counters);
        if earlier.table_locks != counters.table_locks {
            return self.table_ids().try_for_each(|table| self.reconcile(table));
        }
        if earlier.truncates == counters.truncates {
            return Ok(());
        }

        for table in self.table_ids() {
            let name = self.schema.name(table);
            let unseen_rows = self.session.number(&format!(
                "SELECT (SELECT COUNT(*) FROM {}) - (SELECT COUNT(*) FROM {})
                    - (SELECT COALESCE(SUM(count), 0) FROM {}.log WHERE name = {})",
                identifier(name),
                self.copy_name(table),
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
        self.reconcile_unseen_statements()?;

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

        let entries = match verb {
            Verb::Insert => entry("NEW.", 1, "FALSE"),
            Verb::Update => {
                entry("OLD.", -1, &self.schema.changes_referenced_column(table)) + &entry("NEW.", 1, "FALSE")
            }
            Verb::Delete => entry("OLD.", -1, "TRUE"),
        };
        self.schema.keep_large_values(table, Some(verb)).concat() + &entries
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
            BEGIN
                DECLARE EXIT HANDLER FOR {TABLE_IS_IN_USE} BEGIN END;
                IF {RESTORING} IS NULL THEN {body} END IF;
            END",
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

    fn drop_log(&mut self) -> Result<()> {
        triggers::drop_beginning_with(&mut self.session, OWN_PREFIX)?;
        self.session.execute(&format!("DROP DATABASE {}", self.own))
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

    fn is_log_foreign(&mut self) -> Result<bool> {
        self.are_all_tables_new()
    }

    fn reloaded_tables(&mut self) -> Result<Vec<String>> {
        self.filled_tables_without_triggers()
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
        let uses = [format!("DELETE FROM {own}.log"), format!("INSERT INTO {own}.log () VALUES ()")];
        if self.session.execute(&format!("DROP DATABASE IF EXISTS {own}")).is_err()
            || uses.iter().any(|statement| guard::is_denied(&mut self.session, statement))
        {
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

        // Otherwise the tests may never write the affected tables, and `guard` steps in if they do.
        let missing = self.missing_privileges();
        if let Some(privileges) = missing.values().next().filter(|_| missing.len() == self.table_ids().len()) {
            obstacles.push(format!("the user {user} can restore no table without {privileges}"));
        }
        Ok(obstacles)
    }

    fn omissions(&mut self) -> Result<Vec<String>> {
        Ok(self.unwatched.iter().cloned().collect())
    }

    fn unlogged(&mut self) -> Result<Digests> {
        let mut digests = Digests::new();
        for database in objects::neighbors(&mut self.session)? {
            let tables = self.session.values(&format!(
                "SELECT TABLE_NAME FROM information_schema.TABLES
                WHERE TABLE_SCHEMA = {} AND TABLE_TYPE = 'BASE TABLE' AND ENGINE <> 'PERFORMANCE_SCHEMA'",
                literal(&database)
            ))?;

            for table in tables {
                // Our user may be allowed to write a table, but not to read it.
                let statement = format!("CHECKSUM TABLE {}.{}", identifier(&database), identifier(&table));
                let name = format!("the table {database}.{table}");
                match self.session.records(&statement) {
                    Ok(rows) => digests.extend(rows.into_iter().map(|[_, checksum]| (name.clone(), checksum))),
                    Err(error) if super::has_code(&error, &ACCESS_DENIED) => drop(self.unwatched.insert(name)),
                    Err(error) => return Err(super::while_reading(&name, error)),
                }
            }
        }
        Ok(digests)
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
                "CREATE TABLE {own}.steps (id BIGINT AUTO_INCREMENT PRIMARY KEY, gated INT, verb CHAR(6), timing CHAR(6))
                ENGINE = InnoDB"
            ),
            // A unique key would make requests wait for each other.
            format!(
                "CREATE TABLE {own}.large_values (id BIGINT AUTO_INCREMENT PRIMARY KEY, digest CHAR(64), value LONGBLOB,
                KEY (digest)) ENGINE = InnoDB"
            ),
            // 0.1.4 asks for a column `shape`. It must fail, because it would find no first rows in the log, and empty the tables.
            format!("CREATE TABLE {own}.tables ({name} PRIMARY KEY, layout TEXT, copy TEXT, checksum TEXT) ENGINE = InnoDB"),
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
        self.install_guards()?;
        self.counters = self.read_counters()?;

        let max_image_bytes = self.session.number("SELECT @@max_allowed_packet")?.min(MAX_IMAGE_BYTES);
        self.schema.large_values = Some(LargeValues { table: format!("{own}.large_values"), max_image_bytes });
        if self.session.value("SELECT VERSION()")?.contains("MariaDB") {
            self.door = Some(Door::create(&self.url, &own)?);
        }

        for (name, shape) in self.shapes()? {
            let table = self.schema.table(&name).ok_or_else(damaged_log)?;
            for verb in Verb::ALL {
                self.create_trigger("log", table, &format!("AFTER {}", verb.id()), &self.logging(table, verb))?;
            }
            self.copy_table(table, &shape)?;
        }

        self.session.execute(&format!("INSERT INTO {own}.tables (name) VALUES ('{IS_COMPLETE}')"))?;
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
        let mut copied = self.copied_tables()?;
        if copied.remove(IS_COMPLETE).is_none() {
            return Ok(Vec::new());
        }

        let logged = triggers::logged_tables(&mut self.session)?;
        let present = self.shapes()?;
        let names: BTreeSet<&String> = copied.keys().chain(present.keys()).collect();
        Ok(names
            .into_iter()
            .filter(|name| copied.get(*name).map(|first| &first.shape) != present.get(*name) || !logged.contains(name))
            .cloned()
            .collect())
    }

    fn rejected_change(&mut self) -> Result<Option<String>> {
        self.reason_of_rejection()
    }

    fn pending(&mut self) -> Result<Pending> {
        let mut pending = Pending { delta: self.entries()?.delta, ..Pending::default() };

        let sql = format!("SELECT * FROM {}.steps WHERE gated IS NOT NULL", self.own);
        for [tick, table, verb, timing] in self.session.records(&sql)? {
            let table = table.parse().ok().filter(|table| self.table_ids().contains(table)).ok_or_else(damaged_log)?;
            pending.steps.insert(number(&tick)?, Step::parse(table, &verb, &timing)?);
        }
        Ok(pending)
    }

    fn restore(&mut self, shift: &Delta) -> Result<()> {
        self.insist(|this| {
            let entries = this.entries()?;
            this.apply(&shift.minus(&entries.delta))?;
            this.append_delta(KEPT, shift)?;
            this.forget("log", &entries.ids)?;

            let repeated = this.session.values(&format!(
                "SELECT id FROM {0}.large_values WHERE id NOT IN (SELECT MIN(id) FROM {0}.large_values GROUP BY digest)",
                this.own
            ))?;
            this.forget("large_values", &repeated)?;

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
        self.create_gate_triggers(table, heartbeats)
    }

    fn draw_tick(&mut self) -> Result<i64> {
        self.session.execute(&format!("INSERT INTO {}.steps () VALUES ()", self.own))?;
        self.own_tick = self.session.number("SELECT LAST_INSERT_ID()")?;
        Ok(self.own_tick)
    }

    fn close_gate(&mut self, tick: i64, locked_table: Option<TableId>) -> Result<()> {
        self.hold_at(tick, locked_table)
    }

    fn gate_state(&mut self) -> Result<GateState> {
        self.watch_gate()
    }

    fn open_gate(&mut self) -> Result<()> {
        self.release()
    }

    fn restore_first_state(&mut self) -> Result<Vec<String>> {
        // Its lock ends with its connection.
        self.door = None;

        let mut left = Vec::new();
        if self.has_own_tables()? {
            left = self.restore_copies()?;
            left.append(&mut triggers::put_back(&mut self.session, &self.own)?);
        }
        if left.is_empty() {
            self.drop_log()?;
        }
        Ok(left)
    }

    fn discard_log(&mut self) -> Result<Vec<String>> {
        // New tables have come with their own triggers.
        let mut left = Vec::new();
        if self.has_own_tables()? && !self.is_log_foreign().unwrap_or(false) {
            left = triggers::put_back(&mut self.session, &self.own)?;
        }
        self.drop_log().map(|()| left)
    }
}
