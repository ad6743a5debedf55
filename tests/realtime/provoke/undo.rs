//! The undo log on random schemas and writes: each replay finds the rows that its request found, and in the end all is as it was.

use super::application::{Application, Reply, Sql, Workers};
use super::{Database, Dialect, Recorder};
use crate::kit::{Draws, Random};
use crate::probe::servers::program;
use causet_platform::database::DatabaseUrl;
use std::collections::BTreeMap;
use std::process::Command;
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

/// A type, followed by its awkward values.
type ColumnType = &'static [&'static str];

const POSTGRES_TYPES: &[ColumnType] = &[
    &["float8", "'-0'", "'NaN'", "'-Infinity'", "5e-324", "0.1::float8 + 0.2"],
    &["numeric", "1.500", "'NaN'", "1e40"],
    &["timestamptz", "'infinity'", "'0044-03-15 12:00 BC'", "'2024-10-27 02:30:00.000001+02'"],
    &["interval", "'-1 mon 30 days'", "'24 hours'"],
    &["bytea", "''", "'\\x005c22'"],
    &["jsonb", "'null'", "'{\"a\": [1.0, \"\\\\\"]}'"],
    &["int[]", "'{}'", "'[0:0][1:2]={{1,NULL}}'"],
    &["char(3)", "''", "' ('"],
    &["numrange", "'empty'", "'(,1.0]'"],
    &["tsvector", "''", "'a:1B b'"],
    &["varbit", "''", "'001'"],
    &["money", "-1234.5"],
    &["aclitem", "'app=r/admin'"],
];
const MYSQL_TYPES: &[ColumnType] = &[
    &["float", "16777217", "1.17549435e-38", "0.1"],
    &["double", "1.7976931348623157e308", "0.1e0 + 0.2e0"],
    &["decimal(40, 20)", "-0.00000000000000000001", "1.5"],
    &["bigint unsigned", "18446744073709551615", "0"],
    &["timestamp(3) NULL", "'0000-00-00'", "'2024-10-27 02:30:00.001'"],
    &["datetime", "'0000-00-00'", "'2024-00-00'"],
    &["time(6)", "'-838:59:58.5'"],
    &["year", "0", "2155"],
    &["bit(64)", "0", "18446744073709551615"],
    &["blob", "''", "0x00ff27"],
    &["binary(3)", "''", "0x20"],
    &["mediumtext CHARACTER SET latin1", "0x80e9", "'-'"],
    &["text CHARACTER SET utf16", "'😀'", "' '"],
    &["set('a', '1')", "''", "3"],
    &["enum('2', '1')", "1", "2"],
    &["json", "'null'", "'{\"b\": 1.0,  \"a\": []}'"],
    &["geometry", "POINT(0.1, 2)"],
];

/// The output of the database's own program for dumps, in which bytes that are no UTF-8 are escaped.
pub(super) fn dump_text(database: &Database) -> String {
    let output = match database.dialect {
        Dialect::Postgres => Command::new(program("postgres", "pg_dump").unwrap()).arg(&database.url).output(),
        Dialect::Mysql => Command::new(program("mysql", "mysqldump").unwrap())
            .args(["--no-defaults", "-h127.0.0.1", "-uowner", "--max-allowed-packet=1G", "--skip-extended-insert"])
            .args(["--hex-blob", "--skip-comments", "--routines", "--loose-set-gtid-purged=OFF", database.name])
            .arg(format!("-P{}", DatabaseUrl::parse(&database.url, None).unwrap().port))
            .output(),
    };
    let output = output.unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    output
        .stdout
        .utf8_chunks()
        .flat_map(|chunk| [chunk.valid().to_owned(), chunk.invalid().escape_ascii().to_string()])
        .collect()
}

/// The lines of the dump, without the order of rows, the positions of sequences, and the random key of `pg_dump`.
pub(super) fn own_dump(database: &Database) -> Vec<String> {
    let mut lines = Vec::new();
    for line in
        dump_text(database).lines().filter(|line| !line.contains("pg_catalog.setval(") && !line.contains("restrict "))
    {
        lines.push(line.split(' ').filter(|word| !word.starts_with("AUTO_INCREMENT=")).collect::<Vec<_>>().join(" "));
    }
    lines.sort();
    lines
}

#[derive(Clone)]
struct RandomWrites {
    random: Random,
    dialect: Dialect,
    /// The columns of the tables `random_0` and so on, after `n`.
    random_tables: Vec<Vec<ColumnType>>,
}

impl RandomWrites {
    fn create_random_tables(&mut self, sql: &mut Sql) {
        let types = if self.dialect == Dialect::Postgres { POSTGRES_TYPES } else { MYSQL_TYPES };
        for table in 0..3 {
            let columns: Vec<ColumnType> =
                (0..=self.random.index(9)).map(|_| types[self.random.index(types.len())]).collect();
            let declared: Vec<String> =
                columns.iter().enumerate().map(|(at, column)| format!("c{at} {}", column[0])).collect();
            let key = ["", "PRIMARY KEY", "UNIQUE"][self.random.index(3)];
            sql.run(&format!("DROP TABLE IF EXISTS random_{table}"));
            sql.run(&format!("CREATE TABLE random_{table} (n int {key}, {})", declared.join(", ")));

            self.random_tables.push(columns);
            (0..6).for_each(|n| drop(sql.run(&self.random_insert(table, n))));
        }
    }

    fn value(&mut self, column: ColumnType) -> &'static str {
        match self.random.index(column.len()) {
            0 => "NULL",
            at => column[at],
        }
    }

    fn random_insert(&mut self, table: usize, n: usize) -> String {
        let values: Vec<&str> =
            self.random_tables[table].clone().into_iter().map(|column| self.value(column)).collect();
        format!("INSERT INTO random_{table} VALUES ({n}, {})", values.join(", "))
    }

    fn next_in_random_table(&mut self) -> String {
        let (table, n) = (self.random.index(self.random_tables.len()), self.random.index(10));
        let at = self.random.index(self.random_tables[table].len());
        match self.random.index(20) {
            0..8 => self.random_insert(table, n),
            8..15 => {
                format!("UPDATE random_{table} SET c{at} = {} WHERE n < {n}", self.value(self.random_tables[table][at]))
            }
            15..19 => format!("DELETE FROM random_{table} WHERE n = {n}"),
            _ => format!("TRUNCATE random_{table}"),
        }
    }

    /// A statement, which may violate a constraint.
    fn next(&mut self) -> String {
        let is_postgres = self.dialect == Dialect::Postgres;
        let tables = if is_postgres { POSTGRES_TABLES } else { MYSQL_TABLES };
        let table = tables[self.random.index(tables.len())];
        let (n, text) = (self.random.index(10), TEXTS[self.random.index(TEXTS.len())]);

        match self.random.index(20) {
            0..6 => format!("INSERT INTO {table} (n, text) VALUES ({n}, {text}), ({}, {text})", self.random.index(10)),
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
        for _ in 0..statements {
            drop(sql.rows(&self.next()));
            drop(sql.rows(&self.next_in_random_table()));
        }
    }
}

/// Records requests, before each of which `fixture` runs. Both get the number of the request.
fn each_moment_is_restored(
    database: &Database,
    requests: u64,
    mut fixture: impl FnMut(u64),
    handler: impl Fn(&mut Sql, u64) + Send + Sync + 'static,
) {
    let first_state = [database.connect().dump(), own_dump(database)].concat();

    // By request: the rows that it found, each time that it came.
    let found: Arc<Mutex<BTreeMap<u64, Vec<Vec<String>>>>> = Arc::default();
    let observer = Mutex::new(database.connect());
    let noted = Arc::clone(&found);
    let application = Application::start(database, Workers::Many, move |sql, request, _| {
        let number: u64 = request.body.parse().unwrap();
        let mut noted = noted.lock().unwrap();
        let visits = noted.entry(number).or_default();
        visits.push(observer.lock().unwrap().dump_rows());

        handler(sql, number);
        sql.rows(&format!("INSERT INTO audit VALUES (77, '{number}')"))?;
        // Another status than in the recording spares the search its pairs.
        Ok(Reply::Status(if visits.len() == 1 { 200 } else { 409 }))
    });

    let recorder = Recorder::start(&mut database.provoke(&application));
    for request in 0..requests {
        fixture(request);
        recorder.send("POST /write", &request.to_string());
    }
    recorder.finish().expect(3, &format!("{requests} not repeatable"));

    for (request, visits) in &*found.lock().unwrap() {
        assert_eq!(visits.len(), 2, "request {request}");
        assert_same_lines(&visits[0], &visits[1]);
    }
    assert_same_lines(&first_state, &[database.connect().dump(), own_dump(database)].concat());
}

/// A line may have megabytes, so only the beginning of the first difference is shown.
#[track_caller]
fn assert_same_lines(first: &[String], later: &[String]) {
    for (first, later) in first.iter().zip(later) {
        assert!(first == later, "{first:.300}\nhas become\n{later:.300}");
    }
    assert_eq!(first.len(), later.len());
}

fn large_values_are_restored(database: &Database) {
    let bytes: u64 = crate::sized(600_000, 20_000_000);
    let (types, cast) = match database.dialect {
        Dialect::Postgres => (["bytea", "text"], "::bytea"),
        Dialect::Mysql => (["longblob", "longtext"], ""),
    };
    if database.dialect == Dialect::Mysql {
        // A value fits into a packet, but its digits do not.
        database.connect().run(&format!("SET GLOBAL max_allowed_packet = {}", bytes * 3 / 2));
    }

    let mut sql = database.connect();
    sql.run("CREATE TABLE audit (n int, text text)");
    sql.run(&format!("CREATE TABLE file (id int PRIMARY KEY, n int, bytes {}, text {})", types[0], types[1]));
    sql.run(&format!(
        "INSERT INTO file VALUES (1, 0, repeat('x', {bytes}){cast}, NULL), (2, 0, NULL, repeat('é', {}))",
        bytes / 2
    ));

    each_moment_is_restored(database, 4, drop, move |sql, request| {
        sql.run(&match request {
            0 => "UPDATE file SET n = 1 WHERE id = 1".to_owned(),
            1 => format!("UPDATE file SET text = repeat('y', {bytes}) WHERE id = 2"),
            2 => "DELETE FROM file WHERE id = 2".to_owned(),
            _ => "TRUNCATE file".to_owned(),
        });
    });
}

fn seed_is_undone(database: &Database, seed: u64) {
    println!("seed {seed}");
    let mut fixtures = database.connect();
    let mut writes = RandomWrites { random: Random::new(seed), dialect: database.dialect, random_tables: Vec::new() };
    writes.create_random_tables(&mut fixtures);
    writes.apply(&mut fixtures, 30);

    let schema = writes.clone();
    each_moment_is_restored(
        database,
        20,
        |request| writes.apply(&mut fixtures, request as usize % 4),
        move |sql, request| RandomWrites { random: Random::new(seed * 1000 + request), ..schema.clone() }.apply(sql, 4),
    );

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
    if database.dialect == Dialect::Mysql {
        // MySQL's default forbids zero dates.
        sql.run("SET GLOBAL sql_mode = 'STRICT_TRANS_TABLES'");
    }
    (1..=crate::sized(2, 20)).for_each(|seed| seed_is_undone(database, seed));
}

#[test]
fn large_values_on_postgres() {
    Database::postgres().iter().for_each(large_values_are_restored);
}

#[test]
fn large_values_on_mysql() {
    Database::mysql().iter().for_each(large_values_are_restored);
}

#[test]
fn on_postgres() {
    Database::postgres().iter().for_each(random_writes_are_undone);
}

#[test]
fn on_mysql() {
    Database::mysql().iter().for_each(random_writes_are_undone);
}
