//! Recordings of real applications. Each `truth.json` says which races damaged the database.

use causet::outcome::{Certainty, Race};
use causet::pipeline::{Context, Inputs, RaceOptions, races};
use serde_json::Value;

#[derive(Debug, Default)]
struct Score {
    found: usize,
    observed: usize,
    twins: usize,
    /// The correct recordings with a possible race.
    alarms: Vec<String>,
}

fn is_about(race: &Race, table: &Value) -> bool {
    race.object.to_lowercase().contains(&table.as_str().unwrap().to_lowercase())
}

fn score(set: &str) -> Score {
    let truth = std::fs::read_to_string(format!("testdata/races/{set}/truth.json")).unwrap();
    let mut score = Score::default();
    for case in serde_json::from_str::<Vec<Value>>(&truth).unwrap() {
        let path = format!("testdata/races/{set}/{}", case["file"].as_str().unwrap());
        let report = races(&Inputs::new([&path]), &RaceOptions::default(), &Context::default());
        assert_eq!(report.race_coverage.unwrap().unparsed, [], "{path}");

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
            score.twins += 1;
            score.alarms.extend(alarm.map(|_| path));
        }
    }
    assert!(score.alarms.len() * 4 <= score.twins, "{score:?}");
    score
}

#[test]
fn plain_sql_redis_and_rabbitmq() {
    let score = score("shop");
    assert!(score.found >= 16, "{score:?}");
}

#[test]
fn django_oscar_with_stock_spans() {
    let score = score("oscar");
    assert!(score.found >= 17, "{score:?}");
}

#[test]
fn five_libraries_with_stock_spans() {
    let score = score("orms");
    assert!(score.found >= 12 && score.observed > 0, "{score:?}");
}
