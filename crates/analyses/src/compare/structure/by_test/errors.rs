//! The errors that tests have had before, such as an intended 503, or an `INSERT` whose failure the handler expects.

use super::behavior::Behavior;
use super::routes::Renamed;
use super::{TestRuns, Visit};

impl TestRuns {
    /// The spans with errors that the same tests had here too, by their positions in the one store that `run` was read from.
    pub fn known_errors(&self, run: &Self) -> Vec<usize> {
        self.sort_errors(run).known.into_iter().flat_map(|visit| visit.failed_spans.iter().copied()).collect()
    }

    /// A line for each request of a run with an error that its test did not have here.
    pub fn new_errors(&self, run: &Self) -> Vec<String> {
        let mut lines = self.sort_errors(run).new;
        lines.dedup();
        lines
    }

    fn sort_errors<'a>(&self, run: &'a Self) -> Errors<'a> {
        let mut errors = Errors::default();
        for (test, now) in &run.tests {
            if now.values().flatten().all(|visit| visit.behavior.error().is_none()) {
                continue;
            }
            let before = self.tests.get(test).map(|before| Renamed::new(before, now).run).unwrap_or_default();

            for (handler, visits) in now {
                let earlier = before.get(handler).map_or(&[][..], Vec::as_slice);
                // Each earlier error excuses one, in each round of a test that has run several times.
                let rounds = (visits.len() / earlier.len().max(1)).max(1);
                let mut unused = Vec::from_iter(earlier.iter().map(|visit| &visit.behavior)).repeat(rounds);

                for visit in visits {
                    let Some(error) = visit.behavior.error() else { continue };
                    let covering = (0..unused.len()).filter(|&at| unused[at].has_errors_of(&visit.behavior));
                    if let Some(at) = covering.min_by_key(|&at| unused[at].count(|step| step.fails)) {
                        unused.swap_remove(at);
                        errors.known.push(visit);
                    } else {
                        errors.new.push(format!("{handler} {error} in {test}"));
                    }
                }
            }
        }
        errors
    }
}

#[derive(Default)]
struct Errors<'a> {
    known: Vec<&'a Visit>,
    new: Vec<String>,
}

impl Behavior {
    fn error(&self) -> Option<String> {
        if self.status >= 500 {
            return Some(format!("answers {}", self.status));
        }
        self.steps().find(|step| step.fails).map(|step| format!("has a failing {}", step.statement().name))
    }

    fn has_errors_of(&self, later: &Self) -> bool {
        self.status == later.status
            && later.steps().filter(|step| step.fails).all(|failed| {
                let name = &failed.statement().name;
                let [before, now] =
                    [self, later].map(|each| each.count(|step| step.fails && step.statement().name == *name));
                now <= before
            })
    }
}
