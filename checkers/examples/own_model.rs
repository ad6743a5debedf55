//! A custom model: a vending machine, and a history that violates it.
//!
//!     cargo run -p causet-checkers --example own_model
//!
//! A model defines how an object behaves when one client uses it at a time. The checker looks for an order of all
//! operations that the model allows. Each key is an object of its own, and is checked separately.

use causet_checkers::history::{Complete, Completion, HistoryBuilder, Malformed, Value};
use causet_checkers::models::{Call, Model, Unsupported};
use causet_checkers::verdict::Verdict;
use causet_checkers::{budget::Budget, check_model};

/// Takes coins, and sells a drink for two of them.
struct VendingMachine;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Use {
    InsertCoin,
    /// Whether a drink came out; `None` if the outcome is unknown.
    PressButton(Option<bool>),
}

impl Model for VendingMachine {
    /// Coins inside.
    type State = u32;
    type Op = Use;

    fn parse(&self, call: &Call<'_>) -> Result<Use, Unsupported> {
        match call.function {
            "insert-coin" => match call.output {
                None | Some(Value::Nil) => Ok(Use::InsertCoin),
                Some(other) => Err(Unsupported(format!("expected no output, found {other}"))),
            },
            "press-button" => match call.output {
                None => Ok(Use::PressButton(None)),
                Some(Value::Bool(drink)) => Ok(Use::PressButton(Some(*drink))),
                // Taken for an unknown outcome, it would fit any state.
                Some(other) => Err(Unsupported(format!("expected true or false, found {other}"))),
            },
            other => Err(Unsupported(format!("expected insert-coin or press-button, found {other}"))),
        }
    }

    fn initial(&self) -> u32 {
        0
    }

    fn step(&self, coins: &u32, op: &Use, next: &mut Vec<u32>) {
        match op {
            Use::InsertCoin => next.push(coins + 1),
            Use::PressButton(drink) => {
                let sold = *coins >= 2;
                if drink.is_none_or(|drink| drink == sold) {
                    next.push(if sold { coins - 2 } else { *coins });
                }
            }
        }
    }

    /// In explanations: "the machine was …".
    fn noun(&self) -> &'static str {
        "machine"
    }

    fn describe(&self, coins: &u32) -> String {
        format!("holding {coins} coins")
    }
}

fn main() -> Result<(), Malformed> {
    let mut history = HistoryBuilder::new();
    // Ann and Bob put in a coin each, and both get a drink.
    for (process, function, output, call, ret) in [
        ("ann", "insert-coin", Value::Nil, 0, 10),
        ("bob", "insert-coin", Value::Nil, 5, 15),
        ("ann", "press-button", true.into(), 20, 30),
        ("bob", "press-button", true.into(), 25, 35),
    ] {
        let completion = Completion::Ok(output);
        history.operation(Complete {
            process,
            function,
            key: Value::Nil,
            input: Value::Nil,
            call,
            ret: Some(ret),
            completion,
        })?;
    }
    match check_model(&history.finish(), &VendingMachine, &Budget::default()) {
        Verdict::Holds(_) => println!("the history is linearizable"),
        Verdict::Unknown(cause) => println!("unknown: {cause}"),
        Verdict::Violated(examples) => {
            println!("the history is not linearizable:");
            for step in &examples[0].because {
                println!("  {}", step.text);
            }
        }
    }
    Ok(())
}

#[test]
fn an_output_of_the_wrong_type_is_no_pass() {
    for (function, output, verdict) in [
        ("press-button", Value::Bool(false), "holds"),
        ("press-button", Value::Bool(true), "violated"),
        ("press-button", Value::Int(1), "unknown"),
        ("press-button", Value::Nil, "unknown"),
        ("insert-coin", Value::Int(1), "unknown"),
    ] {
        let recorder = causet_checkers::recorder::HistoryRecorder::new();
        recorder.client("ann").invoke(function, (), ()).ok(&output);
        let found = check_model(&recorder.history(), &VendingMachine, &Budget::default());
        assert_eq!(found.id(), verdict, "{function} returned {output}");
    }
}
