//! Only a coverage gives a pass, and a stored report keeps its verdict.

use crate::kit::{Random, run};
use causet_pipeline::{Context, Inputs, RaceOptions};
use causet_report::outcome::{Answer, Coverage, Judge, Leniency, OmissionEffect, Report, Ruling};

#[test]
fn a_pass_needs_something_decided_and_a_harmless_reason_for_all_the_rest() {
    use OmissionEffect::{Empty, Named, Unknown};

    for seed in 0..2000 {
        let mut random = Random::new(seed);
        let [decided, omitted, forgotten] = [(); 3].map(|()| random.below(3));
        let effect = [Named, Unknown, Empty][random.below(3) as usize];
        let mut coverage = Coverage::given(Judge::Tests, decided + omitted + forgotten).decided(decided);
        coverage.omit(omitted, "set aside", effect);

        // The pass of another judge makes up for nothing.
        let other = random.chance(0.5).then(|| Coverage::given(Judge::Checks, 1).decided(1));
        let all: Vec<Coverage> = other.into_iter().chain([coverage]).collect();
        let ruling = Ruling::new([Answer::Holds], all.clone());

        let passes = decided > 0 && forgotten == 0 && (omitted == 0 || effect == Named);
        assert_eq!(ruling.answer() == Some(Answer::Holds), passes, "{ruling:?}");
        assert_eq!(ruling.exit_code(Leniency::default()) == 0, passes, "{ruling:?}");
        assert_eq!(ruling.ground().unwrap().contains("set aside"), omitted > 0, "{ruling:?}");

        let lenient = Leniency { unknown: true, empty: true, violated: false };
        assert_eq!(Ruling::new([Answer::Violated], all).exit_code(lenient), 1);
    }
    assert_eq!(Ruling::new([Answer::Holds], Vec::new()).answer(), None);
}

#[test]
fn a_report_that_is_stored_and_read_has_the_same_verdict_and_expectations() {
    let stored = "testdata/released/c46daca/stored";
    let races = ["races/serial.jsonl", "races/mysql.jsonl", "races/unique.jsonl", "traces.parquet"].map(|file| {
        causet_pipeline::races(&Inputs::new([format!("{stored}/{file}")]), &RaceOptions::default(), &Context::default())
    });
    let gates = ["holds", "violated", "unknown", "empty"].map(|name| format!("testdata/gate/{name}.toml"));
    let configs = gates.into_iter().chain([format!("{stored}/tests/causet.toml")]);
    let gates = configs.map(|config| run(&["gate", "--json", "--config", &config]).parse::<Report>());

    for report in races.into_iter().chain(gates) {
        let read: Report = serde_json::from_str(&serde_json::to_string(&report).unwrap()).unwrap();
        assert_eq!(read.answer(), report.answer());
        assert_eq!(read.is_conclusive(), report.is_conclusive());
        assert_eq!(read.expectations(), report.expectations());
        assert_eq!(read.analysis.tables, report.analysis.tables);
    }
}
