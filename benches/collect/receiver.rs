//! The process that is measured: causet, or another receiver.

use crate::{argument, percentiles, stored};
use std::fs;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

pub struct Receiver {
    process: Child,
    pub address: String,
    /// What only causet has: its program, the folder of its store, and its standard output.
    causet: Option<(String, PathBuf, Lines)>,
}

/// When each line was printed, and the line.
type Lines = JoinHandle<Vec<(Instant, String)>>;

impl Receiver {
    pub fn causet(program: &str, checks: bool) -> Self {
        let store = Path::new(env!("CARGO_TARGET_TMPDIR")).join("bench-collect");
        let _ = fs::remove_dir_all(&store);
        let mut command = Command::new(program);
        command.args(["collect", "--durability", &argument("--durability", "os"), "--store"]).arg(&store);
        for service in ["grpc", "http", "page"] {
            command.args(["--listen", &format!("{service}=127.0.0.1:0")]);
        }
        if checks {
            command.args(["--property", "linearizable", "--model", "register", "--report", "ndjson"]);
        }
        let mut process = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        let mut notes = BufReader::new(process.stderr.take().unwrap()).lines().map_while(Result::ok);
        let address = notes.find_map(|line| line.strip_prefix("OTLP/gRPC on ").map(str::to_owned)).unwrap();
        std::thread::spawn(move || notes.for_each(|line| println!("{line}")));
        let lines = BufReader::new(process.stdout.take().unwrap()).lines().map_while(Result::ok);
        let lines = std::thread::spawn(move || lines.map(|line| (Instant::now(), line)).collect());
        Self { process, address, causet: Some((program.to_owned(), store, lines)) }
    }

    /// Another receiver. `ADDRESS` in its command is where it is to listen for gRPC.
    pub fn peer(command: &str) -> Self {
        let free = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let address = free.local_addr().unwrap().to_string();
        drop(free);
        let command = command.replace("ADDRESS", &address);
        let mut words = command.split_whitespace();
        let process = Command::new(words.next().unwrap()).args(words).stdout(Stdio::null()).spawn().unwrap();
        while std::net::TcpStream::connect(&address).is_err() {
            std::thread::sleep(Duration::from_millis(50));
        }
        Self { process, address, causet: None }
    }

    /// Waits until all closed segments are converted, so that no work is left undone at the end.
    pub fn await_conversion(&self) {
        let Some((_, store, _)) = &self.causet else { return };
        let is_segment = |file: &fs::DirEntry| file.path().extension().is_some_and(|end| end == "otlp");
        while fs::read_dir(store).unwrap().flatten().filter(is_segment).count() > 1 {
            std::thread::sleep(Duration::from_millis(100));
        }
    }

    /// Seconds of CPU time.
    pub fn cpu(&self) -> f64 {
        cpu(&self.process.id().to_string(), 11)
    }

    /// Megabytes.
    pub fn memory(&self, which: &str) -> u64 {
        let status = fs::read_to_string(format!("/proc/{}/status", self.process.id())).unwrap();
        let size = status.lines().find_map(|line| line.strip_prefix(which)).unwrap_or_default();
        size.trim().trim_end_matches(" kB").parse::<u64>().unwrap_or(0) / 1000
    }

    /// Ends it, which converts more of the store to Parquet. Returns the CPU time of the whole process. What causet
    /// acknowledged must be in its store, and it must have reported the violations.
    pub fn stop(mut self, acknowledged: &[u64], violations: &[Instant]) -> f64 {
        let before = cpu("self", 13);
        Command::new("kill").arg(self.process.id().to_string()).status().unwrap();
        let status = self.process.wait().unwrap();
        let took = cpu("self", 13) - before;
        let Some((program, store, lines)) = self.causet else { return took };
        assert!(status.success());
        let lines = lines.join().unwrap();
        let reported = |at: usize| {
            let name = format!("\"live/register {at}\"");
            lines.iter().find(|(_, line)| line.contains(&name)).unwrap_or_else(|| panic!("{name} was not reported")).0
        };
        let mut delays: Vec<Duration> = violations.iter().enumerate().map(|(at, sent)| reported(at) - *sent).collect();
        if !delays.is_empty() {
            println!("{} violations reported after {}", delays.len(), percentiles(&mut delays));
        }
        let files: Vec<PathBuf> = fs::read_dir(&store).unwrap().map(|file| file.unwrap().path()).collect();
        let count =
            |extension: &str| files.iter().filter(|path| path.extension().is_some_and(|end| end == extension)).count();
        println!("files in the store: {} converted to Parquet, {} not yet", count("parquet"), count("otlp"));
        stored::compare(&program, &store, acknowledged, 3 * violations.len() as u64);
        let _ = fs::remove_dir_all(&store);
        took
    }
}

/// Seconds of CPU time in two fields of `/proc/PROCESS/stat`, after the name: 11 for its own, 13 for that of its children
/// that have ended.
fn cpu(process: &str, field: usize) -> f64 {
    let stat = fs::read_to_string(format!("/proc/{process}/stat")).unwrap();
    // The name is in parentheses. Times are in hundredths of a second.
    let ticks = stat.rsplit(')').next().unwrap_or_default().split_whitespace().skip(field).take(2);
    ticks.filter_map(|ticks| ticks.parse::<f64>().ok()).sum::<f64>() / 100.0
}
