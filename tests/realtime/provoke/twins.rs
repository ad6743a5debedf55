//! Racy handlers and their correct twins. `POST /CASE/N` runs one, on tables of its own: `@item` and `@log`.

use super::application::{Application, Reply, Sql, Workers, spawn};
use super::{Database, Dialect, Recorder};
use causet_platform::database::connection::SqlFailure;
use std::collections::BTreeSet;
use std::hash::{BuildHasher, RandomState};
use std::sync::Mutex;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

const WRONG_DATA: &[&str] = &["wrong-data"];
const ERROR: &[&str] = &["error"];
const SERIALIZABLE: &[&str] = &["serializable"];
/// Whether a job strikes is chance.
const NO_ALARM: &[&str] = &["serializable", "unstable"];

/// The name of a case, its number of requests, and the worst outcome among its pairs.
const CASES: &[(&str, i64, &[&str])] = &[
    ("stock_racy", 1, WRONG_DATA),
    ("stock_locked", 1, SERIALIZABLE),
    ("stock_plenty", 1, SERIALIZABLE),
    ("counter_racy", 1, WRONG_DATA),
    ("counter_mutex", 1, SERIALIZABLE),
    ("counter_optimistic", 1, SERIALIZABLE),
    ("counter_refuses_in_words", 1, SERIALIZABLE),
    ("counter_refuses_in_numbers", 1, SERIALIZABLE),
    ("counter_third_of_four", 1, WRONG_DATA),
    ("counter_beside_heartbeat", 1, WRONG_DATA),
    ("counter_from_memory", 1, &["unstable"]),
    ("join_racy", 1, WRONG_DATA),
    ("join_crash", 1, ERROR),
    ("join_caught", 1, SERIALIZABLE),
    ("join_then_count", 1, WRONG_DATA),
    ("join_then_count_locked", 1, SERIALIZABLE),
    ("duty_racy", 2, WRONG_DATA),
    ("move_deadlock", 2, ERROR),
    ("move_sorted", 2, SERIALIZABLE),
    ("line_of_latest_order", 1, WRONG_DATA),
    ("document_racy", 1, WRONG_DATA),
    ("document_locked", 1, SERIALIZABLE),
    ("renewal_racy", 2, WRONG_DATA),
    ("renewal_from_now", 1, WRONG_DATA),
    ("finish_racy", 2, WRONG_DATA),
    ("job_later", 1, SERIALIZABLE),
    ("job_races", 1, NO_ALARM),
    ("job_repairs", 1, NO_ALARM),
    ("key_in_memory", 1, &["not-repeatable"]),
    ("check_after_lock", 1, SERIALIZABLE),
];

type Outcome = Result<Reply, SqlFailure>;
const OK: Outcome = Ok(Reply::Status(200));
const CONFLICT: Outcome = Ok(Reply::Status(409));

/// What the application has in memory.
#[derive(Default)]
struct Memory {
    url: String,
    mutex: Mutex<()>,
    keys: Mutex<BTreeSet<i64>>,
    counter: AtomicI64,
}

/// One request of one case.
struct Handler<'a> {
    sql: &'a mut Sql,
    case: &'a str,
    memory: &'a Memory,
}

fn token() -> String {
    format!("t{:x}", RandomState::new().hash_one(0))
}

impl Handler<'_> {
    fn q(&mut self, sql: &str) -> Result<i64, SqlFailure> {
        self.sql.number(&sql.replace('@', &format!("{}_", self.case)))
    }

    fn last_id(&mut self) -> Result<i64, SqlFailure> {
        self.q(if self.sql.dialect == Dialect::Postgres { "SELECT lastval()" } else { "SELECT LAST_INSERT_ID()" })
    }

    fn order(&mut self) -> Outcome {
        self.q(&format!("INSERT INTO @log (token) VALUES ('{}')", token()))?;
        let order = self.last_id()?;
        assert_eq!(self.q(&format!("SELECT count(*) FROM @log WHERE id = {order} AND token IS NOT NULL"))?, 1);
        self.q(&format!("INSERT INTO @log (parent, name) VALUES ({order}, 'line of order {order}')"))?;
        Ok(Reply::Status(201))
    }

    fn buy(&mut self, row: i64, lock: &str) -> Outcome {
        self.q("BEGIN")?;
        if self.q(&format!("SELECT n FROM @item WHERE id = {row} {lock}"))? < 1 {
            return CONFLICT;
        }
        self.q(&format!("UPDATE @item SET n = n - 1 WHERE id = {row}"))?;
        self.order()
    }

    fn increment(&mut self) -> Outcome {
        let n = self.q("SELECT n FROM @item WHERE id = 1")?;
        self.q(&format!("UPDATE @item SET n = {} WHERE id = 1", n + 1))?;
        Ok(Reply::Text(format!("{{\"n\": {}}}", n + 1)))
    }

    /// Returns whether the counter had not changed since the read.
    fn increment_if_unchanged(&mut self) -> Result<bool, SqlFailure> {
        let n = self.q("SELECT n FROM @item WHERE id = 1")?;
        let update = format!("UPDATE @item SET n = n + 1 WHERE id = 1 AND n = {n}");
        Ok(match self.sql.dialect {
            Dialect::Postgres => self.q(&format!("{update} RETURNING id"))? > 0,
            Dialect::Mysql => self.q(&update).and_then(|_| self.q("SELECT ROW_COUNT()"))? > 0,
        })
    }

    fn join(&mut self, column: &str) -> Outcome {
        if self.q(&format!("SELECT count(*) FROM @log WHERE {column} = 'ann'"))? > 0 {
            return CONFLICT;
        }
        self.q(&format!("INSERT INTO @log ({column}, token) VALUES ('ann', '{}')", token())).and(OK)
    }

    /// The first member may join, and sees only its own row until it commits.
    fn join_then_count(&mut self, lock: &str) -> Outcome {
        self.q("BEGIN")?;
        self.q(&format!("SELECT n FROM @item WHERE id = 1 {lock}"))?;
        self.q("INSERT INTO @log (name) VALUES ('ann')")?;
        if self.q("SELECT count(*) FROM @log")? > 1 { self.q("ROLLBACK").and(CONFLICT) } else { OK }
    }

    fn transfer(&mut self, rows: [i64; 2]) -> Outcome {
        self.q("BEGIN")?;
        rows.iter()
            .try_for_each(|row| self.q(&format!("UPDATE @item SET n = n + {row} WHERE id = {row}")).map(drop))
            .and(OK)
    }

    fn edit_document(&mut self, lock: &str) -> Outcome {
        self.q("BEGIN")?;
        let document = self.sql.rows(&format!("SELECT text FROM {}_item WHERE id = 1 {lock}", self.case))?.remove(0);
        let edits = serde_json::from_str::<serde_json::Value>(&document)
            .map_or(0, |document| document["edits"].as_i64().unwrap());
        self.q(&format!(
            "UPDATE @item SET text = '{{\"etag\": \"{}\", \"edits\": {}}}' WHERE id = 1",
            token(),
            edits + 1
        ))
        .and(OK)
    }

    /// Runs statements after the response. `{n}` is the result of the previous one.
    fn later(&self, statements: &'static [&'static str]) {
        let (url, dialect, case) = (self.memory.url.clone(), self.sql.dialect, self.case.to_owned());
        spawn(move || {
            std::thread::sleep(Duration::from_millis(60));
            let mut sql = Sql::open(&url, dialect);
            let _ = statements.iter().try_fold(0, |n: i64, statement| {
                sql.number(&statement.replace('@', &format!("{case}_")).replace("{n}", &n.to_string()))
            });
        });
    }

    fn handle(&mut self, number: i64) -> Outcome {
        match self.case {
            "stock_racy" => self.buy(1, ""),
            "stock_locked" => self.buy(1, "FOR UPDATE"),
            "stock_plenty" => self.buy(3, ""),

            "counter_racy" | "counter_beside_heartbeat" => self.increment(),
            "counter_mutex" => {
                let _turn = self.memory.mutex.lock();
                self.increment()
            }
            "counter_optimistic" => {
                if self.increment_if_unchanged()? {
                    OK
                } else {
                    CONFLICT
                }
            }
            "counter_refuses_in_words" => Ok(Reply::Text(format!("{{\"saved\": {}}}", self.increment_if_unchanged()?))),
            "counter_refuses_in_numbers" => {
                Ok(Reply::Text(format!("{{\"updated\": {}}}", u8::from(self.increment_if_unchanged()?))))
            }
            "counter_third_of_four" => {
                let other_write = "UPDATE @item SET n = n + 1 WHERE id = 3";
                self.q(other_write).and(self.q(other_write))?;
                self.increment().and(self.q(other_write)).and(OK)
            }
            "counter_from_memory" => self
                .q(&format!(
                    "UPDATE @item SET n = {} WHERE id = 1",
                    1000 + self.memory.counter.fetch_add(1, Ordering::Relaxed)
                ))
                .and(OK),

            "join_racy" => self.join("name"),
            "join_crash" => self.join("email"),
            "join_caught" => self.join("email").or(CONFLICT),
            "join_then_count" => self.join_then_count(""),
            "join_then_count_locked" => self.join_then_count("FOR UPDATE"),

            "duty_racy" => match self.q("SELECT count(*) FROM @item WHERE n = 1")? {
                2 => self.q(&format!("UPDATE @item SET n = 0 WHERE id = {number}")).and(OK),
                _ => CONFLICT,
            },
            "move_deadlock" => self.transfer([number, 3 - number]),
            "move_sorted" => self.transfer([1, 2]),

            "line_of_latest_order" => {
                self.q("INSERT INTO @log (name) VALUES ('order')")?;
                let latest = self.q("SELECT max(id) FROM @log WHERE name = 'order'")?;
                self.q(&format!("INSERT INTO @log (name, parent) VALUES ('line', {latest})")).and(OK)
            }
            "document_racy" => self.edit_document(""),
            "document_locked" => self.edit_document("FOR UPDATE"),
            // The first request sets the column from the clock, and the second one does not.
            "renewal_racy" if number == 1 => self.q("UPDATE @item SET at = now() WHERE id = 1").and(OK),
            "renewal_racy" => {
                let paid_until = self.sql.rows("SELECT at FROM renewal_racy_item WHERE id = 1")?.remove(0);
                if paid_until == "NULL" {
                    return CONFLICT;
                }
                let renewed = format!("TIMESTAMP '{paid_until}' + INTERVAL '30' DAY");
                self.q(&format!("UPDATE @item SET at = {renewed} WHERE id = 1")).and(OK)
            }
            "renewal_from_now" => {
                let paid_until = self
                    .sql
                    .rows("SELECT CAST(COALESCE(at, now()) AS CHAR(19)) FROM renewal_from_now_item WHERE id = 1")?
                    .remove(0);
                self.q(&format!("UPDATE @item SET at = TIMESTAMP '{paid_until}' + INTERVAL '30' DAY WHERE id = 1"))
                    .and(OK)
            }
            // Whoever finishes the last task notes the time, and at once neither does.
            "finish_racy" => {
                let is_last = self.q("SELECT count(*) FROM @item WHERE n = 1")? == 1;
                self.q(&format!("UPDATE @item SET n = 0 WHERE id = {number}"))?;
                if is_last { self.q("UPDATE @item SET at = now() WHERE id = 3").and(OK) } else { OK }
            }

            "job_later" => {
                self.later(&["UPDATE @item SET n = n + 1 WHERE id = 1"]);
                self.order()
            }
            "job_races" => {
                self.later(&["SELECT n FROM @item WHERE id = 1", "UPDATE @item SET n = {n} + 1 WHERE id = 1"]);
                self.q("UPDATE @item SET text = 'queued' WHERE id = 2").and(OK)
            }
            "job_repairs" => {
                self.q("INSERT INTO @log (name) VALUES ('vote')")?;
                let reply = self.increment();
                self.later(&["UPDATE @item SET n = 1 + (SELECT count(*) FROM @log) WHERE id = 1"]);
                reply
            }
            "key_in_memory" => {
                if self.memory.keys.lock().unwrap().insert(number) {
                    self.order()
                } else {
                    CONFLICT
                }
            }
            // At REPEATABLE READ, the first read has fixed the snapshot, and the check misses what the lock has waited for.
            "check_after_lock" => {
                self.q("BEGIN")?;
                self.q("SELECT n FROM @item WHERE id = 2")?;
                self.q("SELECT n FROM @item WHERE id = 1 FOR UPDATE")?;
                self.join("name")
            }
            _ => Ok(Reply::Status(404)),
        }
    }
}

/// Creates the tables of some cases, and serves them.
pub(super) fn start(database: &Database, workers: Workers, cases: &[&str]) -> Application {
    let mut sql = database.connect();
    for case in cases {
        sql.run(&format!("CREATE TABLE {case}_item (id int PRIMARY KEY, n int, text text, at timestamp NULL)"));
        sql.run(&format!("INSERT INTO {case}_item (id, n) VALUES (1, 1), (2, 1), (3, 100)"));
        sql.run(&format!(
            "CREATE TABLE {case}_log (id serial PRIMARY KEY, parent int, name text, email varchar(20) UNIQUE, token text,
            at timestamp DEFAULT now())"
        ));
    }

    let memory = Memory { url: database.url.clone(), ..Memory::default() };
    Application::start(database, workers, move |sql, request, _| {
        match request.line.split(['/', '?']).collect::<Vec<_>>()[..] {
            ["POST ", case, number, ..] => Handler { sql, case, memory: &memory }.handle(number.parse().unwrap()),
            _ => Ok(Reply::Status(404)),
        }
    })
}

fn races_are_found_and_correct_twins_pass(database: &Database) {
    let application = start(database, Workers::Many, &CASES.iter().map(|(case, ..)| *case).collect::<Vec<_>>());
    let mut heart = database.connect();
    spawn(move || {
        // It ends with the database.
        while heart.rows("UPDATE counter_beside_heartbeat_item SET n = n + 1 WHERE id = 3").is_ok() {
            std::thread::sleep(Duration::from_millis(200));
        }
    });

    let recorder = Recorder::start(database.provoke(&application).args(["--nearby", "1", "--json"]));
    for (case, requests, _) in CASES {
        for number in 1..=*requests {
            let response = recorder.send(&format!("POST /{case}/{number}"), "");
            assert!(!response.starts_with("HTTP/1.1 5"), "{case}: {response}");
        }
    }
    let pairs = recorder.finish().expect(1, "").pairs();

    let case_of = |request: &serde_json::Value| request.as_str().unwrap().split('/').nth(1).unwrap().to_owned();
    let (own, mixed): (Vec<_>, Vec<_>) =
        pairs.iter().partition(|pair| case_of(&pair["requests"][0]) == case_of(&pair["requests"][1]));
    assert!(mixed.len() > 10 && mixed.iter().all(|pair| pair["race"].is_null()), "{mixed:#?}");

    // MySQL can't hold a request before its commit.
    let is_in_reach = |case: &str| case != "join_then_count" || database.dialect == Dialect::Postgres;
    for &(case, _, expected) in CASES.iter().filter(|(case, ..)| is_in_reach(case)) {
        let expected =
            if case == "check_after_lock" && database.dialect == Dialect::Mysql { WRONG_DATA } else { expected };
        let of_case: Vec<_> = own.iter().filter(|pair| case_of(&pair["requests"][0]) == case).collect();
        let is_expected = |pair: &&&serde_json::Value| expected.contains(&pair["outcome"].as_str().unwrap());

        // The worst pair comes first. A correct case must have no other outcome at all.
        assert!(of_case.first().is_some_and(is_expected), "{case}: {of_case:#?}");
        assert!(expected != SERIALIZABLE || of_case.iter().all(is_expected), "{case}: {of_case:#?}");
    }

    let stock = own.iter().find(|pair| pair["requests"][0] == "POST /stock_racy/1").unwrap();
    let value = &stock["race"]["differences"][0];
    assert_eq!(
        [&value["table"], &value["column"], &value["concurrent"], &value["serial"]],
        ["stock_racy_item", "n", "-1", "0"]
    );
    for mask in ["stock_racy_log.at: times", "stock_racy_log.parent: new ids", "stock_racy_log.token: random values"] {
        assert!(stock["masks"].as_array().unwrap().contains(&mask.into()), "{mask}: {stock:#}");
    }
}

#[test]
fn on_postgres() {
    Database::postgres().iter().for_each(races_are_found_and_correct_twins_pass);
}

#[test]
fn on_mysql() {
    Database::mysql().iter().for_each(races_are_found_and_correct_twins_pass);
}

#[test]
fn a_commit_is_held_however_its_transaction_is_written() {
    let Some(database) = Database::postgres() else { return };
    let mut sql = database.connect();
    sql.run("CREATE TABLE member (name text)");
    sql.run(
        "CREATE FUNCTION join_if_first() RETURNS void LANGUAGE plpgsql AS $$ BEGIN
            INSERT INTO member VALUES ('ann');
            ASSERT (SELECT count(*) FROM member) = 1;
        EXCEPTION WHEN assert_failure THEN END $$",
    );

    const JOIN: &str = "SELECT join_if_first()";
    const INSERT: &str = "INSERT INTO member VALUES ('bob')";
    const IMMEDIATE: &str = "SET CONSTRAINTS ALL IMMEDIATE";
    const TRANSACTIONS: &[(&str, &[&str], &str)] = &[
        ("POST /function", &[JOIN], "wrong-data"),
        ("POST /immediate", &["BEGIN", IMMEDIATE, JOIN], "wrong-data"),
        ("POST /immediate_later", &["BEGIN", INSERT, IMMEDIATE, "SELECT 1 / (2 - count(*)) FROM member"], "wrong-data"),
        ("POST /reset", &["BEGIN", JOIN, "RESET ALL"], "wrong-data"),
        // These commits get no step, and must succeed all the same.
        ("POST /read_only", &["BEGIN", INSERT, "SET TRANSACTION READ ONLY"], "serializable"),
        ("POST /one_message", &["INSERT INTO member VALUES ('bob'); SET CONSTRAINTS ALL IMMEDIATE"], "serializable"),
    ];
    let application = Application::start(&database, Workers::Many, |sql, request, _| {
        let Some((_, statements, _)) = TRANSACTIONS.iter().find(|(line, ..)| *line == request.line) else {
            return Ok(Reply::Status(404));
        };
        statements.iter().try_for_each(|statement| sql.rows(statement).map(drop)).and(OK).or(CONFLICT)
    });

    let recorder = Recorder::start(database.provoke(&application).args(["--nearby", "0", "--json"]));
    for (line, ..) in TRANSACTIONS {
        sql.run("DELETE FROM member");
        recorder.send(line, "");
    }
    let pairs = recorder.finish().expect(1, "").pairs();

    let outcomes: Vec<_> = pairs.iter().map(|pair| [&pair["requests"][0], &pair["outcome"]]).collect();
    let expected: Vec<_> = TRANSACTIONS.iter().map(|(line, _, outcome)| [*line, *outcome]).collect();
    assert_eq!(outcomes, expected, "{pairs:#?}");
    assert!(pairs[0]["race"]["remedy"].as_str().unwrap().contains("uncommitted rows"), "{pairs:#?}");
}

#[test]
fn a_loop_that_is_not_held_in_each_round_gives_no_pass() {
    let Some(database) = Database::postgres() else { return };
    database.connect().run("CREATE TABLE item AS SELECT id, 0 AS n FROM generate_series(1, 70) id");
    database.connect().run("ALTER TABLE item ADD PRIMARY KEY (id)");
    let application = Application::start(&database, Workers::Many, |sql, request, _| {
        let rounds = match &*request.line {
            "POST /few" => 2,
            "POST /many" => 70,
            _ => return Ok(Reply::Status(404)),
        };
        let update = |id: u32| sql.rows(&format!("UPDATE item SET n = n + 1 WHERE id = {id}")).map(drop);
        (1..=rounds).try_for_each(update).and(OK).or(CONFLICT)
    });

    for (line, code, text) in [("POST /few", 0, "1 route decided"), ("POST /many", 3, "unheld-steps")] {
        let recorder = Recorder::start(&mut database.provoke(&application));
        recorder.send(line, "");
        recorder.finish().expect(code, text);
    }
}

#[test]
fn one_worker_gives_no_pass() {
    let Some(database) = Database::postgres() else { return };
    let application = start(&database, Workers::One, &["counter_racy"]);

    let recorder = Recorder::start(&mut database.provoke(&application));
    recorder.send("POST /counter_racy/1", "");
    recorder.finish().expect(3, "1 pair: 1 not overlapping");
}

#[test]
fn a_named_pair_is_tried_with_each_partner_of_its_route() {
    let Some(database) = Database::postgres() else { return };
    let application = start(&database, Workers::Many, &["duty_racy"]);

    let recorder =
        Recorder::start(database.provoke(&application).args(["--pair", "POST /duty_racy/1", "POST /duty_racy/2"]));
    for number in [1, 9, 2] {
        recorder.send(&format!("POST /duty_racy/{number}"), "");
    }
    recorder.finish().expect(1, "wrong data: POST /duty_racy/1 with POST /duty_racy/2");
}

#[test]
#[ignore = "slow"]
fn a_race_is_in_each_report_and_can_be_accepted() {
    let Some(database) = Database::postgres() else { return };
    let application = start(&database, Workers::Many, &["document_racy", "join_crash"]);
    let folder = &application.home;
    let run = |options: &[&str]| {
        let recorder = Recorder::start(database.provoke(&application).args(options));
        recorder.send("POST /document_racy/1/Zk3xQ9aT7mW2pL8vB4nR?key=not-for-reports", "not-for-reports");
        recorder.send("POST /join_crash/1", "");
        recorder.finish()
    };

    let formats = ["json", "ndjson", "junit", "sarif", "github", "markdown", "html"];
    let reports: Vec<String> = formats.iter().map(|format| format!("--report={format}={format}")).collect();
    let options: Vec<&str> = reports.iter().map(String::as_str).chain(["--nearby=0", "--report=text", "-v"]).collect();
    let text = run(&options).expect(1, "2 pairs: 1 with wrong data, 1 with errors").out;
    assert!(
        text.contains("POST /join_crash/1 ends with 500; one after the other, the statuses are 200 and 409"),
        "{text}"
    );
    assert!(text.contains("masked document_racy_item.text: random values"), "{text}");

    for report in formats.iter().map(|format| folder.read(format)).chain([text]) {
        let report = report.replace("<wbr>", "").replace('\\', "");
        assert!(report.contains("POST /document_racy/1/{token}") && report.contains("document_racy_item"), "{report}");
        assert!(["not-for-reports", "Zk3xQ9", "edits"].iter().all(|private| !report.contains(private)), "{report}");
    }

    // The names of the last report choose a pair, whatever its ids.
    run(&["--pair", "POST /join_crash/7"]).expect(0, "1 pair: 1 with errors");
    run(&["--pair", "POST /document_racy/1/{token}", "--show-values", "--update-baseline"]).expect(0, "added 1 race");
    run(&["--nearby=0", "--fail-on=medium"]).expect(1, "baseline: known problem");

    let suppression = "[[suppress]]\nrule = 'error'\noperation = 'POST /join_crash/*'\nreason = 'the client retries'\n";
    folder.write("causet.toml", suppression);
    run(&["--nearby=0", "--fail-on=medium"]).expect(0, "2 accepted");
}

/// The heartbeat is much faster than the request, and differs from its write only in the row or the column.
fn a_heartbeat_is_never_held(database: &Database) {
    let mut sql = database.connect();
    sql.run("CREATE TABLE item (name varchar(9) PRIMARY KEY, n int, beats int)");
    sql.run("INSERT INTO item VALUES ('shared', 0, 0), ('it''s own', 0, 0)");
    let application = Application::start(database, Workers::Many, |sql, _, _| {
        let n = sql.number("SELECT n FROM item WHERE name = 'shared'")?;
        std::thread::sleep(Duration::from_millis(60));
        sql.rows(&format!("UPDATE item SET n = {n} + 1 WHERE name = 'shared'")).and(OK)
    });

    let upsert = match database.dialect {
        Dialect::Postgres => "ON CONFLICT (name) DO UPDATE SET",
        Dialect::Mysql => "ON DUPLICATE KEY UPDATE",
    };
    spawn(move || {
        // It ends with the database.
        while sql.rows("SELECT 1").is_ok() {
            let _ = sql.rows(&format!("INSERT INTO item VALUES ('it''s own', 0, 0) {upsert} n = item.n + 1"));
            let _ = sql.rows("UPDATE item SET beats = beats + 1 WHERE name = 'shared'");
            std::thread::sleep(Duration::from_millis(30));
        }
    });

    let recorder = Recorder::start(database.provoke(&application).arg("--json"));
    recorder.send("POST /count", "");
    let pairs = recorder.finish().expect(1, "").pairs();
    assert!(pairs[0]["outcome"] == "wrong-data" && pairs[0]["schedules"] == 2, "{pairs:#?}");
}

#[test]
fn heartbeats_on_postgres() {
    Database::postgres().iter().for_each(a_heartbeat_is_never_held);
}

#[test]
fn heartbeats_on_mysql() {
    Database::mysql().iter().for_each(a_heartbeat_is_never_held);
}
