//! The name `queue` is that of Jepsen's unordered queue, and each route says so.

use crate::kit::Desk;
use serde_json::json;

const WRONG_ORDER: &str = "not in FIFO order";

fn queue(taken: [u64; 2]) -> Desk {
    let puts = [1, 2].map(|value| json!({"f": "enqueue", "input": value}));
    let takes = taken.map(|value| json!({"f": "dequeue", "output": value}));
    let mut history = String::new();
    for (at, mut line) in puts.into_iter().chain(takes).enumerate() {
        line["process"] = "ann".into();
        line["call"] = (2 * at).into();
        line["return"] = (2 * at + 1).into();
        history += &format!("{line}\n");
    }
    Desk::with(&[("h", history.as_str()), ("gate.toml", "[[check]]\ninputs = 'h'\nmodel = 'queue'")])
}

#[test]
fn the_output_says_that_the_order_is_not_checked() {
    for (taken, is_reversed) in [([1, 2], false), ([2, 1], true)] {
        let desk = queue(taken);
        for command in [
            "check h --model queue",
            "check h --model queue --property linearizable -q",
            "check h --model queue --property sequential --report sarif",
            "gate --config gate.toml --report junit",
        ] {
            let text = desk.run(command).exits(0).says("order not checked (`fifo-queue` checks it)").text;
            assert_eq!(text.contains(WRONG_ORDER), is_reversed, "{text}");
        }
        desk.run("check h --model unordered-queue").exits(0).omits("fifo-queue");
    }
}

#[test]
fn the_last_line_of_a_pass_says_so_too() {
    let ran = queue([2, 1]).run("check h --model queue -q").exits(0);
    let last = ran.stdout.lines().last().unwrap();
    assert!(last.starts_with("✓ holds: 1 check decided on 4 operations; order not checked"), "{ran}");
}
