//! `dot`: the causal graph for Graphviz. Output only.

use crate::{Format, Writes};
use causet_traces::store::Drawing;
use std::io::{self, Write};

pub(crate) const FORMAT: Format = Format::output("dot", include_str!("../docs/dot.md"), Writes::Graph(write_graph));

fn write_graph(graph: &Drawing, to: &mut (dyn Write + Send)) -> io::Result<()> {
    writeln!(to, "digraph causal {{\n  rankdir=LR;\n  node [shape=box, fontsize=10];\n  edge [fontsize=8];")?;
    let mut by_lane = vec![Vec::new(); graph.lanes.len()];
    for (at, vertex) in graph.vertices.iter().enumerate() {
        match vertex {
            Some((lane, label)) => by_lane[*lane as usize].push((at, label)),
            None => writeln!(to, "  e{at} [shape=point];")?,
        }
    }
    for (lane, events) in by_lane.iter().enumerate().filter(|(_, events)| !events.is_empty()) {
        writeln!(to, "  subgraph cluster_{lane} {{\n    label={};", quoted(&graph.lanes[lane]))?;
        for (at, label) in events {
            writeln!(to, "    e{at} [label={}];", quoted(label))?;
        }
        writeln!(to, "  }}")?;
    }
    for edge in &graph.edges {
        let style = if edge.certain { "" } else { ", style=dashed" };
        writeln!(to, "  e{} -> e{} [label={}{style}];", edge.from, edge.to, quoted(edge.kind))?;
    }
    writeln!(to, "}}")
}

/// A quoted string in the DOT language; only quotes and backslashes are special.
fn quoted(text: &str) -> String {
    let mut out = String::with_capacity(text.len() + 2);
    out.push('"');
    for character in text.chars() {
        match character {
            '"' => out.push_str("\\\""),
            '\\' => out.push_str("\\\\"),
            '\n' => out.push_str("\\n"),
            control if control.is_control() => out.push('\u{fffd}'),
            other => out.push(other),
        }
    }
    out.push('"');
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_can_not_leave_their_quotes() {
        assert_eq!(quoted("a\"; b\\"), r#""a\"; b\\""#);
        assert_eq!(quoted("a\nb\0"), "\"a\\nb\u{fffd}\"");
    }
}
