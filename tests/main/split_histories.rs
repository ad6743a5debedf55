//! A history that is split by key over the tasks of a cluster has the verdict of the whole.

use crate::kit::Desk;
use causet_pipeline::cluster::{self, Division, Engine, Reply, Round, Source, Task, Worker};
use causet_pipeline::{CheckOptions, Context, Inputs};
use causet_report::outcome::Answer;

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
