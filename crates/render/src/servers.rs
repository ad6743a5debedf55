//! What happened at the servers around the violation of a run: the files that faults changed, and the lines of their logs.

use causet_report::outcome::{DiskChange, LiveRun};
use causet_report::units::show_duration as duration;

pub(super) struct Excerpt {
    pub title: String,
    pub lines: Vec<String>,
}

/// Each has its last lines, up to the limit.
pub(super) fn excerpts(run: &LiveRun, limit: usize) -> Vec<Excerpt> {
    let Some(period) = &run.around_violation else { return Vec::new() };

    // Damage may show long after it was done.
    let changes = run.disk_changes.iter().filter(|change| change.at_ns <= period.end_ns);
    let changes = changes.map(|DiskChange { fault, node, at_ns, file, description, .. }| {
        format!("{:>7}  {fault} of {node}: {file}: {description}", duration(*at_ns))
    });
    let mut excerpts =
        vec![Excerpt { title: "files changed before the violation".to_owned(), lines: changes.collect() }];

    for lines in period.logs.chunk_by(|one, next| one.node == next.node) {
        excerpts.push(Excerpt {
            title: format!("log of {} around the violation", lines[0].node),
            lines: lines.iter().map(|line| format!("{:>7}  {}", duration(line.at_ns), line.text)).collect(),
        });
    }

    for Excerpt { title, lines } in excerpts.iter_mut().filter(|excerpt| excerpt.lines.len() > limit) {
        *title += &format!(" (the last {limit} lines)");
        lines.drain(..lines.len() - limit);
    }
    excerpts.retain(|excerpt| !excerpt.lines.is_empty());
    excerpts
}
