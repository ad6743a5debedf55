//! The explanations of violations: the mechanism, the node, the fault and the steps. The script adds the diagram.

use super::Most;
use super::cards::Card;
use super::parts::{Links, name, omitted, prose};
use crate::markup::escape;
use crate::numbers::clock;
use crate::text::why::handler_step;
use causet_checkers::beginning;
use causet_checkers::order::Sort;
use causet_report::outcome::{FaultWindow, Report, Why, WhyStep};

/// Maximum number of explanations.
pub(super) const EXPLANATIONS: usize = 20;
/// Number of digits of a span's id in a link.
const SHORT_ID: usize = 6;

/// The explanations in the order of their cards, so that both lists begin with the same violation.
pub(super) fn in_order<'r>(report: &'r Report, cards: &[Card<'_>]) -> Vec<&'r Why> {
    let mut whys: Vec<&Why> = report.why.iter().chain(&report.why_invariants).collect();
    whys.order_by_number(|why| cards.iter().position(|card| card.is_explained_by(why)).unwrap_or(usize::MAX));
    whys
}

pub(super) fn explanations(out: &mut String, report: &Report, cards: &[Card<'_>], links: Links<'_>, most: Most) {
    let count = report.why.len() + report.why_invariants.len();
    let shown = EXPLANATIONS.min(most.cases).min(count);
    for (why, number) in in_order(report, cards)[..shown].iter().zip(1..) {
        let open = if number == 1 { " open" } else { "" };
        put!(
            out,
            "<details class=\"card why error\" id=\"why-{number}\"{open}><summary><h3>{}</h3>",
            prose(&why.summary)
        );
        put!(out, "<p class=\"tags\">{}</p></summary>", tags(why));
        if let Some(misstep) = &why.misstep {
            put!(out, "<p><b>Step:</b> {}</p>", prose(&handler_step(&misstep.step)));
            if let Some(earlier) = &misstep.against {
                put!(out, "<p><b>Against:</b> {}</p>", prose(&handler_step(earlier)));
            }
        }
        put!(out, "<div class=\"story\">\n<ol>");
        for (step, at) in why.steps.iter().zip(1..) {
            put!(
                out,
                "<li id=\"why-{number}-step-{at}\">{} <small>{}</small></li>",
                prose(&step.text),
                source(step, links)
            );
        }
        out.push_str("</ol>\n</div>\n<p class=\"actions\">");
        let is_about = |card: &&Card<'_>| card.is_explained_by(why);
        if let Some(card) = cards.iter().filter(|card| card.case.is_open()).take(most.cases).find(is_about) {
            put!(out, "<a href=\"#{}\">The violation: {}</a>", card.id, name(&card.case.name));
        }
        put!(out, "<a href=\"#why-{number}\">Link to this</a></p>\n</details>");
    }
    omitted(out, shown, count);
}

fn tags(why: &Why) -> String {
    let fault = match &why.fault {
        Some(fault) => fault_in_words(fault),
        None if why.undisturbed => "none was needed".to_owned(),
        None => "unknown".to_owned(),
    };
    let tags = [
        ("mechanism", why.mechanism.id()),
        ("node at fault", why.node.as_deref().unwrap_or("unknown")),
        ("fault", &*fault),
        ("confidence", why.confidence.id()),
        ("from", &*why.basis.id().replace('-', " ")),
    ];
    let needed = why.needed_faults.as_ref().map(|needed| match needed.is_empty() {
        true => "no fault".to_owned(),
        false => needed.iter().map(fault_in_words).collect::<Vec<_>>().join("; "),
    });
    let keys = (why.keys.len() > 1).then(|| why.keys.join(", "));
    let between = why.fault_between.as_ref().map(fault_in_words);
    let more = [
        ("write went to", &why.written_at),
        ("answered by", &why.answered_by),
        ("injected in between", &between),
        ("replays need", &needed),
        ("keys", &keys),
    ];
    let more = more.map(|(title, value)| Some((title, value.as_deref()?)));
    let tag = |(title, value): (&str, &str)| format!("<span>{title} <b>{}</b></span>", name(value));
    tags.map(tag).into_iter().chain(more.into_iter().flatten().map(tag)).collect::<Vec<_>>().join(" ")
}

fn fault_in_words(FaultWindow { kind, nodes, start_ns, end_ns }: &FaultWindow) -> String {
    let nodes = if nodes.is_empty() { String::new() } else { format!(" of {}", nodes.join(", ")) };
    let end = end_ns.map_or_else(|| " on".to_owned(), |end| format!(" to {}", time(end)));
    format!("{kind}{nodes} from {}{end}", time(*start_ns))
}

/// The node, the time and the span of a step.
fn source(step: &WhyStep, links: Links<'_>) -> String {
    let link = |(trace, span): (&String, &String)| {
        let short = beginning(span.trim_start_matches('0'), SHORT_ID);
        let title = escape(&format!("span {span} of trace {trace}"));
        links.to(trace, span, &format!("<span title=\"{title}\">span {}</span>", escape(short)))
    };
    let span = step.trace_id.as_ref().zip(step.span_id.as_ref()).map(link);
    let parts = [step.node.as_deref().map(name), step.time_ns.map(time), span];
    parts.into_iter().flatten().collect::<Vec<_>>().join(" · ")
}

/// Seconds since the start of a run, or the time of day; to the millisecond.
fn time(nanos: i64) -> String {
    const YEAR: u64 = 365 * 86_400 * 1_000_000_000;
    match u64::try_from(nanos) {
        Ok(nanos) if nanos > YEAR => format!("{}.{:03}", clock(nanos), nanos / 1_000_000 % 1000),
        _ => format!("{:.3} s", nanos as f64 / 1e9),
    }
}
