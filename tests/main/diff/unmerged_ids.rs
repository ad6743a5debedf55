//! Ids that both sides of a comparison share keep their names. That hides no regression, and feigns none.

use crate::kit::{CLIENT, Desk, Draws, MS, Random, SERVER, Sketch};

const COMPARISONS: [&str; 2] = ["diff base.jsonl", "analyze --reference base.jsonl"];

/// The calls with one id.
#[derive(Clone, Copy, Debug)]
struct Calls {
    id: &'static str,
    count: u64,
    ms: u64,
    /// How many of them fail.
    failed: u64,
}

fn fast(id: &'static str, count: u64) -> Calls {
    Calls { id, count, ms: 5, failed: 0 }
}

fn slow(id: &'static str, count: u64) -> Calls {
    Calls { ms: 400, ..fast(id, count) }
}

/// Which span has the id in its name.
#[derive(Clone, Copy, Debug)]
enum Place {
    Request,
    Call,
}

/// A request for each call, and as many for a route that never changes.
fn traffic(place: Place, calls: &[Calls]) -> String {
    let mut lines = String::new();
    let requests = calls.iter().flat_map(|calls| (0..calls.count).map(move |number| (calls, number < calls.failed)));
    for (number, (calls, has_failed)) in (1..).zip(requests) {
        let start = number * 1000 * MS;
        let end = start + calls.ms * MS + number % 7 * 1001;
        let name = format!("GET /reports/{}", calls.id).leak();

        let mut span = Sketch::new(3 * number, name, start, end).of("shop", SERVER);
        if matches!(place, Place::Call) {
            let root = Sketch::new(3 * number + 1, "GET /page", start - MS, end + MS).of("shop", SERVER);
            lines += &root.line();
            span = span.below(&root).of("shop", CLIENT);
        }
        lines += &span.with("http.response.status_code", if has_failed { 500 } else { 200 }).line();
        lines += &Sketch::new(3 * number + 2, "GET /", start, start + 5 * MS + number % 7).of("shop", SERVER).line();
    }
    lines
}

fn desk_with(place: Place, base: &[Calls], head: &[Calls]) -> Desk {
    let desk = Desk::new();
    desk.write("base.jsonl", traffic(place, base));
    desk.write("head.jsonl", traffic(place, head));
    desk
}

#[test]
fn an_added_or_dropped_id_hides_no_regression_of_a_shared_one() {
    let mut random = Random::new(1);
    for [shared, sibling, other] in [["2023", "2024", "2025"], ["k3xq9mzt", "p7wd2hav", "zr4nbq8e"]] {
        for side in 0..2 {
            let sibling = slow(sibling, random.between(200, 400));
            let regressed = Calls { ms: 300, ..fast(shared, 30) };
            let mut sides = [vec![fast(shared, 30), sibling], vec![regressed, sibling]];
            sides[side].push(fast(other, random.between(1, 40)));

            let desk = desk_with(Place::Request, &sides[0], &sides[1]);
            for command in COMPARISONS {
                desk.run(&format!("{command} head.jsonl --fail-on medium")).exits(1).says(shared);
            }
        }
    }
}

#[test]
fn an_added_id_does_not_excuse_calls_that_a_shared_one_lost() {
    let base = [fast("2023", 60), fast("2024", 900)];
    let head = [fast("2023", 5), fast("2024", 954), fast("2025", 1)];
    let desk = desk_with(Place::Call, &base, &head);
    desk.run("diff base.jsonl head.jsonl --fail-on medium").exits(1).says("GET /reports/2023");
}

#[test]
fn calls_may_be_spread_over_more_or_fewer_ids() {
    let ids = ["1041", "1187", "2210", "3977", "4502"];
    for place in [Place::Request, Place::Call] {
        for counts in [[1, 2], [1, 5], [3, 1], [5, 2]] {
            let [base, head] =
                counts.map(|count| Vec::from_iter(ids[..count].iter().map(|id| fast(id, 120 / count as u64))));
            let desk = desk_with(place, &base, &head);
            desk.run("diff base.jsonl head.jsonl --fail-on medium").assert_exit(&[0], (place, counts));
        }
    }
}

#[test]
fn a_request_with_an_added_id_must_make_the_calls_of_its_route() {
    let requests = |id: u64, queries: u64| {
        let spans = (0..40).flat_map(|number| {
            let (first, start) = (100 * (100 * id + number), (id + number) * 1000 * MS);
            let root =
                Sketch::new(first, format!("GET /reports/{id}").leak(), start, start + 30 * MS).of("shop", SERVER);
            let query =
                |at| Sketch::new(first + at, "load", start + at * MS, start + at * MS + 9000).of("shop", CLIENT);
            Vec::from_iter((1..=queries).map(|at| query(at).below(&root)).chain([root.clone()]))
        });
        spans.map(|span| span.line()).collect::<String>()
    };

    let desk = Desk::new();
    desk.write("base.jsonl", requests(1041, 1));
    for (queries, exit) in [(1, 0), (0, 1), (20, 1)] {
        desk.write("head.jsonl", requests(1041, 1) + &requests(1187, queries));
        desk.run("diff base.jsonl head.jsonl --fail-on medium").assert_exit(&[exit], queries);
    }
}

#[test]
fn the_ids_of_a_slow_route_do_not_pass_for_a_busy_machine() {
    let ids = ["1041", "1187", "2210", "3977", "4502"];
    let desk = desk_with(Place::Call, &ids.map(|id| fast(id, 30)), &ids.map(|id| slow(id, 30)));
    desk.run("diff base.jsonl head.jsonl --fail-on medium").exits(1);
}

#[test]
fn a_regression_that_needs_the_unshared_ids_does_not_pass() {
    let failing = |id, count| Calls { failed: count / 3, ..fast(id, count) };
    for (base, head) in [
        (vec![fast("1041", 60)], vec![fast("1041", 30), slow("1187", 30)]),
        (vec![fast("1041", 60)], vec![fast("1041", 30), failing("1187", 60)]),
        (vec![fast("1041", 12), fast("1187", 48)], vec![failing("1041", 60)]),
    ] {
        let desk = desk_with(Place::Request, &base, &head);
        for command in COMPARISONS {
            let ran = desk.run(&format!("{command} head.jsonl --fail-on medium"));
            assert!(!ran.stdout.contains("nothing could be compared") && !ran.stdout.contains("✓ no sig"), "{ran}");
            ran.assert_exit(&[1, 3], (command, &head));
        }
    }
}

#[test]
fn errors_that_are_spread_over_shared_names_fail() {
    for ids in ["1 2 3 4 5", "user1 user2 user3 user4 user5", "ann@a.org bob@a.org eve@b.org joe@b.org sue@c.org"] {
        let calls = |failed| Vec::from_iter(ids.split(' ').map(|id| Calls { failed, ..fast(id, 12) }));
        for (failed, exit) in [(0, 0), (4, 1)] {
            let desk = desk_with(Place::Request, &calls(0), &calls(failed));
            let ran = desk.run("diff base.jsonl head.jsonl --fail-on medium");
            assert_eq!(ran.stdout.matches("more errors  ").count(), 5 * exit as usize, "{ran}");
            ran.assert_exit(&[exit], (ids, failed));
        }
    }
}

#[test]
fn another_mix_of_names_is_no_regression() {
    let mut random = Random::new(2);
    for round in 0..12 {
        // Each name keeps its duration and its share of errors.
        let usual = ["2021", "2022", "2023", "2024"].map(|id| Calls {
            ms: random.choose(&[5, 400]),
            failed: random.choose(&[0, 1, 3, 5]),
            ..fast(id, 5)
        });
        let [base, mut head] = [(); 2].map(|()| {
            let times =
                |calls: Calls, times| Calls { count: calls.count * times, failed: calls.failed * times, ..calls };
            usual.map(|calls| times(calls, random.choose(&[1, 4, 30]))).to_vec()
        });
        head.extend((round % 2 == 1).then(|| fast("2025", 1)));

        let desk = desk_with(Place::Request, &base, &head);
        desk.run("diff base.jsonl head.jsonl --fail-on medium").assert_exit(&[0], (&base, &head));
    }
}

#[test]
fn one_trace_that_fails_on_all_shards_is_one_observation() {
    let desk = Desk::new();
    for (file, failed_trace) in [("base.jsonl", None), ("head.jsonl", Some(1))] {
        let mut lines = String::new();
        for trace in 1..=12 {
            let start = trace * 1000 * MS;
            let root = Sketch::new(100 * trace, "GET /page", start, start + 9 * MS).of("shop", SERVER);
            lines += &root.line();

            let status = if failed_trace == Some(trace) { 500 } else { 200 };
            for shard in 1..=20 {
                let call =
                    Sketch::new(root.id + shard, format!("GET /shards/{shard}").leak(), start + MS, start + 5 * MS);
                lines += &call.below(&root).of("shop", CLIENT).with("http.response.status_code", status).line();
            }
        }
        desk.write(file, lines);
    }
    desk.run("diff base.jsonl head.jsonl --fail-on medium").exits(0);
}

#[test]
fn a_guessed_route_exposes_no_value_of_a_statement() {
    let desk = Desk::new();
    for key in ["note", "db.statement"] {
        for (file, ms) in [("base.jsonl", 5), ("head.jsonl", 300)] {
            let keys = "ann bob carol dave erin frank grace heidi".split(' ').cycle();
            let calls = (1..25).zip(keys).map(|(id, user)| {
                let statement = &*format!("AUTH janedoe/{user}").leak();
                let call = Sketch::new(id, statement, id * 1000 * MS, (id * 1000 + ms) * MS + id).of("shop", CLIENT);
                call.with("db.system", "redis").with(key, statement).line()
            });
            desk.write(file, calls.collect::<String>());
        }

        let report = desk.run("diff base.jsonl head.jsonl --fail-on medium").says("if they are one route").stdout;
        assert_eq!(report.contains("janedoe"), key == "note", "{report}");
    }
}

#[test]
fn calls_that_move_to_a_name_that_may_be_an_id_are_unknown() {
    for place in [Place::Request, Place::Call] {
        for (base, head) in [
            (vec![fast("alice", 60)], vec![fast("bob", 60)]),
            (vec![fast("bob2", 60)], vec![fast("eve7", 60)]),
            (vec![fast("alice", 60), fast("bob", 60)], vec![fast("carol", 60), fast("dave", 60)]),
        ] {
            let desk = desk_with(place, &base, &head);
            desk.run("diff base.jsonl head.jsonl --fail-on medium").exits(3).says("possible-ids");
        }
    }

    // Nothing has taken over these calls.
    let desk = desk_with(Place::Request, &[fast("alice", 60), fast("bob", 60)], &[fast("bob", 60)]);
    desk.run("diff base.jsonl head.jsonl --fail-on medium").exits(1);
}
