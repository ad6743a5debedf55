//! The exceptions in the traces, by type and place, each group with one stack.

use super::parts::{Links, name, omitted, term};
use crate::markup::escape;
use causet_report::outcome::ExceptionGroup;
use causet_report::stacks::stack_parts;
use causet_report::units::counted;

const MAX_GROUPS: usize = 30;

pub(super) fn groups(out: &mut String, all: &[ExceptionGroup], links: Links<'_>, most: usize) {
    let shown = &all[..all.len().min(most).min(MAX_GROUPS)];
    if shown.is_empty() {
        return;
    }

    out.push_str("<div class=\"cards\">\n");
    for (number, ExceptionGroup { type_name, place, spans, example, message, stack }) in (1..).zip(shown) {
        let at = if place.is_empty() { "" } else { " at " };
        put!(
            out,
            "<details class=\"card\" id=\"exception-{number}\"><summary><h3>{}{at}{} <small>{} of {}</small></h3>\n<p>{}</p></summary>",
            name(type_name),
            name(place),
            counted(*spans, "span"),
            name(&example.service),
            name(message)
        );
        if !stack.is_empty() {
            folded_stack(out, stack);
        }

        links.examples(out, std::slice::from_ref(example));
        let terms = [term("exception.type", type_name), term("exception.place", place)].join(at);
        put!(out, "<p class=\"examples\">all traces with {terms}</p>\n</details>");
    }
    out.push_str("</div>\n");
    omitted(out, shown.len(), all.len());
}

/// A stack in which the frames of libraries are folded. `assets/waterfall.js` draws the same for the details of a span.
fn folded_stack(out: &mut String, stack: &str) {
    let mut lines = stack.lines().map(|line| escape(&line.replace('\t', "    ")));
    out.push_str("<div class=\"stack\">");
    for part in stack_parts(stack) {
        let class = if part.raised { " class=\"raised\"" } else { "" };
        let text = format!("<pre{class}>{}</pre>", lines.by_ref().take(part.lines).collect::<Vec<_>>().join("<br>"));
        match part.folded as u64 {
            0 => out.push_str(&text),
            frames => put!(out, "<details><summary>{}</summary>{text}</details>", counted(frames, "library frame")),
        }
    }
    out.push_str("</div>\n");
}
