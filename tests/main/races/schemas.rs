//! The unique keys of dumps and migrations.

use super::{Span, store};
use crate::kit::Desk;
use causet_pipeline::{Context, Inputs, RaceOptions, races};
use causet_traces::statements::{DatabaseSchema, Statements};
use std::fs;

/// A script that gives `t.k` a unique key, and one that takes it away.
const MIGRATIONS: &[[&str; 2]] = &[
    ["CREATE TABLE t (a interval, k text UNIQUE)", "ALTER TABLE t DROP CONSTRAINT IF EXISTS t_k_key"],
    ["CREATE TABLE `t` (`k` char(9) BINARY, UNIQUE KEY `i` (`k`(5)) USING BTREE)", "DROP INDEX i ON t"],
    ["CREATE TABLE t (k int, PRIMARY KEY (k ASC))", "ALTER TABLE t ADD a int, DROP PRIMARY KEY"],
    ["CREATE TABLE [t] ([k] int CONSTRAINT c UNIQUE)", "ALTER TABLE t RENAME COLUMN k TO old"],
    ["CREATE TABLE t (k int UNIQUE)", "CREATE TABLE new (k int); DROP TABLE t; ALTER TABLE new RENAME TO t"],
    ["CREATE TABLE u (j int UNIQUE); RENAME TABLE u TO t; ALTER TABLE t CHANGE j k int", "ALTER TABLE t DROP k"],
    [
        "CREATE UNIQUE INDEX i ON ONLY public.t USING btree (lower((k)::text))",
        "ALTER INDEX i RENAME TO j; DROP INDEX j",
    ],
    ["CREATE UNIQUE INDEX ON t (k) WHERE (gone IS NULL)", "DROP INDEX t_k_idx; CREATE UNIQUE INDEX ON t (k) WHERE a"],
    [
        "CREATE UNIQUE INDEX i ON t (k); ALTER TABLE t ADD CONSTRAINT c UNIQUE USING INDEX i",
        "ALTER TABLE t DROP CONSTRAINT c",
    ],
    ["CREATE TABLE app.t (k int UNIQUE)", "DROP TABLE t"],
    ["CREATE TABLE t (k int UNIQUE)", "ALTER TABLE t DROP k; CREATE TABLE IF NOT EXISTS t (k int UNIQUE)"],
    ["CREATE TABLE archive.t (k int, UNIQUE NULLS NOT DISTINCT (k))", "CREATE TABLE public.t (k int)"],
    ["COPY t FROM stdin;\nit's\n\\.\nALTER TABLE t ADD UNIQUE (k);\n-- +goose Down\nDROP TABLE t", "DROP TABLE u, t"],
];

pub(super) fn keys_of(script: &str) -> DatabaseSchema {
    let mut keys = DatabaseSchema::default();
    assert!(keys.apply(script).is_empty(), "{script}");
    keys
}

fn has_key(keys: &DatabaseSchema) -> bool {
    let store = store(&[Span::statement(0, 0, "postgresql", "SELECT 1 FROM t WHERE k = 1 AND gone IS NULL")]);
    let check = Statements::new(&store).read(store.span(0)).unwrap();
    check.template.table_uses().all(|used| keys.admit_one_row(used))
}

#[test]
fn keys_come_and_go() {
    for [creation, removal] in MIGRATIONS {
        let mut keys = keys_of(creation);
        assert!(has_key(&keys), "{creation}");
        assert!(keys.apply(removal).is_empty() && !has_key(&keys), "{removal}");
    }
}

#[test]
fn the_way_down_in_the_same_file_is_not_applied() {
    let (create, drop) = ("CREATE UNIQUE INDEX i ON t (k);", "DROP INDEX IF EXISTS i;");
    for [up, down] in [
        ["-- +goose Up", "-- +goose Down"],
        ["-- migrate:up", "-- migrate:down transaction:false"],
        ["-- +migrate Up", "-- +migrate Down"],
        ["-- Up Migration", "-- Down Migration"],
        ["  --up migration", "---- DOWN   MIGRATION ----"],
        ["-- !Ups", "-- !Downs"],
        ["# --- !Ups", "# --- !Downs"],
    ] {
        assert!(has_key(&keys_of(&format!("{up}\n{create}\n{down}\n{drop}"))), "{down}");
        assert!(has_key(&keys_of(&format!("{down}\n{drop}\n{up}\n{create}"))), "{down} first");
    }
    assert!(has_key(&keys_of(&format!("{create}\n---- create above / drop below ----\n{drop}"))));
    assert!(!has_key(&keys_of(&format!("{create}\n-- Down migrations are in another directory.\n{drop}"))));
}

#[test]
fn a_damaged_statement_is_named_and_costs_no_other_key() {
    let dump = "\\restrict abc\nCREATE TABLE a (id int);\nCREATE UNIQUE INDEX ON;\nCREATE TABLE t (k int UNIQUE)";
    for line_end in ["\n", "\r\n", "\r"] {
        let mut keys = DatabaseSchema::default();
        assert_eq!(keys.apply(&dump.replace('\n', line_end)), [3]);
        assert!(has_key(&keys));
    }

    for script in MIGRATIONS.as_flattened() {
        for end in 0..script.len() {
            let mut keys = DatabaseSchema::default();
            keys.apply(&script[..end]);
            assert!(keys.apply("CREATE TABLE t (k int UNIQUE)").is_empty() && has_key(&keys));
        }
    }
}

#[test]
fn a_folder_is_applied_in_the_order_of_its_versions() {
    let folder = Desk::new();
    fs::create_dir_all(folder.join("10_drop")).unwrap();
    let mut options = RaceOptions::default();
    (options.predict, options.schema) = (true, Some(folder.to_path_buf()));

    for (file, script, predictions) in [
        ("models.sql", "class Member(Model): pass", None),
        ("9_key.up.sql", "CREATE UNIQUE INDEX i ON members (email)", Some(0)),
        ("10_drop/down.sql", "DROP INDEX i", Some(0)),
        ("10_drop/up.sql", "DROP INDEX i", Some(1)),
    ] {
        folder.write(file, script);
        let report =
            races(&Inputs::new(["testdata/cases/races/transactions/insert.jsonl"]), &options, &Context::default());
        assert_eq!(report.races.map(|races| races.len()), predictions, "{file}");
    }
}

#[test]
fn a_definition_goes_on_after_lines_that_look_like_statements() {
    for body in ["SELECT id,\n comment,\n copy FROM t", "$$ DROP TABLE x;\nCREATE TEMP TABLE x AS SELECT FROM t; $$"] {
        let schema = keys_of(&format!("CREATE VIEW v AS {body};\nCREATE TABLE u (k int);"));
        assert_eq!(["t", "u"].map(|table| schema.connects("v", table)), [true, false], "{body}");
    }
}

#[test]
fn deep_nesting_and_many_intervals_are_read_and_other_languages_define_nothing() {
    let nested = format!("CREATE UNIQUE INDEX i ON t ({}k{})", "abs(".repeat(200), ")".repeat(200));
    let intervals = format!("CREATE TABLE t ({}k int UNIQUE)", "a interval NOT NULL, ".repeat(20));
    let scripts = [&*nested, &intervals, "class User(Model): pass"];
    assert_eq!(scripts.map(|script| keys_of(script).is_empty()), [false, false, true]);
}
