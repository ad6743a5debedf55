//! The `markdown` report: its order, its size, and that text from the inputs stays text.

use causet_render::{Look, by_id};
use causet_report::outcome::{
    Certainty, Comparison, Finding, InputError, Race, RaceCoverage, Report, RootCause, Severity, SpanRef,
};
use causet_report::statistics::mixed;

const PIECES: &[&str] = &[
    "@ann",
    "#12",
    "GH-12",
    "https://a.example",
    "www.a.example",
    "ann@a.example",
    "[a](b)",
    "![a](b)",
    "<img src=a>",
    "</details>",
    "<!--",
    "_a_",
    "~~a~~",
    "$a$",
    ":tada:",
    "&commat;",
    "`",
    "``",
    "```",
    "\\",
    "|",
    "\n",
    " ",
    " ",
    "(",
    ")",
    ".",
    "é",
];

fn hostile(seed: u64, pieces: u64) -> String {
    (0..mixed(seed) % pieces).map(|at| PIECES[mixed(seed << 16 | at) as usize % PIECES.len()]).collect()
}

fn rendered(seed: u64, findings: u64, pieces: u64) -> String {
    let mut report = Report::new("analyze");
    report.errors.push(InputError { path: hostile(seed, pieces), position: None, message: hostile(seed + 1, pieces) });
    for number in 0..findings {
        let [title, operation, span_id] = [0, 1, 2].map(|field| hostile(seed << 20 | number << 2 | field, pieces));
        let span = SpanRef { operation, span_id, ..SpanRef::default() };
        report.analysis.findings.push(Finding { title, span, ..Finding::default() });
    }
    by_id("markdown").unwrap().render(&report, &Look::default())
}

/// What is outside of code. As in CommonMark, code ends at the next run of backticks that is as long as the first.
fn outside_of_code(markdown: &str) -> String {
    let mut outside = Vec::new();
    let mut open = None;
    for run in markdown.as_bytes().chunk_by(|a, b| (*a == b'`') == (*b == b'`')) {
        match open {
            None if run[0] == b'`' => open = Some(run),
            None => outside.extend(run),
            Some(delimiter) if delimiter == run => open = None,
            Some(delimiter) => assert!(delimiter.len() == 3 || !run.contains(&b'\n'), "{markdown}"),
        }
    }
    assert_eq!(open, None, "{markdown}");
    String::from_utf8(outside).unwrap()
}

#[test]
fn text_from_the_inputs_is_never_markup_a_link_or_a_mention() {
    for seed in 0..300 {
        let markdown = rendered(seed, 7, 12);
        let outside = outside_of_code(&markdown);
        for active in ["@", "#1", "GH-", "://", "www.", "[", "<i", "<!", "_", "~", "$", ":tada", "&", "\\", "|"] {
            assert!(!outside.contains(active), "{active} in\n{markdown}");
        }
        assert_eq!(outside.matches("<details>").count(), outside.matches("</details>").count(), "{markdown}");
    }
}

#[test]
fn any_report_fits_a_screen_and_a_comment() {
    for (findings, pieces) in [(3_000, 5), (100, 2_000)] {
        let markdown = rendered(1, findings, pieces);
        assert!(markdown.len() < 65_536 && markdown.contains("more not shown"), "{}", markdown.len());
        assert!(outside_of_code(&markdown).split_once("<details>").unwrap().0.lines().count() < 24);
    }
}

#[test]
fn races_come_before_changed_calls_and_the_cause() {
    let mut report = Report { fail_on: Some(Severity::Low), ..Report::new("gate") };
    for rule in ["error-status", Finding::STRUCTURE] {
        report.analysis.findings.push(Finding { rule: rule.to_owned(), ..Finding::default() });
    }
    let window = causet_report::outcome::TimeWindow { traces: 30, start_ns: 0, end_ns: 1 };
    report.analysis.compared = Some(Comparison { reference: window, suspect: window, searched: false, new: 0.0 });
    report.analysis.root_causes.push(RootCause { service: "pricing".to_owned(), ..RootCause::default() });

    let race = Race { object: "accounts".to_owned(), certainty: Certainty::Observed, ..Race::default() };
    report.set_races(vec![race], RaceCoverage::default());

    let markdown = by_id("markdown").unwrap().render(&report, &Look::default());
    let parts = [
        "gate: violated",
        "### Races",
        "lost update on accounts",
        "### Changed calls",
        Finding::STRUCTURE,
        "### Cause",
        "pricing",
        "### Problems",
        "error-status",
    ];
    assert!(parts.map(|part| markdown.find(part).expect(&markdown)).is_sorted(), "{markdown}");
}
