//! A cluster whose servers stop and start one by one, at the same addresses.

use super::*;
use crate::kit::Desk;
use std::sync::atomic::{AtomicU8, Ordering};

pub(super) struct Team {
    system: &'static str,
    addresses: Vec<String>,
    /// How many servers `--cluster` lists.
    pub(super) listed: usize,
    servers: Vec<Option<Server>>,
    /// Last, so that the servers end before their files are removed.
    pub(super) data: Desk,
}

impl Team {
    /// Three servers, none of which runs yet. Servers are numbered from 1.
    pub(super) fn new(system: &'static str) -> Self {
        // On Linux, a loopback address of its own keeps other tests from taking the port of a stopped server.
        static TEAMS: AtomicU8 = AtomicU8::new(1);
        let host = if cfg!(target_os = "linux") { TEAMS.fetch_add(1, Ordering::Relaxed) } else { 0 };
        let free = [(); 4].map(|()| TcpListener::bind(format!("127.0.{host}.1:0")).unwrap());
        let addresses = free.iter().map(|listener| listener.local_addr().unwrap().to_string()).collect();
        Self { system, data: Desk::new(), addresses, listed: 3, servers: (0..4).map(|_| None).collect() }
    }

    /// Three running servers that know each other, and have `key` = `value`.
    pub(super) fn with_value(system: &'static str, value: &str) -> Self {
        let mut team = Self::new(system);
        (1..=3).for_each(|server| team.start(server, &[]));
        assert_eq!(team.client(1).say(&format!("SET key {value}")), "+OK");
        (1..=3).for_each(|server| assert_eq!(team.client(server).say("GET key"), value));
        team
    }

    pub(super) fn folder(&self, server: usize) -> PathBuf {
        self.data.join(format!("n{server}"))
    }

    pub(super) fn command(&self, server: usize, arguments: &[&str]) -> Command {
        let list: Vec<String> = (1..=self.listed).map(|at| format!("n{at}={}", self.addresses[at - 1])).collect();
        let mut command = serve(self.system, &self.folder(server), arguments);
        command.args(["--id", &format!("n{server}"), "--cluster", &list.join(",")]);
        command
    }

    pub(super) fn start(&mut self, server: usize, arguments: &[&str]) {
        self.servers[server - 1] = Some(Server::start(&mut self.command(server, arguments)));
    }

    pub(super) fn kill(&mut self, server: usize) {
        self.servers[server - 1] = None;
    }

    /// Stops a server, which exports its last spans.
    pub(super) fn terminate(&mut self, server: usize) {
        self.servers[server - 1].take().unwrap().terminate();
    }

    /// Replaces a server by one with an empty folder, and waits until that has the data.
    pub(super) fn rebuild(&mut self, server: usize, arguments: &[&str]) {
        self.kill(server);
        std::fs::remove_dir_all(self.folder(server)).unwrap();
        self.start(server, &[arguments, &["--rebuild"]].concat());
        self.await_line(server, "rebuilt");
    }

    pub(super) fn connect(&self, server: usize) -> Client {
        self.servers[server - 1].as_ref().unwrap().connect()
    }

    pub(super) fn client(&self, server: usize) -> Client {
        self.connect(server).ready()
    }

    /// Waits until a server has said something.
    pub(super) fn await_line(&mut self, server: usize, part: &str) {
        let errors = self.servers[server - 1].as_mut().unwrap().child.stderr.as_mut().unwrap();
        assert!(BufReader::new(errors).lines().any(|line| line.unwrap().contains(part)), "n{server}: no `{part}`");
    }
}

pub(super) fn copy_folder(from: &Path, to: &Path) {
    let _ = std::fs::remove_dir_all(to);
    assert!(Command::new("cp").arg("-R").args([from, to]).status().unwrap().success());
}
