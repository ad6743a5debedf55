//! What the undo log does not cover: large objects are put back, and any other change ends the run with an error.

use super::Database;
use super::verified::record;

const COUNTER: &str = "CREATE TABLE a (id int PRIMARY KEY, n int); INSERT INTO a VALUES (1, 1)";
const STOPPED: &str = "can't be undone between replays: ";

#[test]
fn large_objects_are_restored_and_not_replayed() {
    let Some(database) = Database::postgres() else { return };
    database.connect().run(&format!(
        "{COUNTER}; SELECT lo_from_bytea(70001, 'one'), lo_from_bytea(70002, 'two'); COMMENT ON LARGE OBJECT 70001 IS 'it''s one';
        ALTER LARGE OBJECT 70001 OWNER TO app; GRANT SELECT ON LARGE OBJECT 70001 TO PUBLIC"
    ));
    let state = || {
        database.connect().run(
            "SELECT concat(oid, lomowner, lomacl, obj_description(oid, 'pg_largeobject'), lo_get(oid))
            FROM pg_largeobject_metadata ORDER BY oid",
        )
    };
    let first_state = state();

    for request in [
        &["UPDATE a SET n = n + 1", "SELECT lo_unlink(70001)"],
        &["UPDATE a SET n = n + 1", "SELECT lo_put(70002, 3, 'more')"],
        &["UPDATE a SET n = n + 1", "SELECT lo_from_bytea(0, 'new')"],
    ] {
        let recorder = record(&database, request);
        recorder.send("POST /change", "");
        recorder.finish().expect(2, &format!("{STOPPED}large objects")).expect(2, "restored the database");
        assert_eq!(state(), first_state, "{request:?}");
    }
}

#[test]
fn only_a_change_beyond_the_log_stops_a_run_on_postgres() {
    let Some(database) = Database::postgres() else { return };
    database.connect().run(&format!(
        "{COUNTER}; CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM a; SELECT lo_from_bytea(0, 'text');
        CREATE MATERIALIZED VIEW later AS TABLE a WITH NO DATA; CREATE TABLE owned (n int); ALTER EXTENSION plpgsql ADD TABLE owned"
    ));
    let run = |request| {
        let recorder = record(&database, request);
        recorder.send("POST /use", "");
        recorder.finish()
    };

    assert!(!run(&["UPDATE a SET n = n + 1"]).expect(0, "1 serializable").notes.contains("not watched"));
    run(&["UPDATE a SET n = n + 1", "REFRESH MATERIALIZED VIEW total"])
        .expect(2, "not as it was; changes to these can't be undone: the materialized view total");
    // Only a replay gets this far, since the sequence stays advanced.
    database.connect().run("CREATE SEQUENCE calls");
    run(&["UPDATE a SET n = n + 1", "INSERT INTO owned SELECT 1 WHERE nextval('calls') > 1"])
        .expect(2, &format!("{STOPPED}the table owned of an extension"));
}

#[test]
fn a_change_to_another_database_stops_a_run_on_mysql() {
    let Some(database) = Database::mysql() else { return };
    for statement in COUNTER.split("; ").chain([
        "CREATE DATABASE other",
        "CREATE TABLE other.audit (n int)",
        "CREATE TRIGGER audit AFTER UPDATE ON a FOR EACH ROW INSERT INTO other.audit VALUES (NEW.n)",
    ]) {
        database.connect().run(statement);
    }

    let recorder = record(&database, &["UPDATE a SET n = n + 1"]);
    recorder.send("POST /use", "");
    recorder.finish().expect(2, &format!("{STOPPED}the table other.audit"));
    assert_eq!(database.connect().run("SELECT n FROM other.audit"), ["2"]);
}
