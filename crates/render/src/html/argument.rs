//! The argument of a counterexample: its transactions, and its steps, with case distinctions as a tree.
//!
//! The script draws the graph of the transactions from this markup.

use super::parts::{omitted, prose};
use crate::markup::escape;
use causet_report::outcome::Reason;

/// The kinds of steps that are edges between transactions.
const EDGES: [&str; 6] = ["ww", "wr", "rw", "seen", "session", "realtime"];

/// At most `most` steps.
pub(super) fn argument(out: &mut String, because: &[Reason], most: usize) {
    let steps = &because[..most.min(because.len())];
    let (cast, steps): (Vec<&Reason>, Vec<&Reason>) = steps.iter().partition(|step| step.kind == "transaction");
    out.push_str("<div class=\"argument\">\n");
    if !cast.is_empty() {
        out.push_str("<ul class=\"cast\">\n");
        cast.iter().for_each(|step| put!(out, "<li data-from=\"{}\">{}</li>", step.from, prose(&step.text)));
        out.push_str("</ul>\n");
    }
    tree(out, &steps);
    out.push_str("</div>\n");
    omitted(out, most.min(because.len()), because.len());
}

/// Each branch of an argument repeats all its assumptions; those that it shares with the branch before it are shown once.
fn tree(out: &mut String, steps: &[&Reason]) {
    const CLOSE: &str = "</ul></details></li>\n";
    let is_case = |step: &Reason| step.kind == "case";
    let mut open: Vec<&Reason> = Vec::new();
    out.push_str("<ul class=\"steps\">\n");
    for run in steps.chunk_by(|a, b| is_case(a) && is_case(b)) {
        let step = run[0];
        if is_case(step) || step.kind == "clocks" {
            let shared = open.iter().zip(&run[..run.len() - 1]).take_while(|(a, b)| a == b).count();
            out.push_str(&CLOSE.repeat(open.drain(shared..).count()));
        }
        if is_case(step) {
            for case in &run[open.len()..] {
                put!(out, "<li class=\"case\"><details open><summary>{}</summary><ul>", prose(&case.text));
                open.push(case);
            }
            continue;
        }
        let (kind, from) = (escape(&step.kind), step.from);
        let to = step.to.map_or_else(String::new, |to| format!(" data-to=\"{to}\""));
        let edge =
            if EDGES.contains(&&*kind) { format!("<b class=\"edge {kind}\">{kind}</b> ") } else { String::new() };
        put!(out, "<li data-kind=\"{kind}\" data-from=\"{from}\"{to}>{edge}{}</li>", prose(&step.text));
    }
    put!(out, "{}</ul>", CLOSE.repeat(open.len()));
}
