//! Nothing changes without consent, and everything is restored, however the run ends.

use super::application::{Application, Reply, Workers};
use super::{Database, Dialect, Ending, Recorder, causet, twins};
use crate::kit::until;
use crate::signal;
use causet_platform::database::DatabaseUrl;
use std::io::Write;

#[test]
fn what_is_not_meant_for_tests_is_refused_before_any_connection() {
    let local = ["--app", "http://127.0.0.1:9", "--database", "postgres://127.0.0.1:9/shop"];
    let refused = |arguments: &[&str], text| Ending::of(&mut causet(arguments)).expect(2, text);

    refused(&local, "add --scratch");
    refused(&[&local[2..], &["--clean"]].concat(), "add --scratch");
    refused(&[&local[2..], &["--scratch=shop", "--app=http://shop.invalid"]].concat(), "--app is not on loopback");
    refused(
        &[&local[..2], &["--scratch=shop", "--database=postgres://shop.invalid/shop"]].concat(),
        "--database is not on",
    );
    refused(&[&local[..], &["--scratch=shop", "--listen=0.0.0.0:0"]].concat(), "--listen is not on loopback");
    refused(&[&local[..], &["--scratch=shop", "--pair=/orders"]].concat(), "expected a method and a path");
    for other in ["sqlite:///shop.db", "mongodb://127.0.0.1/shop", "redis://127.0.0.1", "shop.db"] {
        refused(&[&local[..2], &["--scratch=shop", "--database", other]].concat(), "only PostgreSQL");
    }
}

#[test]
fn pasted_urls_keep_their_server_their_login_and_their_protection() {
    let parse = |text: &str| DatabaseUrl::parse_pasted(text, None, &|_| None);
    for (text, server) in [
        (
            "postgresql://ann:pw@localhost:5/shop?schema=public&connection_limit=5&socket_timeout=3",
            "postgres://localhost:5",
        ),
        ("postgis://ann:pw@localhost/shop?pool=5&encoding=unicode", "postgres://localhost:5432"),
        ("postgresql+psycopg://ann:pw@/shop?host=/sockets&keepalives_idle=9", "postgres:///sockets:5432"),
        ("jdbc:postgresql://localhost:5/shop?user=ann&password=pw&currentSchema=a&ssl=false", "postgres://localhost:5"),
        ("jdbc:postgresql:shop?user=ann&password=pw", "postgres://localhost:5432"),
        ("mysql2://ann:pw@localhost/shop?encoding=utf8mb4&reconnect=true", "mysql://localhost:3306"),
        ("mysql+pymysql://ann:pw@/shop?charset=utf8mb4&unix_socket=%2Fmy.sock", "mysql:///my.sock:3306"),
        ("mysql://ann:pw@localhost/shop?socket=(/my.sock)", "mysql:///my.sock:3306"),
        ("jdbc:mariadb://localhost:5/shop?user=ann&password=pw&useSSL=false&serverTimezone=UTC", "mysql://localhost:5"),
    ] {
        let url = parse(text).unwrap().unwrap();
        assert_eq!(format!("{url:?}"), server);
        assert_eq!([url.user, url.password, url.database].map(Option::unwrap), ["ann", "pw", "shop"], "{text}");
    }

    for demand in [
        "useSSL=true",
        "sslMode=VERIFY_IDENTITY",
        "ssl-mode=REQUIRED",
        "sslaccept=strict",
        "sslaccept=accept_invalid_certs",
        "useSSL=false&sslMode=REQUIRED",
    ] {
        assert!(parse(&format!("mysql://localhost/shop?{demand}")).unwrap().unwrap().tls.is_some(), "{demand}");
    }

    let trust = |text: &str| parse(text).map(|url| std::mem::discriminant(&url.unwrap().tls.unwrap().trust));
    for (text, mode) in [
        ("jdbc:postgresql:shop?ssl=true", "verify-full"),
        ("jdbc:postgresql:shop?ssl=true&sslmode=require", "require"),
        ("postgres://localhost/shop?sslmode=verify-full&ssl=true", "verify-full"),
    ] {
        assert_eq!(trust(text), trust(&format!("postgres://localhost/shop?sslmode={mode}")), "{text}");
    }

    for rest in ["localhost/shop?sslidentity=a.p12", "localhost/shop?pgbouncer=true", "ann:12?secret@localhost/shop"] {
        for scheme in ["postgres", "mysql"] {
            assert!(!parse(&format!("{scheme}://{rest}")).unwrap_err().contains("secret"));
        }
    }
}

#[test]
fn a_socket_is_reached_on_mysql() {
    let Some(database) = Database::mysql() else { return };
    let url = format!("mysql2://root@/test?socket={}", database.connect().run("SELECT @@socket")[0]);
    Ending::of(&mut causet(&["--database", &url, "--scratch=test", "--clean"])).expect(0, "no run has left anything");
}

fn every_ending_restores_the_database(database: &Database) {
    let application = twins::start(database, Workers::Many, &["counter_mutex"]);
    let mut sql = database.connect();
    let first_state = sql.dump();
    let of_database = |url: &str, name: &str, option: &str| {
        Ending::of(&mut causet(&["--app", &application.url(), "--database", url, "--scratch", name, option]))
    };

    of_database(&database.url, "other", "-q").expect(2, &format!("which is \"{}\"", database.name));
    of_database(&database.restricted_url, database.name, "-q").expect(2, "nothing was changed, because the ");
    Ending::of(database.provoke(&application).args(["--", "false"])).expect(1, "the command failed");
    assert!(application.seen().is_empty());
    assert_eq!(sql.dump(), first_state);

    // A second request of the pair waits for the mutex, so the first one is held for a while.
    let is_holding = match database.dialect {
        Dialect::Postgres => "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted",
        Dialect::Mysql => "SELECT count(*) FROM information_schema.PROCESSLIST WHERE STATE = 'User lock'",
    };
    for name in ["INT", "KILL"] {
        let mut recorder = Recorder::start(&mut database.provoke(&application));
        recorder.send("POST /counter_mutex/1", "");
        of_database(&database.url, database.name, "--clean").expect(2, "another `causet provoke`");

        recorder.press_enter();
        until("a request is held", || {
            sql.number(is_holding).unwrap() > 0 || recorder.child.try_wait().unwrap().is_some()
        });
        assert!(recorder.child.try_wait().unwrap().is_none(), "{}", recorder.finish().expect(130, "").out);
        signal(name, recorder.child.id());
        let ending = recorder.finish();

        if name == "KILL" {
            until("the request is released", || sql.number(is_holding).unwrap() == 0);
            sql.run("UPDATE counter_mutex_item SET n = 7");
            of_database(&database.url, database.name, "-q").expect(2, "add --clean");
            of_database(&database.url, database.name, "--clean").expect(0, "restored the database");
        } else {
            ending.expect(130, "1 not tried");
        }
        assert_eq!(sql.dump(), first_state, "after SIG{name}");
    }
}

#[test]
fn endings_on_postgres() {
    Database::postgres().iter().for_each(every_ending_restores_the_database);
}

#[test]
fn endings_on_mysql() {
    Database::mysql().iter().for_each(every_ending_restores_the_database);
}

#[test]
fn nothing_is_replayed_unless_a_request_wrote() {
    let Some(database) = Database::postgres() else { return };
    let mut sql = database.connect();
    sql.run("CREATE TABLE fixture (n int)");
    let first_state = sql.dump();
    let application = Application::start(&database, Workers::Many, |_, _, _| Ok(Reply::Status(200)));

    let recorder = Recorder::start(&mut database.provoke(&application));
    sql.run("INSERT INTO fixture VALUES (1)");
    recorder.send("POST /pay", "");

    // What could not be undone is refused.
    for statement in [
        "DROP TABLE fixture",
        "ALTER TABLE fixture ADD m int",
        "ALTER TABLE fixture RENAME TO other",
        "CREATE INDEX ON fixture (n)",
        "CREATE TABLE new (n int)",
        "TRUNCATE causet_provoke.kept",
    ] {
        assert!(sql.rows(statement).unwrap_err().message.contains("`causet provoke`"), "{statement}");
    }
    sql.run("CREATE TABLE IF NOT EXISTS fixture (n int); CREATE TEMPORARY TABLE own (n int); DROP TABLE own");

    recorder.finish().expect(4, "none of 1 request wrote");
    assert_eq!(application.seen().len(), 1);
    assert_eq!(sql.dump(), first_state);
}

#[test]
fn a_request_that_outlasts_the_recording_is_undone() {
    let Some(database) = Database::postgres() else { return };
    let mut sql = database.connect();
    sql.run("CREATE TABLE payment (n int)");
    let first_state = sql.dump();
    let application = Application::start(&database, Workers::Many, |sql, _, _| {
        sql.rows("SELECT pg_sleep(2)")?;
        sql.rows("INSERT INTO payment VALUES (1)").and(Ok(Reply::Status(200)))
    });

    let recorder = Recorder::start(&mut database.provoke(&application));
    let mut client = recorder.connect();
    client.write_all(b"POST /pay HTTP/1.1\r\nHost: shop\r\n\r\n").unwrap();
    until("the request has arrived", || !application.seen().is_empty());
    signal("INT", recorder.child.id());

    recorder.finish().expect(130, "");
    let is_at_work = "SELECT count(*) FROM pg_stat_activity WHERE state = 'active' AND pid <> pg_backend_pid()";
    until("the request has ended", || sql.number(is_at_work).unwrap() == 0);
    assert_eq!(sql.dump(), first_state);
}

#[test]
fn the_owner_of_the_tables_needs_only_one_grant() {
    let Some(mut database) = Database::postgres() else { return };
    let mut superuser = database.connect();
    if superuser.number("SELECT current_setting('server_version_num')").unwrap() < 150_000 {
        return crate::public_data::skipped("the grant for session_replication_role needs PostgreSQL 15");
    }
    superuser.run("ALTER DATABASE postgres OWNER TO app");
    database.url = database.restricted_url.clone();
    let application = twins::start(&database, Workers::Many, &["counter_racy"]);
    let first_state = superuser.dump();

    Ending::of(&mut database.provoke(&application))
        .expect(2, "`GRANT SET ON PARAMETER session_replication_role TO app`");
    superuser.run("GRANT SET ON PARAMETER session_replication_role TO app");

    let recorder = Recorder::start(&mut database.provoke(&application));
    recorder.send("POST /counter_racy/1", "");
    recorder.finish().expect(1, "counter_racy_item.n is 2; one after the other it is 3");
    assert_eq!(superuser.dump(), first_state);
}

/// Runs `migration` during a recording, and expects the ending with `message`, and the first state.
fn migration_is_undone(database: &Database, migration: &[&str], code: i32, message: &str) {
    let mut sql = database.connect();
    let first_state = sql.dump();
    let application = Application::start(database, Workers::Many, |_, _, _| Ok(Reply::Status(200)));

    let recorder = Recorder::start(&mut database.provoke(&application));
    for statement in migration {
        sql.run(statement);
    }

    let ending = recorder.finish().expect(code, message);
    assert!(!format!("{}{}", ending.out, ending.notes).contains("except for"), "{}{}", ending.out, ending.notes);
    assert_eq!(sql.dump(), first_state);
}

const OLD_SCHEMA: [&str; 5] = [
    "CREATE TABLE item (id int PRIMARY KEY, n int, CONSTRAINT positive CHECK (n > 0))",
    "INSERT INTO item VALUES (1, 5), (2, 5)",
    "CREATE VIEW small AS SELECT id FROM item WHERE n < 9",
    "CREATE VIEW of_small AS SELECT id FROM small",
    "CREATE VIEW large AS SELECT id FROM item WHERE n > 9",
];
const NEW_VIEWS: [&str; 4] = [
    "DROP VIEW of_small, small",
    "CREATE VIEW added AS SELECT id FROM item",
    "CREATE VIEW of_added AS SELECT id FROM added",
    "CREATE OR REPLACE VIEW large AS SELECT id FROM of_added",
];
const NEW_TABLES: [&str; 4] = [
    "ALTER TABLE item DROP CONSTRAINT positive",
    "UPDATE item SET n = -id",
    "CREATE UNIQUE INDEX distinct_n ON item (n)",
    "CREATE TABLE part (id serial PRIMARY KEY, item int REFERENCES item (id))",
];

#[test]
fn the_schema_is_restored_on_postgres() {
    let Some(mut database) = Database::postgres() else { return };
    let mut superuser = database.connect();
    if superuser.number("SELECT current_setting('server_version_num')").unwrap() < 150_000 {
        return crate::public_data::skipped("the grant for session_replication_role needs PostgreSQL 15");
    }
    superuser.run("ALTER DATABASE postgres OWNER TO app; GRANT SET ON PARAMETER session_replication_role TO app");
    database.url = database.restricted_url.clone();
    let mut sql = database.connect();
    sql.run(&OLD_SCHEMA.join(";"));
    sql.run("CREATE FUNCTION fee() RETURNS int LANGUAGE sql AS 'SELECT 1'");

    let routines = "CREATE OR REPLACE FUNCTION fee() RETURNS int LANGUAGE sql AS 'SELECT 2';
        CREATE SCHEMA more; CREATE TYPE more.pair AS (a int, b int); CREATE SEQUENCE more.numbers;
        CREATE FUNCTION more.audit() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
        CREATE TRIGGER audit AFTER UPDATE ON item EXECUTE FUNCTION more.audit()";
    migration_is_undone(&database, &[&NEW_VIEWS[..], &[routines]].concat(), 4, "no request");
    migration_is_undone(&database, &NEW_TABLES, 2, "were disabled: part;");

    // The only copy of the rows stays.
    let application = Application::start(&database, Workers::Many, |_, _, _| Ok(Reply::Status(200)));
    let recorder = Recorder::start(&mut database.provoke(&application));
    sql.run("CREATE TABLE copy AS SELECT * FROM item; DROP TABLE item CASCADE");
    recorder.finish().expect(2, "except for changes to: the rows of item, ");
    assert_eq!(sql.run("SELECT count(*) FROM copy"), ["2"]);
}

#[test]
fn the_schema_is_restored_on_mysql() {
    let Some(database) = Database::mysql() else { return };
    let mut sql = database.connect();
    for statement in OLD_SCHEMA {
        sql.run(statement);
    }
    sql.run("CREATE FUNCTION fee() RETURNS int DETERMINISTIC RETURN 1");
    sql.run("CREATE TRIGGER doubling BEFORE INSERT ON item FOR EACH ROW SET NEW.n = 2 * NEW.n");

    let routines = [
        "DROP FUNCTION fee",
        "CREATE PROCEDURE nothing() DO 1",
        "CREATE TRIGGER tripling BEFORE INSERT ON item FOR EACH ROW SET NEW.n = 3 * NEW.n",
        "DELETE FROM item",
    ];
    migration_is_undone(&database, &[NEW_VIEWS, routines].concat(), 4, "no request");
    migration_is_undone(&database, &NEW_TABLES, 2, "were disabled: part;");
    migration_is_undone(&database, &["ALTER TABLE item ADD m int", "RENAME TABLE item TO other"], 2, "item, other");
}
