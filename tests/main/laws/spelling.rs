//! Spelling does not matter. One execution is recorded in several ways; each gives the true verdict, or `unknown`.

use crate::kit::{CLIENT, Desk, MS, Random, Sketch};

/// In ascending order.
const NUMBERS: [&str; 12] = [
    "-10000000000000000001",
    "-9223372036854775809",
    "-3",
    "-2.5",
    "1",
    "1.5",
    "2",
    "10",
    "9223372036854775807",
    "9223372036854775808",
    "9223372036854775813",
    "10000000000000000001",
];

/// Asserts what `check` and the gate say about operations that ran one after the other, each given by its fields.
#[track_caller]
fn assert_verdict(desk: &Desk, operations: &[String], process_field: &str, codes: &[i32]) {
    let lines = (1..)
        .zip(operations)
        .map(|(at, fields)| format!("{{\"{process_field}\":1,\"call\":{at}0,\"return\":{at}5,{fields}}}\n"));
    desk.write("history.jsonl", lines.collect::<String>());

    // Several models have the operations of a lock.
    let is_lock = operations[0].contains("acquire");
    let (setting, check) =
        if is_lock { ("model = 'mutex'", "check history.jsonl --model mutex") } else { ("", "check history.jsonl") };
    desk.write("causet.toml", format!("unknown-fields = 'deny'\n[[check]]\ninputs = 'history.jsonl'\n{setting}"));
    for verb in [check, "gate"] {
        desk.run(verb).assert_exit(codes, operations);
    }
}

fn put(key: &str, value: impl std::fmt::Display) -> String {
    format!(r#""f":"put","key":{key},"input":{value}"#)
}

#[test]
fn numbers_are_ordered_by_value_and_never_against_text() {
    let desk = Desk::new();
    for seed in 0..24 {
        let mut random = Random::new(seed);
        let low = random.below(10) as usize;
        let high = low + 2 + random.below(10 - low as u64) as usize;
        let (bound, first) = if random.chance(0.5) { ("from", low) } else { ("after", low + 1) };
        let is_wrong = seed % 2 == 1;
        let listed = NUMBERS[first + usize::from(is_wrong)..high].join(",");

        let (quote, expected) = if seed % 3 == 0 { ("\"", 3) } else { ("", i32::from(is_wrong)) };
        let [low, high] = [low, high].map(|at| format!("{quote}{}{quote}", NUMBERS[at]));
        let mut operations = NUMBERS.map(|key| put(key, 7)).to_vec();
        operations.push(format!(r#""f":"list","input":{{"{bound}":{low},"to":{high}}},"output":[{listed}]"#));
        assert_verdict(&desk, &operations, "process", &[expected]);
    }
}

#[test]
fn several_keys_pass_the_guards_of_one() {
    let desk = Desk::new();
    for seed in 0..6 {
        let old = Random::new(seed).between(2, 99);
        let new = old + 1;
        let (seen, expected) =
            [(new.to_string(), 0), (old.to_string(), 1), (format!("\"{new}\""), 3)][seed as usize % 3].clone();
        for read in [
            format!(r#""f":"get","key":"a","output":{seen}"#),
            format!(r#""f":"mget","input":["a","b"],"output":[{seen},null]"#),
            format!(r#""f":"mget","input":["a","b"],"output":{{"a":{seen}}}"#),
            format!(r#""f":"list","output":[["a",{seen}]]"#),
        ] {
            assert_verdict(&desk, &[put("\"a\"", old), put("\"a\"", new), read], "process", &[expected]);
        }

        let steps = [("w", old.to_string()), ("w", new.to_string()), ("r", seen)];
        let transactions = steps
            .map(|(f, value)| format!(r#""f":"txn","input":[["{f}","a",{value}]],"output":[["{f}","a",{value}]]"#));
        assert_verdict(&desk, &transactions, "process", &[expected]);
    }

    for delete in [r#""delete","key":"a""#, r#""delete-range","input":{"from":"a"}"#, r#""multi-delete","input":["a"]"#]
    {
        for (status, seen, expected) in [(204, "null", 0), (204, "7", 1), (503, "7", 3)] {
            let operations = [
                put("\"a\"", 7),
                format!(r#""f":{delete},"output":{status}"#),
                format!(r#""f":"get","key":"a","output":{seen}"#),
            ];
            assert_verdict(&desk, &operations, "process", &[expected]);
        }
    }
}

#[test]
fn our_field_names_pass_the_guards_of_others() {
    let desk = Desk::new();
    let [granted, refused, released] =
        [r#""f":"acquire","output":true"#, r#""f":"acquire","output":false"#, r#""f":"release""#];
    for field in ["process", "client"] {
        assert_verdict(&desk, &[granted, released, refused].map(String::from), field, &[3]);

        let keyless = [put("1", 1), r#""f":"put","input":2"#.to_owned(), r#""f":"get","key":1,"output":1"#.to_owned()];
        assert_verdict(&desk, &keyless, field, &[3]);
    }
    assert_verdict(&desk, &[granted, refused, released].map(String::from), "process", &[0]);
}

#[test]
fn a_status_of_a_database_is_no_http_status() {
    let desk = Desk::new();
    let mut random = Random::new(1);
    for (system, expected) in [("mongodb", 3), ("microsoft.sql_server", 3), ("clickhouse", 3), ("elasticsearch", 0)] {
        let code = random.between(200, 299);
        let query = Sketch::new(1, "query", MS, 2 * MS).of("app", CLIENT).with("db.system.name", system);
        for spelled in [serde_json::json!(code), code.to_string().into()] {
            desk.record(&[query.clone().with("db.response.status_code", spelled)]);
            desk.expect("none(failed)").assert_exit(&[expected], (system, code));
        }
    }
}
