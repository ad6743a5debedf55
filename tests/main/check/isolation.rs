//! Isolation levels on histories with known verdicts.

use crate::kit::{Desk, files_below};
use crate::public_data;
use causet_checkers::history::History;
use causet_checkers::isolation::Level;
use causet_checkers::{Query, prepare};
use causet_formats::{self as formats, Reading, Source};
use causet_pipeline::{self as pipeline, CheckOptions, Context, Inputs};
use causet_report::outcome::Answer;
use std::fs;
use std::path::Path;

fn read(bytes: Vec<u8>) -> History {
    let mut reading = Reading::default();
    formats::recognise(&bytes).unwrap().read(&mut Source::memory(bytes), &mut reading).unwrap();
    assert!(reading.skipped.is_empty(), "{:?}", reading.skipped.first());
    reading.history.finish()
}

/// The verdicts on a file, by level. They are the same after a conversion.
fn verdicts(path: &Path, levels: &[&str]) -> Vec<&'static str> {
    let judge = |history: &History| {
        let query = Query::default();
        let prepared = prepare(history, &query).unwrap();
        levels.iter().map(|level| prepared.check(level).unwrap().verdict.id()).collect::<Vec<_>>()
    };
    let (history, mut converted) = (read(fs::read(path).unwrap()), Vec::new());
    formats::by_id("jsonl").unwrap().write_history(&history, &mut converted).unwrap();
    let verdicts = judge(&history);
    assert_eq!(judge(&read(converted)), verdicts, "{} as JSON lines", path.display());
    verdicts
}

/// AWDIT's levels include the order of sessions. Each folder below `root` names the strongest one that holds.
fn assert_levels_by_folder(root: &Path) {
    let levels = ["strong-session-monotonic-atomic-view", "strong-session-read-atomic", "transactional-causal"];
    let folders = ["none", "read-committed", "read-atomic", "causal"];
    for (holding, folder) in folders.into_iter().enumerate() {
        let files = files_below(root.join(folder));
        assert!(!files.is_empty());
        for file in files {
            let expected: Vec<&str> =
                (0..levels.len()).map(|level| if level < holding { "holds" } else { "violated" }).collect();
            assert_eq!(verdicts(&file, &levels), expected, "{}", file.display());
        }
    }
}

#[test]
fn weak_levels_are_told_apart_in_every_format_without_times() {
    let root = Path::new("testdata/histories/isolation/levels");
    assert_levels_by_folder(root);
    for file in files_below(root) {
        let format = formats::recognise(&fs::read(&file).unwrap()).unwrap().entry.id;
        assert_eq!(file.file_stem().unwrap(), format);
        // Even the causal history has a lost update.
        let levels = ["read-committed", "strong-session-snapshot-isolation", "strong-session-serializable"];
        assert_eq!(verdicts(&file, &levels), ["holds", "violated", "violated"], "{}", file.display());
    }
}

#[test]
fn awdit_labels_are_met() {
    let Some(root) = public_data::path("isolation/awdit") else { return };
    assert_levels_by_folder(&root);
}

/// The levels that we know among the keywords of a list in EDN.
fn levels_in(list: &str) -> Vec<&'static str> {
    let keywords = list.split([']', '}']).next().unwrap().split(':').skip(1);
    keywords.filter_map(|keyword| Level::find(keyword.trim())).map(|level| level.id).collect()
}

/// The comments at the top of each history have Elle's options and its result.
#[test]
fn histories_of_elles_tests_get_its_verdicts() {
    let Some(folder) = public_data::path("isolation/elle") else { return };
    let mut compared = 0;
    for file in files_below(&folder).iter().filter(|file| !file.ends_with("huge-scc.edn")) {
        let text = fs::read_to_string(file).unwrap();
        let field = |name: &str| text.lines().find_map(|line| line.strip_prefix(&format!(";; {name}: ")));
        let options = field("opts").unwrap_or("");
        let requested = options.split_once(":consistency-models [").map_or_else(Vec::new, |(_, list)| levels_in(list));
        let (levels, allowed): (_, &[&str]) = match field("valid?") {
            // Elle was given an order that is not in the history, or was told to ignore one that is.
            _ if options.contains(":transaction-order") || options.contains(":wfr-keys? false") => continue,
            // Some of these read a value that nobody wrote, which is `unknown` without a stated initial value.
            Some("true") if options.contains(":linearizable-keys?") => (requested, &["holds", "unknown"]),
            Some("true") => (requested, &["holds"]),
            // Elle assumed of each key what these levels imply.
            Some(_) if options.contains(":linearizable-keys?") => (vec!["strict-serializable"], &["violated"]),
            Some(_) if options.contains(":sequential-keys?") => (vec!["strong-session-serializable"], &["violated"]),
            Some(_) => (levels_in(field("not").unwrap()), &["violated"]),
            // The example of Elle's paper has no comments; it is a G-single.
            None => (vec!["snapshot-isolation"], &["violated"]),
        };
        let verdicts = verdicts(file, &levels);
        assert!(
            verdicts.iter().all(|verdict| allowed.contains(verdict)),
            "{}: {levels:?} {verdicts:?}",
            file.display()
        );
        compared += usize::from(!levels.is_empty());
    }
    assert_eq!(compared, 21);
}

#[test]
fn recorded_histories_violate_the_levels_that_isovista_reports() {
    let levels = [
        "read-committed",
        "strong-session-read-atomic",
        "transactional-causal",
        "strong-session-snapshot-isolation",
        "strong-session-serializable",
    ];
    let Some(folder) = public_data::path("isolation/isovista") else { return };
    let dgraph = ["holds", "holds", "violated", "violated", "violated"];
    assert_eq!(verdicts(&folder.join("dgraph_si.txt"), &levels), dgraph);
    let yugabyte = ["holds", "violated", "violated", "violated", "violated"];
    assert_eq!(verdicts(&folder.join("yugabyte_tcc.txt"), &levels), yugabyte);
}

/// Neither of the two logs violates a level alone.
#[test]
fn the_logs_of_cobras_clients_are_one_history() {
    let data = pipeline::read(&Inputs::new(["testdata/histories/isolation/cobra"]), &Context::default());
    let [(_, history)] = &data.histories[..] else { panic!("{:?}", data.inputs) };
    assert_eq!(
        (history.len(), history.processes().len(), &*data.inputs[0].path),
        (2, 2, "testdata/histories/isolation/cobra")
    );
    let query = Query::default();
    let prepared = prepare(history, &query).unwrap();
    let verdicts = ["strong-session-snapshot-isolation", "serializable"].map(|level| prepared.check(level).unwrap());
    assert_eq!(verdicts.map(|outcome| outcome.verdict.id()), ["holds", "violated"]);
}

#[test]
fn no_level_holds_without_a_response() {
    let path = Desk::vacant("history.jsonl");
    fs::write(&path, r#"{"process":"a","f":"txn","input":[["append","x",1]],"call":1,"status":"info"}"#).unwrap();
    let context = Context::default();
    let options = CheckOptions { properties: vec!["strongest".to_owned()], ..CheckOptions::default() };
    let report = pipeline::check(&pipeline::read(&Inputs::new([path.to_str().unwrap()]), &context), &options, &context);
    assert_eq!(report.results[0].answer, Answer::Empty);
    assert!(report.results[0].levels.is_empty());
}

/// The same history in every format; AWDIT's and Plume's transactions have no times.
#[test]
fn formats_of_transactions_agree() {
    let files = files_below("testdata/histories/isolation/write-skew");
    let formats: Vec<&str> =
        files.iter().map(|file| formats::recognise(&fs::read(file).unwrap()).unwrap().entry.id).collect();
    assert_eq!(formats, ["awdit", "dbcop", "jepsen-edn", "jepsen-json", "plume"]);
    for file in files {
        let verdicts = verdicts(&file, &["strong-session-snapshot-isolation", "serializable"]);
        assert_eq!(verdicts, ["holds", "violated"], "{}", file.display());
    }
}
