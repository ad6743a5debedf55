//! What protects a statement is compared through any edit, any version of the file, and any merge of it.

use crate::diff::by_test::{kinds_of, write};
use crate::kit::by_test::request;
use crate::kit::{Desk, Random, span_of};
use serde_json::json;

const FILE: &str = "causet-structure.txt";

/// A request with a statement for each protection.
const TRANSFER: &str = "200;SELECT name FROM users WHERE token = 1;SELECT theme FROM settings WHERE id = 1\
    ;SELECT total FROM invoices WHERE tenant = 1 AND year = 2\
    ;BEGIN ISOLATION LEVEL SERIALIZABLE;SELECT pg_advisory_xact_lock(1)\
    ;SELECT amount FROM wallets WHERE id = 1 FOR UPDATE;SELECT amount FROM wallets WHERE id = 2 FOR UPDATE\
    ;UPDATE wallets SET amount = 1 WHERE owner = 1 AND id = 1;UPDATE wallets SET amount = 2 WHERE owner = 2 AND id = 2\
    ;DELETE FROM holds WHERE wallet = 1 AND branch = 1;COMMIT";

/// Each replaces the first text by the second.
const REGRESSIONS: &[[&str; 2]] = &[
    ["tenant = 1 AND ", ""],
    ["tenant = 1 AND", "tenant = 1 OR"],
    ["tenant = 1", "(tenant = 1 OR tenant IS NULL)"],
    ["tenant = 1", "(tenant = 1 OR 1 = 1)"],
    ["tenant = 1", "tenant = COALESCE(1, tenant)"],
    ["tenant = 1", "tenant IS NOT NULL"],
    ["tenant = 1", "tenant <> 1"],
    ["year = 2", "year = 2 UNION SELECT total FROM invoices WHERE year = 3"],
    ["owner = 2 AND ", ""],
    [" AND branch = 1", ""],
    ["id = 1 FOR UPDATE", "id = 1"],
    ["id = 2 FOR UPDATE", "id = 2"],
    ["id = 2 FOR UPDATE", "id = 2 FOR SHARE"],
    [";SELECT pg_advisory_xact_lock(1)", ""],
    [" ISOLATION LEVEL SERIALIZABLE", ""],
    ["SERIALIZABLE", "REPEATABLE READ"],
    [";UPDATE wallets SET amount = 2", ";COMMIT;UPDATE wallets SET amount = 2"],
    [";DELETE", ";COMMIT;BEGIN ISOLATION LEVEL SERIALIZABLE;DELETE"],
    [";COMMIT", ""],
    [";COMMIT", ";ROLLBACK"],
];

const HARMLESS: &[[&str; 2]] = &[
    ["year = 2", "year = 2 AND archived = false"],
    ["year = 2", "year IN (2, 3)"],
    ["SELECT total", "SELECT number, total"],
    ["200;", "200;SELECT count(*) FROM invoices WHERE tenant = 1 AND year = 2;"],
    ["200;", "200;SELECT max(id) FROM wallets;"],
    ["200;", "200;BEGIN;SELECT id FROM outbox WHERE sent = false FOR UPDATE;DELETE FROM outbox;COMMIT;"],
    [";SELECT theme FROM settings WHERE id = 1", ""],
    [
        "users WHERE token = 1;SELECT theme FROM settings WHERE id = 1",
        "users u JOIN settings s ON s.id = u.s WHERE token = 1",
    ],
    [";DELETE FROM holds", ";INSERT INTO audit (a) VALUES (1);DELETE FROM holds"],
    [";DELETE FROM holds", ";SELECT id FROM rates FOR UPDATE;DELETE FROM holds"],
    ["SET amount", "SET version = version + 1, amount"],
    ["DELETE FROM holds", "UPDATE holds SET deleted = true"],
    ["wallet = 1", "wallet = 1 AND expires < 5"],
    ["holds", "reservations"],
];

#[test]
fn a_regression_with_any_harmless_edits_never_passes_and_those_alone_always_do() {
    let folder = &Desk::new();
    let tests = 0..4 * REGRESSIONS.len();
    write(folder.join("base"), tests.clone().map(|test| (test, TRANSFER)));
    folder.run("baseline structure base").exits(0);
    folder.run("gate base").exits(0).prints("720 statements in 80 requests compared");

    for seed in crate::sample::seeds(3, 100) {
        let mut random = Random::new(seed + 1);
        let mut edit = |mut text: String| {
            let chosen = HARMLESS.iter().filter(|_| random.below(4) == 0);
            chosen.for_each(|[from, to]| text = text.replace(from, to));
            text
        };
        let harmless = Vec::from_iter(tests.clone().map(|_| edit(TRANSFER.to_owned())));
        let regressions = REGRESSIONS.iter().cycle().take(tests.len());
        let worse = Vec::from_iter(regressions.map(|[from, to]| edit(TRANSFER.replace(from, to))));
        write(folder.join("harmless"), harmless.iter().map(String::as_str).enumerate());
        write(folder.join("worse"), worse.iter().map(String::as_str).enumerate());

        for command in ["gate", "diff --by-test --fail-on high base"] {
            folder.run(&format!("{command} harmless")).exits(0);
            let report = folder.run(&format!("{command} worse --json")).exits(1).stdout;
            for (test, text) in worse.iter().enumerate() {
                let kinds = kinds_of(&report, test);
                assert!(kinds.contains("lost") || kinds.contains("not-understood"), "seed {seed}: {text}");
            }
        }
    }
}

const STRICT: &str = "200;SELECT a FROM t WHERE id = 1 AND org = 2";
const LAX: &str = "200;SELECT a FROM t WHERE id = 1";

/// The request of a test, with an attribute on one of its spans.
fn marked(test: usize, text: &str, span: usize, [key, value]: [&str; 2]) -> String {
    let mut request = request(test, test, text);
    let attributes = span_of(&mut request, span)["attributes"].as_array_mut().unwrap();
    attributes.push(json!({"key": key, "value": {"stringValue": value}}));
    format!("{request}\n")
}

#[test]
fn a_merged_file_never_passes_and_only_a_run_of_its_tests_mends_it() {
    let folder = &Desk::new();
    write(folder.join("strict"), [(1, STRICT), (2, STRICT)]);
    write(folder.join("lax"), [(1, LAX), (2, STRICT)]);
    write(folder.join("other"), [(2, STRICT)]);
    let [theirs, ours] = ["lax", "strict"].map(|run| {
        folder.run(&format!("baseline structure {run}")).exits(0);
        folder.read(FILE)
    });
    let (one, other) = ours.lines().zip(theirs.lines()).find(|(one, other)| one != other).unwrap();

    for merged in [
        format!("{theirs}{ours}"),
        format!("<<<<<<< HEAD\n{ours}=======\n{theirs}>>>>>>> topic\n"),
        ours.replacen(one, &format!("{other}\n{one}"), 1),
        ours.replacen(
            one,
            &format!("<<<<<<< HEAD\n{other}\n||||||| base\n  1x SELECT t\n=======\n{one}\n>>>>>>> topic"),
            1,
        ),
    ] {
        folder.write(FILE, merged);
        folder.run("gate lax --json").exits(2).prints("conflict about test_1");
        folder.run("baseline structure other").exits(3);
        folder.run("baseline structure strict").exits(0);
        assert_eq!(folder.read(FILE), ours);
    }

    let doubled =
        "version 2\nhandler app GET /r1\nstatus 200\n1x SELECT t; where id, org\n1x SELECT t; where id\ntest 1 test_1";
    folder.write(FILE, doubled);
    write(folder.join("lax"), [(1, LAX)]);
    folder.run("gate lax").exits(3);
}

#[test]
fn sql_that_is_not_seen_withholds_the_pass_or_is_named() {
    let folder = &Desk::new();
    let driver = ["causet.unrecorded_drivers", "duckdb"];
    write(folder.join("none"), [(1, "200"), (2, "200")]);
    write(folder.join("all"), [(1, STRICT), (2, STRICT)]);
    folder.write("blind", marked(1, "200", 0, driver));
    folder.write("half", marked(1, "200", 0, driver) + &marked(2, STRICT, 0, driver));
    let diff = |code, runs| folder.run(&format!("diff {runs} --by-test --fail-on low")).exits(code).stdout;

    diff(0, "none none");
    diff(3, "all none");
    diff(3, "blind blind");
    diff(3, "all half");
    assert!(diff(0, "half half").lines().last().unwrap().contains("duckdb"));

    folder.write("causet.toml", "[run]\naccept-unrecorded-sql = true");
    assert!(diff(0, "blind blind").contains("duckdb"));
    diff(0, "all half");
    diff(3, "all none");
}

#[test]
fn neither_a_new_request_nor_a_new_path_hides_a_loss() {
    let folder = &Desk::new();
    let run = |file: &str, requests: &[[&str; 2]]| {
        let lines = requests
            .iter()
            .enumerate()
            .map(|(at, [path, text])| request(at, 1, text).to_string().replace("/r1", path) + "\n");
        folder.write(file, lines.collect::<String>() + &request(9, 2, STRICT).to_string());
    };
    run("base", &[["/t/maple", STRICT]]);

    for (code, text) in [(0, STRICT), (3, LAX)] {
        for requests in [
            &[["/t/cedar", text]][..],
            &[["/login", "200"], ["/t/maple", text]],
            &[["/t/maple", "403"], ["/t/maple", text]],
        ] {
            run("head", requests);
            folder.run("diff base head --by-test --fail-on low").exits(code);
        }
    }
}

#[test]
fn only_the_errors_that_the_same_test_had_are_accepted() {
    for (failed, text) in [(0, "503;SELECT a FROM t"), (1, "200;SELECT a FROM t")] {
        let folder = &Desk::new();
        folder.write("causet.toml", "[analyze]\nfail-on = \"low\"");
        for (file, test, healthy) in [("base", 1, 2), ("moved", 2, 1)] {
            let mut failing = request(0, test, text);
            span_of(&mut failing, failed)["status"] = json!({"code": 2});
            folder.write(file, format!("{failing}\n{}", request(1, healthy, "200;SELECT a FROM t")));
        }

        folder.run("gate base").exits(1).prints("`causet baseline structure base` accepts");
        folder.run("baseline structure base").exits(0);
        folder.run("gate base").exits(0);
        folder.run("gate moved").exits(1);
    }
}

#[test]
fn earlier_versions_are_compared_with_what_they_could_hold() {
    let folder = &Desk::new();
    let run = |text: &str| {
        let requests = [
            marked(1, &format!("{text};DELETE FROM raw"), 2, ["causet.recorded_since", "3"]),
            marked(2, text, 0, ["causet.earlier_route", "/notes/7"]),
            marked(3, text, 1, ["causet.db.lock", "update"]).replace("/r3", "/(?:(?P<v>a|b)/)?c/"),
        ];
        requests.concat()
    };
    folder.write("same", run(STRICT));
    folder.write("lax", run(LAX));
    let handlers = ["/r1", "/notes/{id}", "/(?:(?P<v>a|b)/)?***"].map(|route| format!("handler app GET {route}\n"));

    let entries = handlers.iter().map(|handler| format!("{handler}calls 1x postgresql SELECT t\n"));
    folder.write(FILE, format!("version 1\n{}", String::from_iter(entries)));
    let report = folder.run("gate same").exits(0).stdout;
    assert!(report.contains("newly visible") && !report.contains("not visited"), "{report}");

    let entries = (1..)
        .zip(handlers)
        .map(|(test, handler)| format!("{handler}status 200\n1x SELECT t; where id, org\ntest 1 test_{test}\n"));
    folder.write(FILE, format!("version 2\n{}", String::from_iter(entries)));
    write(folder.join("new"), [(4, STRICT)]);
    for _ in 0..2 {
        let report = folder.run("gate same").exits(0).stdout;
        for words in ["DELETE raw", "the lock of SELECT t", "GET /r2", "records version 3", "3 statements in 3"] {
            assert!(report.contains(words), "{words}: {report}");
        }
        let report = folder.run("gate lax --json").exits(1).stdout;
        assert!((1..4).all(|test| kinds_of(&report, test) == "lost-condition"), "{report}");

        // The tests that did not run keep their version.
        folder.run("baseline structure new").exits(0);
    }

    folder.run("baseline structure same").exits(0);
    assert!(!folder.run("gate same").exits(0).stdout.contains("version"));
    assert!(folder.read(FILE).contains("/(?:(?P<v>a|b)/)?c/\n"));
}

#[test]
fn on_sqlite_a_read_stays_in_the_transaction_that_writes_its_value_back() {
    let folder = &Desk::new();
    for (name, text) in [
        ("base", "200;BEGIN;SELECT a FROM t;UPDATE t SET a = 1;INSERT INTO u (b) VALUES (1);COMMIT"),
        ("early", "200;SELECT a FROM t;BEGIN;UPDATE t SET a = 1;INSERT INTO u (b) VALUES (1);COMMIT"),
        ("atomic", "200;SELECT a FROM t;BEGIN;UPDATE t SET a = a + 1;INSERT INTO u (b) VALUES (1);COMMIT"),
    ] {
        folder.write(name, request(1, 1, text).to_string().replace("postgresql", "sqlite"));
    }

    folder.run("baseline structure base").exits(0);
    folder.run("gate base").exits(0);
    folder.run("gate atomic").exits(0);
    folder.run("gate early").exits(1).prints("no longer runs SELECT t in the transaction");
}

#[test]
fn a_write_keeps_its_commit_and_a_read_keeps_begin_immediate() {
    const BASE: &str = "200;BEGIN IMMEDIATE;SELECT b FROM o;SELECT a FROM t;UPDATE t SET a = 1;COMMIT";
    let folder = &Desk::new();
    let record = |name: &str, text: &str| {
        folder.write(name, request(1, 1, text).to_string().replace("postgresql", "sqlite"));
    };
    record("base", BASE);
    folder.run("baseline structure base").exits(0);

    for (from, to, loss) in [
        (" IMMEDIATE", "", Some("no longer runs SELECT t under BEGIN IMMEDIATE")),
        ("IMMEDIATE", "DEFERRED", Some("under BEGIN IMMEDIATE")),
        (";COMMIT", "", Some("no longer commits UPDATE t")),
        ("COMMIT", "ROLLBACK", Some("no longer commits UPDATE t")),
        ("IMMEDIATE", "exclusive transaction", None),
        ("BEGIN IMMEDIATE;SELECT b FROM o", "SELECT b FROM o;BEGIN IMMEDIATE", None),
        (" IMMEDIATE;SELECT b FROM o;SELECT a FROM t;UPDATE t SET a = 1", ";UPDATE t SET a = a + 1", None),
        (BASE, "409;BEGIN IMMEDIATE;SELECT b FROM o;SELECT a FROM t;UPDATE t SET a = 1;ROLLBACK", None),
    ] {
        record("head", &BASE.replace(from, to));
        for command in ["gate head", "diff base head --by-test --fail-on high"] {
            folder.run(command).exits(if loss.is_some() { 1 } else { 0 }).prints(loss.unwrap_or_default());
        }
    }
}

#[test]
fn a_file_without_commits_passes_unchanged_code_and_says_what_it_lacks() {
    let folder = &Desk::new();
    let dry_run = "200;BEGIN IMMEDIATE;SELECT a FROM t;DELETE FROM t;ROLLBACK";
    write(folder.join("same"), [(1, dry_run), (2, "200;BEGIN;DELETE FROM t;COMMIT")]);
    folder.run("baseline structure same").exits(0);
    assert!(!folder.run("gate same").exits(0).stdout.contains("newly visible"));

    let present = folder.read(FILE);
    let earlier = present.replace("; immediate", "").replace("; uncommitted", "").replace("; commits", "");
    folder.write(FILE, earlier);
    let report = folder.run("gate same --json").exits(0).prints("not compared: BEGIN IMMEDIATE").stdout;
    assert!(!report.contains("other transactions"), "{report}");

    folder.run("baseline structure same").exits(0);
    assert_eq!(folder.read(FILE), present);
}
