//! Draws which service calls which, callers on the left.

use crate::outcome::Dependency;
use crate::report::{duration, escape};
use petgraph::Incoming;
use petgraph::algo::kosaraju_scc;
use petgraph::graph::DiGraph;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

/// Services that are drawn.
const MOST: usize = 40;
const LAST_COLUMN: usize = 8;
/// Size of a box, and the distances between boxes.
const WIDTH: usize = 184;
const HEIGHT: usize = 30;
const RIGHT: usize = 268;
const DOWN: usize = 44;
/// Distance between lines that pass a column.
const LANE: usize = 10;
/// Characters that fit into a box.
const CHARACTERS: usize = 22;

/// Adds a picture of the calls, which are sorted by frequency.
pub(super) fn draw(out: &mut String, calls: &[Dependency]) {
    let mut services = BTreeSet::new();
    for name in calls.iter().flat_map(|call| [&*call.caller, &*call.callee]) {
        if services.len() < MOST {
            services.insert(name);
        }
    }
    let is_shown = |call: &&Dependency| {
        call.caller != call.callee && services.contains(&*call.caller) && services.contains(&*call.callee)
    };
    let mut calls: Vec<&Dependency> = calls.iter().filter(is_shown).collect();
    if calls.is_empty() {
        return;
    }
    // Calls that fail are drawn above the others.
    calls.sort_by_key(|call| call.errors > 0);
    let layout = Layout::new(&services, &calls);
    out.push_str("<h2>Services</h2>\n<div class=\"graph\" tabindex=\"0\" role=\"region\" aria-label=\"services and their calls\">\n");
    let (width, height) = (layout.width, layout.height);
    let _ = writeln!(out, "<svg width=\"{width}\" height=\"{height}\" viewBox=\"-2 -2 {width} {height}\">");
    for call in calls {
        let class = if call.errors > 0 { "failing" } else { "" };
        let weight = 1.0 + (call.calls as f64).log10().max(0.0);
        let _ = writeln!(
            out,
            "<path class=\"{class}\" stroke-width=\"{weight:.1}\" d=\"{}\">\
             <title>{} calls {}: {} calls, {} failed, p99 {}</title></path>",
            layout.line(&call.caller, &call.callee),
            escape(&call.caller),
            escape(&call.callee),
            call.calls,
            call.errors,
            duration(call.p99_ns),
        );
    }
    for (name, (column, y)) in &layout.boxes {
        let x = column * RIGHT;
        let mut shown: String = name.chars().take(CHARACTERS).collect();
        if shown.len() < name.len() {
            shown.pop();
            shown.push('…');
        }
        let _ = writeln!(
            out,
            "<g><title>{}</title><rect x=\"{x}\" y=\"{y}\" width=\"{WIDTH}\" height=\"{HEIGHT}\" rx=\"5\"/>\
             <text x=\"{}\" y=\"{}\">{}</text></g>",
            escape(name),
            x + 8,
            y + 20,
            escape(&shown),
        );
    }
    out.push_str("</svg>\n</div>\n");
}

/// The column of each service: right of its callers. Services that call each other in a cycle share a column.
fn columns<'a>(services: &BTreeSet<&'a str>, calls: &[&'a Dependency]) -> BTreeMap<&'a str, usize> {
    let mut graph = DiGraph::<&str, ()>::new();
    let nodes: BTreeMap<&str, _> = services.iter().map(|name| (*name, graph.add_node(name))).collect();
    graph.extend_with_edges(calls.iter().map(|call| (nodes[&*call.caller], nodes[&*call.callee])));
    let mut columns = BTreeMap::new();
    for group in kosaraju_scc(&graph).into_iter().rev() {
        let callers = group.iter().flat_map(|node| graph.neighbors_directed(*node, Incoming));
        let column = callers.filter_map(|caller| columns.get(graph[caller])).max().map_or(0, |left| left + 1);
        columns.extend(group.into_iter().map(|node| (graph[node], column.min(LAST_COLUMN))));
    }
    columns
}

/// Where everything is.
struct Layout<'a> {
    /// Column and top of each service.
    boxes: BTreeMap<&'a str, (usize, usize)>,
    /// The height at which the calls of a service pass a column. They pass below its boxes, because a line behind a box
    /// would look like a call of that service.
    lanes: BTreeMap<(usize, &'a str), usize>,
    width: usize,
    height: usize,
}

impl<'a> Layout<'a> {
    fn new(services: &BTreeSet<&'a str>, calls: &[&'a Dependency]) -> Self {
        let columns = columns(services, calls);
        let last = columns.values().copied().max().unwrap_or(0);
        let mut layout = Self { boxes: BTreeMap::new(), lanes: BTreeMap::new(), width: 0, height: 0 };
        for column in 0..=last {
            let mut names: Vec<&str> = services.iter().copied().filter(|name| columns[name] == column).collect();
            // Close to their callers, so that fewer lines cross.
            names.sort_by_key(|name| {
                let callers = calls.iter().filter(|call| call.callee == *name);
                callers.filter_map(|call| layout.boxes.get(&*call.caller)).map(|(_, y)| *y).min()
            });
            let mut y = 0;
            for name in names {
                layout.boxes.insert(name, (column, y));
                (layout.width, y) = (column * RIGHT + WIDTH + 4, y + DOWN);
            }
            for call in calls {
                let passes = columns[&*call.caller] < column && column < columns[&*call.callee];
                if passes && !layout.lanes.contains_key(&(column, &*call.caller)) {
                    layout.lanes.insert((column, &call.caller), y);
                    y += LANE;
                }
            }
            layout.height = layout.height.max(y + 4);
        }
        layout
    }

    /// The path of a call.
    fn line(&self, caller: &str, callee: &str) -> String {
        let ((from, top), (to, bottom)) = (self.boxes[caller], self.boxes[callee]);
        let (mut x, mut y) = (from * RIGHT + WIDTH, top + HEIGHT / 2);
        let mut path = format!("M{x} {y}");
        let mut bend = |path: &mut String, next_x: usize, next_y: usize| {
            let (out, back) = (x + 45, next_x.saturating_sub(45));
            let _ = write!(path, "C{out} {y} {back} {next_y} {next_x} {next_y}");
            (x, y) = (next_x + WIDTH, next_y);
        };
        for column in from + 1..to {
            if let Some(lane) = self.lanes.get(&(column, caller)) {
                bend(&mut path, column * RIGHT, *lane);
                let _ = write!(path, "h{WIDTH}");
            }
        }
        bend(&mut path, to * RIGHT, bottom + HEIGHT / 2);
        path
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn calls(pairs: &[(&str, &str)]) -> Vec<Dependency> {
        let call = |(caller, callee): &(&str, &str)| Dependency {
            caller: (*caller).to_owned(),
            callee: (*callee).to_owned(),
            calls: 1,
            ..Dependency::default()
        };
        pairs.iter().map(call).collect()
    }

    #[test]
    fn a_call_passes_below_the_services_between() {
        let mut out = String::new();
        draw(&mut out, &calls(&[("a", "b"), ("b", "c"), ("a", "c")]));
        let below = format!("h{WIDTH}");
        assert!(out.contains(&below), "{out}");
        assert_eq!(out.matches("<path").count(), 3);
    }

    #[test]
    fn circles_end() {
        let mut out = String::new();
        draw(&mut out, &calls(&[("a", "b"), ("b", "a"), ("b", "b")]));
        assert_eq!(out.matches("<path").count(), 2);
    }
}
