//! Recordings of real applications. Each `truth.json` says which races damaged the database.

use causet_pipeline::{Context, Inputs, RaceOptions, races};
use causet_report::outcome::{Certainty, Race};
use serde_json::Value;

#[derive(Debug, Default)]
struct Score {
    found: usize,
    observed: usize,
    /// The correct recordings with a possible race.
    alarms: Vec<String>,
}

fn is_about(race: &Race, table: &Value) -> bool {
    race.object.to_lowercase().contains(&table.as_str().unwrap().to_lowercase())
}

fn score(set: &str) -> Score {
    let truth = std::fs::read_to_string(format!("testdata/recordings/races/{set}/truth.json")).unwrap();
    let mut score = Score::default();
    for case in serde_json::from_str::<Vec<Value>>(&truth).unwrap() {
        let path = format!("testdata/recordings/races/{set}/{}", case["file"].as_str().unwrap());
        let report = races(&Inputs::new([&path]), &RaceOptions::default(), &Context::default());
        assert_eq!(report.race_coverage.as_ref().unwrap().unparsed.is_empty(), !path.contains("mongoose"), "{path}");

        let reported = report.races.unwrap();
        let real = case["races"].as_array().unwrap();
        for struck in real.iter().filter(|race| race["struck"] != 0) {
            let best = reported.iter().filter(|race| is_about(race, &struck["table"])).map(|race| race.certainty).min();
            score.found += usize::from(best.is_some());
            score.observed += usize::from(best == Some(Certainty::Observed));
        }

        if real.is_empty() {
            let harmless = case["harmless"].as_array().unwrap();
            let alarm = reported.iter().find(|race| !harmless.iter().any(|table| is_about(race, table)));
            assert!(alarm.is_none_or(|race| race.certainty == Certainty::Possible), "{path}: {alarm:#?}");
            score.alarms.extend(alarm.map(|_| path));
        }
    }
    score
}

/// The figures are those of the manual.
#[track_caller]
fn assert_score(set: &str, found: usize, observed: usize, alarms: usize) {
    let score = score(set);
    assert_eq!((score.found, score.observed, score.alarms.len()), (found, observed, alarms), "{set}: {score:?}");
}

#[test]
fn plain_sql_redis_and_rabbitmq() {
    assert_score("shop", 20, 4, 0);
}

#[test]
fn django_oscar() {
    if crate::sized(false, true) {
        assert_score("oscar", 21, 0, 1);
    }
    assert_score("oscar-setup", 21, 16, 1);
}

#[test]
fn five_libraries() {
    if crate::sized(false, true) {
        assert_score("orms", 23, 8, 2);
    }
    assert_score("orms-setup", 23, 17, 1);
}

#[test]
fn flaskbb() {
    if crate::sized(false, true) {
        assert_score("flaskbb", 11, 2, 0);
    }
    assert_score("flaskbb-setup", 11, 8, 0);
}

#[test]
fn further_libraries_and_misleading_programs() {
    assert_score("stacks", 19, 10, 14);
}
