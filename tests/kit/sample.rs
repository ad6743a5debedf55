//! Samples that `CAUSET_SAMPLE_SEED` chooses. `.ci/run` takes it from the commit; without it, the seed is 0.
//!
//! A sample is always a part of the cases that `CAUSET_EXHAUSTIVE` takes, so no seed fails on code that passes those. That needs
//! cases that are judged one by one and cost about the same. A test that asserts a count over its cases uses `sized` instead.

use crate::sized;

fn seed() -> usize {
    std::env::var("CAUSET_SAMPLE_SEED").map_or(0, |seed| seed.parse().expect("CAUSET_SAMPLE_SEED is a number"))
}

/// Every `stride`-th case.
pub(crate) fn one_in<T>(stride: usize, cases: impl IntoIterator<Item = T>) -> Vec<T> {
    strided(cases.into_iter().collect(), sized(stride, 1), seed())
}

/// `count` of the numbers below `all`. They are consecutive, because tests choose variants by their remainders.
pub(crate) fn seeds(count: u64, all: u64) -> impl Iterator<Item = u64> {
    window(sized(count, all), all, seed())
}

fn strided<T>(cases: Vec<T>, stride: usize, seed: usize) -> Vec<T> {
    assert!(!cases.is_empty());
    let first = seed % stride.min(cases.len());
    cases.into_iter().skip(first).step_by(stride).collect()
}

fn window(count: u64, all: u64, seed: usize) -> impl Iterator<Item = u64> {
    let first = seed as u64 % all;
    (first..first + count).map(move |number| number % all)
}

#[test]
fn each_sample_has_its_size_and_together_they_have_all_cases() {
    use std::collections::BTreeSet;

    for all in 1..20u64 {
        let cases = BTreeSet::from_iter(0..all);
        for size in 1..25 {
            let (mut in_strides, mut in_windows) = (BTreeSet::new(), BTreeSet::new());
            for seed in usize::MAX - 25..=usize::MAX {
                let sample = strided(Vec::from_iter(0..all), size as usize, seed);
                assert!(((all / size).max(1)..=all.div_ceil(size)).contains(&(sample.len() as u64)));
                in_strides.extend(sample);

                let sample = BTreeSet::from_iter(window(size, all, seed));
                assert_eq!(sample.len() as u64, size.min(all));
                in_windows.extend(sample);
            }
            assert_eq!([&in_strides, &in_windows], [&cases; 2]);
        }
    }
}
