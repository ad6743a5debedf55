//! MySQL and MariaDB. Errors: "InnoDB Error Handling" and the error reference of MySQL's manual.

use super::IsolationSetting;
use super::address::{Certificates, DatabaseUrl};
use super::session::{Deadline, SessionSettings};
use super::sql::{SqlError, SqlLink, SqlReply, SqlSession};
use super::transport::Driver;
use causet_systems::net::tls::system_roots;
use mysql_async::prelude::Queryable;
use mysql_async::{ClientIdentity, Conn, Error, OptsBuilder, Row, SslOpts};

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

pub(super) async fn log_in(url: &DatabaseUrl) -> Result<Conn, String> {
    let options = OptsBuilder::default()
        .ip_or_hostname(&url.host)
        .tcp_port(url.port)
        .user(url.user.as_ref())
        .pass(url.password.as_ref())
        .db_name(url.database.as_ref())
        .prefer_socket(false)
        .client_found_rows(true)
        .ssl_opts(url.tls.as_ref().map(tls_options));
    Conn::new(options).await.map_err(|error| describe(&error))
}

fn tls_options(certificates: &Certificates) -> SslOpts {
    let roots = match &certificates.roots {
        Some(pem) => vec![pem.clone().into()],
        None => system_roots().iter().map(|root| root.to_vec().into()).collect(),
    };
    let identity = certificates.identity.clone().map(|(chain, key)| ClientIdentity::new(chain.into(), key.into()));
    SslOpts::default().with_disable_built_in_roots(true).with_root_certs(roots).with_client_identity(identity)
}

pub(super) fn describe(error: &Error) -> String {
    match error {
        Error::Server(error) => format!("{} ({})", error.message, error.code),
        _ => {
            let causes = std::iter::successors(Some(error as &dyn std::error::Error), |error| error.source());
            causes.last().map(ToString::to_string).unwrap_or_default()
        }
    }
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
