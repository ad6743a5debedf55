//! Real servers are the oracle. Two small transactions run interleaved, and in both serial orders. Each value that they write
//! shows what they have read, so the rows tell whether the result is right.

use crate::kit::races::{Span, search};
use crate::provoke::application::Sql;
use crate::provoke::{Database, Dialect};
use causet_report::outcome::Certainty;
use causet_systems::node::Random;
use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc;
use std::time::Duration;

const LEVELS: [&str; 3] = ["READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"];

/// `#` becomes 1 or 2, `@` one of the two columns, and `$` a value that depends on all that was read.
const READS: &[&str] = &[
    "SELECT @ FROM t WHERE id = #",
    "SELECT @ FROM t WHERE id = #",
    "SELECT @ FROM t WHERE id = # FOR UPDATE",
    "SELECT sum(@) FROM t",
    "SELECT sum(v) FROM u WHERE g = #",
    "SELECT v FROM u WHERE g = # ORDER BY v FOR UPDATE",
];
const WRITES: &[&str] = &[
    "UPDATE t SET @ = $ WHERE id = #",
    "UPDATE t SET @ = $ WHERE id = #",
    "UPDATE t SET a = a + $ WHERE id = #",
    "UPDATE t SET @ = $ + (SELECT coalesce(sum(v), 0) FROM u WHERE g = #) WHERE id = #",
    "UPDATE t SET @ = $ WHERE id = # AND id IN (SELECT id FROM active)",
    "UPDATE u SET v = $ WHERE g = #",
    "INSERT INTO u (g, v) VALUES (#, $)",
    "INSERT INTO u (g, v) SELECT #, $ + sum(@) FROM t",
    "DELETE FROM u WHERE g = #",
];

const SCHEMA: [&str; 6] = [
    "CREATE TABLE t (id int PRIMARY KEY, a bigint, b bigint)",
    "CREATE TABLE u (g int, v bigint)",
    "CREATE INDEX by_group ON u (g)",
    "CREATE TABLE answers (v bigint)",
    "CREATE TABLE active (id int PRIMARY KEY)",
    "INSERT INTO active VALUES (1), (2)",
];
const RESET: [&str; 7] = [
    "BEGIN",
    "DELETE FROM t",
    "DELETE FROM u",
    "DELETE FROM answers",
    "INSERT INTO t VALUES (1, 10, 20), (2, 30, 40)",
    "INSERT INTO u VALUES (1, 50), (2, 60)",
    "COMMIT",
];

fn program(random: &mut Random, level: &str, dialect: Dialect) -> Vec<String> {
    let mut program = match dialect {
        Dialect::Postgres => vec![format!("BEGIN ISOLATION LEVEL {level}")],
        Dialect::Mysql => vec![format!("SET TRANSACTION ISOLATION LEVEL {level}"), "BEGIN".to_owned()],
    };
    let length = 2 + random.below(3);
    for at in 1..=length {
        let choices = if at < length && random.chance(0.7) { READS } else { WRITES };
        let statement = random.pick(choices).unwrap().chars().map(|letter| match letter {
            '#' => ['1', '1', '2'][random.below(3) as usize],
            '@' => ['a', 'a', 'b'][random.below(3) as usize],
            _ => letter,
        });
        program.push(statement.collect());
    }

    // A delete has no value, and an update of a group may find no row.
    if program.last().is_some_and(|last| last.starts_with("DELETE") || last.starts_with("UPDATE u")) {
        program.push("INSERT INTO answers (v) VALUES ($)".to_owned());
    }
    program.push("COMMIT".to_owned());
    program
}

/// Runs a transaction, and returns the spans of its statements. `wait` returns when it may go on.
fn run(sql: &mut Sql, trace: u64, program: &[String], clock: &AtomicU64, wait: impl Fn()) -> Vec<Span> {
    let system = if sql.dialect == Dialect::Postgres { "postgresql" } else { "mariadb" };
    // A second read of the same thing replaces the first.
    let mut memory = BTreeMap::new();
    let mut spans = Vec::new();

    let mut statements = program.iter().map(String::as_str);
    let mut next = statements.next();
    while let Some(statement) = next {
        wait();
        let mut hasher = DefaultHasher::new();
        (trace, spans.len(), &memory).hash(&mut hasher);
        let text = statement.replace('$', &(hasher.finish() % 100_000_000).to_string());

        let span = Span::statement(trace, clock.fetch_add(1, Ordering::SeqCst), system, &text);
        let result = sql.rows(&text);
        spans.push(Span { end: clock.fetch_add(1, Ordering::SeqCst), has_failed: result.is_err(), ..span });

        next = if result.is_err() { Some("ROLLBACK") } else { statements.next().filter(|_| statement != "ROLLBACK") };
        let subject = statement.replace("sum(v)", "v").replace(" ORDER BY v", "").replace(" FOR UPDATE", "");
        memory.insert(subject, result.unwrap_or_default());
    }
    spans.push(Span::request(trace, 0, clock.fetch_add(1, Ordering::SeqCst)));
    spans
}

/// Lets the transactions take turns. One that does not answer soon is taken to wait for a lock; that only affects the schedule.
fn interleave(clients: &mut [Sql; 2], programs: &[Vec<String>; 2], random: &mut Random) -> Vec<Span> {
    let clock = &AtomicU64::new(1);
    std::thread::scope(|scope| {
        let mut threads = Vec::new();
        let mut controls = Vec::new();
        for (trace, (sql, program)) in (0..).zip(clients.iter_mut().zip(programs)) {
            let (give_turn, turns) = mpsc::channel();
            let (report, ready) = mpsc::channel();
            let wait = move || _ = report.send(()).map(|()| turns.recv());
            threads.push(scope.spawn(move || run(sql, trace, program, clock, wait)));
            ready.recv().unwrap();
            controls.push((give_turn, ready));
        }

        let mut turns: Vec<usize> = (0..2).flat_map(|client| vec![client; programs[client].len()]).collect();
        turns.sort_by_cached_key(|_| random.below(1_000));
        for (give_turn, ready) in turns.into_iter().map(|client| &controls[client]) {
            _ = give_turn.send(()).map(|()| ready.recv_timeout(Duration::from_millis(5)));
        }
        drop(controls);
        threads.into_iter().flat_map(|thread| thread.join().unwrap()).collect()
    })
}

/// The rows, which it then resets.
fn take_rows(sql: &mut Sql) -> Vec<String> {
    let rows = ["t ORDER BY 1", "u ORDER BY 1, 2", "answers ORDER BY 1"]
        .map(|table| sql.run(&format!("SELECT * FROM {table}")));
    RESET.iter().for_each(|statement| _ = sql.run(statement));
    rows.concat()
}

fn compare_with(database: &Database) {
    let mut clients = [database.connect(), database.connect()];
    let dialect = clients[0].dialect;
    SCHEMA.iter().chain(&RESET).for_each(|statement| _ = clients[0].run(statement));
    if dialect == Dialect::Postgres {
        clients.iter_mut().for_each(|sql| _ = sql.run("SET deadlock_timeout = '20ms'"));
    }

    let mut counts: BTreeMap<(&str, Option<Certainty>), u64> = BTreeMap::new();
    let mut mistakes = Vec::new();
    for seed in 0..crate::sized(120, 3_000) {
        let random = &mut Random::new(seed);
        let programs = [(); 2].map(|()| program(random, LEVELS[seed as usize % 3], dialect));
        let mut spans = interleave(&mut clients, &programs, random);
        let rows = take_rows(&mut clients[0]);

        let has_committed = |trace: &u64| !spans.iter().any(|span| span.trace == *trace && span.has_failed);
        let is_right = [[0, 1], [1, 0]].into_iter().any(|order| {
            for trace in order.into_iter().filter(has_committed) {
                run(&mut clients[0], trace, &programs[trace as usize], &AtomicU64::new(1), || {});
            }
            take_rows(&mut clients[0]) == rows
        });

        let (races, coverage) = search(&[&spans], None);
        assert_eq!(coverage.unparsed, []);
        let certainty = races.iter().map(|race| race.certainty).min();
        *counts.entry((if is_right { "right" } else { "wrong" }, certainty)).or_default() += 1;

        if certainty == is_right.then_some(Certainty::Observed) {
            spans.sort_by_key(|span| span.start);
            let statements = spans.iter().filter(|span| span.parent != 0);
            let lines =
                statements.map(|span| format!("{} {}-{} {}", span.trace, span.start, span.end, span.attributes[1].1));
            mistakes.push(format!(
                "seed {seed}, {:?}:\n{}",
                races.first().map(|race| race.kind),
                Vec::from_iter(lines).join("\n")
            ));
        }
    }

    println!("{counts:?}");
    mistakes.sort_by_key(String::len);
    assert!(mistakes.is_empty(), "{}", mistakes.join("\n\n"));
    assert!(counts[&("wrong", Some(Certainty::Observed))] > 0);
    assert!(counts[&("right", None)] > 4 * counts.get(&("right", Some(Certainty::Possible))).unwrap_or(&0));
}

#[test]
fn on_postgres_no_wrong_result_passes_and_no_right_one_is_observed() {
    Database::postgres().iter().for_each(compare_with);
}

#[test]
fn on_mysql_no_wrong_result_passes_and_no_right_one_is_observed() {
    Database::mysql().iter().for_each(compare_with);
}
