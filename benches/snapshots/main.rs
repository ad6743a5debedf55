//! The longest time that a client waits while a server with a million keys takes snapshots.
//!
//! `cargo bench --bench snapshots -- [--binary PATH] [--baseline PATH] [--system ID] [--keys N] [--port N]`
//!
//! The server is alone, so that no other server hides its pause. `--baseline` is an earlier release. That has no `MSET` to
//! load the keys with, so it takes over the folder, in which a snapshot has replaced those commands by then.

#![expect(clippy::disallowed_methods, reason = "benchmarks measure time")]

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use std::{fs, thread};

const VALUE_BYTES: usize = 100;
const KEYS_PER_MSET: u64 = 200;
const WRITERS: u64 = 4;

fn option(name: &str) -> Option<String> {
    std::env::args().skip_while(|argument| argument != name).nth(1)
}

fn number(name: &str, default: u64) -> u64 {
    option(name).map_or(default, |text| text.parse().expect("a whole number"))
}

fn main() {
    let binary = option("--binary").unwrap_or_else(|| env!("CARGO_BIN_EXE_causet").to_owned());
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("snapshots-{}", std::process::id()));
    let keys = number("--keys", 1_000_000);

    let server = Server::start(&binary, &folder);
    server.load(keys);
    let longest = server.measure(&binary, &folder, keys);
    drop(server);

    if let Some(baseline) = option("--baseline") {
        let before = Server::start(&baseline, &folder).measure(&baseline, &folder, keys);
        println!("the longest wait is {:.3} of the baseline's", longest.div_duration_f64(before));
    }
    fs::remove_dir_all(folder).unwrap();
}

struct Server {
    child: Child,
    address: String,
}

impl Server {
    fn start(binary: &str, folder: &Path) -> Self {
        let port = number("--port", 24_000);
        let address = format!("127.0.0.1:{port}");
        let mut command = Command::new(binary);
        command.args(["serve", &option("--system").unwrap_or_else(|| "raft".to_owned()), "-q", "--listen", &address]);
        command.args(["--id", "n1", "--cluster", &format!("n1=127.0.0.1:{}", port + 1)]);
        command.args(["--option", "snapshot-after=10000", "--data"]).arg(folder);
        let mut server = Self { child: command.stdout(Stdio::piped()).spawn().unwrap(), address };

        // The recovery of the folder is not measured.
        BufReader::new(server.child.stdout.take().unwrap()).lines().next().expect("the server starts").unwrap();
        let mut client = server.connect();
        while !client.call("SET ready yes") {}
        server
    }

    fn connect(&self) -> Client {
        Client(BufReader::new(TcpStream::connect(&self.address).unwrap()))
    }

    fn load(&self, keys: u64) {
        let mut client = self.connect();
        for first in (0..keys).step_by(KEYS_PER_MSET as usize) {
            let pairs: Vec<String> = (first..keys.min(first + KEYS_PER_MSET)).map(pair).collect();
            assert!(client.call(&format!("MSET {}", pairs.join(" "))));
        }
    }

    /// Reads and overwrites keys until the log was replaced twice, which includes a whole snapshot. Returns the longest wait.
    fn measure(&self, name: &str, folder: &Path, keys: u64) -> Duration {
        let is_over = &AtomicBool::new(false);
        let mut waits: Vec<Duration> = thread::scope(|scope| {
            let clients: Vec<_> =
                (0..=WRITERS).map(|id| scope.spawn(move || self.connect().run(id, keys, is_over))).collect();
            await_new_log(folder);
            await_new_log(folder);
            is_over.store(true, Ordering::Relaxed);
            clients.into_iter().flat_map(|client| client.join().unwrap()).collect()
        });

        waits.sort();
        let longest = waits[waits.len() - 1];
        println!("{name}: {} operations, median {:.2?}, longest {longest:.1?}", waits.len(), waits[waits.len() / 2]);
        longest
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn pair(key: u64) -> String {
    format!("key{key:07} {key:0VALUE_BYTES$}")
}

fn await_new_log(folder: &Path) {
    let first = log_header(folder);
    while log_header(folder) == first {
        thread::sleep(Duration::from_millis(50));
    }
}

/// Each file has a random salt in its header.
fn log_header(folder: &Path) -> [u8; 16] {
    let mut header = [0; 16];
    fs::File::open(folder.join("log")).unwrap().read_exact(&mut header).unwrap();
    header
}

struct Client(BufReader<TcpStream>);

impl Client {
    /// Returns whether the command succeeded. Its reply must be one line.
    fn call(&mut self, command: &str) -> bool {
        let words: Vec<String> = command.split(' ').map(|word| format!("${}\r\n{word}\r\n", word.len())).collect();
        self.0.get_mut().write_all(format!("*{}\r\n{}", words.len(), words.concat()).as_bytes()).unwrap();

        let mut line = String::new();
        assert!(self.0.read_line(&mut line).unwrap() > 0, "the server has ended");
        !line.starts_with('-')
    }

    /// Client 0 reads, and the others write. Returns the time that each operation took to succeed.
    fn run(&mut self, id: u64, keys: u64, is_over: &AtomicBool) -> Vec<Duration> {
        let mut waits = Vec::new();
        while !is_over.load(Ordering::Relaxed) {
            let key = (waits.len() as u64 * WRITERS + id) * 7919 % keys;
            let command = if id == 0 { format!("STRLEN key{key:07}") } else { format!("SET {}", pair(key)) };
            let start = Instant::now();
            while !self.call(&command) {}
            waits.push(start.elapsed());
        }
        waits
    }
}
