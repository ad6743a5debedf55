//! The levels that a history has, on the page.

use crate::html;
use crate::lattice::draw;
use causet_report::outcome::Report;

/// A drawing for each history.
pub(super) fn page(out: &mut String, report: &Report) {
    for result in report.results.iter().filter(|result| !result.levels.is_empty()) {
        put!(out, "<h3>{}</h3>", html::name(&result.input));
        draw(out, &result.levels);
    }
}
