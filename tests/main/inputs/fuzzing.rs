//! Reads the fuzzing corpus, and inputs that are made of it by chance. `fuzz/README.md` says how the corpus grows.
//!
//! `CAUSET_FUZZ_SECONDS=900 cargo test --test main -- --include-ignored fuzzing` spends so much CPU time on all parsers together.

use crate::kit::{Desk, Draws, Random, listing};
use cpu_time::ProcessTime;
use rayon::prelude::*;
use std::fs;
use std::path::Path;

#[path = "../../../fuzz/examine.rs"]
mod examine;

/// The inputs of each parser, by its name.
fn corpus() -> Vec<(String, Vec<Vec<u8>>)> {
    let inputs = |folder: &Path| listing(folder).iter().map(|path| fs::read(path).unwrap()).collect();
    let parser = |folder: &Path| folder.file_name().unwrap().to_str().unwrap().to_owned();
    listing("fuzz/corpus").iter().map(|folder| (parser(folder), inputs(folder))).collect()
}

#[test]
fn the_corpus_is_read() {
    let corpus = corpus();
    assert!(corpus.iter().all(|(_, inputs)| !inputs.is_empty()));
    for format in causet_formats::ALL.iter().filter(|format| format.is_read()) {
        assert!(corpus.iter().any(|(parser, _)| parser == format.entry.id), "{} has no corpus", format.entry.id);
    }
    corpus.par_iter().for_each(|(parser, inputs)| inputs.iter().for_each(|input| examine::examine(parser, input)));
}

/// Thrift has the sign of a number in its lowest bit, so each count and size in the file is negative once.
#[test]
fn no_negative_number_in_parquet_causes_a_crash() {
    let whole = fs::read("fuzz/corpus/parquet/duckdb.parquet").unwrap();
    for at in crate::sample::one_in(11, 0..whole.len()) {
        let mut damaged = whole.clone();
        damaged[at] ^= 1;
        examine::examine("parquet", &damaged);
    }
}

/// What parsers stumble over.
const WORDS: [&[u8]; 14] = [
    b"\"",
    b"\\",
    b"{",
    b"}",
    b"[",
    b"]",
    b"\n",
    b"-1",
    b"1e999",
    b"18446744073709551616",
    b"null",
    b"\xff\xfe",
    b"\0\0\0\0",
    b"\xff\xff\xff\xff",
];

/// Changes an input in a few places: other bytes, words, repeated or removed parts, parts of another input.
fn mutate(random: &mut Random, inputs: &[Vec<u8>]) -> Vec<u8> {
    let mut input = inputs[random.index(inputs.len())].clone();
    for _ in 0..=random.index(4) {
        let at = random.index(input.len() + 1);
        let end = (at + 1 + random.index(40)).min(input.len());
        match random.index(6) {
            0 if at < input.len() => input[at] ^= 1 << random.index(8),
            1 => drop(input.splice(at..at, random.choose(&WORDS).iter().copied())),
            2 => drop(input.drain(at..end)),
            3 => {
                let part = input[at..end].repeat(1 + random.index(30));
                input.splice(at..at, part);
            }
            4 => {
                let other = &inputs[random.index(inputs.len())];
                let from = random.index(other.len() + 1);
                input.truncate(at);
                input.extend_from_slice(&other[from..]);
            }
            _ => input.truncate(at),
        }
    }
    input
}

#[test]
#[ignore = "slow"]
fn inputs_by_chance_are_read() {
    let seconds = std::env::var("CAUSET_FUZZ_SECONDS").map(|text| text.parse::<u64>().expect("a number of seconds"));
    // Parsers use several threads.
    let start = ProcessTime::now();
    let fuzz = |(seed, (parser, inputs)): (usize, &(String, Vec<Vec<u8>>))| {
        let mut random = Random::new(seed as u64);
        let is_enough = |number| seconds.as_ref().map_or(number == 150, |most| start.elapsed().as_secs() >= *most);
        for number in (0..).take_while(|number| !is_enough(*number)) {
            let input = mutate(&mut random, inputs);
            if std::panic::catch_unwind(|| examine::examine(parser, &input)).is_err() {
                let desk = Desk::new();
                panic!("{parser} fails on {}", desk.write(format!("{parser}-{number}"), input));
            }
        }
    };
    // Threads of its own: a parser that waits for the shared pool would run another parser's loop meanwhile.
    let (corpus, fuzz) = (corpus(), &fuzz);
    std::thread::scope(|scope| {
        for work in corpus.iter().enumerate() {
            std::thread::Builder::new().stack_size(16 << 20).spawn_scoped(scope, move || fuzz(work)).unwrap();
        }
    });
}
