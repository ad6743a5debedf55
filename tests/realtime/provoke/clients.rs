//! Applications with readers, with state in memory, or with one URL for all operations.

use super::application::{Application, Reply, Sql, Workers, spawn};
use super::{Database, Dialect, Ending, Recorder};
use causet_platform::database::connection::SqlFailure;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

fn is_claimed(sql: &mut Sql) -> Result<bool, SqlFailure> {
    Ok(sql.number("SELECT n FROM item WHERE id = 1")? == 0)
}

/// Only one request wins.
fn claim(sql: &mut Sql) -> Result<bool, SqlFailure> {
    Ok(sql.number("UPDATE item SET n = 0 WHERE id = 1 AND n > 0 RETURNING id")? == 1)
}

fn handle(sql: &mut Sql, line: &str, calls: &AtomicU32) -> Result<Reply, SqlFailure> {
    let statement = match line {
        "GET /total" => return Ok(Reply::Text(format!("{{\"total\": {}}}", sql.number("SELECT sum(n) FROM item")?))),
        "POST /transfer" => {
            sql.rows("UPDATE item SET n = n - 5 WHERE id = 1")?;
            "UPDATE item SET n = n + 5 WHERE id = 2"
        }
        // The limit is reached just when the serial orders are done.
        "POST /limited" if calls.fetch_add(1, Ordering::Relaxed) > 9 => return Ok(Reply::Status(429)),
        "POST /redeem" | "POST /pay" | "POST /audited" if is_claimed(sql)? => return Ok(Reply::Status(409)),
        // Only the first loser gets a token too.
        "POST /redeem" => {
            if !claim(sql)? && calls.fetch_add(1, Ordering::Relaxed) > 0 {
                return Ok(Reply::Status(409));
            }
            return Ok(Reply::Text(format!("token t{}", sql.number("SELECT txid_current()")?)));
        }
        "POST /pay" | "POST /audited" => {
            let has_won = claim(sql)?;
            let action = if has_won || line == "POST /pay" { "paid" } else { "conflict" };
            sql.rows(&format!("INSERT INTO log VALUES ('{action}')"))?;
            return Ok(Reply::Status(if has_won { 200 } else { 409 }));
        }
        // The signature changes just when the serial orders are done.
        "POST /signed" => {
            handle(sql, "POST /count", calls)?;
            let signature = if calls.fetch_add(1, Ordering::Relaxed) < 9 { "kqZmw" } else { "htRpl" };
            return Ok(Reply::Text(format!("saved {signature}")));
        }
        // From the fifth replay on, a repair comes before Causet reads the rows, as that of a job does on a busy machine.
        "POST /vote" => {
            let seen = sql.number("SELECT n FROM item WHERE id = 1")?;
            let is_lost =
                sql.number(&format!("UPDATE item SET n = n + 1 WHERE id = 1 AND n = {seen} RETURNING id"))? == 0;
            if !is_lost || calls.fetch_add(1, Ordering::Relaxed) < 5 {
                return Ok(Reply::Status(200));
            }
            "UPDATE item SET n = n + 1 WHERE id = 1"
        }
        "POST /remove" => {
            if sql.number("SELECT count(*) FROM page")? == 0 {
                return Ok(Reply::Status(if sql.number("SELECT min(n) FROM item")? < 49 { 500 } else { 404 }));
            }
            sql.rows("INSERT INTO log VALUES ('removed')")?;
            let pages = sql.number("SELECT count(*) FROM page")?;
            sql.rows(&format!("UPDATE item SET n = n - {pages} WHERE id = 1"))?;
            "DELETE FROM page"
        }
        _ => &format!("UPDATE item SET n = {} + 1 WHERE id = 1", sql.number("SELECT n FROM item WHERE id = 1")?),
    };
    sql.rows(statement).map(|_| Reply::Status(200))
}

struct Site {
    database: Database,
    application: Application,
}

impl Site {
    fn open() -> Option<Self> {
        Self::serving(|sql, line, calls, _| handle(sql, line, calls))
    }

    /// The handler gets a counter in memory, and the URL of the database.
    fn serving(handle: fn(&mut Sql, &str, &AtomicU32, &str) -> Result<Reply, SqlFailure>) -> Option<Self> {
        let database = Database::postgres()?;
        database.connect().run(
            "CREATE TABLE item (id int PRIMARY KEY, n int); INSERT INTO item VALUES (1, 50), (2, 50);
            CREATE TABLE page AS SELECT 1 AS id; CREATE TABLE log (action text)",
        );

        let calls = AtomicU32::new(0);
        let url = database.url.clone();
        let application = Application::start(&database, Workers::Many, move |sql, request, _| {
            handle(sql, &request.line, &calls, &url)
        });
        Some(Self { database, application })
    }

    fn provoke(&self, options: &[&str], requests: &[&str], body: &str) -> Ending {
        let recorder = Recorder::start(self.database.provoke(&self.application).args(options));
        for request in requests {
            recorder.send(request, body);
        }
        recorder.finish()
    }

    fn file(&self, name: &str) -> std::path::PathBuf {
        self.application.home.join(name)
    }
}

#[test]
#[ignore = "slow"]
fn a_reader_sees_half_of_a_transfer() {
    let Some(site) = Site::open() else { return };
    let requests = ["POST /transfer", "GET /total"];
    site.provoke(&[], &requests, "")
        .expect(0, "wrong response: POST /transfer with GET /total")
        .expect(0, "one transaction");
    site.provoke(&["--fail-on=medium", "--show-values"], &requests, "")
        .expect(1, "is `95`; one after the other it is `100`");
}

#[test]
fn a_rate_limit_gives_no_pass() {
    let Some(site) = Site::open() else { return };
    site.provoke(&["--nearby=0"], &["POST /transfer", "POST /limited"], "")
        .expect(3, "a later serial replay got 429 instead of 200")
        .expect(3, "1 of 2 routes decided");
}

#[test]
#[ignore = "slow"]
fn the_worst_harm_comes_first_and_its_earlier_form_stays_accepted() {
    let Some(site) = Site::open() else { return };
    let pairs = site.provoke(&["--nearby=0", "--json"], &["POST /count", "POST /transfer"], "").pairs();
    assert!(pairs[0]["race"]["lasting_failure"].is_null(), "{pairs:#?}");
    let pairs = site.provoke(&["--nearby=0", "--json"], &["POST /remove", "POST /count"], "").pairs();
    assert_eq!(pairs[0]["race"]["lasting_failure"], "POST /remove", "{pairs:#?}");

    std::fs::write(site.file("causet.toml"), "[[suppress]]\nrule = 'wrong-data'\nobject = 'log'\nreason = 'a log'\n")
        .unwrap();
    site.provoke(&[], &["POST /remove"], "")
        .expect(0, "twice at once (item, log) by an earlier name or with other tables");
}

#[test]
#[ignore = "slow"]
fn each_operation_is_accepted_by_itself() {
    let Some(site) = Site::open() else { return };
    let call = |options: &[&str], name: &str| {
        site.provoke(options, &["POST /api"], &format!("{{\"operationName\": \"{name}\"}}"))
    };

    call(&["--update-baseline"], "").expect(0, "added 1 race");
    call(&[], "view").expect(1, "wrong data: POST /api view");

    // Without an operation and a check, the entry is that of 0.1.4.
    let path = site.file("causet-baseline.json");
    std::fs::write(&path, std::fs::read_to_string(&path).unwrap().replace(r#""check": "provoke","#, "")).unwrap();
    call(&[], "view").expect(0, "update it with --update-baseline");
    call(&["--update-baseline", "--pair", "POST /api view"], "view").expect(0, "added 1 race");
    call(&["--pair", "POST /api"], "deposit").expect(1, "wrong data: POST /api deposit, twice at once");

    site.provoke(&["--update-baseline", "--show-values"], &["POST /ann@example.com"], "").expect(0, "added 1 race");
    let baseline = std::fs::read_to_string(site.file("causet-baseline.json")).unwrap();
    assert!(baseline.contains("POST /{address}") && !baseline.contains("example"), "{baseline}");
}

#[test]
fn a_rare_double_success_gives_no_pass() {
    let Some(site) = Site::open() else { return };
    site.provoke(&[], &["POST /redeem"], "").expect(3, "replays did not repeat");
}

#[test]
fn a_refusal_that_writes_like_a_success_gives_no_pass() {
    let Some(site) = Site::open() else { return };
    site.provoke(&[], &["POST /pay"], "").expect(3, "the same row into log");
    site.provoke(&[], &["POST /audited"], "").expect(0, "what it wrote to log");
}

#[test]
fn a_word_that_follows_the_clock_is_no_refusal() {
    let Some(site) = Site::open() else { return };
    site.provoke(&[], &["POST /signed"], "").expect(1, "item.n is 51; one after the other it is 52");
}

#[test]
fn harm_that_is_gone_after_the_wait_for_jobs_is_no_race() {
    let Some(site) = Site::open() else { return };
    site.provoke(&[], &["POST /vote"], "").expect(3, "replays did not repeat");
}

#[test]
fn a_middleware_may_count_a_rejected_call() {
    let site = Site::serving(|sql, line, _, _| {
        sql.rows("UPDATE page SET id = id + 1")?;
        if line != "POST /save" {
            return Ok(Reply::Status(404));
        }
        let seen = sql.number("SELECT n FROM item WHERE id = 1")?;
        let saved = sql.number(&format!("UPDATE item SET n = n + 5 WHERE id = 1 AND n = {seen} RETURNING id"))?;
        Ok(Reply::Text(format!("{{\"code\": {}}}", if saved == 1 { 200 } else { 409 })))
    });
    let Some(site) = site else { return };
    site.provoke(&[], &["POST /save"], "").expect(0, "what it wrote to page");
}

/// Of all requests that lose the claim, only the one whose number is in the path starts a second payout.
fn approve(sql: &mut Sql, line: &str, losers: &AtomicU32, url: &str) -> Result<Reply, SqlFailure> {
    if !is_claimed(sql)? && (claim(sql)? || line == format!("POST /approve/{}", losers.fetch_add(1, Ordering::Relaxed)))
    {
        let mut worker = Sql::open(url, Dialect::Postgres);
        spawn(move || {
            std::thread::sleep(Duration::from_millis(100));
            let _ = worker.rows("INSERT INTO log VALUES ('paid')");
        });
    }
    Ok(Reply::Status(200))
}

#[test]
#[ignore = "slow"]
fn a_job_that_only_sometimes_starts_twice_gives_no_pass() {
    // The first overlap must wait for jobs already, and a harmless one must be repeated.
    for request in ["POST /approve/0", "POST /approve/4"] {
        let Some(site) = Site::serving(approve) else { return };
        site.provoke(&[], &[request], "").expect(3, "1 unstable");
    }
}

#[test]
fn a_one_time_code_that_gives_two_tokens_fails() {
    let Some(database) = Database::postgres() else { return };
    database.connect().run("CREATE TABLE code (id int PRIMARY KEY, used int); INSERT INTO code VALUES (1, 0)");
    let application = Application::start(&database, Workers::Many, |sql, _, _| {
        if sql.run("SELECT used FROM code") != ["0"] {
            return Ok(Reply::Status(403));
        }
        sql.rows("UPDATE code SET used = 1")?;
        Ok(Reply::Text(format!(r#"{{"token": "{}"}}"#, sql.run("SELECT md5(random()::text)")[0])))
    });

    let site = Site { database, application };
    site.provoke(&[], &["POST /redeem"], "").expect(1, "both requests get a secret");
}
