//! `causet provoke` on real databases, with small applications that run in this process.

pub(crate) mod application;
mod clients;
mod irreversible;
mod proxy;
mod races;
mod redis;
mod released;
mod safety;
mod twins;
mod undo;
mod unlogged;
mod verified;

use crate::kit::Launch;
use crate::probe::servers::{Mysql, Postgres};
use application::{Application, Sql};
use serde_json::Value;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::{Child, ChildStderr, Command};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Dialect {
    Postgres,
    Mysql,
}

/// A server with one database, which is empty at first.
pub(crate) struct Database {
    dialect: Dialect,
    /// For a user with all rights.
    pub(crate) url: String,
    name: &'static str,
    /// For a user with few.
    restricted_url: String,
    _server: Box<dyn std::any::Any>,
}

impl Database {
    pub(crate) fn postgres() -> Option<Self> {
        let server = Postgres::start()?;
        let url = format!("postgres://admin@127.0.0.1:{}/postgres?sslmode=disable", server.server.port);
        Some(Self {
            dialect: Dialect::Postgres,
            url,
            name: "postgres",
            restricted_url: server.url(),
            _server: Box::new(server),
        })
    }

    pub(crate) fn mysql() -> Option<Self> {
        let server = Mysql::start()?;
        server.query("CREATE USER owner@'127.0.0.1'; GRANT ALL ON *.* TO owner@'127.0.0.1' WITH GRANT OPTION").unwrap();
        let url = format!("mysql://owner@127.0.0.1:{}/test", server.server.port);
        Some(Self {
            dialect: Dialect::Mysql,
            url,
            name: "test",
            restricted_url: server.url(),
            _server: Box::new(server),
        })
    }

    pub(crate) fn connect(&self) -> Sql {
        Sql::open(&self.url, self.dialect)
    }

    /// `causet provoke` for an application of this database, in a folder without a configuration.
    fn provoke(&self, application: &Application) -> Command {
        let mut command = causet(&["--app", &application.url(), "--database", &self.url, "--scratch", self.name]);
        command.arg("--wait-for-jobs=1100ms").current_dir(&application.home);
        command
    }
}

fn causet(arguments: &[&str]) -> Command {
    let mut command = crate::kit::causet("provoke");
    command.args(arguments);
    command
}

/// A run that records, and waits for Enter.
pub(crate) struct Recorder {
    child: Child,
    notes: BufReader<ChildStderr>,
    /// `127.0.0.1:PORT`.
    address: String,
}

/// How a run has ended.
pub(crate) struct Ending {
    pub(crate) code: Option<i32>,
    pub(crate) out: String,
    notes: String,
}

impl Recorder {
    pub(crate) fn start(command: &mut Command) -> Self {
        let mut child = command.piped();
        let mut notes = BufReader::new(child.stderr.take().unwrap());

        let mut said = String::new();
        while !said.contains("press Enter") {
            assert!(notes.read_line(&mut said).unwrap() > 0, "the recording did not begin: {said}");
        }
        let address = said.split_once("Open http://").unwrap().1.split([' ', '/']).next().unwrap().to_owned();
        Self { child, notes, address }
    }

    fn connect(&self) -> TcpStream {
        TcpStream::connect(&self.address).unwrap()
    }

    /// Sends `POST /path` or the like, with a cookie, and returns the whole response.
    pub(crate) fn send(&self, request: &str, body: &str) -> String {
        let mut stream = self.connect();
        let headers = format!("Host: {}\r\nCookie: session=not-for-reports\r\nConnection: close", self.address);
        write!(stream, "{request} HTTP/1.1\r\n{headers}\r\nContent-Length: {}\r\n\r\n{body}", body.len()).unwrap();

        let mut response = String::new();
        stream.read_to_string(&mut response).unwrap();
        response
    }

    fn press_enter(&mut self) {
        drop(self.child.stdin.take());
    }

    pub(crate) fn finish(mut self) -> Ending {
        self.press_enter();
        let output = self.child.wait_with_output().unwrap();

        let mut notes = String::new();
        self.notes.read_to_string(&mut notes).unwrap();
        Ending { code: output.status.code(), out: String::from_utf8(output.stdout).unwrap(), notes }
    }
}

impl Ending {
    fn of(command: &mut Command) -> Self {
        let ran = command.ran();
        Self { code: Some(ran.code), out: ran.stdout, notes: ran.stderr }
    }

    #[track_caller]
    fn expect(self, code: i32, text: &str) -> Self {
        let printed = format!("{}{}", self.out, self.notes);
        assert!(
            self.code == Some(code) && printed.contains(text),
            "expected {code} and {text:?}, got {:?}:\n{printed}",
            self.code
        );
        self
    }

    fn pairs(&self) -> Vec<Value> {
        let report: Value = serde_json::from_str(&self.out).unwrap_or_else(|_| panic!("{}{}", self.out, self.notes));
        report["pairs"].as_array().unwrap().clone()
    }
}
