//! The commands of `integrations/compose.raft.yaml`, as processes on loopback. No container is run.

use super::Server;
use crate::kit::{Desk, binary, isolated};
use std::io::{BufRead, BufReader};
use std::net::TcpListener;
use std::path::Path;
use std::process::{Command, Stdio};

const TOKEN: &str = "0123456789abcdef";

fn compose() -> String {
    std::fs::read_to_string("integrations/compose.raft.yaml").unwrap()
}

/// The command of a service, with its volume and its secret in `home`, and with other addresses.
fn command(service: &str, home: &Path, addresses: &[(&str, &str)]) -> Command {
    let compose = compose();
    let (_, settings) = compose.split_once(&format!("\n  {service}:\n")).unwrap();
    let (_, list) = settings.split_once("command:\n").unwrap();

    let mut command = isolated(binary());
    command.current_dir(home);
    for word in list.lines().map_while(|line| line.trim().strip_prefix("- ")) {
        let word = word.replace("/data", service).replace("/run/secrets/", "");
        let word = addresses.iter().fold(word, |word, (inside, here)| word.replace(inside, here));
        command.arg(word.replace("0.0.0.0", "127.0.0.1"));
    }
    command
}

/// Somebody else may take a free port first, which is an error.
fn servers(home: &Path, collector: &str) -> Result<Vec<Server>, String> {
    let compose = compose();
    let (_, headers) = compose.split_once("OTEL_EXPORTER_OTLP_HEADERS: ").unwrap();
    let headers = headers.split_once("${CAUSET_TOKEN").unwrap().0.to_owned() + TOKEN;

    let free = [(); 3].map(|()| TcpListener::bind("127.0.0.1:0").unwrap());
    let [n1, n2, n3] = free.map(|port| port.local_addr().unwrap().to_string());
    let addresses = [
        (":6379", ":0"),
        (":9101", ":0"),
        ("n1:7000", &*n1),
        ("n2:7000", &*n2),
        ("n3:7000", &*n3),
        ("http://collector:4318", collector),
    ];

    let start = |id| Server::try_start(command(id, home, &addresses).env("OTEL_EXPORTER_OTLP_HEADERS", &headers));
    ["n1", "n2", "n3"].into_iter().map(start).collect()
}

#[test]
fn the_collector_gets_a_linearizable_history_from_three_servers() {
    let home = Desk::new();
    home.write("token", TOKEN);

    let mut collect = command("collector", &home, &[]);
    collect.args(["grpc", "http", "page"].map(|service| format!("--listen={service}=127.0.0.1:0")));
    let mut collector = Server { child: collect.stderr(Stdio::piped()).spawn().unwrap(), address: String::new() };
    let mut said = BufReader::new(collector.child.stderr.as_mut().unwrap()).lines().map(Result::unwrap);
    collector.address = said.find_map(|line| Some(line.strip_prefix("OTLP/HTTP on ")?.trim().to_owned())).unwrap();

    let start = || servers(&home, &collector.address);
    let servers = start().or_else(|_| start()).unwrap();
    for (at, server) in servers.iter().enumerate() {
        let mut client = server.connect();
        assert!(client.say("GET visits").starts_with("-NOAUTH"));
        assert_eq!(client.say(&format!("AUTH {TOKEN}")), "+OK");
        assert_eq!(client.ready().say("INCR visits"), format!(":{}", at + 1));
    }
    for process in servers.into_iter().chain([collector]) {
        process.terminate();
    }

    home.run("check collector").exits(0);
}
