//! The model of Redis strings, and recordings that show their own gaps.

use super::*;
use crate::kit::Desk;
use causet_checkers::{ClockBounds, Clocks};
use causet_pipeline::OperationOrder;

#[test]
fn each_command_has_its_rule() {
    for (before, right, wrong) in [
        ("SET k a PX 60000 | GET k -> a | SET k b NX", "null", "true"),
        ("SET k a PX 500 | SETNX k b -> 1 | GET k", "b", "a"),
        ("SET k a | SETNX k b | GET k", "a", "b"),
        ("SET k a | SET k b XX | GET k", "b", "a"),
        ("DEL k | SET k b XX", "null", "OK"),
        ("SET k a EX 2 | SET k b KEEPTTL | GET k", "null", "a"),
        ("SET k a | SET k b KEEPTTL | GET k", "b", "null"),
        ("SET k a | GETSET k b", "a", "c"),
        ("SET k a | SET k b NX GET -> a | GET k", "a", "b"),
        ("SET k a | GETDEL k", "a", "b"),
        ("SET k 5 | DECRBY k 2", "3", "4"),
        ("INCR k -> 7 | INCR k", "8", "7"),
        ("SET k 1 | APPEND k 2 -> 2 | INCR k -> 13 | GET k", "13", "12"),
        ("SET k a | EXISTS k", "1", "0"),
        ("SET k a | GET k -> a | DEL k | DEL k", "0", "1"),
        ("SET k 1.1 | SET k 1.10 | GET k", "\"1.10\"", "\"1.1\""),
        ("SET k 1 | SET k 2\nINCR k -> [true,3] @batch=2 @op=MULTI | GET k", "3", "2"),
        ("SET k a | DEL k", "1", "2"),
        ("SET k a | EXISTS k", "1", "2"),
        ("SET k a | DEL k k", "1", "2"),
        ("SET k x | INCR k @error=timeout | SET k a | GET k", "a", "x"),
        ("SET k 1 | INCR k @error=timeout | GET k", "2", "x"),
        ("SET k 1 | INCR k @error=timeout | INCR k -> 2 | INCR k", "4", "2"),
        ("SET k sha256:00 | APPEND k x -> 2 | GET k", "sha256:11", "old"),
        ("SET k sha256:00 | APPEND k x -> 601 | GET k", "sha256:11", "sha256:00"),
        ("SET k sha256:00 | APPEND k x -> 601 | APPEND k y", "602", "601"),
        (r#"SET k '"a"' | GET k -> a | SET k a | GET k"#, "a", "b"),
        ("SET k 1. | APPEND k 5 -> 3 | GET k -> 1.5 | APPEND k 0 -> 4 | GET k", "1.5", "null"),
        // Retries inside one span.
        ("SET k a | DEL k -> 0 | GET k", "null", "a"),
        ("DEL k | SET k a NX -> null | GET k", "a", "b"),
        // What released and custom hooks record.
        ("SET k a | GETDEL k -> true | GET k", "null", "a"),
        ("SET k a | SET k b GET -> true | GET k", "b", "a"),
        ("SET k sha256:00 | APPEND k x -> 601 | GET k", "sha256:11", "null"),
        (r#"SET k '{"a": 1.50}' | GET k"#, r#"{"a":1.5}"#, r#"{"a":2}"#),
        (r#"SET k '"a"' | GET k"#, "a", "b"),
        ("EXISTS k -> 1 | MGET k -> [null] | DEL k -> 1 | EXISTS k", "0", "1"),
        ("SET k a | EVALSHA f 1 k @error=NOSCRIPT No matching script | GET k", "a", "b"),
    ] {
        expect(
            "database",
            command,
            &[(Holds, &format!("{before} -> {right}")), (Violated, &format!("{before} -> {wrong}"))],
        );
    }
}

#[test]
fn a_script_hides_only_what_it_may_have_written() {
    let lenient = CheckOptions { lenient: true, ..set("database") };
    for (text, strict, relaxed) in [
        ("SET k a | EVALSHA f 1 k | GET k -> b | GET k -> null", Unknown, Holds),
        ("SET k a @db=0 | EVALSHA f 0 @db=0 | GET k -> b @db=0", Unknown, Holds),
        ("SET k a | EVALSHA f 1 k | GET k -> b | GET k -> a", Violated, Violated),
        ("SET k a | EVALSHA f 1 j k | GET k -> b", Violated, Violated),
    ] {
        let spans = script(text, command);
        assert_eq!([&set("database"), &lenient].map(|it| result(&spans, it).answer), [strict, relaxed], "{text}");
    }
}

const RULES: &str = "[extract]\nrule-sets = [\"database\"]\n";

fn desk_with(spans: &[Span], settings: &str) -> Desk {
    let lines: String = (1..).zip(spans).map(|(id, span)| span.line(id)).collect();
    Desk::with(&[("spans.jsonl", &*lines), ("causet.toml", &*format!("{RULES}{settings}"))])
}

#[test]
fn what_only_retries_explain_is_no_violation_and_no_plain_pass() {
    let lenient = CheckOptions { lenient: true, ..set("database") };
    for (text, strict, relaxed) in [
        ("SET k 0 | INCRBY k 5 -> 10", Unknown, Holds),
        ("SET k a | APPEND k b -> 3", Unknown, Holds),
        ("SET k 0 | INCRBY k 5 -> 7", Violated, Violated),
        ("INCR k -> 100 | INCR k -> 101 | INCR k -> 3", Unknown, Unknown),
        ("INCR k -> 100 | INCR k -> 101 | INCR k -> 1", Holds, Holds),
        ("SET k 100 | INCR k -> 101 | INCR k -> 3", Violated, Violated),
    ] {
        let spans = script(text, command);
        assert_eq!([&set("database"), &lenient].map(|it| result(&spans, it).answer), [strict, relaxed], "{text}");
    }
    let jump = desk_with(&script("SET k 0 | INCR k -> 5000", command), "");
    jump.run("check spans.jsonl --lenient").exits(1).says("`retries=20`");
    jump.run("check spans.jsonl --lenient --model kv --model-option retries=4999")
        .exits(0)
        .says("; 1 key explained only by retries");

    for (total, expected) in [(3, Unknown), (2, Violated)] {
        let mut spans = script(&format!("SET k 0 | INCR k -> {total} | GET k -> 1 | INCR k -> 2"), command);
        spans[1].times.1 = spans[3].times.1;
        assert_eq!(result(&spans, &set("database")).answer, expected, "{total}");
    }
}

#[test]
fn a_miss_beside_a_write_does_not_excuse_its_loss() {
    for (last, code) in [("b", 0), ("null", 1)] {
        let mut spans = script(&format!("SET k a PX 50 | SET k b | GET k -> null | GET k -> {last}"), command);
        spans[1].times.1 = spans[2].times.1;
        for options in ["--property regular", "--model-option contents={}"] {
            desk_with(&spans, "").run(&*format!("check spans.jsonl --model kv {options}")).exits(code);
        }
    }
}

/// The spans of a script in which the one at `slow` lasts until the one at `until` has ended.
fn overlapping(text: &str, slow: usize, until: usize) -> Vec<Span> {
    let mut spans = script(text, command);
    spans[slow].times.1 = spans[until].times.1;
    spans
}

#[test]
fn a_write_may_be_retried_around_another_one() {
    for (text, until, expected) in [
        ("SET k a | DEL k -> 1 | GET k -> null | SET k b | GET k -> b | GET k -> null", 5, Unknown),
        ("SET k a | DEL k -> 1 | GET k -> null | SET k b | GET k -> b | GET k -> null", 2, Violated),
        ("SET k a | DEL k -> 1 | GET k -> null | GET k -> a", 3, Violated),
        ("SET k a | SET k b | GET k -> b | SET k c | GET k -> b", 4, Unknown),
        ("SET k a | SET k b | GET k -> b | GET k -> a", 3, Violated),
        ("DEL k | SET k a NX -> true | GET k -> a | DEL k -> 1 | GET k -> a", 4, Unknown),
        // A retry excuses no other violation of its key.
        ("SET k a | DEL k -> 1 | GET k -> null | SET k b | GET k -> null | SET k c | GET k -> b", 4, Violated),
        // Each key is valid alone, and each attempt of a batch is atomic.
        ("MSET i 0 j 0 k 0 | MSET j 1 k 1 | GET j -> 1 | SET k 2 | GET k -> 1", 4, Unknown),
        ("MSET j 0 k 0 | MSET j 1 k 1 | GET j -> 1 | GET k -> 0", 3, Violated),
        ("SET k a | GET k\nSET k b -> [\"b\",true] @batch=2 @op=MULTI", 1, Unknown),
        ("SET k a | GET k\nSET k b -> [\"c\",true] @batch=2 @op=MULTI", 1, Violated),
    ] {
        assert_eq!(result(&overlapping(text, 1, until), &set("database")).answer, expected, "{text}");
    }

    // A slow command carries no attempt out of its span.
    for text in
        ["SET k a | EXISTS k -> 1 | SET k b | SET k c | GET k -> b", "SET k a | EXISTS k -> 1 | GET k -> b | SET k b"]
    {
        let spans = overlapping(text, 1, text.matches('|').count());
        assert_eq!(result(&spans, &set("database")).answer, Violated, "{text}");
    }
}

/// Writes that are applied again up to four commands later, within one span.
#[test]
fn no_retry_accuses_a_correct_server() {
    let mut unknown = 0;
    for seed in 0..crate::sized(60, 2000) {
        let mut random = Random::new(seed);
        let mut values: [Option<u64>; 2] = [None; 2];
        let mut retries: BTreeMap<u64, (u64, u64, usize)> = BTreeMap::new();
        let mut spans = Vec::new();
        for now in 1..40 {
            let retry = retries.remove(&now);
            let (first, choice, key) = retry.unwrap_or((now, random.below(8), random.below(2) as usize));
            let old = values[key];
            let text = match choice {
                0 => format!("DEL k{key} -> {}", u8::from(values[key].take().is_some())),
                1 => format!("SET k{key} {}", values[key].insert(first)),
                2 => format!(
                    "SET k{key} {first} NX -> {}",
                    json!((*values[key].get_or_insert(first) == first && old.is_none()).then_some(true))
                ),
                3 => {
                    values = [Some(first); 2];
                    format!("MSET k0 {first} k1 {first}")
                }
                4 => {
                    values[key] = Some(first);
                    format!(
                        "GET k{}\nSET k{key} {first} -> {} @batch=2 @op=MULTI",
                        1 - key,
                        json!([values[1 - key], true])
                    )
                }
                5 => format!("MGET k0 k1 -> {}", json!(values)),
                _ => format!("GET k{key} -> {}", json!(old)),
            };

            let again = now + 1 + random.below(4);
            if choice < 5 && again < 40 && !retries.contains_key(&again) && random.below(4) == 0 {
                retries.insert(again, (first, choice, key));
            } else {
                let times = (first * 1000 * MILLISECOND + 17, (now * 1000 + 1) * MILLISECOND + 17);
                spans.push(Span { times, ..script(&text, command).remove(0) });
            }
        }

        let found = result(&spans, &set("database"));
        assert_ne!(found.answer, Violated, "seed {seed}: {found:?}");
        unknown += u32::from(found.answer == Unknown);
    }
    assert!(unknown > 10, "{unknown}");
}

#[test]
fn a_stated_start_is_judged_by_the_model() {
    for (option, text, code) in [
        (r#"contents={"k":5}"#, "INCR k -> 6 | GET j -> null", 0),
        (r#"contents={"k":5}"#, "INCR k -> 5", 1),
        (r#"contents={"k":5}"#, "GET k -> null", 1),
        (r#"contents={"k":5}"#, "GET j -> 5", 1),
        (r#"contents={"7":"a"}"#, "GET 7 -> a | DEL 7 -> 1 | GET 7 -> null", 0),
        (r#"contents={"k":{"a":1}}"#, r#"GET k -> "{\"a\": 1}""#, 0),
        ("contents={}", "SET k a PX 50 | SET k b @error=timeout | GET k -> b | GET k -> null", 1),
        ("initial=5", "GET k -> 5 | SET k 6 | GET k -> 6", 0),
        ("initial=5", "GET k -> 6", 1),
        (r#"initial="""#, r#"GET k -> "" | SET k a NX PX 1500 -> true | GET k -> a | GET k -> """#, 0),
        (r#"initial="""#, r#"SET k a | GET k -> """#, 1),
    ] {
        let desk = desk_with(&script(text, command), "");
        desk.run(&["check", "spans.jsonl", "--model", "kv", "--model-option", option]).exits(code);
    }
    desk_with(&script("GET k -> 5 | GET k -> null", command), "")
        .run(&[
            "check",
            "spans.jsonl",
            "--model",
            "kv",
            "--model-option",
            r#"contents={"k":5}"#,
            "--property",
            "regular",
        ])
        .exits(1);
}

#[test]
fn a_history_keeps_each_miss_and_hides_no_violation() {
    let expired = desk_with(&overlapping("SET k a PX 50 | SET k b | GET k -> null | GET k -> b", 1, 2), "");
    expired.run("convert spans.jsonl --to jsonl=history.jsonl").exits(0);
    let history = expired.read("history.jsonl");
    assert!(history.contains("(expiry)"), "{history}");
    expired.run("check history.jsonl --model kv").exits(0).says("5 operations");
    expired.run("check spans.jsonl --model map").exits(0).says("stands for the expiry");

    for (text, until) in [
        ("SET k a PX 50 | SET k b | GET k -> null | GET k -> null", 2),
        ("SET k a PX 50 | SET k b @error=timeout | GET k -> b | GET k -> null", 1),
    ] {
        let desk = desk_with(&overlapping(&format!("{text} | SET j 1 | GET j -> 1"), 1, until), "");
        desk.run("check spans.jsonl --model kv").exits(1);
        desk.run("check spans.jsonl --model map").exits(3).says("rules of Redis");
        desk.run("check spans.jsonl --model map --lenient").exits(3).says("rules of Redis");
        desk.run("convert spans.jsonl --to jsonl=history.jsonl").exits(3).says("rules of Redis");
    }
}

#[test]
fn a_history_does_not_hide_a_torn_batch() {
    for (values, code) in [(r#"["1","0"]"#, 3), (r#"["1","1"]"#, 0)] {
        let text = format!("SET j 1 | MSET x 0 y 0 | MSET x 1 y 1 | MGET x y -> {values}");
        desk_with(&overlapping(&text, 2, 3), "").run("convert spans.jsonl --to jsonl=history.jsonl").exits(code);
    }
}

#[test]
fn a_retry_violates_no_weaker_level() {
    let text = "SET k z | SET k a | GET k -> a | SET k b | GET k -> b | GET k -> a | GET k -> a";
    for (until, code) in [(4, 3), (2, 1)] {
        let mut spans = overlapping(text, 1, until);
        for (position, span) in spans.iter_mut().enumerate() {
            span.attributes.insert("causet.op.process".into(), if position == 1 { "slow" } else { "other" }.into());
        }
        desk_with(&spans, "").run("check spans.jsonl --model kv --property sequential").exits(code);
    }
}

#[test]
fn a_weaker_level_counts_the_misses_that_it_did_not_check() {
    let check = "check spans.jsonl --model kv --property regular";
    let lost = script("SET k a PX 50 | SET k b @error=timeout | GET k -> b | GET k -> null", command);
    desk_with(&lost, "").run(check).exits(0).says("; 1 miss taken for an expiry, and not checked");
    desk_with(&script("SET k a PX 50 | GET k -> null", command), "").run(check).exits(0).omits("not checked");
}

#[test]
fn only_results_that_show_something_decide_a_job() {
    for (text, code) in [
        ("INCR k -> 55", 3),
        ("SET k b NX -> null", 3),
        ("SET k a PX 60000 | SET k b NX -> true", 1),
        ("INCR k -> 55 | GET k -> 55", 0),
    ] {
        let check = "[[check]]\ninputs = [\"spans.jsonl\"]\nproperty = \"linearizable\"\n";
        desk_with(&script(text, command), check).run("gate").exits(code);
        desk_with(&script(text, command), "").run("check spans.jsonl --model kv").exits(code);
    }
    for (text, options, code) in [
        ("EXISTS k -> 1", "", 4),
        ("SET k a | GET k -> a | MULTI | EXISTS k -> QUEUED | EXEC -> [1]", "", 0),
        ("SET k a | GET k -> a | EXISTS h -> 0 | HSET ? ? ? | EXISTS h -> 1", "--lenient", 0),
        ("SET k a | GET k -> a | EXISTS k -> 0 @server.address=other", "", 0),
        ("SET k a NX -> true | SET k b NX -> true", "--lenient --property sequential --property linearizable", 1),
    ] {
        desk_with(&script(text, command), "").run(format!("check spans.jsonl --model kv {options}").trim()).exits(code);
    }
}

#[test]
fn suspected_skew_fails_exactly_the_jobs_that_the_violation_failed() {
    let mut spans = script("SET j 1 | GET j -> 2 | SET k 1 | SET k 2 | GET k -> 1", command);
    spans[4].times = (spans[3].times.1 + 5 * MILLISECOND, spans[3].times.1 + 6 * MILLISECOND);
    for (span, host) in spans.iter_mut().zip(["a", "a", "a", "a", "b"]) {
        span.resource = vec![("host.name", host), ("service.name", host)];
    }
    let check = "[[check]]\ninputs = [\"spans.jsonl\"]\nmodel = \"kv\"\nproperty = \"linearizable\"\nlenient = true\n";
    let exact = format!("{check}clock-uncertainty = \"0\"\n");

    for (known, now, code) in [(&spans[2..], &spans[2..], 0), (&spans[..], &spans[..], 0), (&spans[..2], &spans[..], 3)]
    {
        let (earlier, desk) = (desk_with(known, &exact), desk_with(now, check));
        earlier.run("baseline write").exits(0);
        desk.write("causet-baseline.json", earlier.read("causet-baseline.json"));
        desk.run("gate").exits(code);
        desk.run("gate --inconclusive pass").exits(code);
    }
    for (anomaly, code) in [("stale-read", 0), ("lost-write", 3)] {
        let suppression = format!("[[suppress]]\nrule = \"linearizable\"\nanomaly = \"{anomaly}\"\nreason = \"lag\"\n");
        desk_with(&spans[2..], &format!("{check}{suppression}")).run("gate").exits(code);
    }
}

#[test]
fn an_empty_check_names_the_missing_commands() {
    let end = "- @#process=p @#mark=end @#number=3 @#commands=0 @#issued=2 @#settled=2".replace('#', "causet.redis.");
    let alive = "- @#process=p @#mark=alive @#number=1 @#commands=0".replace('#', "causet.redis.");
    let desk = desk_with(&script(&format!("{alive} | {end}"), |_| Span::default()), "");
    desk.run("check spans.jsonl").exits(4).says("2 commands missing").omits("[extract]");
}

#[test]
fn transactions_are_atomic_and_pipelines_are_not() {
    for (write, expected) in
        [("MSET j 1 k 1", Violated), ("SET j 1\nSET k 1 @op=MULTI", Violated), ("SET j 1\nSET k 1 @batch=2", Holds)]
    {
        let mut spans = script(&format!("MSET j 0 k 0 | {write} | GET j -> 1 | GET k -> 0"), command);
        spans[1].times.1 = spans[3].times.1;
        assert_eq!(result(&spans, &set("database")).answer, expected, "{write}");
    }
}

#[test]
fn the_values_of_counters_stay_private() {
    for last in ["GET k -> 86420", "INCRBY k 1 -> 86421"] {
        let spans = script(&format!("SET k 86420 @causet.private=true | INCR k -> 86421 | {last}"), command);
        let found = result(&spans, &set("database"));
        assert_eq!(found.answer, Violated);
        assert!(!format!("{:?}", found.counterexamples).contains("8642"), "{found:?}");
    }
}

#[test]
fn a_violation_within_the_skew_of_hosts_is_unknown() {
    let exact =
        CheckOptions { order: OperationOrder::Times(Clocks::Within(ClockBounds::default())), ..set("database") };
    for (reader, lag, expected) in [("b", 50, Unknown), ("b", 150, Violated), ("a", 50, Violated)] {
        let mut spans = script("SET k 1 @db=0 | SET k 2 @db=0 | GET k -> 1 @db=0", command);
        spans[2].times = (spans[1].times.1 + lag * MILLISECOND, spans[1].times.1 + (lag + 1) * MILLISECOND);
        for (span, (host, service)) in spans.iter_mut().zip([("c", "x"), ("a", "y"), (reader, "z")]) {
            span.resource = vec![("host.name", host), ("service.name", service)];
        }
        assert_eq!(
            [&set("database"), &exact].map(|it| result(&spans, it).answer),
            [expected, Violated],
            "{reader} {lag}"
        );
    }
}

/// The overlapping, numbered commands of three clients of a correct server.
fn correct_run(random: &mut Random) -> Vec<Span> {
    let mut values: [Option<u64>; 2] = [Some(7), None];
    let mut deadlines = [random.below(20), u64::MAX];
    let mut spans = Vec::new();
    for now in 3..60 {
        (0..2).filter(|&key| deadlines[key] <= now).for_each(|key| values[key] = None);
        let (key, new) = (random.below(2) as usize, random.below(4));
        let old = values[key];
        if old.is_none() {
            deadlines[key] = u64::MAX;
        }

        let text = match random.below(8) {
            0 => format!("DEL k{key} -> {}", u8::from(values[key].take().is_some())),
            1 => format!("INCR k{key} -> {}", values[key].insert(old.unwrap_or(0) + 1)),
            2 => {
                values = [Some(new); 2];
                deadlines = [u64::MAX; 2];
                format!("MSET k0 {new} k1 {new}")
            }
            3 if old.is_none() => {
                values[key] = Some(new);
                deadlines[key] = now + 4;
                format!("SET k{key} {new} NX EX 4 -> true")
            }
            3 => format!("SET k{key} {new} NX EX 4 -> null"),
            4 => {
                deadlines[key] = now + 3;
                format!("EXPIRE k{key} 3 -> {}", u8::from(old.is_some()))
            }
            5 => format!("MGET k0 k1 -> {}", json!(values)),
            _ => format!("GET k{key} -> {}", json!(old)),
        };

        let times =
            ((1000 * now - random.below(1400)) * MILLISECOND - 7, (1000 * now + random.below(1400)) * MILLISECOND);
        let numbers = ["number", "issued", "settled"].map(|name| format!("causet.redis.{name}={}", now / 3));
        let span = Span { times, ..command(&text) }.with(&format!("causet.redis.process=p{}", now % 3));
        spans.push(numbers.iter().fold(span, |span, number| span.with(number)));
    }
    spans
}

#[test]
fn a_correct_server_holds_and_no_sample_accuses_it() {
    let lenient = CheckOptions { lenient: true, ..set("database") };
    let mut unknown = 0;
    for seed in 0..crate::sized(60, 2000) {
        let mut random = Random::new(seed);
        let mut spans = correct_run(&mut random);
        assert_eq!(result(&spans, &set("database")).answer, Holds, "seed {seed}");

        spans.retain(|_| random.below(3 + seed % 30) > 0);
        let sample = result(&spans, &lenient);
        assert_ne!(sample.answer, Violated, "seed {seed}: {sample:?}");
        unknown += u32::from(sample.answer == Unknown);
    }
    assert!(unknown > 10);
}

#[test]
fn only_keys_that_every_process_selects_are_checked() {
    // The hash of `a` is 0xe40c292c, which is in bucket 2220.
    for (selection, expected) in [("2221 *", Violated), ("2220 *", Answer::Empty), ("10000 b*", Answer::Empty)] {
        let text = format!("SET a 1 @causet.redis.keys=10000 *a | GET a -> 2 @causet.redis.keys={selection}");
        expect("database", command, &[(expected, &text)]);
    }
}

#[test]
fn gaps_are_counted_and_marks_are_not() {
    let text = "SET k 1 @#number=1 | GET k -> 1 @#number=4 @#settled=4".replace('#', "causet.redis.");
    let end = "- @#mark=end @#number=6 @#commands=0 @#issued=5 @#settled=5".replace('#', "causet.redis.");
    let spans = script(&format!("{text} | {end}"), |text| if text == "-" { Span::default() } else { command(text) });
    let lines: String = (1..).zip(spans).map(|(id, span)| span.with("causet.redis.process=p").line(id)).collect();

    let desk = Desk::with(&[("spans.jsonl", &*lines), ("causet.toml", "[extract]\nrule-sets = [\"database\"]\n")]);
    desk.run("check spans.jsonl").exits(0).says("; 3 commands missing").omits("no end");
    desk.run("analyze spans.jsonl").exits(0).says("2 spans").omits("3 spans");
    desk.run("check spans.jsonl --json").exits(0).prints("\"spans\": 2").omits("\"spans\": 3");
}

#[test]
fn the_histories_of_our_own_workloads_are_checked() {
    for (workload, property) in [("expiry", "linearizable"), ("transactions", "strict-serializable")] {
        let desk = Desk::new();
        desk.run(&*format!("simulate raft --workload {workload} --seed 1 --ops 60 --faults none --out run")).exits(0);
        desk.run("check run/history.jsonl").exits(0).says(property);
    }
}
