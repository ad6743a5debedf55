//! Starts real databases on loopback, each with a folder of its own. A test whose server is not installed says so and
//! passes, unless `CAUSET_SERVERS` names that server.

use crate::kit::{Desk, until};
use causet_platform::child::ChildProcess;
use std::fs::{self, File};
use std::io::Write;
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::Command;

/// It needs percent-encoding in a URL.
pub(super) const PASSWORD: &str = "s3cr/et@pw";
pub(super) const ENCODED_PASSWORD: &str = "s3cr%2Fet%40pw";
/// PostgreSQL refuses to run as root.
const NOBODY: u32 = 65_534;

pub(crate) struct Server {
    pub port: u16,
    pub process: ChildProcess,
}

/// Whether a test of this server should run. Those that are slow to start only run on request.
pub(crate) fn program(server: &str, name: &str) -> Option<PathBuf> {
    let is_required = crate::is_required(server);
    let debian =
        fs::read_dir("/usr/lib/postgresql").into_iter().flatten().map(|version| version.unwrap().path().join("bin"));
    let path = std::env::var_os("PATH").unwrap_or_default();
    let found = debian.chain(std::env::split_paths(&path)).map(|folder| folder.join(name)).find(|path| path.is_file());
    assert!(found.is_some() || !is_required, "CAUSET_SERVERS has {server}, but {name} is not installed");
    let reason = match found {
        None => format!("{name} is not installed"),
        Some(_) if !is_required && matches!(server, "mysql" | "etcd") => format!("CAUSET_SERVERS={server} runs it"),
        Some(path) => return Some(path),
    };
    crate::public_data::skipped(&format!("{server}: {reason}"));
    None
}

pub(super) fn free_port() -> u16 {
    TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port()
}

pub(super) fn certificate(name: &str) -> String {
    std::path::absolute("testdata/tls").unwrap().join(name).display().to_string()
}

/// The output of a command; `None` if it fails.
fn output(command: &mut Command) -> Option<String> {
    let output = command.output().unwrap();
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

fn start(command: &mut Command, port: u16, log: &Path) -> Server {
    let log = File::create(log).unwrap();
    Server { port, process: ChildProcess::spawn(command.stdout(log.try_clone().unwrap()).stderr(log)).unwrap() }
}

pub(crate) struct Postgres {
    pub server: Server,
    programs: PathBuf,
    home: Desk,
}

impl Postgres {
    /// With TLS, and the user `app`, who is no superuser.
    pub(crate) fn start() -> Option<Self> {
        let programs = program("postgres", "initdb")?.parent()?.to_owned();
        let port = free_port();
        // Another user may not be allowed into the target folder.
        let home = Desk::below(&std::env::temp_dir());
        let user = (output(Command::new("id").arg("-u")).unwrap() == "0").then_some(NOBODY);
        for name in ["server.pem", "server.key"] {
            home.copy(certificate(name), name);
            fs::set_permissions(home.join(name), fs::Permissions::from_mode(0o600)).unwrap();
            std::os::unix::fs::chown(home.join(name), user, user).unwrap();
        }
        std::os::unix::fs::chown(&home, user, user).unwrap();
        let command = |name: &str, options: &str| {
            let mut command = Command::new(programs.join(name));
            command.args(options.split_whitespace()).current_dir(&home).env("LC_ALL", "C");
            if let Some(user) = user {
                command.uid(user).gid(user);
            }
            command
        };
        output(&mut command("initdb", "-D data -U admin --no-sync")).expect("initdb works");
        home.write("data/pg_hba.conf", "host all admin 127.0.0.1/32 trust\nhost all app 127.0.0.1/32 scram-sha-256\n");
        let sockets = home.display();
        let options = format!(
            "-D data -p {port} -h 127.0.0.1 -F --unix_socket_directories={sockets} --shared_buffers=16MB \
             --dynamic_shared_memory_type=mmap --ssl=on --ssl_cert_file=../server.pem --ssl_key_file=../server.key"
        );
        let server = start(&mut command("postgres", &options), port, &home.join("log"));
        let postgres = Self { server, programs, home };
        until("PostgreSQL answers", || postgres.query("SELECT 1").is_some());
        postgres.query(&format!("CREATE USER app PASSWORD '{PASSWORD}'; GRANT ALL ON SCHEMA public TO app")).unwrap();
        Some(postgres)
    }

    /// The folder with the server's socket.
    pub(super) fn home(&self) -> &Path {
        &self.home
    }

    pub(super) fn program(&self, name: &str) -> PathBuf {
        self.programs.join(name)
    }

    pub(super) fn log(&self) -> String {
        fs::read_to_string(self.home().join("log")).unwrap()
    }

    /// Adds lines to `pg_hba.conf`, and reloads the configuration.
    pub(super) fn allow(&self, lines: &str) {
        let mut rules = File::options().append(true).open(self.home().join("data/pg_hba.conf")).unwrap();
        rules.write_all(lines.as_bytes()).unwrap();
        self.query("SELECT pg_reload_conf()").unwrap();
        until("PostgreSQL reloads", || self.log().contains("reloading configuration files"));
    }

    /// A shell command that runs a query as the superuser.
    pub(super) fn psql(&self, sql: &str) -> String {
        format!(
            "'{}/psql' -XAt -h 127.0.0.1 -p {} -U admin postgres -c \"{sql}\"",
            self.programs.display(),
            self.server.port
        )
    }

    pub(super) fn query(&self, sql: &str) -> Option<String> {
        output(Command::new("sh").args(["-c", &self.psql(sql)]))
    }

    pub(crate) fn url(&self) -> String {
        format!("postgres://app:{ENCODED_PASSWORD}@127.0.0.1:{}/postgres", self.server.port)
    }
}

impl Drop for Postgres {
    /// Its backends leave the process group, and a killed server would leave its shared memory behind.
    fn drop(&mut self) {
        crate::signal("QUIT", self.server.process.id());
        until("PostgreSQL has ended", || self.server.process.exit_status().is_some());
    }
}

pub(crate) struct Redis {
    pub server: Server,
    pub tls_port: u16,
    _home: Desk,
}

impl Redis {
    pub(super) fn start(primary: Option<&Self>) -> Option<Self> {
        let replica = primary.map(|primary| format!("--replicaof 127.0.0.1 {}", primary.server.port));
        let redis = Self::with(&replica.unwrap_or_default())?;
        let ready = if primary.is_some() { "master_link_status:up" } else { "role:master" };
        until("Redis is ready", || redis.ask("info replication").is_some_and(|info| info.contains(ready)));
        Some(redis)
    }

    /// A server with further options, which replace the usual ones.
    pub(crate) fn with(further: &str) -> Option<Self> {
        let mut command = Command::new(program("redis", "redis-server")?);
        let (home, port, tls_port) = (Desk::new(), free_port(), free_port());
        // A Sentinel needs a file to write its state to.
        command.arg(home.write("redis.conf", ""));
        let options = format!("--bind 127.0.0.1 --port {port} --tls-port {tls_port} --repl-diskless-sync-delay 0");
        command.current_dir(&home).args(options.split(' ')).args(["--save", ""]);
        command.args(["--tls-cert-file", &certificate("server.pem"), "--tls-key-file", &certificate("server.key")]);
        command.args(["--tls-ca-cert-file", &certificate("issuer.pem")]);
        command.args(further.split_whitespace());
        let redis = Self { server: start(&mut command, port, &home.join("log")), tls_port, _home: home };
        until("Redis answers", || redis.ask("ping").is_some());
        Some(redis)
    }

    pub(super) fn cli(&self, words: &str) -> String {
        format!("redis-cli -h 127.0.0.1 -p {} {words}", self.server.port)
    }

    pub(crate) fn ask(&self, words: &str) -> Option<String> {
        output(Command::new("sh").args(["-c", &self.cli(words)]))
    }

    pub(crate) fn url(&self) -> String {
        format!("redis://127.0.0.1:{}", self.server.port)
    }
}

pub(crate) struct Mysql {
    pub server: Server,
    socket: PathBuf,
    _home: Desk,
}

impl Mysql {
    /// MySQL or MariaDB, with TLS, the database `test` and the user `app`.
    pub(crate) fn start() -> Option<Self> {
        let mysqld = program("mysql", "mysqld")?;
        let port = free_port();
        let home = Desk::new();
        let socket = std::env::temp_dir().join(format!("causet-mysql-{port}"));
        let user = output(Command::new("id").arg("-un")).unwrap();
        let common = [
            "--no-defaults".to_owned(),
            format!("--datadir={}", home.join("data").display()),
            // A server that starts deletes the temporary tables in this folder, also those of others.
            format!("--tmpdir={}", home.display()),
            format!("--user={user}"),
        ];
        let initialized = match output(Command::new(&mysqld).arg("--version")).unwrap().contains("MariaDB") {
            true => output(
                Command::new("mariadb-install-db")
                    .args(&common)
                    .args(["--auth-root-authentication-method=normal", "--skip-test-db"]),
            ),
            false => output(Command::new(&mysqld).args(&common).arg("--initialize-insecure")),
        };
        initialized.expect("the data directory can be made");
        let mut command = Command::new(&mysqld);
        command.args(&common).args([
            "--bind-address=127.0.0.1",
            "--loose-mysqlx=OFF",
            "--skip-log-bin",
            "--innodb-flush-log-at-trx-commit=0",
        ]);
        command.args([format!("--port={port}"), format!("--socket={}", socket.display())]);
        command.args([
            format!("--ssl-cert={}", certificate("server.pem")),
            format!("--ssl-key={}", certificate("server.key")),
        ]);
        let mysql = Self { server: start(&mut command, port, &home.join("log")), socket, _home: home };
        until("MySQL answers", || mysql.query("SELECT 1").is_some());
        let user = "app@'127.0.0.1'";
        mysql
            .query(&format!(
                "CREATE DATABASE test; CREATE USER {user} IDENTIFIED BY '{PASSWORD}'; GRANT ALL ON test.* TO {user}"
            ))
            .unwrap();
        Some(mysql)
    }

    pub(crate) fn query(&self, sql: &str) -> Option<String> {
        output(Command::new("mysql").args(["--no-defaults", "-uroot", "-NBe", sql, "--socket"]).arg(&self.socket))
    }

    pub(crate) fn url(&self) -> String {
        format!("mysql://app:{ENCODED_PASSWORD}@127.0.0.1:{}/test", self.server.port)
    }
}

/// Three members of etcd, which clients reach with TLS.
pub(super) fn etcd(home: &Path) -> Option<Vec<Server>> {
    let etcd = program("etcd", "etcd")?;
    let peers: Vec<String> = (0..3).map(|_| format!("http://127.0.0.1:{}", free_port())).collect();
    let cluster: Vec<String> = peers.iter().enumerate().map(|(at, peer)| format!("e{at}={peer}")).collect();
    let member = |(at, peer): (usize, &String)| {
        let port = free_port();
        let options = format!(
            "--name e{at} --initial-cluster {} --listen-peer-urls {peer} --initial-advertise-peer-urls {peer} \
             --listen-client-urls https://127.0.0.1:{port} --advertise-client-urls https://127.0.0.1:{port} \
             --heartbeat-interval 50 --election-timeout 500",
            cluster.join(",")
        );
        let mut command = Command::new(&etcd);
        command.current_dir(home).args(options.split(' '));
        command.args(["--cert-file", &certificate("server.pem"), "--key-file", &certificate("server.key")]);
        start(&mut command, port, &home.join(format!("e{at}.log")))
    };
    let members: Vec<Server> = peers.iter().enumerate().map(member).collect();
    members.iter().for_each(|member| until("etcd answers", || etcdctl(member, "get x").is_some()));
    Some(members)
}

pub(super) fn etcdctl(member: &Server, words: &str) -> Option<String> {
    let mut command = Command::new("etcdctl");
    command.args([
        "--endpoints",
        &format!("https://127.0.0.1:{}", member.port),
        "--cacert",
        &certificate("issuer.pem"),
    ]);
    output(command.env("ETCDCTL_API", "3").args(words.split(' ')))
}
