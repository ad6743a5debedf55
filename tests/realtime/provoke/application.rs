//! A web server with a pool of connections, whose handler is a function of the test.

use super::{Database, Dialect};
use crate::kit::Desk;
use causet_platform::database::DatabaseUrl;
use causet_platform::database::connection::{SqlConnection, SqlFailure};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::time::Duration;

pub(crate) struct Sql {
    connection: SqlConnection,
    pub dialect: Dialect,
}

impl Sql {
    pub(super) fn open(url: &str, dialect: Dialect) -> Self {
        Self { connection: SqlConnection::open(&DatabaseUrl::parse(url, None).unwrap()).unwrap(), dialect }
    }

    /// Each row as one text.
    pub(crate) fn rows(&mut self, sql: &str) -> Result<Vec<String>, SqlFailure> {
        let rows = self.connection.rows(sql, Duration::from_secs(120))?.into_iter();
        Ok(rows
            .map(|row| row.iter().map(|value| value.as_deref().unwrap_or("NULL")).collect::<Vec<_>>().join("|"))
            .collect())
    }

    /// The first row as a number; 0 without one.
    pub(crate) fn number(&mut self, sql: &str) -> Result<i64, SqlFailure> {
        Ok(self.rows(sql)?.first().map_or(0, |number| number.parse().unwrap()))
    }

    #[track_caller]
    pub(crate) fn run(&mut self, sql: &str) -> Vec<String> {
        self.rows(sql).unwrap_or_else(|failure| panic!("{sql}: {failure}"))
    }

    /// All rows, and everything in the schema that has a name.
    pub(super) fn dump(&mut self) -> Vec<String> {
        let objects: &[&str] = match self.dialect {
            Dialect::Postgres => &[
                "SELECT nspname FROM pg_namespace WHERE nspname !~ '^pg_'",
                "SELECT oid::regclass FROM pg_class WHERE oid > 16383",
                "SELECT pg_get_triggerdef(oid), tgenabled FROM pg_trigger WHERE NOT tgisinternal",
                "SELECT viewname, definition FROM pg_views WHERE schemaname = 'public'",
                "SELECT pg_get_functiondef(oid) FROM pg_proc WHERE oid > 16383",
                "SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE oid > 16383",
                "SELECT evtname FROM pg_event_trigger",
            ],
            Dialect::Mysql => &[
                "SHOW DATABASES",
                "SELECT TABLE_NAME, COLUMN_NAME, COLUMN_TYPE, COLUMN_KEY FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = 'test'",
                "SELECT ROUTINE_NAME, ROUTINE_DEFINITION, SQL_MODE FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = 'test'",
                "SELECT TRIGGER_NAME, ACTION_STATEMENT, ACTION_ORDER, SQL_MODE, DEFINER FROM information_schema.TRIGGERS
                WHERE TRIGGER_SCHEMA = 'test'",
            ],
        };
        let mut lines: Vec<String> = objects.iter().flat_map(|query| self.run(query)).collect();
        lines.sort();
        [lines, self.dump_rows()].concat()
    }

    pub(super) fn dump_rows(&mut self) -> Vec<String> {
        let tables = self.run(match self.dialect {
            Dialect::Postgres => {
                "SELECT 'ONLY ' || oid::regclass FROM pg_class
                WHERE relkind = 'r' AND oid > 16383 AND relnamespace::regnamespace::text <> 'causet_provoke'"
            }
            Dialect::Mysql => {
                "SELECT CONCAT('`', REPLACE(TABLE_NAME, '`', '``'), '`') FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'test'"
            }
        });

        let mut lines = Vec::new();
        for table in tables {
            lines.extend(self.run(&format!("SELECT * FROM {table}")).iter().map(|row| format!("{table}: {row}")));
        }
        lines.sort();
        lines
    }
}

#[derive(Clone)]
pub(crate) struct Incoming {
    /// `POST /path`.
    pub line: String,
    /// In lowercase.
    pub headers: String,
    pub body: String,
}

pub(crate) enum Reply {
    Status(u16),
    /// 200.
    Text(String),
    /// The handler has used the connection itself.
    Sent,
}

pub(crate) struct Application {
    pub port: u16,
    /// The working directory of the runs against it.
    pub home: Desk,
    seen: Arc<Mutex<Vec<Incoming>>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Workers {
    One,
    Many,
}

type Handler = dyn Fn(&mut Sql, &Incoming, &mut TcpStream) -> Result<Reply, SqlFailure> + Send + Sync;

struct Server {
    url: String,
    dialect: Dialect,
    pool: Mutex<Vec<Sql>>,
    handler: Box<Handler>,
    seen: Arc<Mutex<Vec<Incoming>>>,
}

impl Application {
    /// A failed statement gives 500. The server ends with the process.
    pub(crate) fn start(
        database: &Database,
        workers: Workers,
        handler: impl Fn(&mut Sql, &Incoming, &mut TcpStream) -> Result<Reply, SqlFailure> + Send + Sync + 'static,
    ) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let application = Self { port: listener.local_addr().unwrap().port(), home: Desk::new(), seen: Arc::default() };
        let server = Arc::new(Server {
            url: database.url.clone(),
            dialect: database.dialect,
            pool: Mutex::new(vec![database.connect(), database.connect()]),
            handler: Box::new(handler),
            seen: Arc::clone(&application.seen),
        });

        spawn(move || {
            for stream in listener.incoming().map(Result::unwrap) {
                let server = Arc::clone(&server);
                match workers {
                    Workers::One => drop(server.serve(stream)),
                    Workers::Many => spawn(move || drop(server.serve(stream))),
                }
            }
        });
        application
    }

    pub(crate) fn url(&self) -> String {
        format!("http://127.0.0.1:{}", self.port)
    }

    pub(super) fn seen(&self) -> Vec<Incoming> {
        self.seen.lock().unwrap().clone()
    }
}

#[expect(clippy::disallowed_methods, reason = "a real server has threads")]
pub(super) fn spawn(work: impl FnOnce() + Send + 'static) {
    std::thread::spawn(work);
}

impl Server {
    fn serve(&self, mut stream: TcpStream) -> std::io::Result<()> {
        let Some(request) = read_request(&stream)? else { return Ok(()) };
        self.seen.lock().unwrap().push(request.clone());

        let pooled = self.pool.lock().unwrap().pop();
        let mut sql = pooled.unwrap_or_else(|| Sql::open(&self.url, self.dialect));
        let reply = (self.handler)(&mut sql, &request, &mut stream);
        if sql.rows(if reply.is_ok() { "COMMIT" } else { "ROLLBACK" }).is_ok() {
            self.pool.lock().unwrap().push(sql);
        }

        let (status, text) = match reply {
            Ok(Reply::Sent) => return Ok(()),
            Ok(Reply::Status(status)) => (status, String::new()),
            Ok(Reply::Text(text)) => (200, text),
            Err(failure) => (500, failure.message),
        };
        stream.write_all(format!("HTTP/1.1 {status} Status\r\nContent-Length: {}\r\n\r\n{text}", text.len()).as_bytes())
    }
}

fn read_request(stream: &TcpStream) -> std::io::Result<Option<Incoming>> {
    let mut reader = BufReader::new(stream);
    let mut head = String::new();
    while !head.ends_with("\r\n\r\n") {
        if reader.read_line(&mut head)? == 0 {
            return Ok(None);
        }
    }

    let (line, headers) = head.split_once(" HTTP/1.1\r\n").unwrap();
    let headers = headers.to_lowercase();
    let length = headers
        .lines()
        .find_map(|header| header.strip_prefix("content-length: "))
        .map_or(0, |length| length.parse().unwrap());
    let mut body = String::new();
    reader.take(length).read_to_string(&mut body)?;
    Ok(Some(Incoming { line: line.to_owned(), headers, body }))
}
