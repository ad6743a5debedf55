//! Schemas that resist a restore: it succeeds all the same, or the first change that it could not undo is rejected.

use super::application::{Application, Reply, Workers};
use super::undo::own_dump;
use super::{Database, Ending, Recorder, causet};

/// Records one request whose body is SQL. Causet connects with `url`, and the application with all rights.
fn provoke(database: &Database, url: &str, statements: &str) -> Ending {
    let application = Application::start(database, Workers::Many, |sql, request, _| {
        request.body.split_terminator(';').try_for_each(|each| sql.rows(each).map(drop)).and(Ok(Reply::Status(200)))
    });
    let mut command = causet(&["--app", &application.url(), "--database", url, "--scratch", database.name]);
    let first_state = own_dump(database);

    let recorder = Recorder::start(command.arg("--wait-for-jobs=0s").current_dir(&application.home));
    recorder.send("POST /run", statements);
    let ending = recorder.finish();
    assert_eq!(own_dump(database), first_state, "{}{}", ending.out, ending.notes);
    ending
}

#[test]
fn on_postgres() {
    let Some(database) = Database::postgres() else { return };
    let mut sql = database.connect();
    if sql.number("SELECT current_setting('server_version_num')").unwrap() < 150_000 {
        return crate::public_data::skipped("the grant for session_replication_role needs PostgreSQL 15");
    }
    sql.run(
        "ALTER DATABASE postgres OWNER TO app; GRANT SET ON PARAMETER session_replication_role TO app; SET ROLE app;
        CREATE DOMAIN price AS int; CREATE TABLE legacy (price price, n int); INSERT INTO legacy VALUES (-1, 0);
        ALTER DOMAIN price ADD CHECK (VALUE > 0) NOT VALID;
        SET shop.tenant = 1; CREATE TABLE own (tenant text CHECK (tenant = current_setting('shop.tenant')));
        INSERT INTO own VALUES ('1');
        CREATE TABLE stock (n int); INSERT INTO stock VALUES (-1), (1); ALTER TABLE stock ADD CHECK (n > 0) NOT VALID;
        CREATE TABLE audit (n int); REVOKE UPDATE, DELETE, TRUNCATE ON audit FROM app",
    );
    let (superuser, owner) = (&database.url, &database.restricted_url);

    provoke(&database, superuser, "DELETE FROM legacy; DELETE FROM own; DELETE FROM stock").expect(0, "1 serializable");
    provoke(&database, owner, "DELETE FROM legacy; DELETE FROM stock WHERE n > 0; INSERT INTO audit VALUES (1)")
        .expect(0, "1 serializable");
    provoke(&database, owner, "DELETE FROM legacy; TRUNCATE own")
        .expect(2, "could not be undone: the constraint own_tenant_check on own rejects the old row");
}

#[test]
fn on_mysql() {
    let Some(database) = Database::mysql() else { return };
    let mut sql = database.connect();
    for statement in [
        "CREATE TABLE customer (id int PRIMARY KEY)",
        "CREATE TABLE invoice (id int PRIMARY KEY, customer int, FOREIGN KEY (customer) REFERENCES customer (id) ON DELETE CASCADE)",
        "CREATE TABLE audit (n int)",
        "CREATE DATABASE archive",
        "CREATE TABLE archive.scan (invoice int, FOREIGN KEY (invoice) REFERENCES test.invoice (id) ON DELETE CASCADE)",
        "INSERT INTO customer VALUES (1), (2)",
        "INSERT INTO invoice VALUES (1, 1), (2, 2)",
        "INSERT INTO archive.scan VALUES (1)",
        "CREATE USER keeper@'127.0.0.1'",
        "GRANT ALL ON `causet_provoke%`.* TO keeper@'127.0.0.1'",
        "GRANT SELECT, INSERT, UPDATE, TRIGGER ON test.* TO keeper@'127.0.0.1'",
        "GRANT DELETE ON test.invoice TO keeper@'127.0.0.1'",
    ] {
        sql.run(statement);
    }

    provoke(&database, &database.url, "DELETE FROM customer WHERE id = 2").expect(0, "1 serializable");
    provoke(&database, &database.url, "DELETE FROM customer").expect(2, "cascades to archive.scan");
    assert_eq!(sql.run("SELECT * FROM archive.scan"), ["1"]);

    let keeper = database.url.replace("owner@", "keeper@");
    provoke(&database, &keeper, "DELETE FROM invoice WHERE id = 2; INSERT INTO audit VALUES (1)")
        .expect(2, "needs DELETE on audit");
}
