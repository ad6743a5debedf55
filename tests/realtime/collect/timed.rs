//! The verdict of a collector that `--timeout` ends before `--max-delay` has passed.

use super::live::operations;
use super::{Collector, PROTOBUF};
use crate::kit::verdicts::{Facts, assert_kept};
use crate::kit::{CLIENT, Desk, MS, SERVER, Sketch, attributes, causet, otlp_line};
use serde_json::json;
use std::io::read_to_string;
use std::process::Stdio;

/// The requests of each run. Its name begins with the model.
fn runs() -> Vec<(&'static str, Vec<Vec<u8>>)> {
    let three = |change, look, found| operations(1, &[(change, 1, 10, 20), (change, 2, 30, 40), (look, found, 70, 80)]);
    let count = |found| operations(1, &[("read", 0, 10, 20), ("add", 1, 30, 40), ("read", found, 50, 60)]);
    vec![
        ("register correct", vec![three("write", "read", 2)]),
        ("register stale", vec![three("write", "read", 1)]),
        ("register explained-later", vec![three("write", "read", 1), operations(11, &[("write", 1, 35, 75)])]),
        ("fifo-queue correct", vec![three("enqueue", "dequeue", 1)]),
        ("fifo-queue sent-twice", vec![three("enqueue", "dequeue", 1); 2]),
        ("fifo-queue reordered", vec![three("enqueue", "dequeue", 2)]),
        ("fifo-queue reordered-and-sent-twice", vec![three("enqueue", "dequeue", 2); 2]),
        ("fifo-queue filled-before", vec![three("enqueue", "dequeue", 7)]),
        ("fifo-queue refused-export", vec![three("enqueue", "dequeue", 1), b"\x0a\x7fcut off".to_vec()]),
        ("counter correct", vec![count(1)]),
        ("counter lost", vec![count(0)]),
    ]
}

struct Ending {
    code: i32,
    printed: String,
}

fn until_timeout(run: &str, has_store: bool) -> Ending {
    let (_, requests) = runs().into_iter().find(|(name, _)| *name == run).expect(run);
    let (model, _) = run.split_once(' ').unwrap();

    let store = || has_store.then(|| Desk::vacant("store"));
    timed(&format!("--max-delay 1h --model {model}"), store, PROTOBUF, &requests)
}

fn timed(options: &str, store: impl Fn() -> Option<Desk>, headers: &str, requests: &[Vec<u8>]) -> Ending {
    // On a busy machine, the time may run out before the requests arrive.
    for timeout in ["1s", "4s", "20s"] {
        let store = store();
        let mut command = causet(&format!("collect --property linearizable {options}"));
        command.args(["--timeout", timeout]).stdout(Stdio::piped());
        if let Some(store) = &store {
            command.arg("--store").arg(store);
        }

        let mut collector = Collector::run(command);
        if requests
            .iter()
            .all(|request| matches!(collector.post("/v1/traces", headers, request), Some((200 | 400, ..))))
        {
            let notes = read_to_string(&mut collector.notes).unwrap();
            let printed = read_to_string(collector.process.stdout.take().unwrap()).unwrap() + &notes;
            return Ending { code: collector.process.wait().unwrap().code().unwrap(), printed };
        }
    }
    panic!("the collector took no requests");
}

#[test]
fn short_runs_keep_their_released_verdicts() {
    assert_kept("collect.txt", runs().iter().map(|(name, _)| format!("collect {name}")), 1, |command| {
        let ending = until_timeout(command.strip_prefix("collect ").unwrap(), true);
        Facts::from([format!("exit={}", ending.code)])
    });
}

#[test]
fn what_is_left_is_checked_in_the_end_or_counted() {
    for (run, expected, text) in [
        ("fifo-queue correct", 0, "until the collector ends"),
        ("fifo-queue reordered", 1, "violated   linearizable"),
        ("fifo-queue refused-export", 3, "the first 3 and the last 0 of 3 operations (some spans were refused"),
    ] {
        let Ending { code, printed } = until_timeout(run, false);
        assert!(code == expected && printed.contains(text), "{run}: exit {code}\n{printed}");
        assert_eq!(printed.contains("not checked live"), code == 3, "{run}: {printed}");
    }
}

#[test]
fn a_run_fails_if_only_a_long_silence_excuses_its_lost_write() {
    let cases = "testdata/cases/check/redis-deployments";
    let for_a_minute = std::fs::read_to_string(format!("{cases}/client-silent-for-a-minute.json")).unwrap();
    let for_ten_seconds = for_a_minute.replace("\"1790000000", "\"1790000050");

    // Without a key that holds, the run would fail for lack of any verdict.
    let command = |id: u64, text: &str, output: &str| {
        let start = 1_790_000_061_000_000_017 + 5_003 * id;
        let pairs = [("db.system", json!("redis")), ("db.statement", json!(text)), ("causet.op.output", json!(output))];
        json!({
            "traceId": format!("{id:032x}"),
            "spanId": format!("{id:016x}"),
            "name": &text[..3],
            "kind": 3,
            "startTimeUnixNano": start.to_string(),
            "endTimeUnixNano": (start + 1_001).to_string(),
            "attributes": attributes(&pairs),
        })
    };
    let healthy =
        otlp_line(&[("service.name", json!("till"))], &[command(1, "DEL cart", "0"), command(2, "GET cart", "null")]);

    // With the first delay the live check judges the read, and with the second the final check.
    for delay in ["100ms", "1h"] {
        for (spans, expected) in [(&for_a_minute, 3), (&for_ten_seconds, 0)] {
            let options =
                format!("--max-delay {delay} --model kv --inconclusive pass --config {cases}/redis-rules.toml");
            let requests = [spans, &healthy].map(|request| request.clone().into_bytes());
            let Ending { code, printed } = timed(&options, || None, "content-type: application/json\r\n", &requests);

            assert!(printed.contains("b recorded no end") && printed.contains("lost write to"), "{printed}");
            assert_eq!(code, expected, "{delay}: {printed}");
        }
    }
}

#[test]
fn the_last_spans_of_a_killed_server_are_a_loss_in_the_live_check_too() {
    for (run, expected) in [("whole", "✓ holds"), ("stale", "✗ violated"), ("lost", "? unknown")] {
        let spans = std::fs::read(format!("testdata/cases/check/built-in-servers/killed-{run}.json")).unwrap();
        let mut collector = Collector::run(causet("collect --max-delay 1h --property linearizable --model kv"));
        assert!(matches!(collector.post("/v1/traces", "content-type: application/json\r\n", &spans), Some((200, ..))));

        crate::signal("TERM", collector.process.id());
        let notes = read_to_string(&mut collector.notes).unwrap();
        collector.process.wait().unwrap();
        assert!(notes.lines().last().is_some_and(|line| line.starts_with(expected)), "{run}: {notes}");
    }
}

#[test]
fn a_missing_parent_is_unknown_unless_a_later_export_has_it() {
    let operation = |id: u64, function: &str, side| {
        let span = Sketch::new(id, "call", id * 10 * MS + 1, id * 10 * MS + 5 * MS + 3).of("client", CLIENT);
        span.with("causet.op.f", function).with(side, 1)
    };
    let [write, read, last] =
        [(1, "write", "causet.op.input"), (2, "read", "causet.op.output"), (3, "read", "causet.op.output")]
            .map(|(id, function, side)| operation(id, function, side));
    let answer = Sketch::new(4, "serve", 31 * MS + 1, 32 * MS + 3).of("store", SERVER).below(&last);
    let exports = [write, read, answer, last].map(|span| span.line().into_bytes());

    for delay in ["100ms", "1h"] {
        for (sent, code) in [(3, 3), (4, 0)] {
            let options = format!("--max-delay {delay} --model register");
            let ending = timed(&options, || None, "content-type: application/json\r\n", &exports[..sent]);
            assert_eq!((ending.code, ending.printed.contains("is missing")), (code, code == 3), "{}", ending.printed);
            assert!(code == 3 || !ending.printed.contains("missing parents"), "{}", ending.printed);
        }
    }
}

#[test]
fn the_exit_code_is_that_of_the_last_line_unless_a_flag_accepts_it() {
    let requests = |run| runs().into_iter().find(|(name, _)| *name == run).unwrap().1;
    for (model, requests, code, flag) in [
        ("register", Vec::new(), 4, "--allow-empty"),
        ("fifo-queue", requests("fifo-queue refused-export"), 3, "--inconclusive pass"),
        ("register", requests("register stale"), 1, "--exit-zero"),
    ] {
        for (flag, code) in [("", code), (flag, 0)] {
            let ending = timed(&format!("--max-delay 1h --model {model} {flag}"), || None, PROTOBUF, &requests);
            assert_eq!(ending.code, code, "{flag}: {}", ending.printed);
        }
    }
}

#[test]
fn the_baseline_and_the_suppressions_of_the_gate_apply() {
    let (_, stale) = runs().into_iter().find(|(name, _)| *name == "register stale").unwrap();
    let configuration = "[traces]\ninputs = ['spans.pb']\n[[check]]\nmodel = 'register'\n";
    let desk = Desk::with(&[("causet.toml", configuration)]);
    desk.write("spans.pb", &stale[0]);

    // With the first delay the live check finds the violation, and with the second the final check.
    let expect = |code| {
        for delay in ["100ms", "1h"] {
            let options = format!("--max-delay {delay} --model register --config {}", desk.path("causet.toml"));
            let ending = timed(&options, || Some(Desk::vacant("store")), PROTOBUF, &stale);
            assert_eq!(ending.code, code, "{delay}: {}", ending.printed);
        }
    };
    expect(1);

    desk.write("causet.toml", format!("{configuration}[[suppress]]\nrule = 'linearizable'\nreason = 'known'\n"));
    expect(0);

    // The flags name the check, so the file needs none.
    desk.write("causet.toml", "[[suppress]]\nrule = 'linearizable'\nreason = 'known'\n");
    expect(0);

    desk.write("causet.toml", configuration);
    desk.run("baseline write").exits(0);
    expect(0);
}

#[test]
fn no_anomaly_hides_behind_an_accepted_one() {
    let suppression = "[[suppress]]\nrule = 'linearizable'\nanomaly = 'duplicate-delivery'\nreason = 'known'\n";
    let desk = Desk::with(&[("causet.toml", &format!("[[check]]\nmodel = 'fifo-queue'\n{suppression}"))]);
    let twice = [("enqueue", 1, 10, 20), ("dequeue", 1, 30, 40), ("dequeue", 1, 50, 60)];

    // The next two messages arrive in order, or swapped.
    for (first, second, passes) in [(2, 3, true), (3, 2, false)] {
        let sent = [("enqueue", 2, 70, 80), ("enqueue", 3, 90, 100)];
        let run = [&twice[..], &sent, &[("dequeue", first, 110, 120), ("dequeue", second, 130, 140)]].concat();
        for delay in ["100ms", "1h"] {
            let options = format!("--max-delay {delay} --model fifo-queue --config {}", desk.path("causet.toml"));
            let ending = timed(&options, || None, PROTOBUF, &[operations(1, &run)]);
            let codes: &[i32] = if passes { &[0] } else { &[1, 3] };
            assert!(codes.contains(&ending.code), "{first} first, {delay}: {}", ending.printed);
        }
    }
}
