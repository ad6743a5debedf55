//! Compares two traces by their call trees.
//!
//! Spans with the same names on the way from the root share a row, so that a loop is one difference:
//!
//! ```text
//!                      calls in A   in B
//! web GET /orders               1      1
//!   web SELECT items            1     25
//! ```

use super::parts::{Fold, Page, name, table};
use crate::markup::escape;
use causet_report::outcome::{ShownSpan, ShownTrace};
use causet_report::units::{show_count as count, show_duration as duration};
use std::collections::{BTreeMap, BTreeSet};

const MAX_ROWS: usize = 1000;
const MAX_INDENTATION: usize = 20;

/// The spans of one trace in one row.
#[derive(Default)]
struct Totals {
    calls: u64,
    errors: u64,
    duration_ns: u64,
    self_ns: u64,
}

impl Totals {
    fn add(&mut self, span: &ShownSpan) {
        self.calls += 1;
        self.errors += u64::from(span.error.is_some());
        self.duration_ns = self.duration_ns.saturating_add(span.duration.unwrap_or(0));
        self.self_ns = self.self_ns.saturating_add(span.own);
    }

    fn time(&self) -> String {
        if self.calls == 0 { "–".to_owned() } else { duration(self.duration_ns) }
    }
}

#[derive(Default)]
struct Call {
    name: String,
    depth: usize,
    children: Vec<usize>,
    first: Totals,
    second: Totals,
}

impl Call {
    fn difference(&self) -> String {
        let Self { first, second, .. } = self;
        match (first.calls, second.calls) {
            (_, 0) => "only in A".to_owned(),
            (0, _) => "only in B".to_owned(),
            _ if first.errors != second.errors => format!("{} failed in A, {} in B", first.errors, second.errors),
            (in_first, in_second) if in_first > in_second => "more calls in A".to_owned(),
            (in_first, in_second) if in_first < in_second => "more calls in B".to_owned(),
            _ => String::new(),
        }
    }

    fn cells(&self) -> Vec<String> {
        let Self { first, second, .. } = self;
        let sign = if second.self_ns < first.self_ns { '−' } else { '+' };
        vec![
            format!("<div style=\"padding-left:{}em\">{}</div>", self.depth.min(MAX_INDENTATION), name(&self.name)),
            format!("<b class=\"unknown\">{}</b>", self.difference()),
            count(first.calls),
            count(second.calls),
            first.time(),
            second.time(),
            format!("{sign}{}", duration(first.self_ns.abs_diff(second.self_ns))),
        ]
    }
}

/// The first call stands above the roots.
struct CallTree {
    calls: Vec<Call>,
    by_parent_and_name: BTreeMap<(usize, String), usize>,
}

impl CallTree {
    fn add(&mut self, trace: &ShownTrace, side: fn(&mut Call) -> &mut Totals) {
        let mut ancestors: Vec<usize> = Vec::new();
        for span in &trace.spans {
            ancestors.truncate(span.depth as usize);
            let parent = ancestors.last().copied().unwrap_or(0);
            let name = format!("{} {}", span.service, span.title.as_ref().unwrap_or(&span.name));

            let index = *self.by_parent_and_name.entry((parent, name.clone())).or_insert(self.calls.len());
            if index == self.calls.len() {
                self.calls.push(Call { name, depth: ancestors.len(), ..Call::default() });
                self.calls[parent].children.push(index);
            }

            side(&mut self.calls[index]).add(span);
            ancestors.push(index);
        }
    }

    /// Parents before their children.
    fn rows(&self) -> Vec<Vec<String>> {
        let mut rows = Vec::new();
        let mut stack: Vec<usize> = self.calls[0].children.iter().rev().copied().collect();
        while let Some(index) = stack.pop() {
            rows.push(self.calls[index].cells());
            stack.extend(self.calls[index].children.iter().rev());
        }
        rows
    }
}

pub(super) fn page(first: &ShownTrace, second: &ShownTrace) -> Page {
    let mut tree = CallTree { calls: vec![Call::default()], by_parent_and_name: BTreeMap::new() };
    tree.add(first, |call| &mut call.first);
    tree.add(second, |call| &mut call.second);

    let mut page = Page::default();
    page.part("compared", "Calls", Fold::Never, |out| {
        introduce(out, 'A', first);
        introduce(out, 'B', second);
        if let Some(call) = tree.calls[1..].iter().max_by_key(|call| call.first.self_ns.abs_diff(call.second.self_ns))
            && call.first.self_ns != call.second.self_ns
        {
            put!(
                out,
                "<p>Self time differs most in <b>{}</b>: {} in A, {} in B.</p>",
                name(&call.name),
                duration(call.first.self_ns),
                duration(call.second.self_ns)
            );
        }

        let columns = ["span", "difference", "calls in A", "calls in B", "time in A", "time in B", "self time, B − A"];
        table(out, &columns, 2, MAX_ROWS, tree.rows());
    });
    page.part("differing", "Attributes of the root spans that differ", Fold::Never, |out| {
        table(out, &["attribute", "A", "B"], 3, MAX_ROWS, differing_attributes(first, second));
    });
    page
}

fn introduce(out: &mut String, letter: char, trace: &ShownTrace) {
    let id = escape(&trace.id);
    let omitted = match trace.total.saturating_sub(trace.spans.len() as u64) {
        0 => String::new(),
        spans => format!("; {} of its spans are not compared", count(spans)),
    };
    put!(out, "<p>{letter} is <a href=\"/trace/{id}\">{id}</a>{omitted}</p>");
}

fn root_attributes(trace: &ShownTrace) -> BTreeMap<&str, &str> {
    trace.spans.iter().take(1).flat_map(|root| &root.attributes).map(|(key, value)| (&**key, &**value)).collect()
}

fn differing_attributes(first: &ShownTrace, second: &ShownTrace) -> Vec<Vec<String>> {
    let (first, second) = (root_attributes(first), root_attributes(second));
    let keys: BTreeSet<&str> = first.keys().chain(second.keys()).copied().collect();

    keys.into_iter()
        .filter(|key| first.get(key) != second.get(key))
        .map(|key| vec![name(key), name(first.get(key).unwrap_or(&"–")), name(second.get(key).unwrap_or(&"–"))])
        .collect()
}
