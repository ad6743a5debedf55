//! "Restored" is verified: what differs is named and keeps the log, and `--clean` always has a way out.

use super::application::{Application, Reply, Workers, spawn};
use super::undo::{dump_text, own_dump};
use super::{Database, Dialect, Ending, Recorder, causet};
use crate::kit::{Desk, until};
use crate::probe::servers::program;
use crate::signal;
use std::process::Command;
use std::sync::Arc;

const TWO_TABLES: [&str; 4] = [
    "CREATE TABLE a (id int PRIMARY KEY, n int)",
    "CREATE TABLE b (id int PRIMARY KEY, n int)",
    "INSERT INTO a VALUES (1, 1)",
    "INSERT INTO b VALUES (1, 1)",
];

fn run_all(database: &Database, statements: &[&str]) {
    let mut sql = database.connect();
    statements.iter().for_each(|statement| drop(sql.run(statement)));
}

/// Starts a recording of an application whose requests run these statements.
pub(super) fn record(database: &Database, request: &'static [&str]) -> Recorder {
    let application = Application::start(database, Workers::Many, move |sql, _, _| {
        request.iter().try_for_each(|statement| sql.rows(statement).map(drop)).and(Ok(Reply::Status(200)))
    });
    Recorder::start(&mut database.provoke(&application))
}

fn clean(database: &Database, options: &[&str]) -> Ending {
    Ending::of(causet(&["--database", &database.url, "--scratch", database.name, "--clean"]).args(options))
}

fn log_database(database: &Database) -> String {
    database.connect().run("SHOW DATABASES LIKE 'causet_provoke%'").remove(0)
}

fn a_difference_keeps_the_log(database: &Database) {
    run_all(database, &TWO_TABLES);
    let recorder = record(database, &[]);
    run_all(database, &["UPDATE a SET n = 2", "UPDATE b SET n = 2"]);

    // This stands for any fault by which the log loses a value.
    let damage = match database.dialect {
        Dialect::Postgres => {
            "UPDATE causet_provoke.pending SET image = '(1,)' WHERE root = 'a'::regclass AND count < 0".to_owned()
        }
        Dialect::Mysql => format!("UPDATE {}.copy_0 SET n = NULL", log_database(database)),
    };
    run_all(database, &[&damage]);

    let difference = "changes to: the rows of a (their checksum differs). The undo log is kept";
    assert!(!recorder.finish().expect(2, difference).notes.contains("restored the database"));
    assert_eq!(database.connect().run("SELECT n FROM b"), ["1"]);

    // Later work on what was restored stays.
    run_all(database, &["UPDATE b SET n = 3", "CREATE TABLE later AS SELECT 4 AS n"]);
    clean(database, &[]).expect(2, difference);
    assert_eq!(database.connect().run("SELECT b.n + later.n FROM b, later"), ["7"]);
    run_all(database, &["DROP TABLE later"]);

    let rows = database.connect().dump_rows();
    clean(database, &["--discard-log"]).expect(0, "changed no rows");
    assert_eq!(database.connect().dump_rows(), rows);
    assert!(!database.connect().dump().concat().contains("causet_provoke"));
}

fn the_log_of_other_tables_changes_nothing(database: &Database) {
    let recorder = record(database, &[]);
    run_all(database, &["DELETE FROM b"]);
    signal("KILL", recorder.child.id());
    recorder.finish();

    if database.dialect == Dialect::Postgres {
        let file = Desk::vacant("dump.sql");
        std::fs::write(&file, dump_text(database)).unwrap();
        run_all(database, &["DROP SCHEMA causet_provoke CASCADE", "DROP TABLE a, b"]);
        let mut psql = Command::new(program("postgres", "psql").unwrap());
        Ending::of(psql.args(["-X", "-v", "ON_ERROR_STOP=1", "-f"]).arg(&file).arg(&database.url)).expect(0, "");
    } else {
        run_all(database, &["DROP DATABASE test", "CREATE DATABASE test"]);
        run_all(database, &[&TWO_TABLES[..], &["CREATE TABLE newer AS SELECT 7 AS n"]].concat());
    }

    let mut sql = database.connect();
    let (state, rows) = (sql.dump(), sql.dump_rows());
    clean(database, &[]).expect(2, "does not belong to the present tables");
    assert_eq!(sql.dump(), state);

    clean(database, &["--discard-log"]).expect(0, "changed no rows");
    assert_eq!(sql.dump_rows(), rows);
    clean(database, &[]).expect(0, "no run has left anything");
}

#[test]
fn ways_out_on_postgres() {
    let Some(database) = Database::postgres() else { return };
    a_difference_keeps_the_log(&database);
    the_log_of_other_tables_changes_nothing(&database);

    let recorder = record(&database, &[]);
    run_all(&database, &["DROP SCHEMA causet_provoke CASCADE"]);
    recorder.finish().expect(2, "the undo log was dropped");
}

#[test]
fn ways_out_on_mysql() {
    let Some(database) = Database::mysql() else { return };
    a_difference_keeps_the_log(&database);
    the_log_of_other_tables_changes_nothing(&database);
}

#[test]
fn one_reloaded_table_stops_a_clean_on_mysql() {
    let Some(database) = Database::mysql() else { return };
    run_all(&database, &TWO_TABLES);
    let first_state = own_dump(&database);
    let recorder = record(&database, &[]);
    signal("KILL", recorder.child.id());
    recorder.finish();

    run_all(&database, &["DROP TABLE a", TWO_TABLES[0], "INSERT INTO a VALUES (7, 7)", "DELETE FROM b"]);
    let loaded = own_dump(&database);
    clean(&database, &[]).expect(2, "loaded from a dump: a.");
    assert_eq!(own_dump(&database), loaded);

    run_all(&database, &["DELETE FROM a"]);
    clean(&database, &[]).expect(0, "restored the database");
    assert_eq!(own_dump(&database), first_state);
}

#[test]
fn rules_that_bind_a_restore_on_postgres() {
    let Some(database) = Database::postgres() else { return };
    database.connect().run(
        "CREATE SCHEMA shop; SET search_path = public, shop; SET shop.is_open = on;
        CREATE FUNCTION shop.one() RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 1';
        CREATE FUNCTION shop.next(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1 + one()';
        CREATE TABLE item (id serial PRIMARY KEY, CHECK (coalesce(current_setting('shop.is_open', true), '') = 'on'));
        CREATE INDEX ON item (next(id));
        INSERT INTO item VALUES (50); SELECT setval('item_id_seq', 51, false);
        ALTER TABLE item ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON item USING (id > 0);
        CREATE TRIGGER same BEFORE UPDATE ON item FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
        CREATE TABLE event (tag text); CREATE PUBLICATION capture FOR ALL TABLES;
        CREATE FUNCTION note() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.event VALUES (TG_TAG); END';
        CREATE EVENT TRIGGER note ON ddl_command_end EXECUTE FUNCTION note()",
    );
    let first_state = own_dump(&database);

    let recorder = record(&database, &["INSERT INTO event VALUES ('sold')"]);
    database.connect().run(
        "SET search_path = public, shop; TRUNCATE item RESTART IDENTITY; ALTER POLICY own ON item USING (true);
        ALTER TABLE item DISABLE ROW LEVEL SECURITY, DISABLE TRIGGER same",
    );
    recorder.send("POST /sell", "");
    assert!(!recorder.finish().expect(0, "1 serializable").notes.contains("can't be undone"));
    assert_eq!(own_dump(&database), first_state);
    assert_eq!(database.connect().run("SELECT nextval('item_id_seq')"), ["51"]);

    let recorder = record(&database, &[]);
    database.connect().run("SELECT lo_from_bytea(0, 'text'); GRANT SELECT ON item TO app");
    recorder.finish().expect(2, "can't be undone: the grants, owner, comment or default of the table public.item");
    assert_eq!(database.connect().run("SELECT count(*) FROM pg_largeobject_metadata"), ["0"]);
}

#[test]
fn fixtures_from_dumps_on_mysql() {
    let Some(database) = Database::mysql() else { return };
    run_all(&database, &TWO_TABLES);
    run_all(
        &database,
        &[
            "SET NAMES utf8mb4",
            "CREATE TABLE odd (a int, b binary(2) DEFAULT 0xff01, e enum('😀', 'b'), FOREIGN KEY (a) REFERENCES a (id)) CHARSET utf8mb4",
            "INSERT INTO odd (a, e) VALUES (1, 1)",
            "CREATE DATABASE other",
            "CREATE TABLE other.audit (text text)",
            "SET NAMES latin1",
            "CREATE TRIGGER audit AFTER DELETE ON b FOR EACH ROW INSERT INTO other.audit VALUES ('café')",
        ],
    );
    let first_state = own_dump(&database);

    let recorder = record(&database, &["UPDATE b SET n = n + 1 WHERE id = 2"]);
    run_all(&database, &["LOCK TABLES b WRITE", "INSERT INTO b VALUES (2, 0)", "UNLOCK TABLES"]);
    recorder.send("POST /use", "");
    run_all(&database, &["LOCK TABLES b WRITE", "UPDATE b SET id = 3 WHERE id = 2", "UNLOCK TABLES"]);
    recorder.finish().expect(0, "1 serializable");

    let recorder = record(&database, &[]);
    run_all(&database, &["DROP TABLE odd"]);
    recorder.finish().expect(2, "restored the database");
    assert_eq!(own_dump(&database), first_state);

    let application = Application::start(&database, Workers::Many, |_, _, _| Ok(Reply::Status(200)));
    let notes =
        Ending::of(database.provoke(&application).args(["--", "true"])).expect(4, "no request came through").notes;
    assert!(!notes.contains("not watched"), "{notes}");
    assert_eq!(own_dump(&database), first_state);
}

#[test]
fn a_request_is_held_before_the_lock_of_its_row_on_mariadb() {
    const RECOUNT: [&str; 5] = [
        "BEGIN",
        "SELECT n FROM a FOR UPDATE",
        "INSERT INTO comment () VALUES ()",
        "SELECT COUNT(*) + 1 INTO @n FROM comment",
        "UPDATE a SET n = @n WHERE id = 1",
    ];
    let Some(database) = Database::mysql() else { return };
    if !database.connect().run("SELECT VERSION()")[0].contains("MariaDB") {
        return crate::public_data::skipped("MySQL holds a request only with the lock of its row");
    }
    run_all(&database, &[&TWO_TABLES[..], &["CREATE TABLE comment (id serial PRIMARY KEY)"]].concat());

    for (request, code, text) in
        [(&RECOUNT[2..], 1, "a.n is 2; one after the other it is 3"), (&RECOUNT[..], 0, "1 serializable")]
    {
        let recorder = record(&database, request);
        recorder.send("POST /comment", "");
        recorder.finish().expect(code, text);
    }
}

#[test]
fn the_last_restore_waits_for_jobs() {
    let Some(database) = Database::postgres() else { return };
    run_all(&database, &TWO_TABLES);
    let first_state = own_dump(&database);

    let url: Arc<str> = database.url.as_str().into();
    let jobs = Arc::downgrade(&url);
    let application = Application::start(&database, Workers::Many, move |_, _, _| {
        let url = Arc::clone(&url);
        spawn(move || drop(super::Sql::open(&url, Dialect::Postgres).run("SELECT pg_sleep(2); UPDATE a SET n = 2")));
        Ok(Reply::Status(200))
    });

    let arguments = ["--app", &application.url(), "--database", &database.url, "--scratch", database.name];
    let recorder = Recorder::start(causet(&arguments).current_dir(&application.home));
    recorder.send("POST /order", "");
    recorder.finish();
    until("the jobs have ended", || jobs.strong_count() == 1);
    assert_eq!(own_dump(&database), first_state);
}
