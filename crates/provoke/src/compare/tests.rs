//! The comparison on runs that are written down. `-item 1 5; +item 1 6` is an update, and `200 text` is a response.

use super::*;
use crate::rows::{Column, Row, Table, ValueKind};
use base64::Engine;

const TABLES: [&str; 2] = ["item", "log"];
const ONCE: &str = "-item 1 0; +item 1 1";
const TWICE: &str = "-item 1 0; +item 1 2";
/// Stands for the number of a run, and so for a new id or the random part of a text.
const FRESH: char = '§';

/// Each table has a key and two further columns.
fn knowledge() -> Knowledge {
    let column = |name: &str| Column {
        name: name.to_owned(),
        kind: ValueKind::Other,
        is_key: name == "id",
        is_serial: name == "id",
        references: None,
    };
    let tables = TABLES.map(|name| Table { name: name.to_owned(), columns: ["id", "n", "text"].map(column).into() });
    Knowledge { catalog: Catalog { tables: tables.into() }, ..Knowledge::default() }
}

fn run(number: usize, rows: &str, responses: &[&str]) -> Run {
    let mut run = Run::default();
    for row in rows.replace(FRESH, &number.to_string()).split_terminator("; ") {
        let mut words = row[1..].split(' ');
        let table = words.next().and_then(|name| TABLES.iter().position(|own| *own == name)).unwrap();
        let values = (0..3).map(|_| words.next().map(str::to_owned)).collect();
        run.delta.add(Row { table, values }, if row.starts_with('+') { 1 } else { -1 });
    }

    for (role, response) in Role::BOTH.into_iter().zip(responses) {
        let body = response[3..].replace(FRESH, &number.to_string());
        let response = Response::new(response[..3].parse().ok(), Envelope::default(), body.as_bytes(), Duration::ZERO);
        run.responses.insert(role, response);
    }
    run
}

/// One request with itself: its rows alone and twice, and its two responses.
fn serial(alone: &str, both: &str, responses: [&str; 2]) -> SerialRuns {
    let effective = &Role::BOTH[..if alone == both { 1 } else { 2 }];
    let repeats =
        (11..14).map(|number| Run { effective: effective.iter().copied().collect(), ..run(number, both, &responses) });
    let alone = Run { effective: [Role::First].into(), ..run(10, alone, &responses[..1]) };

    let by_order = [(Order::Alone(Role::First), vec![alone]), (Order::BeginningWith(Role::First), repeats.collect())];
    SerialRuns { by_order: by_order.into(), is_twice: true, ..SerialRuns::default() }
}

/// The verdict after two replays.
fn judge(serial: &SerialRuns, rows: &str, responses: [&str; 2]) -> Verdict {
    let [first, replays @ ..] = [20, 21, 22].map(|number| run(number, rows, &responses));
    Specification::learn(serial, &knowledge()).unwrap().judge(&first, &replays)
}

fn harm(serial: &SerialRuns, rows: &str, responses: [&str; 2]) -> Option<Gravity> {
    match judge(serial, rows, responses) {
        Verdict::Harmful(harm) => Some(harm.gravity()),
        _ => None,
    }
}

#[test]
fn a_lost_update_is_wrong_unless_a_request_is_refused() {
    let saved = "200 <form csrf=x§>";
    let serial = serial(ONCE, TWICE, [saved; 2]);
    assert_eq!(judge(&serial, TWICE, [saved; 2]), Verdict::Right);
    assert_eq!(harm(&serial, ONCE, [saved; 2]), Some(Gravity::Corruption));
    assert_eq!(harm(&serial, ONCE, ["500", saved]), Some(Gravity::Error));

    for refusal in ["409", "302", "200 conflict", "200 <p>Try again</p><form csrf=x§>"] {
        for responses in [[refusal, saved], [saved, refusal]] {
            assert!(
                matches!(judge(&serial, ONCE, responses), Verdict::Odd(Oddity::RefusedOnlyAtOnce { .. })),
                "{refusal}"
            );
        }
    }
}

#[test]
fn a_random_word_is_no_refusal() {
    let serial = serial(ONCE, TWICE, ["200 saved x§"; 2]);
    let [first, replays @ ..] =
        ["200 saved beef", "200 saved f00d", "200 saved face"].map(|text| run(20, ONCE, &[text; 2]));
    assert!(matches!(
        Specification::learn(&serial, &knowledge()).unwrap().judge(&first, &replays),
        Verdict::Harmful(_)
    ));
}

#[test]
fn a_refusal_may_leave_a_note_but_not_half_of_its_work() {
    let alone = format!("{ONCE}; +log §1 sold");
    let serial = serial(&alone, &format!("{TWICE}; +log §1 sold; +log §2 sold"), ["200"; 2]);
    assert_eq!(harm(&serial, &format!("{alone}; +log §2 conflict"), ["409", "200"]), None);
    assert_eq!(harm(&serial, &format!("{alone}; +log §2 sold"), ["409", "200"]), Some(Gravity::Corruption));
}

#[test]
fn a_refusal_may_be_a_message_in_a_row() {
    let with_message = |rows: &str, message: &str| format!("{rows}; -log 1; +log 1 {message}");
    let serial = serial(&with_message(ONCE, "saved"), &with_message(TWICE, "saved"), ["302"; 2]);
    assert_eq!(harm(&serial, &with_message(ONCE, "conflict"), ["302"; 2]), None);
    assert_eq!(harm(&serial, &with_message(ONCE, "saved"), ["302"; 2]), Some(Gravity::Corruption));
}

#[test]
fn a_row_that_stays_pending_is_no_note() {
    let order = |id: u8| format!("+log §{id} pending; -log §{id} pending; +log §{id} paid");
    let alone = format!("{ONCE}; {}", order(1));
    let serial = serial(&alone, &format!("{TWICE}; {}; {}", order(1), order(2)), ["200"; 2]);
    assert_eq!(harm(&serial, &format!("{alone}; +log §2 pending"), ["409", "200"]), Some(Gravity::Corruption));
}

#[test]
fn a_double_success_is_wrong_even_if_the_clients_get_the_same() {
    let serial = serial(ONCE, ONCE, ["200 token a§", "400"]);
    assert_eq!(harm(&serial, ONCE, ["200 token a§", "200 token b§"]), Some(Gravity::WrongResponse));
    assert_eq!(harm(&serial, ONCE, ["200 token a§"; 2]), Some(Gravity::WrongResponse));
    assert_eq!(judge(&serial, ONCE, ["400", "200 token a§"]), Verdict::Right);
}

#[test]
fn values_that_depend_on_the_order_are_compared() {
    let ticket = |number: u32, took: u32| format!(r#"200 {{"ticket": {number}, "trace": "t§", "took": {took}}}"#);
    let serial = serial(ONCE, TWICE, [&ticket(7, 3), &ticket(8, 3)]);
    assert_eq!(judge(&serial, TWICE, [&ticket(8, 500), &ticket(7, 3)]), Verdict::Right);
    assert_eq!(harm(&serial, TWICE, [&ticket(8, 3), &ticket(8, 3)]), Some(Gravity::WrongResponse));
}

#[test]
fn a_random_value_must_be_the_stored_one() {
    let rows = "-item 1; +item 1 a§";
    let serial = serial(rows, rows, ["200 a§"; 2]);
    assert_eq!(judge(&serial, rows, ["200 a§"; 2]), Verdict::Right);
    assert_eq!(harm(&serial, rows, ["200 a§", "200 b§"]), Some(Gravity::WrongResponse));
}

#[test]
fn new_ids_are_equal_up_to_renaming() {
    let serial = serial("+item §1; +log §5 §1", "+item §1; +item §2; +log §5 §1; +log §6 §2", ["201"; 2]);
    assert_eq!(harm(&serial, "+item §1; +item §2; +log §5 §2; +log §6 §1", ["201"; 2]), None);
    assert_eq!(harm(&serial, "+item §1; +item §2; +log §5 §2; +log §6 §2", ["201"; 2]), Some(Gravity::Corruption));
}

#[test]
fn noise_is_omitted_unless_there_is_nothing_else() {
    let beside = serial(&format!("{ONCE} §"), &format!("{TWICE} §"), ["200"; 2]);
    assert_eq!(harm(&beside, &format!("{ONCE} §"), ["200"; 2]), Some(Gravity::Corruption));
    assert_eq!(Vec::from_iter(Specification::learn(&beside, &knowledge()).unwrap().noisy_names()), ["item.text"]);

    let only = serial("-item 1 0; +item 1 §", "-item 1 0; +item 1 §0", ["200"; 2]);
    assert!(Specification::learn(&only, &knowledge()).is_err());
}

#[test]
fn hours_are_compared_also_inside_base64() {
    let now = jiff::Timestamp::now().as_second();
    let until = |seconds: i64| {
        let session = format!(r#"{{"paid_until": {}}}"#, now + seconds);
        format!("-item 1; +item 1 {}", base64::engine::general_purpose::STANDARD.encode(session))
    };

    let serial = serial(&until(3600), &until(7200), ["200"; 2]);
    assert_eq!(harm(&serial, &until(7205), ["200"; 2]), None);
    assert_eq!(harm(&serial, &until(3600), ["200"; 2]), Some(Gravity::Corruption));
}

#[test]
fn a_number_in_the_body_rejects_a_request_if_replays_repeat_it() {
    let (saved, conflict) = (r#"200 {"code": 200}"#, r#"200 {"code": 409}"#);
    let mut serial = serial(ONCE, TWICE, [saved; 2]);
    assert_eq!(harm(&serial, ONCE, [conflict, saved]), None);
    assert_eq!(harm(&serial, ONCE, [saved; 2]), Some(Gravity::Corruption));
    assert_eq!(harm(&serial, ONCE, [r#"200 {"code": 4§}"#, saved]), Some(Gravity::Corruption));
    assert_eq!(harm(&serial, "-item 1 0; +item 1 7", [conflict, saved]), Some(Gravity::Corruption));

    // The loser of a lost update has written its row.
    assert_eq!(harm(&serial, &format!("{ONCE}; -item 1 1; +item 1 1"), [conflict, saved]), Some(Gravity::Corruption));

    // A number that a held success has too is the effect of the hold, such as a duration.
    serial.overlapping_successes.push(run(30, TWICE, &[conflict, saved]).responses);
    assert_eq!(harm(&serial, ONCE, [conflict, saved]), Some(Gravity::Corruption));
}

#[test]
fn a_rejected_request_may_be_counted_but_not_charged() {
    let judge_with = |step: i32, knowledge: &Knowledge| {
        let with_calls = |rows: &str, calls: i32| format!("{rows}; -log 1 50; +log 1 {}", 50 + step * calls);
        let serial = serial(&with_calls(ONCE, 1), &with_calls(TWICE, 2), ["200"; 2]);
        Specification::learn(&serial, knowledge).unwrap().judge(&run(20, &with_calls(ONCE, 2), &["409", "200"]), &[])
    };

    let mut knowledge = knowledge();
    assert!(matches!(judge_with(1, &knowledge), Verdict::Harmful(_)));
    assert!(matches!(judge_with(-1, &knowledge), Verdict::Harmful(_)));

    let delta = run(0, "-log 1 7; +log 1 8", &[]).delta;
    let successes = [true, false].map(|has_safe_method| Call { delta: &delta, is_rejected: false, has_safe_method });
    knowledge.bookkeeping = Bookkeeping::of_recording(&successes, &knowledge.catalog);
    assert!(matches!(judge_with(1, &knowledge), Verdict::Odd(Oddity::RefusalNoted { .. })));
    assert!(matches!(judge_with(-1, &knowledge), Verdict::Harmful(_)));

    let rejected = Call { delta: &delta, is_rejected: true, has_safe_method: false };
    knowledge.bookkeeping = Bookkeeping::of_recording(&[rejected], &knowledge.catalog);
    assert!(matches!(judge_with(1, &knowledge), Verdict::Odd(Oddity::RefusalNoted { .. })));
    assert!(matches!(judge_with(-10, &knowledge), Verdict::Harmful(_)));
}
