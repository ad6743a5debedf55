//! Holds an `UPDATE` or a `DELETE` on MariaDB before it has the lock of its row, so that the other request can write that row first.
//!
//! A trigger comes too late for that, and a lock on the table would stop both requests. But before a statement begins, the server
//! takes a metadata lock on each table that its triggers name, and on each table to which a foreign key could cascade from those.
//! So the triggers of the gate name an empty *anchor*, and an empty *door* refers to the anchor for a moment:
//!
//! ```text
//! we   lock the door, add the key               drop the key            unlock
//! A                                  UPDATE ─── waits for the door ──────────── writes
//! B                                                           UPDATE
//! ```
//!
//! MySQL locks the anchor too when the key is dropped, so it has no door.

use crate::database::Session;
use crate::error::{ProvokeError, Result};
use crate::rows::TableId;
use causet_platform::database::DatabaseUrl;
use causet_platform::database::connection::SqlConnection;
use std::collections::BTreeSet;

pub(super) struct Door {
    /// A session that has locked a table can use no other.
    session: Session,
    /// The name of our database.
    own: String,
    anchored: BTreeSet<TableId>,
    /// How often it was locked and unlocked.
    pub table_locks: i64,
}

impl Door {
    pub(super) fn create(url: &DatabaseUrl, own: &str) -> Result<Self> {
        // It must not count as a session of the application's database.
        let mut session = Session(SqlConnection::open(url)?);
        session.execute(&format!("USE {own}"))?;
        session.execute(
            "SET autocommit = 1, foreign_key_checks = 0, lock_wait_timeout = 1, innodb_lock_wait_timeout = 1, wait_timeout = 86400",
        )?;
        session.execute("CREATE TABLE door (id INT PRIMARY KEY) ENGINE = InnoDB")?;
        Ok(Self { session, own: own.to_owned(), anchored: BTreeSet::new(), table_locks: 0 })
    }

    /// Gives a table its anchor, and returns the statement by which a trigger names it.
    pub(super) fn anchor(&mut self, table: TableId) -> Result<String> {
        self.session
            .execute(&format!("CREATE TABLE IF NOT EXISTS anchor_{table} (id INT PRIMARY KEY) ENGINE = InnoDB"))?;
        self.anchored.insert(table);
        Ok(format!("IF FALSE THEN DELETE FROM {}.anchor_{table}; END IF;", self.own))
    }

    pub(super) fn unanchor(&mut self, table: TableId) {
        self.anchored.remove(&table);
    }

    pub(super) fn serves(&self, table: TableId) -> bool {
        self.anchored.contains(&table)
    }

    /// Stops the statements that update or delete in a table. Returns whether that has worked.
    pub(super) fn shut(&mut self, table: TableId) -> Result<bool> {
        let latch = format!(
            "ALTER TABLE door ADD CONSTRAINT latch FOREIGN KEY (id) REFERENCES anchor_{table} (id) ON DELETE CASCADE"
        );
        self.table_locks += 1;
        Ok(self.attempt("LOCK TABLES door WRITE")? && self.let_others_pass()? && self.attempt(&latch)?)
    }

    /// The statement that waits already goes on waiting. Returns whether that has worked.
    pub(super) fn let_others_pass(&mut self) -> Result<bool> {
        self.attempt("ALTER TABLE door DROP FOREIGN KEY IF EXISTS latch")
    }

    pub(super) fn open(&mut self) -> Result<()> {
        self.table_locks += 1;
        self.session.execute("UNLOCK TABLES")
    }

    /// If a lock of the application is in the way, the door opens, and the request is held in its trigger.
    fn attempt(&mut self, sql: &str) -> Result<bool> {
        match self.session.execute(sql) {
            Err(ProvokeError::Database(failure)) if super::is_conflict(&failure) => self.open().map(|()| false),
            result => result.map(|()| true),
        }
    }
}
