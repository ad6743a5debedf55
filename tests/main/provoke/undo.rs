//! The undo log on random writes: each replay finds the rows that its request found, and in the end all is as it was.

use super::application::{Application, Reply, Sql, Workers};
use super::{Database, Dialect, Recorder};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

const POSTGRES_SCHEMA: &[&str] = &[
    "CREATE SCHEMA \"other schema\"",
    "CREATE TABLE parent (id serial PRIMARY KEY, n int, text text, double int GENERATED ALWAYS AS (n * 2) STORED,
        real real DEFAULT random(), at timestamptz DEFAULT clock_timestamp(), span interval DEFAULT '-1 day 2 hours',
        bytes bytea DEFAULT '\\x00ff', json json DEFAULT '{\"b\": 1,  \"a\": null}', list text[] DEFAULT '[2:3]={a,NULL}')",
    "CREATE TABLE child (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, n int, text text,
        parent int REFERENCES parent ON DELETE CASCADE ON UPDATE CASCADE, sibling int REFERENCES child ON DELETE SET NULL)",
    "CREATE TABLE \"other schema\".\"line'; DROP TABLE \"\"parent\"\" --%s\" (n int, gone int, text text, point point DEFAULT '1,2')",
    "ALTER TABLE \"other schema\".\"line'; DROP TABLE \"\"parent\"\" --%s\" DROP gone",
    "CREATE TABLE line (n int UNIQUE DEFERRABLE, text text)",
    "CREATE TABLE parted (n int, text text) PARTITION BY RANGE (n)",
    "CREATE TABLE low PARTITION OF parted FOR VALUES FROM (MINVALUE) TO (5)",
    "CREATE TABLE high (text text, n int)",
    "ALTER TABLE parted ATTACH PARTITION high DEFAULT",
    "CREATE TABLE audit (n int, text text)",
    "CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        INSERT INTO audit VALUES (NEW.n, NEW.text); NEW.text = NEW.text || '!'; RETURN NEW; END $$",
    "CREATE TRIGGER audit BEFORE INSERT ON child FOR EACH ROW EXECUTE FUNCTION audit()",
];
const POSTGRES_TABLES: &[&str] = &[
    "parent",
    "child",
    "\"other schema\".\"line'; DROP TABLE \"\"parent\"\" --%s\"",
    "line",
    "parted",
    "high",
    "audit",
];

const MYSQL_SCHEMA: &[&str] = &[
    "CREATE TABLE parent (id serial PRIMARY KEY, n int, text text, twice int AS (n * 2) STORED, ratio float DEFAULT 0.12345678,
        at timestamp(6) DEFAULT now(6) ON UPDATE now(6), bytes varbinary(9) DEFAULT 0x00ff, bits bit(3) DEFAULT 5,
        latin varchar(9) CHARACTER SET latin1 DEFAULT 'é', choice enum('a', 'b') DEFAULT 'b')",
    "CREATE TABLE child (id serial PRIMARY KEY, n int, text text, parent bigint unsigned, sibling bigint unsigned,
        FOREIGN KEY (parent) REFERENCES parent (id) ON DELETE CASCADE ON UPDATE CASCADE,
        FOREIGN KEY (sibling) REFERENCES child (id) ON DELETE SET NULL)",
    "CREATE TABLE `line'; DROP TABLE ``parent`` --` (n int, text text)",
    "CREATE TABLE line (n int PRIMARY KEY, text text)",
    "CREATE TABLE parted (n int, text text) PARTITION BY HASH (n) PARTITIONS 2",
    "CREATE TABLE audit (n int, text text)",
    "CREATE TRIGGER audit BEFORE INSERT ON child FOR EACH ROW
        BEGIN INSERT INTO audit VALUES (NEW.n, NEW.text); SET NEW.text = CONCAT(NEW.text, '''!'); END",
    "CREATE TRIGGER second BEFORE INSERT ON child FOR EACH ROW SET NEW.text = CONCAT(NEW.text, '?')",
];
const MYSQL_TABLES: &[&str] = &["parent", "child", "`line'; DROP TABLE ``parent`` --`", "line", "parted", "audit"];

const TEXTS: &[&str] = &["NULL", "''", "'a'", "'A '", "'it''s, \"(so)\"'", "'\\\\ é\n😀'", "'NULL'"];

struct RandomWrites {
    state: u64,
    dialect: Dialect,
}

impl RandomWrites {
    fn below(&mut self, bound: usize) -> usize {
        self.state = self.state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.state >> 33) as usize % bound
    }

    /// A statement, which may violate a constraint.
    fn next(&mut self) -> String {
        let is_postgres = self.dialect == Dialect::Postgres;
        let tables = if is_postgres { POSTGRES_TABLES } else { MYSQL_TABLES };
        let table = tables[self.below(tables.len())];
        let (n, text) = (self.below(10), TEXTS[self.below(TEXTS.len())]);

        match self.below(20) {
            0..6 => format!("INSERT INTO {table} (n, text) VALUES ({n}, {text}), ({}, {text})", self.below(10)),
            6..9 => format!("INSERT INTO child (n, text, parent) SELECT {n}, {text}, id FROM parent"),
            9 => format!(
                "UPDATE child SET sibling = (SELECT id FROM (SELECT min(id) AS id FROM child) AS first) WHERE n > {n}"
            ),
            10..13 => format!("UPDATE {table} SET n = 9 - n, text = {text} WHERE n <= {n}"),
            13 => format!("UPDATE parent SET id = id + 1000 WHERE n = {n}"),
            14..17 => format!("DELETE FROM {table} WHERE n % 3 = {}", n % 3),
            17 if is_postgres => format!("TRUNCATE {table} RESTART IDENTITY CASCADE"),
            17 => format!("TRUNCATE {table}"),
            18 if is_postgres => {
                format!(
                    "ALTER TABLE {table} DISABLE TRIGGER ALL; DELETE FROM {table} WHERE n = {n}; ALTER TABLE {table} ENABLE TRIGGER ALL"
                )
            }
            18 => format!("REPLACE INTO parent (id, n) SELECT id, n FROM (SELECT * FROM parent WHERE n > {n}) AS old"),
            _ if is_postgres => {
                format!("SET TimeZone = 'UTC+{n}'; SET DateStyle = German; SET extra_float_digits = -{n}")
            }
            _ => format!("SET time_zone = '+0{n}:00'"),
        }
    }

    fn apply(&mut self, sql: &mut Sql, statements: usize) {
        (0..statements).for_each(|_| drop(sql.rows(&self.next())));
    }
}

fn each_moment_is_restored(database: &Database, seed: u64) {
    const REQUESTS: usize = 20;
    let dialect = database.dialect;
    let mut fixtures = database.connect();
    let mut writes = RandomWrites { state: seed, dialect };
    writes.apply(&mut fixtures, 30);
    let first_state = database.connect().dump();

    // By request: the rows that it found, each time that it came.
    let found: Arc<Mutex<BTreeMap<u64, Vec<Vec<String>>>>> = Arc::default();
    let observer = Mutex::new(database.connect());
    let noted = Arc::clone(&found);
    let application = Application::start(database, Workers::Many, move |sql, request, _| {
        let state: u64 = request.body.parse().unwrap();
        let mut noted = noted.lock().unwrap();
        let visits = noted.entry(state).or_default();
        visits.push(observer.lock().unwrap().dump_rows());

        RandomWrites { state, dialect }.apply(sql, 4);
        sql.rows(&format!("INSERT INTO audit VALUES (77, '{state}')"))?;
        // Another status than in the recording spares the search its pairs.
        Ok(Reply::Status(if visits.len() == 1 { 200 } else { 409 }))
    });

    let recorder = Recorder::start(&mut database.provoke(&application));
    for request in 0..REQUESTS {
        writes.apply(&mut fixtures, request % 4);
        recorder.send("POST /write", &(seed * 1000 + request as u64).to_string());
    }
    recorder.finish().expect(3, &format!("{REQUESTS} not repeatable"));

    for (request, visits) in &*found.lock().unwrap() {
        assert_eq!(visits.len(), 2, "request {request}");
        assert_eq!(visits[0], visits[1], "request {request}");
    }
    assert_eq!(database.connect().dump(), first_state, "seed {seed}");

    // A sequence that a fixture has restarted must not hand out the id of a restored row.
    let highest = fixtures.number("SELECT coalesce(max(id), 0) FROM child").unwrap();
    fixtures.run("INSERT INTO child (n) VALUES (99)");
    assert!(fixtures.number("SELECT id FROM child WHERE n = 99").unwrap() > highest);
    fixtures.run("DELETE FROM child WHERE n = 99");
}

fn random_writes_are_undone(database: &Database) {
    let mut sql = database.connect();
    for statement in if database.dialect == Dialect::Postgres { POSTGRES_SCHEMA } else { MYSQL_SCHEMA } {
        sql.run(statement);
    }
    (1..=crate::sized(2, 20)).for_each(|seed| each_moment_is_restored(database, seed));
}

#[test]
fn on_postgres() {
    Database::postgres().iter().for_each(random_writes_are_undone);
}

#[test]
fn on_mysql() {
    Database::mysql().iter().for_each(random_writes_are_undone);
}
