//! The schedules in `testdata/recordings/races/schedules.txt`, which describes its syntax.

use super::{Span, search};
use causet_report::outcome::{Answer, Coverage, Doubt, Race, Report};
use std::collections::BTreeSet;

fn spans(lines: &[&str]) -> Vec<Span> {
    let mut spans = Vec::new();
    for (requests, text) in lines.iter().filter_map(|line| line.split_once(": ")) {
        let (text, result) = text.split_once(" -> ").unwrap_or((text, ""));
        let (system, text) = text.strip_prefix("redis ").map_or(("postgresql", text), |command| ("redis", command));

        for trace in requests.bytes().map(|name| u64::from(name - b'A')) {
            let text = text.replace('#', &(trace + 1).to_string());
            let span =
                Span::statement(trace, 1 + 2 * spans.len() as u64, system, &text).with("db.postgresql.values", "[]");
            spans.push(Span { has_failed: result == "error", ..span.with("db.response.returned_rows", result) });
        }
    }

    let end = 2 * spans.len() as u64 + 1;
    let traces: BTreeSet<u64> = spans.iter().map(|span| span.trace).collect();
    spans.extend(traces.into_iter().map(|trace| Span::request(trace, 0, end)));
    spans
}

fn describe(race: &Race) -> String {
    let missing: String = race.missing.iter().map(|fact| format!(", {}", fact.id())).collect();
    format!("= {} {} {}{missing}", race.certainty.id(), race.kind.id(), race.object)
}

#[test]
fn each_schedule_has_its_races() {
    let file = std::fs::read_to_string("testdata/recordings/races/schedules.txt").unwrap();
    let mut wrong = Vec::new();
    for paragraph in file.split("\n\n").skip(1) {
        let (title, rest) = paragraph.split_once('\n').unwrap();
        let lines: Vec<&str> = rest.lines().collect();
        let keys = lines.iter().find_map(|line| line.strip_prefix("predict ")).map(super::schemas::keys_of);

        let (races, coverage) = search(&[&spans(&lines)], keys.as_ref());
        let is_observed = races.iter().any(|race| race.certainty.id() == "observed");
        assert!(!is_observed || causet_races::can_show_races(&super::store(&spans(&lines))), "{title}");

        let found: Vec<String> = races.iter().map(describe).collect();
        if !found.iter().eq(lines.iter().filter(|line| line.starts_with("= "))) || coverage.unparsed_statements > 0 {
            wrong.push(format!("{title}: {found:?} {:?}", coverage.unparsed));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn the_spans_of_an_orm_and_its_driver_are_one_statement() {
    let mut all = spans(&["AB: SELECT count(*) FROM t WHERE k = 1", "AB: INSERT INTO t (k) VALUES (1)"]);
    for at in 0..4 {
        let text = all[at].attributes[1].1.replace('1', "?");
        let outer = Span { id: all[at].id + 100, ..Span::statement(all[at].trace, all[at].start, "postgresql", &text) };
        all[at].parent = outer.id;
        all.push(outer);
    }

    let (races, coverage) = search(&[&all], None);
    assert_eq!((races.len(), coverage.statements, coverage.writes_without_parameters), (1, 4, 0));

    all.last_mut().unwrap().has_failed = true;
    assert_eq!(search(&[&all], None).0, []);
}

#[test]
fn two_names_of_one_database_hide_no_race() {
    let (observed, possible) = (Some("= observed lost-update t"), Some("= possible lost-update t, server"));
    for (system, names, expected) in [
        ("postgresql", ["shop", "shop|public"], observed),
        ("postgresql", ["shop|app", "shop|app"], observed),
        ("postgresql", ["shop", "shop|app"], possible),
        ("postgresql", ["shop", "shop.public"], possible),
        ("postgresql", ["", "shop|app"], possible),
        ("mssql", ["shop", "instance1|shop"], possible),
        ("postgresql", ["shop|a", "shop|b"], None),
        ("postgresql", ["shop", "blog|public"], None),
        ("postgresql", ["shop", "shop2"], None),
    ] {
        let mut all = spans(&["AB: SELECT n FROM t WHERE id = 1", "AB: UPDATE t SET n = # WHERE id = 1"]);
        for span in all.iter_mut().filter(|span| span.parent != 0) {
            let request = span.trace as usize;
            span.attributes[0].1 = system.to_owned();
            span.attributes.push((["db.name", "db.namespace"][request], names[request].to_owned()));
        }
        let (first, second): (Vec<Span>, Vec<Span>) = all.iter().cloned().partition(|span| span.trace == 0);

        for (races, _) in [search(&[&all], None), search(&[&second, &first], None)] {
            assert_eq!(Vec::from_iter(races.iter().map(describe)), Vec::from_iter(expected), "{names:?}");
        }
    }
}

#[test]
fn what_can_not_be_examined_is_counted_and_named() {
    let lines = [
        "AB: UPDATE t SET a = $1 WHERE id = $2",
        "A: redis SET ? ?",
        "AB: CALL pay('secret')",
        "A: SELECT a FROM t WHERE b = 'sec",
    ];
    let (races, coverage) = search(&[&spans(&lines)], None);

    assert_eq!(races, []);
    assert!(!causet_races::can_show_races(&super::store(&spans(&lines))));
    assert_eq!((coverage.writes_without_parameters, coverage.writes_without_keys, coverage.unparsed_writes), (2, 1, 2));
    let named: Vec<_> = coverage.unparsed.iter().map(|each| (&*each.statement, each.count)).collect();
    assert_eq!(named, [("CALL pay(?)", 2), ("SELECT a FROM t WHERE b = ?", 1)]);
}

#[test]
fn a_write_without_its_text_its_time_or_a_known_language_is_counted() {
    let write = Span::statement(0, 2, "postgresql", "DELETE FROM t");
    for (span, name) in [
        (Span::statement(0, 2, "postgresql", "").with("db.operation.name", "UPDATE"), "UPDATE"),
        (Span { end: 1, ..write }, "(without a start or an end) DELETE FROM t"),
        (Span::statement(0, 2, "etcd", "put token secret"), "put ? ?"),
    ] {
        let (_, coverage) = search(&[&[Span::request(0, 0, 9), span]], None);
        assert_eq!((coverage.unparsed_writes, &*coverage.unparsed[0].statement), (1, name));
    }
}

#[test]
fn the_remedy_is_no_lock_that_the_code_has() {
    let released = [
        "AB: BEGIN",
        "A: SELECT n FROM t WHERE id = 1 FOR UPDATE",
        "A: COMMIT",
        "B: SELECT n FROM t WHERE id = 1 FOR UPDATE",
        "B: COMMIT",
        "AB: UPDATE t SET n = # WHERE id = 1",
    ];
    let late = [
        "AB: BEGIN ISOLATION LEVEL REPEATABLE READ",
        "AB: SELECT name FROM users WHERE id = #",
        "A: SELECT id FROM parents WHERE id = 1 FOR UPDATE",
        "A: SELECT count(*) FROM t WHERE k = 1",
        "A: INSERT INTO t (k) VALUES (1)",
        "A: COMMIT",
        "B: SELECT id FROM parents WHERE id = 1 FOR UPDATE",
        "B: SELECT count(*) FROM t WHERE k = 1",
        "B: INSERT INTO t (k) VALUES (1)",
        "B: COMMIT",
    ];
    let unlocked = ["AB: SELECT n FROM t WHERE id = 1", "AB: UPDATE t SET n = # WHERE id = 1"];

    for (lines, remedy) in [
        (&released[..], "one transaction"),
        (&late, "READ COMMITTED, or SERIALIZABLE"),
        (&unlocked, "SELECT … FOR UPDATE"),
    ] {
        let (races, _) = search(&[&spans(lines)], None);
        assert!(
            matches!(&races[..], [race] if race.remedy.starts_with(remedy) && !race.depends_on_isolation),
            "{lines:?}: {races:#?}"
        );
    }
}

/// The verdict on some spans, with its open questions.
fn verdict(spans: &[Span]) -> (Option<Answer>, Vec<Doubt>) {
    let (races, coverage) = search(&[spans], None);
    let mut report = Report::new("races");
    report.set_races(races, coverage);

    let omissions = report.gate.iter().flat_map(|gate| &gate.coverage).flat_map(Coverage::omissions);
    (report.answer(), omissions.filter_map(|omission| omission.doubt).collect())
}

#[test]
fn a_presumed_rollback_is_unknown_only_if_a_commit_makes_a_race() {
    let failure = "B: INSERT INTO log (n) VALUES (1) -> error";
    let (read, write) = ("AB: SELECT n FROM t WHERE id = 1", "AB: UPDATE t SET n = # WHERE id = 1");
    let of_own_rows = ["AB: SELECT n FROM t WHERE id = #", "AB: UPDATE t SET n = 7 WHERE id = #", failure];

    for (lines, answer, doubts) in [
        (&[read, write, failure][..], Answer::Unknown, vec![Doubt::PresumedRollback]),
        (&of_own_rows, Answer::Holds, vec![]),
        (&["B: BEGIN", read, write, failure], Answer::Holds, vec![]),
    ] {
        // That attribute shows a driver that begins no transaction by itself.
        let mut all = spans(lines);
        all.iter_mut().for_each(|span| span.attributes.retain(|(key, _)| *key != "db.postgresql.values"));

        assert_eq!(search(&[&all], None).1.writes_presumed_rolled_back, 1, "{lines:?}");
        assert_eq!(verdict(&all), (Some(answer), doubts), "{lines:?}");
    }
}

#[test]
fn a_long_request_is_unknown_only_if_a_distant_read_is_contested() {
    let with_gap = |gap: usize, rival: &'static str| {
        let between = vec!["A: SELECT name FROM u WHERE id = 5"; gap];
        let start = ["A: SELECT n FROM t WHERE id = 1", rival];
        verdict(&spans(&[&start[..], &between, &["A: UPDATE t SET n = 1 WHERE id = 1"]].concat()))
    };
    let (same_row, other_row) = ("B: UPDATE t SET n = 2 WHERE id = 1", "B: UPDATE t SET n = 2 WHERE id = 2");

    assert_eq!(with_gap(999, same_row), (Some(Answer::Violated), vec![]));
    assert_eq!(with_gap(1_000, same_row), (Some(Answer::Unknown), vec![Doubt::LongRequest]));
    assert_eq!(with_gap(1_000, other_row), (Some(Answer::Holds), vec![]));
}
