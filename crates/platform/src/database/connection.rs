//! A connection to PostgreSQL or MySQL that returns whole results as text, for `causet provoke`.

use super::address::{DatabaseUrl, Product, is_local};
use super::deadline::Deadline;
use super::transport::Driver;
use super::{mysql, postgres};
use mysql_async::prelude::Queryable;
use std::fmt;
use std::time::Duration;
use tokio_postgres::SimpleQueryMessage;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// The values of a row; `None` is NULL.
pub type TextRow = Vec<Option<String>>;

/// The kinds of servers that speak SQL.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SqlProduct {
    /// PostgreSQL.
    Postgres,
    /// MySQL or MariaDB.
    Mysql,
}

/// Why a connection or a statement failed. It never has the password.
#[derive(Clone, Debug)]
pub struct SqlFailure {
    /// PostgreSQL's SQLSTATE or MySQL's error number, if the server has answered.
    pub code: Option<String>,
    /// What the server or the client said.
    pub message: String,
}

impl fmt::Display for SqlFailure {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        to.write_str(&self.message)
    }
}

impl DatabaseUrl {
    /// `None` for a server that does not speak SQL.
    pub fn sql_product(&self) -> Option<SqlProduct> {
        match self.product {
            Product::Postgres => Some(SqlProduct::Postgres),
            Product::Mysql => Some(SqlProduct::Mysql),
            Product::Redis | Product::Etcd => None,
        }
    }

    /// Whether the server is reached through loopback or a Unix-domain socket.
    pub fn is_local(&self) -> bool {
        is_local(&self.host, self.address)
    }
}

enum Client {
    Postgres(tokio_postgres::Client),
    Mysql(mysql_async::Conn),
}

/// One session. Dropping it closes the connection, which releases its locks.
pub struct SqlConnection {
    client: Client,
    driver: Driver,
}

impl SqlConnection {
    /// Connects and logs in.
    pub fn open(url: &DatabaseUrl) -> Result<Self, SqlFailure> {
        let failure = |message: String| SqlFailure { code: None, message: url.scrubbed(&message) };
        let driver = Driver::new().map_err(failure)?;

        let client = driver.run(url.deadline(CONNECT_TIMEOUT), async {
            match url.sql_product() {
                Some(SqlProduct::Postgres) => postgres::negotiate(url).await.map(Client::Postgres),
                Some(SqlProduct::Mysql) => mysql::log_in(url).await.map(Client::Mysql),
                None => Err("this server does not speak SQL".to_owned()),
            }
        });
        let client = client.unwrap_or_else(|| Err("timeout".to_owned())).map_err(failure)?;
        Ok(Self { client, driver })
    }

    /// Runs a statement, and returns its rows. PostgreSQL also takes several, as one transaction.
    pub fn rows(&mut self, sql: &str, timeout: Duration) -> Result<Vec<TextRow>, SqlFailure> {
        self.rows_of_bytes(sql.as_bytes(), timeout)
    }

    /// Runs a statement in the character set of the session, which for MySQL need not be UTF-8.
    pub fn rows_of_bytes(&mut self, sql: &[u8], timeout: Duration) -> Result<Vec<TextRow>, SqlFailure> {
        let rows = self.driver.run(Deadline::after(timeout), async {
            match &mut self.client {
                Client::Postgres(client) => postgres_rows(client, &String::from_utf8_lossy(sql)).await,
                Client::Mysql(connection) => mysql_rows(connection, sql).await,
            }
        });
        rows.unwrap_or_else(|| Err(SqlFailure { code: None, message: "the server did not answer in time".to_owned() }))
    }
}

async fn postgres_rows(client: &tokio_postgres::Client, sql: &str) -> Result<Vec<TextRow>, SqlFailure> {
    let messages = client.simple_query(sql).await.map_err(|error| SqlFailure {
        code: error.code().map(|state| state.code().to_owned()),
        message: postgres::describe(&error),
    })?;

    let rows = messages.iter().filter_map(|message| match message {
        SimpleQueryMessage::Row(row) => {
            Some((0..row.len()).map(|at| row.try_get(at).ok().flatten().map(str::to_owned)).collect())
        }
        _ => None,
    });
    Ok(rows.collect())
}

async fn mysql_rows(connection: &mut mysql_async::Conn, sql: &[u8]) -> Result<Vec<TextRow>, SqlFailure> {
    let rows = connection.query::<mysql_async::Row, _>(sql).await.map_err(|error| SqlFailure {
        code: match &error {
            mysql_async::Error::Server(server) => Some(server.code.to_string()),
            _ => None,
        },
        message: mysql::describe(&error),
    })?;

    let text = |value| match value {
        mysql_async::Value::Bytes(bytes) => Some(String::from_utf8_lossy(&bytes).into_owned()),
        _ => None,
    };
    Ok(rows.into_iter().map(|row| row.unwrap().into_iter().map(text).collect()).collect())
}
