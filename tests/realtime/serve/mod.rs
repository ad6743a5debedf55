//! `causet serve` as its users see it: processes on loopback, and a client of RESP.

mod amnesia;
mod cache;
mod commands;
#[cfg(feature = "collect")]
mod compose;
mod deadlines;
mod disks;
mod files;
mod folders;
mod http;
mod joined_reads;
mod joined_writes;
mod levels;
#[cfg(feature = "probe")]
mod like_redis;
mod members;
mod metrics;
mod multi_key;
mod pipelines;
mod resolver;
mod runs;
mod simulated_writes;
mod snapshots;
mod spans;
mod storage;
mod team;
mod values;
mod wipes;

use crate::kit::{Launch, causet, until};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

/// The command for a server with its data in a folder.
fn serve(system: &str, data: &Path, arguments: &[&str]) -> Command {
    let mut command = causet(&["serve", system, "--listen", "127.0.0.1:0", "--timeout", "5m", "--data"]);
    command.arg(data).args(arguments);
    command
}

/// What a server says that refuses to start.
fn refusal(command: &mut Command) -> String {
    command.ran().exits(2).stderr
}

/// A running server. Dropping it kills it.
struct Server {
    child: Child,
    address: String,
}

impl Server {
    fn try_start(command: &mut Command) -> Result<Self, String> {
        let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        let mut line = String::new();
        BufReader::new(child.stdout.take().unwrap()).read_line(&mut line).unwrap();
        match line.split_once("clients at ").and_then(|(_, rest)| rest.split_once(',')) {
            Some((address, _)) => Ok(Self { child, address: address.to_owned() }),
            None => Err(String::from_utf8(child.wait_with_output().unwrap().stderr).unwrap()),
        }
    }

    fn start(command: &mut Command) -> Self {
        Self::try_start(command).unwrap()
    }

    fn connect(&self) -> Client {
        let stream = TcpStream::connect(&self.address).unwrap();
        stream.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
        Client(BufReader::new(stream))
    }

    /// Waits for its end, and returns its exit code and what it said.
    fn ended(mut self) -> (Option<i32>, String) {
        let mut said = String::new();
        self.child.stderr.take().unwrap().read_to_string(&mut said).unwrap();
        (self.child.wait().unwrap().code(), said)
    }

    /// Returns what it said.
    fn terminate(self) -> String {
        crate::signal("TERM", self.child.id());
        let (code, said) = self.ended();
        assert_eq!(code, Some(0), "{said}");
        said
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Three servers; `{}` in an argument is the id of each. Somebody else may take a free port first, so it tries again.
fn cluster(system: &str, data: &Path, arguments: &[&str]) -> Vec<Server> {
    let attempt = |_| {
        let ports = [(); 3].map(|()| TcpListener::bind("127.0.0.1:0").unwrap()).map(|free| free.local_addr().unwrap());
        let cluster = format!("n1={},n2={},n3={}", ports[0], ports[1], ports[2]);
        let start = |id: &str| {
            let mut command = serve(system, &data.join(id), &["--id", id, "--cluster", &cluster]);
            Server::try_start(command.args(arguments.iter().map(|argument| argument.replace("{}", id))))
        };
        ["n1", "n2", "n3"].into_iter().map(start).collect::<Result<Vec<_>, _>>()
    };
    (0..3).map(attempt).find_map(Result::ok).unwrap_or_else(|| attempt(3).unwrap())
}

struct Client(BufReader<TcpStream>);

impl Client {
    fn send(&mut self, words: &[&[u8]]) {
        let mut request = format!("*{}\r\n", words.len()).into_bytes();
        for word in words {
            request.extend([format!("${}\r\n", word.len()).as_bytes(), word, b"\r\n"].concat());
        }
        self.0.get_mut().write_all(&request).unwrap();
    }

    /// The next reply: the bytes of a string, the items of a list with spaces between them, or else its line. It is empty
    /// if the connection is closed.
    fn reply(&mut self) -> Vec<u8> {
        let mut line = String::new();
        let _ = self.0.read_line(&mut line);
        let number = |mark| line.trim_end().strip_prefix(mark).and_then(|digits| digits.parse::<usize>().ok());
        if let Some(length) = number('$') {
            let mut bytes = vec![0; length + 2];
            self.0.read_exact(&mut bytes).unwrap();
            bytes.truncate(length);
            return bytes;
        }
        match number('*') {
            Some(items) => (0..items).map(|_| self.reply()).collect::<Vec<_>>().join(&b' '),
            None => line.trim_end().into(),
        }
    }

    fn ask(&mut self, words: &[&[u8]]) -> Vec<u8> {
        self.send(words);
        self.reply()
    }

    /// The reply to words with spaces between them.
    fn say(&mut self, words: &str) -> String {
        String::from_utf8(self.ask(&words.split(' ').map(str::as_bytes).collect::<Vec<_>>())).unwrap()
    }

    /// Checks the reply to each command.
    #[track_caller]
    fn converse(&mut self, dialogue: &[(&str, &str)]) {
        for (command, reply) in dialogue {
            assert_eq!(self.say(command), *reply, "{command}");
        }
    }

    /// Waits until the cluster answers reads.
    fn ready(mut self) -> Self {
        let is_ready = |attempt: u64| {
            std::thread::sleep(Duration::from_millis(10 * attempt));
            !self.say("GET ready").starts_with('-')
        };
        assert!((0..100).any(is_ready));
        self
    }
}
