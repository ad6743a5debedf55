//! The command `leader` of a cluster file: its answers, and how it has failed.

use crate::runner::LeaderTrouble;
use causet_platform::child::ChildProcess;
use std::time::{Duration, Instant};

const POLL: Duration = Duration::from_millis(5);
const TIMEOUT: Duration = Duration::from_secs(3);
/// After the first success, the other nodes get as long again, and at least this. A node that is cut off may never answer.
const MIN_GRACE: Duration = Duration::from_millis(300);

/// The command, running for one node.
pub(super) struct Question {
    pub node: usize,
    pub process: ChildProcess,
}

/// The result of asking all running nodes.
pub(super) struct Round {
    /// In the order of their answers.
    pub leaders: Vec<usize>,
    has_timed_out: bool,
}

impl Round {
    pub(super) fn of(mut pending: Vec<Question>) -> Self {
        let begin = Instant::now();
        let mut limit = TIMEOUT;
        let mut leaders = Vec::new();

        while !pending.is_empty() && begin.elapsed() < limit {
            std::thread::sleep(POLL);
            pending.retain_mut(|question| {
                let status = question.process.exit_status();
                if status.is_some_and(|status| status.success()) {
                    leaders.push(question.node);
                    limit = limit.min(begin.elapsed() + begin.elapsed().max(MIN_GRACE));
                }
                status.is_none()
            });
        }
        Self { has_timed_out: leaders.is_empty() && !pending.is_empty(), leaders }
    }
}

/// Counts of the rounds of a run.
#[derive(Default)]
pub(super) struct Rounds {
    all: u64,
    pub answered: u64,
    timed_out: u64,
}

impl Rounds {
    pub(super) fn add(&mut self, round: &Round) {
        self.all += 1;
        self.answered += u64::from(!round.leaders.is_empty());
        self.timed_out += u64::from(round.has_timed_out);
    }

    /// Some rounds without a leader are normal, since they may fall into an election.
    pub(super) fn trouble(&self, last_words: &str) -> Option<LeaderTrouble> {
        let timeouts = format!("took more than {TIMEOUT:?} in {} of {} tries", self.timed_out, self.all);
        let useless = "the command `leader` never succeeded, so no fault was aimed at a leader";
        match (self.answered, self.timed_out) {
            (0, 0) => Some(LeaderTrouble::NeverAnswered(format!("{useless}: {last_words}"))),
            (0, _) => Some(LeaderTrouble::NeverAnswered(format!("{useless}: it {timeouts}"))),
            (_, 0) => None,
            _ => Some(LeaderTrouble::Slow(format!("the command `leader` {timeouts}, so some faults were not aimed"))),
        }
    }
}
