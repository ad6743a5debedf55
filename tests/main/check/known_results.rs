//! Histories with known verdicts: generated ones, published ones, and the examples of the models.

use crate::kit::decoded;
use crate::public_data;
use causet_checkers::{Query, check};
use causet_formats::{self as formats};
use serde_json::Value;
use std::fs;
use std::path::Path;

/// Whether a history is linearizable; it must be recognized and read completely.
fn verdict(path: &Path, model: &str) -> &'static str {
    let bytes = fs::read(path).unwrap();
    let reading = decoded(formats::recognise(&bytes).unwrap().entry.id, bytes);
    assert!(reading.skipped.is_empty(), "{}: {:?}", path.display(), reading.skipped.first());
    let query = Query { model: Some(model), ..Query::default() };
    check(&reading.history.finish(), &query).unwrap().verdict.id()
}

#[test]
fn histories_get_the_verdicts_that_they_are_named_after() {
    for (model, extension) in [("cas-register", "log"), ("kv", "txt")] {
        for expected in ["holds", "violated"] {
            let path = format!("testdata/histories/generated/{model}/{expected}.{extension}");
            assert_eq!(verdict(Path::new(&path), model), expected, "{path}");
        }
    }
}

#[test]
fn recorded_histories_get_their_recorded_verdicts() {
    let Some(folder) = public_data::path("histories") else { return };
    let verdicts: Value = serde_json::from_slice(&fs::read(folder.join("verdicts.json")).unwrap()).unwrap();
    let mut wrong = Vec::new();
    for (name, expected) in verdicts.as_object().unwrap() {
        let verdict = verdict(&folder.join(name), if name.starts_with("kv/") { "kv" } else { "cas-register" });
        if verdict != expected["verdict"] {
            wrong.push((name, verdict));
        }
    }
    assert_eq!(verdicts.as_object().unwrap().len(), 56);
    assert_eq!(wrong, []);
}

#[test]
fn every_model_decides_its_example() {
    for model in causet_checkers::models::all() {
        let reading = decoded("jsonl", model.example.history);
        assert!(reading.skipped.is_empty(), "{}: {:?}", model.id, reading.skipped);
        let query = Query { model: Some(model.id), ..Query::default() };
        let verdict = check(&reading.history.finish(), &query).unwrap().verdict;
        assert_eq!(verdict.id(), model.example.verdict, "{}", model.id);
    }
}
