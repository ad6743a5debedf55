//! Each test is compared with itself: changes for the worse fail, and nothing else does.

use crate::kit::by_test::request;
use crate::kit::{Desk, Draws, Random};
use serde_json::{Value, json};
use std::fs;
use std::path::PathBuf;

/// The kinds of changes, and a request before and after: its status, and its statements.
const EDITS: &[(&str, &str, &str)] = &[
    // Changes for the worse.
    ("lost-condition", "404;SELECT a FROM t WHERE id = 1 AND org = 2", "200;SELECT a FROM public.t WHERE id = 1"),
    ("lost-condition", "200;DELETE FROM t WHERE id = 1 AND (org = 2 OR open)", "500;DELETE FROM t WHERE id = 1"),
    ("lost-condition", "200;SELECT t.a FROM t JOIN o ON o.id = t.o WHERE o.owner = 1", "200;SELECT t.a FROM t"),
    ("lost-condition", "200;SELECT t.a FROM t WHERE t.o = 1", "200;SELECT t.a FROM t, o WHERE o.id = 1"),
    ("lost-refusal", "403", "200;SELECT a FROM t"),
    ("lost-refusal", "302", "200"),
    ("lost-lock", "200;SELECT a FROM t FOR UPDATE;UPDATE t SET a = 1", "200;SELECT a FROM t;UPDATE t SET a = 1"),
    ("lost-lock", "200;SELECT pg_advisory_xact_lock(1);UPDATE t SET a = 1", "200;UPDATE t SET a = 1"),
    ("lost-transaction", "200;BEGIN;DELETE FROM t;DELETE FROM u;COMMIT", "200;DELETE FROM t;DELETE FROM u"),
    (
        "lost-transaction",
        "200;BEGIN;DELETE FROM t;DELETE FROM u;COMMIT",
        "200;BEGIN;DELETE FROM t;COMMIT;BEGIN;DELETE FROM u;COMMIT",
    ),
    (
        "whole-row",
        "200;SELECT id, a, b, c FROM t;UPDATE t SET a = 1 WHERE id = 1",
        "200;SELECT id, a, b, c FROM t;UPDATE t SET a = 1, b = 1, c = 1 WHERE id = 1",
    ),
    (
        "repeated",
        "200;SELECT a FROM l WHERE id IN (1, 2)",
        "200;SELECT a FROM l WHERE id = 1;SELECT a FROM l WHERE id = 2",
    ),
    ("lost-condition", "200;SELECT EXISTS (SELECT 1 FROM t WHERE org = 2)", "200;SELECT EXISTS (SELECT 1 FROM t)"),
    (
        "lost-condition",
        "200;SELECT t.a FROM t JOIN o ON o.id = t.o AND o.org = t.org",
        "200;SELECT t.a FROM t JOIN o ON o.id = t.o",
    ),
    (
        "lost-condition",
        "200;SELECT t.a FROM t JOIN o ON o.id = t.o AND o.org = 1",
        "200;SELECT t.a FROM t LEFT JOIN o ON o.id = t.o AND o.org = 1",
    ),
    (
        "lost-condition",
        "200;SELECT a FROM t WHERE id = 1 AND org = 2;SELECT a FROM t WHERE id = 2 AND org = 2",
        "200;SELECT a FROM t WHERE id IN (1, 2)",
    ),
    (
        "lost-lock",
        "200;BEGIN;SELECT 1 FROM o FOR UPDATE;SELECT a FROM t;DELETE FROM t;COMMIT",
        "200;BEGIN;SELECT a FROM t;SELECT 1 FROM o FOR UPDATE;DELETE FROM t;COMMIT",
    ),
    (
        "lost-condition",
        "200;DELETE FROM t WHERE id = 1 AND EXISTS (SELECT 1 FROM m WHERE m.t = t.id AND m.u = 1)",
        "200;DELETE FROM t WHERE id = 1 AND EXISTS (SELECT 1 FROM m WHERE m.u = 1)",
    ),
    (
        "lost-lock",
        "200;BEGIN;SELECT b FROM o;SELECT a FROM t FOR UPDATE;UPDATE t SET a = 1;COMMIT",
        "200;BEGIN;SELECT o.b, t.a FROM o JOIN t ON t.id = o.t;UPDATE t SET a = 1;COMMIT",
    ),
    (
        "lost-lock",
        "200;BEGIN;SELECT a FROM t FOR UPDATE;UPDATE t SET a = 1;UPDATE u SET b = 1;COMMIT",
        "200;BEGIN;SELECT a FROM t;UPDATE t SET a = a + 1;UPDATE u SET b = 1;COMMIT",
    ),
    (
        "lost-transaction",
        "200;BEGIN ISOLATION LEVEL SERIALIZABLE;SELECT b FROM o;UPDATE t SET a = 1 WHERE a < 5;COMMIT",
        "200;BEGIN;SELECT b FROM o;UPDATE t SET a = a + 1 WHERE a < 5;COMMIT",
    ),
    (
        "lost-condition",
        "200;SELECT t.a FROM t JOIN o ON o.id = t.o AND o.org = t.org JOIN p ON p.id = t.p AND p.org = t.org",
        "200;SELECT t.a FROM t JOIN o ON o.id = t.o AND o.org = t.org JOIN p ON p.id = t.p",
    ),
    // Changes that can't be judged.
    ("not-understood", "200;SELECT a FROM t WHERE id = 1", "200;SELECT a FROM t WHERE slug = 1"),
    (
        "not-understood",
        "200;BEGIN;SELECT a FROM t FOR UPDATE;UPDATE t SET a = 1;COMMIT",
        "200;BEGIN;SELECT a FROM t;UPDATE t SET a = 1 WHERE version = 1;COMMIT",
    ),
    (
        "not-understood",
        "200;SELECT a FROM o WHERE id = 1 AND org = 2;SELECT a FROM t WHERE o = 1",
        "200;SELECT t.a FROM t JOIN o ON o.id = t.o WHERE o.id = 1",
    ),
    ("not-understood", "200;CALL list(1, 2)", "200;CALL list(1)"),
    (
        "not-understood",
        "200;SELECT t.a, o.b FROM t JOIN p ON p.id = t.p LEFT JOIN o ON o.t = t.id AND o.org = 1",
        "200;SELECT t.a, o.b FROM t LEFT JOIN o ON o.t = t.id",
    ),
    (
        "not-understood",
        "200;DELETE FROM t WHERE id = 1 AND org = 2",
        "200;UPDATE t SET deleted = true WHERE id = 1 USING TIMEOUT 5",
    ),
    // Harmless changes that resemble the first ones.
    ("other", "200;SELECT a FROM t WHERE org = 1 OR open", "200;SELECT a FROM t WHERE org = 1"),
    (
        "other",
        "200;SELECT a FROM t WHERE org = 1",
        "200;SELECT a FROM t WHERE (org = 1 AND a = 1) OR (org = 1 AND b = 1)",
    ),
    (
        "other",
        "200;SELECT id FROM o WHERE org = 2;SELECT a FROM t WHERE o = 1",
        "200;SELECT t.a FROM t JOIN o ON o.id = t.o WHERE o.org = 2",
    ),
    (
        "other",
        "200;SELECT t.a FROM t JOIN o ON o.id = t.o WHERE o.org = 2",
        "200;SELECT id FROM o WHERE org = 2;SELECT a FROM t WHERE o = 1",
    ),
    ("other", "200;SELECT a FROM t WHERE id = 1;SELECT a FROM t WHERE id = 2", "200;SELECT a FROM t"),
    ("other", "200;SELECT a FROM t", "200;SELECT a FROM t;SELECT count(*) FROM t"),
    ("other", "200;BEGIN;SELECT a FROM t FOR UPDATE;UPDATE t SET a = 1;COMMIT", "200;UPDATE t SET a = a + 1"),
    (
        "other",
        "200;SELECT id, a FROM t;UPDATE t SET a = 1 WHERE id = 1",
        "200;SELECT id, a, b, c FROM t;UPDATE t SET a = 1, b = 1, c = 1 WHERE id = 1",
    ),
    ("other", "200;UPDATE t SET a = 1", "200;UPDATE t SET a = 1, changed = now()"),
    (
        "other",
        "200;BEGIN;SELECT a FROM t FOR UPDATE;UPDATE t SET a = 1;COMMIT",
        "200;UPDATE t SET a = a + 1;SELECT a FROM t",
    ),
    ("other", "200;SELECT a FROM t;SELECT a FROM t", "200;SELECT a FROM v;SELECT a FROM v"),
    ("other", "500", "200;SELECT a FROM t;SELECT a FROM t"),
    ("", "200;SELECT t.a, (SELECT 1 FROM u WHERE u.b = 1) FROM t JOIN o ON o.id = t.o", "200;SELECT t.a FROM t"),
    // Edits of statements with several joins or writes.
    (
        "not-understood",
        "200;BEGIN;SELECT a FROM t FOR UPDATE;UPDATE t SET a = 1;INSERT INTO u (b) VALUES (1);COMMIT",
        "200;BEGIN;SELECT a FROM t;UPDATE t SET a = a + 1;INSERT INTO u (b) VALUES (1);COMMIT",
    ),
    (
        "lost-condition",
        "200;SELECT t.a FROM t JOIN o ON o.id = t.o AND o.org = t.org JOIN p ON p.id = o.p AND p.org = o.org JOIN q ON q.id = p.q AND q.org = p.org",
        "200;SELECT t.a FROM t JOIN o ON o.id = t.o AND o.org = t.org JOIN p ON p.id = o.p JOIN q ON q.id = p.q AND q.org = p.org",
    ),
    (
        "not-understood",
        "200;SELECT t.a, o.b FROM t LEFT JOIN o ON o.t = t.id AND o.org = 1 LEFT JOIN p ON p.id = o.p",
        "200;SELECT t.a, o.b FROM t LEFT JOIN o ON o.t = t.id",
    ),
    (
        "other",
        "200;BEGIN;SELECT a FROM t FOR UPDATE;UPDATE t SET a = 1;UPDATE u SET b = b + 1;COMMIT",
        "200;BEGIN;UPDATE t SET a = a + 1;UPDATE u SET b = b + 1;COMMIT",
    ),
];

pub(crate) fn write<'a>(path: PathBuf, tests: impl IntoIterator<Item = (usize, &'a str)>) {
    let lines =
        tests.into_iter().enumerate().map(|(position, (test, text))| request(position, test, text).to_string() + "\n");
    fs::write(path, lines.collect::<String>()).unwrap();
}

pub(crate) fn kinds_of(report: &str, test: usize) -> String {
    let report: Value = serde_json::from_str(report).unwrap();
    let changes = report["test_changes"].as_array().unwrap().iter();
    let own = changes.filter(|change| change["tests"].as_array().unwrap().contains(&json!(format!("test_{test}"))));
    let mut kinds: Vec<&str> = own.map(|change| change["kind"].as_str().unwrap()).collect();
    kinds.dedup();
    kinds.join(" ")
}

#[test]
fn each_edit_has_its_kind_in_any_selection_and_order_also_through_the_file() {
    let folder = &Desk::new();
    folder.write("causet.toml", "");
    write(folder.join("base"), EDITS.iter().map(|edit| edit.1).enumerate());
    folder.run("baseline structure base --no-config").exits(0);

    for seed in 0..crate::sized(6, 200) {
        let mut random = Random::new(seed + 1);
        let mut tests: Vec<usize> =
            (0..EDITS.len()).filter(|test| seed == 0 || *test == 0 || random.below(3) > 0).collect();
        tests.sort_by_cached_key(|_| random.below(1000));
        let is_edited: Vec<bool> = EDITS
            .iter()
            .map(|edit| seed == 0 || (seed % 2 == 0 || edit.0 == "other") && random.below(2) == 0)
            .collect();
        let requests = tests.iter().map(|&test| (test, if is_edited[test] { EDITS[test].2 } else { EDITS[test].1 }));
        write(folder.join("head"), requests.chain([(99, "200;SELECT a FROM n;SELECT a FROM n")]));

        let expected: Vec<&str> = tests.iter().map(|&test| if is_edited[test] { EDITS[test].0 } else { "" }).collect();
        let is_worse = expected.iter().any(|kind| !["", "other", "not-understood"].contains(kind));
        let code = if is_worse { 1 } else { 3 * i32::from(expected.contains(&"not-understood")) };
        for command in ["diff base head --by-test --fail-on medium --json", "gate head --json"] {
            let report = folder.run(command).exits(code).stdout;
            for (&test, kind) in tests.iter().zip(&expected) {
                assert_eq!(kinds_of(&report, test), *kind, "{command}, seed {seed}: {:?}", EDITS[test]);
            }
        }
    }
}

#[test]
fn a_change_is_annotated_and_can_be_accepted_without_a_configuration() {
    let folder = &Desk::new();
    write(folder.join("base"), [(40, EDITS[0].1)]);
    write(folder.join("head"), [(40, EDITS[0].2)]);
    write(folder.join("other"), [(7, "200")]);
    folder.run("baseline structure base").exits(0);

    folder.run("gate head").exits(1).prints("✗ views.py:41  GET /r40 no longer filters t by org  test_40\n");
    let annotations = folder.run("gate head --report github").exits(1).stdout;
    assert!(annotations.starts_with("::error file=views.py,line=41,") && annotations.matches("::error").count() == 1);
    folder.run("gate other").exits(3).prints("nothing could be compared");
    folder.run("diff base head").exits(0).prints("--by-test");
    folder.run("diff base head --by-test").exits(0).prints("! views.py:41");

    folder.run("baseline structure head").exits(0);
    folder.run("gate head").exits(0);
}

#[test]
fn a_cache_is_filled_by_whichever_test_comes_first() {
    let folder = &Desk::new();
    let filling = "200;SELECT a FROM types WHERE id = 1;SELECT a FROM types WHERE id = 2";
    write(folder.join("base"), [(1, filling), (2, "200")]);
    write(folder.join("alone"), [(2, filling)]);
    write(folder.join("uncached"), [(1, filling), (2, filling)]);

    folder.run("diff base alone --by-test --fail-on low").exits(0);
    folder.run("diff base uncached --by-test --fail-on low").exits(1);

    // What the tests that did not run have read is no allowance for a loop.
    write(folder.join("lookups"), (1..5).map(|test| (test, "200;SELECT a FROM types WHERE id = 1")));
    folder.run("diff lookups alone --by-test --fail-on low").exits(1);

    // If few of them read, the spans can't tell.
    write(
        folder.join("few"),
        (1..9).map(|test| (test, if test > 5 { "200;SELECT a FROM types WHERE id = 1" } else { "200" })),
    );
    folder.run("diff few alone --by-test --fail-on low").exits(3).prints("run all tests");
}

#[test]
fn any_order_of_tests_that_share_a_cache_passes_and_no_selection_is_violated() {
    let folder = &Desk::new();
    for seed in crate::sample::seeds(8, 200) {
        let mut random = Random::new(seed + 1);
        let needs: Vec<Vec<_>> = (0..12).map(|test| (0..=test).map(|_| random.below(6)).collect()).collect();
        let run = |file: &str, tests: &[usize]| {
            let mut cached = std::collections::BTreeSet::new();
            let requests = Vec::from_iter(tests.iter().map(|&test| {
                let missed = needs[test].iter().filter(|id| cached.insert(**id));
                missed.fold("200".to_owned(), |request, id| format!("{request};SELECT a FROM types WHERE id = {id}"))
            }));
            write(folder.join(file), tests.iter().copied().zip(requests.iter().map(String::as_str)));
        };

        let mut tests = Vec::from_iter(0..needs.len());
        run("base", &tests);
        tests.sort_by_cached_key(|_| random.below(1000));
        run("head", &tests);
        folder.run("diff base head --by-test --fail-on low").exits(0);
        run("head", &tests[random.index(12)..]);
        assert!(!folder.run("diff base head --by-test --json").exits(0).stdout.contains(r#""repeated""#), "{seed}");
    }
}

#[test]
fn a_form_that_is_no_longer_refused_fails_although_its_test_follows_another_redirect() {
    let folder = &Desk::new();
    for (file, form, target) in [("base", "302", "GET /login"), ("head", "302;DELETE FROM t", "GET /list")] {
        let form = request(0, 1, form).to_string().replace("GET", "POST");
        let page = request(1, 1, "200").to_string().replace("GET /r1", target);
        folder.write(file, format!("{form}\n{page}\n"));
    }
    assert_eq!(
        kinds_of(&folder.run("diff base head --by-test --fail-on high --json").exits(1).stdout, 1),
        "lost-refusal"
    );
}

#[test]
fn a_request_that_middleware_refused_is_paired_with_the_route_that_it_now_reaches() {
    let folder = &Desk::new();
    let run = |file: &str, name: &str, status: &str| {
        let allowed = request(0, 1, "200").to_string().replace("/r1", "/loans/:id");
        let other = request(1, 1, status).to_string().replace("/r1", name);
        folder.write(file, format!("{allowed}\n{other}\n"));
    };
    run("head", "/loans/:id", "200");

    for (path, code) in [("/loans/7", 1), ("/loans/abc", 1), ("/readers/7", 0), ("/loans/7/notes", 0)] {
        run("base", path, "401");
        folder.run("diff base head --by-test --fail-on high").exits(code);
    }
}

#[test]
fn tests_that_differ_only_in_a_masked_query_stay_apart() {
    let folder = &Desk::new();
    let case = |position, token: &str, status| {
        request(position, 1, status).to_string().replace("test_1", &format!("test[http://app/?token={token}]"))
    };
    folder.write("base", format!("{}\n{}\n", case(0, "right", "200"), case(1, "stolen", "403")));
    folder.write("head", case(0, "stolen", "200"));
    assert!(!folder.run("diff base head --by-test --fail-on high").exits(1).stdout.contains("stolen"));
}
