//! Commands, bad requests and the secret.

use super::*;
use crate::kit::{Desk, causet};

const NIL: &str = "$-1";

#[test]
fn any_server_of_a_key_value_system_takes_any_command() {
    for system in ["raft", "multi-paxos", "zab", "chain", "cache"] {
        let data = Desk::new();
        let servers = cluster(system, &data, &[]);
        let mut clients: Vec<Client> = servers.iter().map(|server| server.connect().ready()).collect();
        let invalid = format!("-ERR {system} takes no `put` with this key and input; see `causet explain {system}`");
        let with_expiry = match system {
            "raft" | "cache" => "+OK",
            _ => "-ERR wrong arguments: expected SET key value [NX | IFEQ old]",
        };
        let talk = [
            ("PING", "+PONG"),
            ("GET a", NIL),
            ("set a 1", "+OK"),
            ("APPEND a 23", ":3"),
            ("CAS a 1 4", ":0"),
            ("CAS a 123 4", ":1"),
            ("SET a 5 NX", NIL),
            ("SET a 5 IFEQ 4", "+OK"),
            ("GET a", "5"),
            ("DEL a b", ":1"),
            ("EXISTS a", ":0"),
            ("INCR n", ":1"),
            ("INCRBY n 41", ":42"),
            ("DECRBY n 50", ":-8"),
            ("DECR n", ":-9"),
            ("MGET n a n", "-9 $-1 -9"),
            ("DECRBY n 9223372036854775807", "-ERR increment or decrement would overflow"),
            ("SET n 07", "+OK"),
            ("INCR n", "-ERR value is not an integer or out of range"),
            ("SET a 1 EX 5", with_expiry),
            ("CALL put \"a\" [1]", &invalid),
            ("FLUSHALL", "-ERR unknown command 'FLUSHALL'"),
        ];
        for (at, (command, reply)) in talk.into_iter().enumerate() {
            assert_eq!(clients[at % 3].say(command), reply, "{system}: {command}");
        }
        let all: Vec<u8> = (0..=255).collect();
        assert_eq!(clients[0].ask(&[b"SET", &all, &all]), b"+OK");
        assert_eq!(clients[1].ask(&[b"GET", &all]), all);
        // The servers may be between two leaders.
        let names_a_leader = |_| {
            let _ = clients[0].say("GET a");
            let infos: Vec<String> = clients.iter_mut().map(|client| client.say("INFO")).collect();
            let Some(leader) = infos.iter().position(|info| info.contains("roles:leader\r\n")) else { return false };
            infos.iter().all(|info| info.contains(&format!("leader:n{}\r\n", leader + 1)))
        };
        assert_eq!((0..100).any(names_a_leader), system != "chain", "{system}");
    }
}

#[test]
fn pipelined_commands_take_effect_in_their_order() {
    let data = Desk::new();
    let server = Server::start(&mut serve("raft", &data, &[]));
    let mut client = server.connect().ready();
    client.0.get_mut().write_all("APPEND k x\r\n".repeat(50).as_bytes()).unwrap();
    for length in 1..=50 {
        assert_eq!(client.reply(), format!(":{length}").as_bytes());
    }
}

#[test]
fn increments_at_all_servers_are_atomic_or_refused() {
    let data = Desk::new();
    let servers = cluster("raft", &data, &[]);
    let count = |server: &Server| {
        let mut client = server.connect().ready();
        move || (0..20).map(|_| client.say("INCR n")).collect::<Vec<_>>()
    };
    let mut replies: Vec<String> = std::thread::scope(|scope| {
        let threads: Vec<_> = servers.iter().map(|server| scope.spawn(count(server))).collect();
        threads.into_iter().flat_map(|thread| thread.join().unwrap()).collect()
    });
    replies.sort_by_key(|reply| (reply.len(), reply.clone()));
    assert_eq!(replies, (1..=60).map(|number| format!(":{number}")).collect::<Vec<_>>());
    for system in ["kv", "filestore"] {
        let data = Desk::new();
        let server = Server::start(&mut serve(system, &data, &[]));
        assert!(server.connect().say("INCR n").ends_with("can't increment atomically"));
    }
}

/// The replies are those of Redis 7.0.
#[test]
fn inline_commands_have_quotes() {
    let data = Desk::new();
    let server = Server::start(&mut serve("raft", &data, &[]));
    let unbalanced = "-ERR Protocol error: unbalanced quotes in request";
    for (word, expected) in [
        (r#""a b""#, "a b"),
        (r#"a"\x41\xg\n\"\\'"  "#, "aAxg\n\"\\'"),
        (r#"'a\n"\''"#, "a\\n\"'"),
        (r#""a"b"#, unbalanced),
        (r#""a\""#, unbalanced),
        ("it's", unbalanced),
    ] {
        let mut client = server.connect();
        client.0.get_mut().write_all(format!("ECHO {word}\r\n").as_bytes()).unwrap();
        assert_eq!(String::from_utf8(client.reply()).unwrap(), expected, "{word}");
    }
    let mut client = server.connect().ready();
    client.0.get_mut().write_all(b"CALL put \"k\" \"5\"\r\nCALL get '\"k\"'\r\n").unwrap();
    assert_eq!([client.reply(), client.reply()][1], b"\"5\"");
}

/// Each direction has more bytes than the buffers of the sockets hold.
#[test]
fn a_client_may_send_a_whole_pipeline_before_it_reads() {
    let data = Desk::new();
    let server = Server::start(&mut serve("raft", &data, &[]));
    let mut client = server.connect();
    client.0.get_ref().set_write_timeout(Some(Duration::from_secs(60))).unwrap();
    (0..=255).for_each(|byte| client.send(&[b"ECHO", &vec![byte; 200_000]]));
    assert!((0..=255).all(|byte| client.reply() == vec![byte; 200_000]));
}

#[test]
fn a_client_that_does_not_read_gets_an_error_and_the_others_go_on() {
    let data = Desk::new();
    let server = Server::start(&mut serve("raft", &data, &[]));
    let (mut greedy, mut other, value) = (server.connect(), server.connect().ready(), vec![b'x'; 1 << 20]);
    assert_eq!(other.ask(&[b"SET", b"k", &value]), b"+OK");
    assert!(other.say(&format!("MGET{}", " k".repeat(17))).ends_with("ask for fewer keys"));
    for _ in 0..400 {
        greedy.send(&[b"ECHO", &value]);
    }
    assert!(other.ask(&[b"GET", b"k"]) == value);
    let error = std::iter::repeat_with(|| greedy.reply()).find(|reply| *reply != value).unwrap();
    assert!(error.starts_with(b"-UNKNOWN too many unread replies"));
    assert_eq!(greedy.reply(), b"");
}

#[test]
fn no_command_of_a_refused_transaction_takes_effect() {
    let data = Desk::new();
    let server = Server::start(&mut serve("zab", &data, &[]));
    let mut client = server.connect().ready();
    for (end, reply) in [("EXEC", "-EXECABORT"), ("DISCARD", "+OK")] {
        assert!(["MULTI", "SET k v"].iter().all(|command| client.say(command).starts_with("-ERR there are no trans")));
        assert!(client.say(end).starts_with(reply));
        assert_eq!(client.say("GET k"), NIL);
    }
}

/// The connections get the same id one after the other, also after a restart.
#[test]
fn a_new_client_is_not_taken_for_an_old_one() {
    for (system, write, read, expected) in [
        ("raft", "SET k N", "GET k", "6"),
        ("filestore", "APPEND k N", "GET k", "123456"),
        ("kv", r#"CALL add "cart" N"#, r#"CALL read "cart""#, "[1,2,3,4,5,6]"),
        ("two-phase", r#"CALL transfer null {"from":"a1","to":"a2","amount":N}"#, "CALL read", r#"{"a1":-21,"a2":21}"#),
        (
            "spanner",
            r#"CALL txn null [["append","k",N]]"#,
            r#"CALL txn null [["r","k",null]]"#,
            r#"[["r","k",[1,2,3,4,5,6]]]"#,
        ),
    ] {
        let data = Desk::new();
        for numbers in [1..=3, 4..=6] {
            let server = Server::start(&mut serve(system, &data, &[]));
            for number in numbers {
                let (command, digits) = (write.rsplit_once('N').unwrap(), number.to_string());
                let reply = server.connect().say(&[command.0, &digits, command.1].concat());
                assert!(!reply.starts_with('-'), "{system}: {reply}");
            }
        }
        assert_eq!(Server::start(&mut serve(system, &data, &[])).connect().say(read), expected);
    }
}

/// Without a majority, the write would go on for four seconds and then get a reply.
#[test]
fn the_command_of_a_client_that_has_gone_is_given_up() {
    let data = Desk::new();
    let mut servers = cluster("raft", &data, &[]);
    servers.truncate(1);
    let mut client = servers[0].connect();
    client.send(&[b"SET", b"k", b"v"]);
    client.0.get_ref().shutdown(std::net::Shutdown::Write).unwrap();
    assert_eq!(client.reply(), b"");
    assert!(servers[0].connect().say("CALL nothing").starts_with("-ERR raft takes no `nothing`"));
}

#[test]
fn the_pipeline_of_a_client_that_has_gone_is_given_up() {
    let data = Desk::new();
    let mut servers = cluster("raft", &data, &[]);
    servers.truncate(1);
    let mut client = servers[0].connect();

    // This is more than the server reads at once.
    client.0.get_mut().write_all("SET key value\r\n".repeat(1000).as_bytes()).unwrap();
    client.0.get_ref().shutdown(std::net::Shutdown::Write).unwrap();
    assert_eq!(client.reply(), b"");
}

#[test]
fn a_bad_request_ends_only_its_connection() {
    let data = Desk::new();
    let server = Server::start(&mut serve("raft", &data, &[]));
    let endless = "x".repeat(70_000);
    for (request, why) in [
        ("*1\r\n$99999999999\r\n", "more than 2113536 bytes"),
        ("*99999999\r\n", "more than 65536 words"),
        ("*1\r\n$-5\r\n", "expected `$` and a length"),
        ("*1\r\n$1\r\nabc\r\n", "longer than its length"),
        (endless.as_str(), "a line is longer"),
        ("POST / HTTP/1.1\r\n\r\nSET k v\r\n", "not a web server"),
    ] {
        let mut client = server.connect();
        client.0.get_mut().write_all(request.as_bytes()).unwrap();
        let reply = String::from_utf8(client.reply()).unwrap();
        assert!(reply.starts_with("-ERR") && reply.contains(why), "{reply}");
        assert_eq!(client.reply(), b"");
    }
    let mut client = server.connect().ready();
    assert!(client.ask(&[b"SET", b"k", &vec![0; (1 << 20) + 1]]).starts_with(b"-ERR a key has at most"));
    assert_eq!(client.say("GET k"), NIL);
}

#[test]
fn clients_and_servers_need_the_secret() {
    let data = Desk::new();
    // The port is taken, so nothing listens beyond loopback even if the server tries.
    let taken = TcpListener::bind("127.0.0.1:0").unwrap();
    let everywhere = format!("0.0.0.0:{}", taken.local_addr().unwrap().port());
    let said = refusal(causet(&["serve", "raft", "--listen", &everywhere, "--data"]).arg(data.join("open")));
    assert!(said.contains("a shared secret is needed"), "{said}");
    for (id, secret) in
        [("n1", "the secret of the cluster\n"), ("n2", "the secret of the cluster"), ("n3", "the secret of another")]
    {
        data.write(format!("{id}.secret"), secret);
    }
    let mut servers = cluster("raft", &data, &["-q", "--secret-file", data.join("{}.secret").to_str().unwrap()]);
    let mut client = servers[0].connect();
    assert!(client.say("GET k").starts_with("-NOAUTH") && client.say("AUTH the").starts_with("-WRONGPASS"));
    assert!(client.say("HELLO 2").starts_with("-NOAUTH"));
    assert_eq!(client.ask(&[b"AUTH", b"the secret of the cluster"]), b"+OK");
    assert_eq!(client.ready().say("SET k v"), "+OK");
    let mut warning = String::new();
    BufReader::new(servers[2].child.stderr.take().unwrap()).read_line(&mut warning).unwrap();
    assert!(warning.contains("it has another secret"), "{warning}");
}

#[test]
fn a_transfer_fails_for_certain_while_a_participant_is_down() {
    for system in ["two-phase", "three-phase"] {
        let data = Desk::new();
        let mut servers = cluster(system, &data, &[]);
        drop(servers.pop());
        let reply = servers[0].connect().say(r#"CALL transfer null {"from":"a1","to":"a3","amount":5}"#);
        assert!(reply.starts_with("-FAILED"), "{system}: {reply}");
    }
}
