//! `--redis`: each replay finds the keys of its recording, and in the end they are as they were.

use super::application::{Application, Reply, Workers};
use super::{Database, Ending, Recorder};
use crate::probe::servers::Redis;
use std::sync::{Arc, Mutex};

const KEYS: [&str; 6] = ["session", "hash", "list", "stream", "untouched", "limit"];

/// The value and the expiry time of each key of database 1.
fn keys(redis: &Redis) -> Vec<Option<String>> {
    let questions = KEYS.iter().flat_map(|key| [format!("dump {key}"), format!("pexpiretime {key}")]);
    questions.chain(["dbsize".to_owned()]).map(|question| redis.ask(&format!("--no-raw -n 1 {question}"))).collect()
}

fn a_race_behind_a_session_is_found(options: &str) {
    let Some(database) = Database::postgres() else { return };
    let Some(redis) = Redis::with(options).map(Arc::new) else { return };
    database.connect().run("CREATE TABLE account (id int PRIMARY KEY, n int); INSERT INTO account VALUES (1, 0)");
    for command in
        ["hset hash a 1", "expire hash 9000", "rpush list a b", "xadd stream 1-1 a b", "set untouched 1 ex 9000"]
    {
        redis.ask(&format!("-n 1 {command}")).unwrap();
    }
    let first_keys = keys(&redis);

    // The counts of requests, and the times to live, that deposits have found.
    let found: Arc<Mutex<Vec<[i64; 2]>>> = Arc::default();
    let (noted, cache) = (Arc::clone(&found), Arc::clone(&redis));
    let application = Application::start(&database, Workers::Many, move |sql, request, _| {
        let ask = |command: &str| cache.ask(&format!("-n 1 {command}")).unwrap();
        match &*request.line {
            "GET /login" => drop(ask("set session ann ex 600")),
            "GET /logout" => drop(ask("flushdb")),
            _ if ask("get session") != "ann" => return Ok(Reply::Status(401)),
            _ => {
                noted.lock().unwrap().push(["incr limit", "ttl session"].map(|command| ask(command).parse().unwrap()));
                let n = sql.number("SELECT n FROM account")?;
                sql.rows(&format!("UPDATE account SET n = {}", n + 1))?;
            }
        }
        Ok(Reply::Status(200))
    });

    let recorder = Recorder::start(database.provoke(&application).args(["--redis", &format!("{}/1", redis.url())]));
    redis.ask("-n 2 set session of-another-database").unwrap();
    for request in ["GET /login", "POST /deposit", "GET /logout"] {
        recorder.send(request, "");
    }
    recorder.finish().expect(1, "account.n is 1; one after the other it is 2");

    // A pair, and one more request after its race.
    let found = found.lock().unwrap();
    assert!(found.iter().all(|[count, seconds]| *count <= 3 && (1..=600).contains(seconds)), "{found:?}");
    assert_eq!(keys(&redis), first_keys);
    assert_eq!(redis.ask("-n 2 get session").unwrap(), "of-another-database");
}

#[test]
fn keys_are_rewound() {
    a_race_behind_a_session_is_found("");
}

#[test]
fn keys_are_rewound_on_a_server_that_announces_no_changes() {
    a_race_behind_a_session_is_found("--rename-command HELLO OTHER");
}

#[test]
fn what_could_not_be_rewound_is_refused() {
    let Some(database) = Database::postgres() else { return };
    let Some(redis) = Redis::with("") else { return };
    let application = Application::start(&database, Workers::Many, |_, _, _| Ok(Reply::Status(200)));
    let first_state = database.connect().dump();
    let refused = |url: &str, text| Ending::of(database.provoke(&application).args(["--redis", url])).expect(2, text);

    refused("redis://cache.invalid", "--redis is not on loopback");
    refused(&database.url, "expected redis://");
    refused(&format!("{}/99", redis.url()), "the number of the database");

    redis.ask("acl setuser reader on '>secret' allkeys allcommands -restore").unwrap();
    refused(&redis.url().replace("//", "//reader:secret@"), "refuses RESTORE");

    redis.ask("eval 'for n = 0, 100000 do redis.call(\"set\", n, n) end' 0").unwrap();
    refused(&redis.url(), "more than 100000 keys");
    assert_eq!(redis.ask("dbsize").unwrap(), "100001");
    assert_eq!(database.connect().dump(), first_state);
}

#[test]
fn the_last_restore_goes_on_after_a_refusal() {
    let Some(database) = Database::postgres() else { return };
    let Some(redis) = Redis::with("--maxmemory 8mb") else { return };
    let application = Application::start(&database, Workers::Many, |_, _, _| Ok(Reply::Status(200)));
    redis.ask("mset session ann other bob").unwrap();

    for (obstacle, code, text) in [
        ("setrange large 16000000 x", 4, "no request"),
        ("acl setuser default resetkeys '~session'", 2, "refused 1 key with NOPERM"),
    ] {
        let recorder = Recorder::start(database.provoke(&application).args(["--redis", &redis.url()]));
        redis.ask("del session").unwrap();
        redis.ask(obstacle).unwrap();

        let ending = recorder.finish();
        assert_eq!(redis.ask("get session").as_deref(), Some("ann"), "{obstacle}");
        assert_eq!(redis.ask("dbsize").unwrap(), "2");
        ending.expect(code, text);
    }
}
