//! What slow or failed traces have in common, as text.

use super::shortened;
use crate::Look;
use crate::style::{DIM, HEAD};
use causet_report::outcome::{Distinction, Report};
use causet_report::units::show_count as count;

/// Attribute values that distinguish slow and failed traces.
pub(crate) fn distinctions(out: &mut String, all: &[Distinction], look: &Look, rows: usize) {
    if rows == 0 {
        return;
    }
    put!(out, "\n{HEAD}{IN_COMMON}{HEAD:#}");
    for [name, facts] in all.iter().take(rows).map(distinction) {
        let room = look.width.saturating_sub(facts.chars().count() + 3).max(16);
        put!(out, " {}  {DIM}{facts}{DIM:#}", shortened(&name, room));
    }
}

/// The values that distinguish the traces of `--where` from the others.
pub(crate) fn of_selection(out: &mut String, report: &Report, look: &Look) {
    let Some(all) = report.selection_values.as_ref().filter(|all| !all.is_empty()) else { return };

    put!(out, "{HEAD}{OF_SELECTION}{HEAD:#}");
    for each in all.iter().take(if look.height.is_some() { 3 } else { usize::MAX }) {
        let service = each.service.as_ref().map_or_else(String::new, |service| format!("{service} "));
        let [with, of, others_with, others] =
            [each.selected_with, each.selected, each.others_with, each.others].map(count);
        let facts = format!("{with} of {of} selected, {others_with} of {others} others");

        let room = look.width.saturating_sub(facts.len() + 3).max(16);
        put!(out, " {}  {DIM}{facts}{DIM:#}", shortened(&format!("{service}{}={}", each.attribute, each.value), room));
    }
    put!(out);
}

pub(crate) const OF_SELECTION: &str = "What sets the selection apart";
pub(crate) const IN_COMMON: &str = "What slow and failed traces have in common";

/// An attribute with its value, and the traces that have it.
pub(crate) fn distinction(each: &Distinction) -> [String; 2] {
    let service = each.service.as_ref().map_or_else(String::new, |service| format!("{service} "));
    let [with, of, others_with, others] = [each.with, each.of, each.others_with, each.others].map(count);
    // These are not all slow or failed traces: kinds of requests that lack the attribute are left out.
    let facts = format!("{with} of {of} comparable {} traces, {others_with} of {others} others", each.group.id());
    [format!("{service}{}={}", each.attribute, each.value), facts]
}
