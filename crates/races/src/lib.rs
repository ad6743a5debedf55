//! Finds races between requests in the database, cache and messaging spans of ordinary traces.
//!
//! Each request is taken as one transaction, and its statements as accesses to rows (T. Warszawski and P. Bailis, *ACIDRain*,
//! 2017). Spans record no results, so dependencies (A. Adya, 1999) come from time:
//!
//! ```text
//! A  ├ SELECT ┤        ├ UPDATE ┤
//! B      ├ SELECT ┤               ├ UPDATE ┤
//! ```
//!
//! B's read ended before A's write began, so it missed that write, and B precedes A in any serial order (`rw`). B then overwrote
//! it, so A precedes B (`ww`). That cycle is a race. A `wr` edge is never certain, because a snapshot or a replica may hide an
//! earlier write. Every edge rests on spans of its own two requests, so sampling hides races and never invents one.
//!
//! `record` turns spans into [`RecordedRequests`], `rows` says which accesses meet, `conflicts` finds them and `order` orders them.
//! Each module of `shapes` closes one kind of cycle, and `findings` groups the cycles by object.
//!
//! Protection and harm must both be shown. What is not understood is a doubt, and never a reason to pass; and a race is only
//! observed if `harm` finds nothing that may have made up for it.
//!
//! This crate is no API boundary: `causet` has the function that is promised.

mod aliases;
mod conflicts;
mod coverage;
mod cycle;
mod example;
mod findings;
mod harm;
mod hint;
mod order;
mod predict;
mod questions;
mod record;
mod remedy;
mod request;
mod rows;
mod shapes;
mod snapshots;
mod sources;
mod value;

pub use hint::{can_show_races, has_overlapping_writes};
pub use record::RecordedRequests;

use causet_checkers::order::Sort;
use causet_report::outcome::{Race, RaceCoverage};
use causet_traces::statements::DatabaseSchema;
use conflicts::Conflicts;
use findings::Findings;
use std::time::Duration;

/// What to look for, and what the user has declared.
pub struct RaceSearch<'a> {
    /// By how much any two clocks differ at most.
    pub clock_uncertainty: Option<Duration>,
    /// It is empty if the user has given none.
    pub schema: &'a DatabaseSchema,
    /// Whether to add predictions.
    pub predicts: bool,
    /// Whether a limit was reached. The search then returns what it has.
    pub is_stopped: &'a dyn Fn() -> bool,
}

/// The result of a search.
pub struct FoundRaces {
    /// The best evidence first.
    pub races: Vec<Race>,
    /// What was examined.
    pub coverage: RaceCoverage,
}

impl RaceSearch<'_> {
    /// O(accesses · log accesses).
    pub fn run(&self, recording: RecordedRequests) -> FoundRaces {
        let RecordedRequests { mut requests, clocks, tally } = recording;
        // The result must not depend on how the traces were divided into partitions.
        requests.order_by_key(|request| (request.start, request.key));
        aliases::join_tables(&mut requests);

        let conflicts = Conflicts::new(&requests, clocks.order(self.clock_uncertainty), self);
        let mut findings = cycles(&conflicts);
        if self.predicts {
            predict::find(&conflicts, &mut findings);
        }
        let races = findings.ranked();
        let mut coverage = RaceCoverage { too_long: questions::too_long(&conflicts), ..tally.coverage(&requests) };

        if coverage.writes_presumed_rolled_back > 0 {
            drop(conflicts);
            questions::commit_presumed_rollbacks(&mut requests);
            let conflicts = Conflicts::new(&requests, clocks.order(self.clock_uncertainty), self);
            coverage.racing_if_committed = questions::further_objects(&races, cycles(&conflicts).ranked());
        }
        FoundRaces { races, coverage }
    }
}

fn cycles<'a>(conflicts: &Conflicts<'a>) -> Findings<'a> {
    let mut findings = Findings::default();
    for find in shapes::ALL {
        find(conflicts, &mut findings);
    }
    findings
}
