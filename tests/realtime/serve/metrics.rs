//! The state of a server in `INFO` and for Prometheus.

use super::{Server, cluster, refusal, serve};
use crate::kit::Desk;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;

fn field<'a>(info: &'a str, name: &str) -> &'a str {
    info.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':')).unwrap()
}

fn metrics_address(server: &mut Server) -> String {
    let mut lines = BufReader::new(server.child.stderr.as_mut().unwrap()).lines();
    lines.find_map(|line| Some(line.ok()?.split_once("http://")?.1.strip_suffix("/metrics")?.to_owned())).unwrap()
}

fn get(address: &str, path: &str, headers: &str) -> String {
    let mut stream = TcpStream::connect(address).unwrap();
    stream.write_all(format!("GET {path} HTTP/1.1\r\nHost: {address}\r\n{headers}\r\n").as_bytes()).unwrap();
    let mut response = String::new();
    stream.read_to_string(&mut response).unwrap();
    response
}

#[test]
fn info_and_metrics_follow_the_log() {
    for system in ["raft", "cache", "multi-paxos", "zab"] {
        let path = Desk::new();
        let mut server = Server::start(&mut serve(system, &path, &["--metrics", "127.0.0.1:0"]));
        let address = metrics_address(&mut server);
        let mut client = server.connect().ready();

        let before = client.say("INFO");
        assert_eq!(client.say("SET a 1"), "+OK");
        let after = client.say("INFO");
        for name in ["commit_index", "applied_index"] {
            let [before, after] = [&before, &after].map(|info| field(info, name).parse::<u64>().unwrap());
            assert!(after > before, "{system} {name}");
        }
        assert_eq!(field(&after, "role"), "leader");
        assert_ne!(field(&after, "term"), "0");

        let metrics = get(&address, "/metrics", "");
        let labels = format!(r#"system="{system}",server="n1""#);
        for name in ["term", "commit_index", "applied_index"] {
            assert!(
                metrics.contains(&format!("causet_server_{name}{{{labels}}} {}\n", field(&after, name))),
                "{metrics}"
            );
        }
        assert!(metrics.contains(r#"role="leader"} 1"#) && metrics.contains(r#"role="follower"} 0"#));
        assert!(get(&address, "/", "").starts_with("HTTP/1.1 404"));
    }
}

#[test]
fn a_cluster_reports_one_leader() {
    let data = Desk::new();
    let servers = cluster("raft", &data, &[]);
    assert!((0..100).any(|_| {
        let mut roles = [0, 1, 2].map(|at| field(&servers[at].connect().ready().say("INFO"), "role").to_owned());
        roles.sort();
        roles == ["follower", "follower", "leader"]
    }));
}

#[test]
fn metrics_need_the_secret() {
    let path = Desk::new();
    assert!(refusal(&mut serve("kv", &path.join("data"), &["--metrics", "9100"])).contains("expected HOST:PORT"));

    let secret = path.join("secret");
    std::fs::write(&secret, "sixteen-or-more-bytes").unwrap();
    let arguments = ["--metrics", "127.0.0.1:0", "--secret-file", secret.to_str().unwrap()];
    let mut server = Server::start(&mut serve("kv", &path.join("data"), &arguments));
    let address = metrics_address(&mut server);

    for headers in ["", "Authorization: Bearer wrong\r\n"] {
        assert!(get(&address, "/metrics", headers).starts_with("HTTP/1.1 401"));
    }
    let metrics = get(&address, "/metrics", "Authorization: Bearer sixteen-or-more-bytes\r\n");
    assert!(metrics.contains("causet_server_info{") && !metrics.contains("causet_server_term"), "{metrics}");
}
