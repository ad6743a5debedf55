//! What may change a verdict on traces is in the exit code.

use crate::kit::{CLIENT, Desk, MS, SERVER, Sketch};

const BASELINE: &str = "causet-baseline.json";

/// 50 requests, of which the first ones fail.
fn requests(failed: u64) -> Vec<Sketch> {
    let request = |number: u64| {
        let span = Sketch::new(number, "GET /cart", number * 100 * MS, (number * 100 + 20) * MS).of("web", SERVER);
        span.with("http.response.status_code", if number <= failed { 500 } else { 200 })
    };
    (1..=50).map(request).collect()
}

fn with_baseline(expectation: &str, known: &[Sketch]) -> Desk {
    let configuration = format!("[traces]\ninputs = ['spans.jsonl']\n[[expect]]\nthat = '{expectation}'\n");
    let desk = Desk::with(&[("causet.toml", configuration)]);
    desk.record(known);
    desk.run("baseline write").exits(0);
    desk
}

#[test]
fn a_baseline_accepts_an_expectation_until_it_is_worse_by_more_than_half() {
    for expectation in ["requests.error_rate < 0.01", "not (requests.error_rate > 0.01)", "none(failed)"] {
        let desk = with_baseline(expectation, &requests(10));
        for (failed, code) in [(3, 0), (10, 0), (14, 0), (16, 1)] {
            desk.record(&requests(failed));
            desk.run("gate").assert_exit(&[code], (expectation, failed));
        }

        desk.run("baseline update").exits(1);
        desk.run("gate").exits(1).says("worse by more than half");
        desk.run("baseline update --accept-new").exits(0);
        desk.run("gate").exits(0);
    }
}

#[test]
fn below_a_lower_limit_less_is_worse() {
    let desk = with_baseline("traces.count >= 100", &requests(0)[..20]);
    for (count, code) in [(50, 0), (11, 0), (9, 1)] {
        desk.record(&requests(0)[..count]);
        desk.run("gate").assert_exit(&[code], count);
    }
}

#[test]
fn an_entry_does_not_accept_another_part_of_its_expectation() {
    let desk = with_baseline("traces.count >= 100 and none(failed)", &requests(0));
    desk.run("gate").exits(0);
    desk.record(&requests(1));
    desk.run("gate").exits(1);
}

#[test]
fn an_entry_without_a_value_is_unknown_until_it_is_updated() {
    let desk = with_baseline("requests.error_rate < 0.01", &requests(1));
    let whole = desk.read(BASELINE);
    let mut old: serde_json::Value = serde_json::from_str(&whole).unwrap();
    old["entries"][0].as_object_mut().unwrap().remove("values").unwrap();
    desk.write(BASELINE, old.to_string());

    desk.run("gate").exits(3).says("causet baseline update");
    desk.run("baseline update").exits(0);
    assert_eq!(desk.read(BASELINE), whole);
    desk.run("gate").exits(0);
}

#[test]
fn a_partly_unreadable_input_is_reported_and_inconclusive() {
    let desk = Desk::new();
    desk.record(&requests(0));
    desk.write("damaged.jsonl", desk.read("spans.jsonl") + "{\"resourceSpans\": [{]}\n");

    let order = format!("order damaged.jsonl --concurrent-with {:016x}", 1);
    let commands = ["analyze damaged.jsonl", "diff spans.jsonl damaged.jsonl", "query damaged.jsonl --by operation"];
    for command in commands.into_iter().chain([&*order, "analyze damaged.jsonl --fail-on high"]) {
        let accepted = desk.run(&format!("{command} --lenient")).exits(0).stdout;
        let doubted = desk.run(command).exits(3).says("unreadable").stdout;
        assert_eq!(doubted.matches("GET /cart").count(), accepted.matches("GET /cart").count(), "{command}");
    }
}

#[test]
fn a_server_that_died_may_have_broken_the_traces() {
    let desk = Desk::new();
    desk.copy("testdata/gate/killed-leader.parquet", "killed.parquet");
    desk.write("causet.toml", "[traces]\ninputs = ['*.parquet', 'spans.jsonl']\n[[expect]]\nthat = 'unbroken()'\n");
    desk.record(&requests(0)[..1]);
    desk.run("gate").exits(3).says("n2 was down");

    // No loss gives a trace a second root.
    let [first, second] = [1, 2].map(|id| Sketch { trace: 1, ..Sketch::new(id, "GET /cart", MS, 2 * MS) });
    desk.record(&[first, second]);
    desk.run("gate").exits(1);

    desk.record(&[Sketch::new(2, "load", MS, 2 * MS).below(&requests(0)[0])]);
    desk.expect("unbroken()").exits(1);
}

#[cfg(unix)]
#[test]
fn a_configuration_from_a_pipe_names_inputs_in_the_working_folder() {
    let desk = Desk::with(&[("piped", "[traces]\ninputs = ['spans.jsonl']\n[[expect]]\nthat = 'none(failed)'\n")]);
    for (failed, code) in [(0, 0), (1, 1)] {
        desk.record(&requests(failed));
        let mut shell = crate::kit::isolated("sh");
        shell.args(["-c", "cat piped | \"$0\" gate --config /dev/stdin"]).arg(crate::kit::binary());
        assert_eq!(shell.current_dir(&desk).output().unwrap().status.code(), Some(code));
    }
}

/// Ten requests that make 40 different calls, one after the other. The check of the permission has this position.
fn long_handler(position_of_check: usize) -> String {
    let words =
        || "acct bill cart deal edge".split(' ').flat_map(|word| ('a'..='h').map(move |end| format!("{word}_{end}")));
    let mut statements = Vec::from_iter(words().skip(1).map(|table| format!("UPDATE {table} SET n = 1")));
    statements.insert(position_of_check, "SELECT role FROM permissions".to_owned());

    let mut lines = String::new();
    for number in 1..=10 {
        let start = number * 1000 * MS + 7;
        let request = Sketch::new(100 * number, "POST /order", start, start + 500 * MS).of("shop", SERVER);
        for (step, text) in (1..).zip(&statements) {
            let start = start + step * 10 * MS;
            let call =
                Sketch::new(100 * number + step, "query", start, start + 3 * MS).of("shop", CLIENT).below(&request);
            lines += &call.with("db.system", "postgresql").with("db.statement", text.as_str()).line();
        }
        lines += &request.line();
    }
    lines
}

#[test]
fn a_call_that_moves_is_found_however_far() {
    let desk = Desk::with(&[
        ("base.jsonl", long_handler(0)),
        ("causet.toml", "[traces]\ninputs = 'head.jsonl'\n[[expect]]\nthat = 'unbroken()'\n".to_owned()),
    ]);
    desk.write("head.jsonl", long_handler(0));
    desk.run("baseline structure").exits(0);
    desk.run("diff base.jsonl head.jsonl --fail-on medium").exits(0);
    desk.run("gate").exits(0);

    for position in [1, 16, 17, 33, 39] {
        desk.write("head.jsonl", long_handler(position));
        desk.run("diff base.jsonl head.jsonl --fail-on medium").exits(1).says("permissions`, and no longer after it");
        desk.run("gate").exits(1);
    }
}
