//! Summarizes the violations of many keys that begin together, once no further key has joined them for `--max-delay`.

use crate::counters::is_violation;
use causet_render::{CommonOnset, Onset};
use causet_report::outcome::{Answer, Report};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// With so many violated keys, the summary waits no longer.
const MAX_KEYS: usize = 10_000;

pub(super) struct Onsets {
    delay: Duration,
    /// By input, which names a key: the violations that wait for their summary.
    waiting: BTreeMap<String, Vec<Onset>>,
    last_new_key: Option<Instant>,
    /// The latest summaries. A key stays wrong until it is written again, which is no news.
    summarized: Vec<CommonOnset>,
}

impl Onsets {
    pub(super) fn new(delay: Duration) -> Self {
        Self { delay, waiting: BTreeMap::new(), last_new_key: None, summarized: Vec::new() }
    }

    /// Notes a violation or a correction.
    pub(super) fn add(&mut self, report: &Report, now: Instant) {
        if is_violation(report) == Some(false) {
            for result in &report.results {
                self.waiting.remove(&result.input);
            }
        }

        for result in report.results.iter().filter(|result| result.answer == Answer::Violated) {
            let mut onsets: Vec<Onset> = result.counterexamples.iter().filter_map(|it| Onset::of(result, it)).collect();
            onsets.retain(|onset| !self.summarized.iter().any(|summary| summary.includes(onset)));

            let known = self.waiting.get(&result.input).map_or(&[][..], Vec::as_slice);
            if onsets.iter().any(|onset| !known.iter().any(|known| known.overlaps(onset))) {
                self.waiting.insert(result.input.clone(), onsets);
                self.last_new_key = Some(now);
            }
        }
    }

    /// The summaries that are due, as a report.
    pub(super) fn take_due(&mut self, now: Instant, is_end: bool) -> Option<Report> {
        let is_quiet = now >= self.last_new_key? + self.delay;
        if !is_quiet && !is_end && self.waiting.len() < MAX_KEYS {
            return None;
        }

        self.last_new_key = None;
        let groups = CommonOnset::among(&Vec::from_iter(self.waiting.values().flatten().cloned()));
        if groups.is_empty() {
            // Keys that are rarely used show a common fault one by one, so they wait for the next.
            if self.waiting.len() >= MAX_KEYS {
                self.waiting.clear();
            }
            return None;
        }

        let mut news = Report::new("collect");
        groups.iter().for_each(|group| group.announce(&mut news));
        self.waiting.clear();
        self.summarized = groups;
        Some(news)
    }
}
