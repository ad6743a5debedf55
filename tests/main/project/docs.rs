//! The manual agrees with the product: its generated parts are current, its examples give the output that they show, and its
//! links lead somewhere. `tests/realtime/tutorials.rs` follows its tutorials.
//!
//! A generated part lies between `<!-- SOURCE -->` and `<!-- /SOURCE -->`; [`generate`] has the sources.
//! `UPDATE=1 cargo test --workspace --test main -- docs::` writes them.

use super::reference;
use crate::kit::pages::{Output, ShownCommand, sections};
use crate::kit::{run, shell};
use std::fs;
use std::path::PathBuf;

fn pages_in(folders: &[&str]) -> Vec<PathBuf> {
    let entries = folders.iter().flat_map(|folder| fs::read_dir(folder).unwrap());
    let paths = entries.map(|entry| entry.unwrap().path());
    paths.filter(|path| path.extension().is_some_and(|extension| extension == "md")).collect()
}

/// The guides and the reference.
fn manual() -> Vec<PathBuf> {
    pages_in(&["docs", "docs/guide", "docs/how-it-works", "docs/reference"])
}

/// The manual and the other pages for users.
fn pages() -> Vec<PathBuf> {
    let others = ["README.md", "CHANGELOG.md", "SECURITY.md", "benches/README.md", "integrations/README.md"];
    others.into_iter().map(PathBuf::from).chain(manual()).collect()
}

pub(super) fn row(cells: &[&str]) -> String {
    let cells: Vec<String> = cells.iter().map(|cell| cell.replace('|', "\\|")).collect();
    format!("| {} |\n", cells.join(" | "))
}

fn registries() -> Vec<String> {
    let help = run("list --help").exits(0).stdout;
    let values = help.split_once("values:").unwrap().1.split_once(']').unwrap().0;
    values.split(',').map(|registry| registry.trim().to_owned()).collect()
}

/// The id and the summary of each entry.
fn entries(registry: &str) -> Vec<[String; 2]> {
    let list = run(&["list", registry, "--report", "json"]).exits(0).json();
    let entries = list["entries"].as_array().unwrap().iter();
    entries.map(|entry| ["id", "summary"].map(|field| entry[field].as_str().unwrap().to_owned())).collect()
}

fn registry_table(registry: &str) -> String {
    let mut table = String::from("| id | what |\n|---|---|\n");
    for [id, summary] in entries(registry) {
        table += &row(&[&format!("`{id}`"), &summary]);
    }
    table
}

#[derive(serde::Deserialize)]
struct Topic {
    id: String,
    summary: String,
    page: String,
}

fn topics() -> Vec<Topic> {
    let list = run("list topics --report json").exits(0).json();
    serde_json::from_value(list["entries"].clone()).unwrap()
}

/// The table of topics, for a page in `docs/reference/`.
fn topic_table() -> String {
    let mut table = String::from("| id | what |\n|---|---|\n");
    for Topic { id, summary, page } in topics() {
        let file = match page.strip_prefix("docs/") {
            Some(path) => path.strip_prefix("reference/").map_or_else(|| format!("../{path}"), str::to_owned),
            None => format!("../../{page}"),
        };
        let is_section = !fs::read_to_string(&page).unwrap().starts_with(&format!("# {summary}\n"));
        let link = if is_section { format!("{file}#{}", anchor(&summary)) } else { file };
        table += &row(&[&format!("[`{id}`]({link})"), &summary]);
    }
    table
}

fn format_table() -> String {
    let mark = |is_supported| if is_supported { "✓" } else { "–" };
    let mut table = String::from("| id | read | written | what |\n|---|---|---|---|\n");
    for format in causet_formats::ALL {
        let id = format!("`{}`", format.entry.id);
        table += &row(&[&id, mark(format.is_read()), mark(format.is_written()), format.entry.summary]);
    }
    table
}

/// What `causet explain ID` prints below one of its headings.
fn explained_section(id: &str, heading: &str) -> String {
    let text = run(&["explain", id]).exits(0).stdout;
    let (_, rest) = text.split_once(&format!("\n## {heading}\n")).unwrap_or_else(|| panic!("{id} has no {heading}"));
    format!("{}\n", rest.split("\n## ").next().unwrap().trim_matches('\n'))
}

fn generate(source: &str) -> String {
    match source.split_once(' ') {
        Some(("list", "formats")) => format_table(),
        Some(("list", "topics")) => topic_table(),
        Some(("list", registry)) => registry_table(registry),
        Some(("explain", section)) => {
            let (id, heading) = section.split_once(' ').expect("an id and a heading");
            explained_section(id, heading)
        }
        Some(("help", "causet")) => reference::commands(),
        Some(("schema", "config")) => reference::configuration_keys(),
        Some(("schema", "report")) => reference::report_fields(),
        Some(("report", command)) => reference::json_report(command),
        Some(("file", path)) => {
            let language = path.rsplit('.').next().unwrap();
            format!("```{language}\n{}```\n", fs::read_to_string(path).unwrap())
        }
        _ => panic!("nothing generates <!-- {source} -->"),
    }
}

/// A page with all its generated parts written anew.
fn regenerate(page: &str) -> String {
    let mut text = String::new();
    let mut lines = page.lines();
    while let Some(line) = lines.next() {
        text += &format!("{line}\n");
        if let Some(source) = line.strip_prefix("<!-- ").and_then(|rest| rest.strip_suffix(" -->")) {
            let end = format!("<!-- /{source} -->");
            assert!(lines.any(|line| line == end), "{line} has no {end}");
            text += &format!("\n{}\n{end}\n", generate(source));
        }
    }
    text
}

#[test]
fn generated_parts_are_current() {
    for path in pages() {
        let before = fs::read_to_string(&path).unwrap();
        let after = regenerate(&before);
        if before != after {
            assert!(std::env::var_os("UPDATE").is_some(), "{} is outdated; UPDATE=1 writes it", path.display());
            fs::write(&path, after).unwrap();
        }
    }
}

#[test]
fn examples_give_the_output_that_they_show() {
    let mut differences = Vec::new();
    for path in pages() {
        let page = fs::read_to_string(&path).unwrap();
        let mut lines = sections(&page).into_iter().filter(|it| !it.is_tutorial()).flat_map(|section| section.lines);
        while lines.any(|line| line == "```console") {
            let block: Vec<&str> = lines.by_ref().take_while(|line| *line != "```").collect();
            for command in ShownCommand::all_in(&block) {
                if command.line.contains(".py") && crate::lacks(&["python3"]) {
                    continue;
                }
                let output = Output::of(shell("sh").args(["-c", &format!("exec 2>&1; {}", command.line)]));
                differences.extend(command.difference(&output).map(|text| format!("{}: {text}", path.display())));
            }
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

#[test]
fn each_registry_has_its_table() {
    let manual: String = manual().iter().map(|path| fs::read_to_string(path).unwrap()).collect();
    // Known bugs are too many for a table; `causet explain SYSTEM` lists those of one system.
    for registry in registries().into_iter().filter(|registry| registry != "mutants") {
        assert!(manual.contains(&format!("<!-- list {registry} -->")), "docs/ has no table of {registry}");
    }
}

#[test]
fn each_written_page_of_the_reference_is_a_topic_with_an_id_of_its_own() {
    let ids: Vec<String> = registries().iter().flat_map(|registry| entries(registry)).map(|[id, _]| id).collect();
    for path in pages_in(&["docs/reference"]) {
        let (id, page) = (path.file_stem().unwrap().to_str().unwrap(), fs::read_to_string(&path).unwrap());
        let is_generated = ["help", "schema", "list"].iter().any(|source| page.contains(&format!("\n<!-- {source} ")));
        if !is_generated {
            assert!(page.starts_with("# "), "{id} has no title");
            let count = ids.iter().filter(|other| other.as_str() == id).count();
            assert_eq!(count, 1, "{id} must be in src/cli/topics.rs, and in no other registry");
            assert!(
                run(&["explain", id]).exits(0).stdout.starts_with(&page),
                "`causet explain {id}` prints another page"
            );
        }
    }
}

/// For each released topic that no longer has a page of its own, some words of its section.
const MERGED_TOPICS: &[(&str, &str)] = &[
    ("backends", "These backends silently truncate search results"),
    ("blame", "Spans don't record deadlines, so Causet infers them"),
    ("certificates", "You can verify a verdict without trusting Causet"),
    ("vector-clocks", "vector clock"),
    ("wgl", "Wing"),
    ("causal-order", "Every answer states which kind it relies on"),
    ("cause-search", "Permutation tests treat each request as one observation"),
    ("client-file", "a write that is applied twice is reported"),
    ("cluster-file", "limits crashes to a minority, for in-memory stores"),
    ("collector-requests", "A retry can store a span twice"),
    ("collector-store", "prevents two collectors from sharing a store"),
    ("comparisons", "The attribute of `--by` can belong to a span"),
    ("connections", "another machine can impersonate the server"),
    ("coverage", "A test proves nothing if few operations succeeded"),
    ("etcd-robustness", "Leases are assumed never to expire"),
    ("extract", "Any other missing attribute makes the verdict unknown"),
    ("gate-run", "starts an OTLP receiver on loopback"),
    ("hard-histories", "Writing each value only once avoids most hard cases"),
    ("html-limits", "The report stays under 5 MB"),
    ("levels", "no one property fits the whole history"),
    ("live-analysis", "When is a trace complete?"),
    ("logs", "A log record never marks a span as failed"),
    ("maelstrom-details", "One of two replicas answers"),
    ("mcp", "Each call rereads the inputs"),
    ("mechanisms", "by where the value stopped propagating"),
    ("model-protocol", "Equal states must get the same number"),
    ("power-loss", "The page cache survives a killed process"),
    ("private-values", "The attribute name determines what is redacted"),
    ("probe-details", "creates one scratch table or key prefix"),
    ("python-models", "Use the smallest state that determines every result"),
    ("query-rules", "In CSV, null is an empty cell"),
    ("races", "an atomic increment relied on a stale check"),
    ("recorders", "A retry can apply one recorded operation twice"),
    ("recording-races", "Stock OpenTelemetry records only a statement's text"),
    ("repairs", "A short id that reads like a word"),
    ("results", "Stores differ in what a write returns"),
    ("rules-by-key", "An order or a job often spans several requests"),
    ("run-details", "Clients never retry: an operation that exceeds"),
    ("schedules", "`--shrink` repeats the run with fewer faults"),
    ("search", "The gate accepts only the long forms"),
    ("selections", "Each such operation must be atomic"),
    ("serve-commands", "Servers speak RESP 2 and 3"),
    ("serve-data", "Never restore just one server of a cluster"),
    ("size-limits", "beyond one of the first four limits is rejected"),
    ("span-tables", "A dotted path reaches into a nested object"),
    ("spark-details", "A hot key is never split across tasks"),
    ("structure", "which downstream calls each handler makes"),
    ("text-inputs", "Causet removes the same wrappers from every text format"),
    ("trace-terms", "These terms apply wherever Causet reads traces"),
    ("undecided-spans", "if its fields do not say whether it succeeded"),
    ("unread-fields", "the two writes went to different column families"),
    ("upgrading", "depend on the inner crate that has it"),
    ("why-inputs", "a missing span looks like a lost message"),
];

#[test]
fn each_released_topic_opens_the_page_that_has_its_text() {
    let promised = fs::read_to_string("testdata/released/promised/registries.txt").unwrap();
    let released = Vec::from_iter(promised.lines().filter_map(|line| line.strip_prefix("topics ")?.split(' ').next()));
    assert!(MERGED_TOPICS.iter().all(|(id, _)| released.contains(id)));

    let topics = topics();
    for id in released {
        let topic = topics.iter().find(|topic| topic.id == id).unwrap_or_else(|| panic!("{id} is no topic"));
        let page = fs::read_to_string(&topic.page).unwrap();
        assert!(
            run(&["explain", id]).exits(0).stdout.starts_with(&page),
            "`causet explain {id}` does not print {}",
            topic.page
        );
        assert!(anchors(&page).contains(&anchor(&topic.summary)), "{} has no heading {}", topic.page, topic.summary);
        match MERGED_TOPICS.iter().find(|(merged, _)| *merged == id) {
            Some((_, words)) => assert!(page.replace('\n', " ").contains(words), "{id} has lost {words:?}"),
            None => assert_eq!(topic.page, format!("docs/reference/{id}.md")),
        }
    }
}

#[test]
fn explain_opens_the_pages_on_the_core_methods() {
    run("explain wgl").exits(0).says("Wing and Gong");
    run("explain vector-clocks").exits(0).says("## Vector clocks");
}

/// The anchor that GitHub gives to a heading.
fn anchor(heading: &str) -> String {
    let is_dropped = |character: char| !character.is_alphanumeric() && !['-', '_'].contains(&character);
    heading.to_lowercase().replace(' ', "-").replace(is_dropped, "")
}

fn anchors(page: &str) -> Vec<String> {
    let headings = page.lines().filter(|line| line.starts_with('#'));
    headings.map(|line| anchor(line.trim_start_matches('#').trim())).collect()
}

#[test]
fn links_lead_to_files_and_headings_that_exist() {
    let mut broken = Vec::new();
    for path in pages() {
        let page = fs::read_to_string(&path).unwrap();
        let links = page.split("](").skip(1).filter_map(|rest| Some(rest.split_once(')')?.0));
        for link in links.filter(|link| !link.contains("://")) {
            let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
            let target = if file.is_empty() { path.clone() } else { path.parent().unwrap().join(file) };
            let has_anchor = || anchors(&fs::read_to_string(&target).unwrap()).iter().any(|known| known == anchor);
            if !target.exists() || !(anchor.is_empty() || has_anchor()) {
                broken.push(format!("{}: {link}", path.display()));
            }
        }
    }
    assert_eq!(broken, Vec::<String>::new());
}

#[test]
fn the_npm_package_has_the_version_of_the_project() {
    let package: serde_json::Value =
        serde_json::from_slice(&fs::read("integrations/node/package.json").unwrap()).unwrap();
    assert_eq!(package["version"], env!("CARGO_PKG_VERSION"));
}

#[test]
fn the_readme_leads_to_each_chapter_and_the_contents_to_each_page() {
    let readme = fs::read_to_string("README.md").unwrap();
    assert!(readme.contains(&format!("Rust {}", env!("CARGO_PKG_RUST_VERSION"))));
    for path in pages_in(&["docs", "docs/guide", "docs/how-it-works"]) {
        let link = format!("]({})", path.display().to_string().replace('\\', "/"));
        assert!(readme.contains(&link), "README.md has no link to {}", path.display());
    }

    let contents = fs::read_to_string("docs/SUMMARY.md").unwrap();
    for path in pages_in(&["docs/guide", "docs/how-it-works", "docs/reference"]) {
        let link = format!("]({})", path.strip_prefix("docs").unwrap().display().to_string().replace('\\', "/"));
        assert!(contents.contains(&link), "docs/SUMMARY.md has no link to {}", path.display());
    }
}

#[test]
fn exit_codes_are_the_same_everywhere_and_each_is_reached_by_a_test() {
    let codes = |text: &str, begin: &str, end: &str, row: fn(&str) -> Option<&str>| -> Vec<u8> {
        let text = text.split_once(begin).unwrap_or_else(|| panic!("there is no {begin:?}")).1;
        let rows = text.split_once(end).map_or(text, |(table, _)| table).lines();
        rows.filter_map(|line| row(line)?.trim().parse().ok()).collect()
    };
    let concepts = fs::read_to_string("docs/guide/concepts.md").unwrap();
    let documented = codes(&concepts, "| exit code | meaning |", "\n\n", |line| line.split('|').nth(1));
    let help = codes(&run("--help").exits(0).stdout, "Exit codes:\n", "\n\n", |line| line.split_whitespace().next());
    assert_eq!(documented, [0, 1, 2, 3, 4, 70, 130]);
    assert_eq!(documented, help);
    let sessions = ["testdata/cli/exit-codes.trycmd", "testdata/cli/gate.trycmd"];
    for text in sessions.map(|path| fs::read_to_string(path).unwrap()) {
        for code in 1..=4 {
            assert!(text.contains(&format!("\n? {code}\n")), "no session ends with {code}");
        }
    }
    // The others require a bug or an interrupt.
    for (path, wanted) in [("src/cli/mod.rs", "code(), Some(70)"), ("tests/main/cli/sessions.rs", ".exits(130)")] {
        assert!(fs::read_to_string(path).unwrap().contains(wanted), "{path} has no `{wanted}`");
    }
}
