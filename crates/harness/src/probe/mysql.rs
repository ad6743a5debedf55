//! MySQL and MariaDB. Errors: "InnoDB Error Handling" and the error reference of MySQL's manual.

use super::IsolationSetting;
use super::address::DatabaseUrl;
use super::session::SessionSettings;
use super::sql::{SqlError, SqlLink, SqlReply, SqlSession};
use super::transport::Driver;
use causet_platform::database::deadline::Deadline;
use causet_platform::database::mysql::{describe, log_in};
use mysql_async::prelude::Queryable;
use mysql_async::{Conn, Error, Row};

/// ER_LOCK_DEADLOCK, and ER_TRANSACTION_ROLLBACK_DURING_COMMIT of group replication. A lock wait timeout is not here,
/// since it rolls back only its statement.
const CONFLICTS: [u16; 2] = [1213, 3101];
/// ER_CHECKREAD: MariaDB's snapshot isolation refuses to change a row that is newer than the snapshot.
const RECORD_HAS_CHANGED: u16 = 1020;

pub(super) struct MysqlLink {
    connection: Conn,
    level: Option<IsolationSetting>,
    driver: Driver,
}

pub(super) fn connect(
    url: &DatabaseUrl,
    settings: SessionSettings,
    deadline: Deadline,
) -> Result<SqlSession<MysqlLink>, String> {
    let driver = Driver::new()?;
    let connection = driver.run(deadline, log_in(url)).ok_or("timeout")??;
    Ok(SqlSession { link: MysqlLink { connection, level: None, driver }, settings })
}

impl SqlLink for MysqlLink {
    const DEFAULT_LEVEL: &str = "SHOW VARIABLES WHERE Variable_name IN ('transaction_isolation', 'tx_isolation')";
    const IS_READ_ONLY: &str = "SELECT @@read_only";
    const IDENTITY: &str = "SELECT CONCAT_WS(' ', @@hostname, @@port, @@server_id, @@datadir)";
    const TABLE_OPTIONS: &str = " ENGINE = InnoDB";
    const ON_CONFLICT: &str = "ON DUPLICATE KEY UPDATE";

    fn begin(&mut self, level: IsolationSetting, deadline: Deadline) -> Result<(), SqlError> {
        if self.level != Some(level) {
            self.query(&format!("SET SESSION TRANSACTION ISOLATION LEVEL {}", level.sql()), deadline)?;
            self.level = Some(level);
        }
        self.query("START TRANSACTION", deadline).map(drop)
    }

    fn query(&mut self, sql: &str, deadline: Deadline) -> Result<SqlReply, SqlError> {
        let rows = self.driver.run(deadline, self.connection.query::<Row, _>(sql)).ok_or(SqlError::Timeout)?;
        let rows = rows.map_err(|error| match &error {
            Error::Server(server)
                if CONFLICTS.contains(&server.code) || (server.code == RECORD_HAS_CHANGED && sql != "COMMIT") =>
            {
                SqlError::Conflict(describe(&error))
            }
            _ => SqlError::Other(describe(&error)),
        })?;
        let value = match rows.first().and_then(|row| row.as_ref(row.len().saturating_sub(1))) {
            Some(mysql_async::Value::Bytes(bytes)) => Some(String::from_utf8_lossy(bytes).into_owned()),
            _ => None,
        };
        Ok(SqlReply { value, matched: self.connection.affected_rows() })
    }
}
