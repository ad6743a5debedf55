//! The name `queue` is that of Jepsen's unordered queue, and ambiguous in any other format.

use crate::kit::Desk;
use serde_json::json;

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
fn the_name_is_an_error_that_names_the_choices() {
    let desk = queue([2, 1]);
    for command in ["check h --model queue", "check h --model queue --property linearizable", "gate --config gate.toml"]
    {
        desk.run(command).exits(2).says("`fifo-queue`, `unordered-queue`");
    }
    desk.run("check h --model unordered-queue").exits(0).omits("fifo-queue");
    desk.run("check h --model fifo-queue").exits(1);
}

#[test]
fn in_jepsen_it_is_the_unordered_queue() {
    let operation = |(function, value): (&str, u64)| {
        ["invoke", "ok"].map(|kind| format!("{{:process 0, :type :{kind}, :f :{function}, :value {value}}}\n")).concat()
    };
    let history = [("enqueue", 1), ("enqueue", 2), ("dequeue", 2), ("dequeue", 1)].map(operation).concat();
    Desk::with(&[("h.edn", history)]).run("check h.edn --model queue").exits(0).says("the order is not checked");
}
