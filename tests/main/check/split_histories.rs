//! A history that is split by key over the tasks of a cluster has the verdict of the whole.

use crate::kit::Desk;
use crate::sample::one_in;
use causet_pipeline::cluster::{self, Division, Engine, Reply, Round, Source, Task, Worker};
use causet_pipeline::{CheckOptions, Context, Inputs};
use causet_report::outcome::{Answer, Report};
use causet_systems::node::Random;
use serde_json::json;

/// By partition: its blocks.
type Shuffle = Vec<Vec<Vec<u8>>>;

/// Runs the tasks one after the other.
struct SerialEngine<'a> {
    options: &'a CheckOptions,
    shuffles: Vec<Shuffle>,
}

impl Engine for SerialEngine<'_> {
    fn run(&mut self, round: &Round, reply: Reply<'_>) -> Result<(), String> {
        let tasks: Shuffle = match &round.source {
            Source::Blocks(blocks) => blocks.iter().map(|block| vec![block.clone()]).collect(),
            Source::Shuffle(number) => self.shuffles[*number].clone(),
        };

        let (inputs, context) = (&Inputs::default(), &Context::default());
        let mut sent: Shuffle = vec![Vec::new(); round.partitions];
        for (number, blocks) in tasks.iter().enumerate() {
            let task = Task { number, order: &round.order, blocks, inputs, context, spill: None };
            let output = Worker::Check(self.options).run(&task)?;
            output.blocks.into_iter().for_each(|(partition, block)| sent[partition].push(block));
            reply(&output.reply)?;
        }
        self.shuffles.extend((round.partitions > 0).then_some(sent));
        Ok(())
    }
}

#[test]
fn parts_may_test_together_what_none_tests_alone() {
    let (write, empty_read) = (r#""f":"put","input":1"#, r#""f":"get","output":null"#);
    let (refused, pending) = (r#""f":"put","input":1,"output":false"#, r#""f":"put","input":1,"status":"info""#);
    for (operations, answer, code) in [
        ([write, empty_read], Answer::Holds, 0),
        ([refused, empty_read], Answer::Unknown, 3),
        ([pending, empty_read], Answer::Unknown, 3),
        ([write, write], Answer::Unknown, 3),
        ([empty_read, empty_read], Answer::Unknown, 3),
    ] {
        let line = |(at, rest)| format!(r#"{{"process":"a","key":"k{at}",{rest},"call":{at}0,"return":{at}5}}"#) + "\n";
        let desk = Desk::with(&[("history.jsonl", (1..).zip(operations).map(line).collect::<String>())]);
        desk.run("check history.jsonl --model kv").exits(code);

        let options = &CheckOptions { model: Some("kv".to_owned()), ..CheckOptions::default() };
        let inputs = Inputs::new([desk.path("history.jsonl")]);
        for partitions in 1..=8 {
            let division =
                Division { partitions: Some(partitions), split_bytes: 1024, sample_spans: 0, is_local: false };
            let engine = &mut SerialEngine { options, shuffles: Vec::new() };
            let report = cluster::check(options, &inputs, (engine, division), &Context::default()).unwrap();
            assert_eq!(report.results[0].answer, answer, "{operations:?} in {partitions} partitions");
        }
    }
}

/// One client on a few keys of a store that may not have been emptied. Some reads are wrong, some omit a zero, and some puts return
/// false, for either reason.
fn history_with_guesses(random: &mut Random, model: &str) -> String {
    let starts = [json!(null), json!(null), json!(0), json!(7), if model == "kv" { json!("") } else { json!(7) }];
    let has_flags = model == "kv" && random.below(3) == 0;
    let mut lines = Vec::new();
    for key in 0..=random.below(4) {
        let mut value = starts[random.below(5) as usize].clone();
        for step in 0..2 + random.below(4) {
            let call = 10 * lines.len();
            let mut line = json!({"process": "p", "key": key, "call": call, "return": call + 5});
            match random.below(10) {
                0..4 if step > 0 && model == "counter" => {
                    (line["f"], line["input"]) = (json!("add"), json!(1));
                    value = json!(value.as_i64().unwrap_or(0) + 1);
                }
                0..4 if step > 0 => {
                    (line["f"], line["input"]) = (json!("put"), json!(random.below(4)));
                    let is_false = has_flags && random.below(2) == 0;
                    if has_flags {
                        line["output"] = json!(!is_false);
                    }
                    if !is_false || random.below(2) == 0 {
                        value = line["input"].clone();
                    }
                }
                4 if step > 0 && model == "kv" => (line["f"], value) = (json!("delete"), json!(null)),
                _ => {
                    line["f"] = json!(if model == "kv" { "get" } else { "read" });
                    let seen = if random.below(12) == 0 { json!(random.below(3)) } else { value.clone() };
                    if seen != json!(0) || random.below(3) > 0 {
                        line["output"] = seen;
                    }
                }
            }
            lines.push(format!("{line}\n"));
        }
    }
    lines.concat()
}

#[test]
fn partitions_make_the_guesses_of_one_machine() {
    let (desk, context) = (Desk::new(), &Context::default());
    let inputs = Inputs::new([desk.path("history.jsonl")]);
    let summary = |report: Report| {
        let result = &report.results[0];
        let keys = Vec::from_iter(result.counterexamples.iter().map(|example| example.partition.clone()));
        (result.answer, keys, result.fingerprint.clone())
    };

    for seed in one_in(10, 0..3_000) {
        let mut random = Random::new(seed);
        let model = if random.below(4) == 0 { "counter" } else { "kv" };
        let history = history_with_guesses(&mut random, model);
        std::fs::write(desk.path("history.jsonl"), &history).unwrap();

        let options = &CheckOptions { model: Some(model.to_owned()), ..CheckOptions::default() };
        let whole = causet_pipeline::check_each(&inputs, options, context, |_| {});

        let partitions = Some(2 + random.below(3) as usize);
        let division = Division { partitions, split_bytes: 1 << 20, sample_spans: 0, is_local: false };
        let engine = &mut SerialEngine { options, shuffles: Vec::new() };
        let split = cluster::check(options, &inputs, (engine, division), context).unwrap();
        assert_eq!(summary(split), summary(whole), "seed {seed}:\n{history}");
    }
}
