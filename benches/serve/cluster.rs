//! Servers on loopback, and what they cost. It reads `/proc`, so it needs Linux.

use std::fs::{self, File};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

pub struct Cluster {
    pub servers: Vec<Child>,
    pub addresses: Vec<SocketAddr>,
    pub folder: PathBuf,
}

impl Cluster {
    /// `command` gets the number of a server, the addresses for servers and for clients, and its folder.
    fn start(count: usize, command: impl Fn(usize, &[SocketAddr], SocketAddr, &Path) -> Command) -> Self {
        let free = [(); 6].map(|()| TcpListener::bind("127.0.0.1:0").unwrap()).map(|port| port.local_addr().unwrap());
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("serve-{}", free[0].port()));
        fs::create_dir_all(&folder).unwrap();
        let start = |at: usize| {
            let log = File::create(folder.join(format!("{at}.log"))).unwrap();
            let mut command = command(at + 1, &free[..3], free[3 + at], &folder.join(at.to_string()));
            command.stdout(Stdio::null()).stderr(log).spawn().expect("the server starts")
        };
        let cluster = Self { servers: (0..count).map(start).collect(), addresses: free[3..3 + count].to_vec(), folder };
        std::thread::sleep(Duration::from_secs(2));
        assert!(
            cluster.addresses.iter().all(|address| TcpStream::connect(address).is_ok()),
            "a server does not listen"
        );
        cluster
    }

    /// With `sample`, spans go to a file.
    pub fn causet(binary: &str, system: &str, sample: Option<&str>) -> Self {
        Self::start(3, |number, peers, clients, data| {
            let cluster = format!("n1={},n2={},n3={}", peers[0], peers[1], peers[2]);
            let mut command = Command::new(binary);
            command.args(["serve", system, "--id", &format!("n{number}"), "--cluster", &cluster]);
            command.args(["--clock-uncertainty", "1ms", "--listen", &clients.to_string(), "--data"]).arg(data);
            if let Some(share) = sample {
                command.args(["--sample", share, "--traces"]).arg(data.with_extension("jsonl"));
            }
            command
        })
    }

    pub fn etcd(binary: &str) -> Self {
        Self::start(3, |number, peers, clients, data| {
            let cluster = format!("n1=http://{},n2=http://{},n3=http://{}", peers[0], peers[1], peers[2]);
            let (peer, clients) = (format!("http://{}", peers[number - 1]), format!("http://{clients}"));
            let mut command = Command::new(binary);
            command.args(["--name", &format!("n{number}"), "--initial-cluster", &cluster, "--data-dir"]).arg(data);
            command.args(["--listen-peer-urls", &peer, "--initial-advertise-peer-urls", &peer]);
            command.args(["--listen-client-urls", &clients, "--advertise-client-urls", &clients]);
            command
        })
    }

    /// One server without replicas, which writes nothing to disk.
    pub fn redis(binary: &str) -> Self {
        Self::redis_with(binary, &[])
    }

    /// One server without replicas, which replies after `fdatasync`.
    pub fn durable_redis(binary: &str) -> Self {
        Self::redis_with(binary, &["--appendonly", "yes", "--appendfsync", "always"])
    }

    fn redis_with(binary: &str, options: &[&str]) -> Self {
        Self::start(1, |_, _, clients, data| {
            let mut command = Command::new(binary);
            command.args(["--bind", "127.0.0.1", "--port", &clients.port().to_string(), "--save", ""]);
            command.arg("--dir").arg(data.parent().unwrap()).args(options);
            command
        })
    }

    /// The CPU time of all threads of all servers so far, in seconds.
    pub fn cpu(&self) -> f64 {
        let threads =
            self.servers.iter().flat_map(|server| fs::read_dir(format!("/proc/{}/task", server.id())).unwrap());
        let time = |thread: fs::DirEntry| {
            fs::read_to_string(thread.path().join("schedstat")).ok()?.split(' ').next()?.parse::<f64>().ok()
        };
        threads.filter_map(|thread| time(thread.ok()?)).sum::<f64>() / 1e9
    }

    /// The CPU seconds of all servers so far, in hundredths, but with the threads and children that have ended. Those write
    /// snapshots.
    pub fn total_cpu(&self) -> f64 {
        let mut ticks = 0.0;
        for server in &self.servers {
            let stat = fs::read_to_string(format!("/proc/{}/stat", server.id())).unwrap();
            let fields = stat.rsplit_once(')').unwrap().1.split_whitespace();
            // utime, stime, cutime and cstime
            ticks += fields.skip(11).take(4).map(|field| field.parse::<f64>().unwrap()).sum::<f64>();
        }
        ticks / 100.0
    }

    /// The highest peak of a server's resident memory, in bytes.
    pub fn peak_memory(&self) -> u64 {
        let peak = |server: &Child| {
            let status = fs::read_to_string(format!("/proc/{}/status", server.id())).ok()?;
            status.split_once("VmHWM:")?.1.split_whitespace().next()?.parse::<u64>().ok()
        };
        self.servers.iter().filter_map(peak).max().unwrap_or(0) * 1024
    }

    /// The size of the largest log of causet's servers.
    pub fn disk(&self) -> u64 {
        (0..3).filter_map(|at| Some(fs::metadata(self.folder.join(format!("{at}/log"))).ok()?.len())).max().unwrap_or(0)
    }

    /// The server of causet that was elected last, by the times in their logs.
    pub fn leader(&self) -> Option<usize> {
        let elected = |at: usize| {
            let log = fs::read_to_string(self.folder.join(format!("{at}.log"))).ok()?;
            Some((log.lines().rfind(|line| line.contains(" elected"))?.to_owned(), at))
        };
        (0..3).filter_map(elected).max().map(|(_, at)| at)
    }

    /// The server of etcd that became the leader last, by the terms in their logs.
    pub fn etcd_leader(&self) -> Option<usize> {
        let elected = |at: usize| {
            let log = fs::read_to_string(self.folder.join(format!("{at}.log"))).ok()?;
            let (_, rest) = log.rsplit_once("became leader at term ")?;
            let term: u64 = rest.split(|character: char| !character.is_ascii_digit()).next()?.parse().ok()?;
            Some((term, at))
        };
        (0..3).filter_map(elected).max().map(|(_, at)| at)
    }

    /// The warnings of causet's servers.
    pub fn warnings(&self) -> Vec<String> {
        let logs = (0..3).filter_map(|at| fs::read_to_string(self.folder.join(format!("{at}.log"))).ok());
        logs.collect::<String>().lines().filter(|line| line.contains("warning")).map(str::to_owned).collect()
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        for server in &mut self.servers {
            let _ = server.kill();
            let _ = server.wait();
        }
        let _ = fs::remove_dir_all(&self.folder);
    }
}
